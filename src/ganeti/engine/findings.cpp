// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/engine/findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/engine/obstacle.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/optimizer/objections.hpp"
#include "ganeti/optimizer/occupancy.hpp"
#include "ganeti/optimizer/rebalance.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {
namespace {

/// A smaller plan leaves --minimize little to gain.
constexpr std::size_t kManySteps = 10;
constexpr std::int64_t kMuchDataMib = 512'000;

constexpr const char* kNotSearched =
    "The search did not run, because the greedy plan used most of the time. Raise "
    "--search=SECONDS.";

constexpr const char* kCutShort =
    "The time limit ended the greedy search, so this plan is incomplete. Run hbal again after it, "
    "or "
    "raise --search=SECONDS.";

/// By Criterion: what a plan does if it is better in that.
constexpr std::array<std::string_view, kCriteria> kCriterionWords{
    "recovers more instances and mirrors",
    "leaves fewer instances on the drained nodes",
    "fixes more placement rules",
    "leaves fewer N+1 failures, exclusion conflicts, exceeded ratios or instances on offline nodes",
    "lets the other nodes take over more instances after a failure",
    "leaves the storage units less nearly full",
    "leaves fewer location conflicts",
    "starts the instances that are down before it copies disks",
    "interrupts fewer instances",
    "takes less of the memory that the nodes need for N+1 during its steps",
    "keeps the capacity to take over from a failed node during its steps",
    "fills fewer storage units during its steps",
};

/// A smaller fall of a share is not worth a word.
constexpr double kVisibleFall = 0.01;

/// Such as "interrupts fewer instances". Empty unless the plan is better in some criterion.
std::string higher_rules_text(const MoveProblem& problem, const BalanceResult& plan,
                              const BalanceResult& greedy) {
  const Faults ours = faults_of(problem, plan);
  const Faults theirs = faults_of(problem, greedy);
  std::vector<std::string_view> words;
  for (std::size_t criterion = 0; criterion < kCriteria; ++criterion) {
    if (ours[criterion] < theirs[criterion]) words.push_back(kCriterionWords[criterion]);
  }
  return joined(words, ", and ");
}

/// Why the plan is not what the option promises, as sentences that each start with a space.
std::string reservations(const MoveProblem& problem, const ScoreTarget& target,
                         const BalanceResult& plan, const BalanceResult& greedy, Minimized what) {
  const Window& window = problem.budget.window();
  const ScoreTarget::Shortcomings lacks = target.shortcomings_of(plan);
  std::vector<std::string_view> worse;
  if (what == Minimized::Time && seconds_of(problem.cluster, plan.steps, window) >
                                     seconds_of(problem.cluster, greedy.steps, window))
    worse.emplace_back("takes longer");
  if (what == Minimized::Data && total_copied_mib(problem.cluster, plan.steps) >
                                     total_copied_mib(problem.cluster, greedy.steps))
    worse.emplace_back("copies more");
  if (lacks.score > 0) worse.emplace_back("scores higher");
  if (lacks.fixes_less) worse.emplace_back("fixes other problems");
  if (lacks.has_fuller_node) worse.emplace_back("leaves a node fuller");

  std::string text;
  const std::string rules = worse.empty() ? "" : higher_rules_text(problem, plan, greedy);
  const bool falls_short = lacks.score > 0 || lacks.fixes_less;
  if (falls_short && problem.budget.limits_effort() && !problem.budget.allows(greedy.steps)) {
    text = " This plan does only what fits into its limits.";
  } else if (!rules.empty()) {
    text = fmt::format(" This plan {}, because it {}.", joined(worse, " and "), rules);
  } else if (!plan.steps.empty() && plan.state.placements == greedy.state.placements &&
             plan.steps.size() == greedy.steps.size()) {
    text = " The search found nothing better than the greedy steps, and only reordered them.";
  }
  if (lacks.misses_min_score) text += " No plan that reaches --min-score was found.";
  return text;
}

std::string resource_name(const Cluster& cluster, const PeakUsage& peak) {
  if (peak.resource == PeakUsage::Resource::Memory) return "memory";
  if (peak.resource == PeakUsage::Resource::Vcpus) return "vCPUs";
  return peak.unit.is_none() ? "disk" : to_string(cluster[peak.unit]);
}

std::string peak_text(const Cluster& cluster, const PeakUsage& peak) {
  const bool is_memory = peak.resource == PeakUsage::Resource::Memory;
  return fmt::format("{} ({} of {}{}{})", whole_percent(peak.share), resource_name(cluster, peak),
                     cluster[peak.node].alias, is_memory ? ", with its N+1 reserve" : "",
                     peak.has_stopped ? " and stopped instances" : "");
}

const PeakUsage& highest(const std::vector<PeakUsage>& peaks) {
  return *std::ranges::max_element(peaks, {}, &PeakUsage::share);
}

/// Whether a storage unit that was filling up ends with more free space.
bool relieves_unit(const std::vector<PeakUsage>& before, const std::vector<PeakUsage>& after) {
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (!before[i].unit.is_none() && before[i].share >= kFillingShare &&
        after[i].share <= before[i].share - kVisibleFall)
      return true;
  }
  return false;
}

