// SPDX-License-Identifier: BSD-2-Clause
// The pairs of nodes for a mirrored instance.
#include "ganeti/allocate/pairs.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

#include "core/numbers.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/engine.hpp"
#include "ganeti/score/running.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// Secondaries that fit, in the order of the candidates.
struct Ranking {
  std::vector<NodeId> secondaries;
  std::vector<double> scores;
};

/// One primary with its secondaries.
struct PrimaryRun {
  const ScopedCluster& scope;
  const Record& wanted;
  NodeId primary;
  const EngineOptions& options;

  /// Fills `pair`, except for its score. It may be used again, which saves allocations.
  MaybeRefusal place(NodeId secondary, Chosen& pair) const {
    pair.record = wanted;
    pair.nodes = {primary, secondary};
    pair.states.resize(2);
    auto& first = pair.states[0];
    auto& second = pair.states[1];
    first.first = primary;
    second.first = secondary;
    if (auto no =
            place_primary(scope, pair.record, primary, secondary, options.force, first.second))
      return no;
    return place_secondary(scope, pair.record, primary, secondary, options.force_secondary,
                           second.second);
  }

  /// Adds the first accepted pair to the counts of all pairs.
  [[nodiscard]] Solution choose(const Ranking& ranking, const Accept& accept,
                                Solution solution) const {
    Chosen pair;
    for (const std::size_t i : order_of(ranking.scores)) {
      place(ranking.secondaries[i], pair);
      pair.metric.score = ranking.scores[i];
      if (!accept || accept(pair)) {
        solution.chosen = std::move(pair);
        break;
      }
      ++solution.failures[static_cast<std::size_t>(FailReason::N1)];
      --solution.successes;
    }
    return solution;
  }
};

Accept passing(const std::optional<CapacityTest>& test) {
  if (!test) return {};
  return [&test](const Chosen& pair) {
    const std::array changes{ChangedNode{pair.nodes[0], &pair.states[0].second},
                             ChangedNode{pair.nodes[1], &pair.states[1].second}};
    return test->holds({changes, &pair.record});
  };
}

Running running_of(const ScopedCluster& scope) {
  return ScoreSheet(*scope.cluster, scope.states, scope.nodes).running();
}

/// As search_secondaries(). The best pair usually passes the test, so the others are not scored.
Solution scan_secondaries(const PrimaryRun& run, std::span<const NodeId> nodes, PairScan& scan,
                          const BoundedClass& bounded, const Running& running,
                          const std::optional<CapacityTest>& test) {
  double limit = kInfinity;
  std::size_t best = 0;
  bool is_ordered = true;
  Solution counts = scan.scan(bounded, running, limit, PairScan::Twins::OnlyLast,
                              [&](std::size_t position, const Running& with) {
                                const double score = with.score();
                                is_ordered = is_ordered && std::isfinite(score);
                                if (score > limit || (score == limit && position < best)) return;
                                limit = score;
                                best = position;
                              });
  if (counts.successes == 0) return counts;
  Record record = run.wanted;
  record.placement = {run.primary, nodes[best], 0};
  if (test && test->surely_fails(record)) {
    counts.failures[static_cast<std::size_t>(FailReason::N1)] += std::exchange(counts.successes, 0);
    return counts;
  }
  if (is_ordered) {
    Solution first = run.choose({{nodes[best]}, {limit}}, passing(test), counts);
    if (first.chosen) return first;
  }
  std::vector<std::optional<double>> scores(nodes.size());
  scan.scan(bounded, running, kInfinity, PairScan::Twins::All,
            [&](std::size_t position, const Running& with) { scores[position] = with.score(); });
  Ranking all;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!scores[i]) continue;
    all.secondaries.push_back(nodes[i]);
    all.scores.push_back(*scores[i]);
  }
  return run.choose(all, passing(test), std::move(counts));
}

}  // namespace

std::vector<std::size_t> order_of(const std::vector<double>& scores) {
  const std::size_t last = scores.size() - 1;
  auto order = reference_order(scores.size(), [&](std::size_t a, std::size_t b) {
    return is_greater(scores[last - a], scores[last - b]);
  });
  for (std::size_t& position : order) position = last - position;
  return order;
}

void fold(Solution& all, Solution&& one) {
  for (std::size_t i = 0; i < kReasons; ++i) all.failures[i] += one.failures[i];
  all.successes += one.successes;
  if (!one.chosen) return;
  if (all.chosen && is_less(all.chosen->metric, one.chosen->metric)) return;
  all.chosen = std::move(one.chosen);
}

