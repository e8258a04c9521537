// SPDX-License-Identifier: BSD-2-Clause
// New groups and their resources.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "ballast/core/words.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/model/reserved_ids.hpp"
#include "ballast/fdb/model/templates.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/spread/packing.hpp"
#include "ballast/fdb/search/world/layout.hpp"

namespace ballast::fdb {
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
    const std::set<int> taken = taken_numbers(world.groups, c);
    const std::vector<int> domains = new_domains(world, c, missing);
    if (world.options.ids == NewIds::RandomNote) draws.push_back(draw_text(c, missing, taken));
    int number = 0;
    for (int k = 0; k < missing; ++k) {
      number = next_free_number(number, c, taken, *world.snapshot, world.spec, world.db);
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

}  // namespace ballast::fdb
