// SPDX-License-Identifier: BSD-2-Clause
// Step 1 of a pass: marks from the spec, conditions, densities, required addresses.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

void mark_named(World& world) {
  std::vector<std::string> named;
  const auto& removal = world.spec.groups_to_remove;
  const auto& without = world.spec.groups_to_remove_without_exclusion;
  const bool names_any = !removal.empty() || !without.empty();
  const auto look = [&](Member& group) {
    if (!names_any && group.process_class != ProcessClass::Test) return;
    const bool skips = contains(without, group.id);
    if (!group.is_marked() && (skips || contains(removal, group.id))) {
      world.mark(group);
      named.push_back(group.id);
    }
    if (group.is_marked() && (skips || group.process_class == ProcessClass::Test) &&
        !group.is_excluded()) {
      group.exclusion_skipped = true;
      group.excluded = world.now;
    }
  };
  if (names_any) {
    for (Member& group : world.groups) look(group);
  } else {
    for (const std::size_t i : world.awake()) look(world.groups[i]);
  }
  if (named.empty()) return;
  TraceStep& step = world.emit(Reconciler::UpdateStatus, Action::MarkForRemoval, std::move(named),
                               "named-for-removal");
  step.reason = "named-for-removal";
  step.because = "the spec requests the removal";
}

void update_addresses(const World& world, Member& group) {
  const Pod& pod = *group.pod;
  if (pod.public_ips.empty()) return;
  if (group.is_marked() || !world.db.is_available) {
    for (const std::string& ip : pod.public_ips) append_once(group.addresses, ip);
    return;
  }
  group.addresses = pod.public_ips;
}

/// A pod that is ready and whose servers all report can be spoken to, whatever was noted before.
void reach_sidecar(Member& group) {
  const Pod& pod = *group.pod;
  if (pod.is_assumed || pod.phase != Phase::Running || !pod.is_ready) return;
  group.carried.clear(Condition::PodPending);
  if (group.reporting() < pod.servers) return;
  group.conditions.clear(Condition::SidecarUnreachable);
  group.carried.clear(Condition::SidecarUnreachable);
}

void process_conditions(World& world, Member& group) {
  Conditions& conditions = group.conditions;
  const bool knows =
      (world.db.is_given && world.db.lists_processes) || group.was_touched || group.pod_created;
  reach_sidecar(group);
  const bool is_missing = group.reporting() < world.expected_processes(group);
  if (knows) conditions.assign(Condition::MissingProcesses, is_missing, world.now);
  if (group.processes.empty()) return;
  const int wanted = world.command_id(group);
  bool is_incorrect = false;
  bool is_busy = false;
  for (const Process& process : group.processes) {
    is_incorrect = is_incorrect || process.command != wanted ||
                   (world.is_upgrading && process.version != to_string(world.spec.version));
    is_busy = is_busy || (world.options.flags.high_run_loop_busy &&
                          process.run_loop_busy >= *world.options.flags.high_run_loop_busy);
  }
  conditions.assign(Condition::IncorrectCommandLine, is_incorrect, world.now);
  if (is_missing || !world.db.is_given || !world.db.lists_processes) return;
  const bool is_excluded = group.has_excluded_process();
  const bool has_error = std::ranges::any_of(group.processes, &Process::has_io_error);
  conditions.assign(Condition::ProcessIsMarkedAsExcluded, is_excluded, world.now);
  conditions.assign(Condition::ProcessHasIoError, has_error, world.now);
  conditions.assign(Condition::ProcessHasHighRunLoopBusy, is_busy, world.now);
  if (!is_excluded && group.excluded && !group.exclusion_skipped) group.excluded.reset();
}

/// The claim was made from another spec than the wished one.
bool has_other_hash(const World& world, const Member& group) {
  return !group.volume->is_assumed &&
         group.volume->spec_hash != world.spec.processes[index(group.process_class)].volume.hash;
}