Solution search_secondaries(const ScopedCluster& scope, const Record& wanted, NodeId primary,
                            std::span<const NodeId> secondaries, const EngineOptions& options,
                            const Running& base, const Accept& accept) {
  const PrimaryRun run{scope, wanted, primary, options};
  Solution counts;
  Ranking ranking;
  Chosen pair;
  for (const NodeId secondary : secondaries) {
    if (secondary == primary) continue;
    if (const auto no = run.place(secondary, pair)) {
      ++counts.failures[static_cast<std::size_t>(no->reason)];
      continue;
    }
    Running running = base;
    for (const auto& [node, after] : pair.states)
      running.update(*scope.cluster, node, scope[node], after);
    ranking.secondaries.push_back(secondary);
    ranking.scores.push_back(running.score() +
                             price_of_change(scope, wanted, {}, pair.record.placement));
  }
  counts.successes = std::ssize(ranking.scores);
  return run.choose(ranking, accept, std::move(counts));
}

Solution search_pairs_one_by_one(const ScopedCluster& scope, const Record& wanted,
                                 const Candidates& candidates, const EngineOptions& options) {
  const Running base = running_of(scope);
  std::optional<CapacityTest> test;
  if (options.capacity_checks) test.emplace(scope);
  Solution solution;
  for (const NodeId primary : candidates.primaries) {
    fold(solution, search_secondaries(scope, wanted, primary, candidates.secondaries, options, base,
                                      passing(test)));
  }
  return solution;
}

Solution search_pairs(const ScopedCluster& scope, const Record& wanted,
                      const Candidates& candidates, const EngineOptions& options) {
  // The fast form knows no reserves (hail has none; hbal --make-room may).
  if (has_reserves(*scope.cluster, scope))
    return search_pairs_one_by_one(scope, wanted, candidates, options);
  const Running base = running_of(scope);
  const auto place = [&](NodeId primary, NodeState& after) {
    Record record = wanted;
    record.placement = {};
    return place_primary(scope, record, primary, NodeId(), options.force, after);
  };
  Solution solution;
  PairScan scan(scope, wanted.ref(), candidates.primaries, candidates.secondaries,
                options.force_secondary, base, [&](NodeId primary, NodeState& after) {
                  const MaybeRefusal no = place(primary, after);
                  if (no) {
                    solution.failures[static_cast<std::size_t>(no->reason)] +=
                        std::ssize(candidates.secondaries) -
                        std::ranges::count(candidates.secondaries, primary);
                  }
                  return !no;
                });
  if (!scan.is_usable()) return search_pairs_one_by_one(scope, wanted, candidates, options);
  std::optional<CapacityTest> test;
  if (options.capacity_checks) test.emplace(scope);
  NodeState after;
  for (const BoundedClass& bounded : scan.primaries()) {
    const NodeId primary = candidates.primaries[bounded.id];
    place(primary, after);
    Running running = base;
    running.update(*scope.cluster, primary, scope[primary], after);
    fold(solution, scan_secondaries({scope, wanted, primary, options}, candidates.secondaries, scan,
                                    bounded, running, test));
  }
  return solution;
}

namespace {

void count_pair(const MaybeRefusal& refusal, std::int64_t sign, Solution& counts) {
  (refusal ? counts.failures[static_cast<std::size_t>(refusal->reason)] : counts.successes) += sign;
}

}  // namespace

PairScan::PairScan(const ScopedCluster& scope, const InstanceRef& instance,
                   std::span<const NodeId> primaries, std::span<const NodeId> secondaries,
                   bool force, const Running& base, const AddPrimary& add_primary)
    : scope_(scope),
      instance_(instance),
      primaries_(primaries),
      nodes_(secondaries),
      force_(force),
      is_usable_(base.has_values() && base.is_finite()),
      bounds_peers_(is_more_reserve_worse(base[MetricId::ReservedMem].count)),
      peers_(scope.states.size()),
      with_pair_(base) {
  const auto is_offline = [&](NodeId node) { return (*scope.cluster)[node].is_offline; };
  is_usable_ = is_usable_ && std::ranges::none_of(primaries, is_offline) &&
               std::ranges::none_of(secondaries, is_offline);
  if (!is_usable_) return;
  const ScoreColumns& columns = base.columns();
  for (const NodeId node : scope.nodes)
    peers_[node.index()].reserve(scope[node].primaries.size() + 1);
  secondaries_.reserve(nodes_.size());
  ChangeTable second;
  second.reset(columns.size(), nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const NodeId node = nodes_[i];
    peers_[node.index()].push_back(i);
    for (const auto& [primary, memory] : scope[node].peers) {
      if (primary != node && scope.has(primary)) peers_[primary.index()].push_back(i);
    }
    Secondary& one = secondaries_.emplace_back();
    one.refusal = add_secondary_at(i, NodeId(scope.states.size()));
    count_pair(one.refusal, 1, counts_);
    one.before = columns.values_of(node, scope[node]);
    if (one.refusal) continue;
    one.after = columns.values_of(node, scratch_);
    second.insert(i, one.before, one.after);
  }
  ChangeTable first;
  first.reset(columns.size(), primaries.size());
  for (std::size_t i = 0; i < primaries.size(); ++i) {
    const NodeId node = primaries[i];
    if (!add_primary(node, scratch_)) continue;
    const ColumnValues after = columns.values_of(node, scratch_);
    if (i < nodes_.size() && nodes_[i] == node) {
      first.insert(i, secondaries_[i].before, after);
    } else {
      first.insert(i, columns.values_of(node, scope[node]), after);
    }
  }
  bounds_ = bound_classes(base, first, &second);
  std::vector<BoundedClass>& order = bounds_.secondaries;
  std::ranges::sort(order, [](const BoundedClass& a, const BoundedClass& b) {
    return a.bound != b.bound ? a.bound < b.bound : a.id > b.id;
  });
  for (const BoundedClass& one : order) secondaries_[one.id].bound = one.bound;
  next_kind_.resize(order.size());
}

