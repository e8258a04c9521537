// SPDX-License-Identifier: BSD-2-Clause
// The fast search for the best step.
#include "ganeti/balance/finder.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/harm_guard.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"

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
/// Scoring this many moves costs about as much as learning a tie.
constexpr std::size_t kEqualsPerTie = 48;
/// Without exclusive storage most ties are small, and learning them would not pay off.
constexpr std::size_t kEqualsPerSmallTie = 512;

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

// Estimated nanoseconds, which only decide between the screens.
constexpr double kCostOfElement = 0.3;
constexpr double kCostOfCachedInstance = 3;
constexpr double kCostOfExamination = 60;

ScreenChoice choice_for(Screen wanted, const Layout& layout, std::size_t movable) {
  const auto instances = static_cast<double>(movable);
  const auto targets = static_cast<double>(layout.targets.size());
  const double element = kCostOfElement * 1.5 * static_cast<double>(layout.channels.size());
  // A step computes three columns, and the rows of the instances on their nodes and as many more.
  const double step = instances * (kCostOfCachedInstance + 15 * element);
  return {wanted, step, instances * (5 * kCostOfExamination + targets * element)};
}

}  // namespace

/// Gives the gain cache the exact bounds and the model of the finder.
class FastFinder::CacheExaminer final : public Examiner {
 public:
  explicit CacheExaminer(FastFinder& finder) : finder_(finder), scratch_(finder.scratch_.front()) {
    const Arrays& arrays = finder.builder_.arrays();
    base_ = finder.plain_part_ + value_at(arrays.reserved_deviation, 0);
    for (const Deviation& deviation : arrays.deviations) base_ += value_at(deviation, 0);
  }

  // A cached bound may stem from a step with a smaller tolerance.
  [[nodiscard]] double limit() const override {
    return finder_.limit_.load(std::memory_order_relaxed) - base_ + 2 * finder_.tolerance_;
  }

  double examine(std::size_t index, MoveKind kind, std::size_t target) override {
    const Movable& movable = finder_.movable_[index];
    if (!finder_.has_room(movable, kind, target)) return kInfinity;
    if (std::exchange(job_for_, {index, kind}) != std::pair(index, kind))
      job_ = finder_.job_of(index, kind, scratch_);
    ++examined_;
    const double bound = finder_.candidate_bound(index, kind, target, job_);
    if (bound <= finder_.limit_.load(std::memory_order_relaxed)) {
      const NodeId node = kind == Failover ? NodeId() : finder_.layout_.targets[target];
      if (!finder_.confirm(movable.id, {bound, kind, node, target}, scratch_)) return kInfinity;
    }
    return bound - base_;
  }

  [[nodiscard]] std::size_t examined() const { return examined_; }

 private:
  FastFinder& finder_;
  Scratch& scratch_;
  double base_ = 0;  ///< the bound of a move that changes nothing
  std::pair<std::size_t, MoveKind> job_for_{std::numeric_limits<std::size_t>::max(), Failover};
  CandidateJob job_;
  std::size_t examined_ = 0;
};

