// SPDX-License-Identifier: BSD-2-Clause
// The search for the sizes with which the most capacity is used, and why no more instances fit.
#pragma once

#include <map>

#include "ganeti/capacity/capacity.hpp"
#include "ganeti/capacity/filler.hpp"

namespace ballast::ganeti::alloc {

/// Every size that is tried begins on the initial cluster. All four must outlive this.
class ThoroughSearch {
 public:
  /// `most_work` is in the unit of FailureCheck::effort().
  ThoroughSearch(const Cluster& cluster, const State& state, const CapacityScene& scene,
                 const InstanceSize& standard, CapacityFiller::Limit limit, std::int64_t most_work);

  /// `usual`: the reference's tiers for the same sizes. `standard`: the standard size alone.
  ThoroughRun run(std::span<const InstanceSize> sizes, CapacityRun usual,
                  const CapacityRun& standard);

 private:
  /// A figure of a size, with the least value that is worth asking for.
  using Figure = std::int64_t InstanceSize::*;

  void try_first_sizes(std::span<const InstanceSize> sizes, ThoroughRun& best);
  void keep_if_better(CapacityRun tried, ThoroughRun& best) const;
  void add_smaller_sizes(std::vector<SmallerSize>& found);
  /// The largest scale of all figures below the size of which more fit; none: there is none.
  [[nodiscard]] std::optional<InstanceSize> scaled_for_more(const InstanceSize& size);
  [[nodiscard]] CapacityRun fill_from(const InstanceSize& first);
  /// The size worth most that fits now and is nowhere larger than `size`.
  [[nodiscard]] std::optional<InstanceSize> next_size(CapacityFiller& filler,
                                                      const InstanceSize& size);
  [[nodiscard]] std::optional<InstanceSize> largest_on_the_way(CapacityFiller& filler,
                                                               const InstanceSize& from,
                                                               const InstanceSize& to);
  [[nodiscard]] std::size_t count_of(const InstanceSize& size);
  [[nodiscard]] double worth(const InstanceSize& size) const;
  [[nodiscard]] std::vector<Figure> figures() const;

  const Cluster& cluster_;
  const State& state_;
  const CapacityScene& scene_;
  InstanceSize standard_;
  CapacityFiller::Limit limit_;
  std::int64_t budget_;              ///< the work that is left for all fillers
  std::vector<InstanceSize> least_;  ///< smallest sizes that policies allow
  std::map<InstanceSize, std::size_t> counts_;
};

/// Each candidate of the scene on the run's final state. `state`: the initial one. Partners that
/// take the new instance as secondary are left out.
std::vector<FullNode> who_refuses(const Cluster& cluster, const State& state,
                                  const CapacityScene& scene, const CapacityRun& run);

/// As CapacityPlanner::refusals(), for a run that tried to place instances.
std::vector<Refusal> refusals_at_end(const CapacityScene& scene, const CapacityRun& run);

/// For a run that tried nothing: the nodes and whose failover finds no memory there.
std::vector<FullNode> nodes_that_lack_memory(const Cluster& cluster, const State& state,
                                             std::span<const NodeId> nodes);

}  // namespace ballast::ganeti::alloc
