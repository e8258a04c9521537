// SPDX-License-Identifier: BSD-2-Clause
// Room on disks: refused, tight, uneven, or scarce already.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "ballast/core/units.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"
#include "ballast/fdb/search/world/coordinator_servers.hpp"
#include "ballast/fdb/search/world/space.hpp"
#include "ballast/kube/quantity.hpp"

namespace ballast::fdb {
namespace {

// The data distributor aims to keep 30 per cent free; from 85 per cent in use on, nothing is left
// to react with.
constexpr double kComfort = 0.3;
constexpr double kDanger = 0.15;

void warn_of_moves(WarningList& list) {
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "no-space")) list.warn("no-space", step.observed);
    if (list.number_of(step) == 0 || !step.free_share || *step.free_share >= kComfort) continue;
    list.add("tight-space",
             *step.free_share < kDanger ? plan::Severity::Danger : plan::Severity::Warning,
             fmt::format("The disks of the remaining storage servers will be {:.0f} % full.",
                         (1 - *step.free_share) * 100),
             {list.number_of(step)});
  }
}

/// Servers that are nearly full before anything moves, and what the database says of it.
void warn_of_scarcity(WarningList& list) {
  const std::vector<std::string> scarce = nearly_full_groups(list.snapshot);
  if (!scarce.empty()) {
    list.add("tight-space", plan::Severity::Warning,
             fmt::format("these processes already have less than 10 % of free disk space: {}",
                         fmt::join(scarce, ", ")));
  }
  const std::string& limit = list.snapshot.database.limited_by;
  if (limit.find("min_free_space") != std::string::npos) {
    list.add("tight-space", plan::Severity::Danger,
             "the database is throttled because it is low on space: " + limit);
  }
}

/// Replicas lie in different zones: one zone with more room than its share cannot use it.
void warn_of_uneven_zones(WarningList& list) {
  const int zones_needed = list.desired.redundancy().minimum_domains;
  const auto excludes =
      list.steps_with([](const TraceStep& step) { return step.free_share.has_value(); });
  if (excludes.empty() || zones_needed < 2) return;
  std::map<std::string, double> room;
  double total = 0;
  for (const Member& group : list.simulation.world.groups) {
    if (group.process_class != ProcessClass::Storage || group.is_marked() ||
        group.processes.empty())
      continue;
    const auto free =
        std::max(0.0, static_cast<double>(group.processes.front().disk_free_bytes.value_or(0)));
    room[group.fault_domain] += free;
    total += free;
  }
  for (const auto& [zone, free] : room) {
    const double share = free / std::max(total, 1.0);
    if (share <= 1.0 / zones_needed + 1e-9) continue;
    list.add(
        "tight-space", plan::Severity::Warning,
        fmt::format("Zone {} has {:.0f} % of all free space, which is more than one of {} replicas "
                    "can use. The data may not fit, although the total free space is enough.",
                    zone, share * 100, zones_needed),
        excludes);
  }
}

struct StorageTotals {
  double used = 0;
  double capacity = 0;
  int servers = 0;
  bool is_known = true;
};

/// The storage servers that remain after the plan, by data center if the database has regions.
std::map<std::string, StorageTotals> storage_totals(const World& world) {
  std::map<std::string, StorageTotals> totals;
  for_each_server(world, [&](const Server& server) {
    const Process& process = *server.process;
    if (server.process_class != ProcessClass::Storage || process.is_excluded) return;
    StorageTotals& sum = totals[world.spec.database.regions.empty() ? "" : process.data_center];
    const auto free = process.disk_free_bytes ? process.disk_free_bytes : process.store_free_bytes;
    const auto used = static_cast<double>(process.used_bytes.value_or(0));
    sum.is_known = sum.is_known && free && (process.used_bytes || !process.has_storage_role);
    sum.used += std::max(0.0, used - static_cast<double>(process.reusable_bytes));
    // The servers of a pod share one disk.
    sum.capacity += used + (process.number <= 1 ? static_cast<double>(free.value_or(0)) : 0);
    ++sum.servers;
  });
  return totals;
}

void report_fit(WarningList& list, const std::string& place, double needed, double capacity) {
  const double share = needed / std::max(1.0, capacity);
  if (1 - share >= kComfort) return;
  const bool is_danger = 1 - share < kDanger;
  // The conversion of a larger value would overflow.
  const auto text = [](double n) {
    return size_text(static_cast<std::int64_t>(std::min(n, 9e18)));
  };
  list.add(is_danger ? "replicas-do-not-fit" : "tight-space",
           is_danger ? plan::Severity::Danger : plan::Severity::Warning,
           fmt::format("The replicas need {:.0f} % of {} ({} of {}). Add storage first, because "
                       "FoundationDB stops accepting writes when it runs out of space.",
                       100 * share, place, text(needed), text(capacity)),
           list.steps_of(Action::ConfigureDatabase));
}