FastFinder::FastFinder(const Cluster& cluster, const State& state, const Part& part,
                       const BalanceOptions& options, Screen screen)
    : cluster_(cluster),
      state_(state),
      options_(options),
      team_(threads_for(cluster, part, options)),
      layout_(make_screen_layout(cluster, state, part)),
      sheet_(cluster, state, part.nodes),
      plain_(cluster, state, part, options, &sheet_),
      builder_(cluster, state, layout_),
      reader_(cluster, state, options, layout_),
      movable_of_(cluster.instances.size(), -1),
      bounds_(layout_, builder_.arrays(), count_movable(cluster, part), team_),
      screen_(choice_for(screen, layout_, count_movable(cluster, part))),
      plain_part_(sheet_.plain_part()),
      queues_(team_.size()),
      scratch_(team_.size()) {
  for (const InstanceId id : part.instances) {
    if (layout_.class_of[id.index()] >= 0) movable_.push_back({id, {}});
  }
  make_blocks();
  places_.resize(movable_.size(), {0, 0, -1});
  for (auto* row : {&spread_, &factor_, &squeeze_}) row->resize(layout_.width);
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
  if (has_harmful_kinds(cluster_, state_, movable.id)) {
    for (std::size_t k = 0; k < kKinds; ++k) {
      if (is_harmful_kind(cluster_, state_, movable.id, static_cast<MoveKind>(k)))
        movable.source.possible[k] = false;
    }
  }
  const Placement& placement = state_[movable.id];
  const auto none = static_cast<std::int32_t>(layout_.targets.size());
  const bool is_regular = movable.source.is_considered && !movable.source.is_irregular;
  places_[index] = {
      layout_.position[placement.primary.index()],
      placement.secondary.is_none() ? none : layout_.position[placement.secondary.index()],
      is_regular ? layout_.class_of[movable.id.index()] : -1};
}

