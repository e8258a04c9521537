// SPDX-License-Identifier: BSD-2-Clause
// `-X`: a plan as jobs of the master.
#include "ganeti/driver/execute.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <span>
#include <string>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/luxi_client.hpp"
#include "ganeti/backend/master.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/job_runner.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/recovery.hpp"

namespace ballast::ganeti::cli {

/// One run of -X. The caller chains begin(), the phases that its plan needs, and end(). After a
/// request to stop, the remaining phases do nothing.
class Execution {
 public:
  /// The run answers for the nodes of `part`.
  Execution(const Snapshot& snapshot, const Part& part, const std::string& comment,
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
  /// Finds the steps of a recovery that depend on the one whose job has failed.
  Status go_on_without(const std::vector<BalanceStep>& steps, std::size_t index,
                       const EndedJob& job);
  /// What a recovery has left undone, with the reasons.
  [[nodiscard]] std::vector<std::string> outages() const;
  /// `accepts_offline`: it is no fault that a node of a mirror is offline.
  Status await_mirrors(const NameSet& instances, bool accepts_offline = true);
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
  State planned_ = snapshot_.state;             ///< after all steps
  std::map<InstanceId, std::string> setbacks_;  ///< why an instance did not move as planned
  std::set<std::size_t> failed_;                ///< steps of run_by_dependencies()
  std::set<std::size_t> dependents_;            ///< the steps that cannot run without them
};

namespace {

std::vector<std::string> names_of_nodes(const Cluster& cluster, std::span<const NodeId> nodes) {
  return mapped(nodes, [&](NodeId node) { return cluster[node].name; });
}

/// All jobs that switch the nodes count as one set.
std::size_t count_sets(const Cluster& cluster, const std::vector<BalanceStep>& steps,
                       std::span<const NodeId> nodes) {
  return job_sets(cluster, steps).size() + (nodes.empty() ? 0 : 1);
}

}  // namespace

Exit execute_balancing(const Snapshot& snapshot, const Part& part,
                       const std::vector<BalanceStep>& steps, bool first_set_only,
                       const Settings& settings, Output& output) {
  Execution run(snapshot, part, "rebalancing via hbal", settings, output);
  Status status = run.begin(count_sets(snapshot.cluster, steps, {}));
  if (status) status = run.move(steps, first_set_only);
  return run.end(status);
}

Exit execute_by_dependencies(const Snapshot& snapshot, const Part& part,
                             const std::vector<BalanceStep>& steps, bool first_set_only,
                             const Settings& settings, Output& output) {
  Execution run(snapshot, part, "rebalancing via hbal", settings, output);
  run.use_dependencies();
  return run.end(run.begin(steps.size()).and_then([&] { return run.move(steps, first_set_only); }));
}

Exit execute_squeeze(const Snapshot& snapshot, std::span<const NodeId> on,
                     const std::vector<BalanceStep>& steps, std::span<const NodeId> off,
                     const Settings& settings, Output& output) {
  std::vector<std::string> aims;
  if (!on.empty() || off.empty()) aims.push_back(fmt::format("expanding by {} nodes", on.size()));
  if (!off.empty()) aims.push_back(fmt::format("condensing by {} nodes", off.size()));
  Execution run(snapshot, whole_part(snapshot.cluster), join(aims, ", "), settings, output);
  const Cluster& cluster = snapshot.cluster;
  Status status = run.begin(count_sets(cluster, steps, on) + count_sets(cluster, {}, off));
  if (status) status = run.power_on(names_of_nodes(cluster, on));
  if (status) status = run.move(steps, false);
  if (status) status = run.power_off(names_of_nodes(cluster, off));
  return run.end(status);
}

namespace {

constexpr std::chrono::minutes kBootLimit{30};

std::string socket_of(const Settings& settings) {
  const std::string given = settings.source.luxi_socket.value_or("");
  return given.empty() ? default_luxi_socket() : given;
}

/// What some steps move, and the nodes on which they do so.
struct Touched {
  NameSet nodes;
  NameSet instances;

