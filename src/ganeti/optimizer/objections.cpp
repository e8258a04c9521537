// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/objections.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/optimizer/effort.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/occupancy.hpp"
#include "ganeti/optimizer/ranking.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/locations.hpp"

namespace ballast::ganeti {
namespace {

/// By Objection.
constexpr auto kObjectionWords = std::to_array<std::string_view>({
    "cause a location conflict",
    "restart an instance that cannot migrate live",
    "use memory that a node needs for N+1",
    "cause an exclusion conflict or exceed a ratio of the policy",
    "nearly fill a storage unit",
    "leave no capacity to take over from a failed node",
});

constexpr std::array kSharesOfNode{&NodeShares::memory, &NodeShares::disk, &NodeShares::cpu};

NodeShares use_with_reserve(const Cluster& cluster, NodeId node, const NodeState& state) {
  NodeShares use = use_of(cluster, node, state);
  if (use.memory) *use.memory += as_double(state.reserved_mem) / cluster[node].total_mem;
  return use;
}

}  // namespace

std::string_view text_of(Objection objection) {
  return kObjectionWords.at(std::to_underlying(objection));
}

Objections::Objections(const MoveProblem& problem)
    : problem_(problem),
      placement_(repair_goal(problem.cluster, problem.part, RepairScope::Unpriced)),
      locations_(location_goal(problem.cluster, problem.part)),
      ceilings_{.memory = kCrowdedShare, .disk = kCrowdedShare, .cpu = kCrowdedShare} {
  for (const NodeId node : target_nodes(problem.cluster, problem.part)) {
    const NodeShares use = use_with_reserve(problem.cluster, node, problem.start[node]);
    for (const auto share : kSharesOfNode)
      ceilings_.*share = std::max(ceilings_.*share, use.*share);
  }
}

std::optional<Objection> Objections::to(const State& state, InstanceId id, Move move) const {
  const Cluster& cluster = problem_.cluster;
  if (is_needless_interruption(cluster, state, id, move)) return Objection::Restart;
  if (is_less(locations_->of_instance(id, state, state[id]),
              locations_->of_instance(id, state, after(state[id], move))))
    return Objection::Location;

  const auto effect = evaluate_unchecked(cluster, state, id, move);
  if (!effect) return Objection::Violation;
  if (!problem_.options.ignore_soft_errors && added_shortfall(cluster, state, id, move) > 0)
    return Objection::Shortfall;
  const MendTask placing{cluster, problem_.part, problem_.options, *placement_};
  if (!placing.change(state, id, *effect)) return Objection::Violation;
  if (is_less({}, added_fullness(cluster, state, *effect))) return Objection::FilledUnit;
  return std::nullopt;
}

std::optional<Objection> Objections::at_start(InstanceId id, Move move) {
  const State& start = problem_.start;
  if (const auto objection = to(start, id, move)) return objection;
  if (!trial_ || !takeovers_) {
    trial_.emplace(start);
    takeovers_.emplace(guarded_takeovers(order_task(problem_), start));
  }

  trial_->make(id, *evaluate_unchecked(problem_.cluster, start, id, move));
  const bool are_kept = takeovers_->are_kept(trial_->state(), id, start[id]);
  trial_->back_to(0);
  return are_kept ? std::nullopt : std::optional(Objection::Takeover);
}

bool Objections::crowds(const State& state, InstanceId id, Move move) const {
  const Cluster& cluster = problem_.cluster;
  const auto effect = evaluate_unchecked(cluster, state, id, move);
  if (!effect) return false;

  double added_points = 0;
  for (const auto& [node, now] : changed_nodes(*effect)) {
    if (cluster[node].is_offline) continue;
    const NodeShares before = use_with_reserve(cluster, node, state[node]);
    const NodeShares use = use_with_reserve(cluster, node, now);
    for (const auto share : kSharesOfNode) {
      if (use.*share > ceilings_.*share) return true;
      added_points +=
          crowded_points((use.*share).value_or(0)) - crowded_points((before.*share).value_or(0));
    }
  }
  return added_points >
         kPointsOfBalancingStep + points_of(problem_.budget.charge_of(id, move.kind, state[id]));
}

}  // namespace ballast::ganeti
