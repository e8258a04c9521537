// SPDX-License-Identifier: BSD-2-Clause
#include "move_time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>

#include "ballast/core/collect.hpp"
#include "ballast/ganeti/moves/ends.hpp"
#include "harm.hpp"

namespace ballast::ganeti {
namespace {

/// Ganeti sets no limit for the other hypervisors, so a network of 1 Gbit/s is assumed.
constexpr double kUnlimitedMigrationMib = 100;

std::int64_t transfer_seconds(std::int64_t mib, double rate_mib) {
  assert(rate_mib > 0);
  return std::llround(std::ceil(std::clamp(static_cast<double>(mib) / rate_mib, 0.0, 1e12)));
}

double migration_mib(const Cluster& cluster) {
  if (!cluster.migration_mib_per_s) return kDefaultMigrationMib;
  const auto limit = static_cast<double>(*cluster.migration_mib_per_s);
  return limit > 0 ? limit : kUnlimitedMigrationMib;
}

/// DRBD copies the disks of an instance at the same time, each at the resync rate. The total of
/// the instance also counts metadata, which is not copied.
std::int64_t longest_copy_mib(const Instance& instance) {
  if (instance.disks.empty() || !has_secondary(instance.disk_template)) return instance.disk_mib;
  return std::ranges::max(instance.disks, {}, &Disk::size_mib).size_mib;
}

}  // namespace

double resync_mib(const Cluster& cluster, NodeId node) {
  const auto& kib = cluster[cluster[node].group].resync_kib_per_s;
  return kib ? static_cast<double>(*kib) / 1024 : kDefaultResyncMib;
}

MoveTime move_time(const Cluster& cluster, InstanceId id, Move move, const Placement& before,
                   std::optional<double> rate_mib) {
  const Instance& instance = cluster[id];
  const bool is_whole = is_copied_whole(instance, move.kind);
  const bool can_migrate = instance.uses_memory() && !instance.is_shut_down_by_move() &&
                           instance.migration != Migration::Restart && !is_whole;
  // The first change of the primary starts an instance that is down, and sends no memory.
  bool is_up = !is_down(cluster, id, before);
  MoveTime time;
  for (const Leg leg : row_of(move.kind).legs) {
    if (leg == Leg::None) break;
    time.other_seconds += std::llround(kStepSeconds);
    if (leg == Leg::Replace || is_whole) {
      time.copy_seconds += rate_mib ? transfer_seconds(instance.disk_mib, *rate_mib)
                                    : transfer_seconds(longest_copy_mib(instance),
                                                       resync_mib(cluster, before.primary));
    }
    if (leg == Leg::Replace) continue;
    if (std::exchange(is_up, true) && can_migrate) {
      time.migrated_mib += instance.memory_mib;
      time.other_seconds += transfer_seconds(instance.memory_mib, migration_mib(cluster));
    }
    if (time.seconds_to_new_primary == 0) time.seconds_to_new_primary = time.seconds();
  }
  return time;
}

std::vector<plan::Task> move_tasks(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                                   std::optional<double> rate_mib) {
  std::vector<plan::Task> tasks = step_tasks(cluster, steps, kDefaultRateMib, 0);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const BalanceStep& step = steps[i];
    const MoveTime time = move_time(cluster, step.instance, step.move, step.before, rate_mib);
    tasks[i].seconds = static_cast<double>(time.seconds());
    tasks[i].is_copy |= time.migrated_mib > 0;
  }
  return tasks;
}

std::vector<plan::Task> scheduled_tasks(const Cluster& cluster,
                                        const std::vector<BalanceStep>& steps,
                                        const Window& window) {
  std::vector<plan::Task> tasks = move_tasks(cluster, steps, window.rate_mib);
  if (window.by_dependencies) {
    plan::schedule(tasks, window.parallel);
    return tasks;
  }
  double now = 0;
  for (const auto& set : job_sets(cluster, steps)) {
    auto jobs = mapped(set, [&](std::size_t i) {
      return plan::Task{tasks[i].seconds, tasks[i].is_copy};
    });
    const double seconds = plan::schedule(jobs, window.parallel);
    for (std::size_t k = 0; k < set.size(); ++k) tasks[set[k]].start = now + jobs[k].start;
    now += seconds;
  }
  return tasks;
}

std::string assumed_rates(const Cluster& cluster, const plan::Plan& plan, bool has_rate) {
  const auto has_step_with = [&](std::string_view fact) {
    return std::ranges::any_of(plan.steps, [&](const plan::Step& step) {
      const Value* value = step.system.find(fact);
      return value != nullptr && *value != Value(std::int64_t{0});
    });
  };
  const auto lacks_rate = [](const Group& group) { return !group.resync_kib_per_s; };
  std::vector<std::string> rates;
  if (!has_rate && has_step_with("copy_seconds") && std::ranges::any_of(cluster.groups, lacks_rate))
    rates.push_back(fmt::format("disk copies at {} MiB/s (see --rate)", kDefaultResyncMib));
  if (has_step_with("migrated_bytes") && cluster.migration_mib_per_s.value_or(0) == 0)
    rates.push_back(fmt::format("live migrations at {} MiB/s", migration_mib(cluster)));
  return joined(rates, " and ");
}

}  // namespace ballast::ganeti
