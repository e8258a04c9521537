// SPDX-License-Identifier: BSD-2-Clause
// What is left of PD, TiKV and the other components while the pods of a drained node are down.
#include "tidb/cli/drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "tidb/simulation/forecast.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {
namespace {

class DrainMargins {
 public:
  DrainMargins(const Input& input, const std::vector<DrainedPod>& pods,
               const std::vector<std::string>& zones, plan::Plan& plan)
      : input_(input), live_(input.live), pods_(pods), zones_(zones), plan_(plan) {}

  void check() {
    for (const ComponentRow& row : kComponentTable) {
      const auto is_of_row = [&](const DrainedPod& one) {
        return one.set->component == row.component;
      };
      // The zone may have stores of another TidbCluster.
      const bool may_lose_stores = row.holds_regions() && !zones_.empty() && !live_.stores.empty();
      if (std::ranges::none_of(pods_, is_of_row) && !may_lose_stores) continue;
      if (row.is_member()) {
        check_quorum();
      } else if (row.holds_regions()) {
        check_regions();
      } else {
        check_pods(row);
      }
    }
    check_rollouts();
    if (!zones_.empty() && !is_down_ && !tolerated_.empty()) {
      plan_.notes.push_back(
          {"N-DRAIN-TOLERANCE", "during the drain, the database tolerates the failure of " +
                                    joined(tolerated_, " and of ")});
    }
  }

 private:
  [[nodiscard]] bool stops(const std::string& pod) const {
    const Store* store = live_.store_of(pod);
    return contains(pods_, pod, [](const DrainedPod& one) { return one.pod->name; }) ||
           (store != nullptr && contains(zones_, zone_of_store(*store)));
  }

  void tolerate(std::int64_t count, const std::string& what) {
    tolerated_.push_back(count > 0 ? counted(count, "more " + what) : "no other " + what);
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
    is_down_ = true;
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
    std::vector<std::string> down = filtered(live_.members, is_down, &Member::name);
    const std::vector<std::string> unstarted = unstarted_members(live_);
    append_all(down,
               mapped(unstarted, [](const auto& host) { return host + ", which never started"; }));
    const std::int64_t all = std::ssize(live_.members) + std::ssize(unstarted);
    const std::int64_t left = all - std::ssize(down);
    add_margin("quorum", Component::Pd, left, all / 2 + 1);
    assume_elsewhere(Component::Pd, filtered(live_.members, std::not_fn(is_down), &Member::name));
    if (!live_.members_known)
      plan_.assumptions.push_back({"A-MEMBERS", "all PD members are healthy"});
    if (left > all / 2) return tolerate(left - (all / 2 + 1), "PD member");
    block("U-PD-QUORUM",
          fmt::format("{} of {} PD members would be down ({}), but a quorum needs {}", down.size(),
                      all, listed(down), all / 2 + 1),
          unstarted.empty()
              ? "first repair the unhealthy members, add members, or move one PD pod at a time"
              : "first start the member that never started, or remove it with pd-ctl member delete "
                "id");
  }

  void check_regions() {
    const StoreChanges changes = store_changes(input_, {}, Component::Tikv);
    const ReplicaLayout layout = layout_of(changes);
    std::vector<bool> is_down;
    std::vector<std::string> down;
    std::vector<std::string> up;
    for (const StoreLoad& store : changes.stores) {
      is_down.push_back(has_failed(store.state) || is_not_ready(Component::Tikv, store.pod) ||
                        stops(store.pod));
      // PD has already replaced the replicas of such a store.
      if (store.state != StoreState::Up && store.weight == 0) continue;
      (is_down.back() ? down : up).push_back(store.pod);
    }
    const std::int64_t voters = fewest_voters(live_, input_.max_replicas);
    add_margin("replicas", Component::Tikv, std::ssize(up), voters);
    assume_elsewhere(Component::Tikv, up);
    if (!live_.stores_known) plan_.assumptions.push_back({"A-STORES", "all stores are Up"});
    if (live_.stores_known && !live_.replication_known)
      plan_.assumptions.push_back(assumed_replication(input_));
    const auto loss = majority_loss(layout, is_down);
    assume_rules(changes, voters);
    if (!loss) assume_isolation(changes, is_down);
    std::set<std::string> stopping;
    for (const DrainedPod& one : pods_) stopping.insert(one.pod->name);
    if (std::string text = leader_obstacle(input_, stopping); !text.empty())
      warn("W-EVICTION-STOPPED", plan::Severity::Warning, std::move(text));
    if (!loss) {
      std::int64_t spare = voters;
      for (std::size_t set = 0; set < layout.set_count(); ++set)
        spare = std::min(spare, (layout.voters(set) - 1) / 2 - layout.most_on(set, is_down, true));
      return tolerate(spare, "TiKV store");
    }
    block("U-REGION-MAJORITY",
          fmt::format(
              "{} would be down ({}), so a Region{} can lose {} of its {}",
              counted(down.size(), "TiKV store"), listed(down),
              layout.set_count() > 1 ? " of rule " + layout.replicas_of(loss->set)[0]->name : "",
              loss->lost, counted(loss->voters, "replica")),
          down.size() == 1 ? "first give these Regions at least 3 voters"
          : zones_.empty()
              ? "first repair the failed stores, add stores, or move one TiKV pod at a time"
              : "first repair the failed stores and spread the replicas over three zones with PD's "
                "location-labels, or drain one node at a time");
  }

  void assume_rules(const StoreChanges& changes, std::int64_t voters) {
    if (!changes.rules.guessed_groups.empty())
      plan_.assumptions.push_back(assumed_rule_groups(changes.rules));
    if (!changes.are_rules_known &&
        (live_.placement_rules_enabled || !live_.placement_rules.empty())) {
      plan_.assumptions.push_back(
          {"A-REGION-PLACEMENT",
           fmt::format("placement rules give every Region at least {}", counted(voters, "voter"))});
    }
  }

  /// No input shows that PD has isolated every single Region.
  void assume_isolation(const StoreChanges& changes, const std::vector<bool>& is_down) {
    std::vector<RuleSet> unisolated = changes.rules.sets;
    for (RuleSet& set : unisolated) {
      for (RangedRule& rule : set) {
        rule.location_labels.clear();
        rule.isolation.clear();
      }
    }
    if (majority_loss(ReplicaLayout(changes.stores, unisolated, {}, false), is_down)) {
      plan_.assumptions.push_back(
          {"A-REGION-PLACEMENT",
           "PD has put the replicas of every Region as far apart as the location labels allow"});
    }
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
  const std::vector<std::string>& zones_;
  plan::Plan& plan_;
  std::vector<std::string> tolerated_;  ///< the further failures that PD and TiKV survive
  bool is_down_ = false;
};

}  // namespace

void check_drain_margins(const Input& input, const std::vector<DrainedPod>& pods,
                         const std::vector<std::string>& zones, plan::Plan& plan) {
  DrainMargins(input, pods, zones, plan).check();
}

}  // namespace ballast::tidb
