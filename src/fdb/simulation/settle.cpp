// SPDX-License-Identifier: BSD-2-Clause
// What happens between two reconciles: pods start and stop.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/exclude.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

// What the world does between two passes, at its best.

namespace {

/// A pod that a finalizer holds is deleted for good by nobody here: it stays, and so does its
/// claim.
bool hangs(World& world, Member& group) {
  if (!group.pod || !group.pod->is_held) return false;
  world.edit_pod(group).pod_deleted = group.resources_deleted = false;
  if (!group.pod->terminating_since) group.pod->terminating_since = world.now;
  return true;
}

void remove_pod(World& world, Member& group) {
  world.coordinators_moved = world.coordinators_moved || holds_coordinator(world, group);
  world.edit_pod(group).pod.reset();
  group.has_stranded_data |= std::ranges::any_of(group.processes, [&](const Process& process) {
    return holds_data(process, group.process_class);
  });
  if (!group.processes.empty()) group.stopped = std::exchange(group.processes, {});
}

void delete_everything(World& world, Member& group) {
  group.has_service = false;
  group.service_ip.clear();
  if (hangs(world, group)) {
    if (group.volume) group.volume->is_terminating = true;
    return;
  }
  remove_pod(world, group);
  group.resources_deleted = false;
  group.pod_created = false;
  group.volume.reset();
  group.stopped.clear();
}

void delete_pod(World& world, Member& group) {
  if (hangs(world, group)) return;
  remove_pod(world, group);
  group.pod_deleted = false;
  // Its servers are not missed yet: the operator asks for those of pods that exist.
  group.conditions.set(Condition::MissingPod, world.now);
}

void drain(Member& group) {
  group.exclude_running = false;
  if (std::ranges::all_of(group.processes, &Process::is_excluded)) group.has_stranded_data = false;
  for (Process& process : group.processes) {
    if (process.is_excluded) process.has_role = false;
  }
}

/// What was terminating already. True where anything has gone.
bool vanish(World& world, Member& group) {
  bool happened = false;
  if (is_vanishing(world, group) && group.pod) {
    if (group.is_leaving()) {
      remove_pod(world, group);
    } else {
      delete_pod(world, group);
    }
    happened = true;
  }
  // A claim stays as long as a pod uses it.
  if (group.volume && group.volume->is_terminating && !group.pod) {
    world.edit_pod(group).volume.reset();
    happened = true;
  }
  return happened;
}

bool changes_replicas(const World& world) {
  const Cluster& old = *world.snapshot;
  return world.replication_pending &&
         total_replicas(live_configuration(world.db, world.spec)) !=
             total_replicas(live_configuration(old.database, old.spec));
}

bool changes_places(const World& world) {
  const Cluster& old = *world.snapshot;
  return world.replication_pending && enters_data_halls(live_configuration(old.database, old.spec),
                                                        live_configuration(world.db, world.spec));
}

/// Copies that a new configuration asks for are made.
void replicate(World& world) {
  if (world.replication_pending && world.db.replicas_remaining) {
    for (int& left : *world.db.replicas_remaining) left = world.spec.redundancy().minimum_domains;
  }
  if (changes_replicas(world)) world.db.zone_failures.reset();
  world.replication_pending = false;
}

/// Teams of storage servers have all their copies again.
void heal_data(World& world) {
  Database& db = world.db;
  if (!db.data_is_healthy) db.zone_failures.reset();
  db.data_is_healthy = true;
  db.is_healing = db.has_unhealthy_servers = false;
  if (!db.replicas_remaining) return;
  const int copies = required_zones(db, world.spec);
  for (int& left : *db.replicas_remaining) left = std::max(left, copies);
}

void heal_logs(Database& db) {
  db.zone_failures.reset();
  if (!db.logs) return;
  for (LogSet& set : *db.logs) {
    set.tolerance = std::max(0, set.factor - 1);
    set.remote_tolerance = std::max(0, set.remote_factor - 1);
    set.satellite_tolerance = std::max(0, set.satellite_factor - 1);
  }
}

/// Groups that the snapshot missed are back or have been replaced: the copies are made. Those of
/// storage servers wait for storage groups alone, where any of these was missed.
void heal(World& world) {
  if (!world.heals) return;
  const bool any_lacks = lacks_data(world);
  if (!any_lacks || (world.heals_storage && !lacks_data(world, ProcessClass::Storage)))
    heal_data(world);
  if (any_lacks) return;
  world.heals = false;
  heal_logs(world.db);
}

/// Ends what the operator has waited for, and returns whether there was anything.
bool end_database_waits(World& world) {
  const bool recovers = contains(world.pass.waits, kRecoveryGate, &TraceStep::gate);
  if (recovers) {
    world.db.recovery_state = "fully_recovered";
    world.db.can_clean_bounce = true;
    world.db.active_generations = 1;
    heal_logs(world.db);
  }
  // Healing takes long, so it ends only when the operator has nothing else to do.
  if (world.pass.made_progress || std::ranges::none_of(world.pass.waits, is_healing_wait))
    return recovers;
  heal_data(world);
  for (Member& group : world.groups) group.has_stranded_data = false;
  spread_data(world);
  return true;
}

/// Blocks the running exclusions if their data has nowhere to go. The database accepts such an
/// exclusion, because it only adds up the free space of all servers.
bool are_exclusions_stuck(World& world, const Forecast& forecast) {
  std::string overflow = forecast.is_closed ? kClosedText : "";
  if (forecast.settled && forecast.settled->share() >= kClosedShare)
    overflow = forecast.settled->text();
  const bool overflows = !overflow.empty();
  if (forecast.movement != Movement::Exclusion || world.options.allow_unsafe ||
      (!overflows && forecast.shortage.empty()))
    return false;
  auto ids = filtered(world.groups, &Member::exclude_running, &Member::id);
  if (ids.empty()) return false;
  world.block(Reconciler::RemoveProcessGroups, overflows ? "no-space" : "zone-shortage",
              std::move(ids),
              "the exclusion cannot finish, because " + (overflows ? overflow : forecast.shortage));
  return true;
}

void finish_upgrade(World& world) {
  if (!world.is_upgrading) return;
  world.is_upgrading = false;
  // Pods that were made meanwhile have the image of the old version.
  const std::string old = to_string(world.status.running_version);
  for (Member& group : world.groups) {
    if (!group.pod || group.pod->is_assumed || group.pod->version != old) continue;
    world.edit_pod(group).pod->spec_differs = true;
  }
  world.set_status(&ClusterStatus::running_version, world.spec.version);
  // Those of other objects were killed along with them, where the operators share a lock.
  if (!world.has_peers && (world.spec.uses_locks || !world.db.is_given)) {
    for (ForeignProcess& other : world.db.foreign)
      other.process.version = to_string(world.spec.version);
  }
}

}  // namespace

