// SPDX-License-Identifier: BSD-2-Clause
// What a move costs in time, downtime and soft limits.
#include "ganeti/planning/move_costs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/failover/takeovers.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/goals.hpp"

namespace ballast::ganeti {
namespace {

/// Ganeti sets no limit for the other hypervisors, so a network of 1 Gbit/s is assumed.
constexpr double kUnlimitedMigrationMib = 100;

std::int64_t transfer_seconds(std::int64_t mib, double rate_mib) {
  assert(rate_mib > 0);
  return std::llround(std::ceil(std::clamp(static_cast<double>(mib) / rate_mib, 0.0, 1e12)));
}

double migration_mib(const Cluster& cluster) {
  if (!cluster.migration_mib_per_s) return kDefaultMigrationMib;
  const auto limit = static_cast<double>(*cluster.migration_mib_per_s);
  return limit > 0 ? limit : kUnlimitedMigrationMib;
}

/// DRBD copies the disks of an instance at the same time, each at the resync rate. The total of
/// the instance also counts metadata, which is not copied.
std::int64_t longest_copy_mib(const Instance& instance) {
  if (instance.disks.empty() || !has_secondary(instance.disk_template)) return instance.disk_mib;
  return std::ranges::max(instance.disks, {}, &Disk::size_mib).size_mib;
}

double median_of(const std::vector<double>& sorted) { return sorted[(sorted.size() - 1) / 2]; }

}  // namespace

double resync_mib(const Cluster& cluster, NodeId node) {
  const Group& group = cluster[cluster[node].group];
  const double limit = static_cast<double>(group.resync_kib_per_s.value_or(0)) / 1024;
  if (group.measured_mib_per_s.empty()) return limit > 0 ? limit : kDefaultResyncMib;
  // The limit may have been lowered since, or a disk may have grown.
  const double measured = median_of(group.measured_mib_per_s);
  return limit > 0 ? std::min(limit, measured) : measured;
}

MoveTime move_time(const Cluster& cluster, InstanceId id, Move move, const Placement& before,
                   std::optional<double> rate_mib) {
  const Instance& instance = cluster[id];
  const bool is_whole = is_copied_whole(instance, move.kind);
  const bool can_migrate = instance.uses_memory() && !instance.is_shut_down_by_move() &&
                           instance.migration != Migration::Restart && !is_whole;
  // The first change of the primary starts an instance that is down, and sends no memory.
  bool is_up = !is_down(cluster, id, before);
  MoveTime time;
  for (const Leg leg : row_of(move.kind).legs) {
    if (leg == Leg::None) break;
    time.other_seconds += std::llround(kStepSeconds);
    if (leg == Leg::Replace || is_whole) {
      time.copy_seconds += rate_mib ? transfer_seconds(instance.disk_mib, *rate_mib)
                                    : transfer_seconds(longest_copy_mib(instance),
                                                       resync_mib(cluster, before.primary));
    }
    if (leg == Leg::Replace) continue;
    if (std::exchange(is_up, true) && can_migrate) {
      time.migrated_mib += instance.memory_mib;
      time.other_seconds += transfer_seconds(instance.memory_mib, migration_mib(cluster));
    }
    if (time.seconds_to_new_primary == 0) time.seconds_to_new_primary = time.seconds();
  }
  return time;
}

std::vector<plan::Task> move_tasks(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                                   std::optional<double> rate_mib) {
  std::vector<plan::Task> tasks = step_tasks(cluster, steps, kDefaultRateMib, 0);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const BalanceStep& step = steps[i];
    const MoveTime time = move_time(cluster, step.instance, step.move, step.before, rate_mib);
    tasks[i].seconds = static_cast<double>(time.seconds());
    tasks[i].is_copy |= time.migrated_mib > 0;
  }
  return tasks;
}

std::vector<plan::Task> scheduled_tasks(const Cluster& cluster,
                                        const std::vector<BalanceStep>& steps,
                                        const Window& window) {
  std::vector<plan::Task> tasks = move_tasks(cluster, steps, window.rate_mib);
  if (window.by_dependencies) {
    plan::schedule(tasks, window.parallel);
    return tasks;
  }
  double now = 0;
  for (const auto& set : job_sets(cluster, steps)) {
    auto jobs =
        mapped(set, [&](std::size_t i) { return plan::Task{tasks[i].seconds, tasks[i].is_copy}; });
    const double seconds = plan::schedule(jobs, window.parallel);
    for (std::size_t k = 0; k < set.size(); ++k) tasks[set[k]].start = now + jobs[k].start;
    now += seconds;
  }
  return tasks;
}

