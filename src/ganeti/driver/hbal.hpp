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
#include <vector>

#include "ballast/ganeti/balance/balance.hpp"
#include "ballast/ganeti/driver/hbal.hpp"
#include "ballast/ganeti/driver/options.hpp"
#include "ballast/ganeti/driver/output.hpp"
#include "ballast/ganeti/optimizer/improve.hpp"
#include "ballast/ganeti/planning/builder.hpp"
#include "ganeti/engine/engine.hpp"

namespace ballast::ganeti::cli {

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
