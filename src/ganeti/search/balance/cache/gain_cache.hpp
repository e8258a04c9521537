// SPDX-License-Identifier: BSD-2-Clause
// The screen for clusters in which most instances differ, as they do with measured loads.
//
// It is a lazy greedy search. For each instance and kind of move it caches a lower bound of the
// change in score over all targets. A step lowers these bounds by what its changes to the
// deviations can be worth, and by the moves to the few nodes that it changed. Only an instance
// whose bound reaches the best move so far is evaluated against all targets again.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "gain_table.hpp"

namespace ballast::ganeti::fast {

/// Decides single candidates. All numbers are changes of the score.
class Examiner {
 public:
  Examiner() = default;
  Examiner(const Examiner&) = delete;
  Examiner& operator=(const Examiner&) = delete;
  virtual ~Examiner() = default;

  /// No candidate above this is the best. It falls as candidates are examined.
  [[nodiscard]] virtual double limit() const = 0;
  /// Considers the move for the best one, and returns a lower bound of its change. That is infinite
  /// if the move stays impossible until its instance or its target is reported as changed.
  virtual double examine(std::size_t index, MoveKind kind, std::size_t target) = 0;
};

class GainCache {
 public:
  /// Whether the values fit single precision, and there are enough nodes for the bounds.
  static bool supports(const Arrays& arrays);

  /// See GainTable. The first search evaluates every instance.
  GainCache(const Cluster& cluster, const Layout& layout, const Arrays& arrays,
            const SourceReader& reader, std::span<const Movable> movable,
            std::span<const SourcePlace> places, bool force);

  /// Shows the examiner every candidate that may be the best. Since the last call only these
  /// instances' sources and these targets have changed.
  void search(std::span<const std::size_t> sources, std::span<const std::size_t> targets,
              Examiner& examiner);
  /// Vector elements computed so far.
  [[nodiscard]] std::size_t work() const { return table_.work(); }

 private:
  void update_tile(std::size_t tile, std::span<const std::size_t> targets);
  void revisit(std::size_t index, std::span<const std::size_t> targets, Examiner& examiner);
  void evaluate_all_kinds(std::size_t index, Examiner& examiner);
  /// Returns the new bound.
  float evaluate_kind(std::size_t index, MoveKind kind, Examiner& examiner);
  [[nodiscard]] static std::size_t slot(std::size_t index, std::size_t kind) {
    return (index / gains::kTile * kKinds + kind) * gains::kTile + index % gains::kTile;
  }

  gains::GainTable table_;
  std::span<const Movable> movable_;
  std::span<const SourcePlace> places_;
  bool is_empty_ = true;
  std::vector<float> bounds_;  ///< see slot: over the targets that this step has not changed
  std::vector<float> fresh_;   ///< the same over the changed targets
  std::vector<float> least_;   ///< by instance: of both, over all kinds
  std::vector<std::pair<float, std::size_t>> queue_;
};

}  // namespace ballast::ganeti::fast
