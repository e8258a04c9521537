// SPDX-License-Identifier: BSD-2-Clause
// The library runs the code of `hbal -t FILE -G GROUP --format json`, and returns what it prints.
#include "ballast/ganeti.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/engine/crashes.hpp"

namespace ballast::ganeti {
namespace {

/// The default options of hbal, and an output that goes nowhere.
struct SilentRun {
  SilentRun() { settings.output.format = Format::Json; }

  cli::HbalSettings settings;
  ballast::cli::Streams streams{-1, -1};
  cli::Output output{streams, "hbal", "hbal", Format::Json};
};

cli::OrExit<plan::Plan> plan_of_group(Snapshot snapshot, const Part& part, SilentRun& run) {
  decide_recovery(snapshot, part, run.settings.request);
  const Cluster& cluster = snapshot.cluster;
  const cli::HbalSettings& settings = run.settings;
  if (cluster.instances.empty()) {
    return cli::finish_plan(cli::empty_plan(settings), snapshot, whole_part(cluster), settings,
                            /*force=*/false, run.output);
  }
  const auto report = cli::plan_group(snapshot, part, {}, settings, {}, run.output);
  if (!report) return std::unexpected(report.error());
  return cli::finish_plan(report->plan(), snapshot, part, settings,
                          cli::is_forced(cluster, settings), run.output);
}

}  // namespace

Result<SnapshotHandle> load_text_file(const std::string& path) {
  SilentRun run;
  run.settings.source.text_file = path;
  run.settings.load.recovers = true;
  auto snapshot = cli::load_snapshot(run.settings, run.output);
  if (!snapshot || !cli::apply_limits(*snapshot, run.settings.limits, run.output))
    return fail(run.output.error());
  return std::make_shared<const Snapshot>(std::move(*snapshot));
}

Result<std::vector<plan::Plan>> plan_balancing(const SnapshotHandle& snapshot) {
  if (!snapshot) return fail("the snapshot handle is null; get one from load_text_file()");
  SilentRun run;
  std::vector<plan::Plan> plans;
  for (const Part& part : parts_of(snapshot->cluster, snapshot->state)) {
    run.settings.group = snapshot->cluster[part.group].name;
    auto plan = plan_of_group(*snapshot, part, run);
    if (!plan) return fail(run.output.error());
    plans.push_back(std::move(*plan));
  }
  return plans;
}

}  // namespace ballast::ganeti
