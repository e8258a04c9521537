// SPDX-License-Identifier: BSD-2-Clause
// From a simulation to a plan.
#include <fmt/format.h>

#include <algorithm>

#include "core/find.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "kube/object.hpp"
#include "operators/plan/journal.hpp"
#include "plan/changes.hpp"
#include "plan/estimate.hpp"
#include "report/verdict/facts.hpp"
#include "tidb/checks/conditions.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/engine/hand_steps.hpp"
#include "tidb/engine/to_plan.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

Value system_facts(const Line& step) {
  Value facts = Value::map();
  if (step.is_by_hand) facts.set(report::kByHand, true);
  if (step.action == Action::CordonNode) return facts;
  facts.set("component", component_label(step));
  if (!step.set.empty()) facts.set("set", step.set);
  if (step.ordinal >= 0) facts.set("ordinal", step.ordinal);
  if (step.partition) facts.set("partition", *step.partition);
  if (step.store != 0) facts.set("store", fmt::format("{}", step.store));
  if (step.batch) facts.set("batch", *step.batch);
  if (!step.node.empty()) {
    Value placement = Value::map();
    placement.set("node", step.node);
    if (!step.volume.empty()) placement.set("volume", step.volume);
    facts.set("placement", std::move(placement));
  }
  if (!step.placements.empty()) facts.set("placements", text_list(step.placements));
  if (const auto* more = step.facts.get<ValueMap>()) {
    for (const auto& [key, value] : *more) facts.set(key, value);
  }
  return facts;
}

plan::Step plan_step(const Line& step) {
  plan::Step result;
  result.action = name_of(step.action);
  result.subject = {std::string(object_kind(step.action)), step.object, set_label(step)};
  if (step.action == Action::CordonNode) result.subject.group.clear();
  result.reason.code = step.reason_code;
  result.reason.text = step.reason;
  if (step.detail != "-") result.detail = step.detail;
  if (is_scaling(step)) {
    result.before = Value::map().set("replicas", step.replicas_before);
    result.after = Value::map().set("replicas", step.replicas_after);
  }
  result.changes = step.changes;
  result.waits_for = step.waits;
  result.commands = step.commands;
  result.cost.bytes = step.bytes;
  for (const std::string& text : step.placements) result.substeps.emplace_back(text);
  if (!step.node.empty() && step.action == Action::ScaleOut) {
    const std::string volume = step.volume.empty() ? "" : ", volume " + step.volume;
    result.substeps.emplace_back(fmt::format("{} on {}{}", step.object, step.node, volume));
  }
  for (const std::string& text : step.substeps) result.substeps.emplace_back(text);
  for (const std::string& text : step.risks) result.risks.push_back({step.reason_code, text});
  result.system = system_facts(step);
  return result;
}

plan::Blocked block_of(const Line& step) {
  operators::Block block{step.code, {"pod", step.object, set_label(step)}};
  if (!step.component && step.other == "cluster") {
    block.subject = {"field", step.object, ""};
    block.demand = step.reason;
  } else if (step.object == "-") {
    block.subject = {"component", component_label(step), set_label(step)};
  }
  if (!step.required.empty()) block.required = step.required;
  if (!step.observed.empty()) block.observed = step.observed;
  plan::Blocked blocked = operators::to_blocked(std::move(block));
  blocked.cycle = step.cycle;
  if (step.code == "B-GATE") blocked.gate = "component-order";  // This code names no gate.
  return blocked;
}

/// What has no spare while the step runs.
std::optional<plan::Unprotected> unprotected_by(const Line& step, int n) {
  const Membership membership =
      step.component ? row_of(*step.component).membership : Membership::None;
  if (membership != Membership::PdMember && membership != Membership::TikvStore)
    return std::nullopt;
  const bool restarts = step.action == Action::RestartPod || step.action == Action::FailoverReplace;
  if (!restarts) return std::nullopt;
  return plan::Unprotected{
      membership == Membership::PdMember ? "PD member" : "one replica of each of its Regions",
      step.object, n};
}

Value sets_value(const Input& input, const Outcome& outcome, bool is_final) {
  Value result = Value::map();
  for (const SetSummary& set : outcome.summary) {
    Value values = Value::map().set("replicas", is_final ? set.wished : set.now);
    const LiveSet* live = input.live.find(set.component, set.set);
    const SetSpec* running = live == nullptr ? nullptr : &live->spec;
    const SetSpec* desired = input.desired.find(set.component, set.set);
    // A set that is created or deleted has only one version.
    const SetSpec* spec =
        running == nullptr || (is_final && desired != nullptr) ? desired : running;
    if (spec != nullptr && !version_in(*spec).empty()) values.set("version", version_in(*spec));
    result.set(fmt::format("{}/{}", name_of(set.component), set.set), std::move(values));
  }
  return result;
}

