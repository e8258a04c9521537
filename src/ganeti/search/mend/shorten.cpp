// SPDX-License-Identifier: BSD-2-Clause
#include "shorten.hpp"

#include <algorithm>

#include "aim.hpp"
#include "ballast/ganeti/rules/placement_rules.hpp"
#include "ballast/ganeti/search/balance/candidates.hpp"
#include "ballast/ganeti/search/balance/way_by_end.hpp"

namespace ballast::ganeti {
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
