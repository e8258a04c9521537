// SPDX-License-Identifier: BSD-2-Clause
// Plans that put a few things right with the fewest moves.
#include "ganeti/planning/repair.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>
#include <limits>
#include <map>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/short_way.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/locations.hpp"
#include "ganeti/planning/search.hpp"

namespace ballast::ganeti {

namespace {

/// A way that puts as much right, or all, with fewer steps or less data where one is found within
/// `work`: each step, the steps off each node, and at last all of them are taken out and sought
/// anew.
MoveSequence shortened(const MendTask& task, const State& start, MoveSequence way,
                       std::int64_t work);

constexpr double kRounding = 1e-9;

/// Of a step that lowers no deficit itself.
std::string side_purpose(const Cluster& cluster, const BalanceStep& step) {
  if (step.move.joined == 0) return "frees capacity for a later step";
  for (const RuleId rule : cluster[step.instance].rules) {
    const PlacementRule& one = cluster.rules[rule];
    if (one.is_bond()) return fmt::format("moves with the other instances of {}", one.name);
  }
  return "moves with the instances that it must stay with";
}

void add_purposes(const MendTask& task, State state, std::vector<BalanceStep>& steps) {
  for (BalanceStep& step : steps) {
    step.purpose = task.goal.purpose(step.instance, state, step.after);
    if (step.purpose.empty()) step.purpose = side_purpose(task.cluster, step);
    apply(
        state, step.instance,
        *evaluate(task.cluster, state, step.instance, step.move, task.options.ignore_soft_errors));
  }
}

BalanceResult mend_allowed(const MendTask& task, const State& start) {
  const std::int64_t work = usual_work(task.part);
  const MoveSequence way = shortened(task, start, mend_greedily(task, start, work), work);
  BalanceResult plan = plan_of_way(task.cluster, start, task.part, task.options, way);
  add_purposes(task, start, plan.steps);
  return plan;
}

/// The same filter for MendTask::allows.
std::function<bool(const State&, InstanceId, const MoveEffect&)> allowed_effects(
    const Cluster& cluster, MoveFilter may_make) {
  if (!may_make) return {};
  return [&cluster, may_make = std::move(may_make)](const State& state, InstanceId id,
                                                    const MoveEffect& effect) {
    const auto move = move_between(cluster[id], state[id], effect.placement);
    return move && may_make(state, id, *move);
  };
}

}  // namespace

std::int64_t Deficit::whole_amount() const { return truncated(std::round(kUnitsOfShare * amount)); }

Deficit& Deficit::operator+=(const Deficit& other) {
  count += other.count;
  amount += other.amount;
  return *this;
}

bool is_less(const Deficit& a, const Deficit& b) {
  if (a.count != b.count) return a.count < b.count;
  return a.amount < b.amount - kRounding;
}

MendResult mend(const Cluster& cluster, const State& state, const Part& part,
                const BalanceOptions& options, const Goal& goal) {
  const MendTask task{cluster, part, options, goal};
  MendResult result;
  result.plan = mend_allowed(task, state);
  result.before = task.total(state);
  result.after = task.total(result.plan.state);
  return result;
}

BalanceResult mend_within(const MoveProblem& problem, const Goal& goal,
                          const MoveFilter& may_make) {
  return search_within(problem, [&](const MoveProblem& rest) {
    return mend_allowed({rest.cluster, rest.part, rest.options, goal,
                         allowed_effects(rest.cluster, rest.affordable(may_make))},
                        rest.start);
  });
}

Deficit MendTask::total(const State& state) const {
  Deficit sum = goal.of_whole(state);
  for (const NodeId node : part.nodes) sum += goal.of_node(node, state[node]);
  return sum;
}

std::optional<Deficit> MendTask::change(const State& state, InstanceId id,
                                        const MoveEffect& effect) const {
  // What an instance has to do with others can only be told of all of them together.
  Deficit sum =
      goal.of_instance(id, state, effect.placement) - goal.of_instance(id, state, state[id]);
  for (const MoveEffect::Changed& changed : changed_nodes(effect)) {
    const Deficit before = goal.of_node(changed.node, state[changed.node]);
    const Deficit now = goal.of_node(changed.node, changed.state);
    if (is_less(before, now)) return std::nullopt;
    sum += now - before;
  }
  if (allows && !allows(state, id, effect)) return std::nullopt;
  return sum;
}

double MendTask::price(const State& state, InstanceId id, const MoveEffect& effect) const {
  if (cluster[id].rules.empty()) return 0;
  return price_change(cluster, {id, &cluster[id], state[id], effect.placement}, view_of(state));
}

std::size_t MendTask::steps_left(std::size_t made) const {
  if (options.max_length < 0) return std::numeric_limits<std::size_t>::max();
  return static_cast<std::size_t>(options.max_length) - made;
}

namespace {

class LeftFinder {
 public:
  LeftFinder(const Cluster& cluster, const State& state, const Part& part,
             const BalanceOptions& options, const Goal& goal, const MoveDrawback& drawback)
      : cluster_(cluster),
        state_(state),
        part_(part),
        options_(options),
        goal_(goal),
        drawback_(drawback),
        targets_(roomiest_first(cluster, state, part)) {
    constexpr std::size_t kMostAsked = 48;  // fuller nodes have no better reasons
    targets_.resize(std::min(targets_.size(), kMostAsked));
    std::ranges::sort(targets_);
  }

