// SPDX-License-Identifier: BSD-2-Clause
// Plans that come from another: what is left of it, and the way back.
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/version.hpp"
#include "ganeti/cli/plan_check.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/planning/short_outage.hpp"
#include "ganeti/planning/tier_step.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/effects.hpp"
#include "plan/ganeti_drain.hpp"
#include "plan/replay.hpp"
#include "plan/select.hpp"
#include "report/number_runs.hpp"
#include "report/verdict/causes.hpp"
#include "report/verdict/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ballast::ganeti::cli {
namespace {

/// Where a derived plan begins.
struct Start {
  Cluster cluster;
  State state;
};

/// Whether an instance that a plan left behind has been moved or removed since. The block of a
/// rolling reboot has a step, and lasts until that step is done.
bool is_resolved(const plan::Blocked& blocked, const Cluster& cluster, const State& end,
                 const BalanceOptions& drain) {
  if (blocked.code != "STAYS" || blocked.step) return false;
  const auto index = resolve_name(cluster.instances, blocked.subject.name);
  return !index || !blocks_drain(cluster, end, InstanceId(*index), drain);
}

plan::Blocked unplanned_stay(const Instance& instance) {
  plan::Blocked blocked;
  blocked.code = "STAYS";
  blocked.subject = {"instance", instance.name, ""};
  blocked.text = "uses an offline or drained node, and no remaining step moves it";
  blocked.remedies.push_back({"make a new plan", {}, {}});
  return blocked;
}

/// Everything in a plan that depends on where it begins. Problems carry the new plan's numbers.
std::vector<plan::StepProblem> complete(plan::Plan& plan, const PlanScene& scene,
                                        const Start& start, bool force) {
  PlanState state(start.cluster, start.state, scene.part.nodes, force, plan);
  plan::ReplayReport report = plan::replay(plan, state);
  if (!report.problems.empty()) return report.problems;
  const bool is_drain = plan::is_ganeti_drain(plan);
  plan.tool = "hplan";
  plan.tool_version = kVersion;
  plan.fingerprint = scene.fingerprint;
  plan.now.clear();
  count_reboots(plan);
  const BalanceOptions drain = drain_options_of(plan);
  std::erase_if(plan.blocked, [&](const plan::Blocked& blocked) {
    return is_resolved(blocked, state.cluster(), state.state(), drain);
  });
  const std::vector<InstanceId> staying = filtered(scene.part.instances, [&](InstanceId id) {
    return blocks_drain(state.cluster(), state.state(), id, drain);
  });
  if (is_drain && plan.blocked.empty()) {
    plan.blocked =
        mapped(staying, [&](InstanceId id) { return unplanned_stay(state.cluster()[id]); });
  }
  plan.result = plan::outcome_of(plan);
  std::erase_if(plan.warnings, [](const plan::Warning& old) {
    return old.code == "LEFT_ON_OFFLINE" || old.code == "LONG_OUTAGE" || old.code == "STAYS_DOWN" ||
           old.code == "PARTLY_DONE" || old.code == "NO_MIRROR";
  });
  if (const auto down = still_down_warning(state.cluster(), state.state(), scene.part))
    plan.warnings.insert(plan.warnings.begin(), *down);
  if (!staying.empty() && plan.blocked.empty())
    warn_of_staying(state.cluster(), state.state(), scene.part, plan);
  if (is_short_outage(drain))
    warn_of_missing_mirrors(state.cluster(), state.state(), scene.part, plan);
  check_goals(start.cluster, start.state, scene.part, plan);
  plan.objects = inventory(start.cluster, start.state, scene.part);
  plan.before = node_summary(start.cluster, start.state, scene.part);
  plan.after = node_summary(state.cluster(), state.state(), scene.part);
  if (plan.score) {
    plan.score =
        plan_score(start.cluster, score_detail(start.cluster, start.state, scene.part.nodes),
                   score_detail(state.cluster(), state.state(), scene.part.nodes),
                   score_lower_bound(start.cluster, start.state, scene.part.nodes));
  }
  plan.weakest = plan::weakest_moments(plan, std::move(report.weakest));
  return {};
}

/// Problems of a derived plan, told with the numbers of the plan that it comes from.
std::vector<plan::StepProblem> renamed(std::vector<plan::StepProblem> problems,
                                       const std::vector<int>& numbers) {
  for (plan::StepProblem& problem : problems)
    problem.step = numbers[static_cast<std::size_t>(problem.step) - 1];
  return problems;
}

/// The steps that are not made, with the numbers that they have in the plan.
struct Rest {
  plan::Plan plan;
  std::vector<int> numbers;
  std::vector<int> done;
};

/// Instances that left for a reboot and came back are where they were, so that nobody can tell.
std::string nothing_made_text(const plan::Plan& plan) {
  const auto is_reboot = [](const plan::Step& step) { return step.action == kReboot; };
  if (std::ranges::none_of(plan.steps, is_reboot)) return "no step has run yet";
  return "no step appears to have run, but a snapshot does not show reboots; use --made=N if N "
         "steps are done";
}

Rest rest_after(const Continuation& next) {
  const plan::Plan& plan = next.plan;
  const std::vector<bool>& is_done = next.progress.is_done;
  Rest rest{plan, {}, {}};
  std::vector<bool> keep;
  for (const plan::Step& step : plan.steps) {
    const bool is_made = is_done[static_cast<std::size_t>(step.n) - 1];
    keep.push_back(!is_made);
    (is_made ? rest.done : rest.numbers).push_back(step.n);
  }
  plan::keep_steps(rest.plan, keep);
  rest.plan.headline.clear();
  std::erase_if(rest.plan.notes, [](const auto& note) {
    return note.code == "MINIMIZED" || note.code == "TRY_MINIMIZE";
  });
  const std::string_view renumbered =
      rest.numbers.empty() ? "" : ". The others are numbered from 1 again";
  const std::string none =
      next.interrupted.empty() ? nothing_made_text(plan) : "no step is complete yet";
  rest.plan.notes.push_back(
      {"RESUMED",
       rest.done.empty()
           ? none
           : fmt::format("{} of the saved plan {} done{}", report::number_runs("step", rest.done),
                         of_count(rest.done.size(), "is", "are"), renumbered)});
  return rest;
}

/// A step does not list the waits that another of its waits implies, so it inherits those of the
/// steps that are left out.
void inherit_waits(plan::Plan& plan, const std::vector<bool>& keep) {
  for (plan::Step& step : plan.steps) {
    const std::vector<plan::Wait> own = step.waits_for;
    for (const plan::Wait& wait : own) {
      const auto index = static_cast<std::size_t>(wait.step.value_or(0)) - 1;
      if (index >= keep.size() || wait.step >= step.n || keep[index]) continue;
      for (plan::Wait earlier : plan.steps[index].waits_for) {
        earlier.text = "a skipped step between the two depended on it";
        if (earlier.step && !contains(step.waits_for, earlier.step, &plan::Wait::step))
          step.waits_for.push_back(std::move(earlier));
      }
    }
  }
}

/// Leaves out the steps that do not hold, each with its reason, until all others do.
std::vector<plan::StepProblem> leave_out_what_fails(Rest& rest, const PlanScene& scene) {
  std::vector<plan::StepProblem> left_out;
  for (;;) {
    PlanState state(scene.snapshot.cluster, scene.snapshot.state, scene.part.nodes, scene.force,
                    rest.plan);
    const auto problems = plan::replay(rest.plan, state).problems;
    if (problems.empty()) return left_out;
    std::vector<bool> keep(rest.plan.steps.size(), true);
    for (const plan::StepProblem& problem : problems) {
      const auto index = static_cast<std::size_t>(problem.step) - 1;
      if (!keep[index]) continue;
      keep[index] = false;
      left_out.push_back({rest.numbers[index], problem.problem});
    }
    std::vector<int> numbers;
    for (std::size_t i = 0; i < keep.size(); ++i) {
      if (keep[i]) numbers.push_back(rest.numbers[i]);
    }
    rest.numbers = std::move(numbers);
    inherit_waits(rest.plan, keep);
    plan::keep_steps(rest.plan, keep);
  }
}

/// Earlier releases changed a volume group by removing the instance and importing it again. Such a
/// step gets today's commands, which never remove it.
void replace_removals(plan::Plan& plan, const PlanScene& scene) {
  const Cluster& cluster = scene.snapshot.cluster;
  const StepResolver resolver(cluster);
  for (plan::Step& step : plan.steps) {
    if (std::ranges::find(step.risks, "REMOVED", &CodedText::code) == step.risks.end()) continue;
    const auto old = resolver.resolve(step);
    if (!old || !old->tier) continue;
    plan::Step fresh = tier_step(cluster, step.n, old->instance, old->from, old->to, *old->tier);
    step.commands = std::move(fresh.commands);
    step.done_when = std::move(fresh.done_when);
    step.risks = std::move(fresh.risks);
  }
  std::erase_if(plan.assumptions, [](const CodedText& one) { return one.code == "EXPORT"; });
}

/// Score and N+1 after each step, as they are from here.
class Worth {
 public:
  Worth(const PlanScene& scene, plan::Plan& plan)
      : scene_(scene),
        state_(scene.snapshot.cluster, scene.snapshot.state, scene.part.nodes, scene.force, plan) {
    for (plan::Step& step : plan.steps) {
      const double before = score();
      if (state_.apply(step)) continue;
      if (step.subject.kind != "instance" || step.to.is_null()) continue;
      const double after = score();
      const std::vector<std::string> failing = failing_nodes();
      if (after >= before && step.reason.code == "BALANCE")
        step.reason.text = "in the state that was planned for, it lowers the score by " +
                           fixed(step.reason.gain.value_or(0), 8);
      if (!step.system.is_map()) step.system = Value::map();
      step.system.set("score_after", after).set("n_plus_one", failing.empty());
      step.detail =
          fmt::format("score {} -> {}; {}", fixed(before, 8), fixed(after, 8),
                      failing.empty() ? std::string("all nodes pass N+1")
                                      : fmt::format("N+1 fails on {}", fmt::join(failing, ", ")));
    }
  }

