// SPDX-License-Identifier: BSD-2-Clause
// The plans of an edit, of its undo, and of a spread over logical fault domains.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/replay.hpp"
#include "fdb/checks/survival.hpp"
#include "fdb/engine/questions.hpp"
#include "fdb/simulation/simulate.hpp"
#include "fdb/state/next_state.hpp"
#include "report/text/text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include <fmt/format.h>

namespace ballast::fdb {
namespace {

/// `plan_with` makes the same plan with other options.
operators::SpreadAdvice judge_scheduler(
    const LoadedCluster& cluster, const World& end,
    const std::function<plan::Plan(const PlanOptions&)>& plan_with, plan::Plan& plan) {
  if (cluster.request.asks<engine::Health>() || plan.steps.empty() || !plan.blocked.empty() ||
      cluster.request.discards(plan))
    return {};
  const auto plan_of_strategy = [&](std::uint64_t strategy) {
    PlanOptions options = cluster.options;
    options.scheduler_strategy = strategy;
    return plan_with(options);
  };
  const auto advice = [&](const kube::OtherPlacement& placement, const plan::Warning& finding) {
    // --set does not edit the peers.
    return cluster.peers.empty()
               ? spread_advice(end, cluster.loaded.desired_spec, placement, finding)
               : operators::SpreadAdvice();
  };
  return operators::judge_placements({other_placements(end), plan_of_strategy, advice}, plan);
}

engine::OrErrors<CheckedPlan> replayed_plan(const LoadedCluster& cluster, const Cluster& snapshot,
                                            const ClusterSpec& desired) {
  const PlanOptions& options = cluster.options;
  const std::int64_t generation = cluster.loaded.desired_generation;
  Planned planned = make_plan(snapshot, desired, options, generation);
  const auto problems = find_broken_rules({snapshot, desired, options, planned.simulation.steps});
  if (!problems.empty()) return engine::broken_plan(problems);

  if (!cluster.request.needs_placements(planned.plan)) return CheckedPlan{std::move(planned), {}};
  const auto plan_with = [&](const PlanOptions& other) {
    return make_plan(snapshot, desired, other, generation).plan;
  };
  auto spread = judge_scheduler(cluster, planned.simulation.world, plan_with, planned.plan);
  return CheckedPlan{std::move(planned), std::move(spread)};
}

/// A predicted state has placeholders for the IDs of the groups that an earlier stage has added.
void note_random_removals(const LoadedCluster& cluster, Planned& planned) {
  if (!cluster.inputs.is_predicted ||
      !contains(planned.simulation.steps, "shrink", &TraceStep::reason))
    return;
  planned.plan.notes.push_back(
      {"random-removal",
       "The operator removes process groups in the order of their IDs, which it draws at random. "
       "If an earlier stage has added groups of the class, it may remove others than these."});
}

engine::Answer with_state(engine::Response response, const LoadedCluster& cluster,
                          std::span<const Loaded> objects,
                          std::span<const Simulation> simulations) {
  std::optional<int> stop_after;
  if (cluster.request.stop_after) stop_after = static_cast<int>(*cluster.request.stop_after);
  auto state = next_state(objects, simulations, cluster.options, stop_after);
  if (!state) return std::unexpected(state.error());
  response.state = std::move(*state);
  return response;
}

engine::Answer plan_with_peers(const LoadedCluster& cluster) {
  const auto desired_of = [](const Loaded& object) {
    return ObjectWish{&object.snapshot, object.desired, object.desired_generation};
  };
  std::vector<ObjectWish> objects{desired_of(cluster.loaded)};
  append_all(objects, mapped(cluster.peers, desired_of));

  JointPlan joint = plan_together(objects, cluster.options);
  if (!joint.problems.empty()) return engine::broken_plan(joint.problems);
  std::vector<Simulation> simulations;
  if (cluster.request.wants_state || cluster.loaded.snapshot.given.nodes ||
      !joint.plan.blocked.empty())
    simulations = simulate_together(objects, cluster.options).objects;
  const auto plan_with = [&](const PlanOptions& other) {
    return plan_together(objects, other).plan;
  };
  for (const Simulation& simulation : simulations)
    judge_scheduler(cluster, simulation.world, plan_with, joint.plan);

  engine::Response response{.plan = std::move(joint.plan), .details = {to_brief(joint.trace)}};
  response.edit = edit_facts(cluster, simulations, *response.plan);
  if (!cluster.request.wants_state || cluster.request.discards(*response.plan)) return response;

  std::vector<Loaded> all{cluster.loaded};
  append_all(all, cluster.peers);
  return with_state(std::move(response), cluster, all, simulations);
}

/// The way back from a plan that does nothing, blocked or not.
plan::Plan nothing_to_take_back(plan::Plan plan) {
  plan::Plan back;
  back.system = plan.system;
  back.tool = std::move(plan.tool);
  back.tool_version = std::move(plan.tool_version);
  back.cluster = std::move(plan.cluster);
  back.profile = std::move(plan.profile);
  back.now = std::move(plan.now);
  back.fingerprint = std::move(plan.fingerprint);
  back.result = plan::Outcome::NoChange;
  back.headline = "Nothing to do: the saved plan has no steps to undo.";
  return back;
}

}  // namespace

engine::OrErrors<CheckedPlan> checked_plan(const LoadedCluster& cluster,
                                           const ClusterSpec& desired) {
  return replayed_plan(cluster, cluster.loaded.snapshot, desired);
}

engine::Answer response_for(const LoadedCluster& cluster, CheckedPlan planned) {
  engine::Response response{.plan = std::move(planned.plan),
                            .details = {to_brief(planned.simulation.steps)}};
  response.edit = edit_facts(cluster, {&planned.simulation, 1}, *response.plan);
  response.edit.spread = std::move(planned.spread);
  if (!cluster.request.wants_state || cluster.request.discards(*response.plan)) return response;
  return with_state(std::move(response), cluster, {&cluster.loaded, 1}, {&planned.simulation, 1});
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Edit& /*edit*/) {
  if (!cluster.peers.empty()) return plan_with_peers(cluster);

  auto planned = checked_plan(cluster, cluster.loaded.desired);
  if (!planned) return std::unexpected(planned.error());
  note_random_removals(cluster, *planned);
  return response_for(cluster, std::move(*planned));
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Undo& undo) {
  if (!cluster.peers.empty())
    return engine::rejection(
        {"", "-",
         "undo cannot plan several clusters together; run it for each cluster, without --peer"});
  if (undo.drain && undo.drain->is_temporary)
    return engine::rejection(
        {"", "-", "a temporary drain changes no spec; uncordon the nodes to end it"});

  const Loaded& loaded = cluster.loaded;
  const PlanOptions& options = cluster.options;
  const auto drained =
      groups_of(select_groups(loaded.snapshot, drain_selection(cluster.options), options));
  auto forward = checked_plan(cluster, with_removals(loaded.desired, drained));
  if (!forward) return std::unexpected(forward.error());
  if (forward->plan.steps.empty())
    return engine::Response{.plan = nothing_to_take_back(std::move(forward->plan))};

  Cluster end = end_of(loaded.snapshot, forward->simulation.world);
  end.rejected_fields.clear();
  // The status is simulated too, so it is not stale.
  if (end.database.timestamp) end.database.timestamp = end.now;
  PlanOptions unused = options;
  apply_effects(cluster.request, end, unused);
  auto back = replayed_plan(cluster, end, loaded.snapshot.spec);
  if (!back) return std::unexpected(back.error());

  engine::EditFacts facts{.proposals =
                              proposals_for(cluster, {&back->simulation, 1}, back->plan, {})};
  return engine::Response{.plan = std::move(back->plan), .edit = std::move(facts)};
}

engine::OrErrors<SpreadResponse> answer_spread(const engine::InputSet& inputs,
                                               const engine::Request& request,
                                               const Options& options) {
  const auto domains = static_cast<int>(options.domains.value());
  SpreadResponse result;
  const auto simulate_spread = [&](const engine::InputSet& given,
                                   const engine::Request& asked) -> engine::Answer {
    const auto cluster = load_cluster(given, asked, options);
    if (!cluster) return std::unexpected(cluster.error());
    ClusterSpec desired = cluster->loaded.desired;
    if (std::string problem = spread_refusal(desired, domains); !problem.empty())
      return engine::rejection({"F014", "--domains", std::move(problem)});
    if (cluster->loaded.snapshot.groups.empty()) return engine::rejection(no_groups_error(given));

    Distribution& distribution = desired.fault_domain.distribution;
    distribution.enabled = true;
    distribution.domains = domains;
    auto planned = checked_plan(*cluster, desired);
    if (!planned) return std::unexpected(planned.error());

    // The engine asks again for each fix that it tries.
    if (asked.is_trial) return response_for(*cluster, std::move(*planned));

    result.snapshot = cluster->loaded.snapshot;
    result.spread = plan_spread(result.snapshot, desired,
                                {domains, distribution.is_required, options.spreads_by_class});
    result.steps = planned->simulation.steps;
    result.reconciles = planned->simulation.passes;
    return response_for(*cluster, std::move(*planned));
  };

  auto response = engine::judged_answer(inputs, request, "F018", simulate_spread);
  if (!response) return std::unexpected(response.error());
  result.response = std::move(*response);
  result.response.notes = input_notes(result.snapshot);
  result.response.assumptions = result.snapshot.assumptions;
  return result;
}

}  // namespace ballast::fdb
