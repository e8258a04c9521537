// SPDX-License-Identifier: BSD-2-Clause
// Running the jobs, and watching the cluster meanwhile.
#include "ganeti/driver/job_runner.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <limits>
#include <set>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/version.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/backend/transport.hpp"
#include "ganeti/driver/execute.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/planning/replay.hpp"

namespace ballast::ganeti::cli {
namespace {

// Signal handlers can reach only globals.
volatile std::sig_atomic_t is_run_cancelled = 0;
volatile std::sig_atomic_t progress_descriptor = STDOUT_FILENO;

void write_in_handler(std::string_view text) {
  const int saved = errno;
  [[maybe_unused]] const ssize_t written = ::write(progress_descriptor, text.data(), text.size());
  errno = saved;
}

void on_interrupt(int /*signal*/) {
  is_run_cancelled = 1;
  write_in_handler("Cancel request registered, will exit at the end of the current job set...\n");
}

void on_terminate(int /*signal*/) {
  write_in_handler("Double cancel request, exiting now...\n");
  ::_exit(ballast::cli::kBlocked);
}

std::string htools_release() { return fmt::format("(ganeti) version {}", kReferenceVersion); }

/// The parameters that htools adds to every opcode.
Opcode annotations_of(const std::string& comment, const Settings& settings,
                      const std::string& tool) {
  Opcode annotations = Opcode::parse("{" + job_annotations(settings, tool) + "}");
  annotations["depends"] = nullptr;
  annotations["comment"] = comment + " " + htools_release();
  return annotations;
}

}  // namespace

std::string job_annotations(const Settings& settings, const std::string& tool) {
  const std::int64_t now = std::chrono::duration_cast<std::chrono::nanoseconds>(
                               std::chrono::system_clock::now().time_since_epoch())
                               .count();
  const Opcode entry = Opcode::array(
      {tool, settings.job_reason.value_or(fmt::format("{} {} called", tool, htools_release())),
       now});
  return fmt::format(R"("priority":{},"reason":[{}])", settings.job_priority,
                     entry.dump(-1, ' ', false, Opcode::error_handler_t::replace));
}

Status all_succeeded(const std::vector<EndedJob>& jobs) {
  const EndedJob* first = find_by(jobs, true, &EndedJob::has_failed);
  if (first == nullptr) return {};
  std::string text = "Not all jobs completed successfully:";
  for (const EndedJob& job : jobs) {
    if (!job.has_failed()) continue;
    const std::string message = job.outcome.message();
    text += fmt::format("\n  job {} ({}) ended with status {}{}{}", job.id, job.subject,
                        job.outcome.status, message.empty() ? "" : ": ", message);
  }
  return fail(text + fmt::format("\nFor details, run: gnt-job info {}", first->id));
}

JobRunner::JobRunner(const LuxiMaster& master, const std::string& comment, const Settings& settings,
                     Output& output)
    : master_(master),
      output_(output),
      annotations_(annotations_of(comment, settings, output.role())) {
  output.flush();
  is_run_cancelled = 0;
  progress_descriptor = output.is_text() ? STDOUT_FILENO : STDERR_FILENO;
  old_interrupt_ = std::signal(SIGINT, on_interrupt);
  old_terminate_ = std::signal(SIGTERM, on_terminate);
}

JobRunner::~JobRunner() {
  std::signal(SIGINT, old_interrupt_);
  std::signal(SIGTERM, old_terminate_);
}

Result<std::vector<EndedJob>> JobRunner::attempt(std::vector<Job> jobs) {
  auto running = submit(std::move(jobs));
  return running ? wait(*running, false) : running;
}

Result<std::vector<EndedJob>> JobRunner::submit(std::vector<Job> jobs) {
  std::vector<std::string> texts;
  for (Job& job : jobs) {
    for (Opcode& opcode : job.opcodes) opcode.update(annotations_);
    texts.push_back(Opcode(job.opcodes).dump(-1, ' ', false, Opcode::error_handler_t::replace));
  }
  has_submitted_ = true;
  const auto ids = master_.submit(texts);
  if (!ids) return fail("Job submission error: " + ids.error().message);
  progress(fmt::format("Got job IDs {}\n", fmt::join(*ids, ",")));
  std::vector<EndedJob> running;
  for (std::size_t i = 0; i < jobs.size(); ++i) running.push_back({(*ids)[i], jobs[i].subject, {}});
  return running;
}

Result<std::vector<EndedJob>> JobRunner::wait(std::vector<EndedJob>& running, bool for_any,
                                              const std::function<void()>& meanwhile) {
  const auto ids = mapped(running, &EndedJob::id);
  const auto lost = [&](const Error& error) {
    return fail(fmt::format("Checking job status: {}. These jobs may still be running: {}",
                            error.message, fmt::join(ids, ", ")));
  };
  std::vector<EndedJob> ended = for_any ? std::vector<EndedJob>() : running;
  for (Backoff backoff; for_any && ended.empty();) {
    const auto statuses = master_.job_field(ids, "status");
    if (!statuses) return lost(statuses.error());
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const auto* status = (*statuses)[i].get<std::string>();
      if (status == nullptr || QueuedJob{0, *status, {}}.has_ended()) ended.push_back(running[i]);
    }
    if (ended.empty() && meanwhile) meanwhile();
    if (ended.empty()) backoff.pause();
  }
  const auto outcomes = master_.wait(mapped(ended, &EndedJob::id));
  if (!outcomes) return lost(outcomes.error());
  for (std::size_t i = 0; i < ended.size(); ++i) ended[i].outcome = (*outcomes)[i];
  std::erase_if(running,
                [&](const EndedJob& job) { return contains(ended, job.id, &EndedJob::id); });
  return ended;
}

