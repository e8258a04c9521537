// SPDX-License-Identifier: BSD-2-Clause
// The nodes that can be switched off, or must be switched on.
#include "ganeti/maintenance/squeeze.hpp"

#include <range/v3/view/reverse.hpp>

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "ganeti/failover/takeovers.hpp"
#include "ganeti/maintenance/fit_proof.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

namespace {

using Kind = SqueezeObstacle::Kind;

constexpr std::string_view kStandbyPrefix = "htools:standby:";

std::int64_t scaled(std::int64_t value, double factor) {
  return floored(factor * static_cast<double>(value));
}

/// `factor` times the cluster's standard instance, without disks.
Instance reference_instance(const InstanceSpec& standard, double factor) {
  Instance instance;
  instance.name = "reference";
  instance.memory_mib = scaled(standard.memory_mib, factor);
  instance.vcpus = scaled(standard.cpu_count, factor);
  instance.spindle_use = scaled(standard.spindle_use, factor);
  instance.disk_template = DiskTemplate::Ext;
  instance.auto_balance = false;
  return instance;
}

/// The first node that does not take the instance. As in htools, offline nodes count, unless they
/// report no memory: a node that is powered off is not full.
std::optional<SqueezeObstacle> find_full_node(const Cluster& cluster, const State& state,
                                              const Part& part, const Instance& instance) {
  for (const NodeId id : part.nodes) {
    if (cluster[id].is_offline && cluster[id].total_mem == 0) continue;
    NodeState node = state[id];
    MaybeRefusal no = add_primary(cluster, id, node,
                                  {InstanceId(), &instance, Placement{id, NodeId(), 0}}, false);
    // Offline nodes are tested only because htools tests them, and htools has no reserves.
    if (!no && !cluster[id].is_offline) no = check_reserve(cluster, id, state[id], node);
    if (no) return SqueezeObstacle{.kind = Kind::Full, .node = id, .refusal = *no};
  }
  return std::nullopt;
}

/// The largest factor, in hundredths and below `too_much`, whose reference instance every node
/// takes; none where not even the smallest is taken.
std::optional<double> largest_factor(const Cluster& cluster, const State& state, const Part& part,
                                     double too_much) {
  const auto fits = [&](std::int64_t hundredths) {
    const double factor = static_cast<double>(hundredths) / 100;
    return !find_full_node(cluster, state, part,
                           reference_instance(cluster.policy.standard, factor));
  };
  if (!fits(1)) return std::nullopt;
  return static_cast<double>(last_accepted(1, truncated(std::ceil(too_much * 100)), fits)) / 100;
}

std::optional<SqueezeObstacle> find_stranded(const Cluster& cluster, const State& state,
                                             const Part& part) {
  for (const InstanceId id : part.instances) {
    const NodeId node = state[id].primary;
    if (cluster[node].is_offline) return SqueezeObstacle{Kind::Stranded, node, id};
  }
  return std::nullopt;
}

/// A forthcoming instance with a place on the node; none where there is none.
std::optional<InstanceId> reserved_by(const NodeState& node) {
  for (const auto& [all, real] : {std::pair{&node.forth_primaries, &node.primaries},
                                  std::pair{&node.forth_secondaries, &node.secondaries}}) {
    for (const InstanceId i : *all) {
      if (std::ranges::find(*real, i) == real->end()) return i;
    }
  }
  return std::nullopt;
}

BalanceOptions until_nothing_improves() {
  BalanceOptions options;
  options.stops_by_score = false;
  options.min_gain = 0;
  return options;
}

std::vector<NodeId> offline_candidates(const Cluster& cluster, const State& state) {
  const auto is_local = [&](InstanceId i) { return uses_local_disk(cluster[i].disk_template); };
  std::vector<NodeId> candidates = filtered(node_ids(cluster), [&](NodeId id) {
    return !cluster[id].is_offline && !cluster[id].is_master && state[id].secondaries.empty() &&
           std::ranges::none_of(state[id].primaries, is_local);
  });
  std::ranges::stable_sort(candidates, std::greater<>{},
                           [&](NodeId n) { return state[n].primaries.size(); });
  return candidates;
}

std::vector<NodeId> online_candidates(const Cluster& cluster) {
  const auto is_standby = [](const std::string& tag) { return tag.starts_with(kStandbyPrefix); };
  return filtered(node_ids(cluster), [&](NodeId id) {
    return cluster[id].is_offline && std::ranges::any_of(cluster[id].tags, is_standby);
  });
}

void replay_step(const Cluster& cluster, State& state, const BalanceStep& step) {
  apply(state, step.instance, *evaluate_unchecked(cluster, state, step.instance, step.move));
}

/// The node failures that a group survives before the plan, and whether a plan keeps them.
class Protection {
 public:
  Protection(const Cluster& cluster, const State& state, const Part& part)
      : cluster_(cluster),
        state_(state),
        part_(part),
        stranded_(Takeovers(cluster, state, part.nodes).stranded()) {}