  void add(const Cluster& cluster, const BalanceStep& step) {
    instances.insert(cluster[step.instance].name);
    for (const NodeId node :
         {step.before.primary, step.before.secondary, step.after.primary, step.after.secondary}) {
      if (!node.is_none()) nodes.insert(cluster[node].name);
    }
  }
};

Touched touched_by(const Cluster& cluster, std::span<const BalanceStep> steps) {
  Touched touched;
  for (const BalanceStep& step : steps) touched.add(cluster, step);
  return touched;
}

/// Instances that a rule keeps together move one after the other, and a stop must not part them.
bool may_stop_before(const std::vector<BalanceStep>& steps, std::size_t index) {
  return index == 0 || steps[index - 1].move.joined <= 1;
}

/// The tasks of a run by dependencies, with times that follow what the jobs achieve.
class Timetable {
 public:
  std::vector<plan::Task> tasks;

  Timetable(const Cluster& cluster, const std::vector<BalanceStep>& steps, const Window& window)
      : tasks(move_tasks(cluster, steps, window.rate_mib)),
        parallel_(window.parallel),
        copy_seconds_(mapped(steps, [&](const BalanceStep& step) {
          return static_cast<double>(
              move_time(cluster, step.instance, step.move, step.before, window.rate_mib)
                  .copy_seconds);
        })) {}

  [[nodiscard]] double now() const {
    return std::chrono::duration<double>(timer_.elapsed()).count();
  }
  [[nodiscard]] bool copies(std::size_t i) const { return copy_seconds_[i] > 0; }

  /// The time of a task that has failed or was skipped says nothing about the others.
  void end(std::size_t i, bool has_succeeded) {
    tasks[i].state = plan::Task::State::Done;
    if (has_succeeded) {
      seconds_[i] = now() - tasks[i].start;
      ++succeeded_;
    } else {
      seconds_.erase(i);
    }
  }

  /// Returns whether the report changes the remaining time by more than a tenth.
  bool report(std::size_t i, const CopyProgress& copy) {
    if (std::exchange(reports_[i], copy) == copy) return false;
    const double rest = tasks[i].seconds - copy_seconds_[i] - kStepSeconds;
    seconds_[i] = now() - tasks[i].start + copy.seconds_left + rest;
    const double left = seconds_left();
    return std::abs(now() + left - announced_end_) > std::max(kStepSeconds, left / 10);
  }

  std::string progress_line() {
    const double left = seconds_left();
    announced_end_ = now() + left;
    const bool is_over =
        std::ranges::count(tasks, plan::Task::State::Done, &plan::Task::state) == std::ssize(tasks);
    return fmt::format("{} of {} done{}\n", succeeded_, counted(tasks.size(), "step"),
                       is_over ? "" : ", about " + duration_text(1 + std::llround(left)) + " left");
  }

 private:
  /// Copies and the steps without one are scaled separately, because quick failovers do not make
  /// copies quick. The sums start above 0, so that one tiny disk does not decide.
  [[nodiscard]] double seconds_left() const {
    const auto scaled_part = [&](std::size_t i) {
      return copies(i) ? copy_seconds_[i] : tasks[i].seconds;
    };
    std::array delay{0.0, 0.0};
    std::array modelled{1.0, kStepSeconds};
    for (const auto& [i, seconds] : seconds_) {
      delay[copies(i) ? 1 : 0] += std::max(seconds - tasks[i].seconds, -scaled_part(i));
      modelled[copies(i) ? 1 : 0] += scaled_part(i);
    }
    std::vector<plan::Task> scaled = tasks;
    for (std::size_t i = 0; i < scaled.size(); ++i) {
      const std::size_t kind = copies(i) ? 1 : 0;
      scaled[i].seconds =
          lookup(seconds_, i, tasks[i].seconds + scaled_part(i) * delay[kind] / modelled[kind]);
      scaled[i].start -= now();
    }
    return plan::schedule(scaled, parallel_);
  }

