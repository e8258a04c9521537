// SPDX-License-Identifier: BSD-2-Clause
// What follows from a spec: process counts and the database's configuration.
#include "fdb/model/counts.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include "core/find.hpp"
#include "fdb/model/spec.hpp"

namespace ballast::fdb {
namespace {

std::string engine_name(const std::string& engine) {
  if (engine.empty() || engine == "ssd") return "ssd-2";
  return engine == "memory" ? "memory-2" : engine;
}

void sort_regions(std::vector<Region>& regions) {
  for (Region& region : regions) {
    std::ranges::sort(region.data_centers, {}, [](const DataCenter& dc) {
      return std::tuple(dc.is_satellite, -std::int64_t{dc.priority}, dc.id);
    });
  }
  std::ranges::sort(regions, {}, [](const Region& region) {
    return std::pair(-std::int64_t{main_priority(region)}, main_id(region));
  });
}

/// Defaults of the role counts, `storage` included.
DatabaseConfiguration with_roles(const ClusterSpec& spec) {
  DatabaseConfiguration c = spec.database;
  const Redundancy redundancy = spec.redundancy();
  if (c.redundancy_mode.empty()) c.redundancy_mode = "double";
  c.storage_engine = engine_name(c.storage_engine);
  if (c.usable_regions < 1) c.usable_regions = 1;
  if (c.storage == 0) c.storage = 2 * redundancy.fault_tolerance + 1;
  if (c.logs == 0) c.logs = redundancy.default_logs;
  if (c.resolvers == 0) c.resolvers = 1;
  if (c.grv_proxies > 0 || c.commit_proxies > 0) {
    c.proxies = 0;
    if (c.grv_proxies == 0) c.grv_proxies = 1;
    if (c.commit_proxies == 0) c.commit_proxies = 2;
  } else {
    c.grv_proxies = 0;
    c.commit_proxies = 0;
    if (c.proxies == 0) c.proxies = 3;
  }
  const int remote = c.usable_regions > 1 ? c.logs : -1;
  if (c.remote_logs == 0) c.remote_logs = remote;
  if (c.log_routers == 0) c.log_routers = remote;
  return c;
}

struct Placement {
  bool is_main = false;
  bool is_satellite = false;
  int satellite_logs = 0;
};

Placement placement_of(const ClusterSpec& spec) {
  Placement placement;
  for (const Region& region : spec.database.regions) {
    for (const DataCenter& dc : region.data_centers) {
      if (dc.id != spec.data_center) continue;
      if (dc.is_satellite) {
        placement.is_satellite = true;
        placement.satellite_logs = std::max(placement.satellite_logs, region.satellite_logs);
      } else {
        placement.is_main = true;
      }
    }
  }
  return placement;
}

/// The share of this Kubernetes cluster where zones are whole clusters.
int scale(const ClusterSpec& spec, int count, bool add_tolerance) {
  const FaultDomain& domain = spec.fault_domain;
  if (domain.zone_index < 0 || count <= 0) return -1;
  const Redundancy redundancy = spec.redundancy();
  if (add_tolerance) count += redundancy.fault_tolerance;
  if (domain.key != "foundationdb.org/kubernetes-cluster") return count;
  const int zones = std::max(
      1, domain.zone_count.value_or(redundancy.minimum_domains + redundancy.fault_tolerance));
  return count / zones + (domain.zone_index < count % zones ? 1 : 0);
}

int stateless_roles(const ClusterSpec& spec, const DatabaseConfiguration& roles) {
  const auto unless = [&](ProcessClass c, int count) {
    return spec.counts[index(c)] > 0 ? 0 : std::max(0, count);
  };
  int sum = unless(ProcessClass::Master, 1) + unless(ProcessClass::ClusterController, 1) +
            unless(ProcessClass::Resolution, roles.resolvers) +
            unless(ProcessClass::Ratekeeper, 1) + unless(ProcessClass::DataDistributor, 1);
  if (roles.grv_proxies > 0) {
    sum += unless(ProcessClass::GrvProxy, roles.grv_proxies) +
           unless(ProcessClass::CommitProxy, roles.commit_proxies);
  } else {
    sum += unless(ProcessClass::Proxy, roles.proxies);
  }
  return sum;
}

std::string data_center_json(const DataCenter& dc) {
  std::string text = "{\"id\":" + go_string(dc.id);
  if (dc.priority != 0) text += ",\"priority\":" + std::to_string(dc.priority);
  return text + (dc.is_satellite ? ",\"satellite\":1}" : "}");
}

std::string region_json(const Region& region) {
  std::string text =
      "{\"datacenters\":[" + joined(region.data_centers, ",", data_center_json) + "]";
  if (region.satellite_logs > 0)
    text += ",\"satellite_logs\":" + std::to_string(region.satellite_logs);
  if (!region.satellite_redundancy_mode.empty())
    text += ",\"satellite_redundancy_mode\":" + go_string(region.satellite_redundancy_mode);
  return text + "}";
}

}  // namespace

DatabaseConfiguration normalised_configuration(const ClusterSpec& spec) {
  DatabaseConfiguration configuration = with_roles(spec);
  configuration.storage = 0;
  sort_regions(configuration.regions);
  return configuration;
}

DatabaseConfiguration comparable_configuration(const DatabaseConfiguration& live,
                                               const DatabaseConfiguration& wanted) {
  DatabaseConfiguration configuration = with_all_proxies(live);
  configuration.storage = 0;
  configuration.storage_engine = is_same_engine(live.storage_engine, wanted.storage_engine)
                                     ? wanted.storage_engine
                                     : engine_name(live.storage_engine);
  // A key that the database leaves out counts as equal to the wish.
  const auto fill = [](int& value, int other) {
    if (value == 0) value = other;
  };
  fill(configuration.logs, wanted.logs);
  fill(configuration.resolvers, wanted.resolvers);
  // Without a further region there are none of these, and the database does not tell them.
  fill(configuration.log_routers, -1);
  fill(configuration.remote_logs, -1);
  if (configuration.proxies == 0 && configuration.grv_proxies == 0 &&
      configuration.commit_proxies == 0) {
    configuration.proxies = wanted.proxies;
    configuration.grv_proxies = wanted.grv_proxies;
    configuration.commit_proxies = wanted.commit_proxies;
  }
  // The database reports all three counts. The operator compares only those that the spec uses.
  if (wanted.grv_proxies > 0 || wanted.commit_proxies > 0) {
    configuration.proxies = 0;
  } else {
    configuration.grv_proxies = configuration.commit_proxies = 0;
  }
  sort_regions(configuration.regions);
  std::erase_if(configuration.knobs,
                [&](const auto& knob) { return !wanted.knobs.contains(knob.first); });
  // A setting that neither the status nor the current spec names has the database's default.
  constexpr auto kDefaults = std::to_array<std::pair<const char*, const char*>>(
      {{"log_spill", "2"},
       {"storage_migration_type", "disabled"},
       {"perpetual_storage_wiggle", "0"},
       {"perpetual_storage_wiggle_locality", "0"},
       {"perpetual_storage_wiggle_engine", "none"}});
  for (const auto& [key, value] : kDefaults) {
    if (wanted.knobs.contains(key)) configuration.knobs.try_emplace(key, value);
  }
  return configuration;
}

std::string migration_type(const DatabaseConfiguration& live, const DatabaseConfiguration& next) {
  const std::string key = "storage_migration_type";
  return lookup(next.knobs, key, lookup(live.knobs, key, "disabled"));
}

int total_replicas(const DatabaseConfiguration& configuration) {
  return redundancy_of(configuration.redundancy_mode).replicas *
         std::max(1, configuration.usable_regions);
}

std::set<std::string> data_center_ids(const DatabaseConfiguration& configuration) {
  std::set<std::string> ids;
  for (const Region& region : configuration.regions) {
    for (const DataCenter& dc : region.data_centers) ids.insert(dc.id);
  }
  return ids;
}

PerClass<int> process_counts(const ClusterSpec& spec) {
  PerClass<int> counts = spec.counts;
  const DatabaseConfiguration roles = with_roles(spec);
  const Placement placement = placement_of(spec);
  int& log = counts[index(ProcessClass::Log)];
  if (placement.is_satellite && !placement.is_main) {
    if (log == 0) log = 1 + placement.satellite_logs;
    return counts;
  }
  int& storage = counts[index(ProcessClass::Storage)];
  int& stateless = counts[index(ProcessClass::Stateless)];
  if (storage == 0) storage = scale(spec, roles.storage, false);
  if (log == 0) {
    const int main_logs = std::max(0, roles.logs) + placement.satellite_logs;
    log = scale(spec, std::max(main_logs, std::max(0, roles.remote_logs)), true);
  }
  if (stateless == 0) {
    stateless = scale(spec, std::max(stateless_roles(spec, roles), roles.log_routers), true);
  }
  return counts;
}

PerClass<int> wanted_pods(const ClusterSpec& spec) {
  PerClass<int> counts = process_counts(spec);
  for (int& count : counts) count = std::max(0, count);
  return counts;
}

std::map<std::string, std::string> configuration_fields(const DatabaseConfiguration& c) {
  std::map<std::string, std::string> fields(c.knobs.begin(), c.knobs.end());
  fields["redundancy_mode"] = c.redundancy_mode;
  fields["storage_engine"] = c.storage_engine;
  if (!c.regions.empty()) fields["regions"] = "[" + joined(c.regions, ",", region_json) + "]";
  if (c.usable_regions != 0) fields["usable_regions"] = std::to_string(c.usable_regions);
  for (const auto& [key, count] : kRoleCounts) {
    if (c.*count != 0) fields[std::string(key)] = std::to_string(c.*count);
  }
  return fields;
}

std::string configure_text(const DatabaseConfiguration& c, bool is_new) {
  std::string text = is_new ? "new " : "";
  text += c.redundancy_mode + " " + c.storage_engine;
  text += fmt::format(" usable_regions={} logs={} resolvers={} log_routers={} remote_logs={}",
                      c.usable_regions, c.logs, c.resolvers, c.log_routers, c.remote_logs);
  if (c.grv_proxies > 0 || c.commit_proxies > 0) {
    text += fmt::format(" commit_proxies={} grv_proxies={}", c.commit_proxies, c.grv_proxies);
  } else {
    text += fmt::format(" proxies={}", c.proxies);
  }
  for (const auto& [key, value] : c.knobs) {
    if (key == "log_spill" || key == "log_version") text += " " + key + ":=" + value;
  }
  text += " regions=[" + joined(c.regions, ",", region_json) + "]";
  for (const auto& [key, value] : c.knobs) {
    if (key != "log_spill" && key != "log_version") text += " " + key + "=" + value;
  }
  return text;
}

namespace {

using Priorities = std::map<std::string, int>;  ///< of main data centers

void set_priority(Region& region, int priority) {
  if (DataCenter* dc = main_of(region)) dc->priority = priority;
}

Priorities priorities_of(const std::vector<Region>& regions) {
  Priorities priorities;
  for (const Region& region : regions) {
    if (main_of(region) != nullptr) priorities[main_id(region)] = main_priority(region);
  }
  return priorities;
}

/// The wanted region of that main data center; the bare data center where none is wanted.
Region wanted_region(const std::vector<Region>& wanted, const std::string& id, int priority) {
  const auto found = std::ranges::find(wanted, id, &main_id);
  Region region{{{id, 0, false}}, 0, ""};
  if (found != wanted.end()) region = *found;
  set_priority(region, priority);
  return region;
}

/// The one with the highest priority; of equal ones the first by name.
Priorities::const_iterator highest(const Priorities& priorities) {
  return std::max_element(priorities.begin(), priorities.end(),
                          [](const auto& a, const auto& b) { return a.second < b.second; });
}

class Stage {
 public:
  Stage(const DatabaseConfiguration& live, const DatabaseConfiguration& wanted)
      : live_(live),
        wanted_(wanted),
        next_(live),
        current_(priorities_of(live.regions)),
        final_(priorities_of(wanted.regions)) {}

