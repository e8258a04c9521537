// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti.hpp"
#include "core/input.hpp"
#include "core/version.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/replay.hpp"

namespace ballast::ganeti {

Result<SnapshotHandle> load_text_file(const std::string& path) {
  const auto content = read_input(path);
  if (!content) return tl::unexpected(content.error());
  auto snapshot = read_text(*content, path, {});
  if (!snapshot) return tl::unexpected(snapshot.error());
  if (const auto ready = run_pipeline(*snapshot, {}); !ready) return tl::unexpected(ready.error());
  // This is the default of hbal, --min-disk=0: a move may use all free disk space.
  set_min_disk(*snapshot, 0);
  return std::make_shared<const Snapshot>(std::move(*snapshot));
}

Result<std::vector<plan::Plan>> plan_balancing(const SnapshotHandle& handle) {
  const Snapshot& snapshot = *handle;
  const Cluster& cluster = snapshot.cluster;
  std::vector<plan::Plan> plans;
  for (const Part& part : parts_of(cluster, snapshot.state)) {
    const auto found = balance(cluster, snapshot.state, part, {});
    plan::Plan plan = balance_plan(cluster, snapshot.state, part, found,
                                   job_sets(cluster, found.steps), /*ignore_soft_errors=*/false);
    plan.tool = "hbal";
    plan.tool_version = kVersion;
    plan.options = Value::map().set("group", cluster[part.group].name);
    plan.fingerprint = fingerprint(cluster, snapshot.state);
    PlanState state(cluster, snapshot.state, part.nodes, /*force=*/false, plan);
    if (!plan::replay(plan, state).problems.empty())
      return tl::unexpected(Error{"internal error: the plan for node group " +
                                      cluster[part.group].name + " fails its replay",
                                  {}});
    plans.push_back(std::move(plan));
  }
  return plans;
}

}  // namespace ballast::ganeti
