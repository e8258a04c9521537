// SPDX-License-Identifier: BSD-2-Clause
// The greedy search of hbal.
#include "ganeti/balance/balance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>

#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/evacuation.hpp"
#include "ganeti/balance/finder.hpp"
#include "ganeti/balance/harm_guard.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// The evacuation screen for as long as it can decide, and then the general fast search.
class StagedFinder final : public StepFinder {
 public:
  StagedFinder(const Cluster& cluster, const State& state, const Part& part,
               const BalanceOptions& options, Screen screen)
      : cluster_(cluster), state_(state), part_(part), options_(options), screen_(screen) {
    if (screen == Screen::Automatic) evacuator_.emplace(cluster, state, part, options);
  }

  StepChoice best(double current, const MoveCheck& allows) override {
    if (evacuator_ && !allows) {
      if (const auto choice = evacuator_->best(current)) return evacuation_ = *choice;
    }
    evacuator_.reset();
    if (!general_) general_.emplace(cluster_, state_, part_, options_, screen_);
    return general_->best(current, allows);
  }
  void moved(InstanceId instance, const Placement& before) override {
    // The screen can only follow its own choice.
    if (instance != evacuation_.instance || state_[instance].primary != evacuation_.move.target)
      evacuator_.reset();
    if (evacuator_) evacuator_->moved();
    if (general_) general_->moved(instance, before);
  }
  void get_ready_during(const std::function<void()>& task) override {
    if (general_) {
      general_->get_ready_during(task);
    } else {
      task();
    }
  }

 private:
  std::optional<fast::FastFinder> general_;
  std::optional<fast::Evacuator> evacuator_;
  StepChoice evacuation_;  ///< the last choice of `evacuator_`
  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
  Screen screen_;
};

}  // namespace

BalanceResult balance(const Cluster& cluster, const State& state, const Part& part,
                      const BalanceOptions& options, const StepSeen& seen) {
  return balance_until(cluster, state, part, options, seen, {});
}

BalanceResult balance_until(const Cluster& cluster, const State& state, const Part& part,
                            const BalanceOptions& options, const StepSeen& seen,
                            const Cancelled& is_cancelled, Screen screen) {
  BalanceResult result;
  result.state = state;
  if (options.max_length != 0 && fast::is_ordinary(cluster, state, part)) {
    StagedFinder finder(cluster, result.state, part, options, screen);
    balance_with(finder, cluster, part, options, seen, is_cancelled, result);
  } else {
    ScoreSheet sheet(cluster, result.state, part.nodes);
    PlainFinder finder(cluster, result.state, part, options, &sheet);
    balance_with(finder, cluster, part, options, seen, is_cancelled, result);
  }
  return result;
}

namespace {

bool is_worth_it(double current, double next, const BalanceOptions& options) {
  return next < current && (current > options.min_gain_limit || current - next >= options.min_gain);
}

std::int64_t steps_left(const BalanceResult& result, const BalanceOptions& options) {
  return options.max_length < 0
             ? -1
             : std::max<std::int64_t>(0, options.max_length - std::ssize(result.steps));
}

}  // namespace

void balance_with(StepFinder& finder, const Cluster& cluster, const Part& part,
                  const BalanceOptions& options, const StepSeen& seen,
                  const Cancelled& is_cancelled, BalanceResult& result) {
  result.score_before = full_score(cluster, result.state, part.nodes);
  result.score_after = result.score_before;
  result.lower_bound = score_lower_bound(cluster, result.state, part.nodes);
  const double stop = result.lower_bound + options.min_score;
  CompanionFinder companions(cluster, result.state, part, options);
  HarmGuard guard(cluster, result.state, part, options);
  const bool is_joint = companions.is_needed();
  // Makes the move, and tells the finders and whoever watches.
  const auto make = [&](InstanceId instance, Move move, double score) {
    const Placement before = result.state[instance];
    auto effect = evaluate(cluster, result.state, instance, move, options.ignore_soft_errors);
    assert(effect);
    guard.follow(instance, move, *effect);
    apply(result.state, instance, std::move(*effect));
    result.score_after = score;
    result.steps.push_back({instance, move, before, result.state[instance], score});
    finder.moved(instance, before);
    companions.moved(instance, before);
    if (seen) finder.get_ready_during([&] { seen(result.steps.back(), result.steps.size() - 1); });
  };
  for (;;) {
    const double current = result.score_after;
    if (steps_left(result, options) == 0 || (is_cancelled && is_cancelled())) {
      result.stop = BalanceStop::LengthLimit;
      return;
    }
    if (options.stops_by_score && !(current > stop)) {
      result.stop = BalanceStop::ScoreReached;
      return;
    }
    const StepChoice choice = guard.best(finder, current);
    if (is_joint && choice.kind != StepChoice::Kind::ReferenceWouldDie) {
      const double limit = choice.kind == StepChoice::Kind::Found ? choice.score : current;
      const auto joint = companions.best(limit, steps_left(result, options),
                                         [&](const JointMove& all) { return guard.allows(all); });
      if (joint && is_worth_it(current, joint->score, options)) {
        for (const auto& [instance, move] : joint->moves) {
          make(instance, move, 0);
          result.steps.back().score = result.score_after =
              full_score(cluster, result.state, part.nodes);
        }
        continue;
      }
    }
    if (choice.kind != StepChoice::Kind::Found) {
      result.stop = choice.kind == StepChoice::Kind::None ? BalanceStop::NoBetterMove
                                                          : BalanceStop::ReferenceWouldDie;
      return;
    }
    if (!is_worth_it(current, choice.score + choice.price, options)) {
      result.stop = BalanceStop::GainTooSmall;
      return;
    }
    make(choice.instance, choice.move, choice.score);
  }
}

