// SPDX-License-Identifier: BSD-2-Clause
// Where the pods of drained nodes run once the nodes are back.
//
// The controller of an evicted pod recreates it at once, and Kubernetes never moves a running pod
// back. So a pod returns only if no other node accepts it meanwhile. Even then it may change its
// node: the drained nodes are uncordoned one after the other, and a Pending pod takes the first
// that accepts it.
//
// Scheduler replays a fixed list of changes with other choices of nodes. Here, each choice decides
// which pods the next drain evicts, so a copy of the Relocator follows each strategy on its own.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "kube/node_choice.hpp"

namespace ballast::kube {

/// A running pod as its controller would create it again.
struct RecreatedPod {
  PodRules rules;  ///< `node` is where it runs
  SchedulingPolicy policy{};
};

enum class Fate : std::uint8_t {
  Bound,    ///< it has a local volume
  Pending,  ///< no other node accepts it, so it starts on one of the drained nodes
  Moves,
  Unknown,  ///< the inputs lack its node or its volume, so it is assumed to return
};

struct Eviction {
  std::size_t pod = 0;  ///< its index among the recreated pods
  Fate fate = Fate::Unknown;
  std::size_t from = 0;  ///< the index of a node
  std::size_t to = 0;
  std::string cause{};  ///< of Fate::Pending, if it was asked for
};

/// The value of a locality, such as a zone or a host, once its pod runs on `node`. It changes if it
/// is the name or a label of the former node.
std::string locality_on(const Machine& node, const std::string& value, const std::string& former,
                        const Labels& former_labels);

/// Follows some pods through a series of drains. All other pods stay where they are.
class Relocator {
 public:
  /// `state` may have the `pods` too. Each of them must run on one of its nodes.
  Relocator(const SchedulingState& state, std::vector<RecreatedPod> pods);

  /// The default and lowest strategy is kFirstPlausible.
  void follow(std::uint64_t strategy) { strategy_ = strategy; }
  /// What happens to the pods on the nodes. Only commit() makes it last.
  std::vector<Eviction> drain(const std::set<std::string>& nodes, bool explains);
  void commit(const std::vector<Eviction>& evictions);

  /// Those of `nodes` that have the labels, the volumes and the capacity for a pod that runs on one
  /// of `sources`. The rules between pods are ignored, because they depend on the order of drains.
  [[nodiscard]] std::set<std::string> destinations(std::set<std::string> nodes,
                                                   const std::set<std::string>& sources) const;

  /// What the result of the eviction depends on.
  [[nodiscard]] std::vector<CodedText> assumptions(const Eviction& eviction) const;
  /// The work of draining each of the nodes once, in calls of a filter.
  [[nodiscard]] std::size_t cost(const std::set<std::string>& nodes) const;

 private:
  struct Shared;

  void start_elsewhere(Eviction& eviction, bool explains);
  void start_on_return(Eviction& eviction, const std::vector<std::size_t>& drained);

  std::shared_ptr<Shared> shared_;  ///< with all copies
  std::vector<NodeLoad> loads_;
  std::vector<std::size_t> node_of_;  ///< for each pod
  std::uint64_t strategy_ = kFirstPlausible;
};

}  // namespace ballast::kube
