// SPDX-License-Identifier: BSD-2-Clause
// The simulated cluster, its journal and the operator's preconditions.
#include "fdb/simulation/world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <iterator>
#include <map>
#include <utility>

#include "core/contains.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/database/space.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/flags.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/spread.hpp"

namespace ballast::fdb {
namespace {

void bind_domain(Member& group) {
  const bool has_key = group.pod && domain_of_key(group.process_class, group.pod->distribution_key);
  if (has_key) group.fault_domain = group.pod->distribution_key;
  group.has_bound_domain = bound_domain(group).has_value();
}

/// The densities of the storage pods or the log pods, together with those of `found`.
std::vector<int> densities(const World& world, bool logs, std::set<int> found = {}) {
  for (const Member& group : world.groups) {
    const bool fits =
        logs ? is_log_class(group.process_class) : group.process_class == ProcessClass::Storage;
    if (fits && group.pod) found.insert(group.pod->servers);
  }
  return {found.begin(), found.end()};
}

/// What the snapshot's status does not say is what a status update on the snapshot's own spec would
/// have written.
void complete_status(World& world) {
  const ClusterSpec& old = world.snapshot->spec;
  ClusterStatus& status = world.status;
  if (status.storage_densities.empty())
    status.storage_densities = densities(world, false, {old.density(ProcessClass::Storage)});
  if (status.log_densities.empty())
    status.log_densities = densities(world, true, {old.density(ProcessClass::Log)});
  if (status.image_types.empty()) {
    std::set<ImageType> types = {old.image_type};
    for (const Member& group : world.groups) {
      if (group.pod) types.insert(group.pod->image_type);
    }
    status.image_types.assign(types.begin(), types.end());
  }
  if (!status.running_version.is_known()) status.running_version = old.version;
}

/// Pods that start, exclusions whose data still moves, pods that restart under maintenance, and who
/// coordinates.
void find_work_under_way(World& world) {
  for (Member& group : world.groups) {
    group.pod_created = is_starting(*world.snapshot, world.spec, group);
    const bool moves = std::ranges::any_of(
        group.processes, [](const Process& p) { return p.is_excluded && p.has_role; });
    group.exclude_running = !group.is_leaving() && moves;
    const bool is_away = !group.pod || group.pod->terminating_since || group.processes.empty();
    // Since when the operator keeps in the database; whatever starts from now on is back.
    if (is_maintained(world.db, group) && is_away)
      world.maintenance_groups[group.id] = world.now - 1;
  }
  world.heals = world.db.is_given && lacks_data(world);
  world.heals_storage = world.heals && lacks_data(world, ProcessClass::Storage);
  follow_coordinators(world);
}

void count_requests(Footprint& sum, const std::vector<Container>& containers, int sign) {
  const std::int64_t cpu_milli = sum_of(containers, &Container::cpu_milli);
  const std::int64_t memory_bytes = sum_of(containers, &Container::memory_bytes);
  sum.cpu_milli += sign * cpu_milli;
  sum.cpu_unknown_pods += cpu_milli == 0 ? sign : 0;
  sum.memory_bytes += sign * memory_bytes;
  sum.memory_unknown_pods += memory_bytes == 0 ? sign : 0;
}

/// Adds the volume and the pod of the group to the sum, or takes them off again.
void count(Footprint& sum, const Member& group, const Cluster& snapshot, int sign) {
  if (group.volume)
    sum.volume_bytes += sign * std::max(group.volume->request_bytes, std::int64_t{0});
  if (!group.pod || group.pod_deleted) return;
  sum.pods += sign;
  sum.pods_of_class[index(group.process_class)] += sign;
  const auto& own = group.pod->containers;
  count_requests(sum, own.empty() ? snapshot.spec.of(group.process_class).pod.containers : own,
                 sign);
}

/// The keys that are there. What a template says is compared through the specs, the rest as it is.
void adopt_config_map(World& world, const std::map<std::string, std::string>& found) {
  std::erase_if(world.config_map, [&](const auto& e) { return !found.contains(e.first); });
  for (const auto& [key, value] : found) {
    const bool is_verbatim = key == "cluster-file" || key == "running-version";
    std::string& entry = world.config_map[key];
    if (is_verbatim) entry = value;
  }
}

}  // namespace

bool is_starting(const Cluster& snapshot, const ClusterSpec& desired, const ProcessGroup& group) {
  return has_starting_pod(snapshot, desired, group);
}

World make_world(const Cluster& snapshot, const ClusterSpec& desired, const PlanOptions& options) {
  World world;
  world.snapshot = &snapshot;
  world.spec = desired;
  world.options = options;
  world.options.flags = effective_flags(snapshot, options.flags);
  world.status = snapshot.status;
  world.db = snapshot.database;
  // The database stores the deny list, so an entry outlives the spec that had it.
  for (const ClusterSpec* spec : {&snapshot.spec, &desired}) {
    if (!spec->uses_locks) continue;
    for (const std::string& id : spec->lock_allow_list) world.db.lock_denied.erase(id);
    world.db.lock_denied.insert(spec->lock_deny_list.begin(), spec->lock_deny_list.end());
  }
  // A data distributor that is starting lists no teams, so the replication is not known yet.
  if (world.db.replicas_remaining == std::vector<int>() && has_just_recovered(snapshot))
    world.db.replicas_remaining.reset();
  world.now = snapshot.now;
  world.has_headless_service = snapshot.has_headless_service;
  world.wanted = wanted_pods(desired);
  world.wanted_configuration = normalised_configuration(desired);
  for (const ProcessGroup& group : snapshot.groups) {
    world.groups.emplace_back();
    static_cast<ProcessGroup&>(world.groups.back()) = group;
    bind_domain(world.groups.back());
  }
  world.has_estimated_sizes = estimate_sizes(world);
  world.sizes = class_sizes(world.groups);
  world.injected_variables = injected_variables(snapshot);
  compare_specs(world);
  complete_status(world);
  find_listen_addresses(world);
  // The config map as the snapshot left it: the templates that its pods use.
  ClusterStatus old_status = world.status;
  const auto used_storage = densities(world, false);
  const auto used_logs = densities(world, true);
  if (!used_storage.empty()) old_status.storage_densities = used_storage;
  if (!used_logs.empty()) old_status.log_densities = used_logs;
  const CommandInputs old{&snapshot.spec, &old_status, &snapshot.name, &snapshot.name_space};
  world.config_map = config_map_data(old);
  world.config_map_metadata = snapshot.spec.config_map_metadata;
  world.has_config_map = !snapshot.groups.empty();
  if (snapshot.given.config_maps) {
    world.has_config_map = snapshot.config_map.has_value();
    if (snapshot.config_map) adopt_config_map(world, *snapshot.config_map);
  }
  if (!world.has_config_map) world.config_map.clear();
  number_commands(world, old);
  find_work_under_way(world);
  find_stranded_data(world);
  world.replica = replica_size(world);
  world.latest_footprint = world.footprint();
  world.is_upgrading = world.status.running_version.is_known() &&
                       !is_protocol_compatible(world.status.running_version, desired.version);
  record_state(world);
  return world;
}

void World::begin_pass() {
  pass = PassState{};
  pass.number = ++passes;
  forget_awake();
}

void World::mark(Member& group) {
  edit(group).marked = now;
  forget_departing();
}

void World::add_groups(std::vector<Member> added) {
  const auto old_size = std::ssize(groups);
  std::ranges::sort(added, {}, &Member::id);
  std::ranges::move(added, std::back_inserter(groups));
  std::ranges::inplace_merge(groups, groups.begin() + old_size, {}, &Member::id);
  forget_departing();
}

void World::drop_groups(const std::vector<std::string>& ids) {
  assert(std::ranges::is_sorted(ids));
  std::erase_if(groups,
                [&](const Member& group) { return std::ranges::binary_search(ids, group.id); });
  forget_departing();
}

Member* World::find(std::string_view id) {
  const auto found = std::ranges::lower_bound(groups, id, {}, &Member::id);
  return found != groups.end() && found->id == id ? &*found : nullptr;
}

const Member* World::find(std::string_view id) const { return const_cast<World*>(this)->find(id); }

std::int64_t World::recovery_age() const {
  constexpr std::int64_t kLongAgo = std::numeric_limits<std::int32_t>::max();
  const bool is_trusted =
      options.flags.recovery_state &&
      (!status.running_version.is_known() || reports_recovery_age(status.running_version));
  if (is_trusted) return db.recovered_at ? now - *db.recovered_at : kLongAgo;
  std::int64_t age = kLongAgo;
  for (const Member& group : groups) {
    for (const Process& process : group.processes) {
      if (process.started && !process.is_excluded) age = std::min(age, now - *process.started);
    }
  }
  return age;
}

int World::command_id(ProcessClass c, ImageType image, int density) {
  const auto [entry, is_new] = command_cache_.try_emplace({c, image, density}, 0);
  if (is_new) entry->second = commands.id(command_signature(inputs(), c, image, density));
  return entry->second;
}

int World::config_id(ProcessClass c, ImageType image, int density) {
  const auto [entry, is_new] = config_cache_.try_emplace({c, image, density}, 0);
  if (is_new) entry->second = configs.id(pod_config_signature(inputs(), c, image, density));
  return entry->second;
}

int World::command_id(const Member& group) {
  assert(group.pod);
  return command_id(group.process_class, group.pod->image_type, group.pod->servers);
}

int World::config_id(const Member& group) {
  assert(group.pod);
  return config_id(group.process_class, group.pod->image_type, group.pod->servers);
}

const std::vector<std::size_t>& World::departing() {
  if (departing_) return *departing_;
  departing_.emplace();
  counts_ = {};
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::size_t c = index(groups[i].process_class);
    ++counts_.all[c];
    counts_.unmarked[c] += groups[i].is_marked() ? 0 : 1;
    if (groups[i].is_marked() || groups[i].conditions.has(Condition::ResourcesTerminating))
      departing_->push_back(i);
  }
  return *departing_;
}