/// Returns whether only the limits keep the plan from fixing more.
bool note_postponed_repair(const MoveProblem& problem, const SearchControl& control,
                           const std::optional<BalanceResult>& unlimited, MovePlan& plan) {
  const Faults left = faults_at_end(problem, plan.result.state);
  if (!problem.budget.limits_sum() || problem.options.evacuation || left == Faults{}) return false;
  if (unlimited && !(faults_at_end(problem, unlimited->state) < left)) return false;
  const BalanceResult repair =
      quick_repair(problem.after(plan.result).within(problem.budget.unlimited()),
                   RepairScope::Unpriced, control);
  if (!(faults_at_end(problem, repair.state) < left)) return false;

  plan.notes.push_back(
      {"BEYOND_LIMITS",
       fmt::format("Further moves could fix more problems, but they exceed --max-time or another "
                   "limit of the plan: {}.",
                   effort_text(problem.cluster, repair, problem.budget.window()))});
  return true;
}

/// The reasons for what is left name the limits of a plan only if it has a limit on its length.
BalanceOptions options_of_blocks(const MoveProblem& problem) {
  BalanceOptions options = problem.options;
  if (problem.budget.limits_effort()) options.max_length = 0;
  return options;
}

void add_left(const Cluster& cluster, const std::vector<LeftOver>& left, MovePlan& found) {
  for (const LeftOver& one : left) {
    plan::Blocked blocked;
    blocked.code = "NOT_MENDED";
    blocked.text = one.text;
    if (one.refusal) set_rule(blocked, cluster, *one.refusal);
    if (!one.instance.is_none()) {
      blocked.subject = {"instance", cluster[one.instance].name, ""};
    } else if (!one.node.is_none()) {
      blocked.subject = {"node", cluster[one.node].name, ""};
    }
    found.blocked.push_back(std::move(blocked));
  }
}

struct Fullest {
  NodeId node;
  double share = 0;
};

template <class Use>
Fullest fullest_of(const Cluster& cluster, const State& state, const Part& part, Use use) {
  Fullest found;
  for (const NodeId node : part.nodes) {
    if (cluster[node].is_offline) continue;
    const std::optional<double> share = use(use_of(cluster, node, state[node]));
    if (share && (found.node.is_none() || *share > found.share)) found = {node, *share};
  }
  return found;
}

struct LimitedResource {
  std::string_view name;
  std::string_view measure;  ///< Unlike the fullest memory of a summary, it has no N+1 reserve.
  std::optional<double> Thresholds::* limit;
  std::optional<double> NodeShares::* share;
};

constexpr auto kLimitedResources = std::to_array<LimitedResource>({
    {"memory", "allocated memory", &Thresholds::memory, &NodeShares::memory},
    {"disk", "disk", &Thresholds::disk, &NodeShares::disk},
    {"cpu", "cpu", &Thresholds::cpu, &NodeShares::cpu},
});

