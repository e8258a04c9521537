// SPDX-License-Identifier: BSD-2-Clause
// The coordinators: their state, their choice and their change.
#include "fdb/simulation/operator/coordinators.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/database/replication.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {

// How the coordinators stand, and who holds them while the plan's steps move pods.

namespace {

/// The host under which the cluster file names the coordinator; the database reports IPs even for
/// names.
std::string written_host(const World& world, const Address& address, const Server& server) {
  const auto connection = parse_connection_string(world.status.connection_string);
  if (!connection) return address.host;
  Address named = address;
  named.host = dns_of(world, server);
  return contains(connection->coordinators, named) ? named.host : address.host;
}

/// The number of servers with each value of a locality. A value that is not known counts nowhere.
std::map<std::string, int> tally(const std::vector<Server>& servers,
                                 std::string Process::* locality) {
  std::map<std::string, int> counts;
  for (const Server& server : servers) {
    if (server.process != nullptr) ++counts[server.process->*locality];
  }
  counts.erase("");
  return counts;
}

/// What is wrong with one coordinator; empty: nothing.
std::string problem_of(const World& world, const Address& address, const Server& server) {
  const Process& process = *server.process;
  const std::string name = server.id->empty() ? to_string(address) : *server.id;
  if (process.is_excluded) return "coordinator " + name + " is excluded";
  if (!world.spec.is_eligible_coordinator(server.process_class))
    return "the class of coordinator " + name + " is not eligible";
  const bool by_ip = is_ip(written_host(world, address, server));
  if (uses_names(world) && !process.dns_name.empty() && by_ip)
    return "coordinator " + name + " uses an IP address, but the spec requires a DNS name";
  if (!uses_names(world) && !by_ip)
    return "coordinator " + name + " uses a DNS name, but the spec requires an IP address";
  return "";
}

/// The group whose pod has or will have the coordinator's name, and that has no server yet; empty:
/// none.
std::string silent_holder(const World& world, const CoordinatorState& coordinator) {
  const auto found = std::ranges::find_if(world.groups, [&](const Member& group) {
    return group.processes.empty() && dns_of(world, group) == coordinator.address.host;
  });
  return found == world.groups.end() ? "" : found->id;
}

/// Steps of the plan may take the majority of the coordinators, and bring it back: also one that
/// the snapshot lacked.
void follow_quorum(World& world, bool any_came_back) {
  const auto& coordinators = world.db.coordinators;
  const auto reachable = static_cast<std::size_t>(
      std::ranges::count_if(coordinators, &CoordinatorState::is_reachable));
  const bool has_quorum = reachable > coordinators.size() / 2;
  const bool was_lost = world.has_lost_quorum || (any_came_back && !world.db.quorum_reachable);
  if (coordinators.empty() || has_quorum != was_lost) return;
  if (!has_quorum && std::ranges::none_of(coordinators, &CoordinatorState::is_lost)) return;
  world.has_lost_quorum = !has_quorum;
  world.db.quorum_reachable = has_quorum;
  world.db.is_available = has_quorum;
}

}  // namespace

void follow_coordinators(World& world) {
  const std::vector<Server> known = holders(world).any;
  bool any_came_back = false;
  const auto connection = parse_connection_string(world.status.connection_string);
  for (std::size_t i = 0; i < known.size(); ++i) {
    CoordinatorState& coordinator = world.db.coordinators[i];
    if (known[i].process != nullptr) {
      // A pod that the plan made again brings back a coordinator that the snapshot missed.
      const bool is_remade = known[i].group != nullptr && known[i].group->was_touched;
      const bool came_back = !coordinator.is_reachable && (coordinator.is_lost || is_remade);
      if (came_back) coordinator.is_reachable = true;
      any_came_back = any_came_back || came_back;
      coordinator.is_lost = false;
      coordinator.held_by = *known[i].id;
      continue;
    }
    if (coordinator.held_by.empty()) coordinator.held_by = silent_holder(world, coordinator);
    if (coordinator.held_by.empty()) continue;  // nobody here ever answered there
    coordinator.is_lost = coordinator.is_lost || coordinator.is_reachable;
    coordinator.is_reachable = false;
    const Member* group = world.find(coordinator.held_by);
    if (group == nullptr || group->processes.empty() || !connection) continue;
    // The database tells IPs even where the cluster file has names; a name follows its pod.
    const Process& process = group->processes.front();
    Address named = coordinator.address;
    named.host = dns_of(world, {&process, group, &group->id, group->process_class});
    if (process.addresses.empty() || !contains(connection->coordinators, named)) continue;
    coordinator.address.host = process.addresses.front().host;
    coordinator.is_reachable = coordinator.is_lost;
    coordinator.is_lost = false;
  }
  follow_quorum(world, any_came_back);
  for (Member& group : world.groups) {
    if (group.processes.empty() || group.is_coordinator()) continue;
    group.processes.front().is_coordinator =
        std::ranges::any_of(world.db.coordinators, [&](const CoordinatorState& coordinator) {
          return coordinator.held_by == group.id && coordinator.is_reachable;
        });
  }
}

