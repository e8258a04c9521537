// SPDX-License-Identifier: BSD-2-Clause
// How far a plan has come.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/model/fingerprint.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/planning/tier_step.hpp"
#include "plan/effects.hpp"
#include "plan/select.hpp"

namespace ballast::ganeti {
namespace {

/// Is the instance, which stands there, as it was before the step?
bool is_before(const Cluster& cluster, const Placement& now, const ResolvedStep& step) {
  return is_same_place(now, step.from) &&
         !(step.tier && is_on_tier(cluster[step.instance], *step.tier));
}

/// ... and as the step leaves it?
bool is_after(const Cluster& cluster, const Placement& now, const ResolvedStep& step) {
  return is_same_place(now, step.to) &&
         (!step.tier || is_on_tier(cluster[step.instance], *step.tier));
}

/// How many of an instance's steps are made, `told` of them for certain; none where no number fits.
std::optional<std::size_t> count_done(const Cluster& cluster, const Placement& now,
                                      const std::vector<ResolvedStep>& steps, std::size_t told) {
  if (told == 0 && is_before(cluster, now, steps.front())) return 0;
  for (std::size_t done = std::max<std::size_t>(told, 1); done <= steps.size(); ++done) {
    if (is_after(cluster, now, steps[done - 1])) return done;
  }
  return std::nullopt;
}

/// Something that a step moves or switches.
using Key = std::pair<bool, std::size_t>;  ///< is it a node, index

/// Is it now as it was before the step, and as the step leaves it?
struct Comparison {
  Key key;
  bool is_before = false;
  bool is_after = false;
};

std::optional<Comparison> compare(const Cluster& cluster, const State& state,
                                  const plan::Step& step, const ResolvedStep& resolved) {
  if (!resolved.node.is_none()) {
    if (step.action != kPowerOff && step.action != kPowerOn) return std::nullopt;
    const bool is_made = cluster[resolved.node].is_offline == (step.action == kPowerOff);
    return Comparison{{true, resolved.node.index()}, !is_made, is_made};
  }
  if (resolved.instance.is_none()) return std::nullopt;
  const Placement& now = state[resolved.instance];
  return Comparison{{false, resolved.instance.index()},
                    is_before(cluster, now, resolved),
                    is_after(cluster, now, resolved)};
}

/// After how many steps all that the plan touches is where it is now: none of them if it is as
/// before the plan, all of them if it is as after it, else the least number. None: after no number.
std::optional<std::size_t> made_by_whole_state(const Cluster& cluster, const State& state,
                                               const plan::Plan& plan,
                                               const std::vector<ResolvedStep>& resolved) {
  std::map<Key, bool> is_alike;
  std::vector<std::optional<Comparison>> comparisons;
  for (std::size_t i = 0; i < resolved.size(); ++i) {
    comparisons.push_back(compare(cluster, state, plan.steps[i], resolved[i]));
    if (comparisons.back())
      is_alike.try_emplace(comparisons.back()->key, comparisons.back()->is_before);
  }
  auto unlike = std::ranges::count_if(is_alike, [](const auto& entry) { return !entry.second; });
  if (unlike == 0) return 0;
  std::optional<std::size_t> least;
  for (std::size_t i = 0; i < comparisons.size(); ++i) {
    if (comparisons[i]) {
      bool& alike = is_alike.at(comparisons[i]->key);
      unlike += static_cast<std::ptrdiff_t>(alike) -
                static_cast<std::ptrdiff_t>(comparisons[i]->is_after);
      alike = comparisons[i]->is_after;
    }
    if (unlike == 0 && !least) least = i + 1;
  }
  return unlike == 0 ? comparisons.size() : least;
}

plan::Step step_back(const Cluster& cluster, const plan::Step& step, const ResolvedStep& back) {
  plan::Step out = !back.node.is_none() ? power_step_back(step)
                   : back.tier
                       ? tier_step(cluster, step.n, back.instance, back.from, back.to, *back.tier)
                       : move_step(cluster, step.n, back.instance, back.move, back.from, back.to);
  if (back.node.is_none())
    out.action = step.action.starts_with(kUndo) ? step.action.substr(kUndo.size())
                                                : std::string(kUndo) + step.action;
  out.phase = step.phase;
  // The way back from a change of group is one too.
  out.reason.code = step.reason.code == kChangeGroup ? kChangeGroup : "UNDO";
  out.reason.text = fmt::format("reverts step {}: {}", step.n, step.action);
  return out;
}

/// Move::joined of the way back, by the number of the step: a set that goes together comes back
/// together, its last first.
std::map<int, std::int64_t> joined_back(const plan::Plan& plan) {
  std::map<int, std::int64_t> back;
  std::int64_t whole = 0;
  std::int64_t left = 0;
  for (const plan::Step& step : plan.steps) {
    const Value* told = step.system.find("joined");
    const auto* joined = told == nullptr ? nullptr : told->get<std::int64_t>();
    if (joined == nullptr || *joined <= 0) continue;
    if (*joined != left - 1) whole = *joined;
    left = *joined;
    back.emplace(step.n, whole - left + 1);
  }
  return back;
}

/// Does the step leave nothing behind that could be taken back or seen?
bool is_passing(const plan::Step& step, const ResolvedStep& resolved) {
  return resolved.node.is_none() ? resolved.instance.is_none() : step.action == kReboot;
}

bool has_reboot_between(const plan::Plan& plan, int after, int before) {
  return std::ranges::any_of(plan.steps, [&](const plan::Step& step) {
    return step.action == kReboot && step.n > after && step.n < before;
  });
}

/// What waited for a step is taken back before it.
void reverse_waits(const plan::Plan& plan, std::vector<plan::Step>& reversed) {
  std::map<int, plan::Step*> by_number;
  for (plan::Step& step : reversed) by_number.emplace(step.n, &step);
  for (const plan::Step& step : plan.steps) {
    for (const plan::Wait& wait : step.waits_for) {
      if (!wait.step || !by_number.contains(*wait.step) || !by_number.contains(step.n)) continue;
      plan::Wait back;
      back.step = step.n;
      back.text = wait.text;
      by_number.at(*wait.step)->waits_for.push_back(std::move(back));
    }
  }
}

}  // namespace

PlanProgress progress_of(const Cluster& cluster, const State& state, const plan::Plan& plan,
                         int made) {
  const StepResolver resolver(cluster);
  PlanProgress progress;
  progress.is_done.assign(plan.steps.size(), false);
  // With the very state that the plan was made for nothing is made, whatever its steps look like.
  const bool is_start =
      made == 0 && !plan.fingerprint.empty() && plan.fingerprint == fingerprint(cluster, state);
  std::map<InstanceId, std::vector<ResolvedStep>> moves;
  std::map<InstanceId, std::vector<std::size_t>> indices;
  std::vector<ResolvedStep> all;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    auto resolved = resolver.resolve(plan.steps[i]);
    if (resolved) all.push_back(*resolved);
    if (!resolved) {
      progress.problems.push_back({plan.steps[i].n, std::move(resolved.error())});
    } else if (is_start) {
      continue;
    } else if (is_passing(plan.steps[i], *resolved)) {
      progress.is_done[i] = plan.steps[i].n <= made;
    } else if (!resolved->node.is_none()) {
      const auto now = compare(cluster, state, plan.steps[i], *resolved);
      progress.is_done[i] = now && now->is_after;
    } else if (!resolved->instance.is_none()) {
      indices[resolved->instance].push_back(i);
      moves[resolved->instance].push_back(*resolved);
    }
  }
  if (is_start) return progress;
  if (made == 0 && all.size() == plan.steps.size()) {
    if (const auto known = made_by_whole_state(cluster, state, plan, all)) {
      std::fill_n(progress.is_done.begin(), *known, true);
      std::fill(progress.is_done.begin() + static_cast<std::ptrdiff_t>(*known),
                progress.is_done.end(), false);
      return progress;
    }
  }
  for (const auto& [instance, steps] : moves) {
    const auto told = std::ranges::count_if(indices[instance],
                                            [&](std::size_t i) { return plan.steps[i].n <= made; });
    const auto done = count_done(cluster, state[instance], steps, static_cast<std::size_t>(told));
    // An instance that is at home has not left yet if the reboot before its return is still to
    // come.
    const bool has_not_left =
        told > 0 && is_before(cluster, state[instance], steps.front()) &&
        (!done || has_reboot_between(plan, made, plan.steps[indices[instance][*done - 1]].n));
    if (!done || has_not_left) {
      const std::string text =
          has_not_left ? fmt::format(
                             " is still on its original nodes, although --made {} counts "
                             "this step as done",
                             made)
                       : " is neither on its original nodes nor where a step moves it";
      progress.problems.push_back({plan.steps[indices[instance].front()].n,
                                   {plan::ProblemKind::OtherState, cluster[instance].name + text}});
      continue;
    }
    for (std::size_t i = 0; i < *done; ++i) progress.is_done[indices[instance][i]] = true;
  }
  std::ranges::stable_sort(progress.problems, {}, &plan::StepProblem::step);
  return progress;
}

