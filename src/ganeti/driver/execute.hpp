// SPDX-License-Identifier: BSD-2-Clause
// Steps as Ganeti opcodes. The parameters are those of Ganeti htools, unless a comment says more.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/ganeti/balance/balance.hpp"
#include "ballast/ganeti/model/move.hpp"
#include "ganeti/driver/job_runner.hpp"

namespace ballast::ganeti::cli {

/// One opcode of a move.
struct LegTarget {
  Leg leg;
  NodeId primary;  ///< before the opcode
  NodeId target;   ///< the new primary or secondary node
};
std::vector<LegTarget> leg_targets(Move move, Placement place);

Job move_job(const Cluster& cluster, const BalanceStep& step);
/// `flag` is "offline" or "drained". Setting one of them clears the other.
Opcode set_node_flag(const std::string& node, std::string_view flag, bool value);
Opcode tag_as_standby(const std::string& node);
/// Precondition: `nodes` is not empty, because Ganeti would apply the command to all nodes.
Opcode out_of_band(const std::vector<std::string>& nodes, std::string_view command);
/// The nodes for which an out-of-band command failed. Its job succeeds nevertheless.
std::vector<std::string> unswitched_nodes(const JobOutcome& outcome,
                                          std::vector<std::string> nodes);

}  // namespace ballast::ganeti::cli
