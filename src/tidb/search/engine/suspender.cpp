// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "reconcilers.hpp"
#include <algorithm>

namespace ballast::tidb {

/// Whether the component still runs and is to be suspended.
bool Suspender::is_pending(const ComponentRow& row) const {
  return std::ranges::any_of(simulation_.input.desired.of(row.component), [&](const SetSpec& set) {
    return set.suspended && simulation_.live.find(row.component, set.name) != nullptr;
  });
}

bool Suspender::is_delayed(Component component) const {
  return is_changing(simulation_.live.phase_of(component)) ||
         std::ranges::any_of(kComponentTable, [&](const ComponentRow& other) {
           return other.suspend_rank < row_of(component).suspend_rank && is_pending(other);
         });
}

void Suspender::suspend_all() {
  Journal& journal = simulation_.journal;
  const std::size_t first = journal.made().size() + 1;
  auto rows = kComponentTable;
  std::ranges::sort(rows, {}, &ComponentRow::suspend_rank);
  std::vector<std::string> names;
  for (const ComponentRow& row : rows) {
    if (!is_pending(row)) continue;
    // A block stops only the components that are reconciled after it.
    const Line* fatal = journal.fatal_block();
    if (fatal != nullptr &&
        reconcile_rank(row.component) >= reconcile_rank(*journal.first_block()->component)) {
      ComponentView(simulation_, row.component).defer_changes(std::string(fatal->code));
      continue;
    }
    const std::size_t before = journal.steps.size();
    suspend(row);
    if (journal.steps.size() > before) names.emplace_back(row.name);
  }
  if (names.empty()) return;
  journal.warn("W-SUSPEND", simulation_.input.desired.name,
               fmt::format("{} {} suspended. The pods are deleted, so the service is unavailable "
                           "from step {} until you resume it. The PVCs are kept",
                           join(names, ", "), of_count(names.size(), "is", "are"), first));
}

void Suspender::suspend(const ComponentRow& row) {
  Journal& journal = simulation_.journal;
  const StatefulSetControl control(simulation_, row.component);
  const std::string& phase = simulation_.live.phase_of(row.component);
  for (const SetSpec& spec : control.sets()) {
    const LiveSet* live = control.running(spec.name);
    if (live == nullptr || !spec.suspended) continue;
    const Target target{row.component, spec.name, live->statefulset};
    const bool has_steps = std::ranges::any_of(journal.steps, [&](const Line& step) {
      return step.component == row.component && step.set == spec.name;
    });
    if (!has_steps && is_changing(phase)) {
      Line& wait = journal.emit(make_step(
          Action::Wait, target, "SUSPENDED",
          fmt::format("the component is in phase {}, and it is suspended when that ends", phase),
          "phase Normal"));
      wait.waits = {wait_for(fmt::format("{} is in phase Normal", row.name), "Normal", phase)};
    }
    Line& step = journal.emit(
        make_step(Action::DeleteStatefulSet, target, "SUSPENDED",
                  "suspension deletes the StatefulSet and its pods, and keeps the PVCs"));
    step.count = std::ssize(live->pods);
    step.waits = {wait_for(fmt::format("{} and all of its pods are gone", step.object))};
    step.commands = {
        {CommandUse::Watch, kubectl(simulation_.input, "get statefulset " + step.object)}};
    if (control.has_changes(spec))
      journal.warn("W-SUSPEND-WITH-CHANGES", live->statefulset,
                   "the other changes to this set take effect when it is resumed");
    control.erase_set(*live);
  }
}

}  // namespace ballast::tidb
