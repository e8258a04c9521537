// SPDX-License-Identifier: BSD-2-Clause
// If PD does not respond, the operator can write the new template with partition 0. It does so if
// the force-upgrade annotation is set, or if PD has only one member.
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/search/basis/changes.hpp"
#include "pd.hpp"
#include <algorithm>

namespace ballast::tidb {

bool PdRules::may_force() const {
  const std::int64_t replicas = sum_of(live_.of(component_), &LiveSet::replicas);
  return input_.desired.force_upgrade ||
         (replicas < 2 && std::ranges::none_of(live_.members, &Member::peer));
}

bool PdRules::force_upgrade() {
  // If the status does not say whether PD responds, the quorum decides.
  if (live_.synced_of(component_).value_or(!is_quorum_lost()) || !may_force()) return true;
  return std::ranges::all_of(sets(), [&](const SetSpec& spec) {
    return changed_fields(spec.name).empty() || force_template(spec, *running(spec.name));
  });
}

bool PdRules::force_template(const SetSpec& spec, LiveSet& live) {
  const std::vector<std::string> fields = changed_fields(spec.name);
  const std::vector<std::int64_t> added = additions(spec.name);
  const std::vector<std::int64_t> removed = removals(spec.name);
  if (!check_template(spec, live) || !schedule(spec, added)) return false;
  // The same update writes the replicas. The members of removed pods stay in PD and must not
  // outnumber the others.
  const std::int64_t left = members() - std::ssize(removed);
  if (!removed.empty() && left < majority_of(members()) &&
      !journal_.reject(
          at(spec.name, pod_name(spec.statefulset, removed.front())),
          {"U-PD-QUORUM",
           fmt::format("a forced update does not delete members, so {} of {} pods must stay",
                       majority_of(members()), members()),
           fmt::format("only {} would", left)})) {
    return false;
  }

  Line& step = emit(Action::UpdateTemplate, at(spec.name, live.statefulset), "TEMPLATE_CHANGED",
                    "PD does not respond, so the update is forced and all pods may restart at once",
                    fmt::format("partition 0 fields {}", join(fields, ",")));
  step.partition = 0;
  step.forced = true;
  step.substeps = {
      fmt::format("change {} in the template of {}", join(fields, ", "), live.statefulset)};
  if (!added.empty() || !removed.empty())
    step.substeps.push_back(
        fmt::format("the same update sets its replicas to {}", target(spec.name)));
  step.changes = template_changes(live.spec, spec, input_.desired.form);
  step.waits = {wait_for("PD responds again")};
  step.commands = {watch_set(live.statefulset)};
  journal_.warn("W-FORCE-UPGRADE", live.statefulset,
                live.pods.size() == 1
                    ? "the forced update restarts the only PD pod of the set"
                    : fmt::format("the forced update may restart all {} PD pods of the set at once",
                                  live.pods.size()));

  live.spec = spec;
  live.current_revision = live.update_revision;
  for (LivePod& pod : live.pods) {
    pod.updated = true;
    live_.mark_healthy(component_, pod);
  }
  if (!added.empty() || !removed.empty()) force_replicas(spec, live);
  live_.synced_of(component_) = live_.healthy_members() >= majority_of(members());
  return require_quorum();
}

void PdRules::force_replicas(const SetSpec& spec, LiveSet& live) {
  const std::int64_t batch = ++simulation_.batches;
  const auto scale = [&](std::int64_t ordinal, std::int64_t change) -> Line& {
    Line& step = journal_.emit(scale_step(live, ordinal, change));
    step.batch = batch;
    step.reason_code = change > 0 ? "REPLICAS_RAISED" : "REPLICAS_LOWERED";
    step.reason = "the forced update also sets the replicas, without the usual checks";
    step.commands = {watch_pod(step.object)};
    return step;
  };
  for (const std::int64_t ordinal : additions(spec.name)) {
    Line& step = scale(ordinal, 1);
    step.waits = {wait_for(fmt::format("member {} is healthy", step.object))};
    add_pod(spec, live, ordinal);
  }
  std::vector<std::string> orphans;
  std::vector<std::string> commands;
  for (const std::int64_t ordinal : removals(spec.name)) {
    Line& step = scale(ordinal, -1);
    step.forced = true;
    step.waits = {wait_for(fmt::format("pod {} is gone", step.object))};
    remove_pod(live, ordinal);
    if (Member* member = live_.member_of(step.object)) member->healthy = false;
    orphans.push_back(step.object);
    commands.push_back(
        tidb::pdctl(input_, "member delete name " + member_name(input_, step.object)));
  }
  if (orphans.empty()) return;
  journal_.warn("W-MEMBER-LEFT", live.statefulset,
                fmt::format("a forced update does not delete members, so {} {} in PD without a pod "
                            "and only {} of {} members run. When PD responds, run: {}",
                            join(orphans, ", "), of_count(orphans.size(), "stays", "stay"),
                            live_.healthy_members(), members(), join(commands, "; ")));
}

}  // namespace ballast::tidb
