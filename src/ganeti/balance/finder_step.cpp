// SPDX-License-Identifier: BSD-2-Clause
// One step of the fast search, and its ties.
#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/finder.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::fast {

// One step: the bounds brought up to date, and what they leave looked at, lowest bound first.

namespace {

using enum MoveKind;

constexpr std::array kAllKinds{Failover,           FailoverToAny,  ReplaceSecondary,
                               ReplaceAndFailover, ReplacePrimary, FailoverAndReplace};
/// What looking at one instance's row costs besides its entries, in entries.
constexpr std::size_t kWorkOfEntry = 64;
/// What open_targets costs for one block of targets. A lower value keeps the chords in use when the
/// gain cache is already faster.
constexpr std::size_t kWorkOfBlock = 64;
/// Exclusive storage has large ties, which the chords skip in bulk and the gain cache does not.
constexpr std::size_t kWorkOfExclusiveBlock = 12;
/// What the bound of one candidate costs.
constexpr std::size_t kWorkOfCandidate = 32;
/// What rebuilding costs for one kind of move of one instance, in entries.
constexpr std::size_t kWorkOfRebuild = 8;
// Estimated nanoseconds, which only decide between the screens.
constexpr double kCostOfWork = 1;
constexpr double kCostOfBoxChannel = 200;
constexpr double kCostOfRejection = 500;
/// Instances that are read; below, another thread costs more than it saves.
constexpr std::size_t kLeastReadsPerThread = 8;

template <class T>
T take_least(std::vector<T>& all) {
  const T least = std::exchange(*std::min_element(all.begin(), all.end()), all.back());
  all.pop_back();
  return least;
}

}  // namespace

void FastFinder::set_block(Block& block) const {
  for (const MoveKind kind : kAllKinds) {
    const double* own = bounds_.own(kind);
    block.least[index_of(kind)] = smallest(own + block.begin, block.end - block.begin);
  }
}

void FastFinder::rebuild(double current) {
  team_.divide(changed_.size(), kLeastReadsPerThread,
               [&](std::size_t begin, std::size_t end, std::size_t member) {
                 for (std::size_t i = begin; i < end; ++i)
                   read_source(changed_[i], scratch_[member]);
               });
  builder_.centre();
  bounds_.rebuild(movable_, places_, plain_part_, current, options_.ignore_soft_errors);
  team_.divide(blocks_.size(), kLeastReadsPerThread,
               [&](std::size_t begin, std::size_t end, std::size_t) {
                 for (std::size_t b = begin; b < end; ++b) set_block(blocks_[b]);
               });
  changed_targets_.clear();
  changed_.clear();
  is_stale_ = false;
  usual_work_ = excess_work_ = 0;
}

// Only what the last moves have changed.
void FastFinder::follow() {
  std::atomic<std::size_t> next_box = 0;
  std::vector<std::size_t> blocks;
  for (const std::size_t target : changed_targets_) append_once(blocks, target / kTargetBlock);
  team_.run([&](std::size_t member) {
    follow_blocks(member);
    for (std::size_t box = next_box++; box < layout_.boxes.size(); box = next_box++)
      bounds_.update_box(box, blocks, member);
  });
  changed_targets_.clear();
  changed_.clear();
  is_stale_ = bounds_.is_incomplete();
}

void FastFinder::follow_blocks(std::size_t member) {
  for (std::size_t i = 0; i < changed_.size(); ++i) {
    const std::size_t index = changed_[i];
    const std::size_t block = block_of_[index];
    if (block % team_.size() != member) continue;
    read_source(index, scratch_[member]);
    bounds_.update_source(movable_[index], places_[index], index, member);
    if (i + 1 == changed_.size() || block_of_[changed_[i + 1]] != block) set_block(blocks_[block]);
  }
}

double FastFinder::search_by_chords() {
  cache_.reset();
  if (!is_stale_) follow();
  if (is_stale_) rebuild(current_);
  read_deviations();
  bounds_.set_constants(plain_part_, current_);
  search();
  const std::size_t work = sum_of(scratch_, &Scratch::work);
  const std::size_t rejected = sum_of(scratch_, &Scratch::rejected);
  note_work(work);
  return kCostOfWork * static_cast<double>(work) +
         kCostOfRejection * static_cast<double>(rejected) +
         kCostOfBoxChannel * static_cast<double>(layout_.boxes.size() * layout_.channels.size());
}

