// SPDX-License-Identifier: BSD-2-Clause
// `hbal --repair`, `--recover` and `--only-above`.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/backend/json.hpp"
#include "ballast/ganeti/driver/hbal.hpp"
#include "ballast/ganeti/model/messages.hpp"
#include "ballast/ganeti/model/node_ops.hpp"
#include "ballast/ganeti/planning/builder.hpp"
#include "ballast/ganeti/planning/repair.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti::cli {
namespace {

std::string percent(double share) {
  const std::string text = fixed(share * 100, 1);
  return text.ends_with(".0") ? text.substr(0, text.size() - 2) : text;
}

std::string counted_as(std::int64_t count, std::string_view one, std::string_view many) {
  return fmt::format("{} {}", count, of_count(count, one, many));
}

/// What is left, as lines and as blocks of the plan.
void add_left(const Cluster& cluster, const std::vector<LeftOver>& left, FoundPlan& found) {
  for (const LeftOver& one : left) {
    found.remark += fmt::format("  Not fixed: {}\n", one.text);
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

/// "memory: n2 has 70.3 %"
std::string fullest_text(const Cluster& cluster, const State& state, const Part& part,
                         const Thresholds& thresholds) {
  std::string text;
  const auto add = [&](std::string_view what, const Fullest& found) {
    if (found.node.is_none()) return;
    text += fmt::format("{}{} {} % on {}", text.empty() ? "" : ", ", what, percent(found.share),
                        cluster[found.node].alias);
  };
  if (thresholds.memory)
    add("memory",
        fullest_of(cluster, state, part, [](const NodeShares& use) { return use.memory; }));
  if (thresholds.disk)
    add("disk", fullest_of(cluster, state, part, [](const NodeShares& use) { return use.disk; }));
  if (thresholds.cpu)
    add("cpu", fullest_of(cluster, state, part, [](const NodeShares& use) { return use.cpu; }));
  return text;
}

/// "memory 80 %, cpu 75 %"
std::string limits_text(const Thresholds& thresholds) {
  std::string text;
  const auto add = [&](std::string_view what, std::optional<double> share) {
    if (share) text += fmt::format("{}{} {} %", text.empty() ? "" : ", ", what, percent(*share));
  };
  add("memory", thresholds.memory);
  add("disk", thresholds.disk);
  add("cpu", thresholds.cpu);
  return text;
}

}  // namespace

Result<Thresholds> parse_thresholds(std::string_view text) {
  Thresholds thresholds;
  for (const std::string_view part : split(text, ',')) {
    const auto equals = part.find('=');
    const std::string_view name = part.substr(0, equals);
    std::optional<double>* target = name == "memory" ? &thresholds.memory
                                    : name == "disk" ? &thresholds.disk
                                    : name == "cpu"  ? &thresholds.cpu
                                                     : nullptr;
    if (equals == std::string_view::npos || target == nullptr)
      return fail(fmt::format("{}: expected memory=N%, disk=N% or cpu=N%", quoted(part)));
    std::string_view share = part.substr(equals + 1);
    if (share.ends_with('%')) share.remove_suffix(1);
    const auto number = parse_double("share", share);
    if (!number || !(*number >= 0 && *number <= 1000))
      return fail(fmt::format("{}: expected a percentage such as 80%", quoted(part)));
    *target = *number / 100;
  }
  if (thresholds.empty()) return fail("expected memory=N%, disk=N% or cpu=N%");
  return thresholds;
}

std::string to_string(const Thresholds& thresholds) {
  std::string text;
  const auto add = [&](std::string_view what, std::optional<double> share) {
    if (share) text += fmt::format("{}{}={}%", text.empty() ? "" : ",", what, percent(*share));
  };
  add("memory", thresholds.memory);
  add("disk", thresholds.disk);
  add("cpu", thresholds.cpu);
  return text;
}

FoundPlan repair_plan(const Snapshot& snapshot, const Part& part, const HbalSettings& settings) {
  return described_repair(snapshot, part, settings,
                          repair_goals({snapshot.cluster, part, settings.balance}, snapshot.state));
}

FoundPlan described_repair(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                           BalanceResult steps) {
  const Cluster& cluster = snapshot.cluster;
  const RepairTask task{cluster, part, settings.balance};
  const std::int64_t before = count_violations(task, snapshot.state);
  FoundPlan found{std::move(steps), ""};
  found.heading = "Looking for the fewest moves that fix all broken rules...\n";
  if (before == 0) {
    const std::string text = "No rule is broken.";
    found.notes.push_back({"NOTHING_BROKEN", text});
    found.remark = text + "\nSolution length=0\n";
    found.is_settled = true;
  } else {
    const std::int64_t after = count_violations(task, found.result.state);
    found.remark = fmt::format("Violations: {} before, {} after.\n", before, after);
    if (after > 0) add_left(cluster, unrepaired(task, found.result.state), found);
  }
  return found;
}

FoundPlan relief_plan(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                      const Thresholds& thresholds) {
  const Cluster& cluster = snapshot.cluster;
  const auto goal = threshold_goal(cluster, thresholds);
  MendResult mended = mend(cluster, snapshot.state, part, settings.balance, *goal);
  FoundPlan found;
  found.heading = fmt::format("Looking for the fewest moves that bring every node down to {}...\n",
                              limits_text(thresholds));
  if (mended.before.count == 0) {
    const std::string text =
        fmt::format("No node is above {}; the maximum is {}.", limits_text(thresholds),
                    fullest_text(cluster, snapshot.state, part, thresholds));
    found.notes.push_back({"BELOW_THRESHOLD", text});
    found.remark = text + "\nSolution length=0\n";
    found.is_settled = true;
  } else {
    const std::string text = fmt::format(
        "Limit of {1}: {0} before, {2} after; the maximum is then {3}.",
        counted_as(mended.before.count, "violation", "violations"), limits_text(thresholds),
        mended.after.count, fullest_text(cluster, mended.plan.state, part, thresholds));
    found.notes.push_back({"ABOVE_THRESHOLD", text});
    found.remark = text + "\n";
    if (mended.after.count > 0)
      add_left(cluster, left_over(cluster, mended.plan.state, part, settings.balance, *goal),
               found);
  }
  found.result = std::move(mended.plan);
  return found;
}

std::string recovery_headline(const Snapshot& snapshot, const Part& part, const State& after) {
  const Cluster& cluster = snapshot.cluster;
  const auto faults_in = [&](const State& state) {
    std::pair<std::size_t, std::size_t> faults;
    for (const InstanceId id : part.instances) {
      if (is_down(cluster, id, state[id])) ++faults.first;
      if (has_secondary(cluster[id].disk_template) && is_on_crashed_node(cluster, state[id]))
        ++faults.second;
    }
    return faults;
  };
  const auto [down, bare] = faults_in(snapshot.state);
  const auto [still_down, still_bare] = faults_in(after);
  if (down + bare == 0) {
    return fmt::format(
        "No instance of node group {} is down or without a mirror because of a crashed node.",
        cluster[part.group].name);
  }
  return fmt::format("Start {} of {} that {} down, and restore {} of {}.", down - still_down,
                     ballast::counted(down, "instance"), of_count(down, "is", "are"),
                     bare - still_bare, ballast::counted(bare, "mirror"));
}

std::vector<plan::Blocked> unrecovered(const Cluster& cluster, const State& after, const Part& part,
                                       const BalanceOptions& options) {
  return filtered(
      part.instances, [&](InstanceId id) { return needs_recovery(cluster, id, after[id]); },
      [&](InstanceId id) { return why_unrecovered(cluster, after, part, options, id); });
}

void describe_recovery(const Snapshot& snapshot, const Part& part, const BalanceOptions& options,
                       FoundPlan& found) {
  const Cluster& cluster = snapshot.cluster;
  const State& after = found.result.state;
  found.remark += recovery_headline(snapshot, part, after) + "\n";
  for (const plan::Blocked& one : unrecovered(cluster, after, part, options))
    found.remark += fmt::format("  {} {}\n", one.subject.name, one.text);
  // Only the last start on a node can be short of memory.
  std::map<NodeId, InstanceId> last_starts;
  for (const BalanceStep& step : found.result.steps) {
    if (is_down(cluster, step.instance, step.before))
      last_starts[step.after.primary] = step.instance;
  }
  for (const auto& [node, id] : last_starts) {
    const Instance& one = cluster[id];
    const std::int64_t mib = one.memory_mib + unallocated_mem(cluster[node], after[node]);
    if (mib >= one.memory_mib) continue;
    found.notes.push_back(
        {"REDUCED_MEMORY",
         fmt::format("{} starts with {} of its {} MiB of memory, which its minmem allows.",
                     one.name, mib, one.memory_mib)});
  }
  std::map<std::string_view, std::vector<std::string>> exceeded;
  for (const NodeId id : part.nodes) {
    const Node& node = cluster[id];
    const NodeState& now = after[id];
    if (node.is_offline && !node.has_crashed && !(now.primaries.empty() && now.secondaries.empty()))
      found.remark += node.alias + " still reports its memory, so it counts as drained (see -E).\n";
    if (node.is_offline || found.result.steps.empty()) continue;
    const auto is_low = [](const Capacity& unit) { return unit.free_mib < unit.low_water_mib; };
    for (const auto& [limit, is_exceeded] :
         {std::pair("N+1", now.fails_n1),
          std::pair("the vCPU ratio", now.cpu_ratio > node.vcpu_ratio),
          std::pair("the spindle ratio", now.inst_spindles > node.high_spindles),
          std::pair("exclusion tags", conflicting_primaries(now) > 0),
          std::pair("--min-disk", cluster.has_storage ? std::ranges::any_of(now.capacities, is_low)
                                                      : now.free_disk < node.low_disk)}) {
      if (is_exceeded) exceeded[limit].push_back(node.alias);
    }
  }
  if (exceeded.empty()) return;
  const std::string limits = joined(exceeded, "; ", [](const auto& entry) {
    return fmt::format("{} on {}", entry.first, ballast::listed(entry.second));
  });
  found.notes.push_back({"LIMITS_EXCEEDED", "Soft limits exceeded afterwards: " + limits + "."});
  found.remark += found.notes.back().text + "\n";
}

BalanceResult mended_rules(const Snapshot& snapshot, const Part& part,
                           const HbalSettings& settings) {
  if (breaches_of(snapshot.cluster, snapshot.state, part).empty()) {
    BalanceResult nothing;
    nothing.state = snapshot.state;
    return nothing;
  }
  const auto goal = repair_goal(snapshot.cluster, part, RepairScope::RulesOnly);
  return mend(snapshot.cluster, snapshot.state, part, settings.balance, *goal).plan;
}

std::string breach_lines(std::string_view heading, const Cluster& cluster, const State& state,
                         const Part& part) {
  const std::vector<Breach> breaches = breaches_of(cluster, state, part);
  if (breaches.empty()) return "";
  std::string text(heading);
  for (const Breach& breach : breaches)
    text += fmt::format("  - {}\n", breach_text(cluster, state, breach));
  return text;
}

void add_breaches(const Cluster& cluster, const State& before, const State& after, const Part& part,
                  plan::Plan& plan) {
  std::vector<std::string> left;
  for (const Breach& breach : breaches_of(cluster, after, part)) {
    left.push_back(breach_text(cluster, after, breach));
    append_once(plan.warnings, {"RULE_BROKEN", plan::Severity::Warning, left.back(), {}, {}});
  }
  for (const Breach& breach : breaches_of(cluster, before, part)) {
    std::string text = breach_text(cluster, before, breach);
    if (!contains(left, text)) plan.notes.push_back({"RULE_MENDED", std::move(text)});
  }
}

}  // namespace ballast::ganeti::cli
