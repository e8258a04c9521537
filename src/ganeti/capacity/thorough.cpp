// SPDX-License-Identifier: BSD-2-Clause
// The thorough tiered run, and why a cluster is full.
#include <algorithm>
#include <cmath>
#include <optional>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/capacity/filler.hpp"
#include "ganeti/capacity/place.hpp"
#include "ganeti/capacity/thorough.hpp"

namespace ballast::ganeti {
namespace {

constexpr double kTie = 1e-9;  ///< of worths, relative

double worth_of_size(const InstanceSize& size, const InstanceSize& standard, bool counts_disk) {
  double worth = -1;
  const auto note = [&](std::int64_t figure, std::int64_t unit) {
    if (unit <= 0) return;
    const double share = static_cast<double>(figure) / static_cast<double>(unit);
    worth = worth < 0 ? share : std::min(worth, share);
  };
  note(size.memory_mib, standard.memory_mib);
  if (counts_disk) note(size.disk_mib, standard.disk_mib);
  note(size.vcpus, standard.vcpus);
  return worth < 0 ? 1 : worth;
}

}  // namespace

double worth_of(const FilledCluster& filled, const InstanceSize& standard, bool counts_disk) {
  double sum = 0;
  for (std::size_t i = filled.existing; i < filled.cluster.instances.size(); ++i) {
    const Instance& one = filled.cluster.instances[i];
    sum += worth_of_size({one.memory_mib, one.disk_mib, one.vcpus, 1}, standard, counts_disk);
  }
  return sum;
}

namespace alloc {
namespace {

constexpr std::int64_t kLeastMemory = 64;
constexpr std::int64_t kLeastDisk = 256;
constexpr std::int64_t kScale = 1024;  ///< steps between two sizes, where figures shrink together

bool counts_disk(const CapacityScene& scene) {
  return scene.options.disk_template != DiskTemplate::Diskless;
}

/// Between two values, `step` of kScale on the way; the ends are hit exactly.
std::int64_t between(std::int64_t from, std::int64_t to, std::int64_t step) {
  return from + (to - from) * step / kScale;
}

InstanceSize between(const InstanceSize& from, const InstanceSize& to, std::int64_t step) {
  return {between(from.memory_mib, to.memory_mib, step), between(from.disk_mib, to.disk_mib, step),
          between(from.vcpus, to.vcpus, step), between(from.spindles, to.spindles, step)};
}

/// Each figure on a geometric scale, so that sizes of very different ends are met evenly.
InstanceSize part_way(const InstanceSize& from, const InstanceSize& to, double share) {
  const auto one = [share](std::int64_t a, std::int64_t b) {
    if (a <= 0 || b <= 0) return a;
    return static_cast<std::int64_t>(std::llround(
        static_cast<double>(a) * std::pow(static_cast<double>(b) / static_cast<double>(a), share)));
  };
  return {one(from.memory_mib, to.memory_mib), one(from.disk_mib, to.disk_mib),
          one(from.vcpus, to.vcpus), one(from.spindles, to.spindles)};
}

/// The first step from 0 to kScale at which the answer is yes, which it then stays; it is at
/// kScale.
template <class Ask>
std::int64_t first_step(Ask ask) {
  return last_accepted(0, kScale, std::not_fn(ask)) + 1;
}

}  // namespace

ThoroughSearch::ThoroughSearch(const Cluster& cluster, const State& state,
                               const CapacityScene& scene, const InstanceSize& standard,
                               CapacityFiller::Limit limit, std::int64_t most_work)
    : cluster_(cluster),
      state_(state),
      scene_(scene),
      standard_(standard),
      limit_(limit),
      budget_(most_work) {
  for (const Group& group : cluster.groups) {
    for (const SpecRange& range : group.policy.ranges) {
      InstanceSize least = size_of(range.min);
      least.memory_mib = std::max(least.memory_mib, kLeastMemory);
      least.disk_mib = std::max(least.disk_mib, kLeastDisk);
      least.vcpus = std::max<std::int64_t>(least.vcpus, 1);
      least.spindles = std::max<std::int64_t>(least.spindles, 1);
      if (!contains(least_, least)) least_.push_back(least);
    }
  }
  if (least_.empty()) least_.push_back({kLeastMemory, kLeastDisk, 1, 1});
}

std::vector<ThoroughSearch::Figure> ThoroughSearch::figures() const {
  std::vector<Figure> all{&InstanceSize::memory_mib, &InstanceSize::vcpus};
  if (counts_disk(scene_)) all.push_back(&InstanceSize::disk_mib);
  if (std::any_of(cluster_.nodes.begin(), cluster_.nodes.end(),
                  [](const Node& node) { return node.has_exclusive_storage; }))
    all.push_back(&InstanceSize::spindles);
  return all;
}

double ThoroughSearch::worth(const InstanceSize& size) const {
  return worth_of_size(size, standard_, counts_disk(scene_));
}

std::size_t ThoroughSearch::count_of(const InstanceSize& size) {
  const auto [place, is_new] = counts_.try_emplace(size, 0);
  if (is_new) {
    CapacityFiller filler(cluster_, state_, scene_, &budget_);
    (void)filler.fill(size, limit_);
    place->second = filler.placed();
  }
  return place->second;
}

std::optional<InstanceSize> ThoroughSearch::scaled_for_more(const InstanceSize& size) {
  const std::size_t count = count_of(size);
  for (const InstanceSize& least : least_) {
    const InstanceSize end{
        std::min(least.memory_mib, size.memory_mib), std::min(least.disk_mib, size.disk_mib),
        std::min(least.vcpus, size.vcpus), std::min(least.spindles, size.spindles)};
    if (count_of(end) <= count) continue;
    return between(size, end, first_step([&](std::int64_t step) {
                     return count_of(between(size, end, step)) > count;
                   }));
  }
  return std::nullopt;
}

void ThoroughSearch::add_smaller_sizes(std::vector<SmallerSize>& found) {
  const std::size_t count = count_of(standard_);
  for (const Figure figure : figures()) {
    for (const InstanceSize& least : least_) {
      InstanceSize size = standard_;
      const auto fits_more = [&](std::int64_t value) {
        size.*figure = value;
        return count_of(size) > count;
      };
      if (least.*figure >= standard_.*figure || !fits_more(least.*figure)) continue;
      size.*figure = last_accepted(least.*figure, standard_.*figure, fits_more);
      found.push_back({size, count_of(size)});
      break;
    }
  }
}

void ThoroughSearch::try_first_sizes(std::span<const InstanceSize> sizes, ThoroughRun& best) {
  constexpr int kBetween = 6;
  std::vector<InstanceSize> tried(sizes.begin(), sizes.end());
  for (const InstanceSize& size : sizes) keep_if_better(fill_from(size), best);
  const auto try_once = [&](const InstanceSize& size) {
    if (size.memory_mib <= 0 || contains(tried, size)) return;
    tried.push_back(size);
    keep_if_better(fill_from(size), best);
  };
  for (const InstanceSize& size : sizes) {
    for (int i = 1; i < kBetween; ++i)
      try_once(part_way(size, standard_, static_cast<double>(i) / kBetween));
    if (const auto more = scaled_for_more(size)) try_once(*more);
  }
  try_once(standard_);
}

std::optional<InstanceSize> ThoroughSearch::largest_on_the_way(CapacityFiller& filler,
                                                               const InstanceSize& from,
                                                               const InstanceSize& to) {
  if (from == to || !filler.fits(to)) return std::nullopt;
  std::vector<Figure> changed;
  for (const Figure figure : figures()) {
    if (from.*figure != to.*figure) changed.push_back(figure);
  }
  InstanceSize size = to;
  if (changed.size() > 1) {
    size = between(from, to, first_step([&](std::int64_t step) {
                     return filler.fits(between(from, to, step));
                   }));
  }
  // To the MiB: what the figures have in common leaves some of each.
  for (const Figure figure : changed) {
    size.*figure = last_accepted(size.*figure, from.*figure, [&](std::int64_t value) {
      InstanceSize one = size;
      one.*figure = value;
      return filler.fits(one);
    });
  }
  return size;
}

std::optional<InstanceSize> ThoroughSearch::next_size(CapacityFiller& filler,
                                                      const InstanceSize& size) {
  const std::vector<Figure> all = figures();
  std::optional<InstanceSize> best;
  for (const InstanceSize& least : least_) {
    for (std::size_t set = 1; set < (std::size_t{1} << all.size()); ++set) {
      InstanceSize to = size;
      for (std::size_t i = 0; i < all.size(); ++i) {
        if ((set >> i & 1) != 0) to.*all[i] = std::min(least.*all[i], size.*all[i]);
      }
      const auto found = largest_on_the_way(filler, size, to);
      if (found && (!best || worth(*found) > worth(*best))) best = found;
    }
  }
  return best;
}

CapacityRun ThoroughSearch::fill_from(const InstanceSize& first) {
  constexpr int kMostTiers = 64;
  CapacityFiller filler(cluster_, state_, scene_, &budget_);
  CapacityRun run;
  InstanceSize size = first;
  for (int tier = 0;; ++tier) {
    CapacityFiller::Limit left = limit_;
    if (left) *left -= static_cast<std::int64_t>(filler.placed());
    run.failures = filler.fill(size, left);
    run.last_size = size;
    if (tier == kMostTiers || (left && limit_ == static_cast<std::int64_t>(filler.placed()))) break;
    const auto next = next_size(filler, size);
    if (!next) break;
    size = *next;
  }
  run.filled = filler.take();
  return run;
}

void ThoroughSearch::keep_if_better(CapacityRun tried, ThoroughRun& best) const {
  const double worth = worth_of(tried.filled, standard_, counts_disk(scene_));
  const bool is_fewer = worth >= best.worth && tried.filled.placed() < best.run.filled.placed();
  if (worth <= best.worth * (1 + kTie) && !is_fewer) return;
  best.worth = worth;
  best.run = std::move(tried);
}

ThoroughRun ThoroughSearch::run(std::span<const InstanceSize> sizes, CapacityRun usual,
                                const CapacityRun& standard) {
  ThoroughRun best;
  best.worth = best.usual_worth = worth_of(usual.filled, standard_, counts_disk(scene_));
  best.standard_placed = counts_[standard_] = standard.filled.placed();
  best.run = std::move(usual);
  try {
    try_first_sizes(sizes, best);
    add_smaller_sizes(best.smaller);
  } catch (const OutOfWork&) {
    best.is_complete = false;
    keep_if_better(standard, best);
  }
  return best;
}

}  // namespace alloc

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {
namespace {

/// The refusal of the primary node, or else those of its partners.
std::vector<FullNode> lack_of_room(const FilledCluster& filled, const Wanted& wanted,
                                   const CapacityCandidate& candidate) {
  const NodeId node = candidate.primary;
  const InstanceRef ref{{}, &wanted.of(filled.cluster[node].group), {node, NodeId(), 0}, true};
  NodeState after;
  if (const auto no = put_primary(filled.cluster, filled.state[node], ref, after))
    return {{node, NodeId(), *no, {}}};
  std::vector<FullNode> found;
  for (const NodeId partner : candidate.secondaries) {
    if (const auto no = put_secondary(filled.cluster, partner, filled.state[partner], ref, after))
      found.push_back({node, partner, *no, {}});
  }
  return found;
}

class Refusing {
 public:
  Refusing(const Cluster& cluster, const State& state, const CapacityScene& scene,
           const CapacityRun& run)
      : scene_(scene),
        filled_(run.filled),
        wanted_(run.filled.cluster, scene.options, run.last_size),
        worse_(cluster, state, scene.redundancy.exempt_nodes),
        was_stuck_(scene.options.capacity_checks ? nodes_that_cannot_be_emptied(cluster, state)
                                                 : std::vector<NodeId>()) {}

  std::vector<FullNode> all() {
    for (const CapacityCandidate& candidate : scene_.candidates)
      append_all(found_, lack_of_room(filled_, wanted_, candidate));
    if (scene_.options.capacity_checks && !has_secondary(scene_.options.disk_template))
      ask_rest(whole_part(filled_.cluster).nodes);
    for (const GroupId group : scene_.pair_groups)
      ask_rest(part_of(filled_.cluster, filled_.state, group).nodes);
    return std::move(found_);
  }

 private:
  /// For each of these nodes that has room for the instance, notes which of them could then not be
  /// evacuated. The best pair of a primary node stands for all of its pairs.
  void ask_rest(std::vector<NodeId> tested) {
    Cluster cluster = filled_.cluster;
    const auto candidates = filtered(scene_.candidates, [&](const CapacityCandidate& candidate) {
      return contains(tested, candidate.primary);
    });
    std::set<NodeId> asked;
    std::erase_if(
        tested, [&](NodeId node) { return !must_be_evacuable(cluster, node, scene_.redundancy); });
    FailureCheck check(cluster, filled_.state);
    wanted_.id = InstanceId(cluster.instances.size());
    const Acceptance note = [&](const Placed& placed) {
      const NodeId primary = placed.placement.primary;
      if (!asked.insert(primary).second) return false;
      cluster.instances.push_back(wanted_.of(cluster[primary].group));
      check.with(placed.placement, placed.states, [&] {
        return note_stuck(cluster, tested, check, primary) ||
               note_worse(cluster, check.state(), primary);
      });
      cluster.instances.pop_back();
      return false;
    };
    (void)place_one_by_one(filled_.cluster, filled_.state, wanted_, candidates, note);
  }

  /// The cluster has one more instance on `primary`. False if every node can still be emptied.
  bool note_stuck(const Cluster& cluster, std::span<const NodeId> tested, FailureCheck& check,
                  NodeId primary) {
    for (const NodeId node : tested) {
      if (check.judge(std::span(&node, 1)) == Verdict::Holds) continue;
      const Evacuation answer = check.simulate(node);
      if (answer == Evacuation::Possible) continue;
      if (answer == Evacuation::ReferenceWouldDie)
        throw CapacityStop{CapacityFailure::ReferenceWouldDie};
      const std::optional<StuckInstance>& stuck = check.stuck();
      Refusal refusal{FailReason::N1, Rule::GlobalNPlusOne, node, -1, {}, 0, 0};
      refusal.wanted = static_cast<double>(cluster[stuck->instance].memory_mib);
      found_.push_back({primary, NodeId(), refusal, cluster[stuck->instance].name,
                        stuck->instance.index() >= filled_.existing, contains(was_stuck_, node),
                        false});
      return true;
    }
    return false;
  }

  bool note_worse(const Cluster& cluster, const State& state, NodeId primary) {
    const NodeId node = worse_.first_worse(cluster, state);
    if (node.is_none()) return false;
    const Refusal refusal{FailReason::N1, Rule::GlobalNPlusOne, node, -1, {}, 0, 0};
    found_.push_back({primary, NodeId(), refusal, {}, false, true, true});
    return true;
  }

  const CapacityScene& scene_;
  const FilledCluster& filled_;
  Wanted wanted_;
  NoWorse worse_;
  std::vector<NodeId> was_stuck_;
  std::vector<FullNode> found_;
};

/// The largest instance whose primary is the peer that reserves most.
std::string largest_of_peer(const Cluster& cluster, const State& state, NodeId node) {
  if (state[node].peers.empty()) return {};
  const NodeId peer = state[node].peers.front().first;
  const Instance* largest = nullptr;
  for (const InstanceId id : state[node].secondaries) {
    if (state[id].primary != peer || !cluster[id].uses_secondary_memory()) continue;
    if (largest == nullptr || cluster[id].memory_mib > largest->memory_mib) largest = &cluster[id];
  }
  return largest == nullptr ? std::string() : largest->name;
}

}  // namespace

std::vector<FullNode> who_refuses(const Cluster& cluster, const State& state,
                                  const CapacityScene& scene, const CapacityRun& run) {
  return Refusing(cluster, state, scene, run).all();
}

std::vector<Refusal> refusals_at_end(const CapacityScene& scene, const CapacityRun& run) {
  const Wanted wanted(run.filled.cluster, scene.options, run.last_size);
  std::vector<Refusal> found;
  std::set<std::pair<NodeId, Rule>> seen;
  for (const CapacityCandidate& candidate : scene.candidates) {
    const std::vector<FullNode> full = lack_of_room(run.filled, wanted, candidate);
    // The run has ended, so a place with room has failed the global N+1 test.
    if (full.empty() ||
        (!full.front().secondary.is_none() && full.size() < candidate.secondaries.size())) {
      found.push_back(refusal(FailReason::N1, Rule::GlobalNPlusOne, candidate.primary, 0, 0));
      continue;
    }
    for (const FullNode& one : full) {
      if (seen.emplace(one.refusal.node, one.refusal.rule).second) found.push_back(one.refusal);
    }
  }
  return found;
}

std::vector<FullNode> nodes_that_lack_memory(const Cluster& cluster, const State& state,
                                             std::span<const NodeId> nodes) {
  std::vector<FullNode> found;
  for (const NodeId node : nodes) {
    const Refusal refusal{FailReason::N1,
                          Rule::NPlusOne,
                          node,
                          -1,
                          {},
                          static_cast<double>(state[node].reserved_mem),
                          static_cast<double>(unallocated_mem(cluster[node], state[node]))};
    found.push_back(
        {node, NodeId(), refusal, largest_of_peer(cluster, state, node), false, true, false});
  }
  return found;
}

}  // namespace ballast::ganeti::alloc
