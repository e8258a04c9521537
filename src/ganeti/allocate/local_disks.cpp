// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/allocate/local_disks.hpp"

#include <algorithm>
#include <cassert>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// Branch and bound over the targets, with the largest instance first.
class LocalDiskPacker {
 public:
  /// The instances that stay, and the moves that break a soft limit.
  using Faults = std::pair<std::size_t, std::size_t>;

  LocalDiskPacker(const Cluster& cluster, const State& state, const Part& part, std::size_t variant)
      : cluster_(cluster),
        part_(part),
        variant_(variant),
        trial_(state),
        instances_(non_redundant_to_drain(cluster, state, part)) {
    std::ranges::stable_sort(instances_, std::greater{},
                             [&](InstanceId id) { return cluster[id].disk_mib; });
    place(0, {});
    assert(best_.size() + fewest_.first == instances_.size());
  }

  [[nodiscard]] const MoveSequence& moves() const { return best_; }

 private:
  static constexpr std::int64_t kMostPlacings = 20'000;

  /// The first descent always ends, whatever it takes.
  [[nodiscard]] bool is_worth(Faults faults) const {
    return faults < fewest_ && (trials_ < kMostPlacings || fewest_.first > instances_.size());
  }

  void place(std::size_t index, Faults faults) {
    if (!is_worth(faults)) return;
    if (index == instances_.size()) {
      best_ = way_;
      fewest_ = faults;
      return;
    }
    const InstanceId id = instances_[index];
    const State& state = trial_.state();
    std::vector<NodeId> targets = roomiest_first(cluster_, state, part_);
    if (cluster_.has_storage) {
      const Placer placer(cluster_, view_of(state), targets, cluster_[id], state[id]);
      std::multimap<PlacementRank, NodeId> ranked;
      for (const NodeId node : targets) ranked.emplace(placer.rank({node, {}}), node);
      targets = mapped(ranked, [](const auto& entry) { return entry.second; });
    }
    if (!targets.empty())
      std::rotate(targets.begin(),
                  targets.begin() + static_cast<std::ptrdiff_t>(variant_ % targets.size()),
                  targets.end());
    for (const bool is_forced : {false, true}) {
      const Faults next{faults.first, faults.second + (is_forced ? 1 : 0)};
      for (const NodeId target : targets) {
        if (!is_worth(next) || cluster_[target].group != cluster_[state[id].primary].group)
          continue;
        ++trials_;
        const Move move{MoveKind::FailoverToAny, target};
        auto effect = evaluate(cluster_, state, id, move, false);
        if (!effect ||
            is_forced != (state[target].fails_n1 || soft_refusal(cluster_, state, id, move)))
          continue;
        const TrialState::Mark mark = trial_.mark();
        trial_.make(id, std::move(*effect));
        way_.push_back({id, move});
        place(index + 1, next);
        way_.pop_back();
        trial_.back_to(mark);
      }
    }
    place(index + 1, {faults.first + 1, faults.second});
  }

  const Cluster& cluster_;
  const Part& part_;
  std::size_t variant_;
  TrialState trial_;
  std::vector<InstanceId> instances_;
  MoveSequence way_;
  MoveSequence best_;
  Faults fewest_{instances_.size() + 1, 0};
  std::int64_t trials_ = 0;
};

void reserve_room(const MoveSequence& moves, Cluster& cluster, State& state) {
  for (const auto& [id, move] : moves) {
    const Instance& instance = cluster[id];
    Node& node = cluster.nodes[move.target.index()];
    // A move must leave at least 1 MiB. The instances of a crashed node need the memory more.
    node.disk_reserve = std::max<std::int64_t>(1, node.disk_reserve) + instance.disk_mib;
    if (instance.uses_memory() && !cluster.is_recovering) {
      node.memory_reserve = std::max<std::int64_t>(1, node.memory_reserve) + instance.memory_mib;
      cluster.rules.limits_nodes = true;
    }
    if (!cluster.has_storage) continue;
    node.disk_reserve = 0;
    for (const Disk& disk : instance.disks) {
      const std::int32_t index = capacity_index(node, disk.unit);
      assert(index >= 0);
      state[move.target].capacity(index).reserve_mib += disk.taken_mib;
    }
  }
}

}  // namespace

