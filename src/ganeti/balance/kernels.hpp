// SPDX-License-Identifier: BSD-2-Clause
// The inner loops of the screens.
#pragma once

#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <span>

#include "core/numbers.hpp"
#include "ganeti/balance/arrays.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::fast {

// The inner loops of the fast search, over plain arrays so that they vectorise. The limits
// of a node come from their table.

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

namespace ballast::ganeti::fast::gains {

// The vector loops of the gain cache. They work in single precision and return lower bounds that
// allow for their own rounding (docs/internals/screens.md, section 7). No rule of the model is
// known here.

/// The bound of an impossible move. It is finite so that subtracting from it is safe.
inline constexpr float kNever = 1e30F;
/// One point of score, less a margin for the rounding of the sums that it joins.
inline constexpr float kPenaltyUnit = 0.99999F;

/// One deviation in one step. A move that adds x to the spread changes the score by
/// factor * (sqrt(spread + x) - sqrt(spread)).
struct Curve {
  float spread = 0;   ///< not negative
  float deficit = 0;  ///< how far Deviation::spread is below 0
  float root = 0;     ///< of the spread
  float factor = 0;
  float squeeze = 0;
  float shift = 0;
  float slack_linear = 0;  ///< the rounding error of x is below a * (linear + a * square)
  float slack_square = 0;  ///< for an amount a
  float calm = -1;  ///< up to this amount, x is small enough for a polynomial instead of the root
  float price = 0;  ///< linear cost of one unit of the target's value
};

/// What an instance moves, and what leaving its nodes does to the spread and to the sum.
template <class T>
struct Leaving {
  T amount;
  T spread;
  T sum;
};

/// The node that receives the amount. Only the part above `covered` changes its value.
template <class T>
struct Receiving {
  T lean;  ///< less the shift
  T scale;
  T covered;
};

/// out[i] += the bound for instance i and one target. No amount is above `largest`.
void add_for_instances(const Curve& curve, const Leaving<const float*>& instances, float largest,
                       const Receiving<float>& target, std::size_t count, float* out);
/// out[t] += the bound for one instance and target t. `covered` may be null.
void add_for_targets(const Curve& curve, const Leaving<float>& instance,
                     const Receiving<const float*>& targets, std::size_t count, float* out);
/// The bound of a change that involves no target.
float bound_of(const Curve& curve, const Leaving<float>& instance);

/// out[i] += penalty if demands[i] > room.
void penalise_instances(const float* demands, float room, float penalty, std::size_t count,
                        float* out);
/// out[t] += penalty if demand > rooms[t].
void penalise_targets(float demand, const float* rooms, float penalty, std::size_t count,
                      float* out);

/// How much a bound can have fallen because one deviation has changed, by the amount moved.
struct Decay {
  float linear = 0;
  float square = 0;
  float most = 0;     ///< caps the two above
  float shifted = 0;  ///< per unit, for the change of the sum
  float steep = 0;    ///< above this amount the root may be too steep for all of these,
  float worst = 0;    ///< and this counts instead
};
void add_decay(const Decay& decay, const float* amounts, std::size_t count, float* out);
/// bounds = min(bounds, fresh) - decay, rounded down; fresh = kNever.
void age(const float* decay, std::size_t count, float* bounds, float* fresh);

/// out = a + b + c + offset.
void add_rows(const float* a, const float* b, const float* c, float offset, std::size_t count,
              float* out);
/// fresh = min(fresh, the sum of five rows and of `penalties`, which may be null).
struct Summands {
  const float* a;
  const float* b;
  const float* c;
  const float* d;
  const float* e;
  const std::uint8_t* penalties;
};
void lower_to_sum(const Summands& rows, std::size_t count, float* fresh);
/// least = min(least, a, b).
void lower_to(const float* a, const float* b, std::size_t count, float* least);
/// `count` is a multiple of 8.
float row_minimum(const float* values, std::size_t count);

/// The range of scale * (lean - shift), 0 included, and the largest magnitude of lean - shift.
struct Slopes {
  float low = 0;
  float high = 0;
  float lean = 0;
};
/// out = lean - shift. `count` is a multiple of 8.
Slopes shift_leans(const double* lean, const float* scale, double shift, std::size_t count,
                   float* out);

}  // namespace ballast::ganeti::fast::gains

namespace ballast::ganeti::fast {

// The inner loops of the evacuation screen: the deviation of a column in which one value changes.

/// Adds to `estimates[t]` the weighted deviation with `before[t]` replaced by `after[t]`, by the
/// update rule of Running.
void add_estimates(const Running::Aggregate& now, double weight, std::span<const double> before,
                   const double* after, double* estimates);

/// Several replacements in one column, each evaluated alone in a lane of the vector registers.
struct ReplacementBatch {
  static constexpr std::size_t kSize = 16;
  using Lanes = std::array<double, kSize>;
  std::size_t size = 0;  ///< the lanes in use
  Lanes position{};
  Lanes value{};
  // The results.
  Lanes sum{};
  Lanes variance{};
  Lanes deviation{};
};
/// Sums from left to right as htools does, so the results are exact to the last bit.
void sum_batch(std::span<const double> column, ReplacementBatch& batch);

}  // namespace ballast::ganeti::fast
