// SPDX-License-Identifier: BSD-2-Clause
// Ties between moves that only replace a secondary.
//
// If disks count as whole spindles, thousands of such moves change the same values in the same way,
// only on different nodes. Their scores differ by rounding alone, so no screen separates them. One
// of them yields the lowest score that any of them can have. Once a move has reached that score,
// the later ones need not be scored (docs/internals/screens.md, section 6).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "../arrays/fast_sources.hpp"
#include "ballast/ganeti/score/tied_totals.hpp"

namespace ballast::ganeti::fast {

/// For one thread. Instances are given by their index among the movable ones, and targets by their
/// position.
class SecondaryTies {
 public:
  /// One bit for each known tie.
  using Set = std::uint8_t;
  struct Inputs {
    const Cluster& cluster;
    const State& state;
    const Layout& layout;
    const Arrays& arrays;
    const SourceReader& reader;
    const ScoreSheet& sheet;
    std::span<const Movable> movable;
    std::span<const SourcePlace> places;
  };

  /// Valid for one step.
  explicit SecondaryTies(const Inputs& inputs);

  /// Records the tie that this move belongs to, if there is one.
  void learn(std::size_t index, std::size_t target, const MoveEffect& effect);
  /// The ties that the instance takes part in, and in which no score is below `score`. If
  /// `wins_draw`, no score may be equal either.
  [[nodiscard]] Set lost(std::size_t index, double score, bool wins_draw);
  /// Whether the move belongs to one of these ties, which the instance takes part in.
  [[nodiscard]] bool contains(Set ties, std::size_t index, std::size_t target) const {
    return (ties & by_target_[target]) != 0 &&
           has_same_counts(ties & by_target_[target], index, target);
  }

 private:
  struct Tie {
    const Amounts* amounts;
    std::size_t secondary;  ///< position
    double count_change;
    double least_score;
  };

  [[nodiscard]] Set ties_of(std::size_t index);
  [[nodiscard]] bool has_same_counts(Set ties, std::size_t index, std::size_t target) const;
  [[nodiscard]] bool is_calm(std::size_t position) const;
  [[nodiscard]] bool are_alike(const Amounts& amounts, std::size_t a, std::size_t b) const;
  [[nodiscard]] bool changes_only_disks(std::size_t index) const;
  [[nodiscard]] bool keeps_reserve(std::size_t index, std::size_t target) const;
  [[nodiscard]] double count_change(std::size_t index, std::size_t target) const;
  [[nodiscard]] const Amounts& class_amounts(std::size_t index) const {
    return in_.layout.classes[static_cast<std::size_t>(in_.places[index].amounts)];
  }

  Inputs in_;
  TiedTotals totals_;
  std::vector<Tie> ties_;
  std::vector<Set> by_target_;
  std::optional<std::pair<std::size_t, Set>> last_;  ///< the last answer of ties_of()
};

}  // namespace ballast::ganeti::fast
