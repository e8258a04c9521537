// SPDX-License-Identifier: BSD-2-Clause
// The inner loops of the screens.
#include "ganeti/balance/kernels.hpp"

#include <array>
#include <bit>
#include <cassert>
#include <cmath>
#include <cstring>
#include <limits>

#include "core/numbers.hpp"
#include "core/parallel.hpp"
#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/limits.hpp"

// Plain arrays and counted loops: the lanes of vector registers, and what is handed to them.
// NOLINTBEGIN(modernize-avoid-c-arrays,modernize-loop-convert)
namespace ballast::ganeti::fast {

namespace {

/// What a node adds to a spread if its value changes by `d`; see screens.md, section 1.
struct SpreadParabola {
  double lean;
  double squeeze;

  double operator()(double d) const { return d * (lean + squeeze * d); }
  /// The `d` between `from` and `to` at which the parabola plus `pull * d` is lowest.
  [[nodiscard]] double lowest(double from, double to, double pull = 0) const {
    const double vertex = -0.5 / greater(squeeze, kUlp) * (lean + pull);
    return lesser(greater(vertex, from), to);
  }
  /// Widens a lane of `seen` to the values between `from` and `to`, unless `closed` is infinite.
  void widen(LaneRange& seen, std::size_t lane, double from, double to, double closed) const {
    seen.low[lane] = lesser((*this)(lowest(from, to)) + closed, seen.low[lane]);
    seen.high[lane] = greater(greater((*this)(from), (*this)(to)) - closed, seen.high[lane]);
  }
};

/// The lanes must be independent. GCC would unroll the loop first, and then not vectorize it.
template <std::size_t kCount = kLanes, class Visit>
[[gnu::always_inline, gnu::flatten]] inline void for_each_lane(const Visit& visit) {
#if !defined(__clang__)
#pragma GCC ivdep
#endif
#pragma GCC unroll 1
  for (std::size_t j = 0; j < kCount; ++j) visit(j);
}

}  // namespace

BALLAST_WIDE_VECTORS std::array<double, kKinds> source_terms(const SourceJob& job,
                                                             SourcePlace place) {
  assert(place.amounts >= 0);
  const std::size_t width = job.width;
  const double* amounts = job.amounts + 2 * static_cast<std::size_t>(place.amounts) * width;
  const std::size_t p = static_cast<std::size_t>(place.primary) * width;
  const std::size_t s = static_cast<std::size_t>(place.secondary) * width;
  double sums[kKinds][kGroup] = {};
  for (std::size_t c0 = 0; c0 < width; c0 += kGroup) {
    for_each_lane<kGroup>([&](std::size_t j) {
      double change[kKinds];
      const std::size_t c = c0 + j;
      const double primary = amounts[c];
      const double secondary = amounts[width + c];
      const double squeeze = job.squeeze[c];
      const double lean_p = job.node_lean[p + c];
      const double lean_s = job.node_lean[s + c];
      const double p_out = -primary * job.node_scale[p + c];
      const double p_swap = (secondary - primary) * job.node_scale[p + c];
      const double s_out = -secondary * job.node_scale[s + c];
      const double s_swap = (primary - secondary) * job.node_scale[s + c];
      const double q_p_out = p_out * (lean_p + squeeze * p_out);
      const double q_p_swap = p_swap * (lean_p + squeeze * p_swap);
      const double q_s_out = s_out * (lean_s + squeeze * s_out);
      const double q_s_swap = s_swap * (lean_s + squeeze * s_swap);
      change[0] = q_p_swap + q_s_swap - 2 * p_swap * s_swap;  // Failover
      change[1] = q_p_out;                                    // FailoverToAny
      change[2] = q_p_out;                                    // ReplacePrimary
      change[3] = q_s_out;                                    // ReplaceSecondary
      change[4] = q_p_swap + q_s_out - 2 * p_swap * s_out;    // ReplaceAndFailover
      change[5] = q_p_out + q_s_swap - 2 * p_out * s_swap;    // FailoverAndReplace
#pragma GCC unroll 6
      for (std::size_t k = 0; k < kKinds; ++k) {
        const std::size_t at = k * width + c;
        sums[k][j] += job.slopes[at] * change[k];
        job.low[at] = lesser(change[k], job.low[at]);
        job.high[at] = greater(change[k], job.high[at]);
      }
    });
  }
  std::array<double, kKinds> linear;
  for (std::size_t k = 0; k < kKinds; ++k) {
    linear[k] = (sums[k][0] + sums[k][1]) + (sums[k][2] + sums[k][3]);
  }
  return linear;
}

BALLAST_WIDE_VECTORS std::array<TargetTerms, 2> target_terms(const Layout& layout,
                                                             const Arrays& arrays,
                                                             const TargetJob& job,
                                                             LaneRange* __restrict seen) {
  assert(job.begin % kLanes == 0 && job.begin < arrays.count);
  const Amounts& low = job.box.low;
  const Amounts& high = job.box.high;
  const auto block = [&](const std::vector<double>& rows, std::size_t row = 0) {
    return &rows[row * arrays.stride + job.begin];
  };
  const double* reserved = block(arrays.reserved);
  const double least_need = job.is_primary ? 0 : low.reserved;
  const double most_need = job.is_primary ? 0 : high.reserved;

  TargetLanes closed{};
  for (std::size_t j = arrays.count - job.begin; j < kLanes; ++j) closed[j] = kInfinity;
  TargetLanes first = closed;
  if (low.residents > 0) {
    const auto close = [&](double demand, const double* room) {
      for_each_lane([&](std::size_t j) { closed[j] += demand > room[j] ? kInfinity : 0; });
    };
    const Arrays::Room& room = job.relaxed ? arrays.hard : arrays.strict;
    const auto role = job.is_primary ? limits::Role::Primary : limits::Role::Secondary;
    for (std::size_t r = 0; r < limits::ResourceCount; ++r) {
      if (limits::counts_on(r, role)) close(low.demands[r], block(room.resources, r));
    }
    for (std::size_t u = 0; u < low.units.size(); ++u) close(low.units[u], block(room.units, u));
    // Instances on a node that fails N+1 count in the score.
    const double* failing = block(arrays.failing);
    for_each_lane([&](std::size_t j) { first[j] = closed[j] + failing[j]; });
    for (std::size_t j = 0; job.relaxed && j < kLanes; ++j) {
      const double left = block(arrays.unallocated)[j] - (job.is_primary ? low.memory : 0);
      if (failing[j] == 0 && limits::fails_n1(left, greater(reserved[j], least_need)))
        first[j] += block(arrays.residents)[j] + 1;
    }
  }

  std::array rows{first, first};
  for (std::size_t c = 0; c < layout.channels.size(); ++c) {
    const double least = (job.is_primary ? low.primary : low.secondary)[c];
    const double most = (job.is_primary ? high.primary : high.secondary)[c];
    for_each_lane([&](std::size_t j) {
      const SpreadParabola change{block(arrays.lean, c)[j], arrays.deviations[c].squeeze};
      const double scale = block(arrays.scale, c)[j];
      const double from = lesser(least * scale, most * scale);
      const double to = greater(least * scale, most * scale);
      for (std::size_t k = 0; k < 2; ++k)
        rows[k][j] += job.slopes[k][c] * change(change.lowest(from, to));
      change.widen(seen[c], j, from, to, closed[j]);
    });
  }

  constexpr double kPrice = weight_of(MetricId::ReservedTotal);
  std::array<TargetTerms, 2> terms;
  for (std::size_t k = 0; k < 2; ++k) {
    const double slope = job.reserved_slopes[k];
    // Without a slope only the price pulls, to the lower end.
    const double pull = slope > 0 ? kPrice / slope : limits::kUnlimited;
    for_each_lane([&](std::size_t j) {
      const SpreadParabola change{block(arrays.reserved_lean)[j],
                                  arrays.reserved_deviation.squeeze};
      const double scale = block(arrays.reserved_scale)[j];
      const double from = greater(0.0, least_need - reserved[j]) * scale;
      const auto bound = [&](double most_mib) {
        const double d = change.lowest(from, most_mib * scale, pull);
        return rows[k][j] + (slope * change(d) + kPrice * d);
      };
      terms[k].usual[j] = bound(greater(0.0, most_need - reserved[j]));
      terms[k].least[j] = bound(most_need);
      change.widen(seen[layout.width], j, from, most_need * scale, closed[j]);
    });
  }
  return terms;
}

BALLAST_WIDE_VECTORS double candidate_sum(const CandidateJob& job, const double* node_lean,
                                          const double* node_scale) {
  double sums[kGroup] = {};
  for (std::size_t c0 = 0; c0 < job.width; c0 += kGroup) {
    for (std::size_t j = 0; j < kGroup; ++j) {
      const std::size_t c = c0 + j;
      const auto channel = job.channel(c);
      sums[j] += channel.deviation(channel.change(node_lean[c], node_scale[c]));
    }
  }
  return (sums[0] + sums[1]) + (sums[2] + sums[3]);
}

BALLAST_WIDE_VECTORS OpenTargets open_targets(const RowJob& job, std::uint32_t* out) {
  OpenTargets open;
  for (std::size_t t0 = 0; t0 < job.stride; t0 += kLanes) {
    if (job.blocks[t0 / kLanes] > job.most) continue;
    ++open.blocks;
    // A test for each target would be mispredicted so often that all roots of a block cost less.
    double above[kLanes] = {};
    for (std::size_t i = 0; i < job.root_count; ++i) {
      const RowJob::Root root = job.roots[i];
      for_each_lane([&](std::size_t j) {
        const double change = root.channel.change(root.lean[t0 + j], root.scale[t0 + j]);
        above[j] += root.channel.deviation(change) - (root.slope * change + root.intercept);
      });
    }
    for (std::size_t j = 0; j < kLanes; ++j) {
      const double entry = job.entries[t0 + j];
      const double refined = entry + above[j] - job.tolerance;
      out[open.count] = static_cast<std::uint32_t>(t0 + j);
      open.count += (refined > entry ? refined : entry) > job.most ? 0 : 1;
    }
  }
  return open;
}

BALLAST_WIDE_VECTORS Extent extent_of(const double* values, std::size_t stride) {
  double sum[kLanes] = {};
  double squares[kLanes] = {};
  double most[kLanes] = {};
  for (std::size_t t0 = 0; t0 < stride; t0 += kLanes) {
    for_each_lane([&](std::size_t j) {
      const double value = values[t0 + j];
      const double size = std::abs(value);
      sum[j] += value;
      squares[j] += value * value;
      most[j] = size > most[j] ? size : most[j];
    });
  }
  Extent extent;
  for (std::size_t j = 0; j < kLanes; ++j) {
    extent.sum += sum[j];
    extent.squares += squares[j];
    extent.most = most[j] > extent.most ? most[j] : extent.most;
  }
  return extent;
}

BALLAST_WIDE_VECTORS double smallest(const double* values, std::size_t count) {
  // Compilers do not vectorize a minimum of doubles by themselves.
  using Four = double __attribute__((vector_size(4 * sizeof(double))));
  Four low{kInfinity, kInfinity, kInfinity, kInfinity};
  Four other = low;
  std::size_t t0 = 0;
  for (; t0 + 8 <= count; t0 += 8) {
    Four first;
    Four second;
    std::memcpy(&first, values + t0, sizeof first);
    std::memcpy(&second, values + t0 + 4, sizeof second);
    low = first < low ? first : low;
    other = second < other ? second : other;
  }
  low = other < low ? other : low;
  double result = kInfinity;
  for (; t0 < count; ++t0) result = values[t0] < result ? values[t0] : result;
  for (std::size_t j = 0; j < 4; ++j) result = low[j] < result ? low[j] : result;
  return result;
}

}  // namespace ballast::ganeti::fast
// NOLINTEND(modernize-avoid-c-arrays,modernize-loop-convert)

