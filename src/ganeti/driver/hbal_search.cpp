// SPDX-License-Identifier: BSD-2-Clause
// `hbal --search` and `--minimize`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/balance/balance.hpp"
#include "ballast/ganeti/driver/hbal.hpp"
#include "ballast/ganeti/explain/explain.hpp"
#include "ballast/ganeti/model/placement_rules.hpp"
#include "ballast/ganeti/optimizer/improve.hpp"
#include "ballast/ganeti/planning/builder.hpp"
#include "ballast/ganeti/planning/replay.hpp"
#include "ballast/ganeti/score/metrics.hpp"
#include "ganeti/allocate/local_disks.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/backend/master.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/optimizer/harm_order.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/minimize.hpp"
#include "ganeti/optimizer/uneven_units.hpp"
#include "ganeti/planning/drain.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti::cli {
namespace {

/// A smaller plan leaves --minimize little to gain.
constexpr std::size_t kManySteps = 10;
constexpr std::int64_t kMuchDataMib = 512'000;

constexpr const char* kNotSearched =
    "The search did not run, because the greedy plan used most of the time. Raise --search=SECONDS";

constexpr const char* kCutShort =
    "The time limit ended the greedy search, so this plan is incomplete. Run hbal again after it, "
    "or "
    "raise --search=SECONDS";

constexpr const char* kEvensUnits =
    "This plan evens out a storage unit, so it may copy more than the greedy plan.";

const char* no_time_text(const ImproveResult& improved) {
  return improved.is_cut_short ? kCutShort : kNotSearched;
}

std::string weakest_text(const Cluster& cluster, const WeakestMoment& weakest) {
  if (weakest.node.is_none()) return "";
  const std::string when = weakest.after_step == 0
                               ? std::string("at the start")
                               : fmt::format("after step {}", weakest.after_step);
  return fmt::format("; lowest N+1 margin {} MiB on {} {}", weakest.spare_mib,
                     cluster[weakest.node].alias, when);
}

std::string figures_line(const Cluster& cluster, std::string_view label,
                         const PlanFigures& figures) {
  const std::string breaches =
      cluster.rules.has_prices()
          ? fmt::format(" plus a rule penalty of {}", fixed(figures.breaches, 8))
          : std::string();
  return fmt::format("  {:<14} score {}{}, {}, {} MiB to copy{}\n", label, fixed(figures.score, 8),
                     breaches, counted(figures.steps, "step"), figures.copied_mib,
                     weakest_text(cluster, figures.weakest));
}

/// "left out: archive, 3072 GiB for 0.012"
std::string left_out_text(const Cluster& cluster, const LeftOut& one) {
  const std::string gib = fixed(static_cast<double>(one.mib) / 1024, one.mib % 1024 == 0 ? 0 : 1);
  return fmt::format("Skipped {}: copying {} GiB would lower the score by only {}",
                     cluster[one.instance].alias, gib, fixed(one.gain, 4));
}

/// Empty where the limits prove no more than holds for all plans.
std::string within_text(const ImproveResult& improved) {
  if (!(improved.at_least_within > improved.at_least.score)) return "";
  const auto [steps, mib] = improved.limits;
  return fmt::format(
      ", or {} within {}{}", fixed(improved.at_least_within, 8), counted(steps, "step"),
      mib == std::numeric_limits<std::int64_t>::max() ? "" : fmt::format(" and {} MiB", mib));
}

std::string comparison_of(const Cluster& cluster, const ImproveResult& improved,
                          const SearchWish& wish) {
  std::string text;
  if (improved.had_no_time) {
    text = fmt::format("{}.\n", no_time_text(improved));
  } else if (!improved.is_better) {
    text = wish.improve.max_steps ? "No better plan found.\n"
                                  : "No better plan found within the steps and data of the greedy "
                                    "plan (--max-steps allows more).\n";
  }
  for (const LeftOut& one : improved.left_out) text += left_out_text(cluster, one) + "\n";
  text += figures_line(cluster, "this plan:", improved.figures) +
          figures_line(cluster, "greedy plan:", improved.plain) +
          fmt::format("  lower bound:   score {}{}\n", fixed(improved.at_least.score, 8),
                      within_text(improved));
  if (wish.explains_bound) {
    for (const std::string& line : bound_text(cluster, improved.at_least))
      text += fmt::format("    {}\n", line);
  }
  return text;
}

plan::CodedText bound_note(const Cluster& cluster, const ImproveResult& improved) {
  return {"BOUND", fmt::format("no plan can score below {}{}: {}",
                               fixed(improved.at_least.score, 8), within_text(improved),
                               fmt::join(bound_text(cluster, improved.at_least), "; "))};
}

/// Once the search is cancelled, any time limit has passed.
Clock started_clock(Cancelled is_cancelled) {
  const auto start = std::chrono::steady_clock::now();
  return [start, is_cancelled = std::move(is_cancelled)] {
    if (is_cancelled && is_cancelled()) return std::numeric_limits<double>::max();
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  };
}

std::string window_text(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                        const Window& window) {
  if (!window.seconds) return "";
  return fmt::format("Estimated time: about {} s of the {} s allowed\n",
                     seconds_of(cluster, steps, window), *window.seconds);
}

/// The search does not know the limit per node, which cuts off much of what it gains. In larger
/// groups, that limit alone does not start it.
constexpr std::size_t kMostSearchedForNodeLimit = 2000;

bool is_too_large_to_search(const Part& part, const SearchWish& wish) {
  const bool has_other_reason = wish.is_more_than_limits || wish.max_seconds ||
                                wish.improve.max_steps || wish.improve.max_data_mib;
  return wish.max_per_node_mib && !has_other_reason &&
         part.instances.size() > kMostSearchedForNodeLimit;
}

/// The search limits data, not time. The first greedy steps show how much is copied in a second if
/// commands, migrations and overlapping steps are counted.
std::int64_t mib_within(const Cluster& cluster, const State& start, const Part& part,
                        BalanceOptions options, const Window& window) {
  options.max_length = 100;
  const std::vector<BalanceStep> steps = balance(cluster, start, part, options).steps;
  const double rate = static_cast<double>(total_copied_mib(cluster, steps)) /
                      static_cast<double>(1 + seconds_of(cluster, steps, window));
  return Window{window.seconds, rate, 1, {}}.most_mib().value_or(0);
}

FoundPlan search_on(const Snapshot& snapshot, const State& start, const Part& part,
                    const HbalSettings& settings, const SearchWish& wish, const Clock& clock,
                    Progress& progress) {
  const Window window = window_of(settings, wish);
  const bool is_too_large = is_too_large_to_search(part, wish);
  if (wish.is_wanted && !is_too_large) {
    ImproveOptions options = wish.improve;
    if (window.seconds) {
      const std::int64_t most = mib_within(snapshot.cluster, start, part, settings.balance, window);
      options.max_data_mib = std::min(options.max_data_mib.value_or(most), most);
    }
    options.stop_at_percent = wish.stop_at_percent;
    options.seen = [&](double score, std::int64_t trials) {
      progress.search(score, trials, wish.improve);
    };
    // The other half of the time is for the ordinary search, in case this one fails.
    ImproveOptions exchanges = options;
    exchanges.seconds /= 2;
    exchanges.max_data_mib = wish.improve.max_data_mib;
    const auto evened = even_out_beyond_greedy(
        {snapshot.cluster, start, part, settings.balance, false, {}, {}}, window, exchanges, clock);
    ImproveResult improved =
        evened ? *evened : improve(snapshot.cluster, start, part, settings.balance, options, clock);
    fit_into(snapshot.cluster, start, part, settings.balance, window, improved.plan);
    improved.figures.score = improved.plan.score_after;
    improved.figures.breaches = price_of_breaches(snapshot.cluster, improved.plan.state);
    improved.figures.steps = improved.plan.steps.size();
    improved.figures.copied_mib = total_copied_mib(snapshot.cluster, improved.plan.steps);
    std::vector<plan::CodedText> notes;
    for (const LeftOut& one : improved.left_out)
      notes.push_back({"LEFT_OUT", left_out_text(snapshot.cluster, one)});
    if (improved.had_no_time) notes.push_back({"NOT_SEARCHED", no_time_text(improved)});
    if (wish.explains_bound) notes.push_back(bound_note(snapshot.cluster, improved));
    std::string comparison = comparison_of(snapshot.cluster, improved, wish);
    if (evened) {
      notes.push_back({"UNITS_EVENED", kEvensUnits});
      comparison = fmt::format("{}\n{}", kEvensUnits, comparison);
    }
    FoundPlan found;
    found.result = std::move(improved.plan);
    found.remark = window_text(snapshot.cluster, found.result.steps, window);
    found.remark = std::move(comparison) + found.remark;
    found.notes = std::move(notes);
    return found;
  }
  BalanceResult result = balance_until(
      snapshot.cluster, start, part, settings.balance,
      [&progress](const BalanceStep& step, std::size_t) { progress.step(step.score); },
      when_output_closes(settings));
  stop_at(snapshot.cluster, start, part, settings.balance, wish.stop_at_percent, result);
  fit_into(snapshot.cluster, start, part, settings.balance, window, result);
  FoundPlan found;
  found.result = std::move(result);
  found.remark = window_text(snapshot.cluster, found.result.steps, window);
  if (is_too_large) {
    const std::string text = fmt::format(
        "The group has more than {} instances, so this is the greedy plan within --max-per-node. "
        "Its score is an upper bound; add --search to look for a better plan.",
        kMostSearchedForNodeLimit);
    found.notes.push_back({"NOT_SEARCHED", text});
    found.remark += text + "\n";
  }
  return found;
}

void tell_held(const HeldSnapshot& held, FoundPlan& found) {
  if (held.held.empty()) return;
  found.notes.push_back({"HELD", held_text(held.held)});
  found.remark += held_text(held.held) + "\n";
}

/// With what earlier plans moved left where it is.
template <class Find>
OrExit<FoundPlan> without_held(const Snapshot& snapshot, const Part& part, const SearchWish& wish,
                               Output& output, Find find) {
  const auto names = moved_before(wish, output);
  if (!names) return tl::unexpected(names.error());
  const HeldSnapshot held = hold(snapshot, part, *names);
  OrExit<FoundPlan> found = find(held.from(snapshot));
  if (found) tell_held(held, *found);
  return found;
}

bool keeps_limits(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                  const HbalSettings& settings, const SearchWish& wish) {
  const ImproveOptions& limits = wish.improve;
  return (!limits.max_steps || std::cmp_less_equal(steps.size(), *limits.max_steps)) &&
         (!limits.max_data_mib || total_copied_mib(cluster, steps) <= *limits.max_data_mib) &&
         is_within(cluster, steps, window_of(settings, wish));
}

/// As much of what `mend` finds as the limits of the plan allow; the rest stays wrong, and is
/// named.
template <class Mend>
FoundPlan within_limits(const Snapshot& snapshot, HbalSettings settings, const SearchWish& wish,
                        Mend mend) {
  const auto fits = [&](const std::vector<BalanceStep>& steps) {
    return keeps_limits(snapshot.cluster, steps, settings, wish);
  };
  for (;;) {
    FoundPlan mended = mend(settings);
    std::vector<BalanceStep>& steps = mended.result.steps;
    if (steps.empty() || fits(steps)) return mended;
    // It is searched anew: a cut could part a set, or a step from the one that it makes way for.
    while (!steps.empty() && !fits(steps)) steps.pop_back();
    settings.balance.max_length = std::ssize(steps);
  }
}

/// The plan that begins with the steps of `urgent`, which count against the limits.
FoundPlan search_after(const BalanceResult& urgent, const Snapshot& snapshot, const Snapshot& held,
                       const Part& part, const HbalSettings& settings,
                       const SearchWish& wish_as_given, const Clock& clock, Progress& progress) {
  SearchWish wish = wish_as_given;
  HbalSettings rest = settings;
  const auto count = static_cast<std::int64_t>(urgent.steps.size());
  if (rest.balance.max_length >= 0)
    rest.balance.max_length = std::max<std::int64_t>(0, rest.balance.max_length - count);
  if (wish.improve.max_steps) *wish.improve.max_steps -= count;
  if (wish.max_seconds && count > 0) {
    const std::int64_t used = seconds_of(snapshot.cluster, urgent.steps, window_of(settings, wish));
    wish.max_seconds = std::max<std::int64_t>(0, *wish.max_seconds - used);
  }
  if (auto& most = wish.improve.max_data_mib; most && count > 0) {
    const std::int64_t used = total_copied_mib(snapshot.cluster, urgent.steps);
    most = std::max<std::int64_t>(0, *most - used);
  }
  const Window window = window_of(settings, wish_as_given);
  FoundPlan found =
      wish.minimized
          ? minimized_plan(snapshot, held.cluster, urgent, part, rest, wish, clock, progress)
          : search_on(held, urgent.state, part, rest, wish, clock, progress);
  if (count > 0) {
    found.result.score_before = urgent.score_before;
    found.result.steps.insert(found.result.steps.begin(), urgent.steps.begin(), urgent.steps.end());
    // What a node sends and receives for both counts together.
    fit_into(held.cluster, snapshot.state, part, settings.balance, window, found.result,
             urgent.steps.size());
    if (!found.remark.empty() && !wish.minimized) {
      found.remark =
          fmt::format("After the {} that {} rules:\n", counted(urgent.steps.size(), "step"),
                      of_count(count, "fixes", "fix")) +
          found.remark;
    }
  }
  return found;
}

/// The steps before the first copy, followed by the starts for which they happen to make room.
/// None if there is no such start.
std::optional<BalanceResult> with_further_starts(const Snapshot& snapshot, const Part& part,
                                                 BalanceOptions options, BalanceResult plan) {
  const Cluster& cluster = snapshot.cluster;
  if (!cluster.is_recovering) return std::nullopt;
  const auto copy = std::ranges::find_if(plan.steps, [&](const BalanceStep& step) {
    return copied_mib(cluster, step.instance, step.move) > 0;
  });
  const auto count = static_cast<std::size_t>(copy - plan.steps.begin());
  cut(cluster, snapshot.state, part, {.ignore_soft_errors = true}, count, plan);
  options.disk_moves = false;
  options.evacuation = true;
  if (options.max_length >= 0) options.max_length -= std::ssize(plan.steps);
  BalanceResult starts = recover(cluster, plan.state, part, options);
  if (starts.steps.empty()) return std::nullopt;
  starts.steps.insert(starts.steps.begin(), plan.steps.begin(), plan.steps.end());
  starts.score_before = plan.score_before;
  return starts;
}

/// A recovery and the fixes of broken rules come first, whatever is held. The search may place the
/// new mirrors, so that no disk is copied twice, unless it then recovers less.
FoundPlan search(const Snapshot& snapshot, const Snapshot& held, const Part& part,
                 const HbalSettings& settings, const SearchWish& wish, const Clock& clock,
                 Progress& progress) {
  const Cluster& cluster = snapshot.cluster;
  const auto urgent = [&](bool with_mirrors) {
    const auto mend = [&](const HbalSettings& how) {
      return FoundPlan{urgent_steps(snapshot, part, how, with_mirrors), ""};
    };
    return within_limits(snapshot, settings, wish, mend).result;
  };
  const auto damage_of = [&](const State& state) {
    return std::pair(
        sum_of(part.instances, [&](InstanceId id) { return is_down(cluster, id, state[id]); }),
        sum_of(part.instances,
               [&](InstanceId id) { return needs_recovery(cluster, id, state[id]); }));
  };
  FoundPlan found =
      search_after(urgent(false), snapshot, held, part, settings, wish, clock, progress);
  while (const auto first = with_further_starts(snapshot, part, settings.balance, found.result)) {
    if (!is_within(cluster, first->steps, window_of(settings, wish))) break;
    found = search_after(*first, snapshot, held, part, settings, wish, clock, progress);
  }
  if (damage_of(found.result.state).second == 0) return found;
  const BalanceResult whole = urgent(true);
  if (damage_of(found.result.state) <= damage_of(whole.state)) return found;
  return search_after(whole, snapshot, held, part, settings, wish, clock, progress);
}

BalanceResult after_steps(const BalanceResult& first, BalanceResult rest) {
  rest.steps.insert(rest.steps.begin(), first.steps.begin(), first.steps.end());
  return rest;
}

/// Appends the repairs that do no harm and fit into the window.
BalanceResult routine_repair(const Cluster& cluster, const BalanceResult& first, const Part& part,
                             BalanceOptions options, const Window& window) {
  if (options.max_length >= 0)
    options.max_length = std::max<std::int64_t>(0, options.max_length - std::ssize(first.steps));
  const OrderTask order{cluster, first.state, part, options, false, {}, {}};
  const auto may_make = [&](const State& state, InstanceId id, Move move) {
    return (!window.seconds || move_time(cluster, id, move, state[id], window.rate_mib).seconds() <=
                                   *window.seconds) &&
           harm_of(order, state, id, move) == Harm::None;
  };
  BalanceResult repairs =
      after_steps(first, repair_goals({cluster, part, options, true, may_make}, first.state));
  if (!first.steps.empty()) repairs.score_before = first.score_before;
  return repairs;
}

/// The violations that the score does not count.
std::size_t unscored_violations(const Cluster& cluster, const State& state, const Part& part) {
  return sum_of(goal_table(), [&](const GoalRow& goal) {
    const bool is_scored = goal.rank == GoalRank::Placement || goal.rank == GoalRank::Location;
    return is_scored ? 0 : goal.violations(cluster, state, part).size();
  });
}

/// The walks of --minimize repair what the score counts, and do that more cheaply than separate
/// steps. So the plan starts with a repair only for the other goals, or if the walks fall short.
FoundPlan search_for_goals(const Snapshot& snapshot, const Snapshot& held, const Part& part,
                           const HbalSettings& settings, const SearchWish& wish,
                           Progress& progress) {
  const Cluster& cluster = snapshot.cluster;
  const Clock clock = started_clock(when_output_closes(settings));
  const auto walk = [&] { return search(snapshot, held, part, settings, wish, clock, progress); };
  if (!wish.minimized || settings.balance.evacuation) return walk();
  const std::size_t unscored = unscored_violations(cluster, snapshot.state, part);
  std::optional<FoundPlan> found;
  if (unscored == 0 || left_on_offline_nodes(cluster, part, snapshot.state) > 0) found = walk();
  if (found && meets_goals(cluster, found->result.state, part)) return *found;
  const Window window = window_of(settings, wish);
  const auto repair = [&](const HbalSettings& how) {
    const BalanceResult urgent = urgent_steps(snapshot, part, how, true);
    return FoundPlan{routine_repair(cluster, urgent, part, how.balance, window), ""};
  };
  const BalanceResult repairs = within_limits(snapshot, settings, wish, repair).result;
  const RepairTask goals{cluster, part, settings.balance, true};
  const auto beats = [&](const BalanceResult& repaired, const FoundPlan& plan) {
    return !repaired.steps.empty() && is_nearer_to_goals(goals, repaired.state, plan.result.state);
  };
  const auto walk_after = [&](const BalanceResult& repaired) {
    FoundPlan plan = search_after(repaired, snapshot, held, part, settings, wish, clock, progress);
    if (!beats(repaired, plan)) return plan;

    const std::string text =
        "The cluster is not balanced further, because the steps that were found would undo a "
        "repair.";
    FoundPlan only_repairs{repaired, text + "\n"};
    only_repairs.notes.push_back({"REPAIRS_ONLY", text});
    return only_repairs;
  };
  // A failed takeover also leaves that count if it only turns into an N+1 failure of a secondary.
  if (!found && (unscored_violations(cluster, repairs.state, part) >= unscored ||
                 !is_nearer_to_goals(goals, repairs.state, snapshot.state)))
    found = walk();
  if (!found || beats(repairs, *found)) found = walk_after(repairs);
  // The walks can make a repair possible, which would otherwise wait for the next run.
  while (!found->result.steps.empty() && !meets_goals(cluster, found->result.state, part)) {
    const BalanceResult longer =
        routine_repair(cluster, found->result, part, settings.balance, window);
    if (!beats(longer, *found) || !keeps_limits(cluster, longer.steps, settings, wish)) break;
    found = walk_after(longer);
  }
  return *found;
}

OrExit<FoundPlan> level(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                        const StorageKey& unit, Output& output) {
  const Cluster& cluster = snapshot.cluster;
  const auto& keys = cluster.storage_keys;
  const auto key = std::find(keys.begin(), keys.end(), unit);
  const StorageKeyId id(static_cast<std::size_t>(key - keys.begin()));
  const std::vector<StorageKeyId> scored =
      cluster.has_storage ? scored_units(cluster, part.nodes) : std::vector<StorageKeyId>();
  if (key == keys.end() || !contains(scored, id)) {
    std::string known;
    for (const StorageKeyId one : scored)
      known += (known.empty() ? "" : ", ") + to_string(cluster[one]);
    return tl::unexpected(
        output.fail(fmt::format("hbal: --only-storage: no online node has {}; the nodes have: {}\n",
                                to_string(unit), known.empty() ? "no storage unit" : known)));
  }
  // The deviation of a unit is not counted in points of the score, as prices are.
  const Cluster hard = without_prices(cluster);
  LevelResult levelled = level_unit(hard, snapshot.state, part, settings.balance, id);
  FoundPlan found;
  found.result = std::move(levelled.plan);
  found.heading = fmt::format("Balancing {}...\n", to_string(unit));
  found.remark = fmt::format("The standard deviation of free space in {} goes from {} to {}\n",
                             to_string(unit), fixed(levelled.deviation_before, 8),
                             fixed(levelled.deviation_after, 8));
  return found;
}

OrExit<FoundPlan> plan_for_aim(const Snapshot& snapshot, const Part& part,
                               const HbalSettings& settings, const SearchWish& wish,
                               Progress& progress, Output& output) {
  if (wish.room) return room_for(snapshot, part, settings, wish, output);
  if (wish.recover) {
    FoundPlan found = within_limits(snapshot, settings, wish, [&](const HbalSettings& how) {
      return FoundPlan{recover(snapshot.cluster, snapshot.state, part, how.balance), ""};
    });
    found.heading = "Looking for the moves that start instances and restore mirrors...\n";
    found.is_settled = found.result.steps.empty();
    return found;
  }
  if (wish.repair) {
    return within_limits(snapshot, settings, wish,
                         [&](const HbalSettings& how) { return repair_plan(snapshot, part, how); });
  }
  if (!wish.only_above.empty()) {
    return without_held(snapshot, part, wish, output,
                        [&](const Snapshot& rest) -> OrExit<FoundPlan> {
                          return within_limits(rest, settings, wish, [&](const HbalSettings& how) {
                            return relief_plan(rest, part, how, wish.only_above);
                          });
                        });
  }
  if (wish.only_storage) {
    return without_held(snapshot, part, wish, output, [&](const Snapshot& rest) {
      return level(rest, part, settings, *wish.only_storage, output);
    });
  }
  return without_held(snapshot, part, wish, output, [&](const Snapshot& held) -> OrExit<FoundPlan> {
    return search_for_goals(snapshot, held, part, settings, wish, progress);
  });
}

/// The greedy plan of htools knows nothing of plain instances, and a recovery is more urgent.
bool provides_for_local_disks(const Snapshot& snapshot, const Part& part,
                              const HbalSettings& settings, const SearchWish& wish) {
  const bool is_own_search = wish.is_wanted || wish.repair || snapshot.cluster.has_storage ||
                             settings.balance.non_redundant_moves;
  return is_own_search && !wish.room && !wish.recover &&
         !non_redundant_to_drain(snapshot.cluster, snapshot.state, part).empty();
}

void add_local_disk_moves(const Cluster& cluster, const Part& part, const HbalSettings& settings,
                          const SearchWish& wish, FoundPlan& found) {
  std::vector<BalanceStep>& steps = found.result.steps;
  const std::size_t searched = steps.size();
  append_non_redundant_moves(
      cluster, part, settings.balance, found.result,
      [&](const auto& longer) { return keeps_limits(cluster, longer, settings, wish); });
  if (steps.size() == searched) return;
  // The search has compared plans without these steps.
  std::erase_if(found.notes, [](const auto& note) { return note.code == "MINIMIZED"; });
  if (!found.remark.empty())
    found.remark.insert(0, "Without the moves of non-redundant instances:\n");
  found.is_settled = false;
}

void describe_local_disk_moves(const Cluster& cluster, const HbalSettings& settings,
                               FoundPlan& found) {
  for (BalanceStep& step : found.result.steps) {
    const Instance& instance = cluster[step.instance];
    if (!is_copied_whole(instance, step.move.kind)) continue;
    step.purpose = fmt::format("leaves {}, which is drained", cluster[step.before.primary].alias);
    if (!instance.is_running()) continue;
    const MoveTime time =
        move_time(cluster, step.instance, step.move, step.before, settings.output.rate_mib);
    found.notes.push_back(
        {"MOVE_DOWNTIME",
         fmt::format("{} is down for about {}, while {} is copied.", instance.name,
                     duration_text(time.seconds()), size_text(instance.disk_mib * kBytesPerMib))});
    found.remark += found.notes.back().text + "\n";
  }
}

OrExit<FoundPlan> plan_leaving_room(const Snapshot& snapshot, const Part& part,
                                    const HbalSettings& settings, const SearchWish& wish,
                                    Output& output) {
  Progress progress(output, most_steps(part, settings.balance));
  if (!provides_for_local_disks(snapshot, part, settings, wish))
    return plan_for_aim(snapshot, part, settings, wish, progress, output);
  OrExit<FoundPlan> last = FoundPlan();
  FoundPlan best;
  search_leaving_room(
      snapshot.cluster, snapshot.state, part,
      [&](const Cluster& cluster, const State& state) {
        last = plan_for_aim({cluster, state, {}}, part, settings, wish, progress, output);
        return last ? last->result.state : state;
      },
      [&](State end) {
        if (last) best = *last;
        best.result.state = std::move(end);
      });
  if (!last) return last;
  add_local_disk_moves(snapshot.cluster, part, settings, wish, best);
  return best;
}

/// Whether this is a drain whose plan need not be that of htools.
bool is_own_drain(const Cluster& cluster, const HbalSettings& settings, const SearchWish& wish) {
  return settings.balance.evacuation && !wish.has_other_aim() && wish.stop_at_percent >= 100 &&
         (cluster.has_storage || wish.is_wanted || settings.balance.non_redundant_moves);
}

OrExit<FoundPlan> plan_quietly(const Snapshot& snapshot, const Part& part,
                               const HbalSettings& settings, const SearchWish& wish,
                               Output& output) {
  const Cluster& cluster = snapshot.cluster;
  OrExit<FoundPlan> found = plan_leaving_room(snapshot, part, settings, wish, output);
  if (!found) return found;

  if (is_own_drain(cluster, settings, wish)) {
    const auto fits = [&](const auto& steps) {
      return keeps_limits(cluster, steps, settings, wish);
    };
    DrainTask task{cluster, snapshot.state, part, settings.balance, wish.is_wanted, fits};
    if (wish.minimized) {
      task.may_make = [&](const State& state, InstanceId id, Move move) {
        return !is_needless_interruption(cluster, state, id, move);
      };
    }
    if (auto better = better_drain(task, found->result))
      found = FoundPlan{*better, window_text(cluster, better->steps, window_of(settings, wish))};
  }
  if (wish.repair && settings.balance.non_redundant_moves)
    found = described_repair(snapshot, part, settings, std::move(found->result));
  describe_local_disk_moves(cluster, settings, *found);
  return found;
}

/// The other formats have these as warnings, and the text has its own list of broken rules.
std::string unmet_goal_lines(const Cluster& cluster, const State& state, const Part& part) {
  std::string lines;
  for (const GoalRow& goal : goal_table()) {
    if (goal.warning == "RULE_BROKEN") continue;
    const std::vector<Violation> left = goal.violations(cluster, state, part);
    if (left.empty()) continue;
    lines += fmt::format("Not fixed: {}{}\n", left.front().text,
                         left.size() > 1 ? fmt::format(" (and {} more)", left.size() - 1) : "");
  }
  return lines;
}

}  // namespace

