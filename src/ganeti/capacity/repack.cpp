// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/capacity/repack.hpp"

#include <algorithm>
#include <cassert>
#include <optional>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/random.hpp"
#include "ganeti/capacity/filler.hpp"
#include "ganeti/capacity/place.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/move_trials.hpp"

namespace ballast::ganeti {
namespace {

class Repacker {
 public:
  Repacker(const CapacityRun& run, const CapacityOptions& options,
           std::span<const CapacityCandidate> candidates)
      : cluster_(run.filled.cluster),
        wanted_(cluster_, options, run.last_size),
        nodes_(mapped(candidates, &CapacityCandidate::primary)),
        trial_(run.filled.state),
        roles_(cluster_.nodes.size()) {
    const std::size_t end = cluster_.instances.size();
    for (std::size_t i = end - run.filled.placed(); i < end; ++i)
      placed_.push_back({InstanceId(i), &cluster_.instances[i], run.filled.state.placements[i]});
  }

  bool reaches(std::size_t count) {
    if (placed_.empty() || !has_space_for(count - placed_.size())) return false;
    while (placed_.size() < count && work_ > 0) {
      std::vector<InstanceRef> before = placed_;
      for (std::size_t n = 1 + random_.index(kMostTakenOut); n > 0 && !placed_.empty(); --n)
        take_one_out();
      while (put_one_in()) {
      }

      if (placed_.size() < before.size()) {
        trial_.back_to(0, [&](NodeId node) { roles_[node.index()] = {}; });
        placed_ = std::move(before);
      }
      trial_.forget();
    }
    return placed_.size() >= count;
  }

  /// Adds the first `count` instances of the arrangement to the cluster with which the run began.
  /// False if a node rejects one of them.
  bool add_to(Cluster& cluster, State& state, std::size_t count) const {
    for (InstanceRef one : std::span(placed_).first(count)) {
      one.id = InstanceId(cluster.instances.size());
      cluster.instances.push_back(*one.instance);
      state.placements.push_back(one.placement);
      const NodeId primary = one.placement.primary;
      const NodeId secondary = one.placement.secondary;
      NodeState first;
      NodeState second;
      if (alloc::put_primary(cluster, state[primary], one, first) ||
          alloc::put_secondary(cluster, secondary, state[secondary], one, second))
        return false;
      state[primary] = std::move(first);
      state[secondary] = std::move(second);
    }
    return true;
  }

 private:
  static constexpr std::size_t kMostTakenOut = 3;

  /// What a node can take, as far as that was asked since it last changed.
  struct Roles {
    std::optional<bool> primary;
    std::optional<bool> secondary;
  };

  [[nodiscard]] InstanceRef new_at(NodeId primary, NodeId secondary) const {
    return {InstanceId(), &wanted_.of(cluster_[primary].group), {primary, secondary}, true};
  }

  void replace(NodeId node, NodeState&& state) {
    trial_.replace(node, std::move(state));
    roles_[node.index()] = {};
  }

  bool can_be_primary(NodeId node) {
    std::optional<bool>& known = roles_[node.index()].primary;
    if (!known)
      known = !alloc::put_primary(cluster_, trial_.state()[node], new_at(node, {}), scratch_);
    return *known;
  }

  bool can_be_secondary(NodeId node) {
    std::optional<bool>& known = roles_[node.index()].secondary;
    if (!known)
      known =
          !alloc::put_secondary(cluster_, node, trial_.state()[node], new_at(node, {}), scratch_);
    return *known;
  }

  /// No arrangement changes the number of disks that still fit.
  [[nodiscard]] bool has_space_for(std::size_t count) const {
    std::size_t halves = 0;
    for (const NodeId node : nodes_) {
      NodeState state = trial_.state()[node];
      while (halves < 2 * count &&
             !add_secondary(cluster_, node, state, new_at(node, {}), {}, Checks::Hard))
        ++halves;
    }
    return halves == 2 * count;
  }

  void take_one_out() {
    std::swap(placed_[random_.index(placed_.size())], placed_.back());
    const InstanceRef& one = placed_.back();
    for (const NodeId node : {one.placement.primary, one.placement.secondary}) {
      NodeState state = trial_.state()[node];
      (node == one.placement.primary ? remove_primary : remove_secondary)(cluster_, node, state,
                                                                          one);
      replace(node, std::move(state));
    }
    placed_.pop_back();
  }

  bool put_one_in() {
    const State& state = trial_.state();
    random_.shuffle(nodes_);
    const auto open = filtered(nodes_, [&](NodeId node) { return can_be_secondary(node); });
    work_ -= 2 * std::ssize(nodes_);

    random_.shuffle(nodes_);
    for (const NodeId primary : nodes_) {
      if (!can_be_primary(primary)) continue;
      for (const NodeId secondary : open) {
        --work_;
        const InstanceRef one = new_at(primary, secondary);
        if (secondary == primary || cluster_[secondary].group != cluster_[primary].group ||
            alloc::put_secondary(cluster_, secondary, state[secondary], one, scratch_))
          continue;
        replace(secondary, std::move(scratch_));
        alloc::put_primary(cluster_, state[primary], new_at(primary, {}), scratch_);
        replace(primary, std::move(scratch_));
        placed_.push_back(one);
        return true;
      }
    }
    return false;
  }

  const Cluster& cluster_;
  alloc::Wanted wanted_;
  std::vector<NodeId> nodes_;
  TrialState trial_;
  std::vector<InstanceRef> placed_;
  Random random_{1};
  std::vector<Roles> roles_;  ///< by node
  NodeState scratch_;
  std::int64_t work_ = 500'000;  ///< in tried nodes; it takes a fraction of a second
};

/// The global N+1 test of the filler. It is too slow for each step of the walk.
bool keeps_redundancy(const Cluster& cluster, const State& state, const CapacityOptions& options,
                      const Repacker& repacker) {
  const std::vector<GroupId> groups = alloc::groups_that_test_pairs(cluster, state, options);
  if (groups.empty()) return true;
  Cluster filled = cluster;
  State after = state;
  if (!repacker.add_to(filled, after, static_cast<std::size_t>(options.max_length))) return false;

  RedundancyOptions redundancy{options.accept_existing_errors, {}};
  if (options.no_worse) redundancy.exempt_nodes = nodes_that_cannot_be_emptied(cluster, state);
  const auto added = std::span(after.placements).subspan(cluster.instances.size());
  redundancy.exempt = filtered(group_ids(cluster), [&](GroupId group) {
    const auto is_inside = [&](const Placement& at) { return cluster[at.primary].group == group; };
    return !contains(groups, group) || std::ranges::none_of(added, is_inside);
  });
  return global_redundancy(filled, after, whole_part(filled).nodes, redundancy) ==
             Evacuation::Possible &&
         alloc::NoWorse(cluster, state, redundancy.exempt_nodes).holds(filled, after);
}

}  // namespace

bool fits_repacked(const Cluster& cluster, const State& state, const CapacityRun& run,
                   const CapacityOptions& options, std::span<const CapacityCandidate> candidates) {
  const auto count = static_cast<std::size_t>(options.max_length);
  assert(has_secondary(options.disk_template) && run.filled.placed() < count);
  // Another arrangement gains a few instances at best.
  if (count - run.filled.placed() > std::min(2 + count / 4, candidates.size())) return false;
  Repacker repacker(run, options, candidates);
  return repacker.reaches(count) && keeps_redundancy(cluster, state, options, repacker);
}

}  // namespace ballast::ganeti
