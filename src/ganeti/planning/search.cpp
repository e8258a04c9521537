// SPDX-License-Identifier: BSD-2-Clause
// The searches for such a plan.
#include "ganeti/planning/search.hpp"

#include <algorithm>
#include <cassert>
#include <map>
#include <set>
#include <tuple>

#include "core/collect.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/short_way.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/planning/builder.hpp"

namespace ballast::ganeti {
namespace {

// Up to kFewNodes the score chooses among all moves that are as good; beyond, among those of
// some instances to some of the roomiest nodes.
constexpr std::size_t kSomeOfEach = 4;
constexpr std::int64_t kMostInVain = 200'000;  // evaluations

struct MendWorth {
  Deficit change;
  double price = 0;
  std::int64_t mib = 0;

  friend bool operator<(const MendWorth& a, const MendWorth& b) {
    if (is_less(a.change, b.change)) return true;
    if (is_less(b.change, a.change)) return false;
    return std::tie(a.price, a.mib) < std::tie(b.price, b.mib);
  }
};

struct MendChoice {
  MendWorth worth;
  double score = 0;
  MoveSequence way;

  [[nodiscard]] bool is_before(const std::optional<MendChoice>& other) const {
    if (!other || worth < other->worth) return true;
    const auto rest = [](const MendChoice& one) {
      const auto& [instance, move] = one.way.front();
      return std::tuple(one.score, instance, move.target, row_index(move.kind));
    };
    return !(other->worth < worth) && rest(*this) < rest(*other);
  }
};

class GreedyMender {
 public:
  GreedyMender(const MendTask& task, const State& start)
      : task_(task),
        work_(task.cluster, start, task.part, task.options),
        width_(task.part.nodes.size() <= kFewNodes ? kAllTargets : kSomeOfEach) {}

  MoveSequence run(std::int64_t work) {
    while (steps_left() > 0) {
      targets_ = roomiest_first(task_.cluster, work_.state(), task_.part);
      std::stable_partition(targets_.begin(), targets_.end(),
                            [&](NodeId node) { return !is_wrong(node); });
      const std::optional<MendChoice> choice = next_choice();
      const auto next = choice ? choice->way : way_out(task_, work_.state(), steps_left(), work);
      if (!next) break;
      for (const InstanceMove& one : *next) take(one);
    }
    return std::move(way_);
  }

 private:
  [[nodiscard]] std::size_t steps_left() const { return task_.steps_left(way_.size()); }

  /// With many nodes all instances are judged anew only when nothing else is left.
  std::optional<MendChoice> next_choice() {
    const auto best = [&] {
      auto single = best_single();
      return single ? single : best_set();
    };
    if (width_ != kAllTargets && !way_.empty()) {
      if (auto choice = best()) return choice;
    }
    const bool is_given_up = is_hurried() && in_vain_ > 2 * kMostInVain;
    for (const InstanceId id : task_.part.instances) {
      if (!is_given_up || is_left_behind(task_.cluster, work_.state(), id)) judge(id);
    }
    return best();
  }

  [[nodiscard]] bool is_misplaced(InstanceId id) const {
    return task_.goal.of_instance(id, work_.state(), work_.state()[id]).count > 0;
  }

  [[nodiscard]] bool is_wrong(NodeId node) const {
    return !node.is_none() && task_.goal.of_node(node, work_.state()[node]).count > 0;
  }
  [[nodiscard]] bool is_on_wrong_node(InstanceId id) const {
    return is_wrong(work_.state()[id].primary) || is_wrong(work_.state()[id].secondary);
  }

  /// Whether the instance may be of any help.
  [[nodiscard]] bool is_concerned(InstanceId id) const {
    return is_on_wrong_node(id) || is_misplaced(id);
  }

