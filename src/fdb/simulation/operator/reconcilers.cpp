// SPDX-License-Identifier: BSD-2-Clause
// One reconcile: the operator's steps in their order.
#include "fdb/simulation/operator/reconcilers.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/pods.hpp"

namespace ballast::fdb {

// One pass: the operator's steps in their order.

namespace {

using Reconcile = void (*)(World&);

/// Between the update of the status and the removals.
constexpr auto kBeforeRemoval = std::to_array<Reconcile>({
    update_config_map,
    check_client_compatibility,
    delete_buggified_pods,
    delete_terminal_pods,
    replace_misconfigured,
    replace_failed,
    add_groups,
    add_services,
    add_volumes,
    add_pods,
    generate_cluster_file,
    remove_incompatible_processes,
    update_sidecars,
    update_pod_config,
    update_metadata,
    configure_database,
    choose_removals,
    exclude_processes,
    change_coordinators,
    bounce_processes,
    check_maintenance,
    update_pods,
});

/// The flow of the first design: marks before the config map, coordinators before the exclude.
void move_coordinators_first(World& world) {
  const bool hits = std::ranges::any_of(
      world.groups, [](const Member& g) { return g.is_being_removed() && g.is_coordinator(); });
  if (!hits) {
    change_coordinators(world);
    return;
  }
  if (std::ranges::any_of(world.groups, &Member::pod_created)) return;
  if (const auto choice = choose_coordinators(world)) {
    set_coordinators(world, Reconciler::ChangeCoordinators, *choice, "coordinators-invalid",
                     "a coordinator is about to be excluded");
    update_config_map(world);
  } else {
    world.block(Reconciler::ChangeCoordinators, "coordinators", {}, choice.error().message);
    world.end_pass(15);
  }
}

/// Everything marked is excluded at once, after the new pods have come up.
void exclude_when_ready(World& world) {
  if (std::ranges::none_of(world.groups, &Member::pod_created)) exclude_processes(world);
}

void confirm_exclusions(World& world) {
  const auto ids = filtered(world.groups, &Member::exclude_running, &Member::id);
  if (!ids.empty()) {
    world.wait(Reconciler::ExcludeProcesses, "exclusion-complete", 1, ids, std::nullopt);
    world.release(Reconciler::ExcludeProcesses, "exclusion-complete", 1);
    world.pass.waits.clear();
  }
}

/// The template of a density that is gone stays until the groups are forgotten.
void update_config_map_late(World& world) {
  if (std::ranges::none_of(world.groups, &Member::is_leaving)) update_config_map(world);
}

constexpr auto kSeed = std::to_array<Reconcile>({
    update_status,
    replace_misconfigured,
    replace_failed,
    update_config_map_late,
    add_groups,
    add_services,
    add_volumes,
    add_pods,
    generate_cluster_file,
    update_sidecars,
    update_pod_config,
    update_metadata,
    configure_database,
    choose_removals,
    move_coordinators_first,
    exclude_when_ready,
    bounce_processes,
    update_pods,
    confirm_exclusions,
    remove_groups,
});

/// A gate that time opens is told only at a pass that gets no further, or whose own requeue is what
/// waits for it.
void forget_timed_waits(World& world) {
  const Time next_pass = world.now + world.pass.requeue();
  world.drop_waits([&](const TraceStep& step) {
    return step.pass == world.pass.number && step.gate != "exclude-budget" &&
           !(step.until && *step.until <= next_pass);
  });
}

/// What the snapshot found under way and the world finishes after this pass is told as a wait.
void tell_work_under_way(World& world) {
  std::vector<const Member*> moving;
  std::vector<std::string> vanishing;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.exclude_running && !group.exclusion_told && !group.exclusion_skipped)
      moving.push_back(&group);
    group.exclusion_told = group.exclusion_told || group.exclude_running;
    if (!is_vanishing(world, group) || group.resources_deleted || group.pod_deleted) continue;
    vanishing.push_back(group.id);
  }
  if (!moving.empty()) tell_exclusion(world, moving);
  if (vanishing.empty()) return;
  const auto count = static_cast<std::int64_t>(vanishing.size());
  world.wait(Reconciler::RemoveProcessGroups, "terminating", count, std::move(vanishing),
             std::nullopt, "their pods or PVCs are already being deleted");
  world.release(Reconciler::RemoveProcessGroups, "terminating", count);
  world.pass.waits.pop_back();
}