  DatabaseConfiguration run() {
    take_satellites();
    if (add_regions() || retire_region() || change_priorities()) return std::move(next_);
    if (live_.usable_regions != wanted_.usable_regions) {
      next_.usable_regions = wanted_.usable_regions;
    } else {
      next_.regions = wanted_.regions;
    }
    return std::move(next_);
  }

 private:
  /// Every stage brings the wanted satellites of the regions that are there.
  void take_satellites() {
    for (Region& region : next_.regions) {
      if (main_of(region) != nullptr)
        region = wanted_region(wanted_.regions, main_id(region), main_priority(region));
    }
  }

  /// New regions come all at once, up to two, and without a say unless they are the first.
  bool add_regions() {
    bool has_added = false;
    while (next_.regions.size() < 2) {
      Priorities missing = final_;
      for (const Region& region : next_.regions) missing.erase(main_id(region));
      if (missing.empty()) break;
      const int priority = next_.regions.empty() ? 1 : -1;
      next_.regions.push_back(wanted_region(wanted_.regions, highest(missing)->first, priority));
      has_added = true;
    }
    return has_added;
  }

  /// A region that is not wanted first loses its say, then its data, then its place.
  bool retire_region() {
    if (live_.regions.size() < 2 || wanted_.regions.empty()) return false;
    std::string active;
    for (const Region& region : live_.regions) {
      const std::string id = main_id(region);
      if (final_.contains(id)) continue;
      if (main_priority(region) < 0) {
        remove(id);
        return true;
      }
      const bool is_only_copy = main_priority(region) > 0 && live_.usable_regions < 2;
      if (active.empty() && !is_only_copy) active = id;
    }
    if (active.empty()) return false;
    bool has_other_primary = false;
    for (Region& region : next_.regions) {
      if (main_id(region) == active) set_priority(region, -1);
      has_other_primary = has_other_primary || main_priority(region) > 0;
    }
    for (Region& region : next_.regions) {
      if (!has_other_primary && main_id(region) != active) set_priority(region, 1);
    }
    return true;
  }

