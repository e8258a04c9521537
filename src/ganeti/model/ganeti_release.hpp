// SPDX-License-Identifier: BSD-2-Clause
// Ganeti's words for how an instance migrates, and for its admin_state.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "ganeti/model/enums.hpp"

namespace ballast::ganeti {

/// By Migration, as snapshots and plans record it.
inline constexpr auto kMigrationWords =
    std::to_array<std::string_view>({"unknown", "live", "non-live", "failover"});

constexpr std::string_view word_of(Migration migration) {
  return kMigrationWords.at(static_cast<std::size_t>(migration));
}

/// The status of an instance with this admin_state while all is well; none for another word.
inline std::optional<InstanceStatus> status_of_admin_state(std::string_view word) {
  if (word == "down") return InstanceStatus::AdminDown;
  if (word == "offline") return InstanceStatus::AdminOffline;
  return word == "up" ? std::optional(InstanceStatus::Running) : std::nullopt;
}

}  // namespace ballast::ganeti
