// SPDX-License-Identifier: BSD-2-Clause
// Each remedy is planned again, alone, on top of the user's edit; the first that is not blocked
// wins, and alternatives that are not blocked either stand beside it.
#include "../world/capacity.hpp"
#include "ballast/fdb/search/remedy/remedy.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

namespace ballast::fdb {
namespace {

std::vector<std::string> with_number(std::vector<std::string> texts, int number) {
  for (std::string& text : texts) {
    if (const auto at = text.find("{}"); at != std::string::npos)
      text.replace(at, 2, std::to_string(number));
  }
  return texts;
}

Simulation trial_of(const RemedyContext& context, const RemedyEdit& edit, int number) {
  Trial trial{context.snapshot, context.desired, context.options};
  edit.apply(trial, number);
  return simulate(trial.snapshot, trial.spec, trial.options);
}

operators::Tried<plan::Remedy> try_out(const RemedyContext& context, const RemedyEdit& edit) {
  plan::Remedy remedy = operators::worded(edit);
  if (!edit.apply) return {remedy, false};
  const auto is_too_full = [](const TraceStep& step) {
    return step.free_share.value_or(1) < 1 - kDangerousShare;
  };
  std::string gate;
  std::optional<int> working;
  for (int number = edit.from + 1; number <= edit.most; ++number) {
    const Simulation trial = trial_of(context, edit, number);
    if (trial.ending == Ending::Blocked) {
      gate = trial.steps.back().gate;
      continue;
    }
    // A number with which the disks fill up is offered only if no larger one is better.
    const bool fits =
        context.dead_end.gate != "no-space" || std::ranges::none_of(trial.steps, is_too_full);
    if (fits || !working) working = number;
    if (fits) break;
  }
  if (working)
    return {{remedy.text, with_number(edit.set, *working), with_number(edit.commands, *working)},
            true};
  remedy.text += edit.counts
                     ? fmt::format(" (still blocked by {} with every number that was tried)", gate)
                     : fmt::format(" (then blocked by {})", gate);
  remedy.blocked_by = gate;
  // No number works: none is told.
  const auto has_number = [](const std::string& line) {
    return line.find("{}") != std::string::npos;
  };
  std::erase_if(remedy.set, has_number);
  std::erase_if(remedy.commands, has_number);
  return {std::move(remedy), false};
}

}  // namespace

RemedyEdit advice(std::string text, plan::Loss loss) {
  RemedyEdit edit;
  edit.text = std::move(text);
  edit.loss = loss;
  return edit;
}

RemedyEdit spec_edit(std::string text, plan::Loss loss, std::string cost,
                     std::vector<std::string> set, std::function<void(ClusterSpec&)> apply) {
  RemedyEdit edit = advice(std::move(text), loss);
  edit.cost = std::move(cost);
  edit.set = std::move(set);
  edit.apply = [change = std::move(apply)](Trial& trial, int) { change(trial.spec); };
  return edit;
}

std::vector<plan::Remedy> find_remedies(const Cluster& snapshot, const ClusterSpec& desired,
                                        const PlanOptions& options, const Simulation& simulation,
                                        const TraceStep& dead_end) {
  const RemedyContext context{snapshot, desired, options, simulation, dead_end};
  const auto try_edit = [&](const RemedyEdit& edit, bool has_working) {
    // A trial simulates the whole plan, so it is skipped if its result would not be offered.
    return has_working && !edit.is_alternative ? std::nullopt
                                               : std::optional(try_out(context, edit));
  };
  std::vector<plan::Remedy> remedies;
  for (plan::Remedy& remedy : operators::try_each<plan::Remedy>(remedy_edits(context), try_edit))
    append_once(remedies, std::move(remedy));
  return remedies;
}

}  // namespace ballast::fdb
