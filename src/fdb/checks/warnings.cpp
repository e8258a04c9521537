// SPDX-License-Identifier: BSD-2-Clause
// The warnings of a plan, and those about its restarts and replacements.
#include "fdb/checks/warnings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/checks/states.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/simulate.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::fdb {

// What the plan risks.

void WarningList::warn(const std::string& code, std::string text, std::vector<int> steps,
                       const std::string& subject) {
  add(code, report::severity_in_table(code), std::move(text), std::move(steps), subject);
}

void WarningList::warn_for(std::vector<int> steps, const std::string& code, std::string text) {
  add_for(std::move(steps), code, report::severity_in_table(code), std::move(text));
}

void apply_rules(std::span<const ClusterRule> rules, WarningList& list) {
  operators::RuleContext context{plan::System::Fdb};
  if (list.snapshot.database.is_given) context.given.insert(operators::Needs::DatabaseStatus);
  if (list.snapshot.operator_process) context.given.insert(operators::Needs::Operator);
  std::vector<plan::Warning> warnings;
  run_rules(rules, list, context, warnings);
  list.add_all(warnings);
}

std::vector<ProcessClass> desired_classes(const WarningList& list) {
  std::vector<ProcessClass> classes;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (list.simulation.world.wanted[i] > 0) classes.push_back(class_at(i));
  }
  return classes;
}

operators::Registry own_rules() {
  operators::Registry rules;
  enlist_process_rules(rules);
  enlist_operator_rules(rules);
  enlist_field_rules(rules);
  return rules;
}

std::vector<plan::Warning> all_warnings(WarningList& list) {
  warn_of_destruction(list);
  warn_of_removals(list);
  warn_of_servers(list);
  warn_of_upgrade(list);
  warn_of_operator_rules(list);
  warn_of_modes(list);
  warn_of_coordinators(list);
  warn_of_replacements(list);
  warn_of_recoveries(list);
  warn_of_zones(list);
  warn_of_space(list);
  warn_of_configuration(list);
  warn_of_snapshot(list);
  warn_of_zone_order(list);
  return list.take();
}

void warn_of_modes(WarningList& list) {
  const auto removes = list.steps_of(Action::DeleteResources);
  const auto recreates = list.steps_of(Action::DeletePod);
  const Automation& rules = list.desired.automation;
  // With one replica, any restart stops the database, but the volumes keep the data.
  const bool is_single = list.desired.redundancy().fault_tolerance == 0 &&
                         required_zones(list.snapshot.database, list.snapshot.spec) == 1;
  const bool removes_all = rules.removal_mode == Mode::All && !removes.empty();
  const bool recreates_all = rules.deletion_mode == Mode::All && !recreates.empty();
  if (removes_all || recreates_all) {
    const std::string_view modes = !removes_all    ? "deletionMode"
                                   : recreates_all ? "deletionMode and removalMode"
                                                   : "removalMode";
    list.add("mode-all", is_single ? plan::Severity::Warning : plan::Severity::Danger,
             fmt::format("All affected pods are deleted at once, with no wait between zones. To "
                         "avoid this, change {} in automationOptions from All to Zone.",
                         modes),
             removes_all ? removes : recreates);
  }
  const auto is_mode_none = [](const TraceStep& step) { return is_block(step, "mode-none"); };
  if (std::ranges::any_of(list.simulation.steps, is_mode_none))
    list.warn("mode-none", "removalMode or deletionMode is None, so the change never finishes.");
  if (is_single) {
    list.warn_for(recreates, "single-replica",
                  "Redundancy mode single keeps only one replica of the data, so the database is "
                  "unavailable while a pod restarts.");
  } else if (list.desired.redundancy().fault_tolerance == 0 &&
             !(removes.empty() && recreates.empty())) {
    list.add("low-tolerance", plan::Severity::Danger,
             "Redundancy mode single keeps only one replica of the data.");
  }
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "fault-tolerance")) {
      list.add("low-tolerance", plan::Severity::Warning, step.observed + ", so removals wait");
    }
    if (is_block(step, "no-address")) {
      list.warn("no-address", fmt::format("{}: {}", fmt::join(step.targets, ", "), step.observed),
                {}, step.targets.front());
    }
  }
  list.warn_for(list.steps_of(Action::MarkForRemoval), "mark-is-permanent",
                "Reverting the spec does not bring back groups that are marked for removal.");
}

// Restarts, pauses, long waits, and exclusions that hold each other up or start early.

