// SPDX-License-Identifier: BSD-2-Clause
#include "node_prices.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace ballast::ganeti {

namespace {

/// Neighbours in a row, in one register.
using Two = double __attribute__((vector_size(2 * sizeof(double))));
Two two_at(const double* row) {
  Two two;
  std::memcpy(&two, row, sizeof two);
  return two;
}

}  // namespace

NodePrices::NodePrices(const EndState& ends)
    : ends_(ends),
      learnt_(ends.target_count() * ends.width()),
      offsets_(learnt_.size()),
      stiffness_(ends.width()),
      nothing_(ends.width()) {}

double NodePrices::usual() const {
  double sum = 0;
  for (std::size_t c = 0; c < ends_.width(); ++c) {
    const EndState::Channel channel = ends_.channel(c);
    sum += channel.weight * channel.usual * channel.share;
  }
  return sum;
}

void NodePrices::follow(double give, double rate) {
  for (std::size_t c = 0; c < ends_.width(); ++c) follow_channel(c, give, rate);
}

void NodePrices::follow_channel(std::size_t c, double give, double rate) {
  const EndState::Channel channel = ends_.channel(c);
  if (channel.weight == 0) return;
  const double flat = give * channel.usual;
  const auto seen = [&](std::size_t node) {
    return ends_.scales(node)[c] == 0 ? 0
                                      : ends_.values(node)[c] + offsets_[node * ends_.width() + c];
  };
  double squares = 0;
  for (std::size_t node = 0; node < ends_.target_count(); ++node) {
    const std::size_t at = node * ends_.width() + c;
    offsets_[at] = flat * learnt_[at] - channel.mean;
    squares += seen(node) * seen(node);
  }
  const double steepness = 1 / std::max(flat, std::sqrt(squares * channel.share));
  stiffness_[c] = channel.weight * channel.share * steepness / 2;
  for (std::size_t node = 0; node < ends_.target_count(); ++node) {
    double& learnt = learnt_[node * ends_.width() + c];
    learnt += rate * (seen(node) * steepness - learnt);
  }
}

double NodePrices::of(std::size_t i, std::int32_t node, bool as_primary) const {
  const auto at = static_cast<std::size_t>(node);
  const Spot& now = ends_.spot(i);
  const bool is_there = node == now.primary || node == now.secondary;
  const double* own = is_there ? ends_.amounts(i, at, node == now.primary) : nothing_.data();
  const double* amounts = ends_.amounts(i, at, as_primary);
  const double* values = ends_.values(at);
  const double* scales = ends_.scales(at);
  const double* offsets = &offsets_[at * ends_.width()];
  Two sum{};
  for (std::size_t c = 0; c < ends_.width(); c += 2) {
    const Two change = two_at(amounts + c) * two_at(scales + c);
    const Two without =
        two_at(values + c) + two_at(offsets + c) - two_at(own + c) * two_at(scales + c);
    sum += two_at(&stiffness_[c]) * change * (2 * without + change);
  }
  return sum[0] + sum[1];
}

}  // namespace ballast::ganeti
