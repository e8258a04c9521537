// SPDX-License-Identifier: BSD-2-Clause
// How long the logs last while storage servers are down.
//
// A log can discard a write only when all its storage servers have it, and it frees its queue in
// order. So one stopped server makes the logs of its region keep all their input, until it returns
// or its data has been copied elsewhere. If a whole region stops, the remaining logs do so for it.
// The first disk that reaches the ratekeeper's reserve stops all commits. The copying needs commits
// too, so the database may not recover from that by itself.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "fdb/simulation/database/replication.hpp"

namespace ballast::fdb {

/// An ordinary reboot of a node can take this many seconds.
inline constexpr std::int64_t kLeastLogSeconds = 600;
/// The maintenance window of a drain, if the logs allow it.
inline constexpr std::int64_t kMaintenanceSeconds = 3600;

/// A disk whose logs keep their input. Sizes are in bytes.
struct LogDisk {
  std::string group;
  double total = 0;
  double free = 0;
  double usable = 0;  ///< the part of `free` that can fill before commits stop
  double rate = 0;    ///< per second; positive

  [[nodiscard]] std::int64_t seconds() const;
  /// The share in use after so many seconds, or when commits stop.
  [[nodiscard]] double share_after(std::int64_t time) const;
  /// "at 50 MiB/s, the disk of log-1 fills in 40 min, which stops all commits"
  [[nodiscard]] std::string text() const;
};

/// The disk that fills first at the write rate of the snapshot, if the workers that are down stay
/// down. Nothing if no log keeps its input, or the status shows no writes.
std::optional<LogDisk> first_full_log(const World& world, const Workers& workers);

/// The same if any storage server stopped now.
std::optional<LogDisk> first_full_log_after_failure(const World& world);

/// The forecast needs a write rate, and the size of each disk that has or may get a log.
bool shows_writes(const World& world, const Workers& workers);
bool shows_log_sizes(const Workers& workers);

}  // namespace ballast::fdb
