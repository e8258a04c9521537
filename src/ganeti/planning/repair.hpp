// SPDX-License-Identifier: BSD-2-Clause
// What the parts of the search for a mending plan share.
#pragma once

#include "ballast/ganeti/balance/short_way.hpp"
#include "ballast/ganeti/planning/repair.hpp"
#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

/// Up to so many a search can afford to be thorough.
inline constexpr std::size_t kFewNodes = 40;

struct MendTask {
  const Cluster& cluster;
  const Part& part;
  const BalanceOptions& options;
  const Goal& goal;
  /// A further condition for each single move; may be empty.
  std::function<bool(const State&, InstanceId, const MoveEffect&)> allows{};

  [[nodiscard]] Deficit total(const State& state) const;
  /// What the move adds to the total; none where it makes a node worse.
  [[nodiscard]] std::optional<Deficit> change(const State& state, InstanceId id,
                                              const MoveEffect& effect) const;
  /// By how much breaches of priced rules cost more.
  [[nodiscard]] double price(const State& state, InstanceId id, const MoveEffect& effect) const;
  /// How many steps the options allow behind that many.
  [[nodiscard]] std::size_t steps_left(std::size_t made) const;
};

/// The fewest moves found that reach the goal, or come nearest to it, within the budget.
BalanceResult mend_within(const MoveProblem& problem, const Goal& goal);

// The repair of all goals of goals.hpp.

struct RepairTask {
  const Cluster& cluster;
  const Part& part;
  const BalanceOptions& options;
  /// The repair is part of a rebalance. It then ignores rules with a penalty, and
  /// does not give up a takeover even between two steps.
  bool is_routine = false;
  MoveFilter may_make{};
  bool is_brief = is_routine;  ///< It does a fraction of the work.
};

/// As few steps as the searches find that fix as much as they can.
BalanceResult repair_goals(const RepairTask& task, const State& start);

/// Gives each step of a repair its purpose.
void describe_repair(const RepairTask& task, const State& start, BalanceResult& plan);

std::int64_t count_violations(const RepairTask& task, const State& state);

/// Each violation in `state`, with what prevents its repair.
std::vector<LeftOver> unrepaired(const RepairTask& task, const State& state);

}  // namespace ballast::ganeti
