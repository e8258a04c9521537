// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/drain.hpp"

#include <algorithm>
#include <cassert>
#include <tuple>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/random.hpp"
#include "ganeti/allocate/local_disks.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/node_checks.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/locations.hpp"
#include "ganeti/planning/repair.hpp"

namespace ballast::ganeti {
namespace {

/// No disk can be copied from a node that is down.
bool is_allowed(const DrainTask& task, const State& state, InstanceId id, Move move) {
  const bool has_source = copied_mib(task.cluster, id, move) == 0 ||
                          !is_down(task.cluster[copy_source(move.kind, state[id])]);
  return has_source && (!task.may_make || task.may_make(state, id, move));
}

/// What a drain leaves wrong, in the order of the goals.
struct DrainFaults {
  std::int64_t left = 0;  ///< primaries and secondaries on the drained nodes
  std::int64_t without_n1 = 0;
  std::int64_t placement = 0;
  std::int64_t stranded = 0;
  std::int64_t full_units = 0;
  std::int64_t locations = 0;
  friend auto operator<=>(const DrainFaults&, const DrainFaults&) = default;
};

class DrainJudge {
 public:
  explicit DrainJudge(const DrainTask& task) : task_(task) {}

  [[nodiscard]] DrainFaults faults_in(const State& state) const {
    DrainFaults faults{.placement = placement_->of_whole(state).count,
                       .locations = locations_->of_whole(state).count};
    for (const NodeId id : task_.part.nodes) {
      const NodeState& now = state[id];
      if (task_.cluster[id].is_offline) {
        faults.left += std::ssize(now.forth_primaries) + std::ssize(now.forth_secondaries);
        continue;
      }
      faults.without_n1 += now.fails_n1;
      faults.placement += placement_->of_node(id, now).count;
      faults.full_units += space_->of_node(id, now).count;
    }
    faults.stranded = std::ssize(Takeovers(task_.cluster, state, task_.part.nodes).stranded());
    return faults;
  }

  /// The plain instances for which the plan leaves room count as moved.
  [[nodiscard]] DrainFaults faults_after(const BalanceResult& plan) const {
    State state = plan.state;
    for (const auto& [id, move] : non_redundant_moves(task_.cluster, plan.state, task_.part))
      apply(state, id, *evaluate_unchecked(task_.cluster, state, id, move));
    return faults_in(state);
  }

  /// The steps that break a soft limit, and the MiB to copy.
  [[nodiscard]] std::pair<std::int64_t, std::int64_t> toll_of(const BalanceResult& plan) const {
    State state = task_.start;
    std::int64_t forced = 0;
    for (const BalanceStep& step : plan.steps) {
      forced += soft_refusal(task_.cluster, state, step.instance, step.move).has_value();
      apply(state, step.instance,
            *evaluate_unchecked(task_.cluster, state, step.instance, step.move));
    }
    return {forced, total_copied_mib(task_.cluster, plan.steps)};
  }

  /// The MiB that the steps add to N+1 shortfalls, even briefly.
  [[nodiscard]] std::int64_t shortfall_of(const BalanceResult& plan) const {
    State state = task_.start;
    std::int64_t mib = 0;
    for (const BalanceStep& step : plan.steps) {
      mib += added_shortfall(task_.cluster, state, step.instance, step.move);
      apply(state, step.instance,
            *evaluate_unchecked(task_.cluster, state, step.instance, step.move));
    }
    return mib;
  }

  [[nodiscard]] std::size_t broken_rules(const BalanceResult& plan) const {
    return breaches_of(task_.cluster, plan.state, task_.part).size();
  }

  /// Whether the drain is complete, and adds no fault.
  [[nodiscard]] bool is_clean(const DrainFaults& faults) const {
    return faults.left <= unmovable_ && faults.without_n1 <= before_.without_n1 &&
           faults.placement <= before_.placement && faults.stranded <= before_.stranded &&
           faults.full_units <= before_.full_units && faults.locations <= before_.locations;
  }

  [[nodiscard]] std::int64_t unmovable() const { return unmovable_; }
  [[nodiscard]] const std::vector<InstanceId>& evacuees() const { return evacuees_; }