const World::Counts& World::counts() {
  departing();
  return counts_;
}

const std::vector<std::size_t>& World::awake() {
  if (knows_awake_) return awake_;
  knows_awake_ = true;
  awake_.clear();
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const Member& group = groups[i];
    if (!is_settled(group) || group.is_marked() ||
        group.conditions.has(Condition::ResourcesTerminating))
      awake_.push_back(i);
  }
  return awake_;
}

int World::expected_processes(const Member& group) const {
  return group.pod ? group.pod->servers : spec.density(group.process_class);
}

Footprint World::footprint() const {
  Footprint sum;
  for (const Member& group : groups) {
    if (!group.resources_deleted) count(sum, group, *snapshot, 1);
  }
  return sum;
}

void World::shrink_footprint() {
  for (const std::size_t i : departing()) {
    if (groups[i].resources_deleted) count(latest_footprint, groups[i], *snapshot, -1);
  }
}

// Recording of steps, waits and dead ends, and the gates of the database.

namespace {

void describe_targets(const World& world, TraceStep& step) {
  if (!std::is_sorted(step.targets.begin(), step.targets.end()))
    std::sort(step.targets.begin(), step.targets.end());
  // Both lists are sorted, and neighbours in one are often neighbours in the other.
  auto at = world.groups.begin();
  const auto end = world.groups.end();
  for (const std::string& id : step.targets) {
    if (at != end && at->id < id) ++at;
    if (at != end && at->id != id) at = std::ranges::lower_bound(at, end, id, {}, &Member::id);
    if (at != end && at->id == id) step.classes |= class_bit(at->process_class);
  }
}

TraceStep new_step(const World& world, Reconciler reconciler, Action action,
                   std::vector<std::string> targets, std::string detail) {
  TraceStep step;
  step.pass = world.pass.number;
  step.reconciler = reconciler;
  step.action = action;
  step.targets = std::move(targets);
  step.detail = std::move(detail);
  step.at = world.now;
  describe_targets(world, step);
  return step;
}

}  // namespace