  std::vector<LeftOver> run() {
    for (const NodeId node : part_.nodes) {
      if (goal_.of_node(node, state_[node]).count > 0) add_node(node);
    }
    for (const InstanceId id : part_.instances) {
      if (goal_.of_instance(id, state_, state_[id]).count == 0) continue;
      const Why reason = why(id);
      left_.push_back(
          {state_[id].primary, id,
           fmt::format("{} on {} ({}): {}", cluster_[id].alias, cluster_[state_[id].primary].alias,
                       goal_.complaint(id, state_), reason.text),
           reason.refusal});
    }
    return std::move(left_);
  }

 private:
  struct Why {
    std::string text;
    MaybeRefusal refusal;
  };

  void add_node(NodeId node) {
    const std::string what = goal_.describe(node, state_[node]);
    std::vector<InstanceId> here;
    for (const InstanceId id : part_.instances) {
      if (state_[id].primary == node || state_[id].secondary == node) here.push_back(id);
    }
    if (here.empty()) {
      left_.push_back({node, {}, what + ": no instance of this group is on the node", {}});
      return;
    }
    if (cluster_[node].is_offline) {  // each of them is to leave it
      for (const InstanceId id : here) {
        const Why reason = why(id);
        left_.push_back({node, id, fmt::format("{}: {} {}", what, cluster_[id].alias, reason.text),
                         reason.refusal});
      }
      return;
    }
    // Those that cannot move at all say least; of the others the smallest comes nearest.
    auto nearest = std::ranges::find_if(here, [&](InstanceId id) { return is_cut_off(id); });
    if (nearest == here.end())
      nearest = std::ranges::find_if(here, [&](InstanceId id) { return !drawback_of(id).empty(); });
    if (nearest == here.end())
      nearest = std::ranges::min_element(here, {}, [&](InstanceId id) {
        const bool is_still = !is_considered(cluster_, state_, options_, id);
        return std::pair(is_still, cluster_[id].memory_mib);
      });
    const Why reason = why(*nearest);
    left_.push_back({node,
                     {},
                     fmt::format("{}: {} {}", what, cluster_[*nearest].alias, reason.text),
                     reason.refusal});
  }

  /// Whether the instance has a move that lowers the deficit, and that `is_meant` accepts.
  template <class IsMeant>
  [[nodiscard]] bool has_helping_move(InstanceId id, const IsMeant& is_meant) const {
    const MendTask task{cluster_, part_, options_, goal_};
    bool helps = false;
    const auto look_at = [&](Move move, const MoveEffect& effect) {
      const auto change = task.change(state_, id, effect);
      helps = helps || (change && is_less(*change, {}) && is_meant(move));
      return helps;
    };
    sample_moves(cluster_, state_, options_, id, {targets_, 1, look_at});
    return helps;
  }

