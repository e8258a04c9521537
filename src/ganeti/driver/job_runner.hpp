// SPDX-License-Identifier: BSD-2-Clause
// Running the jobs, and watching the cluster meanwhile.
#pragma once

#include <nlohmann/json.hpp>

#include <csignal>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "ganeti/backend/master.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

using Opcode = nlohmann::ordered_json;

struct Job {
  std::string subject;  ///< for messages: the names of the instance or the nodes
  std::vector<Opcode> opcodes;
};

struct EndedJob {
  std::int64_t id = 0;
  std::string subject;
  JobOutcome outcome;

  [[nodiscard]] bool has_failed() const { return outcome.status != "success"; }
};

/// An error that lists the jobs that failed, if there are any.
Status all_succeeded(const std::vector<EndedJob>& jobs);

/// The priority and the reason trail as JSON members. Every job of a run needs them, also a query,
/// because job filters match on them.
std::string job_annotations(const Settings& settings, const std::string& tool);

/// Submits jobs and reports the progress. While it exists, it handles SIGINT and SIGTERM.
class JobRunner {
 public:
  /// `gnt-job info` shows the `comment`.
  JobRunner(const LuxiMaster& master, const std::string& comment, const Settings& settings,
            Output& output);
  JobRunner(const JobRunner&) = delete;
  JobRunner& operator=(const JobRunner&) = delete;
  ~JobRunner();

  /// Runs the jobs in parallel. There is no time limit, because copying a disk can take hours.
  Result<std::vector<EndedJob>> attempt(std::vector<Job> jobs);
  /// The two halves of `attempt`. `wait` removes the jobs that it returns; with `for_any`, it
  /// returns as soon as one has ended, and calls `meanwhile` between its polls.
  Result<std::vector<EndedJob>> submit(std::vector<Job> jobs);
  Result<std::vector<EndedJob>> wait(std::vector<EndedJob>& running, bool for_any,
                                     const std::function<void()>& meanwhile = {});
  /// The same as `attempt`, but a job that fails is an error.
  Status run(std::vector<Job> jobs) { return attempt(std::move(jobs)).and_then(all_succeeded); }
  [[nodiscard]] bool has_submitted() const { return has_submitted_; }

  void progress(const std::string& line);
  /// How the user has asked to stop; empty if there is no such request.
  static std::string stop_request();

 private:
  const LuxiMaster& master_;
  Output& output_;
  Opcode annotations_;
  bool has_submitted_ = false;
  decltype(SIG_DFL) old_interrupt_;
  decltype(SIG_DFL) old_terminate_;
};

using NameSet = std::set<std::string>;
/// For each node or instance, the values of its table in ganeti/backend/objects.hpp.
using InputValues = std::map<std::string, ValueList>;

/// A heading, one indented line for each fault, and the advice for the first. Mirrors whose state
/// could not be read have a heading of their own.
std::string faults_text(const std::vector<MirrorFault>& faults);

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

/// Keeps two runs of -X out of the same node group. All runs are on the master, because LUXI is
/// local. The kernel releases the lock when the process ends, even if it is killed.
class RunLock {
 public:
  explicit RunLock(const std::string& socket);
  RunLock(const RunLock&) = delete;
  RunLock& operator=(const RunLock&) = delete;
  ~RunLock();

  [[nodiscard]] Status acquire(const std::string& group) const;

 private:
  std::string directory_;
  std::string socket_name_;
  int descriptor_;
  int open_error_;
};

/// The steps that Ganeti would reject, and those that are not valid without them, as index and
/// reason. Like htools, the planner does not distinguish offline from drained nodes, and knows
/// nothing about mirrors. `force` lifts the soft limits. The `failed` steps were tried, and moved
/// nothing.
std::map<std::size_t, std::string> steps_to_skip(const Snapshot& snapshot,
                                                 const std::vector<BalanceStep>& steps,
                                                 const Layout& layout,
                                                 const std::vector<MirrorFault>& faults, bool force,
                                                 const std::set<std::size_t>& failed = {});

}  // namespace ballast::ganeti::cli