bool lacks_data(const World& world, std::optional<ProcessClass> of_class) {
  return std::ranges::any_of(world.groups, [&](const Member& group) {
    if (of_class && group.process_class != *of_class) return false;
    if (group.exclude_running) return true;
    if (!is_stateful(group.process_class) || group.is_excluded() || !group.processes.empty())
      return false;
    return !has_exclusion(world.db, group);
  });
}

bool is_vanishing(const World& world, const Member& group) {
  if (!group.pod) return group.volume && group.volume->is_terminating;
  if (!group.pod->terminating_since || group.pod->is_held) return false;
  return group.is_leaving() || world.now - *group.pod->terminating_since <
                                   world.spec.automation.ignore_terminating_seconds;
}

namespace {

struct Events {
  bool happened = false;
  bool drained = false;
  bool killed = false;
  bool refilled = false;  ///< a group is back with data whose size no input has shown
};

void settle_group(World& world, NewZones& zones, Member& group, bool may_drain, Events& events) {
  if (group.resources_deleted) {
    delete_everything(world, group);
    events.happened = true;
  } else if (group.pod_deleted) {
    delete_pod(world, group);
    events.happened = true;
  } else if (vanish(world, group)) {
    events.happened = true;
  }
  // A pod that is deleted before it has started never starts.
  if (!group.pod) group.pod_created = false;
  if (group.pod_created) {
    events.refilled |= group.has_stranded_data && group.stopped.empty();
    start_pod(world, zones, group);
    events.happened = true;
  }
  if (group.is_killed) {
    restart(world, group);
    events.killed = true;
  }
  if (group.exclude_running && may_drain) {
    drain(group);
    events.drained = true;
  }
}

}  // namespace

