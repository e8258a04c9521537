// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <span>
#include <string>
#include <vector>

#include "ballast/ganeti/search/balance/balance.hpp"
#include "cluster_watch.hpp"
#include "job_runner.hpp"
#include "run_lock.hpp"

namespace ballast::ganeti::cli {

/// One run of -X. The caller chains begin(), the phases that its plan needs, and end(). After a
/// request to stop, the remaining phases do nothing.
class Execution {
 public:
  /// The run answers for the nodes of `group`, or for all nodes if there is none.
  Execution(const Snapshot& snapshot, GroupId group, const std::string& comment,
            const Settings& settings, Output& output);

  /// `move` then runs the steps by dependencies, and each step counts as a job set.
  void use_dependencies() { is_by_dependencies_ = true; }
  /// `job_sets` is the planned number, for messages.
  Status begin(std::size_t job_sets);
  Status power_on(const std::vector<std::string>& nodes);
  Status move(const std::vector<BalanceStep>& steps, bool first_set_only);
  Status power_off(const std::vector<std::string>& nodes);
  /// If `status` is no error, verifies the final state. Prints what is wrong.
  Exit end(Status status);

 private:
  /// Says what the run is doing while no job runs.
  void tell(const std::string& line);
  /// Whether the next job set may start. If so, it counts as started.
  bool starts_set(bool may_stop = true);
  /// Checks the cluster, but for the nodes of the `running` steps, and submits the jobs of `set`.
  Result<std::vector<EndedJob>> start_moves(std::span<const BalanceStep> set,
                                            std::span<const BalanceStep> remaining,
                                            std::span<const BalanceStep> running);
  Status end_moves(std::span<const BalanceStep> set, const Result<std::vector<EndedJob>>& jobs);
  Status run_by_dependencies(const std::vector<BalanceStep>& steps);
  Status await_mirrors(const NameSet& instances);
  Status switch_power(const std::vector<std::string>& nodes, std::string_view command);
  Status mark_online(std::vector<std::string> nodes);
  Status retire(const std::vector<std::string>& nodes, bool as_offline);
  Status verify();

  const Snapshot& snapshot_;
  const Settings& settings_;
  Output& output_;
  NameSet nodes_;
  NameSet groups_;
  LuxiMaster master_;
  RunLock lock_;
  JobRunner runner_;
  ClusterWatch watch_;
  std::size_t planned_sets_ = 0;
  std::size_t started_sets_ = 0;
  bool is_stopped_ = false;
  bool is_by_dependencies_ = false;
  NameSet syncing_;  ///< the instances whose mirrors were synchronizing before the first step
  /// What went wrong without ending the run.
  std::vector<std::string> problems_;
};

}  // namespace ballast::ganeti::cli
