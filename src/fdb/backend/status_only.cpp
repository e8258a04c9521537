// SPDX-License-Identifier: BSD-2-Clause
// A snapshot from nothing but `status json`, of a database that may run outside Kubernetes.
//
// The model already knows processes that belong to no process group of the planned object, because
// several objects can share a database. Here all processes are of that kind. So the snapshot has no
// group, pod or volume that would have to be invented, and the assessment of a state is the one
// that every other answer uses. The spec only repeats how the database is configured.
#include <algorithm>
#include <map>
#include <tuple>

#include "core/find.hpp"
#include "fdb/backend/disks.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/names.hpp"
#include "operators/input/sources.hpp"

namespace ballast::fdb {
namespace {

/// Only the operator gives a process an instance ID, which also stands for the volume of its pod.
/// Any other process is named by its address.
void name_processes(std::vector<ForeignProcess>& processes) {
  std::vector<Process*> loose;
  for (ForeignProcess& other : processes) {
    Process& process = other.process;
    if (!other.group.empty() || process.zone.empty() || process.addresses.empty()) continue;
    other.group = to_string(process.addresses.front());
    loose.push_back(&process);
  }
  identify_disks(std::move(loose));

  // The processes of a disk stand together, and the first one stands for the disk.
  std::ranges::stable_sort(processes, {}, [](const ForeignProcess& other) {
    const Process& process = other.process;
    const bool is_loose = !process.disk.empty();
    return std::tuple(is_loose ? process.disk : other.group, is_loose && !process.has_storage_role,
                      other.group);
  });
}

void describe_by_status(Cluster& cluster) {
  const Database& db = cluster.database;
  ClusterSpec& spec = cluster.spec;
  cluster.status.is_configured = true;
  cluster.status.connection_string = db.connection_string;
  if (db.configuration) spec.database = *db.configuration;
  spec.automation.replacements.enabled = false;

  std::map<Version, int> versions;
  for (const ForeignProcess& other : db.foreign) {
    if (const auto version = parse_version(other.process.version)) ++versions[*version];
  }
  spec.version = cluster.status.running_version = most_common(versions).value_or(spec.version);

  // New coordinators must have addresses of the same form as the present ones.
  if (db.coordinators.empty()) return;
  const Address& address = db.coordinators.front().address;
  spec.enable_tls = address.is_tls;
  spec.routing.dns_in_cluster_file = !is_ip(address.host);
  cluster.status.required = {.tls = address.is_tls, .non_tls = !address.is_tls};
}

}  // namespace

LoadResult load_status(const operators::InputSet& inputs, std::optional<Time> now) {
  const auto reject = [](const char* code, std::string message, Place place) {
    return std::unexpected(
        std::vector<Diagnostic>{{code, "", std::move(message), std::move(place)}});
  };
  const operators::Source& source = inputs.responses.back();
  const auto& documents = source.documents();
  if (!documents) return reject("F001", documents.error().message, documents.error().place);
  if (documents->size() != 1)
    return reject("F001", "expected one document, the output of status json",
                  {source.name(), 1, 1});

  Loaded loaded;
  Cluster& cluster = loaded.snapshot;
  const doc::Tree& status = loaded.status_document = documents->front();
  operators::Diagnostics errors;
  operators::Diagnostics ignored;
  const doc::Tree no_fields = doc::Tree::map();
  cluster.spec = read_spec(&no_fields, "", false, false, {&ignored, nullptr, nullptr, kReadCodes});
  loaded.collected = database_time(status);
  cluster.now = now.value_or(loaded.collected.value_or(inputs.clock));
  read_database(status, cluster, now, {&errors, &cluster.notes, nullptr, kReadCodes});
  if (!errors.empty()) return std::unexpected(errors.told());

  Database& db = cluster.database;
  if (db.is_available && (db.foreign.empty() || db.coordinators.empty() || !db.configuration))
    return reject(
        "F003",
        "the processes, the coordinators or the configuration are missing; give the whole "
        "output of status json",
        status.place());
  name_processes(db.foreign);
  describe_by_status(cluster);
  loaded.desired = cluster.spec;

  const auto connection = parse_connection_string(db.connection_string);
  cluster.name = connection ? connection->name : "the database";
  cluster.name_space.clear();
  cluster.assumptions = inputs.assumptions;
  cluster.assumptions.push_back(
      {operators::kDatabaseOnly,
       "no process has stopped in the last minute, and the hosts, pods and operator have no "
       "problem (only the database's status was given)"});
  return loaded;
}

}  // namespace ballast::fdb