/// What runs: pods with their set and node, stores with their pod and capacity.
Value objects_value(const Live& live) {
  ValueMap pods;
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) {
      // The assumed pods of an operator v2 group share one placeholder instead of a name.
      if (pod.name.ends_with('?')) continue;
      Value figures =
          Value::map().set("set", fmt::format("{}/{}", name_of(set.component), set.name));
      if (!pod.node.empty()) figures.set("node", pod.node);
      pods.emplace_back(pod.name, std::move(figures));
    }
  }
  Value stores = Value::map();
  for (const Store& store : live.stores) {
    if (store.id == 0 || store.state == StoreState::Tombstone) continue;
    Value figures = Value::map().set("pod", store.pod);
    if (store.capacity_bytes) figures.set("capacity_bytes", *store.capacity_bytes);
    stores.set(std::to_string(store.id), std::move(figures));
  }
  return Value::map().set("pod", std::move(pods)).set("store", std::move(stores));
}

void fill_totals(plan::Plan& plan, const Counts& counts) {
  if (counts.bytes_known || counts.bytes > 0) plan.totals.bytes = counts.bytes;
  if (counts.seconds > 0) plan.totals.seconds_at_least = counts.seconds;
  plan.totals.added = counts.added;
  plan.totals.removed = counts.removed;
  plan.totals.restarted = counts.restarted;
  for (const plan::Step& step : plan.steps) {
    const Value* peak = &step.system;
    for (const char* key : {"forecast", "peak", "fullest_store", "percent_at_most"})
      peak = peak == nullptr ? nullptr : peak->find(key);
    if (peak == nullptr) continue;
    auto& fullest = plan.totals.fullest_disk_percent;
    fullest = std::clamp<std::int64_t>(*peak->get<std::int64_t>(), fullest.value_or(0), 100);
  }
}

/// Empty where the step is of no set.
std::string statefulset_of(const Input& input, const Line& step) {
  if (!step.component || step.set.empty()) return "";
  const LiveSet* live = input.live.find(*step.component, step.set);
  if (live != nullptr) return live->statefulset;
  const SetSpec* wished = input.desired.find(*step.component, step.set);
  return wished == nullptr ? "" : wished->statefulset;
}

void add_events(const Input& input, const Outcome& outcome, plan::Plan& plan) {
  const Line* previous = nullptr;
  const auto describe = [&](const Line& line, int number) -> operators::Event {
    if (line.action == Action::Blocked) return {block_of(line)};
    if (line.action == Action::Deferred)
      return {CodedText{line.code, fmt::format("{}: {}", set_label(line), line.reason)}};
    plan::Step step = plan_step(line);
    if (const std::string name = statefulset_of(input, line); !name.empty())
      step.system.set("statefulset", name);
    step.done_when = gates_of(input, {outcome.steps.data(), &line}, line);
    if (line.is_by_hand)
      step.commands = hand_step(input, {outcome.steps.data(), &line}, line).commands;
    if (auto unprotected = unprotected_by(line, number))
      step.unprotected.push_back(std::move(*unprotected));
    const bool is_concurrent = previous != nullptr && is_beside(*previous, line);
    previous = &line;
    return {std::move(step), is_concurrent};
  };
  operators::to_plan(outcome.steps, outcome.warnings, describe, plan);
  if (outcome.fix && !plan.blocked.empty()) plan.blocked.front().remedies = {*outcome.fix};
}

