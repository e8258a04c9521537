// SPDX-License-Identifier: BSD-2-Clause
// The N+1 check that all tools share.
#include "ganeti/allocate/failure_check.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "ganeti/allocate/scoped_cluster.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti::alloc {

/// The steps of empty_by() on the model.
class FailureCheck::Departure {
 public:
  Departure(FailureCheck& check, NodeId node) : check_(check), node_(node) {}

  std::optional<Evacuation> fail_over(InstanceId id) {
    const NodeId secondary = check_.state()[id].secondary;
    if (secondary.is_none()) {
      check_.stuck_ = StuckInstance{id, {}};
      return Evacuation::ReferenceWouldDie;
    }
    // A secondary in another node group reserves the memory itself, and takes none from this one.
    if (!std::ranges::binary_search(check_.nodes_, secondary)) return std::nullopt;
    return unless_home(id, check_.fail_over(id));
  }

  bool surely_take(const std::vector<InstanceId>& /*shared*/,
                   const std::vector<InstanceId>& /*fixed*/) {
    const Cluster& cluster = check_.roster_.cluster;
    for (const NodeId other : check_.nodes_) {
      if (cluster[other].group != cluster[node_].group) continue;
      group_.push_back(other);
      if (other != node_ && !cluster[other].is_offline) targets_.push_back(other);
    }
    return false;
  }

  std::optional<Evacuation> restart(InstanceId id) {
    check_.score_on(group_);
    return unless_home(id, check_.restart(id, targets_));
  }

  std::optional<Evacuation> recreate(InstanceId id) {
    check_.score_on(check_.nodes_);
    return unless_home(id, check_.recreate(id, targets_));
  }

 private:
  std::optional<Evacuation> unless_home(InstanceId id, NewHome home) {
    if (home) return std::nullopt;
    check_.stuck_ = StuckInstance{id, std::move(home.error())};
    return Evacuation::Impossible;
  }

  FailureCheck& check_;
  NodeId node_;
  std::vector<NodeId> group_;
  std::vector<NodeId> targets_;
};

FailureCheck::FailureCheck(const Roster& roster, State state, std::vector<NodeId> nodes)
    : FailureSteps(roster, std::move(state), nodes), roster_(roster), nodes_(std::move(nodes)) {}

Evacuation FailureCheck::simulate(NodeId node) {
  stuck_.reset();
  const TrialState::Mark before = trial().mark();
  Departure departure(*this, node);
  const auto answer = empty_by(
      departure, residents_of(state()[node].primaries,
                              [&](InstanceId id) -> const Instance& { return roster_[id]; }));
  undo(before);
  return answer.value_or(Evacuation::Possible);
}

Evacuation FailureCheck::can_evacuate(NodeId node) {
  const Verdict verdict = simulator().can_evacuate(node);
  if (verdict == Verdict::Unknown) return simulate(node);
  return verdict == Verdict::Holds ? Evacuation::Possible : Evacuation::Impossible;
}

Verdict FailureCheck::judge(std::span<const NodeId> tested) {
  // The node that was stuck last time is the most likely to be stuck again.
  const auto suspect = std::ranges::find(tested, last_stuck_);
  const auto first = static_cast<std::size_t>(suspect - tested.begin());
  Verdict all = Verdict::Holds;
  for (std::size_t i = 0; i < tested.size(); ++i) {
    const NodeId node = tested[(first + i) % tested.size()];
    const Verdict one = simulator().can_evacuate(node);
    if (one == Verdict::Unknown) all = one;
    if (one != Verdict::Fails) continue;
    last_stuck_ = node;
    return one;
  }
  return all;
}

bool FailureCheck::holds(std::vector<NodeId>& tested, NodeId suspect) {
  std::vector<NodeId> undecided;
  const auto fails_on_arrays = [&](NodeId node) {
    const Verdict verdict = simulator().can_evacuate(node);
    if (verdict == Verdict::Unknown) undecided.push_back(node);
    return verdict == Verdict::Fails;
  };
  if (!suspect.is_none() && fails_on_arrays(suspect)) return false;
  auto stuck = std::ranges::find_if(
      tested, [&](NodeId node) { return node != suspect && fails_on_arrays(node); });
  if (stuck == tested.end()) {
    constexpr std::int64_t kSetupWork = 100;
    if (!undecided.empty()) model_work_ += kSetupWork * std::ssize(nodes_);
    const auto found = std::ranges::find_if(undecided, [&](NodeId node) {
      model_work_ += 2 * std::ssize(state()[node].primaries) * std::ssize(nodes_);
      return simulate(node) != Evacuation::Possible;
    });
    if (found == undecided.end()) return true;
    stuck = std::ranges::find(tested, *found);
  }
  if (stuck != tested.end()) std::rotate(tested.begin(), stuck, stuck + 1);
  return false;
}

}  // namespace ballast::ganeti::alloc

