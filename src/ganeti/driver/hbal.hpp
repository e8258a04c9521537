// SPDX-License-Identifier: BSD-2-Clause
// The options of hbal, its searches and its output.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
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
#include "ganeti/driver/room_spec.hpp"
#include "ganeti/engine/engine.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/snapshot.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/repair.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {

// The options of hbal that no other tool has.

/// The default of --parallel with --minimize. It is low because the copies share the network.
inline constexpr std::int64_t kDefaultParallelCopies = 4;

struct HbalSettings : Settings {
  struct Own {
    bool first_job_group = false;
    std::optional<std::string> explained_instance;
    bool by_dependencies =
        false;  ///< steps run by dependencies, `output.parallel` copies at a time
  } tool;
};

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

class InitialScore {
 public:
  InitialScore(const Snapshot& snapshot, const Part& part);
  /// "Initial score: ...", or the table in very verbose runs.
  [[nodiscard]] std::string text(int verbosity) const;
  [[nodiscard]] bool is_good_enough(const BalanceOptions& options) const;
  [[nodiscard]] std::string nothing_to_do(const BalanceOptions& options) const;
  /// The result of a search that never began.
  [[nodiscard]] BalanceResult unchanged(const Snapshot& snapshot) const;

 private:
  const Cluster& cluster_;
  ScoreDetail detail_;
  double lower_bound_;
};

/// Texts about a finished search. The snapshot, the part and the settings must outlive it.
class BalanceReport {
 public:
  BalanceReport(const Snapshot& snapshot, const Part& part, BalanceResult result,
                const HbalSettings& settings);

  /// Further options that shaped the plan (a map), for the JSON form.
  void add_options(Value more) { more_options_ = std::move(more); }
  /// What the search has to say besides its steps, for the JSON form.
  void add_findings(std::vector<CodedText> notes, std::vector<plan::Blocked> blocked) {
    notes_ = std::move(notes);
    blocked_ = std::move(blocked);
  }
  void add_warnings(std::vector<plan::Warning> warnings) { warnings_ = std::move(warnings); }
  [[nodiscard]] const BalanceResult& result() const { return result_; }
  /// One text per step, newline included; with storage units verbose runs say which unit was the
  /// reason.
  [[nodiscard]] std::vector<std::string> step_lines() const;
  /// "Cluster score improved ...", "Solution length=..."; with storage units verbose runs add the
  /// MiB to copy.
  [[nodiscard]] std::string summary() const;
  /// "Original: mem=... disk=...", "Final: ...".
  [[nodiscard]] std::string totals() const;
  /// To standard output where `file` is empty or "-", else to that file.
  OrExit<void> print_commands(const std::string& file, Output& output) const;
  /// Without what deliver_plan adds.
  [[nodiscard]] plan::Plan plan() const;

 private:
  /// What stays on the nodes that --evac-mode empties.
  void add_staying(plan::Plan& plan) const;

  const Snapshot& snapshot_;
  const Part& part_;
  const HbalSettings& settings_;
  BalanceResult result_;
  Value more_options_ = Value::map();
  std::vector<CodedText> notes_;
  std::vector<plan::Blocked> blocked_;
  std::vector<std::vector<std::size_t>> job_sets_;
  std::vector<plan::Warning> warnings_;
};

/// What --explain says about one instance of the group; an error names the instance that is not
/// there.
OrExit<void> explain_instance(const Snapshot& snapshot, const Part& part,
                              const HbalSettings& settings, Output& output);

/// The plan of a cluster without instances.
plan::Plan empty_plan(const HbalSettings& settings);

/// Writes one line to standard error for each node that is being drained (by -O, by -E or in
/// Ganeti) and still has instances in the state `after` the plan.
void warn_of_unfinished_drain(const Cluster& cluster, const State& after, const Part& part,
                              const Settings& settings, Output& output);

// hbal --search: a better plan than the step-by-step one, and how the two compare.

struct SearchWish {
  bool is_wanted = false;            ///< --search, or an option that only it knows
  bool is_more_than_limits = false;  ///< one of them is no limit, which mending keeps, too
  ImproveOptions improve;
  bool explains_bound = false;                   ///< --explain-bound
  double stop_at_percent = 100;                  ///< of the default plan too
  std::optional<RoomSpec> room;                  ///< --make-room: nothing else is searched
  std::optional<StorageKey> only_storage;        ///< --only-storage: nothing else is searched
  std::optional<std::int64_t> max_seconds;       ///< --max-time
  std::optional<std::int64_t> max_per_node_mib;  ///< --max-per-node
  std::vector<std::string> earlier_plans;        ///< --since
  std::optional<std::int64_t> keep_seconds;      ///< --keep
  bool repair = false;                           ///< --repair: nothing else is searched
  Thresholds only_above;                         ///< --only-above: nothing else is searched
  std::optional<Minimized> minimized{};          ///< --minimize
  bool recover = false;                          ///< --recover: nothing else is searched
  /// The value of --make-room if `room` cannot express it: several disks, or an instance that
  /// grows.
  std::string room_text{};

  [[nodiscard]] bool asks_for_search() const {
    return has_other_aim() ? is_more_than_limits : is_wanted;
  }
  /// The score does not say whether there is anything to do.
  [[nodiscard]] bool has_other_aim() const {
    return room || only_storage || recover || repair || !only_above.empty();
  }
};

