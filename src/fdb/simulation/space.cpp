// SPDX-License-Identifier: BSD-2-Clause
// Whether the data fits on the storage servers.
#include "fdb/simulation/space.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <unordered_map>

#include "ballast/core/collect.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/simulation/space.hpp"
#include "ballast/kube/quantity.hpp"

namespace ballast::fdb {

// Space for the data: what the replicas need, what the database checks before an exclusion, and the
// even spread afterwards.

namespace {

double real(const std::optional<std::int64_t>& bytes) {
  return static_cast<double>(bytes.value_or(0));
}

/// The conversion of a larger value would overflow.
std::string bytes_text(double bytes) {
  return size_text(static_cast<std::int64_t>(std::clamp(bytes, 0.0, 9e18)));
}

bool is_memory_engine(std::string_view engine) { return engine.starts_with("memory"); }

bool is_storage_server(const Worker& worker) {
  return worker.process != nullptr &&
         (worker.process_class == ProcessClass::Storage || worker.process->has_storage_role);
}

/// What one replica of all data takes, in bytes.
struct ReplicaSize {
  std::optional<double> on_disk;
  double reusable = 0;  ///< the part of `on_disk` that the engine can fill again
  std::optional<double> in_memory;
};

ReplicaSize size_in(const ReplicaPool& pool, const Workers& workers, const Database& db) {
  ReplicaSize sum;
  double pods = 0;
  double lost = 0;
  for (const Worker& worker : workers) {
    if (!pool.admits(worker)) continue;
    if (worker.process == nullptr) {
      lost += worker.group->addresses.empty() || worker.is_excluded ? 0 : 1;
      continue;
    }
    const Process& process = *worker.process;
    if (!process.used_bytes && process.has_storage_role) return {};
    if (!process.used_bytes) continue;
    pods += worker.owns_disk ? 1 : 0;
    sum.on_disk = sum.on_disk.value_or(0) + real(process.used_bytes);
    sum.reusable += real(process.reusable_bytes);
    if (process.store_total_bytes && process.store_free_bytes)
      sum.in_memory = sum.in_memory.value_or(0) + real(process.store_total_bytes) -
                      real(process.store_free_bytes);
  }
  // The status has no sizes of lost servers, so each counts as an average one until it is healed.
  const bool lacks_replicas = !db.data_is_healthy || !db.maintenance_zone.empty();
  const double scale =
      (1 + (lacks_replicas ? lost / std::max(1.0, pods) : 0)) / pool.policy.replicas();
  sum.reusable *= scale;
  if (sum.on_disk) *sum.on_disk *= scale;
  if (sum.in_memory) *sum.in_memory *= scale;
  return sum;
}

/// The largest size among the regions counts, because a region may still be filling.
ReplicaSize replica_size(const Cluster& snapshot) {
  const Database& db = snapshot.database;
  const DatabaseConfiguration& live = live_configuration(db, snapshot.spec);
  const Workers workers = snapshot_workers(snapshot);
  ReplicaSize size;
  for (const ReplicaPool& pool : pools_of(live, db)) {
    if (pool.kind != Replicas::Storage) continue;
    if (const ReplicaSize own = size_in(pool, workers, db); own.on_disk > size.on_disk) size = own;
  }
  if (!size.on_disk && db.total_disk_used_bytes)
    size.on_disk = real(db.total_disk_used_bytes) / total_replicas(live);
  // The free and total bytes of a store describe memory only under a memory engine.
  if (!is_memory_engine(live.storage_engine)) size.in_memory.reset();
  if (!size.in_memory && db.total_kv_bytes) size.in_memory = real(db.total_kv_bytes);
  return size;
}

/// What each storage server can hold, in bytes.
class Stores {
 public:
  explicit Stores(const World& world)
      : reports_memory_(is_memory_engine(
            live_configuration(world.snapshot->database, world.snapshot->spec).storage_engine)),
        limit_(limit_of(world.spec)),
        keeps_limit_(limit_ == limit_of(world.snapshot->spec)) {}