  /// Returns how many moves were evaluated.
  template <class Visit>
  std::int64_t each_helping_move(InstanceId id, std::size_t width, Visit visit) const {
    const State& state = work_.state();
    const Deficit own = task_.goal.of_instance(id, state, state[id]);
    if (own.count == 0 && !is_on_wrong_node(id)) return 0;  // put right since it was judged
    bool has_helped = false;
    const auto look_at = [&](Move move, const MoveEffect& effect) {
      const auto change = task_.change(state, id, effect);
      if (!change) return false;
      if (!is_less(*change, {})) return true;
      const MendWorth worth{*change, task_.price(state, id, effect),
                            copied_mib(task_.cluster, id, move)};
      visit(move, effect, worth);
      has_helped = has_helped || worth.price <= 0;
      return worth.price <= 0;
    };
    MoveSample sample{targets_, width, look_at};
    if (own.count > 0) {
      auto only = task_.goal.only_targets(id, state);
      if (only) sample.targets = *only = targets_among(targets_, *only);
      sample.is_wanted = [&](Move move) {
        return is_less(task_.goal.of_instance(id, state, after(state[id], move)), own);
      };
      const std::int64_t evaluated = sample_moves(task_.cluster, state, task_.options, id, sample);
      if (!is_on_wrong_node(id)) return evaluated;
      sample.is_wanted = {};
      sample.targets = targets_;
    }
    if (width_ != kAllTargets) {
      // The roomiest mostly do; a kind of move that they refuse is not worth asking all others.
      sample.targets = sample.targets.first(std::min(targets_.size(), kSomeOfEach * 2));
      const std::int64_t evaluated = sample_moves(task_.cluster, state, task_.options, id, sample);
      if (!is_left_behind(task_.cluster, work_.state(), id) && (has_helped || is_hurried()))
        return evaluated;
      sample.targets = targets_;
    }
    return sample_moves(task_.cluster, state, task_.options, id, sample);
  }

  /// Where a goal asks more of a large cluster than it has, thousands of instances would ask every
  /// node in vain. Then only the roomiest are asked, but for what is on an offline node.
  [[nodiscard]] bool is_hurried() const { return width_ != kAllTargets && in_vain_ > kMostInVain; }

  /// Notes what the best move of the instance is worth now.
  void judge(InstanceId id) {
    worths_.erase(id);
    if (!is_concerned(id)) return;
    const auto note = [&](Move, const MoveEffect&, const MendWorth& worth) {
      MendWorth& best = worths_.try_emplace(id, worth).first->second;
      best = std::min(best, worth);
    };
    const std::int64_t evaluated = each_helping_move(id, width_ == kAllTargets ? width_ : 1, note);
    if (!worths_.contains(id)) in_vain_ += evaluated;
  }