namespace ballast::ganeti::fast::gains {
namespace {

constexpr std::size_t kFloatLanes = 8;
constexpr float kEpsilon = std::numeric_limits<float>::epsilon();

/// For x >= -spread / 2: the Taylor series of the root, with a last term that is large enough.
struct Polynomial {
  explicit Polynomial(const Curve& curve)
      : inverse(1 / curve.spread), height(curve.factor * curve.root) {}
  float operator()(float x) const {
    const float u = x * inverse;
    return height * u * (0.5F + u * (-0.125F + u * (0.0625F - 0.0625F * u)));
  }
  float inverse;
  float height;
};

/// For any x: the difference of the roots as a quotient, which does not cancel.
struct Quotient {
  explicit Quotient(const Curve& curve)
      : spread(curve.spread),
        floor(-curve.spread * (1 + 256 * kEpsilon)),
        root(curve.root + std::numeric_limits<float>::min()),
        factor(curve.factor) {}
  float operator()(float x) const {
    return factor * (greater(x, floor) / (std::sqrt(greater(spread + x, 0.0F)) + root));
  }
  float spread;
  float floor;
  float root;
  float factor;
};

float source_change(const Curve& curve, float amount, float spread, float sum) {
  return spread - curve.shift * sum -
         (curve.deficit + amount * (curve.slack_linear + amount * curve.slack_square));
}

template <class Root>
[[gnu::always_inline]] inline void instance_loop(const Curve curve,
                                                 const Leaving<const float*>& instances,
                                                 const Receiving<float> target, std::size_t count,
                                                 float* __restrict out) {
  const Root root(curve);
  const float* __restrict amount = instances.amount;
  const float* __restrict spread = instances.spread;
  const float* __restrict sum = instances.sum;
  if (curve.price == 0) {
    for (std::size_t i = 0; i < count; ++i) {
      const float d = amount[i] * target.scale;
      out[i] += root(source_change(curve, amount[i], spread[i], sum[i]) +
                     d * (target.lean - (sum[i] + sum[i]) + curve.squeeze * d));
    }
    return;
  }
  for (std::size_t i = 0; i < count; ++i) {
    const float d = greater(amount[i] - target.covered, 0.0F) * target.scale;
    out[i] += curve.price * d + root(source_change(curve, amount[i], spread[i], sum[i]) +
                                     d * (target.lean - (sum[i] + sum[i]) + curve.squeeze * d));
  }
}

template <class Root>
[[gnu::always_inline]] inline void target_loop(const Curve curve, const Leaving<float> instance,
                                               const Receiving<const float*>& targets,
                                               std::size_t count, float* __restrict out) {
  const Root root(curve);
  const float* __restrict lean = targets.lean;
  const float* __restrict scale = targets.scale;
  const float* __restrict covered = targets.covered;
  const float source = source_change(curve, instance.amount, instance.spread, instance.sum);
  const float twice = 2 * instance.sum;
  if (covered == nullptr) {
    for (std::size_t t = 0; t < count; ++t) {
      const float d = instance.amount * scale[t];
      out[t] += root(source + d * (lean[t] - twice + curve.squeeze * d));
    }
    return;
  }
  for (std::size_t t = 0; t < count; ++t) {
    const float d = greater(instance.amount - covered[t], 0.0F) * scale[t];
    out[t] += curve.price * d + root(source + d * (lean[t] - twice + curve.squeeze * d));
  }
}

}  // namespace

BALLAST_WIDE_VECTORS void add_for_instances(const Curve& curve,
                                            const Leaving<const float*>& instances, float largest,
                                            const Receiving<float>& target, std::size_t count,
                                            float* out) {
  if (largest <= curve.calm) {
    instance_loop<Polynomial>(curve, instances, target, count, out);
  } else {
    instance_loop<Quotient>(curve, instances, target, count, out);
  }
}

BALLAST_WIDE_VECTORS void add_for_targets(const Curve& curve, const Leaving<float>& instance,
                                          const Receiving<const float*>& targets, std::size_t count,
                                          float* out) {
  if (instance.amount <= curve.calm) {
    target_loop<Polynomial>(curve, instance, targets, count, out);
  } else {
    target_loop<Quotient>(curve, instance, targets, count, out);
  }
}

float bound_of(const Curve& curve, const Leaving<float>& instance) {
  return Quotient(curve)(source_change(curve, instance.amount, instance.spread, instance.sum));
}

BALLAST_WIDE_VECTORS void penalise_instances(const float* __restrict demands, float room,
                                             float penalty, std::size_t count,
                                             float* __restrict out) {
  for (std::size_t i = 0; i < count; ++i) out[i] += demands[i] > room ? penalty : 0;
}

BALLAST_WIDE_VECTORS void penalise_targets(float demand, const float* __restrict rooms,
                                           float penalty, std::size_t count,
                                           float* __restrict out) {
  for (std::size_t t = 0; t < count; ++t) out[t] += demand > rooms[t] ? penalty : 0;
}

BALLAST_WIDE_VECTORS void add_decay(const Decay& decay, const float* __restrict amounts,
                                    std::size_t count, float* __restrict out) {
  const Decay by = decay;
  for (std::size_t i = 0; i < count; ++i) {
    const float a = amounts[i];
    const float smooth = lesser(by.most, a * (by.linear + a * by.square)) + a * by.shifted;
    out[i] += a > by.steep ? by.worst : smooth;
  }
}

BALLAST_WIDE_VECTORS void age(const float* __restrict decay, std::size_t count,
                              float* __restrict bounds, float* __restrict fresh) {
  for (std::size_t i = 0; i < count; ++i) {
    const float bound = lesser(bounds[i], fresh[i]);
    bounds[i] = bound - (decay[i] + kEpsilon * std::abs(bound));
    fresh[i] = kNever;
  }
}

BALLAST_WIDE_VECTORS void add_rows(const float* __restrict a, const float* __restrict b,
                                   const float* __restrict c, float offset, std::size_t count,
                                   float* __restrict out) {
  for (std::size_t t = 0; t < count; ++t) out[t] = a[t] + b[t] + c[t] + offset;
}

BALLAST_WIDE_VECTORS void lower_to_sum(const Summands& rows, std::size_t count,
                                       float* __restrict fresh) {
  const auto [a, b, c, d, e, penalties] = rows;
  if (penalties == nullptr) {
    for (std::size_t i = 0; i < count; ++i)
      fresh[i] = lesser(fresh[i], a[i] + b[i] + c[i] + d[i] + e[i]);
    return;
  }
  for (std::size_t i = 0; i < count; ++i) {
    fresh[i] = lesser(fresh[i], a[i] + b[i] + c[i] + d[i] + e[i] +
                                    kPenaltyUnit * static_cast<float>(penalties[i]));
  }
}

BALLAST_WIDE_VECTORS void lower_to(const float* __restrict a, const float* __restrict b,
                                   std::size_t count, float* __restrict least) {
  for (std::size_t i = 0; i < count; ++i) least[i] = lesser(least[i], lesser(a[i], b[i]));
}

BALLAST_WIDE_VECTORS float row_minimum(const float* values, std::size_t count) {
  constexpr std::size_t kWide = 4 * kFloatLanes;
  std::array<float, kWide> low;
  low.fill(kNever);
  std::size_t t0 = 0;
  for (; t0 + kWide <= count; t0 += kWide) {
#pragma GCC unroll 1
    for (std::size_t j = 0; j < kWide; ++j) low[j] = lesser(values[t0 + j], low[j]);
  }
  for (; t0 < count; t0 += kFloatLanes) {
#pragma GCC unroll 1
    for (std::size_t j = 0; j < kFloatLanes; ++j) low[j] = lesser(values[t0 + j], low[j]);
  }
  for (std::size_t j = 0; j < kFloatLanes; ++j) {
    low[j] = lesser(lesser(low[j], low[j + kFloatLanes]),
                    lesser(low[j + 2 * kFloatLanes], low[j + 3 * kFloatLanes]));
  }
  return lesser(lesser(lesser(low[0], low[1]), lesser(low[2], low[3])),
                lesser(lesser(low[4], low[5]), lesser(low[6], low[7])));
}

BALLAST_WIDE_VECTORS Slopes shift_leans(const double* __restrict lean,
                                        const float* __restrict scale, double shift,
                                        std::size_t count, float* __restrict out) {
  for (std::size_t t = 0; t < count; ++t) out[t] = static_cast<float>(lean[t] - shift);
  std::array<float, kFloatLanes> low{};
  std::array<float, kFloatLanes> high{};
  std::array<float, kFloatLanes> most{};
  for (std::size_t t0 = 0; t0 < count; t0 += kFloatLanes) {
#pragma GCC unroll 1
    for (std::size_t j = 0; j < kFloatLanes; ++j) {
      low[j] = lesser(out[t0 + j] * scale[t0 + j], low[j]);
      high[j] = greater(out[t0 + j] * scale[t0 + j], high[j]);
      most[j] = greater(std::abs(out[t0 + j]), most[j]);
    }
  }
  Slopes slopes;
  for (std::size_t j = 0; j < kFloatLanes; ++j)
    slopes = {lesser(low[j], slopes.low), greater(high[j], slopes.high),
              greater(most[j], slopes.lean)};
  return slopes;
}

}  // namespace ballast::ganeti::fast::gains

