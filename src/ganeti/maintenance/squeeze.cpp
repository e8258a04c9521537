// SPDX-License-Identifier: BSD-2-Clause
// The nodes that can be switched off, or must be switched on.
#include "ganeti/maintenance/squeeze.hpp"

#include <range/v3/view/reverse.hpp>

#include <algorithm>
#include <cassert>
#include <cmath>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/maintenance/squeeze_moves.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/move_trials.hpp"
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

/// Why the node, in the given state, does not take the instance.
MaybeRefusal refusal_of_spare(const Cluster& cluster, NodeId id, const NodeState& state,
                              const Instance& spare) {
  NodeState node = state;
  const MaybeRefusal no =
      add_primary(cluster, id, node, {InstanceId(), &spare, Placement{id, NodeId(), 0}}, false);
  // Offline nodes are tested only because htools tests them, and htools has no reserves.
  return no || cluster[id].is_offline ? no : check_reserve(cluster, id, state, node);
}

/// The first node that does not take the instance. As in htools, offline nodes count, unless they
/// report no memory: a node that is powered off is not full.
std::optional<SqueezeObstacle> find_full_node(const Cluster& cluster, const State& state,
                                              const Part& part, const Instance& spare) {
  for (const NodeId id : part.nodes) {
    if (cluster[id].is_offline && cluster[id].total_mem == 0) continue;
    if (const auto no = refusal_of_spare(cluster, id, state[id], spare))
      return SqueezeObstacle{.kind = Kind::Full, .node = id, .refusal = *no};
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

bool has_standby_tag(const Node& node) {
  return std::ranges::any_of(
      node.tags, [](const std::string& tag) { return tag.starts_with(kStandbyPrefix); });
}

std::vector<NodeId> online_candidates(const Cluster& cluster) {
  return filtered(node_ids(cluster), [&](NodeId id) {
    return cluster[id].is_offline && has_standby_tag(cluster[id]);
  });
}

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
  /// The candidates get fuller, so after this many failures of the slower searches, more are
  /// unlikely to succeed.
  static constexpr int kMostFailedSearches = 2;

  struct Attempt {
    BalanceResult moves;
    std::optional<SqueezeObstacle> obstacle{};  ///< none: it fits

    [[nodiscard]] bool has_died() const { return moves.stop == BalanceStop::ReferenceWouldDie; }
  };

  [[nodiscard]] std::vector<NodeId> of_group(const std::vector<NodeId>& nodes) const {
    return filtered(nodes, [&](NodeId node) { return cluster_[node].group == part_.group; });
  }

  void set_offline(NodeId node, bool is_offline) {
    plan_.cluster.nodes[node.index()].is_offline = is_offline;
  }

  [[nodiscard]] std::optional<SqueezeObstacle> shortage_in(const State& end,
                                                           const Instance& spare) const {
    if (auto stranded = find_stranded(plan_.cluster, end, part_)) return stranded;
    return find_full_node(plan_.cluster, end, part_, spare);
  }

  /// Ganeti does not report the size of a node that is off, so only the next run can fill it.
  [[nodiscard]] bool fills_new_node(const Steps& steps) const {
    const auto is_new = [&](NodeId id) {
      return !id.is_none() && !cluster_[id].is_offline && has_standby_tag(cluster_[id]) &&
             start_[id].primaries.empty() && start_[id].secondaries.empty();
    };
    return std::ranges::any_of(steps, [&](const BalanceStep& step) {
      return is_new(step.after.primary) || is_new(step.after.secondary);
    });
  }

  /// Powers on the shortest prefix of the candidates that is enough, or else all of them.
  void expand(const SqueezeObstacle& cause, const Instance& minimum) {
    const SqueezeMoves search(cluster_, start_, part_, true);
    const std::vector<NodeId> candidates = of_group(plan_.online_candidates);
    Expansion expansion{cause};
    const auto try_now = [&] {
      Attempt attempt{search.rebalance(plan_.cluster)};
      // Keeping the goals takes several searches, which only a plan that can be used is worth.
      const bool is_last = expansion.nodes.size() == candidates.size() &&
                           (!candidates.empty() || fills_new_node(attempt.moves.steps));
      if (is_last || !shortage_in(attempt.moves.state, minimum))
        attempt.moves = search.keeping_goals(plan_.cluster, std::move(attempt.moves));
      attempt.obstacle = shortage_in(attempt.moves.state, minimum);
      return attempt;
    };
    Attempt attempt = try_now();
    const State only_balanced = attempt.moves.state;
    for (const NodeId candidate : candidates) {
      if (!attempt.obstacle || attempt.has_died()) break;
      set_offline(candidate, false);
      expansion.nodes.push_back(candidate);
      attempt = try_now();
    }
    plan_.reference_would_die = attempt.has_died();

    const bool completes_power_on = fills_new_node(attempt.moves.steps);
    if (!expansion.nodes.empty() || completes_power_on) {
      expansion.shortage = attempt.obstacle;
      append_all(plan_.steps, attempt.moves.steps);
      plan_.state = std::move(attempt.moves.state);
    } else {
      expansion.shortage = cause;
      expansion.needs_only_balance = !attempt.obstacle;
    }
    if (expansion.shortage && expansion.shortage->kind == Kind::Full) {
      const double wanted = options_.minimal_resources;
      expansion.enough_for = largest_factor(plan_.cluster, plan_.state, part_, wanted);
      // With a factor that needs no further node, the next run would make no moves.
      if (!completes_power_on &&
          expansion.enough_for <= largest_factor(cluster_, only_balanced, part_, wanted))
        expansion.enough_for = largest_factor(cluster_, start_, part_, wanted);
    }
    plan_.expansions.push_back(std::move(expansion));
  }

  /// Drains one candidate after the other, the emptiest first, and skips those that are needed.
  void squeeze(const std::vector<NodeId>& candidates) {
    const SqueezeMoves search(cluster_, start_, part_, options_.target_resources > 0);
    Steps steps;
    for (const NodeId candidate : candidates | ranges::views::reverse) {
      if (const auto tie = tie_to(candidate)) {
        plan_.kept.emplace_back(candidate, *tie);
        continue;
      }
      set_offline(candidate, true);
      Attempt attempt = try_without(candidate, search);
      plan_.reference_would_die = attempt.has_died();
      if (attempt.has_died()) return;
      if (attempt.obstacle) {
        set_offline(candidate, false);
        plan_.kept.emplace_back(candidate, *attempt.obstacle);
        continue;
      }
      append_all(steps, attempt.moves.steps);
      plan_.state = std::move(attempt.moves.state);
    }
    append_all(plan_.steps, search.without_stopovers(steps, plan_.state));
  }

  /// What keeps the node on, however much capacity the others have.
  [[nodiscard]] std::optional<SqueezeObstacle> tie_to(NodeId node) const {
    const NodeState& now = plan_.state[node];
    if (const auto id = reserved_by(now)) return SqueezeObstacle{Kind::Reserved, node, *id};
    for (const InstanceId id : now.primaries) {
      if (cluster_[id].is_interrupted_by_move()) return SqueezeObstacle{Kind::Downtime, node, id};
    }
    // Nothing would ever power an empty group on again.
    const auto is_online = [&](NodeId id) { return !plan_.cluster[id].is_offline; };
    if (std::ranges::count_if(part_.nodes, is_online) == 1) return SqueezeObstacle{Kind::LastNode};
    return std::nullopt;
  }

  /// Precondition: the candidate is offline in the plan.
  Attempt try_without(NodeId candidate, const SqueezeMoves& search) {
    const Cluster& switched = plan_.cluster;
    const State& now = plan_.state;
    assert(switched[candidate].is_offline);
    Attempt greedy = judged(search.drain(switched, now), search);
    // The slower searches do not know the takeovers.
    if (!greedy.obstacle || greedy.has_died() || failed_searches_ == kMostFailedSearches ||
        !search.doubtful_takeover(switched, greedy.moves.state).is_none())
      return greedy;

    const auto leaves_spare = [&](const State& /*state*/, InstanceId /*id*/,
                                  const MoveEffect& effect) {
      return std::ranges::none_of(changed_nodes(effect), [&](const auto& changed) {
        return changed.node == effect.placement.primary &&
               refusal_of_spare(switched, changed.node, changed.state, target_);
      });
    };
    Attempt repaired = judged(search.drain_by_repair(switched, now, leaves_spare), search);
    if (!repaired.obstacle) return repaired;

    // Free capacity on every node can also need migrations between the nodes that stay.
    if (greedy.obstacle->kind == Kind::Full) {
      Attempt balanced = judged(search.drain_and_balance(switched, now), search);
      Cluster meanwhile = switched;
      meanwhile.nodes[candidate.index()].is_offline = false;
      if (!balanced.obstacle && search.is_harmless(meanwhile, now, balanced.moves.steps))
        return balanced;
    }
    ++failed_searches_;
    return greedy;
  }

  [[nodiscard]] Attempt judged(BalanceResult moves, const SqueezeMoves& search) const {
    Attempt attempt{std::move(moves)};
    const State& end = attempt.moves.state;
    attempt.obstacle = shortage_in(end, target_);
    if (attempt.obstacle) return attempt;
    if (const NodeId node = search.doubtful_takeover(plan_.cluster, end); !node.is_none()) {
      attempt.obstacle = {Kind::Takeover, node};
    } else if (const auto lost = search.lost_goal(plan_.cluster, end); !lost.empty()) {
      attempt.obstacle = {.kind = Kind::Goal, .violation = lost.front().text};
    }
    return attempt;
  }

  const Cluster& cluster_;
  const Part& part_;
  const SqueezeOptions& options_;
  SqueezePlan& plan_;
  State start_;  ///< after the moves of the earlier groups
  Instance target_ = reference_instance(cluster_.policy.standard, options_.target_resources);
  int failed_searches_ = 0;
};

/// Each search knew one group and some of the switched nodes, but a plan has one score.
void rescore(SqueezePlan& plan, State state) {
  const Part all = whole_part(plan.cluster);
  ScoreSheet sheet(plan.cluster, state, all.nodes);
  for (BalanceStep& step : plan.steps) {
    apply(state, step.instance, *evaluate_unchecked(plan.cluster, state, step.instance, step.move));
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
  for (const Part& part : parts_of(cluster, state)) {
    GroupSqueezer(cluster, part, options, plan).run();
    if (plan.reference_would_die) return plan;
  }
  rescore(plan, state);

  const auto is_switched = [&](NodeId node) {
    return plan.cluster[node].is_offline != cluster[node].is_offline;
  };
  plan.to_power_on = filtered(plan.online_candidates, is_switched);
  plan.to_power_off = filtered(plan.offline_candidates, is_switched);
  return plan;
}

}  // namespace ballast::ganeti
