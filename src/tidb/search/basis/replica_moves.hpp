// SPDX-License-Identifier: BSD-2-Clause
// Simulates how PD moves the replicas of removed stores. docs/internals/pd-model.md has the method.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "replica_layout.hpp"

namespace ballast::tidb {

/// The stores that are deleted in PD at the same time. A wave starts when the one before has ended.
using Waves = std::vector<std::vector<std::size_t>>;

/// What becomes of the stores that are Disconnected now.
enum class Outage : std::uint8_t { Lasts, Ends, BecomesDown };

struct MoveOptions {
  /// PD gives no replica to a store that is fuller than this. None ignores the free space.
  std::optional<double> low_space_ratio;
  Outage outage = Outage::Lasts;
  bool exempts_small_stores = true;
  std::vector<std::size_t>
      kept{};  ///< stores whose replicas stay, even if they are Down or Offline
};

struct Removal {
  double bytes = 0;    ///< to copy, including what earlier removals have put on the store
  double seconds = 0;  ///< from the start of its wave, under the store limits
};

struct StuckRemoval {
  std::size_t store = 0;
  double bytes = 0;                 ///< that stay on it
  const BoundRule* rule = nullptr;  ///< of a replica for which PD finds no store
  std::size_t set = 0;
};

struct Moves {
  std::map<std::size_t, Removal> removals;  ///< by store, up to the first wave that is stuck
  std::vector<StuckRemoval> stuck;
  /// A rule that was satisfied only by a replica of another rule, which PD does not always try.
  const BoundRule* refitted = nullptr;
  std::vector<RegionGroup> groups;      ///< at the end
  std::vector<double> available_bytes;  ///< by store, at the end
};

/// PD also moves the replicas of Down and Offline stores, which compete with those of the waves.
Moves move_replicas(const ReplicaLayout& layout, std::vector<RegionGroup> groups,
                    const Waves& waves, const MoveOptions& options);

}  // namespace ballast::tidb