/// "allocated memory 70.3 % on n2"
std::string fullest_text(const Cluster& cluster, const State& state, const Part& part,
                         const Thresholds& thresholds) {
  std::vector<std::string> parts;
  for (const LimitedResource& resource : kLimitedResources) {
    if (!(thresholds.*resource.limit)) continue;
    const Fullest found = fullest_of(cluster, state, part,
                                     [&](const NodeShares& use) { return use.*resource.share; });
    if (!found.node.is_none())
      parts.push_back(fmt::format("{} {} % on {}", resource.measure, short_percent(found.share),
                                  cluster[found.node].alias));
  }
  return join(parts, ", ");
}

}  // namespace

void note_search(const Cluster& cluster, bool explains_bound, MovePlan& plan) {
  if (!plan.comparison) return;
  const ImproveResult& improved = *plan.comparison;
  for (const LeftOut& left : improved.left_out) {
    const std::string gib = fixed(as_double(left.mib) / 1024, left.mib % 1024 == 0 ? 0 : 1);
    plan.notes.push_back(
        {"LEFT_OUT", fmt::format("Skipped {}: copying {} GiB would lower the score by only {}",
                                 cluster[left.instance].alias, gib, fixed(left.gain, 4))});
  }
  if (improved.had_no_time)
    plan.notes.push_back({"NOT_SEARCHED", improved.is_cut_short ? kCutShort : kNotSearched});
  if (!explains_bound) return;

  plan.notes.push_back(
      {"BOUND", fmt::format("no plan can score below {}{}: {}", fixed(improved.at_least.score, 8),
                            bound_within_text(improved),
                            fmt::join(bound_text(cluster, improved.at_least), "; "))});
}

CodedText not_searched_note(std::size_t most_instances) {
  return {
      "NOT_SEARCHED",
      fmt::format(
          "The group has more than {} instances, so this is the greedy plan within --max-per-node. "
          "Its score is an upper bound; add --search to look for a better plan.",
          most_instances)};
}

void note_effort(const MoveProblem& problem, const BalanceResult& greedy, Minimized what,
                 MovePlan& plan) {
  const BalanceResult& result = plan.result;
  if (!is_searchable(greedy) || (result.steps.empty() && greedy.steps.empty())) return;
  const ScoreTarget target(problem, greedy, what);
  const bool skips_balance =
      !target.is_worth_balancing() || (result.steps.empty() && !problem.budget.limits_effort());
  if (skips_balance && result.score_after > greedy.score_after &&
      result.score_after > target.wanted_score().value_or(0)) {
    const std::string_view cause =
        target.is_worth_balancing() ? "the moves that do no harm" : "that";
    plan.notes.push_back(
        {"SMALL_GAIN", fmt::format("The cluster is not balanced further, because {} would "
                                   "lower the score by less than {} %.",
                                   cause, 100 * kLeastGainShare)});
    plan.is_settled = result.steps.empty();
    if (plan.is_settled && !target.is_worth_balancing()) return;
  }

  const Window by_job_sets{.seconds = {},
                           .rate_mib = problem.budget.window().rate_mib,
                           .parallel = plan::kAllTransfers,
                           .per_node_mib = {}};
  plan.notes.push_back(
      {"MINIMIZED", fmt::format("Default plan, for comparison: {}.{}",
                                effort_text(problem.cluster, greedy, by_job_sets),
                                reservations(problem, target, result, greedy, what))});
}