void JobRunner::progress(const std::string& line) {
  if (!output_.is_text()) output_.note(line);
  output_.say(line);
  output_.flush();
}

std::string JobRunner::stop_request() {
  if (is_run_cancelled != 0) return "SIGINT";
  const char* named = std::getenv("BALLAST_STOP_FILE");  // NOLINT(concurrency-mt-unsafe)
  const std::string file = named == nullptr || *named == '\0' ? "/tmp/stop-htools" : named;
  return ::access(file.c_str(), F_OK) == 0 ? file + " exists" : "";
}

namespace {

/// DRBD needs a moment to connect after a failover. Ganeti's own wait allows the same time.
constexpr std::chrono::seconds kConnectLimit{10};

bool is_on_any(const Layout::Guest& guest, const NameSet& nodes) {
  return nodes.contains(guest.primary) || nodes.contains(guest.secondary);
}

std::string nodes_text(const Layout::Guest& guest) {
  return guest.primary + (guest.secondary.empty() ? "" : ":" + guest.secondary);
}

std::string_view role_text(const Layout::NodeRole& role) {
  if (role.is_offline) return "offline";
  return role.is_drained ? "drained" : "online";
}

std::vector<std::string> layout_differences(const Layout& expected, const Layout& now,
                                            const NameSet& nodes) {
  std::vector<std::string> found;
  for (const std::string& name : nodes) {
    const auto node = now.nodes.find(name);
    if (node == now.nodes.end()) {
      found.push_back(fmt::format("node {} was removed", name));
    } else if (node->second != lookup(expected.nodes, name)) {
      found.push_back(fmt::format("node {} is now {}", name, role_text(node->second)));
    }
  }
  for (const auto& [name, guest] : expected.instances) {
    if (is_on_any(guest, nodes) && !now.instances.contains(name))
      found.push_back(name + " was removed");
  }
  for (const auto& [name, guest] : now.instances) {
    const Layout::Guest planned = lookup(expected.instances, name);
    if (!is_on_any(guest, nodes) && !is_on_any(planned, nodes)) continue;
    if (!expected.instances.contains(name)) {
      found.push_back(fmt::format("{} was added on {}", name, nodes_text(guest)));
    } else if (nodes_text(guest) != nodes_text(planned)) {
      found.push_back(
          fmt::format("{} is on {} instead of {}", name, nodes_text(guest), nodes_text(planned)));
    }
  }
  return found;
}

/// `what` is "node" or "instance".
template <class Inputs>
Result<InputValues> read_inputs(const LuxiMaster& master, std::string_view what,
                                const Inputs& inputs) {
  auto fields = mapped(inputs, &Inputs::value_type::field);
  fields.emplace_back("name");
  auto rows = master.rows(what, fields);
  if (!rows) return fail(rows.error());
  InputValues values;
  for (const ValueList& row : *rows) {
    if (const auto* name = row.back().template get<std::string>()) values[*name] = row;
  }
  return values;
}

/// Replaces the master's values with those that the plan was made with.
template <class Inputs, class Object>
void expect_planned(InputValues& values, const Inputs& inputs, const Cluster& cluster,
                    const std::vector<Object>& objects) {
  for (const Object& object : objects) {
    const auto row = values.find(object.name);
    for (std::size_t i = 0; row != values.end() && i < inputs.size(); ++i) {
      Value planned = inputs[i].planned == nullptr ? Value() : inputs[i].planned(cluster, object);
      if (!planned.is_null()) row->second[i] = std::move(planned);
    }
  }
}

/// Adds a line for each input of one of the `names` that has changed.
template <class Inputs>
void add_input_changes(std::vector<std::string>& lines, std::string_view prefix,
                       const Inputs& inputs, const InputValues& expected, const InputValues& now,
                       const NameSet& names, const NameSet& to_move) {
  for (const std::string& name : names) {
    if (!expected.contains(name) || !now.contains(name)) continue;
    for (std::size_t i = 0; i < inputs.size(); ++i) {
      const bool matters = !inputs[i].is_for_moves_only || to_move.contains(name);
      if (matters && expected.at(name)[i] != now.at(name)[i])
        append_once(lines, fmt::format("{}{} {}", prefix, name, inputs[i].change));
    }
  }
}

std::unexpected<Error> unreadable(const Error& error) {
  return fail("cannot read the cluster again: " + error.message);
}

}  // namespace