// Chords that were laid for other deviations leave more to look at. Once that has cost what laying
// them anew costs, they are.
void FastFinder::note_work(std::size_t work) {
  if (usual_work_ == 0 || work < usual_work_) usual_work_ = work;
  excess_work_ += work - usual_work_;
  if (excess_work_ > movable_.size() * kKinds * kWorkOfRebuild) is_stale_ = true;
}

void FastFinder::collect(const Entry& entry, Scratch& scratch) const {
  const std::size_t index = entry.index;
  const MoveKind kind = entry.kind;
  const Movable& movable = movable_[index];
  const CandidateJob job = job_of(index, kind, scratch);
  const auto add = [&](std::size_t position) {
    if (!has_room(movable, kind, position)) return;
    scratch.work += kWorkOfCandidate;
    const double bound = candidate_bound(index, kind, position, job);
    if (bound > limit_.load(std::memory_order_relaxed)) return;
    scratch.candidates.push_back(
        {bound, kind, kind == Failover ? NodeId() : layout_.targets[position], position});
  };
  scratch.work += kWorkOfEntry;
  if (kind == Failover) {
    add(0);
    return;
  }
  const SourcePlace& place = places_[index];
  const Bounds::Row row =
      bounds_.row(blocks_[block_of_[index]].box, kind, movable.source.relaxed[index_of(kind)]);
  const double most = can_ignore_peers_
                          ? limit_.load(std::memory_order_relaxed) - bounds_.base(index, kind)
                          : kInfinity;
  const Arrays& arrays = builder_.arrays();
  RowJob row_job{arrays.stride, row.entries, row.blocks, most, tolerance_};
  const SecondaryTies::Set lost = kind == ReplaceSecondary ? lost_ties(index, 0, scratch) : 0;
  // Most open targets of such a row belong to the lost tie, and need no roots.
  if (lost == 0) add_roots(row_job, bounds_.loosest(kind), arrays, job);
  scratch.open_targets.resize(arrays.stride);
  const OpenTargets open = open_targets(row_job, scratch.open_targets.data());
  scratch.work +=
      open.blocks * (layout_.has_exclusive_storage ? kWorkOfExclusiveBlock : kWorkOfBlock);
  for (const std::uint32_t t : std::span(scratch.open_targets).first(open.count)) {
    const bool is_own = std::cmp_equal(t, place.primary) || std::cmp_equal(t, place.secondary);
    if (t >= arrays.count || is_own) continue;
    if (lost == 0 || !scratch.ties->contains(lost, index, t)) add(t);
  }
}

// The target that the row puts first, so that the others meet a limit that is worth something.
void FastFinder::try_first(const Entry& entry, Scratch& scratch) {
  const Movable& movable = movable_[entry.index];
  const SourcePlace& place = places_[entry.index];
  const double* row = bounds_
                          .row(blocks_[block_of_[entry.index]].box, entry.kind,
                               movable.source.relaxed[index_of(entry.kind)])
                          .entries;
  std::size_t first = layout_.targets.size();
  double least = kInfinity;
  for (std::size_t t = 0; t < layout_.targets.size(); ++t) {
    if (!(row[t] < least) || static_cast<std::int32_t>(t) == place.primary ||
        static_cast<std::int32_t>(t) == place.secondary)
      continue;
    least = row[t];
    first = t;
  }
  if (first < layout_.targets.size() && has_room(movable, entry.kind, first))
    confirm(movable.id, {least, entry.kind, layout_.targets[first], first}, scratch);
}

void FastFinder::search_entry(const Entry& entry, Scratch& scratch) {
  if (limit_.load(std::memory_order_relaxed) == current_ && entry.kind != Failover)
    try_first(entry, scratch);
  auto& candidates = scratch.candidates;
  candidates.clear();
  collect(entry, scratch);
  std::sort(candidates.begin(), candidates.end(),
            [](const Candidate& a, const Candidate& b) { return a.bound < b.bound; });
  for (const Candidate& candidate : candidates) {
    if (candidate.bound > limit_.load(std::memory_order_relaxed)) break;
    confirm(movable_[entry.index].id, candidate, scratch);
  }
}

