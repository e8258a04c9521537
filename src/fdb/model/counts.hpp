// SPDX-License-Identifier: BSD-2-Clause
// What follows from a spec: process counts and the database's configuration.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "fdb/model/spec.hpp"
#include "fdb/model/version.hpp"

namespace ballast::fdb {

// How many pods of each class the operator wants.

/// The role counts apart from `storage`, by their keys and in the order of a status document.
inline constexpr auto kRoleCounts =
    std::to_array<std::pair<std::string_view, int DatabaseConfiguration::*>>(
        {{"logs", &DatabaseConfiguration::logs},
         {"proxies", &DatabaseConfiguration::proxies},
         {"commit_proxies", &DatabaseConfiguration::commit_proxies},
         {"grv_proxies", &DatabaseConfiguration::grv_proxies},
         {"resolvers", &DatabaseConfiguration::resolvers},
         {"log_routers", &DatabaseConfiguration::log_routers},
         {"remote_logs", &DatabaseConfiguration::remote_logs}});

/// The wanted configuration with all role counts filled in, `storage` zeroed, aliases of engines
/// resolved, data centers and regions sorted.
DatabaseConfiguration normalised_configuration(const ClusterSpec& spec);
/// The same order and aliases for a configuration that the database reports; knobs that `wanted`
/// does not set are dropped.
DatabaseConfiguration comparable_configuration(const DatabaseConfiguration& live,
                                               const DatabaseConfiguration& wanted);

/// The database's storage_migration_type once `next` is asked of one with `live`: "disabled" where
/// neither sets it, "gradual" or "aggressive".
std::string migration_type(const DatabaseConfiguration& live, const DatabaseConfiguration& next);

/// Replicas of each key, in all regions together.
int total_replicas(const DatabaseConfiguration& configuration);
/// Of all regions, sorted.
std::set<std::string> data_center_ids(const DatabaseConfiguration& configuration);

/// Pods per class; -1 (none) is returned as it stands.
PerClass<int> process_counts(const ClusterSpec& spec);
/// As process_counts, negative ones as 0.
PerClass<int> wanted_pods(const ClusterSpec& spec);

/// Each setting by its name in a specification, as text.
std::map<std::string, std::string> configuration_fields(const DatabaseConfiguration& configuration);

/// `<mode> <engine> usable_regions=U logs=.. ...`: what the configure command gets. `is_new` puts
/// "new" before it.
std::string configure_text(const DatabaseConfiguration& configuration, bool is_new);

// In which stages the regions of a database change.

/// The configuration that the operator asks for next on the way from `live` to `wanted`, both
/// normalised. A stage starts from the live configuration; what is not about regions comes with the
/// last one. The same as `wanted` once the regions are as wanted.
DatabaseConfiguration next_configuration(const DatabaseConfiguration& live,
                                         const DatabaseConfiguration& wanted);

// What differs between FoundationDB releases, and how a release reports its configuration.

/// How the database decides whether an exclusion leaves enough free space.
enum class SpaceRule : std::uint8_t {
  FullestDisk,     ///< the fullest remaining disk, scaled by the loss of servers
  Totals,          ///< used bytes compared with the capacity that remains
  TotalsReusable,  ///< the same, but space that the storage engine can reuse counts as free
};

/// The behavior of all versions from `since` up to the next row of the table.
struct Release {
  Version since;
  bool splits_proxies = false;      ///< has commit and GRV proxies
  bool has_migration_type = false;  ///< an engine change needs storage_migration_type
  bool reports_recovery_age = false;
  bool excludes_by_locality = false;
  bool forgets_dead_testers = false;  ///< if not, the operator restarts the cluster controller
  SpaceRule space_rule = SpaceRule::FullestDisk;
  // The names under which `status json` reports these storage engines.
  std::string_view redwood;
  std::string_view rocksdb;
  std::string_view memory;
  std::string_view radix_tree;
};

const Release& release_of(const Version& version);

/// The name that a database of this version reports for the engine.
std::string reported_engine(std::string_view engine, const Version& version);

/// Whether two names, possibly from different releases, mean the same storage engine.
bool is_same_engine(std::string_view a, std::string_view b);

/// Fills in all three proxy counts. The database splits `proxies` into commit and GRV proxies, and
/// reports `proxies` as their sum.
DatabaseConfiguration with_all_proxies(DatabaseConfiguration configuration);

/// The configuration as `status json` of this version prints it.
DatabaseConfiguration as_reported(DatabaseConfiguration configuration, const Version& version);

}  // namespace ballast::fdb
