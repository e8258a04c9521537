// SPDX-License-Identifier: BSD-2-Clause
// Automatic replacement of groups that have failed for long.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "ballast/core/contains.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"

namespace ballast::fdb {
namespace {

/// Groups on tainted nodes are replaced while not too many fault domains have them.
bool are_taints_allowed(const World& world) {
  const Replacements& rules = world.spec.automation.replacements;
  if (rules.taints.empty()) return false;
  std::set<std::string> all;
  std::set<std::string> tainted;
  for (const Member& group : world.groups) {
    all.insert(group.fault_domain);
    if (group.conditions.has(Condition::NodeTaintReplacing)) tainted.insert(group.fault_domain);
  }
  const auto limit = static_cast<std::size_t>(rules.max_tainted_domains);
  const std::size_t bound = rules.max_tainted_is_percent ? limit * all.size() / 100 : limit;
  return tainted.size() <= std::max<std::size_t>(1, bound);
}

/// How long a group may keep the condition before it is replaced; nothing where it never is.
std::optional<std::int64_t> patience_for(const World& world, Condition condition,
                                         bool taints_allowed) {
  const Replacements& rules = world.spec.automation.replacements;
  if (condition == Condition::NodeTaintReplacing) {
    return taints_allowed ? std::optional(rules.taint_seconds) : std::nullopt;
  }
  return triggers_replacement(condition) ? std::optional(rules.failure_seconds) : std::nullopt;
}

/// The condition, in the order in which they are looked at, that has lasted too long.
std::optional<Condition> failure(const World& world, const Member& group, bool taints_allowed) {
  for (const Condition condition : group.conditions.list()) {
    const auto seconds = patience_for(world, condition, taints_allowed);
    if (seconds && group.conditions.since(condition) < world.now - *seconds) return condition;
  }
  return std::nullopt;
}

/// Groups that will be replaced at one time unless they recover: time alone makes the operator act.
struct Due {
  std::int64_t seconds = 0;
  std::vector<std::string> groups{};
  std::set<std::string_view> conditions{};
};

void add_due(std::map<Time, Due>& times, const World& world, const Member& group,
             bool taints_allowed) {
  // A pod that is on its way up ends what the group lacks.
  if (group.pod_created) return;
  for (const Condition condition : group.conditions.list()) {
    const auto seconds = patience_for(world, condition, taints_allowed);
    if (!seconds) continue;
    const Time over = group.conditions.since(condition) + *seconds + 1;
    Due& due = times.try_emplace(over, Due{*seconds}).first->second;
    if (due.groups.empty() || due.groups.back() != group.id) due.groups.push_back(group.id);
    due.conditions.insert(name(condition));
  }
}

class Budget {
 public:
  explicit Budget(World& world) : rules_(world.spec.automation.replacements) {
    left_ = rules_.max_concurrent;
    for (const std::size_t i : world.departing()) {
      const Member& group = world.groups[i];
      if (!group.is_being_removed()) continue;
      --left_;
      zones_.insert(group.fault_domain);
    }
  }
  bool take(const Member& group) {
    if (!rules_.by_fault_domain) return left_-- > 0;
    const auto limit = static_cast<std::size_t>(std::max(0, rules_.max_concurrent));
    if (zones_.size() > limit) return false;
    if (zones_.size() == limit && !zones_.contains(group.fault_domain)) return false;
    zones_.insert(group.fault_domain);
    return true;
  }

 private:
  const Replacements& rules_;
  int left_ = 0;
  std::set<std::string> zones_;
};

/// "PodFailing, MissingProcesses for longer than 7200 s; NodeTaintReplacing for ...".
std::string failure_text(const Replacements& rules, std::vector<Condition> conditions) {
  const bool has_taint = std::erase(conditions, Condition::NodeTaintReplacing) > 0;
  std::vector<std::string> parts;
  const auto add = [&](std::string_view names, std::int64_t seconds) {
    parts.push_back(fmt::format("{} for longer than {} s", names, seconds));
  };
  if (!conditions.empty())
    add(joined(conditions, ", ", [](Condition c) { return name(c); }), rules.failure_seconds);
  if (has_taint) add(name(Condition::NodeTaintReplacing), rules.taint_seconds);
  return joined(parts, "; ");
}

}  // namespace

void replace_failed(World& world) {
  const Replacements& rules = world.spec.automation.replacements;
  if (!rules.enabled || rules.max_concurrent <= 0 || world.spec.buggify.empty_monitor_conf) return;
  if (contains(world.spec.buggify.crash_loop, "*")) return;
  if (!world.db.is_available) {
    world.delay_pass(5);
    return;
  }
  const bool taints_allowed = are_taints_allowed(world);
  const bool is_tolerant = !world.pass.tolerance_lack;
  Budget budget(world);
  std::vector<std::string> marked;
  std::vector<Condition> reasons;
  bool has_more = false;
  std::map<Time, Due> times;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.is_marked() || contains(world.spec.buggify.crash_loop, group.id)) continue;
    if (is_maintained(world.db, group)) continue;
    // Each replacement would fail in the same way, so the plan ends before the first one.
    if (!group.rejection.empty() && group.was_touched) continue;
    const auto condition = failure(world, group, taints_allowed);
    const bool skips = group.addresses.empty() && !world.by_locality() && !world.is_seed();
    if (skips && !is_tolerant) continue;
    if (!condition) {
      Budget rest = budget;
      if (rest.take(group)) add_due(times, world, group, taints_allowed);
      continue;
    }
    if (!budget.take(group)) {
      has_more = true;
      continue;
    }
    world.mark(group);
    group.exclusion_skipped = group.exclusion_skipped || skips;
    marked.push_back(group.id);
    append_once(reasons, *condition);
  }
  if (has_more) world.delay_pass(300);
  if (marked.empty() && !times.empty()) {
    const auto& [until, due] = *times.begin();
    world.wait(Reconciler::ReplaceFailedProcessGroups, "failure-detection", due.seconds, due.groups,
               until,
               joined(due.conditions, ", ") + ": the operator replaces them unless they recover");
  }
  if (marked.empty()) return;
  world.release_gate(Reconciler::ReplaceFailedProcessGroups, "failure-detection");
  TraceStep& step = world.emit(Reconciler::ReplaceFailedProcessGroups, Action::MarkForRemoval,
                               std::move(marked), "failed");
  step.reason = "failed";
  step.because = failure_text(rules, reasons);
  step.ends_pass = true;
  world.end_pass(0);
}

}  // namespace ballast::fdb
