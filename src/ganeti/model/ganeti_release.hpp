// SPDX-License-Identifier: BSD-2-Clause
// What differs between the releases of Ganeti, and how they migrate instances.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "core/numbers.hpp"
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

// How the releases of Ganeti differ.

/// Whether the htools of a version such as "3.1.1" bases its initial N+1 check on unallocated
/// memory. That began with 3.1.0, after its release candidates. A text that is no version is false.
inline bool has_corrected_n1(std::string_view version) {
  std::array<int, 3> numbers{};
  for (int& number : numbers) {
    const std::string_view digits = version.substr(0, version.find_first_not_of("0123456789"));
    number = parse_count<int>(digits).value_or(0);
    version.remove_prefix(digits.size());
    if (version.starts_with('.')) version.remove_prefix(1);
  }
  const bool is_prerelease = version.starts_with('~') || version.find("rc") <= 1;
  constexpr std::array kFirst{3, 1, 0};
  return is_prerelease ? numbers > kFirst : numbers >= kFirst;
}

}  // namespace ballast::ganeti
