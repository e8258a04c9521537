// SPDX-License-Identifier: BSD-2-Clause
// Room on disks: refused, tight, uneven, or scarce already.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "../world/capacity.hpp"
#include "ballast/core/units.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"
#include "ballast/fdb/search/world/space.hpp"

namespace ballast::fdb {
namespace {

// The data distributor aims to keep 30 per cent free; from 85 per cent in use on, nothing is left
// to react with.
constexpr double kComfort = 0.3;
constexpr double kDanger = 1 - kDangerousShare;

plan::Severity severity_of(double free_share) {
  return free_share < kDanger ? plan::Severity::Danger : plan::Severity::Warning;
}

void warn_of_moves(WarningList& list) {
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "no-space")) list.warn("no-space", step.observed);
    if (list.number_of(step) == 0 || !step.free_share || *step.free_share >= kComfort) continue;
    list.add("tight-space", severity_of(*step.free_share),
             fmt::format("After the exclusion, {}.", step.checks.front()), {list.number_of(step)});
  }
}

/// Servers that are nearly full before anything moves, and what the database says of it.
void warn_of_scarcity(WarningList& list) {
  const std::vector<std::string> scarce = nearly_full_groups(list.snapshot);
  if (!scarce.empty()) {
    list.add("tight-space", plan::Severity::Warning,
             fmt::format("these processes already have less than 10 % of free space: {}",
                         fmt::join(scarce, ", ")));
  }
  const std::string& limit = list.snapshot.database.limited_by;
  if (limit.find("min_free_space") != std::string::npos) {
    list.add("tight-space", plan::Severity::Danger,
             "the database is throttled because it is low on space: " + limit);
  }
}

void report_unknown_fit(WarningList& list, std::string_view missing) {
  list.warn("space-unchecked",
            fmt::format("Whether the data fits afterwards was not checked: {}.", missing));
}

/// Whether the edit asks for more space although it may exclude nothing.
bool needs_more_space(const WarningList& list, const DatabaseConfiguration& live,
                      const DatabaseConfiguration& last) {
  const auto memory_of = [](const ClusterSpec& spec) {
    return spec.parameter(ProcessClass::Storage, "storage_memory", "");
  };
  return total_replicas(last) > total_replicas(live) ||
         (final_engine(last).starts_with("memory") &&
          (!final_engine(live).starts_with("memory") ||
           memory_of(list.snapshot.spec) != memory_of(list.desired)));
}

/// Neither the operator nor `configure` looks at the space that the replicas need in the end.
void warn_of_final_fit(WarningList& list, const DatabaseConfiguration& live,
                       const DatabaseConfiguration& last) {
  const World& world = list.simulation.world;
  const auto fit = storage_fit(world, last, workers_of(world));
  const bool needs_more = needs_more_space(list, live, last);
  if (!fit && needs_more) report_unknown_fit(list, fit.error().message);
  if (!fit) return;
  const auto has_sizes = [](const TraceStep& step) { return step.free_share.has_value(); };
  if (fit->has_unknown_places && (needs_more || !list.steps_with(has_sizes).empty()))
    report_unknown_fit(list, "without --nodes, the data halls or centers of new pods are unknown");
  const double free = 1 - fit->share();
  if (free >= kComfort) return;
  constexpr double kRounding = 1e-3;
  const auto before = storage_fit(list.start(), live, workers_of(list.start()));
  const auto reports_it = [&](const TraceStep& step) {
    return step.free_share.value_or(1) < free + kRounding;
  };
  if (!needs_more && ((before && fit->share() < before->share() + kRounding) ||
                      std::ranges::any_of(list.simulation.steps, reports_it)))
    return;
  const auto steps = list.steps_with([](const TraceStep& step) {
    return step.action == Action::ConfigureDatabase || step.action == Action::KillProcesses;
  });
  list.add(free < kDanger ? "replicas-do-not-fit" : "tight-space", severity_of(free),
           fmt::format("Afterwards {}. Add storage first, because FoundationDB stops accepting "
                       "writes when it runs out of space.",
                       fit->text()),
           steps);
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
  if (live && last && !list.simulation.steps.empty()) warn_of_final_fit(list, *live, *last);
  warn_of_moves(list);
  warn_of_small_log_volumes(list);
  warn_of_scarcity(list);
}

}  // namespace ballast::fdb