std::expected<plan::Plan, std::vector<plan::StepProblem>> reversed_plan(const Cluster& cluster,
                                                                        const plan::Plan& plan) {
  const StepResolver resolver(cluster);
  std::vector<plan::StepProblem> problems;
  std::vector<plan::Step> steps;
  const std::map<int, std::int64_t> joined = joined_back(plan);
  Cluster then = cluster;  // as it is before each step back: disks change their storage
  for (auto step = plan.steps.rbegin(); step != plan.steps.rend(); ++step) {
    const auto resolved = resolver.resolve(*step);
    if (!resolved) {
      problems.push_back({step->n, resolved.error()});
      continue;
    }
    if (is_passing(*step, *resolved)) continue;
    if (!resolved->node.is_none()) {
      steps.push_back(step_back(cluster, *step, *resolved));
      continue;
    }
    if (resolved->tier) {
      const auto before = tier_before(cluster, *step);
      if (!before) {
        problems.push_back(
            {step->n,
             {plan::ProblemKind::NotAStep, "does not record the original storage of the disks"}});
        continue;
      }
      const ResolvedStep back{{}, resolved->instance, resolved->to, resolved->from, {}, {}, before};
      put_on_tier(then.instances[resolved->instance.index()], *resolved->tier);
      steps.push_back(step_back(then, *step, back));
      put_on_tier(then.instances[resolved->instance.index()], *before);
      continue;
    }
    const auto move = move_between(then[resolved->instance], resolved->to, resolved->from);
    if (!move) {
      problems.push_back({step->n, {plan::ProblemKind::NotAStep, "cannot be reverted by a move"}});
      continue;
    }
    steps.push_back(
        step_back(then, *step, {{}, resolved->instance, resolved->to, resolved->from, *move, {}}));
    if (const auto set = joined.find(step->n); set != joined.end())
      steps.back().system.set("joined", set->second);
  }
  if (!problems.empty()) {
    std::ranges::stable_sort(problems, {}, &plan::StepProblem::step);
    return std::unexpected(std::move(problems));
  }
  reverse_waits(plan, steps);
  plan::Plan back;
  back.system = plan.system;
  back.cluster = plan.cluster;
  back.result = steps.empty() ? plan::Outcome::NoChange : plan::Outcome::Changes;
  back.steps = std::move(steps);
  back.totals.bytes = 0;
  back.totals.moved = 0;
  plan::renumber(back);
  return back;
}

