// SPDX-License-Identifier: BSD-2-Clause
// This directory models FoundationDB itself: its replicas, logs, disk space and data movement. This
// header has the one assessment of a state, which health reports, plans and drains all use.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "fdb/simulation/database/distributor.hpp"

namespace ballast::fdb {

/// It depends only on the state, and not on the step that led there.
struct Assessment {
  std::string outage;   ///< a reported failure, or full disks; empty if there is none
  std::string missing;  ///< which replicas, logs or coordinators are missing; empty if none are
  std::string lack;  ///< the same, or another reason for which the status reports a low tolerance
  bool commits = true;  ///< apart from the pause of a recovery
  bool is_readable = true;
  /// The processes of the transaction system that lose their roles, which causes a recovery.
  std::ptrdiff_t displaced = 0;
  /// How many more zones may fail, whichever they are. Negative if too many are down already.
  int zone_failures = 0;
  std::vector<std::string> down;  ///< the groups that are down with data or a log
  int down_zones = 0;
  std::optional<double> fullest;       ///< the share in use of the fullest store with replicas
  std::vector<std::string> full_logs;  ///< the groups that have or may get a log, and no space
  /// The groups that report I/O errors, if the database could not do without them.
  std::vector<std::string> failing_disks;
  Forecast forecast;
  double fullest_log = 0;  ///< the share in use of the fullest disk with a log
  bool is_small = false;   ///< `lack` comes from too few zones or coordinators, not from a failure

  [[nodiscard]] std::optional<double> fullest_disk() const {
    return fullest ? std::optional(std::max(*fullest, fullest_log)) : std::nullopt;
  }
};

/// `workers` are those of the world, of which the caller may have stopped some.
Assessment assess(const World& world, const Workers& workers);

/// Whether the status has read and committed. For the snapshot, that outranks the assessment, which
/// assumes the worst teams and the default limits of space.
bool is_seen_working(const Database& db);

/// Appends the present state to World::states, unless it is the same as the last one.
AssessedState& record_state(World& world);

/// A recovery takes seconds, and so does the start of the data distributor after it. If either
/// takes far longer, it waits for something.
inline bool has_just_recovered(const Cluster& snapshot) {
  constexpr Time kStuck = 600;
  return snapshot.database.recovered_at && snapshot.now - *snapshot.database.recovered_at <= kStuck;
}

/// "the recovery state is X, which waits for Y"; empty if no recovery is under way.
std::string unfinished_recovery(const Database& db);

/// Records that `reconciler` waits for the end of a recovery. Returns false, and records nothing,
/// unless one is under way and has all that it needs to finish.
bool wait_for_recovery(World& world, Reconciler reconciler, std::vector<std::string> targets);

inline constexpr std::string_view kRecoveryGate = "recovery-state";

}  // namespace ballast::fdb