 private:
  [[nodiscard]] std::vector<InstanceId> find_evacuees() const {
    auto ids = filtered(task_.part.instances, [&](InstanceId id) {
      return is_considered(task_.cluster, task_.start, task_.options, id);
    });
    for (const InstanceId id : non_redundant_to_drain(task_.cluster, task_.start, task_.part))
      append_once(ids, id);
    return ids;
  }

  const DrainTask& task_;
  std::unique_ptr<Goal> placement_ = repair_goal(task_.cluster, task_.part, RepairScope::Unpriced);
  std::unique_ptr<Goal> space_ = space_goal(task_.cluster);
  std::unique_ptr<Goal> locations_ = location_goal(task_.cluster, task_.part);
  DrainFaults before_ = faults_in(task_.start);
  std::vector<InstanceId> evacuees_ = find_evacuees();
  std::int64_t unmovable_ =
      std::ranges::count_if(
          task_.part.instances,
          [this](InstanceId id) { return is_left_behind(task_.cluster, task_.start, id); }) -
      std::ssize(evacuees_);
};

class DrainPacker {
 public:
  DrainPacker(const DrainTask& task, const DrainJudge& judge)
      : task_(task), cluster_(task.cluster), judge_(judge), trial_(task.start) {
    const auto& all = judge.evacuees();
    const auto share = [&](std::int64_t Instance::* amount) {
      const double total =
          sum_of(all, [&](InstanceId id) { return as_double(cluster_[id].*amount); });
      for (const InstanceId id : all)
        weights_[id] += as_double(cluster_[id].*amount) / std::max(1.0, total);
    };
    share(&Instance::memory_mib);
    share(&Instance::disk_mib);
  }

  MoveSequence run() {
    std::vector<InstanceId> all = judge_.evacuees();
    std::ranges::stable_sort(all, std::greater{}, [&](InstanceId id) { return weights_.at(id); });
    Packing best = repacked({}, all, {});
    if (judge_.is_clean(best.faults)) return steps_of(best);

    Packing current = best;
    const auto rounds = [&] {
      return all.size() * (best.left.empty() ? kRoundsForGoals : kRoundsToFinish);
    };
    for (std::size_t round = 0; round < rounds() && work_ > 0 && !judge_.is_clean(best.faults);
         ++round) {
      // Compilers evaluate arguments in different orders, so each draw has its own statement.
      const Noise noise{.is_random = random_.chance(50), .detour_percent = 80};
      Packing next = repacked(current, some_of(current), noise);
      if (distance(next) <= distance(current)) current = std::move(next);
      if (current.merit() < best.merit()) best = current;
      // An instance that stays for long pushes others out, which leads out of a local optimum.
      for (const InstanceId id : current.left) weights_[id] += kWeightOfRound;
    }

    // The random choices that the goals do not need are taken back.
    work_ = kWork / 4;
    for (const InstanceId id : all) {
      if (work_ <= 0) break;
      if (Packing next = repacked(best, {id}, {}); next.merit() <= best.merit())
        best = std::move(next);
    }
    return steps_of(best);
  }

 private:
  static constexpr std::int64_t kWork = 1'200'000;     // in tried routes; it takes about a second
  static constexpr std::size_t kRoundsToFinish = 400;  // for each instance
  static constexpr std::size_t kRoundsForGoals = 40;
  static constexpr std::size_t kMostTakenOut = 5;
  static constexpr std::size_t kMostDetourTargets = 8;
  static constexpr double kWeightOfRound = 2e-4;
  /// These are in the unit of PlacementRank::cost.
  static constexpr double kMigrationCost = 0.3;
  static constexpr double kInterruptionCost = 100;

  /// One move, and a second one if both nodes change.
  struct Route {
    InstanceId instance;
    Move move;
    NodeId last_secondary{};

    [[nodiscard]] bool is_detour() const { return !last_secondary.is_none(); }
    [[nodiscard]] Move second() const { return {MoveKind::ReplaceSecondary, last_secondary}; }
    [[nodiscard]] Placement end(const Placement& from) const {
      return is_detour() ? after(after(from, move), second()) : after(from, move);
    }
  };

  /// How the search departs from the best choice for each instance.
  struct Noise {
    bool is_random;
    unsigned detour_percent;  ///< how often a second copy, a full unit and a location do not count
  };