std::string assumed_rates(const Cluster& cluster, const plan::Plan& plan, bool has_rate) {
  const auto has_step_with = [&](std::string_view fact) {
    return std::ranges::any_of(plan.steps, [&](const plan::Step& step) {
      const Value* value = step.system.find(fact);
      return value != nullptr && *value != Value(std::int64_t{0});
    });
  };
  const auto lacks_rate = [](const Group& group) {
    return !group.resync_kib_per_s && group.measured_mib_per_s.empty();
  };
  std::vector<std::string> rates;
  if (!has_rate && has_step_with("copy_seconds") && std::ranges::any_of(cluster.groups, lacks_rate))
    rates.push_back(fmt::format("disk copies at {} MiB/s (see --rate)", kDefaultResyncMib));
  if (has_step_with("migrated_bytes") && cluster.migration_mib_per_s.value_or(0) == 0)
    rates.push_back(fmt::format("live migrations at {} MiB/s", migration_mib(cluster)));
  return joined(rates, " and ");
}

std::string measured_rate(const Cluster& cluster, NodeId node) {
  const std::vector<double>& rates = cluster[cluster[node].group].measured_mib_per_s;
  if (rates.empty()) return "";
  const double rate = resync_mib(cluster, node);
  return fmt::format("disk copies at {} MiB/s, {} measured in {}", fixed(rate, 1),
                     rate < median_of(rates) ? "DRBD's limit, although more was" : "as",
                     counted(rates.size(), "finished copy job"));
}

bool is_recovery(const Cluster& cluster, const BalanceStep& step) {
  return is_down(cluster, step.instance, step.before) && step.after.primary != step.before.primary;
}

bool is_recovered(const Cluster& cluster, InstanceId id, const Placement& at) {
  return cluster[id].is_node_reported_down() && !cluster[at.primary].is_offline;
}

std::optional<plan::Warning> still_down_warning(const Cluster& cluster, const State& after,
                                                const Part& part, std::string_view advice) {
  const auto down = filtered(part.instances, [&](InstanceId id) {
    return is_down(cluster, id, after[id]) && !cluster[id].hidden_status;
  });
  if (down.empty()) return std::nullopt;
  const bool may_move =
      std::ranges::any_of(down, [&](InstanceId id) { return cluster[id].is_movable; });
  const std::string text =
      fmt::format("{} {} still down after this plan{}",
                  listed(mapped(down, [&](InstanceId id) { return cluster[id].name; }), 3),
                  of_count(down.size(), "is", "are"), may_move ? advice : "");
  return plan::Warning{"STAYS_DOWN", plan::Severity::Warning, text, {}, {}};
}

std::map<NodeId, std::int64_t> deepened_shortfalls(const Cluster& cluster, const State& state,
                                                   InstanceId id, Move move) {
  std::map<NodeId, std::int64_t> deepened;
  const auto look_after = [&](Move made) {
    const auto effect = evaluate_unchecked(cluster, state, id, made);
    if (!effect) return;
    for (const auto& [node, after] : changed_nodes(*effect)) {
      const std::int64_t mib = n1_shortfall(cluster[node], after);
      if (mib > lookup(deepened, node, n1_shortfall(cluster[node], state[node])))
        deepened[node] = mib;
    }
  };
  look_after(move);
  if (move.kind == MoveKind::ReplacePrimary) look_after({MoveKind::Failover, {}});
  return deepened;
}

std::int64_t added_shortfall(const Cluster& cluster, const State& state, InstanceId id, Move move) {
  return sum_of(deepened_shortfalls(cluster, state, id, move), [&](const auto& deepened) {
    return deepened.second - n1_shortfall(cluster[deepened.first], state[deepened.first]);
  });
}

namespace {

plan::Warning takeover_warning(const char* code, const Cluster& cluster,
                               const Takeovers::Stranded& stranded, std::string_view when) {
  const auto nodes = mapped(stranded, [&](const auto& entry) { return cluster[entry.first].name; });
  const Instance& example = cluster[stranded.begin()->second.front()];
  const std::string text = fmt::format(
      "if {}{} fails {}, the online nodes cannot take over all its instances, such as {}{}",
      nodes.size() > 1 ? "one of " : "", listed(nodes, 3), when, example.name,
      example.rules.empty() ? "" : ", which has a placement rule");
  return {code, plan::Severity::Warning, text, {}, {}};
}

}  // namespace