  /// Cuts the moves off before the first one that ends a takeover or makes a node fail N+1, and
  /// says why. The nodes that are online in `meanwhile` take instances over.
  std::optional<SqueezeObstacle> cut_before_harm(const Cluster& meanwhile,
                                                 BalanceResult& moves) const {
    const auto found = first_harm(meanwhile, moves.steps);
    if (!found) return std::nullopt;
    // Instances that a rule keeps together move together or not at all.
    std::size_t count = found->step;
    while (count > 0 && moves.steps[count - 1].move.joined > 1) --count;
    moves.steps.resize(count);
    moves.state = state_;
    for (const BalanceStep& step : moves.steps) replay_step(meanwhile, moves.state, step);
    return found->obstacle;
  }

  /// A takeover that no moves can keep, because it needs more than the free memory of all other
  /// nodes together. This saves the searches, which are slowest if they fail.
  [[nodiscard]] std::optional<SqueezeObstacle> certain_loss(const Cluster& switched) const {
    // With one node left, the search is quick, and may find a more telling obstacle.
    if (std::ranges::count_if(part_.nodes, [&](NodeId n) { return !switched[n].is_offline; }) < 2)
      return std::nullopt;
    const auto movable_mib = [&](NodeId node) {
      return sum_of(restartable(state_, node),
                    [&](InstanceId id) { return cluster_[id].memory_mib; });
    };
    // What a node can hold of these instances. No move changes that.
    const auto capacity_mib = [&](NodeId node) {
      if (switched[node].is_offline) return std::int64_t{0};
      return movable_mib(node) + std::max<std::int64_t>(0, usable_mib(cluster_, state_, node));
    };
    const std::int64_t spare_mib =
        sum_of(part_.nodes, capacity_mib) - sum_of(part_.nodes, movable_mib);
    for (const NodeId node : part_.nodes) {
      if (!switched[node].is_offline && was_safe(node) && capacity_mib(node) > spare_mib)
        return SqueezeObstacle{Kind::Takeover, node};
    }
    return std::nullopt;
  }

  /// What the group has lost once the nodes are off. If some failures already leave instances
  /// down, they must not leave more.
  [[nodiscard]] std::optional<SqueezeObstacle> loss_in(const Cluster& switched,
                                                       const State& end) const {
    for (const NodeId node : part_.nodes) {
      if (has_lost_n1(end, node)) return SqueezeObstacle{Kind::NPlusOne, node};
    }

    if (auto loss = likely_loss(switched, end)) return loss;
    const Takeovers takeovers(switched, end, part_.nodes);
    const bool is_worse = count_of(takeovers.stranded()) > count_of(stranded_);
    for (const auto& [node, down] : takeovers.stranded()) {
      if (was_safe(node) || (is_worse && down.size() > lookup(stranded_, node).size()))
        return SqueezeObstacle{Kind::Takeover, node};
    }
    return std::nullopt;
  }

 private:
  struct Harm {
    std::size_t step;
    SqueezeObstacle obstacle;
  };

  static std::size_t count_of(const Takeovers::Stranded& stranded) {
    return sum_of(stranded, [](const auto& entry) { return entry.second.size(); });
  }

  [[nodiscard]] bool was_safe(NodeId node) const {
    return !cluster_[node].is_offline && !stranded_.contains(node);
  }

  [[nodiscard]] bool has_lost_n1(const State& now, NodeId node) const {
    return !now[node].secondaries.empty() && now[node].fails_n1 && !state_[node].fails_n1;
  }

