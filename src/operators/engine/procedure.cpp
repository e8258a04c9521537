// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/procedure.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "kube/object.hpp"
#include "operators/engine/fixes.hpp"
#include "operators/engine/route.hpp"
#include "operators/engine/stage_files.hpp"
#include "operators/input/state_record.hpp"
#include "plan/changes.hpp"
#include "plan/procedure.hpp"
#include "report/formats.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>

namespace ballast::engine {
namespace {

/// The first column of the brief format is the number of the line.
std::string renumbered_lines(const std::string& brief) {
  std::string text;
  int number = 0;
  for (const std::string_view line : split(brief, '\n')) {
    if (contains(line, '\t')) text += fmt::format("{}{}\n", ++number, line.substr(line.find('\t')));
  }
  return text;
}

std::string digest_of(const operators::Sources& manifests,
                      std::string (*text_of)(const doc::Tree&)) {
  std::string text;
  for (const operators::Source& manifest : manifests) {
    if (manifest.documents()) text += joined(*manifest.documents(), "", text_of);
  }
  return sha256_hex(text);
}

void record_manifests(const Query& query, Response& stage) {
  plan::Plan& plan = stage.plan.value();
  Assignments assignments = captured_assignments(query.inputs);
  append_all(assignments, query.request.selection.sets);
  append_all(assignments, query.request.peer_sets);
  if (plan.goal) append_all(assignments, plan.goal->set);

  if (plan.options.is_map() && !query.inputs.desired.empty() &&
      has_other_changes(assignments, stage.edit, plan))
    plan.options.set(kFromManifests, query.inputs.capture
                                         ? Value(true)
                                         : Value(manifest_digest(query.inputs.desired)));
}

std::size_t work_of(const Response& trial) {
  const plan::Plan& plan = trial.plan.value();
  // A step that copies data also needs a forecast of where the data goes.
  constexpr std::size_t kWorkOfCopy = 10;
  const auto copies = std::ranges::count_if(
      plan.steps, [](const plan::Step& step) { return step.cost.bytes.value_or(0) > 0; });
  // To write a state and to read it again costs about as much as two plans.
  return plan.pods.size() * (trial.state ? 3 : 1) + plan.steps.size() +
         kWorkOfCopy * static_cast<std::size_t>(copies);
}

/// Rejects every question once the budget is spent, so each search ends with what it has found.
Planner budgeted(const Planner& planner, std::size_t pods) {
  return [&planner, pods](const Query& trial) -> Answer {
    WorkBudget& budget = *trial.request.budget;
    if (!budget.allows_trial()) return rejection({kAdviceLimit, "-", "the budget is spent"});
    Answer answer = planner(trial);
    if (answer && answer->plan) budget.charge(work_of(*answer), pods);
    return answer;
  };
}

/// Tries the fixes of the response, and returns the stages of its route if it has found one.
std::vector<PlannedStage> add_fixes_and_route(const Query& query, const Planner& planner,
                                              Response& response) {
  if (!response.plan) return {};
  const Planner trials = budgeted(planner, response.plan->pods.size());
  const std::optional<plan::Loss> least_loss = add_fixes(query, trials, response);

  std::vector<PlannedStage> route;
  if (query.request.asks_new_edit()) {
    std::erase_if(response.edit.proposals, [&](const Proposal& proposal) {
      return !proposal.has_stages() || (least_loss && least_loss <= proposal.yields_to);
    });
    route = add_route(query, trials, response, least_loss.has_value());
  }

  if (query.request.budget->has_refused())
    response.plan->notes.push_back(
        {kAdviceLimit, "the search for advice reached its limit, so better advice may exist"});
  return route;
}

/// The stages of a route as a choice for --stages. `plan` is that of the user's edit.
StageChoice choice_of_route(const std::vector<PlannedStage>& stages, const plan::Plan& plan) {
  StageChoice choice{.files = manifest_files(stages), .route = plan.route};
  for (const PlannedStage& stage : stages) {
    choice.premise.new_nodes.append(stage.prerequisite.new_nodes);
    if (stage.prerequisite.effect.has_value()) choice.premise.effect = stage.prerequisite.effect;
  }
  return choice;
}

/// Request::stop_after counts the steps of all stages.
Answer state_after_step(std::span<const Query> queries, const plan::Plan& procedure,
                        std::int64_t step, const Planner& planner) {
  std::size_t index = 0;
  while (index + 1 < queries.size() && plan::steps_before(procedure, index + 1) < step) ++index;

  Query query = queries[index];
  query.request.stop_after = step - plan::steps_before(procedure, index);
  Answer answer = planner(query);
  if (!answer) return errors_in_stage(index, answer.error());
  return answer;
}

Answer answer_procedure(const Query& start, const Planner& planner) {
  const std::vector<StageEdit>& later = start.inputs.later_stages;
  std::vector<Query> queries{start};
  std::vector<PlannedStage> stages;
  std::vector<PlannedStage> route;
  std::string brief;
  Response response;
  for (std::size_t index = 0; index < queries.size(); ++index) {
    Query& query = queries.back();
    query.request.wants_state = start.request.wants_state || index < later.size();
    query.request.wants_stages = false;
    query.request.stop_after.reset();
    Answer answer = planner(query);
    if (!answer) return errors_in_stage(index, answer.error());

    record_manifests(query, *answer);
    route = add_fixes_and_route(query, planner, *answer);
    stages.push_back({answer->plan.value(), answer->edit});
    brief += answer->details.brief.value_or("");
    if (index == 0) response = {.input_names = answer->input_names, .notes = answer->notes};
    if (start.request.wants_state) response.state = answer->state;
    if (index == later.size() || report::review_of(*answer->plan).level == report::Level::Blocked)
      break;
    if (is_postponed(*answer->plan))
      return errors_in_stage(index, {{"", "--then",
                                      "the cluster is paused, so this stage would run together "
                                      "with the next; join them, or resume the cluster first"}});

    Query next = query.after(*answer).with_edit(later[index]);
    next.inputs.later_stages.assign(later.begin() + std::ssize(stages), later.end());
    queries.push_back(std::move(next));
  }

  response.plan = procedure_of(stages, later.size() + 1);
  response.details.brief = renumbered_lines(brief);
  if (start.request.stop_after) {
    Answer stopped = state_after_step(queries, *response.plan, *start.request.stop_after, planner);
    if (!stopped) return stopped;
    response.state = std::move(stopped->state);
  }

  if (!start.request.wants_stages) return response;
  StageChoice choice{.files = manifest_files(stages)};
  if (!route.empty() && stages.size() > later.size()) {
    const plan::Plan last = std::move(stages.back().plan);
    stages.pop_back();
    append_all(stages, route);
    choice = choice_of_route(stages, last);
  }
  choose_stage_files(start, {choice}, planner, response);
  return response;
}

}  // namespace

Query Query::with_edit(const StageEdit& edit) const {
  Query query = edit.desired.empty() ? *this : without_edit();
  query.request.selection.sets = edit.sets;
  query.request.peer_sets = edit.peer_sets;
  if (edit.desired.empty()) return query;

  query.inputs.desired = edit.desired;
  for (InputSet& peer : query.inputs.peers) peer.desired = edit.desired;
  query.request.command += " " + stage_options({.desired = edit.desired});
  return query;
}

Query Query::with_fix(const Proposal& proposal) const {
  Query query = *this;
  // The assignments of an undo describe the edit that it reverts, so no such fix can help it.
  if (!request.asks<Undo>()) append_all(query.request.selection.sets, proposal.set);
  if (proposal.effect.has_value()) query.request.effects.push_back(proposal.effect);
  append_all(query.inputs.nodes, proposal.new_nodes.nodes);
  append_all(query.inputs.volumes, proposal.new_nodes.volumes);
  return query;
}

Query Query::without_edit() const {
  Query query = *this;
  query.request.question = Edit();
  query.request.selection.sets = query.request.peer_sets = {};
  query.inputs.desired.clear();
  query.inputs.is_accepted = false;
  for (InputSet& peer : query.inputs.peers) peer.desired.clear();
  if (auto& capture = query.inputs.capture) capture->sets = capture->applied_sets = {};
  return query;
}

Query Query::as_trial(bool wants_state) const {
  Query query = *this;
  query.request.is_trial = true;
  query.request.wants_proposals = false;
  query.request.wants_state = wants_state;
  query.request.wants_stages = false;
  query.request.stop_after.reset();
  query.request.comparison.looks_past_blocks = false;
  return query;
}

Query Query::after(const Response& response) const {
  const plan::Plan& plan = response.plan.value();
  Query next{operators::state_inputs(response.state.value().files, "the predicted ",
                                     kube::parse_time(plan.now).value_or(inputs.clock)),
             request};
  next.inputs.is_predicted = true;
  for (InputSet& peer : next.inputs.peers) peer.is_predicted = true;
  next.request.question = Edit();
  next.request.selection.sets = next.request.peer_sets = {};
  next.request.saved = nullptr;
  next.request.comparison = {.premise = request.comparison.premise};
  // The state has a time of its own, and only this database, whose main object may change.
  next.request.selection.now.reset();
  next.request.selection.name.clear();

  StageEdit done{
      .sets = request.command_omits_capture ? captured_assignments(inputs) : Assignments(),
      .peer_sets = request.peer_sets};
  append_all(done.sets, request.selection.sets);
  if (plan.goal) append_all(done.sets, plan.goal->set);
  next.request.command =
      fmt::format("{} --then", trimmed(request.command + " " + stage_options(done)));
  next.request.command_omits_capture = false;
  return next;
}

Answer answer_stages(const Query& query, const Planner& planner) {
  if (!query.inputs.later_stages.empty()) return answer_procedure(query, planner);

  Answer answer = planner(query);
  if (!answer) return answer;
  const std::vector<PlannedStage> route = add_fixes_and_route(query, planner, *answer);
  if (!query.request.wants_stages || !answer->plan) return answer;

  // The printed route comes first, unless the database's own stages reach the desired state and it
  // does not.
  std::vector<StageChoice> choices{
      choice_of_route(route, *answer->plan),
      {with_companions(answer->stages.value_or(operators::StateFiles()), answer->edit)},
      {manifest_files({{*answer->plan, answer->edit}})}};
  if (answer->plan->route && answer->plan->route->end_differs) std::swap(choices[0], choices[1]);
  // Accepted stages of its edit would still not reach a goal that is blocked.
  if (query.request.asks<Goal>() && report::is_rejected(*answer->plan)) choices.clear();
  choose_stage_files(query, choices, planner, *answer);
  return answer;
}

plan::Plan procedure_of(std::span<const PlannedStage> stages, std::size_t count) {
  assert(!stages.empty() && stages.size() <= count);
  std::vector<plan::Plan> plans;
  for (const PlannedStage& stage : stages)
    plans.emplace_back(stage.plan).totals.growth = stage.edit.growth;
  if (stages.size() < count)
    plans.back().deferred.push_back(
        {"LATER_STAGES",
         fmt::format("{} after the blocked one", counted(count - stages.size(), "stage"))});

  plan::Plan procedure = plan::join_stages(std::move(plans));
  procedure.headline =
      fmt::format("Change {} in {}.", plan::cluster_label(procedure), counted(count, "stage"));
  if (const auto* options = procedure.stages.front().options.get<ValueMap>()) {
    procedure.options = filtered(*options, [](const auto& option) {
      return option.first != "set" && option.first != "peer_set" && option.first != kFromManifests;
    });
  }
  return procedure;
}

std::unexpected<std::vector<Diagnostic>> errors_in_stage(std::size_t index,
                                                         std::vector<Diagnostic> errors) {
  for (Diagnostic& error : errors) error.message += fmt::format(" (stage {})", index + 1);
  return std::unexpected(std::move(errors));
}

std::string manifest_digest(const operators::Sources& manifests) {
  return digest_of(manifests, [](const doc::Tree& document) {
    return report::value_to_json(classified("", document.to_value()));
  });
}

bool has_digest(const operators::Sources& manifests, const std::string& digest) {
  // The digests in the plans of releases up to 0.8.0 also cover the free text.
  return digest == manifest_digest(manifests) || digest == digest_of(manifests, doc::emit_json);
}

bool is_postponed(const plan::Plan& stage) {
  return !stage.steps.empty() && contains(stage.warnings, "W-PAUSED", &plan::Warning::code);
}

}  // namespace ballast::engine