/// A plan without steps must not say "No changes" if the desired state differs.
void flag_edits(const Input& input, const Outcome& outcome, const std::string& unsettled,
                plan::Plan& plan) {
  const std::vector<Edit>& edits = input.desired.edits;
  const auto paths_of = [&](Edit::Kind kind) {
    const auto is_meant = [&](const Edit& edit) { return edit.kind == kind; };
    return joined(filtered(edits, is_meant, &Edit::path), ", ", visible);
  };
  const std::string in_place = paths_of(Edit::Kind::InPlace);
  const std::string ignored = paths_of(Edit::Kind::Ignored);
  if (plan.result == plan::Outcome::NoChange && plan::unplanned_names(plan).empty()) {
    const std::string rest = unsettled.empty() ? "" : " " + unsettled;
    if (!in_place.empty()) {
      plan.result = plan::Outcome::Changes;
      const bool is_only_storage =
          !never_reached(outcome).empty() && std::ranges::all_of(edits, [](const Edit& edit) {
            return edit.path.ends_with("storage") || edit.path.ends_with("storageClassName");
          });
      plan.headline =
          is_only_storage
              ? fmt::format(
                    "The volumes of {} do not change, and no pod restarts. Only pods that are "
                    "added later get the new {}.",
                    plan::cluster_label(plan), in_place)
              : fmt::format("Update {} in place. No database pod restarts.{}", in_place, rest);
    } else if (!ignored.empty()) {
      plan.headline = fmt::format("The operator ignores the change to {}.{}", ignored, rest);
    }
    if (contains(plan.warnings, "W-COMPONENT-DROPPED", &plan::Warning::code))
      plan.result = plan::Outcome::Changes;
  }
  plan::flag_unplanned_changes(plan);
  operators::flag_rejected_fields(plan);
  // A plan without steps keeps its first words, which htidb(1) promises.
  if (!plan.steps.empty() && contains(plan.notes, "N-PROPOSAL", &CodedText::code))
    plan.headline.insert(0, "Proposal (no released operator accepts this format): ");
}

}  // namespace

plan::Plan plan_head(const Input& input, Value options) {
  plan::Plan plan;
  plan.system = plan::System::Tidb;
  plan.tool = "htidb";
  plan.tool_version = kVersion;
  plan.options = std::move(options);
  plan.cluster = Value::map();
  plan.cluster.set("name", input.desired.name);
  const std::string& ns = input.desired.ns.empty() ? input.live.ns : input.desired.ns;
  if (!ns.empty()) plan.cluster.set("namespace", ns);
  if (!input.live.uid.empty()) plan.cluster.set("uid", input.live.uid);
  if (!input.live.cluster_id.empty()) plan.cluster.set("cluster_id", input.live.cluster_id);
  plan.profile = name_of(input.options.profile);
  plan.now = kube::format_time(input.options.now);
  plan.fingerprint = fingerprint_of(input);
  for (const Remark& one : input.live.assumptions) plan.assumptions.push_back({one.code, one.text});
  if (input.live.exists) plan.objects = objects_value(input.live);
  return plan;
}

plan::Plan plan_of(const Input& input, const Outcome& outcome, std::vector<plan::Weakest> weakest,
                   Value options) {
  plan::Plan plan = plan_head(input, std::move(options));
  plan.assumptions.insert(plan.assumptions.begin(), outcome.assumptions.begin(),
                          outcome.assumptions.end());
  plan.notes = outcome.notes;
  plan.later = outcome.later;
  add_events(input, outcome, plan);
  review_differences(input, plan);
  check_rules(input, outcome, plan);
  check_against_running(input, outcome, plan);
  const judge::Diagnosis diagnosis = diagnose(input, {}, !outcome.steps.empty());
  const Counts counts = count(outcome);
  const std::string unsettled =
      outcome.steps.empty() ? unsettled_text(outcome, diagnosis.conditions) : "";
  plan.headline = outcome.steps.empty() ? unsettled : goal_text(input, outcome, plan);
  if (plan.headline.empty()) {
    // htidb(1) promises the first two words.
    plan.headline = fmt::format(
        "No changes. Nothing to do: the cluster {}.",
        std::ranges::any_of(kComponents, [&](Component c) { return input.live.suspended_of(c); })
            ? "is suspended, as its spec says"
            : "matches the desired state");
  }
  flag_edits(input, outcome, unsettled, plan);
  plan.weakest = std::move(weakest);
  plan.before = sets_value(input, outcome, false);
  plan.after = sets_value(input, outcome, true);
  fill_totals(plan, counts);
  add_layout(input, outcome.steps, {}, plan);
  judge::judge_edit(diagnosis, plan);
  withhold_commands_if_blocked(plan);
  if (input.options.rate_mib || plan::is_paced(plan))
    plan::estimate_time(plan, {input.options.rate_mib, input.options.parallel});
  return plan;
}

