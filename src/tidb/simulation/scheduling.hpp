// SPDX-License-Identifier: BSD-2-Clause
// Whether new pods find a node and a volume.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kube/relocation.hpp"
#include "kube/scheduler.hpp"
#include "kube/volume_binder.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// Where the pods of a plan find room. It is told each pod that comes, goes or grows, in plan
/// order; volumes that a leaving pod used stay taken (reclaim policy Retain).
class Capacity {
 public:
  explicit Capacity(const Input& input);

  /// False without a node list: then everything fits.
  bool is_active() const { return active_; }

  struct Placed {
    std::string pod;
    std::string node;
    std::string volume;
  };
  /// The first pod that finds no node, and why not.
  struct Refusal {
    std::string pod;
    std::string text;
  };

  /// New pods of a set, in this order: all of them are placed, or none. `total` is the sum of the
  /// targets of all sets of the component.
  std::optional<Refusal> add(const SetSpec& set, const std::vector<std::string>& pods,
                             std::int64_t total, std::vector<Placed>& placed);
  /// Pods of a set that restart with its template, in this order. Each must be scheduled again.
  std::optional<Refusal> restart(const SetSpec& set, const std::vector<std::string>& pods,
                                 std::int64_t total);
  void remove(const std::string& pod);
  /// The next pod of this name gets new PVCs. With `reclaims`, its local volumes become free again.
  void delete_claims(const SetSpec& set, const std::string& pod, bool reclaims);

  /// Machine of a running or placed pod; empty where it is not known.
  std::string node_of(const std::string& pod) const;
  const Machine* node(const std::string& name) const;

  /// "n1: cpu 3.5, memory 20Gi, volumes local-storage 200Gi x1" per node.
  std::vector<std::string> leftovers() const;
  /// The scheduling rules that add and restart could not check.
  std::vector<CodedText> assumptions() const;
  const kube::Scheduler& scheduler() const { return scheduler_; }

 private:
  kube::PodRules pod_of(const SetSpec& set, const std::string& name) const;
  kube::PodRules running_pod(const LiveSet& set, const LivePod& pod,
                             const kube::PodRules* given) const;
  kube::SchedulingPolicy policy_for(const SetSpec& set, std::int64_t total) const;

  bool active_ = false;
  bool volumes_known_ = false;
  bool has_unplaced_pods_ = false;
  bool restarts_unplaced_pods_ = false;
  bool is_heterogeneous_ = false;
  Profile profile_ = Profile::V16;
  std::string topology_key_;
  std::string cluster_;
  std::string namespace_;
  std::vector<doc::Tree> limit_ranges_;
  kube::Scheduler scheduler_;
  std::set<std::string> renewed_;  ///< the pods whose PVCs were deleted
};

// How operator v2 spreads the instances of a group over topologies, by weight (EvenlySpread): the
// next one goes where there are fewest for the weight, the first to go stands where there are most.

/// "us-west-2a": the values of its labels.
std::string name_of(const Topology& topology);

/// Index of the first topology whose labels the node carries; none for a node of no topology.
std::optional<std::size_t> topology_of(const std::vector<Topology>& spread, const Machine& node);

/// Where the next instance goes, given how many each topology holds; of equals the first.
/// Precondition: there is a topology; `counts` is as long as `spread`.
std::size_t emptiest(const std::vector<Topology>& spread, const std::vector<std::int64_t>& counts);
/// All topologies that are furthest below their share by weight. Empty ones come before all others.
std::vector<std::size_t> least_filled(const std::vector<Topology>& spread,
                                      const std::vector<std::int64_t>& counts);

/// "az-1 3, az-2 2".
std::string counts_text(const std::vector<Topology>& spread,
                        const std::vector<std::int64_t>& counts);

/// Why a node is no candidate whatever room it has (state, taints, selector, affinity); empty: it
/// is one.
std::string node_refusal(const Machine& node, const Placement& asked);

/// Zones of stores, pods and sets; empty where they are not known.
class ZoneFinder {
 public:
  ZoneFinder(const Input& input, const Capacity& capacity);

  /// The store's own label, else the label of its pod's node.
  std::string of_store(const Store& store) const;
  /// The zone its set is pinned to, else that of its store or node.
  std::string of_pod(const std::string& pod, const SetSpec& set) const;
  std::string of_node(const std::string& node) const;
  /// The one zone that a set's selector or required affinity fixes.
  std::string pinned_to(const SetSpec& set) const;

  const std::vector<std::string>& location_labels() const { return labels_; }
  /// The zone key among the location labels; empty: none of them is one.
  const std::string& label_key() const { return label_key_; }

 private:
  const Input& input_;
  const Capacity& capacity_;
  std::vector<std::string> labels_;
  std::string label_key_;
  std::vector<std::string> keys_;  // zone keys, best first
};

// Translates the TiDB model into the input of the scheduling model in kube/.

/// The nodes, the volumes, the claims, and the pods that do not belong to the cluster.
kube::SchedulingState scheduling_state(const Live& live, const std::string& name_space);

/// The labels of a new pod of the set, including those that the operator adds.
kube::Labels pod_labels(const Input& input, const SetSpec& set);

/// The pods that have a node, by name, as the templates of the running sets would recreate them.
std::map<std::string, kube::RecreatedPod> recreated_pods(const Input& input);

/// A pod of the set with its claims, but without the operator's labels.
kube::PodRules pod_rules(const SetSpec& set, const std::string& name_space, const std::string& pod);

}  // namespace ballast::tidb
