// SPDX-License-Identifier: BSD-2-Clause
// What a drain leaves on a node.
#include "ganeti/explain/drain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/allocate/local_disks.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/explain/explain.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/drain.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/repair.hpp"
#include "ganeti/planning/short_outage.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::int64_t kMibPerGib = 1024;

// These two leave the node as a snapshot with the addition would load it. The score depends on the
// derived values, so with stale ones the simulated drain would differ from the real one.
void add_memory(Node& node, NodeState& state, StorageKeyId /*unit*/, std::int64_t mib) {
  node.total_mem += static_cast<double>(mib);
  node.free_mem += mib;
  state.forth_free_mem += mib;
  state.mem_fraction = static_cast<double>(unallocated_mem(node, state)) / node.total_mem;
  state.forth_mem_fraction = static_cast<double>(state.forth_free_mem) / node.total_mem;
  state.reserved_fraction = static_cast<double>(state.reserved_mem) / node.total_mem;
  state.fails_n1 = state.fails_n1 && unallocated_mem(node, state) <= state.reserved_mem;
}

void add_disk(Node& node, NodeState& state, StorageKeyId unit, std::int64_t mib) {
  node.total_disk += static_cast<double>(mib);
  state.free_disk += mib;
  state.forth_free_disk += mib;
  state.disk_fraction = disk_fraction(node, state.free_disk, state.free_spindles);
  state.forth_disk_fraction = disk_fraction(node, state.forth_free_disk, state.forth_free_spindles);
  if (const StorageUnit* grown = find_by(node.units, unit, &StorageUnit::key)) {
    Capacity& capacity = state.capacity(grown->capacity);
    capacity.total_mib += mib;
    capacity.free_mib += mib;
    capacity.forth_free_mib += mib;
  }
}

struct Resource {
  Rule rule;
  std::string_view name;  ///< empty for a storage unit
  void (*add)(Node&, NodeState&, StorageKeyId, std::int64_t);
};

constexpr auto kResources = std::to_array<Resource>({
    {Rule::UnitFull, "", add_disk},
    {Rule::ForthcomingUnitFull, "", add_disk},
    {Rule::DiskFree, "disk space", add_disk},
    {Rule::ForthcomingDisk, "disk space", add_disk},
    {Rule::MemoryUnallocated, "memory", add_memory},
    {Rule::ForthcomingMemory, "memory", add_memory},
    {Rule::SecondaryMemory, "memory", add_memory},
    {Rule::NPlusOne, "memory", add_memory},
});

const Resource* resource_of(const Refusal& refusal) {
  return find_by(kResources, refusal.rule, &Resource::rule);
}

bool uses(const Placement& placement, NodeId node) {
  return placement.primary == node || placement.secondary == node;
}

/// Balancing skips an allowed move after which a node fails N+1, because the score rises.
std::vector<Refusal> n_plus_one_shortages(const Cluster& cluster, const State& state, InstanceId id,
                                          Move move) {
  std::vector<Refusal> shortages;
  const auto effect = evaluate_unchecked(cluster, state, id, move);
  if (!effect) return shortages;
  for (const MoveEffect::Changed& changed : changed_nodes(*effect)) {
    const Node& node = cluster[changed.node];
    const std::int64_t free = unallocated_mem(node, changed.state);
    if (node.is_offline || free > changed.state.reserved_mem) continue;
    shortages.push_back(
        refusal(FailReason::Mem, Rule::NPlusOne, changed.node, changed.state.reserved_mem, free));
  }
  return shortages;
}

/// The shortages of the move that leaves the node and lacks the least. Empty if capacity would
/// not allow any such move.
std::vector<Refusal> nearest_shortages(const Cluster& cluster, const State& state, const Part& part,
                                       const BalanceOptions& options, InstanceId id, NodeId node) {
  constexpr std::size_t kMostTries = 16;
  std::vector<ExplainedMove> moves = explained_moves(cluster, state, part, options, id);
  std::erase_if(moves, [&](const ExplainedMove& move) { return uses(move.after, node); });
  for (const ExplainedMove& move : moves) {
    if (move.refusal) continue;
    auto shortages = n_plus_one_shortages(cluster, state, id, move.move);
    if (!shortages.empty()) return shortages;
  }
  std::erase_if(moves, [](const ExplainedMove& move) {
    return !move.refusal || resource_of(*move.refusal) == nullptr;
  });
  std::ranges::stable_sort(moves, {},
                           [](const ExplainedMove& move) { return lack_of(*move.refusal); });
  moves.resize(std::min(moves.size(), kMostTries));
  BlockerSearch search(cluster, state);
  for (const ExplainedMove& move : moves) {
    Blockers blockers = search.of(id, move.move, options.ignore_soft_errors);
    const auto is_shortage = [](const Refusal& why) { return resource_of(why) != nullptr; };
    if (blockers.is_all && std::ranges::all_of(blockers.refusals, is_shortage))
      return std::move(blockers.refusals);
  }
  return {};
}

