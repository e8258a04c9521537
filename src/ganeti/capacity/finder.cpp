// SPDX-License-Identifier: BSD-2-Clause
// The fast search for the nodes of one new instance.
#include <range/v3/view/cartesian_product.hpp>
#include <range/v3/view/reverse.hpp>

#include <algorithm>
#include <cassert>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/capacity/classes.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::alloc {

CapacityFinder::CapacityFinder(const Cluster& cluster, const State& state,
                               std::span<const CapacityCandidate> candidates)
    : cluster_(cluster),
      state_(state),
      candidates_(candidates),
      sheet_(cluster, state, whole_part(cluster).nodes),
      classes_(cluster, state, sheet_.columns(), candidates),
      is_pair_(!candidates.empty() && !candidates.front().secondaries.empty()),
      has_negative_memory_(std::ranges::any_of(
          cluster.instances, [](const Instance& one) { return one.memory_mib < 0; })) {}

void CapacityFinder::update(NodeId node) {
  classes_.update(node);
  sheet_.update(node);
  running_.reset();
}

void CapacityFinder::set_wanted(const Wanted& wanted) {
  wanted_ = &wanted;
  classes_.set_wanted(wanted);
  if (!candidates_.empty() && wanted.of(cluster_[candidates_.front().primary].group).memory_mib < 0)
    has_negative_memory_ = true;
}

const Running& CapacityFinder::running() {
  if (!running_) running_ = sheet_.running();
  return *running_;
}

/// Sums of values that are not numbers say nothing.
bool CapacityFinder::is_usable() {
  return candidates_.empty() || cluster_.has_storage || running().is_finite();
}

Attempt CapacityFinder::attempt(bool with_failures) {
  found_infinite_ = !is_usable();
  Attempt found;
  std::optional<Pair> best;
  if (!found_infinite_ && cluster_.has_storage) {
    best = find_by_placer({});
  } else if (!found_infinite_ && is_pair_) {
    best = find_pair();
  } else if (!found_infinite_) {
    if (const auto node = find_single({})) best = Pair(*node, NodeId());
  }
  if (found_infinite_) return place_one_by_one(cluster_, state_, *wanted_, candidates_, {});
  if (!best || with_failures) found.failures = refusals();
  if (best) found.placed = placed_on(best->first, best->second);
  return found;
}

ReasonCounts CapacityFinder::refusals() {
  ReasonCounts failures{};
  is_pair_ ? count_pair_failures(failures) : count_single_failures(failures);
  return failures;
}

std::optional<CapacityFinder::Pair> CapacityFinder::find_by_placer(const NodeFilter& filter) {
  std::vector<NodeId> primaries;
  std::vector<NodeId> secondaries;
  for (const ClassId id : classes_.live()) {
    if (classes_.as_primary(id).fits()) append_all(primaries, classes_.members(id));
    if (is_pair_ && (has_negative_memory_ || classes_.as_secondary(id, 0).fits()))
      append_all(secondaries, classes_.members(id));
  }

  const auto is_allowed = [&](const Placement& at) {
    if (!is_pair_) return !filter || filter(at.primary);
    const std::int64_t peer_mib = peer_memory(state_[at.secondary], at.primary);
    return classes_.as_secondary(classes_.of(at.secondary), peer_mib).fits() &&
           (!passes_ || passes_({at.primary, at.secondary}));
  };
  const auto best = best_placement(cluster_, state_, *wanted_, primaries, secondaries, is_allowed);
  if (!best) return std::nullopt;
  return Pair(best->primary, best->secondary);
}

Placed CapacityFinder::placed_on(NodeId primary, NodeId secondary) const {
  InstanceRef ref{
      wanted_->id, &wanted_->of(cluster_[primary].group), {primary, secondary, 0}, true};
  assert(is_pair_ != secondary.is_none());
  if (is_pair_)
    ref.placement.location_score = common_location_tags(cluster_[primary], cluster_[secondary]);
  Placed placed{ref.placement, {}};
  const auto after = [&](NodeId node) -> NodeState& {
    return placed.states.emplace_back(node, NodeState()).second;
  };
  put_primary(cluster_, state_[primary], ref, after(primary));
  if (is_pair_) put_secondary(cluster_, secondary, state_[secondary], ref, after(secondary));
  return placed;
}

// Mirrored instances: the score of a pair depends only on the classes of its nodes, and on the
// memory that the secondary already reserves for the primary.

