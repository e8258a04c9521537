// SPDX-License-Identifier: BSD-2-Clause
#include "minimized_plan.hpp"

#include <fmt/format.h>

#include <cmath>

#include "../../search/improve/harmless.hpp"
#include "../../search/improve/minimize.hpp"
#include "../../search/planning/harm.hpp"
#include "../../search/planning/move_time.hpp"
#include "ballast/core/bytes.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/decimal.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/cli/balance/mending.hpp"
#include "ballast/ganeti/search/planning/builder.hpp"
#include "closed_output.hpp"
#include "progress.hpp"

namespace ballast::ganeti::cli {
namespace {

BalanceResult after_steps(const BalanceResult& first, BalanceResult rest) {
  rest.steps.insert(rest.steps.begin(), first.steps.begin(), first.steps.end());
  return rest;
}

/// "about 2 h 5 min, 420.0 GiB to copy, 12.0 GiB to migrate, score 1.71"
std::string effort_text(const Cluster& cluster, const BalanceResult& plan, const Window& window) {
  const std::int64_t migrated_mib = sum_of(plan.steps, [&](const BalanceStep& step) {
    return move_time(cluster, step.instance, step.move, step.before, {}).migrated_mib;
  });
  return fmt::format("about {}, {} to copy, {} to migrate, score {}",
                     duration_text(seconds_of(cluster, plan.steps, window)),
                     size_text(total_copied_mib(cluster, plan.steps) * kBytesPerMib),
                     size_text(migrated_mib * kBytesPerMib), fixed(plan.score_after, 2));
}

/// Why the plan is not what the option promises, as sentences that each start with a space.
std::string reservations(const Minimization& found, const BalanceResult& greedy,
                         const BalanceOptions& options) {
  constexpr double kRounding = 1e-8;
  const double score = found.plan.score_after;
  const bool has_goal = options.min_score > BalanceOptions{}.min_score;
  const bool is_goal_met =
      has_goal && score <= found.plan.lower_bound + options.min_score + kRounding;
  std::string text;
  if (!found.is_better && !found.is_cut_short && !found.plan.steps.empty() &&
      found.plan.state.placements == greedy.state.placements)
    text += " The search found nothing better than the greedy steps, and only reordered them.";
  if (found.is_cut_short) {
    text += " The rest does not fit into --max-time.";
  } else if (!found.skips_balance && !is_goal_met && score > greedy.score_after + kRounding) {
    text += " This plan scores higher, because it puts uptime and N+1 before balance.";
  }
  if (has_goal && !is_goal_met) text += " No plan that reaches --min-score was found.";
  return text;
}

/// The steps of hbal without --minimize.
BalanceResult default_plan(const Snapshot& snapshot, const Cluster& cluster, const Part& part,
                           const HbalSettings& settings) {
  const BalanceResult fixes = mended_rules(snapshot, part, settings);
  BalanceOptions options = settings.balance;
  if (options.max_length >= 0) options.max_length -= std::ssize(fixes.steps);
  return after_steps(fixes, balance(cluster, fixes.state, part, options));
}

std::string_view outage_advice(const BalanceOptions& options, bool is_minimized) {
  if (!is_minimized) return "; --minimize=time starts every instance that fits before any copy";
  if (options.evacuation) return "; without -E, migrations may make room";
  return options.ignore_soft_errors ? "" : "; with --ignore-soft-errors, migrations may make room";
}

/// None unless an instance that is down starts only after a copy.
std::optional<plan::Warning> late_start_warning(const Cluster& cluster,
                                                const std::vector<BalanceStep>& steps,
                                                const HbalSettings& settings,
                                                std::string_view advice) {
  const Window window = window_of(settings, {});
  const auto recovers = [&](const BalanceStep& step) { return is_recovery(cluster, step); };
  if (std::ranges::none_of(steps, recovers)) return std::nullopt;
  const std::vector<plan::Task> tasks = scheduled_tasks(cluster, steps, window);
  std::vector<int> late;
  double seconds = 0;
  bool has_copied = false;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const BalanceStep& step = steps[i];
    const MoveTime time =
        move_time(cluster, step.instance, step.move, step.before, window.rate_mib);
    if (recovers(step) && (has_copied || row_of(step.move.kind).legs.front() == Leg::Replace)) {
      late.push_back(static_cast<int>(i) + 1);
      seconds =
          std::max(seconds, tasks[i].start + static_cast<double>(time.seconds_to_new_primary));
    }
    has_copied |= time.copy_seconds > 0;
  }
  if (late.empty()) return std::nullopt;
  const std::string text =
      fmt::format("{} {} down for up to {}, because disks are copied first{}",
                  ballast::counted(late.size(), "instance"), of_count(late.size(), "stays", "stay"),
                  duration_text(std::llround(seconds)), advice);
  return plan::Warning{"LONG_OUTAGE", plan::Severity::Warning, text, late, {}};
}

}  // namespace