PlainFinder::PlainFinder(const Cluster& cluster, const State& state, const Part& part,
                         const BalanceOptions& options, ScoreSheet* sheet)
    : cluster_(cluster),
      state_(state),
      part_(part),
      options_(options),
      targets_(target_nodes(cluster, part)),
      sheet_(sheet),
      has_prices_(cluster.rules.has_prices()) {}

void PlainFinder::moved(InstanceId instance, const Placement& before) {
  const Placement& now = state_[instance];
  for (const NodeId node : {before.primary, before.secondary, now.primary, now.secondary}) {
    if (sheet_ != nullptr && !node.is_none()) sheet_->update(node);
  }
}

double PlainFinder::score_after(InstanceId instance, const MoveEffect& effect) const {
  if (sheet_ != nullptr) return sheet_->total_with(changed_nodes(effect));
  State after = state_;
  MoveEffect copy = effect;
  apply(after, instance, std::move(copy));
  return full_score(cluster_, after, part_.nodes);
}

double PlainFinder::price_of(InstanceId instance, const MoveEffect& effect) const {
  if (!has_prices_) return 0;
  return price_change(cluster_,
                      {instance, &cluster_[instance], state_[instance], effect.placement, false},
                      view_of(state_));
}

bool PlainFinder::consider_all(InstanceId instance, const MoveCheck& allows, StepChoice& best,
                               double& best_score) const {
  const MoveKinds kinds = move_kinds(cluster_, state_, options_, instance);
  return for_each_move(kinds, state_[instance], targets_, [&](Move move) {
    const auto effect = evaluate(cluster_, state_, instance, move, options_.ignore_soft_errors);
    if (!effect) {
      if (effect.error().reason != FailReason::Internal) return true;
      best = {StepChoice::Kind::ReferenceWouldDie, instance, move, 0};
      return false;
    }
    const double score = score_after(instance, *effect);
    const double value = score + price_of(instance, *effect);
    if (best_score > value && (!allows || allows(instance, move, *effect))) {
      best = {StepChoice::Kind::Found, instance, move, score, value - score};
      best_score = value;
    }
    return true;
  });
}

StepChoice PlainFinder::best(double current, const MoveCheck& allows) {
  StepChoice best;
  double best_score = current;
  for (const InstanceId instance : part_.instances) {
    if (!is_considered(cluster_, state_, options_, instance)) continue;
    if (!consider_all(instance, allows, best, best_score)) break;
  }
  return best;
}

BalanceResult balance_plainly(const Cluster& cluster, const State& state, const Part& part,
                              const BalanceOptions& options, const StepSeen& seen) {
  BalanceResult result;
  result.state = state;
  PlainFinder finder(cluster, result.state, part, options, nullptr);
  balance_with(finder, cluster, part, options, seen, {}, result);
  return result;
}

namespace {

// The nodes that a step keeps busy: where the instance goes, and where it was.
std::vector<NodeId> nodes_of(const Cluster& cluster, const BalanceStep& step) {
  std::vector<NodeId> nodes{step.after.primary, step.after.secondary, step.before.primary};
  if (has_secondary(cluster[step.instance].disk_template)) nodes.push_back(step.before.secondary);
  std::erase_if(nodes, [](NodeId node) { return node.is_none(); });
  return nodes;
}

}  // namespace

std::vector<std::vector<std::size_t>> job_sets(const Cluster& cluster,
                                               const std::vector<BalanceStep>& steps) {
  std::vector<std::vector<std::size_t>>
      sets;  // built backwards: the last set first, each from its last step
  std::vector<NodeId> used;
  for (std::size_t i = steps.size(); i-- > 0;) {
    const std::vector<NodeId> nodes = nodes_of(cluster, steps[i]);
    if (sets.empty() || std::ranges::find_first_of(nodes, used) != nodes.end()) {
      sets.emplace_back();
      used.clear();
    }
    sets.back().push_back(i);
    used.insert(used.end(), nodes.begin(), nodes.end());
  }
  std::reverse(sets.begin(), sets.end());
  for (auto& set : sets) std::reverse(set.begin(), set.end());
  return sets;
}

std::vector<std::string> slow_search_causes(const Cluster& cluster, const State& state,
                                            const Part& part, const BalanceOptions& options) {
  if (const auto cause = fast::first_unsupported(cluster, state, part))
    return {fmt::format("using the slow search for all moves: {}", *cause)};
  const fast::Layout layout = fast::make_screen_layout(cluster, state, part);
  const fast::SourceReader reader(cluster, state, options, layout);
  std::map<std::string_view, std::vector<InstanceId>> irregular;
  for (const InstanceId id : part.instances) {
    if (!is_considered(cluster, state, options, id)) continue;
    if (const std::string_view cause = reader.irregularity(id); !cause.empty())
      irregular[cause].push_back(id);
  }
  std::vector<std::string> causes;
  for (const auto& [cause, ids] : irregular) {
    const std::string others = ids.size() > 1 ? fmt::format(" and {} more", ids.size() - 1) : "";
    causes.push_back(fmt::format("using the slow search for instance {}{}: {}",
                                 cluster[ids.front()].name, others, cause));
  }
  for (const NodeId node : layout.targets) {
    if (!fast::has_excess_space(state[node])) continue;
    causes.push_back(fmt::format(
        "using the slow search for moves to node {}: a storage unit has more free than total space",
        cluster[node].name));
  }
  return causes;
}

}  // namespace ballast::ganeti