namespace {

/// Whether one more MiB of reserved memory on the node raises the score by more than rounding can
/// lower it.
bool is_reserve_decisive(const Running& sums, double score, const Node& node) {
  const Running::Aggregate& reserved = sums[MetricId::ReservedMem];
  const double weight = weight_of(MetricId::ReservedMem);
  const double rise = weight_of(MetricId::ReservedTotal) - weight / std::sqrt(reserved.count);
  return rise / node.total_mem >
         4 * weight * deviation_error(reserved, 0) + 1e-13 * std::abs(score);
}

/// Moves the two lowest bounds to the front. One would not do, as it may be the same node in both
/// roles.
std::span<const BoundedClass> most_promising(std::vector<BoundedClass>& classes) {
  const auto end = classes.begin() + std::min<std::ptrdiff_t>(2, std::ssize(classes));
  std::ranges::partial_sort(classes, end, {}, &BoundedClass::bound);
  return {classes.begin(), end};
}

bool is_same_answer(const MaybeRefusal& a, const MaybeRefusal& b) {
  return a && b ? a->rule == b->rule : !a && !b;
}

}  // namespace

// Of equal scores the last pair wins, so each reserved amount is scored only on its last pair that
// passes.
void CapacityFinder::offer_pairs(const Running& with_primary, ClassId primary, ClassId secondary,
                                 std::optional<ScoredPair>& best) {
  using ranges::views::reverse;
  const auto pairs = ranges::views::cartesian_product(reverse(classes_.members(primary)),
                                                      reverse(classes_.members(secondary)));
  const bool is_only_pair =
      classes_.members(primary).size() * classes_.members(secondary).size() == 1;
  std::vector<std::int64_t> seen;
  for (const auto& [first, second] : pairs) {
    const std::int64_t peer_mib = peer_memory(state_[second], first);
    if (first == second || contains(seen, peer_mib)) continue;
    const ClassChange& change = classes_.as_secondary(secondary, peer_mib);
    if (!change.fits()) {
      seen.push_back(peer_mib);
      continue;
    }
    with_pair_ = with_primary;
    Running& both = *with_pair_;
    both.update(change.before, change.after);
    both.add_to_sum(MetricId::Location,
                    static_cast<double>(common_location_tags(cluster_[first], cluster_[second])));
    const ScoredPair next{{first, second}, both.score()};
    if (!std::isfinite(next.score)) found_infinite_ = true;
    if (!best || next.score < best->score ||
        (next.score == best->score && best->pair < next.pair)) {
      if (passes_ && !passes_(next.pair)) continue;
      best = next;
    }
    if (peer_mib == 0 && !has_negative_memory_ &&
        is_reserve_decisive(both, next.score, cluster_[second]))
      return;
    if (!is_only_pair) seen.push_back(peer_mib);
  }
}

void CapacityFinder::offer_classes(std::span<const BoundedClass> primaries,
                                   std::span<const BoundedClass> secondaries,
                                   std::optional<ScoredPair>& best) {
  const auto loses = [&](const BoundedClass& first, const BoundedClass& second) {
    return best && first.bound + second.bound > best->score;
  };
  Running with_primary = running();
  for (const BoundedClass& first : primaries) {
    if (secondaries.empty() || loses(first, secondaries.front())) break;
    const ClassChange& change = classes_.as_primary(first.id);
    with_primary = running();
    with_primary.update(change.before, change.after);
    for (const BoundedClass& second : secondaries) {
      if (loses(first, second)) break;
      if (classes_.group(second.id) == classes_.group(first.id))
        offer_pairs(with_primary, first.id, second.id, best);
    }
  }
}

// The bounds take a secondary to reserve nothing for the primary yet. If it does, the pair fits no
// better and, in a cluster of enough nodes, scores no lower.
std::optional<CapacityFinder::Pair> CapacityFinder::find_pair() {
  if (classes_.primaries().classes().empty()) return std::nullopt;
  ClassBounds bounds = bound_classes(running(), classes_.primaries(), &classes_.secondaries());
  std::vector<BoundedClass>& primaries = bounds.primaries;
  std::vector<BoundedClass>& secondaries = bounds.secondaries;
  if (has_negative_memory_) {
    secondaries.clear();
    for (const ClassId id : classes_.live()) secondaries.push_back({id});
  }
  if (secondaries.empty()) return std::nullopt;
  std::optional<ScoredPair> best;
  if (has_negative_memory_ || !is_more_reserve_worse(running()[MetricId::ReservedMem].count)) {
    for (BoundedClass& one : primaries) one.bound = -std::numeric_limits<double>::infinity();
  } else {
    // The best pair of a few promising classes rules out most others before they are sorted.
    offer_classes(most_promising(primaries), most_promising(secondaries), best);
  }
  if (best) {
    const double first = primaries.front().bound;
    const double second = secondaries.front().bound;
    std::erase_if(primaries,
                  [&](const BoundedClass& one) { return one.bound + second > best->score; });
    std::erase_if(secondaries,
                  [&](const BoundedClass& one) { return first + one.bound > best->score; });
  }
  std::ranges::sort(primaries, {}, &BoundedClass::bound);
  std::ranges::sort(secondaries, {}, &BoundedClass::bound);
  offer_classes(primaries, secondaries, best);
  return best ? std::optional(best->pair) : std::nullopt;
}

