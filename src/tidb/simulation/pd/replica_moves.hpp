// SPDX-License-Identifier: BSD-2-Clause
// Simulates how PD moves replicas. docs/internals/pd-model.md has the method.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "tidb/simulation/pd/balancer.hpp"

namespace ballast::tidb {

/// The stores that are deleted in PD at the same time. A wave starts when the one before has ended.
using Waves = std::vector<std::vector<std::size_t>>;

/// What becomes of the stores that are Disconnected now.
enum class Outage : std::uint8_t { Lasts, Ends, BecomesDown };

struct MoveOptions {
  /// PD gives no replica to a store that is fuller than this. None ignores the free space.
  std::optional<double> low_space_ratio;
  Outage outage = Outage::Lasts;
  /// None leaves out the moves that depend on the sizes. It needs a low-space ratio.
  std::optional<BalancerSettings> balancer{};
  bool exempts_small_stores = true;
  bool probes_empty_stores = true;  ///< see Balancer::probe_empty_stores
  bool improves_isolation = true;
  bool settles = true;  ///< otherwise the simulation ends with the last wave
  /// The stores whose replicas stay, even if they are Down or Offline.
  std::vector<std::size_t> kept{};
};

struct Work {
  double bytes = 0;
  double seconds = 0;  ///< under the store limits
};

struct StuckRemoval {
  std::size_t store = 0;
  double bytes = 0;                 ///< that stay on it
  const BoundRule* rule = nullptr;  ///< of a replica for which PD finds no store
  std::size_t set = 0;
};

/// What PD does, apart from the state in which that ends.
struct Course {
  /// By store, up to the first wave that is stuck. Each counts from the start of its wave.
  std::map<std::size_t, Work> removals{};
  std::vector<StuckRemoval> stuck{};
  std::vector<StuckRemoval> stranded{};  ///< the same for Offline stores that are in no wave
  /// A rule that was satisfied only by a replica of another rule, which PD does not always try.
  const BoundRule* refitted = nullptr;
  double balanced_bytes = 0;  ///< during the waves
  Work settling{};            ///< all moves after the last wave
};

struct Moves : Course {
  std::vector<RegionGroup> groups{};
  std::vector<Holder> stores{};
};

/// PD also moves the replicas of Down and Offline stores, which compete with those of the waves.
Moves move_replicas(const ReplicaLayout& layout, std::vector<RegionGroup> groups,
                    const Waves& waves, const MoveOptions& options);

}  // namespace ballast::tidb
