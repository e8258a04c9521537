// SPDX-License-Identifier: BSD-2-Clause
// Moving instances to another tier of storage: which nodes, which commands, what is copied and for
// how much of it the instance is down.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "core/result.hpp"
#include "ganeti/model/tier.hpp"

namespace ballast::ganeti {

struct TierMove {
  InstanceId instance;
  Placement before;
  Placement after;
  MaybeRefusal refusal;               ///< no room, or a rule; then nothing else is told
  std::string hindrance;              ///< Ganeti cannot do it at all
  std::string why;                    ///< either of them in words; empty where it can go
  std::vector<std::string> commands;  ///< in order, complete
  TierCost cost;
  std::optional<Tier> tier{};  ///< where each disk ends; none: it cannot go
};

// Which disks a tier move selects, and where each of them goes.

/// "NAMES:TARGET[,disk=N][,from=UNIT]". NAMES is a name or a glob.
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

/// For each instance that is meant and not there yet, in index order, each on the cluster with
/// those before it moved. The old disks stay until the new ones are there, so there must be room
/// for both.
std::vector<TierMove> requested_moves(const Cluster& cluster, const State& state,
                                      const TierRequest& request);

/// What the user should know although the moves are possible: free space that could not be
/// checked, and nodes that can no longer be evacuated afterwards.
std::vector<plan::Warning> requested_warnings(const Cluster& cluster, const State& state,
                                              const TierRequest& request,
                                              const std::vector<TierMove>& moves);

/// The same as the value that all renderers print, without what the tool knows: tool, version,
/// options, fingerprint. What cannot go is blocked (code NO_ROOM, or NOT_CONVERTED where Ganeti
/// cannot do it).
plan::Plan requested_plan(const Cluster& cluster, const State& state, const TierRequest& request,
                          const std::vector<TierMove>& moves);

}  // namespace ballast::ganeti
