// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/engine.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "kube/object.hpp"
#include "operators/engine/comparison.hpp"
#include "operators/engine/disclosure.hpp"
#include "operators/engine/procedure.hpp"
#include "operators/engine/quotas.hpp"
#include "operators/engine/recheck.hpp"
#include "operators/engine/waiver.hpp"
#include "operators/input/evidence.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>

namespace ballast::engine {
namespace {

/// This leaves time for a collector that runs hourly, and for the slow heartbeats of nodes.
constexpr std::int64_t kOldInputHours = 2;

bool is_old(const InputSet& inputs, const Request& request, std::optional<std::int64_t> collected) {
  if (request.selection.now || inputs.is_live || inputs.is_predicted || !collected) return false;
  // A time in the future comes from a wrong clock, which would hide the age of the inputs.
  return *collected < inputs.clock - kOldInputHours * 3600 ||
         *collected > inputs.clock + kOldInputHours * 3600;
}

std::vector<std::string> source_names(const InputSet& inputs) {
  std::vector<std::string> names;
  for (const auto* sources : {&inputs.current, &inputs.desired, &inputs.kube, &inputs.nodes,
                              &inputs.volumes, &inputs.responses})
    append_all(names, mapped(*sources, &operators::Source::name));
  for (const InputSet& peer : inputs.peers) append_all(names, source_names(peer));
  for (const operators::StageEdit& stage : inputs.later_stages)
    append_all(names, mapped(stage.desired, &operators::Source::name));
  return names;
}

/// Records how the plan was asked for, so that hplan can ask again.
void record_request(const Request& request, const InputSet& inputs, plan::Plan& plan) {
  if (!request.tool.empty()) plan.tool = request.tool;
  plan.tool_version = kVersion;
  if (request.saved != nullptr) {
    plan.options = request.saved->options;
    return;
  }
  const auto* options = request.options.get<ValueMap>();
  if (options == nullptr) return;

  Assignments assignments = captured_assignments(inputs);
  append_all(assignments, request.selection.sets);
  if (plan.goal) append_all(assignments, plan.goal->set);
  plan.options = Value::map();
  if (!assignments.empty()) plan.options.set("set", text_list(assignments));
  for (const auto& [name, value] : *options) {
    const bool is_of_first_stage = name == "peer_set" || name == "goal";
    if (name != "set" && !(is_of_first_stage && inputs.is_predicted)) plan.options.set(name, value);
  }
  if (!request.peer_sets.empty()) plan.options.set("peer_set", text_list(request.peer_sets));
}

/// What the state after the plan does not show.
std::vector<CodedText> doubts_about_state(const Request& request, const plan::Plan& plan) {
  std::vector<CodedText> doubts;
  // The steps do not show all harm, such as a pod that runs out of memory.
  const bool has_begun = request.stop_after != 0 && (!plan.steps.empty() || plan.blocked.empty());
  if (has_begun &&
      contains(report::review_of(plan).checks, report::Level::Unsafe, report::check_level))
    doubts.push_back(
        {"A-UNSAFE-STATE", "the database has survived an earlier edit that was not safe"});
  if (report::has_goal_commands(plan) && !request.stop_after)
    doubts.push_back(
        {"A-GOAL-SETTINGS", "the commands of an earlier goal do not affect this result"});
  return doubts;
}

Answer simulate_or_recheck(const InputSet& inputs, const Request& request,
                           const Simulator& simulate) {
  return request.saved != nullptr ? simulate_again(inputs, request, simulate)
                                  : simulate(inputs, request);
}

/// The state at the end of the response's plan. None if its question has no state.
std::optional<operators::NextState> final_state(const InputSet& inputs, Request request,
                                                const Simulator& simulate,
                                                const Response& response) {
  if (response.state && !request.stop_after) return response.state;
  if (!request.asks<Edit, Goal>()) return std::nullopt;

  request.wants_state = true;
  request.stop_after.reset();
  const Answer answer = simulate_or_recheck(inputs, request, simulate);
  return answer ? answer->state : std::nullopt;
}

bool lacks_goal_edit(const Query& query) {
  return query.request.saved->options.find(kGoalWithheld) != nullptr && !query.inputs.has_edit();
}

/// An unused input may hold the edit, so "no changes" would be a guess.
Answer with_unused_inputs(const InputSet& inputs, std::string_view usage_code, Response response) {
  if (!inputs.unused.empty() && response.plan && !response.check &&
      response.plan->result == plan::Outcome::NoChange) {
    return std::unexpected(mapped(inputs.unused, [&](const Error& error) {
      return Diagnostic{std::string(usage_code), "-", error.message, error.place};
    }));
  }

  for (const std::string& text : unused_warnings(inputs)) {
    response.file_warnings.push_back(text);
    if (response.plan)
      response.plan->warnings.push_back({kUnusedInput, plan::Severity::Warning, text, {}, {}});
    if (response.health)
      response.health->document.findings.push_back({Severity::Warning, kUnusedInput, text});
  }
  return response;
}

/// The answer for a single stage, whose fixes have not been tried yet.
Answer judged_question(InputSet inputs, Request request, std::string_view usage_code,
                       const Simulator& simulate) {
  // A plan that is checked against its own capture repeats these, but they must apply once.
  const std::vector<std::string> captured = captured_assignments(inputs);
  if (const auto [own, rest] = std::ranges::mismatch(request.selection.sets, captured);
      rest == captured.end())
    request.selection.sets.erase(request.selection.sets.begin(), own);
  add_premise(request.comparison.premise, inputs);

  Answer answer = simulate_or_recheck(inputs, request, simulate);
  if (!answer) return answer;
  if (const Status valid = answer->health ? Status() : validate_quotas(inputs); !valid)
    return rejection({std::string(usage_code), "-", valid.error().message, valid.error().place});
  assert(answer->health.has_value() == request.asks<Health>());
  assert((answer->pool.has_value() == request.asks<Roll, JoinPool>()));
  assert(answer->plan.has_value() == (!answer->health && !answer->pool));

  if (answer->health) conclude(*answer->health);
  if (answer->pool && request.asks<Roll>()) {
    auto roll = answer_roll(std::move(*answer->pool), request);
    if (!roll) return rejection({std::string(usage_code), "-", roll.error().message});
    roll->notes = std::move(answer->notes);
    return std::move(*roll);
  }
  if (!answer->plan) return answer;

  if (answer->state) answer->input_names = source_names(inputs);
  plan::Plan& plan = *answer->plan;
  record_request(request, inputs, plan);
  check_admission(
      inputs, answer->edit, [&] { return final_state(inputs, request, simulate, *answer); }, plan);
  add_comparison(request, plan);
  if (request.comparison.looks_past_blocks) look_past_blocks(inputs, request, simulate, plan);
  if (request.saved != nullptr) answer->check = compare_with_saved(request, plan);

  // A state keeps the assumptions of its inputs, so no later answer can be "Safe" or "healthy".
  const auto doubts = answer->state ? doubts_about_state(request, plan) : std::vector<CodedText>();
  if (!doubts.empty()) {
    for (const CodedText& doubt : doubts) append_once(inputs.assumptions, doubt);
    Answer doubted = simulate(inputs, request);
    if (!doubted) return doubted;
    answer->state = std::move(doubted->state);
  }
  return answer;
}

}  // namespace

Assignments captured_assignments(const InputSet& inputs) {
  if (!inputs.capture) return {};
  Assignments assignments = inputs.capture->applied_sets;
  append_all(assignments, inputs.capture->sets);
  return assignments;
}

std::vector<std::string> unused_warnings(const InputSet& inputs) {
  return mapped(inputs.unused, [](const Error& error) { return visible(to_string(error)); });
}

Answer judged_answer(InputSet inputs, Request request, std::string_view usage_code,
                     const Simulator& simulate) {
  const Simulator with_waiver = [&](const InputSet& given, const Request& asked) {
    return simulate_with_waiver(given, asked, simulate);
  };
  const Planner planner = [&](const Query& query) {
    return judged_question(query.inputs, query.request, usage_code, with_waiver);
  };
  request.budget = std::make_shared<WorkBudget>();
  const Query query{std::move(inputs), std::move(request)};

  const plan::Plan* saved = query.request.saved;
  const bool has_saved_stages = saved != nullptr && !saved->stages.empty();
  if (saved != nullptr && !has_saved_stages && !query.inputs.later_stages.empty())
    return rejection({"", "-", "--then cannot be used, because the saved plan has only one stage"});

  if (saved != nullptr && lacks_goal_edit(query))
    return rejection(
        {"", "-",
         "the plan does not have the assignments of its goal, because they repeat text of the "
         "manifest. Give the edited manifests with -f, or save the plan with --show-values"});

  const auto recheck = has_saved_stages ? recheck_procedure : recheck_edit;
  Answer answer = saved != nullptr ? recheck(query, planner) : answer_stages(query, planner);
  if (!answer) return answer;

  // hplan must apply the assignments to such manifests again. Any others replace the assignments.
  const InputSet& given = query.inputs;
  if (auto& plan = answer->plan; plan && saved == nullptr && plan->options.find("set") != nullptr &&
                                 !given.desired.empty() && !given.capture)
    plan->options.set(kFromManifests, true);
  if (auto& plan = answer->plan) {
    Disclosure(query).apply(*plan);
    record_generations(given, *plan);
  }
  return with_unused_inputs(query.inputs, usage_code, std::move(*answer));
}

OrErrors<void> check_answerable(const InputSet& inputs, const Request& request,
                                std::string_view usage_code, std::string_view object) {
  if (!inputs.current.empty() || inputs.capture || inputs.responses.empty()) return {};

  const auto* drain = std::get_if<Drain>(&request.question);
  const bool is_outage = drain != nullptr && drain->is_temporary;
  if (inputs.is_database_only() && request.selection.sets.empty() &&
      (is_outage || request.asks<Health>()))
    return {};

  std::string_view reason =
      "the database's own status is enough only for reports and for a temporary drain";
  if (!inputs.is_database_only()) reason = "the other inputs belong to it";
  return rejection({std::string(usage_code),
                    "",
                    fmt::format("give the running {} too, because {}", object, reason),
                    {},
                    Fault::Usage});
}

std::unexpected<std::vector<Diagnostic>> broken_plan(const std::vector<std::string>& problems) {
  assert(!problems.empty());
  return std::unexpected(mapped(problems, [](const std::string& problem) {
    return Diagnostic{"", "-", problem, {}, Fault::Internal};
  }));
}

Result<Response> answer_roll(operators::Pool pool, const Request& request) {
  if (request.saved != nullptr) return recheck_waves(std::move(pool), *request.saved);

  const auto& roll = std::get<Roll>(request.question);
  const auto nodes = selected_nodes(pool, roll.nodes, roll.selector);
  if (!nodes) return fail(nodes.error());

  const auto most = static_cast<std::size_t>(roll.max_nodes.value_or(std::ssize(*nodes)));
  plan::Plan plan =
      plan_waves(std::move(pool), *nodes, most, {request.mode.allow_unsafe, roll.node_minutes});
  record_request(request, {}, plan);
  return Response{.plan = std::move(plan)};
}

std::optional<CodedText> old_input_assumption(const InputSet& inputs, const Request& request,
                                              std::optional<std::int64_t> collected) {
  if (request.asks<Health>() || !is_old(inputs, request, collected)) return std::nullopt;
  return CodedText{kInputTime, fmt::format("the inputs from {} are still current",
                                           kube::format_time(*collected))};
}

std::optional<CodedText> old_report_assumption(const InputSet& inputs, const Request& request,
                                               std::optional<std::int64_t> collected,
                                               bool has_status) {
  if (!collected && (has_status || !inputs.kube.empty())) collected = inputs.written_at;
  if (!request.asks<Health>() || !is_old(inputs, request, collected)) return std::nullopt;
  return CodedText{
      kInputTime,
      fmt::format(
          "the inputs from {} are still current; check the job that collects them, or give --now",
          kube::format_time(*collected))};
}

}  // namespace ballast::engine
