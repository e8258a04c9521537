// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/cluster_result.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kubectl/gate/comparison.hpp"
#include "kubectl/origins.hpp"
#include "operators/cli/planner.hpp"
#include "operators/rules/diff.hpp"
#include "repository/secrets.hpp"
#include "repository/text.hpp"
#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace ballast::kubectl {
namespace {

using operators::Diagnostic;

engine::Comparison comparison_of(const Options& options, const Capture& capture) {
  engine::Comparison comparison{.findings = capture.findings,
                                .looks_past_blocks = !options.accepted.empty()};
  if (options.compares() && capture.is_touched) comparison.edits = edited_fields(capture);
  if (const auto& [from, to] = capture.operator_versions; from != to)
    comparison.edits.push_back(fmt::format("the operator ({} -> {})", from, to));

  // With cluster access, --fail-on unchecked asks for each check that a premise would stand for.
  if (options.is_offline) {
    comparison.premise = engine::Premise::WholeCluster;
  } else if (options.compares() &&
             !options.planners.policy(capture.kind).rejects(report::Level::Unchecked)) {
    comparison.premise = engine::Premise::WhatIsDenied;
  }
  return comparison;
}

void conceal_secrets(Capture& capture) {
  capture.secrets.conceal_inputs(capture.inputs);
  for (CodedText& assumption : capture.index.assumptions)
    assumption.text = capture.secrets.concealed(assumption.text);
  for (plan::Warning& finding : capture.findings)
    finding.text = capture.secrets.concealed(finding.text);
}

void replace_value(doc::Tree& node, const std::string& from, const std::string& to) {
  if (node.is_map()) {
    for (auto& entry : node.entries()) replace_value(entry.second, from, to);
  } else if (node.is_list()) {
    for (doc::Tree& item : node.items()) replace_value(item, from, to);
  } else if (node.text() == from) {
    node = doc::Tree::string(to);
  }
}

/// A planner rejects a name with a variable. The rows and the comparison keep the written name.
void fill_unknown_names(Capture& capture) {
  for (const Manifest& manifest : capture.manifests) {
    for (const std::string& name :
         {object_name(manifest.object), object_namespace(manifest.object)}) {
      const std::string valid = repo::with_valid_names(name);
      if (valid == name) continue;
      for (auto& [file, input] : capture.inputs) replace_value(input.document, name, valid);
      append_once(
          capture.index.assumptions,
          {"A-NOT-RENDERED", visible(fmt::format("the plan holds regardless of the value of {}",
                                                 repo::first_placeholder(name)))});
    }
  }
  capture.index.name = repo::with_valid_names(capture.index.name);
  capture.index.name_space = repo::with_valid_names(capture.index.name_space);
}

/// A planner that reads the directory later cannot see the causes of the findings.
Status save_capture(Capture capture, const std::string& directory) {
  for (const plan::Warning& finding : capture.findings)
    capture.assume(finding.code, "this does no harm: " + finding.text);
  return write_capture(capture, directory);
}

/// Whether an answer that was made on a sample of the nodes could be better on all of them.
bool may_lack_nodes(const engine::Answer& answer) {
  if (!answer) return true;
  if (answer->health) return answer->health->verdict().health() == report::Health::Unhealthy;

  const plan::Plan& plan = answer->plan.value();
  const auto is_doubt = [](const CodedText& one) { return one.code == "A-SCHEDULER-CHOICE"; };
  return std::ranges::any_of(plan.assumptions, is_doubt) ||
         contains(plan.warnings, "zones-unchecked", &plan::Warning::code) ||
         std::ranges::any_of(report::review_of(plan).checks, [](const report::Check& check) {
           return check.result == report::CheckResult::Failed && !check.is_preexisting &&
                  check.code != "settings";
         });
}

std::vector<Diagnostic> errors_on(const Planners::Call& call, const operators::InputSet& inputs) {
  const engine::Answer answer = call.frontend.answer(inputs, call.request);
  return answer ? std::vector<Diagnostic>() : answer.error();
}

std::string error_key(const Diagnostic& error) { return error.path + error.message; }

/// The values of the field that an error is about, which its message need not quote.
Words values_at(const std::vector<Manifest>& manifests, const Diagnostic& error) {
  const std::string field = operators::without_items(error.path);
  Words values;
  for (const Manifest& manifest : manifests) {
    doc::each_leaf(manifest.object, "", false, [&](const std::string& path, const doc::Tree& leaf) {
      if (field.ends_with(operators::without_items(path))) values.push_back(leaf.text());
    });
  }
  return values;
}

/// Whether each error is about an unknown value, or is also one of the base revision.
bool are_errors_inherited(const Options& options, const Planners::Call& call,
                          const Capture& capture, const std::vector<Diagnostic>& errors) {
  const auto errors_of = [&](const std::vector<Manifest>& manifests) {
    Capture alone;
    alone.kind = capture.kind;
    alone.index.kind = capture.index.kind;
    alone.index.name = capture.index.name;
    alone.desired = mapped(manifests, [](const Manifest& one) { return as_written(one.object); });
    add_cluster_inputs(alone);
    const auto inputs =
        Origins().planner_inputs(options, std::move(alone), call.frontend.settings.inputs);
    return inputs && !manifests.empty() ? errors_on(call, *inputs) : std::vector<Diagnostic>();
  };

  // A planner can stop at the errors of the base revision, before it reads the new one.
  std::vector<Diagnostic> found = errors_of(capture.manifests);
  append_all(found, errors);
  const Words earlier = mapped(errors_of(capture.base), error_key);
  return std::ranges::all_of(found, [&](const Diagnostic& error) {
    const Words values = values_at(capture.manifests, error);
    const bool is_unknown = repo::has_placeholder(error.message) ||
                            (!values.empty() && std::ranges::all_of(values, repo::has_placeholder));
    const Words old_values = values_at(capture.base, error);
    const bool is_old =
        contains(earlier, error_key(error)) &&
        std::ranges::all_of(values, [&](const auto& one) { return contains(old_values, one); });
    return !error.place.file.empty() && (is_unknown || is_old);
  });
}

/// Whether the base revision has all of these errors without the change, and the new revision is
/// valid as a new cluster.
bool repairs_base(const Planners::Call& call, const operators::InputSet& inputs,
                  const std::vector<Diagnostic>& errors) {
  operators::InputSet unchanged = inputs;
  unchanged.desired.clear();
  const Words of_base = mapped(errors_on(call, unchanged), error_key);
  const auto is_of_base = [&](const Diagnostic& error) {
    return !error.place.file.empty() && contains(of_base, error_key(error));
  };

  operators::InputSet created = inputs;
  created.current.clear();
  return std::ranges::all_of(errors, is_of_base) && errors_on(call, created).empty();
}

/// Whether only the files, names or edits in the planner's own options keep it from answering.
bool is_fault_of_options(const Options& options, Capture capture, Planners::Call call) {
  const operators::InputFiles& files = call.frontend.settings.inputs;
  const operators::Selection& selection = call.request.selection;
  const bool has_files = std::ranges::any_of(
      std::array{&files.kube, &files.nodes, &files.volumes, &files.responses, &files.peers},
      [](const Words* paths) { return !paths->empty(); });
  if (!has_files && !call.frontend.settings.has_edit() && selection.name.empty() &&
      selection.name_space.empty())
    return false;

  if (options.is_offline) fill_unknown_names(capture);
  call.request.selection = {.now = selection.now};
  const auto inputs =
      Origins().planner_inputs(options, std::move(capture), {.is_fdb = files.is_fdb});
  return inputs && errors_on(call, *inputs).empty();
}

/// The row's result if the change is not to blame for the errors.
std::optional<Unplanned> excuse_errors(const Options& options, const Capture& capture,
                                       const Planners::Call& call,
                                       const operators::InputSet& inputs,
                                       const std::vector<Diagnostic>& errors) {
  if (!options.compares() || !capture.is_touched) return std::nullopt;
  // Both revisions fail on a mistyped file, and an excuse would then let any change pass.
  if (is_fault_of_options(options, capture, call)) return std::nullopt;

  // The change that repairs an invalid manifest must be able to pass.
  if (options.is_offline && repairs_base(call, inputs, errors)) {
    return Unplanned{{report::Level::Unchecked},
                     "Not compared: the base revision is invalid at " +
                         join(operators::error_lines(errors), " ")};
  }

  if (!are_errors_inherited(options, call, capture, errors)) return std::nullopt;
  const Words edits = edited_fields(capture);
  return Unplanned{
      {report::Level::Unchecked},
      fmt::format("Not planned, because a value is not known or is also invalid in the base "
                  "revision: {}{}",
                  to_string(errors.back()),
                  edits.empty() ? "" : fmt::format(". The change edits {}.", listed(edits)))};
}

}  // namespace