/// False where the pod is pending: nothing after it is looked at.
bool pod_conditions(World& world, Member& group) {
  Conditions& conditions = group.conditions;
  const Pod& pod = *group.pod;
  // The new image is asked of pods once the servers run it; one that hangs is not asked again.
  if (!(world.is_upgrading && pod.terminating_since))
    conditions.assign(Condition::IncorrectPodSpec, world.is_outdated(group), world.now);
  conditions.assign(Condition::IncorrectPodMetadata, pod.metadata_differs, world.now);
  if (!pod.sidecar_version.empty()) {
    conditions.assign(Condition::IncorrectSidecarImage,
                      pod.sidecar_version != to_string(world.spec.version), world.now);
  }
  const int config = world.config_id(group);
  // While versions change, the files are compared and not the hash that is noted of them.
  // A pod of this very pass is held against the map that it was made with.
  const bool is_ahead = group.pod_created && pod.created == world.now && pod.config == -1;
  const bool has_files =
      can_sync(group) && (world.defers_pod_changes() || lookup(world.config_map, "cluster-file") ==
                                                            world.status.connection_string);
  const bool is_synced =
      pod.config == config || is_ahead || (world.is_upgrading && (group.is_marked() || has_files));
  conditions.assign(Condition::IncorrectConfigMap, !is_synced, world.now);
  conditions.assign(Condition::MissingService,
                    world.spec.routing.public_ip_source == IpSource::Service && !group.has_service,
                    world.now);
  if (is_stateful(group.process_class)) {
    const bool lacks =
        !group.volume || group.volume->metadata_differs || has_other_hash(world, group);
    conditions.assign(Condition::MissingPvc, lacks, world.now);
  }
  if (pod.is_assumed && !group.was_touched) return !conditions.has(Condition::PodPending);
  if (pod.phase == Phase::Pending) {
    conditions.set(Condition::PodPending, world.now);
    return false;
  }
  conditions.assign(Condition::PodFailing, pod.phase == Phase::Failed || !pod.is_ready, world.now);
  conditions.clear(Condition::PodPending);
  return true;
}

void taint_conditions(World& world, Member& group) {
  const auto& rules = world.spec.automation.replacements.taints;
  const bool is_carried = group.carried.has(Condition::NodeTaintDetected) ||
                          group.carried.has(Condition::NodeTaintReplacing);
  if (is_carried && !rules.empty() && !world.snapshot->given.nodes && !group.was_touched) return;
  std::optional<Time> detected;
  std::optional<Time> replaced_from;
  for (const auto& [key, since] : group.taints) {
    const TaintOption* rule = find_by(rules, key, &TaintOption::key);
    if (rule == nullptr) rule = find_by(rules, "*", &TaintOption::key);
    if (rule == nullptr) continue;
    const Time from = std::min(since, world.now);
    detected = detected ? std::min(*detected, from) : from;
    // The operator's manual ignores a taint by giving it the largest duration.
    constexpr std::int64_t kForever = std::int64_t{100} * 365 * 86400;
    if (rule->seconds > kForever) continue;
    const Time over = from + rule->seconds + 1;
    replaced_from = std::min(replaced_from.value_or(over), over);
  }
  if (!detected) {
    group.conditions.clear(Condition::NodeTaintDetected);
    group.conditions.clear(Condition::NodeTaintReplacing);
    return;
  }
  group.conditions.set(Condition::NodeTaintDetected, *detected);
  // From now on, whatever the age of the taint: the wait for a replacement begins here. It stays
  // until no taint is left.
  if (!replaced_from) return;
  if (world.now >= *replaced_from) {
    group.conditions.set(Condition::NodeTaintReplacing, world.now);
  } else if (world.spec.automation.replacements.enabled) {
    world.look_again("node-taint", replaced_from);
  }
}

