// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <array>
#include <string_view>

#include "ballast/ganeti/model/enums.hpp"

namespace ballast::ganeti {

/// By Migration, as snapshots and plans record it.
inline constexpr auto kMigrationWords =
    std::to_array<std::string_view>({"unknown", "live", "non-live", "failover"});

constexpr std::string_view word_of(Migration migration) {
  return kMigrationWords.at(static_cast<std::size_t>(migration));
}

}  // namespace ballast::ganeti
