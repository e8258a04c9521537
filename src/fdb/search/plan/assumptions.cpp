// SPDX-License-Identifier: BSD-2-Clause
// What a plan took for granted.
#include <algorithm>

#include "ballast/fdb/search/plan/planner.hpp"

namespace ballast::fdb {

std::vector<plan::CodedText> list_assumptions(const Cluster& snapshot, const PlanOptions& options,
                                              const Simulation& simulation) {
  std::vector<plan::CodedText> list;
  for (const Remark& remark : snapshot.assumptions) list.push_back({remark.code, remark.text});
  if (simulation.steps.empty()) return list;
  if (!snapshot.status.is_configured && !snapshot.given.database &&
      !simulation.world.spec.seed_connection_string.empty()) {
    list.push_back(
        {"seed-assumed",
         "the database that seedConnectionString names is available, and its configuration and "
         "coordinators need no change (no database status was given)"});
  }
  list.push_back({"optimistic-world",
                  "new pods start and data moves without delay, so all times are lower bounds"});
  if (!snapshot.groups.empty()) {
    if (!snapshot.given.pods)
      list.push_back({"pods-assumed",
                      "every process group has a healthy pod that matches the current spec (no "
                      "pods were given)"});
    if (!snapshot.given.volumes)
      list.push_back(
          {"volumes-assumed", "every PVC matches the current spec (no PVCs were given)"});
    if (!snapshot.given.database)
      list.push_back(
          {"database-assumed", "the database is healthy (no database status was given)"});
  }
  if (std::ranges::any_of(snapshot.database.foreign, &ForeignProcess::is_assumed)) {
    list.push_back(
        {"foreign-assumed",
         "the coordinators of other FoundationDBClusters are healthy and evenly spread"});
  }
  if (simulation.world.has_estimated_sizes) {
    list.push_back({"bytes-estimated",
                    "storage processes that report no size hold an equal share of the data"});
  }
  const bool adds = contains(simulation.steps, Action::CreatePod, &TraceStep::action);
  const PodScheduling& scheduling = simulation.world.scheduling;
  if (adds) {
    for (const Remark& one : scheduling.assumptions(simulation.world))
      list.push_back({one.code, one.text});
    const auto& objects = snapshot.scheduling;
    if (objects != nullptr && objects->volumes.empty() && objects->classes.empty() &&
        !contains(list, "A-SCHEDULING", &plan::CodedText::code))
      list.push_back({"A-VOLUMES", "every new PVC gets a volume (no volume list was given)"});
  }
  if (adds && !options.existing_zones && !scheduling.decides_zones())
    list.push_back({"new-zones", "each new pod is scheduled in its own zone"});
  return list;
}

}  // namespace ballast::fdb