void update_conditions(World& world, Member& group) {
  Conditions& conditions = group.conditions;
  if (is_maintained(world.db, group)) return;
  const bool is_leaving = group.is_leaving();
  if (!group.pod) {
    conditions.clear(Condition::IncorrectCommandLine);
    if (is_leaving) {
      conditions.keep_only(Condition::ResourcesTerminating);
      conditions.set(Condition::ResourcesTerminating, world.now);
    } else {
      conditions.set(Condition::MissingPod, world.now);
    }
    return;
  }
  conditions.clear(Condition::MissingPod);
  update_addresses(world, group);
  const auto terminating = group.pod->terminating_since;
  if (is_leaving) {
    conditions.keep_only(Condition::ResourcesTerminating);
    if (terminating) conditions.set(Condition::ResourcesTerminating, world.now);
    if (!terminating) process_conditions(world, group);
    if (group.is_leaving()) conditions.keep_only(Condition::ResourcesTerminating);
    return;
  }
  if (terminating) {
    if (world.now - *terminating > world.spec.automation.failed_pod_seconds) {
      conditions.set(Condition::PodFailing, world.now);
      return;
    }
    conditions.clear(Condition::IncorrectCommandLine);
    if (group.pod->is_held) {
      world.look_again("terminating-pod",
                       *terminating + world.spec.automation.failed_pod_seconds + 1);
    }
  }
  process_conditions(world, group);
  if (pod_conditions(world, group)) taint_conditions(world, group);
}

/// It differs from the wish in a way that only its replacement ends, and in nothing else.
bool waits_for_replacement(const World& world, const Member& group) {
  Conditions others = group.conditions;
  others.clear(Condition::IncorrectPodSpec);
  if (others.any()) return false;
  const bool has_volume = group.volume && !group.volume->metadata_differs;
  return (has_volume || !is_stateful(group.process_class)) &&
         !replacement_reason(world, group).empty();
}

/// Under no rule that time alone could change: healthy and staying, or excluded and leaving.
bool can_settle(const World& world, const Member& group) {
  if (!world.db.maintenance_zone.empty() || world.is_upgrading || world.options.runs_every_step ||
      group.pod_created || group.pod_deleted || (group.pod && group.pod->terminating_since))
    return false;
  if (group.is_leaving()) return true;
  if (!group.pod || group.is_marked() || !group.taints.empty()) return false;
  return !group.conditions.any() || waits_for_replacement(world, group);
}

/// The zone that the latest of its processes reports.
void observe_zone(Member& group) {
  if (group.has_bound_domain || group.processes.empty()) return;
  const Process* latest = nullptr;
  for (const Process& process : group.processes) {
    if (process.zone.empty()) continue;
    if (latest == nullptr || process.started > latest->started) latest = &process;
  }
  // A zone that nobody has seen is told apart from others, but it is no observation.
  const bool is_made_up = latest != nullptr && latest->zone.front() == '<' && !group.was_touched;
  if (latest != nullptr && !is_made_up) group.fault_domain = latest->zone;
}

std::string list_text(const std::vector<int>& list) { return joined(list, ","); }

std::string image_text(const std::vector<ImageType>& list) {
  return joined(list, ",", [](ImageType type) { return to_string(type); });
}

std::string required_text(const RequiredAddresses& required) {
  std::string text = required.tls ? "tls" : "";
  if (required.non_tls) text += text.empty() ? "nonTLS" : ",nonTLS";
  return text;
}

template <class T>
void set_field(World& world, std::string_view field, T ClusterStatus::* member, T wanted,
               std::string (*text)(const T&)) {
  const T& value = world.status.*member;
  if (value == wanted) return;
  if (!world.is_seed()) {
    TraceStep& step = world.emit(Reconciler::UpdateStatus, Action::SetStatus, {},
                                 fmt::format("{} {}->{}", field, text(value), text(wanted)));
    step.because = "the operator updates the status to match the pods and the spec";
    record_change(step.changes, {fmt::format("status.{}", field), text(value), text(wanted),
                                 plan::ChangeKind::Status, "", std::string(field)});
  }
  world.set_status(member, std::move(wanted));
}

