// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/capacity/node_count.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <memory>
#include <numeric>

#include "core/collect.hpp"
#include "ganeti/capacity/filler.hpp"
#include "ganeti/capacity/place.hpp"
#include "ganeti/capacity/repack.hpp"

namespace ballast::ganeti {
namespace {

/// What the nodes could hold if each were filled on its own. N+1 is left out, so fewer may fit.
class CapacityBound {
 public:
  CapacityBound(const Cluster& cluster, const State& state, std::size_t existing,
                const CapacityOptions& options, const InstanceSize& size)
      : is_pair_(has_secondary(options.disk_template)) {
    const alloc::Wanted wanted(cluster, options, size);
    const auto most = static_cast<std::size_t>(options.max_length);
    for (std::size_t n = 0; n <= existing; ++n) {
      const NodeId node(n);
      const GroupId group = cluster[node].group;
      if (cluster[node].is_offline || cluster[group].alloc_policy == AllocPolicy::Unallocable)
        continue;
      const InstanceRef ref{InstanceId(), &wanted.of(group), {node, NodeId(), 0}, true};
      Slots& slots = n < existing ? existing_ : each_added_;
      NodeState trial;
      if (!alloc::put_primary(cluster, state[node], ref, trial)) {
        ++slots.primaries;
        while (slots.primaries < most && !add_primary(cluster, node, trial, ref, Checks::All))
          ++slots.primaries;
      }
      trial = state[node];
      while (is_pair_ && slots.mirrors < 2 * most &&
             !add_secondary(cluster, node, trial, ref, {}, Checks::Hard))
        ++slots.mirrors;
    }
  }

  [[nodiscard]] std::size_t with(std::size_t added) const {
    const std::size_t primaries = existing_.primaries + added * each_added_.primaries;
    const std::size_t mirrors = existing_.mirrors + added * each_added_.mirrors;
    return is_pair_ ? std::min(primaries, mirrors / 2) : primaries;
  }

 private:
  struct Slots {
    std::size_t primaries = 0;
    std::size_t mirrors = 0;  ///< a mirrored instance takes two
  };
  bool is_pair_;
  Slots existing_;
  Slots each_added_;
};

/// The cluster with some of the spare nodes, filled once.
struct NodeTrial {
  NodeTrial(Cluster all, State start, std::size_t nodes, const CapacityOptions& options)
      : cluster(std::move(all)), state(std::move(start)) {
    keep_first_nodes(cluster, state, nodes);
    planner.emplace(cluster, state, options);
  }

  Cluster cluster;
  State state;
  std::optional<CapacityPlanner> planner;
  std::optional<CapacityRun> run;  ///< none if there are too few nodes to try
};

class NodeCounter {
 public:
  NodeCounter(const Cluster& cluster, const State& state, std::size_t spare,
              const CapacityOptions& options, const InstanceSize& size)
      : cluster_(cluster),
        state_(state),
        options_(options),
        size_(size),
        spare_(spare),
        existing_(cluster.nodes.size() - spare),
        wanted_(static_cast<std::size_t>(options.max_length)),
        bound_(cluster, state, existing_, options, size) {}

  NodeCount run() {
    try_adding(first_guess());
    // An existing N+1 failure stops the count with any number of nodes.
    if (is_suppressed()) {
      found_ = {};
      try_adding(0);
    }
    narrow_down();

    // A walk that fails costs more than a trial, so walks start only just below the number found.
    if (found_.too_few && is_saved_by_repacking(found_.too_few->added, *too_few_)) {
      is_repacking_ = true;
      first_enough_ = found_.enough->added;
      found_.too_few.reset();
      std::erase_if(found_.placed, [&](const auto& trial) { return trial.second < wanted_; });
      narrow_down();
    }
    explain();
    return std::move(found_);
  }

 private:
  [[nodiscard]] bool is_suppressed() const {
    return found_.too_few && found_.too_few->is_suppressed;
  }

  void narrow_down() {
    for (auto next = next_guess(); next; next = next_guess()) try_adding(*next);
  }

  void try_adding(std::size_t added) {
    auto trial = std::make_unique<NodeTrial>(cluster_, state_, existing_ + added, options_);
    if (auto run = trial->planner->fixed(size_)) {
      trial->run = std::move(*run);
    } else if (run.error() != CapacityFailure::NoOnlineNodes &&
               run.error() != CapacityFailure::NotEnoughNodes) {
      throw alloc::CapacityStop{run.error()};
    }

    found_.placed[added] = trial->run ? trial->run->filled.placed() : 0;
    if (found_.placed[added] >= wanted_) {
      if (!found_.enough) first_enough_ = added;
      found_.enough = {added, 0, std::move(trial->run->filled)};
      return;
    }
    if (is_repacking_ && is_saved_by_repacking(added, *trial)) return;
    found_.too_few = {added, trial->run && trial->run->is_suppressed, {}, {}};
    too_few_ = std::move(trial);
  }

