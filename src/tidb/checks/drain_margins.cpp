// SPDX-License-Identifier: BSD-2-Clause
// What is left of PD, TiKV and the other components while the pods of a drained node are down.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/pd/store_labels.hpp"
#include "tidb/simulation/pd/tiflash_replicas.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {
namespace {

std::vector<bool> stores_down(const Live& live, const ReplicaLayout& layout, PodNames down) {
  down.merge(failed_stores(live));
  return mapped(layout.stores(), [&](const StoreLoad& store) { return down.contains(store.pod); });
}

class DrainMargins {
 public:
  DrainMargins(const Input& input, const PlacedStores& stores, const std::vector<DrainedPod>& pods,
               const std::vector<std::string>& zones, plan::Plan& plan)
      : input_(input), live_(input.live), pods_(pods), zones_(zones), plan_(plan), stores_(stores) {
    for (const DrainedPod& one : pods) stopped_.insert(one.pod->name);
    const std::string label = zones.empty() ? "zone" : label_naming(live_, zones);
    for (const Store& store : live_.stores) {
      if (store.state != StoreState::Tombstone && contains(zones, place_of_store(store, label)))
        stopped_.insert(store.pod);
    }
    PodNames down = terminating_pods(live_);
    down.insert(stopped_.begin(), stopped_.end());
    state_.pd = pd_quorum(live_, down);
    const auto is_down = stores_down(live_, stores.layout, std::move(down));
    state_.regions = region_quorum(stores.layout, is_down);
    state_.writes = write_quorum(stores.layout, is_down);
  }

