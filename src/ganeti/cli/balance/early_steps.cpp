// SPDX-License-Identifier: BSD-2-Clause
#include "early_steps.hpp"

#include <fmt/format.h>

#include "ballast/ganeti/cli/tables/steps.hpp"
#include "ballast/ganeti/search/planning/balance_replay.hpp"
#include "closed_output.hpp"
#include "progress.hpp"

namespace ballast::ganeti::cli {

bool are_steps_final(const Cluster& cluster, const Settings& settings, const SearchWish& wish) {
  const bool tells_reasons = cluster.has_storage && settings.output.verbosity > 1;
  return !wish.is_wanted && !wish.has_other_aim() && wish.stop_at_percent >= 100 &&
         wish.earlier_plans.empty() && !wish.keep_seconds && cluster.rules.empty() &&
         !tells_reasons;
}

OrExit<FoundPlan> plan_aloud(const Snapshot& snapshot, const Part& part, const Settings& settings,
                             Output& output) {
  const BalanceOptions& options = settings.balance;
  FoundPlan found;
  found.is_said = true;
  output.say(found.heading);
  const StepLines lines(snapshot.cluster, part);
  std::optional<StepReplay> replay;  // a state of its own, not before there is a step
  Progress progress(output, most_steps(part, options));
  Status holds;
  const auto say = [&](const BalanceStep& step, std::size_t index) {
    if (!replay) replay.emplace(snapshot.cluster, snapshot.state, part, options.ignore_soft_errors);
    if (holds) holds = replay->make(step);
    if (!holds) return;
    progress.say(lines.line(step, index + 1) + "\n");
    progress.step(step.score);
  };
  found.result = balance_until(snapshot.cluster, snapshot.state, part, options, say,
                               when_output_closes(settings));
  if (holds && replay) holds = replay->finish();
  if (holds) return found;
  return tl::unexpected(output.fail(fmt::format(
      "hbal: internal error: the plan stops here, because {}\n", holds.error().message)));
}

}  // namespace ballast::ganeti::cli