OrExit<FoundPlan> find_plan(const Snapshot& snapshot, const Part& part,
                            const HbalSettings& settings, const SearchWish& wish, Output& output) {
  if (settings.output.verbosity > 1 && !wish.has_other_aim()) {
    for (const std::string& cause :
         slow_search_causes(snapshot.cluster, snapshot.state, part, settings.balance))
      output.hint(cause);
  }
  const bool is_aloud = are_steps_final(snapshot.cluster, settings, wish) && output.is_text() &&
                        !is_own_drain(snapshot.cluster, settings, wish) &&
                        !provides_for_local_disks(snapshot, part, settings, wish);
  OrExit<FoundPlan> found = is_aloud ? plan_aloud(snapshot, part, settings, output)
                                     : plan_quietly(snapshot, part, settings, wish, output);
  if (found && wish.minimized && output.is_text())
    found->remark.insert(0, unmet_goal_lines(snapshot.cluster, found->result.state, part));
  // A drain must copy what is on its nodes, whatever the plan.
  if (found && !wish.is_wanted && !wish.has_other_aim() && !settings.balance.evacuation &&
      found->result.steps.size() >= kManySteps &&
      total_copied_mib(snapshot.cluster, found->result.steps) >= kMuchDataMib) {
    found->notes.push_back(
        {"TRY_MINIMIZE", "--minimize=time usually reaches this score much sooner"});
    if (output.is_text()) output.hint(found->notes.back().text);
  }
  if (found && snapshot.cluster.is_recovering)
    describe_recovery(snapshot, part, settings.balance, *found);
  if (found && output.is_text()) {
    for (const plan::Warning& outage :
         outage_warnings(snapshot.cluster, part, found->result, settings))
      output.hint(outage.text);
  }
  if (!found || is_aloud) return found;
  const Status replayed = replay(snapshot.cluster, snapshot.state, part, found->result.steps,
                                 is_forced(snapshot.cluster, settings));
  if (replayed) return found;
  return tl::unexpected(output.fail(fmt::format(
      "hbal: internal error: the plan is not shown, because {}\n", replayed.error().message)));
}