std::string faults_text(const std::vector<MirrorFault>& faults) {
  std::vector<std::string> parts;
  for (const bool is_unread : {false, true}) {
    const auto some = filtered(faults, [&](const MirrorFault& fault) {
      return (fault.kind == MirrorFault::Kind::Unknown) == is_unread;
    });
    if (some.empty()) continue;
    parts.push_back(fmt::format("These mirrors {}:\n  {}\n{}",
                                is_unread ? "could not be checked" : "are not in sync",
                                joined(some, "\n  ", &MirrorFault::text), some.front().advice));
  }
  return joined(parts, "\n");
}

// The snapshot's offline flags depend on options such as -O, so those come from the master.
Status ClusterWatch::start(const Snapshot& snapshot) {
  const auto now = master_.layout();
  if (!now) return unreadable(now.error());
  const Cluster& cluster = snapshot.cluster;
  for (const Node& node : cluster.nodes) {
    expected_.nodes[node.name] =
        node.is_offline ? lookup(now->nodes, node.name) : Layout::NodeRole{};
  }
  for (const InstanceId id : instance_ids(cluster)) {
    const Placement& place = snapshot.state[id];
    Layout::Guest guest = lookup(now->instances, cluster[id].name);
    guest.primary = cluster[place.primary].name;
    guest.secondary = place.secondary.is_none() ? "" : cluster[place.secondary].name;
    expected_.instances[cluster[id].name] = std::move(guest);
  }
  auto of_nodes = read_inputs(master_, "node", kNodeInputs);
  if (!of_nodes) return unreadable(of_nodes.error());
  auto of_instances = read_inputs(master_, "instance", kInstanceInputs);
  if (!of_instances) return unreadable(of_instances.error());
  node_inputs_ = std::move(*of_nodes);
  instance_inputs_ = std::move(*of_instances);
  expect_planned(node_inputs_, kNodeInputs, cluster, cluster.nodes);
  expect_planned(instance_inputs_, kInstanceInputs, cluster, cluster.instances);
  return {};
}

NameSet ClusterWatch::instances_on(const NameSet& nodes) const {
  NameSet names;
  for (const auto& [name, guest] : expected_.instances) {
    if (is_on_any(guest, nodes)) names.insert(name);
  }
  return names;
}

Status ClusterWatch::confirm(const NameSet& nodes, const NameSet& instances, bool will_move) {
  return wait_for_jobs(nodes, instances).and_then([&] {
    return compare(nodes, will_move ? instances : NameSet());
  });
}

Status ClusterWatch::compare(const NameSet& nodes, const NameSet& to_move) const {
  const auto now = master_.layout();
  if (!now) return unreadable(now.error());
  const auto of_nodes = read_inputs(master_, "node", kNodeInputs);
  if (!of_nodes) return unreadable(of_nodes.error());
  const auto of_instances = read_inputs(master_, "instance", kInstanceInputs);
  if (!of_instances) return unreadable(of_instances.error());
  std::vector<std::string> differences = layout_differences(expected_, *now, nodes);
  add_input_changes(differences, "node ", kNodeInputs, node_inputs_, *of_nodes, nodes, {});
  add_input_changes(differences, "", kInstanceInputs, instance_inputs_, *of_instances,
                    instances_on(nodes), to_move);
  if (differences.empty()) return {};
  return fail("the cluster has changed since the plan was made: " + listed(differences));
}