/// The MiB to add, by node and name of the resource.
using Additions = std::map<std::pair<NodeId, std::string>, std::int64_t>;

/// What lets every instance that balancing considers leave the node. Empty if nothing is missing,
/// or if capacity is not the only obstacle. `end` is the state after the drain without additions.
Additions additions_for(Cluster cluster, State start, State end, const Part& part,
                        const BalanceOptions& options, NodeId node) {
  constexpr int kMostRounds = 100;
  Additions additions;
  // More capacity can change every step, so each round plans the whole drain again.
  for (int round = 0; round < kMostRounds; ++round) {
    if (round > 0) end = balance(cluster, start, part, options).state;
    const auto left = std::ranges::find_if(part.instances, [&](InstanceId id) {
      return uses(end[id], node) && is_considered(cluster, end, options, id);
    });
    if (left == part.instances.end()) return additions;
    const auto shortages = nearest_shortages(cluster, end, part, options, *left, node);
    if (shortages.empty()) break;
    for (const Refusal& shortage : shortages) {
      const Resource& resource = *resource_of(shortage);
      const std::string name =
          resource.name.empty() ? to_string(cluster[shortage.unit]) : std::string(resource.name);
      // This rounds up beyond the shortage, because Ganeti rejects an exact fit.
      const std::int64_t mib =
          (floored((shortage.wanted - shortage.available) / kMibPerGib) + 1) * kMibPerGib;
      additions[{shortage.node, name}] += mib;
      resource.add(cluster.nodes[shortage.node.index()], start[shortage.node], shortage.unit, mib);
    }
  }
  return {};
}

/// The state after hbal -E.
State drained(const Cluster& cluster, const State& start, const Part& part,
              const BalanceOptions& options) {
  const BalanceResult greedy = balance(cluster, start, part, options);
  if (!cluster.has_storage) return greedy.state;
  return better_drain({cluster, start, part, options}, greedy).value_or(greedy).state;
}

/// Whether --repair moves everything off the node that the drain leaves there and may move.
std::string repair_advice(const Cluster& cluster, const State& start, const State& end,
                          const Part& part, BalanceOptions options, NodeId node) {
  const auto is_done = [&](const State& state) {
    return std::ranges::none_of(part.instances, [&](InstanceId id) {
      return uses(state[id], node) && is_considered(cluster, state, options, id);
    });
  };
  if (is_done(end)) return "";

  for (const auto& [is_evacuation, advice] :
       {std::pair(true, "add --repair to -E"),
        std::pair(false, "use --repair instead of -E, which also moves other instances")}) {
    options.evacuation = is_evacuation;
    if (is_done(repair_goals({cluster, part, options}, start).state))
      return fmt::format("Fix: {}. That needs no further hardware.\n", advice);
  }
  return "--repair does not empty the node either.\n";
}

std::string fix_text(const Cluster& cluster, const State& state, const State& end, const Part& part,
                     const BalanceOptions& options, NodeId node) {
  std::string text = repair_advice(cluster, state, end, part, options, node);
  const Additions additions = additions_for(cluster, state, end, part, options, node);
  if (additions.empty()) return text;
  const bool has_unmovable = std::ranges::any_of(part.instances, [&](InstanceId id) {
    return uses(state[id], node) && !is_considered(cluster, state, options, id);
  });
  text += fmt::format("Fix: with {}, the drain of {} {}:\n",
                      additions.size() == 1 ? "this addition" : "all of these additions",
                      cluster[node].alias,
                      has_unmovable ? "leaves only what balancing cannot move" : "is complete");
  for (const auto& [key, mib] : additions) {
    text += fmt::format("  - add {} MiB ({} GiB) of {} to {}\n", mib, mib / kMibPerGib, key.second,
                        cluster[key.first].alias);
  }
  return text + "  Smaller additions may also be enough.\n";
}

}  // namespace

