// SPDX-License-Identifier: BSD-2-Clause
// Predicts whether kube-scheduler finds a node for each pod of a plan. kubectl-ballast(1) lists the
// rules that are covered.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "kube/scheduling_state.hpp"
#include "kube/volume_binder.hpp"

namespace ballast::kube {

struct NodeLoad {
  Resources free;  ///< negative if the node is overcommitted
  std::vector<PodPointer> pods;
  std::map<std::string, std::int64_t> groups;  ///< number of pods by PodRules::group
};

struct SchedulingPolicy {
  /// Pods of a group are spread over the values of this node label. Empty: over the nodes and the
  /// zones.
  std::string spread_key;
  /// A scheduler extender: it removes entries from `feasible`. The scheduler keeps the function, so
  /// it must not refer to anything but its arguments.
  std::function<void(const std::vector<Machine>& nodes, const std::vector<NodeLoad>& loads,
                     std::vector<std::size_t>& feasible)>
      extender{};
  std::string extender_refusal{};  ///< the reason to report for the nodes that it removes
};

struct Binding {
  std::string pod;
  std::string node;
  std::string volume;  ///< the existing volume that its first new claim gets, if any
};

struct Unschedulable {
  std::string pod;
  std::string reason;
};

/// A result of kube-scheduler that is plausible too, and that spreads some pods in another way.
struct OtherPlacement {
  std::uint64_t strategy = 0;  ///< for Scheduler::follow
  /// For each group that it spreads differently, the label of the largest such domains.
  std::map<std::string, std::string> keys{};
};

struct NodeRanks;
struct PodTies;

/// Follows the pods of one namespace through a plan. Copies are independent.
class Scheduler {
 public:
  /// The pods of `state` are fixed load. Use add_running for pods that the plan may remove.
  Scheduler(SchedulingState state, std::string name_space);

  /// Ignored if the pod's node is not known. Call it before the first change.
  void add_running(const PodPointer& pod);
  /// The pod's volumes stay bound. Unknown names are ignored.
  void remove(const std::string& pod);
  void delete_claim(const std::string& claim);

  /// Schedules the pods in order. Each replaces the pod of the same name, as in a rolling update.
  /// If one of them finds no node, nothing changes.
  std::expected<std::vector<Binding>, Unschedulable> schedule(const std::vector<PodPointer>& pods,
                                                              const SchedulingPolicy& policy);

  /// Null if the node or the pod is not known.
  [[nodiscard]] const Machine* node(const std::string& name) const;
  [[nodiscard]] const Machine* node_of(const std::string& pod) const;
  [[nodiscard]] const PodRules* running(const std::string& pod) const;
  [[nodiscard]] const std::vector<Machine>& nodes() const { return state_->nodes; }
  [[nodiscard]] const std::vector<NodeLoad>& loads() const { return now_.loads; }
  [[nodiscard]] const VolumeBinder& volumes() const { return now_.volumes; }

  /// What the successful calls of schedule() did not check. This replays them with other choices of
  /// nodes, to find out whether the result depends on the choice. Empty if nothing was scheduled.
  [[nodiscard]] std::vector<CodedText> assumptions() const;

  /// The distinct results that the same calls can plausibly have. They differ in the hosts, or in
  /// the domains of one of the node labels in `keys`, which start with the largest.
  [[nodiscard]] std::vector<OtherPlacement> other_placements(
      const std::vector<std::string>& keys) const;
  /// Chooses the nodes as for one of other_placements(), or by default for 0. Call it before the
  /// first change.
  void follow(std::uint64_t strategy) { strategy_ = strategy; }

 private:
  struct Placements {
    std::vector<NodeLoad> loads;
    VolumeBinder volumes;
    std::map<std::string, std::pair<PodPointer, std::size_t>> pods;  ///< with the node's index

    void add(const PodPointer& pod, std::size_t node);
    void remove(const std::string& pod);
  };
  /// One call of schedule, remove or delete_claim.
  struct Change {
    std::vector<PodPointer> pods;
    SchedulingPolicy policy;
    std::string removed_pod;
    std::string deleted_claim;
  };

  void add_daemon_sets();
  void remember_start();
  void assume(CodedText assumption);
  std::expected<std::vector<Binding>, Unschedulable> place(Placements& placements,
                                                           const Change& change,
                                                           std::uint64_t strategy) const;
  [[nodiscard]] PodTies ties_of(const Placements& placements, const PodRules& pod) const;
  /// Repeats all changes on `placements`. Returns the first pod that finds no node, or null.
  PodPointer replay(Placements& placements, std::uint64_t strategy) const;
  /// In calls of a filter.
  [[nodiscard]] std::size_t replay_cost() const;
  [[nodiscard]] std::optional<std::string> dependence_on_choice() const;

  std::shared_ptr<const SchedulingState> state_;
  std::shared_ptr<const std::map<std::string, std::size_t>> node_index_;
  std::string name_space_;
  Placements now_;
  std::shared_ptr<const Placements> start_;  ///< before the first change
  std::vector<std::shared_ptr<const Change>> changes_;
  std::vector<CodedText> assumptions_;
  std::shared_ptr<const NodeRanks> ranks_;  ///< of `start_`
  std::uint64_t strategy_ = 0;
  bool used_fallback_ = false;  ///< some change succeeded only with the second strategy
};

// The parts of the scheduling model that Scheduler and Relocator share.

void add_load(NodeLoad& load, const PodPointer& pod);
void remove_load(NodeLoad& load, const PodPointer& pod);

/// One assumption for each rule of the pod that the model, or the given objects, cannot decide.
std::vector<CodedText> rule_assumptions(const SchedulingState& state, const PodRules& pod,
                                        const SchedulingPolicy& policy);

/// What the model assumes whenever it finds a node for a pod of the namespace.
std::vector<CodedText> capacity_assumptions(const SchedulingState& state,
                                            const std::string& name_space);

}  // namespace ballast::kube
