// SPDX-License-Identifier: BSD-2-Clause
// How far a search has come that has so many trials and so much time.
#pragma once

#include <algorithm>
#include <optional>

#include "ballast/ganeti/search/improve/improve.hpp"

namespace ballast::ganeti {

class Pace {
 public:
  /// From now to `until` on the clock.
  Pace(std::int64_t trials, double until, const Clock& clock)
      : trials_(trials), clock_(clock), begin_(clock()), length_(until - begin_) {}

  /// From 0 to 1; none: it is over.
  [[nodiscard]] std::optional<double> progress(std::int64_t trials) const {
    const double time = length_ > 0 ? (clock_() - begin_) / length_ : 1;
    if (trials >= trials_ || time >= 1) return std::nullopt;
    return std::max(static_cast<double>(trials) / static_cast<double>(trials_),
                    (time - kPatience) / (1 - kPatience));
  }
  [[nodiscard]] double seconds() const { return length_; }

 private:
  // The clock hurries a search only where it is late by this share: otherwise trials alone count,
  // and the plan does not depend on the machine.
  static constexpr double kPatience = 0.15;

  std::int64_t trials_;
  const Clock& clock_;
  double begin_;
  double length_;
};

}  // namespace ballast::ganeti
