// SPDX-License-Identifier: BSD-2-Clause
// What differs between FoundationDB releases, and how a release reports its configuration.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ballast/fdb/model/spec.hpp"
#include "ballast/fdb/model/version.hpp"

namespace ballast::fdb {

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
