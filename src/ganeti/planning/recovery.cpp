// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/recovery.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <tuple>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/random.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/failover/restarts.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// These limits keep a recovery that cannot be completed below a second.
constexpr std::int64_t kStartPatience = 1'500'000;
constexpr std::int64_t kMostMirrorTrials = 40'000;

class Recovery {
 public:
  Recovery(const Cluster& cluster, const State& start, const Part& part,
           const BalanceOptions& options)
      : cluster_(cluster),
        part_(part),
        options_(options),
        hosts_(target_nodes(cluster, part)),
        trial_(start) {}

  /// A new mirror lets its instance migrate, which may make room for another start.
  std::vector<BalanceStep> run() {
    for (std::int64_t patience = kStartPatience;; patience /= 2) {
      if (options_.instance_moves) {
        fail_over(true, patience);
        fail_over(false, 0);
      }
      const std::size_t before = steps_.size();
      if (options_.disk_moves) restore_mirrors();
      if (steps_.size() == before) return std::move(steps_);
    }
  }

 private:
  [[nodiscard]] const State& state() const { return trial_.state(); }

  bool make(InstanceId id, Move move) {
    ++trials_;
    auto effect = evaluate(cluster_, state(), id, move, true);
    if (effect) trial_.make(id, std::move(*effect));
    return effect.has_value();
  }

  void take(const Restart& step) {
    const auto [id, move] = step;
    const Placement before = state()[id];
    if (!make(id, move)) return;
    const NodeId host = state()[id].primary;
    const std::int64_t left_mib = unallocated_mem(cluster_[host], state()[host]);
    const std::int64_t mib = cluster_[id].memory_mib;
    std::string purpose = "starts the instance";
    if (host == before.primary) {
      purpose = "restores the mirror";
    } else if (!cluster_[before.primary].has_crashed) {
      purpose = "makes room for an instance that is down";
    } else if (!cluster_[id].uses_memory()) {
      purpose = "moves the stopped instance off the crashed node";
    } else if (left_mib < 0) {
      purpose += fmt::format(" with {} of its {} MiB of memory", mib + left_mib, mib);
    }
    steps_.push_back({id, move, before, state()[id], 0, std::move(purpose)});
  }

  [[nodiscard]] bool may_migrate(InstanceId id) const {
    const Instance& one = cluster_[id];
    const Placement& at = state()[id];
    const auto is_bond = [&](RuleId rule) { return cluster_.rules[rule].is_bond(); };
    if (!one.uses_memory() || cannot_migrate(one) || !one.auto_balance ||
        (cluster_.has_storage && one.is_unit_unknown) || is_left_behind(cluster_, state(), id) ||
        std::ranges::any_of(one.rules, is_bond))
      return false;
    if (!has_secondary(one.disk_template))
      return mirroring_of(one.disk_template) == Mirroring::External;
    return evaluate_on(cluster_, StatesOf(state()), {id, &one, at}, {}, Checks::Disks).has_value();
  }

  void fail_over(bool should_run, std::int64_t patience) {
    const auto is_due = [&](InstanceId id) {
      return cluster_[state()[id].primary].has_crashed &&
             cluster_[id].uses_memory() == should_run &&
             mirroring_of(cluster_[id].disk_template) != Mirroring::None;
    };
    Outage outage{filtered(part_.instances, is_due), hosts_, [&](InstanceId id, NodeId node) {
                    return !cluster_[id].is_excluded && !cluster_[id].is_kept &&
                           cluster_[node].group == cluster_[state()[id].primary].group;
                  }};
    outage.avoids_conflicts = true;
    // The simulation of the N+1 verdict is usually enough, and much cheaper.
    std::vector<Restart> found = find_restarts(cluster_, state(), outage);
    const auto starts = [&](InstanceId id) { return contains(found, id, &Restart::instance); };
    if (should_run && !std::ranges::all_of(outage.down, starts)) {
      if (!options_.evacuation && !options_.restricted_migration)
        outage.migratable = filtered(part_.instances, [&](auto id) { return may_migrate(id); });
      outage.uses_minmem = true;
      outage.patience = patience;
      found = find_restarts(cluster_, state(), outage);
    }
    for (const Restart& step : found) take(step);
  }

