// SPDX-License-Identifier: BSD-2-Clause
// Choosing coordinators and changing them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "ballast/fdb/search/world/coordinator_servers.hpp"
#include "ballast/fdb/search/world/coordinators.hpp"
#include "replication.hpp"

namespace ballast::fdb {
namespace {

/// The address under which the process would be a coordinator.
Address coordinator_address(const World& world, const Server& server) {
  Address address = *wanted_address(world, *server.process);
  if (uses_names(world)) address.host = dns_of(world, server);
  return address;
}

std::string primary_data_center(const World& world) {
  std::string id;
  int best = 0;
  for (const Region& region : world.spec.database.regions) {
    for (const DataCenter& dc : region.data_centers) {
      if (!dc.is_satellite && (id.empty() || dc.priority > best)) {
        id = dc.id;
        best = dc.priority;
      }
    }
  }
  return id;
}

/// Could the server be a coordinator at all? Marks of other objects are not known here.
bool is_candidate(const World& world, const Server& server) {
  if (server.id->empty() || (server.group != nullptr && server.group->is_marked())) return false;
  if (!world.spec.is_eligible_coordinator(server.process_class)) return false;
  if (server.process->is_excluded) return false;
  const std::string& maintained = world.db.maintenance_zone;
  if (!maintained.empty() && server.process->zone == maintained) return false;
  if (wanted_address(world, *server.process) == nullptr) return false;
  // A server that was started before names were wanted tells none.
  return !uses_names(world) || !server.process->dns_name.empty();
}

/// It runs another version than the wished one, or a binary that a sidecar brought for an upgrade:
/// its pod is about to go, so it is chosen last.
bool awaits_new_image(const World& world, const Server& server) {
  const Process& process = *server.process;
  if (process.version.empty()) return false;
  if (process.version != to_string(world.spec.version) || process.command_line.starts_with("/var/"))
    return true;
  if (server.group == nullptr || !server.group->pod) return false;
  const auto image = parse_version(server.group->pod->version);
  return image && !is_protocol_compatible(*image, world.spec.version);
}

std::string shortage_text(const World& world, const std::string& message, int count,
                          const std::vector<Candidate>& candidates, const HardLimits& limits) {
  const std::string& mode = world.spec.database.redundancy_mode;
  const std::optional<int> most = limits.data_hall ? limits.data_hall : limits.data_center;
  std::map<std::string, std::set<std::string>> places;
  std::set<std::string> zones;
  for (const Candidate& one : candidates) {
    places[limits.data_hall ? one.data_hall : one.data_center].insert(one.zone);
    zones.insert(one.zone);
  }
  const std::string need =
      fmt::format("{}. The operator needs {} coordinators ({} redundancy), each in its own zone",
                  message, count, mode.empty() ? "double" : mode);
  const auto is_named = [](const auto& place) {
    return !place.first.empty() && !is_unknown_place(place.first);
  };
  if (most && (std::ssize(zones) >= count ||
               (places.size() > 1 && std::ranges::all_of(places, is_named)))) {
    return fmt::format("{}, and at most {} in one {}. Zones with an eligible process: {}", need,
                       *most, limits.data_hall ? "data hall" : "data center",
                       joined(places, ", ", [](const auto& place) {
                         return fmt::format("{} in {}", place.second.size(),
                                            place.first.empty() ? "(not set)" : place.first);
                       }));
  }
  return fmt::format("{}. Eligible processes: {}; zones: {}{}; missing zones: {}", need,
                     candidates.size(), zones.size(),
                     zones.empty() ? "" : fmt::format(" ({})", fmt::join(zones, ", ")),
                     std::max(0, count - static_cast<int>(zones.size())));
}

}  // namespace

Result<CoordinatorChoice> choose_coordinators(const World& world) {
  if (!all_listen_as_wanted(world)) {
    return fail(
        fmt::format("some processes have no address {} TLS yet, so no new coordinators are "
                    "accepted until they restart",
                    world.spec.enable_tls ? "with" : "without"));
  }
  std::vector<Candidate> candidates;
  std::vector<Server> sources;
  const std::string* last = nullptr;
  for_each_server(world, [&](const Server& server) {
    // Of several processes of a pod the one with the lowest port: they stand together, in order.
    const bool is_further = last != nullptr && *last == *server.id;
    last = server.id;
    if (is_further || !is_candidate(world, server)) return;
    const Process& process = *server.process;
    Candidate candidate{*server.id,
                        process.zone,
                        process.data_center,
                        process.data_hall,
                        world.spec.coordinator_priority(server.process_class),
                        sources.size()};
    if (awaits_new_image(world, server)) candidate.priority -= 1 << 20;
    candidates.push_back(std::move(candidate));
    sources.push_back(server);
  });
  ChooseRules rules;
  rules.uses_data_hall = world.spec.redundancy().is_three_data_hall;
  rules.primary_data_center = primary_data_center(world);
  rules.limits = coordinator_limits(world);
  const int count = wanted_coordinators(world);
  const auto chosen = choose(candidates, count, rules);
  if (!chosen)
    return fail(shortage_text(world, chosen.error().message, count, candidates, rules.limits));
  auto picked = mapped(*chosen, [&](std::size_t i) { return sources[i]; });
  std::ranges::sort(picked, {},
                    [](const Server& server) -> const std::string& { return *server.id; });
  CoordinatorChoice choice;
  for (const Server& server : picked) {
    (server.group != nullptr ? choice.groups : choice.foreign).push_back(*server.id);
    choice.addresses.push_back(coordinator_address(world, server));
    choice.holders.push_back(*server.id);
  }
  return choice;
}

void set_coordinators(World& world, Reconciler reconciler, const CoordinatorChoice& choice,
                      std::string reason, std::string because) {
  std::string command = "coordinators";
  for (const Address& address : choice.addresses) command += " " + to_string(address);
  TraceStep& step = world.emit(reconciler, Action::ChangeCoordinators, choice.groups);
  step.reason = std::move(reason);
  step.because = std::move(because);
  step.commands = {command};
  step.needs_lock = world.spec.uses_locks;
  if (!choice.foreign.empty())
    step.listing.push_back(
        fmt::format("from other FoundationDBClusters: {}", fmt::join(choice.foreign, ", ")));
  for (Member& group : world.groups) {
    if (group.is_coordinator()) world.pass.former_coordinators.insert(group.id);
    for (Process& process : group.processes) process.is_coordinator = false;
  }
  for (ForeignProcess& other : world.db.foreign) {
    other.process.is_coordinator = std::ranges::binary_search(choice.foreign, other.group);
  }
  for (const std::string& id : choice.groups) {
    Member& group = *world.find(id);
    if (!group.processes.empty()) group.processes.front().is_coordinator = true;
  }
  world.db.coordinators.clear();
  for (std::size_t i = 0; i < choice.addresses.size(); ++i)
    world.db.coordinators.push_back({choice.addresses[i], true, choice.holders[i]});
  auto connection = parse_connection_string(world.status.connection_string)
                        .value_or(ConnectionString{"cluster", "", {}});
  if (connection.generation.empty() || connection.generation.front() != '<')
    connection.generation = "<new>";
  connection.coordinators = choice.addresses;
  world.set_status(&ClusterStatus::connection_string, to_string(connection));
  world.recovered();
}

}  // namespace ballast::fdb