TraceStep& World::emit(Reconciler reconciler, Action action, std::vector<std::string> targets,
                       std::string detail) {
  // An update of the status writes all its fields at once.
  if (reconciler != Reconciler::UpdateStatus) capture();
  TraceStep step = new_step(*this, reconciler, action, std::move(targets), std::move(detail));
  step.serial = ++serial;
  if (action != Action::Wait && action != Action::Blocked) pass.made_progress = true;
  if (captures.wanted.contains(serial)) captures.due.insert(serial);
  return record(std::move(step));
}

void World::wait(Reconciler reconciler, std::string gate, std::int64_t required,
                 std::vector<std::string> targets, std::optional<Time> until, std::string observed,
                 std::string stopped_by, bool tells_always) {
  TraceStep step = new_step(*this, reconciler, Action::Wait, std::move(targets),
                            gate + " " + std::to_string(required));
  step.gate = std::move(gate);
  step.required = required;
  step.until = until;
  step.observed = std::move(observed);
  step.stopped_by = std::move(stopped_by);
  pass.waits.push_back(step);
  if (step.targets.empty() && !tells_always) return;  // nothing is held up
  step.serial = ++serial;
  if (captures.wanted.contains(serial)) captures.after_pass.insert(serial);
  // A wait is reported once, at the last pass that gets no further.
  drop_waits([&](const TraceStep& earlier) {
    return earlier.reconciler == reconciler && earlier.gate == step.gate &&
           earlier.required == required && std::ranges::includes(step.targets, earlier.targets);
  });
  record(std::move(step));
}

