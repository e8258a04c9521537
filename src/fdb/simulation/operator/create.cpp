// SPDX-License-Identifier: BSD-2-Clause
// New process groups, and their configuration files.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/strings.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "operators/plan/change_values.hpp"

namespace ballast::fdb {

// New groups and their resources.

namespace {

constexpr int kMostNumber = 99999;  ///< that the operator draws

/// The logical domains of `count` new groups of the class; empty without such domains.
std::vector<int> new_domains(const World& world, ProcessClass c, int count) {
  if (!world.spec.uses_distribution()) return {};
  const int domains = world.spec.fault_domain.distribution.domains;
  std::vector<int> occupied(static_cast<std::size_t>(std::max(1, domains)), 0);
  for (const Member& group : world.groups) {
    if (group.process_class != c || group.is_marked() || !group.has_bound_domain) continue;
    const auto domain = domain_of_key(c, group.fault_domain);
    if (domain && *domain < domains) ++occupied[static_cast<std::size_t>(*domain)];
  }
  return packing_places(occupied, count);
}

Member new_member(const World& world, ProcessClass c, int number) {
  Member group;
  group.id = group_id(world.spec.group_prefix, c, number);
  group.process_class = c;
  group.prefix = world.spec.group_prefix;
  group.number = number;
  group.is_new = true;
  group.conditions.set(Condition::MissingProcesses, world.now);
  group.conditions.set(Condition::MissingPod, world.now);
  if (is_stateful(c)) group.conditions.set(Condition::MissingPvc, world.now);
  return group;
}

Pod pod_for(World& world, const Member& group) {
  Pod pod = templated_pod(world.spec, world.snapshot->name, group);
  pod.created = world.now;
  // While the servers still run the old version, a new pod starts with it as well.
  if (world.is_upgrading)
    pod.version = pod.sidecar_version = to_string(world.status.running_version);
  pod.config = world.config_id(group.process_class, pod.image_type, pod.servers);
  // Made before the map has an entry for its kind, it is noted with the hash of a map without it.
  if (!world.config_map.contains(monitor_key(group.process_class, pod.image_type, pod.servers)) &&
      world.config_map_epoch == 0 && world.has_config_map && !world.is_seed())
    pod.config = -1;
  if (world.spec.uses_distribution()) pod.distribution_key = group.fault_domain;
  return pod;
}

/// The numbers that a new group of the class does not get. The operator draws one of 99,999, so in
/// practice it never repeats that of a removed group. A plan that did would confuse the two.
std::set<int> used_numbers(const World& world, ProcessClass c) {
  std::set<int> used = taken_numbers(world.groups, c);
  if (world.options.reuses_ids) return used;
  used.merge(taken_numbers(world.snapshot->groups, c));
  for (const TraceStep& step : world.steps) {
    if (step.action != Action::AddProcessGroup) continue;
    for (const std::string& id : step.targets) {
      if (class_of_id(id) == c) used.insert(parse_group_id(id).value().number);
    }
  }
  return used;
}

/// How the operator would pick the numbers of the new groups.
std::string draw_text(ProcessClass c, std::int64_t count, const std::set<int>& taken) {
  return fmt::format(
      "{}: the operator picks {} from 1 to {} at random, except those in use ({}); this plan shows "
      "the lowest free ones instead",
      name(c), counted(count, "number"), kMostNumber, taken.empty() ? "none" : joined(taken, ", "));
}

}  // namespace

void add_groups(World& world) {
  const PerClass<int> unmarked = world.counts().unmarked;
  std::vector<Member> added;
  std::map<std::string, std::string> places;
  std::vector<std::string> draws;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ProcessClass c = class_at(i);
    const int missing = world.wanted[i] - unmarked[i];
    if (missing <= 0) continue;
    const std::set<int> used = used_numbers(world, c);
    const std::vector<int> domains = new_domains(world, c, missing);
    if (world.options.ids == NewIds::RandomNote)
      draws.push_back(draw_text(c, missing, taken_numbers(world.groups, c)));
    int number = 0;
    for (int k = 0; k < missing; ++k) {
      number = next_free_number(number, c, used, *world.snapshot, world.spec, world.db);
      Member group = new_member(world, c, number);
      if (!domains.empty()) {
        group.fault_domain = domain_key(c, domains[static_cast<std::size_t>(k)]);
        group.has_bound_domain = true;
        places[group.id] = group.fault_domain;
      }
      added.push_back(std::move(group));
    }
  }
  if (added.empty()) return;
  std::vector<std::string> ids = mapped(added, &Member::id);
  world.add_groups(std::move(added));
  const std::string detail =
      places.empty() ? "count"
                     : joined(places, ",", [](const auto& place) { return place.second; });
  TraceStep& step =
      world.emit(Reconciler::AddProcessGroups, Action::AddProcessGroup, std::move(ids), detail);
  step.reason = "count";
  step.because = "the spec needs more process groups than will remain";
  step.listing = std::move(draws);
}

