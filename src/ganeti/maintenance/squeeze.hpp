// SPDX-License-Identifier: BSD-2-Clause
// The nodes that can be switched off, or must be switched on.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/refusal.hpp"

namespace ballast::ganeti {

// Each node group is planned alone. If one of its nodes lacks the minimal free capacity, standby
// nodes of the group are powered on. Otherwise its nodes are powered off one by one, as long as
// hbal's searches drain them and the group keeps its free capacity and the goals of hbal --repair.
// No instance moves in a group that has no node to switch.

struct SqueezeOptions {
  /// In standard instances for each node. Below it, nodes are powered on.
  double minimal_resources = 2;
  /// What must be left after nodes are powered off. 0 also gives up the goal of the takeovers.
  double target_resources = 2;
};

/// Why a node stays on, or why a group needs more nodes.
struct SqueezeObstacle {
  enum class Kind : std::uint8_t {
    Full,      ///< `node` does not take the reference instance
    Stranded,  ///< `instance` would be left on `node`, which is offline
    Takeover,  ///< a failure of `node` could leave instances down
    Goal,      ///< `violation` would be new or worse
    Downtime,  ///< `instance` cannot migrate live
    Reserved,  ///< the forthcoming `instance` has a place on the node
    LastNode,
  };
  Kind kind = Kind::Full;
  NodeId node{};
  InstanceId instance{};
  Refusal refusal{};
  std::string violation{};
};

/// Of one node group.
struct Expansion {
  SqueezeObstacle cause;
  std::vector<NodeId> nodes{};                ///< to power on
  std::optional<SqueezeObstacle> shortage{};  ///< what the plan leaves
  bool needs_only_balance =
      false;  ///< A rebalance would end that shortage; the plan leaves it to hbal.
  std::optional<double> enough_for{};  ///< the largest --minimal-resources without that shortage
};

struct SqueezePlan {
  std::vector<NodeId> offline_candidates;  ///< fullest first
  std::vector<NodeId> online_candidates;   ///< in index order
  std::vector<Expansion> expansions;
  std::vector<NodeId> to_power_on;   ///< in the order of the candidates
  std::vector<NodeId> to_power_off;  ///< the same
  Cluster cluster;                   ///< with the flags of these nodes switched
  std::vector<BalanceStep> steps;    ///< with the scores of the whole cluster
  State state;                       ///< after the steps
  /// The candidates that stay on, in the order in which they were tried.
  std::vector<std::pair<NodeId, SqueezeObstacle>> kept;
  bool reference_would_die = false;  ///< a mirrored instance without a secondary got in the way

  [[nodiscard]] bool is_idle() const { return expansions.empty() && to_power_off.empty(); }
  /// Whether some group lacks capacity even with all of its standby nodes and a rebalance.
  [[nodiscard]] bool has_shortage() const {
    return std::ranges::any_of(
        expansions, [](const Expansion& one) { return one.shortage && !one.needs_only_balance; });
  }
};

SqueezePlan plan_squeeze(const Cluster& cluster, const State& state, const SqueezeOptions& options);

/// A squeeze or an expansion as the value that all renderers print, without what the tool knows:
/// nodes are switched on, instances move, empty nodes are switched off. `cluster` and `state` are
/// those of the snapshot.
plan::Plan squeeze_plan(const Cluster& cluster, const State& state, const SqueezePlan& found);

/// The cluster in which commands name instances in full, as hsqueeze does.
Cluster with_full_instance_names(Cluster cluster);

}  // namespace ballast::ganeti