void World::look_again(std::string gate, std::optional<Time> until) {
  TraceStep& moment = pass.waits.emplace_back();
  moment.gate = std::move(gate);
  moment.until = until;
}

void World::block(Reconciler reconciler, std::string gate, std::vector<std::string> targets,
                  std::string observed) {
  TraceStep step = new_step(*this, reconciler, Action::Blocked, std::move(targets), gate);
  step.gate = std::move(gate);
  step.observed = std::move(observed);
  pass.blocks.push_back(std::move(step));
}

void World::release(Reconciler reconciler, std::string_view gate, std::int64_t required) {
  release_waits([&](const TraceStep& step) {
    return step.reconciler == reconciler && step.gate == gate && step.required == required;
  });
}

void World::release_gate(Reconciler reconciler, std::string_view gate) {
  release_waits(
      [&](const TraceStep& step) { return step.reconciler == reconciler && step.gate == gate; });
}

void World::capture() {
  if (!states.empty() && std::exchange(assessed_serial, serial) != serial) record_state(*this);
  for (const int done : captures.due) {
    auto copy = std::make_shared<World>(*this);
    copy->captures = {};
    settle_restarts(*copy);
    record_state(*copy);
    captures.taken[done] = std::move(copy);
  }
  captures.due.clear();
}

void World::end_pass(std::int64_t delay) {
  pass.has_ended = true;
  pass.end_delay = delay;
}

void World::delay_pass(std::int64_t delay) { pass.delay = std::max(pass.delay, delay); }

std::string unavailable_text(const Database& db) {
  const std::string text = "the database is not available";
  if (!db.quorum_reachable) return text + ": a majority of the coordinators is unreachable";
  if (const std::string recovery = unfinished_recovery(db); !recovery.empty())
    return text + ": " + recovery;
  if (db.client_message == "no_cluster_controller")
    return text + ": it has no cluster controller (fdbcli reports no_cluster_controller)";
  return db.client_message.empty() ? text : text + ": fdbcli reports " + db.client_message;
}

bool passes(World& world, const DatabaseGate& gate) {
  if (gate.checks_state && !world.ignores_health()) {
    if (!world.db.is_available) {
      world.block(gate.reconciler, "unavailable", gate.targets, unavailable_text(world.db));
      return false;
    }
    if (world.db.active_generations.value_or(1) > 10) {
      world.block(gate.reconciler, "generations", gate.targets,
                  fmt::format("there are {} active generations, but the limit is 10",
                              *world.db.active_generations));
      return false;
    }
  }
  // The operator skips this wait if the database does not report the age of its last recovery.
  const Version& running = world.status.running_version;
  if (world.is_seed() || (running.is_known() && !reports_recovery_age(running))) return true;
  const std::int64_t age = world.recovery_age();
  if (age >= gate.age) return true;
  world.wait(gate.reconciler, "recovery-age", gate.age, gate.targets, world.now + (gate.age - age),
             {}, {}, gate.tells_always);
  return false;
}