void add_services(World& world) {
  if (world.spec.routing.headless_service && !world.has_headless_service) {
    world.has_headless_service = true;
    world.emit(Reconciler::AddServices, Action::CreateService, {world.snapshot->name}).because =
        "DNS names of pods need the headless service";
  }
  if (world.spec.routing.public_ip_source != IpSource::Service) return;
  std::vector<std::string> ids;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.has_service || group.is_leaving() || group.resources_deleted) continue;
    world.edit(group).has_service = true;
    group.conditions.clear(Condition::MissingService);
    ids.push_back(group.id);
  }
  if (!ids.empty()) {
    world.emit(Reconciler::AddServices, Action::CreateService, std::move(ids)).because =
        "public addresses come from services";
  }
}

void add_volumes(World& world) {
  std::vector<std::string> ids;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (!is_stateful(group.process_class) || group.volume || group.is_leaving()) continue;
    group.volume = templated_volume(world.spec, world.snapshot->name, group);
    ids.push_back(group.id);
  }
  if (!ids.empty()) {
    world.emit(Reconciler::AddPVCs, Action::CreatePvc, std::move(ids)).because =
        "the process groups have no PVC";
  }
}

void add_pods(World& world) {
  constexpr std::size_t kMostListed = 12;
  std::vector<std::string> ids;
  std::vector<GroupLayout> layouts;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.pod || group.is_leaving() || group.resources_deleted) continue;
    group.pod = pod_for(world, group);
    group.pod_created = true;
    ids.push_back(group.id);
    layouts.push_back(layout_of(world, group));
  }
  if (ids.empty()) return;
  TraceStep& step = world.emit(Reconciler::AddPods, Action::CreatePod, std::move(ids));
  step.because = "the process groups have no pod";
  for (std::size_t i = 0; i < std::min(layouts.size(), kMostListed); ++i)
    step.listing.push_back(layout_text(layouts[i]));
  if (layouts.size() > kMostListed)
    step.listing.push_back(fmt::format("{} more in the same way", layouts.size() - kMostListed));
  step.layouts = std::move(layouts);
}

// The config map, the cluster file, and the copies of both in the pods.