void FastFinder::open_block(const Entry& entry, Queue& queue) const {
  const Block& block = blocks_[entry.index];
  const double* own = bounds_.own(entry.kind);
  const double constant = bounds_.constant(entry.kind);
  const std::array least{constant + bounds_.least(block.box, entry.kind, false),
                         constant + bounds_.least(block.box, entry.kind, true)};
  for (std::size_t i = block.begin; i < block.end; ++i) {
    if (own[i] == kInfinity) continue;
    const double bound = own[i] + least[movable_[i].source.relaxed[index_of(entry.kind)] ? 1 : 0];
    if (bound <= limit_.load(std::memory_order_relaxed))
      queue.instances.push_back({bound, entry.kind, i});
  }
}

void FastFinder::find_blocks(std::size_t member) {
  std::vector<Entry>& open = scratch_[member].open_blocks;
  open.clear();
  std::int32_t box = -1;
  std::array<double, kKinds> others;  // what is not the block's own
  const double limit = limit_.load(std::memory_order_relaxed);
  for (std::size_t b = member; b < blocks_.size(); b += team_.size()) {
    if (blocks_[b].box != box) {
      box = blocks_[b].box;
      for (const MoveKind kind : kAllKinds)
        others[index_of(kind)] = bounds_.constant(kind) + bounds_.least(box, kind);
    }
    for (const MoveKind kind : kAllKinds) {
      const double bound = others[index_of(kind)] + blocks_[b].least[index_of(kind)];
      if (bound <= limit) open.push_back({bound, kind, b});
    }
  }
}

void FastFinder::work_off(Queue& queue, Scratch& scratch) {
  for (std::size_t i = queue.next++; i < queue.instances.size(); i = queue.next++) {
    if (queue.instances[i].bound > limit_.load(std::memory_order_relaxed)) break;
    search_entry(queue.instances[i], scratch);
  }
}

// The instance with the lowest bound at once: what it has to offer rules out most of the others.
void FastFinder::fill_queue(std::size_t member) {
  Queue& queue = queues_[member];
  Scratch& scratch = scratch_[member];
  queue.instances.clear();
  queue.next = 0;
  find_blocks(member);
  if (scratch.open_blocks.empty()) return;
  open_block(take_least(scratch.open_blocks), queue);
  if (!queue.instances.empty()) search_entry(take_least(queue.instances), scratch);
  for (const Entry& block : scratch.open_blocks) {
    if (block.bound <= limit_.load(std::memory_order_relaxed)) open_block(block, queue);
  }
  std::erase_if(queue.instances,
                [limit = limit_.load()](const Entry& one) { return one.bound > limit; });
  std::sort(queue.instances.begin(), queue.instances.end());
}

void FastFinder::search() {
  for (Queue& queue : queues_) queue.is_filled.store(false, std::memory_order_relaxed);
  team_.run([&](std::size_t member) {
    fill_queue(member);
    queues_[member].is_filled.store(true, std::memory_order_release);
    for (std::size_t k = 0; k < queues_.size(); ++k) {
      Queue& queue = queues_[(member + k) % queues_.size()];
      if (Team::is_set_soon(queue.is_filled)) work_off(queue, scratch_[member]);
    }
  });
}

namespace {

SecondaryTies::Set tie_bit(std::size_t tie) { return static_cast<SecondaryTies::Set>(1U << tie); }

}  // namespace

SecondaryTies::SecondaryTies(const Inputs& inputs)
    : in_(inputs), totals_(inputs.sheet), by_target_(inputs.arrays.count) {}

// Gaining or losing a secondary that leaves the reserve as it is changes only the node's channels.
bool SecondaryTies::is_calm(std::size_t position) const {
  const Arrays& a = in_.arrays;
  if (position >= a.count || a.failing[position] > 0) return false;
  const NodeId node = in_.layout.targets[position];
  return !limits::fails_n1(a.unallocated[position], a.reserved[position]) &&
         !has_excess_space(in_.state[node]) &&
         in_.state[node].reserved_fraction == a.reserved[position] / in_.cluster[node].total_mem;
}

bool SecondaryTies::are_alike(const Amounts& amounts, std::size_t a, std::size_t b) const {
  const Arrays& arrays = in_.arrays;
  for (std::size_t c = 0; c < in_.layout.channels.size(); ++c) {
    const auto is_equal = [&](const auto& cells) {
      return cells[c * arrays.stride + a] == cells[c * arrays.stride + b];
    };
    if (amounts.secondary[c] != 0 &&
        !(is_equal(arrays.value) && is_equal(arrays.scale) && is_equal(arrays.held)))
      return false;
  }
  return true;
}