// Most scans end after a few secondaries, so the twins are found only when they are needed.
std::size_t PairScan::next_kind(std::size_t at) {
  const std::vector<BoundedClass>& order = bounds_.secondaries;
  std::size_t& end = next_kind_[at];
  if (end != 0) return end;
  for (end = at + 1; end < order.size() && order[end].bound == order[at].bound &&
                     are_twins(order[at].id, order[end].id);)
    ++end;
  return end;
}

MaybeRefusal PairScan::add_secondary_at(std::size_t position, NodeId primary) {
  scratch_ = scope_[nodes_[position]];
  return add_secondary(*scope_.cluster, nodes_[position], scratch_, instance_, primary, force_);
}

bool PairScan::are_twins(std::size_t a, std::size_t b) const {
  const auto change = [](const Secondary& one, std::size_t c) {
    const bool stays = one.before[c] == one.after[c] || std::isnan(one.before[c]);
    return stays ? std::pair(0.0, 0.0) : std::pair(one.before[c], one.after[c]);
  };
  for (std::size_t c = 0; c < secondaries_[a].before.size(); ++c) {
    if (change(secondaries_[a], c) != change(secondaries_[b], c)) return false;
  }
  const Cluster& cluster = *scope_.cluster;
  return cluster[nodes_[a]].location_tags == cluster[nodes_[b]].location_tags;
}

double PairScan::least(const BoundedClass& primary) const {
  const bool is_bounded = bounds_peers_ && !bounds_.secondaries.empty();
  return is_bounded ? primary.bound + bounds_.secondaries.front().bound : -kInfinity;
}

Solution PairScan::scan(const BoundedClass& primary, const Running& running, const double& limit,
                        Twins twins, const Visit& visit) {
  assert(is_usable_);
  const Cluster& cluster = *scope_.cluster;
  const NodeId node = primaries_[primary.id];
  const auto offer = [&](std::size_t position, const ColumnValues& after) {
    with_pair_ = running;
    with_pair_.update(secondaries_[position].before, after);
    // The primary's sum does not know the pair yet. A forthcoming instance has no share in it.
    if (!instance_.instance->is_forthcoming) {
      with_pair_.add_to_sum(MetricId::Location, as_double(common_location_tags(
                                                    cluster[node], cluster[nodes_[position]])));
    }
    visit(position, with_pair_);
  };
  const std::vector<std::size_t>& peers = peers_[node.index()];
  const std::vector<BoundedClass>& order = bounds_.secondaries;
  for (std::size_t at = 0; at < order.size() && !(primary.bound + order[at].bound > limit);) {
    const std::size_t position = order[at].id;
    const bool is_peer = std::ranges::binary_search(peers, position);
    if (!is_peer) offer(position, secondaries_[position].after);
    at = is_peer || twins == Twins::All ? at + 1 : next_kind(at);
  }
  Solution counts = counts_;
  for (const std::size_t position : peers) {
    Secondary& usual = secondaries_[position];
    const bool loses = bounds_peers_ && !usual.refusal && primary.bound + usual.bound > limit;
    if (loses && nodes_[position] != node) {
      // The peers are sorted by memory, so the first one is the hardest primary.
      if (!usual.fits_all)
        usual.fits_all = !add_secondary_at(position, scope_[nodes_[position]].peers.front().first);
      assert(!*usual.fits_all || !add_secondary_at(position, node));
      if (*usual.fits_all) continue;
    }
    count_pair(usual.refusal, -1, counts);
    if (nodes_[position] == node) continue;
    const MaybeRefusal refusal = add_secondary_at(position, node);
    count_pair(refusal, 1, counts);
    if (!refusal && !loses)
      offer(position, running.columns().values_of(nodes_[position], scratch_));
  }
  return counts;
}

}  // namespace ballast::ganeti::alloc