namespace {

/// Looks at the state before and after each step.
class WatchedState final : public plan::ReplayState {
 public:
  WatchedState(PlanState& state, const Part& part) : state_(state), part_(part) {
    for (const NodeId id : part.nodes) {
      if (lacks_n1(id)) failing_at_start_.insert(id);
    }
  }

  std::optional<plan::Problem> apply(const plan::Step& step) override {
    const auto resolved = state_.resolver().resolve(step);
    Value before = resolved ? touched_figures(*resolved) : Value();
    auto violation = resolved ? soft_violation(state_.cluster(), state_.state(), step.n, *resolved)
                              : std::nullopt;
    if (resolved) look_for_deeper_failures(step.n, *resolved);
    auto problem = state_.apply(step);
    if (problem) return problem;
    if (violation) violations_.push_back(std::move(*violation));
    for (SoftViolation& one : violations_) update_duration(state_.cluster(), state_.state(), one);
    figures_.emplace(step.n, std::pair{std::move(before), touched_figures(*resolved)});
    look_for_gaps(step.n);
    return problem;
  }
  [[nodiscard]] std::vector<std::string> at_stake(const plan::Step& step) override {
    return state_.at_stake(step);
  }
  [[nodiscard]] std::vector<plan::Margin> margins() const override { return state_.margins(); }

