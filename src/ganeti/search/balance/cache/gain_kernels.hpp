// SPDX-License-Identifier: BSD-2-Clause
// The vector loops of the gain cache. They work in single precision and return lower bounds that
// allow for their own rounding (docs/internals/screens.md, section 7). No rule of the model is
// known here.
#pragma once

#include <cstddef>
#include <cstdint>

namespace ballast::ganeti::fast::gains {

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
