// SPDX-License-Identifier: BSD-2-Clause
// The limits of a plan: its steps, its data, its time, and the data of each node.
//
// The time of a plan is no sum, because steps overlap. So there are two tests. Budget::allows()
// schedules the steps, and decides. A Ledger only adds up, which is fast enough for each trial of a
// search. Steps that overdraw it cannot fit, but those that it covers may still wait for each
// other.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_costs.hpp"

namespace ballast::ganeti {

using Steps = std::vector<BalanceStep>;

struct BudgetLimits {
  std::optional<std::int64_t> steps{};
  std::optional<std::int64_t> mib{};
  Window window{};  ///< the time, the data of each node, and how the plan runs
};

/// What a kind of move takes, whatever its target is.
struct Charge {
  double mib = 0;
  double seconds = 0;
  /// As if the disks were copied one after the other. Not every source lists the disks, and the
  /// price of a move must not depend on the source.
  double serial_copy_seconds = 0;
  double other_seconds = 0;  ///< as in MoveTime
  bool is_transfer = false;  ///< It counts against Window::parallel.
};

/// What is left of each limit; infinite if there is none.
struct Ledger {
  double steps = 0;
  double mib = 0;
  double transfer_seconds = 0;       ///< of all parallel transfers together
  std::vector<double> seconds;       ///< by NodeId
  std::vector<double> sent_mib;      ///< by NodeId
  std::vector<double> received_mib;  ///< by NodeId

  /// The largest share that the move takes of any amount that is left. Above 1, it does not fit.
  [[nodiscard]] double share_of(const Charge& charge, const Placement& before, Move move) const;
  /// `sign` is 1 to make the move, and -1 to take it back.
  void book(const Charge& charge, const Placement& before, Move move, double sign);
};

class Budget {
 public:
  /// The cluster must outlive the budget. Only its sizes and rates count.
  Budget(const Cluster& cluster, const BudgetLimits& limits);

  /// The budget of the steps that follow these, also those of another node group.
  [[nodiscard]] Budget after(const Steps& steps) const;
  /// The same, but with at most so many further steps and MiB.
  [[nodiscard]] Budget at_most(std::int64_t steps, std::int64_t mib) const;
  /// The budget of any number of runs, which only rules out the moves that fit into none of them.
  [[nodiscard]] Budget renewed() const;
  [[nodiscard]] Budget unlimited() const;

  [[nodiscard]] bool allows(const Steps& steps) const;
  /// False if the move alone exceeds the budget.
  [[nodiscard]] bool may_afford(InstanceId id, Move move, const Placement& before) const;
  [[nodiscard]] Charge charge_of(InstanceId id, MoveKind kind, const Placement& before) const;
  /// The MiB/s of a copy from this node.
  [[nodiscard]] double copy_rate_mib(NodeId node) const;

  /// Whether the sum of the steps has a limit besides their number.
  [[nodiscard]] bool limits_effort() const;
  [[nodiscard]] bool limits_sum() const { return limits_effort() || steps_left().has_value(); }
  [[nodiscard]] std::optional<std::int64_t> steps_left() const;
  [[nodiscard]] const Ledger& left() const { return left_; }
  [[nodiscard]] const Window& window() const { return limits_.window; }

 private:
  void open_ledger();

  const Cluster* cluster_;
  BudgetLimits limits_;
  Steps earlier_;
  Ledger left_;
  bool is_renewed_ = false;
};

/// Only BalanceOptions::max_length limits it.
Budget budget_of(const Cluster& cluster, const BalanceOptions& options);

/// What every search for a plan is given.
struct MoveProblem {
  MoveProblem(const Cluster& cluster, const State& start, const Part& part, BalanceOptions options,
              Budget budget);

  /// The problem that `first` leaves. `first` must outlive the result.
  [[nodiscard]] MoveProblem after(const BalanceResult& first) const;
  [[nodiscard]] MoveProblem within(Budget other) const;
  /// `other` must outlive the result.
  [[nodiscard]] MoveProblem with_cluster(const Cluster& other) const;
  [[nodiscard]] BalanceResult empty_plan() const;
  /// Rejects the moves that alone exceed the budget, and those that `may_make` rejects. It must not
  /// outlive the problem.
  [[nodiscard]] MoveFilter affordable(MoveFilter may_make = {}) const;

  const Cluster& cluster;
  const State& start;
  const Part& part;
  BalanceOptions options;  ///< Its `max_length` is the number of steps that the budget has left.
  Budget budget;
};

/// `rest` must start in the final state of `first`.
BalanceResult followed_by(const BalanceResult& first, BalanceResult rest);

/// For a search that can only count steps. If its plan exceeds the budget, it runs again with fewer
/// steps, because a cut could part a step from the one that it prepares. It then continues with
/// what is left of the budget.
BalanceResult search_within(const MoveProblem& problem,
                            const std::function<BalanceResult(const MoveProblem&)>& search);

/// Each of the steps that fits after the earlier ones that fit, is still valid, and passes
/// `may_make`. Joined moves stay or go together.
BalanceResult fitting_steps(const MoveProblem& problem, const Steps& steps,
                            const MoveFilter& may_make = {});

}  // namespace ballast::ganeti