 private:
  [[nodiscard]] double score() const {
    return full_score(state_.cluster(), state_.state(), scene_.part.nodes);
  }
  [[nodiscard]] std::vector<std::string> failing_nodes() const {
    std::vector<std::string> names;
    for (const NodeId id : scene_.part.nodes) {
      const Node& node = state_.cluster()[id];
      if (!node.is_offline && state_.state()[id].fails_n1) names.push_back(node.name);
    }
    return names;
  }

  const PlanScene& scene_;
  PlanState state_;
};

void tell_left_out(const plan::Plan& plan, const std::vector<plan::StepProblem>& left_out,
                   plan::Plan& rest) {
  for (const plan::StepProblem& one : left_out) {
    const plan::Step& step = plan.steps[static_cast<std::size_t>(one.step) - 1];
    rest.deferred.push_back(
        {"LEFT_OUT", fmt::format("step {} of the saved plan ({}){}", one.step, step.subject.name,
                                 report::after_subject(one.problem.text))});
  }
  if (!left_out.empty()) {
    rest.warnings.push_back(
        {"LEFT_OUT",
         plan::Severity::Warning,
         fmt::format("{} {} skipped, because {} no longer valid", counted(left_out.size(), "step"),
                     of_count(left_out.size(), "is", "are"),
                     of_count(left_out.size(), "it is", "they are")),
         {},
         {}});
  }
}

/// A skipped step misses the goal, unless its instance is gone or no longer needs to be drained.
void block_on_left_out(const plan::Plan& plan, const std::vector<plan::StepProblem>& left_out,
                       const Snapshot& now, bool is_drain, plan::Plan& rest) {
  const auto missed = filtered(
      left_out,
      [&](const plan::StepProblem& one) {
        const plan::Subject& subject = plan.steps[static_cast<std::size_t>(one.step) - 1].subject;
        if (subject.kind != "instance") return true;
        const auto index = resolve_name(now.cluster.instances, subject.name);
        return index && (!is_drain || blocks_drain(now.cluster, now.state, InstanceId(*index),
                                                   drain_options_of(plan)));
      },
      [](const plan::StepProblem& one) { return std::to_string(one.step); });
  if (missed.empty()) return;

  rest.result = plan::Outcome::Blocked;
  plan::Blocked& blocked = rest.blocked.emplace_back();
  blocked.code = "LEFT_OUT";
  blocked.text = fmt::format("{} {} of the saved plan can no longer run",
                             of_count(missed.size(), "step", "steps"), listed(missed));
  blocked.remedies.push_back({"make a new plan", {}, {}});
}

/// Is what is left still worth its cost?
void tell_worth(const plan::Plan& saved, plan::Plan& rest) {
  if (!rest.score || rest.steps.empty()) return;
  const double before = rest.score->before;
  const double after = rest.score->after;
  std::string text = fmt::format("the score is {} now and {} after the remaining steps",
                                 fixed(before, 8), fixed(after, 8));
  if (saved.score) text += fmt::format(" ({} when planned)", fixed(saved.score->after, 8));
  rest.notes.push_back({"WORTH", std::move(text)});
  // Some plans have another goal, such as that of hsqueeze.
  if (after < before || (saved.score && saved.score->after >= saved.score->before)) return;
  rest.warnings.push_back(
      {"NOT_WORTH_IT",
       plan::Severity::Warning,
       fmt::format("the remaining steps no longer lower the score ({} -> {}); make a new plan",
                   fixed(before, 8), fixed(after, 8)),
       {},
       {}});
}

/// The saved plan describes the cluster before its first step, which no longer holds.
void renew_health_warning(const plan::Plan& saved, plan::Plan& derived) {
  const auto is_failure = [](const plan::Warning& warning) {
    return warning.code == "NOT_N_PLUS_ONE";
  };
  std::erase_if(derived.warnings, is_failure);
  const std::vector<std::string> now = report::nodes_failing_n_plus_one(derived.before);
  if (now.empty() || std::ranges::none_of(saved.warnings, is_failure)) return;
  const std::vector<std::string> left = report::nodes_failing_n_plus_one(derived.after);
  const std::string outcome = left.empty() ? "the plan fixes that"
                              : left == now
                                  ? "the plan does not fix that"
                                  : fmt::format("afterwards it fails on {}", fmt::join(left, ", "));
  derived.warnings.push_back({"NOT_N_PLUS_ONE",
                              plan::Severity::Warning,
                              fmt::format("N+1 fails now on {}; {}", fmt::join(now, ", "), outcome),
                              {},
                              {}});
}

/// This works on a copy, because fill_states() would also add losses that the steps already have.
void warn_of_soft_limits(const Start& start, const Part& part, plan::Plan& derived) {
  plan::Plan copy = derived;
  copy.warnings.clear();
  (void)fill_states(copy, start.cluster, start.state, part, true);
  for (const plan::Warning& warning : copy.warnings) append_once(derived.warnings, warning);
  for (std::size_t i = 0; i < copy.steps.size(); ++i)
    derived.steps[i].system = copy.steps[i].system;
}

/// Without a master, the finished copies are not known to be complete. The script can find out, so
/// its first step waits for them.
void warn_of_unconfirmed(const plan::Plan& saved, const PlanScene& scene,
                         const std::vector<int>& copies, plan::Plan& rest) {
  if (copies.empty()) return;
  rest.warnings.push_back(
      {"SYNC_UNKNOWN", plan::Severity::Warning, report::sync_unknown_text(copies), {}, {}});
  const Cluster& cluster = scene.snapshot.cluster;
  std::vector<InstanceId> instances;
  for (const int n : copies) {
    const std::string& name = saved.steps[static_cast<std::size_t>(n) - 1].subject.name;
    if (const auto index = resolve_name(cluster.instances, name))
      append_once(instances, InstanceId(*index));
  }
  if (rest.steps.empty() || instances.empty()) return;
  const plan::Gate gate = mirrors_in_sync(cluster, instances);
  std::vector<plan::Command>& commands = rest.steps.front().commands;
  commands.insert(commands.begin(), {plan::CommandUse::Wait, gate.command, gate.text, {}});
}

/// The replay knows only the steps, and not the instance that they make room for.
void withdraw_room(plan::Plan& rest) {
  const auto is_promise = [](const CodedText& note) {
    return note.code == "ROOM" || note.code == "GROW_COMMAND";
  };
  if (std::erase_if(rest.notes, is_promise) == 0) return;
  rest.warnings.push_back(
      {"ROOM_UNKNOWN",
       plan::Severity::Warning,
       "the cluster has changed, so the instance may no longer fit; run hbal --make-room again",
       {},
       {}});
}

bool is_down_for(const Cluster& cluster, const plan::Step& step) {
  const auto index = resolve_name(cluster.instances, step.subject.name);
  return index && awaits_start(cluster.instances[*index], step);
}

/// A step must not be skipped if that leaves its instance shut down.
std::vector<plan::StepProblem> unskippable(const plan::Plan& saved, const Cluster& cluster,
                                           const std::vector<plan::StepProblem>& left_out) {
  std::vector<plan::StepProblem> problems;
  for (plan::StepProblem one : left_out) {
    const plan::Step& step = saved.steps[static_cast<std::size_t>(one.step) - 1];
    if (!is_down_for(cluster, step)) continue;
    one.problem.text += fmt::format(
        ". {} is shut down; start it, or continue the plan's script with --resume-from {}",
        step.subject.name, step.n);
    problems.push_back(std::move(one));
  }
  return problems;
}

plan::Warning partly_done(const Cluster& cluster, const plan::Step& step, std::string_view advice) {
  return {"PARTLY_DONE",
          plan::Severity::Warning,
          fmt::format("step {} of the saved plan is partly done, and {} is {}. {}", step.n,
                      step.subject.name,
                      is_down_for(cluster, step) ? "shut down" : "not at its target yet", advice),
          {},
          step.subject};
}

/// A snapshot does not show who has stopped an instance.
std::string finishing_advice(const plan::Step& remainder) {
  if (remainder.action != kStart) return "This plan finishes the step";
  return fmt::format("This plan starts it; if it was stopped on purpose, add --made {}",
                     remainder.n);
}

void set_headline(std::string_view start, const plan::Plan& saved, plan::Plan& derived) {
  if (derived.steps.empty()) return;
  const std::string part =
      derived.steps.size() == saved.steps.size() ? "" : fmt::format("{} of ", derived.steps.size());
  derived.headline = fmt::format("{} {}its {}", start, part, counted(saved.steps.size(), "step"));
  if (derived.score) {
    derived.headline +=
        fmt::format("; the score goes from {} to {} (lower is better)",
                    fixed(derived.score->before, 2), fixed(derived.score->after, 2));
  }
  derived.headline += ".";
}

}  // namespace

