// SPDX-License-Identifier: BSD-2-Clause
// What is left of PD, TiKV and the other components while the pods of a drained node are down.
#include "tidb/cli/drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "tidb/cli/parts.hpp"
#include "tidb/simulation/assessment.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/store_labels.hpp"

namespace ballast::tidb {
namespace {

class DrainMargins {
 public:
  DrainMargins(const Input& input, const std::vector<DrainedPod>& pods,
               const std::vector<std::string>& zones, plan::Plan& plan)
      : input_(input),
        live_(input.live),
        pods_(pods),
        zones_(zones),
        plan_(plan),
        stores_(tikv_stores(input, live_)) {
    for (const DrainedPod& one : pods) stopped_.insert(one.pod->name);
    for (const Store& store : live_.stores) {
      if (!store.tiflash && store.state != StoreState::Tombstone &&
          contains(zones, zone_of_store(store)))
        stopped_.insert(store.pod);
    }
    state_ = assess(live_, stores_, stopped_);
  }

  Assessment check() {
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
    add_layout(input_, {}, stopped_, plan_);
    if (!zones_.empty() && !is_down_ && !tolerated_.empty()) {
      plan_.notes.push_back(
          {"N-DRAIN-TOLERANCE", "during the drain, the database tolerates the failure of " +
                                    joined(tolerated_, " and of ")});
    }
    return state_;
  }

 private:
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
    plan_.blocked.push_back(operators::block_with_fix(code, std::move(text), std::move(remedy)));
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
    const Quorum& pd = state_.pd;
    add_margin("quorum", Component::Pd, std::ssize(pd.up), pd.voters / 2 + 1);
    assume_elsewhere(Component::Pd, pd.up);
    if (!live_.members_known)
      plan_.assumptions.push_back({"A-MEMBERS", "all PD members are healthy"});
    if (pd.holds()) return tolerated_.push_back(spare_text(pd, "PD member"));
    block("U-PD-QUORUM", lost_quorum_text(pd),
          unstarted_members(live_).empty()
              ? "move one PD pod at a time, add members, or first repair any unhealthy members"
              : "first start the member that never started, or remove it with pd-ctl member delete "
                "id");
  }

  void check_regions() {
    const Quorum& regions = state_.regions;
    const std::int64_t voters = fewest_voters(live_, input_.max_replicas);
    add_margin("replicas", Component::Tikv, std::ssize(regions.up), voters);
    assume_elsewhere(Component::Tikv, regions.up);
    if (!live_.stores_known) plan_.assumptions.push_back({"A-STORES", "all stores are Up"});
    if (live_.stores_known && !live_.replication_known)
      plan_.assumptions.push_back(assumed_replication(input_));
    assume_rules(stores_, voters);
    if (regions.needs_isolation) plan_.assumptions.push_back(assumed_isolation());
    if (std::string text = leader_obstacle(input_, stopped_); !text.empty())
      warn("W-EVICTION-STOPPED", plan::Severity::Warning, std::move(text));
    if (regions.holds()) return tolerated_.push_back(spare_text(regions, "TiKV store"));
    block("U-REGION-MAJORITY", lost_majority_text(regions),
          regions.down.size() == 1 ? "first give these Regions at least 3 voters"
          : zones_.empty()
              ? "move one TiKV pod at a time, add stores, or first repair any failed stores"
              : "first repair any failed stores and spread the replicas over three zones with PD's "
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

  void check_pods(const ComponentRow& row) {
    const auto stays = [&](const LivePod& pod) {
      return pod.ready && pod.healthy && !stopped_.contains(pod.name);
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
  StoreChanges stores_;
  PodNames stopped_;
  Assessment state_;
  std::vector<std::string> tolerated_;  ///< the further failures that PD and TiKV survive
  bool is_down_ = false;
};

}  // namespace

std::string lost_quorum_text(const Quorum& pd) {
  return fmt::format("{} of {} PD members would be down ({}), but a quorum needs {}", pd.lost,
                     pd.voters, listed(pd.down), pd.voters / 2 + 1);
}

std::string lost_majority_text(const Quorum& regions) {
  return fmt::format("{} would be down ({}), so a Region{} can lose {} of its {}",
                     counted(regions.down.size(), "TiKV store"), listed(regions.down),
                     regions.rule.empty() ? "" : " of rule " + regions.rule, regions.lost,
                     counted(regions.voters, "replica"));
}

std::string spare_text(const Quorum& quorum, const std::string& noun) {
  return quorum.spare() > 0 ? counted(quorum.spare(), "more " + noun) : "no other " + noun;
}

Assessment check_drain_margins(const Input& input, const std::vector<DrainedPod>& pods,
                               const std::vector<std::string>& zones, plan::Plan& plan) {
  return DrainMargins(input, pods, zones, plan).check();
}

}  // namespace ballast::tidb
