// SPDX-License-Identifier: BSD-2-Clause
// One pass of operator v2 over a group, and its steps.
#include <algorithm>
#include <cassert>

#include "core/strings.hpp"
#include "kube/quantity.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/scheduling.hpp"
#include "tidb/simulation/v2/groups.hpp"
#include "tidb/simulation/volume_modifier.hpp"

namespace ballast::tidb {

// One pass of the operator over a group: everything that it does before it waits.

GroupUpdater::GroupUpdater(Simulation& simulation, ComponentRules& rules, const SetSpec* spec,
                           const LiveSet* live)
    : ComponentView(simulation, rules.row().component), rules_(rules) {
  assert(spec != nullptr || live != nullptr);
  group_.component = component_;
  group_.desired = spec;
  group_.live = live;
  if (live == nullptr) return;
  if (spec != nullptr) group_.fields = restart_fields(live->spec, *spec);
  const bool reloads = spec != nullptr && is_reloaded(live->spec, *spec);
  for (const LivePod& pod : live->pods) {
    Instance instance{pod, fmt::format("{}#{}", pod.name, group_.instances.size() + 1),
                      std::nullopt};
    if (!group_.fields.empty()) instance.pod.updated = pod.has_wished;
    instance.reloads = reloads && pod.updated;
    if (reloads) instance.pod.updated = false;
    // An instance whose store is gone is deleted at the end, like a marked one.
    const Store* store = input_.live.store_of(component_, pod.name);
    instance.marked = pod.marked || (store != nullptr && store->state == StoreState::Tombstone);
    instance.offline = store != nullptr && store->state == StoreState::Offline;
    group_.instances.push_back(std::move(instance));
  }
}

bool GroupUpdater::has_work() const {
  return group_.desired == nullptr || group_.live == nullptr || !group_.fields.empty() ||
         next_move(counts_of(group_)) != Move::Finish ||
         std::ranges::any_of(group_.instances, &Instance::is_leaving) ||
         group_.desired->storage_bytes != group_.live->spec.storage_bytes ||
         group_.desired->storage_class != group_.live->spec.storage_class ||
         group_.desired->config != group_.live->spec.config;
}

bool GroupUpdater::take_turn() {
  const std::size_t before = journal_.steps.size();
  if (!std::exchange(group_.begun, true) && !begin()) return false;
  do {
    if (!group_.done && !pass()) return false;
  } while (!group_.done && journal_.steps.size() == before);
  return true;
}

/// Writes the objects that change once, before the first instance moves.
bool GroupUpdater::begin() {
  if (group_.live == nullptr) {
    if (const auto violation = creation_failure(input_.desired, group_);
        violation && group_.target() > 0)
      return give_up(group_.spec().statefulset, *violation);
    if (!placer().place(group_.target())) return false;
    create();
    return true;
  }
  if (group_.desired == nullptr) {
    const auto violation = deletion_failure(group_);
    return !violation || give_up(group_.live->statefulset, *violation);
  }
  if (!group_.fields.empty()) {
    const auto pods = mapped(group_.instances, [](const Instance& one) { return one.pod.name; });
    const auto refusal = simulation_.capacity.restart(*group_.desired, pods, group_.target());
    if (refusal &&
        !journal_.reject(on(refusal->pod),
                         {"U-CAPACITY", "every restarted instance needs a node", refusal->text}))
      return false;
  }
  update_config();
  if (group_.target() > 0)
    VolumeModifier(simulation_, component_).modify(group_.spec(), group_.live->pods);
  check_other_volumes();
  expand();
  if (!group_.fields.empty()) update_template();
  const std::int64_t missing = group_.target() - counts_of(group_).actual();
  return missing <= 0 || placer().place(missing);
}

/// The operator performs a whole pass at once, so a block anywhere in it rejects all of its steps.
bool GroupUpdater::pass() {
  const Live live = live_;
  const Capacity capacity = simulation_.capacity;
  std::vector<Line>& steps = journal_.steps;
  const auto first = std::ssize(steps);
  if (run_pass()) return true;
  assert(steps.back().action == Action::Blocked);
  steps.erase(steps.begin() + first, steps.end() - 1);
  live_ = live;
  simulation_.capacity = capacity;
  return false;
}

bool GroupUpdater::run_pass() {
  settle();
  const bool always_surges = group_.spec().group && group_.spec().group->has_template_name;
  group_.surges = row_.surges && std::ranges::any_of(group_.instances, [&](const Instance& one) {
                    return !one.pod.updated && (always_surges || !one.reloads);
                  });
  if (wait_until_available()) return true;
  const std::size_t first = journal_.steps.size();
  for (;;) {
    const Move move = next_move(counts_of(group_));
    if (move == Move::Wait) return wait_for_broken(first);
    if (move == Move::Finish) return finish(first);
    if (!take(move)) return false;
    if (group_.stuck) return true;
    const bool removes = move == Move::RemoveUpdated || move == Move::MarkOutdated;
    if (removes && took_available_ && over_maximum_ && is_short_after_removal(counts_of(group_)))
      return wait_for_broken(first);
  }
}

bool GroupUpdater::take(Move move) {
  const GroupCounts counts = counts_of(group_);
  over_maximum_ = counts.actual() > counts.maximum();
  if (move == Move::Add) return add();
  if (move == Move::RemoveUpdated) return remove(placer().weakest_of(true, true));
  if (move == Move::MarkOutdated) return mark(placer().weakest_of(false, true));
  return update(move == Move::UpdateBroken);
}

/// The instances of the last pass are Ready by now, and so are those that were starting meanwhile.
void GroupUpdater::settle() {
  const bool has_waited = std::exchange(group_.paused, false) ||
                          std::ranges::any_of(group_.instances, &Instance::fresh);
  for (Instance& instance : group_.instances) {
    LivePod& pod = instance.pod;
    const bool has_started =
        has_waited && stuck_because(pod, pod.not_ready_since, input_.options).empty();
    if (std::exchange(instance.fresh, false) || has_started) pod.ready = pod.running = true;
  }
}

/// An instance that has not been Ready for minReadySeconds holds the whole group back. Returns true
/// if that adds a wait.
bool GroupUpdater::wait_until_available() {
  if (group_.waited || group_.desired == nullptr || !has_work()) return false;
  group_.waited = true;
  const std::int64_t required = min_ready_s();
  const std::size_t before = journal_.steps.size();
  for (const Instance& instance : group_.instances) {
    const LivePod& pod = instance.pod;
    if (!pod.ready || !pod.ready_since || instance.marked) continue;
    const std::int64_t ready_for = input_.options.now - *pod.ready_since;
    if (ready_for >= required) continue;
    journal_.emit(make_wait(
        on(pod.name),
        fmt::format("the instance has been Ready for {} s, and the operator waits for {} s",
                    ready_for, required),
        min_ready_wait(pod.name, ready_for)));
  }
  return journal_.steps.size() > before;
}

/// Ends the pass, whose steps start at index `first`. A pass without steps waits for the instances
/// that were already broken.
bool GroupUpdater::wait_for_broken(std::size_t first) {
  if (journal_.steps.size() > first) {
    group_.paused = true;
    warn_about_removals(first);
    return true;
  }
  for (Instance& instance : group_.instances) {
    LivePod& pod = instance.pod;
    if (pod.ready || !pod.updated || instance.is_leaving()) continue;
    const std::string cause = stuck_because(pod, pod.not_ready_since, input_.options);
    if (!cause.empty() && !input_.options.assume_healthy) {
      const GroupCounts counts = counts_of(group_);
      return journal_.block(
          on(pod.name),
          {"B-UPGRADED-NOT-WELL",
           counts.outdated == 0
               ? "every instance must be Ready before the group is done"
               : fmt::format(
                     "more than {} instances must be available before the next one restarts",
                     counts.minimum()),
           cause});
    }
    Line& step = journal_.emit(
        make_wait(on(pod.name),
                  cause.empty() ? "the operator waits for this instance before it stops another one"
                                : fmt::format("assumed to clear by itself: {}", cause),
                  wait_for(fmt::format("{} is Ready", pod.name))));
    step.commands = {watch(pod.name)};
    pod.ready = pod.running = true;
  }
  return true;
}

/// Deletes the marked instances, and then the group if it is no longer desired.
bool GroupUpdater::finish(std::size_t first) {
  for (std::size_t i = 0; i < group_.instances.size();) {
    if (!group_.instances[i].is_leaving()) {
      ++i;
    } else if (!remove(i)) {
      return false;
    }
  }
  warn_about_removals(first);
  placer().check_topologies();
  group_.done = true;
  if (group_.desired == nullptr)
    emit(Action::DeleteStatefulSet, on(group_.live->statefulset), "SET_REMOVED",
         "the group is no longer desired and has no instances; its Services are deleted too");
  return true;
}

/// Records a block that concerns only this group.
bool GroupUpdater::give_up(std::string object, Violation violation) {
  journal_.block(on(std::move(object)), std::move(violation));
  group_.stuck = group_.done = true;
  return true;
}

void GroupUpdater::warn_about_removals(std::size_t first) {
  std::vector<int> removals;
  for (std::size_t i = first; i < journal_.steps.size(); ++i) {
    if (journal_.steps[i].action == Action::ScaleIn) removals.push_back(static_cast<int>(i) + 1);
  }
  std::string danger = removals.size() < 2 ? "" : rules_.danger_of_removing(std::ssize(removals));
  if (danger.empty()) return;
  journal_.warnings.push_back({"W-LEAVE-TOGETHER",
                               Severity::Danger,
                               std::move(danger),
                               std::move(removals),
                               {"", group_.spec().statefulset, ""}});
}

/// Watches the pod if its name is known, and otherwise all pods of the group.
plan::Command GroupUpdater::watch(const std::string& pod) const {
  if (!pod.ends_with('?')) return watch_pod(pod);
  return kubectl(CommandUse::Watch,
                 "get pod -l pingcap.com/group={},pingcap.com/component={} -o wide",
                 group_.spec().name, row_.name);
}

InstanceRef GroupUpdater::refer_to(const Instance& instance) const {
  InstanceRef ref{group_.spec(), instance.pod.name, {}};
  for (const Instance& other : group_.instances) {
    if (other.marked && !other.offline && &other != &instance) ref.marked.push_back(other.pod.name);
  }
  return ref;
}

Instance GroupUpdater::new_instance() {
  Instance instance;
  instance.pod.name = fmt::format("{}-??????", group_.spec().statefulset);
  if (!group_.placed.empty()) {
    instance.key = group_.placed.front().pod;
    instance.pod.node = group_.placed.front().node;
    group_.placed.erase(group_.placed.begin());
  }
  if (!group_.turns.empty()) {
    instance.topology = group_.turns.front();
    group_.turns.erase(group_.turns.begin());
  }
  // All new instances share one placeholder name, so each adds an entry even if one exists.
  if (row_.is_member()) live_.members.emplace_back().name = instance.pod.name;
  if (row_.is_store()) live_.add_store(component_, instance.pod.name);
  return instance;
}

void GroupUpdater::create() {
  const SetSpec& spec = *group_.desired;
  const std::string code = input_.live.exists ? "NEW_SET" : "NEW_CLUSTER";
  if (row_.group_has_client_service)
    emit(Action::CreateService, on(spec.statefulset), code, "clients reach the group through it");
  emit(Action::CreateService, on(spec.statefulset + "-peer"), code,
       "the headless Service gives the instances their DNS names");
  emit(Action::CreateConfigMap, on(spec.statefulset), code,
       "each instance gets a ConfigMap with the group's config");
  const bool bootstraps = row_.is_member() && !spec.bootstrapped && !input_.live.exists;
  Line& step = emit(Action::CreateStatefulSet, on(spec.statefulset), code,
                    bootstraps ? "the instances bootstrap a new PD cluster"
                               : "the instances are created and join the cluster",
                    fmt::format("replicas {}", spec.replicas));
  step.count = spec.replicas;
  for (const Capacity::Placed& pod : group_.placed)
    step.placements.push_back(fmt::format("{}-?????? on {}{}", spec.statefulset, pod.node,
                                          pod.volume.empty() ? "" : ", volume " + pod.volume));
  step.nodes = mapped(group_.placed, &Capacity::Placed::node);
  step.commands = {watch("?")};
  for (std::int64_t i = 0; i < spec.replicas; ++i) group_.instances.push_back(new_instance());
  if (spec.replicas > 0) {
    step.waits = {wait_for(fmt::format("every instance of {} is Ready", spec.statefulset))};
    if (!spec.spread.empty())
      step.substeps = {
          fmt::format("spread by weight: {}", counts_text(spec.spread, placer().spread_of()))};
  }
  group_.done = true;
}

void GroupUpdater::update_template() {
  Line& step = emit(Action::UpdateTemplate, on(group_.spec().statefulset), "TEMPLATE_CHANGED",
                    "the group gets a new revision, and its instances are updated one at a time",
                    fmt::format("fields {}", join(group_.fields, ",")));
  step.changes = template_changes(group_.live->spec, group_.spec(), Form::Groups);
  step.commands = {kubectl(CommandUse::Watch, "get {}group {}", row_.name, group_.spec().name)};
  if (!group_.follows_others) return;
  std::vector<std::string> titles;
  for (const ComponentRow& other : kComponentTable) {
    const bool is_named =
        other.membership != Membership::None || !input_.desired.of(other.component).empty();
    if (is_named && row_.group_upgrades_after.contains(other.component))
      titles.emplace_back(other.title);
  }
  assert(!titles.empty());
  const std::string last = titles.back();
  titles.pop_back();
  const std::string subject =
      titles.empty() ? last + " is" : fmt::format("{} and {} are", join(titles, ", "), last);
  step.waits = {wait_for(subject + " at the new version, healthy and up to date")};
}

void GroupUpdater::update_services() {
  if (group_.live == nullptr || group_.desired == nullptr || group_.desired->suspended) return;
  const std::vector<std::string> ports =
      differing(group_.live->spec.service, group_.spec().service);
  if (ports.empty()) return;
  emit(Action::UpdateService,
       on(group_.spec().statefulset + (row_.group_has_client_service ? "" : "-peer")),
       "SERVICE_CHANGED", "the Services of the group get the new ports before its pods do",
       fmt::format("ports {}", join(ports, ",")));
}

void GroupUpdater::follow_suspension() {
  if (group_.desired == nullptr) return;
  const bool was_suspended = group_.live != nullptr && group_.live->spec.suspended;
  const bool stops = group_.desired->suspended;
  if (stops != was_suspended && !group_.instances.empty()) {
    Line& step = emit(stops ? Action::StopPods : Action::StartPods, on(group_.spec().statefulset),
                      stops ? "SUSPENDED" : "RESUMED",
                      stops ? "suspendCompute deletes all pods at once, and keeps the PVCs"
                            : "the cluster is resumed, so every instance gets a pod again",
                      fmt::format("pods {}", group_.existing()));
    step.count = group_.existing();
    step.waits = {wait_for(stops ? "the pods are gone" : "the pods are Ready")};
    step.commands = {watch("?")};
    group_.start = 2;
  }
  if (!stops) return;
  group_.done = true;
  if (!has_work()) return;
  journal_.defer(on("-"), "W-SUSPEND");
  journal_.steps.back().reason = "the changes to this group apply when the cluster is resumed";
}

void GroupUpdater::update_config() {
  const SetSpec& before = group_.live->spec;
  if (group_.desired->config_rollout || before.config == group_.desired->config) return;
  emit(Action::UpdateConfigMap, on(group_.spec().statefulset), "TEMPLATE_CHANGED",
       "config is reloaded without a restart")
      .changes = config_changes(before, *group_.desired, Form::Groups);
}

/// Only the growth of the data volume has steps.
void GroupUpdater::check_other_volumes() {
  const SetSpec& before = group_.live->spec;
  if (!before.group || !group_.spec().group) return;
  for (const auto& [name, bytes] : group_.spec().group->volume_bytes) {
    if (name == "data" || bytes <= lookup(before.group->volume_bytes, name, bytes)) continue;
    const std::string storage_class = running_class(input_.live, *group_.live, name);
    if (const auto obstacle = expansion_obstacle(input_.live, storage_class); !obstacle.empty()) {
      journal_.warn("W-STORAGE-IGNORED", before.statefulset,
                    fmt::format("{}, so the volume {} keeps its size", obstacle, name));
    } else {
      assume_expansion(storage_class);
    }
  }
}

void GroupUpdater::expand() {
  const auto& before = group_.live->spec.storage_bytes;
  const auto& after = group_.desired->storage_bytes;
  if (!before || !after || before == after) return;
  const std::string change =
      fmt::format("{}->{}", kube::format_bytes(*before), kube::format_bytes(*after));
  if (after < before) {
    return journal_.warn(
        "W-STORAGE-SHRINK", group_.spec().statefulset,
        fmt::format("volumes cannot shrink, so the change {} is never applied", change));
  }
  const std::string storage_class = running_class(input_.live, *group_.live, "data");
  if (const auto obstacle = expansion_obstacle(input_.live, storage_class); !obstacle.empty()) {
    return journal_.warn("W-STORAGE-IGNORED", group_.spec().statefulset,
                         fmt::format("{}, so the change {} has no effect", obstacle, change));
  }
  assume_expansion(storage_class);
  for (const Instance& instance : group_.instances) {
    const std::string claim = claim_name("data", instance.pod.name);
    Line& step = emit(Action::ExpandVolume, on(claim), "STORAGE_RAISED",
                      "the PVC is expanded in place if its StorageClass allows it", change);
    step.changes = {{claim + ".spec.resources.requests.storage", kube::format_bytes(*before),
                     kube::format_bytes(*after), plan::ChangeKind::VolumeSize}};
    if (!claim.ends_with('?')) step.commands = {kubectl(CommandUse::Watch, "get pvc {}", claim)};
  }
}

bool GroupUpdater::add() {
  const std::int64_t count = group_.existing();
  // The operator cancels the removal of a store before it creates a new instance.
  if (const auto leaving = std::ranges::find_if(group_.instances, &Instance::offline);
      leaving != group_.instances.end()) {
    leaving->offline = false;
    leaving->pod.updated = leaving->fresh = true;
    Line& step =
        emit(Action::ScaleOut, on(leaving->pod.name), "REPLICAS_RAISED",
             "the store is still Offline, so its removal is cancelled", "offline taken back");
    step.replicas_before = step.replicas_after = count;
    step.substeps = {"set spec.offline: false on the instance"};
    step.commands = {watch(step.object)};
    live_.store_of(component_, step.object)->state = StoreState::Up;
    return true;
  }
  if (const auto violation = creation_failure(input_.desired, group_))
    return give_up(group_.spec().statefulset + "-??????", *violation);
  if (group_.placed.empty() && group_.turns.empty() && !placer().place(1)) return false;
  const GroupCounts counts = counts_of(group_);
  const bool surges = counts.outdated > 0 && counts.actual() >= group_.target();
  Instance& instance = group_.instances.emplace_back(new_instance());
  instance.fresh = true;
  Line& step = emit(
      Action::ScaleOut, on(instance.pod.name), surges ? "TEMPLATE_CHANGED" : "REPLICAS_RAISED",
      surges
          ? "the rollout adds a new instance before it removes an old one"
          : "the group scales out; all new instances are created at once from the newest template",
      fmt::format("replicas {}->{}", count, count + 1));
  step.replicas_before = count;
  step.replicas_after = count + 1;
  step.nodes = {instance.pod.node};
  if (instance.topology) {
    const std::vector<Topology>& spread = group_.spec().spread;
    step.substeps = {fmt::format("it is placed in {}; instances afterwards: {}",
                                 name_of(spread[*instance.topology]),
                                 counts_text(spread, placer().spread_of()))};
  }
  step.waits = {ready_wait("the new instance is Ready")};
  step.commands = {watch(step.object)};
  return true;
}

/// An outdated surplus instance is deleted only when the rollout is done.
bool GroupUpdater::mark(std::size_t index) {
  Instance& instance = group_.instances[index];
  if (!rules_.may_remove_instance(refer_to(instance))) return false;
  took_available_ = instance.pod.running;
  instance.marked = true;
  Line& step =
      emit(Action::MarkInstance, on(instance.pod.name),
           group_.live->replicas <= group_.target() ? "TEMPLATE_CHANGED" : "REPLICAS_LOWERED",
           "this outdated instance is surplus, and it is deleted when the rollout has finished");
  step.substeps = {"annotate the instance with core.pingcap.com/defer-delete"};
  step.commands = {watch(step.object)};
  return true;
}

bool GroupUpdater::remove(std::size_t index) {
  const Instance& instance = group_.instances[index];
  const InstanceRef ref = refer_to(instance);
  took_available_ = instance.pod.ready && !instance.fresh;
  if (!rules_.may_remove_instance(ref)) return false;
  const std::int64_t count = group_.existing();
  const bool was_surge = instance.marked && group_.live->replicas <= group_.target();
  Line& step =
      emit(Action::ScaleIn, on(instance.pod.name),
           group_.desired == nullptr ? "SET_REMOVED"
           : was_surge               ? "TEMPLATE_CHANGED"
                                     : "REPLICAS_LOWERED",
           instance.marked    ? "the instance was marked for deletion, and the rollout has finished"
           : instance.offline ? "its store is already Offline"
                              : "the group scales in at once. The operator prefers the fullest "
                                "topology, then followers, then unhealthy instances",
           fmt::format("replicas {}->{}", count, count - 1));
  step.replicas_before = count;
  step.replicas_after = count - 1;
  rules_.remove_instance(ref, step);
  step.waits.push_back(wait_for("the instance is gone"));
  step.commands.push_back(watch(step.object));
  simulation_.capacity.remove(instance.pod.name);
  simulation_.capacity.remove(instance.key);
  group_.instances.erase(group_.instances.begin() + static_cast<std::ptrdiff_t>(index));
  return true;
}

bool GroupUpdater::replace(const std::string& pod) {
  const auto old =
      std::ranges::find(group_.instances, pod, [](const Instance& one) { return one.pod.name; });
  assert(old != group_.instances.end());
  const auto index = static_cast<std::size_t>(old - group_.instances.begin());
  old->marked = true;
  const auto refill = [&] {
    if (counts_of(group_).actual() >= group_.target()) return true;
    ++journal_.pass;
    if (!add() || group_.stuck) return false;
    journal_.steps.back().reason = "the group no longer counts the deleted instance of " + pod;
    return true;
  };

  // A store stays until it is empty, but a member is deleted before the new one can start.
  if (row_.is_store() && !refill()) return false;
  ++journal_.pass;
  if (!remove(index)) return false;
  Line& step = journal_.steps.back();
  if (const Store* store = input_.live.store_of(component_, pod)) step.store = store->id;
  step.substeps = {row_.is_store()
                       ? "the operator drains the store, and then deletes the pod and its PVCs"
                       : "the operator deletes the member, the pod and its PVCs"};
  return refill();
}

bool GroupUpdater::update(bool broken) {
  Instance& instance = group_.instances[placer().weakest_of(false, false)];
  if (const auto violation = update_failure(group_, instance))
    return give_up(instance.pod.name, *violation);
  if (instance.reloads) {
    // The pod stays as it is, so this does not repair an unhealthy one.
    instance.pod.updated = true;
    instance.fresh = instance.pod.ready;
    return true;
  }
  Line step =
      make_step(Action::RestartPod, on(instance.pod.name),
                group_.fields.empty() ? "ROLLING_CONTINUES" : "TEMPLATE_CHANGED",
                broken ? "the instance is outdated and not running, so it is updated at once"
                       : "the instance is outdated; unhealthy instances are updated first");
  if (!rules_.restart_instance(refer_to(instance), step)) return false;
  step.waits.push_back(ready_wait("the instance is Ready"));
  step.commands.push_back(watch(step.object));
  step.node = simulation_.capacity.node_of(step.object);
  journal_.emit(std::move(step));
  instance.pod.updated = instance.fresh = true;
  return true;
}

}  // namespace ballast::tidb