namespace ballast::ganeti {
namespace {

/// With fewer targets, building the arrays costs more than it saves.
constexpr std::size_t kLeastScreened = 12;
/// The work of a move on the model, without its score.
constexpr std::int64_t kMoveWork = 60;

}  // namespace

void FailureSteps::score_on(const std::vector<NodeId>& nodes) {
  if (nodes == scored_) return;
  scored_ = nodes;
  scope_ = alloc::scope_of(rescue_.cluster, nodes);
  sheet_.reset();
}

NewHome FailureSteps::fail_over(InstanceId id) {
  work_ += 2 * kMoveWork;
  return rescue_.fail_over(ref_of(id)).transform([&](MoveEffect&& effect) {
    return make(id, std::move(effect));
  });
}

NewHome FailureSteps::restart(InstanceId id, std::span<const NodeId> targets) {
  return rescued(id, targets, true).transform([&](MoveEffect&& effect) {
    return make(id, std::move(effect));
  });
}

NewHome FailureSteps::recreate(InstanceId id, std::span<const NodeId> targets) {
  return rescued(id, targets, false).transform([&](MoveEffect&& effect) {
    auto& [target, after] = effect.nodes.front();
    trial_.replace(target, std::move(after));
    changed(target);
    return target;
  });
}

NodeId FailureSteps::force(InstanceId id, Move move) {
  work_ += 2 * kMoveWork + (move.target.is_none() ? 0 : std::ssize(state().nodes));
  return make(id, *evaluate_unchecked(rescue_.cluster, state(), id, move));
}

void FailureSteps::undo(TrialState::Mark mark) {
  std::vector<NodeId> restored;
  trial_.back_to(mark, [&](NodeId node) { restored.push_back(node); });
  std::ranges::sort(restored);
  restored.erase(std::unique(restored.begin(), restored.end()), restored.end());
  for (const NodeId node : restored) changed(node);
}

Rescued FailureSteps::rescued(InstanceId id, std::span<const NodeId> targets, bool is_restart) {
  if (!sheet_) sheet_.emplace(rescue_.cluster, state(), scored_);
  const auto best_of = [&](std::span<const NodeId> nodes) {
    Rescued best = is_restart ? rescue_.restart(ref_of(id), nodes, *sheet_)
                              : rescue_.recreate(ref_of(id), nodes, *sheet_);
    work_ += std::ssize(nodes) * (best ? kMoveWork + std::ssize(scored_) / 4 : kMoveWork / 4);
    return best;
  };
  work_ += 3 * kMoveWork + std::ssize(scored_);
  if (const std::vector<NodeId> few = screened(id, targets, is_restart); !few.empty()) {
    if (Rescued best = best_of(few)) return best;
  }
  return best_of(targets);
}

std::vector<NodeId> FailureSteps::screened(InstanceId id, std::span<const NodeId> targets,
                                           bool is_restart) {
  if (targets.size() < kLeastScreened || !scope_ || !simulator_.has_scores()) return {};
  std::vector<NodeId> allowed(targets.begin(), targets.end());
  if (!is_restart) {
    const InstanceRef ref = ref_of(id);
    std::erase_if(allowed, [&](NodeId node) { return rescue_.pin_against(ref, node).has_value(); });
  }
  return simulator_.promising_targets(id, is_restart, *scope_, allowed);
}

NodeId FailureSteps::make(InstanceId id, MoveEffect&& effect) {
  const NodeId from = state()[id].primary;
  trial_.make(id, std::move(effect));
  changed(from);
  changed(state()[id].primary);
  return state()[id].primary;
}

void FailureSteps::changed(NodeId node) {
  if (sheet_) sheet_->update(node);
  simulator_.changed(node);
}

namespace {

using Attempt = std::expected<MoveEffect, Refusal>;

Attempt moved_by(const Rescue& rescue, const InstanceRef& ref, Move move) {
  return evaluate_on(rescue.cluster, rescue.nodes, ref, move, Checks::Hard);
}

std::expected<NodeState, Refusal> made_on(const Rescue& rescue, const InstanceRef& ref,
                                          NodeId target) {
  if (auto no = rescue.pin_against(ref, target)) return std::unexpected(*no);
  NodeState state = rescue.nodes.at(target);
  if (auto no = add_primary(rescue.cluster, target, state, ref, Checks::Hard))
    return std::unexpected(*no);
  return state;
}

}  // namespace

MaybeRefusal Rescue::pin_against(const InstanceRef& instance, NodeId primary) const {
  if (!keeps_pins) return std::nullopt;
  return check_pins(
      cluster, {instance.id, instance.instance, instance.placement, {primary, NodeId(), 0}, false});
}

Rescued Rescue::fail_over(const InstanceRef& instance) const {
  Attempt effect = moved_by(*this, instance, {MoveKind::Failover, NodeId()});
  if (!effect) return std::unexpected(std::vector{effect.error()});
  return std::move(*effect);
}

Rescued Rescue::restart(const InstanceRef& instance, std::span<const NodeId> targets,
                        const ScoreSheet& sheet) const {
  std::optional<MoveEffect> best;
  double best_score = 0;
  std::vector<Refusal> refusals;
  for (const NodeId target : targets) {
    Attempt effect = moved_by(*this, instance, {MoveKind::FailoverToAny, target});
    if (!effect) {
      refusals.push_back(effect.error());
      continue;
    }
    const double score = sheet.total_with(changed_nodes(*effect));
    if (best && best_score < score) continue;
    best = std::move(*effect);
    best_score = score;
  }
  if (!best) return std::unexpected(std::move(refusals));
  return std::move(*best);
}

Rescued Rescue::recreate(const InstanceRef& instance, std::span<const NodeId> targets,
                         const ScoreSheet& sheet) const {
  std::vector<std::pair<double, NodeId>> found;
  std::vector<Refusal> refusals;
  for (auto target = targets.rbegin(); target != targets.rend(); ++target) {
    const auto state = made_on(*this, instance, *target);
    if (!state) {
      refusals.push_back(state.error());
      continue;
    }
    const ChangedNode changed{*target, &*state};
    found.emplace_back(sheet.total_with(std::span(&changed, 1)), *target);
  }
  if (found.empty()) return std::unexpected(std::move(refusals));
  reference_sort(found, [](const auto& a, const auto& b) { return is_greater(a.first, b.first); });
  const NodeId target = found.front().second;
  return MoveEffect{{{{target, *made_on(*this, instance, target)}}},
                    1,
                    {target, NodeId(), instance.placement.location_score}};
}

}  // namespace ballast::ganeti