  struct Packing {
    std::vector<Route> routes;
    std::vector<InstanceId> left;
    DrainFaults faults;
    std::int64_t detour_mib = 0;

    [[nodiscard]] std::pair<DrainFaults, std::int64_t> merit() const {
      return {faults, detour_mib};
    }
  };

  /// It is progress to trade a large instance that stays for smaller ones.
  [[nodiscard]] std::pair<double, DrainFaults> distance(const Packing& packing) const {
    return {sum_of(packing.left, [&](InstanceId id) { return weights_.at(id); }), packing.faults};
  }

  [[nodiscard]] bool is_local(InstanceId id) const {
    return mirroring_of(cluster_[id].disk_template) == Mirroring::None;
  }

  /// The instances that stay and a few others, in random order.
  std::vector<InstanceId> some_of(const Packing& packing) {
    // Instances that share a node compete with each other, so they are often taken out together.
    std::vector<Route> routes = packing.routes;
    random_.shuffle(routes);
    if (!routes.empty() && random_.chance(70)) {
      const NodeId node = targets_[random_.index(targets_.size())];
      std::stable_partition(routes.begin() + 1, routes.end(), [&](const Route& route) {
        const Placement end = route.end(task_.start[route.instance]);
        return end.primary == node || end.secondary == node;
      });
    }
    routes.resize(std::min(routes.size(), 1 + random_.index(kMostTakenOut)));

    std::vector<InstanceId> ids = packing.left;
    random_.shuffle(ids);
    ids.resize(std::min(ids.size(), kMostTakenOut));
    append_all(ids, mapped(routes, &Route::instance));
    if (random_.chance(25)) random_.shuffle(ids);
    return ids;
  }

  Packing repacked(const Packing& old, std::vector<InstanceId> ids, const Noise& noise) {
    trial_.back_to(0);
    Packing next;
    next.left = filtered(old.left, [&](InstanceId id) { return !contains(ids, id); });
    for (const Route& route : old.routes) {
      if (contains(ids, route.instance)) continue;
      if (follow(route)) {
        next.routes.push_back(route);
      } else {
        ids.push_back(route.instance);
      }
    }

    // A route can free space on a node that stays, so the instances get a second chance.
    for (int pass = 0; pass < 2; ++pass) {
      for (const InstanceId id : std::exchange(ids, {})) {
        if (const auto route = place(id, noise)) {
          next.routes.push_back(*route);
        } else {
          ids.push_back(id);
        }
      }
    }

    append_all(next.left, ids);
    std::ranges::sort(next.left);
    for (const Route& route : next.routes)
      next.detour_mib += route.is_detour() ? cluster_[route.instance].disk_mib : 0;
    // While an instance stays, the other goals would only hold the search back.
    next.faults = {.left = judge_.unmovable() + std::ssize(next.left)};
    if (next.left.empty()) {
      next.faults = judge_.faults_in(trial_.state());
      work_ -= std::ssize(task_.part.instances);
    }
    return next;
  }

  bool make(InstanceId id, Move move) {
    const State& state = trial_.state();
    --work_;
    if (!is_allowed(task_, state, id, move)) return false;
    auto effect = evaluate(cluster_, state, id, move, task_.options.ignore_soft_errors);
    if (!effect) return false;
    for (const auto& [node, now] : changed_nodes(*effect)) {
      if (n1_shortfall(cluster_[node], now) > n1_shortfall(cluster_[node], state[node]))
        return false;
    }
    trial_.make(id, std::move(*effect));
    return true;
  }

  bool follow(const Route& route) {
    const TrialState::Mark mark = trial_.mark();
    if (make(route.instance, route.move) &&
        (!route.is_detour() || make(route.instance, route.second())))
      return true;
    trial_.back_to(mark);
    return false;
  }

  /// A cheap test that spares most routes in a full cluster.
  [[nodiscard]] bool may_hold(NodeId node, const Instance& instance) const {
    return !cluster_.has_storage || std::ranges::all_of(instance.disks, [&](const Disk& disk) {
      const std::int32_t index = capacity_index(cluster_[node], disk.unit);
      if (index < 0) return disk.unit.is_none();
      const Capacity& space = trial_.state()[node].capacity(index);
      return space.is_shared || space.free_mib >= disk.taken_mib;
    });
  }

