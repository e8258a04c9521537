// SPDX-License-Identifier: BSD-2-Clause
// A TiDB cluster as the planner of a roll and the check of budgets see it.
#include <algorithm>

#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "operators/cli/budgets.hpp"
#include "tidb/cli/drain.hpp"
#include "tidb/cli/parts.hpp"

namespace ballast::tidb {
namespace {

bool is_serving_pod(const LivePod& pod) { return pod.ready && pod.healthy && !pod.deleting; }

/// Judges many sets of stopped pods on one layout of the replicas. The input must outlive it.
class StopJudge {
 public:
  explicit StopJudge(const Input& input)
      : live_(input.live),
        failed_(failed_stores(live_)),
        layout_(layout_of(tikv_stores(input, live_))) {}

  /// Why the database would not serve its clients.
  [[nodiscard]] std::optional<plan::Blocked> outage(const PodNames& stopped) const {
    if (const Quorum pd = pd_quorum(live_, stopped); !pd.holds()) {
      return operators::block_with_fix(
          "U-PD-QUORUM", lost_quorum_text(pd),
          pd.voters < 3 ? "run at least 3 PD members, or accept the outage with --allow-unsafe"
                        : "move one of these PD pods to another node");
    }
    const auto is_down = mapped(layout_.stores(), [&](const StoreLoad& store) {
      return failed_.contains(store.pod) || stopped.contains(store.pod);
    });
    if (const Quorum regions = region_quorum(layout_, is_down); !regions.holds()) {
      return operators::block_with_fix(
          "U-REGION-MAJORITY", lost_majority_text(regions),
          regions.down.size() == 1
              ? "give these Regions at least 3 voters, or accept the outage with --allow-unsafe"
              : "move one of these TiKV pods to another node, or add host to PD's location-labels");
    }
    for (const LiveSet& set : all_sets(live_)) {
      const Component c = set.component;
      const bool is_lost = c == Component::Tidb
                               ? loses_all(set.pods, stopped)
                               : (c == Component::Tiproxy || c == Component::Tso) &&
                                     loses_all(all_pods(live_, c), stopped);
      if (is_lost) {
        return operators::block_with_fix(
            "W-SERVICE-EMPTY", fmt::format("no Ready pod of {} would be left", set.statefulset),
            "run a replica on another node, or accept the outage with --allow-unsafe");
      }
    }
    return std::nullopt;
  }

  template <class Pods>
  static bool loses_all(const Pods& pods, const PodNames& stopped) {
    const auto stops = [&](const LivePod& pod) { return stopped.contains(pod.name); };
    return std::ranges::any_of(pods, stops) && std::ranges::all_of(pods, [&](const LivePod& pod) {
             return stops(pod) || !is_serving_pod(pod);
           });
  }

 private:
  const Live& live_;
  PodNames failed_;
  ReplicaLayout layout_;
};

class TidbInPool : public operators::PoolDatabase {
 public:
  TidbInPool(Input input, const Settings& settings)
      : input_(std::move(input)), head_(drain_head(input_, settings)) {
    const Live& live = input_.live;
    facts_ = {namespace_of(input_),
              (input_.options.profile == Profile::V2 ? "cluster/" : "tc/") + input_.desired.name,
              "", head_.fingerprint, head_.now};
    facts_.lack = missing_voters(assess(live, tikv_stores(input_, live)));
    if (live.stores_known && live.up_stores() == 0) facts_.lack = "no TiKV store is Up";
    // With operator v1, the StatefulSets recreate the pods.
    if (input_.options.profile == Profile::V2 && input_.desired.paused)
      facts_.operator_fix = "set spec.paused to false";
    for (const LiveSet& set : all_sets(live)) {
      for (const LivePod& pod : set.pods) {
        if (!is_serving_pod(pod)) facts_.down.insert(pod.name);
        if (pod.node.empty()) continue;
        facts_.pods[pod.name] = pod.node;
        facts_.nodes.insert(pod.node);
      }
    }
    const auto is_own = [&](const std::string& pod) { return facts_.pods.contains(pod); };
    if (!std::ranges::all_of(live.stores, is_own, &Store::pod) ||
        !std::ranges::all_of(live.members, is_own, &Member::name))
      facts_.identity = live.cluster_id;
    for (const Store& store : live.stores) {
      if (store.tiflash && has_failed(store.state)) facts_.down.insert(store.pod);
    }
  }

  [[nodiscard]] const operators::DatabaseFacts& facts() const override { return facts_; }

  [[nodiscard]] std::optional<plan::Blocked> obstacle(
      const operators::NameSet& nodes) const override {
    PodNames stopped;
    for (const auto& [pod, node] : facts_.pods) {
      if (nodes.contains(node)) stopped.insert(pod);
    }
    if (auto found = judge_.outage(stopped)) return found;
    // The other components may stop with a single node, and its drain then reports that.
    for (const ComponentRow& row : kComponentTable) {
      const auto pods = all_pods(input_.live, row.component);
      operators::NameSet hosts;
      for (const LivePod& pod : pods) {
        if (stopped.contains(pod.name)) hosts.insert(pod.node);
      }
      // No input shows which TiFlash stores share a table.
      if (hosts.size() > 1 &&
          (row.component == Component::Tiflash || StopJudge::loses_all(pods, stopped)))
        return operators::block_with_fix("W-WAVE",
                                         fmt::format("too many {} pods would be down", row.name),
                                         "take fewer nodes down at a time");
    }
    return std::nullopt;
  }

  operators::WavePart next_wave(const operators::NameSet& nodes) override {
    return plan_wave(input_, head_, nodes);
  }

 private:
  Input input_;
  const plan::Plan head_;
  const StopJudge judge_{input_};
  operators::DatabaseFacts facts_;
};

}  // namespace

Result<operators::Pool> pool_of(Input input, const Settings& settings) {
  if (Status known = check_drained_nodes(input.live, settings); !known) return fail(known.error());
  const Live& live = input.live;
  kube::SchedulingState objects = live.scheduling ? *live.scheduling : kube::SchedulingState();
  if (live.nodes_known) objects.nodes = live.nodes;
  return operators::pool_of(std::make_unique<TidbInPool>(std::move(input), settings), &objects);
}

void note_budgets(const Input& input, operators::HealthReport& health) {
  if (!input.live.scheduling || input.live.scheduling->budgets.empty()) return;
  PodNames pods;
  for (const LiveSet& set : all_sets(input.live)) {
    for (const LivePod& pod : set.pods) pods.insert(pod.name);
  }
  const StopJudge judge(input);
  operators::note_budgets(
      *input.live.scheduling, pods, [&](const PodNames& down) { return !judge.outage(down); },
      health);
}

}  // namespace ballast::tidb