PlanOrProblems remaining_plan(const plan::Plan& plan, const PlanScene& scene, int made,
                              bool is_strict) {
  PlanScene ready = scene;
  Continuation next = continuation_of(ready.snapshot.cluster, ready.snapshot.state, plan, made);
  const Start start{ready.snapshot.cluster, ready.snapshot.state};
  PlanProgress& progress = next.progress;
  if (is_strict && !progress.problems.empty()) return std::unexpected(std::move(progress.problems));
  if (auto unsynced = unsynced_steps(plan, scene, next); !unsynced.empty())
    return std::unexpected(std::move(unsynced));
  Rest rest = rest_after(next);
  std::vector<plan::StepProblem> left_out;
  if (!is_strict) left_out = leave_out_what_fails(rest, ready);
  if (auto down = unskippable(plan, scene.snapshot.cluster, left_out); !down.empty())
    return std::unexpected(std::move(down));
  if (!left_out.empty() && rest.plan.steps.empty()) return std::unexpected(std::move(left_out));
  replace_removals(rest.plan, scene);
  auto problems = complete(rest.plan, scene, start, scene.force);
  if (!problems.empty()) return std::unexpected(renamed(std::move(problems), rest.numbers));
  std::ranges::stable_sort(left_out, {}, &plan::StepProblem::step);
  tell_left_out(plan, left_out, rest.plan);
  for (const int n : next.interrupted) {
    const auto index = static_cast<std::size_t>(n) - 1;
    if (!contains(rest.numbers, n)) continue;
    rest.plan.warnings.push_back(partly_done(scene.snapshot.cluster, plan.steps[index],
                                             finishing_advice(next.plan.steps[index])));
  }
  if (rest.plan.score) {
    tell_worth(plan, rest.plan);
    Worth(ready, rest.plan);
  }
  renew_health_warning(plan, rest.plan);
  if (plan.fingerprint != scene.fingerprint) withdraw_room(rest.plan);
  const std::vector<int> unconfirmed = unconfirmed_copies(plan, scene, progress.is_done);
  warn_of_unconfirmed(plan, scene, unconfirmed, rest.plan);
  const bool is_drain = plan::is_ganeti_drain(plan);
  block_on_left_out(plan, left_out, scene.snapshot, is_drain, rest.plan);
  set_headline(is_drain ? "Resume the saved drain: run" : "Resume the saved plan: run", plan,
               rest.plan);
  if (!left_out.empty()) {
    rest.plan.headline +=
        fmt::format(" Skip {} that {} no longer valid.", counted(left_out.size(), "step"),
                    of_count(left_out.size(), "is", "are"));
  }
  if (rest.plan.steps.empty() && !plan.steps.empty()) {
    rest.plan.headline = rest.plan.blocked.empty()
                             ? "Nothing to do: every step of the saved plan is done."
                             : "Every step of the saved plan is done, but its goal is not reached.";
    if (!unconfirmed.empty() && rest.plan.blocked.empty())
      rest.plan.headline = "No step of the saved plan is left, but its copies may be incomplete.";
  }
  return std::move(rest.plan);
}