  /// Steps since then have mostly made less of what was noted, so only the leader is judged anew.
  std::optional<MendChoice> best_single() {
    while (!worths_.empty()) {
      const auto [id, noted] = *std::ranges::min_element(
          worths_, [](const auto& a, const auto& b) { return a.second < b.second; });
      judge(id);
      if (worths_.contains(id) && !(noted < worths_[id])) {
        if (auto choice = best_by_score(noted)) return choice;
        worths_.erase(id);
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<MendChoice> best_by_score(const MendWorth& least) const {
    std::optional<MendChoice> best;
    std::size_t seen = 0;
    for (auto noted = worths_.begin(); noted != worths_.end() && seen < width_; ++noted) {
      if (least < noted->second) continue;
      ++seen;
      each_helping_move(noted->first, width_,
                        [&](Move move, const MoveEffect& effect, const MendWorth& worth) {
                          if (least < worth) return;
                          MendChoice choice{worth, work_.score_of(effect), {{noted->first, move}}};
                          if (choice.is_before(best)) best = std::move(choice);
                        });
    }
    return best;
  }

  /// Instances that a rule keeps together go together.
  std::optional<MendChoice> best_set() {
    std::optional<MendChoice> best;
    std::set<InstanceId> seen;
    std::size_t found = 0;
    for (const InstanceId id : task_.part.instances) {
      if (seen.contains(id) || task_.cluster[id].rules.empty() || !is_concerned(id)) continue;
      const std::vector<InstanceId> all = companions_of(task_.cluster, work_.state(), id);
      seen.insert(all.begin(), all.end());
      if (all.size() < 2 || all.size() > steps_left()) continue;
      for (const NodeId target : targets_) {
        auto choice = may_help(all, target) ? set_to(all, target) : std::nullopt;
        if (!choice) continue;
        if (choice->is_before(best)) best = std::move(choice);
        if (++found >= width_) return best;
      }
    }
    return best;
  }

  /// Asked of rules alone, which is cheap.
  [[nodiscard]] bool may_help(const std::vector<InstanceId>& all, NodeId target) const {
    const State& state = work_.state();
    if (target == state[all.front()].primary) return false;
    const auto may_gain = [&](RuleId rule) {
      return !task_.cluster.rules[rule].is_bond() ||
             others_of_rule(task_.cluster, rule, target, false, view_of(state)) > 0;
    };
    // Where only its bonds can be broken, it has to go where others of them are.
    return task_.cluster.rules.limits_nodes || std::ranges::any_of(all, [&](InstanceId id) {
             return is_on_wrong_node(id) || std::ranges::any_of(task_.cluster[id].rules, may_gain);
           });
  }

  /// None where it does not help, or a node is worse after all of its moves.
  std::optional<MendChoice> set_to(const std::vector<InstanceId>& all, NodeId target) {
    const State& state = work_.state();
    const Goal& goal = task_.goal;
    const auto joint = joint_move(work_, all, target, [&](InstanceId id, const MoveEffect& effect) {
      Deficit sum = goal.of_instance(id, state, effect.placement);
      for (const auto& changed : changed_nodes(effect))
        sum += goal.of_node(changed.node, changed.state);
      return static_cast<double>(sum.count);
    });
    if (!joint) return std::nullopt;
    MendChoice choice{{}, joint->score, {}};
    std::map<NodeId, Deficit> before;
    for (const auto& [id, move] : joint->moves) {
      const Placement from = state[id];
      for (const NodeId node : {from.primary, from.secondary, target}) {
        if (!node.is_none()) before.try_emplace(node, goal.of_node(node, state[node]));
      }
      work_.make(id, move);
      choice.worth.change +=
          goal.of_instance(id, state, state[id]) - goal.of_instance(id, state, from);
      choice.worth.mib += copied_mib(task_.cluster, id, move);
      choice.way.push_back({id, move});
    }
    bool is_worse = false;
    for (const auto& [node, deficit] : before) {
      const Deficit now = goal.of_node(node, state[node]);
      is_worse = is_worse || is_less(deficit, now);
      choice.worth.change += now - deficit;
    }
    work_.take_back();
    if (is_worse || !is_less(choice.worth.change, {})) return std::nullopt;
    return choice;
  }

  void take(const InstanceMove& one) {
    const Placement from = work_.state()[one.instance];
    work_.make(one.instance, one.move);
    work_.keep();
    way_.push_back(one);
    if (width_ == kAllTargets) return;
    // On a node that is nearly right a smaller move may now be enough.
    for (const NodeId node : {from.primary, from.secondary}) {
      if (node.is_none() || task_.cluster[node].is_offline) continue;
      for (const auto* held : {&work_.state()[node].primaries, &work_.state()[node].secondaries}) {
        for (const InstanceId id : *held) {
          if (worths_.contains(id)) judge(id);
        }
      }
    }
  }

  const MendTask& task_;
  WorkState work_;
  std::size_t width_;
  std::vector<NodeId> targets_;
  std::map<InstanceId, MendWorth> worths_;  ///< of those that could help when they were last judged
  std::int64_t in_vain_ = 0;
  MoveSequence way_;
};

}  // namespace

MoveSequence mend_greedily(const MendTask& task, const State& start, std::int64_t work) {
  return GreedyMender(task, start).run(work);
}

namespace {

class MendAim final : public WayAim {
 public:
  MendAim(const MendTask& task, const State& state, const Allowance& allowance, std::int64_t& work)
      : task_(task),
        state_(state),
        allowance_(allowance),
        work_(work),
        whole_(task.goal.of_whole(state)) {
    for (const NodeId node : task.part.nodes) look_at(node);
  }

  bool is_reached() override { return open_.empty() && !is_less(allowance_.whole, whole_); }

  Help promise_of(InstanceId id, std::size_t moves_left) override {
    const Placement& at = state_[id];
    const std::size_t own = open_.count(at.primary) + open_.count(at.secondary);
    // A move relieves two nodes at most.
    if (open_.size() > own + 2 * (moves_left - 1)) return Help::None;
    const Deficit of_it =
        is_less(allowance_.whole, whole_) ? task_.goal.of_instance(id, state_, at) : Deficit();
    if (moves_left > 1) return own > 0 || of_it.count > 0 ? Help::Nearer : Help::Aside;
    if (is_less(allowance_.whole, whole_ - of_it)) return Help::None;
    --work_;
    return closes_all(if_gone(task_.cluster, state_, id)) ? Help::There : Help::None;
  }

  Help help_of(InstanceId id, const MoveEffect& effect) override {
    const auto change = task_.change(state_, id, effect);
    if (!change || is_less({}, *change) || task_.price(state_, id, effect) > 0) return Help::None;
    if (!is_less(*change, {})) return Help::Aside;
    return closes_all(effect) ? Help::There : Help::Nearer;
  }

  void moved(InstanceId id, const Placement& before) override {
    const Placement& now = state_[id];
    whole_ += task_.goal.of_instance(id, state_, now) - task_.goal.of_instance(id, state_, before);
    for (const NodeId node : {before.primary, before.secondary, now.primary, now.secondary}) {
      if (std::ranges::binary_search(task_.part.nodes, node)) look_at(node);
    }
  }

 private:
  [[nodiscard]] bool is_open(NodeId node, const NodeState& state) const {
    return is_less(allowance_.nodes[node.index()], task_.goal.of_node(node, state));
  }

  void look_at(NodeId node) {
    if (is_open(node, state_[node])) {
      open_.insert(node);
    } else {
      open_.erase(node);
    }
  }

  [[nodiscard]] bool closes_all(const MoveEffect& effect) const {
    return std::ssize(open_) == std::ranges::count_if(changed_nodes(effect), [&](const auto& one) {
             return open_.contains(one.node) && !is_open(one.node, one.state);
           });
  }

  const MendTask& task_;
  const State& state_;
  const Allowance& allowance_;
  std::int64_t& work_;
  Deficit whole_;
  std::set<NodeId> open_;  ///< more is wrong there than is allowed
};

/// Whether the node would be better off without all that may move.
bool can_be_relieved(const MendTask& task, TrialState& trial, NodeId node) {
  const State& state = trial.state();
  const NodeState before = state[node];
  const TrialState::Mark mark = trial.mark();
  for (const auto* held : {&before.forth_primaries, &before.forth_secondaries}) {
    for (const InstanceId id : *held) {
      if (!task.cluster[id].is_kept && is_considered(task.cluster, state, task.options, id))
        trial.make(id, if_gone(task.cluster, state, id));
    }
  }
  const bool is_better =
      is_less(task.goal.of_node(node, state[node]), task.goal.of_node(node, before));
  trial.back_to(mark);
  return is_better;
}

}  // namespace

Allowance allowance_of(const MendTask& task, const State& state) {
  Allowance allowance{std::vector<Deficit>(state.nodes.size()), task.goal.of_whole(state)};
  for (const NodeId node : task.part.nodes)
    allowance.nodes[node.index()] = task.goal.of_node(node, state[node]);
  return allowance;
}

std::optional<MoveSequence> way_within(const MendTask& task, TrialState& state,
                                       const Allowance& allowance, WayCost limit,
                                       std::int64_t& work) {
  MendAim aim(task, state.state(), allowance, work);
  if (aim.is_reached()) return MoveSequence();
  const std::vector<NodeId> targets = roomiest_first(task.cluster, state.state(), task.part);
  work -= std::ssize(targets) / 4;
  // Where the work ends early, what stands on the nodes in question has been tried.
  std::vector<InstanceId> instances = task.part.instances;
  std::stable_partition(instances.begin(), instances.end(), [&](InstanceId id) {
    return aim.promise_of(id, limit.steps + 1) == Help::Nearer;
  });
  return short_way({task.cluster, task.options, instances, targets}, state, aim, limit, work);
}

std::optional<MoveSequence> way_out(const MendTask& task, const State& state,
                                    std::size_t most_moves, std::int64_t& work) {
  constexpr std::size_t kLongest = 3;
  constexpr double kAnyLess = 1e-8;
  TrialState trial(state);
  Allowance allowance = allowance_of(task, state);
  std::vector<Deficit*> wrong;
  if (allowance.whole.count > 0) wrong.push_back(&allowance.whole);
  for (const NodeId node : task.part.nodes) {
    Deficit& one = allowance.nodes[node.index()];
    if (one.count > 0 && can_be_relieved(task, trial, node)) wrong.push_back(&one);
  }
  // A hopeless one must not use up the work before the easy ones had their turn.
  for (std::size_t moves = 2; moves <= std::min(most_moves, kLongest); ++moves) {
    for (Deficit* one : wrong) {
      if (work <= 0) return std::nullopt;
      const Deficit now = std::exchange(*one, *one - Deficit{0, kAnyLess});
      std::int64_t share = work / 2;
      work -= share;
      auto way = way_within(task, trial, allowance, {moves + 1, 0, 0}, share);
      work += share;
      if (way && !way->empty()) return way;
      *one = now;
    }
  }
  return std::nullopt;
}

std::optional<MoveSequence> long_way_within(const MendTask& task, TrialState& state,
                                            const Allowance& allowance, WayCost limit,
                                            std::int64_t work) {
  // Only what is wrong with nodes guides that search.
  if (is_less(allowance.whole, task.goal.of_whole(state.state()))) return std::nullopt;
  MendAim aim(task, state.state(), allowance, work);
  const auto lack = [&](NodeId node, const NodeState& now) {
    const Deficit deficit = task.goal.of_node(node, now);
    return is_less(allowance.nodes[node.index()], deficit)
               ? static_cast<double>(deficit.count) + deficit.amount / 4
               : 0;
  };
  const std::vector<NodeId> targets = target_nodes(task.cluster, task.part);
  return way_by_end({task.cluster, task.options, task.part.instances, targets}, state, aim, {lack},
                    limit, work);
}

namespace {

class BeamSearch {
 public:
  BeamSearch(const MendTask& task, const State& start, const BeamAim& aim, std::int64_t& work)
      : task_(task), start_(start), aim_(aim), work_(work), trial_(start) {}

  MoveSequence run(std::size_t most_moves) {
    const auto at_start = faults_after({});
    if (!at_start) return {};
    fewest_ = *at_start;
    for (const std::size_t width : {1U, 8U, 64U}) {
      // The first beam has tried every single move.
      if (is_solved() && best_.size() <= 2) break;
      descend(width, is_solved() ? best_.size() - 1 : most_moves);
      prune();
    }
    return best_;
  }

 private:
  static constexpr std::size_t kMostIdleMoves = 2;
  static constexpr std::int64_t kWorkOfJudging = 100;

  struct Branch {
    double estimate;
    std::int64_t interruptions;
    WayCost cost;
    MoveSequence way;
  };

  [[nodiscard]] bool is_solved() const { return fewest_ <= aim_.least; }
  /// An estimate takes time in proportion to the nodes.
  [[nodiscard]] std::int64_t unit_of_work() const { return 1 + std::ssize(task_.part.nodes) / 16; }

  std::optional<FaultCounts> faults_after(const MoveSequence& way) {
    work_ -= kWorkOfJudging * unit_of_work();
    trial_.back_to(0);
    return make_moves(task_, trial_, way) ? aim_.faults(trial_) : std::nullopt;
  }

  void descend(std::size_t width, std::size_t most_moves) {
    std::vector<MoveSequence> beam(1);
    double lowest = std::numeric_limits<double>::infinity();
    for (std::size_t moves = 1, idle = 0; moves <= most_moves && idle < kMostIdleMoves; ++moves) {
      std::vector<Branch> branches;
      for (const MoveSequence& way : beam) {
        if (work_ > 0) expand(way, branches);
      }
      if (branches.empty()) return;
      std::ranges::stable_sort(branches, {}, [](const Branch& one) {
        return std::tie(one.estimate, one.interruptions, one.cost);
      });
      idle = branches.front().estimate < lowest ? 0 : idle + 1;
      lowest = std::min(lowest, branches.front().estimate);
      beam = select(branches, width);
    }
  }

  void expand(const MoveSequence& way, std::vector<Branch>& branches) {
    trial_.back_to(0);
    [[maybe_unused]] const bool is_valid = make_moves(task_, trial_, way);
    assert(is_valid);
    const State& state = trial_.state();
    const std::vector<NodeId> targets = roomiest_first(task_.cluster, state, task_.part);
    const bool is_large = targets.size() > kFewNodes;
    std::vector<NodeId> sources = aim_.focus;
    if (is_large) append_all(sources, std::span(targets).first(kSomeOfEach));
    for (const InstanceId id : task_.part.instances) {
      if (is_large && !contains(sources, state[id].primary) &&
          !contains(sources, state[id].secondary))
        continue;
      const auto visit = [&](Move move, MoveEffect& effect) {
        const auto change = task_.change(state, id, effect);
        if (!change || is_less({}, *change) || task_.price(state, id, effect) > 0) return false;
        MoveSequence longer = way;
        longer.push_back({id, move});
        const std::int64_t interruptions = std::ranges::count_if(longer, [&](const auto& one) {
          return cannot_migrate(task_.cluster[one.instance]) &&
                 one.move.kind != MoveKind::ReplaceSecondary;
        });
        const TrialState::Mark mark = trial_.mark();
        trial_.make(id, std::move(effect));
        branches.push_back(
            {aim_.estimate(trial_), interruptions, cost_of(task_.cluster, longer), longer});
        trial_.back_to(mark);
        work_ -= unit_of_work();
        return true;
      };
      const std::size_t width = targets.size() > 4 * kSomeOfEach ? kSomeOfEach : kAllTargets;
      const std::int64_t evaluated =
          sample_moves(task_.cluster, state, task_.options, id, {targets, width, visit});
      work_ -= evaluated / 4;
    }
  }

  /// The memory that a way adds to each pair of nodes. Ways that agree in it and in their estimate
  /// differ only in their order, or in instances of the same size.
  using Shifts = std::map<std::pair<NodeId, NodeId>, std::int64_t>;
  [[nodiscard]] Shifts shifts_of(const MoveSequence& way) const {
    Shifts shifts;
    std::map<InstanceId, Placement> places;
    for (const auto& [id, move] : way) {
      Placement& at = places.try_emplace(id, start_[id]).first->second;
      shifts[{at.primary, at.secondary}] -= task_.cluster[id].memory_mib;
      at = after(at, move);
      shifts[{at.primary, at.secondary}] += task_.cluster[id].memory_mib;
    }
    return shifts;
  }

  /// The next beam, which is empty once a branch reaches the aim.
  std::vector<MoveSequence> select(const std::vector<Branch>& branches, std::size_t width) {
    std::vector<MoveSequence> beam;
    std::map<double, std::set<Shifts>> seen;
    for (const Branch& branch : branches) {
      // Most moves leave the estimate as it is, and must not crowd out the others.
      std::set<Shifts>& alike = seen[branch.estimate];
      if (alike.size() > width / 4 || !alike.insert(shifts_of(branch.way)).second) continue;
      if (const auto faults = faults_after(branch.way)) {
        if (std::pair(*faults, branch.way.size()) < std::pair(fewest_, best_.size())) {
          fewest_ = *faults;
          best_ = branch.way;
          if (is_solved()) return {};
        }
        beam.push_back(branch.way);
      }
      if (beam.size() == width || work_ <= 0) break;
    }
    return beam;
  }

  /// Leaves out the moves that only worked towards a fault that remains.
  void prune() {
    for (std::size_t i = best_.size(); i-- > 0 && best_.size() > 1;) {
      MoveSequence fewer = best_;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
      const auto faults = faults_after(fewer);
      bool is_as_good = faults && *faults <= fewest_;
      for (MoveSequence first = fewer; is_as_good && first.size() > i + 1;) {
        first.pop_back();
        is_as_good = faults_after(first).has_value();
      }
      if (is_as_good) best_ = std::move(fewer);
    }
  }

  const MendTask& task_;
  const State& start_;
  const BeamAim& aim_;
  std::int64_t& work_;
  TrialState trial_;
  MoveSequence best_;
  FaultCounts fewest_{};
};

}  // namespace

MoveSequence beam_way(const MendTask& task, const State& start, const BeamAim& aim,
                      std::size_t most_moves, std::int64_t& work) {
  return BeamSearch(task, start, aim, work).run(most_moves);
}

bool make_moves(const MendTask& task, TrialState& trial, const MoveSequence& way) {
  const State& state = trial.state();
  JoinedMoves joined;
  for (const InstanceMove& one : way) {
    const MoveKinds kinds = move_kinds(task.cluster, state, task.options, one.instance);
    if (for_each_move(kinds, state[one.instance], std::span(&one.move.target, 1),
                      [&](Move move) { return move.kind != one.move.kind; }))
      return false;
    auto effect =
        evaluate(task.cluster, state, one.instance, one.move, task.options.ignore_soft_errors);
    if (!effect || (one.move.joined == 0 && !task.change(state, one.instance, *effect)))
      return false;
    joined.before(task.cluster, state, one.instance, one.move.joined);
    trial.make(one.instance, std::move(*effect));
    if (joined.after(task.cluster, state)) return false;
  }
  return true;
}

}  // namespace ballast::ganeti
