// SPDX-License-Identifier: BSD-2-Clause
// The one comparison of plans.
//
// The searches of hbal work on estimates, and each knows only some of what matters. So none of them
// decides. They propose valid plans, and a Contest keeps the best one that fits the budget. Plans
// are compared on the exact model, criterion by criterion, and the user's aim comes last. The empty
// plan is the first candidate, so no plan is further from the goals than its start.
//
// To end a violation is worth any number of steps. To lower the amount of one that remains has a
// price: if the further steps cost more, the plans are equal in that criterion.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "ganeti/optimizer/order.hpp"
#include "ganeti/planning/budget.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {

/// The most important first. Outside a repair, Location ranks below all harm.
enum class Criterion : std::uint8_t {
  // What is still wrong at the end. planning/goals.hpp has the goals.
  Recovery,
  Drain,  ///< only in an evacuation; otherwise, it is a part of Placement
  Rules,
  Placement,
  Takeover,
  Space,
  Location,
  // The harm of the steps.
  UnsafeCopy,
  Interruption,
  Shortfall,
  LostTakeover,
  FilledUnit,
};
inline constexpr std::size_t kCriteria = static_cast<std::size_t>(Criterion::FilledUnit) + 1;
inline constexpr std::size_t kEndCriteria = static_cast<std::size_t>(Criterion::UnsafeCopy);

/// By Criterion: the number of faults, and then their amount. Less is better.
using Faults = std::array<std::pair<std::int64_t, std::int64_t>, kCriteria>;

/// The faults of a final state. The criteria of harm are 0.
Faults faults_at_end(const MoveProblem& problem, const State& end,
                     RepairScope scope = RepairScope::Unpriced);
Faults faults_of(const MoveProblem& problem, const BalanceResult& plan,
                 RepairScope scope = RepairScope::Unpriced);

/// How far a plan is from the user's aim, the most important value first. Less is better.
using AimValue = std::array<double, 6>;
using AimMeasure = std::function<AimValue(const BalanceResult&)>;

/// A search calls this with each of its plans. It returns whether the plan is the best so far.
using Propose = std::function<bool(const BalanceResult&)>;

class Contest {
 public:
  /// The problem must outlive the contest. RepairScope::Everything is for an explicit repair.
  Contest(const MoveProblem& problem, AimMeasure aim, RepairScope scope = RepairScope::Unpriced);

  /// From now on, a plan must repair something, or move an instance off an offline node, to make
  /// the fullest resource fuller.
  void keep_peak();

  /// The plan must be valid. Returns whether it is the best so far. Of equal plans, the first wins.
  bool offer(const BalanceResult& plan);
  /// Offers the best plan without each of its dearest steps that only lower a violation.
  void drop_unpaid_steps();
  [[nodiscard]] Propose proposer() { return std::bind_front(&Contest::offer, this); }
  /// For a search that starts after `opening`, which must outlive the result.
  [[nodiscard]] Propose after(const BalanceResult& opening);

  [[nodiscard]] const BalanceResult& best() const { return best_; }
  /// Whether the best plan leaves anything wrong at its end.
  [[nodiscard]] bool leaves_faults() const;
  [[nodiscard]] bool does_harm() const;
  /// Whether the plan does more of any kind of harm than the best one.
  [[nodiscard]] bool adds_harm(const BalanceResult& plan) const;
  /// Whether the plan beats the best one whatever the aim is.
  [[nodiscard]] bool has_fewer_faults(const BalanceResult& plan) const;

 private:
  /// What the criteria before the aim need to know of a plan.
  struct Standing {
    Faults faults;
    double price = 0;  ///< of its steps and restarts, in points
    std::int64_t copied_mib = 0;
  };
  struct Peak {
    double share;
    double preference_points;
  };

  [[nodiscard]] Standing standing_of(const BalanceResult& plan) const;
  /// Less means that the first is better.
  [[nodiscard]] std::weak_ordering compare(const Standing& a, const Standing& b) const;
  [[nodiscard]] bool is_needlessly_fuller(const BalanceResult& plan, const Faults& faults) const;

  const MoveProblem& problem_;
  AimMeasure aim_;
  RepairScope scope_;
  Faults first_faults_;
  std::optional<Peak> first_peak_;
  BalanceResult best_;
  Standing standing_;
  AimValue value_;
};

/// What the ordering of steps needs of a problem, which must outlive the result.
inline OrderTask order_task(const MoveProblem& problem) {
  return {problem.cluster, problem.start, problem.part, problem.options, false, {}, {}};
}

}  // namespace ballast::ganeti