void settle_restarts(World& world) {
  bool any_killed = false;
  for (Member& group : world.groups) {
    if (!group.is_killed) continue;
    restart(world, group);
    any_killed = true;
  }
  if (any_killed) finish_upgrade(world);
  if (world.recovery_pending) world.recovered();
  world.recovery_pending = false;
  replicate(world);
}

bool settle(World& world) {
  world.scheduling.run(world);
  AssessedState& state = record_state(world);
  state.lasts = true;
  const bool recovers = state.assessment->displaced > 0 || world.recovery_pending ||
                        world.db.recovered_at == world.now;
  const bool may_drain = !are_exclusions_stuck(world, state.assessment->forecast);
  Events events;
  NewZones zones(world);
  for (const std::size_t i : world.pass.is_quiet ? world.departing() : world.awake())
    settle_group(world, zones, world.groups[i], may_drain, events);
  if (std::exchange(world.spread_pending, false) ||
      (may_drain &&
       (events.drained || events.refilled || changes_replicas(world) || changes_places(world))))
    spread_data(world);
  if (recovers && !world.pass.is_quiet) recruit_roles(world);
  if (events.killed) finish_upgrade(world);
  if (world.coordinators_moved || events.killed) follow_coordinators(world);
  world.coordinators_moved = false;
  if (world.recovery_pending) world.recovered();
  replicate(world);
  heal(world);
  events.happened |= end_database_waits(world);
  const bool happened =
      events.happened || events.drained || events.killed || world.recovery_pending;
  world.recovery_pending = false;
  record_state(world);
  return happened;
}

namespace {

/// A server that starts on its old volume finds its data again.
void restore_store(const Process& old, Process& process) {
  for (const auto figure :
       {&Process::stored_bytes, &Process::used_bytes, &Process::store_free_bytes,
        &Process::store_total_bytes, &Process::disk_free_bytes, &Process::disk_total_bytes})
    process.*figure = old.*figure;
  process.reusable_bytes = old.reusable_bytes;
  process.engine = old.engine;
  process.has_storage_role = old.has_storage_role;
}

void set_addresses(const World& world, const Member& group, Process& process) {
  std::string host = group.addresses.empty() ? "<ip of " + group.id + ">" : group.addresses.back();
  if (!process.addresses.empty()) host = process.addresses.front().host;  // a restart moves nothing
  process.addresses = addresses_of(world.status.required, host, process.number);
}

/// The address that a pod gets when it starts: a new one each time, but for those of services.
std::string next_address(Member& group) {
  const Pod& pod = *group.pod;
  if (pod.public_ip_source == IpSource::Service && !group.service_ip.empty())
    return group.service_ip;
  // A rollback starts from a simulated state, whose groups already have placeholder addresses.
  for (;;) {
    const int count = ++group.pods_started;
    std::string address = count == 1
                              ? "<ip of " + pod.name + ">"
                              : "<ip of " + pod.name + " made " + std::to_string(count) + " times>";
    if (std::ranges::find(group.addresses, address) == group.addresses.end()) return address;
  }
}

/// The name comes from the environment of the pod, which a restart does not change.
bool knows_own_name(const World& world, const Member& group) {
  const Pod& pod = *group.pod;
  if (!pod.fields) return !pod.spec_differs || world.snapshot->spec.routing.dns_localities;
  return std::ranges::any_of(*pod.fields, [](const auto& field) {
    return field.first.ends_with(".env[FDB_DNS_NAME].value");
  });
}

PodEnvironment pod_environment(const World& world, const Member& group) {
  const bool is_current = group.was_touched || !group.pod->spec_differs;
  return {*world.snapshot, is_current ? world.spec : world.snapshot->spec, group,
          &world.injected_variables};
}

/// Turns derived localities into names. If a value is not known, but its source and its node are
/// those of the snapshot, it is the one that the process reported there.
class LocalityNames {
 public:
  LocalityNames(const World& world, const Member& group)
      : world_(world), group_(group), old_(world.snapshot->find(group.id)) {
    if (old_ == nullptr || !old_->pod) return;
    const Cluster& snapshot = *world.snapshot;
    before_ =
        localities_of(snapshot.spec, {snapshot, snapshot.spec, *old_, &world.injected_variables});
    has_moved_ = !group.pod->node.empty() && group.pod->node != old_->pod->node;
  }