namespace {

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
                         const BalanceOptions& options, bool weighs_cost) {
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
    text += " This plan does only what fits into --max-time.";
  } else if (!found.skips_balance && !is_goal_met && score > greedy.score_after + kRounding) {
    text += weighs_cost
                ? " More moves would gain too little."
                : " This plan scores higher, because it puts uptime and N+1 before balance.";
  }
  if (has_goal && !is_goal_met) text += " No plan that reaches --min-score was found.";
  return text;
}

/// Gives the steps the scores that they have from `start`.
void rescore(const Cluster& cluster, const State& start, const Part& part, BalanceResult& plan) {
  plan.state = start;
  plan.score_after = plan.score_before = full_score(cluster, start, part.nodes);
  for (BalanceStep& step : plan.steps) {
    apply(plan.state, step.instance,
          *evaluate_unchecked(cluster, plan.state, step.instance, step.move));
    plan.score_after = step.score = full_score(cluster, plan.state, part.nodes);
  }
}

/// The online nodes that a plan leaves empty, and the MiB that it copies.
using Drawbacks = std::pair<std::int64_t, std::int64_t>;
Drawbacks drawbacks(const Cluster& cluster, const Part& part, const Minimization& found) {
  const auto is_empty = [&](NodeId node) {
    const NodeState& end = found.plan.state[node];
    return !cluster[node].is_offline && end.primaries.empty() && end.secondaries.empty();
  };
  return {std::ranges::count_if(part.nodes, is_empty), total_copied_mib(cluster, found.plan.steps)};
}

