// SPDX-License-Identifier: BSD-2-Clause
// What hbal says about a recovery and about broken rules, and the levels of `--only-above`.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/engine/findings.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti::cli {
namespace {

std::string_view outage_advice(const Settings& settings) {
  if (!settings.request
           .aims_at<aim::Greedy, aim::LowerScore, aim::Recovery, aim::LeastEffort, aim::Headroom>())
    return "; --recover starts every instance that fits before any copy";
  return settings.request.options.evacuation
             ? "; with --recover and without -E, migrations may make room"
             : "";
}

/// None unless an instance that is down starts only after a copy.
std::optional<plan::Warning> late_start_warning(const Cluster& cluster,
                                                const std::vector<BalanceStep>& steps,
                                                const HbalSettings& settings,
                                                std::string_view advice) {
  const Window& window = settings.request.limits.window;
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
  return levels_text(thresholds, "{}={}%", ",");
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
  std::string text =
      down + bare == 0
          ? fmt::format("No instance{} is down or without a mirror because of a crashed node.",
                        part.group.is_none() ? "" : " of node group " + cluster[part.group].name)
          : fmt::format("Start {} of {} that {} down, and restore {} of {}.", down - still_down,
                        ballast::counted(down, "instance"), of_count(down, "is", "are"),
                        bare - still_bare, ballast::counted(bare, "mirror"));

  // Whoever names a node with -O expects its instances to be recovered.
  const auto is_drained = [&](NodeId id) {
    const bool is_used = !after[id].primaries.empty() || !after[id].secondaries.empty();
    return is_used && cluster[id].is_offline && !cluster[id].has_crashed;
  };
  const auto names = filtered(part.nodes, is_drained, [&](NodeId id) { return cluster[id].alias; });
  if (names.empty()) return text;
  return fmt::format(
      "{} A node that still reports its memory counts as drained: {}. To simulate a crash, use "
      "hcheck --what-if node={}.",
      text, ballast::listed(names), names.front());
}

std::vector<plan::Blocked> unrecovered(const Cluster& cluster, const State& after, const Part& part,
                                       const BalanceOptions& options) {
  return filtered(
      part.instances, [&](InstanceId id) { return needs_recovery(cluster, id, after[id]); },
      [&](InstanceId id) { return why_unrecovered(cluster, after, part, options, id); });
}

void describe_recovery(const Snapshot& snapshot, const Part& part, const BalanceOptions& options,
                       MovePlan& found, std::string& remark) {
  const Cluster& cluster = snapshot.cluster;
  const State& after = found.result.state;
  remark += recovery_headline(snapshot, part, after) + "\n";
  for (const plan::Blocked& one : unrecovered(cluster, after, part, options))
    remark += fmt::format("  {} {}\n", one.subject.name, one.text);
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
  remark += found.notes.back().text + "\n";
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