  std::int64_t parallel_;
  std::vector<double> copy_seconds_;
  Backoff timer_;
  std::map<std::size_t, double> seconds_;  ///< measured, or projected from a running copy
  std::map<std::size_t, CopyProgress> reports_;
  std::size_t succeeded_ = 0;
  double announced_end_ = 0;
};

/// The number of steps up to the last one that leaves a crashed node.
std::size_t recovery_length(const Cluster& cluster, const std::vector<BalanceStep>& steps) {
  std::size_t count = steps.size();
  while (count > 0 && !is_on_crashed_node(cluster, steps[count - 1].before)) --count;
  return count;
}

}  // namespace

Execution::Execution(const Snapshot& snapshot, const Part& part, const std::string& comment,
                     const Settings& settings, Output& output)
    : snapshot_(snapshot),
      settings_(settings),
      output_(output),
      master_(socket_of(settings), std::chrono::seconds(settings.source.timeout_seconds),
              static_cast<std::size_t>(settings.source.most_answer_bytes),
              job_annotations(settings, output.role())),
      lock_(socket_of(settings)),
      runner_(master_, comment, settings, output),
      watch_(master_, runner_) {
  for (const NodeId id : part.nodes) {
    const Node& node = snapshot.cluster[id];
    nodes_.insert(node.name);
    groups_.insert(snapshot.cluster[node.group].name);
  }
}

Status Execution::begin(std::size_t job_sets) {
  planned_sets_ = job_sets;
  for (const std::string& group : groups_) {
    if (Status locked = lock_.acquire(group); !locked) return locked;
  }
  return watch_.start(snapshot_);
}

// Scripts may compare the output of a run in job sets with that of htools.
void Execution::tell(const std::string& line) {
  if (is_by_dependencies_ || !output_.is_text() || !settings_.request.aims_at<aim::Greedy>())
    return runner_.progress(line + "\n");
  output_.hint(line);
  output_.flush();
}

bool Execution::starts_set(bool may_stop) {
  const std::string stop = may_stop ? JobRunner::stop_request() : "";
  if (!is_stopped_ && may_stop && output_.has_write_error()) {
    problems_.emplace_back("standard output cannot be written");
    is_stopped_ = true;
  }
  if (!is_stopped_ && !stop.empty()) {
    runner_.progress(fmt::format("Exiting early due to user request ({}): {} of {} {}.\n", stop,
                                 started_sets_,
                                 counted(planned_sets_, is_by_dependencies_ ? "step" : "job set"),
                                 is_by_dependencies_ ? "started" : "done"));
    is_stopped_ = true;
  }
  if (is_stopped_ && may_stop) return false;
  ++started_sets_;
  return true;
}

Status Execution::move(const std::vector<BalanceStep>& steps, bool first_set_only) {
  if (steps.empty() || is_stopped_) return {};
  const Cluster& cluster = snapshot_.cluster;
  for (const BalanceStep& step : steps) {
    if (auto effect = evaluate_unchecked(cluster, planned_, step.instance, step.move))
      apply(planned_, step.instance, std::move(*effect));
  }
  tell("Checking the cluster before the first job");
  const auto faults = watch_.mirror_faults(touched_by(cluster, steps).instances);
  if (!faults) return fail(faults.error());
  const auto skipped =
      steps_to_skip(snapshot_, steps, watch_.expected(), *faults, is_forced(cluster, settings_));
  for (const auto& [index, reason] : skipped) {
    const std::string& name = cluster[steps[index].instance].name;
    output_.note(fmt::format("Warning: skipping move {} ({}): {}\n", index + 1, name, reason));
    problems_.push_back(fmt::format("move {} ({}) was skipped: {}", index + 1, name, reason));
    setbacks_.try_emplace(steps[index].instance, "its step was skipped, because " + reason);
  }
  // The output of htools, which is the default, does not show the downtime.
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const BalanceStep& step = steps[i];
    if (skipped.contains(i) || !cluster[step.instance].is_interrupted_by_move()) continue;
    for (const CodedText& risk :
         move_step(cluster, 1, step.instance, step.move, step.before, step.after).risks)
      output_.note(fmt::format("Warning: move {}: {}\n", i + 1, risk.text));
  }
  for (const MirrorFault& fault : *faults) {
    if (fault.kind == MirrorFault::Kind::Syncing) syncing_.insert(fault.instance);
  }
  std::vector<BalanceStep> chosen;
  for (std::vector<std::size_t> set : job_sets(cluster, steps)) {
    const bool may_stop = may_stop_before(steps, set.front());
    std::erase_if(set, [&](std::size_t index) { return skipped.contains(index); });
    if (set.empty()) continue;
    if (first_set_only && !chosen.empty() && may_stop) break;
    const auto moves = mapped(set, [&](std::size_t index) { return steps[index]; });
    append_all(chosen, moves);
    if (is_by_dependencies_) continue;
    if (!starts_set(may_stop)) break;
    auto jobs = start_moves(moves, std::span(steps).subspan(set.front()), {});
    if (!jobs) return fail(jobs.error());
    if (Status done = end_moves(moves, runner_.wait(*jobs, false)); !done) return done;
  }
  return is_by_dependencies_ && !chosen.empty() ? run_by_dependencies(chosen) : Status();
}

// After an error nothing more starts, but the running jobs are followed, because they may fail too.
// In a recovery, a failed job is no such error.
Status Execution::run_by_dependencies(const std::vector<BalanceStep>& steps) {
  const Cluster& cluster = snapshot_.cluster;
  Timetable timetable(cluster, steps, settings_.request.limits.window);
  std::vector<plan::Task>& tasks = timetable.tasks;
  std::vector<EndedJob> running;
  std::map<std::int64_t, std::size_t> step_of_job;
  std::vector<std::string> errors;
  const auto follow_copies = [&] {
    const auto copies = [&](const EndedJob& job) { return timetable.copies(step_of_job[job.id]); };
    const auto ids = filtered(running, copies, &EndedJob::id);
    const auto reports = copy_progress(master_, ids);
    for (std::size_t k = 0; k < ids.size(); ++k) {
      if (reports[k] && timetable.report(step_of_job[ids[k]], *reports[k]) && errors.empty())
        runner_.progress(timetable.progress_line());
    }
  };
  for (;;) {
    if (errors.empty()) runner_.progress(timetable.progress_line());
    // A skipped step ends only in its turn, so that the later steps on its nodes keep their order.
    for (const std::size_t i : dependents_) {
      const auto is_done = [&](std::size_t k) { return tasks[k].state == plan::Task::State::Done; };
      if (tasks[i].state != plan::Task::State::Waiting ||
          !std::ranges::all_of(tasks[i].predecessors, is_done))
        continue;
      timetable.end(i, false);
      setbacks_.try_emplace(steps[i].instance, "its step depends on a job that failed");
    }
    std::map<plan::Task::State, std::vector<BalanceStep>> by_state;
    for (std::size_t i = 0; i < steps.size(); ++i) by_state[tasks[i].state].push_back(steps[i]);
    const auto ready = plan::start_tasks(
        tasks, settings_.request.limits.window.parallel,
        [&](std::size_t i) { return errors.empty() && starts_set(may_stop_before(steps, i)); });
    const auto jobs = ready.empty()
                          ? std::vector<EndedJob>()
                          : start_moves(mapped(ready, [&](std::size_t i) { return steps[i]; }),
                                        by_state[plan::Task::State::Waiting],
                                        by_state[plan::Task::State::Running]);
    if (!jobs) errors.push_back(jobs.error().message);
    for (std::size_t k = 0; jobs && k < ready.size(); ++k) {
      running.push_back((*jobs)[k]);
      step_of_job[running.back().id] = ready[k];
      runner_.progress(fmt::format("Job {} moves {}\n", running.back().id,
                                   cluster[steps[ready[k]].instance].name));
      tasks[ready[k]].start = timetable.now();
    }
    if (running.empty()) return errors.empty() ? Status() : fail(joined(errors, "\n"));
    const auto ended = runner_.wait(running, true, follow_copies);
    if (!ended)
      return fail(joined(errors, "\n") + (errors.empty() ? "" : "\n") + ended.error().message);
    for (const EndedJob& job : *ended) {
      const std::size_t i = step_of_job.at(job.id);
      Status done = end_moves({&steps[i], 1}, std::vector{job});
      timetable.end(i, done.has_value());
      if (!done && recovery_length(cluster, steps) > 0) done = go_on_without(steps, i, job);
      if (!done) errors.push_back(done.error().message);
    }
  }
}

// Ganeti records the new node before it starts the instance or copies its disks, so a job that has
// failed may still have moved it.
Status Execution::go_on_without(const std::vector<BalanceStep>& steps, std::size_t index,
                                const EndedJob& job) {
  const Cluster& cluster = snapshot_.cluster;
  const BalanceStep& step = steps[index];
  const std::string why =
      job.has_failed() ? fmt::format("job {} failed: {}", job.id, job.outcome.message())
                       : fmt::format("its disks are not known to be in sync after job {}", job.id);
  setbacks_.try_emplace(step.instance, why);
  problems_.push_back(fmt::format("{}: {}", job.subject, why));
  runner_.progress(fmt::format("{}. The recovery continues.\n", problems_.back()));
  const auto now = master_.layout();
  if (!now) return fail(now.error());
  Layout::Guest& guest = watch_.expected().instances.at(job.subject);
  guest = lookup(now->instances, job.subject, guest);
  const bool has_moved = guest.primary == cluster[step.after.primary].name;
  // A migration that has succeeded has made its room, whatever the state of its mirror is.
  const bool has_migrated = !job.has_failed() &&
                            copied_mib(cluster, step.instance, step.move) == 0 &&
                            std::ranges::count(steps, step.instance, &BalanceStep::instance) == 1;
  if (!has_moved || !(has_migrated || cluster[step.before.primary].has_crashed))
    failed_.insert(index);
  for (const auto& skipped : steps_to_skip(snapshot_, steps, watch_.expected(), {}, true, failed_))
    dependents_.insert(skipped.first);
  // What follows the recovery was planned for the state after all of it.
  for (std::size_t i = recovery_length(cluster, steps); i < steps.size(); ++i)
    dependents_.insert(i);
  return {};
}

std::vector<std::string> Execution::outages() const {
  const Cluster& cluster = snapshot_.cluster;
  const auto rows = master_.rows("instance", {"name", "status", "pnode"});
  if (!rows) return {"the state of the instances cannot be read: " + rows.error().message};
  std::map<std::string, ValueList> by_name;
  for (const ValueList& row : *rows) {
    if (const auto* name = row[0].get<std::string>()) by_name[*name] = row;
  }
  std::vector<std::string> lines;
  for (const InstanceId id : instance_ids(cluster)) {
    const Node& home = cluster[snapshot_.state[id].primary];
    const auto row = by_name.find(cluster[id].name);
    if (row == by_name.end() || !nodes_.contains(home.name)) continue;
    const bool has_failed = row->second[1] == Value(text_of(InstanceStatus::ErrorDown));
    const bool has_stayed =
        is_down(cluster, id, snapshot_.state[id]) && row->second[2] == Value(home.name);
    const bool may_stay = leaves_secondaries(settings_.request) &&
                          !blocks_drain(cluster, planned_, id, settings_.request.options);
    if (needs_recovery(cluster, id, planned_[id]) && !may_stay && !setbacks_.contains(id)) {
      const Part part = part_of(cluster, planned_, home.group);
      lines.push_back(row->first + " " +
                      why_unrecovered(cluster, planned_, part, settings_.request.options, id).text);
    } else if (has_failed || has_stayed) {
      const char* otherwise =
          has_stayed ? "its step did not run" : "its node is up; try gnt-instance startup";
      lines.push_back(
          fmt::format("{} is still down: {}", row->first, lookup(setbacks_, id, otherwise)));
    }
  }
  return lines;
}

Result<std::vector<EndedJob>> Execution::start_moves(std::span<const BalanceStep> set,
                                                     std::span<const BalanceStep> remaining,
                                                     std::span<const BalanceStep> running) {
  const Cluster& cluster = snapshot_.cluster;
  // Ganeti does not migrate an instance during a resync.
  NameSet syncing = touched_by(cluster, set).instances;
  std::erase_if(syncing, [&](const std::string& name) { return !syncing_.contains(name); });
  if (const Status ready = await_mirrors(syncing); !ready) return fail(ready.error());
  // A change on a node that no remaining step uses cannot make these steps unsafe. What our own
  // jobs are changing is compared before another step uses it.
  Touched checked = touched_by(cluster, remaining);
  const Touched changing = touched_by(cluster, running);
  for (const std::string& name : changing.nodes) checked.nodes.erase(name);
  for (const std::string& name : changing.instances) checked.instances.erase(name);
  return watch_.confirm(checked.nodes, checked.instances, true).and_then([&] {
    return runner_.submit(
        mapped(set, [&](const BalanceStep& step) { return move_job(cluster, step); }));
  });
}

Status Execution::end_moves(std::span<const BalanceStep> set,
                            const Result<std::vector<EndedJob>>& jobs) {
  const Cluster& cluster = snapshot_.cluster;
  const Touched moved = touched_by(cluster, set);
  if (Status done = jobs.and_then(all_succeeded); !done) {
    // A copy that fails leaves its instance with one valid copy, which the user must learn now.
    const auto faults = watch_.mirror_faults(moved.instances);
    if (faults && !faults->empty()) done.error().message += "\n" + faults_text(*faults);
    return done;
  }
  for (const BalanceStep& step : set) {
    Layout::Guest& guest = watch_.expected().instances.at(cluster[step.instance].name);
    guest.primary = cluster[step.after.primary].name;
    guest.secondary = step.after.secondary.is_none() ? "" : cluster[step.after.secondary].name;
  }
  return await_mirrors(moved.instances);
}

// A failover from an offline node leaves the instance without a mirror until a later step replaces
// that node. The final verification reports it if no step does.
Status Execution::await_mirrors(const NameSet& instances, bool accepts_offline) {
  auto faults = watch_.wait_for_mirrors(instances);
  if (!faults) return fail(faults.error());
  if (accepts_offline)
    std::erase_if(*faults, [](const MirrorFault& fault) {
      return fault.kind == MirrorFault::Kind::NodeOffline;
    });
  if (faults->empty()) return {};
  return fail(faults_text(*faults));
}

// htools clears the offline flag before it powers the node on, which Ganeti rejects.
Status Execution::power_on(const std::vector<std::string>& nodes) {
  if (nodes.empty() || !starts_set()) return {};
  return watch_.confirm({nodes.begin(), nodes.end()}, {})
      .and_then([&] { return switch_power(nodes, "power-on"); })
      .and_then([&] { return mark_online(nodes); });
}

// A job fails while its node boots, and is then repeated. No node holds up the others.
Status Execution::mark_online(std::vector<std::string> nodes) {
  std::erase_if(nodes, [&](const std::string& node) {
    const bool is_drained = watch_.expected().nodes.at(node).is_drained;
    if (is_drained) problems_.push_back(node + " is drained; if it may be used, undrain it");
    return is_drained;
  });
  NameSet reported;
  for (Backoff backoff; !nodes.empty();) {
    const auto ended = runner_.attempt(mapped(nodes, [](const std::string& node) {
      return Job{node, std::vector<Opcode>(1, set_node_flag(node, "offline", false))};
    }));
    if (!ended) return fail(ended.error());
    const bool may_wait = backoff.elapsed() < kBootLimit && JobRunner::stop_request().empty();
    nodes.clear();
    for (const EndedJob& job : *ended) {
      const std::string message = job.outcome.message();
      if (!job.has_failed()) {
        watch_.expected().nodes.at(job.subject) = {};
      } else if (may_wait && message.find("fails to report its version") != std::string::npos) {
        nodes.push_back(job.subject);
        if (reported.insert(job.subject).second)
          runner_.progress(fmt::format("Waiting for {} to boot\n", job.subject));
      } else {
        problems_.push_back(
            fmt::format("{} is still offline (job {}): {}", job.subject, job.id, message));
      }
    }
    if (!nodes.empty()) backoff.pause();
  }
  return {};
}

// Ganeti powers off a node that holds instances. But it places nothing on a drained node, and it
// powers off only offline nodes. So a node that is empty after each of these changes stays empty.
Status Execution::power_off(const std::vector<std::string>& nodes) {
  if (nodes.empty() || is_stopped_) return {};
  if (!problems_.empty()) {
    problems_.emplace_back("no node was powered off, because that depends on all moves");
    return {};
  }
  if (!starts_set()) return {};
  // The remaining capacity was computed for the whole cluster.
  if (Status same = watch_.confirm(nodes_, watch_.instances_on(nodes_)); !same) return same;
  if (Status up = watch_.ping(nodes_); !up) return up;
  if (const NameSet held = watch_.instances_on({nodes.begin(), nodes.end()}); !held.empty())
    return fail(fmt::format("the plan leaves {} on a node to power off", fmt::join(held, ", ")));
  return retire(nodes, false).and_then([&] { return retire(nodes, true); }).and_then([&] {
    return switch_power(nodes, "power-off");
  });
}

/// Drains the nodes or marks them offline, and confirms that they are still empty.
Status Execution::retire(const std::vector<std::string>& nodes, bool as_offline) {
  const std::string_view flag = as_offline ? "offline" : "drained";
  Job retiring{listed(nodes), {}};
  Job reverting = retiring;
  for (const std::string& node : nodes) {
    if (!as_offline) retiring.opcodes.push_back(tag_as_standby(node));
    retiring.opcodes.push_back(set_node_flag(node, flag, true));
    reverting.opcodes.push_back(set_node_flag(node, flag, false));
    if (as_offline) reverting.opcodes.push_back(set_node_flag(node, "drained", false));
    watch_.expected().nodes.at(node) = {as_offline, !as_offline};
  }
  Status status = runner_.run({retiring}).and_then([&] {
    return watch_.compare({nodes.begin(), nodes.end()});
  });
  if (status) return status;
  status.error().message +=
      runner_.run({reverting})
          ? "\nNo node was powered off, and the nodes are online again."
          : fmt::format(
                "\nNo node was powered off, but {} may still be drained or offline. See "
                "gnt-node list -o +role",
                listed(nodes));
  return status;
}

Status Execution::switch_power(const std::vector<std::string>& nodes, std::string_view command) {
  const auto ended =
      runner_.attempt({{listed(nodes), std::vector<Opcode>(1, out_of_band(nodes, command))}});
  if (Status done = ended.and_then(all_succeeded); !done) return done;
  for (const std::string& node : unswitched_nodes(ended->front().outcome, nodes)) {
    output_.note(
        fmt::format("Warning: Ganeti could not switch the power of {}. Check the node's "
                    "oob_program parameter, or switch it by hand.\n",
                    node));
    // If a node stays off, marking it online fails.
    if (command == "power-off") problems_.push_back(node + " is offline, but still powered on");
  }
  return {};
}

// The layout is compared last, because a resync can take hours.
Status Execution::verify() {
  const NameSet instances = watch_.instances_on(nodes_);
  if (Status same = watch_.confirm(nodes_, instances); !same) return same;
  return await_mirrors(instances, leaves_secondaries(settings_.request))
      .and_then([&] { return watch_.ping(nodes_); })
      .and_then([&] { return watch_.compare(nodes_); });
}

// This bypasses Output::fail, because a JSON plan is already on standard output.
Exit Execution::end(Status status) {
  const std::string& tool = output_.role();
  const bool is_aborted = !status;
  // A run without jobs stays quiet, for cron.
  const bool is_told = runner_.has_submitted();
  if (status && is_told) tell("Checking the final placement and the mirrors");
  if (status) status = verify();
  const auto left = snapshot_.cluster.is_recovering ? outages() : std::vector<std::string>();
  if (status && is_told && left.empty()) {
    tell(is_stopped_ || !problems_.empty() ? "The final check passed for the jobs that ran"
                                           : "The final check passed");
  }
  if (!problems_.empty()) {
    output_.note(fmt::format("Error: {}: The plan was not completed:\n  {}\n", tool,
                             fmt::join(problems_, "\n  ")));
  }
  if (!status) output_.note(fmt::format("Error: {}: {}\n", tool, status.error().message));
  if (is_aborted && runner_.has_submitted()) {
    output_.note(is_by_dependencies_
                     ? "Aborting. "
                     : fmt::format("Aborting in job set {} of {}. ", started_sets_, planned_sets_));
  } else if (is_aborted) {
    output_.note("No job was submitted. ");
  }
  if (is_aborted)
    output_.note(fmt::format("To plan from the current state, run {} again.\n", tool));
  if (!left.empty()) {
    output_.note(fmt::format("Error: {}: The recovery is not complete:\n  {}\n", tool,
                             fmt::join(left, "\n  ")));
    if (!failed_.empty())
      output_.note("To plan around an instance whose job fails, add --exclude-instances NAME.\n");
  }
  if (!status || !problems_.empty()) return ballast::cli::kFailed;
  const bool is_unfinished = is_stopped_ || !left.empty();
  return is_unfinished && settings_.output.policy().rejects(report::Level::Blocked)
             ? ballast::cli::kBlocked
             : ballast::cli::kDone;
}

namespace {

/// A forthcoming instance cannot be migrated. Unlike htools, this names the target for DRBD too:
/// Ganeti then rejects the job if somebody has migrated the instance, instead of moving it back.
Opcode migration(const Instance& instance, const std::string& target) {
  Opcode opcode{{"OP_ID", instance.is_forthcoming ? "OP_INSTANCE_FAILOVER" : "OP_INSTANCE_MIGRATE"},
                {"instance_name", instance.name},
                {"ignore_ipolicy", false},
                {"cleanup", false},
                {"target_node", target}};
  if (instance.is_forthcoming) {
    opcode["shutdown_timeout"] = 120;
    opcode["ignore_consistency"] = false;
  } else {
    opcode["allow_runtime_changes"] = false;
    opcode["allow_failover"] = true;
    opcode["ignore_hvversions"] = true;
  }
  return opcode;
}

Opcode whole_move(const Instance& instance, const std::string& target) {
  return {{"OP_ID", "OP_INSTANCE_MOVE"}, {"instance_name", instance.name},
          {"shutdown_timeout", 120},     {"ignore_ipolicy", false},
          {"ignore_consistency", false}, {"target_node", target}};
}

Opcode new_secondary(const Instance& instance, const std::string& target) {
  return {{"OP_ID", "OP_INSTANCE_REPLACE_DISKS"},
          {"instance_name", instance.name},
          {"early_release", false},
          {"ignore_ipolicy", false},
          {"mode", "replace_new_secondary"},
          {"disks", Opcode::array()},
          {"remote_node", target}};
}

}  // namespace

Job move_job(const Cluster& cluster, const BalanceStep& step) {
  const Instance& instance = cluster[step.instance];
  if (is_copied_whole(instance, step.move.kind))
    return {instance.name,
            std::vector<Opcode>(1, whole_move(instance, cluster[step.move.target].name))};
  Job job{instance.name, {}};
  for (const LegTarget& leg : leg_targets(step.move, step.before)) {
    const std::string& node = cluster[leg.target].name;
    job.opcodes.push_back(leg.leg == Leg::Replace ? new_secondary(instance, node)
                                                  : migration(instance, node));
  }
  return job;
}

// Ganeti does not drain a master candidate or take it offline unless it may promote another node.
Opcode set_node_flag(const std::string& node, std::string_view flag, bool value) {
  return {{"OP_ID", "OP_NODE_SET_PARAMS"},
          {"node_name", node},
          {"force", false},
          {flag, value},
          {"auto_promote", value}};
}

Opcode tag_as_standby(const std::string& node) {
  return {{"OP_ID", "OP_TAGS_SET"},
          {"kind", "node"},
          {"tags", Opcode::array({"htools:standby:auto"})},
          {"name", node}};
}

Opcode out_of_band(const std::vector<std::string>& nodes, std::string_view command) {
  assert(!nodes.empty());
  return {{"OP_ID", "OP_OOB_COMMAND"}, {"node_names", nodes}, {"command", command}, {"timeout", 60},
          {"ignore_status", false},    {"power_delay", 2.0}};
}

// The result has a row [[0, node], [status, payload]] for each node, and status 0 means success.
std::vector<std::string> unswitched_nodes(const JobOutcome& outcome,
                                          std::vector<std::string> nodes) {
  const auto* rows = outcome.results.empty() ? nullptr : outcome.results.back().get<ValueList>();
  std::erase_if(nodes, [&](const std::string& node) {
    const Value success = ValueList{ValueList{0, node}, ValueList{0, nullptr}};
    return rows != nullptr && contains(*rows, success);
  });
  return nodes;
}

std::vector<LegTarget> leg_targets(Move move, Placement place) {
  std::vector<LegTarget> legs;
  for (const Leg leg : row_of(move.kind).legs) {
    if (leg == Leg::None) break;
    legs.push_back({leg, place.primary, leg == Leg::Swap ? place.secondary : move.target});
    if (leg == Leg::Swap) std::swap(place.primary, place.secondary);
    if (leg == Leg::Replace) place.secondary = move.target;
  }
  return legs;
}

}  // namespace ballast::ganeti::cli