bool SecondaryTies::changes_only_disks(std::size_t index) const {
  const InstanceId id = in_.movable[index].id;
  const Instance& instance = in_.cluster[id];
  const auto secondary = static_cast<std::size_t>(in_.places[index].secondary);
  if (instance.is_forthcoming || !instance.rules.empty() || !is_calm(secondary) ||
      !is_calm(static_cast<std::size_t>(in_.places[index].primary)) ||
      in_.movable[index].source.reserved_left != in_.arrays.reserved[secondary])
    return false;
  // The move takes the instance off its primary and puts it back, which may round the loads.
  const NodeId primary = in_.state[id].primary;
  const InstanceRef ref{id, &instance, in_.state[id], false};
  NodeState after = in_.state[primary];
  remove_primary(in_.cluster, primary, after, ref);
  return !add_primary(in_.cluster, primary, after, ref, Checks::None) &&
         after.capacities == in_.state[primary].capacities &&
         std::ranges::equal(node_values(in_.cluster[primary], after),
                            node_values(in_.cluster[primary], in_.state[primary]));
}

bool SecondaryTies::keeps_reserve(std::size_t index, std::size_t target) const {
  const NodeId primary = in_.state[in_.movable[index].id].primary;
  const std::int64_t peer = peer_memory(in_.state[in_.layout.targets[target]], primary);
  return as_double(peer) + class_amounts(index).reserved <= in_.arrays.reserved[target];
}

double SecondaryTies::count_change(std::size_t index, std::size_t target) const {
  constexpr MoveKind kKind = MoveKind::ReplaceSecondary;
  if (!in_.layout.has_location_tags) return 0;
  return in_.movable[index].source.offset[index_of(kKind)] +
         in_.reader.location_offset(in_.movable[index].id, kKind, in_.layout.targets[target]);
}

bool SecondaryTies::has_same_counts(Set ties, std::size_t index, std::size_t target) const {
  if (!keeps_reserve(index, target)) return false;
  const double change = count_change(index, target);
  for (std::size_t tie = 0; tie < ties_.size(); ++tie) {
    if ((ties & tie_bit(tie)) != 0 && ties_[tie].count_change == change) return true;
  }
  return false;
}

SecondaryTies::Set SecondaryTies::ties_of(std::size_t index) {
  if (last_ && last_->first == index) return last_->second;
  const auto secondary = static_cast<std::size_t>(in_.places[index].secondary);
  Set found = 0;
  if (in_.places[index].amounts >= 0 && secondary < in_.arrays.count) {
    const Amounts& amounts = class_amounts(index);
    for (std::size_t tie = 0; tie < ties_.size(); ++tie) {
      if (amounts.secondary == ties_[tie].amounts->secondary &&
          are_alike(amounts, secondary, ties_[tie].secondary))
        found |= tie_bit(tie);
    }
  }
  if (found != 0 && !changes_only_disks(index)) found = 0;
  last_ = {index, found};
  return found;
}

SecondaryTies::Set SecondaryTies::lost(std::size_t index, double score, bool wins_draw) {
  Set beaten = 0;
  for (std::size_t tie = 0; tie < ties_.size(); ++tie) {
    const double least = ties_[tie].least_score;
    if (least > score || (least == score && !wins_draw)) beaten |= tie_bit(tie);
  }
  if (beaten != 0) beaten &= ties_of(index);
  return beaten;
}

void SecondaryTies::learn(std::size_t index, std::size_t target, const MoveEffect& effect) {
  if (ties_.size() == std::numeric_limits<Set>::digits || in_.places[index].amounts < 0 ||
      contains(ties_of(index), index, target) || !is_calm(target) ||
      !keeps_reserve(index, target) || !changes_only_disks(index))
    return;
  const Amounts& amounts = class_amounts(index);
  for (std::size_t other = 0; other < by_target_.size(); ++other) {
    if (are_alike(amounts, other, target) && is_calm(other))
      by_target_[other] |= tie_bit(ties_.size());
  }
  ties_.push_back({&amounts, static_cast<std::size_t>(in_.places[index].secondary),
                   count_change(index, target), totals_.least_total_like(changed_nodes(effect))});
  last_.reset();
}

}  // namespace ballast::ganeti::fast