  /// Empty for a new group whose zone nothing shows.
  [[nodiscard]] std::string zone(const StartValue& value) const {
    if (world_.spec.uses_distribution()) return group_.fault_domain;
    if (value.is_known() && !value.is_node_name()) return value.text;
    const bool is_same = was_zone(value);
    if (is_same && !has_moved_ && !old_->fault_domain.empty()) return old_->fault_domain;
    if (!value.is_known() && !value.text.empty()) return value.text;
    if (auto likely = world_.scheduling.likely_zone(world_, group_.pod->node); !likely.empty())
      return likely;
    if (value.is_known()) return value.text;
    return before_ && !is_same ? own_zone(group_.id) : group_.fault_domain;
  }

  [[nodiscard]] bool was_zone(const StartValue& value) const {
    return before_ && before_->zone.source == value.source;
  }

  void assign(const Localities& now, Process& process) const {
    process.zone = zone(now.zone);
    if (process.zone.empty()) process.zone = zone_or_own(group_);
    process.machine = now.machine.text;
    process.data_hall =
        other(now, &Localities::data_hall, &Process::data_hall, "<hall of " + group_.id + ">");
    process.data_center =
        other(now, &Localities::data_center, &Process::data_center, "<unknown data center>");
  }

 private:
  [[nodiscard]] std::string other(const Localities& now, StartValue Localities::* locality,
                                  std::string Process::* reported,
                                  const std::string& placeholder) const {
    const StartValue& value = now.*locality;
    if (value.is_known() && !value.text.empty()) return value.text;
    const bool is_same = before_ && ((*before_).*locality).source == value.source;
    if (is_same && (!has_moved_ || value.is_known()) && !old_->processes.empty()) {
      if (const std::string& text = old_->processes.front().*reported; !text.empty()) return text;
    }
    return value.is_known() || !value.text.empty() ? value.text : placeholder;
  }

  const World& world_;
  const Member& group_;
  const ProcessGroup* old_;
  std::optional<Localities> before_;
  bool has_moved_ = false;
};

Localities wanted_localities(const World& world, const Member& group) {
  return localities_of(world.spec, pod_environment(world, group));
}

}  // namespace

std::string NewZones::zone_for(const Member& group) {
  const StartValue derived = wanted_localities(world_, group).zone;
  if (std::string zone = LocalityNames(world_, group).zone(derived); !zone.empty()) return zone;
  if (world_.options.existing_zones) {
    auto& counts = counts_of(group.process_class);
    const auto least = std::ranges::min_element(counts, {}, [](const auto& c) { return c.second; });
    if (least != counts.end()) {
      least->second += group.is_marked() ? 0 : 1;
      return least->first;
    }
  }
  return own_zone(group.id);
}