namespace ballast::ganeti::fast {

BALLAST_WIDE_VECTORS void add_estimates(const Running::Aggregate& now, double weight,
                                        std::span<const double> before, const double* after,
                                        double* estimates) {
  const double count = now.count;
  const double twice_sum = 2 * now.sum;
  const double variance = now.variance;
  const double per_square = 1 / (count * count);
  for (std::size_t t = 0; t < before.size(); ++t) {
    const double change = after[t] - before[t];
    const double scaled = count * change * (after[t] + before[t]);
    const double next = variance + per_square * growth(scaled, twice_sum, change, change * change);
    estimates[t] += weight * std::sqrt(next > 0 ? next : 0);
  }
}

namespace {

template <std::size_t kVectors>
[[gnu::always_inline]] inline void sum_lanes(std::span<const double> column,
                                             ReplacementBatch& batch) {
  // Compilers do not vectorize these loops by themselves.
  using Four = double __attribute__((vector_size(4 * sizeof(double))));
  using Vectors = std::array<Four, ReplacementBatch::kSize / 4>;
  const auto position = std::bit_cast<Vectors>(batch.position);
  const auto value = std::bit_cast<Vectors>(batch.value);
  const auto count = static_cast<double>(column.size());
  Vectors sum{};
  Four at{};
  for (const double one : column) {
    const Four old{one, one, one, one};
    for (std::size_t v = 0; v < kVectors; ++v) sum[v] += position[v] == at ? value[v] : old;
    at += 1;
  }
  Vectors mean = sum;
  for (Four& four : mean) four /= count;
  Vectors squares{};
  at = Four{};
  for (const double one : column) {
    const Four old{one, one, one, one};
    for (std::size_t v = 0; v < kVectors; ++v) {
      const Four distance = (position[v] == at ? value[v] : old) - mean[v];
      squares[v] += distance * distance;
    }
    at += 1;
  }
  for (Four& four : squares) four /= count;
  batch.sum = std::bit_cast<ReplacementBatch::Lanes>(sum);
  batch.variance = std::bit_cast<ReplacementBatch::Lanes>(squares);
  for (std::size_t l = 0; l < 4 * kVectors; ++l) batch.deviation[l] = std::sqrt(batch.variance[l]);
}

}  // namespace

BALLAST_WIDE_VECTORS void sum_batch(std::span<const double> column, ReplacementBatch& batch) {
  if (batch.size <= 4) {
    sum_lanes<1>(column, batch);
  } else if (batch.size <= 8) {
    sum_lanes<2>(column, batch);
  } else {
    sum_lanes<ReplacementBatch::kSize / 4>(column, batch);
  }
}

}  // namespace ballast::ganeti::fast