namespace {

std::string on_one_line(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  while (!text.empty() && text.back() == ' ') text.pop_back();
  return text;
}

/// The start commands behind a key, a section for each server of a pod; empty where it is no
/// template.
std::vector<std::string> sections(const World& world, const std::string& key) {
  const CommandInputs inputs = world.inputs();
  for (std::size_t i = 0; i < kClassCount; ++i) {
    const ProcessClass c = class_at(i);
    const auto collect = [&](ImageType image, int density) {
      std::vector<std::string> list;
      for (int process = 1; process <= density; ++process) {
        CommandEnvironment environment;
        environment.process = process;
        if (image == ImageType::Split) environment.number = std::to_string(process);
        const std::string command = joined(start_arguments(inputs, c, image, density, environment),
                                           " ", operators::shown_argument);
        list.push_back(density > 1 ? fmt::format("{} [fdbserver.{}]: {}", key, process, command)
                                   : key + ": " + command);
      }
      return list;
    };
    if (key == monitor_key(c, ImageType::Unified, 1)) return collect(ImageType::Unified, 1);
    for (const std::vector<int>* densities :
         {&world.status.storage_densities, &world.status.log_densities}) {
      for (const int density : *densities) {
        if (key == monitor_key(c, ImageType::Split, density))
          return collect(ImageType::Split, density);
      }
    }
    if (key == monitor_key(c, ImageType::Split, 1)) return collect(ImageType::Split, 1);
  }
  return {};
}

/// Start commands of the templates that are new or change, and the new cluster file.
std::vector<std::string> new_templates(const World& world,
                                       const std::map<std::string, char>& changes) {
  std::vector<std::string> lines;
  for (const auto& [key, sign] : changes) {
    if (sign == '-') continue;
    if (key == "cluster-file") lines.push_back(key + ": " + on_one_line(world.config_map.at(key)));
    append_all(lines, sections(world, key));
  }
  return lines;
}

/// Older releases have no condition for the sidecar's image. They ask a sidecar for the new binary,
/// and treat its absence like an outdated file.
bool awaits_binary(const World& world, const Member& group) {
  return world.is_upgrading && predates(world.spec, since::kUpgradeAlone) && !group.is_marked() &&
         group.pod->image_type == ImageType::Split &&
         (group.pod_created || group.conditions.has(Condition::IncorrectSidecarImage));
}

/// Whether this pass wrote a file whose arrival in the pod the operator checks. It checks the
/// monitor configuration, and the cluster file only with the split image. The running version and
/// the CA file change the pod's hash, but nobody waits for them.
bool awaits_written_file(const World& world, const Member& group) {
  // The first connection string also changes the monitor configuration, which starts the servers.
  if (!world.status.is_configured) return true;
  const Pod& pod = *group.pod;
  // The way back to the split image changes the unified entry, but not for several servers a pod.
  if (pod.image_type == ImageType::Unified && world.spec.image_type == ImageType::Split &&
      pod.servers > 1)
    return false;
  const auto& keys = world.pass.config_keys_written;
  return keys.contains(monitor_key(group.process_class, pod.image_type, pod.servers)) ||
         (pod.image_type == ImageType::Split && keys.contains("cluster-file"));
}

}  // namespace

void update_config_map(World& world) {
  if (world.config_map_epoch == world.epoch()) return;
  world.config_map_epoch = world.epoch();
  auto data = config_map_data(world.inputs());
  std::map<std::string, char> changes;  // By key, with the sign of the brief format.
  Changes fields;
  for (const auto& [key, value] : data) {
    const auto old = world.config_map.find(key);
    if (old == world.config_map.end()) {
      changes[key] = '+';
      add_file_changes(fields, key, "", value);
    } else if (old->second != value && !old->second.empty()) {
      changes[key] = '~';
      add_file_changes(fields, key, old->second, value);
    }
  }
  for (const auto& [key, value] : world.config_map) {
    if (!data.contains(key) && !world.spec.config_map_overlay.contains(key)) {
      changes[key] = '-';
      add_file_changes(fields, key, value, "");
    }
  }
  const auto& metadata = world.spec.config_map_metadata;
  for (const auto& [key, value] : metadata)
    add_change(fields, "metadata." + key, lookup(world.config_map_metadata, key), value);
  const bool is_same = changes.empty() && fields.empty();
  const bool is_new = !world.has_config_map;
  world.config_map_metadata = metadata;
  world.config_map = std::move(data);
  world.has_config_map = true;
  if (is_same && !is_new) return;
  std::vector<std::string> templates = new_templates(world, changes);
  const auto with_sign = [](const auto& change) { return change.second + change.first; };
  TraceStep& step = world.emit(
      Reconciler::UpdateConfigMap, is_new ? Action::CreateConfigMap : Action::UpdateConfigMap,
      {config_map_name(world.snapshot->name)}, joined(changes, " ", with_sign));
  step.because = changes.empty() && !is_new ? "the ConfigMap's labels or annotations have changed"
                                            : "the ConfigMap is out of date";
  step.listing = std::move(templates);
  for (const auto& [key, sign] : changes) {
    if (sign != '-') world.pass.config_keys_written.insert(key);
    if (sign == '+') step.keys_added.push_back(key);
    if (sign == '-') step.keys_removed.push_back(key);
  }
  if (!is_new) step.changes = std::move(fields);
  world.pass.config_map_written = world.pass.config_map_written || is_new || !changes.empty();
}

