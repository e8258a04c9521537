// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "ballast/ganeti/backend/luxi/mirrors.hpp"
#include "ballast/ganeti/model/snapshot.hpp"
#include "job_runner.hpp"

namespace ballast::ganeti::cli {

using NameSet = std::set<std::string>;
/// For each node or instance, the values of its table in move_inputs.hpp.
using InputValues = std::map<std::string, ValueList>;

/// One indented line for each fault, and the advice for the first.
std::string fault_lines(const std::vector<MirrorFault>& faults);

/// Compares the live cluster with what the plan predicts for this point of the run. A request to
/// stop ends a wait with an error.
class ClusterWatch {
 public:
  ClusterWatch(const LuxiMaster& master, JobRunner& runner) : master_(master), runner_(runner) {}

  /// From now on, the cluster is expected to be as the snapshot describes it.
  Status start(const Snapshot& snapshot);
  /// The caller records the effect of each job that has succeeded.
  Layout& expected() { return expected_; }
  /// The instances that are expected on one of the nodes, as primary or secondary.
  [[nodiscard]] NameSet instances_on(const NameSet& nodes) const;

  /// Waits for the jobs of others on the `nodes` and `instances`, and then compares. `will_move`
  /// says that the `instances` have yet to move.
  Status confirm(const NameSet& nodes, const NameSet& instances, bool will_move = false);
  /// Fails if one of the nodes, or an instance on one of them, is not as expected.
  [[nodiscard]] Status compare(const NameSet& nodes, const NameSet& to_move = {}) const;

  /// Fails if one of the nodes is down without being marked offline.
  [[nodiscard]] Status ping(const NameSet& nodes) const;

  /// The faults of the mirrors right now.
  [[nodiscard]] Result<std::vector<MirrorFault>> mirror_faults(const NameSet& instances) const;
  /// The faults that remain when no mirror is synchronizing any more.
  Result<std::vector<MirrorFault>> wait_for_mirrors(const NameSet& all);

 private:
  Status wait_for_jobs(const NameSet& nodes, const NameSet& instances);
  /// Reports each new reason once, and pauses.
  Status keep_waiting(const std::string& reason, Backoff& backoff);

  const LuxiMaster& master_;
  JobRunner& runner_;
  Layout expected_;
  InputValues node_inputs_;
  InputValues instance_inputs_;
  std::string last_reason_;
};

}  // namespace ballast::ganeti::cli
