// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/engine/obstacle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <ranges>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/optimizer/effort.hpp"
#include "ganeti/optimizer/objections.hpp"

namespace ballast::ganeti {
namespace {

/// A node is about as full as the average if it is at most so much fuller.
constexpr double kEvenMargin = 0.05;
/// The exact model judges only so many of the moves that gain most.
constexpr std::size_t kMostJudgedMoves = 2000;

/// A move that would relieve the fullest resource if nothing forbade it.
struct Relieving {
  InstanceId instance;
  Move move;
  double gain = 0;  ///< in points, after its price
};

/// The instances that count towards the resource, and that the options let move.
std::vector<InstanceId> movable_users(const MoveProblem& problem, const PeakUsage& peak) {
  const NodeState& node = problem.start[peak.node];
  std::vector<InstanceId> users(node.primaries.begin(), node.primaries.end());
  if (peak.resource != PeakUsage::Resource::Vcpus) append_all(users, node.secondaries);
  return filtered(users, [&](InstanceId id) {
    const MoveKinds kinds = move_kinds(problem.cluster, problem.start, problem.options, id);
    return is_considered(problem.cluster, problem.start, problem.options, id) &&
           !problem.cluster[id].is_kept && (kinds.failover || kinds.count > 0);
  });
}

/// The best first.
std::vector<Relieving> relieving_moves(const MoveProblem& problem, const PeakUsage& peak,
                                       const std::vector<InstanceId>& users) {
  Occupancy occupancy(problem, problem.start);
  const double before = occupancy.points();
  const std::vector<NodeId> targets = target_nodes(problem.cluster, problem.part);
  std::vector<Relieving> found;
  for (const InstanceId id : users) {
    const Placement& home = problem.start[id];
    const MoveKinds kinds = move_kinds(problem.cluster, problem.start, problem.options, id);
    for_each_move(kinds, home, targets, [&](Move move) {
      occupancy.place(id, after(home, move));
      const double gain = before - occupancy.points();
      if (gain > kRoundingOfPoints && occupancy.share_now(peak) < peak.share - kRoundingOfShares) {
        const double price = points_of(problem.budget.charge_of(id, move.kind, home));
        found.push_back({id, move, gain - price - kPointsOfBalancingStep});
      }
      occupancy.take_back();
    });
  }
  std::ranges::stable_sort(found, std::greater{}, &Relieving::gain);
  return found;
}

/// None if a rebalance may make the move.
std::optional<std::string> why_forbidden(const MoveProblem& problem, Objections& objections,
                                         const Relieving& relieving) {
  const Cluster& cluster = problem.cluster;
  const auto [id, move, gain] = relieving;
  const std::string what = fmt::format("moving {} to {}", cluster[id].alias,
                                       place_aliases(cluster, after(problem.start[id], move)));
  const auto effect =
      evaluate(cluster, problem.start, id, move, problem.options.ignore_soft_errors);
  if (!effect)
    return fmt::format("{} is not allowed: {}", what,
                       refusal_text(cluster, problem.start, cluster[id], effect.error()));
  return objections.at_start(id, move).transform(
      [&](Objection objection) { return fmt::format("{} would {}", what, text_of(objection)); });
}

}  // namespace

std::string whole_percent(double share) { return fixed(std::floor(100 * share + 1e-9), 0) + " %"; }

std::string obstacle_text(const MoveProblem& problem, const PeakUsage& peak) {
  const std::string average = whole_percent(peak.mean_share);
  if (peak.share <= peak.mean_share + kEvenMargin)
    return fmt::format("the nodes are evenly filled, with {} on average", average);
  const std::vector<InstanceId> users = movable_users(problem, peak);
  if (users.empty())
    return fmt::format("no instance of {} may move", problem.cluster[peak.node].alias);
  if (peak.resource == PeakUsage::Resource::Storage && !problem.options.disk_moves)
    return "only a copy of disks would free that space";

  const std::vector<Relieving> moves = relieving_moves(problem, peak, users);
  if (moves.empty())
    return fmt::format(
        "each move that relieves {} would fill other nodes too much; the average is {}",
        problem.cluster[peak.node].alias, average);

  // What forbids the best move is the obstacle if no other is allowed, or if only the best one
  // pays.
  Objections objections(problem);
  const auto judged = moves | std::views::take(kMostJudgedMoves);
  const auto allowed = std::ranges::find_if(
      judged, [&](const Relieving& one) { return !why_forbidden(problem, objections, one); });
  const double least_gain = least_gain_points(problem);
  if (allowed == judged.end() || (moves.front().gain > least_gain && allowed->gain <= least_gain))
    return why_forbidden(problem, objections, moves.front()).value_or("");
  return "the allowed moves would gain too little for their time; the average is " + average;
}

}  // namespace ballast::ganeti