Status ClusterWatch::ping(const NameSet& nodes) const {
  auto silent = master_.silent_nodes();
  if (!silent) return unreadable(silent.error());
  std::erase_if(*silent, [&](const std::string& name) { return !nodes.contains(name); });
  if (silent->empty()) return {};
  return fail(fmt::format(
      "there is no response from {}. If a node is down, run: gnt-node modify -O yes NODE",
      listed(*silent)));
}

Result<std::vector<MirrorFault>> ClusterWatch::mirror_faults(const NameSet& instances) const {
  const auto is_mirrored = [&](const std::string& name) {
    return !expected_.instances.at(name).secondary.empty();
  };
  auto faults = find_mirror_faults(master_, filtered(instances, is_mirrored));
  if (!faults) return unreadable(faults.error());
  return faults;
}

Result<std::vector<MirrorFault>> ClusterWatch::wait_for_mirrors(const NameSet& all) {
  NameSet instances = all;
  for (Backoff backoff;;) {
    auto faults = mirror_faults(instances);
    if (!faults) return faults;
    // The other mirrors may have failed during the wait.
    if (faults->empty() && instances != all) {
      instances = all;
      continue;
    }
    const MirrorFault* syncing = find_by(*faults, MirrorFault::Kind::Syncing, &MirrorFault::kind);
    if (syncing != nullptr) {
      if (const Status waited = keep_waiting(syncing->text, backoff); !waited)
        return fail(waited.error());
    } else if (contains(*faults, MirrorFault::Kind::Degraded, &MirrorFault::kind) &&
               backoff.elapsed() < kConnectLimit) {
      backoff.pause();
    } else {
      return faults;
    }
    // Querying a large node group again and again would hold up other jobs.
    std::erase_if(instances, [&](const std::string& name) {
      return !contains(*faults, name, &MirrorFault::instance);
    });
  }
}

Status ClusterWatch::wait_for_jobs(const NameSet& nodes, const NameSet& instances) {
  const auto interferes = [&](const QueuedJob::Operation& operation) {
    // The summary of this opcode names the group, and not the nodes.
    if (operation.name == "GROUP_ASSIGN_NODES") return true;
    return operation.changes_layout() &&
           std::ranges::any_of(operation.name.starts_with("NODE_") ? nodes : instances,
                               [&](const std::string& name) { return operation.is_on(name); });
  };
  for (Backoff backoff;;) {
    const auto queue = master_.queue();
    if (!queue) return unreadable(queue.error());
    const QueuedJob* running = find_where(*queue, [&](const QueuedJob& job) {
      return !job.has_ended() && std::ranges::any_of(job.operations, interferes);
    });
    if (running == nullptr) return {};
    const std::string reason = fmt::format("job {} on {} has not finished", running->id,
                                           find_where(running->operations, interferes)->subject);
    if (Status waited = keep_waiting(reason, backoff); !waited) return waited;
  }
}

Status ClusterWatch::keep_waiting(const std::string& reason, Backoff& backoff) {
  if (const std::string stop = JobRunner::stop_request(); !stop.empty())
    return fail(fmt::format("stopped on request ({}), but {}", stop, reason));
  if (reason != last_reason_) runner_.progress(fmt::format("Waiting: {}\n", reason));
  last_reason_ = reason;
  backoff.pause();
  return {};
}

// The lock is one byte of the socket's directory, so no file has to be created or cleaned up. A
// directory can only be locked for reading. Each run therefore takes its lock first and then looks
// for that of another process. Two runs that start at the same moment may both give up.

RunLock::RunLock(const std::string& socket) {
  std::error_code ignored;
  const std::filesystem::path path = std::filesystem::canonical(socket, ignored);
  directory_ = path.parent_path();
  socket_name_ = path.filename();
  descriptor_ = ::open(directory_.c_str(), O_RDONLY | O_CLOEXEC);
  open_error_ = errno;
}

RunLock::~RunLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

