// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/words.hpp"
#include "ballast/fdb/search/simulate/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "../world/starting.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/world/coordinators.hpp"
#include "operator_faults.hpp"

namespace ballast::fdb {
namespace {

/// What was to be seen after a wait: it is over now.
void end_waits(World& world) {
  if (world.captures.after_pass.empty()) return;
  world.captures.due.merge(world.captures.after_pass);
  world.captures.after_pass.clear();
  world.capture();
}

/// What is stuck at one gate for one reason is one dead end.
void merge_dead_ends(std::vector<TraceStep>& dead_ends) {
  std::vector<TraceStep> joined;
  for (TraceStep& step : dead_ends) {
    const auto same = std::ranges::find_if(joined, [&](const TraceStep& other) {
      return other.gate == step.gate && other.reconciler == step.reconciler &&
             other.observed == step.observed && !other.targets.empty() && !step.targets.empty();
    });
    if (same == joined.end()) {
      joined.push_back(std::move(step));
      continue;
    }
    std::vector<std::string> both;
    std::ranges::set_union(same->targets, step.targets, std::back_inserter(both));
    same->targets = std::move(both);
    same->classes |= step.classes;
  }
  dead_ends = std::move(joined);
}

}  // namespace

std::optional<Time> next_opening(const World& world) {
  std::optional<Time> next;
  for (const TraceStep& wait : world.pass.waits) {
    if (!wait.until) continue;
    const Time at = std::max(*wait.until, world.now + 1);
    next = next ? std::min(*next, at) : at;
  }
  return next;
}

void finish(Simulation& result) {
  World& world = result.world;
  result.left = left_unhealthy(world);
  result.differences = remaining_differences(world);
  block_on_rejections(world);
  std::vector<TraceStep> dead_ends = world.pass.blocks;
  for (const TraceStep& wait : world.pass.waits) {
    if (wait.until || wait.targets.empty()) continue;
    TraceStep step = wait;
    step.action = Action::Blocked;
    step.detail = step.gate;
    dead_ends.push_back(std::move(step));
  }
  if (dead_ends.empty() && !world.db.is_available && !world.ignores_health()) {
    world.block(Reconciler::UpdateStatus, "unavailable", {}, unavailable_text(world.db));
    dead_ends = world.pass.blocks;
  }
  // What hangs in deletion is gone for the operator.
  const bool has_marked = std::ranges::any_of(world.groups, [](const Member& g) {
    return g.is_marked() && !(g.pod && g.pod->is_held && g.pod->terminating_since);
  });
  if (dead_ends.empty() && (has_marked || !result.differences.empty())) {
    dead_ends.push_back(final_block(world, "no-progress", joined(result.differences, "; ")));
  }
  if (dead_ends.empty()) dead_ends = unfinished_groups(world, !result.steps.empty());
  if (dead_ends.empty()) return;
  merge_dead_ends(dead_ends);
  result.ending = Ending::Blocked;
  for (TraceStep& step : dead_ends) {
    const bool known = std::ranges::any_of(result.steps, [&](const TraceStep& s) {
      return is_block(s, step.gate) && s.targets == step.targets;
    });
    if (!known) result.steps.push_back(std::move(step));
  }
}

int pass_cap(const Cluster& snapshot, const PlanOptions& options) {
  return options.max_passes.value_or(200 + 10 * static_cast<int>(snapshot.groups.size()));
}

void give_up(World& world, int cap) {
  world.pass.blocks.clear();
  world.pass.waits.clear();
  world.block(Reconciler::UpdateStatus, "no-convergence", {},
              fmt::format("the operator has not finished after {} reconciles", cap));
}

bool block_on_unknown_mode(World& world) {
  const auto& live = world.db.configuration;
  if (!live || is_known_redundancy_mode(live->redundancy_mode)) return false;
  world.block(
      Reconciler::UpdateStatus, "redundancy-mode", {},
      fmt::format("the database runs in redundancy mode {}, which the operator cannot record in "
                  "its status. It reconciles nothing until you configure another mode",
                  live->redundancy_mode));
  return true;
}

Cluster end_of(const Cluster& snapshot, const World& world) {
  Cluster end = snapshot;
  end.spec = world.spec;
  end.status = world.status;
  end.groups.assign(world.groups.begin(), world.groups.end());
  end.database = world.db;
  end.has_headless_service = world.has_headless_service;
  if (end.config_map) end.config_map = world.config_map;
  end.now = world.now;
  return end;
}

std::vector<std::string> remaining_differences(const World& world) {
  std::vector<std::string> differences;
  const PerClass<int> unmarked = unmarked_counts(world.groups);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (unmarked[i] == world.wanted[i]) continue;
    differences.push_back(
        fmt::format("class {} has {}, but the spec asks for {}", name(class_at(i)),
                    counted(std::int64_t{unmarked[i]}, "process group"), world.wanted[i]));
  }
  if (!world.status.is_configured) differences.emplace_back("the database is not configured");
  if (configuration_differs(world))
    differences.emplace_back("the database configuration differs from the spec");
  if (world.status.is_configured && world.db.coordinators_given &&
      !world.status.connection_string.empty()) {
    const CoordinatorCheck check = check_coordinators(world);
    if (!check.are_valid) differences.push_back(check.problem);
  }
  if (world.is_upgrading) differences.emplace_back("the processes run a different version");
  if (!world.spec.uses_locks && !world.spec.lock_deny_list.empty())
    differences.emplace_back("the lock deny list is not written while locks are disabled");
  return differences;
}

Simulation simulate(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options,
                    std::set<int> captures) {
  Simulation result;
  result.world = make_world(snapshot, desired, options);
  result.world.captures.wanted = std::move(captures);
  World& world = result.world;
  if (desired.skip) {
    result.ending = Ending::Skipped;
    return result;
  }
  const int cap = pass_cap(snapshot, options);
  const bool is_idle = block_on_operator(world) || block_on_unknown_mode(world);
  while (!is_idle) {
    if (world.passes >= cap) {
      give_up(world, cap);
      break;
    }
    run_pass(world);
    const bool happened = settle(world);
    const Time requeued = world.now + world.pass.requeue();
    const auto next = world.pass.made_progress || happened ? requeued : next_opening(world);
    if (world.scheduling.blocks(world, next) || !next) break;
    // Nobody looks sooner than the operator asked for.
    world.now = std::max(*next, requeued);
    end_waits(world);
  }
  end_waits(world);
  result.passes = world.passes;
  result.steps = std::move(world.steps);
  finish(result);
  return result;
}

}  // namespace ballast::fdb