  /// Whether a move of it would help, had the plan not ended.
  [[nodiscard]] bool is_cut_off(InstanceId id) const {
    return options_.max_length >= 0 && has_helping_move(id, [&](Move move) {
             return !drawback_ || drawback_(id, move).empty();
           });
  }

  /// What speaks against the first move of it that would help.
  [[nodiscard]] std::string_view drawback_of(InstanceId id) const {
    std::string_view text;
    const auto has_drawback = [&](Move move) { return !(text = drawback_(id, move)).empty(); };
    return drawback_ && has_helping_move(id, has_drawback) ? text : "";
  }

  /// Which rule refuses most of the instance's moves; of equals the first.
  [[nodiscard]] Why why(InstanceId id) const {
    if (!is_considered(cluster_, state_, options_, id)) {
      const bool has_copies = mirroring_of(cluster_[id].disk_template) != Mirroring::None;
      return {has_copies ? "is excluded from moves" : "is not mirrored and cannot be moved", {}};
    }
    if (is_cut_off(id)) return {"could move, but the plan has reached its limits", {}};
    if (const std::string_view drawback = drawback_of(id); !drawback.empty())
      return {fmt::format("could move, but that would {}", drawback), {}};
    std::map<Rule, int> counts;
    std::map<Rule, Refusal> first;
    bool is_possible = false;
    const auto look_at = [&](Move move) {
      const auto effect = evaluate(cluster_, state_, id, move, options_.ignore_soft_errors);
      if (effect) {
        is_possible = true;
        return;
      }
      ++counts[effect.error().rule];
      first.try_emplace(effect.error().rule, effect.error());
    };
    for_each_move(move_kinds(cluster_, state_, options_, id), state_[id], targets_, look_at);
    if (counts.empty())
      return {is_possible ? "could move, but that would not help any further"
                          : "has no node to move to",
              {}};
    const auto most =
        std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
    const Refusal& refusal = first.at(most->first);
    return {"cannot move: " + refusal_text(cluster_, state_, cluster_[id], refusal) +
                (is_possible ? "; the allowed moves would not help" : ""),
            refusal};
  }

  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  const Goal& goal_;
  const MoveDrawback& drawback_;
  std::vector<NodeId> targets_;
  std::vector<LeftOver> left_;
};

}  // namespace

std::vector<LeftOver> left_over(const Cluster& cluster, const State& state, const Part& part,
                                const BalanceOptions& options, const Goal& goal,
                                const MoveDrawback& drawback) {
  return LeftFinder(cluster, state, part, options, goal, drawback).run();
}

namespace {

constexpr std::size_t kMostSoughtAnew = 6;  // steps at a time
constexpr std::size_t kMostPruned = 200;    // each step costs a replay of all

class WayShortener {
 public:
  WayShortener(const MendTask& task, const State& start, MoveSequence way)
      : task_(task), start_(start), trial_(start), way_(std::move(way)) {}

  MoveSequence run(std::int64_t work) {
    if (!make(way_)) return std::move(way_);
    reached_ = allowance_of(task_, trial_.state());
    const Deficit left = task_.total(trial_.state());
    if (way_.size() <= kMostPruned) prune(left);
    std::vector<NodeId> nodes;
    std::ranges::copy_if(task_.part.nodes, std::back_inserter(nodes), [&](NodeId node) {
      // From an offline node each goes by a step of its own.
      return !task_.cluster[node].is_offline && task_.goal.of_node(node, start_[node]).count > 0;
    });
    std::int64_t for_nodes = work / 2;
    for (std::size_t n = 0; n < nodes.size() && for_nodes > 0; ++n) {
      const auto is_there = [&](InstanceId id) {
        return start_[id].primary == nodes[n] || start_[id].secondary == nodes[n];
      };
      const auto sharing = static_cast<std::int64_t>(std::min(nodes.size() - n, kMostSharing));
      if (!std::ranges::all_of(way_, is_there, &InstanceMove::instance))
        for_nodes -= seek_anew(is_there, for_nodes / sharing);
    }
    if (left.count == 0 || way_.empty() || !mend_all(work / 2))
      seek_anew([](InstanceId) { return true; }, work / 2 + for_nodes);
    seek_by_end(work);
    return std::move(way_);
  }

