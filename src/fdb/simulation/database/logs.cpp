// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/simulation/database/logs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cctype>
#include <map>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "fdb/simulation/database/space.hpp"

namespace ballast::fdb {
namespace {

double log_input(const Worker& worker) {
  return worker.process == nullptr ? 0 : worker.process->log_bytes_per_second;
}

double knob_or(const Process& process, std::string_view name, double value) {
  std::string line = process.command_line;
  std::ranges::transform(line, line.begin(), [](unsigned char c) {
    return static_cast<char>(c == '-' ? '_' : c == '=' ? ' ' : std::tolower(c));
  });
  const std::string option = fmt::format("__knob_{} ", name);
  const std::size_t at = line.rfind(option);
  if (at == std::string::npos) return value;
  const std::string_view rest = std::string_view(process.command_line).substr(at + option.size());
  const double given = parse_number<double>(rest.substr(0, rest.find(' '))).value_or(value);
  return given >= 0 ? given : value;
}

/// The ratekeeper wants a reserve, and space for the queue that each log has in memory. That queue
/// grows as fast as the files, until the log spills it (updateRate in Ratekeeper.actor.cpp).
double usable_log_bytes(const Database& db, const Process& process, const LogDisk& disk, int logs) {
  constexpr double kLeastReserve = 1e8;
  constexpr double kSpillThreshold = 1.5e9;
  // If the status reports more space than the defaults allow, the database runs with smaller knobs.
  const bool has_defaults = static_cast<double>(db.log_operating_bytes.value_or(0)) <=
                                std::max(0.0, disk.free - kLeastReserve / 2) ||
                            disk.total > kSpillThreshold;
  const double reserve =
      std::max(knob_or(process, "min_available_space", has_defaults ? kLeastReserve : 0),
               knob_or(process, "min_available_space_ratio", 1 - kFullShare) * disk.total);
  const double space = std::max(0.0, disk.free - reserve);
  return space - std::min(space / (logs + 1), knob_or(process, "tlog_spill_threshold",
                                                      has_defaults ? kSpillThreshold : 0));
}

/// Its total is not positive if the status lacks a size.
LogDisk log_disk_of(std::string_view group, const Process& process) {
  const auto free = process.log_free_bytes ? process.log_free_bytes : process.disk_free_bytes;
  const auto total = process.log_total_bytes ? process.log_total_bytes : process.disk_total_bytes;
  if (!free || !total) return {};
  return {std::string(group), static_cast<double>(*total),
          static_cast<double>(std::min(*free, process.disk_free_bytes.value_or(*free)))};
}

class LogForecast {
 public:
  LogForecast(const World& world, const Workers& workers)
      : db_(world.db),
        workers_(workers),
        pools_(pools_of(live_configuration(world.db, world.spec), world.db)) {
    std::erase_if(pools_, [](const ReplicaPool& pool) { return pool.kind == Replicas::Storage; });
    for (const ReplicaPool& pool : pools_) {
      const double input =
          sum_of(workers, [&](const Worker& one) { return pool.admits(one) ? log_input(one) : 0; });
      writes_ = std::max(writes_, input / pool.policy.replicas());
    }
    // The rate of the logs is noisy, and new logs report none for some seconds.
    writes_ = std::max(writes_, db_.written_bytes_per_second);
  }

  [[nodiscard]] bool has_writes() const { return writes_ >= 1; }

  /// `is_away` chooses the storage servers for which the logs keep their input.
  [[nodiscard]] std::optional<LogDisk> first_full(const WorkerFilter& is_away) const {
    if (!has_writes()) return std::nullopt;
    const bool stops_region = std::ranges::any_of(pools_, [&](const ReplicaPool& pool) {
      return pool.kind == Replicas::Logs && !pool.region.empty() && recruits(pool).empty();
    });
    std::vector<LogDisk> disks;
    for (const ReplicaPool& pool : pools_) {
      const auto is_awaited = [&](const Worker& one) { return is_away(one) && pool.admits(one); };
      if (stops_region ||
          (pool.kind == Replicas::Logs && std::ranges::any_of(workers_, is_awaited)))
        append_all(disks, disks_of(pool));
    }
    if (disks.empty()) return std::nullopt;
    return std::ranges::min(disks, {}, &LogDisk::seconds);
  }

