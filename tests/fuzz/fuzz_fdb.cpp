// SPDX-License-Identifier: BSD-2-Clause
// One file with a FoundationDBCluster and Kubernetes objects: whatever is accepted can be shown and
// planned, and the plan breaks no rule.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "fdb/backend/load.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/replay.hpp"
#include "fdb/cli/reports.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/state/documents.hpp"

namespace {

using namespace ballast;
using namespace ballast::fdb;

void check(const Loaded& loaded) {
  constexpr std::size_t kMostGroups = 40;  // keeps each run short
  World world = make_world(loaded.snapshot, loaded.snapshot.spec, {});
  update_status(world);
  (void)groups_to_text(group_table(world), loaded.snapshot);
  (void)doc::emit_yaml(resource_document(world, loaded.current_spec, false));
  if (loaded.snapshot.groups.size() > kMostGroups) return;
  int wanted = 0;
  for (const int count : world.wanted) wanted += count;
  if (wanted > static_cast<int>(kMostGroups)) return;
  const Spread spread = plan_spread(loaded.snapshot, loaded.desired, {3, false, false});
  (void)spread_to_text(spread, loaded.snapshot);
  (void)report::document_to_json(spread_document(spread, loaded.snapshot));
  PlanOptions options;
  options.max_passes = 20;
  const Planned planned =
      make_plan(loaded.snapshot, loaded.desired, options, loaded.desired_generation);
  if (!find_broken_rules({loaded.snapshot, loaded.desired, options, planned.simulation.steps})
           .empty())
    std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const operators::Source file("input", std::string(reinterpret_cast<const char*>(data), size));
  const engine::InputSet inputs{.current = {file}, .kube = {file}};
  const engine::Request request{.selection = {.now = 1772366400}};
  const auto loaded = load_cluster(inputs, request, {});
  if (loaded) {
    check(loaded->loaded);
  } else if (loaded.error().empty()) {
    std::abort();
  }
  return 0;
}
