// SPDX-License-Identifier: BSD-2-Clause
// Which disks a tier move selects, and where each of them goes.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/ganeti/explain/tier.hpp"

namespace ballast::ganeti {

/// "NAMES:TARGET[,disk=N][,from=UNIT]". Unlike a TierWish, it gives each instance its own Tier.
struct TierRequest {
  std::string names;
  std::string target;                           ///< for messages
  std::optional<DiskTemplate> disk_template{};  ///< none: each instance keeps its own
  std::optional<std::string> key{};             ///< none: each disk keeps its volume group
  std::optional<std::size_t> disk{};            ///< Only the disk of this number moves.
  /// Only the disks with data or DRBD metadata on these units move; empty: all.
  std::vector<StorageKeyId> from{};
};

/// Errors quote the text, and say what was expected.
Result<TierRequest> read_tier_request(const Cluster& cluster, std::string_view text);

// These work like tier_moves(), tier_warnings() and tier_plan().
std::vector<TierMove> requested_moves(const Cluster& cluster, const State& state,
                                      const TierRequest& request);
std::vector<plan::Warning> requested_warnings(const Cluster& cluster, const State& state,
                                              const TierRequest& request,
                                              const std::vector<TierMove>& moves);
plan::Plan requested_plan(const Cluster& cluster, const State& state, const TierRequest& request,
                          const std::vector<TierMove>& moves);

}  // namespace ballast::ganeti