template <std::size_t N>
void run_all(World& world, const std::array<Reconcile, N>& list) {
  for (const Reconcile step : list) {
    step(world);
    world.capture();
    if (world.pass.has_ended) return;
  }
}

/// Nothing but removals is under way: a step before them would find what it found in this pass.
bool is_quiet(const World& world, std::size_t first_step) {
  return !world.pass.has_ended && world.steps.size() == first_step && world.pass.waits.empty() &&
         world.pass.blocks.empty() && world.pass.delay == 0 && !world.pass.coordinators_deferred &&
         world.db.maintenance_zone.empty() && !world.is_upgrading &&
         std::all_of(world.groups.begin(), world.groups.end(), [&](const Member& group) {
           // A coordinator that leaves with its data calls for others once it is gone.
           return group.is_leaving() ? !group.is_coordinator()
                                     : world.is_settled(group) && !group.conditions.any();
         });
}

/// By the status that the pass has read, which lacks a maintenance that the pass itself began.
bool was_maintained(const World& world, const Member& group) {
  return is_maintained(world.db, group) &&
         std::ranges::none_of(world.maintenance_groups,
                              [&](const auto& entry) { return entry.second == world.now; });
}

/// The last look at the groups of a maintenance that begins: what is noted now stays until it ends.
void note_synced_files(World& world) {
  for (const auto& [id, since] : world.maintenance_groups) {
    Member* group = world.find(id);
    if (group == nullptr || !group->pod || was_maintained(world, *group)) continue;
    if (group->pod->config == world.config_id(*group))
      group->conditions.clear(Condition::IncorrectConfigMap);
  }
}

/// A pass that gets to its end updates the status once more: the moment from which deleted groups
/// are known to terminate, and from which the wait between removals counts.
void note_terminating(World& world) {
  for (const std::size_t i : world.departing()) {
    Member& group = world.groups[i];
    const bool goes = group.resources_deleted || (group.pod && group.pod->terminating_since);
    if (goes && group.is_leaving() && !was_maintained(world, group))
      group.conditions.set(Condition::ResourcesTerminating, world.now);
  }
}

/// With names in the cluster file pods are made before all else, also before the services whose
/// addresses they need. A group that never had an address is new: its pass is still under way.
bool stops_for_want_of_service(World& world) {
  if (world.spec.routing.public_ip_source != IpSource::Service) return false;
  std::vector<std::string> ids;
  for (const std::size_t i : world.awake()) {
    const Member& group = world.groups[i];
    if (!group.pod && !group.has_service && !group.is_leaving() && !group.addresses.empty())
      ids.push_back(group.id);
  }
  if (ids.empty()) return false;
  world.block(Reconciler::AddPods, "no-service", std::move(ids),
              "it has neither a pod nor a Service. Every reconcile fails at the pod, before it "
              "would create the Service");
  world.end_pass(10);
  return true;
}

/// The steps of the operator. Once a pass was quiet, only the status and the removals are looked at
/// until the status changes: thousands of zones may have to be emptied one by one.
void run_today(World& world) {
  const std::size_t first_step = world.steps.size();
  const bool was_quiet =
      world.is_quiet && world.config_map_epoch == world.epoch() && !world.options.runs_every_step;
  const bool uses_names = world.status.is_configured && world.spec.routing.dns_in_cluster_file;
  if (!was_quiet && uses_names && !predates(world.spec, since::kPodsFirst)) {
    if (stops_for_want_of_service(world)) return;
    add_pods(world);
  }
  world.pass.is_quiet = was_quiet;
  update_status(world);
  world.capture();
  const bool is_map_due = world.config_map_epoch != world.epoch();
  if (!was_quiet || is_map_due || world.steps.size() != first_step) {
    world.pass.is_quiet = false;
    run_all(world, kBeforeRemoval);
    world.is_quiet = is_quiet(world, first_step);
    if (world.pass.has_ended) return;
  }
  remove_groups(world);
  world.capture();
  if (world.pass.has_ended) return;
  remove_services(world);
  world.capture();
  note_terminating(world);
  note_synced_files(world);
  follow_listen_addresses(world);
}