  void remove(const std::string& id) {
    const int left = static_cast<int>(next_.regions.size()) - 1;
    if (next_.usable_regions != left) {
      next_.usable_regions = left;
    } else {
      std::erase_if(next_.regions, [&](const Region& region) { return main_id(region) == id; });
    }
  }

  /// Priorities change only while all regions hold the data; somebody always stays primary.
  bool change_priorities() {
    Priorities next = final_;
    for (const auto& [id, priority] : current_) next.try_emplace(id, -1);
    Priorities current = current_;
    for (const auto& [id, priority] : next) current.try_emplace(id, -1);
    if (current.empty()) return false;
    if (highest(next)->second < 0) {
      const auto& [id, priority] = *highest(current);
      next[id] = priority;
    }
    if (current == next) return false;
    const int regions = static_cast<int>(live_.regions.size());
    if (live_.usable_regions != regions) {
      next_.usable_regions = regions;
      return true;
    }
    for (Region& region : next_.regions) set_priority(region, next[main_id(region)]);
    return true;
  }

  const DatabaseConfiguration& live_;
  const DatabaseConfiguration& wanted_;
  DatabaseConfiguration next_;
  Priorities current_;
  Priorities final_;
};

}  // namespace

DatabaseConfiguration next_configuration(const DatabaseConfiguration& live,
                                         const DatabaseConfiguration& wanted) {
  return live.regions == wanted.regions ? wanted : Stage(live, wanted).run();
}

namespace {

// The facts come from DatabaseConfiguration::toJSON, configForToken and checkExclusion at the
// release tags. The recovery age, locality and tester columns are what the operator assumes.
// clang-format off
constexpr auto kReleases = std::to_array<Release>({
    // since     split  migr.  age    local. tester space rule                 Redwood                       RocksDB                     memory      radix tree
    {{0, 0, 0},  false, false, false, false, false, SpaceRule::FullestDisk,    "ssd-redwood-experimental",   "ssd-rocksdb-experimental", "memory-2", "memory-radixtree-beta"},
    {{7, 0, 0},  true,  true,  false, false, false, SpaceRule::FullestDisk,    "ssd-redwood-experimental",   "ssd-rocksdb-experimental", "memory-2", "memory-radixtree-beta"},
    {{7, 1, 0},  true,  true,  false, false, false, SpaceRule::FullestDisk,    "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 22}, true,  true,  true,  false, false, SpaceRule::FullestDisk,    "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 24}, true,  true,  true,  false, false, SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 42}, true,  true,  true,  true,  false, SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 1, 55}, true,  true,  true,  true,  true,  SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 2, 0},  true,  true,  true,  false, true,  SpaceRule::Totals,         "ssd-redwood-1-experimental", "ssd-rocksdb-v1",           "memory-2", "memory-radixtree-beta"},
    {{7, 3, 0},  true,  true,  true,  false, false, SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree-beta"},
    {{7, 3, 26}, true,  true,  true,  true,  false, SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree-beta"},
    {{7, 3, 35}, true,  true,  true,  true,  true,  SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree-beta"},
    {{7, 4, 0},  true,  true,  true,  true,  true,  SpaceRule::TotalsReusable, "ssd-redwood-1",              "ssd-rocksdb-v1",           "memory",   "memory-radixtree"},
});
// clang-format on

}  // namespace

