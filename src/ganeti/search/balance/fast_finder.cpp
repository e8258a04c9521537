// SPDX-License-Identifier: BSD-2-Clause
#include "fast_finder.hpp"

#include "ballast/core/contains.hpp"
#include "ballast/ganeti/moves/ends.hpp"
#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <utility>

namespace ballast::ganeti::fast {

namespace {

using enum MoveKind;

bool is_before(const Best& a, const Best& b) {
  if (a.choice.kind != b.choice.kind) return a.choice.kind == StepChoice::Kind::Found;
  if (a.score != b.score) return a.score < b.score;
  if (a.choice.instance != b.choice.instance) return a.choice.instance < b.choice.instance;
  return a.order < b.order;
}

constexpr std::size_t kMostInBlock = 32;
// From both of these on, TiedTotals saves more than it costs.
constexpr std::size_t kManyEquals = 24;
constexpr std::size_t kManyTargets = 500;

/// Instances: below, a thread costs more than it saves.
constexpr std::size_t kLeastInstancesPerThread = 1500;

std::size_t count_movable(const Cluster& cluster, const Part& part) {
  return static_cast<std::size_t>(std::count_if(
      part.instances.begin(), part.instances.end(),
      [&](InstanceId id) { return cluster[id].is_movable && cluster[id].auto_balance; }));
}

std::size_t threads_for(const Cluster& cluster, const Part& part, const BalanceOptions& options) {
  return std::clamp<std::size_t>(count_movable(cluster, part) / kLeastInstancesPerThread, 1,
                                 static_cast<std::size_t>(std::max(1, options.threads)));
}

}  // namespace

FastFinder::FastFinder(const Cluster& cluster, const State& state, const Part& part,
                       const BalanceOptions& options)
    : cluster_(cluster),
      state_(state),
      options_(options),
      team_(threads_for(cluster, part, options)),
      layout_(make_layout(cluster, state, part)),
      sheet_(cluster, state, part.nodes),
      plain_(cluster, state, part, options, &sheet_),
      builder_(cluster, state, layout_),
      reader_(cluster, state, options, layout_),
      movable_of_(cluster.instances.size(), -1),
      bounds_(layout_, builder_.arrays(), count_movable(cluster, part), team_),
      plain_part_(sheet_.plain_part()),
      queues_(team_.size()),
      scratch_(team_.size()) {
  for (const InstanceId id : part.instances) {
    if (layout_.class_of[id.index()] >= 0) movable_.push_back({id, {}});
  }
  make_blocks();
  places_.resize(movable_.size(), {0, 0, -1});
  spread_.resize(layout_.width);
  factor_.resize(layout_.width);
  squeeze_.resize(layout_.width);
  shift_.resize(layout_.width);
  for (Scratch& scratch : scratch_) {
    scratch.source.resize(layout_.width);
    scratch.source_delta.resize(layout_.width);
  }
  changed_.resize(movable_.size());
  std::iota(changed_.begin(), changed_.end(), std::size_t{0});
}

void FastFinder::make_blocks() {
  const auto box = [&](const Movable& movable) {
    return layout_.box_of[static_cast<std::size_t>(layout_.class_of[movable.id.index()])];
  };
  std::stable_sort(movable_.begin(), movable_.end(),
                   [&](const Movable& a, const Movable& b) { return box(a) < box(b); });
  for (std::size_t i = 0; i < movable_.size(); ++i) {
    movable_of_[movable_[i].id.index()] = static_cast<std::int32_t>(i);
    if (blocks_.empty() || blocks_.back().box != box(movable_[i]) ||
        i - blocks_.back().begin == kMostInBlock)
      blocks_.push_back({i, i, box(movable_[i]), {}});
    blocks_.back().end = i + 1;
    block_of_.push_back(blocks_.size() - 1);
  }
}

void FastFinder::read_source(std::size_t index, Scratch& scratch) {
  Movable& movable = movable_[index];
  scratch.irregular -= movable.source.is_irregular ? 1 : 0;
  movable.source = reader_.read(movable.id);
  scratch.irregular += movable.source.is_irregular ? 1 : 0;
  const Placement& placement = state_[movable.id];
  const auto none = static_cast<std::int32_t>(layout_.targets.size());
  const bool is_regular = movable.source.is_considered && !movable.source.is_irregular;
  places_[index] = {
      layout_.position[placement.primary.index()],
      placement.secondary.is_none() ? none : layout_.position[placement.secondary.index()],
      is_regular ? layout_.class_of[movable.id.index()] : -1};
}

void FastFinder::count_irregular() {
  for (Scratch& scratch : scratch_) irregular_ += std::exchange(scratch.irregular, 0);
}

void FastFinder::moved(InstanceId instance, const Placement& before) {
  const Placement& after = state_[instance];
  for (const NodeId node : {before.primary, before.secondary, after.primary, after.secondary}) {
    if (!node.is_none() && !contains(moved_nodes_, node)) moved_nodes_.push_back(node);
  }
}

void FastFinder::get_ready_during(const std::function<void()>& task) {
  team_.run([&](std::size_t member) {
    if (member == 0) task();
    if (member == 1) get_ready();
  });
}

void FastFinder::get_ready() {
  if (moved_nodes_.empty()) return;
  const std::vector<NodeId> nodes = std::exchange(moved_nodes_, {});
  for (const NodeId node : nodes) {
    sheet_.update(node);
    builder_.update(node);
  }
  plain_part_ = sheet_.plain_part();
  if (!is_stale_) {
    for (const std::size_t target : builder_.follow()) {
      if (!contains(changed_targets_, target / kTargetBlock))
        changed_targets_.push_back(target / kTargetBlock);
    }
  }
  if (reader_.counts_pairs()) {
    reader_.count_pairs();
    is_stale_ = true;
    changed_.resize(movable_.size());
    std::iota(changed_.begin(), changed_.end(), std::size_t{0});
    return;
  }
  for (const NodeId node : nodes) {
    for (const auto* list : {&state_[node].forth_primaries, &state_[node].forth_secondaries}) {
      for (const InstanceId id : *list) {
        if (movable_of_[id.index()] >= 0)
          changed_.push_back(static_cast<std::size_t>(movable_of_[id.index()]));
      }
    }
  }
  std::sort(changed_.begin(), changed_.end());
  changed_.erase(std::unique(changed_.begin(), changed_.end()), changed_.end());
}

std::size_t FastFinder::order_of(MoveKind kind, std::size_t position) {
  return row_of(kind).has_target() ? row_index(kind) + kMoveKinds.size() * position : 0;
}

void FastFinder::lower_limit(double score) {
  double limit = limit_.load(std::memory_order_relaxed);
  while (score < limit && !limit_.compare_exchange_weak(limit, score, std::memory_order_relaxed)) {
  }
}

void FastFinder::confirm(InstanceId instance, const Candidate& candidate, Scratch& scratch) {
  const Move move{candidate.kind, candidate.target};
  const auto effect = evaluate(cluster_, state_, instance, move, options_.ignore_soft_errors);
  if (!effect) return;
  const double score = scratch.tied ? scratch.tied->total_with(changed_nodes(*effect))
                                    : sheet_.total_with(changed_nodes(*effect));
  if (score >= limit_.load(std::memory_order_relaxed) && ++scratch.equals == kManyEquals &&
      layout_.targets.size() >= kManyTargets)
    scratch.tied.emplace(sheet_);
  if (!(score < current_)) return;
  const Best next{{StepChoice::Kind::Found, instance, move, score},
                  order_of(candidate.kind, candidate.position),
                  score};
  if (is_before(next, scratch.best)) scratch.best = next;
  lower_limit(score);
}

void FastFinder::search_irregular(double current, Best& best) const {
  if (irregular_ == 0) return;
  for (const Movable& movable : movable_) {
    if (!movable.source.is_considered || !movable.source.is_irregular) continue;
    StepChoice choice;
    double score = current;
    plain_.consider_all(movable.id, choice, score);
    if (choice.kind != StepChoice::Kind::Found) continue;
    const auto position =
        choice.move.target.is_none() ? 0 : layout_.position[choice.move.target.index()];
    const Best next{choice, order_of(choice.move.kind, static_cast<std::size_t>(position)), score};
    if (is_before(next, best)) best = next;
  }
}

// Space beyond a unit's total is used up first and does not show in the fractions.
bool FastFinder::has_excess() const {
  if (!cluster_.has_storage) return false;
  return std::any_of(layout_.targets.begin(), layout_.targets.end(), [&](NodeId node) {
    const auto& capacities = state_[node].capacities;
    return std::any_of(capacities.begin(), capacities.end(), [](const Capacity& c) {
      return c.excess_mib != 0 || c.forth_excess_mib != 0;
    });
  });
}

StepChoice FastFinder::best(double current) {
  get_ready();
  if (has_excess()) return plain_.best(current);
  refresh(current);
  current_ = current;
  Best best{{}, 0, current};
  search_irregular(current, best);
  limit_ = best.score;
  for (Scratch& scratch : scratch_) {
    scratch.best = best;
    scratch.work = 0;
    scratch.equals = 0;
    scratch.tied.reset();
  }
  search();
  std::size_t work = 0;
  for (const Scratch& scratch : scratch_) {
    work += scratch.work;
    if (is_before(scratch.best, best)) best = scratch.best;
  }
  note_work(work);
  return best.choice;
}

}  // namespace ballast::ganeti::fast
