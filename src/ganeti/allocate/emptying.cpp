// SPDX-License-Identifier: BSD-2-Clause
// Global N+1: whether every node can be emptied.
#include "ganeti/allocate/emptying.hpp"

#include <algorithm>
#include <mutex>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/allocate/failure_check.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// The placements are those of the records, by key.
State state_of(const ScopedCluster& scope) {
  State state;
  state.nodes.reserve(scope.states.size());
  for (const NodeState* node : scope.states)
    state.nodes.push_back(node == nullptr ? NodeState() : *node);
  for (const Record& record : scope.instances.slots()) state.placements.push_back(record.placement);
  return state;
}

bool lacks_secondary(const Record& record) {
  return has_secondary(record.instance->disk_template) && !record.instance->is_forthcoming &&
         record.placement.secondary.is_none();
}

}  // namespace

/// The failure check on a scope, and what it has found without a candidate. Most nodes can be
/// evacuated wherever the new instance goes, so they are not examined again for each candidate.
class CapacitySummary {
 public:
  explicit CapacitySummary(const ScopedCluster& scope)
      : scope_(scope),
        records_(scope.instances),
        key_(scope.instances.next_key()),
        check_({*scope.cluster, &records_}, state_of(scope), scope.nodes) {
    is_usable = std::ranges::none_of(scope.nodes, [&](NodeId node) {
      return limits::has_other_hard_limit({*scope.cluster, node, scope[node]});
    });
    if (!is_usable) return;
    for (const NodeId node : scope.nodes) {
      // A candidate changes two nodes at most.
      const Verdict verdict = check_.simulator().count(node, 2);
      if (verdict == Verdict::Holds) continue;
      unsure.push_back(node);
      is_hopeless_ = is_hopeless_ || verdict == Verdict::Fails;
      // If htools may die, the order of the nodes decides whether it does.
      for (const InstanceId id : scope[node].primaries)
        is_usable = is_usable && !lacks_secondary(records_.at(id.value()));
    }
    for (const NodeId node : node_ids(*scope.cluster))
      least_left_.push_back(check_.simulator().least_left(node));
    suspects_ = unsure;
  }

  /// Whether only the unsure nodes and the record's primary have to be examined.
  [[nodiscard]] bool covers(const Record& record) const {
    return is_usable && record.own_id.is_none() && !lacks_secondary(record) &&
           record.instance->memory_mib >= 0 && record.instance->disk_mib >= 0;
  }

  [[nodiscard]] bool surely_fails(const Record& record) const {
    return covers(record) && (is_hopeless_ || limits::demands_of(*record.instance)[limits::Memory] >
                                                  least_left_[record.placement.primary.index()]);
  }

  /// Precondition: covers().
  bool holds(const Candidate& candidate) {
    const std::lock_guard lock(mutex_);
    const NodeId primary = candidate.record->placement.primary;
    if (unsure.empty() && has_secondary(candidate.record->instance->disk_template) &&
        is_easy_failover(*candidate.record))
      return true;
    return with(candidate, [&] { return check_.holds(suspects_, primary); });
  }

  /// Examines the nodes in order. With `has_shortcuts`, the model runs only if they cannot tell.
  std::optional<StuckNode> first_stuck(const Candidate& candidate,
                                       const std::optional<std::vector<NodeId>>& tested,
                                       bool has_shortcuts) {
    const std::lock_guard lock(mutex_);
    const std::vector<NodeId>& nodes = tested ? *tested : scope_.nodes;
    const auto is_stuck = [&](NodeId node) {
      return !(has_shortcuts && check_.simulator().count(node) == Verdict::Holds) &&
             check_.simulate(node) != Evacuation::Possible;
    };
    const auto node = with(candidate, [&] { return std::ranges::find_if(nodes, is_stuck); });
    if (node == nodes.end()) return std::nullopt;
    const auto& [id, refusals] = *check_.stuck();
    const Record& record = records_.at(id.value());
    const DiskTemplate disk_template = record.instance->disk_template;
    if (has_secondary(disk_template)) scope_.look_up(record.placement);
    // The refusal of the last node stands for all. A recreated instance tries that node first.
    Refusal why{FailReason::Mem, Rule::GlobalNPlusOne, *node, -1, {}, 0, 0};
    if (!refusals.empty())
      why = is_shared_for_evacuation(disk_template) ? refusals.back() : refusals.front();
    return StuckNode{*node, record.instance, why};
  }

  bool is_usable = false;
  std::vector<NodeId> unsure;

