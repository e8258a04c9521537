// SPDX-License-Identifier: BSD-2-Clause
// The lines that the default text of hbal has before and after the steps.
#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/engine/findings.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/repair.hpp"
#include "ganeti/score/metrics.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::ganeti::cli {
namespace {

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

std::string window_text(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                        const Window& window) {
  if (!window.seconds) return "";
  return fmt::format("Estimated time: about {} s of the {} s allowed\n",
                     seconds_of(cluster, steps, window), *window.seconds);
}

/// The other formats have these as warnings, and the text has its own list of broken rules. A short
/// outage reports on standard error what it leaves on the nodes.
std::string unmet_goal_lines(const Cluster& cluster, const State& state, const Part& part,
                             bool keeps_secondaries) {
  std::string lines;
  for (const GoalRow& goal : goal_table()) {
    if (goal.warning == "RULE_BROKEN" || (keeps_secondaries && goal.warning == "LEFT_ON_OFFLINE"))
      continue;
    const std::vector<Violation> left = goal.violations(cluster, state, part);
    if (left.empty()) continue;
    lines += fmt::format("Not fixed: {}{}\n", left.front().text,
                         left.size() > 1 ? fmt::format(" (and {} more)", left.size() - 1) : "");
  }
  return lines;
}

/// The lines for each aim. The notes stand between `before_notes` and `after_notes`.
struct AimLines {
  std::string heading = PlanText().heading;
  std::string before_notes{};
  std::string after_notes{};
};

struct AimWording {
  const Snapshot& snapshot;
  const Part& part;
  const MoveRequest& request;
  const MovePlan& plan;
  const Cluster& cluster = snapshot.cluster;
  const BalanceResult& result = plan.result;
  const Window& window = request.limits.window;

  AimLines operator()(const aim::Greedy& /*aim*/) const { return {}; }

  AimLines operator()(const aim::LowerScore& aim) const {
    AimLines lines{.after_notes = window_text(cluster, result.steps, window)};
    if (!plan.comparison) return lines;
    const ImproveResult& improved = *plan.comparison;
    if (plan.non_redundant_moves > 0)
      lines.before_notes = "Without the moves of non-redundant instances:\n";
    if (plan.urgent_steps > 0 && cluster.is_recovering) {
      lines.before_notes +=
          fmt::format("After the first {}:\n", counted(plan.urgent_steps, "step"));
    } else if (plan.urgent_steps > 0) {
      lines.before_notes +=
          fmt::format("After the {} that {} rules:\n", counted(plan.urgent_steps, "step"),
                      of_count(plan.urgent_steps, "fixes", "fix"));
    }
    if (!improved.had_no_time && !improved.is_better) {
      lines.before_notes += request.limits.steps
                                ? "No better plan found.\n"
                                : "No better plan found within the steps and data of the greedy "
                                  "plan (--max-steps allows more).\n";
    }

    std::string figures =
        figures_line(cluster, "this plan:", improved.figures) +
        figures_line(cluster, "greedy plan:", improved.plain) +
        fmt::format("  lower bound:   score {}{}\n", fixed(improved.at_least.score, 8),
                    bound_within_text(improved));
    if (aim.explains_bound) {
      for (const std::string& line : bound_text(cluster, improved.at_least))
        figures += fmt::format("    {}\n", line);
    }
    lines.after_notes.insert(0, figures);
    return lines;
  }

  AimLines operator()(const aim::LeastEffort& /*aim*/) const {
    return {.before_notes = effort_lines()};
  }

  AimLines operator()(const aim::Headroom& /*aim*/) const {
    const std::string fullest = fullest_node_text(cluster, snapshot.state, result.state, part);
    return {.heading = "Looking for cheap moves that give the nodes more free capacity...\n",
            .before_notes = fmt::format("Headroom: {}.\n{}", fullest, effort_lines())};
  }

  AimLines operator()(const aim::Repair& /*aim*/) const {
    AimLines lines{.heading = "Looking for the quickest moves that fix all violations...\n"};
    const RepairTask task{cluster, part, request.options};
    if (plan.is_settled) {
      lines.after_notes = "Solution length=0\n";
    } else {
      lines.before_notes =
          fmt::format("Violations: {} before, {} after.\n", count_violations(task, snapshot.state),
                      count_violations(task, result.state));
    }
    return lines;
  }

  AimLines operator()(const aim::RoutineRepair& /*aim*/) const {
    return {.heading =
                "Looking for the repairs, which come before the balancing of any group...\n"};
  }

  AimLines operator()(const aim::Recovery& /*aim*/) const {
    return {.heading = "Looking for the moves that start instances and restore mirrors...\n"};
  }

  AimLines operator()(const aim::Relief& aim) const {
    return {
        .heading = fmt::format("Looking for the fewest moves that bring every node down to {}...\n",
                               levels_text(aim.levels)),
        .after_notes = plan.is_settled ? "Solution length=0\n" : ""};
  }

  AimLines operator()(const aim::EvenUnit& aim) const {
    const auto deviation = [&](const State& state) {
      const auto units = score_detail(cluster, state, part.nodes).units;
      const UnitDeviation* unit = find_by(units, aim.unit, &UnitDeviation::unit);
      return fixed(unit == nullptr ? 0 : unit->deviation, 8);
    };
    const std::string unit = to_string(cluster[aim.unit]);
    return {.heading = fmt::format("Balancing {}...\n", unit),
            .before_notes =
                fmt::format("The standard deviation of free space in {} goes from {} to {}\n", unit,
                            deviation(snapshot.state), deviation(result.state))};
  }

  AimLines operator()(const aim::RoomForNew& /*aim*/) const {
    return {.heading = "Looking for moves that make the instance fit...\n"};
  }

  AimLines operator()(const aim::RoomForGrowth& aim) const {
    return {.heading = "Looking for moves that let the instance grow...\n",
            .after_notes = fmt::format("To grow it, run:\n  {}\n", join(aim.commands, "\n  "))};
  }

  [[nodiscard]] std::string effort_lines() const {
    std::string lines = unmet_goal_lines(cluster, result.state, part, leaves_secondaries(request));
    if (result.steps.empty()) return lines;
    lines += fmt::format("This plan, with --parallel={}: {}.\n", window.parallel,
                         effort_text(cluster, result, window));
    const std::string rate = measured_rate(cluster, result.steps.front().before.primary);
    if (!rate.empty()) lines += fmt::format("The times assume {}.\n", rate);
    return lines;
  }
};

}  // namespace

PlanText text_around(const Snapshot& snapshot, const Part& part, const MoveRequest& request,
                     const MovePlan& plan) {
  if (plan.is_skipped) {
    return {.remark = fmt::format(
                "Cluster is already well balanced (initial score {},\noptimum score due to N+1 "
                "reservations {},\nminimum score {}).\nNothing to do, exiting\n",
                general6(plan.result.score_before), general6(plan.result.lower_bound),
                general6(request.options.min_score))};
  }

  AimLines lines = std::visit(AimWording{snapshot, part, request, plan}, request.aim);
  std::string remark = std::move(lines.before_notes);
  for (const CodedText& note : plan.notes) {
    if (!report::has_trait(note.code, report::Trait::NoLine)) remark += note.text + "\n";
  }
  for (const plan::Warning& warning : plan.warnings)
    remark += fmt::format("Warning: {}.\n", warning.text);
  for (const plan::Blocked& left : plan.blocked)
    remark += fmt::format("  Not fixed: {}\n", left.text);

  return {.heading = std::move(lines.heading), .remark = remark + lines.after_notes};
}

}  // namespace ballast::ganeti::cli
