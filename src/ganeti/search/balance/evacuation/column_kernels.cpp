// SPDX-License-Identifier: BSD-2-Clause
#include "column_kernels.hpp"

#include <bit>
#include <cmath>

#include "ballast/core/wide_vectors.hpp"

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