 private:
  static constexpr std::size_t kMostSharing =
      32;  // smaller shares of the work are good for nothing

  /// From the start; false where a move is not allowed there, or makes a node worse.
  bool make(const MoveSequence& way) {
    trial_.back_to(0);
    return make_moves(task_, trial_, way);
  }

  /// Leaves out each step without which as much is put right.
  void prune(const Deficit& left) {
    for (std::size_t i = way_.size(); i-- > 0;) {
      if (way_[i].move.joined > 0) continue;  // a set is made whole or not at all
      MoveSequence fewer = way_;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
      if (make(fewer) && !is_less(left, task_.total(trial_.state()))) way_ = std::move(fewer);
    }
  }

  /// Something cheaper for the steps of these instances. Returns the work that it took.
  template <class IsMeant>
  std::int64_t seek_anew(IsMeant is_meant, std::int64_t work) {
    MoveSequence kept;
    MoveSequence taken;
    for (const InstanceMove& one : way_)
      (one.move.joined == 0 && is_meant(one.instance) ? taken : kept).push_back(one);
    if (taken.size() < 2 || taken.size() > kMostSoughtAnew) return 0;
    WayCost limit = cost_of(task_.cluster, taken);
    limit.memory_mib = 0;  // among those that copy as much the score has chosen
    std::int64_t rest = work - std::ssize(kept);
    if (const auto other =
            make(kept) ? way_within(task_, trial_, reached_, limit, rest) : std::nullopt) {
      way_ = std::move(kept);
      way_.insert(way_.end(), other->begin(), other->end());
    }
    return work - rest;
  }

  /// The steps that gained most may have barred the way to the rest.
  bool mend_all(std::int64_t work) {
    if (way_.size() > kMostSoughtAnew) return false;
    trial_.back_to(0);
    const WayCost limit{std::min(task_.steps_left(0), kMostSoughtAnew) + 1, 0, 0};
    const auto whole = way_within(task_, trial_, nothing(), limit, work);
    if (whole) way_ = *whole;
    return whole.has_value();
  }

  /// Where moves make way for each other, the cheapest way may have nothing in common with this
  /// one.
  void seek_by_end(std::int64_t work) {
    if (way_.size() > kMostByEnd || !make(way_)) return;
    const Allowance reached = allowance_of(task_, trial_.state());
    const std::int64_t left = task_.total(trial_.state()).count;
    trial_.back_to(0);
    std::optional<MoveSequence> other;
    if (left > 0)
      other = long_way_within(task_, trial_, nothing(),
                              {std::min(task_.steps_left(0), kMostByEnd) + 1, 0, 0}, work / 4);
    // Each step more than there were faults is one that might be saved.
    const std::int64_t surplus = std::ssize(way_) - (task_.total(start_).count - left);
    const bool is_hard = way_.size() >= kMostSoughtAnew && task_.part.nodes.size() <= kFewNodes;
    if (!other)
      other = long_way_within(task_, trial_, reached, cost_of(task_.cluster, way_),
                              surplus <= 0 ? work / 16
                              : is_hard    ? 3 * work
                                           : work / 2);
    if (other) way_ = std::move(*other);
  }

  [[nodiscard]] Allowance nothing() const {
    return {std::vector<Deficit>(start_.nodes.size()), {}};
  }

  const MendTask& task_;
  const State& start_;
  TrialState trial_;
  MoveSequence way_;
  Allowance reached_;
};

MoveSequence shortened(const MendTask& task, const State& start, MoveSequence way,
                       std::int64_t work) {
  return WayShortener(task, start, std::move(way)).run(work);
}

/// Repairs rank by rank. A beam search then looks for a way that serves all ranks at once.
class GoalRepair {
 public:
  explicit GoalRepair(const RepairTask& task)
      : task_(task),
        cluster_(task.cluster),
        placement_(repair_goal(cluster_, task.part,
                               task.is_routine ? RepairScope::Unpriced : RepairScope::Everything)),
        space_(space_goal(cluster_)),
        locations_(location_goal(cluster_, task.part)),
        hosts_(target_nodes(cluster_, task.part)),
        estimate_(cluster_, hosts_) {}

