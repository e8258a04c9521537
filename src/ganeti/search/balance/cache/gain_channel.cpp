// SPDX-License-Identifier: BSD-2-Clause
#include "gain_channel.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "../arrays/fast_sources.hpp"

namespace ballast::ganeti::fast::gains {

namespace {

constexpr double kFloatEpsilon = std::numeric_limits<float>::epsilon();
/// Covers the rounding of the ranges and of the decay itself.
constexpr double kSafety = 1.001;
/// A smaller spread would overflow the coefficients in single precision.
constexpr double kLeastSmoothSpread = 1e-20;

float capped(double value) { return static_cast<float>(std::min(value, double{kNever})); }

}  // namespace

ChannelView::ChannelView(const Arrays& arrays, const Layout& layout, std::size_t channel,
                         double largest)
    : arrays_(arrays),
      is_reserved_(channel == layout.width),
      deviation_(is_reserved_ ? arrays.reserved_deviation : arrays.deviations[channel]),
      exact_lean_(is_reserved_ ? arrays.reserved_lean.data()
                               : &arrays.lean[channel * arrays.stride]),
      largest_(largest),
      margin_(kFloatEpsilon * static_cast<double>(32 + 4 * layout.channels.size())),
      lean_(arrays.stride),
      scale_(arrays.stride),
      covered_(is_reserved_ ? arrays.stride : 0),
      previous_(deviation_) {
  const std::span scale(
      is_reserved_ ? arrays.reserved_scale.data() : &arrays.scale[channel * arrays.stride],
      arrays.count);
  std::ranges::transform(scale, scale_.begin(), capped);
  const auto [low, high] = std::ranges::minmax(scale);
  largest_scale_ = std::max(std::abs(low), std::abs(high));
  // The scale of an offline node is 0, and reserved memory changes on each node independently.
  scale_range_ = layout.has_offline ? largest_scale_ : high - low;
  if (is_reserved_) scale_range_ = 2 * largest_scale_;
}

void ChannelView::follow() {
  const Deviation& now = deviation_;
  const Slopes slopes =
      shift_leans(exact_lean_, scale_.data(), now.shift, arrays_.stride, lean_.data());
  if (is_reserved_)
    std::transform(arrays_.reserved.begin(), arrays_.reserved.end() - 1, covered_.begin(), capped);
  const double shifted = std::abs(now.shift - previous_.shift);
  const double lean = kSafety * (double{slopes.lean} + shifted);
  const double low = slopes.low;
  const double high = slopes.high;
  const double range = is_reserved_ ? 2 * std::max(high, -low) : high - low;
  Reach reach{kSafety * (range + shifted * scale_range_),
              kSafety * 2 * now.count * largest_scale_ * largest_scale_, 0};
  // Each of the two nodes adds a parabola, which is lowest at its vertex.
  reach.deepest = largest_ * reach.range;
  if (now.squeeze > 1)
    reach.deepest = std::min(reach.deepest, lean * lean / (2 * (now.squeeze - 1)));

  const double spread = std::max(0.0, now.spread);
  curve_.spread = capped(spread);
  curve_.deficit = capped(kSafety * (spread - now.spread));
  curve_.root = capped(std::sqrt(spread));
  curve_.factor = capped(now.factor);
  curve_.squeeze = capped(now.squeeze);
  curve_.shift = static_cast<float>(now.shift);
  curve_.slack_linear = capped(margin_ * 2 * largest_scale_ * (lean + 2 * std::abs(now.shift)));
  curve_.slack_square = capped(margin_ * reach.square);
  curve_.price = is_reserved_ ? static_cast<float>(kReservedPrice) : 0;
  // The amount at which a move can change the spread by a share of 0.4.
  const double share = 0.4 * spread;
  const double linear = reach.range + double{curve_.slack_linear};
  curve_.calm =
      spread < kLeastSmoothSpread
          ? -1
          : capped(2 * share / (linear + std::sqrt(linear * linear + 4 * reach.square * share)));
  set_decay(reach, shifted * scale_range_);
  previous_ = now;
}

// docs/internals/screens.md, section 7, derives these.
void ChannelView::set_decay(const Reach& reach, double sum_change) {
  const double factor = kSafety * deviation_.factor;
  const double before = previous_.spread;
  const double after = deviation_.spread;
  const double change = std::abs(after - before);
  const double low = std::min(before, after);
  const double steepest = after < before
                              ? std::sqrt(change)
                              : std::sqrt(std::max(0.0, after)) - std::sqrt(std::max(0.0, before));
  decay_ = {};
  decay_.worst = capped(factor * (steepest + std::sqrt(largest_ * sum_change)));
  if (low < kLeastSmoothSpread) return;
  // `left` is the least that a move leaves of the spread. If one instance could remove most of it,
  // only smaller amounts get the tighter decay.
  const bool is_smooth = reach.deepest <= 0.6 * low;
  const double left = is_smooth ? low - reach.deepest : low / 2;
  decay_.steep = is_smooth ? kNever : capped(left / reach.range);
  decay_.shifted = capped(factor * sum_change / (2 * std::sqrt(left)));
  if (after < before) {
    const double rate =
        factor * change / (2 * std::sqrt(low * left) * (std::sqrt(low) + std::sqrt(left)));
    decay_.linear = capped(rate * reach.range);
    decay_.most = capped(rate * (low - left));
  } else {
    const double rate = factor * change / (4 * low * std::sqrt(low));
    decay_.linear = capped(rate * reach.range);
    decay_.square = capped(rate * reach.square);
    decay_.most = capped(factor * steepest);
  }
}

}  // namespace ballast::ganeti::fast::gains