void FastFinder::moved(InstanceId instance, const Placement& before) {
  const Placement& after = state_[instance];
  for (const NodeId node : {before.primary, before.secondary, after.primary, after.secondary}) {
    if (!node.is_none() && !contains(moved_nodes_, node)) moved_nodes_.push_back(node);
  }
  reader_.moved(instance, before, affected_);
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
  if (!is_stale_ || cache_) {
    for (const std::size_t target : builder_.follow()) append_once(changed_targets_, target);
  }
  for (const NodeId node : nodes) {
    for (const auto* list : {&state_[node].forth_primaries, &state_[node].forth_secondaries})
      affected_.insert(affected_.end(), list->begin(), list->end());
  }
  for (const InstanceId id : affected_) {
    if (movable_of_[id.index()] >= 0)
      changed_.push_back(static_cast<std::size_t>(movable_of_[id.index()]));
  }
  affected_.clear();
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

void FastFinder::learn_tie(std::size_t index, std::size_t position, const MoveEffect& effect,
                           Scratch& scratch) {
  const std::size_t period = layout_.has_exclusive_storage ? kEqualsPerTie : kEqualsPerSmallTie;
  if (++scratch.equal_secondaries % period != 0) return;
  if (!scratch.ties) {
    scratch.ties.emplace(SecondaryTies::Inputs{cluster_, state_, layout_, builder_.arrays(),
                                               reader_, sheet_, movable_, places_});
  }
  scratch.ties->learn(index, position, effect);
}

SecondaryTies::Set FastFinder::lost_ties(std::size_t index, std::size_t position,
                                         Scratch& scratch) const {
  if (!scratch.ties) return 0;
  const Best& best = scratch.best;
  const bool wins_draw = best.choice.kind == StepChoice::Kind::Found &&
                         std::pair(movable_[index].id, order_of(ReplaceSecondary, position)) <
                             std::pair(best.choice.instance, best.order);
  return scratch.ties->lost(index, best.score, wins_draw);
}

bool FastFinder::confirm(InstanceId instance, const Candidate& candidate, Scratch& scratch) {
  const auto index = static_cast<std::size_t>(movable_of_[instance.index()]);
  const bool can_tie = candidate.kind == ReplaceSecondary;
  if (can_tie && scratch.ties &&
      scratch.ties->contains(lost_ties(index, candidate.position, scratch), index,
                             candidate.position))
    return true;
  const Move move{candidate.kind, candidate.target};
  const auto effect = evaluate(cluster_, state_, instance, move, options_.ignore_soft_errors);
  if (!effect) {
    ++scratch.rejected;
    return false;
  }
  const double score = scratch.tied ? scratch.tied->total_with(changed_nodes(*effect))
                                    : sheet_.total_with(changed_nodes(*effect));
  const double value = score + plain_.price_of(instance, *effect);
  if (value >= limit_.load(std::memory_order_relaxed)) {
    if (++scratch.equals == kManyEquals && layout_.targets.size() >= kManyTargets)
      scratch.tied.emplace(sheet_);
    if (can_tie) learn_tie(index, candidate.position, *effect, scratch);
  }
  if (!(value < current_)) return true;
  const Best next{{StepChoice::Kind::Found, instance, move, score, value - score},
                  order_of(candidate.kind, candidate.position),
                  value};
  if (!is_before(next, scratch.best) || (allows_ && !allows_(instance, move, *effect))) return true;
  scratch.best = next;
  lower_limit(value);
  return true;
}

void FastFinder::search_irregular(double current, Best& best) const {
  if (sum_of(scratch_, &Scratch::irregular) == 0) return;
  for (const Movable& movable : movable_) {
    if (!movable.source.is_considered || !movable.source.is_irregular) continue;
    StepChoice choice;
    double score = current;
    plain_.consider_all(movable.id, allows_, choice, score);
    if (choice.kind != StepChoice::Kind::Found) continue;
    const auto position =
        choice.move.target.is_none() ? 0 : layout_.position[choice.move.target.index()];
    const Best next{choice, order_of(choice.move.kind, static_cast<std::size_t>(position)), score};
    if (is_before(next, best)) best = next;
  }
}

void FastFinder::search_excess_targets(Scratch& scratch) {
  if (!cluster_.has_storage) return;
  for (std::size_t position = 0; position < layout_.targets.size(); ++position) {
    const NodeId target = layout_.targets[position];
    if (!has_excess_space(state_[target])) continue;
    for (const Movable& movable : movable_) {
      if (!movable.source.is_considered) continue;
      MoveKinds kinds = move_kinds(cluster_, state_, options_, movable.id);
      kinds.failover = false;
      for_each_move(kinds, state_[movable.id], std::span(&target, 1), [&](Move move) {
        confirm(movable.id, {0, move.kind, target, position}, scratch);
      });
    }
  }
}

void FastFinder::read_deviations() {
  const Arrays& a = builder_.arrays();
  for (std::size_t c = 0; c < layout_.width; ++c) {
    spread_[c] = a.deviations[c].spread;
    factor_[c] = a.deviations[c].factor;
    squeeze_[c] = a.deviations[c].squeeze;
  }
  const auto count = static_cast<double>(a.count);
  tolerance_ = kUlp * (4 * count + 1024) * (std::abs(current_) + std::abs(plain_part_) + 1);
}

double FastFinder::search_by_cache() {
  for (const std::size_t index : changed_) read_source(index, scratch_.front());
  // The means drift away from the centres of the arrays, which slowly costs precision.
  constexpr std::size_t kLeastLifetime = 256;
  const bool is_new = !cache_ || ++cache_age_ > kLeastLifetime + movable_.size() / 2;
  if (is_new) {
    builder_.centre();
    cache_.emplace(cluster_, layout_, builder_.arrays(), reader_, movable_, places_,
                   options_.ignore_soft_errors);
    cache_age_ = 0;
    is_stale_ = true;
  }
  read_deviations();
  CacheExaminer examiner(*this);
  const std::size_t before = cache_->work();
  cache_->search(changed_, changed_targets_, examiner);
  changed_.clear();
  changed_targets_.clear();
  if (is_new) return 0;
  return kCostOfElement * static_cast<double>(cache_->work() - before) +
         kCostOfCachedInstance * static_cast<double>(movable_.size()) +
         kCostOfExamination * static_cast<double>(examiner.examined());
}

StepChoice FastFinder::best(double current, const MoveCheck& allows) {
  get_ready();
  allows_ = allows;
  current_ = current;
  limit_ = current;
  Best best{{}, 0, current};
  for (Scratch& scratch : scratch_) {
    scratch.best = best;
    scratch.work = scratch.rejected = scratch.equals = scratch.equal_secondaries = 0;
    scratch.tied.reset();
    scratch.ties.reset();
  }
  const bool uses_cache = screen_.uses_cache() && GainCache::supports(builder_.arrays());
  const double cost = uses_cache ? search_by_cache() : search_by_chords();
  screen_.count_step(cost);
  search_excess_targets(scratch_.front());
  search_irregular(current, best);
  for (const Scratch& scratch : scratch_) {
    if (is_before(scratch.best, best)) best = scratch.best;
  }
  return best.choice;
}

// One candidate move on the arrays: whether there is room for it, and a bound of its score.

using enum MoveKind;

namespace {

bool makes_secondary(MoveKind kind) {
  return kind == ReplaceSecondary || kind == FailoverAndReplace;
}

}  // namespace

// Exact checks for what the boxes only know between limits.
bool FastFinder::has_room(const Movable& movable, MoveKind kind, std::size_t position) const {
  if (kind == Failover) return true;
  const bool relaxed = movable.source.relaxed[index_of(kind)];
  const Arrays& a = builder_.arrays();
  const Arrays::Room& room = relaxed ? a.hard : a.strict;
  const Amounts& demand =
      layout_.classes[static_cast<std::size_t>(layout_.class_of[movable.id.index()])];
  const auto is_refused = [&] {
    return reader_.is_refused(movable.id, kind, layout_.targets[position], relaxed);
  };
  if (demand.residents == 0) return !is_refused();
  const limits::Role role = makes_secondary(kind) ? limits::Role::Secondary : limits::Role::Primary;
#pragma GCC unroll 16
  for (std::size_t r = 0; r < limits::ResourceCount; ++r) {
    if (limits::counts_on(r, role) && demand.demands[r] > room.resources[r * a.stride + position])
      return false;
  }
  for (std::size_t u = 0; u < demand.units.size(); ++u) {
    if (demand.units[u] > room.units[u * a.stride + position]) return false;
  }
  return !is_refused();
}

CandidateJob FastFinder::job_of(std::size_t index, MoveKind kind, Scratch& scratch) const {
  const Arrays& a = builder_.arrays();
  const SourcePlace& place = places_[index];
  const Amounts& demand = layout_.classes[static_cast<std::size_t>(place.amounts)];
  const auto p = static_cast<std::size_t>(place.primary) * layout_.width;
  const auto s = static_cast<std::size_t>(place.secondary) * layout_.width;
  for (std::size_t c = 0; c < layout_.width; ++c) {
    double on_primary = -demand.primary[c];
    double on_secondary = 0;
    if (kind == ReplaceSecondary) on_primary = 0;
    if (kind == ReplaceAndFailover || kind == Failover) on_primary += demand.secondary[c];
    if (kind == ReplaceSecondary || kind == ReplaceAndFailover) on_secondary = -demand.secondary[c];
    if (kind == FailoverAndReplace || kind == Failover)
      on_secondary = demand.primary[c] - demand.secondary[c];
    const double squeeze = a.deviations[c].squeeze;
    const double shift = a.deviations[c].shift;
    const double d = on_primary * a.node_scale[p + c];
    const double e = on_secondary * a.node_scale[s + c];
    scratch.source[c] = d * (a.node_lean[p + c] - shift + squeeze * d) +
                        e * (a.node_lean[s + c] - shift + squeeze * e) - 2 * d * e;
    // What the target adds is shifted, too.
    scratch.source_delta[c] = d + e + shift / 2;
  }
  return {layout_.width,
          spread_.data(),
          factor_.data(),
          squeeze_.data(),
          scratch.source.data(),
          scratch.source_delta.data(),
          makes_secondary(kind) ? demand.secondary.data() : demand.primary.data()};
}

double FastFinder::reserved_part(std::size_t index, MoveKind kind, std::size_t position,
                                 Peers peers, double& failing) const {
  const Arrays& a = builder_.arrays();
  const SourcePlace& place = places_[index];
  const Movable& movable = movable_[index];
  const Amounts& demand = layout_.classes[static_cast<std::size_t>(place.amounts)];
  const Placement& placement = state_[movable.id];
  const auto p = static_cast<std::size_t>(place.primary);
  const auto s = static_cast<std::size_t>(place.secondary);
  const double need = demand.reserved;
  const double left = movable.source.reserved_left;
  const bool relaxed = movable.source.relaxed[index_of(kind)];
  const auto peer = [&](NodeId node, NodeId primary) {
    return peers == Peers::Ignored ? 0.0 : static_cast<double>(peer_memory(state_[node], primary));
  };
  double on_primary = 0;
  double on_secondary = 0;
  double on_target = 0;
  double after_target = 0;
  const auto grown = [&](double reserved, double entry) {
    return std::max(reserved, entry + need) - reserved;
  };
  switch (kind) {
    case ReplaceSecondary:
    case FailoverAndReplace: {
      const NodeId primary = kind == ReplaceSecondary ? placement.primary : placement.secondary;
      on_target = grown(a.reserved[position], peer(layout_.targets[position], primary));
      on_secondary = left - a.reserved[s];
      after_target = a.reserved[position] + on_target;
      break;
    }
    case ReplaceAndFailover:
      on_primary = grown(a.reserved[p], peer(placement.primary, layout_.targets[position]));
      on_secondary = left - a.reserved[s];
      break;
    case ReplacePrimary:
      on_secondary =
          left + grown(left, peer(placement.secondary, layout_.targets[position])) - a.reserved[s];
      break;
    case Failover:
      on_primary = grown(a.reserved[p], movable.source.peer_entry);
      on_secondary = left - a.reserved[s];
      break;
    default:
      break;
  }
  failing = 0;
  if (kind != Failover && demand.residents > 0) {
    const double room =
        makes_secondary(kind) ? a.unallocated[position] : a.unallocated[position] - demand.memory;
    const double reserved = makes_secondary(kind) ? after_target : a.reserved[position];
    if (a.failing[position] > 0)
      failing = 1;
    else if (relaxed && limits::fails_n1(room, reserved))
      failing = a.residents[position] + 1;
  }
  const Deviation& deviation = a.reserved_deviation;
  const double d = on_primary * a.reserved_scale[p];
  const double e = on_secondary * a.reserved_scale[s];
  const double f = kind == Failover ? 0 : on_target * a.reserved_scale[position];
  const auto change = [&](double x, double lean) {
    return x * (lean - deviation.shift + deviation.squeeze * x);
  };
  double x =
      deviation.spread + change(d, a.reserved_lean[p]) + change(e, a.reserved_lean[s]) - 2 * d * e;
  if (kind != Failover) x += change(f, a.reserved_lean[position]) - 2 * f * (d + e);
  return deviation.factor * std::sqrt(std::max(0.0, x)) + kReservedPrice * (d + e + f);
}

double FastFinder::candidate_bound(std::size_t index, MoveKind kind, std::size_t position,
                                   const CandidateJob& job) const {
  const Arrays& a = builder_.arrays();
  const Movable& movable = movable_[index];
  // A plain failover has no target: the row after the last target is all zeros.
  const std::size_t row = (kind == Failover ? a.count : position) * layout_.width;
  const double channels = candidate_sum(job, &a.node_lean[row], &a.node_scale[row]);
  const NodeId target = kind == Failover ? NodeId() : layout_.targets[position];
  const double plain = plain_part_ + movable.source.offset[index_of(kind)] +
                       reader_.target_offset(movable.id, kind, target);
  const auto bound_with = [&](Peers peers) {
    double failing = 0;
    const double reserved = reserved_part(index, kind, position, peers, failing);
    return plain + failing + (channels + reserved) - tolerance_;
  };
  if (can_ignore_peers_) {
    const double bound = bound_with(Peers::Ignored);
    if (bound > limit_.load(std::memory_order_relaxed)) return bound;
  }
  return bound_with(Peers::Counted);
}

}  // namespace ballast::ganeti::fast