void note_headroom(const MoveProblem& problem, const SearchControl& control,
                   const std::optional<BalanceResult>& unlimited, MovePlan& plan) {
  const BalanceResult& result = plan.result;
  const std::vector<PeakUsage> before = Occupancy(problem, problem.start).peaks();
  if (before.empty() || (problem.options.evacuation && result.steps.empty())) return;
  const bool postpones_repair = note_postponed_repair(problem, control, unlimited, plan);
  if (!result.steps.empty()) {
    if (relieves_unit(before, Occupancy(problem, result.state).peaks()))
      plan.notes.push_back(
          {"UNITS_EVENED", "The plan copies disks to relieve a storage unit that is filling up."});
    if (result.score_after > result.score_before)
      plan.notes.push_back({"LOAD_BY_SIZE",
                            "The score rises, because it mostly counts instances, whatever their "
                            "sizes and those of the nodes."});
    return;
  }

  plan.is_settled = true;
  if (postpones_repair) return;
  BalanceResult relief = unlimited.value_or(BalanceResult());
  if (!unlimited && problem.budget.limits_sum())
    relief = worthwhile_relief(problem.within(problem.budget.unlimited()), control);
  if (relief.steps.empty()) {
    plan.notes.push_back({"SMALL_GAIN", fmt::format("No move is worth making, because {}.",
                                                    obstacle_text(problem, highest(before)))});
    return;
  }

  plan.notes.push_back(
      {"BEYOND_LIMITS",
       fmt::format("The moves that would help exceed --max-time or another limit of the plan: {}.",
                   effort_text(problem.cluster, relief, problem.budget.window()))});
  if (relieves_unit(before, Occupancy(problem, relief.state).peaks())) {
    plan.warnings.push_back({"EVENING_POSTPONED",
                             plan::Severity::Warning,
                             "a storage unit is filling up, but the copies that would relieve it "
                             "exceed the limits of the "
                             "plan, such as --max-time; run the command without them",
                             {},
                             {}});
  }
}

void note_repair(const MoveProblem& problem, MovePlan& plan) {
  const RepairTask task{problem.cluster, problem.part, problem.options};
  if (count_violations(task, problem.start) == 0) {
    plan.notes.push_back({"NOTHING_BROKEN", "No rule is broken."});
    plan.is_settled = true;
  } else if (count_violations(task, plan.result.state) > 0) {
    add_left(problem.cluster,
             unrepaired({task.cluster, task.part, options_of_blocks(problem)}, plan.result.state),
             plan);
  }
}

void note_relief(const MoveProblem& problem, const Thresholds& levels, MovePlan& plan) {
  const Cluster& cluster = problem.cluster;
  const State& end = plan.result.state;
  const auto goal = threshold_goal(cluster, levels);
  const MendTask task{cluster, problem.part, problem.options, *goal};
  const std::string maximum = fullest_text(cluster, end, problem.part, levels);
  const std::int64_t before = task.total(problem.start).count;
  if (before == 0) {
    plan.notes.push_back({"BELOW_THRESHOLD", fmt::format("No node is above {}; the maximum is {}.",
                                                         levels_text(levels), maximum)});
    plan.is_settled = true;
    return;
  }

  const std::int64_t after = task.total(end).count;
  plan.notes.push_back(
      {"ABOVE_THRESHOLD",
       fmt::format("Limit of {}: {} before, {} after; the maximum is then {}.", levels_text(levels),
                   counted(before, "violation"), after, maximum)});
  if (after == 0) return;

  const MoveProblem rest = problem.after(plan.result);
  Objections objections(rest);
  const auto drawback = [&](InstanceId id, Move move) -> std::string_view {
    if (const auto objection = objections.at_start(id, move)) return text_of(*objection);
    return objections.crowds(end, id, move)
               ? "make another node so full that a rebalance would revert the move"
               : "";
  };
  add_left(cluster,
           left_over(cluster, end, problem.part, options_of_blocks(problem), *goal, drawback),
           plan);
}

void note_held(const Cluster& cluster, const std::vector<InstanceId>& held, MovePlan& plan) {
  if (held.empty()) return;
  const auto names = mapped(held, [&](InstanceId id) { return cluster[id].name; });
  plan.notes.push_back(
      {"HELD", fmt::format("kept where {} now, because an earlier plan moved {}: {}",
                           of_count(held.size(), "it is", "they are"),
                           of_count(held.size(), "it", "them"), listed(names, 10))});
}

