// SPDX-License-Identifier: BSD-2-Clause
// How far a search has come that has so many trials and so much time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>

namespace ballast::ganeti {

/// Seconds since the search began: the only thing it takes from outside. Called from several
/// threads.
using Clock = std::function<double()>;

/// Called now and then while the search goes on: the score of the end state that it looks at, and
/// how many it has tried. May be empty.
using SearchSeen = std::function<void(double score, std::int64_t trials)>;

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
