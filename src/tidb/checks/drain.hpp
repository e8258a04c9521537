// SPDX-License-Identifier: BSD-2-Clause
// `htidb drain` and `roll`: the maintenance of nodes, as the manual of TiDB Operator describes it.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "ballast/core/result.hpp"
#include "ballast/plan/plan.hpp"
#include "ballast/tidb/simulation/input.hpp"
#include "operators/judge/waves.hpp"
#include "tidb/simulation/pd/assessment.hpp"

namespace ballast::tidb {

struct DrainedPod {
  const LiveSet* set;
  const LivePod* pod;
};

/// The TiKV stores before a drain. The waves of a roll share them, because they are costly to read.
struct PlacedStores {
  explicit PlacedStores(const Input& input)
      : changes(tikv_stores(input, input.live)), layout(layout_of(changes)) {}

  StoreChanges changes;
  ReplicaLayout layout;
};

// In these three, `head` is a plan with only the fields that depend on the input. `rest` is the
// work that the operator has left.

/// It depends only on the running state. Fails if no input has one of the zones.
Result<plan::Plan> plan_drain(const Input& input, plan::Plan head, const plan::Plan& rest,
                              const std::vector<std::string>& nodes,
                              const std::vector<std::string>& zones);
/// The drain of one wave of a roll. Afterwards, `input` has the new leader of PD.
/// The plan has its pods and its fault tolerance only with `needs_layout`.
operators::WavePart plan_wave(Input& input, const PlacedStores& stores, plan::Plan head,
                              const operators::NameSet& nodes, bool needs_layout);
operators::Pool pool_of(Input input, plan::Plan head, const plan::Plan& rest);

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
