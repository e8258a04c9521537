// SPDX-License-Identifier: BSD-2-Clause
// The edits that `hfdb plan --goal` tries. operators/engine/goal.hpp explains the search.
#include "operators/engine/goal.hpp"

#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/manifest.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/resilience.hpp"
#include "fdb/checks/survival.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/model/counts.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::fdb {
namespace {

using doc::flow_text;
using operators::GoalChoice;

/// Makes the availability zone of its node the zone ID of each process.
GoalChoice zones_as_fault_domains(const Loaded& loaded) {
  const ClusterSpec& spec = loaded.desired;
  GoalChoice choice;
  if (spec.fault_domain.key != kube::kZoneLabel)
    choice.set.push_back(fmt::format("faultDomain.key={}", kube::kZoneLabel));
  choice.set.push_back(fmt::format("faultDomain.valueFrom={}", kZoneVariable));
  append_all(choice.set, node_label_access(loaded));
  // No running pod reports the new variable, so the operator would delete them all as one zone.
  if (spec.automation.deletion_mode != Mode::ProcessGroup)
    choice.set.emplace_back("automationOptions.deletionMode=ProcessGroup");
  return choice;
}

/// The storage class gets a template of its own, so that the log pods are not replaced too.
GoalChoice larger_storage_volumes(const Loaded& loaded, std::int64_t tenths) {
  const ProcessSettings& storage = loaded.desired.of(ProcessClass::Storage);
  const std::string path = "processes.storage.volumeClaimTemplate";
  GoalChoice choice;
  if (const doc::Tree* general =
          loaded.desired_spec.at({"processes", "general", "volumeClaimTemplate"});
      general != nullptr && storage.volume_is_general)
    choice.set.push_back(path + "=" + flow_text(*general));
  choice.set.push_back(path + ".spec.resources.requests.storage=" +
                       operators::grown_volume(storage.volume.bytes, tenths));
  return choice;
}

std::vector<operators::Ladder> fdb_ladders(const Loaded& loaded, const operators::Goal& goal,
                                           const std::string& unit, std::int64_t zones) {
  const ClusterSpec& spec = loaded.desired;
  const std::int64_t needed = std::max<std::int64_t>(goal.hosts, goal.survives_zone ? 1 : 0);
  GoalChoice layout;
  Redundancy redundancy = spec.redundancy();
  bool lacks_zones = false;
  // The other cluster objects of the database would have to make the same edit.
  if (!spec.shares_database()) {
    // Replicas that are kept apart only by host survive a zone by the scheduler's luck.
    const bool is_by_zone = unit == report::kAvailabilityZone;
    const bool needs_zones = goal.survives_zone && !is_by_zone && !redundancy.is_three_data_hall;
    if (needs_zones) layout = zones_as_fault_domains(loaded);
    if (redundancy.fault_tolerance < needed) {
      const char* mode = needed == 1 ? "double" : "triple";
      layout.set.push_back(fmt::format("databaseConfiguration.redundancy_mode={}", mode));
      redundancy = redundancy_of(mode);
    }
    lacks_zones = (needs_zones || is_by_zone) && zones < coordinator_count(redundancy, 1);
  }
  // No storage pod raises the tolerance of the mode, or gives each coordinator a zone of its own.
  if (redundancy.fault_tolerance < goal.hosts || (lacks_zones && !layout.set.empty())) return {};

  const std::int64_t pods = wanted_pods(spec)[index(ProcessClass::Storage)];
  const auto spread =
      spread_rule(spec, loaded.desired_spec, ProcessClass::Storage, kube::kHostLabel);
  const auto choice = [&loaded, layout, pods, spread](std::int64_t more, std::int64_t tenths) {
    GoalChoice one = layout;
    if (more > 0) one.set.push_back(fmt::format("processCounts.storage={}", pods + more));
    if (tenths > 0) one.add(larger_storage_volumes(loaded, tenths));
    one.pods = more + (tenths > 0 ? pods : 0);
    // The rule can copy the general template, which the layout may edit.
    if (spread.size() == 1 || layout.set.empty()) one.offer_rules(spread);
    return one;
  };
  return storage_ladders(goal, pods, spec.of(ProcessClass::Storage).volume.bytes, choice);
}

operators::GoalTrial fdb_trial(const Loaded& loaded, const PlanOptions& settings,
                               const GoalChoice& choice, const kube::SchedulingState& added,
                               std::uint64_t strategy) {
  // The simulation points to its snapshot, so they must live equally long.
  struct Tried {
    Cluster snapshot;
    ClusterSpec desired;
    Simulation simulation{};
  };
  doc::Tree document = loaded.desired_spec;
  const auto desired = assign_fields(loaded, settings.is_seed(), choice.set, document);
  if (!desired) return {};
  const auto tried = std::make_shared<Tried>(Tried{loaded.snapshot, *desired});
  add_new_nodes(added, tried->snapshot);
  PlanOptions options = settings;
  options.allow_unsafe = false;
  options.scheduler_strategy = strategy;
  tried->simulation = simulate(tried->snapshot, tried->desired, options);
  operators::GoalTrial trial;
  if (tried->simulation.ending != Ending::Blocked) {
    trial.components = {resilience_of(tried->simulation.world)};
    trial.other_placements = [tried] { return other_placements(tried->simulation.world); };
  }
  trial.lacks_nodes = contains(tried->simulation.steps, "unschedulable", &TraceStep::gate);
  trial.plan = [tried, options] {
    return plan_of(tried->snapshot, tried->desired, options, 0, tried->simulation);
  };
  return trial;
}

}  // namespace