std::string drain_fix_text(const Cluster& cluster, const State& state, const Part& part,
                           BalanceOptions options, NodeId node) {
  options.evacuation = true;
  const State end = drained(cluster, state, part, options);
  return fix_text(cluster, state, end, part, options, node);
}

bool is_lack_of_capacity(const plan::Blocked& blocked) {
  return std::ranges::any_of(
      kResources, [&](const Resource& resource) { return name_of(resource.rule) == blocked.gate; });
}

std::string drain_explanation_text(const Cluster& cluster, const State& state, const Part& part,
                                   BalanceOptions options, NodeId node) {
  assert(cluster[node].is_offline);
  options.evacuation = true;
  const State end = drained(cluster, state, part, options);
  const auto on_node = [&](const State& at) {
    return filtered(part.instances, [&](InstanceId id) {
      return uses(at[id], node) && blocks_drain(cluster, at, id, options);
    });
  };
  const std::string all =
      counted(on_node(state).size(), is_short_outage(options) ? "primary instance" : "instance");
  const std::vector<InstanceId> left = on_node(end);
  if (left.empty())
    return fmt::format("A drain (-E) empties {}: {} can leave it.\n", cluster[node].name, all);
  std::string text =
      fmt::format("A drain (-E) leaves {} of {} on {}.\n", left.size(), all, cluster[node].name);
  for (const InstanceId id : left) {
    const plan::Blocked why = staying_instance(cluster, end, part, options, id);
    text += fmt::format("  {}{}{}\n", cluster[id].name,
                        cluster[end[id].primary].is_offline ? " " : ": ", why.text);
    for (const plan::Remedy& remedy : why.remedies) {
      text += fmt::format("    Fix: {}\n", remedy.text);
      for (const std::string& command : remedy.commands) text += fmt::format("      {}\n", command);
    }
  }
  return text + fix_text(cluster, state, end, part, options, node) +
         "Use -v to see what each instance would need on its own.\n";
}

namespace {

bool is_emptied(const Cluster& cluster, NodeId node) {
  return !node.is_none() && cluster[node].is_offline;
}

int emptied_nodes(const Cluster& cluster, const Placement& placement) {
  return (is_emptied(cluster, placement.primary) ? 1 : 0) +
         (is_emptied(cluster, placement.secondary) ? 1 : 0);
}

struct Choice {
  const ExplainedMove* allowed = nullptr;
  const ExplainedMove* nearest = nullptr;  ///< of the refused ones
  std::size_t refused = 0;
};

/// Only moves that leave an emptied node count. An instance on two such nodes needs two of them.
Choice choose(const Cluster& cluster, const Placement& now,
              const std::vector<ExplainedMove>& moves) {
  Choice choice;
  for (const ExplainedMove& move : moves) {
    if (emptied_nodes(cluster, move.after) >= emptied_nodes(cluster, now)) continue;
    if (!move.refusal) {
      if (choice.allowed == nullptr || move.score < choice.allowed->score) choice.allowed = &move;
      continue;
    }
    ++choice.refused;
    if (choice.nearest == nullptr || lack_of(*move.refusal) < lack_of(*choice.nearest->refusal))
      choice.nearest = &move;
  }
  return choice;
}

class Teller {
 public:
  Teller(const Cluster& cluster, const State& state, const Part& part,
         const BalanceOptions& options)
      : cluster_(cluster), state_(state), part_(part), options_(options) {}

  [[nodiscard]] plan::Blocked of(InstanceId id) const {
    const Instance& instance = cluster_[id];
    const Placement& now = state_[id];
    if (is_on_crashed_node(cluster_, now))
      return why_unrecovered(cluster_, state_, part_, options_, id);
    plan::Blocked blocked;
    blocked.code = "STAYS";
    blocked.subject = {"instance", instance.name, ""};
    const bool is_primary = is_emptied(cluster_, now.primary);
    const std::string& node = cluster_[is_primary ? now.primary : now.secondary].name;
    blocked.text = fmt::format("{} {}: ", is_primary ? "stays on" : "its secondary stays on", node);
    add_rule(id, blocked);
    return blocked;
  }

