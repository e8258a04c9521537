// SPDX-License-Identifier: BSD-2-Clause
// Stand-ins for the inputs that were not given.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/server_config.hpp"
#include "fdb/model/startup.hpp"

namespace ballast::fdb {

// Kinds of input that were not given stand for healthy objects; conditions of the snapshot stay.

namespace {

/// Whether the status says which processes run.
bool knows_processes(const Cluster& cluster) {
  return cluster.given.database && cluster.database.lists_processes;
}

void carry_conditions(const Cluster& cluster, ProcessGroup& group) {
  group.carried = group.conditions;
  if (cluster.given.pods) {
    for (const Condition c : {Condition::PodPending, Condition::PodFailing, Condition::MissingPod})
      group.carried.clear(c);
  }
  if (cluster.given.volumes) group.carried.clear(Condition::MissingPvc);
  if (knows_processes(cluster)) group.carried.clear(Condition::MissingProcesses);
}

bool is_assumed_gone(const ProcessGroup& group) {
  return group.conditions.has(Condition::ResourcesTerminating) && group.is_leaving();
}

void assume_pod(const Cluster& cluster, ProcessGroup& group) {
  Pod pod = templated_pod(cluster.spec, cluster.name, group);
  pod.is_assumed = true;
  if (!group.processes.empty()) pod.servers = static_cast<int>(group.processes.size());
  if (group.conditions.has(Condition::PodPending)) pod.phase = Phase::Pending;
  group.pod = std::move(pod);
}

void assume_volume(const Cluster& cluster, ProcessGroup& group) {
  group.volume = templated_volume(cluster.spec, cluster.name, group);
  group.volume->is_assumed = true;
}

void assume_processes(const Cluster& cluster, ProcessGroup& group) {
  if (!group.pod || group.pod->phase == Phase::Pending ||
      group.conditions.has(Condition::MissingProcesses))
    return;
  std::string host = group.addresses.empty() ? std::string() : group.addresses.back();
  if ((host.empty() || cluster.given.database) && !group.pod->public_ips.empty())
    host = group.pod->public_ips.front();
  const Localities derived = localities_of(cluster.spec, {cluster, cluster.spec, group});
  // A placeholder would hide that pods share a zone.
  const bool is_placeholder = group.fault_domain.empty() || group.fault_domain.starts_with('<');
  if (is_placeholder && derived.zone.is_known() && !derived.zone.text.empty() &&
      !derived.zone.is_node_name() && !cluster.spec.uses_distribution())
    group.fault_domain = derived.zone.text;
  for (int i = 1; i <= group.pod->servers; ++i) {
    Process process;
    process.number = i;
    process.process_class = group.process_class;
    process.zone = group.fault_domain.empty() ? own_zone(group.id) : group.fault_domain;
    process.machine = group.pod->node;
    process.data_center =
        derived.data_center.is_known() ? derived.data_center.text : "<unknown data center>";
    process.data_hall =
        derived.data_hall.is_known() ? derived.data_hall.text : "<hall of " + group.id + ">";
    process.is_excluded = group.is_excluded();
    if (cluster.spec.routing.dns_localities)
      process.dns_name = cluster.dns_name(group.pod->name, cluster.spec.routing);
    if (!host.empty()) process.addresses = addresses_of(cluster.status.required, host, i);
    group.processes.push_back(std::move(process));
  }
}

/// Coordinators as the connection string names them, by IP or by DNS name.
void assume_coordinators(Cluster& cluster) {
  Database& db = cluster.database;
  const auto connection = parse_connection_string(cluster.status.connection_string);
  if (!connection || db.coordinators_given) return;
  db.coordinators_given = true;
  for (const Address& address : connection->coordinators)
    db.coordinators.push_back({address, true});
  for (ProcessGroup& group : cluster.groups) {
    const std::string dns = pod_name(cluster.name, group.process_class, group.number) + ".";
    for (Process& process : group.processes) {
      for (const Address& address : connection->coordinators) {
        const bool by_ip = contains(process.addresses, address);
        const bool by_name = process.number == 1 && address.host.rfind(dns, 0) == 0;
        process.is_coordinator = process.is_coordinator || by_ip || by_name;
      }
    }
  }
}

bool is_known(const Cluster& cluster, const Address& address) {
  const auto answers = [&](const Process& process) {
    Address named = process.addresses.empty() ? Address{} : process.addresses.front();
    named.host = process.dns_name;
    return named == address || contains(process.addresses, address);
  };
  for (const ProcessGroup& group : cluster.groups) {
    if (std::ranges::any_of(group.processes, answers)) return true;
  }
  return std::ranges::any_of(cluster.database.foreign, answers, &ForeignProcess::process);
}

/// Coordinators that the connection string names and that no own process holds stand, where no
/// status was given, for healthy servers of the other objects, evenly over their places.
void assume_foreign_coordinators(Cluster& cluster) {
  if (knows_processes(cluster) || !cluster.spec.shares_database()) return;
  const auto centers = filtered(data_center_ids(cluster.spec.database), [&](const std::string& id) {
    return id != cluster.spec.data_center;
  });
  std::size_t i = 0;
  for (const CoordinatorState& coordinator : cluster.database.coordinators) {
    if (is_known(cluster, coordinator.address)) continue;
    const Address& address = coordinator.address;
    ForeignProcess other;
    other.is_assumed = true;
    other.group = "<server at " + address.host + ">";
    other.process.process_class = ProcessClass::Coordinator;
    for (const ProcessClass c : {ProcessClass::Log, ProcessClass::Storage}) {
      if (cluster.spec.is_eligible_coordinator(c)) other.process.process_class = c;
    }
    other.process.addresses = {address};
    // Whether a server that is listed by its IP address also has a name is unknown.
    if (cluster.spec.routing.dns_in_cluster_file && !is_ip(address.host))
      other.process.dns_name = address.host;
    other.process.is_coordinator = true;
    other.process.zone = own_zone(address.host);
    if (!centers.empty()) other.process.data_center = centers[i % centers.size()];
    if (!cluster.spec.data_hall.empty())
      other.process.data_hall = fmt::format("<another hall {}>", i % 2 + 1);
    ++i;
    cluster.database.foreign.push_back(std::move(other));
  }
  std::ranges::stable_sort(cluster.database.foreign, {}, &ForeignProcess::group);
}

void assume_exclusions(Cluster& cluster) {
  for (const ProcessGroup& group : cluster.groups) {
    if (!group.is_leaving() || group.exclusion_skipped) continue;
    if (cluster.spec.excludes_by_locality(cluster.status.running_version)) {
      cluster.database.exclusions.insert(locality_target(group.id));
    }
    cluster.database.exclusions.insert(group.addresses.begin(), group.addresses.end());
  }
}

/// Records that two inputs contradict each other.
void disagree(Cluster& cluster, std::string text) {
  cluster.disagreements.push_back({"status-disagrees", std::move(text)});
}

void note_counts(Cluster& cluster) {
  for (std::size_t i = 0; cluster.status.counts && i < kClassCount; ++i) {
    const int noted = (*cluster.status.counts)[i];
    const auto found =
        std::ranges::count(cluster.groups, class_at(i), &ProcessGroup::process_class);
    if (noted == found) continue;
    disagree(cluster, fmt::format("status.processCounts has {} of class {}, but {} were found",
                                  noted, name(class_at(i)), found));
  }
}

/// A failure that a second input confirms is a problem of the cluster, not of the inputs.
void note_disagreements(Cluster& cluster) {
  for (ProcessGroup& group : cluster.groups) {
    if (group.is_leaving()) continue;
    const bool is_silent = knows_processes(cluster) && group.processes.empty();
    const bool is_pod_down = !group.pod || group.pod->phase != Phase::Running ||
                             !group.pod->is_ready || group.pod->terminating_since;
    const auto has = [&](Condition c) { return group.conditions.has(c); };
    if (cluster.given.pods && !group.pod && !has(Condition::MissingPod) && !is_silent) {
      disagree(cluster, group.id + " has no pod");
      // The plan follows the worse input, and no process runs without its pod.
      group.processes.clear();
    }
    if (cluster.given.volumes && is_stateful(group.process_class) && !group.volume &&
        !has(Condition::MissingPvc))
      disagree(cluster, group.id + " has no PVC");
    if (is_silent && !is_pod_down && !has(Condition::MissingProcesses) &&
        !has(Condition::PodFailing))
      disagree(cluster, group.id + " does not report to the database");
  }
  for (const CoordinatorState& coordinator : cluster.database.coordinators) {
    const auto has_failed_there = [&](const ProcessGroup& group) {
      const std::string& host = coordinator.address.host;
      return group.processes.empty() &&
             (contains(group.addresses, host) ||
              host.starts_with(pod_name(cluster.name, group.process_class, group.number) + "."));
    };
    if (coordinator.is_reachable && !is_known(cluster, coordinator.address) &&
        std::ranges::none_of(cluster.groups, has_failed_there) && !cluster.groups.empty() &&
        cluster.database.lists_processes)
      disagree(cluster, "coordinator " + to_string(coordinator.address) +
                            " is not a process of the database");
  }
}

}  // namespace

void note_foreign(Cluster& cluster, const std::set<std::string>& of_peers) {
  const auto& foreign = cluster.database.foreign;
  if (foreign.empty() || foreign.front().is_assumed) return;
  const bool is_shared = cluster.spec.shares_database();
  std::map<std::string, int> places;
  std::vector<std::string> strangers;
  for (const ForeignProcess& other : foreign) {
    if (of_peers.contains(other.group)) continue;
    const Process& process = other.process;
    const bool is_elsewhere =
        !process.data_center.empty() && process.data_center != cluster.spec.data_center;
    if (!other.group.empty() && (is_shared || is_elsewhere)) {
      ++places[!process.data_center.empty() ? process.data_center : process.data_hall];
      continue;
    }
    const std::string address =
        process.addresses.empty() ? "no address" : to_string(process.addresses.front());
    if (process.process_class == ProcessClass::Test &&
        cluster.database.messages.contains("unreachable_processes") && other.group.empty()) {
      if (!release_of(cluster.status.running_version).forgets_dead_testers) {
        cluster.disagreements.push_back(
            {"unreachable-tester",
             fmt::format("the test process at {} is unreachable. The operator restarts the cluster "
                         "controller to remove it from the status, which causes a recovery",
                         address)});
      }
      continue;
    }
    strangers.push_back(other.group.empty() ? address
                                            : fmt::format("{} ({})", address, other.group));
  }
  if (!places.empty()) {
    const int sum = sum_of(places, [](const auto& place) { return place.second; });
    places.erase("");
    const std::string parts = joined(places, ", ", [](const auto& place) {
      return fmt::format("{} in {}", place.second, place.first);
    });
    cluster.notes.push_back(
        {"foreign-processes",
         fmt::format("{} processes of the database belong to other FoundationDBClusters{}", sum,
                     parts.empty() ? "" : ": " + parts)});
  }
  if (strangers.empty()) return;
  disagree(cluster, fmt::format("{} process{} no known instance_id: {}", strangers.size(),
                                strangers.size() == 1 ? " has" : "es have", listed(strangers, 3)));
}

void assume_absent(Cluster& cluster) {
  if (!cluster.given.services && !cluster.groups.empty()) {
    cluster.has_headless_service = cluster.spec.routing.headless_service;
  }
  for (ProcessGroup& group : cluster.groups) {
    carry_conditions(cluster, group);
    for (const Process& process : group.processes) {
      if (!process.zone.empty()) group.fault_domain = process.zone;
    }
    const bool gone = is_assumed_gone(group);
    if (!cluster.given.pods && !gone && !group.conditions.has(Condition::MissingPod))
      assume_pod(cluster, group);
    if (!cluster.given.volumes && !gone && is_stateful(group.process_class) &&
        !group.conditions.has(Condition::MissingPvc)) {
      assume_volume(cluster, group);
    }
    if (!cluster.given.services)
      group.has_service = cluster.spec.routing.public_ip_source == IpSource::Service && !gone;
    if (group.pod && group.pod->is_assumed && !group.addresses.empty())
      group.pod->public_ips = group.addresses;
    if (!knows_processes(cluster)) assume_processes(cluster, group);
  }
  assume_coordinators(cluster);
  assume_foreign_coordinators(cluster);
  if (!knows_processes(cluster) && !cluster.database.configuration) assume_exclusions(cluster);
  if (cluster.given.database && !knows_processes(cluster) && !cluster.groups.empty()) {
    cluster.assumptions.push_back(
        {"processes-assumed",
         "the processes in running pods are healthy (the status lists no processes)"});
  }
  if (!cluster.database.configuration && cluster.status.is_configured) {
    cluster.database.configuration =
        cluster.status.configuration.value_or(normalised_configuration(cluster.spec));
  }
  if (cluster.status.connection_string.empty()) {
    cluster.status.connection_string = cluster.database.connection_string;
    if (cluster.status.connection_string.empty() && cluster.status.is_configured &&
        !cluster.groups.empty()) {
      std::string name = cluster.name;
      std::replace(name.begin(), name.end(), '-', '_');
      ConnectionString unknown{name, "<unknown>", {}};
      for (const CoordinatorState& coordinator : cluster.database.coordinators)
        unknown.coordinators.push_back(coordinator.address);
      cluster.status.connection_string = to_string(unknown);
    }
  }
  note_counts(cluster);
  note_disagreements(cluster);
}

namespace {

std::set<std::string> assumed_ids(const ClusterSpec& spec, const ClusterSpec& desired,
                                  ProcessClass c) {
  const auto count = static_cast<std::size_t>(wanted_pods(spec)[index(c)]);
  std::set<std::string> ids;
  const auto add = [&](const std::string& id) {
    const bool is_removed = contains(spec.groups_to_remove, id) ||
                            contains(spec.groups_to_remove_without_exclusion, id);
    if (ids.size() < count && !is_removed) ids.insert(id);
  };
  for (const auto* list :
       {&desired.groups_to_remove, &desired.groups_to_remove_without_exclusion}) {
    for (const std::string& id : *list) {
      if (is_group_id(id, spec.group_prefix, c)) add(id);
    }
  }
  for (int number = 1; ids.size() < count; ++number) add(group_id(spec.group_prefix, c, number));
  return ids;
}

/// Leaves the coordinators unknown if the cluster's own groups cannot hold all of them.
void assume_connection_string(Cluster& cluster) {
  const ClusterSpec& spec = cluster.spec;
  std::vector<const ProcessGroup*> candidates;
  for (const ProcessGroup& group : cluster.groups) {
    if (spec.is_eligible_coordinator(group.process_class)) candidates.push_back(&group);
  }
  std::ranges::stable_sort(candidates, std::greater<>(), [&](const ProcessGroup* group) {
    return spec.coordinator_priority(group->process_class);
  });
  const auto count =
      static_cast<std::size_t>(coordinator_count(spec.redundancy(), spec.database.usable_regions));
  if (spec.shares_database() || spec.redundancy().is_three_data_hall || spec.uses_distribution() ||
      candidates.size() < count)
    return;
  candidates.resize(count);
  ConnectionString connection{cluster.name, "assumed", {}};
  std::ranges::replace(connection.name, '-', '_');
  for (const ProcessGroup* group : candidates) {
    const std::string pod = pod_name(cluster.name, group->process_class, group->number);
    connection.coordinators.push_back(
        {spec.routing.dns_in_cluster_file ? cluster.dns_name(pod, spec.routing)
                                          : group->addresses.front(),
         spec.enable_tls ? tls_port(1) : plain_port(1), spec.enable_tls});
  }
  cluster.status.connection_string = to_string(connection);
}

}  // namespace

void assume_running(Cluster& cluster, const ClusterSpec& desired) {
  const Distribution& packing = cluster.spec.fault_domain.distribution;
  // Adding the groups in the order of their IDs avoids moving the ones that are already there.
  std::map<std::string, ProcessClass> classes;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    for (const std::string& id : assumed_ids(cluster.spec, desired, class_at(i)))
      classes.emplace(id, class_at(i));
  }
  int host = 0;
  PerClass<int> placed{};
  for (const auto& [id, c] : classes) {
    ProcessGroup& group = group_for(cluster, id, c);
    ++host;
    // 198.18.0.0/15 is reserved for benchmarks, so nobody mistakes these for real addresses.
    group.addresses = {
        fmt::format("198.{}.{}.{}", 18 + host / 65536, host / 256 % 256, host % 256)};
    // The operator removes all groups without a zone at once, so each needs a placeholder.
    group.fault_domain =
        packing.enabled
            ? fmt::format("{}-{}", name(c), placed[index(c)]++ % std::max(1, packing.domains))
            : own_zone(id);
  }
  cluster.status.is_configured = true;
  assume_connection_string(cluster);
  cluster.assumptions.push_back(
      {"cluster-assumed",
       "a healthy cluster runs with the current spec (the FoundationDBCluster has no status); "
       "process group IDs, addresses, zones and coordinators are placeholders"});
}

}  // namespace ballast::fdb
