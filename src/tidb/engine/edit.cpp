// SPDX-License-Identifier: BSD-2-Clause
// The plans of an edit and of its undo, and the files that go with them.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "operators/engine/procedure.hpp"
#include "operators/engine/stage_files.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/operator_flags.hpp"
#include "tidb/backend/writers.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/checks/replay.hpp"
#include "tidb/checks/survival.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/simulation/replacement.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/v1/engine.hpp"
#include "tidb/state/next_state.hpp"
#include <algorithm>

namespace ballast::tidb {
namespace {

/// Sets that change, in plan order. Labels and services of TiDB sets are no change of the set
/// itself.
std::vector<std::pair<Component, std::string>> order_of(const Outcome& outcome) {
  std::vector<std::pair<Component, std::string>> order;
  for (const Line& step : outcome.steps) {
    const bool aside = step.action == Action::LabelPods || step.action == Action::CreateService ||
                       step.action == Action::DeleteService ||
                       step.action == Action::FailoverMark ||
                       step.action == Action::FailoverReplace;
    if (step.component && !step.set.empty() && !aside)
      append_once(order, {*step.component, step.set});
  }
  // Groups of a component proceed together, so the plan may list a shrinking one first.
  const auto shrinks = [&](const std::pair<Component, std::string>& key) {
    return std::ranges::any_of(outcome.steps, [&](const Line& step) {
      return step.phase > 0 && step.action == Action::ScaleIn && step.component == key.first &&
             step.set == key.second;
    });
  };
  std::stable_partition(order.begin(), order.end(), std::not_fn(shrinks));
  return order;
}

/// 01-COMPONENT-SET.yaml and so on: one file for each set that changes, with the changes of all
/// sets so far. The last one means the same as the desired file.
engine::OrErrors<operators::StateFiles> stage_files(const LoadedCluster& cluster,
                                                    const Outcome& outcome) {
  const Documents& current = cluster.loaded.current_documents;
  Diagnostics errors;
  const auto stages =
      make_stages(current, cluster.loaded.desired_documents,
                  selection_of(cluster.selection, cluster.options), order_of(outcome), errors);
  const Documents stored = stored_objects(current);
  for (const Stage& stage : stages) check_output(stage.document, stored, errors);
  if (!errors.empty()) return std::unexpected(errors.told());

  operators::StateFiles files;
  for (const Stage& stage : stages) {
    const std::string comment =
        stage.command.empty()
            ? ""
            : "# kubectl apply deletes nothing. When the pods are gone, run: " + stage.command +
                  "\n";
    files.emplace_back(stage.name + ".yaml",
                       comment + doc::emit_yaml(engine::committed_manifest(stage.document)));
  }
  return files;
}

/// One feature gate turns an expansion into the replacement of every store.
void assume_expansion(const LoadedCluster& cluster, Outcome& outcome) {
  const auto& flags = cluster.loaded.operator_flags;
  if (cluster.loaded.profile != Profile::V16 || !flags || flags->is_given ||
      flags->features.contains("VolumeReplacing") ||
      !contains(outcome.steps, Action::ExpandVolume, &Line::action))
    return;
  // Without the pods, the plan already says that it knows nothing about what runs.
  outcome.assumptions.push_back(
      {cluster.loaded.live.pods_known ? "A-OPERATOR-FLAGS" : "A-NO-REPLACEMENT",
       "the operator's feature gate VolumeReplacing is off (the inputs lack the operator)"});
}

/// The plan of a changed input.
plan::Plan trial_plan(const Input& input) {
  Outcome outcome = plan_steps(input);
  review(input, outcome);
  return plan_of(input, outcome, replay(input, outcome).weakest, Value::map());
}

operators::Placements placements_of(const Input& input, const Outcome& outcome) {
  return {.others = other_placements(input, outcome.scheduler.get()),
          .plan_with =
              [&input](std::uint64_t strategy) {
                Input placed = input;
                placed.options.scheduler_strategy = strategy;
                placed.options.wants_advice = false;
                return trial_plan(placed);
              },
          .advice = std::bind_front(spread_advice, std::cref(input))};
}

engine::OrErrors<void> add_files(const LoadedCluster& cluster, const Input& input,
                                 const Outcome& outcome, engine::Response& response) {
  if (cluster.request.wants_stages && input.current &&
      !contains(input.desired.edits, Edit::Kind::Rejected, &Edit::kind)) {
    auto stages = stage_files(cluster, outcome);
    if (!stages) return std::unexpected(stages.error());
    response.stages = std::move(*stages);
  }

  const bool is_followed_up = cluster.request.is_trial && !response.edit.follow_up.set.empty();
  if (!cluster.request.wants_state && !is_followed_up) return {};
  auto state = next_state(cluster.loaded, input, outcome, cluster.request.stop_after);
  if (!state) return std::unexpected(state.error());
  response.state = std::move(*state);
  return {};
}

bool is_creation(const plan::Plan& plan) {
  return std::ranges::any_of(
      plan.steps, [](const plan::Step& step) { return step.reason.code == "NEW_CLUSTER"; });
}

}  // namespace

engine::OrErrors<Planned> checked_plan(const LoadedCluster& cluster, const Input& input) {
  Outcome outcome = plan_cluster(input);
  append_all(outcome.assumptions, cluster.assumptions);
  assume_expansion(cluster, outcome);
  plan::ReplayReport report = replay(input, outcome);
  if (!report.problems.empty()) return engine::broken_plan(lines_of(report));

  plan::Plan plan = plan_of(input, outcome, std::move(report.weakest), Value::map());
  return Planned{std::move(outcome), std::move(plan)};
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Edit& /*edit*/) {
  Input input = cluster.input();
  auto& by_hand = input.options.by_hand;
  if (by_hand && cluster.request.saved != nullptr)
    by_hand->pods = saved_members(*cluster.request.saved, input.live);
  if (by_hand && !needs_new_members(input)) by_hand.reset();
  return answer_edit(cluster, input);
}

engine::Answer answer_edit(const LoadedCluster& cluster, const Input& input) {
  auto planned = checked_plan(cluster, input);
  if (!planned) return std::unexpected(planned.error());

  const Outcome& outcome = planned->outcome;
  engine::EditFacts facts = edit_facts(cluster, input, *planned);
  if (cluster.request.discards(planned->plan))
    return engine::Response{.plan = std::move(planned->plan), .edit = std::move(facts)};

  if (cluster.request.needs_placements(planned->plan))
    facts.spread = judge_placements(placements_of(input, outcome), planned->plan);

  engine::Response response{
      .details = {
          .brief = brief(outcome),
          .below_headline = [text = text_head(outcome.summary, planned->plan)] { return text; },
          .free_capacity = outcome.leftovers}};
  response.plan = std::move(planned->plan);
  response.edit = std::move(facts);
  if (const auto added = add_files(cluster, input, outcome, response); !added)
    return std::unexpected(added.error());
  return response;
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Undo& undo) {
  if (undo.drain && !undo.drain->is_temporary)
    return engine::rejection({"", "-",
                              "a replacement cannot be undone. Under operator v1, pd-ctl store "
                              "cancel-delete keeps a store that is still Offline"});
  if (undo.drain)
    return engine::rejection(
        {"", "-", "to end a drain, uncordon the nodes and remove the evict-leader schedulers"});
  if (!cluster.loaded.current ||
      (cluster.request.saved != nullptr && is_creation(*cluster.request.saved)))
    return engine::rejection(
        {"", "-",
         "the plan creates the cluster, so there is no earlier state to restore. To remove the "
         "cluster, delete its custom resource; pvReclaimPolicy decides whether its volumes are "
         "kept"});

  const auto plan_of_query = [&](const engine::Query& query) {
    return load_cluster(query.inputs, query.request, cluster.options)
        .and_then([](const LoadedCluster& loaded) { return respond(loaded, engine::Edit()); });
  };
  engine::Query forward{cluster.inputs, cluster.request};
  forward.request.wants_state = true;
  forward.request.is_trial = false;
  const engine::Answer end = plan_of_query(forward);
  if (!end) return std::unexpected(end.error());

  // The API server has accepted the earlier objects, and they are all that there was.
  engine::Query back = forward.after(*end).with_edit({.desired = cluster.inputs.current});
  back.inputs.is_accepted = true;
  back.request.question = undo;
  back.request.wants_state = false;
  return plan_of_query(back);
}

}  // namespace ballast::tidb
