// SPDX-License-Identifier: BSD-2-Clause
// Whether the data fits on the storage servers.
#include "fdb/simulation/database/space.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>
#include <unordered_map>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/database/distributor.hpp"
#include "kube/quantity.hpp"

namespace ballast::fdb {

namespace {

double real(const std::optional<std::int64_t>& bytes) {
  return static_cast<double>(bytes.value_or(0));
}

/// The conversion of a larger value would overflow.
std::string bytes_text(double bytes) {
  return size_text(static_cast<std::int64_t>(std::clamp(bytes, 0.0, 9e18)));
}

ReplicaSize size_in(const ReplicaPool& pool, const Workers& workers, const Database& db) {
  double stored = 0;
  double on_disk = 0;
  double in_memory = 0;
  double stored_in_memory = 0;
  double pods = 0;
  double lost = 0;
  bool knows_stored = true;
  bool knows_used = true;
  for (const Worker& worker : workers) {
    if (!worker.holds_data || !pool.admits(worker)) continue;
    if (worker.process == nullptr) {
      ++lost;
      continue;
    }
    const Process& process = *worker.process;
    if (!process.has_storage_role && !process.stored_bytes && !process.used_bytes) continue;
    knows_stored = knows_stored && process.stored_bytes;
    knows_used = knows_used && process.used_bytes;
    pods += worker.owns_disk ? 1 : 0;
    stored += real(process.stored_bytes);
    on_disk += std::max(0.0, real(process.used_bytes) - real(process.reusable_bytes));
    if (!stores_in_memory(process)) continue;
    stored_in_memory += real(process.stored_bytes);
    in_memory += real(process.store_total_bytes) - real(process.store_free_bytes);
  }
  if (pods == 0) return {};
  // The data of the other servers would have the same overhead.
  if (stored_in_memory > 0) in_memory *= stored / stored_in_memory;
  // Replicas may be missing. The total of the status then gives the size, and without it each lost
  // pod counts as an average one.
  const double scale =
      db.total_kv_bytes > 0 && knows_stored && stored > 0
          ? std::max(1.0 / pool.policy.replicas(), real(db.total_kv_bytes) / stored)
          : (1 + lost / pods) / pool.policy.replicas();
  const auto scaled = [&](bool is_known, double bytes) {
    return is_known ? std::optional(std::clamp(bytes * scale, 0.0, 1e18)) : std::nullopt;
  };
  return {scaled(knows_stored, stored), scaled(knows_used, on_disk),
          scaled(in_memory > 0, in_memory)};
}

/// The storage_memory of each server, in bytes; 0 if its value is not understood.
double memory_limit_of(const ClusterSpec& spec) {
  const std::string limit = spec.parameter(ProcessClass::Storage, "storage_memory", "1GiB");
  // Without the B, fdbserver's units are those of Kubernetes, apart from KB. Its default is MB.
  const auto bytes =
      kube::parse_quantity(limit.ends_with('B') ? limit.substr(0, limit.size() - 1) : limit + "M");
  return bytes ? real(bytes->value()) : 0;
}

void measure_disk(const World& world, Store& store) {
  std::optional<std::int64_t> free;
  double used = 0;
  const auto add = [&](const Process& process) {
    if (!free) free = process.disk_free_bytes;
    store.total = std::max(store.total, real(process.disk_total_bytes));
    if (process.store_free_bytes && !stores_in_memory(process))
      free = std::min(free.value_or(*process.store_free_bytes), *process.store_free_bytes);
    used += real(process.used_bytes);
    store.data += real(process.used_bytes) - real(process.reusable_bytes);
  };
  for (const Worker& worker : store.workers) {
    if (worker.process != nullptr) add(*worker.process);
  }
  if (const Worker& first = store.workers.front(); first.process == nullptr) {
    for (const Process& process : first.member->stopped) add(process);
    if (!free) free = expected_disk_bytes(world, *first.member);
  }
  if (!free) store.total = 0;
  if (free && store.total <= 0) store.total = std::max(0.0, real(free) + used);
  store.other = std::max(0.0, store.total - real(free) - used);
}

/// A memory engine also needs four times its contents on the disk (KeyValueStoreMemory).
void measure_memory(double limit, bool is_new_limit, Store& store) {
  const double on_disk = store.total > 0 ? store.total / 4 : limit;
  store.total = std::min(limit, on_disk) * store.servers;
  store.other = store.data = 0;
  for (const Worker& worker : store.workers) {
    if (worker.process == nullptr || !stores_in_memory(*worker.process)) continue;
    const double total = std::max(0.0, real(worker.process->store_total_bytes));
    if (!is_new_limit || worker.group == nullptr) store.total = total * store.servers;
    store.data += total - real(worker.process->store_free_bytes);
  }
}

/// The fill of the fullest store that gains data under equal loads. The distributor spares a team
/// that is both above its target and fuller than the median one (AVAILABLE_SPACE_PIVOT_RATIO).
double fullest_under_equal_loads(const ReplicaPool& pool, const Stores& stores, double replica) {
  std::vector<double> fills = loads_of(pool, stores, replica, std::nullopt);
  double fullest = 0;
  for (std::size_t i = 0; i < fills.size(); ++i) {
    const bool grows = fills[i] > stores[i].data * (1 + 1e-6);
    fills[i] = (fills[i] + stores[i].other) / stores[i].total;
    if (grows) fullest = std::max(fullest, fills[i]);
  }
  // Half of all teams have a member among this share of the stores.
  const double share = 1 - std::pow(0.5, 1.0 / pool.policy.replicas());
  const auto pivot = fills.begin() + static_cast<std::ptrdiff_t>(share * real(std::ssize(fills)));
  std::ranges::nth_element(fills, pivot, std::greater<>());
  return std::min(fullest, std::clamp(*pivot, kTargetShare, kClosedShare));
}

/// The rule of checkExclusion in FoundationDB, which adds up all servers wherever they are. It
/// counts the free space of a shared disk once for each server.
SpaceCheck check_totals(const World& world, const Workers& workers) {
  const SpaceRule rule = release_of(world.status.running_version).space_rule;
  SpaceCheck check;
  double smallest = 1;
  double used = 0;
  bool is_known = true;
  for (const Worker& worker : workers) {
    if (worker.process == nullptr || !worker.holds_data) continue;
    const Process& process = *worker.process;
    ++check.processes;
    check.excluded += worker.is_excluded ? 1 : 0;
    used += real(process.used_bytes) -
            (rule == SpaceRule::TotalsReusable ? real(process.reusable_bytes) : 0);
    if (worker.is_excluded) continue;
    const auto free = process.store_free_bytes ? process.store_free_bytes : process.disk_free_bytes;
    is_known = is_known && free;
    const bool is_new_memory = world.replica.is_in_memory && !process.store_free_bytes;
    check.room +=
        is_new_memory ? memory_limit_of(world.spec) : real(free) + real(process.used_bytes);
    smallest = std::min(smallest, free_share(process).value_or(1));
  }
  const int kept = check.processes - check.excluded;
  if (kept == 0) {
    check.is_refused = true;
    check.numbers = {"no storage process would be left"};
  }
  if (kept == 0 || !is_known || !world.replica.on_disk) return check;
  check.is_checked = true;
  check.ratio_a = (1 - smallest) * check.processes / kept;
  check.total_share = check.utilisation = used / std::max(1.0, check.room);
  check.ratio_b = 1 - check.utilisation;
  // Every release intends this limit, and beyond it the data may not fit, so it always applies.
  check.is_refused = check.ratio_b <= 0.1;
  check.numbers = {
      fmt::format("the remaining {} would be {:.1f} % full ({} of {}; the limit is 90 %)",
                  world.replica.is_in_memory ? "memory stores" : "storage disks",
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

}  // namespace

std::optional<double> free_share(const Process& process) {
  std::optional<double> least;
  for (const auto& [free, total] : {std::pair(process.disk_free_bytes, process.disk_total_bytes),
                                    {process.store_free_bytes, process.store_total_bytes}}) {
    if (free && total > 0) least = std::min(least.value_or(1), real(free) / real(total));
  }
  return least;
}

bool stores_in_memory(const Process& process) {
  if (!process.store_total_bytes || !process.store_free_bytes) return false;
  if (!process.engine.empty()) return is_memory_engine(process.engine);
  // Any other engine reports the size of the disk, and a memory engine at most a quarter of it.
  return real(process.store_total_bytes) <= real(process.disk_total_bytes) / 4;
}

double server_fill(const Process& process) {
  const bool has_store = process.store_free_bytes && process.store_total_bytes > 0;
  const auto& free = has_store ? process.store_free_bytes : process.disk_free_bytes;
  const double total = real(has_store ? process.store_total_bytes : process.disk_total_bytes);
  return free && total > 0 ? 1 - (real(free) + real(process.reusable_bytes)) / total : 0;
}

bool is_nearly_full(const Process& process) {
  const double total = real(process.disk_total_bytes);
  const bool can_reuse = total > 0 && !process.has_log_role && !stores_in_memory(process);
  const double reusable = can_reuse ? real(process.reusable_bytes) / total : 0;
  return free_share(process).value_or(1) + reusable < 0.1;
}

bool shows_memory_overhead(const Cluster& snapshot, const std::string& engine) {
  const std::string& configured =
      live_configuration(snapshot.database, snapshot.spec).storage_engine;
  double servers = 0;
  double stored = 0;
  std::optional<double> sample;
  for (const Worker& one : snapshot_workers(snapshot)) {
    if (one.process == nullptr || !one.holds_data) continue;
    const Process& process = *one.process;
    ++servers;
    stored += real(process.stored_bytes);
    if (stores_in_memory(process) &&
        (engine.empty() ||
         is_same_engine(process.engine.empty() ? configured : process.engine, engine)))
      sample = sample.value_or(0) + real(process.stored_bytes);
  }
  // The first shards of one new server need not be typical.
  return sample && *sample >= stored / servers / 2;
}

ReplicaSize replica_size(const World& world) {
  const Database& db = world.db;
  const DatabaseConfiguration& live = live_configuration(db, world.snapshot->spec);
  const Workers workers = workers_of(world);
  ReplicaSize size;
  // The largest size among the regions counts, because a region may still be filling.
  for (const ReplicaPool& pool : pools_of(live, db)) {
    if (pool.kind != Replicas::Storage) continue;
    const ReplicaSize own = size_in(pool, workers, db);
    if (std::tie(own.on_disk, own.stored) > std::tie(size.on_disk, size.stored)) size = own;
  }
  if (!size.on_disk && db.total_disk_used_bytes)
    size.on_disk = std::max(0.0, real(db.total_disk_used_bytes)) / total_replicas(live);
  size.is_in_memory =
      is_memory_engine(live.storage_engine) && unconverted_servers(live, workers) == 0;
  // Without the overhead, the keys and values are a lower bound.
  if (!size.is_in_memory && !shows_memory_overhead(*world.snapshot, "")) size.in_memory.reset();
  if (!size.in_memory && db.total_kv_bytes) size.in_memory = std::max(0.0, real(db.total_kv_bytes));
  return size;
}

std::optional<std::int64_t> expected_disk_bytes(const World& world, const Member& group) {
  auto ratio = world.sizes[index(group.process_class)].disk_per_request;
  // A volume has at least the requested size, of which the file system takes a few percent.
  constexpr double kUsableShare = 0.95;
  if (!ratio && world.snapshot->groups.empty() && world.replica.stored) ratio = kUsableShare;
  const std::int64_t request =
      group.volume ? group.volume->request_bytes : world.spec.of(group.process_class).volume.bytes;
  if (!ratio || request <= 0) return std::nullopt;
  return static_cast<std::int64_t>(std::clamp(*ratio * static_cast<double>(request), 0.0, 1e18));
}

Stores stores_of(const World& world, const Workers& workers, Locality level, bool in_memory,
                 const WorkerFilter& is_chosen) {
  const double limit = in_memory ? memory_limit_of(world.spec) : 0;
  const bool is_new_limit = in_memory && limit != memory_limit_of(world.snapshot->spec);
  Stores stores;
  stores.reserve(workers.size());
  std::unordered_map<std::string_view, std::size_t> places;
  for (auto first = workers.begin(), last = first; first != workers.end(); first = last) {
    last = std::find_if(first + 1, workers.end(), [&](const Worker& worker) {
      return worker.owns_disk || worker.group != first->group;
    });
    Store store{{first, last}};
    store.servers = static_cast<int>(std::count_if(first, last, std::cref(is_chosen)));
    if (store.servers == 0) continue;
    if (first->process == nullptr)
      store.servers = std::max(1, world.expected_processes(*first->member));
    store.place = places.try_emplace(place_of(*first, level), places.size()).first->second;
    measure_disk(world, store);
    if (in_memory) measure_memory(limit, is_new_limit, store);
    stores.push_back(store);
  }
  return stores;
}

std::string StorageFit::text() const {
  std::string text = fmt::format("the replicas need {:.0f} % of {} ({} of {})", 100 * share(),
                                 place, bytes_text(needed), bytes_text(capacity));
  if (fullest > share() + 0.01)
    text += fmt::format(", and {:.0f} % of the fullest one", 100 * fullest);
  return text;
}

std::vector<double> loads_of(const ReplicaPool& pool, const Stores& stores, double replica,
                             std::optional<double> limit) {
  const double needed = replica * pool.policy.places;
  std::vector<double> loads(stores.size());
  std::vector<double> places(std::ranges::max(stores, {}, &Store::place).place + 1);
  // Gives each server up to `level` bytes, and returns whether all replicas have found a place.
  const auto pour = [&](double level) {
    std::ranges::fill(places, 0);
    for (std::size_t i = 0; i < stores.size(); ++i) {
      const Store& store = stores[i];
      loads[i] = level * store.servers;
      if (limit)
        loads[i] =
            std::min(loads[i], std::max({0.0, store.data, *limit * store.total - store.other}));
      places[store.place] += loads[i];
    }
    for (std::size_t i = 0; i < stores.size(); ++i) {
      if (const double sum = places[stores[i].place]; sum > replica) loads[i] *= replica / sum;
    }
    return sum_of(loads) >= needed * (1 - 1e-12);
  };
  double low = needed / sum_of(stores, &Store::servers);
  if (pour(low)) return loads;
  double high = replica;
  constexpr int kBisections = 32;
  for (int i = 0; i < kBisections; ++i) {
    const double middle = (low + high) / 2;
    (pour(middle) ? high : low) = middle;
  }
  pour(high);
  return loads;
}

// No place holds more than one replica, so the largest k places may take k replicas, and the others
// must hold the rest. The data fits exactly if it does so for every k.
StorageFit fit_in(const ReplicaPool& pool, const Stores& stores, double replica, bool in_memory) {
  const int replicas = pool.policy.places;
  Stores places(std::ranges::max(stores, {}, &Store::place).place + 1);
  for (const Store& store : stores) {
    Store& place = places[store.place];
    place.workers = store.workers;
    place.total += store.total;
    place.other += store.other;
  }
  std::erase_if(places, [](const Store& place) { return place.workers.empty(); });
  assert(pool.policy.zones == 1 && std::ssize(places) >= replicas);
  const auto name_of = [&](const Store& one) {
    return place_of(one.workers.front(), pool.policy.level);
  };
  std::ranges::partial_sort(places, places.begin() + replicas, {}, [&](const Store& place) {
    return std::pair(place.other - place.total, name_of(place));
  });
  StorageFit fit{replica * replicas + sum_of(places, &Store::other), sum_of(places, &Store::total),
                 ""};
  StorageFit rest = fit;
  std::size_t skipped = 0;
  for (std::size_t k = 1; std::cmp_less(k, replicas); ++k) {
    rest.needed -= replica + places[k - 1].other;
    rest.capacity -= places[k - 1].total;
    if (rest.share() <= fit.share() * (1 + 1e-6)) continue;
    fit = rest;
    skipped = k;
  }
  const bool has_logs = std::ranges::any_of(
      stores, [](const Store& store) { return is_log_class(store.workers.front().process_class); });
  const std::string_view noun = noun_of(pool.policy.level);
  fit.place = in_memory  ? "the storage_memory"
              : has_logs ? "the storage and log disks"
                         : "the storage disks";
  if (skipped > 0 && skipped + 1 == places.size()) {
    fit.place += fmt::format(" of {} {}", noun, name_of(places.back()));
  } else if (skipped > 0) {
    fit.place += fmt::format(" outside {}{} {}", noun, skipped > 1 ? "s" : "",
                             joined(std::span(places).first(skipped), ", ", name_of));
  }
  if (!pool.region.empty()) fit.place += " in " + pool.region;
  fit.fullest = std::max(fit.share(), fullest_under_equal_loads(pool, stores, replica));
  return fit;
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
  if (check.is_refused || !check.is_checked) return check;
  const auto fit = forecast_of(world, workers).settled;
  if (!fit || std::abs(fit->share() - check.utilisation) < 1e-3) return check;
  check.utilisation = fit->share();
  check.ratio_b = 1 - fit->share();
  check.room = fit->capacity;
  check.numbers.front() = fit->text();
  return check;
}

std::vector<std::string> nearly_full_groups(const Cluster& cluster) {
  const auto is_full = [](const ProcessGroup& group) {
    return std::ranges::any_of(group.processes, is_nearly_full);
  };
  return filtered(cluster.groups, is_full, &ProcessGroup::id);
}

// Sizes that the database does not tell per server.

namespace {

bool is_storage(const ProcessGroup& group) {
  return group.process_class == ProcessClass::Storage && !group.processes.empty();
}

/// Gives every storage server without the figure its even share of `total`.
bool share_out(std::vector<Member>& groups, const std::optional<std::int64_t>& total,
               std::optional<std::int64_t> Process::* figure) {
  if (!total || *total < 0) return false;
  const std::int64_t servers = sum_of(groups, [](const Member& group) {
    return is_storage(group) ? std::ssize(group.processes) : 0;
  });
  const bool has_figures = std::ranges::any_of(groups, [&](const Member& group) {
    return std::ranges::any_of(group.processes,
                               [&](const Process& one) { return (one.*figure).has_value(); });
  });
  bool lacks_any = false;
  for (Member& group : groups) {
    for (Process& process : group.processes) {
      if (!is_storage(group) || process.*figure) continue;
      // If others report their sizes, a process without a storage role is known to be empty.
      if (has_figures && !process.has_storage_role) {
        process.*figure = 0;
        continue;
      }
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