engine::Answer respond(LoadedCluster cluster, const engine::Goal& goal) {
  if (!cluster.peers.empty())
    return engine::rejection({"F018",
                              "--goal",
                              "cannot be used with --peer, because it edits one cluster",
                              {},
                              Fault::Usage});

  Loaded& loaded = cluster.loaded;
  const PlanOptions& settings = cluster.options;
  const Cluster& snapshot = loaded.snapshot;
  const World now = make_world(snapshot, snapshot.spec, settings);
  operators::GoalSpace space{
      resilience_of(now), snapshot.scheduling ? *snapshot.scheduling : kube::SchedulingState(),
      filtered(
          snapshot.groups,
          [](const ProcessGroup& one) { return one.process_class == ProcessClass::Storage; },
          [](const ProcessGroup& one) { return host_of(one); })};
  space.ladders = [&](const auto& zones) {
    return std::vector<std::vector<operators::Ladder>>{
        fdb_ladders(loaded, goal, fault_unit(now), std::ssize(zones))};
  };
  space.simulate = [&](const GoalChoice& choice, const kube::SchedulingState& added,
                       std::uint64_t strategy) {
    return fdb_trial(loaded, settings, choice, added, strategy);
  };
  space.limits = goal.survives_zone && goal.hosts <= 2
                     ? "triple redundancy needs 5 availability zones"
                     : "no redundancy mode tolerates more than 2 failures";
  space.limits +=
      ", and the search does not try three_data_hall, regions or other scheduling rules";

  const plan::Plan* saved = cluster.request.saved;
  const auto found = saved != nullptr ? confirm_goal(goal, space, *saved)
                                      : search_goal(goal, space, *cluster.request.budget);
  if (!found) return engine::rejection({"F017", "--goal", found.error().message});

  // The request of a saved plan has these assignments already.
  if (saved == nullptr)
    loaded.desired =
        assign_fields(loaded, settings.is_seed(), found->edit.set, loaded.desired_spec).value();
  add_new_nodes(found->added, loaded.snapshot);
  auto planned = checked_plan(cluster, loaded.desired);
  if (!planned) return std::unexpected(planned.error());
  found->add_to(planned->plan);
  return response_for(cluster, std::move(*planned));
}

}  // namespace ballast::fdb