 private:
  /// Whether the secondary has the memory for the record in addition to that of any failure.
  [[nodiscard]] bool is_easy_failover(const Record& record) const {
    const Cluster& cluster = *scope_.cluster;
    const NodeId secondary = record.placement.secondary;
    if (secondary.is_none() || cluster.has_storage) return false;
    const limits::Headroom allowed = limits::allowances_of({cluster, secondary, scope_[secondary]});
    return limits::demands_of(*record.instance)[limits::Memory] <=
               std::min(least_left_[secondary.index()],
                        allowed.by_strength[limits::Hard][limits::Memory]) &&
           !check_migration(cluster, record.placement.primary, secondary);
  }

  template <class Ask>
  std::invoke_result_t<Ask> with(const Candidate& candidate, const Ask& ask) {
    const Record& record = *candidate.record;
    records_.set(key_.value(), record);
    states_.resize(candidate.changes.size());
    for (std::size_t i = 0; i < states_.size(); ++i) {
      states_[i].first = candidate.changes[i].node;
      states_[i].second = *candidate.changes[i].state;
      rename_new(states_[i].second, key_.value());
    }
    return check_.with(record.placement, states_, ask);
  }

  /// Each question changes the trial state, but callers may share the const classes between
  /// threads.
  std::mutex mutex_;
  const ScopedCluster& scope_;
  InstanceMap records_;
  InstanceId key_;
  FailureCheck check_;
  bool is_hopeless_ = false;
  std::vector<double> least_left_;                    ///< by node, without a candidate
  std::vector<NodeId> suspects_;                      ///< the unsure, the last stuck one first
  std::vector<std::pair<NodeId, NodeState>> states_;  ///< kept to reuse its memory
};

CapacityTest::CapacityTest(const ScopedCluster& scope) : CapacityTest(scope, std::nullopt) {}

CapacityTest::CapacityTest(const ScopedCluster& scope, std::optional<std::vector<NodeId>> tested)
    : tested_(std::move(tested)), summary_(std::make_unique<CapacitySummary>(scope)) {}
CapacityTest::~CapacityTest() = default;

std::optional<StuckNode> CapacityTest::first_stuck(const Candidate& candidate) const {
  return summary_->first_stuck(candidate, tested_, false);
}

bool CapacityTest::surely_fails(const Record& record) const {
  return !tested_ && summary_->surely_fails(record);
}

bool CapacityTest::holds(const Candidate& candidate) const {
  CapacitySummary& check = *summary_;
  if (tested_ || !check.covers(*candidate.record))
    return !check.first_stuck(candidate, tested_, true);
  return !check.surely_fails(*candidate.record) && check.holds(candidate);
}

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {

class EvacuationCheck::Impl : public alloc::FailureCheck {
 public:
  using FailureCheck::FailureCheck;

  NodeId last_stuck;  ///< none if the last answer was not Impossible
  bool is_explained = false;
};

EvacuationCheck::EvacuationCheck(const Cluster& cluster, const State& state,
                                 std::span<const NodeId> nodes)
    : impl_(std::make_unique<Impl>(alloc::Roster{cluster}, state,
                                   std::vector(nodes.begin(), nodes.end()))) {}

EvacuationCheck::~EvacuationCheck() = default;

Evacuation EvacuationCheck::can_evacuate(NodeId node) {
  const Evacuation answer = impl_->can_evacuate(node);
  impl_->last_stuck = answer == Evacuation::Impossible ? node : NodeId();
  impl_->is_explained = false;
  return answer;
}

// Only the model knows the reasons, and most callers never ask for them.
const std::optional<StuckInstance>& EvacuationCheck::stuck() const {
  static const std::optional<StuckInstance> kNobody;
  if (impl_->last_stuck.is_none()) return kNobody;
  if (!impl_->is_explained) impl_->simulate(impl_->last_stuck);
  impl_->is_explained = true;
  return impl_->stuck();
}

bool must_be_evacuable(const Cluster& cluster, NodeId node, const RedundancyOptions& options) {
  if (options.online_only && cluster[node].is_offline) return false;
  return !contains(options.exempt, cluster[node].group) && !contains(options.exempt_nodes, node);
}

Evacuation global_redundancy(const Cluster& cluster, const State& state,
                             std::span<const NodeId> nodes, const RedundancyOptions& options) {
  EvacuationCheck check(cluster, state, nodes);
  for (const NodeId node : nodes) {
    if (!must_be_evacuable(cluster, node, options)) continue;
    const Evacuation answer = check.can_evacuate(node);
    if (answer != Evacuation::Possible) return answer;
  }
  return Evacuation::Possible;
}

std::vector<NodeId> nodes_that_cannot_be_emptied(const Cluster& cluster, const State& state) {
  const std::vector<NodeId> nodes = whole_part(cluster).nodes;
  EvacuationCheck check(cluster, state, nodes);
  return filtered(nodes,
                  [&](NodeId node) { return check.can_evacuate(node) == Evacuation::Impossible; });
}

}  // namespace ballast::ganeti
