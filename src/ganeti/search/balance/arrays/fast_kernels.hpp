// SPDX-License-Identifier: BSD-2-Clause
// The inner loops of the fast search, over plain arrays so that they vectorise. The limits
// of a node come from their table.
#pragma once

#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>

#include "ballast/core/numbers.hpp"
#include "ballast/ganeti/search/balance/fast_arrays.hpp"

namespace ballast::ganeti::fast {

/// Kinds of moves that the screens know, by the index of MoveKind: its first. An instance with
/// another kind is weighed on the model, move by move.
inline constexpr std::size_t kKinds = 6;

// Unlike std::min and std::max, these select values instead of addresses, which vectorizes.
template <class T>
T lesser(T a, T b) {
  return a < b ? a : b;
}
template <class T>
T greater(T a, T b) {
  return a > b ? a : b;
}

/// The weighted deviation after its spread has changed.
inline double value_at(const Deviation& d, double change) {
  return d.factor * std::sqrt(std::max(0.0, d.spread + change));
}

/// Lower bound of factor * sqrt(spread + x), linear in x, for all kinds and channels; and what was
/// seen of x.
struct SourceJob {
  std::size_t width = 0;
  const double* slopes = nullptr;     ///< [kind][channel]
  const double* squeeze = nullptr;    ///< [channel]
  const double* node_lean = nullptr;  ///< [node][channel]
  const double* node_scale = nullptr;
  const double* amounts = nullptr;  ///< [class][primary, secondary][channel]
  double* low = nullptr;  ///< [kind][channel], smallest change of a spread by the sources of a move
  double* high = nullptr;
};
struct SourcePlace {
  std::int32_t primary;
  std::int32_t secondary;
  std::int32_t amounts;  ///< class
};
/// By kind: the sum over the channels of slope * change. The place must have a class.
std::array<double, kKinds> source_terms(const SourceJob& job, SourcePlace place);

/// One value for each target of a block.
using TargetLanes = std::array<double, kLanes>;

/// The least and the most that open targets have changed a spread by, in each lane. Empty at first.
struct LaneRange {
  LaneRange() {
    low.fill(kInfinity);
    high.fill(-kInfinity);
  }
  TargetLanes low;
  TargetLanes high;
};

/// The instances of a box on a block of targets, for two kinds of moves that give the target the
/// same role.
struct TargetJob {
  const Layout::Box& box;
  std::size_t begin;  ///< the first target
  bool is_primary;
  bool relaxed;
  std::array<const double*, 2> slopes;  ///< by channel
  std::array<double, 2> reserved_slopes;
};

/// The targets' share of the bounds of one kind. It is infinite if the box does not fit.
struct TargetTerms {
  TargetLanes usual;  ///< if the target reserves nothing for the primary yet
  TargetLanes least;  ///< whatever it reserves
};

/// Widens `seen`, which is by channel and has reserved memory at `layout.width`.
std::array<TargetTerms, 2> target_terms(const Layout& layout, const Arrays& arrays,
                                        const TargetJob& job, LaneRange* seen);

/// Sum over channels of factor * sqrt(max(0, spread + source + change by the target)).
struct CandidateJob {
  std::size_t width = 0;
  const double* spread = nullptr;
  const double* factor = nullptr;
  const double* squeeze = nullptr;
  const double* source = nullptr;        ///< change of each spread by the sources
  const double* source_delta = nullptr;  ///< sum of the sources' value changes
  const double* amounts = nullptr;       ///< what the instance adds to its target

  struct OfChannel {
    double spread, factor, squeeze, source, source_delta, amount;
    /// Of the spread, with a target that has this lean and scale.
    [[nodiscard]] double change(double lean, double scale) const {
      const double d = amount * scale;
      return source + d * (lean + squeeze * d - 2 * source_delta);
    }
    [[nodiscard]] double deviation(double change) const {
      const double x = spread + change;
      return factor * std::sqrt(x > 0 ? x : 0);
    }
  };
  [[nodiscard]] OfChannel channel(std::size_t c) const {
    return {spread[c], factor[c], squeeze[c], source[c], source_delta[c], amounts[c]};
  }
};
double candidate_sum(const CandidateJob& job, const double* node_lean, const double* node_scale);

/// How many chords of a row give way to their roots.
inline constexpr std::size_t kRoots = 2;

/// The bounds of one instance and kind of move, by target.
struct RowJob {
  /// A channel's exact deviation, and the chord that stands for it in the row.
  struct Root {
    double slope = 0;
    double intercept = 0;
    const double* lean = nullptr;  ///< by target
    const double* scale = nullptr;
    CandidateJob::OfChannel channel{};
  };
  std::size_t stride = 0;
  const double* entries = nullptr;  ///< by target
  const double* blocks = nullptr;   ///< the least of each kLanes entries
  double most = 0;                  ///< the largest bound that can still win
  double tolerance = 0;
  std::array<Root, kRoots> roots{};
  std::size_t root_count = 0;
};
struct OpenTargets {
  std::size_t count = 0;
  std::size_t blocks = 0;  ///< how many blocks were evaluated
};
/// Writes to `out` the targets whose bound stays within `most` with the roots instead of the
/// chords. `out` has `stride` elements, and may get positions of the padding.
OpenTargets open_targets(const RowJob& job, std::uint32_t* out);

/// Sum, sum of squares and largest magnitude of values[0 .. stride) (a multiple of 8), summed in
/// lanes.
struct Extent {
  double sum = 0;
  double squares = 0;
  double most = 0;
};
Extent extent_of(const double* values, std::size_t stride);

/// Smallest of values[0 .. count); infinity where there are none.
double smallest(const double* values, std::size_t count);

}  // namespace ballast::ganeti::fast
