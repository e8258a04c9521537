// SPDX-License-Identifier: BSD-2-Clause
// One deviation as the gain cache sees it: the targets' values in single precision, and how far
// cached bounds decay when the deviation changes from one step to the next.
#pragma once

#include <span>
#include <vector>

#include "ballast/ganeti/search/balance/fast_arrays.hpp"
#include "gain_kernels.hpp"

namespace ballast::ganeti::fast::gains {

class ChannelView {
 public:
  /// A channel of the arrays or, for `channel` equal to the layout's width, reserved memory. No
  /// instance moves more than `largest`.
  ChannelView(const Arrays& arrays, const Layout& layout, std::size_t channel, double largest);

  /// Reads the arrays after a step. decay() then covers the change since the previous call.
  void follow();

  [[nodiscard]] const Curve& curve() const { return curve_; }
  [[nodiscard]] const Decay& decay() const { return decay_; }
  [[nodiscard]] Receiving<const float*> targets() const {
    return {lean_.data(), scale_.data(), is_reserved_ ? covered_.data() : nullptr};
  }
  [[nodiscard]] Receiving<float> target(std::size_t t) const {
    return {lean_[t], scale_[t], is_reserved_ ? covered_[t] : 0};
  }
  /// The relative rounding error that the bounds allow for.
  [[nodiscard]] double margin() const { return margin_; }
  [[nodiscard]] double largest_scale() const { return largest_scale_; }

 private:
  /// For an amount a, a move changes the spread by at least -min(a * range, deepest) and at most
  /// a * (range + a * square).
  struct Reach {
    double range;
    double square;
    double deepest;
  };
  void set_decay(const Reach& reach, double sum_change);

  const Arrays& arrays_;
  bool is_reserved_;
  const Deviation& deviation_;
  const double* exact_lean_;
  double largest_;
  double margin_;
  double largest_scale_ = 0;
  double scale_range_ = 0;  ///< a move of the amount 1 changes the sum by at most this
  std::vector<float> lean_;
  std::vector<float> scale_;
  std::vector<float> covered_;
  Deviation previous_;
  Curve curve_;
  Decay decay_;
};

}  // namespace ballast::ganeti::fast::gains