/// The database ends a maintenance by itself when its time is over. Until then that is one of the
/// moments at which what it froze goes on.
void follow_maintenance(World& world) {
  const auto& until = world.db.maintenance_until;
  if (world.db.maintenance_zone.empty() || !until) return;
  if (*until <= world.now) return end_maintenance(world);
  world.look_again("maintenance", until);
}

}  // namespace

void run_pass(World& world) {
  world.begin_pass();
  world.pass.tolerance_lack = lacks_fault_tolerance(world);
  follow_maintenance(world);
  const std::size_t first_step = world.steps.size();
  world.is_seed() ? run_all(world, kSeed) : run_today(world);
  if (!world.pass.is_quiet) tell_work_under_way(world);
  if (world.pass.made_progress) forget_timed_waits(world);
  if (world.pass.is_quiet) {
    world.shrink_footprint();
  } else if (world.pass.made_progress) {
    world.latest_footprint = world.footprint();
  }
  for (std::size_t i = std::min(first_step, world.steps.size()); i < world.steps.size(); ++i)
    world.steps[i].footprint = world.latest_footprint;
}

// Labels and annotations, patched in place.

namespace {

/// From now on the operator takes the pod for one that was made so, and looks for its address
/// there. Its servers stay where they are.
void relabel_ip_source(Pod& pod, IpSource source) {
  if (pod.public_ip_source == source) return;
  pod.public_ip_source = source;
  if (source == IpSource::Pod && !pod.own_ip.empty()) pod.public_ips = {pod.own_ip};
}

/// Where both differ, a pass patches the labels and leaves the annotations to the next.
bool patches_labels_alone(const World& world, Member& group) {
  Pod& pod = *group.pod;
  const PodTemplate& wanted = world.spec.processes[index(group.process_class)].pod;
  if (!pod.has_node_note || std::ranges::includes(pod.labels, wanted.labels)) return false;
  pod.labels = wanted.labels;
  return pod.public_ip_source != world.spec.routing.public_ip_source ||
         !std::ranges::includes(pod.annotations, wanted.annotations);
}

void patch_pod(const World& world, Member& group) {
  if (patches_labels_alone(world, group)) return;
  group.pod->metadata_differs = false;
  relabel_ip_source(*group.pod, world.spec.routing.public_ip_source);
  group.carried.clear(Condition::IncorrectPodMetadata);
  group.conditions.clear(Condition::IncorrectPodMetadata);
}

}  // namespace

void update_metadata(World& world) {
  std::vector<std::string> pods;
  std::vector<std::string> volumes;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.conditions.has(Condition::ResourcesTerminating)) continue;
    if (group.is_marked() && predates(world.spec, since::kMarkedMetadata)) continue;
    if (group.pod && !group.pod_created && group.pod->metadata_differs) {
      patch_pod(world, group);
      pods.push_back(group.id);
    }
    if (group.volume && group.volume->metadata_differs) {
      group.volume->metadata_differs = false;
      group.conditions.clear(Condition::MissingPvc);
      volumes.push_back(group.id);
    }
  }
  if (!pods.empty()) {
    TraceStep& step =
        world.emit(Reconciler::UpdateMetadata, Action::UpdatePodMetadata, std::move(pods));
    step.because =
        "their labels or annotations differ; they are patched in place, and nothing restarts";
    step.changes = metadata_changes(world, step.targets, false);
  }
  if (!volumes.empty()) {
    TraceStep& step =
        world.emit(Reconciler::UpdateMetadata, Action::UpdatePvcMetadata, std::move(volumes));
    step.because = "the labels or annotations of their PVCs differ; they are patched in place";
    step.changes = metadata_changes(world, step.targets, true);
  }
}

}  // namespace ballast::fdb
