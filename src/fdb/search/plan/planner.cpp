// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/plan/planner.hpp"
#include "ballast/fdb/search/simulate/waves.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "../warn/differences.hpp"
#include "ballast/fdb/search/moments/weak_moments.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/operators/plan/event.hpp"
#include "ballast/plan/estimate.hpp"
#include "ballast/plan/outcome.hpp"
#include "parts.hpp"

namespace ballast::fdb {
namespace {

/// A wait for thousands of groups is told again and again, each time for a few less: they are named
/// the first time only.
class WaitNames {
 public:
  void shorten(const TraceStep& step, int number, plan::Step& out) {
    constexpr std::size_t kFew = 8;
    if (step.action != Action::Wait || step.targets.size() <= kFew) return;
    Named& named = named_[{step.reconciler, step.gate}];
    const bool is_known =
        named.targets != nullptr && std::ranges::includes(*named.targets, step.targets);
    if (!is_known) {
      named = {&step.targets, number};
      return;
    }
    out.targets.clear();
    out.detail += fmt::format("{}and {} more of the process groups of step {}",
                              out.detail.empty() ? "" : "; ", step.targets.size() - 1, named.step);
  }

 private:
  struct Named {
    const std::vector<std::string>* targets = nullptr;
    int step = 0;
  };
  std::map<std::pair<Reconciler, std::string>, Named> named_;
};

/// Whether the steps end the only lack of fault tolerance that the plan warns of. A failed pod
/// that is only recreated may fail again, so it must be removed.
bool restores_tolerance(const Cluster& snapshot, const ClusterSpec& desired,
                        const PlanOptions& options, const Simulation& simulation,
                        const plan::Plan& plan) {
  if (std::ranges::count(plan.warnings, "degraded", &plan::Warning::code) != 1 ||
      simulation.ending == Ending::Blocked)
    return false;
  const World start = make_world(snapshot, desired, options);
  const auto stays = [&](const ProcessGroup& group) {
    return is_stateful(group.process_class) && group.processes.empty() &&
           simulation.world.find(group.id) != nullptr;
  };
  return lacks_fault_tolerance(start) && lacks_data(start) &&
         std::ranges::none_of(snapshot.groups, stays) && !lacks_fault_tolerance(simulation.world) &&
         !lacks_data(simulation.world);
}

}  // namespace

Planned make_plan(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                  std::int64_t desired_generation) {
  Planned result;
  result.simulation = simulate(snapshot, desired, options);
  result.plan = plan_of(snapshot, desired, options, desired_generation, result.simulation);
  return result;
}

plan::Plan empty_plan(const Cluster& snapshot, const ClusterSpec& desired,
                      const PlanOptions& options, std::int64_t desired_generation) {
  plan::Plan plan;
  plan.system = plan::System::Fdb;
  plan.tool = "hfdb";
  plan.cluster = Value::map();
  plan.cluster.set("name", snapshot.name);
  plan.cluster.set("namespace", snapshot.name_space);
  if (!snapshot.uid.empty()) plan.cluster.set("uid", snapshot.uid);
  plan.cluster.set("generation", desired_generation);
  plan.profile = options.profile == Profile::Seed ? "seed" : "today";
  plan.now = kube::format_time(snapshot.now);
  plan.fingerprint = fingerprint(snapshot, desired);
  return plan;
}

plan::Plan plan_of(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                   std::int64_t desired_generation, const Simulation& simulation) {
  plan::Plan plan = empty_plan(snapshot, desired, options, desired_generation);
  const std::vector<Wave> waves = waves_of(simulation);
  GroupClasses classes(snapshot);
  WaitNames wait_names;
  std::size_t wave = 0;
  const auto describe = [&](const TraceStep& step, int number) -> operators::Event {
    if (step.action == Action::Blocked)
      return {block_of(snapshot, desired, options, simulation, step)};
    const auto i = static_cast<std::size_t>(&step - simulation.steps.data());
    while (waves[wave].last <= i) ++wave;
    plan::Step out = plan_step(snapshot, classes, simulation.steps, i, static_cast<int>(wave) + 1);
    wait_names.shorten(step, number, out);
    return {std::move(out), false, step.pass};
  };
  operators::to_plan(simulation.steps, {}, describe, plan);
  add_gates(snapshot, desired, simulation, plan);
  plan.assumptions = list_assumptions(snapshot, options, simulation);
  if (desired.automation.is_global && !plan.steps.empty()) {
    plan.notes.push_back(
        {"two-phase",
         "synchronizationMode global is not simulated. In that mode, exclusions, inclusions and "
         "restarts wait until the pending process groups of every operator are ready and nothing "
         "has changed for 30 s; after 5 min, the ready ones may be excluded alone. No coordinator "
         "is chosen among process groups that another operator removes. The plan shows this "
         "operator's steps without those waits"});
  }
  for (const Remark& note : snapshot.notes) {
    if (note.code != "not-in-crd") plan.notes.push_back({note.code, note.text});
  }
  plan.warnings = find_warnings(snapshot, desired, options, simulation);
  if (restores_tolerance(snapshot, desired, options, simulation, plan)) {
    plan.notes.push_back({"tolerance-restored",
                          "the failed process groups are removed or replaced, which restores the "
                          "fault tolerance"});
  }
  plan.totals = totals_of(snapshot, desired, simulation);
  if (options.rate_mib)
    plan::estimate_time(plan, {options.rate_mib, std::max(1, options.parallel)});
  add_byte_notes(snapshot, desired, simulation, plan);
  add_queues(desired, simulation, plan);
  append_all(plan.notes,
             wave_notes(simulation, waves, [](std::size_t n) { return static_cast<int>(n); }));
  add_summaries(snapshot, desired, simulation, plan);
  const CopiesDown copies =
      follow_copies(snapshot, desired.redundancy().fault_tolerance, simulation.steps);
  add_exposures(snapshot, copies, plan);
  plan.weakest = weakest_moments(snapshot, copies, simulation.steps);
  plan.result =
      simulation.ending == Ending::Skipped ? plan::Outcome::Skipped : plan::outcome_of(plan);
  review_differences(snapshot, desired, plan);
  set_headline(snapshot, desired, simulation, "", plan);
  return plan;
}

}  // namespace ballast::fdb