namespace {

using operators::Fingerprint;

void put_set(Fingerprint& print, const SetSpec& set) {
  print.put("set", fmt::format("{}/{} {}", name_of(set.component), set.name, set.statefulset));
  print.put("replicas", set.replicas);
  print.put_typed(set.shown);
  for (const Fields* texts : {&set.pod_template, &set.config, &set.service, &set.volumes})
    print.hide_all(*texts);
  print.put("rollout", set.config_rollout);
  print.put("storage", fmt::format("{} {}", set.storage_class, set.storage_bytes.value_or(-1)));
  print.hide(set.data_sub_dir);
  print.put("failover", fmt::format("{} {}", set.max_failover, set.recover_failover));
  print.hide(set.recover_by_uid);
  print.put("parallel", fmt::format("{} {}", set.scale_in_parallelism, set.scale_out_parallelism));
  for (const std::int64_t slot : set.slots) print.put("slot", slot);
  for (const Topology& topology : set.spread) {
    print.hide_all(topology.labels);
    print.put("weight", topology.weight);
  }
}

void put_spec(Fingerprint& print, const ClusterSpec& spec) {
  print.put("cluster", spec.name);
  for (const Component c : kComponents) {
    for (const SetSpec& set : spec.of(c)) put_set(print, set);
  }
  print.hide_all(spec.other_components);
}

void put_live(Fingerprint& print, const Live& live) {
  print.put("leader", live.leader);
  for (const Component c : kComponents) {
    for (const LiveSet& set : live.of(c)) {
      put_set(print, set.spec);
      print.put("running", fmt::format("{} {}", set.replicas, set.partition.value_or(-1)));
      // A revision is a hash of the pod template.
      print.hide(set.current_revision);
      print.hide(set.update_revision);
      for (const LivePod& pod : set.pods) {
        print.put("pod", fmt::format("{} {} {} {} {} {} {}", pod.name, pod.updated, pod.ready,
                                     pod.scheduled, pod.healthy, pod.waiting_reason, pod.node));
      }
      for (const Failure& failure : set.failures)
        print.put("failure",
                  fmt::format("{} {} {}", failure.pod, failure.id, failure.member_deleted));
    }
  }
  for (const Store& store : live.stores) {
    print.put("store", fmt::format("{} {} {} {} {} {}", store.id, store.pod, name_of(store.state),
                                   store.leaders.value_or(-1), store.used_bytes.value_or(-1),
                                   store.since.value_or(0)));
  }
  for (const StoppingSetting& setting : pd_scheduling_of(live).stopping_settings) {
    print.put("stopped", setting.name);
  }
  for (const std::uint64_t id : pd_scheduling_of(live).evicted_stores)
    print.put("evicted", std::to_string(id));
  for (const Member& member : live.members)
    print.put("member", fmt::format("{} {} {} {}", member.name, member.id, member.healthy,
                                    member.since.value_or(0)));
  for (const Claim& claim : live.claims)
    print.put("claim", fmt::format("{} {} {}", claim.name, claim.deferred, claim.volume));
  for (const Machine& node : live.nodes) {
    print.put("node", fmt::format("{} {} {} {} {} {} {}", node.name, node.cpu_milli,
                                  node.memory_bytes, node.used_cpu_milli, node.used_memory_bytes,
                                  node.ready, node.unschedulable));
  }
  for (const Volume& volume : live.volumes)
    print.put("volume", fmt::format("{} {} {} {} {}", volume.name, volume.node,
                                    volume.storage_class, volume.bytes, volume.available));
}

}  // namespace

std::string fingerprint_of(const Input& input) {
  Fingerprint print;
  print.put("max-replicas", input.max_replicas);
  if (input.current) put_spec(print, *input.current);
  put_spec(print, input.desired);
  put_live(print, input.live);
  return print.hex();
}

std::string text_head(const std::vector<SetSummary>& sets, const plan::Plan& plan) {
  PerComponent<std::string> lines;
  for (const SetSummary& set : sets) {
    std::string& line = lines[index_of(set.component)];
    line += fmt::format("{}{} {}", line.empty() ? "" : ", ", set.set, set.now);
    if (set.wished != set.now) line += fmt::format(" -> {}", set.wished);
  }
  std::string text;
  for (const Component c : kAllComponents) {
    const std::string& line = lines[index_of(c)];
    if (!line.empty()) text += fmt::format("{:4}  {}\n", name_of(c), line);
  }
  const auto has_command_by_hand = [](const plan::Step& step) {
    return !report::is_by_hand(step) &&
           contains(step.commands, plan::CommandUse::Hand, &plan::Command::use);
  };
  if (std::ranges::any_of(plan.steps, has_command_by_hand)) {
    text +=
        "The operator reverts direct edits of StatefulSets. To control the pace, use --stages.\n";
  }
  return text;
}

}  // namespace ballast::tidb