  /// The largest number that is surely too small. Such a trial is needed for the explanation, and
  /// unlike one that reaches the limit, it shows how far off the bound is.
  [[nodiscard]] std::size_t first_guess() const {
    const std::size_t reachable = std::min(wanted_, bound_.with(spare_));
    std::size_t added = 0;
    while (bound_.with(added + 1) < reachable) ++added;
    return added;
  }

  /// None if the search is over.
  [[nodiscard]] std::optional<std::size_t> next_guess() const {
    if (is_suppressed()) return std::nullopt;
    if (!found_.enough) return extrapolated();
    const std::size_t least = found_.too_few ? found_.too_few->added + 1 : 0;
    const std::size_t enough = found_.enough->added;
    if (least == enough) return std::nullopt;

    // The guess was too high, but probably not by much, so the steps back double.
    const std::size_t step = std::max<std::size_t>(1, first_enough_ - enough);
    return std::max(std::midpoint(least, enough), enough - std::min(step, enough));
  }

  /// The next number after trials that have all failed.
  [[nodiscard]] std::optional<std::size_t> extrapolated() const {
    const auto [added, placed] = *found_.placed.rbegin();
    const std::size_t best = std::ranges::max_element(found_.placed, {}, [](const auto& one) {
                               return one.second;
                             })->first;
    if (added == spare_ || added >= best + kMostIdleAdditions) return std::nullopt;
    const std::size_t last_hope = std::min(spare_, best + kMostIdleAdditions);
    if (bound_.with(last_hope) == bound_.with(added)) return last_hope;
    if (best != added) return std::min(last_hope, added + 2 * (added - best));

    const double missing = std::ceil(static_cast<double>(wanted_ - placed) / gain_per_node());
    // As at the start, the aim is the last number that fails.
    return std::min(spare_,
                    added + std::max<std::size_t>(2, static_cast<std::size_t>(missing)) - 1);
  }

  /// Precondition: the last trial has placed most, and the bound still grows.
  [[nodiscard]] double gain_per_node() const {
    const auto ratio = [](std::size_t a, std::size_t b) {
      return static_cast<double>(a) / static_cast<double>(b);
    };
    const auto [added, placed] = *found_.placed.rbegin();
    if (found_.placed.size() > 1) {
      const auto [fewer, placed_before] = *std::next(found_.placed.rbegin());
      return ratio(placed - placed_before, added - fewer);
    }
    return ratio(bound_.with(added + kMostIdleAdditions) - bound_.with(added), kMostIdleAdditions);
  }

  /// Notes that the number is enough if another arrangement has room for all new instances.
  bool is_saved_by_repacking(std::size_t added, NodeTrial& trial) {
    if (!cluster_.has_storage || !has_secondary(options_.disk_template) || !trial.run ||
        trial.run->is_suppressed || bound_.with(added) < wanted_ ||
        !fits_repacked(trial.cluster, trial.state, *trial.run, options_,
                       *trial.planner->candidates()))
      return false;
    const std::size_t placed = std::exchange(found_.placed[added], wanted_);
    found_.enough = {added, wanted_ - placed, std::move(trial.run->filled)};
    return true;
  }

  void explain() {
    if (!found_.too_few || !too_few_->run) return;
    std::vector<FullNode>& why = found_.too_few->why;
    why = too_few_->planner->why_full(*too_few_->run).value_or(std::vector<FullNode>());
    found_.too_few->refusals = too_few_->planner->refusals(*too_few_->run);
    // If the new nodes lack a unit, the limits of the others are not what decides.
    const auto unfit = filtered(why, [&](const FullNode& one) {
      return one.primary.index() >= existing_ && one.refusal.rule == Rule::UnitMissing;
    });
    if (!unfit.empty() && unfit.size() == found_.too_few->added) {
      why = unfit;
      found_.too_few->refusals = mapped(unfit, &FullNode::refusal);
    }
  }

  const Cluster& cluster_;
  const State& state_;
  const CapacityOptions& options_;
  InstanceSize size_;
  std::size_t spare_;
  std::size_t existing_;
  std::size_t wanted_;
  CapacityBound bound_;
  NodeCount found_;
  std::size_t first_enough_ = 0;  ///< from which the steps back began
  bool is_repacking_ = false;
  std::unique_ptr<NodeTrial> too_few_;  ///< that of `found_.too_few`
};

}  // namespace

OrCapacityFailure<NodeCount> count_nodes(const Cluster& cluster, const State& state,
                                         std::size_t spare, const CapacityOptions& options,
                                         const InstanceSize& size) {
  assert(spare > 0 && options.max_length > 0);
  try {
    return NodeCounter(cluster, state, spare, options, size).run();
  } catch (const alloc::CapacityStop& stop) {
    return std::unexpected(stop.failure);
  }
}

}  // namespace ballast::ganeti