  /// All end on online nodes.
  [[nodiscard]] std::vector<Route> routes_of(InstanceId id) const {
    const State& state = trial_.state();
    const MoveKinds kinds = is_local(id) ? MoveKinds{false, 1, {MoveKind::FailoverToAny}}
                                         : move_kinds(cluster_, state, task_.options, id);
    const auto has_space = [&](NodeId node) {
      return node == state[id].primary || node == state[id].secondary ||
             may_hold(node, cluster_[id]);
    };
    std::vector<NodeId> few = filtered(targets_, has_space);
    std::vector<Route> routes;
    for_each_move(kinds, state[id], few, [&](Move move) {
      const Placement end = after(state[id], move);
      if (!cluster_[end.primary].is_offline &&
          (end.secondary.is_none() || !cluster_[end.secondary].is_offline))
        routes.push_back({id, move});
    });
    if (!has_secondary(cluster_[id].disk_template)) return routes;

    if (few.size() > kMostDetourTargets) {
      few = filtered(roomiest_first(cluster_, state, task_.part), has_space);
      few.resize(kMostDetourTargets);
    }
    for_each_move(kinds, state[id], few, [&](Move move) {
      const Placement half = after(state[id], move);
      if (half.primary != move.target ||
          !evaluate(cluster_, state, id, move, task_.options.ignore_soft_errors))
        return;
      for (const NodeId node : few) {
        if (node != half.primary && node != half.secondary) routes.push_back({id, move, node});
      }
    });
    return routes;
  }

  /// Follows the best route that is valid.
  std::optional<Route> place(InstanceId id, const Noise& noise) {
    const std::vector<Route> routes = routes_of(id);
    work_ -= std::ssize(targets_) + std::ssize(routes) / 2;
    if (routes.empty()) return std::nullopt;

    const Placement from = trial_.state()[id];
    // While its primary is replaced, an instance runs on its secondary.
    const bool strains_secondary =
        added_shortfall(cluster_, trial_.state(), id, {MoveKind::Failover, {}}) > 0;
    const TrialState::Mark mark = trial_.mark();
    trial_.make(id, if_gone(cluster_, trial_.state(), id));
    const Placer placer(cluster_, view_of(trial_.state()), targets_, cluster_[id]);
    const bool may_detour = random_.chance(noise.detour_percent);
    const double migration = cannot_migrate(cluster_[id]) ? kInterruptionCost : kMigrationCost;

    auto ranked = mapped(routes, [&](const Route& route) {
      PlacementRank rank = placer.rank(route.end(from));
      rank.cost +=
          migration * as_double(std::ranges::count(row_of(route.move.kind).legs, Leg::Swap));
      if (noise.is_random) rank.cost = random_.unit();
      if (may_detour) rank = {.broken_limits = rank.broken_limits, .cost = rank.cost};
      const bool is_risky = strains_secondary && route.move.kind == MoveKind::ReplacePrimary;
      return std::tuple(rank.broken_limits, is_risky && !may_detour, rank.full_units,
                        route.is_detour() && !may_detour, rank.location_conflicts, rank.cost,
                        &route);
    });
    trial_.back_to(mark);

    std::ranges::make_heap(ranked, std::greater{});
    for (; !ranked.empty(); ranked.pop_back()) {
      std::ranges::pop_heap(ranked, std::greater{});
      if (const Route* route = std::get<const Route*>(ranked.back()); follow(*route)) return *route;
    }
    return std::nullopt;
  }

  MoveSequence steps_of(const Packing& packing) {
    const BalanceOptions& options = task_.options;
    MoveSequence steps;
    const auto add = [&](const Route& route) {
      if (!follow(route)) return;
      steps.push_back({route.instance, route.move});
      if (route.is_detour()) steps.push_back({route.instance, route.second()});
    };

    trial_.back_to(0);
    for (const Route& route : packing.routes) {
      if (!is_local(route.instance)) add(route);
    }
    // An instance whose disks must stay can at least run elsewhere.
    for (const InstanceId id : packing.left) {
      if (move_kinds(cluster_, trial_.state(), options, id).failover)
        add({id, {MoveKind::Failover, {}}});
    }
    for (const Route& route : packing.routes) {
      if (is_local(route.instance) && may_move_local_disks(cluster_[route.instance], options))
        add(route);
    }
    return steps;
  }