 private:
  /// The workers on which a recovery may put the pool's logs; empty if it finds too few.
  [[nodiscard]] Workers recruits(const ReplicaPool& pool) const {
    for (const bool takes_any : {false, true}) {
      const auto is_fit = [&](const Worker& one) {
        return one.is_up && !one.is_excluded && pool.admits(one) &&
               (takes_any || is_log_class(one.process_class));
      };
      if (filled_places(pool, pool.fallback, workers_, is_fit) == pool.fallback.places)
        return filtered(workers_, is_fit);
    }
    return {};
  }

  [[nodiscard]] std::vector<LogDisk> disks_of(const ReplicaPool& pool) const {
    const bool recovers = std::ranges::any_of(
        workers_, [](const Worker& one) { return one.has_transaction_role && !one.is_up; });
    const Workers holders = recovers ? recruits(pool) : filtered(workers_, [&](const Worker& one) {
      return one.is_up && one.holds_log && pool.admits(one);
    });
    if (holders.empty()) return {};
    // Fewer logs must share the same writes, but none gets more than one replica.
    const auto active = std::ranges::count_if(
        workers_, [&](const Worker& one) { return pool.admits(one) && log_input(one) > 0; });
    const int replicas = pool.policy.replicas();
    const double share =
        writes_ * replicas /
        std::max(replicas, static_cast<int>(std::min(active, std::ssize(holders))));
    std::map<std::string_view, Workers> pods;
    for (const Worker& one : holders) pods[one.id.empty() ? one.zone : disk_of(one)].push_back(one);
    std::vector<LogDisk> disks;
    for (const auto& [id, logs] : pods) {
      const Process& process = *logs.front().process;
      LogDisk disk = log_disk_of(process.disk.empty() ? id : logs.front().id, process);
      if (disk.total <= 0) continue;
      disk.usable = usable_log_bytes(db_, process, disk, static_cast<int>(logs.size()));
      disk.rate = sum_of(logs, [&](const Worker& one) { return std::max(log_input(one), share); });
      disks.push_back(std::move(disk));
    }
    return disks;
  }

  const Database& db_;
  const Workers& workers_;
  std::vector<ReplicaPool> pools_;  ///< of logs
  double writes_ = 0;               ///< the bytes per second of one replica
};

}  // namespace

std::int64_t LogDisk::seconds() const {
  assert(rate > 0 && usable >= 0);
  return static_cast<std::int64_t>(std::min(usable / rate, 1e15));
}

double LogDisk::share_after(std::int64_t time) const {
  return 1 - (free - std::min(usable, rate * static_cast<double>(time))) / total;
}

std::string LogDisk::text() const {
  // The rate is that of a few seconds, so more digits would mislead.
  const std::int64_t time = seconds() - (seconds() < kLeastLogSeconds ? 0 : seconds() % 60);
  const bool is_slow = rate < 1024 * 1024;
  return fmt::format("at {:.1f} {}/s, the disk of {} fills in {}, which stops all commits",
                     rate / (is_slow ? 1024 : 1024 * 1024), is_slow ? "KiB" : "MiB", group,
                     duration_text(time));
}

std::optional<LogDisk> first_full_log(const World& world, const Workers& workers) {
  // The status omits the stopped servers of other cluster objects.
  const auto left = world.db.replicas_remaining.value_or(std::vector<int>());
  const bool lacks_unlisted = world.lacks_foreign_replica ||
                              (!world.db.foreign.empty() && !left.empty() &&
                               std::ranges::min(left) < required_zones(world.db, world.spec));
  return LogForecast(world, workers).first_full([&](const Worker& one) {
    return one.holds_data && (!one.is_up || lacks_unlisted);
  });
}

std::optional<LogDisk> first_full_log_after_failure(const World& world) {
  const Workers workers = workers_of(world);
  return LogForecast(world, workers).first_full(&Worker::holds_data);
}

bool shows_writes(const World& world, const Workers& workers) {
  return LogForecast(world, workers).has_writes();
}

bool shows_log_sizes(const Workers& workers) {
  return std::ranges::none_of(workers, [](const Worker& one) {
    return one.is_up && (one.holds_log || is_log_class(one.process_class)) &&
           log_disk_of(one.id, *one.process).total <= 0;
  });
}

}  // namespace ballast::fdb