namespace {

PlanOrProblems revert_whole_steps(const plan::Plan& plan, const PlanScene& scene, int made_steps) {
  const Cluster& cluster = scene.snapshot.cluster;
  PlanProgress progress = progress_of(cluster, scene.snapshot.state, plan, made_steps);
  if (!progress.problems.empty()) return std::unexpected(std::move(progress.problems));
  const bool is_untouched = std::ranges::none_of(progress.is_done, [](bool done) { return done; });
  Start start{cluster, scene.snapshot.state};
  plan::Plan made = plan;
  if (is_untouched) {
    // A drain may exceed soft limits, but its -O does not apply to this snapshot.
    PlanState state(cluster, scene.snapshot.state, scene.part.nodes, true, plan);
    if (auto report = plan::replay(plan, state); !report.problems.empty())
      return std::unexpected(std::move(report.problems));
    start = {state.cluster(), state.state()};
  } else {
    plan::keep_steps(made, progress.is_done);
  }
  auto back = reversed_plan(cluster, made);
  if (!back) return back;
  back->options = plan.options;
  back->score = plan.score;
  // The replay needs to know which nodes have gone offline since.
  back->before = plan.before;
  back->notes.push_back(
      {"UNDO",
       is_untouched
           ? "no step has run yet, so this plan starts from the final state of the original plan"
           : "this plan reverts the steps that are done"});
  std::vector<int> numbers;
  for (const plan::Step& step : plan.steps) {
    if (is_untouched || progress.is_done[static_cast<std::size_t>(step.n) - 1])
      numbers.insert(numbers.begin(), step.n);
  }
  // The state that the plan left may have been against policy itself: then so is the way back.
  if (!complete(*back, scene, start, scene.force).empty()) {
    if (auto hard = complete(*back, scene, start, true); !hard.empty())
      return std::unexpected(renamed(std::move(hard), numbers));
    // With this option, hplan accepts the steps when it checks this plan.
    if (!back->options.is_map()) back->options = Value::map();
    back->options.set("ignore-soft-errors", true);
  }
  renew_health_warning(plan, *back);
  set_headline(is_untouched ? "No step has run yet. After the saved plan has run, this plan reverts"
                            : "Undo the saved plan: revert",
               plan, *back);
  warn_of_soft_limits(start, scene.part, *back);
  return back;
}

}  // namespace