void CapacityFinder::count_pair_failures(ReasonCounts& failures) {
  const auto add = [&](const MaybeRefusal& refusal, std::int64_t count) {
    failures[static_cast<std::size_t>(refusal->reason)] += count;
  };
  std::vector<std::int64_t> nodes(cluster_.groups.size());
  std::vector<std::int64_t> primaries(cluster_.groups.size());
  for (const ClassId id : classes_.live()) {
    nodes[classes_.group(id).index()] += std::ssize(classes_.members(id));
    if (classes_.as_primary(id).fits())
      primaries[classes_.group(id).index()] += std::ssize(classes_.members(id));
  }
  for (const ClassId id : classes_.live()) {
    const std::size_t group = classes_.group(id).index();
    const std::int64_t size = std::ssize(classes_.members(id));
    const ClassChange& primary = classes_.as_primary(id);
    if (!primary.fits()) add(primary.refusal, size * (nodes[group] - 1));
    const std::int64_t partners = primaries[group] - (primary.fits() ? 1 : 0);
    if (partners == 0) continue;
    const ClassChange& secondary = classes_.as_secondary(id, 0);
    if (!secondary.fits()) add(secondary.refusal, size * partners);
    count_peer_failures(id, failures);
  }
}

// Corrects the counts for the pairs whose secondary already reserves memory for the primary.
void CapacityFinder::count_peer_failures(ClassId secondary, ReasonCounts& failures) {
  const MaybeRefusal& usual = classes_.as_secondary(secondary, 0).refusal;
  const std::int64_t largest = state_[classes_.members(secondary).front()].reserved_mem;
  if (!has_negative_memory_ &&
      is_same_answer(usual, classes_.as_secondary(secondary, largest).refusal))
    return;
  for (const NodeId node : classes_.members(secondary)) {
    for (const auto& [primary, peer_mib] : state_[node].peers) {
      if (primary == node || !classes_.is_candidate(primary) ||
          cluster_[primary].group != cluster_[node].group ||
          !classes_.as_primary(classes_.of(primary)).fits())
        continue;
      if (usual) --failures[static_cast<std::size_t>(usual->reason)];
      if (const MaybeRefusal& own = classes_.as_secondary(secondary, peer_mib).refusal)
        ++failures[static_cast<std::size_t>(own->reason)];
    }
  }
}

// Instances on one node: equal nodes give almost the same score, and the last bits, which depend on
// the order of summation, decide among them.

std::vector<BoundedClass> CapacityFinder::screen_singles(const NodeFilter& filter) {
  std::vector<BoundedClass> fitting =
      bound_classes(running(), classes_.primaries(), nullptr).primaries;
  if (filter) {
    std::erase_if(fitting, [&](const BoundedClass& one) {
      return std::ranges::none_of(classes_.members(one.id), filter);
    });
  }
  return fitting;
}

std::vector<NodeId> CapacityFinder::rank_singles(const NodeFilter& filter) {
  std::vector<BoundedClass> fitting = screen_singles(filter);
  std::ranges::sort(fitting, {}, &BoundedClass::bound);
  std::vector<NodeId> nodes;
  for (const BoundedClass& one : fitting)
    std::ranges::copy_if(classes_.members(one.id), std::back_inserter(nodes), filter);
  return nodes;
}

std::optional<NodeId> CapacityFinder::find_single(const NodeFilter& filter) {
  if (cluster_.has_storage) {
    const auto best = find_by_placer(filter);
    return best ? std::optional(best->first) : std::nullopt;
  }
  std::vector<BoundedClass> fitting = screen_singles(filter);
  if (fitting.empty()) return std::nullopt;
  std::iter_swap(fitting.begin(), std::ranges::min_element(fitting, {}, &BoundedClass::bound));
  double bound = std::numeric_limits<double>::infinity();
  Running with = running();
  for (BoundedClass& one : fitting) {
    if (one.bound > bound) continue;
    with = running();
    const ClassChange& change = classes_.as_primary(one.id);
    with.update(change.before, change.after);
    const Running::Estimate estimate = with.estimate();
    if (!std::isfinite(estimate.score)) found_infinite_ = true;
    one.bound = estimate.least();
    bound = std::min(bound, estimate.most());
  }
  std::vector<NodeId> nodes;
  for (const BoundedClass& one : fitting) {
    if (one.bound > bound) continue;
    const auto& members = classes_.members(one.id);
    const auto added = nodes.insert(nodes.end(), members.begin(), members.end());
    std::inplace_merge(nodes.begin(), added, nodes.end());
  }
  if (filter) std::erase_if(nodes, std::not_fn(filter));
  if (nodes.empty() || found_infinite_) return std::nullopt;
  return best_exactly(nodes);
}