Result<ClusterResult> ask_planner(const Options& options, const Capture& capture,
                                  const ClusterOptions& cluster, const Surroundings& surroundings,
                                  Surroundings::Extent extent, Origins& origins) {
  // The surroundings are large, so they are added only to a copy that is not kept.
  Capture whole = capture;
  surroundings.add_inputs(whole, extent);
  conceal_secrets(whole);
  // A live cluster cannot be found without its name.
  if (options.is_offline && options.compares()) fill_unknown_names(whole);
  if (Status saved = options.save.empty() ? Status() : save_capture(whole, options.save); !saved)
    return fail(saved.error());

  auto call = options.planners.call(capture.kind->owner, cluster);
  if (!call) return ClusterResult{std::unexpected(call.error())};
  engine::Request request = call->request;
  request.comparison = comparison_of(options, whole);
  // A comparison cannot take stages, so its route has only their options.
  if (!options.compares()) {
    const std::string& name_space = capture.index.name_space;
    request.command =
        fmt::format("kubectl ballast plan {}{}{}", shell_word(capture.label()),
                    name_space.empty() ? "" : " -n " + shell_word(name_space), options.repeated);
    request.command_omits_capture = !options.has_manifests();
  }
  const auto inputs =
      origins.planner_inputs(options, std::move(whole), call->frontend.settings.inputs);
  if (!inputs) return fail(inputs.error());

  ClusterResult result{call->frontend.answer(call->frontend.with_later_stages(*inputs), request)};
  if (extent == Surroundings::Extent::Sample && may_lack_nodes(result.answer))
    return ask_planner(options, capture, cluster, surroundings, Surroundings::Extent::Merged,
                       origins);

  if (!result.answer)
    result.unplanned = excuse_errors(options, capture, *call, *inputs, result.answer.error());
  result.call = std::move(*call);
  return result;
}

void add_cluster_inputs(Capture& capture) {
  using operators::SavedInput;
  const auto add = [&](Objects objects, operators::FileList role, const char* file) {
    for (doc::Tree& object : objects) doc::map_at(object, "metadata").erase("managedFields");
    capture.add_objects(file, role, std::move(objects));
  };
  add(capture.current, &SavedInput::current, "current.json");
  // The change may raise a quota or extend a budget together with the cluster that needs it.
  Objects desired = capture.desired;
  if (!desired.empty()) {
    append_all(desired, capture.quotas);
    append_all(desired, capture.budgets);
  }
  add(std::move(desired), &SavedInput::desired, "desired.json");
  // A TidbCluster may join a cluster that is not in this namespace.
  const Objects& objects = capture.desired.empty() ? capture.current : capture.desired;
  if (capture.kind->owner == Operator::TidbV1 && objects.size() == 1)
    capture.index.name = object_name(objects.front());
}

}  // namespace ballast::kubectl
