// SPDX-License-Identifier: BSD-2-Clause
// Groups that keep a condition at the end, and why nothing acts on it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "ballast/core/contains.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/simulate/parts.hpp"
#include "ballast/fdb/search/simulate/simulate.hpp"
#include "ballast/kube/object.hpp"

namespace ballast::fdb {
namespace {

/// Conditions that a reconciler ends, once it may.
bool is_mere_difference(Condition c) {
  return c == Condition::IncorrectPodSpec || c == Condition::IncorrectPodMetadata ||
         c == Condition::IncorrectConfigMap || c == Condition::IncorrectCommandLine ||
         c == Condition::IncorrectSidecarImage;
}

bool is_frozen(const World& world, const Member& group) {
  return !world.db.maintenance_zone.empty() && group.fault_domain == world.db.maintenance_zone;
}

std::int64_t failure_seconds(const World& world, Condition c) {
  const Replacements& rules = world.spec.automation.replacements;
  return c == Condition::NodeTaintReplacing ? rules.taint_seconds : rules.failure_seconds;
}

/// Why automatic replacement does not act on the condition, apart from its age.
std::string replacement_obstacle(const World& world, const Member& group) {
  const Replacements& rules = world.spec.automation.replacements;
  if (!rules.enabled) return "replacements.enabled is false";
  if (rules.max_concurrent <= 0) return "replacements.maxConcurrentReplacements is 0";
  if (world.spec.buggify.empty_monitor_conf || contains(world.spec.buggify.crash_loop, "*") ||
      contains(world.spec.buggify.crash_loop, group.id))
    return "buggify prevents its replacement";
  if (!world.db.is_available) return "the database is not available";
  if (is_frozen(world, group)) return "its zone is under maintenance";
  const auto lack = lacks_fault_tolerance(world);
  if (group.addresses.empty() && !world.by_locality() && lack)
    return "it has no address to exclude, and " + *lack;
  return {};
}

struct Verdict {
  std::string obstacle;
  std::optional<Time> from;
  const char* gate = "left-unhealthy";  ///< the code of the block, if this ends the plan
};

Verdict judge(const World& world, const Member& group, Condition c) {
  if (triggers_replacement(c) || c == Condition::NodeTaintReplacing) {
    if (auto obstacle = replacement_obstacle(world, group); !obstacle.empty())
      return {std::move(obstacle), std::nullopt};
    const Time from = group.conditions.since(c) + failure_seconds(world, c);
    if (from >= world.now)
      return {"automatic replacement would start at " + kube::format_time(from), from};
    return {"automatic replacement does not apply to it", std::nullopt};
  }
  if (c == Condition::NodeTaintDetected) return {"its node is tainted", std::nullopt};
  if (!is_mere_difference(c)) return {};
  if (const auto& limit = world.spec.automation.max_concurrent_replacements;
      limit && *limit <= 0 && !replacement_reason(world, group).empty()) {
    return {"maxConcurrentReplacements is 0", std::nullopt, "replacement-budget"};
  }
  if (c == Condition::IncorrectCommandLine &&
      contains(world.spec.buggify.ignore_during_restart, group.id))
    return {"buggify.ignoreDuringRestart lists it", std::nullopt};
  for (const Condition held :
       {Condition::PodPending, Condition::SidecarUnreachable, Condition::MissingPod,
        Condition::MissingProcesses, Condition::PodFailing}) {
    if (group.conditions.has(held))
      return {fmt::format("the operator skips it while it has {}", name(held)), std::nullopt};
  }
  return {};
}

}  // namespace

TraceStep final_block(const World& world, const std::string& gate, std::string observed) {
  TraceStep step;
  step.pass = world.pass.number;
  step.action = Action::Blocked;
  step.gate = step.detail = gate;
  step.at = world.now;
  step.observed = std::move(observed);
  return step;
}

std::vector<LeftUnhealthy> left_unhealthy(const World& world) {
  std::vector<LeftUnhealthy> left;
  for (const Member& group : world.groups) {
    if (group.is_marked()) continue;
    for (const Condition c : group.conditions.list()) {
      Verdict verdict = judge(world, group, c);
      left.push_back({group.id, std::string(name(c)), group.conditions.since(c), verdict.from,
                      std::move(verdict.obstacle)});
    }
  }
  return left;
}

std::vector<TraceStep> unfinished_groups(const World& world, bool has_steps) {
  struct Reason {
    std::vector<std::string> groups;
    std::set<std::string> conditions;
    ClassSet classes = 0;
  };
  std::map<std::pair<std::string, std::string>, Reason> reasons;  // gate and obstacle
  for (const Member& group : world.groups) {
    if (group.is_marked()) continue;
    for (const Condition c : group.conditions.list()) {
      if (has_steps && !is_mere_difference(c)) continue;
      // Only a taint that the spec ignores on purpose can last without leading to a replacement.
      if (c == Condition::NodeTaintDetected && world.spec.automation.replacements.enabled &&
          world.snapshot->given.nodes && !group.conditions.has(Condition::NodeTaintReplacing))
        continue;
      const Verdict verdict = judge(world, group, c);
      Reason& reason = reasons[{verdict.gate, verdict.obstacle}];
      append_once(reason.groups, group.id);
      reason.conditions.insert(std::string(name(c)));
      reason.classes |= class_bit(group.process_class);
    }
  }
  std::vector<TraceStep> dead_ends;
  for (auto& [key, reason] : reasons) {
    TraceStep step = final_block(world, key.first, "");
    step.classes = reason.classes;
    step.observed =
        fmt::format("{} {} the condition {}{}{}", counted(reason.groups.size(), "process group"),
                    reason.groups.size() == 1 ? "keeps" : "keep",
                    fmt::join(reason.conditions, ", "), key.second.empty() ? "" : ": ", key.second);
    if (key.first == "replacement-budget")
      step.observed = fmt::format("{} {} misconfigured ({}), because {}",
                                  counted(reason.groups.size(), "process group"),
                                  reason.groups.size() == 1 ? "stays" : "stay",
                                  fmt::join(reason.conditions, ", "), key.second);
    step.targets = std::move(reason.groups);
    dead_ends.push_back(std::move(step));
  }
  return dead_ends;
}

}  // namespace ballast::fdb
