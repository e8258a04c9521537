// SPDX-License-Identifier: BSD-2-Clause
// The replay of a plan, and the invariants of every plan.
#include "plan/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/strings.hpp"
#include "plan/procedure.hpp"

namespace ballast::plan {
namespace {

/// Every plan of every tool passes here: nothing is taken away with something on it.
class Guarded : public StateOf<Step> {
 public:
  explicit Guarded(ReplayState& state) : state_(state) {}

  std::optional<Problem> apply(const Step& step) override {
    const std::vector<std::string> names = state_.at_stake(step);
    if (names.empty()) return state_.apply(step);
    return Problem{ProblemKind::BrokenRule,
                   fmt::format("would {} {} with {} on it: no earlier step moves or stops {}",
                               key_in_words(step.action), step.subject.name, listed(names, 3),
                               of_count(names.size(), "it", "them"))};
  }
  [[nodiscard]] std::optional<Problem> ending() const override { return state_.ending(); }
  [[nodiscard]] std::vector<Margin> margins() const override { return state_.margins(); }

 private:
  ReplayState& state_;
};

}  // namespace

void WeakestMoments::look(const std::vector<Margin>& margins, std::optional<int> step) {
  for (const Margin& margin : margins) look_at(margin, step);
}

void WeakestMoments::look_at(const Margin& margin, std::optional<int> step) {
  const Weakest moment{step, margin.what, margin.where, margin.left, margin.required};
  const std::string& kind = margin.kind.empty() ? margin.what : margin.kind;
  const std::int64_t slack = margin.left - margin.required;
  const auto known = std::ranges::find(kinds_, kind);
  const auto at = static_cast<std::size_t>(known - kinds_.begin());
  if (known == kinds_.end()) {
    moments_.push_back(moment);
    kinds_.push_back(kind);
    slacks_.push_back(slack);
  } else if (slack < slacks_[at]) {
    moments_[at] = moment;
    slacks_[at] = slack;
  }
}

std::vector<std::string> lines_of(const ReplayReport& report) {
  std::vector<std::string> lines;
  for (const auto& [step, problem] : report.problems) {
    lines.push_back(step == 0 ? "at the end: " + problem.text
                              : fmt::format("step {}: {}", step, problem.text));
  }
  return lines;
}

ReplayReport replay(const Plan& plan, ReplayState& state) {
  Guarded guarded(state);
  return replay_steps(plan.steps, guarded, plan.blocked.empty());
}

std::optional<Weakest> least_redundancy(const Plan& plan) {
  // Steps of one phase may run at the same time, so what counts is the phase.
  std::map<int, std::vector<const Unprotected*>> open;
  std::map<int, int> first_step;
  for (const Step& step : plan.steps) first_step.try_emplace(step.phase, step.n);
  for (const Step& step : plan.steps) {
    for (const Unprotected& unprotected : step.unprotected) {
      const int until = unprotected.until_step.value_or(step.n);
      const int last = plan.steps[static_cast<std::size_t>(std::max(until, step.n)) - 1].phase;
      for (auto phase = first_step.find(step.phase);
           phase != first_step.end() && phase->first <= last; ++phase) {
        open[phase->first].push_back(&unprotected);
      }
    }
  }
  const auto worst =
      std::ranges::max_element(open, {}, [](const auto& entry) { return entry.second.size(); });
  if (worst == open.end()) return std::nullopt;
  std::vector<std::string> names;
  for (const Unprotected* unprotected : worst->second)
    names.push_back(unprotected->name.empty() ? unprotected->what : unprotected->name);
  return Weakest{first_step[worst->first], "redundancy", listed(names, 3), {}, {}};
}

std::vector<Weakest> weakest_moments(const Plan& plan, std::vector<Weakest> margins) {
  if (auto redundancy = least_redundancy(plan))
    margins.insert(margins.begin(), std::move(*redundancy));
  return margins;
}

namespace {

class Inspector {
 public:
  explicit Inspector(const Plan& plan) : plan_(plan), count_(static_cast<int>(plan.steps.size())) {}

  std::vector<Flaw> run() {
    for (std::size_t i = 0; i < plan_.steps.size(); ++i) inspect_step(i);
    for (const Warning& warning : plan_.warnings) {
      for (const int step : warning.steps) expect_step(std::nullopt, "warnings", step);
    }
    for (const Blocked& blocked : plan_.blocked) expect_step(std::nullopt, "blocked", blocked.step);
    for (const Weakest& weakest : plan_.weakest) expect_step(std::nullopt, "weakest", weakest.step);
    if (plan_.totals.peak) expect_step(std::nullopt, "totals", plan_.totals.peak->step);
    if (plan_.totals.steps != count_) {
      add(std::nullopt, "totals",
          fmt::format("the total is {} steps, but {} are listed", plan_.totals.steps, count_));
    }
    if (plan_.result == Outcome::NoChange && count_ != 0) {
      add(std::nullopt, "result",
          fmt::format("the result is \"no change\", but {} steps are listed", count_));
    }
    if (!plan_.stages.empty()) inspect_stages();
    return std::move(flaws_);
  }

 private:
  void inspect_stages() {
    if (const int steps = steps_before(plan_, plan_.stages.size()); steps != count_)
      add(std::nullopt, "stages",
          fmt::format("the stages have {} steps, but {} are listed", steps, count_));
    for (const Plan& stage : plan_.stages) {
      if (!stage.stages.empty() || stage.system != plan_.system)
        return add(std::nullopt, "stages", "each stage must be a single plan of the same system");
      for (Flaw& flaw : Inspector(stage).run()) add(std::nullopt, "stages", std::move(flaw.text));
    }
  }
  void inspect_step(std::size_t index) {
    const Step& step = plan_.steps[index];
    const int number = static_cast<int>(index) + 1;
    if (step.n != number)
      add(index, "n", fmt::format("found step {}, but expected step {}", step.n, number));
    const int last_phase = index == 0 ? 1 : plan_.steps[index - 1].phase;
    if (step.phase < last_phase) {
      add(index, "phase", fmt::format("phase {} follows phase {}", step.phase, last_phase));
    }
    if (step.action.empty()) add(index, "action", "the step has no action");
    if (step.subject.name.empty()) add(index, "subject", "the subject has no name");
    for (const Wait& wait : step.waits_for) {
      if (wait.step && (*wait.step < 1 || *wait.step >= number)) {
        add(index, "waits_for",
            fmt::format("waits for step {}, which is not an earlier step", *wait.step));
      }
    }
    for (const Unprotected& unprotected : step.unprotected) {
      if (!unprotected.until_step) continue;
      if (*unprotected.until_step < number || *unprotected.until_step > count_) {
        add(index, "unprotected",
            fmt::format("until step {}, which is not a later step", *unprotected.until_step));
      }
    }
  }
  void expect_step(std::optional<std::size_t> index, const char* key, std::optional<int> step) {
    if (!step || (*step >= 1 && *step <= count_)) return;
    add(index, key, fmt::format("there is no step {}", *step));
  }
  void add(std::optional<std::size_t> step, const char* key, std::string text) {
    flaws_.push_back({step, key, std::move(text)});
  }

  const Plan& plan_;
  int count_;
  std::vector<Flaw> flaws_;
};

}  // namespace

std::vector<Flaw> find_flaws(const Plan& plan) { return Inspector(plan).run(); }

}  // namespace ballast::plan
