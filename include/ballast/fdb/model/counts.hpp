// SPDX-License-Identifier: BSD-2-Clause
// How many pods of each class the operator wants.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "ballast/fdb/model/spec.hpp"

namespace ballast::fdb {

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

}  // namespace ballast::fdb