  /// The nodes for a new mirror: first by N+1, then by the other soft limits, then by free space.
  [[nodiscard]] std::vector<NodeId> mirror_targets(InstanceId id) const {
    const Instance& one = cluster_[id];
    const NodeId primary = state()[id].primary;
    auto ranked = mapped(hosts_, [&](NodeId host) {
      const Node& node = cluster_[host];
      const NodeState& now = state()[host];
      const std::int64_t covered = std::max(now.reserved_mem, unallocated_mem(node, now) - 1);
      const std::int64_t lack = peer_memory(now, primary) + one.memory_mib - covered;
      const bool is_strained =
          now.inst_spindles + static_cast<double>(one.spindle_use) > node.high_spindles ||
          now.free_disk - one.disk_mib < node.low_disk;
      const Relocation change{id, &one, state()[id], {primary, host, 0}};
      return std::tuple(one.uses_secondary_memory() ? std::max<std::int64_t>(0, lack) : 0,
                        is_strained, common_location_tags(cluster_[primary], node),
                        one.rules.empty() ? 0 : price_change(cluster_, change, view_of(state())),
                        -now.disk_fraction, host);
    });
    std::ranges::sort(ranked);
    return mapped(ranked, [](const auto& entry) { return std::get<NodeId>(entry); });
  }

  /// Gives each instance the first of its targets that has space, and leaves the state unchanged.
  template <class Targets>
  std::vector<Restart> first_fit(const std::vector<InstanceId>& bare, Targets targets_of) {
    const TrialState::Mark start = trial_.mark();
    std::vector<Restart> mirrors;
    for (const InstanceId id : bare) {
      for (const NodeId target : targets_of(id)) {
        const Move move{MoveKind::ReplaceSecondary, target};
        if (target == state()[id].primary || !make(id, move)) continue;
        mirrors.push_back({id, move});
        break;
      }
    }
    trial_.back_to(start);
    return mirrors;
  }

  void restore_mirrors() {
    std::vector<NodeId> hosts = hosts_;
    const auto in_turn = [&](InstanceId /*id*/) { return std::span(hosts); };
    std::vector<InstanceId> bare = filtered(part_.instances, [&](InstanceId id) {
      return needs_recovery(cluster_, id, state()[id]) && !cluster_[id].is_excluded &&
             !cluster_[state()[id].primary].has_crashed && !first_fit({id}, in_turn).empty();
    });
    const auto size_of = [&](InstanceId id) { return cluster_[id].disk_mib; };
    std::ranges::stable_sort(bare, std::greater{}, size_of);
    auto best = first_fit(bare, [&](InstanceId id) { return mirror_targets(id); });
    // If space is short, one more of the smallest instances is packed, in random orders.
    Random random(1);
    for (trials_ = 0; best.size() < bare.size() && trials_ < kMostMirrorTrials;) {
      std::ranges::stable_sort(bare, {}, size_of);
      auto first = std::span(bare).first(best.size() + 1 + random.index(bare.size() - best.size()));
      random.chance(50) ? random.shuffle(first) : std::reverse(first.begin(), first.end());
      auto other = first_fit(bare, [&](InstanceId id) {
        if (random.chance(30)) random.shuffle(hosts);
        return in_turn(id);
      });
      if (other.size() > best.size()) best = std::move(other);
    }
    // The short copies go first, so that most instances are protected soon.
    std::ranges::stable_sort(best, {}, [&](const Restart& step) { return size_of(step.instance); });
    for (const Restart& step : best) take(step);
  }

  const Cluster& cluster_;
  const Part& part_;
  const BalanceOptions& options_;
  std::vector<NodeId> hosts_;
  TrialState trial_;
  std::vector<BalanceStep> steps_;
  std::int64_t trials_ = 0;
};