RequiredAddresses required_addresses(const World& world) {
  RequiredAddresses required{world.spec.enable_tls, !world.spec.enable_tls};
  for (const CoordinatorState& coordinator : world.db.coordinators) {
    if (!world.status.is_configured) break;
    (coordinator.address.is_tls ? required.tls : required.non_tls) = true;
  }
  return required;
}

/// What such a pod runs does not count as in use.
bool is_passed_over(const World& world, const Member& group) {
  const auto& since = group.pod->terminating_since;
  if (!since) return is_maintained(world.db, group);
  return group.is_leaving() || world.now - *since > world.spec.automation.failed_pod_seconds;
}

void update_fields(World& world) {
  std::vector<int> storage = {world.spec.density(ProcessClass::Storage)};
  std::vector<int> logs = {world.spec.density(ProcessClass::Log)};
  std::vector<ImageType> images = {world.spec.image_type};
  for (const Member& group : world.groups) {
    if (!group.pod || is_passed_over(world, group)) continue;
    const Pod& pod = *group.pod;  // most are like the one before
    if (group.process_class == ProcessClass::Storage) {
      if (storage.back() != pod.servers) append_once(storage, pod.servers);
    } else if (is_log_class(group.process_class) && logs.back() != pod.servers) {
      append_once(logs, pod.servers);
    }
    if (images.back() != pod.image_type) append_once(images, pod.image_type);
  }
  std::sort(storage.begin(), storage.end());
  std::sort(logs.begin(), logs.end());
  std::sort(images.begin(), images.end());
  set_field(world, "requiredAddresses", &ClusterStatus::required, required_addresses(world),
            &required_text);
  set_field(world, "storageServersPerDisk", &ClusterStatus::storage_densities, std::move(storage),
            &list_text);
  set_field(world, "logServersPerDisk", &ClusterStatus::log_densities, std::move(logs), &list_text);
  set_field(world, "imageTypes", &ClusterStatus::image_types, std::move(images), &image_text);
}

/// A new object with a seed connection string joins a database that is configured already.
void join_database(World& world) {
  const std::string& seed = world.spec.seed_connection_string;
  if (seed.empty() || world.status.is_configured || world.db.layers_missing_configuration) return;
  if (world.status.connection_string.empty()) {
    world.set_status(&ClusterStatus::connection_string, seed);
    world.emit(Reconciler::UpdateStatus, Action::SetStatus, {}, "connectionString ->" + seed)
        .because = "the cluster joins the existing database that seedConnectionString names";
  }
  world.set_status(&ClusterStatus::is_configured, true);
  if (!world.db.configuration) world.db.configuration = world.wanted_configuration;
}

}  // namespace

void mark(World& world, Member& group) { world.mark(group); }

void update_status(World& world) {
  // Where only removals are under way, nothing happens to the groups that stay.
  const bool is_narrow = world.pass.is_quiet;
  const int epoch = world.epoch();
  join_database(world);
  follow_running_version(world);
  for (const std::size_t i : is_narrow ? world.departing() : world.awake()) {
    if (!world.is_settled(world.groups[i])) observe_zone(world.groups[i]);
  }
  if (!is_narrow) mark_named(world);
  if (!is_narrow || world.pods_changed) update_fields(world);
  world.mark_pods_counted();
  for (const std::size_t i :
       is_narrow&& epoch == world.epoch() ? world.departing() : world.awake()) {
    Member& group = world.groups[i];
    if (world.is_settled(group)) continue;
    update_conditions(world, group);
    if (can_settle(world, group)) world.settle_down(group);
  }
  // Conditions are judged by the commands of the status that was read, not of the one to write.
  follow_listen_addresses(world);
}

}  // namespace ballast::fdb
