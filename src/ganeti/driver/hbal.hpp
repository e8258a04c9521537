// SPDX-License-Identifier: BSD-2-Clause
// The options of hbal, its searches and its output.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "ballast/value.hpp"
#include "cli/options.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/driver/room_request.hpp"
#include "ganeti/engine/engine.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/repair.hpp"
#include "ganeti/planning/short_outage.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {

// The options of hbal that no other tool has.

struct HbalSettings : Settings {
  HbalSettings();

  /// Whether the score does not say if there is anything to do.
  [[nodiscard]] bool has_other_aim() const;

  struct Own {
    bool first_job_group = false;
    std::optional<std::string> explained_instance;
    /// The given options that choose a task. The request keeps only the last aim.
    std::vector<std::string_view> tasks;

    // These name things in the snapshot or in files, so only find_plan() can add them to a request.
    std::optional<RoomRequest> room;
    std::optional<StorageKey> only_storage;
    std::vector<std::string> earlier_plans;    ///< --since
    std::optional<std::int64_t> keep_seconds;  ///< --keep
  } tool;
};

/// The usage error if the options ask for two tasks, of which one would be left undone. Otherwise,
/// it is empty.
std::string conflicting_tasks(const HbalSettings& settings);

// Everything that hbal says, as texts: the tool decides when.

/// "Found instances belonging to multiple node groups: ..."; empty where there are none.
std::string split_instances_text(const Snapshot& snapshot);

/// The initial check: bad nodes and instances, in very verbose runs the lists and policy states,
/// the complaints.
std::string health_text(const Snapshot& snapshot, const Part& part, const HbalSettings& settings);

/// The complaints of the initial check as warnings of the plan (NOT_N_PLUS_ONE, POLICY_VIOLATIONS
/// with the nodes; MOVES_RESTRICTED or SOFT_ERRORS_IGNORED).
void add_health_warnings(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                         plan::Plan& plan);
/// The assumption LOAD, where nothing tells how busy the instances are.
void add_load_assumption(const HbalSettings& settings, plan::Plan& plan);

/// Our line where the reference dies on a drbd instance without secondary.
std::string missing_secondary_line(const Cluster& cluster, const State& state, const Part& part);

/// "Initial score: ...", or the table in very verbose runs.
std::string initial_score_text(const Snapshot& snapshot, const Part& part, int verbosity);

/// What the default text has around the steps of a plan.
struct PlanText {
  /// Empty if it was printed during the search, and so were the steps.
  std::string heading = "Trying to minimize the CV...\n";
  std::string remark{};  ///< the lines after the summary
};

PlanText text_around(const Snapshot& snapshot, const Part& part, const MoveRequest& request,
                     const MovePlan& plan);

/// Texts about a finished search. The snapshot, the part and the settings must outlive it.
class BalanceReport {
 public:
  BalanceReport(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                MovePlan found, PlanText text);

  [[nodiscard]] const MovePlan& found() const { return found_; }
  [[nodiscard]] const BalanceResult& result() const { return found_.result; }
  [[nodiscard]] const PlanText& text() const { return text_; }
  /// One text per step, newline included; with storage units verbose runs say which unit was the
  /// reason.
  [[nodiscard]] std::vector<std::string> step_lines() const;
  /// "Cluster score improved ...", "Solution length=..."; with storage units verbose runs add the
  /// MiB to copy.
  [[nodiscard]] std::string summary() const;
  /// "Original: mem=... disk=...", "Final: ...".
  [[nodiscard]] std::string totals() const;
  /// Without what deliver_plan adds.
  [[nodiscard]] plan::Plan plan() const;

 private:
  /// What stays on the nodes that --evac-mode empties.
  void add_staying(plan::Plan& plan) const;

  const Snapshot& snapshot_;
  const Part& part_;
  const HbalSettings& settings_;
  MovePlan found_;
  PlanText text_;
  std::vector<std::vector<std::size_t>> job_sets_;
};

/// The printed commands of -C and the final snapshot of -S, if the settings ask for them.
OrExit<void> write_results(const Snapshot& snapshot, const Part& part, const Steps& steps,
                           const State& after, const HbalSettings& settings, Output& output);

/// What --explain says about an instance or a node of the groups, or about the groups themselves.
OrExit<void> explain_subject(const Snapshot& snapshot, std::span<const Part> groups,
                             const HbalSettings& settings, Output& output);

/// The plan of a cluster without instances.
plan::Plan empty_plan(const HbalSettings& settings);

/// Writes one line to standard error for each node that is being drained (by -O, by -E or in
/// Ganeti) and still has instances after the plan. For a short outage, it adds the way back.
void warn_of_unfinished_drain(const Cluster& cluster, const BalanceResult& result, const Part& part,
                              const Settings& settings, Output& output);

// The run for one node group. `earlier` are the steps of other groups, which count for the limits.

/// The aim of --only-storage. Fails if no online node of the part has the unit.
OrExit<aim::EvenUnit> even_unit_aim(const Cluster& cluster, const Part& part,
                                    const StorageKey& unit, Output& output);