  BalanceResult run(const State& start) {
    MoveSequence way = fix_placement(start);
    append_all(way, free_space(end_of(start, way), way.size()));
    const std::size_t by_ranks = way.size();
    std::int64_t work = beam_work();
    const bool is_open = needs_beam(end_of(start, way));
    while (is_open && work > 0) {
      const MoveSequence more = beam(end_of(start, way), placing_.steps_left(way.size()), work);
      append_all(way, more);
      if (more.empty() || hosts_.size() <= kFewNodes) break;
    }
    if (is_open && by_ranks > 0 && hosts_.size() <= kFewNodes) {
      // The steps of the first rank may have taken the memory that a takeover needs.
      work = beam_work();
      const MoveSequence other = beam(start, placing_.steps_left(0), work);
      const auto rank = [&](const MoveSequence& one) {
        return std::pair(distance(end_of(start, one)), cost_of(cluster_, one));
      };
      if (rank(other) < rank(way)) way = other;
    }
    append_all(way, separate_locations(end_of(start, way), way.size()));
    BalanceResult plan = plan_of_way(cluster_, start, task_.part, task_.options, way);
    describe(start, plan);
    return plan;
  }

  void describe(const State& start, BalanceResult& plan) {
    State state = start;
    for (BalanceStep& step : plan.steps) {
      step.purpose = placement_->purpose(step.instance, state, step.after);
      if (step.purpose.empty()) step.purpose = space_->purpose(step.instance, state, step.after);
      if (step.purpose.empty())
        step.purpose = locations_->purpose(step.instance, state, step.after);
      const std::int64_t shortage =
          step.purpose.empty() ? estimate_.shortage_mib(state, hosts_) : 0;
      make(state, {step.instance, step.move});
      if (!step.purpose.empty()) continue;
      const bool helps =
          &step == &plan.steps.back() || estimate_.shortage_mib(state, hosts_) < shortage;
      step.purpose = helps && step.move.joined == 0
                         ? "fixes N+1: it makes room for the instances of a node that fails"
                         : side_purpose(cluster_, step);
    }
  }

 private:
  /// A beam search in a large group works on this many failures at a time.
  static constexpr std::size_t kMostWatched = 4;

  /// The violations of each rank, and then their amounts in millionths.
  [[nodiscard]] std::pair<FaultCounts, std::pair<std::int64_t, std::int64_t>> distance(
      const State& state) const {
    const Deficit placement = placing_.total(state);
    const Deficit space = freeing_.total(state);
    return {{placement.count, std::ssize(stranded_in(state)), space.count},
            {placement.whole_amount(), space.whole_amount()}};
  }

  [[nodiscard]] std::int64_t beam_work() const {
    return task_.is_brief ? kBeamWork / 8 : kBeamWork;
  }

  [[nodiscard]] Takeovers::Stranded stranded_in(const State& state) const {
    return Takeovers(cluster_, state, hosts_).stranded();
  }

  void make(State& state, const InstanceMove& one) const {
    apply(state, one.instance, *evaluate_unchecked(cluster_, state, one.instance, one.move));
  }

  [[nodiscard]] State end_of(State state, const MoveSequence& way) const {
    for (const InstanceMove& one : way) make(state, one);
    return state;
  }

  [[nodiscard]] MoveSequence mended(const MendTask& task, const State& start) const {
    if (task.total(start).count == 0) return {};
    const std::int64_t work = usual_work(task.part) / (task_.is_brief ? 16 : 1);
    return shortened(task, start, mend_greedily(task, start, work), work);
  }

  /// Ends the way before a move that gives up a takeover, and before those that only prepare it.
  MoveSequence keeping_takeovers(const MendTask& task, State state, MoveSequence way) {
    if (way.empty()) return way;
    Takeovers takeovers(cluster_, state, hosts_);
    Deficit least = task.total(state);
    std::size_t count = 0;
    for (std::size_t i = 0; i < way.size(); ++i) {
      const auto [id, move] = way[i];
      const Placement before = state[id];
      const bool is_allowed = !task_.may_make || task_.may_make(state, id, move);
      make(state, way[i]);
      if (!is_allowed || !takeovers.follow(state, id, before)) {
        is_cut_ = true;
        way.resize(count);
      } else if (const Deficit now = task.total(state); move.joined <= 1 && is_less(now, least)) {
        least = now;
        count = i + 1;
      }
    }
    return way;
  }

