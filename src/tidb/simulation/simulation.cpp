// SPDX-License-Identifier: BSD-2-Clause
// The simulated cluster and its journal.
#include "tidb/simulation/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "operators/plan/volume_gaps.hpp"
#include "report/verdict/system_table.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/review.hpp"

namespace ballast::tidb {

Outcome Simulation::finish() {
  if (capacity.is_active()) {
    journal.leftovers = capacity.leftovers();
    journal.scheduler = std::make_shared<const kube::Scheduler>(capacity.scheduler());
  }
  std::vector<CodedText> assumed = capacity.assumptions();
  operators::add_volume_gaps(assumed,
                             input.live.scheduling && !input.live.scheduling->classes.empty());
  for (const auto& [code, text] : assumed) journal.assume(code, text);
  return journal.finish();
}

ComponentView::ComponentView(Simulation& simulation, Component component)
    : simulation_(simulation),
      input_(simulation.input),
      live_(simulation.live),
      journal_(simulation.journal),
      component_(component),
      row_(row_of(component)) {
  const auto& all = input_.desired.of(component);
  sets_.assign(all.begin(), all.end());
  if (const auto order = input_.options.order.find(component);
      order != input_.options.order.end()) {
    std::ranges::stable_sort(sets_, {}, [&](const SetSpec& spec) {
      return std::ranges::find(order->second, spec.name);
    });
  }
  if (!is_in_spec()) return;  // The operator leaves a component alone if the spec omits it.
  removed_.reserve(input_.live.of(component).size());
  for (const LiveSet& set : input_.live.of(component)) {
    if (desired(set.name) == nullptr) removed_.push_back(set.name);
  }
}

bool ComponentView::wants_suspension() const {
  return std::ranges::any_of(input_.desired.of(component_), &SetSpec::suspended);
}

std::int64_t ComponentView::pod_count() const {
  return sum_of(live_.of(component_), [](const LiveSet& set) { return std::ssize(set.pods); });
}

std::int64_t ComponentView::failover_pods(std::string_view set) const {
  const LiveSet* live = running(set);
  return live == nullptr ? 0 : live->failover_pods(input_.options.profile);
}

const Replacement* ComponentView::replacement(std::string_view set) const {
  if (simulation_.replacements.empty()) return nullptr;
  const auto found = simulation_.replacements.find(desired(set));
  return found == simulation_.replacements.end() ? nullptr : &found->second;
}

std::int64_t ComponentView::target(std::string_view set) const {
  const SetSpec* spec = desired(set);
  return spec == nullptr ? 0
                         : spec->replicas + failover_pods(set) +
                               lookup(simulation_.replacements, spec).spare_pods;
}

std::vector<std::int64_t> ComponentView::additions(std::string_view set) const {
  const SetSpec* spec = desired(set);
  const LiveSet* live = running(set);
  if (spec == nullptr || live == nullptr) return {};
  return filtered(ordinals(target(set), spec->slots),
                  [&](std::int64_t ordinal) { return live->pod(ordinal) == nullptr; });
}

std::vector<std::int64_t> ComponentView::removals(std::string_view set) const {
  const SetSpec* spec = desired(set);
  const LiveSet* live = running(set);
  if (live == nullptr) return {};
  const auto kept =
      spec == nullptr ? std::vector<std::int64_t>{} : ordinals(target(set), spec->slots);
  std::vector<std::int64_t> result;
  for (auto pod = live->pods.rbegin(); pod != live->pods.rend(); ++pod) {
    if (!std::ranges::binary_search(kept, pod->ordinal)) result.push_back(pod->ordinal);
  }
  return result;
}

std::vector<std::string> ComponentView::changed_fields(std::string_view set) const {
  const SetSpec* spec = desired(set);
  const LiveSet* live = running(set);
  if (spec == nullptr || live == nullptr) return {};
  return changed_fields(live->spec, *spec);
}

std::vector<std::string> ComponentView::changed_fields(const SetSpec& before,
                                                       const SetSpec& after) {
  std::vector<std::string> fields = restart_fields(before, after);
  for (std::string& field : fields) field = field.substr(0, field.find('.'));
  fields.erase(std::unique(fields.begin(), fields.end()), fields.end());
  return fields;
}

bool ComponentView::changes_pod_spec(std::string_view set) const {
  return std::ranges::any_of(changed_fields(set), [](const std::string& field) {
    return field != "annotations" && field != "labels";
  });
}

bool ComponentView::is_manual(const SetSpec& spec, const LiveSet& live) const {
  // Operator v1.6 writes the desired strategy together with a new template.
  const bool keeps_strategy = !is_v16() || changed_fields(spec.name).empty();
  return spec.on_delete || (!live.rolling_update && row_.has_partition && keeps_strategy);
}

bool ComponentView::needs_upgrade(const SetSpec& spec) const {
  const LiveSet* live = running(spec.name);
  if (live == nullptr || (spec.replicas == 0 && !row_.upgrades_when_empty)) return false;
  return !changed_fields(spec.name).empty() || live->rolling();
}

bool ComponentView::has_changes(const SetSpec& spec) const {
  const LiveSet* live = running(spec.name);
  return live == nullptr || !additions(spec.name).empty() || !removals(spec.name).empty() ||
         needs_upgrade(spec) || !changed_fields(spec.name).empty() ||
         is_replacement_due(live_, *live, spec) || spec.storage_bytes != live->spec.storage_bytes ||
         spec.storage_class != live->spec.storage_class || !config_fields(live->spec, spec).empty();
}

bool ComponentView::follows_earlier_change() const {
  const auto& steps = journal_.steps;
  // The operator adds the pod for a newly found failure only in a later reconcile.
  const auto is_new_failover = [&](const Line& added) {
    return added.reason_code == "FAILOVER_RECORDED" &&
           std::ranges::any_of(steps, [&](const Line& step) {
             return step.component == added.component &&
                    (step.action == Action::FailoverMark || step.action == Action::FailoverReplace);
           });
  };
  return std::ranges::any_of(steps, [&](const Line& step) {
    const bool is_change = step.action == Action::UpdateTemplate || is_scaling(step) ||
                           step.action == Action::RestartPod;
    return is_change && row_.upgrades_after.contains(*step.component) && !is_new_failover(step);
  });
}

void ComponentView::defer_changes(const std::string& code) const {
  for (const SetSpec& spec : sets_) {
    if (has_changes(spec)) journal_.defer(at(spec.name), code);
  }
  for (const std::string& set : removed_) journal_.defer(at(set), code);
}

Line& ComponentView::emit(Action action, Target target, std::string reason_code, std::string reason,
                          std::string detail) const {
  return journal_.emit(make_step(action, std::move(target), std::move(reason_code),
                                 std::move(reason), std::move(detail)));
}

void ComponentView::assume_expansion(const std::string& storage_class) const {
  const auto is_used = [&](const kube::StorageClass& one) {
    return storage_class.empty() ? one.is_default : one.name == storage_class;
  };
  if (live_.scheduling && std::ranges::any_of(live_.scheduling->classes, is_used)) return;
  journal_.assume("A-EXPANSION", fmt::format("StorageClass {} allows volume expansion",
                                             storage_class.empty() ? "(default)" : storage_class));
}

Line make_step(Action action, Target target, std::string reason_code, std::string reason,
               std::string detail) {
  Line step;
  step.action = action;
  step.component = target.component;
  step.set = std::move(target.set);
  step.object = std::move(target.object);
  step.detail = std::move(detail);
  step.reason_code = std::move(reason_code);
  step.reason = std::move(reason);
  step.bytes = 0;
  return step;
}

Line make_wait(Target pod, std::string reason, plan::Wait wait) {
  Line step =
      make_step(Action::Wait, std::move(pod), "ROLLING_CONTINUES", std::move(reason), "ready");
  step.until_ready = true;
  step.waits = {std::move(wait)};
  return step;
}

Line& Journal::emit(Line step) {
  step.phase = pass;
  return record(std::move(step));
}

Line Journal::make_block(Target target, Violation violation) const {
  Line step = make_step(Action::Blocked, std::move(target), "", "");
  step.phase = pass;
  return blocked(std::move(step), std::move(violation.code), std::move(violation.required),
                 std::move(violation.observed));
}

bool Journal::block(Target target, Violation violation) {
  record(make_block(std::move(target), std::move(violation)));
  return false;
}

bool Journal::block_or_wait(Target target, Violation violation) {
  Line wait = make_wait(
      target,
      fmt::format("assumed to clear by itself ({}): {}", violation.code, violation.observed),
      wait_for(violation.required, violation.required, violation.observed));
  wait.phase = pass;
  wait.commands = {
      {CommandUse::Watch, kubectl(*input_, fmt::format("get pod {} -o wide", wait.object))}};
  return Shared::block_or_wait(make_block(std::move(target), std::move(violation)),
                               std::move(wait));
}

bool Journal::reject(Target target, Violation violation) {
  assert(operators::is_refusal(violation.code));
  const Line block = make_block(std::move(target), std::move(violation));
  return Shared::reject(block, danger_of(block, steps.size()));
}

void Journal::defer(Target target, const std::string& code) {
  Line step = make_step(Action::Deferred, std::move(target), "",
                        fmt::format("not reconciled until the block {} is resolved", code), code);
  step.code = code;
  record(std::move(step));
}

void Journal::warn(std::string code, std::string subject, std::string text) {
  add_warning(*this, std::move(code), std::move(subject), std::move(text));
}

bool Journal::has_steps(Component component) const {
  return contains(steps, component, &Line::component);
}

const Line* Journal::fatal_block() const {
  return find_where(steps, [](const Line& line) {
    return line.action == Action::Blocked && !report::has_trait(line.code, report::Trait::Passable);
  });
}

Outcome Journal::finish() {
  std::ranges::stable_sort(
      warnings, {}, [](const plan::Warning& w) { return std::pair(w.code, w.subject.name); });
  return std::move(static_cast<Outcome&>(*this));
}

std::int64_t StatefulSetControl::total_target() const {
  return sum_of(sets(), [&](const SetSpec& spec) { return target(spec.name); });
}

std::optional<std::vector<Capacity::Placed>> StatefulSetControl::schedule(
    const SetSpec& spec, const std::vector<std::int64_t>& ordinals) const {
  const auto pods =
      mapped(ordinals, [&](std::int64_t ordinal) { return pod_name(spec.statefulset, ordinal); });
  std::vector<Capacity::Placed> placed;
  const auto refusal = simulation_.capacity.add(spec, pods, total_target(), placed);
  if (refusal && !journal_.reject(at(spec.name, refusal->pod),
                                  {"U-CAPACITY", "every new pod needs a node", refusal->text}))
    return std::nullopt;
  return placed;
}

bool StatefulSetControl::check_data_directory(const SetSpec& spec, const LiveSet& live) const {
  return spec.data_sub_dir == live.spec.data_sub_dir ||
         journal_.reject(at(spec.name, live.pods.empty() ? "-" : live.pods.back().name),
                         {"U-DATA-SUBDIR", "dataSubDir must not change",
                          "the pods would start on an empty directory"});
}

bool StatefulSetControl::check_template(const SetSpec& spec, const LiveSet& live) const {
  if (!check_data_directory(spec, live)) return false;
  const std::vector<std::string> fields = changed_fields(live.spec, spec);
  const bool changes_mounts =
      contains(fields, "storageVolumes") || contains(fields, "storageClaims");
  for (const std::string& name : spec.claim_templates) {
    if (!is_v16() || !changes_mounts || (row_.is_optional && uses_replacement(live, spec)) ||
        contains(live.spec.claim_templates, name))
      continue;
    return journal_.block(at(spec.name, live.statefulset),
                          {"B-VOLUME-MOUNT", "every mounted volume needs a PVC template",
                           fmt::format("the StatefulSet has none for {}", name)});
  }

  std::vector<std::string> pods;
  for (auto pod = live.pods.rbegin(); pod != live.pods.rend(); ++pod) {
    if (!fields.empty() || !pod->updated) pods.push_back(pod->name);
  }
  const auto refusal = simulation_.capacity.restart(spec, pods, total_target());
  return !refusal ||
         journal_.reject(at(spec.name, refusal->pod),
                         {"U-CAPACITY", "every restarted pod needs a node", refusal->text});
}

Line StatefulSetControl::scale_step(const LiveSet& live, std::int64_t ordinal,
                                    std::int64_t change) const {
  assert(change == 1 || change == -1);
  const std::int64_t count = std::ssize(live.pods);
  const LivePod* pod = live.pod(ordinal);
  Line step =
      make_step(change > 0 ? Action::ScaleOut : Action::ScaleIn,
                at(live.name, pod != nullptr ? pod->name : pod_name(live.statefulset, ordinal)), "",
                "", fmt::format("replicas {}->{}", count, count + change));
  step.ordinal = ordinal;
  step.replicas_before = count;
  step.replicas_after = count + change;
  return step;
}

void StatefulSetControl::add_pod(const SetSpec& spec, LiveSet& live, std::int64_t ordinal) const {
  assert(live.pod(ordinal) == nullptr);
  LivePod pod;
  pod.ordinal = ordinal;
  pod.name = pod_name(spec.statefulset, ordinal);
  register_pod(pod.name);
  live.add_pod(std::move(pod), spec, input_.options.profile);
}

void StatefulSetControl::remove_pod(LiveSet& live, std::int64_t ordinal) const {
  assert(live.pod(ordinal) != nullptr);
  simulation_.capacity.remove(live.pod(ordinal)->name);
  std::erase_if(live.pods, [&](const LivePod& pod) { return pod.ordinal == ordinal; });
  live.replicas = std::ssize(live.pods);
}

void StatefulSetControl::erase_set(const LiveSet& live) const {
  for (const LivePod& pod : live.pods) simulation_.capacity.remove(pod.name);
  auto& all = live_.of(component_);
  all.erase(all.begin() + (&live - all.data()));
}

void StatefulSetControl::register_pod(const std::string& pod) const {
  if (row_.is_member() && live_.member_of(pod) == nullptr) live_.members.emplace_back().name = pod;
  if (row_.is_store()) live_.add_store(component_, pod);
}

}  // namespace ballast::tidb