namespace {

constexpr std::int64_t kLongWait = 600;

/// Any other step causes one only if it displaces a process of the transaction system.
bool causes_recovery(const TraceStep& step) {
  return step.action == Action::ChangeCoordinators || step.action == Action::KillProcesses ||
         step.action == Action::ConfigureDatabase;
}

void warn_of_pauses(WarningList& list) {
  list.warn_for(list.steps_of(Action::KillProcesses), "bounce-all",
                "All affected processes restart at once.");
  std::set<int> stops;
  std::ptrdiff_t displaced = 0;
  for (const PlanState& state : states_of(list.simulation)) {
    if (state.assessment->displaced > displaced) stops.insert(state.step);
    displaced = state.assessment->displaced;
  }
  const auto recoveries = list.steps_with([&](const TraceStep& step) {
    return causes_recovery(step) || stops.contains(list.number_of(step));
  });
  list.warn_for(recoveries, "recovery",
                fmt::format("{} step{} a recovery, which pauses writes for a few seconds{}",
                            recoveries.size(), recoveries.size() == 1 ? " causes" : "s cause",
                            recoveries.size() == 1 ? "" : " each time"));
  const std::int64_t total = list.simulation.world.now - list.snapshot.now;
  if (total > kLongWait) {
    list.warn("long-wait",
              fmt::format("The operator's own waits take more than {}.", duration_text(kLongWait)));
  }
}

void warn_of_exclusions(WarningList& list) {
  std::set<std::string> stops;
  const auto stopped = list.steps_with([&](const TraceStep& step) {
    if (!step.stopped_by.empty()) stops.insert(step.stopped_by);
    return !step.stopped_by.empty();
  });
  list.warn_for(stopped, "transaction-class-blocks",
                fmt::format("While class {} has too few healthy processes, the operator excludes "
                            "nothing, not even storage processes.",
                            fmt::join(stops, ", ")));
  const auto early = list.steps_with([](const TraceStep& step) { return step.uses_slack; });
  list.warn_for(
      early, "early-exclusion",
      fmt::format("Exclusions can start while up to {} of the desired process groups (the "
                  "fault tolerance) do not report yet.",
                  list.desired.redundancy().fault_tolerance));
}

void warn_of_tls(WarningList& list) {
  const bool exists = !list.snapshot.groups.empty();
  const bool now = exists && list.snapshot.spec.enable_tls;
  const bool wished = list.desired.enable_tls;
  if (now == wished || (!exists && list.simulation.steps.empty())) return;
  if (exists && contains(changed_pod_shapes(list.snapshot.spec, list.desired), true)) {
    list.warn(
        "tls-and-pods",
        predates(list.desired, since::kTlsAlone)
            ? "TLS and the pod templates change in one edit. Before 2.11, the operator does not "
              "restart processes in outdated pods, so the TLS conversion can get stuck. Change the "
              "pods first."
            : "TLS and the pod templates change in one edit. The pods are updated only after the "
              "TLS conversion, but the processes need the certificates before it. Roll out the "
              "certificates first.");
  } else if (wished) {
    list.warn("tls-unchecked",
              fmt::format("The pods, the operator and every client need a valid certificate{}.",
                          exists ? " before the switch to TLS" : ""));
  }
}

}  // namespace

void warn_of_recoveries(WarningList& list) {
  warn_of_pauses(list);
  warn_of_exclusions(list);
  warn_of_tls(list);
}

// What is replaced, why, and how much room old and new pods need side by side.

namespace {

/// Groups that the plan replaces because they are not as wished, with the steps that mark them.
struct Misfits {
  std::vector<const ProcessGroup*> groups;  ///< those of the snapshot
  std::size_t count = 0;
  std::vector<int> steps;
  bool for_volumes = false;
};

Misfits misfits_of(const WarningList& list) {
  Misfits found;
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action != Action::MarkForRemoval ||
        step.reconciler != Reconciler::ReplaceMisconfiguredProcessGroups)
      continue;
    found.count += step.targets.size();
    found.steps.push_back(list.number_of(step));
    found.for_volumes = found.for_volumes || step.reason == "pvc-spec";
    for (const std::string& id : step.targets) {
      if (const ProcessGroup* group = list.snapshot.find(id)) found.groups.push_back(group);
    }
  }
  return found;
}

void warn_of_extra_room(WarningList& list, const Misfits& misfits) {
  if (misfits.count <= 1 || list.desired.automation.max_concurrent_replacements ||
      list.options.profile != Profile::Today)
    return;
  const Footprint more = extra_footprint(list.start(), list.simulation);
  if (more.pods <= 0) return;
  list.warn("unbounded-replacement",
            fmt::format("maxConcurrentReplacements is not set, so all replacements run at "
                        "once. This needs capacity for up to {} more pods: {}",
                        more.pods, room_text(more)),
            misfits.steps);
}

void warn_of_general_scope(WarningList& list, const Misfits& misfits) {
  std::set<std::string_view> hit;
  if (misfits.groups.empty()) return;
  // Pods that are recreated instead of replaced are affected too.
  for (const ProcessGroup& group : list.snapshot.groups) {
    const ProcessSettings& settings = list.desired.of(group.process_class);
    const ProcessSettings& old = list.snapshot.spec.of(group.process_class);
    const bool by_volume = is_stateful(group.process_class) && settings.volume_is_general &&
                           settings.volume.hash != old.volume.hash;
    const bool by_pod = settings.pod_is_general && settings.pod.effective != old.pod.effective;
    if (by_volume || by_pod) hit.insert(name(group.process_class));
  }
  if (hit.size() <= 1) return;
  list.warn("general-scope",
            fmt::format("The setting is in processes.general, so it affects the classes {}.",
                        fmt::join(hit, ", ")),
            misfits.steps);
}