CoordinatorCheck check_coordinators(const World& world) {
  CoordinatorCheck check;
  const Holders known = holders(world);
  const HardLimits limits = coordinator_limits(world);
  const auto complain = [&check](std::string problem) {
    check.are_valid = false;
    if (check.problem.empty()) check.problem = std::move(problem);
  };
  for (std::size_t i = 0; i < known.wanted.size(); ++i) {
    const Address& address = world.db.coordinators[i].address;
    const Server& server = known.wanted[i];
    if (server.process == nullptr) {
      const bool has_other = known.any[i].process != nullptr;
      check.all_present = check.all_present && has_other;
      complain("coordinator " + to_string(address) +
               (has_other ? " has a TLS setting that differs from the spec"
                          : " is not the address of a running process"));
      continue;
    }
    if (std::string problem = problem_of(world, address, server); !problem.empty())
      complain(std::move(problem));
  }
  const auto exceeds = [&](std::string Process::* locality, std::optional<int> limit) {
    const auto is_above = [&](const auto& entry) { return entry.second > *limit; };
    return limit && std::ranges::any_of(tally(known.wanted, locality), is_above);
  };
  if (exceeds(&Process::zone, limits.zone)) complain("too many coordinators in one zone");
  // Without a status, the data centers of other clusters' coordinators are only placeholders.
  const bool knows_centers = std::ranges::none_of(world.db.foreign, &ForeignProcess::is_assumed);
  if (knows_centers && exceeds(&Process::data_center, limits.data_center))
    complain("too many coordinators in one data center");
  if (exceeds(&Process::data_hall, limits.data_hall))
    complain("too many coordinators in one data hall");
  const int wanted = wanted_coordinators(world);
  if (const auto zones = std::ssize(tally(known.wanted, &Process::zone)); zones != wanted) {
    complain(fmt::format("the coordinators are in {} zones, but {} are required", zones, wanted));
  } else if (static_cast<int>(world.db.coordinators.size()) != wanted) {
    complain(fmt::format("there are {} coordinators, but {} are required",
                         world.db.coordinators.size(), wanted));
  }
  check.addresses_ready = check.are_valid || all_listen_as_wanted(world);
  return check;
}

bool holds_coordinator(const World& world, const Member& group) {
  return contains(world.db.coordinators, group.id, &CoordinatorState::held_by);
}

bool uses_names(const World& world) { return world.spec.routing.dns_in_cluster_file; }

int wanted_coordinators(const World& world) {
  return coordinator_count(world.spec.redundancy(),
                           std::max(1, world.spec.database.usable_regions));
}

HardLimits coordinator_limits(const World& world) {
  HardLimits limits;
  limits.zone = 1;
  if (world.spec.database.usable_regions > 1) {
    const int centers = std::max(1, static_cast<int>(data_center_ids(world.spec.database).size()));
    limits.data_center = (wanted_coordinators(world) + centers - 1) / centers;
  } else if (world.spec.redundancy().is_three_data_hall) {
    limits.data_hall = 3;
  }
  return limits;
}

std::string dns_of(const World& world, const Member& group) {
  const Cluster& cluster = *world.snapshot;
  return cluster.dns_name(pod_name(cluster.name, group.process_class, group.number),
                          world.spec.routing);
}

std::string dns_of(const World& world, const Server& server) {
  if (!server.process->dns_name.empty() || server.group == nullptr) return server.process->dns_name;
  // A pod that was made without the headless service answers to no name.
  if (server.group->was_touched && !world.spec.routing.headless_service) return {};
  return dns_of(world, *server.group);
}