  Assessment check(bool needs_layout) {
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
    check_tiflash();
    const std::vector<plan::Blocked> outages = outages_of(live_, stores_.layout, stopped_);
    for (const plan::Blocked& one : outages) {
      if (input_.options.allow_unsafe) {
        plan_.warnings.push_back({one.code, plan::Severity::Danger, one.text, {}, {}});
      } else {
        plan_.blocked.push_back(one);
      }
    }
    if (needs_layout) add_layout(input_, {}, stopped_, plan_);
    if (!zones_.empty() && outages.empty() && !tolerated_.empty()) {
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

  /// The members and stores of other TidbClusters may run on the drained nodes too.
  void assume_elsewhere(Component component, const std::vector<std::string>& pods) {
    std::set<std::string_view> placed;
    for (const LivePod& pod : all_pods(live_, component)) {
      if (!pod.node.empty() || !pod.scheduled) placed.insert(pod.name);
    }
    const auto unplaced =
        filtered(pods, [&](const std::string& name) { return !placed.contains(name); });
    if (unplaced.empty()) return;
    append_once(plan_.assumptions,
                {"A-OTHER-NODES", "the drained nodes do not run " + listed(unplaced, 3)});
  }

  void check_quorum() {
    const Quorum& pd = state_.pd;
    add_margin("quorum", Component::Pd, std::ssize(pd.up), pd.voters / 2 + 1);
    assume_elsewhere(Component::Pd, pd.up);
    if (!live_.members_known)
      plan_.assumptions.push_back({"A-MEMBERS", "all PD members are healthy"});
    tolerated_.push_back(spare_text(pd, "PD member"));
  }

  void check_regions() {
    const Quorum& regions = state_.regions;
    const std::int64_t voters = fewest_voters(live_, input_.max_replicas);
    add_margin("replicas", Component::Tikv, std::ssize(regions.up), voters);
    assume_elsewhere(Component::Tikv, regions.up);
    if (!live_.stores_known) plan_.assumptions.push_back({"A-STORES", "all stores are Up"});
    if (live_.stores_known && !live_.replication_known)
      plan_.assumptions.push_back(assumed_replication(input_));
    assume_rules(stores_.changes, voters);
    if (state_.writes.needs_isolation) plan_.assumptions.push_back(assumed_isolation());
    if (std::string text = leader_obstacle(input_, stopped_); !text.empty())
      plan_.warnings.push_back(
          {"W-EVICTION-STOPPED", plan::Severity::Warning, std::move(text), {}, {}});
    tolerated_.push_back(spare_text(state_.writes, "TiKV store"));
  }

  void assume_rules(const StoreChanges& changes, std::int64_t voters) {
    if (!changes.rules.guessed_groups.empty())
      plan_.assumptions.push_back(assumed_rule_groups(changes.rules));
    if (!changes.are_rules_known &&
        (live_.placement_rules_enabled || !pd_scheduling_of(live_).rules.empty())) {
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
  }

  void check_tiflash() {
    const auto stops = [&](const Store& store) {
      return store.tiflash && stopped_.contains(store.pod);
    };
    const auto is_tiflash = [](const DrainedPod& one) {
      return one.set->component == Component::Tiflash;
    };
    if (std::ranges::none_of(live_.stores, stops) && std::ranges::none_of(pods_, is_tiflash))
      return;

    const ReplicaLayout layout = tiflash_layout(input_);
    add_tiflash_finding(tiflash_reads(live_, layout, stopped_), plan_.warnings, plan_.assumptions);
    const auto stays = [&](const StoreLoad& store) {
      return !has_failed(store.state) && !stopped_.contains(store.pod);
    };
    assume_elsewhere(Component::Tiflash, filtered(layout.stores(), stays, &StoreLoad::pod));
  }

  const Input& input_;
  const Live& live_;
  const std::vector<DrainedPod>& pods_;
  const std::vector<std::string>& zones_;
  plan::Plan& plan_;
  const PlacedStores& stores_;
  PodNames stopped_;
  Assessment state_;
  std::vector<std::string> tolerated_;  ///< the further failures that PD and TiKV survive
};

plan::Blocked lost_quorum(const Live& live, const Quorum& pd) {
  const char* fix = "move one PD pod at a time, add members, or first repair any unhealthy members";
  if (pd.voters < 3) fix = "run at least 3 PD members, or accept the outage with --allow-unsafe";
  if (!unstarted_members(live).empty())
    fix = "first start the member that never started, or remove it with pd-ctl member delete id";
  return operators::block_with_fix(
      "U-PD-QUORUM",
      fmt::format("{} of {} PD members would be down ({}), but a quorum needs {}", pd.lost,
                  pd.voters, listed(pd.down), pd.voters / 2 + 1),
      fix);
}

plan::Blocked lost_majority(const Quorum& regions) {
  return operators::block_with_fix(
      "U-REGION-MAJORITY",
      fmt::format("{} would be down ({}), so a Region{} can lose {} of its {}",
                  counted(regions.down.size(), "TiKV store"), listed(regions.down),
                  regions.rule.empty() ? "" : " of rule " + regions.rule, regions.lost,
                  counted(regions.voters, "replica")),
      regions.down.size() == 1
          ? "first give these Regions at least 3 voters, or accept the outage with --allow-unsafe"
          : "first repair any failed stores. Then stop one TiKV pod at a time, or spread the "
            "replicas over the hosts and zones with PD's location-labels");
}

}  // namespace

PodNames terminating_pods(const Live& live) {
  PodNames pods;
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) {
      if (pod.deleting) pods.insert(pod.name);
    }
  }
  return pods;
}

std::vector<plan::Blocked> outages_of(const Live& live, const ReplicaLayout& layout,
                                      const PodNames& stopped) {
  std::vector<plan::Blocked> found;
  PodNames down = terminating_pods(live);
  down.insert(stopped.begin(), stopped.end());
  if (const Quorum pd = pd_quorum(live, down); pd.voters > 0 && !pd.holds())
    found.push_back(lost_quorum(live, pd));
  const auto is_down = stores_down(live, layout, std::move(down));
  if (const Quorum regions = region_quorum(layout, is_down); !regions.holds()) {
    found.push_back(lost_majority(regions));
  } else if (const auto full =
                 filtered(layout.stores(), &StoreLoad::rejects_writes, &StoreLoad::pod);
             !full.empty() && !write_quorum(layout, is_down).holds()) {
    found.push_back(operators::block_with_fix(
        "W-WRITES-STOP",
        fmt::format("some Regions could not commit, because {} {} writes for lack of space",
                    listed(full, 3), of_count(full.size(), "rejects", "reject")),
        "first give the stores more space"));
  }
  for (const LiveSet& set : all_sets(live)) {
    // Each set of TiDB servers can have a Service of its own.
    const Component c = set.component;
    const bool is_shared = c == Component::Tiproxy || c == Component::Tso;
    if (is_shared ? loses_all(all_pods(live, c), stopped)
                  : c == Component::Tidb && loses_all(set.pods, stopped)) {
      found.push_back(operators::block_with_fix(
          "W-SERVICE-EMPTY",
          fmt::format("no Ready pod of {} would be left, so its clients could not connect",
                      set.statefulset),
          "run a replica on another node, or accept the outage with --allow-unsafe"));
    }
  }
  return found;
}

std::string spare_text(const Quorum& quorum, const std::string& noun) {
  return quorum.spare() > 0 ? counted(quorum.spare(), "more " + noun) : "no other " + noun;
}

Assessment check_drain_margins(const Input& input, const PlacedStores& stores,
                               const std::vector<DrainedPod>& pods,
                               const std::vector<std::string>& zones, bool needs_layout,
                               plan::Plan& plan) {
  return DrainMargins(input, stores, pods, zones, plan).check(needs_layout);
}

}  // namespace ballast::tidb