Status RunLock::acquire(const std::string& group) const {
  constexpr auto kLastOffset = static_cast<std::size_t>(std::numeric_limits<std::int32_t>::max());
  struct flock own{};
  own.l_type = F_RDLCK;
  own.l_whence = SEEK_SET;
  own.l_start =
      static_cast<off_t>(std::hash<std::string>{}(socket_name_ + "/" + group) % kLastOffset);
  own.l_len = 1;
  struct flock other = own;
  other.l_type = F_WRLCK;
  if (descriptor_ < 0 || ::fcntl(descriptor_, F_SETLK, &own) != 0 ||
      ::fcntl(descriptor_, F_GETLK, &other) != 0) {
    return fail(fmt::format("cannot lock the socket's directory {} against other runs: {}",
                            directory_, system_error_text(descriptor_ < 0 ? open_error_ : errno)));
  }
  if (other.l_type == F_UNLCK) return {};
  return fail(
      fmt::format("process {} is already executing a plan in node group {}", other.l_pid, group));
}

namespace {

/// Why Ganeti would reject the step (TLMigrateInstance, TLReplaceDisks); empty if it would not.
/// It does fail a stopped instance over to an incomplete copy, which must not happen either.
std::string predicted_rejection(const Cluster& cluster, const BalanceStep& step,
                                const Layout& layout, bool is_degraded) {
  for (const LegTarget& leg : leg_targets(step.move, step.before)) {
    const std::string& source = cluster[leg.primary].name;
    const std::string& target = cluster[leg.target].name;
    const Layout::NodeRole role = lookup(layout.nodes, target);
    if (role.is_offline || role.is_drained)
      return fmt::format("{} is {}", target, role.is_offline ? "offline" : "drained");
    if (leg.leg == Leg::Swap && is_degraded) return "its disks are not in sync on " + target;
    const bool copies =
        leg.leg == Leg::Replace || is_copied_whole(cluster[step.instance], step.move.kind);
    if (copies && lookup(layout.nodes, source).is_offline)
      return fmt::format("its disks cannot be copied from {}, which is offline", source);
    is_degraded = false;
  }
  return "";
}

}  // namespace

std::map<std::size_t, std::string> steps_to_skip(const Snapshot& snapshot,
                                                 const std::vector<BalanceStep>& steps,
                                                 const Layout& layout,
                                                 const std::vector<MirrorFault>& faults, bool force,
                                                 const std::set<std::size_t>& failed) {
  const Cluster& cluster = snapshot.cluster;
  std::map<std::size_t, std::string> skipped;
  State state = snapshot.state;
  std::set<InstanceId> stuck;
  // Returns why the step cannot run, or applies it.
  const auto attempt = [&](const BalanceStep& step) -> std::string {
    if (stuck.contains(step.instance)) return "an earlier step for this instance is skipped";
    if (const NodeId node = node_in_other_group(cluster, step.before, step.after); !node.is_none())
      return other_group_text(cluster, node);
    const MirrorFault* fault = find_by(faults, cluster[step.instance].name, &MirrorFault::instance);
    const bool is_degraded = fault != nullptr && fault->kind == MirrorFault::Kind::Degraded &&
                             is_same_place(step.before, snapshot.state[step.instance]);
    if (std::string why = predicted_rejection(cluster, step, layout, is_degraded); !why.empty())
      return why;
    // Until a step is skipped, the states are those of the verified plan.
    auto effect = stuck.empty() ? evaluate_unchecked(cluster, state, step.instance, step.move)
                                : evaluate(cluster, state, step.instance, step.move, force);
    if (!effect) return "it is valid only after a step that is skipped";
    apply(state, step.instance, std::move(*effect));
    return "";
  };
  // Instances that a rule keeps together move together or not at all.
  for (std::size_t first = 0, end = 0; first < steps.size(); first = end) {
    const auto together = static_cast<std::size_t>(std::max(steps[first].move.joined, 1));
    end = std::min(first + together, steps.size());
    std::optional<State> before;
    if (together > 1) before = state;
    for (std::size_t i = first; i < end && !skipped.contains(first); ++i) {
      if (failed.contains(i)) {
        stuck.insert(steps[i].instance);
        continue;
      }
      std::string why = attempt(steps[i]);
      if (why.empty()) continue;
      skipped[i] = std::move(why);
      for (std::size_t k = first; k < end; ++k) {
        skipped.try_emplace(k, "it must stay together with " + cluster[steps[i].instance].name);
        stuck.insert(steps[k].instance);
      }
      if (before) state = *before;
    }
  }
  return skipped;
}

}  // namespace ballast::ganeti::cli