bool can_sync(const Member& group) {
  return group.pod->phase == Phase::Running && !group.carried.has(Condition::SidecarUnreachable) &&
         !group.carried.has(Condition::PodPending);
}

/// The files reach the pods a while after the map was written: that long after it saw them lag
/// behind, the operator looks again.
constexpr std::int64_t kLook = 15;

/// In a pass that comes earlier, for whatever reason, nothing has changed yet.
bool lagged_just_now(const World& world, const Pod& pod) {
  const auto& seen = pod.outdated_seen;
  return seen && *seen <= world.now && world.now < *seen + kLook;
}

void update_pod_config(World& world) {
  std::vector<std::string> ready;
  std::vector<std::string> late;
  for (const std::size_t i : world.awake()) {
    Member& group = world.groups[i];
    if (group.pod && can_sync(group) && awaits_binary(world, group)) {
      if (!group.pod_created) group.conditions.set(Condition::IncorrectConfigMap, world.now);
      late.push_back(group.id);
      continue;
    }
    if (!group.pod || (group.pod_created && !world.pass.config_map_written)) continue;
    const int wanted = world.config_id(group);
    if (group.pod->config == wanted) continue;
    if (group.is_marked()) {
      // Its files stay as they are; only their hash is noted.
      if (Pod& pod = *world.edit(group).pod; !pod.terminating_since) pod.config = wanted;
      continue;
    }
    if (group.pod->terminating_since || !can_sync(group)) continue;
    const bool is_expected =
        world.is_upgrading || group.conditions.has(Condition::IncorrectConfigMap);
    const bool lags = world.pass.config_map_written
                          ? group.pod_created || awaits_written_file(world, group)
                          : !is_expected;
    if (lags || lagged_just_now(world, *group.pod)) {
      late.push_back(group.id);
      continue;
    }
    if (!load_configuration(world, group)) {
      group.conditions.set(Condition::IncorrectConfigMap, world.now);
      world.delay_pass(kLook);
      continue;
    }
    // The condition stays until the next update of the status: servers restart a pass later.
    world.edit(group).pod->config = wanted;
    if (group.was_touched && group.processes.empty() && !world.status.connection_string.empty()) {
      start_processes(world, group);
    }
    ready.push_back(group.id);
  }
  if (!late.empty()) {
    bool is_new = false;
    for (const std::string& id : late) {
      Member& group = *world.find(id);
      is_new = is_new || !group.conditions.has(Condition::IncorrectConfigMap);
      group.conditions.set(Condition::IncorrectConfigMap, world.now);
    }
    world.look_again("pod-config", world.now + kLook);
    // During an upgrade, the update of the status has compared the files and set the condition.
    is_new = is_new && !world.is_upgrading;
    is_new ? world.end_pass(kLook) : world.delay_pass(kLook);
  }
  if (ready.empty()) return;
  TraceStep& step =
      world.emit(Reconciler::UpdatePodConfig, Action::SyncPodConfig, std::move(ready));
  step.because = "their cluster file or monitor configuration is out of date; no process restarts";
}

}  // namespace ballast::fdb