void note_non_redundant_moves(const MoveProblem& problem, MovePlan& plan) {
  const Cluster& cluster = problem.cluster;
  for (BalanceStep& step : plan.result.steps) {
    const Instance& instance = cluster[step.instance];
    if (!is_copied_whole(instance, step.move.kind)) continue;
    step.purpose = fmt::format("leaves {}, which is drained", cluster[step.before.primary].alias);
    if (!instance.is_running()) continue;

    const Charge charge = problem.budget.charge_of(step.instance, step.move.kind, step.before);
    plan.notes.push_back(
        {"MOVE_DOWNTIME", fmt::format("{} is down for about {}, while {} is copied.", instance.name,
                                      duration_text(std::llround(charge.seconds)),
                                      size_text(instance.disk_mib * kBytesPerMib))});
  }
}

void note_large_plan(const MoveProblem& problem, MovePlan& plan) {
  // A drain must copy what is on its nodes, whatever the plan.
  const Steps& steps = plan.result.steps;
  if (!problem.options.evacuation && steps.size() >= kManySteps &&
      total_copied_mib(problem.cluster, steps) >= kMuchDataMib)
    plan.notes.push_back(
        {"TRY_MINIMIZE", "--minimize=time usually reaches this score much sooner"});
}

std::string fullest_node_text(const Cluster& cluster, const State& start, const State& end,
                              const Part& part) {
  const MoveProblem problem(cluster, start, part, {}, budget_of(cluster, {}));
  const std::vector<PeakUsage> before = Occupancy(problem, start).peaks();
  if (before.empty()) return "no node is online";
  if (start.placements == end.placements)
    return "the fullest node is at " + peak_text(cluster, highest(before));

  const std::vector<PeakUsage> after = Occupancy(problem, end).peaks();
  std::string text =
      fmt::format("the fullest node goes from {} to {}", peak_text(cluster, highest(before)),
                  peak_text(cluster, highest(after)));
  if (highest(after).share <= highest(before).share - kVisibleFall) return text;

  // The gain lies in another resource, if in any.
  const auto fall = [&](std::size_t i) { return before[i].share - after[i].share; };
  const auto rank = [&](std::size_t i) {
    return std::pair(fall(i) >= kVisibleFall, before[i].share);
  };
  std::size_t best = 0;
  for (std::size_t i = 1; i < before.size(); ++i) {
    if (rank(i) > rank(best)) best = i;
  }
  // A resource that is far from full is not what the plan is for.
  if (fall(best) < kVisibleFall || before[best].share < highest(before).share / 2) return text;
  return fmt::format("{}, and the peak of {} falls from {} to {}", text,
                     resource_name(cluster, before[best]), whole_percent(before[best].share),
                     whole_percent(after[best].share));
}

std::string effort_text(const Cluster& cluster, const BalanceResult& plan, const Window& window) {
  const std::int64_t migrated_mib = sum_of(plan.steps, [&](const BalanceStep& step) {
    return move_time(cluster, step.instance, step.move, step.before, {}).migrated_mib;
  });
  return fmt::format("about {}, {} to copy, {} to migrate, score {}",
                     duration_text(seconds_of(cluster, plan.steps, window)),
                     size_text(total_copied_mib(cluster, plan.steps) * kBytesPerMib),
                     size_text(migrated_mib * kBytesPerMib), fixed(plan.score_after, 2));
}

std::string bound_within_text(const ImproveResult& improved) {
  if (!(improved.at_least_within > improved.at_least.score)) return "";
  const auto [steps, mib] = improved.limits;
  return fmt::format(
      ", or {} within {}{}", fixed(improved.at_least_within, 8), counted(steps, "step"),
      mib == std::numeric_limits<std::int64_t>::max() ? "" : fmt::format(" and {} MiB", mib));
}

std::string levels_text(const Thresholds& levels, std::string_view format,
                        std::string_view separator) {
  std::vector<std::string> parts;
  for (const LimitedResource& resource : kLimitedResources) {
    if (const auto share = levels.*resource.limit)
      parts.push_back(fmt::format(fmt::runtime(format), resource.name, short_percent(*share)));
  }
  return join(parts, separator);
}

std::string short_percent(double share) {
  const std::string text = fixed(share * 100, 1);
  return text.ends_with(".0") ? text.substr(0, text.size() - 2) : text;
}

}  // namespace ballast::ganeti
