// SPDX-License-Identifier: BSD-2-Clause
// What is left of PD, TiKV and the other components while the pods of a drained node are down.
#include "drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "../search/basis/checks.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"

namespace ballast::tidb {
namespace {

using Stores = std::vector<const Store*>;

/// The number of fault domains at the first `depth` location labels; 0 if a store lacks a label.
std::int64_t count_domains(const Stores& stores, const std::vector<std::string>& labels,
                           std::size_t depth) {
  std::set<std::vector<std::string>> domains;
  for (const Store* store : stores) {
    std::vector<std::string> domain;
    for (std::size_t i = 0; i < depth; ++i) domain.push_back(lookup(store->labels, labels[i]));
    if (contains(domain, "")) return 0;
    domains.insert(std::move(domain));
  }
  return std::ssize(domains);
}

class DrainMargins {
 public:
  DrainMargins(const Input& input, const std::vector<DrainedPod>& pods, plan::Plan& plan)
      : input_(input), live_(input.live), pods_(pods), plan_(plan) {}

  void check() {
    for (const ComponentRow& row : kComponentTable) {
      const auto is_of_row = [&](const DrainedPod& one) {
        return one.set->component == row.component;
      };
      if (std::ranges::none_of(pods_, is_of_row)) continue;
      if (row.is_member()) {
        check_quorum();
      } else if (row.holds_regions()) {
        check_regions();
      } else {
        check_pods(row);
      }
    }
    check_rollouts();
  }

 private:
  [[nodiscard]] bool stops(const std::string& pod) const {
    return contains(pods_, pod, [](const DrainedPod& one) { return one.pod->name; });
  }

  /// PD notices a failure later than the kubelet does.
  [[nodiscard]] bool is_not_ready(Component component, const std::string& name) const {
    return std::ranges::any_of(all_pods(live_, component),
                               [&](const LivePod& pod) { return pod.name == name && !pod.ready; });
  }

  void add_margin(const char* what, Component component, std::int64_t left, std::int64_t required) {
    plan_.weakest.push_back({static_cast<int>(plan_.steps.size()), what,
                             std::string(name_of(component)), left, required});
  }

  void warn(const char* code, plan::Severity severity, std::string text) {
    plan_.warnings.push_back({code, severity, std::move(text), {}, {}});
  }

  void block(const char* code, std::string text, std::string remedy) {
    if (input_.options.allow_unsafe) return warn(code, plan::Severity::Danger, std::move(text));
    plan::Blocked& blocked = plan_.blocked.emplace_back();
    blocked.code = code;
    blocked.text = std::move(text);
    blocked.remedies.push_back({std::move(remedy), {}, {}});
  }

  /// The members and stores of other TidbClusters may run on the drained nodes too.
  void assume_elsewhere(Component component, const std::vector<std::string>& pods) {
    const auto known = all_pods(live_, component);
    const auto unplaced = filtered(pods, [&](const std::string& name) {
      return std::ranges::none_of(known, [&](const LivePod& pod) {
        return pod.name == name && (!pod.node.empty() || !pod.scheduled);
      });
    });
    if (unplaced.empty()) return;
    plan_.assumptions.push_back(
        {"A-OTHER-NODES", "the drained nodes do not run " + listed(unplaced, 3)});
  }

  void check_quorum() {
    const auto is_down = [&](const Member& member) {
      return !member.healthy || is_not_ready(Component::Pd, member.name) || stops(member.name);
    };
    const std::vector<std::string> down = filtered(live_.members, is_down, &Member::name);
    const std::int64_t all = std::ssize(live_.members);
    const std::int64_t left = all - std::ssize(down);
    add_margin("quorum", Component::Pd, left, all / 2 + 1);
    assume_elsewhere(Component::Pd, filtered(live_.members, std::not_fn(is_down), &Member::name));
    if (!live_.members_known)
      plan_.assumptions.push_back({"A-MEMBERS", "all PD members are healthy"});
    if (left > all / 2) return;
    block("U-PD-QUORUM",
          fmt::format("{} of {} PD members would be down ({}), but a quorum needs {}", down.size(),
                      all, listed(down), all / 2 + 1),
          "first repair the unhealthy members, add members, or move one PD pod at a time");
  }

