// SPDX-License-Identifier: BSD-2-Clause
// The loop over the reconciles of one or several operators.
#include "fdb/simulation/simulate.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/faults.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "kube/object.hpp"

namespace ballast::fdb {
namespace {

/// What was to be seen after a wait: it is over now.
void end_waits(World& world) {
  if (world.captures.after_pass.empty()) return;
  world.captures.due.merge(world.captures.after_pass);
  world.captures.after_pass.clear();
  world.capture();
}

/// Whether the simulation has added a storage server to which no step has moved data.
bool has_empty_server(const World& world) {
  return std::ranges::any_of(world.groups, [](const Member& group) {
    return group.is_new && group.process_class == ProcessClass::Storage &&
           !group.processes.empty() && group.stored_bytes().value_or(0) == 0;
  });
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
  record_state(world).lasts = true;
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
  // Without any step, only the assumption that young pods will start has ended an outage.
  const Database& db = result.steps.empty() ? world.snapshot->database : world.db;
  if (dead_ends.empty() && !db.is_available && !world.ignores_health()) {
    world.block(Reconciler::UpdateStatus, "unavailable", {}, unavailable_text(db));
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
  if (has_empty_server(world)) finish_rebalancing(world);
  return result;
}

namespace {

struct Operator {
  Simulation simulation;
  Time next = 0;
  bool is_idle = false;
  std::vector<int> turns;
};

/// The given nodes are those of the first object. Another may be in another Kubernetes cluster.
bool runs_on_given_nodes(const Cluster& cluster) {
  const auto has_node = [](const ProcessGroup& group) {
    return group.pod && !group.pod->node.empty();
  };
  const auto is_known = [&](const ProcessGroup& group) {
    return !has_node(group) || cluster.node_labels.contains(group.pod->node);
  };
  return cluster.spec.fault_domain.key != "foundationdb.org/kubernetes-cluster" &&
         std::ranges::any_of(cluster.groups, has_node) &&
         std::ranges::all_of(cluster.groups, is_known);
}

class Meeting {
 public:
  Meeting(const std::vector<ObjectWish>& wishes, const PlanOptions& options) {
    shared_ = wishes.front().snapshot->database;
    std::set<std::string> known;
    for (const ObjectWish& wish : wishes) {
      for (const ProcessGroup& group : wish.snapshot->groups) known.insert(group.id);
    }
    for (const ForeignProcess& other : shared_.foreign) {
      if (!known.contains(other.group)) strangers_.push_back(other);
    }
    for (const ObjectWish& wish : wishes) {
      Operator own;
      own.simulation.world = make_world(*wish.snapshot, wish.desired, options);
      own.simulation.world.has_peers = true;
      if (&wish != &wishes.front() && !runs_on_given_nodes(*wish.snapshot))
        own.simulation.world.scheduling.leave_unchecked();
      own.next = wish.snapshot->now;
      own.is_idle =
          block_on_operator(own.simulation.world) || block_on_unknown_mode(own.simulation.world);
      cap_ += pass_cap(*wish.snapshot, options);
      operators_.push_back(std::move(own));
    }
    shared_.replicas_remaining = operators_.front().simulation.world.db.replicas_remaining;
    merge_deny_lists(wishes);
  }

  JointSimulation run() {
    while (Operator* next = earliest()) {
      if (turn_ >= cap_) {
        give_up(next->simulation.world, cap_);
        break;
      }
      ++turn_;
      take_turn(*next);
    }
    for (Operator& own : operators_) {
      Simulation& simulation = own.simulation;
      simulation.passes = simulation.world.passes;
      simulation.steps = std::move(simulation.world.steps);
      share(simulation.world);
      finish(simulation);
    }
    const bool has_grown = std::ranges::any_of(
        operators_, [](const Operator& own) { return has_empty_server(own.simulation.world); });
    JointSimulation result;
    for (Operator& own : operators_) {
      if (has_grown) finish_rebalancing(own.simulation.world);
      result.turns.push_back(std::move(own.turns));
      result.objects.push_back(std::move(own.simulation));
    }
    return result;
  }

 private:
  /// Any operator can lift a ban, but one that still denies the ID puts it back.
  void merge_deny_lists(const std::vector<ObjectWish>& wishes) {
    std::set<std::string>& denied = shared_.lock_denied;
    for (const Operator& own : operators_) {
      const std::set<std::string>& known = own.simulation.world.db.lock_denied;
      denied.insert(known.begin(), known.end());
    }
    const auto is_listed_in = [&](const auto list, const std::string& id) {
      return std::ranges::any_of(wishes, [&](const ObjectWish& wish) {
        return wish.desired.uses_locks && contains(wish.desired.*list, id);
      });
    };
    std::erase_if(denied, [&](const std::string& id) {
      return is_listed_in(&ClusterSpec::lock_allow_list, id) &&
             !is_listed_in(&ClusterSpec::lock_deny_list, id);
    });
  }

  Operator* earliest() {
    Operator* best = nullptr;
    for (Operator& own : operators_) {
      if (!own.is_idle && (best == nullptr || own.next < best->next)) best = &own;
    }
    return best;
  }

  /// The database as the object sees it: what is of others is foreign.
  void share(World& world) {
    world.db = shared_;
    world.db.foreign = strangers_;
    for (const Operator& other : operators_) {
      if (&other.simulation.world == &world) continue;
      for (const Member& group : other.simulation.world.groups) {
        for (const Process& process : group.processes)
          world.db.foreign.push_back({group.id, process, false});
      }
    }
    std::ranges::stable_sort(world.db.foreign, {}, &ForeignProcess::group);
  }

  void take_turn(Operator& own) {
    World& world = own.simulation.world;
    world.now = std::max(world.now, own.next);
    share(world);
    const bool was_upgrading = world.is_upgrading;
    run_pass(world);
    own.turns.push_back(turn_);
    const bool happened = settle(world);
    shared_ = world.db;
    share_nodes(own);
    if (was_upgrading && !world.is_upgrading) upgrade_others(own);
    if (world.pass.made_progress || happened) {
      own.next = world.now + world.pass.requeue();
      wake_others(own, world.now + 1);
    } else if (const auto opening = next_opening(world);
               !world.scheduling.blocks(world, opening) && opening) {
      own.next = *opening;
    } else {
      own.is_idle = true;
      release_lock(own);
    }
  }

  void share_nodes(Operator& own) {
    const auto pods = own.simulation.world.scheduling.take_added_pods();
    for (Operator& other : operators_) {
      World& world = other.simulation.world;
      if (&other != &own && !pods.empty()) world.scheduling.reserve(world, pods);
    }
  }

  void wake_others(const Operator& own, Time at) {
    for (Operator& other : operators_) {
      if (&other == &own || !other.is_idle) continue;
      other.is_idle = false;
      other.next = at;
    }
  }

  /// An operator gives the lock back once its object is reconciled.
  void release_lock(const Operator& own) {
    const World& world = own.simulation.world;
    if (shared_.lock_owner.empty() || shared_.lock_owner != world.spec.group_prefix) return;
    if (!world.pass.blocks.empty() || !remaining_differences(world).empty()) return;
    shared_.lock_owner.clear();
    wake_others(own, world.now + 1);
  }

  /// The restart of an incompatible upgrade hits the servers of all objects.
  void upgrade_others(const Operator& own) {
    for (Operator& other : operators_) {
      World& world = other.simulation.world;
      if (&other == &own || !world.is_upgrading) continue;
      share(world);
      world.now = std::max(world.now, own.simulation.world.now);
      world.pass = PassState{};
      world.pass.number = world.passes;
      for (Member& group : world.groups)
        world.edit(group).is_killed = group.pod && !group.processes.empty();
      settle(world);
      shared_ = world.db;
    }
    shared_.pending_upgrades.clear();
  }

  Database shared_;
  std::vector<ForeignProcess> strangers_;
  std::vector<Operator> operators_;
  int cap_ = 0;
  int turn_ = 0;
};

}  // namespace

JointSimulation simulate_together(const std::vector<ObjectWish>& wishes,
                                  const PlanOptions& options) {
  return Meeting(wishes, options).run();
}

// Groups that keep a condition at the end, and why nothing acts on it.

namespace {

/// Conditions that a reconciler ends, once it may.
bool is_mere_difference(Condition c) {
  return c == Condition::IncorrectPodSpec || c == Condition::IncorrectPodMetadata ||
         c == Condition::IncorrectConfigMap || c == Condition::IncorrectCommandLine ||
         c == Condition::IncorrectSidecarImage;
}

/// Whether the condition shows that the plan's own pod would be replaced again.
bool repeats_replacement(const World& world, const Member& group, Condition c) {
  return (c == Condition::NodeTaintDetected || c == Condition::NodeTaintReplacing) &&
         group.is_new_on_tainted_node() && world.spec.automation.replacements.enabled;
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
  if (repeats_replacement(world, group, c))
    return {"the new pods tolerate a taint for which the operator replaces them", std::nullopt};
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
      if (has_steps && !is_mere_difference(c) && !repeats_replacement(world, group, c)) continue;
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

// Waves of replacements: how much of the Kubernetes cluster each of them needs at its height.

namespace {

constexpr std::size_t kMostTold = 8;

bool begins_wave(const TraceStep& step) {
  return step.action == Action::MarkForRemoval && step.reason != "shrink";
}

std::string peak_text(const Footprint& peak) {
  std::vector<std::string> classes;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (peak.pods_of_class[i] > 0)
      classes.push_back(fmt::format("{} {}", peak.pods_of_class[i], name(class_at(i))));
  }
  return fmt::format("at most {} pods ({}), {}", peak.pods, fmt::join(classes, ", "),
                     room_text(peak));
}

}  // namespace

void raise(Footprint& peak, const Footprint& other) {
  for (const auto sum : kFootprintSums) peak.*sum = std::max(peak.*sum, other.*sum);
  for (std::size_t i = 0; i < kClassCount; ++i)
    peak.pods_of_class[i] = std::max(peak.pods_of_class[i], other.pods_of_class[i]);
}

std::string room_text(const Footprint& room) {
  std::vector<std::string> parts;
  const auto add = [&](const std::string& amount, const std::string& what, std::int64_t unknown) {
    if (unknown == 0 || unknown < room.pods) parts.push_back(amount + " " + what);
    if (unknown > 0) parts.push_back(what + " of " + counted(unknown, "pod") + " unknown");
  };
  add(plain(static_cast<double>(room.cpu_milli) / 1000), "CPU", room.cpu_unknown_pods);
  add(size_text(room.memory_bytes), "memory", room.memory_unknown_pods);
  parts.push_back(size_text(room.volume_bytes) + " volumes");
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::vector<Wave> waves_of(const Simulation& simulation) {
  std::vector<Wave> waves;
  const auto& steps = simulation.steps;
  int marked_in = 0;  // pass of the latest marks
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool is_next = begins_wave(steps[i]) && marked_in != 0 && steps[i].pass != marked_in;
    if (waves.empty() || is_next) waves.push_back({i, i, {}});
    if (begins_wave(steps[i])) marked_in = steps[i].pass;
    waves.back().last = i + 1;
    raise(waves.back().peak, steps[i].footprint);
  }
  return waves;
}

std::vector<CodedText> wave_notes(const Simulation& simulation, const std::vector<Wave>& waves,
                                  const std::function<int(std::size_t)>& number) {
  std::vector<CodedText> notes;
  if (!contains(simulation.steps, Action::CreatePod, &TraceStep::action)) return notes;
  for (std::size_t i = 0; i < std::min(waves.size(), kMostTold); ++i) {
    notes.push_back(
        {"wave-peak", fmt::format("wave {} (steps {} to {}): {}", i + 1, number(waves[i].first + 1),
                                  number(waves[i].last), peak_text(waves[i].peak))});
  }
  if (waves.size() <= kMostTold) return notes;
  Footprint rest;
  for (std::size_t i = kMostTold; i < waves.size(); ++i) raise(rest, waves[i].peak);
  notes.push_back({"wave-peak", fmt::format("waves {} to {}: {}", kMostTold + 1, waves.size(),
                                            peak_text(rest))});
  return notes;
}

}  // namespace ballast::fdb