 private:
  void add_rule(InstanceId id, plan::Blocked& blocked) const {
    const Instance& instance = cluster_[id];
    if (mirroring_of(instance.disk_template) == Mirroring::None) {
      set_without_copy(blocked, instance.disk_template);
      blocked.text += fmt::format(
          "its disks are only on that node (disk template {}), so balancing cannot move it",
          text_of(instance.disk_template));
      add_local_disk_remedy(id, blocked);
    } else if (has_secondary(instance.disk_template) && state_[id].secondary.is_none()) {
      blocked.gate = "no_secondary";
      blocked.text += "it has no secondary node";
    } else if (!is_considered(cluster_, state_, options_, id)) {
      blocked.gate = "not_movable";
      blocked.text += join(standing_obstacles(cluster_, state_[id], instance), ", and ");
      if (!is_movable_by_default(instance.disk_template)) {
        blocked.remedies.push_back({"move it by hand",
                                    {},
                                    {fmt::format("gnt-instance {} -n NODE {}",
                                                 instance.is_running() ? "migrate" : "failover",
                                                 shell_operand(instance.name))}});
      }
    } else {
      add_refusal(id, blocked);
    }
  }

  void add_local_disk_remedy(InstanceId id, plan::Blocked& blocked) const {
    const Instance& instance = cluster_[id];
    if (!local_moves_) local_moves_ = non_redundant_moves(cluster_, state_, part_);
    const auto command = [&](const std::string& node) {
      return std::vector{
          fmt::format("gnt-instance move -n {} {}", node, shell_operand(instance.name))};
    };
    if (const InstanceMove* planned = find_by(*local_moves_, id, &InstanceMove::instance)) {
      std::string text =
          options_.non_redundant_moves
              ? "another option or its auto_balance leaves the move out. Run this after the steps"
              : "add --move-non-redundant, or run this after the steps";
      text += "; it is down while its disks are copied";
      if (const MaybeRefusal soft = soft_refusal(cluster_, state_, id, planned->move))
        text += ". That breaks a soft limit: " + refusal_text(cluster_, state_, instance, *soft);
      blocked.remedies.push_back(
          {text, {}, command(shell_word(cluster_[planned->move.target].name))});
    } else if (contains(non_redundant_to_drain(cluster_, state_, part_), id)) {
      blocked.text += "; no node can take it after the steps" + nearest_obstacle(id);
      if (!options_.non_redundant_moves && !cluster_.has_storage)
        blocked.remedies.push_back(
            {"try --move-non-redundant, which keeps its space free", {}, {}});
    } else if (is_down(cluster_[state_[id].primary]) || instance.is_node_reported_down()) {
      blocked.remedies.push_back({"bring the node back, or restore a backup", {}, {}});
    } else {
      blocked.remedies.push_back(
          {"find a node with enough space and move it by hand, which stops it while its disks are "
           "copied",
           {},
           command("NODE")});
    }
  }

  [[nodiscard]] std::string nearest_obstacle(InstanceId id) const {
    MaybeRefusal nearest;
    for (const NodeId node : target_nodes(cluster_, part_)) {
      const auto effect = evaluate(cluster_, state_, id, {MoveKind::FailoverToAny, node}, true);
      if (effect) return ", because the other instances that must leave need the same room";
      if (!nearest || lack_of(effect.error()) < lack_of(*nearest)) nearest = effect.error();
    }
    return nearest ? ": " + refusal_text(cluster_, state_, cluster_[id], *nearest) : "";
  }

  [[nodiscard]] std::string failing_after(InstanceId id, const ExplainedMove& move) const {
    std::vector<std::string> names;
    if (const auto effect = evaluate_unchecked(cluster_, state_, id, move.move)) {
      for (const MoveEffect::Changed& changed : changed_nodes(*effect)) {
        if (changed.state.fails_n1 && !cluster_[changed.node].is_offline)
          names.push_back(cluster_[changed.node].name);
      }
    }
    return listed(names);
  }

