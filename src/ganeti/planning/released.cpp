// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include <algorithm>

#include "ganeti/model/move.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// Makes the step on the state; false: it is not possible from there.
bool make(const Cluster& cluster, const Part& part, const BalanceOptions& options,
          BalanceStep& step, State& state) {
  const Placement& now = state[step.instance];
  if (!is_same_place(now, step.before)) return false;
  auto effect = evaluate(cluster, state, step.instance, step.move, options.ignore_soft_errors);
  if (!effect) return false;
  step.before = now;
  apply(state, step.instance, std::move(*effect));
  step.after = state[step.instance];
  step.score = full_score(cluster, state, part.nodes);
  return true;
}

}  // namespace

void fit_into(const Cluster& cluster, const State& start, const Part& part,
              const BalanceOptions& options, const Window& window, BalanceResult& plan,
              std::size_t settled) {
  if (window.is_open() || is_within(cluster, plan.steps, window)) return;
  // The settled steps may be those of a recovery, which exceeds soft limits.
  const BalanceOptions forced{.ignore_soft_errors = true};
  State state = start;
  std::vector<BalanceStep> kept;
  std::size_t best = std::min(settled, plan.steps.size());
  double best_score = plan.score_before;
  for (std::size_t i = 0; i < best; ++i) {
    kept.push_back(plan.steps[i]);
    make(cluster, part, forced, kept.back(), state);
    best_score = kept.back().score;
  }
  for (std::size_t first = best; first < plan.steps.size();) {
    const auto count = static_cast<std::size_t>(std::max(1, plan.steps[first].move.joined));
    const std::size_t last = std::min(plan.steps.size(), first + count);
    std::vector<BalanceStep> trial = kept;
    State after = state;
    bool is_possible = true;
    for (std::size_t i = first; i < last && is_possible; ++i) {
      trial.push_back(plan.steps[i]);
      is_possible = make(cluster, part, options, trial.back(), after);
    }
    first = last;
    if (!is_possible || !is_within(cluster, trial, window)) continue;
    kept = std::move(trial);
    state = std::move(after);
    if (kept.back().score >= best_score) continue;
    best_score = kept.back().score;
    best = kept.size();
  }
  kept.resize(best);
  plan.steps = std::move(kept);
  plan.state = start;
  plan.score_after = plan.score_before;
  for (BalanceStep& step : plan.steps) {
    make(cluster, part, forced, step, plan.state);
    plan.score_after = step.score;
  }
}

}  // namespace ballast::ganeti
