// SPDX-License-Identifier: BSD-2-Clause
// `hbal --minimize=time` and `data`: the least effort for the score of the greedy plan.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "ganeti/optimizer/annealing.hpp"
#include "ganeti/optimizer/end_costs.hpp"
#include "ganeti/optimizer/improve.hpp"

namespace ballast::ganeti {

/// Steps that repair nothing are made only if the plan gains this share of the score.
inline constexpr double kLeastGainShare = 0.05;

/// False if htools would end abnormally, or the score is not a number.
bool is_searchable(const BalanceResult& greedy);

/// What a plan must reach, and what it should save.
class ScoreTarget {
 public:
  /// `greedy` is the greedy plan of the problem, whatever time and data it needs. Both must outlive
  /// the target.
  ScoreTarget(const MoveProblem& problem, const BalanceResult& greedy, Minimized what);

  /// The promises that a plan breaks, the most important first.
  struct Shortcomings {
    bool misses_min_score = false;
    bool fixes_less = false;  ///< of the faults that the score counts
    double score = 0;         ///< above that of the greedy plan, including the penalties of rules
    bool has_fuller_node = false;
  };
  [[nodiscard]] Shortcomings shortcomings_of(const BalanceResult& plan) const;
  /// The shortcomings, and then the effort.
  [[nodiscard]] AimValue value_of(const BalanceResult& plan) const;

  /// Proposes plans for `rest`, which is the problem or what some first steps leave of it.
  void search(const MoveProblem& rest, const SearchControl& control, const Propose& propose) const;

  [[nodiscard]] const BalanceResult& greedy() const { return greedy_; }
  /// False if the greedy plan gains too little, so that only its repairs are wanted.
  [[nodiscard]] bool is_worth_balancing() const { return is_worth_balancing_; }
  /// The score that --min-score asks for.
  [[nodiscard]] std::optional<double> wanted_score() const;

 private:
  const MoveProblem& problem_;
  const BalanceResult& greedy_;
  Minimized what_;
  bool is_worth_balancing_;
};

/// Leaves out, one after the other, the moves that gain less than their price; those of one
/// instance go together. Longer plans than 400 steps stay as they are, and
/// once `is_over` says so nothing more is left out.
std::vector<LeftOut> leave_out_unpaid(const Cluster& cluster, const State& start, const Part& part,
                                      const BalanceOptions& options, const Prices& prices,
                                      const std::function<bool()>& is_over, BalanceResult& plan);

}  // namespace ballast::ganeti