  /// The processes of a pod share the free space of its volume, so it counts for one of them.
  [[nodiscard]] std::optional<double> free_on_disk(const Worker& worker) const {
    const Process& process = *worker.process;
    auto free = process.disk_free_bytes;
    if (process.store_free_bytes && !reports_memory_ && (!free || process.store_free_bytes < free))
      free = process.store_free_bytes;
    if (!free) return std::nullopt;
    return worker.owns_disk ? real(free) : 0;
  }

  /// A memory engine also needs four times its contents on the disk (KeyValueStoreMemory).
  [[nodiscard]] std::optional<double> memory(const Worker& worker) const {
    const Process& process = *worker.process;
    if (reports_memory_ && process.store_total_bytes && (keeps_limit_ || worker.group == nullptr))
      return real(process.store_total_bytes);
    if (!limit_ || !process.disk_total_bytes) return limit_;
    return std::min(*limit_, real(process.disk_total_bytes) / 4);
  }

  [[nodiscard]] std::optional<double> capacity(const Worker& worker, bool in_memory) const {
    if (in_memory) return memory(worker);
    const auto free = free_on_disk(worker);
    return free ? std::optional(*free + real(worker.process->used_bytes)) : std::nullopt;
  }

  /// The capacity that the database sees before an exclusion: kvstore_used_bytes and
  /// kvstore_free_bytes, whatever the engine.
  [[nodiscard]] std::optional<double> reported(const Worker& worker) const {
    if (!reports_memory_) return capacity(worker, false);
    const Process& process = *worker.process;
    if (!process.store_free_bytes) return memory(worker);
    return real(process.used_bytes) + (worker.owns_disk ? real(process.store_free_bytes) : 0);
  }

  [[nodiscard]] bool reports_memory() const { return reports_memory_; }

 private:
  static std::optional<double> limit_of(const ClusterSpec& spec) {
    const std::string limit = spec.parameter(ProcessClass::Storage, "storage_memory", "1GiB");
    // Without the B, fdbserver's units are those of Kubernetes, apart from KB. Its default is MB.
    const auto bytes = kube::parse_quantity(limit.ends_with('B') ? limit.substr(0, limit.size() - 1)
                                                                 : limit + "M");
    return bytes ? std::optional(real(bytes->value())) : std::nullopt;
  }