/// Groups of the class that stay, in each zone that has any of the class; counted once.
std::map<std::string, int>& NewZones::counts_of(ProcessClass c) {
  auto& counts = counts_[index(c)];
  if (counts) return *counts;
  counts.emplace();
  for (const Member& group : world_.groups) {
    if (group.process_class != c || group.fault_domain.empty()) continue;
    (*counts)[group.fault_domain] += group.is_marked() ? 0 : 1;
  }
  return *counts;
}

void start_pod(World& world, NewZones& zones, Member& group) {
  Pod& pod = *group.pod;
  group.pod_created = false;
  group.was_touched = true;
  world.coordinators_moved =
      world.coordinators_moved || holds_coordinator(world, group) ||
      !std::ranges::all_of(world.db.coordinators, &CoordinatorState::is_reachable);
  world.edit_pod(group).carried.clear_all();
  pod.phase = Phase::Running;
  pod.is_ready = true;
  pod.created = world.now;
  if (pod.public_ips.empty()) pod.public_ips = {next_address(group)};
  const std::string ip = pod.public_ips.front();
  if (pod.public_ip_source == IpSource::Service) group.service_ip = ip;
  if (!group.is_marked()) group.addresses.clear();
  append_once(group.addresses, ip);
  group.fault_domain = zones.zone_for(group);
  const Conditions before = group.conditions;
  for (const Condition c :
       {Condition::MissingPod, Condition::MissingPvc, Condition::MissingProcesses,
        Condition::PodPending, Condition::PodFailing, Condition::SidecarUnreachable,
        Condition::NodeTaintDetected, Condition::NodeTaintReplacing}) {
    group.conditions.clear(c);
  }
  group.taints = lookup(world.snapshot->node_taints, pod.node);
  load_configuration(world, group);
  if (!world.status.connection_string.empty() ||
      (world.snapshot->given.status && world.status.is_configured))
    start_processes(world, group);
  if (group.processes.empty()) group.conditions.set(Condition::MissingProcesses, world.now);
  // Under maintenance the operator does not notice that servers which it missed have come.
  if (is_maintained(world.db, group) && before.has(Condition::MissingProcesses))
    group.conditions.set(Condition::MissingProcesses, before.since(Condition::MissingProcesses));
}

void restart(World& world, Member& group) {
  // Only a restart during an upgrade changes the version of the processes.
  (world.is_upgrading ? world.edit_pod(group) : world.edit(group)).is_killed = false;
  if (!group.pod) return;
  group.reported_zone.reset();
  const int command = world.command_id(group);
  const Localities localities = wanted_localities(world, group);
  const LocalityNames names(world, group);
  for (Process& process : group.processes) {
    process.command = command;
    process.started = world.now;
    if (world.is_upgrading) process.version = to_string(world.spec.version);
    process.command_line.clear();
    if (group.rejection.empty()) names.assign(localities, process);
    if (world.spec.routing.dns_localities && knows_own_name(world, group))
      process.dns_name = world.snapshot->dns_name(group.pod->name, world.spec.routing);
    set_addresses(world, group, process);
  }
}

bool load_configuration(const World& world, Member& group) {
  group.rejection = pod_environment(world, group).rejection(world.spec);
  group.reported_zone.reset();
  group.has_reloaded = group.has_reloaded || group.rejection.empty();
  return group.rejection.empty();
}

bool has_never_started(const Member& group) {
  return !group.rejection.empty() && group.pod && group.processes.empty() &&
         (group.was_touched || (group.pod->fields && !group.pod->reported_variables));
}

