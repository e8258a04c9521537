// SPDX-License-Identifier: BSD-2-Clause
// Sums over the trace: totals and queues.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "ballast/core/units.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/kube/quantity.hpp"
#include "parts.hpp"

namespace ballast::fdb {

namespace {

/// Whatever order data takes: what the snapshot stores on groups that leave is copied once at
/// least.
std::int64_t stored_on_leaving(const Cluster& snapshot, const Simulation& simulation) {
  const auto leaving = targets_of(simulation.steps, [](const TraceStep& step) {
    return step.moves_data && step.action == Action::Exclude;
  });
  return sum_of(snapshot.groups, [&](const ProcessGroup& group) {
    return leaving.contains(group.id) ? group.stored_bytes().value_or(0) : 0;
  });
}

/// Bytes that all steps together move, and at least what the snapshot stores on groups that leave;
/// nothing where a step's bytes are not known.
std::optional<std::int64_t> total_bytes(const Cluster& snapshot, const Simulation& simulation,
                                        std::optional<std::int64_t> rebalance) {
  std::int64_t sum = rebalance.value_or(0);
  for (const TraceStep& step : simulation.steps) {
    if (!step.moves_data) continue;
    if (!step.bytes) return std::nullopt;
    sum += *step.bytes;
  }
  return std::max(sum, stored_on_leaving(snapshot, simulation));
}

/// Bytes that move onto storage groups added beyond the replaced ones. What the steps move anyway
/// may fill them.
std::optional<std::int64_t> rebalance_bytes(const Cluster& snapshot, const ClusterSpec& desired,
                                            const Simulation& simulation) {
  std::int64_t stored = 0;
  int groups = 0;
  int servers = 0;
  for (const ProcessGroup& group : snapshot.groups) {
    if (group.process_class != ProcessClass::Storage || group.is_marked()) continue;
    ++groups;
    servers += group.pod ? group.pod->servers : 1;
    stored += group.stored_bytes().value_or(0);
  }
  const int grown = wanted_pods(desired)[index(ProcessClass::Storage)] - groups;
  if (grown <= 0 || servers == 0 || stored == 0) return std::nullopt;
  const int extra = grown * desired.density(ProcessClass::Storage);
  std::int64_t moved = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::Exclude) moved += step.bytes.value_or(0);
  }
  const auto share =
      static_cast<std::int64_t>(static_cast<double>(stored) * extra / (servers + extra));
  return std::max<std::int64_t>(0, share - moved);
}

/// The sums of a moment; none where no pod's figure is known.
plan::Peak peak_of(const Footprint& moment, int step) {
  plan::Peak peak;
  peak.pods = moment.pods;
  if (moment.cpu_unknown_pods < moment.pods) peak.cpu_milli = moment.cpu_milli;
  if (moment.cpu_unknown_pods > 0) peak.cpu_unknown_pods = moment.cpu_unknown_pods;
  if (moment.memory_unknown_pods < moment.pods) peak.memory_bytes = moment.memory_bytes;
  if (moment.memory_unknown_pods > 0) peak.memory_unknown_pods = moment.memory_unknown_pods;
  peak.volume_bytes = moment.volume_bytes;
  peak.step = step;
  return peak;
}

}  // namespace

plan::Totals totals_of(const Cluster& snapshot, const ClusterSpec& desired,
                       const Simulation& simulation) {
  plan::Totals totals;
  plan::Peak peak;
  int peak_pass = 0;
  int n = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::Blocked) continue;
    ++n;
    // All steps of a pass share its footprint; the pods are what fills it.
    const bool is_higher = step.footprint.pods > peak.pods.value_or(0);
    const bool is_cause = step.footprint.pods == peak.pods.value_or(0) && step.pass == peak_pass &&
                          step.action == Action::CreatePod;
    if (is_higher) peak_pass = step.pass;
    if (is_higher || is_cause) peak = peak_of(step.footprint, n);
  }
  totals.steps = n;
  totals.phases = simulation.passes;
  totals.bytes = total_bytes(snapshot, simulation, rebalance_bytes(snapshot, desired, simulation));
  totals.seconds_at_least = simulation.world.now - snapshot.now;
  const auto count = [&](Action action) {
    return std::ssize(targets_of(simulation.steps, [action](const TraceStep& step) {
      // What a shrink marks is not replaced.
      return step.action == action && step.reason != "shrink";
    }));
  };
  totals.added = count(Action::AddProcessGroup);
  totals.removed = count(Action::DeleteResources);
  totals.replaced = count(Action::MarkForRemoval);
  totals.restarted = count(Action::KillProcesses);
  totals.recreated = count(Action::DeletePod);
  if (peak.pods) totals.peak = peak;
  return totals;
}

void add_byte_notes(const Cluster& snapshot, const ClusterSpec& desired,
                    const Simulation& simulation, plan::Plan& plan) {
  std::int64_t moved = 0;
  for (const TraceStep& step : simulation.steps)
    moved += step.moves_data ? step.bytes.value_or(0) : 0;
  const std::int64_t total = plan.totals.bytes.value_or(0);
  if (total == moved || simulation.steps.empty()) return;
  const std::int64_t rebalanced = rebalance_bytes(snapshot, desired, simulation).value_or(0);
  plan.notes.push_back(
      {"bytes-beside-steps",
       total == moved + rebalanced
           ? fmt::format("the total of {} includes {} that the database moves to the new process "
                         "groups in the background",
                         size_text(total), size_text(rebalanced))
           : fmt::format("the database moves {} to the new pods by itself as soon as they start "
                         "(rebalancing). The exclusions move the remaining {}",
                         size_text(total - moved), size_text(moved))});
}

void add_queues(const ClusterSpec& desired, const Simulation& simulation, plan::Plan& plan) {
  plan::Queue replacements{"replacements", desired.automation.max_concurrent_replacements, 0, {}};
  plan::Queue deletions{"deletions", std::nullopt, 0, {}};
  const auto enqueue = [](plan::Queue& queue, const TraceStep& step, bool is_running) {
    if (is_running) {
      queue.running += std::ssize(step.targets);
    } else {
      append_all(queue.waiting, step.targets);
    }
  };
  int first_mark = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::DeleteResources) enqueue(deletions, step, deletions.running == 0);
    if (step.reconciler != Reconciler::ReplaceMisconfiguredProcessGroups ||
        step.action != Action::MarkForRemoval)
      continue;
    if (first_mark == 0) first_mark = step.pass;
    enqueue(replacements, step, step.pass == first_mark);
  }
  if (!replacements.waiting.empty()) {
    plan.notes.push_back(
        {"replacement-queue",
         fmt::format("waiting for replacement: {} ({} of at most {} replacements are in progress)",
                     fmt::join(replacements.waiting, ", "), replacements.running,
                     replacements.limit.value_or(replacements.running))});
    plan.notes.push_back({"bytes-lower-bound",
                          "the amount of data is a lower bound: data may move to a process group "
                          "that a later wave replaces, and then move again"});
  }
  if (first_mark != 0 || replacements.limit) plan.queues.push_back(std::move(replacements));
  if (deletions.running > 0) plan.queues.push_back(std::move(deletions));
}

}  // namespace ballast::fdb
