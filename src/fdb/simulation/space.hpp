// SPDX-License-Identifier: BSD-2-Clause
// Whether the data fits on the storage servers, given where its replicas must go.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "ballast/core/result.hpp"
#include "fdb/simulation/replication.hpp"

namespace ballast::fdb {

/// From this share on, the data distributor moves nothing to a server and writes are throttled
/// (MIN_AVAILABLE_SPACE_RATIO).
inline constexpr double kFullShare = 0.95;

/// Above this share, too little space is left to react to a failure.
inline constexpr double kDangerousShare = 0.85;

/// The share of the process's disk or store that is free, as it reports it.
std::optional<double> free_share(const Process& process);

/// The part of the database that fills first. Sizes are in bytes.
struct StorageFit {
  double needed = 0;
  double capacity = 0;
  std::string place;          ///< "the storage disks of data hall a"
  bool has_unknown_places{};  ///< the best places were assumed for some servers

  [[nodiscard]] double share() const { return needed / std::max(1.0, capacity); }
  /// "the replicas need 80 % of the storage disks (8 GiB of 10 GiB)"
  [[nodiscard]] std::string text() const;
};

/// The fit once the workers that run and are not excluded hold all replicas of `configuration`.
/// The amount of data is that of the snapshot. The error says which size is not known.
Result<StorageFit> storage_fit(const World& world, const DatabaseConfiguration& configuration,
                               const Workers& workers);

/// The engine that all storage servers get in the end, which may be that of the wiggle.
std::string final_engine(const DatabaseConfiguration& configuration);
bool has_wiggle(const DatabaseConfiguration& configuration);

/// The storage servers that report another engine than the final one.
int unconverted_servers(const DatabaseConfiguration& configuration, const Workers& workers);

/// Why the perpetual storage wiggle pauses in this world; empty if it runs or is turned off.
std::string wiggle_obstacle(const World& world);

}  // namespace ballast::fdb