/// --minimize must match the drain that hbal makes without it. The walks cannot follow one that
/// moves an instance again after it has left the drained nodes.
BalanceResult reference_drain(const Cluster& cluster, const State& start, const Part& part,
                              BalanceOptions options, const BalanceResult& greedy) {
  options.non_redundant_moves = false;
  const auto is_direct = [&](const std::vector<BalanceStep>& steps) {
    return std::ranges::all_of(steps, [&](const BalanceStep& step) {
      const Placement& from = step.before;
      return cluster[from.primary].is_offline ||
             (!from.secondary.is_none() && cluster[from.secondary].is_offline);
    });
  };
  return better_drain({cluster, start, part, options, false, is_direct}, greedy).value_or(greedy);
}

/// The steps of hbal without --minimize.
BalanceResult default_plan(const Snapshot& snapshot, const Cluster& cluster, const Part& part,
                           const HbalSettings& settings) {
  const BalanceResult fixes = mended_rules(snapshot, part, settings);
  BalanceOptions options = settings.balance;
  if (options.max_length >= 0) options.max_length -= std::ssize(fixes.steps);
  return after_steps(fixes, balance(cluster, fixes.state, part, options));
}

std::string_view outage_advice(const Settings& settings) {
  if (!settings.load.recovers) return "; --recover starts every instance that fits before any copy";
  return settings.balance.evacuation ? "; with --recover and without -E, migrations may make room"
                                     : "";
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

void measure_copy_rates(Snapshot& snapshot, const Settings& settings) {
  const SourceSettings& source = settings.source;
  if (!source.luxi_socket || settings.output.rate_mib ||
      !contains(snapshot.cluster.instances, DiskTemplate::Drbd, &Instance::disk_template))
    return;
  // A large archive must not hold up a recovery for the sake of an estimate.
  const std::chrono::seconds timeout(10);
  read_copy_rates(
      {*source.luxi_socket, timeout, static_cast<std::size_t>(source.most_answer_bytes)}, snapshot);
}

Window window_of(const HbalSettings& settings, const SearchWish& wish) {
  return {wish.max_seconds, settings.output.rate_mib, settings.output.parallel,
          wish.max_per_node_mib, settings.tool.by_dependencies};
}

BalanceResult urgent_steps(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                           bool with_mirrors) {
  if (!snapshot.cluster.is_recovering) return mended_rules(snapshot, part, settings);
  BalanceOptions options = settings.balance;
  options.disk_moves &= with_mirrors;
  const BalanceResult started = recover(snapshot.cluster, snapshot.state, part, options);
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
                         Progress& progress) {
  const BalanceOptions& options = settings.balance;
  BalanceResult greedy = balance_until(
      cluster, urgent.state, part, options,
      [&](const BalanceStep& step, std::size_t) { progress.step(step.score); },
      when_output_closes(settings));
  if (options.evacuation && cluster.has_storage)
    greedy = reference_drain(cluster, urgent.state, part, options, greedy);
  const Window window = window_of(settings, wish);
  const auto minimize_from = [&](const State& start, const BalanceResult& reference) {
    return minimize_within({cluster, start, part, options, false, {}, {}}, reference,
                           wish.minimized.value_or(Minimized::Time), window, wish.improve, clock,
                           progress.minimizing());
  };
  // The other goals, and --min-score, are defined by the printed score.
  std::optional<State> sized;
  if (wish.minimized == Minimized::Cost && options.min_score <= BalanceOptions{}.min_score)
    sized = with_loads_by_size(cluster, urgent.state, part);
  Minimization best = sized ? minimize_from(*sized, balance(cluster, *sized, part, options))
                            : minimize_from(urgent.state, greedy);
  if (sized) {
    rescore(cluster, urgent.state, part, best.plan);
    // The offsets favour today's counts. That can keep a node empty, or force an exchange of disks
    // although a single copy would do.
    if (drawbacks(cluster, part, best) != Drawbacks{}) {
      Minimization plain = minimize_from(urgent.state, greedy);
      if (drawbacks(cluster, part, plain) < drawbacks(cluster, part, best) &&
          (plain.evens_units || !best.evens_units) &&
          !is_nearer_to_goals({cluster, part, options, true}, best.plan.state, plain.plan.state))
        best = std::move(plain);
    }
  }

  const BalanceResult whole = after_steps(urgent, best.plan);
  FoundPlan found{best.plan, ""};
  const auto add_note = [&](const char* code, const std::string& text) {
    found.notes.push_back({code, text});
    found.remark += text + "\n";
  };
  if (!whole.steps.empty()) {
    found.remark = fmt::format("This plan, with --parallel={}: {}.\n", window.parallel,
                               effort_text(cluster, whole, window));
    const std::string rate = measured_rate(cluster, whole.steps.front().before.primary);
    if (!rate.empty()) found.remark += fmt::format("The times assume {}.\n", rate);
  }
  if (sized && best.plan.score_after > best.plan.score_before)
    add_note("LOAD_BY_SIZE",
             "The score rises, because it ignores that larger nodes should hold more instances.");
  const bool weighs_cost = wish.minimized == Minimized::Cost;
  if (best.skips_balance && !best.is_cut_short) {
    add_note("SMALL_GAIN",
             weighs_cost
                 ? "The cluster is not balanced further, because the gain is not worth the moves."
                 : fmt::format("The cluster is not balanced further, because that would "
                               "lower the score by less than {} %.",
                               100 * kLeastGainShare));
    found.is_settled = whole.steps.empty();
  }
  if (best.evens_units) add_note("UNITS_EVENED", kEvensUnits);
  if (best.postpones_evening) {
    const std::string text =
        "a storage unit stays uneven, because the copies that would relieve it exceed --max-time "
        "or --max-per-node; run the command without these limits";
    found.warnings.push_back({"EVENING_POSTPONED", plan::Severity::Warning, text, {}, {}});
    found.remark += fmt::format("Warning: {}.\n", text);
  }
  if (found.is_settled || best.evens_units || (whole.steps.empty() && greedy.steps.empty()))
    return found;
  HbalSettings by_job_sets = settings;
  by_job_sets.tool.by_dependencies = false;
  by_job_sets.output.parallel = plan::kAllTransfers;
  if (options.max_length >= 0) by_job_sets.balance.max_length += std::ssize(urgent.steps);
  const BalanceResult usual =
      urgent.steps.empty() ? greedy : default_plan(snapshot, cluster, part, by_job_sets);
  add_note("MINIMIZED", fmt::format("Default plan, for comparison: {}.{}",
                                    effort_text(cluster, usual, window_of(by_job_sets, {})),
                                    reservations(best, usual, options, weighs_cost)));
  return found;
}

std::vector<plan::Warning> outage_warnings(const Cluster& cluster, const Part& part,
                                           const BalanceResult& result,
                                           const HbalSettings& settings) {
  const std::string_view advice = outage_advice(settings);
  std::vector<plan::Warning> warnings;
  for (const auto& warning : {still_down_warning(cluster, result.state, part, advice),
                              late_start_warning(cluster, result.steps, settings, advice)}) {
    if (warning) warnings.push_back(*warning);
  }
  return warnings;
}

}  // namespace ballast::ganeti::cli