void block_on_rejections(World& world) {
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const Member& group : world.groups) {
    if (group.rejection.empty() || !group.pod || group.is_marked()) continue;
    const bool is_outdated = group.pod->spec_differs;
    const char* effect = nullptr;
    if (has_never_started(group)) {
      effect = is_outdated ? "the operator does not recreate a pod that has never started, so "
                             "delete it by hand"
                           : "the pod starts no process";
    } else if (!is_outdated || world.defers_pod_changes()) {
      effect = is_outdated ? "the pod rejects its configuration, and is recreated only after the "
                             "upgrade or the change of TLS. Change the pod template first"
                           : "the pod rejects its configuration, and starts no process after a "
                             "restart";
    }
    if (effect != nullptr)
      by_reason[is_outdated ? effect : fmt::format("{}: {}", effect, group.rejection)].push_back(
          group.id);
  }
  if (by_reason.empty()) return;
  // The waits are for processes that never come.
  world.pass.waits.clear();
  const std::vector<TraceStep> others = std::exchange(world.pass.blocks, {});
  for (auto& [reason, ids] : by_reason)
    world.block(Reconciler::UpdatePodConfig, "variable-missing", std::move(ids), reason);
  append_all(world.pass.blocks, others);
}

std::string deletion_variable(const ClusterSpec& spec) {
  return predates(spec, since::kZoneVariable) ? "FDB_ZONE_ID" : zone_variable(spec);
}

std::string deletion_zone(const World& world, const Member& group) {
  if (world.spec.uses_distribution()) return zone_or_own(group);
  const std::string variable = deletion_variable(world.spec);
  if (const auto& reported = group.pod->reported_variables; reported && !group.has_reloaded)
    return lookup(*reported, variable);
  const ClusterSpec& active = group.has_reloaded ? world.spec : world.snapshot->spec;
  const StartValue value = pod_environment(world, group).report(variable, active);
  const LocalityNames names(world, group);
  const bool is_own_zone = group.was_touched
                               ? value.source == wanted_localities(world, group).zone.source
                               : names.was_zone(value);
  // The monitor reads the node's labels again with each configuration, but a process keeps its
  // zone.
  const bool is_reread = group.has_reloaded && value.is_known() && value.is_node_label();
  if (is_own_zone && !is_reread) return zone_or_own(group);
  if (value.is_known()) return value.text;
  const std::string zone = names.zone(value);
  return zone.empty() ? own_zone(group.id) : zone;
}

void start_processes(World& world, Member& group) {
  const Pod& pod = *group.pod;
  const auto total = expected_disk_bytes(world, group);
  const bool has_sizes =
      group.process_class == ProcessClass::Storage &&
      (world.sizes[index(group.process_class)].has_stored || world.replica.stored);
  world.edit_pod(group).processes.clear();
  if (!load_configuration(world, group)) return;
  const Localities localities = wanted_localities(world, group);
  const LocalityNames names(world, group);
  for (int i = 1; i <= pod.servers; ++i) {
    Process process;
    process.number = i;
    process.process_class = group.process_class;
    names.assign(localities, process);
    if (world.spec.routing.dns_localities)
      process.dns_name = world.snapshot->dns_name(pod.name, world.spec.routing);
    process.version =
        to_string(world.is_upgrading ? world.status.running_version : world.spec.version);
    process.started = world.now;
    process.command = world.command_id(group);
    if (has_sizes) {
      process.stored_bytes = 0;
      process.used_bytes = 0;
      process.has_storage_role = true;
    }
    process.disk_total_bytes = process.disk_free_bytes = total;
    if (const Process* old = find_by(group.stopped, i, &Process::number))
      restore_store(*old, process);
    set_addresses(world, group, process);
    process.is_excluded = is_under_exclusion(world, group, process);
    process.has_role = process.has_storage_role && (!process.is_excluded || group.exclude_running);
    group.processes.push_back(std::move(process));
  }
  group.stopped.clear();
  group.has_stranded_data = false;
  group.conditions.clear(Condition::MissingProcesses);
}

}  // namespace ballast::fdb