  /// A unit is filled only if that fixes more.
  MoveSequence fix_placement(const State& start) {
    MoveSequence way = mended(placing_, start);
    const State end = end_of(start, way);
    if (is_less(freeing_.total(start), freeing_.total(end))) {
      MendTask sparing = placing_;
      sparing.allows = [&](const State& state, InstanceId id, const MoveEffect& effect) {
        return !is_less({}, added_fullness(cluster_, state, effect)) &&
               (!placing_.allows || placing_.allows(state, id, effect));
      };
      MoveSequence other = mended(sparing, start);
      if (!is_less(placing_.total(end), placing_.total(end_of(start, other))))
        way = std::move(other);
    }
    return task_.is_routine ? keeping_takeovers(placing_, start, way) : way;
  }

  /// Repairs a goal of a lower rank with the steps that are left, and keeps the goals of `kept`.
  MoveSequence mended_below(const std::vector<const MendTask*>& kept, const Goal& goal,
                            const State& start, std::size_t made) {
    BalanceOptions options = task_.options;
    if (options.max_length >= 0) options.max_length -= static_cast<std::int64_t>(made);
    const auto keeps_them = [&](const State& state, InstanceId id, const MoveEffect& effect) {
      return std::ranges::all_of(kept, [&](const MendTask* higher) {
        const auto change = higher->change(state, id, effect);
        return change && !is_less({}, *change);
      });
    };
    const MendTask task{cluster_, task_.part, options, goal, keeps_them};
    return keeping_takeovers(task, start, mended(task, start));
  }

  /// A location conflict is accepted only if that frees more.
  MoveSequence free_space(const State& start, std::size_t made) {
    MoveSequence way = mended_below({&placing_}, *space_, start, made);
    const State end = end_of(start, way);
    if (!is_less(separating_.total(start), separating_.total(end))) return way;
    MoveSequence other = mended_below({&placing_, &separating_}, *space_, start, made);
    return is_less(freeing_.total(end), freeing_.total(end_of(start, other))) ? way : other;
  }

  MoveSequence separate_locations(const State& start, std::size_t made) {
    MendTask placing = placing_;
    placing.allows = [&](const State& state, InstanceId id, const MoveEffect& effect) {
      const bool restarts = needs_restart(cluster_[id], state[id], effect.placement);
      return (task_.restarts_for_location || !restarts) &&
             (!placing_.allows || placing_.allows(state, id, effect));
    };
    return mended_below({&placing, &freeing_}, *locations_, start, made);
  }

  [[nodiscard]] bool needs_beam(const State& state) const {
    return is_cut_ || std::ranges::any_of(stranded_in(state), [&](const auto& entry) {
             return estimate_.pooled_shortage_mib(state, entry.first) == 0;
           });
  }

  MoveSequence beam(const State& start, std::size_t most_moves, std::int64_t& work) {
    const Takeovers::Stranded known = stranded_in(start);
    BeamAim aim;
    std::vector<NodeId> watched;
    for (const NodeId node : hosts_) {
      const bool is_hopeless =
          known.contains(node) && estimate_.pooled_shortage_mib(start, node) > 0;
      if (is_hopeless) ++aim.least[1];
      if (!is_hopeless) watched.push_back(node);
      if (aim.focus.size() < kMostWatched &&
          ((known.contains(node) && !is_hopeless) || space_->of_node(node, start[node]).count > 0))
        aim.focus.push_back(node);
    }
    if (hosts_.size() > kFewNodes) watched = aim.focus;
    const double node_mib = sum_of(hosts_, [&](NodeId node) { return cluster_[node].total_mem; }) /
                            static_cast<double>(hosts_.size());
    // No move makes the placement worse, so it need not be measured once it is right.
    const bool is_placed = placing_.total(start).count == 0;
    aim.estimate = [&](TrialState& trial) {
      const State& state = trial.state();
      Deficit sum = freeing_.total(state);
      if (!is_placed) sum += placing_.total(state);
      return static_cast<double>(sum.count) / 10 + sum.amount +
             static_cast<double>(estimate_.shortage_mib(state, watched)) / std::max(1.0, node_mib);
    };
    aim.faults = [&](TrialState& trial) -> std::optional<FaultCounts> {
      const State& state = trial.state();
      const Takeovers::Stranded now = stranded_in(state);
      const bool has_new =
          std::ranges::any_of(now, [&](const auto& one) { return !known.contains(one.first); });
      if (has_new && task_.is_routine) return std::nullopt;
      // To trade some failures for another is no repair.
      return FaultCounts{placing_.total(state).count,
                         std::ssize(now) + (has_new ? std::ssize(known) : 0),
                         freeing_.total(state).count};
    };
    return beam_way(placing_, start, aim, most_moves, work);
  }

