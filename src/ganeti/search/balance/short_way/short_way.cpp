// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/balance/short_way.hpp"

#include <algorithm>

#include "ballast/ganeti/score/metrics.hpp"
#include "ballast/ganeti/search/balance/sampled_moves.hpp"
#include "ballast/ganeti/search/balance/work_state.hpp"

namespace ballast::ganeti {
namespace {

/// Which sequences are tried.
struct WayPass {
  std::size_t length;
  std::size_t width;  ///< targets of each kind of move
  bool is_straight;   ///< each move leads nearer, and instances come in their order only
};
constexpr std::array<WayPass, 11> kWayPasses{{
    {1, kAllTargets, false},
    {2, 2, true},
    {3, 1, true},
    {2, 1, false},
    {2, 4, false},
    {4, 1, true},
    {2, kAllTargets, false},
    {3, 1, false},
    {5, 1, true},
    {3, 3, false},
    {3, kAllTargets, false},
}};
constexpr std::int64_t kGlancesPerMove = 64;  // at instances: they cost what one evaluation does

WayCost cost_with(const Cluster& cluster, WayCost cost, const InstanceMove& one) {
  cost.copied_mib += copied_mib(cluster, one.instance, one.move);
  cost.memory_mib += cluster[one.instance].memory_mib;
  return cost;
}

class WayFinder {
 public:
  WayFinder(const WayScope& scope, TrialState& trial, WayAim& aim, WayCost limit,
            std::int64_t& work)
      : scope_(scope), trial_(trial), aim_(aim), limit_(limit), work_(work) {}

  std::optional<Way> run() {
    for (const WayPass& pass : kWayPasses) {
      pass_ = pass;
      spared_ = work_ / 2;
      go_on({pass.length, 0, 0}, 0, {});
    }
    return std::move(best_);
  }

 private:
  [[nodiscard]] bool is_worth(const WayCost& cost) const {
    return work_ > spared_ && cost < limit_;
  }

  /// `cost` has the steps of the whole way. `cleared`: the move has to do with one of these nodes,
  /// or the one before it was in vain; empty: any move.
  void go_on(const WayCost& cost, std::size_t first, std::span<const NodeId> cleared) {
    if (is_worth(cost)) work_ -= std::ssize(scope_.instances) / kGlancesPerMove;
    const std::size_t left = pass_.length - way_.size();
    const Help least = left == 1 ? Help::There : pass_.is_straight ? Help::Nearer : Help::Aside;
    for (std::size_t i = first; i < scope_.instances.size() && is_worth(cost); ++i) {
      if (aim_.promise_of(scope_.instances[i], left) >= least)
        try_instance(i, cost, least, cleared);
    }
  }

  void try_instance(std::size_t index, const WayCost& cost, Help least,
                    std::span<const NodeId> cleared) {
    const InstanceId id = scope_.instances[index];
    const Placement from = trial_.state()[id];
    const auto is_cleared = [&](NodeId node) {
      return std::ranges::find(cleared, node) != cleared.end();
    };
    const bool goes_anywhere =
        cleared.empty() || is_cleared(from.primary) || is_cleared(from.secondary);
    const auto is_wanted = [&](Move move) {
      return (goes_anywhere || !move.target.is_none()) &&
             is_worth(cost_with(scope_.cluster, cost, {id, move}));
    };
    const auto visit = [&](Move move, MoveEffect& effect) {
      const Help help = aim_.help_of(id, effect);
      if (help < least) return help != Help::None;
      way_.push_back({id, move});
      follow(index, effect, help, cost_with(scope_.cluster, cost, way_.back()));
      way_.pop_back();
      return true;
    };
    std::vector<NodeId> few;
    std::span<const NodeId> targets;
    if (can_afford_target(id, cost)) {
      if (!goes_anywhere) few = targets_among(scope_.targets, cleared);
      targets = goes_anywhere ? scope_.targets : std::span(few);
    }
    const std::int64_t evaluated = sample_moves(scope_.cluster, trial_.state(), scope_.options, id,
                                                {targets, pass_.width, visit, is_wanted});
    work_ -= evaluated;
  }

  /// A move costs the same for every target, so one test can rule them all out.
  [[nodiscard]] bool can_afford_target(InstanceId id, const WayCost& cost) const {
    const MoveKinds kinds = move_kinds(scope_.cluster, trial_.state(), scope_.options, id);
    return std::ranges::any_of(kinds.per_target(), [&](MoveKind kind) {
      return is_worth(cost_with(scope_.cluster, cost, {id, {kind, NodeId()}}));
    });
  }

  /// Makes the last move of the way, looks at what may come of it, and takes it back.
  void follow(std::size_t index, MoveEffect& effect, Help help, const WayCost& cost) {
    const InstanceId id = way_.back().instance;
    const Placement from = trial_.state()[id];
    const Placement to = effect.placement;
    std::vector<NodeId> cleared;
    // Rules reach beyond the nodes that a move changes.
    if (help == Help::Aside && way_.size() + 1 == pass_.length &&
        scope_.cluster[id].rules.empty()) {
      for (const MoveEffect::Changed& one : changed_nodes(effect)) cleared.push_back(one.node);
    }
    const TrialState::Mark mark = trial_.mark();
    trial_.make(id, std::move(effect));
    aim_.moved(id, from);
    if (way_.size() < pass_.length) {
      go_on(cost, pass_.is_straight ? index + 1 : 0, cleared);
    } else if (aim_.is_reached()) {
      best_ = way_;
      limit_ = cost;
    }
    trial_.back_to(mark);
    aim_.moved(id, to);
  }

  const WayScope& scope_;
  TrialState& trial_;
  WayAim& aim_;
  WayCost limit_;
  std::int64_t& work_;
  std::int64_t spared_ = 0;  ///< work for later passes, whatever this one would take
  WayPass pass_{};
  Way way_;
  std::optional<Way> best_;
};

}  // namespace

WayCost cost_of(const Cluster& cluster, const Way& way) {
  WayCost cost{way.size(), 0, 0};
  for (const InstanceMove& one : way) cost = cost_with(cluster, cost, one);
  return cost;
}

std::int64_t usual_work(const Part& part) {
  constexpr std::int64_t kMost = 300'000;
  constexpr std::int64_t kPerPlace = 400;
  return std::min(kMost, kPerPlace * std::ssize(part.nodes) * std::ssize(part.instances));
}

std::optional<Way> short_way(const WayScope& scope, TrialState& state, WayAim& aim, WayCost limit,
                             std::int64_t& work) {
  return WayFinder(scope, state, aim, limit, work).run();
}

BalanceResult plan_of_way(const Cluster& cluster, const State& start, const Part& part,
                          const BalanceOptions& options, const Way& way) {
  WorkState work(cluster, start, part, options);
  BalanceResult plan;
  plan.score_before = work.score();
  plan.lower_bound = score_lower_bound(cluster, start, part.nodes);
  for (const auto& [id, move] : way) {
    const Placement before = work.state()[id];
    work.make(id, move);
    plan.steps.push_back({id, move, before, work.state()[id], work.score()});
  }
  plan.score_after = work.score();
  plan.state = work.state();
  return plan;
}

}  // namespace ballast::ganeti