void report_unknown_fit(WarningList& list, std::string_view missing) {
  list.warn("space-unchecked",
            fmt::format("Whether the data fits afterwards was not checked: {}.", missing));
}

/// `configure` accepts more replicas or another region without looking at the disks.
void warn_of_more_replicas(WarningList& list, const DatabaseConfiguration& live,
                           const DatabaseConfiguration& last) {
  const int before = redundancy_of(live.redundancy_mode).replicas;
  const int after = redundancy_of(last.redundancy_mode).replicas;
  if (after <= before && last.usable_regions <= live.usable_regions) return;
  auto totals = storage_totals(list.simulation.world);
  double used = 0;
  for (const auto& [id, sum] : totals) used = std::max(used, sum.used);
  auto ids = last.usable_regions > 1 ? mapped(last.regions, &main_id) : std::vector<std::string>();
  for (const auto& [id, sum] : totals) {
    if (sum.used >= used) append_once(ids, id);
  }
  for (const std::string& id : ids) {
    if (!totals[id].is_known || totals[id].servers == 0)
      return report_unknown_fit(list, "no database status gives the sizes of all storage disks");
    report_fit(list, "the storage disks" + (id.empty() ? "" : " in " + id), used * after / before,
               totals[id].capacity);
  }
}

/// The memory engines keep all data in storage_memory, whatever the size of the disks.
void warn_of_memory_engine(WarningList& list, const DatabaseConfiguration& live,
                           const DatabaseConfiguration& last) {
  const auto budget_of = [](const ClusterSpec& spec) {
    const ProcessClass c = ProcessClass::Storage;
    return std::pair(spec.parameter(c, "storage_memory", "1GiB"),
                     wanted_pods(spec)[index(c)] * spec.density(c));
  };
  const auto [old_limit, old_count] = budget_of(list.snapshot.spec);
  const auto [limit, count] = budget_of(list.desired);
  const bool is_tighter = !live.storage_engine.starts_with("memory") || limit != old_limit ||
                          count < old_count || total_replicas(last) > total_replicas(live);
  if (!last.storage_engine.starts_with("memory") || !is_tighter) return;
  // Without the B, fdbserver's units are those of Kubernetes, apart from KB. Its default is MB.
  const auto bytes =
      kube::parse_quantity(limit.ends_with('B') ? limit.substr(0, limit.size() - 1) : limit + "M");
  const auto& data = list.snapshot.database.total_kv_bytes;
  if (!bytes) return report_unknown_fit(list, "storage_memory=" + limit + " is not understood");
  if (!data) return report_unknown_fit(list, "no database status gives the size of the data");
  const int servers = sum_of(storage_totals(list.simulation.world),
                             [](const auto& entry) { return entry.second.servers; });
  report_fit(list, fmt::format("the storage_memory of {} processes", servers),
             static_cast<double>(*data) * total_replicas(last),
             static_cast<double>(bytes->value()) * servers);
}

/// Logs hold no lasting data, so their present use says little. Ratekeeper lets each queue grow to
/// TARGET_BYTES_PER_TLOG.
void warn_of_small_log_volumes(WarningList& list) {
  constexpr std::int64_t kQueueBytes = 2'400'000'000;
  for (const ProcessClass c : {ProcessClass::Log, ProcessClass::Transaction}) {
    const std::int64_t bytes = list.desired.of(c).volume.bytes;
    if (list.snapshot.groups.empty() || list.simulation.world.wanted[index(c)] <= 0 ||
        bytes >= list.snapshot.spec.of(c).volume.bytes ||
        bytes >= kQueueBytes * list.desired.density(c))
      continue;
    list.add_for(list.steps_of(Action::Exclude), "tight-space", plan::Severity::Danger,
                 fmt::format("The new {} volumes have {}, but the queue of each log server can "
                             "grow to 2.4 GB.",
                             name(c), size_text(bytes)));
  }
}

}  // namespace

void warn_of_space(WarningList& list) {
  const auto& live = list.snapshot.database.configuration;
  const auto& last = list.simulation.world.db.configuration;
  if (live && last && !list.simulation.steps.empty()) {
    warn_of_more_replicas(list, *live, *last);
    warn_of_memory_engine(list, *live, *last);
  }
  warn_of_moves(list);
  warn_of_small_log_volumes(list);
  warn_of_scarcity(list);
  warn_of_uneven_zones(list);
}

}  // namespace ballast::fdb