/// Completes the request of the settings, and gives it to the engine.
OrExit<BalanceReport> find_plan(const Snapshot& snapshot, const Part& part, const Steps& earlier,
                                const HbalSettings& settings, const Cancelled& is_cancelled,
                                Output& output);

/// find_plan(), with all that hbal prints and saves before and after it. With --explain, the run
/// ends here.
OrExit<BalanceReport> plan_group(const Snapshot& snapshot, const Part& part, const Steps& earlier,
                                 const HbalSettings& settings, const Cancelled& is_cancelled,
                                 Output& output);

/// --explain starts with its conclusion, unless -v asks for everything.
inline bool has_preamble(const HbalSettings& settings) {
  return !settings.tool.explained_instance || settings.output.verbosity > 1;
}

// hbal --repair and --only-above: plans that put a few things right; and rules of administrators
// that are broken at the start.

/// memory=80%[,cpu=SHARE%][,disk=SHARE%]
Result<Thresholds> parse_thresholds(std::string_view text);
std::string to_string(const Thresholds& thresholds);  ///< "memory=80%,cpu=75%"

/// One line for each rule that is broken; empty where none is.
std::string breach_lines(std::string_view heading, const Cluster& cluster, const State& state,
                         const Part& part);
/// The same as warnings of a plan: what is left at its end (RULE_BROKEN), and notes for what it
/// mends (RULE_MENDED).
void add_breaches(const Cluster& cluster, const State& before, const State& after, const Part& part,
                  plan::Plan& plan);

/// More steps than this no step-by-step plan is expected to have.
std::size_t most_steps(const Part& part, const BalanceOptions& options);
/// A guess from the scores after the steps so far; none where they tell nothing yet.
std::optional<double> steps_to_come(std::span<const double> scores, std::size_t most);

/// One line on standard error that is overwritten as a long search goes on; only on a terminal,
/// only after the first second. It is wiped out by the destructor.
class Progress {
 public:
  Progress(Output& output, std::size_t most_steps);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  ~Progress();
  void step(double score);
  void search(double score, std::int64_t trials, const ImproveOptions& limits);
  /// How much of all searches of --minimize and --repair is done, from 0 to 1.
  void share(double done);
  /// To standard output at once, above the line.
  void say(std::string_view text);
  [[nodiscard]] double seconds() const;

 private:
  [[nodiscard]] bool is_due();
  void show(std::string line);

  Output& output_;
  std::size_t most_steps_;
  bool is_terminal_;
  std::chrono::steady_clock::time_point start_;
  double next_second_;
  std::vector<double> scores_;
  std::vector<double> times_;        ///< seconds, by step
  std::string line_;                 ///< that is shown
  std::int64_t earlier_trials_ = 0;  ///< of the walks that have ended
  std::int64_t last_trials_ = 0;
  bool has_share_ = false;
};

// Stops a search whose output nobody reads any more, as in `hbal | head`.

/// True once standard output is a closed pipe. Empty if the run must finish anyway: it writes a
/// file, executes the plan, lists the final state, or reports through its exit status.
Cancelled when_output_closes(const Settings& settings);

// hbal --since and --keep: what earlier plans moved stays where it is now.

/// Names of the instances that the plans of --since move; with --keep only those of files that are
/// not older than that.
OrExit<std::vector<std::string>> moved_before(const HbalSettings& settings, Output& output);

/// `names` must be sorted. Instances on offline nodes are not held.
std::vector<InstanceId> held_instances(const Snapshot& snapshot, const Part& part,
                                       const std::vector<std::string>& names);

// hbal --recover and --minimize, and the warning that recommends them after a node has crashed.

/// Whether the steps of a plan may exceed soft limits.
inline bool is_forced(const Cluster& cluster, const Settings& settings) {
  return settings.request.options.ignore_soft_errors || cluster.is_recovering;
}

/// Whether the DRBD secondaries may stay on the offline nodes. A recovery needs its mirrors.
inline bool leaves_secondaries(const MoveRequest& request) {
  return is_short_outage(request.options) && !request.aims_at<aim::Recovery>();
}

/// "Start 3 of 4 instances that are down, and restore 7 of 7 mirrors."
std::string recovery_headline(const Snapshot& snapshot, const Part& part, const State& after);

/// One block for each instance that is still down or without a mirror because of a crash.
std::vector<plan::Blocked> unrecovered(const Cluster& cluster, const State& after, const Part& part,
                                       const BalanceOptions& options);

/// Adds what the plan recovers, what it does not, and which soft limits it leaves exceeded.
void describe_recovery(const Snapshot& snapshot, const Part& part, const BalanceOptions& options,
                       MovePlan& found, std::string& remark);

/// Sets Group::measured_mib_per_s if the source is a master and --rate is not given.
void measure_copy_rates(Snapshot& snapshot, const Settings& settings);

/// The warnings about instances that stay down, or start only after a copy.
std::vector<plan::Warning> outage_warnings(const Cluster& cluster, const Part& part,
                                           const BalanceResult& result,
                                           const HbalSettings& settings);

// hbal --make-room: the moves after which the allocator takes a new instance, or one can grow.

/// Fails if the policy forbids such an instance.
OrExit<MoveAim> room_aim(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                         Output& output);

}  // namespace ballast::ganeti::cli
