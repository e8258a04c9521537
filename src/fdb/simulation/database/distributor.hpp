// SPDX-License-Identifier: BSD-2-Clause
// What the data distributor does by itself, and where that leaves the data. The rules are those of
// DDTeamCollection in FoundationDB's source.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "fdb/simulation/database/space.hpp"

namespace ballast::fdb {

/// Why data moves. Of several causes, the last one in this list is reported.
enum class Movement : std::uint8_t {
  None,
  Rebalancing,
  Healing,
  Replication,  ///< the configuration asks for more replicas, or for other places
  Conversion,   ///< to another engine, or to another storage_memory
  Exclusion,
  Wiggle,
};

/// Where the data goes if nobody intervenes.
struct Forecast {
  Movement movement = Movement::None;
  std::optional<StorageFit> settled;  ///< once all replicas are in place
  std::optional<StorageFit> peak;     ///< the tightest fit on the way, or during the wiggle
  std::string unknown;                ///< which size or place is not known
  std::string shortage;               ///< why no team can take the data
  std::string log_pods;               ///< "the log pods of az1", if they get replicas
  bool is_stopped = false;            ///< data must move, but data distribution is turned off
  bool is_closed = false;             ///< every team has a server that is too full to receive data

  [[nodiscard]] bool uses_log_pods() const { return !log_pods.empty(); }
  [[nodiscard]] double fullest() const { return peak ? peak->fullest : 0; }
};

inline constexpr const char* kClosedText =
    "every team has a storage server that is over 94 % full, so none receives data";

/// A worker that is down keeps its data only if it is expected back. Maintenance mode does not
/// change that, because it ends by itself.
Forecast forecast_of(const World& world, const Workers& workers);

/// Whether the distributor moves data to storage servers that have less than the others.
bool rebalances(const Database& db);

/// Gives the storage servers of a scale-out their share. No step waits for that, so it happens
/// after the last one.
void finish_rebalancing(World& world);

/// Whether the change of the configuration puts the replicas into three data halls.
bool enters_data_halls(const DatabaseConfiguration& from, const DatabaseConfiguration& to);

/// The share of all replicas that is copied by such a change, from teams of `team_size` servers.
/// Nothing if the data hall of a storage server is not known.
std::optional<double> share_copied_into_halls(const World& world, int team_size);

/// Whether the replicas of a failed storage server are copied to the others.
bool reacts_to_failures(const Database& db);

/// Finds the groups that are down and may still hold replicas, in a world that no step has changed.
void find_stranded_data(World& world);

/// Whether the distributor reacts to the failures, and has the zones and the space to finish.
bool can_heal(const World& world);

/// The gate of the wait after which all replicas exist again.
inline constexpr std::string_view kHealingGate = "healing";

inline bool is_healing_wait(const TraceStep& step) {
  return step.action == Action::Wait && step.gate == kHealingGate;
}

/// Records that `reconciler` waits for the replicas. Returns false, and records nothing, unless the
/// status shows that the database is healing and has the zones and the space to finish.
bool wait_for_healing(World& world, Reconciler reconciler, std::vector<std::string> targets);

/// The engine that all storage servers get in the end, which may be that of the wiggle.
std::string final_engine(const DatabaseConfiguration& configuration);
bool has_wiggle(const DatabaseConfiguration& configuration);

/// The storage servers that report another engine than the final one.
int unconverted_servers(const DatabaseConfiguration& configuration, const Workers& workers);

/// Why the perpetual storage wiggle pauses in this world; empty if it runs or is turned off.
std::string wiggle_obstacle(const World& world);

}  // namespace ballast::fdb
