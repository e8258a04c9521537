// SPDX-License-Identifier: BSD-2-Clause
// Settings that cost much, or that keep the operator from finishing.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "../world/capacity.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/release.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {

namespace {

/// Pods that are made with orders not to run: the plan takes them as running.
void tell_buggified(WarningList& list) {
  const auto tell = [&list](const std::vector<std::string>& names, std::string_view field,
                            std::string_view what) {
    const auto steps = list.steps_with([&](const TraceStep& step) {
      const auto is_target = [&](const auto& id) {
        return id == "*" || contains(step.targets, id);
      };
      return step.action == Action::CreatePod && std::ranges::any_of(names, is_target);
    });
    list.add_for(steps, "buggify", plan::Severity::Note,
                 fmt::format("buggify.{} lists {}, so {}. The plan treats the pods as running",
                             field, fmt::join(names, ", "), what));
  };
  tell(list.desired.buggify.no_schedule, "noSchedule", "the pods stay Pending");
  tell(list.desired.buggify.crash_loop, "crashLoop", "the pods crash repeatedly");
}

void warn_of_engine_change(WarningList& list, const DatabaseConfiguration& live,
                           DatabaseConfiguration wanted) {
  // The settings that the spec leaves out stay as they are.
  wanted.knobs.insert(live.knobs.begin(), live.knobs.end());
  const std::string type = migration_type(live, wanted);
  const bool changes = !is_same_engine(live.storage_engine, wanted.storage_engine);
  if (changes) {
    list.warn("engine-change",
              type == "gradual"
                  ? "The storage engine changes. The perpetual storage wiggle converts the servers "
                    "one at a time, long after the plan has ended."
                  : "The storage engine changes, so all data is rewritten.");
  }
  if (changes && type == "gradual" && !has_wiggle(wanted)) {
    list.warn("engine-stays",
              "No data moves to the new storage engine until perpetual_storage_wiggle is 1.");
  }
  if (changes && type == "aggressive") {
    list.warn_for(list.steps_of(Action::ConfigureDatabase), "engine-aggressive",
                  "With storage_migration_type aggressive, each storage process runs an old and a "
                  "new store at the same time, and can run out of memory. Prefer gradual, with "
                  "perpetual_storage_wiggle=1.");
  }
  const std::string engine = final_engine(wanted);
  const bool converts = !is_same_engine(final_engine(live), engine);
  if (converts && (!changes || engine != wanted.storage_engine)) {
    list.warn(
        "wiggle-engine",
        fmt::format("The perpetual storage wiggle rewrites the data with the engine {}, one "
                    "server at a time, long after the plan has ended.{}",
                    engine, engine.starts_with("memory") ? " It must then fit in memory." : ""));
  }
  const World& end = list.simulation.world;
  if (list.simulation.steps.empty() || list.simulation.ending == Ending::Blocked ||
      type == "aggressive")
    return;
  const bool is_needed =
      converts || !has_wiggle(live) || unconverted_servers(wanted, workers_of(end)) > 0;
  const std::string obstacle = is_needed ? wiggle_obstacle(end) : "";
  if (!obstacle.empty() && (converts || wiggle_obstacle(list.start()).empty()))
    list.warn("wiggle-paused", "The storage wiggle converts no server: " + obstacle + ".");
}

}  // namespace

void warn_of_configuration(WarningList& list) {
  const auto& live = list.snapshot.database.configuration;
  const DatabaseConfiguration wanted = normalised_configuration(list.desired);
  if (const std::string reported = reported_engine(wanted.storage_engine, list.desired.version);
      wanted.storage_engine.starts_with("memory") && reported != wanted.storage_engine) {
    list.warn(
        "engine-name",
        fmt::format(
            "FoundationDB {} reports the storage engine as {}, but the operator expects {}. "
            "The database works, but the operator may never report the cluster as reconciled.",
            to_string(list.desired.version), reported, wanted.storage_engine));
  }
  if (live) warn_of_engine_change(list, *live, wanted);
  for (const TraceStep& step : list.simulation.steps) {
    if (step.unserved.empty() || step.action != Action::ConfigureDatabase) continue;
    list.warn(
        "redundancy-unserved",
        step.unserved +
            ". The database becomes unavailable. First add the zones or data halls (dataHall, "
            "or locality_data_hall in customParameters) and wait until all processes report "
            "them. Then change redundancy_mode in a second edit.",
        {list.number_of(step)});
  }
  if (!list.desired.automation.configure_database || !list.desired.automation.kill_processes) {
    list.warn("config-disabled",
              "configureDatabase or killProcesses is false, so the operator skips those steps.");
  }
  if (list.desired.automation.replacements.is_default) {
    list.warn("auto-replace-default",
              "automationOptions.replacements.enabled is not set, so the operator replaces "
              "failed process groups.");
  }
  if (!list.desired.buggify.block_removal.empty())
    list.warn("block-removal", fmt::format("buggify.blockRemoval prevents the removal of {}",
                                           fmt::join(list.desired.buggify.block_removal, ", ")));
  if (const auto& ignored = list.desired.buggify.ignore_during_restart; !ignored.empty()) {
    list.add_for(
        list.steps_of(Action::KillProcesses), "buggify", plan::Severity::Warning,
        fmt::format("buggify.ignoreDuringRestart skips {}, so the old command line stays in use",
                    fmt::join(ignored, ", ")));
  }
  const Version& running = list.snapshot.status.running_version;
  if (list.desired.ignore_upgradability && list.desired.version < running && running.is_known() &&
      !is_protocol_compatible(list.desired.version, running)) {
    list.warn("downgrade",
              fmt::format("ignoreUpgradabilityChecks allows the downgrade from {} to {}. The older "
                          "version may be unable to read the files of the newer one.",
                          to_string(running), to_string(list.desired.version)));
  }
  tell_buggified(list);
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "client-versions") || is_block(step, "downgrade"))
      list.add(step.gate, plan::Severity::Danger, step.observed);
    if (is_block(step, "isolated"))
      list.warn("isolated", fmt::format("{}: {}", fmt::join(step.targets, ", "), step.observed));
  }
}

}  // namespace ballast::fdb