std::vector<InstanceId> non_redundant_to_drain(const Cluster& cluster, const State& state,
                                               const Part& part) {
  return filtered(part.instances, [&](InstanceId id) {
    const Instance& one = cluster[id];
    const Node& node = cluster[state[id].primary];
    return node.is_offline && !is_down(node) && !one.is_node_reported_down() &&
           !one.is_forthcoming && mirroring_of(one.disk_template) == Mirroring::None &&
           (cluster.has_storage || uses_local_disk(one.disk_template));
  });
}

MoveSequence non_redundant_moves(const Cluster& cluster, const State& state, const Part& part,
                                 std::size_t variant) {
  return LocalDiskPacker(cluster, state, part, variant).moves();
}

void search_leaving_room(const Cluster& cluster, const State& start, const Part& part,
                         const std::function<State(const Cluster&, const State&)>& search,
                         const std::function<void(State)>& keep) {
  const State first = search(cluster, start);
  keep(first);
  if (non_redundant_to_drain(cluster, start, part).empty()) return;
  const auto left_in = [&](const State& end) {
    const std::size_t residents = sum_of(part.nodes, [&](NodeId node) {
      return cluster[node].is_offline ? end[node].primaries.size() + end[node].secondaries.size()
                                      : 0;
    });
    return residents - non_redundant_moves(cluster, end, part).size();
  };
  const std::size_t fitting = non_redundant_moves(cluster, start, part).size();
  const std::size_t crowded_out =
      fitting - std::min(fitting, non_redundant_moves(cluster, first, part).size());
  std::size_t fewest = left_in(first);
  const std::size_t enough = fewest - crowded_out;
  constexpr std::size_t kMostSearches = 4;
  std::vector<std::vector<Move>> tried;
  for (std::size_t variant = 0; variant < std::min(part.nodes.size(), 4 * kMostSearches) &&
                                fewest > enough && tried.size() < kMostSearches;
       ++variant) {
    const MoveSequence moves = non_redundant_moves(cluster, start, part, variant);
    if (contains(tried, mapped(moves, &InstanceMove::move))) continue;
    tried.push_back(mapped(moves, &InstanceMove::move));
    Cluster reserving = cluster;
    State state = start;
    reserve_room(moves, reserving, state);
    state = search(reserving, state);
    for (const NodeId node : part.nodes) {
      for (std::size_t c = 0; c < start[node].capacities.size(); ++c)
        state[node].capacities[c].reserve_mib = start[node].capacities[c].reserve_mib;
    }
    if (const std::size_t left = left_in(state); left < fewest) {
      fewest = left;
      keep(std::move(state));
    }
  }
}

bool may_move_local_disks(const Instance& instance, const BalanceOptions& options) {
  return options.non_redundant_moves && options.disk_moves && options.instance_moves &&
         !instance.is_excluded && instance.auto_balance;
}

void append_non_redundant_moves(const Cluster& cluster, const Part& part,
                                const BalanceOptions& options, BalanceResult& plan,
                                const std::function<bool(const std::vector<BalanceStep>&)>& fits) {
  if (!options.non_redundant_moves) return;
  for (const auto& [id, move] : non_redundant_moves(cluster, plan.state, part)) {
    if (std::ssize(plan.steps) == options.max_length) return;
    auto effect = evaluate(cluster, plan.state, id, move, options.ignore_soft_errors);
    if (!effect || !may_move_local_disks(cluster[id], options)) continue;
    plan.steps.push_back({id, move, plan.state[id], effect->placement});
    if (fits && !fits(plan.steps)) {
      plan.steps.pop_back();
      continue;
    }
    apply(plan.state, id, std::move(*effect));
    plan.score_after = plan.steps.back().score = full_score(cluster, plan.state, part.nodes);
  }
}

}  // namespace ballast::ganeti