/// The options of hbal that shape the search; `wish` must outlive the parsing.
std::vector<ballast::cli::Option> search_options(SearchWish& wish);

/// Those of them that are not at their defaults, by their long names.
Value shaping_options(const SearchWish& wish);

struct FoundPlan {
  BalanceResult result;
  std::string remark;  ///< lines after the summary: the comparison with the step-by-step plan, or
                       ///< where the instance fits; may be empty
  bool is_settled = false;  ///< nothing had to be searched: the remark says it all
  std::string heading = "Trying to minimize the CV...\n";
  std::vector<CodedText> notes{};        ///< for the plan
  std::vector<plan::Blocked> blocked{};  ///< what could not be done
  bool is_said = false;  ///< heading and steps were replayed and printed as they were found
  std::vector<plan::Warning> warnings{};  ///< about what follows the steps
};

/// Searches and replays; a step that breaks a rule is an error, and is never shown.
OrExit<FoundPlan> find_plan(const Snapshot& snapshot, const Part& part,
                            const HbalSettings& settings, const SearchWish& wish, Output& output);

// hbal --repair and --only-above: plans that put a few things right; and rules of administrators
// that are broken at the start.

/// memory=80%[,cpu=SHARE%][,disk=SHARE%]
Result<Thresholds> parse_thresholds(std::string_view text);
std::string to_string(const Thresholds& thresholds);  ///< "memory=80%,cpu=75%"

FoundPlan repair_plan(const Snapshot& snapshot, const Part& part, const HbalSettings& settings);
FoundPlan relief_plan(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                      const Thresholds& thresholds);

/// What the step-by-step search and its better kind begin with where rules are broken: the steps
/// that mend them. None where nothing is broken.
BalanceResult mended_rules(const Snapshot& snapshot, const Part& part,
                           const HbalSettings& settings);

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

/// find_plan() within what the steps of earlier node groups leave of the limits.
OrExit<FoundPlan> find_plan_after(const Steps& earlier, const Snapshot& snapshot, const Part& part,
                                  const HbalSettings& settings, const SearchWish& wish,
                                  Output& output);

/// The plan for an aim, with its text. The search is silent.
FoundPlan plan_for(MoveAim aim, const Snapshot& snapshot, const Part& part,
                   const HbalSettings& settings);

/// Adds the heading and the closing lines of the default text.
FoundPlan with_text(const Snapshot& snapshot, const Part& part, const MoveRequest& request,
                    MovePlan plan);

// Stops a search whose output nobody reads any more, as in `hbal | head`.

/// True once standard output is a closed pipe. Empty if the run must finish anyway: it writes a
/// file, executes the plan, lists the final state, or reports through its exit status.
Cancelled when_output_closes(const Settings& settings);

// hbal --since and --keep: what earlier plans moved stays where it is now.

/// Names of the instances that the plans of --since move; with --keep only those of files that are
/// not older than that.
OrExit<std::vector<std::string>> moved_before(const SearchWish& wish, Output& output);

/// `names` must be sorted. Instances on offline nodes are not held.
std::vector<InstanceId> held_instances(const Snapshot& snapshot, const Part& part,
                                       const std::vector<std::string>& names);

// hbal --recover and --minimize, and the warning that recommends them after a node has crashed.

/// Whether the steps of a plan may exceed soft limits.
inline bool is_forced(const Cluster& cluster, const Settings& settings) {
  return settings.balance.ignore_soft_errors || cluster.is_recovering;
}

/// "Start 3 of 4 instances that are down, and restore 7 of 7 mirrors."
std::string recovery_headline(const Snapshot& snapshot, const Part& part, const State& after);

/// One block for each instance that is still down or without a mirror because of a crash.
std::vector<plan::Blocked> unrecovered(const Cluster& cluster, const State& after, const Part& part,
                                       const BalanceOptions& options);

/// Adds what the plan recovers, what it does not, and which soft limits it leaves exceeded.
void describe_recovery(const Snapshot& snapshot, const Part& part, const BalanceOptions& options,
                       FoundPlan& found);

/// Sets Group::measured_mib_per_s if the source is a master and --rate is not given.
void measure_copy_rates(Snapshot& snapshot, const Settings& settings);

/// How the plan runs, and the limits on its time and on the data of each node.
Window window_of(const HbalSettings& settings, const SearchWish& wish);

/// The warnings about instances that stay down, or start only after a copy.
std::vector<plan::Warning> outage_warnings(const Cluster& cluster, const Part& part,
                                           const BalanceResult& result,
                                           const HbalSettings& settings);

// hbal --make-room: the moves after which the allocator takes a new instance, or one can grow.

struct RoomRequest {
  struct Amount {
    std::int64_t value = 0;
    bool is_added = false;  ///< written with "+"
  };

  RoomSpec room;
  std::vector<DiskSpec> disks;  ///< empty: the one disk of `room`

  std::string instance;  ///< that grows; empty: the request is for a new one
  std::optional<Amount> memory;
  std::optional<Amount> vcpus;
  std::map<std::optional<std::size_t>, Amount> grown_disks;  ///< by number; none: the only disk
};

Result<RoomRequest> parse_room_request(std::string_view text);

/// Fails if the policy forbids such an instance.
OrExit<MoveAim> room_aim(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                         const SearchWish& wish, Output& output);

}  // namespace ballast::ganeti::cli
