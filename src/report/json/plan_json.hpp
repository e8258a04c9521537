// SPDX-License-Identifier: BSD-2-Clause
// This directory writes plans and reports as JSON, and reads saved plans. This header writes a
// plan.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "core/result.hpp"
#include "report/json/text.hpp"

namespace ballast::report {

/// The JSON text of a plan, seal included, without a final newline.
std::string sealed_json(const plan::Plan& plan);

/// SHA-256 of the document's canonical text without the key "seal".
std::string seal_of(const Value& document);

struct FieldError {
  Path path;
  std::string message;
};

/// The plan of a document; unknown keys are errors.
std::expected<plan::Plan, FieldError> plan_from_value(const Value& document);

// The keys of a plan, once for writing and for reading, in the documented order. An archive offers
//   required(key, field)  always written, must be there
//   optional(key, field)  left out where the field has its default value
//   optional_map(key, field)  the same for a value that is a map
//   one_or_list(key, field)  a list that is written as its item where it has one only
// and kReads, which says whether fields are const.

inline constexpr std::string_view kPlanFormat = "ballast-plan";
inline constexpr int kPlanVersion = 1;

/// The word for an enumerator.
template <class T>
std::string_view json_word(T value) {
  if constexpr (std::is_same_v<T, plan::Coverage>) {
    return plan::coverage_word(value);
  } else if constexpr (std::is_same_v<T, plan::ChangeKind>) {
    return plan::change_kind_word(value);
  } else {
    return plan::to_string(value);
  }
}

template <class Archive, class T>
using Field = std::conditional_t<Archive::kReads, T, const T>&;

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Subject> subject) {
  a.required("kind", subject.kind);
  a.required("name", subject.name);
  a.optional("group", subject.group);
}

template <class Archive>
void describe(Archive& a, Field<Archive, CodedText> text) {
  a.required("code", text.code);
  a.required("text", text.text);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Reason> reason) {
  a.required("code", reason.code);
  a.required("text", reason.text);
  a.optional("rule", reason.rule);
  a.optional("metric", reason.metric);
  a.optional("gain", reason.gain);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Wait> wait) {
  a.optional("step", wait.step);
  a.optional("gate", wait.gate);
  a.required("text", wait.text);
  a.optional("required", wait.required);
  a.optional("observed", wait.observed);
  a.optional("ok", wait.ok);
  a.optional("seconds_at_least", wait.seconds_at_least);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Command> command) {
  a.required("use", command.use);
  a.required("text", command.text);
  a.optional("condition", command.condition);
  a.optional("skip_if", command.skip_if);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Gate> gate) {
  a.required("text", gate.text);
  a.required("command", gate.command);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Link> link) {
  a.required("from", link.from);
  a.required("to", link.to);
  a.required("bytes", link.bytes);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Cost> cost) {
  a.optional("bytes", cost.bytes);
  a.optional("links", cost.links);
  a.optional("seconds_at_least", cost.seconds_at_least);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Unprotected> unprotected) {
  a.required("what", unprotected.what);
  a.required("name", unprotected.name);
  a.optional("until_step", unprotected.until_step);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Change> change) {
  a.required("path", change.path);
  a.optional("from", change.from);
  a.optional("to", change.to);
  a.optional("kind", change.kind);
  a.optional("owner", change.owner);
  a.optional("key", change.key);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Difference> difference) {
  describe(a, difference.change);
  a.required("coverage", difference.coverage);
  a.optional("reason", difference.reason);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Step> step) {
  a.required("n", step.n);
  a.required("phase", step.phase);
  a.required("action", step.action);
  a.required("subject", step.subject);
  a.optional("targets", step.targets);
  a.optional("from", step.from);
  a.optional("to", step.to);
  a.optional("changes", step.changes);
  a.required("reason", step.reason);
  a.optional("waits_for", step.waits_for);
  a.optional("commands", step.commands);
  a.optional("done_when", step.done_when);
  a.optional("cost", step.cost);
  a.optional("unprotected", step.unprotected);
  a.optional("before", step.before);
  a.optional("after", step.after);
  a.optional("substeps", step.substeps);
  a.optional("risks", step.risks);
  a.optional("detail", step.detail);
  a.optional(a.system_key, step.system);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Remedy> remedy) {
  a.required("text", remedy.text);
  a.optional("set", remedy.set);
  a.optional("commands", remedy.commands);
  a.optional("blocked_by", remedy.blocked_by);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Blocked> blocked) {
  a.optional("step", blocked.step);
  a.required("code", blocked.code);
  a.required("text", blocked.text);
  a.optional("cause", blocked.cause);
  a.optional("subject", blocked.subject);
  a.optional("gate", blocked.gate);
  a.optional("required", blocked.required);
  a.optional("observed", blocked.observed);
  a.optional("cycle", blocked.cycle);
  a.optional("remedies", blocked.remedies);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Warning> warning) {
  a.required("code", warning.code);
  a.required("severity", warning.severity);
  a.required("text", warning.text);
  a.optional("steps", warning.steps);
  a.optional("subject", warning.subject);
  a.optional("rule", warning.rule);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::MetricRow> row) {
  a.required("name", row.name);
  a.required("weight", row.weight);
  a.required("before", row.before);
  a.required("after", row.after);
  a.optional("units", row.units);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Score> score) {
  a.required("before", score.before);
  a.required("after", score.after);
  a.required("metrics", score.metrics);
  a.optional("lowest_possible", score.lowest_possible);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Peak> peak) {
  a.optional("pods", peak.pods);
  a.optional("cpu_milli", peak.cpu_milli);
  a.optional("cpu_unknown_pods", peak.cpu_unknown_pods);
  a.optional("memory_bytes", peak.memory_bytes);
  a.optional("memory_unknown_pods", peak.memory_unknown_pods);
  a.optional("volume_bytes", peak.volume_bytes);
  a.optional("step", peak.step);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::NodeTraffic> traffic) {
  a.required("name", traffic.name);
  a.required("in", traffic.in);
  a.required("out", traffic.out);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Totals> totals) {
  a.required("steps", totals.steps);
  a.required("phases", totals.phases);
  a.optional("bytes", totals.bytes);
  a.optional("seconds_at_least", totals.seconds_at_least);
  a.optional("seconds_expected", totals.seconds_expected);
  a.optional("added", totals.added);
  a.optional("removed", totals.removed);
  a.optional("replaced", totals.replaced);
  a.optional("restarted", totals.restarted);
  a.optional("recreated", totals.recreated);
  a.optional("moved", totals.moved);
  a.optional("peak", totals.peak);
  a.optional("per_node", totals.per_node);
  a.optional("fullest_disk_percent", totals.fullest_disk_percent);
  a.optional("extra", totals.extra);
  a.optional("growth", totals.growth);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Queue> queue) {
  a.required("name", queue.name);
  a.optional("limit", queue.limit);
  a.required("running", queue.running);
  a.required("waiting", queue.waiting);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Weakest> weakest) {
  a.optional("step", weakest.step);
  a.required("what", weakest.what);
  a.required("where", weakest.where);
  a.optional("left", weakest.left);
  a.optional("required", weakest.required);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::FaultTolerance> tolerance) {
  a.required("level", tolerance.level);
  a.required("before", tolerance.before);
  a.required("lowest", tolerance.lowest);
  a.required("after", tolerance.after);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::FaultDomain> domain) {
  a.required("unit", domain.unit);
  a.optional("survives_zone_loss", domain.survives_zone_loss);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::FaultDomains> domains) {
  a.required("before", domains.before);
  a.required("after", domains.after);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::GoalEdit> goal) {
  a.required("text", goal.text);
  a.required("set", goal.set);
  a.required("commands", goal.commands);
  a.optional_map("nodes", goal.nodes);
  a.optional("model_node", goal.model_node);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::PodPlace> place) {
  a.optional("zone", place.zone);
  a.optional("disk_percent", place.disk_percent);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::PlacedPod> pod) {
  a.required("name", pod.name);
  a.required("group", pod.group);
  a.optional("before", pod.before);
  a.optional("after", pod.after);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::RouteStage> stage) {
  a.required("set", stage.set);
  a.optional("peer_set", stage.peer_set);
  a.required("verdict", stage.verdict);
}