/// Adds the rejection that comes closest to a move off the crashed node.
void add_nearest_refusal(const Cluster& cluster, const State& state, const Part& part,
                         const BalanceOptions& options, InstanceId id, plan::Blocked& blocked) {
  const bool is_start = cluster[state[id].primary].has_crashed;
  MaybeRefusal nearest;
  for (const NodeId node : target_nodes(cluster, part)) {
    if (node == state[id].primary) continue;
    const Move move =
        is_start ? failover_to(cluster[id], node) : Move{MoveKind::ReplaceSecondary, node};
    const auto effect = evaluate(cluster, state, id, move, true);
    MaybeRefusal why = effect ? MaybeRefusal() : effect.error();
    // The model lets a broken rule stay as broken, but a recovery does not carry that to a new
    // node.
    if (effect && is_start)
      why = check_rules(cluster,
                        {id,
                         &cluster[id],
                         {{}, state[id].secondary, 0},
                         {effect->placement.primary, {}, 0},
                         true},
                        view_of(state));
    if (!why) {
      blocked.gate = "plan_length";
      blocked.text +=
          "it fits, but an option such as -l, --max-time or --no-disk-moves leaves its step out";
      return;
    }
    if (!nearest || lack_of(*why) < lack_of(*nearest)) nearest = why;
  }
  blocked.gate = "no_target";
  blocked.text += nearest ? refusal_text(cluster, state, cluster[id], *nearest)
                          : "the node group has no other online node";
  if (nearest) set_rule(blocked, cluster, *nearest);
  if (nearest && nearest->rule == Rule::MemoryUnallocated && !options.evacuation)
    blocked.remedies.push_back(
        {"if no option limits the plan, stop a less important instance there, and plan again",
         {},
         {}});
}

}  // namespace

bool is_on_crashed_node(const Cluster& cluster, const Placement& at) {
  return cluster[at.primary].has_crashed ||
         (!at.secondary.is_none() && cluster[at.secondary].has_crashed);
}

bool needs_recovery(const Cluster& cluster, InstanceId id, const Placement& at) {
  if (has_secondary(cluster[id].disk_template)) return is_on_crashed_node(cluster, at);
  return cluster[at.primary].has_crashed && cluster[id].uses_memory();
}

BalanceResult recover(const Cluster& cluster, const State& start, const Part& part,
                      const BalanceOptions& options) {
  std::vector<BalanceStep> steps = Recovery(cluster, start, part, options).run();
  // A shortened plan ends neither within joined moves nor with a migration that starts nothing.
  while (!steps.empty() &&
         ((options.max_length >= 0 && std::ssize(steps) > options.max_length) ||
          steps.back().move.joined > 1 || !is_on_crashed_node(cluster, steps.back().before)))
    steps.pop_back();
  const BalanceOptions forced{.ignore_soft_errors = true};
  WorkState work(cluster, start, part, forced);
  const double before = work.score();
  for (BalanceStep& step : steps) {
    [[maybe_unused]] const bool is_made = work.make(step.instance, step.move);
    assert(is_made);
    step.score = work.score();
  }
  return {std::move(steps), work.state(), before, work.score(),
          score_lower_bound(cluster, start, part.nodes)};
}

plan::Blocked why_unrecovered(const Cluster& cluster, const State& state, const Part& part,
                              const BalanceOptions& options, InstanceId id) {
  const Instance& instance = cluster[id];
  const Placement& at = state[id];
  const Node& primary = cluster[at.primary];
  plan::Blocked blocked;
  blocked.code = "STAYS";
  blocked.subject = {"instance", instance.name, ""};
  blocked.text =
      primary.has_crashed ? fmt::format("stays down on {}: ", primary.name) : "has no mirror: ";
  const auto because = [&](const char* gate, const std::string& text) {
    blocked.gate = gate;
    blocked.text += text;
  };
  const bool needs_mirror = primary.has_crashed && has_secondary(instance.disk_template);
  if (mirroring_of(instance.disk_template) == Mirroring::None) {
    set_without_copy(blocked, instance.disk_template);
    blocked.text += "its disks are only on that node";
    blocked.remedies.push_back({"bring the node back, or restore a backup", {}, {}});
  } else if (instance.is_excluded) {
    because("not_movable", "--exclude-instances or --select-instances leaves it out");
  } else if (needs_mirror && at.secondary.is_none()) {
    because("no_secondary", "it has no secondary node");
  } else if (needs_mirror && cluster[at.secondary].is_offline) {
    const Node& mirror = cluster[at.secondary];
    because("no_target", fmt::format("its secondary node {} is {}", mirror.name,
                                     mirror.is_drained ? "drained" : "offline"));
    if (mirror.is_drained) {
      blocked.remedies.push_back({"undrain that node, and plan again",
                                  {},
                                  {"gnt-node modify -D no " + shell_operand(mirror.name)}});
    }
  } else if (needs_mirror && cluster[at.secondary].group != primary.group) {
    because("not_movable", "its secondary node is in another node group");
    blocked.remedies.push_back(
        {"start it by hand", {}, {"gnt-instance failover " + shell_operand(instance.name)}});
  } else {
    add_nearest_refusal(cluster, state, part, options, id, blocked);
  }
  return blocked;
}

}  // namespace ballast::ganeti