bool is_tolerant(World& world, const DatabaseGate& gate) {
  const auto& lack = world.pass.tolerance_lack;
  if (!lack || world.is_seed()) return true;
  const bool is_lost = std::ranges::any_of(world.db.coordinators, &CoordinatorState::is_lost);
  // Coordinators that the plan's own steps took away come back, or others are chosen.
  if (is_lost || !lacks_fault_tolerance(world)) {
    world.wait(gate.reconciler, "fault-tolerance", 1, gate.targets, std::nullopt, *lack);
  } else if (world.ignores_health()) {
    return true;
  } else if (!wait_for_healing(world, gate.reconciler, gate.targets) &&
             !wait_for_recovery(world, gate.reconciler, gate.targets)) {
    world.block(gate.reconciler, "fault-tolerance", gate.targets, *lack);
  }
  return false;
}

bool takes_lock(World& world, Reconciler reconciler, const std::vector<std::string>& targets) {
  if (!world.spec.uses_locks || world.is_seed()) return true;
  const std::string& own = world.spec.group_prefix;
  if (world.db.lock_denied.contains(own)) {
    world.block(reconciler, "lock", targets,
                fmt::format("this cluster's ID \"{}\" is on the lock deny list", own));
    return false;
  }
  Database& db = world.db;
  const bool is_free = db.lock_owner.empty() || db.lock_owner == own || db.lock_until < world.now ||
                       db.lock_denied.contains(db.lock_owner);
  if (!is_free) {
    world.wait(reconciler, "lock", 1, targets, db.lock_until + 1,
               fmt::format("\"{}\" holds the lock", db.lock_owner));
    return false;
  }
  constexpr std::int64_t kMinute = 60;
  db.lock_owner = own;
  db.lock_until = world.now + world.spec.lock_minutes * kMinute;
  world.release(reconciler, "lock", 1);
  return true;
}

std::string low_zone_tolerance(const Cluster& cluster) {
  const Database& db = cluster.database;
  const std::string mode = db.configuration.value_or(cluster.spec.database).redundancy_mode;
  const int promised = redundancy_of(mode).fault_tolerance;
  if (!db.is_available || db.zone_failures.value_or(promised) >= promised) return "";
  return fmt::format("the status reports a fault tolerance of {} instead of {} zones",
                     db.zone_failures.value_or(promised), promised);
}

std::optional<std::string> lacks_fault_tolerance(const World& world) {
  const Database& db = world.db;
  if (!db.is_available) return "the database is not available";
  const int minimum = required_zones(db, world.spec);
  if (db.replicas_remaining) {
    if (db.replicas_remaining->empty()) return "the status reports no storage team";
    const int least = std::ranges::min(*db.replicas_remaining);
    if (least < minimum) return fmt::format("only {} of {} replicas remain", least, minimum);
  }
  if (db.logs) {
    if (db.logs->empty()) return "the status reports no log set";
    for (const LogSet& set : *db.logs) {
      const auto lacks = [](int factor, int tolerance) {
        return factor != 0 && tolerance + 1 != factor;
      };
      if (lacks(set.factor, set.tolerance) || lacks(set.remote_factor, set.remote_tolerance) ||
          lacks(set.satellite_factor, set.satellite_tolerance)) {
        return "the logs are not fully replicated";
      }
    }
  }
  if (!db.quorum_reachable) return "no quorum of coordinators is reachable";
  for (const CoordinatorState& coordinator : db.coordinators) {
    if (!coordinator.is_reachable) {
      return "coordinator " + to_string(coordinator.address) + " is not reachable";
    }
  }
  return std::nullopt;
}

}  // namespace ballast::fdb