template <class Archive>
void describe(Archive& a, Field<Archive, plan::Route> route) {
  a.required("text", route.text);
  a.required("stages", route.stages);
  a.required("command", route.command);
  a.required("end_differs", route.end_differs);
}

/// All of the document but kind, format, version, seal, verdict, assessment and checks.
template <class Archive>
void describe(Archive& a, Field<Archive, plan::Plan> plan) {
  a.required("system", plan.system);
  a.system_key = plan::to_string(plan.system);
  a.required("tool", plan.tool);
  a.required("tool_version", plan.tool_version);
  a.optional_map("options", plan.options);
  a.optional_map("cluster", plan.cluster);
  a.optional("profile", plan.profile);
  a.optional("now", plan.now);
  a.required("fingerprint", plan.fingerprint);
  a.required("result", plan.result);
  a.optional("headline", plan.headline);
  a.required("assumptions", plan.assumptions);
  a.required("notes", plan.notes);
  a.optional("start_commands", plan.start_commands);
  a.optional("differences", plan.differences);
  a.required("steps", plan.steps);
  a.required("blocked", plan.blocked);
  a.required("deferred", plan.deferred);
  a.required("later", plan.later);
  a.required("warnings", plan.warnings);
  a.optional("score", plan.score);
  a.optional_map("before", plan.before);
  a.optional_map("after", plan.after);
  a.optional_map("objects", plan.objects);
  a.required("totals", plan.totals);
  a.optional("queues", plan.queues);
  a.one_or_list("weakest", plan.weakest);
  a.optional("tolerance", plan.tolerance);
  a.optional("pods", plan.pods);
  a.optional("fault_domains", plan.fault_domains);
  a.optional("goal", plan.goal);
  a.optional("route", plan.route);
  a.optional("stages", plan.stages);
}

}  // namespace ballast::report
