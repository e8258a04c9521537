// SPDX-License-Identifier: BSD-2-Clause
// Plans that put a few things right with the fewest moves.
#include "ganeti/planning/repair.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>

#include "ballast/ganeti/balance/candidates.hpp"
#include "ballast/ganeti/balance/short_way.hpp"
#include "ballast/ganeti/model/messages.hpp"
#include "ballast/ganeti/model/placement_rules.hpp"
#include "ballast/ganeti/planning/repair.hpp"
#include "ganeti/planning/search.hpp"

namespace ballast::ganeti {

/// A way that puts as much right, or all, with fewer steps or less data where one is found within
/// `work`: each step, the steps off each node, and at last all of them are taken out and sought
/// anew.
Way shortened(const MendTask& task, const State& start, Way way, std::int64_t work);

namespace {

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

}  // namespace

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
  const std::int64_t work = usual_work(part);
  const Way way = shortened(task, state, mend_greedily(task, state, work), work);
  MendResult result;
  result.plan = plan_of_way(cluster, state, part, options, way);
  add_purposes(task, state, result.plan.steps);
  result.before = task.total(state);
  result.after = task.total(result.plan.state);
  return result;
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
             const BalanceOptions& options, const Goal& goal)
      : cluster_(cluster),
        state_(state),
        part_(part),
        options_(options),
        goal_(goal),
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

  /// Whether a move of it would help, had the plan not ended.
  [[nodiscard]] bool is_cut_off(InstanceId id) const {
    if (options_.max_length < 0) return false;
    const MendTask task{cluster_, part_, options_, goal_};
    bool helps = false;
    const auto look_at = [&](Move, const MoveEffect& effect) {
      const auto change = task.change(state_, id, effect);
      helps = helps || (change && is_less(*change, {}));
      return helps;
    };
    sample_moves(cluster_, state_, options_, id, {targets_, 1, look_at});
    return helps;
  }

  /// Which rule refuses most of the instance's moves; of equals the first.
  [[nodiscard]] Why why(InstanceId id) const {
    if (!is_considered(cluster_, state_, options_, id)) {
      const bool has_copies = mirroring_of(cluster_[id].disk_template) != Mirroring::None;
      return {has_copies ? "is excluded from moves" : "is not mirrored and cannot be moved", {}};
    }
    if (is_cut_off(id)) return {"could move, but the plan has reached its limits", {}};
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
      return {is_possible ? "could move, but that would not help" : "has no node to move to", {}};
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
  std::vector<NodeId> targets_;
  std::vector<LeftOver> left_;
};

}  // namespace

std::vector<LeftOver> left_over(const Cluster& cluster, const State& state, const Part& part,
                                const BalanceOptions& options, const Goal& goal) {
  return LeftFinder(cluster, state, part, options, goal).run();
}

namespace {

constexpr std::size_t kMostSoughtAnew = 6;  // steps at a time
constexpr std::size_t kMostPruned = 200;    // each step costs a replay of all

class WayShortener {
 public:
  WayShortener(const MendTask& task, const State& start, Way way)
      : task_(task), start_(start), trial_(start), way_(std::move(way)) {}

  Way run(std::int64_t work) {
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
  bool make(const Way& way) {
    trial_.back_to(0);
    const State& state = trial_.state();
    const Cluster& cluster = task_.cluster;
    JoinedMoves joined;
    for (const InstanceMove& one : way) {
      if (!is_offered(one)) return false;
      auto effect =
          evaluate(cluster, state, one.instance, one.move, task_.options.ignore_soft_errors);
      if (!effect || (one.move.joined == 0 && !task_.change(state, one.instance, *effect)))
        return false;
      joined.before(cluster, state, one.instance, one.move.joined);
      trial_.make(one.instance, std::move(*effect));
      if (joined.after(cluster, state)) return false;
    }
    return true;
  }

  [[nodiscard]] bool is_offered(const InstanceMove& one) const {
    const State& state = trial_.state();
    const MoveKinds kinds = move_kinds(task_.cluster, state, task_.options, one.instance);
    return !for_each_move(kinds, state[one.instance], std::span(&one.move.target, 1),
                          [&](Move move) { return move.kind != one.move.kind; });
  }

  /// Leaves out each step without which as much is put right.
  void prune(const Deficit& left) {
    for (std::size_t i = way_.size(); i-- > 0;) {
      if (way_[i].move.joined > 0) continue;  // a set is made whole or not at all
      Way fewer = way_;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
      if (make(fewer) && !is_less(left, task_.total(trial_.state()))) way_ = std::move(fewer);
    }
  }

  /// Something cheaper for the steps of these instances. Returns the work that it took.
  template <class IsMeant>
  std::int64_t seek_anew(IsMeant is_meant, std::int64_t work) {
    Way kept;
    Way taken;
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
    std::optional<Way> other;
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
  Way way_;
  Allowance reached_;
};

}  // namespace

Way shortened(const MendTask& task, const State& start, Way way, std::int64_t work) {
  return WayShortener(task, start, std::move(way)).run(work);
}

}  // namespace ballast::ganeti
