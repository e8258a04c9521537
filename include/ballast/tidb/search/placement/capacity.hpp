// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/kube/scheduler.hpp"
#include "ballast/tidb/search/placement/volumes.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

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

  /// Machine of a running or placed pod; empty where it is not known.
  std::string node_of(const std::string& pod) const;
  const Machine* node(const std::string& name) const;

  /// "n1: cpu 3.5, memory 20Gi, volumes local-storage 200Gi x1" per node.
  std::vector<std::string> leftovers() const;
  /// The scheduling rules that add and restart could not check.
  std::vector<ballast::Remark> assumptions() const;

 private:
  kube::PodRules pod_of(const SetSpec& set, const std::string& name) const;
  kube::PodRules running_pod(const LiveSet& set, const LivePod& pod,
                             const kube::PodRules* given) const;
  kube::SchedulingPolicy policy_for(const SetSpec& set, std::int64_t total) const;

  bool active_ = false;
  bool volumes_known_ = false;
  bool has_unplaced_pods_ = false;
  bool restarts_unplaced_pods_ = false;
  Profile profile_ = Profile::V16;
  std::string topology_key_;
  std::string cluster_;
  std::string namespace_;
  kube::Scheduler scheduler_;
};

}  // namespace ballast::tidb