void check_goals(const Cluster& cluster, const State& start, const Part& part, plan::Plan& plan) {
  std::erase_if(plan.warnings, [](const auto& old) { return old.code.starts_with("NO_TAKEOVER"); });
  std::erase_if(plan.notes, [](const auto& old) { return old.code == "TAKEOVER_RESTORED"; });
  Takeovers takeovers(cluster, start, part.nodes);
  const Takeovers::Stranded before = takeovers.stranded();
  PlanState now(cluster, start, part.nodes, true, plan);
  std::optional<plan::Warning> gap;
  bool is_followed = before.empty();
  for (const plan::Step& step : plan.steps) {
    const auto made = now.resolver().resolve(step);
    if (!made || now.apply(step)) continue;
    // `takeovers` knows the nodes and the disks only as they are at the start.
    is_followed = is_followed && !made->tier && step.action != kPowerOn;
    if (!is_followed || made->instance.is_none() ||
        takeovers.follow(now.state(), made->instance, made->from))
      continue;
    const auto stranded = beyond_n_plus_one(takeovers.stranded(), now.state());
    is_followed = false;
    if (stranded.empty()) continue;
    gap = takeover_warning("NO_TAKEOVER_MEANWHILE", cluster, stranded, "during the plan");
    gap->steps = {step.n};
  }
  const Takeovers::Stranded after =
      plan.steps.empty() ? before : Takeovers(now.cluster(), now.state(), part.nodes).stranded();
  Takeovers::Stranded old;
  Takeovers::Stranded added;
  for (const auto& entry : beyond_n_plus_one(after, now.state()))
    (before.contains(entry.first) ? old : added).insert(entry);
  if (!added.empty()) gap = takeover_warning("NO_TAKEOVER", cluster, added, "after the plan");
  if (gap) plan.warnings.push_back(*gap);
  if (!old.empty())
    plan.warnings.push_back(
        takeover_warning("NO_TAKEOVER_NOW", cluster, old, "now or after the plan"));
  if (after.empty() && !beyond_n_plus_one(before, start).empty()) {
    plan.notes.push_back(
        {"TAKEOVER_RESTORED", "a node failure can now leave instances down; the plan fixes that"});
  }
  warn_of_unmet_goals(cluster, start, now.cluster(), now.state(), part, plan);
}

std::map<NodeId, std::size_t> first_recoveries(const Cluster& cluster,
                                               const std::vector<BalanceStep>& steps) {
  std::map<NodeId, std::size_t> last;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (copied_mib(cluster, steps[i].instance, steps[i].move) > 0) break;
    if (is_recovery(cluster, steps[i])) last[steps[i].before.primary] = i;
  }
  return last;
}

namespace {

/// Whether the node exceeds the limit now. The result is empty for limits that are not followed.
std::optional<bool> is_exceeded(const Cluster& cluster, const State& state,
                                const SoftViolation& violation) {
  const NodeId id = violation.refusal.node;
  if (id.is_none()) return std::nullopt;
  const NodeState& node = state[id];
  const limits::Limit* limit = limits::find_limit(violation.refusal.rule);
  switch (violation.refusal.rule) {
    case Rule::NPlusOne:
    case Rule::CpuRatio:
      return limit != nullptr && limits::is_broken(*limit, {cluster, id, node});
    case Rule::ExclusionTag:
      return state[violation.instance].primary == id &&
             std::ranges::any_of(node.primary_tags, [&](const auto& tag) {
               return tag.second > 1 &&
                      contains(cluster[violation.instance].exclusion_tags, tag.first);
             });
    default:
      return std::nullopt;
  }
}

}  // namespace

std::optional<SoftViolation> soft_violation(const Cluster& cluster, const State& state, int step,
                                            const ResolvedStep& resolved) {
  if (resolved.instance.is_none() || resolved.tier) return std::nullopt;
  const auto refusal = soft_refusal(cluster, state, resolved.instance, resolved.move);
  // A failover leaves the offline node as the secondary, which adds nothing to that node.
  if (!refusal || (!refusal->node.is_none() && cluster[refusal->node].is_offline))
    return std::nullopt;
  std::string reason = refusal_text(cluster, state, cluster[resolved.instance], *refusal);
  // To replace the primary, Ganeti first fails the instance over to its secondary.
  const bool passes_through = resolved.to.primary != resolved.from.primary &&
                              resolved.to.secondary == resolved.from.secondary;
  if (passes_through && !refusal->node.is_none() && refusal->node == resolved.from.secondary) {
    reason = fmt::format("it runs on {} while its disks are copied; {}",
                         cluster[refusal->node].alias, reason);
  }
  return SoftViolation{step, resolved.instance, *refusal, std::move(reason)};
}

void update_duration(const Cluster& cluster, const State& state, SoftViolation& violation) {
  using Duration = SoftViolation::Duration;
  if (violation.duration == Duration::Temporary) return;
  if (const auto exceeded = is_exceeded(cluster, state, violation))
    violation.duration = *exceeded ? Duration::Lasting : Duration::Temporary;
}

plan::Warning warning_of(const Cluster& cluster, const SoftViolation& violation) {
  using Duration = SoftViolation::Duration;
  const std::string& name = cluster[violation.instance].name;
  return {
      "AGAINST_POLICY",
      plan::Severity::Warning,
      fmt::format("moving {} {}breaks a soft limit{}: {}", name,
                  violation.duration == Duration::Temporary ? "temporarily " : "",
                  violation.duration == Duration::Lasting ? ", and no later step fixes that" : "",
                  violation.reason),
      {violation.step},
      {"instance", name, ""}};
}

void record(const SoftViolation& violation, plan::Step& step) {
  if (!step.system.is_map()) step.system = Value::map();
  step.system.set("soft_limit", std::string(name_of(violation.refusal.rule)));
  if (violation.duration == SoftViolation::Duration::Temporary)
    step.system.set("soft_limit_is_temporary", true);
}

}  // namespace ballast::ganeti
