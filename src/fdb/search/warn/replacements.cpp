// SPDX-License-Identifier: BSD-2-Clause
// What is replaced, why, and how much room old and new pods need side by side.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "ballast/fdb/search/simulate/waves.hpp"
#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {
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
  const Footprint now = list.start().latest_footprint;
  Footprint more = now;
  for (const Wave& wave : waves_of(list.simulation)) raise(more, wave.peak);
  for (const auto sum : kFootprintSums) more.*sum -= now.*sum;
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
        list.warn("unknown-group", id + " is listed for removal but does not exist", {}, id);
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
