// SPDX-License-Identifier: BSD-2-Clause
// Steps that only matter while versions change, and the first cluster file.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "core/contains.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/operator/coordinators.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/simulation/operator/upgrade.hpp"

namespace ballast::fdb {

namespace {

/// The operator's guess: a client with a newer library also has the desired one.
bool speaks(const std::optional<Version>& client, const Version& wanted) {
  return client && (is_protocol_compatible(*client, wanted) || *client >= wanted);
}

/// Hosts of the database's own servers: an fdbcli in one of their pods is no client to wait for.
std::set<std::string> own_hosts(const World& world) {
  std::set<std::string> hosts;
  for_each_server(world, [&](const Server& server) {
    if (!server.process->addresses.empty()) hosts.insert(server.process->addresses.front().host);
  });
  return hosts;
}

std::string host_of_client(const Client& client) {
  return parse_address(client.first).value_or(Address()).host;
}

}  // namespace

std::string pod_of_client(const World& world, const Client& client) {
  const std::string host = host_of_client(client);
  for (const ProcessGroup& group : world.snapshot->groups) {
    const auto is_there = [&](const Process& process) {
      return contains(process.addresses, host, &Address::host);
    };
    if (group.pod && !host.empty() &&
        (group.pod->own_ip == host || std::ranges::any_of(group.processes, is_there)))
      return group.pod->name;
  }
  for (const ForeignProcess& other : world.snapshot->database.foreign) {
    if (contains(other.process.addresses, host, &Address::host)) return other.group;
  }
  return "";
}

bool is_backup_agent(const World& world, const Client& client) {
  const std::string host = host_of_client(client);
  return !host.empty() && contains(world.db.backups.agents, host, &BackupAgent::host);
}

std::string client_text(const World& world, const Client& client) {
  const std::string pod = pod_of_client(world, client);
  return fmt::format("{} ({}{})", client.first, client.second,
                     is_backup_agent(world, client) ? ", in the pod of a backup agent"
                     : pod.empty()                  ? ""
                                                    : ", in the cluster's own pod " + pod);
}

std::vector<std::pair<std::string, std::string>> unsupported_clients(const World& world) {
  const auto& ignored = world.spec.automation.ignored_log_groups;
  const std::set<std::string> hosts = own_hosts(world);
  std::vector<std::pair<std::string, std::string>> unable;
  std::set<std::pair<std::string, std::string>> seen;
  for (const ClientVersion& version : world.db.clients) {
    if (version.protocol == "Unknown") continue;
    if (speaks(parse_version(version.version), world.spec.version)) continue;
    for (const auto& client : version.clients) {
      if (contains(ignored, client.second)) continue;
      const auto address = parse_address(client.first);
      if (address && hosts.contains(address->host)) continue;
      if (seen.insert(client).second) unable.push_back(client);
    }
  }
  return unable;
}

namespace {

/// The version that most servers of the database report, the newer one of two with as many; nothing
/// where none does.
std::optional<Version> reported_version(const World& world) {
  std::map<Version, int> servers;
  std::string_view text;  // mostly the same for all
  int* number = nullptr;
  for_each_server(world, [&](const Server& server) {
    if (number == nullptr || server.process->version != text) {
      text = server.process->version;
      const auto version = parse_version(text);
      number = version ? &servers[*version] : nullptr;
    }
    if (number != nullptr) ++*number;
  });
  return most_common(servers);
}

}  // namespace

void follow_running_version(World& world) {
  // Servers change their version with their pods only; those of other objects at any time.
  if (!(world.pods_changed || world.has_peers)) return;
  if (world.is_upgrading && !world.db.is_given) return;
  const Version running = reported_version(world).value_or(
      world.db.is_given ? world.status.running_version : world.spec.version);
  // A release candidate counts as the release that the status of the object names.
  if (world.status.running_version == running ||
      world.status.running_version == Version{running.major, running.minor, running.patch})
    return;
  world.set_status(&ClusterStatus::running_version, running);
  // The status of a snapshot that was taken right after the restart still has the old version.
  world.is_upgrading = !is_protocol_compatible(running, world.spec.version);
}

void check_client_compatibility(World& world) {
  if (!world.is_upgrading) return;
  const bool is_downgrade = world.spec.version < world.status.running_version;
  if (world.spec.ignore_upgradability &&
      !(is_downgrade && predates(world.spec, since::kForcedDowngrade)))
    return;
  const Reconciler self = Reconciler::CheckClientCompatibility;
  const Version& running = world.status.running_version;
  if (is_downgrade) {
    world.block(self, "downgrade", {},
                fmt::format("the operator does not downgrade from {} to {}, and it stops "
                            "reconciling until the spec is reverted",
                            to_string(running), to_string(world.spec.version)));
    world.end_pass(60);
    return;
  }
  const std::string unsupported = joined(
      unsupported_clients(world), ", ", [&](const Client& one) { return client_text(world, one); });
  if (unsupported.empty()) return;
  world.block(
      self, "client-versions", {},
      "these clients do not support version " + to_string(world.spec.version) + ": " + unsupported);
  world.end_pass(60);
}

void update_sidecars(World& world) {
  if (!world.is_upgrading) return;
  std::vector<std::string> changed;
  for (Member& group : world.groups) {
    if (group.conditions.has(Condition::ResourcesTerminating)) continue;
    if (!group.pod || group.pod->image_type != world.spec.image_type ||
        group.pod->sidecar_version == to_string(world.spec.version))
      continue;
    world.edit(group).pod->sidecar_version = to_string(world.spec.version);
    changed.push_back(group.id);
  }
  if (changed.empty()) return;
  TraceStep& step =
      world.emit(Reconciler::UpdateSidecarVersions, Action::UpdateSidecarImage, std::move(changed));
  step.reason = "version";
  record_change(step.changes, image_change(kSidecarName, world.snapshot->spec.sidecar_image,
                                           world.spec.sidecar_image));
  step.because =
      "the sidecars copy the new binaries before the processes restart; no pod is recreated";
}

void remove_incompatible_processes(World& world) {
  if (!world.options.flags.restart_incompatible || world.db.incompatible_connections.empty())
    return;
  std::vector<std::string> wrong;
  for (Member& group : world.groups) {
    if (!group.pod || group.pod_created || group.was_touched || !group.processes.empty()) continue;
    if (group.pod->version.empty() || group.pod->version == to_string(world.status.running_version))
      continue;
    const auto is_own = [&](const Address& a) { return contains(group.addresses, a.host); };
    if (std::ranges::none_of(world.db.incompatible_connections, is_own)) continue;
    world.edit(group).pod_deleted = true;
    wrong.push_back(group.id);
  }
  if (wrong.empty()) return;
  world.emit(Reconciler::RemoveIncompatibleProcesses, Action::DeletePod, std::move(wrong)).because =
      "their processes use a different protocol version than the database";
}

void generate_cluster_file(World& world) {
  if (!world.status.connection_string.empty() || world.status.is_configured) return;
  const Reconciler self = Reconciler::GenerateInitialClusterFile;
  // join_database() leaves this to us if the seed names a database that was never configured.
  if (!world.spec.seed_connection_string.empty()) {
    world.set_status(&ClusterStatus::connection_string, world.spec.seed_connection_string);
    world.emit(self, Action::SetStatus, {}, "connectionString ->" + world.status.connection_string)
        .because = "the spec sets a connection string";
    return;
  }
  // Servers do not run yet: pods stand for them.
  World pods = world;
  for (Member& group : pods.groups) {
    if (!group.pod || group.pod_created || group.is_marked() || !group.processes.empty()) continue;
    start_processes(pods, group);
    for (Process& process : group.processes) process.zone = zone_or_own(group);
  }
  // The first three do for three data halls; the rest follows once the halls are known.
  if (pods.spec.redundancy().is_three_data_hall) pods.spec.database.redundancy_mode = "double";
  const auto choice = choose_coordinators(pods);
  if (!choice) {
    world.block(self, "coordinators", {}, choice.error().message);
    world.end_pass(15);
    return;
  }
  std::string name = world.snapshot->name;
  std::replace(name.begin(), name.end(), '-', '_');
  world.set_status(&ClusterStatus::connection_string,
                   to_string(ConnectionString{name, "<random>", choice->addresses}));
  for (const Address& address : choice->addresses) world.db.coordinators.push_back({address, true});
  world.db.coordinators_given = true;
  TraceStep& step = world.emit(self, Action::SetStatus, {},
                               "connectionString ->" + world.status.connection_string);
  step.because = "the first coordinators are chosen among the running pods";
}

}  // namespace ballast::fdb