  /// The most replicas of one Region that can be on the `down` stores. PD spreads the replicas
  /// over the topmost location label that has enough values, unless a placement rule says
  /// otherwise.
  std::int64_t most_replicas_on(const Stores& down, const Stores& all, std::int64_t replicas) {
    const bool has_rules =
        std::ranges::any_of(live_.placement_rules, [](const PlacementRule& rule) {
          return rule.name != "pd/default" && !rule.name.starts_with("tiflash/");
        });
    if (has_rules || (live_.placement_rules_enabled && live_.placement_rules.empty())) {
      plan_.assumptions.push_back(
          {"A-REGION-PLACEMENT", fmt::format("placement rules give every Region at least {}",
                                             counted(replicas, "voter"))});
    }
    const std::vector<std::string>& labels = live_.location_labels;
    for (std::size_t depth = 1; depth <= labels.size() && !has_rules; ++depth) {
      if (count_domains(all, labels, depth) < replicas) continue;
      const std::int64_t domains = count_domains(down, labels, depth);
      if (domains * 2 < replicas && std::ssize(down) * 2 >= replicas) {
        plan_.assumptions.push_back(
            {"A-REGION-PLACEMENT",
             fmt::format("PD has put the replicas of every Region on stores with different values "
                         "of the label {}",
                         labels[depth - 1])});
      }
      return domains;
    }
    return std::ssize(down);
  }

  void check_regions() {
    Stores all;
    Stores down;
    std::vector<std::string> up;
    for (const Store& store : live_.stores) {
      if (store.tiflash || store.state == StoreState::Tombstone) continue;
      const bool has_failed =
          store.state == StoreState::Down || store.state == StoreState::Disconnected;
      // PD has already replaced the replicas of such a store.
      if (store.state != StoreState::Up && store.regions == 0) continue;
      all.push_back(&store);
      if (has_failed || is_not_ready(Component::Tikv, store.pod) || stops(store.pod)) {
        down.push_back(&store);
      } else {
        up.push_back(store.pod);
      }
    }
    const std::int64_t replicas = std::min<std::int64_t>(input_.max_replicas, std::ssize(all));
    add_margin("replicas", Component::Tikv, std::ssize(up), input_.max_replicas);
    assume_elsewhere(Component::Tikv, up);
    if (!live_.stores_known) plan_.assumptions.push_back({"A-STORES", "all stores are Up"});
    if (live_.stores_known && !live_.replication_known)
      plan_.assumptions.push_back(assumed_replication(input_));
    const std::int64_t lost = std::min(replicas, most_replicas_on(down, all, replicas));
    if (lost == 0 || lost * 2 < replicas) return;
    block("U-REGION-MAJORITY",
          fmt::format("{} would be down ({}), so a Region can lose {} of its {}",
                      counted(down.size(), "TiKV store"), listed(mapped(down, &Store::pod)), lost,
                      counted(replicas, "replica")),
          "first repair the failed stores, add stores, or move one TiKV pod at a time");
  }

  void check_pods(const ComponentRow& row) {
    const auto stays = [&](const LivePod& pod) {
      return pod.ready && pod.healthy && !stops(pod.name);
    };
    add_margin("replicas", row.component,
               std::ranges::count_if(all_pods(live_, row.component), stays), 1);
    if (row.is_store()) {
      plan_.assumptions.push_back(
          {"A-REGION-PLACEMENT", "every table in TiFlash has a replica on another node"});
    }
    if (row.services != ServiceLayout::PerSet) return;
    for (const LiveSet& set : live_.of(row.component)) {
      if (!contains(pods_, &set, &DrainedPod::set) || std::ranges::any_of(set.pods, stays))
        continue;
      warn("W-SERVICE-EMPTY", plan::Severity::Danger,
           fmt::format("no Ready pod of {} runs on another node, so its clients cannot connect "
                       "during the drain. Add a replica first",
                       set.statefulset));
    }
  }

  /// The operator does not know of the drain, and may stop another pod at the same time.
  void check_rollouts() {
    const auto has_quorum = [](const LiveSet& set) {
      return row_of(set.component).is_member() || row_of(set.component).holds_regions();
    };
    const bool stops_voter =
        std::ranges::any_of(pods_, [&](const DrainedPod& one) { return has_quorum(*one.set); });
    for (const LiveSet& set : all_sets(live_)) {
      if (!set.rolling() && live_.phase_of(set.component) != "Upgrade") continue;
      warn("W-DRAIN-IN-ROLLOUT",
           stops_voter && has_quorum(set) ? plan::Severity::Danger : plan::Severity::Warning,
           fmt::format("the operator is restarting the pods of {}. Wait until it has finished",
                       set.statefulset));
    }
  }

  const Input& input_;
  const Live& live_;
  const std::vector<DrainedPod>& pods_;
  plan::Plan& plan_;
};

}  // namespace

void check_drain_margins(const Input& input, const std::vector<DrainedPod>& pods,
                         plan::Plan& plan) {
  DrainMargins(input, pods, plan).check();
}

}  // namespace ballast::tidb