/// A similar ID is not suggested, because it belongs to a group that the user may want to keep.
std::string unknown_group_text(const Cluster& snapshot, const std::string& id) {
  for (const ProcessGroup& group : snapshot.groups) {
    if (id ==
        (group.pod ? group.pod->name : pod_name(snapshot.name, group.process_class, group.number)))
      return fmt::format(
          "{} is the name of a pod, so the operator ignores it. To remove this pod, list its "
          "process group ID, {}.",
          id, group.id);
  }
  return id + " is listed for removal but does not exist";
}

void warn_of_named(WarningList& list) {
  for (const std::string& id : list.desired.groups_to_remove_without_exclusion) {
    const ProcessGroup* group = list.snapshot.find(id);
    if (group != nullptr && group->pod &&
        group->pod->servers != list.desired.density(group->process_class)) {
      list.warn("data-loss-density",
                id + " has a different number of servers per pod and is listed for removal without "
                     "exclusion",
                {}, id);
    }
  }
  for (const auto* named :
       {&list.desired.groups_to_remove, &list.desired.groups_to_remove_without_exclusion}) {
    for (const std::string& id : *named) {
      if (list.snapshot.find(id) == nullptr)
        list.warn("unknown-group", unknown_group_text(list.snapshot, id), {}, id);
    }
  }
}

/// Claims whose stored hash is no answer to any spec that was given.
void warn_of_claims(WarningList& list) {
  std::vector<std::string> odd;
  for (const ProcessGroup& group : list.snapshot.groups) {
    if (!group.volume || group.volume->is_assumed || group.is_marked()) continue;
    const std::string& hash = group.volume->spec_hash;
    if (hash != list.snapshot.spec.processes[index(group.process_class)].volume.hash &&
        hash != list.desired.processes[index(group.process_class)].volume.hash)
      odd.push_back(group.id);
  }
  if (odd.empty()) return;
  list.warn(
      "pvc-hash",
      fmt::format(
          "{}: the PVC's annotation foundationdb.org/last-applied-spec is missing or matches no "
          "given spec. The operator treats this as MissingPVC and replaces the process groups",
          fmt::join(odd, ", ")));
}

/// Start command and pods change in one edit.
void warn_of_pod_and_knob(WarningList& list) {
  std::set<std::string_view> both;
  for (const ProcessGroup& group : list.snapshot.groups) {
    const std::size_t i = index(group.process_class);
    const ProcessSettings& old = list.snapshot.spec.processes[i];
    const ProcessSettings& wished = list.desired.processes[i];
    if (old.custom_parameters != wished.custom_parameters &&
        old.pod.effective != wished.pod.effective)
      both.insert(name(group.process_class));
  }
  if (both.empty()) return;
  list.warn("pod-and-knob",
            fmt::format("customParameters and the pod template of {} change together. The restart "
                        "waits for the pods, and the pods wait for full fault tolerance.",
                        fmt::join(both, ", ")));
}

/// Groups that are replaced because their pods find no node: their replacements need one as well.
void warn_of_lacking_nodes(WarningList& list) {
  std::vector<int> steps;
  std::string text;
  for (const TraceStep& step : list.simulation.steps) {
    if (step.action != Action::MarkForRemoval || step.reason != "failed") continue;
    for (const std::string& id : step.targets) {
      const ProcessGroup* group = list.snapshot.find(id);
      if (group == nullptr || !group->pod || group->pod->unschedulable.empty()) continue;
      text += fmt::format("{}{}: {}", text.empty() ? "" : "; ", id, group->pod->unschedulable);
      append_once(steps, list.number_of(step));
    }
  }
  list.warn_for(
      steps, "replacement-unschedulable",
      "these pods cannot be scheduled, and their replacements may not be either: " + text);
}

}  // namespace

void warn_of_replacements(WarningList& list) {
  const Misfits misfits = misfits_of(list);
  warn_of_extra_room(list, misfits);
  warn_of_general_scope(list, misfits);
  if (misfits.for_volumes) {
    list.warn("pvc-immutable",
              "The operator never resizes a PVC, so a volume change replaces the process groups.",
              misfits.steps);
  }
  list.warn_for(
      list.steps_of(Action::AddProcessGroup), "random-ids",
      "The IDs of new process groups are placeholders, because the operator picks random numbers.");
  warn_of_named(list);
  warn_of_claims(list);
  warn_of_pod_and_knob(list);
  warn_of_lacking_nodes(list);
}

}  // namespace ballast::fdb