PlanOrProblems plan_back(const plan::Plan& plan, const PlanScene& scene, int made_steps) {
  PlanOrProblems back = revert_whole_steps(plan, scene, made_steps);

  Snapshot scratch = scene.snapshot;
  const Continuation next = continuation_of(scratch.cluster, scratch.state, plan, made_steps);
  for (const int n : next.interrupted) {
    if (!back) {
      back.error().push_back(
          {n,
           {plan::ProblemKind::OtherState, "is partly done; finish it with hplan resume first"}});
      continue;
    }
    plan::Warning warning =
        partly_done(scene.snapshot.cluster, plan.steps[static_cast<std::size_t>(n) - 1],
                    "This plan does not fix that, but hplan resume does");
    warning.code = "STAYS_PARTLY_DONE";
    back->warnings.push_back(std::move(warning));
  }
  return back;
}

std::expected<Snapshot, std::vector<plan::StepProblem>> snapshot_after(const plan::Plan& plan,
                                                                       const PlanScene& scene,
                                                                       int made) {
  Snapshot now = scene.snapshot;
  Continuation next = continuation_of(now.cluster, now.state, plan, made);
  if (!next.progress.problems.empty()) return std::unexpected(std::move(next.progress.problems));
  Rest rest = rest_after(next);
  PlanState state(now.cluster, now.state, scene.part.nodes, scene.force, rest.plan);
  auto report = plan::replay(rest.plan, state);
  if (!report.problems.empty())
    return std::unexpected(renamed(std::move(report.problems), rest.numbers));
  Snapshot after = now;
  after.cluster = with_free_memory_of(state.cluster(), state.state());
  after.state = state.state();
  return after;
}

}  // namespace ballast::ganeti::cli