/// The later of equally good ones.
NodeId CapacityFinder::best_exactly(std::span<const NodeId> nodes) {
  if (nodes.size() == 1) return nodes.front();
  std::vector<ChangedValues> changes;
  for (std::size_t first = 0, end = 0; first < nodes.size(); first = end) {
    const ClassId id = classes_.of(nodes[first]);
    while (end < nodes.size() && nodes[end].index() == nodes[first].index() + (end - first) &&
           classes_.of(nodes[end]) == id)
      ++end;
    const ClassChange& change = classes_.as_primary(id);
    changes.push_back({nodes[first], end - first, &change.before, &change.after});
  }
  double least = std::numeric_limits<double>::infinity();
  std::size_t seen = 0;
  NodeId best = nodes.front();
  for (const auto& [count, score] : sheet_.totals_with_each(running(), changes)) {
    seen += count;
    if (!(score <= least)) continue;
    least = score;
    best = nodes[seen - 1];
  }
  return best;
}

void CapacityFinder::count_single_failures(ReasonCounts& failures) {
  for (const ClassId id : classes_.live()) {
    const MaybeRefusal& refusal = classes_.as_primary(id).refusal;
    if (!refusal) continue;
    failures[static_cast<std::size_t>(refusal->reason)] +=
        static_cast<std::int64_t>(classes_.members(id).size());
  }
}

std::optional<Attempt> CapacityFinder::attempt_known(NodeId node, bool with_failures) {
  if (is_pair_ || found_infinite_ || !is_usable()) return std::nullopt;
  Attempt attempt;
  if (with_failures) count_single_failures(attempt.failures);
  attempt.placed = placed_on(node);
  return attempt;
}

std::optional<Attempt> CapacityFinder::attempt_accepted(const std::function<Verdict(NodeId)>& judge,
                                                        const Acceptance& accept) {
  if (is_pair_ || !is_usable()) return std::nullopt;
  found_infinite_ = false;
  std::vector<bool> is_accepted(cluster_.nodes.size());
  Attempt attempt;
  for (const ClassId id : classes_.live()) {
    if (!classes_.as_primary(id).fits()) continue;
    for (const NodeId node : classes_.members(id)) {
      const Verdict verdict = judge(node);
      is_accepted[node.index()] = verdict != Verdict::Fails;
      if (verdict == Verdict::Fails) ++attempt.failures[static_cast<std::size_t>(FailReason::N1)];
    }
  }
  const NodeFilter is_open = [&](NodeId one) { return is_accepted[one.index()]; };
  NodeId passed;
  const auto passes = [&](NodeId one) {
    if (one == passed || judge(one) == Verdict::Holds || accept(placed_on(one))) {
      passed = one;
      return true;
    }
    is_accepted[one.index()] = false;
    ++attempt.failures[static_cast<std::size_t>(FailReason::N1)];
    return false;
  };
  // What is not known of nodes that lose anyway does not matter.
  auto node = find_single(is_open);
  if (node && !accept && judge(*node) == Verdict::Unknown) return std::nullopt;
  for (; node && !passes(*node); node = find_single(is_open)) {
    // One ranking serves many rejections, whereas each exact choice looks at all classes.
    if (cluster_.has_storage) {
      (void)find_by_placer([&](NodeId next) { return is_open(next) && passes(next); });
      continue;
    }
    for (const NodeId next : rank_singles(is_open)) {
      if (passes(next)) break;
    }
  }
  if (found_infinite_) return std::nullopt;
  count_single_failures(attempt.failures);
  if (node) attempt.placed = placed_on(*node);
  return attempt;
}

std::optional<Attempt> CapacityFinder::attempt_accepted_pair(const PairFilter& passes) {
  assert(is_pair_);
  found_infinite_ = !is_usable();
  if (found_infinite_) return std::nullopt;
  std::set<Pair> rejected;
  passes_ = [&](Pair pair) {
    if (!rejected.contains(pair) && passes(pair)) return true;
    rejected.insert(pair);
    return false;
  };
  const auto best = cluster_.has_storage ? find_by_placer({}) : find_pair();
  passes_ = nullptr;
  if (found_infinite_) return std::nullopt;

  Attempt attempt;
  attempt.failures[static_cast<std::size_t>(FailReason::N1)] = std::ssize(rejected);
  count_pair_failures(attempt.failures);
  if (best) attempt.placed = placed_on(best->first, best->second);
  return attempt;
}

}  // namespace ballast::ganeti::alloc
