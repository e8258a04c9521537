// SPDX-License-Identifier: BSD-2-Clause
// Finds nodes for the pods that the simulated operator creates, if a node list was given.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "fdb/model/cluster.hpp"
#include "kube/relocation.hpp"
#include "kube/scheduler.hpp"

namespace ballast::fdb {

struct World;
struct Member;

/// The nodes that run the zone's pods, and the given nodes on which a new pod would join the zone.
std::set<std::string> nodes_in_zone(const Cluster& cluster, const std::string& zone);

class PodScheduling {
 public:
  /// Call it between two passes, before new pods start. It frees the nodes of deleted pods and
  /// gives each new pod a node. A pod that fits nowhere stays Pending and is tried again
  /// after every pass.
  void run(World& world);

  /// Ends the plan if a pod is still Pending and nothing else can happen before the operator would
  /// replace it. `next` is the time of the next pass, if there is one.
  bool blocks(World& world, std::optional<Time> next);

  /// Whether the zones of new pods come from their nodes.
  [[nodiscard]] bool decides_zones() const { return decides_zones_; }
  /// The zone that the node's name or its label for the fault domain key suggests, under the name
  /// that running processes use for it. Empty if there is none.
  [[nodiscard]] std::string likely_zone(const World& world, const std::string& node) const;
  [[nodiscard]] std::vector<CodedText> assumptions(const World& world) const;
  /// None without nodes.
  [[nodiscard]] const std::optional<kube::Scheduler>& scheduler() const { return scheduler_; }

  /// For an object of the same database whose pods run on other nodes than the given ones.
  void leave_unchecked() { has_started_ = true; }
  /// The pods that have been added to the nodes since the last call.
  std::vector<kube::PodPointer> take_added_pods() { return std::exchange(added_, {}); }
  /// Sets capacity aside for the pods that another object has added. It is never freed.
  void reserve(const World& world, const std::vector<kube::PodPointer>& pods);

 private:
  struct Tracked {
    std::string pod;
    std::string claim;  ///< empty for stateless classes
    std::string node;   ///< where the pod runs, or ran last
  };
  struct Pending {
    Time since = 0;
    std::string reason;
    bool is_inherited = false;   ///< the reconcilers judge a pod that the snapshot has as Pending
    std::int64_t cpu_milli = 0;  ///< its request, once it has been tried
    std::int64_t memory_bytes = 0;
    bool is_skipped = false;  ///< in the last pass
  };

  void start(const World& world);
  void queue_pending_pods(const World& world);
  void forget_deleted(const World& world);
  void place(World& world, Member& group);
  void assume_shared_capacity();

  bool has_started_ = false;
  bool decides_zones_ = false;
  std::optional<kube::Scheduler> scheduler_;
  std::map<std::string, Tracked> tracked_;    ///< by process group ID
  std::map<std::string, Pending> pending_;    ///< by process group ID
  std::map<std::string, std::string> zones_;  ///< the snapshot's name for a node's fault domain
  std::vector<CodedText> assumptions_;
  std::vector<kube::PodPointer> added_;
  bool has_reserved_ = false;
};

// What the pods of the simulated operator ask of the scheduler.

/// The paths of the template's fields that are not modelled are appended to `unchecked`.
kube::ClaimRequest data_claim(const VolumeTemplate& volume, std::string claim_name,
                              std::vector<std::string>& unchecked);

/// The pod that the operator builds from `spec` for a process group, which must have a pod.
kube::PodRules operator_pod(const World& world, const ClusterSpec& spec, const ProcessGroup& group);

/// The pods that have a node, by process group ID, as the operator would recreate them.
std::map<std::string, kube::RecreatedPod> recreated_pods(const World& world);

}  // namespace ballast::fdb