  void add_unused_move(InstanceId id, const ExplainedMove& move, plan::Blocked& blocked) const {
    blocked.gate = "plan_length";
    const std::string target = place_aliases(cluster_, move.after);
    const double now = ScoreSheet(cluster_, state_, part_.nodes).total();
    if (move.score < now) {
      blocked.text += fmt::format("it can move to {}, but {} ends the plan first", target,
                                  options_.max_length >= 0
                                      ? fmt::format("a limit such as -l {}", options_.max_length)
                                      : "a limit such as --max-time, --max-data or -e");
      return;
    }
    const std::string failing = failing_after(id, move);
    blocked.text +=
        fmt::format("it can move to {}, but ", target) +
        (failing.empty() ? fmt::format("that would raise the score from {} to {}", fixed(now, 2),
                                       fixed(move.score.value_or(now), 2))
                         : "N+1 would then fail on " + failing);
    std::vector<std::string> commands = commands_of(cluster_, id, move.move, move.after);
    for (std::string& command : commands) command.insert(0, "gnt-instance ");
    blocked.remedies.push_back(
        {"if you accept that, run this after the steps, and plan again", {}, std::move(commands)});
  }

  void add_refusal(InstanceId id, plan::Blocked& blocked) const {
    const auto moves = explained_moves(cluster_, state_, part_, options_, id);
    const Choice choice = choose(cluster_, state_[id], moves);
    if (choice.allowed != nullptr) {
      add_unused_move(id, *choice.allowed, blocked);
    } else if (choice.nearest != nullptr) {
      set_rule(blocked, cluster_, *choice.nearest->refusal);
      blocked.text += choice.nearest->why;
      if (choice.refused == 2) blocked.text += "; the other move is also forbidden";
      if (choice.refused > 2)
        blocked.text += fmt::format("; the other {} moves are also forbidden", choice.refused - 1);
    } else {
      blocked.gate = "no_target";
      blocked.text += "there is no other node that it can move to with these options";
    }
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  mutable std::optional<MoveSequence> local_moves_;  ///< for all plain and file instances together
};

}  // namespace

plan::Blocked staying_instance(const Cluster& cluster, const State& state, const Part& part,
                               const BalanceOptions& options, InstanceId id) {
  return Teller(cluster, state, part, options).of(id);
}

std::vector<plan::Blocked> staying_instances(const Cluster& cluster, const State& state,
                                             const Part& part, const BalanceOptions& options) {
  const Teller teller(cluster, state, part, options);
  std::vector<plan::Blocked> all;
  for (const InstanceId id : part.instances) {
    if (blocks_drain(cluster, state, id, options)) all.push_back(teller.of(id));
  }
  // The fix is the same for all of these instances, so only the first one gets it.
  plan::Blocked* first = find_by(all, "no_target", &plan::Blocked::gate);
  if (first != nullptr && !options.disk_moves) {
    first->remedies.push_back(
        {options.evacuation
             ? "omit --no-disk-moves"
             : "omit --no-disk-moves. For a short outage, in which the secondaries stay, add -E",
         {},
         {}});
  }
  return all;
}

std::string staying_headline(const Cluster& cluster, const State& before, const State& after,
                             const Part& part, const BalanceOptions& options) {
  std::set<std::string> nodes;
  std::size_t at_first = 0;
  std::size_t left = 0;
  std::size_t primaries = 0;
  for (const InstanceId id : part.instances) {
    if (blocks_drain(cluster, before, id, options)) ++at_first;
    if (!blocks_drain(cluster, after, id, options)) continue;
    ++left;
    if (is_emptied(cluster, after[id].primary)) ++primaries;
    for (const NodeId node : {after[id].primary, after[id].secondary}) {
      if (is_emptied(cluster, node)) nodes.insert(cluster[node].name);
    }
  }
  if (left == 0) return "";
  const std::vector<std::string> names(nodes.begin(), nodes.end());
  std::string_view what = "keep their primary or secondary there";
  if (primaries == left) what = of_count(left, "stays", "stay");
  if (primaries == 0)
    what = of_count(left, "keeps its DRBD secondary there", "keep their DRBD secondary there");
  return fmt::format("{} {} not fully evacuated: {} of {} instances {}", listed(names),
                     of_count(names.size(), "is", "are"), left, at_first, what);
}

}  // namespace ballast::ganeti
