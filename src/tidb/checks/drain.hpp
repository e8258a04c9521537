// SPDX-License-Identifier: BSD-2-Clause
// `htidb drain` and `roll`: the maintenance of nodes, as the manual of TiDB Operator describes it.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "core/result.hpp"
#include "operators/judge/pool.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {

struct DrainedPod {
  const LiveSet* set;
  const LivePod* pod;
};

/// A node, or a zone that kubectl selects by a label.
struct DrainTarget {
  std::string name;
  std::string selector{};
};

/// The nodes that go down together.
struct DrainScope {
  std::vector<std::string> names;  ///< for the headline
  std::vector<std::string> zones{};
  std::set<std::string> nodes{};
  std::vector<DrainTarget> targets{};
  std::set<std::string> zoned_nodes{};  ///< all nodes whose zone is known
  /// In a roll, the pods count as down until their nodes are back, and pd-ctl runs in a pod.
  bool is_wave = false;
  bool joins_stores = false;   ///< only earlier waves can have brought several stores to the nodes
  std::string label = "zone";  ///< of the stores, for `zones`

  void add_node(const std::string& node) {
    if (nodes.insert(node).second) targets.push_back({node});
  }
};

/// A node is in the zone of its own label, of its stores' labels, and of its pods' node selectors.
/// Fails if no input has one of the zones.
Result<DrainScope> drain_scope(const Live& live, const std::vector<std::string>& named_nodes,
                               const std::vector<std::string>& zones);

/// The TiKV stores before a drain. The waves of a roll share them, because they are costly to read.
struct PlacedStores {
  explicit PlacedStores(const Input& input)
      : changes(tikv_stores(input, input.live)), layout(layout_of(changes)) {}

  StoreChanges changes;
  ReplicaLayout layout;
};

// In these two, `head` is a plan with only the fields that depend on the input. `rest` is the
// work that the operator has left.

/// The steps and margins of one outage. Afterwards, `input` has the new leader of PD.
/// The plan has its pods and its fault tolerance only with `needs_layout`.
operators::WavePart plan_wave(Input& input, const PlacedStores& stores, plan::Plan head,
                              const DrainScope& scope, const operators::Fates& fates,
                              bool needs_layout);
/// With a scope, the pool is that of a temporary drain, and otherwise that of a roll.
operators::Pool pool_of(Input input, plan::Plan head, const plan::Plan& rest,
                        std::optional<DrainScope> drain = {});

/// The objects with the nodes, which htidb reads separately.
kube::SchedulingState scheduling_objects(const Live& live);
/// They still vote, but only for some seconds.
PodNames terminating_pods(const Live& live);

/// Why the database would not serve its clients if these pods stopped too. Empty if it would.
std::vector<plan::Blocked> outages_of(const Live& live, const ReplicaLayout& layout,
                                      const PodNames& stopped);
/// Whether one of the pods stops, and none of the others serves.
template <class Pods>
bool loses_all(const Pods& pods, const PodNames& stopped) {
  const auto stops = [&](const LivePod& pod) { return stopped.contains(pod.name); };
  return std::ranges::any_of(pods, stops) && std::ranges::all_of(pods, [&](const LivePod& pod) {
           return stops(pod) || !pod.ready || !pod.healthy || pod.deleting;
         });
}
/// "no other PD member", or "1 more PD member".
std::string spare_text(const Quorum& quorum, const std::string& noun);

/// Adds the margins, blocks and assumptions for the moment when all `pods` are down, and with them
/// the stores that other TidbClusters have in the `zones`.
/// Of the result, only the quorums are set.
Assessment check_drain_margins(const Input& input, const PlacedStores& stores,
                               const std::vector<DrainedPod>& pods,
                               const std::vector<std::string>& zones, bool needs_layout,
                               plan::Plan& plan);

/// Sets the pods, the fault tolerance and the extra capacity of a plan that has its steps. The pods
/// in `stopped` are down together for a while.
void add_layout(const Input& input, std::span<const Line> lines, const PodNames& stopped,
                plan::Plan& plan);

/// For plan::Totals::growth.
plan::Peak capacity_growth(const Input& input, std::span<const Line> lines);

}  // namespace ballast::tidb