  /// The running instances of the node that another node of the group could start.
  [[nodiscard]] std::vector<InstanceId> restartable(const State& now, NodeId node) const {
    return filtered(now[node].primaries, [&](InstanceId id) {
      const Instance& instance = cluster_[id];
      const NodeId mirror = now[id].secondary;
      if (!instance.uses_memory()) return false;
      if (!has_secondary(instance.disk_template))
        return mirroring_of(instance.disk_template) == Mirroring::External;
      return !mirror.is_none() && !cluster_[mirror].is_offline &&
             cluster_[mirror].group == part_.group;
    });
  }

  /// A short search for the fullest nodes. Takeovers would search long for each node that fails,
  /// but one suffices, and a takeover that is so hard to find is no reserve to rely on.
  [[nodiscard]] std::optional<SqueezeObstacle> likely_loss(const Cluster& switched,
                                                           const State& end) const {
    constexpr std::size_t kSuspects = 8;
    constexpr std::int64_t kPatience = 1000;
    auto online = filtered(part_.nodes, [&](NodeId node) { return !switched[node].is_offline; });
    std::ranges::stable_sort(online, std::greater(),
                             [&](NodeId node) { return end[node].inst_mem; });
    for (const NodeId node : std::span(online).first(std::min(kSuspects, online.size()))) {
      if (!was_safe(node)) continue;
      const auto hosts = filtered(online, [&](NodeId other) { return other != node; });
      const Outage outage{
          .down = restartable(end, node), .hosts = hosts, .needs_all = true, .patience = kPatience};
      if (find_restarts(switched, end, outage).size() < outage.down.size())
        return SqueezeObstacle{Kind::Takeover, node};
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<Harm> first_harm(const Cluster& meanwhile,
                                               const std::vector<BalanceStep>& steps) const {
    if (steps.empty()) return std::nullopt;
    State now = state_;
    Takeovers takeovers(meanwhile, now, part_.nodes);
    for (std::size_t i = 0; i < steps.size(); ++i) {
      const BalanceStep& step = steps[i];
      replay_step(meanwhile, now, step);
      const bool is_unchanged = takeovers.follow(now, step.instance, step.before);
      // An instance has to leave a node that was offline before, whatever that costs.
      if (cluster_[step.before.primary].is_offline) continue;
      for (const NodeId node : touched_nodes(step.before, step.after)) {
        if (has_lost_n1(now, node)) return Harm{i, {Kind::NPlusOne, node}};
      }
      if (is_unchanged) continue;
      for (const auto& entry : takeovers.stranded()) {
        if (was_safe(entry.first)) return Harm{i, {Kind::Takeover, entry.first}};
      }
    }
    return std::nullopt;
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  Takeovers::Stranded stranded_;
};

/// Adds the share of one node group to the plan.
class GroupSqueezer {
 public:
  GroupSqueezer(const Cluster& cluster, const Part& part, const SqueezeOptions& options,
                SqueezePlan& plan)
      : cluster_(cluster), part_(part), options_(options), plan_(plan), start_(plan.state) {}

  void run() {
    const Instance minimum =
        reference_instance(cluster_.policy.standard, options_.minimal_resources);
    if (const auto cause = find_full_node(cluster_, start_, part_, minimum))
      return expand(*cause, minimum);
    const std::vector<NodeId> candidates = of_group(plan_.offline_candidates);
    if (!candidates.empty()) squeeze(candidates);
  }

 private:
  struct Attempt {
    BalanceResult moves;
    std::optional<SqueezeObstacle> obstacle{};  ///< none: it fits

    [[nodiscard]] bool has_died() const { return moves.stop == BalanceStop::ReferenceWouldDie; }
  };
  struct Selection {
    std::optional<Attempt> last;  ///< for all nodes that were accepted
    std::vector<std::pair<NodeId, SqueezeObstacle>> kept;
  };

  [[nodiscard]] std::vector<NodeId> of_group(const std::vector<NodeId>& nodes) const {
    return filtered(nodes, [&](NodeId node) { return cluster_[node].group == part_.group; });
  }

  void set_offline(NodeId node, bool is_offline) {
    plan_.cluster.nodes[node.index()].is_offline = is_offline;
  }

  /// Neither power nor balance is worth the downtime of an instance.
  [[nodiscard]] bool must_stay(InstanceId id) const {
    return cluster_[id].is_interrupted_by_move() && !cluster_[start_[id].primary].is_offline;
  }

  /// The greedy plan for the nodes that are online in the plan now.
  [[nodiscard]] BalanceResult find_moves(bool only_evacuates = false) const {
    // To the search, the nodes to power off are gone already, and guarding the takeovers without
    // them is very slow near the limit. Protection checks the result instead.
    BalanceOptions options = until_nothing_improves();
    options.evacuation = only_evacuates;
    options.guards_takeovers = std::ranges::none_of(part_.nodes, [&](NodeId node) {
      return plan_.cluster[node].is_offline && !cluster_[node].is_offline;
    });
    BalanceResult moves = balance(plan_.cluster, start_, part_, options);
    const auto interrupts = [&](const BalanceStep& step) {
      return step.after.primary != step.before.primary && must_stay(step.instance);
    };
    if (std::ranges::none_of(moves.steps, interrupts)) return moves;
    Cluster held = plan_.cluster;
    for (const InstanceId id : filtered(part_.instances, [&](auto i) { return must_stay(i); }))
      held.instances[id.index()].is_movable = false;
    return balance(held, start_, part_, options);
  }

  [[nodiscard]] std::optional<SqueezeObstacle> shortage_in(const State& end,
                                                           const Instance& spare) const {
    if (auto stranded = find_stranded(plan_.cluster, end, part_)) return stranded;
    return find_full_node(plan_.cluster, end, part_, spare);
  }

  void take(Attempt attempt) {
    plan_.reference_would_die = attempt.has_died();
    append_all(plan_.steps, attempt.moves.steps);
    plan_.state = std::move(attempt.moves.state);
  }

  /// Powers on the shortest prefix of the candidates that is enough, or else all of them.
  void expand(const SqueezeObstacle& cause, const Instance& minimum) {
    const Protection protection(cluster_, start_, part_);
    const auto try_now = [&] {
      Attempt attempt{find_moves()};
      protection.cut_before_harm(plan_.cluster, attempt.moves);
      attempt.obstacle = shortage_in(attempt.moves.state, minimum);
      return attempt;
    };
    Expansion expansion{cause};
    Attempt attempt = try_now();
    for (const NodeId candidate : of_group(plan_.online_candidates)) {
      if (!attempt.obstacle || attempt.has_died()) break;
      set_offline(candidate, false);
      expansion.nodes.push_back(candidate);
      attempt = try_now();
    }
    expansion.shortage = attempt.obstacle;
    take(std::move(attempt));
    if (expansion.shortage && expansion.shortage->kind == Kind::Full) {
      expansion.enough_for =
          largest_factor(plan_.cluster, plan_.state, part_, options_.minimal_resources);
    }
    plan_.expansions.push_back(std::move(expansion));
  }

  void squeeze(const std::vector<NodeId>& candidates) {
    if (options_.target_resources > 0) protection_.emplace(cluster_, start_, part_);
    // Following every move of every attempt is slow, and rarely finds anything, because all nodes
    // are still on during the moves. So the result is checked first.
    Selection found = select(candidates, false);
    if (found.last && protection_ && protection_->cut_before_harm(cluster_, found.last->moves)) {
      for (const NodeId node : candidates) set_offline(node, false);
      found = select(candidates, true);
    }
    // Nothing would ever power an empty group on again.
    if (std::ranges::all_of(part_.nodes, [&](NodeId n) { return plan_.cluster[n].is_offline; })) {
      set_offline(candidates.back(), false);
      found.kept.emplace_back(candidates.back(), SqueezeObstacle{Kind::LastNode});
    }
    append_all(plan_.kept, found.kept);
    if (found.last) take(std::move(*found.last));
  }

  /// Marks the candidates as offline in the plan, the emptiest first, and skips those that are
  /// needed.
  Selection select(const std::vector<NodeId>& candidates, bool follows_moves) {
    const Instance target = reference_instance(cluster_.policy.standard, options_.target_resources);
    const FitProof proof(cluster_, start_, part_, protection_.has_value());
    Selection found;
    bool is_planned = true;  // whether found.last has all nodes that were accepted
    for (const NodeId candidate : candidates | ranges::views::reverse) {
      if (const auto tie = tie_to(candidate)) {
        found.kept.emplace_back(candidate, *tie);
        continue;
      }
      set_offline(candidate, true);
      if (proof.leaves_room(plan_.cluster, target) &&
          !find_full_node(plan_.cluster, proof.emptied(), part_, target)) {
        is_planned = false;
        continue;
      }
      Attempt attempt = try_without(target, follows_moves);
      if (attempt.obstacle && !attempt.has_died()) {
        set_offline(candidate, false);
        found.kept.emplace_back(candidate, *attempt.obstacle);
        continue;
      }
      found.last = std::move(attempt);
      is_planned = true;
      if (found.last->has_died()) break;
    }
    if (!is_planned) found.last = Attempt{find_moves()};
    return found;
  }

  /// What keeps the node on, however much capacity the others have.
  [[nodiscard]] std::optional<SqueezeObstacle> tie_to(NodeId node) const {
    if (const auto id = reserved_by(start_[node]))
      return SqueezeObstacle{Kind::Reserved, node, *id};
    for (const InstanceId id : start_[node].primaries) {
      if (must_stay(id)) return SqueezeObstacle{Kind::Downtime, node, id};
    }
    return std::nullopt;
  }

  [[nodiscard]] Attempt try_without(const Instance& target, bool follows_moves) const {
    if (protection_) {
      if (const auto loss = protection_->certain_loss(plan_.cluster)) return {{}, loss};
    }
    Attempt attempt = checked(find_moves(), target, follows_moves);
    if (!attempt.obstacle || attempt.obstacle->kind != Kind::Takeover) return attempt;

    // The moves that only balance may be what ends the takeover.
    const auto is_evacuation = [&](const BalanceStep& step) {
      return plan_.cluster[step.before.primary].is_offline;
    };
    if (std::ranges::all_of(attempt.moves.steps, is_evacuation)) return attempt;
    Attempt evacuation = checked(find_moves(true), target, follows_moves);
    return evacuation.obstacle ? attempt : evacuation;
  }

  [[nodiscard]] Attempt checked(BalanceResult moves, const Instance& target,
                                bool follows_moves) const {
    Attempt attempt{std::move(moves)};
    std::optional<SqueezeObstacle> harm;
    if (follows_moves) harm = protection_->cut_before_harm(cluster_, attempt.moves);
    attempt.obstacle = shortage_in(attempt.moves.state, target);
    if (attempt.obstacle && harm) attempt.obstacle = harm;
    if (!attempt.obstacle && protection_)
      attempt.obstacle = protection_->loss_in(plan_.cluster, attempt.moves.state);
    return attempt;
  }

  const Cluster& cluster_;
  const Part& part_;
  const SqueezeOptions& options_;
  SqueezePlan& plan_;
  State start_;                           ///< after the moves of the earlier groups
  std::optional<Protection> protection_;  ///< while nodes are powered off, unless it is given up
};

/// The search knows the score of each group, but a plan has one score.
void rescore(SqueezePlan& plan, State state) {
  const Part all = whole_part(plan.cluster);
  ScoreSheet sheet(plan.cluster, state, all.nodes);
  for (BalanceStep& step : plan.steps) {
    replay_step(plan.cluster, state, step);
    for (const NodeId node : touched_nodes(step.before, step.after)) sheet.update(node);
    step.score = sheet.total();
  }
}

}  // namespace

SqueezePlan plan_squeeze(const Cluster& cluster, const State& state,
                         const SqueezeOptions& options) {
  SqueezePlan plan;
  plan.offline_candidates = offline_candidates(cluster, state);
  plan.online_candidates = online_candidates(cluster);
  plan.cluster = cluster;
  plan.state = state;
  const std::vector<Part> parts = parts_of(cluster, state);
  for (const Part& part : parts) {
    GroupSqueezer(cluster, part, options, plan).run();
    if (plan.reference_would_die) return plan;
  }
  if (parts.size() > 1) rescore(plan, state);

  const auto is_switched = [&](NodeId node) {
    return plan.cluster[node].is_offline != cluster[node].is_offline;
  };
  plan.to_power_on = filtered(plan.online_candidates, is_switched);
  plan.to_power_off = filtered(plan.offline_candidates, is_switched);
  return plan;
}

}  // namespace ballast::ganeti