  const RepairTask& task_;
  const Cluster& cluster_;
  std::unique_ptr<Goal> placement_;
  std::unique_ptr<Goal> space_;
  std::unique_ptr<Goal> locations_;
  std::vector<NodeId> hosts_;
  TakeoverEstimate estimate_;
  MendTask placing_{cluster_, task_.part, task_.options, *placement_,
                    allowed_effects(cluster_, task_.may_make)};
  MendTask freeing_{cluster_, task_.part, task_.options, *space_};
  MendTask separating_{cluster_, task_.part, task_.options, *locations_};
  bool is_cut_ = false;  ///< keeping_takeovers() has dropped a repair.
};

std::string why_unrepaired(const RepairTask& task, const State& state, GoalRank rank,
                           const Violation& violation) {
  const std::string_view limited =
      task.options.max_length >= 0 ? " within the limits of the plan" : "";
  if (rank == GoalRank::Location)
    return fmt::format("no moves to another location were found{} that keep the other goals",
                       limited);
  if (rank == GoalRank::Space) {
    return fmt::format(
        "no moves were found{} that free enough; add space, or move disks with hcheck --what-if "
        "tier=",
        limited);
  }
  const std::int64_t mib = TakeoverEstimate(task.cluster, target_nodes(task.cluster, task.part))
                               .pooled_shortage_mib(state, violation.node);
  if (mib > 0)
    return fmt::format("the other nodes lack {} MiB of memory, wherever the instances run", mib);
  return fmt::format("no moves were found{} that make room; see hcheck --what-if node={}", limited,
                     task.cluster[violation.node].alias);
}

}  // namespace

BalanceResult repair_goals(const RepairTask& task, const State& start) {
  return GoalRepair(task).run(start);
}

void describe_repair(const RepairTask& task, const State& start, BalanceResult& plan) {
  GoalRepair(task).describe(start, plan);
}

std::int64_t count_violations(const RepairTask& task, const State& state) {
  const auto placement = repair_goal(task.cluster, task.part);
  std::int64_t count =
      MendTask{task.cluster, task.part, task.options, *placement}.total(state).count;
  for (const GoalRow& goal : goal_table()) {
    if (goal.rank != GoalRank::Placement)
      count += std::ssize(goal.violations(task.cluster, state, task.part));
  }
  // The offline secondary of a split instance is no node of this group.
  count += std::ranges::count_if(task.part.instances, [&](InstanceId id) {
    const NodeId secondary = state[id].secondary;
    return !secondary.is_none() && task.cluster[secondary].is_offline &&
           !contains(task.part.nodes, secondary);
  });
  assert(count > 0 || meets_goals(task.cluster, state, task.part));
  return count;
}

std::vector<LeftOver> unrepaired(const RepairTask& task, const State& state) {
  std::vector<LeftOver> left = left_over(task.cluster, state, task.part, task.options,
                                         *repair_goal(task.cluster, task.part));
  for (const GoalRow& goal : goal_table()) {
    if (goal.rank == GoalRank::Placement) continue;
    for (const Violation& one : goal.violations(task.cluster, state, task.part))
      left.push_back(
          {one.node, {}, one.text + ": " + why_unrepaired(task, state, goal.rank, one), {}});
  }
  return left;
}

}  // namespace ballast::ganeti