const Release& release_of(const Version& version) {
  const auto* const next = std::ranges::upper_bound(kReleases, version, {}, &Release::since);
  return next == kReleases.begin() ? *next : *std::prev(next);
}

std::string reported_engine(std::string_view engine, const Version& version) {
  if (engine.empty() || engine == "ssd") return "ssd-2";
  for (const auto column :
       {&Release::redwood, &Release::rocksdb, &Release::memory, &Release::radix_tree}) {
    if (contains(kReleases, engine, column)) return std::string(release_of(version).*column);
  }
  return std::string(engine);
}

bool is_same_engine(std::string_view a, std::string_view b) {
  const Version& newest = kReleases.back().since;
  return reported_engine(a, newest) == reported_engine(b, newest);
}

DatabaseConfiguration with_all_proxies(DatabaseConfiguration configuration) {
  constexpr int kProxiesPerGrv = 4;
  constexpr int kMostGrv = 4;
  if (configuration.commit_proxies > 0 && configuration.grv_proxies > 0) {
    configuration.proxies = configuration.commit_proxies + configuration.grv_proxies;
  } else if (configuration.proxies > 1) {
    configuration.grv_proxies = std::clamp(configuration.proxies / kProxiesPerGrv, 1, kMostGrv);
    configuration.commit_proxies = configuration.proxies - configuration.grv_proxies;
  }
  return configuration;
}

DatabaseConfiguration as_reported(DatabaseConfiguration configuration, const Version& version) {
  configuration.storage_engine = reported_engine(configuration.storage_engine, version);
  if (release_of(version).splits_proxies) return with_all_proxies(std::move(configuration));
  return configuration;
}

}  // namespace ballast::fdb