Window window_of(const HbalSettings& settings, const SearchWish& wish) {
  return {wish.max_seconds, settings.output.rate_mib, settings.output.parallel,
          wish.max_per_node_mib, settings.tool.by_dependencies};
}

BalanceResult urgent_steps(const Snapshot& snapshot, const Part& part,
                           const HbalSettings& settings) {
  const auto is_out = [&](InstanceId id) {
    return is_down(snapshot.cluster, id, snapshot.state[id]);
  };
  if (std::ranges::none_of(part.instances, is_out)) return mended_rules(snapshot, part, settings);
  const BalanceResult started =
      recover_instances({snapshot.cluster, snapshot.state, part, settings.balance, false, {}, {}});
  Snapshot running = snapshot;
  running.state = started.state;
  HbalSettings rest = settings;
  if (rest.balance.max_length >= 0) rest.balance.max_length -= std::ssize(started.steps);
  BalanceResult urgent = after_steps(started, mended_rules(running, part, rest));
  urgent.score_before = started.score_before;
  return urgent;
}

FoundPlan minimized_plan(const Snapshot& snapshot, const Cluster& cluster,
                         const BalanceResult& urgent, const Part& part,
                         const HbalSettings& settings, const SearchWish& wish, const Clock& clock,
                         Output& output) {
  const BalanceOptions& options = settings.balance;
  Progress progress(output, most_steps(part, options));
  const BalanceResult greedy = balance_until(
      cluster, urgent.state, part, options,
      [&](const BalanceStep& step, std::size_t) { progress.step(step.score); },
      when_output_closes(settings));
  ImproveOptions search = wish.improve;
  search.seconds = 0;
  search.seen = [&](double score, std::int64_t trials) { progress.search(score, trials, search); };
  const Window window = window_of(settings, wish);
  const Minimization best =
      minimize_within({cluster, urgent.state, part, options, false, {}, {}}, greedy,
                      wish.minimized.value_or(Minimized::Time), window, search, clock);
  const BalanceResult whole = after_steps(urgent, best.plan);
  FoundPlan found{best.plan, ""};
  const auto add_note = [&](const char* code, const std::string& text) {
    found.notes.push_back({code, text});
    found.remark += text + "\n";
  };
  if (!whole.steps.empty()) {
    found.remark = fmt::format("This plan, with --parallel={}: {}.\n", window.parallel,
                               effort_text(cluster, whole, window));
  }
  if (best.skips_balance) {
    add_note("SMALL_GAIN", fmt::format("The cluster is not balanced further, because that would "
                                       "lower the score by less than {} %.",
                                       100 * kLeastGainShare));
    found.is_settled = whole.steps.empty();
  }
  if (found.is_settled || (whole.steps.empty() && greedy.steps.empty())) return found;
  HbalSettings by_job_sets = settings;
  by_job_sets.tool.by_dependencies = false;
  by_job_sets.output.parallel = plan::kAllTransfers;
  if (options.max_length >= 0) by_job_sets.balance.max_length += std::ssize(urgent.steps);
  const BalanceResult usual =
      urgent.steps.empty() ? greedy : default_plan(snapshot, cluster, part, by_job_sets);
  add_note("MINIMIZED", fmt::format("Greedy plan, by job sets: {}.{}",
                                    effort_text(cluster, usual, window_of(by_job_sets, {})),
                                    reservations(best, usual, options)));
  return found;
}

std::vector<plan::Warning> outage_warnings(const Cluster& cluster, const Part& part,
                                           const BalanceResult& result,
                                           const HbalSettings& settings, bool is_minimized) {
  const std::string_view advice = outage_advice(settings.balance, is_minimized);
  std::vector<plan::Warning> warnings;
  for (const auto& warning : {still_down_warning(cluster, result.state, part, advice),
                              late_start_warning(cluster, result.steps, settings, advice)}) {
    if (warning) warnings.push_back(*warning);
  }
  return warnings;
}

}  // namespace ballast::ganeti::cli
