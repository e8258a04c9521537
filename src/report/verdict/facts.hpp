// SPDX-License-Identifier: BSD-2-Clause
// What each known value of Unprotected::what means for the verdict, and how it is printed.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "plan/effects.hpp"

namespace ballast::report {

struct ExposureRow {
  std::string_view what;
  std::string_view words;
  bool lacks_secondary = false;
};

inline constexpr auto kExposures = std::to_array<ExposureRow>({
    {plan::exposure::kSecondary, "no synchronized DRBD secondary", true},
    {plan::exposure::kNPlusOne, "fails N+1"},
    {plan::exposure::kStopped, "shut down"},
    {plan::exposure::kStoppedForMove, "shut down while its disks are copied"},
    {plan::exposure::kStoppedForTier, "shut down while its disks are converted"},
    {plan::exposure::kStoppedThenSecondary,
     "shut down while its disks are converted, then no synchronized DRBD secondary", true},
    {"a copy of its data", "one replica of its data is unavailable"},
    {"a copy of the log", "one replica of the log is unavailable"},
    {"one replica of each of its Regions", "one replica of each of its Regions is unavailable"},
    {"PD member", "its PD member is down"},
});

/// An unknown value is printed as it is, so the result may point into `what`.
inline ExposureRow exposure_of(std::string_view what) {
  const auto* row = std::ranges::find(kExposures, what, &ExposureRow::what);
  return row == kExposures.end() ? ExposureRow{what, what} : *row;
}

}  // namespace ballast::report