  const DrainTask& task_;
  const Cluster& cluster_;
  const DrainJudge& judge_;
  TrialState trial_;
  std::vector<NodeId> targets_ = target_nodes(cluster_, task_.part);
  std::map<InstanceId, double> weights_;  ///< at first, the shares of memory and disk
  Random random_{1};
  std::int64_t work_ = kWork;
};

BalanceResult packed_plan(const DrainTask& task, const DrainJudge& judge) {
  BalanceResult plan = plan_of_way(task.cluster, task.start, task.part, task.options,
                                   DrainPacker(task, judge).run());
  // A step without a purpose is explained by the score that it gains.
  double score = plan.score_before;
  for (BalanceStep& step : plan.steps) {
    if (step.score >= std::exchange(score, step.score)) step.purpose = "is needed for the drain";
  }
  return plan;
}

}  // namespace

std::optional<BalanceResult> better_drain(const DrainTask& task, const BalanceResult& known) {
  const Cluster& cluster = task.cluster;
  const BalanceOptions& options = task.options;
  assert(options.evacuation);
  if (cluster.is_recovering || known.stop == BalanceStop::ReferenceWouldDie ||
      options.min_score > BalanceOptions{}.min_score)
    return std::nullopt;
  const DrainJudge judge(task);
  if (judge.evacuees().empty()) return std::nullopt;

  // The greedy plan starts the instances that are down first, which matters more than even units.
  const bool prefers_placer = cluster.has_storage && !task.is_optimized &&
                              std::ranges::none_of(judge.evacuees(), [&](InstanceId id) {
                                return is_down(cluster, id, task.start[id]);
                              });
  DrainFaults fewest = judge.faults_after(known);
  if (!prefers_placer && fewest == DrainFaults{}) return std::nullopt;

  const auto still_running = [&](const BalanceResult& plan) {
    return std::ranges::count_if(judge.evacuees(), [&](InstanceId id) {
      return cluster[plan.state[id].primary].is_offline;
    });
  };
  std::optional<BalanceResult> best;
  const auto offer = [&](BalanceResult plan, bool wins_tie) {
    if ((options.max_length >= 0 && std::ssize(plan.steps) > options.max_length) ||
        (task.fits && !task.fits(plan.steps)))
      return;
    // It is worse to leave an instance running on the node than any number of mirrors.
    if (still_running(plan) > still_running(known)) return;
    const DrainFaults faults = judge.faults_after(plan);
    if (faults > fewest ||
        (faults == fewest &&
         (!wins_tie || judge.toll_of(plan) > judge.toll_of(best ? *best : known))))
      return;
    // An optimized plan puts N+1 during its steps before every goal but the drain itself.
    if (task.is_optimized && faults.left == fewest.left && faults.without_n1 == fewest.without_n1 &&
        judge.shortfall_of(plan) > judge.shortfall_of(known))
      return;
    // Its placement rules come even before N+1.
    if (task.is_optimized && faults.left == fewest.left &&
        judge.broken_rules(plan) > judge.broken_rules(known))
      return;
    fewest = faults;
    best = std::move(plan);
  };
  // If no instance can leave, there are no nodes to choose, and the plan remains that of htools.
  BalanceResult packed = packed_plan(task, judge);
  const bool has_chosen = !packed.steps.empty();
  offer(std::move(packed), prefers_placer && has_chosen);
  // The packer stops at its first clean plan, even if that copies an instance twice.
  const bool has_detour = best && std::ssize(best->steps) > judge.faults_in(task.start).left;
  if (judge.is_clean(fewest) && !has_detour) return best;

  const MoveFilter may_make = std::bind_front(is_allowed, std::cref(task));
  BalanceResult repaired = repair_goals({cluster, task.part, options, true, may_make}, task.start);
  append_non_redundant_moves(cluster, task.part, options, repaired);
  offer(std::move(repaired), has_detour);
  return best;
}

}  // namespace ballast::ganeti