const Address* wanted_address(const World& world, const Process& process) {
  return find_by(process.addresses, world.spec.enable_tls, &Address::is_tls);
}

bool all_listen_as_wanted(const World& world) {
  bool all = true;
  for_each_server(world, [&](const Server& server) {
    if (server.process_class == ProcessClass::Test) return;
    all = all && wanted_address(world, *server.process) != nullptr;
  });
  return all;
}

Holders holders(const World& world) {
  const auto& coordinators = world.db.coordinators;
  Holders found{std::vector<Server>(coordinators.size()), std::vector<Server>(coordinators.size())};
  std::unordered_multimap<std::string_view, std::size_t> by_host;
  for (std::size_t i = 0; i < coordinators.size(); ++i)
    by_host.emplace(coordinators[i].address.host, i);
  const auto visit = [&](const Server& server) {
    const Address* wanted = wanted_address(world, *server.process);
    const auto look = [&](const Address& own, const std::string& host) {
      const auto [first, last] = by_host.equal_range(host);
      for (auto at = first; at != last; ++at) {
        const Address& address = coordinators[at->second].address;
        if (address.port != own.port || address.is_tls != own.is_tls) continue;
        found.any[at->second] = server;
        if (&own == wanted) found.wanted[at->second] = server;
      }
    };
    for (const Address& own : server.process->addresses) {
      look(own, own.host);
      if (const std::string name = dns_of(world, server); !name.empty() && name != own.host)
        look(own, name);
    }
  };
  // Mostly they stand where they stood, and nobody else need be asked.
  for (const CoordinatorState& coordinator : coordinators) {
    const Member* group = world.find(coordinator.held_by);
    if (group == nullptr) continue;
    for (const Process& process : group->processes)
      visit({&process, group, &group->id, group->process_class});
  }
  const bool are_known = std::ranges::all_of(
      found.any, [](const Server& server) { return server.process != nullptr; });
  if (!are_known) for_each_server(world, visit);
  return found;
}

// Choosing coordinators and changing them.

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
  step.coordinator_hosts = mapped(choice.addresses, &Address::host);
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

namespace {

/// Each coordinator is the first address of a process. One that the database names is never seen
/// so, and counts as missing: others are chosen sooner.
bool are_seen(const World& world) {
  std::set<std::string> seen;
  for_each_server(world, [&](const Server& server) {
    const auto& addresses = server.process->addresses;
    if (!addresses.empty()) seen.insert(to_string(addresses.front()));
  });
  return std::ranges::all_of(world.db.coordinators, [&](const CoordinatorState& coordinator) {
    return seen.contains(to_string(coordinator.address));
  });
}

}  // namespace

void change_coordinators(World& world) {
  const Reconciler self = Reconciler::ChangeCoordinators;
  if (!world.status.is_configured || world.status.connection_string.empty() ||
      !world.db.coordinators_given) {
    return;
  }
  const CoordinatorCheck check = check_coordinators(world);
  world.pass.coordinators_deferred = !check.are_valid && !check.addresses_ready;
  if (check.are_valid || !check.addresses_ready) return;
  const auto choice =
      world.db.quorum_reachable ? choose_coordinators(world) : fail(unavailable_text(world.db));
  if (!choice) {
    world.block(self, "coordinators", {}, choice.error().message);
    world.delay_pass(2);
    return;
  }
  const OperatorFlags& flags = world.options.flags;
  // Without a process list, a coordinator only looks missing. The gate then waits for the database.
  const bool are_present = are_seen(world) || (!world.db.lists_processes && !world.db.is_available);
  const DatabaseGate gate{
      self,
      are_present ? flags.uptime_for_undesired_coordinator : flags.uptime_for_missing_coordinator,
      are_present, choice->groups};
  if ((!predates(world.spec, since::kCoordinatorWait) && !passes(world, gate)) ||
      !takes_lock(world, self, choice->groups)) {
    world.delay_pass(2);
    return;
  }
  world.release(self, "recovery-age", gate.age);
  set_coordinators(world, self, *choice, "coordinators-invalid", check.problem);
}

}  // namespace ballast::fdb
