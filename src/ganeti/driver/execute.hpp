// SPDX-License-Identifier: BSD-2-Clause
// -X: submits a plan to the master as jobs. No other code in the suite changes a cluster.
//
// Each function expects a plan that was replayed on `snapshot`, and settings that name a LUXI
// socket. Before each job set, it waits for other jobs on its instances and compares the cluster
// with the plan. It returns kDone only if the cluster ends in the state that the plan predicts for
// the job sets that the user allowed, with all DRBD mirrors in sync. It verifies that even if the
// plan is empty. Otherwise it returns kFailed. SIGTERM ends the process at once.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/driver/job_runner.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

/// hbal -X. It locks and verifies the groups of `part`. With `first_set_only`, only the first job
/// set is submitted.
Exit execute_balancing(const Snapshot& snapshot, const Part& part,
                       const std::vector<BalanceStep>& steps, bool first_set_only,
                       const Settings& settings, Output& output);

/// The same, but each step starts as soon as those that it depends on are done, with at most
/// OutputSettings::parallel copies at a time. The checks of a job set precede each step.
Exit execute_by_dependencies(const Snapshot& snapshot, const Part& part,
                             const std::vector<BalanceStep>& steps, bool first_set_only,
                             const Settings& settings, Output& output);

/// hsqueeze -X. Powers the nodes `on` on, marks each online once it has booted, and makes the
/// moves. Then it drains the nodes `off`, and powers them off if they are still empty.
Exit execute_squeeze(const Snapshot& snapshot, std::span<const NodeId> on,
                     const std::vector<BalanceStep>& steps, std::span<const NodeId> off,
                     const Settings& settings, Output& output);

// Steps as Ganeti opcodes. The parameters are those of Ganeti htools, unless a comment says more.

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