  void describe(plan::Plan& plan) {
    std::vector<plan::Step>& steps = plan.steps;
    for (const SoftViolation& violation : violations_) {
      plan.warnings.push_back(warning_of(state_.cluster(), violation));
      record(violation, steps[static_cast<std::size_t>(violation.step) - 1]);
    }
    for (const auto& [node, deeper] : deeper_) {
      const std::string& name = state_.cluster()[node].name;
      plan.warnings.push_back(
          {"N_PLUS_ONE_DEEPER",
           plan::Severity::Warning,
           fmt::format("{} already fails N+1, and its shortage of memory grows to {} MiB", name,
                       deeper.most_mib),
           deeper.steps,
           {"node", name, ""}});
    }
    for (plan::Step& step : steps) {
      const auto known = figures_.find(step.n);
      if (known == figures_.end()) continue;
      step.before = std::move(known->second.first);
      step.after = std::move(known->second.second);
    }
    for (const Gap& gap : gaps_)
      steps[static_cast<std::size_t>(gap.step) - 1].unprotected.push_back(gap.unprotected);
  }

 private:
  struct Gap {
    int step;
    plan::Unprotected unprotected;
  };

  struct Deeper {
    std::vector<int> steps;
    std::int64_t most_mib = 0;
  };

  /// A node that starts to fail is a gap or a soft violation instead.
  void look_for_deeper_failures(int n, const ResolvedStep& step) {
    if (failing_at_start_.empty() || step.instance.is_none() || step.tier) return;
    for (const auto& [node, mib] :
         deepened_shortfalls(state_.cluster(), state_.state(), step.instance, step.move)) {
      if (!failing_at_start_.contains(node)) continue;
      append_once(deeper_[node].steps, n);
      deeper_[node].most_mib = std::max(deeper_[node].most_mib, mib - 1);
    }
  }

  [[nodiscard]] bool lacks_n1(NodeId id) const {
    return !state_.cluster()[id].is_offline && state_.state()[id].fails_n1;
  }

  void look_for_gaps(int step) {
    for (const NodeId id : part_.nodes) {
      const bool fails = lacks_n1(id);
      const auto open = open_.find(id);
      if (fails && open == open_.end() && !failing_at_start_.contains(id)) {
        open_.emplace(id, gaps_.size());
        gaps_.push_back(
            {step, {plan::exposure::kNPlusOne, state_.cluster()[id].name, std::nullopt}});
      } else if (!fails) {
        failing_at_start_.erase(id);
        if (open == open_.end()) continue;
        gaps_[open->second].unprotected.until_step = step;
        open_.erase(open);
      }
    }
  }

  [[nodiscard]] Value touched_figures(const ResolvedStep& step) const {
    const std::vector<NodeId> nodes = touched_nodes(step);
    if (nodes.empty()) return {};
    Value figures = Value::map();
    for (const NodeId id : nodes) {
      const Node& node = state_.cluster()[id];
      const NodeState& now = state_.state()[id];
      Value of_node = Value::map();
      if (!step.node.is_none()) {
        of_node.set("offline", node.is_offline);
        of_node.set("primaries", now.primaries.size());
        of_node.set("secondaries", now.secondaries.size());
      }
      of_node.set("memory_free_bytes", unallocated_mem(node, now) * kBytesPerMib);
      of_node.set("disk_free_bytes", disk_space(node, now).free_mib * kBytesPerMib);
      of_node.set("n_plus_one", !now.fails_n1);
      figures.set(node.name, std::move(of_node));
    }
    return figures;
  }

  PlanState& state_;
  const Part& part_;
  std::map<int, std::pair<Value, Value>> figures_;  ///< step number -> before, after
  std::set<NodeId> failing_at_start_;
  std::map<NodeId, std::size_t> open_;
  std::vector<Gap> gaps_;
  std::map<NodeId, Deeper> deeper_;
  std::vector<SoftViolation> violations_;
};

}  // namespace

std::vector<plan::StepProblem> fill_states(plan::Plan& plan, const Cluster& cluster,
                                           const State& start, const Part& part, bool force) {
  PlanState state(cluster, start, part.nodes, force, plan);
  WatchedState watched(state, part);
  plan::ReplayReport report = plan::replay(plan, watched);
  watched.describe(plan);
  check_offline_sources(cluster, plan);
  check_goals(cluster, start, part, plan);
  plan.weakest = plan::weakest_moments(plan, std::move(report.weakest));
  plan.before = node_summary(cluster, start, part);
  plan.after = node_summary(state.cluster(), state.state(), part);
  plan.objects = inventory(cluster, start, part);
  return std::move(report.problems);
}

}  // namespace ballast::ganeti