  bool reports_memory_;
  std::optional<double> limit_;
  bool keeps_limit_;
};

using PlaceCapacities = std::vector<std::pair<std::string_view, double>>;

/// No place holds more than one replica, so the largest k places may take k replicas, and the
/// others must hold the rest. The data fits exactly if it does so for every k.
StorageFit fit_in(const ReplicaPool& pool, PlaceCapacities places, double replica, bool in_memory) {
  const int replicas = pool.policy.places;
  assert(pool.policy.zones == 1 && !places.empty());
  const auto largest = std::min<std::ptrdiff_t>(replicas, std::ssize(places));
  std::partial_sort(places.begin(), places.begin() + largest, places.end(),
                    [](const auto& a, const auto& b) {
                      return std::pair(b.second, a.first) < std::pair(a.second, b.first);
                    });
  StorageFit fit{replica * replicas, sum_of(places, &PlaceCapacities::value_type::second), ""};
  double rest = fit.capacity;
  std::ptrdiff_t skipped = 0;
  for (std::ptrdiff_t k = 1; k < largest; ++k) {
    rest -= places[static_cast<std::size_t>(k) - 1].second;
    const StorageFit other{replica * static_cast<double>(replicas - k), rest, ""};
    if (other.share() <= fit.share() * (1 + 1e-6)) continue;
    fit = other;
    skipped = k;
  }
  auto names = mapped(places, [](const auto& place) { return std::string(place.first); });
  const std::string_view noun = noun_of(pool.policy.level);
  fit.place = in_memory ? "the storage_memory" : "the storage disks";
  if (skipped > 0 && skipped + 1 == std::ssize(places)) {
    fit.place += fmt::format(" of {} {}", noun, names.back());
  } else if (skipped > 0) {
    names.resize(static_cast<std::size_t>(skipped));
    fit.place += fmt::format(" outside {}{} {}", noun, skipped > 1 ? "s" : "", listed(names));
  }
  if (!pool.region.empty()) fit.place += " in " + pool.region;
  return fit;
}

/// The rule of checkExclusion in FoundationDB, which adds up all servers wherever they are.
SpaceCheck check_totals(const World& world, const Workers& workers) {
  const Stores stores(world);
  const ReplicaSize size = replica_size(*world.snapshot);
  SpaceCheck check;
  double smallest = 1;
  bool is_known = size.on_disk.has_value();
  for (const Worker& worker : workers) {
    if (!is_storage_server(worker)) continue;
    ++check.processes;
    check.excluded += worker.is_excluded ? 1 : 0;
    if (worker.is_excluded) continue;
    const auto capacity = stores.reported(worker);
    is_known = is_known && capacity;
    check.room += capacity.value_or(0);
    smallest = std::min(smallest, free_share(*worker.process).value_or(1));
  }
  const int kept = check.processes - check.excluded;
  if (kept == 0) {
    check.is_refused = true;
    check.numbers = {"no storage process would be left"};
  }
  if (kept == 0 || !is_known) return check;
  const SpaceRule rule = release_of(world.status.running_version).space_rule;
  const double used = std::max(0.0, size.on_disk.value_or(0) -
                                        (rule == SpaceRule::TotalsReusable ? size.reusable : 0)) *
                      total_replicas(live_configuration(world.db, world.spec));
  check.is_checked = true;
  check.ratio_a = (1 - smallest) * check.processes / kept;
  check.utilisation = used / std::max(1.0, check.room);
  check.ratio_b = 1 - check.utilisation;
  // Every release intends this limit, and beyond it the data may not fit, so it always applies.
  check.is_refused = check.ratio_b <= 0.1;
  check.numbers = {
      fmt::format("the remaining {} would be {:.1f} % full ({} of {}; the limit is 90 %)",
                  stores.reports_memory() ? "memory stores" : "storage disks",
                  100 * check.utilisation, bytes_text(used), bytes_text(check.room))};
  if (rule == SpaceRule::FullestDisk) {
    check.is_refused = check.is_refused || check.ratio_a > 0.9;
    check.numbers.push_back(
        fmt::format("FoundationDB {} estimates that the fullest disk would be {:.1f} % full "
                    "({:.1f} % now, {} storage processes instead of {}; the limit is 90 %)",
                    to_string(world.status.running_version), 100 * check.ratio_a,
                    100 * (1 - smallest), kept, check.processes));
  }
  return check;
}

/// Takes `freed` bytes off (or gives them to) the disk that the group's processes share.
void change_free(Member& group, std::int64_t freed) {
  for (Process& process : group.processes) {
    if (process.disk_free_bytes) *process.disk_free_bytes += freed;
    if (process.store_free_bytes) *process.store_free_bytes += freed;
  }
}

void empty_group(Member& group) {
  std::int64_t freed = 0;
  for (Process& process : group.processes) {
    freed += process.used_bytes.value_or(0);
    process.stored_bytes = 0;
    process.used_bytes = 0;
    process.reusable_bytes = 0;
    process.has_role = false;
  }
  change_free(group, freed);
}

}  // namespace

std::optional<double> free_share(const Process& process) {
  std::optional<double> least;
  for (const auto& [free, total] : {std::pair(process.disk_free_bytes, process.disk_total_bytes),
                                    {process.store_free_bytes, process.store_total_bytes}}) {
    if (free && total > 0) least = std::min(least.value_or(1), real(free) / real(total));
  }
  return least;
}

std::string StorageFit::text() const {
  return fmt::format("the replicas need {:.0f} % of {} ({} of {})", 100 * share(), place,
                     bytes_text(needed), bytes_text(capacity));
}

Result<StorageFit> storage_fit(const World& world, const DatabaseConfiguration& configuration,
                               const Workers& workers) {
  const bool in_memory = is_memory_engine(final_engine(configuration));
  const ReplicaSize size = replica_size(*world.snapshot);
  const auto& bytes = in_memory ? size.in_memory : size.on_disk;
  if (!bytes) return fail("no database status gives the size of the data");
  const double replica = std::max(0.0, *bytes - (in_memory ? 0 : size.reusable));
  const Stores stores(world);
  StorageFit tightest;
  bool has_unknown_places = false;
  for (const ReplicaPool& pool : pools_of(configuration, world.db)) {
    if (pool.kind != Replicas::Storage) continue;
    std::unordered_map<std::string_view, double> places;
    for (const Worker& worker : workers) {
      if (worker.process == nullptr || worker.is_excluded || !pool.admits(worker)) continue;
      const auto capacity = stores.capacity(worker, in_memory);
      if (!capacity && in_memory) return fail("the value of storage_memory is not understood");
      if (!capacity) return fail("no database status gives the sizes of all storage disks");
      places[place_of(worker, pool.policy.level)] += *capacity;
      has_unknown_places = has_unknown_places ||
                           (pool.policy.level == Locality::Hall && is_unknown_place(worker.hall)) ||
                           (!pool.centers.empty() && is_unknown_place(worker.center));
    }
    if (places.empty()) return fail("no database status gives the sizes of all storage disks");
    StorageFit fit = fit_in(pool, {places.begin(), places.end()}, replica, in_memory);
    if (tightest.place.empty() || fit.share() > tightest.share()) tightest = std::move(fit);
  }
  tightest.has_unknown_places = has_unknown_places;
  return tightest;
}

bool has_wiggle(const DatabaseConfiguration& configuration) {
  return lookup(configuration.knobs, "perpetual_storage_wiggle", "0") != "0";
}

std::string final_engine(const DatabaseConfiguration& configuration) {
  // With gradual migration, every new storage server gets the wiggle's engine, and the wiggle
  // replaces all others (initializeStorage in DDTeamCollection).
  const std::string engine = lookup(configuration.knobs, "perpetual_storage_wiggle_engine", "none");
  const bool migrates = engine != "none" && !engine.empty() && has_wiggle(configuration) &&
                        migration_type(configuration, configuration) == "gradual";
  return migrates ? engine : configuration.storage_engine;
}

int unconverted_servers(const DatabaseConfiguration& configuration, const Workers& workers) {
  const std::string engine = final_engine(configuration);
  return static_cast<int>(std::ranges::count_if(workers, [&](const Worker& worker) {
    return is_storage_server(worker) && !worker.is_excluded && !worker.process->engine.empty() &&
           !is_same_engine(worker.process->engine, engine);
  }));
}

// The rules are those of perpetualStorageWiggleRest in DDTeamCollection.
std::string wiggle_obstacle(const World& world) {
  constexpr double kWiggleFree = 0.3;
  const DatabaseConfiguration& configuration = live_configuration(world.db, world.spec);
  const bool knows_all =
      (world.db.is_given && world.db.lists_processes) || !world.spec.shares_database();
  if (!has_wiggle(configuration) || !knows_all) return {};
  const Workers workers = workers_of(world);
  for (const ReplicaPool& pool : pools_of(configuration, world.db)) {
    const auto servers = std::ranges::count_if(workers, [&](const Worker& worker) {
      return is_storage_server(worker) && !worker.is_excluded && pool.admits(worker);
    });
    if (pool.kind == Replicas::Storage && servers <= pool.policy.replicas()) {
      return fmt::format("it needs more storage servers than the {} replicas, but there are {}",
                         pool.policy.replicas(), servers);
    }
  }
  if (world.status.running_version < Version{7, 3, 60}) return {};
  const auto fit = storage_fit(world, configuration, workers);
  if (!fit || 1 - fit->share() >= kWiggleFree) return {};
  return "it needs 30 % of free space on every storage server, but " + fit->text();
}

SpaceCheck check_space(const World& world, const std::vector<const Member*>& leaving) {
  const auto holds_data = [](const Member* group) {
    return group->process_class == ProcessClass::Storage ||
           std::ranges::any_of(group->processes, &Process::has_storage_role);
  };
  const auto runs = [&](const Member* group) {
    return holds_data(group) && !group->processes.empty();
  };
  if (std::ranges::none_of(leaving, holds_data)) return {};
  const Workers workers = with_exclusions(workers_of(world), leaving);
  SpaceCheck check = check_totals(world, workers);
  // The database skips its check if no running storage server is excluded.
  check.is_refused = check.is_refused && std::ranges::any_of(leaving, runs);
  const auto fit = storage_fit(world, live_configuration(world.db, world.spec), workers);
  if (check.is_refused || !check.is_checked || !fit ||
      fit->share() <= check.utilisation * (1 + 1e-6))
    return check;
  check.utilisation = fit->share();
  check.ratio_b = 1 - fit->share();
  check.room = fit->capacity;
  check.numbers.insert(check.numbers.begin(), fit->text());
  return check;
}

std::vector<std::string> nearly_full_groups(const Cluster& cluster) {
  const auto is_full = [](const ProcessGroup& group) {
    return std::ranges::any_of(group.processes, [](const Process& process) {
      return free_share(process).value_or(1) < 0.1;
    });
  };
  return filtered(cluster.groups, is_full, &ProcessGroup::id);
}

void spread_data(World& world) {
  std::int64_t stored = 0;
  std::int64_t used = 0;
  std::int64_t count = 0;
  bool is_known = true;
  for (const Worker& worker : workers_of(world)) {
    // Other objects take a share only if they are in the same data center and data hall.
    const bool takes_share = worker.group != nullptr || (worker.center == world.spec.data_center &&
                                                         worker.hall == world.spec.data_hall);
    if (worker.process == nullptr || worker.process_class != ProcessClass::Storage || !takes_share)
      continue;
    is_known = is_known && worker.process->stored_bytes.has_value();
    stored += worker.process->stored_bytes.value_or(0);
    used += worker.process->used_bytes.value_or(0);
    count += worker.process->is_excluded ? 0 : 1;
  }
  if (count == 0 || !is_known) return;
  std::int64_t position = 0;
  for (Member& group : world.groups) {
    if (group.process_class != ProcessClass::Storage || group.processes.empty()) continue;
    if (group.processes.front().is_excluded) {
      empty_group(group);
      continue;
    }
    std::int64_t grown = 0;
    for (Process& process : group.processes) {
      // The first ones take what does not divide evenly.
      process.stored_bytes = stored / count + (position < stored % count ? 1 : 0);
      const std::int64_t share = used / count + (position < used % count ? 1 : 0);
      grown += share - process.used_bytes.value_or(0);
      process.used_bytes = share;
      process.has_storage_role = true;
      process.has_role = true;
      ++position;
    }
    change_free(group, -grown);
  }
}

// Sizes that the database does not tell per server.

namespace {

bool is_storage(const ProcessGroup& group) {
  return group.process_class == ProcessClass::Storage && !group.processes.empty();
}

/// Gives every storage server without the figure its even share of `total`.
bool share_out(std::vector<Member>& groups, const std::optional<std::int64_t>& total,
               std::optional<std::int64_t> Process::*figure) {
  if (!total || *total < 0) return false;
  const std::int64_t servers = sum_of(groups, [](const Member& group) {
    return is_storage(group) ? std::ssize(group.processes) : 0;
  });
  bool lacks_any = false;
  for (Member& group : groups) {
    for (Process& process : group.processes) {
      if (!is_storage(group) || process.*figure) continue;
      process.*figure = *total / servers;
      lacks_any = true;
    }
  }
  return lacks_any;
}

}  // namespace

bool estimate_sizes(World& world) {
  const Database& db = world.db;
  if (!db.is_given) return false;
  std::optional<std::int64_t> stored;
  if (db.total_kv_bytes && db.configuration)
    stored = *db.total_kv_bytes * total_replicas(*db.configuration);
  const bool has_shared_stored = share_out(world.groups, stored, &Process::stored_bytes);
  const bool has_shared_used =
      share_out(world.groups, db.total_disk_used_bytes, &Process::used_bytes);
  return has_shared_stored || has_shared_used;
}

PerClass<ClassSizes> class_sizes(const std::vector<Member>& groups) {
  PerClass<ClassSizes> sizes{};
  for (const Member& group : groups) {
    ClassSizes& own = sizes[index(group.process_class)];
    own.has_stored = own.has_stored || group.stored_bytes().has_value();
    if (own.disk_per_request || group.processes.empty() || !group.volume ||
        group.volume->request_bytes <= 0)
      continue;
    if (const auto total = group.processes.front().disk_total_bytes) {
      own.disk_per_request =
          static_cast<double>(*total) / static_cast<double>(group.volume->request_bytes);
    }
  }
  return sizes;
}

std::optional<std::int64_t> most_bytes(const ProcessGroup& group) {
  if (!group.volume || group.volume->request_bytes <= 0) return std::nullopt;
  return group.volume->request_bytes;
}

}  // namespace ballast::fdb
