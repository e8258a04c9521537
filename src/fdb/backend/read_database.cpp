// SPDX-License-Identifier: BSD-2-Clause
// The database's machine-readable status.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/fdb/backend/readers.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/identity.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

constexpr std::int64_t kMostServers = 10'000;  ///< of a pod; more are no numbers of servers

std::optional<std::int64_t> whole_at(const Tree& node,
                                     std::initializer_list<std::string_view> path) {
  const Tree& found = value_at(node, path);
  if (const auto value = found.as_int()) return value;
  const auto value = found.as_double();
  if (!value || std::abs(*value) > 9e18) return std::nullopt;
  return static_cast<std::int64_t>(*value);
}

bool flag_at(const Tree& node, std::initializer_list<std::string_view> path, bool fallback) {
  return value_at(node, path).as_bool().value_or(fallback);
}

void read_roles(const Tree& node, Process& process) {
  for (const Tree& role : items_of(node.at({"roles"}))) {
    const std::string kind = text_at(role, {"role"});
    if (kind == "coordinator") {
      process.is_coordinator = true;
      continue;
    }
    process.has_role = true;
    process.has_storage_role = process.has_storage_role || kind == "storage";
    process.has_log_role = process.has_log_role || kind == "log";
    if (kind != "storage") continue;
    add_known(process.stored_bytes, whole_at(role, {"stored_bytes"}));
    add_known(process.used_bytes, whole_at(role, {"kvstore_used_bytes"}));
    process.store_free_bytes = whole_at(role, {"kvstore_free_bytes"});
    process.store_total_bytes = whole_at(role, {"kvstore_total_bytes"});
    const auto available = whole_at(role, {"kvstore_available_bytes"});
    if (available && process.store_free_bytes.value_or(-1) >= 0 &&
        *available > *process.store_free_bytes)
      process.reusable_bytes = *available - *process.store_free_bytes;
  }
}

/// Addresses of a process: the one it is known by, and what the start command adds.
void read_addresses(const Tree& node, Process& process) {
  const auto add_address = [&](std::string_view text) {
    if (const auto address = parse_address(text)) append_once(process.addresses, *address);
  };
  add_address(text_at(node, {"address"}));
  constexpr std::string_view kOption = "--public_address=";
  const auto at = process.command_line.find(kOption);
  if (at == std::string::npos) return;
  std::string_view rest = std::string_view(process.command_line).substr(at + kOption.size());
  rest = rest.substr(0, rest.find(' '));
  for (const std::string_view address : split(rest, ',')) add_address(address);
}

Process read_process(const Tree& node, Time now) {
  Process process;
  process.process_class =
      parse_process_class(text_at(node, {"class_type"})).value_or(ProcessClass::Unset);
  process.command_line = text_at(node, {"command_line"});
  process.version = text_at(node, {"version"});
  process.zone = text_at(node, {"locality", "zoneid"});
  process.machine = text_at(node, {"locality", "machineid"});
  process.data_center = text_at(node, {"locality", "dcid"});
  process.data_hall = text_at(node, {"locality", "data_hall"});
  process.dns_name = text_at(node, {"locality", "dns_name"});
  process.is_excluded = flag_at(node, {"excluded"}, false);
  process.run_loop_busy = value_at(node, {"run_loop_busy"}).as_double().value_or(0);
  if (const auto uptime = whole_at(node, {"uptime_seconds"})) process.started = now - *uptime;
  process.disk_free_bytes = whole_at(node, {"disk", "free_bytes"});
  process.disk_total_bytes = whole_at(node, {"disk", "total_bytes"});
  for (const Tree& message : items_of(node.at({"messages"}))) {
    const std::string kind = text_at(message, {"name"});
    process.has_io_error = process.has_io_error || kind == "io_error" || kind == "io_timeout";
  }
  read_roles(node, process);
  read_addresses(node, process);
  const std::string id = text_at(node, {"locality", "process_id"});
  const std::string group = group_of_process_id(id);
  if (!id.empty() && group != id) {
    if (const auto number = whole_number(std::string_view(id).substr(group.size() + 1)))
      process.number = static_cast<int>(std::clamp<std::int64_t>(*number, 0, kMostServers));
  }
  return process;
}

/// A key that no process has was not given; one that only some lack tells of trouble there.
void mark_incomplete(Cluster& cluster) {
  bool any_command = false;
  bool any_version = false;
  for (const ProcessGroup& group : cluster.groups) {
    for (const Process& process : group.processes) {
      any_command = any_command || !process.command_line.empty();
      any_version = any_version || !process.version.empty();
    }
  }
  for (ProcessGroup& group : cluster.groups) {
    for (Process& process : group.processes) {
      process.is_incomplete =
          (any_command && process.command_line.empty()) || (any_version && process.version.empty());
    }
  }
}

void read_processes_of(const Tree& document, Cluster& cluster, Time now,
                       const ReadContext& context) {
  const Tree* list = document.at({"cluster", "processes"});
  const bool is_empty = list != nullptr && list->is_map() && list->entries().empty();
  if (list == nullptr || (is_empty && !cluster.database.is_available)) {
    cluster.database.lists_processes = false;
    return;
  }
  if (!list->is_map()) {
    context.errors->add("F004", "cluster.processes", "expected a mapping", list->place());
    return;
  }
  std::size_t known = 0;
  std::size_t named = 0;
  for (const auto& [key, node] : list->entries()) {
    if (!node.is_map()) {
      context.errors->add("F004", "cluster.processes." + key, "expected a mapping", node.place());
      continue;
    }
    Process process = read_process(node, now);
    std::string id = text_at(node, {"locality", "instance_id"});
    if (id.empty()) id = group_of_process_id(text_at(node, {"locality", "process_id"}));
    const bool is_elsewhere = !cluster.spec.data_center.empty() && !process.data_center.empty() &&
                              process.data_center != cluster.spec.data_center;
    named += id.empty() || is_elsewhere ? 0U : 1U;
    ProcessGroup* group =
        id.empty() || is_elsewhere ? nullptr : const_cast<ProcessGroup*>(cluster.find(id));
    if (group == nullptr) {
      cluster.database.foreign.push_back({std::move(id), std::move(process), false});
      continue;
    }
    ++known;
    group->processes.push_back(std::move(process));
  }
  std::ranges::stable_sort(cluster.database.foreign, {}, [](const ForeignProcess& f) {
    return std::tie(f.group, f.process.number);
  });
  if (known == 0 && named > 0 && !cluster.groups.empty() && !cluster.spec.shares_database()) {
    context.errors->add("F016", "cluster.processes",
                        "none of the processes belongs to a process group of " + cluster.name,
                        list->place());
  }
  mark_incomplete(cluster);
  for (ProcessGroup& group : cluster.groups) {
    std::ranges::sort(group.processes, {}, [](const Process& p) {
      return std::pair(p.number, p.addresses.empty() ? 0 : p.addresses.front().port);
    });
  }
}

void read_coordinators(const Tree& document, Cluster& cluster) {
  Database& db = cluster.database;
  db.quorum_reachable = flag_at(document, {"client", "coordinators", "quorum_reachable"}, true);
  const Tree* list = document.at({"client", "coordinators", "coordinators"});
  if (list == nullptr || !list->is_list()) return;
  db.coordinators_given = true;
  for (const Tree& node : list->items()) {
    const auto address = parse_address(text_at(node, {"address"}));
    if (address) db.coordinators.push_back({*address, flag_at(node, {"reachable"}, true)});
  }
}

/// Coordinators by role; by address where no role names one.
void mark_coordinators(Cluster& cluster) {
  if (std::ranges::any_of(cluster.groups, &ProcessGroup::is_coordinator)) return;
  for (ProcessGroup& group : cluster.groups) {
    for (Process& process : group.processes) {
      for (const CoordinatorState& coordinator : cluster.database.coordinators) {
        Address named = process.addresses.empty() ? Address{} : process.addresses.front();
        const bool same = named == coordinator.address;
        named.host = process.dns_name;
        process.is_coordinator = process.is_coordinator || same ||
                                 (!process.dns_name.empty() && named == coordinator.address);
      }
    }
  }
}

void read_logs(const Tree& document, Database& db) {
  const Tree* list = document.at({"cluster", "logs"});
  if (list == nullptr || !list->is_list()) return;
  db.logs.emplace();
  for (const Tree& node : list->items()) {
    const auto number = [&](std::string_view key) {
      return static_cast<int>(whole_at(node, {key}).value_or(0));
    };
    db.logs->push_back(
        {number("log_replication_factor"), number("log_fault_tolerance"),
         number("remote_log_replication_factor"), number("remote_log_fault_tolerance"),
         number("satellite_log_replication_factor"), number("satellite_log_fault_tolerance")});
  }
}

void read_data(const Tree& document, Database& db) {
  const Tree* data = document.at({"cluster", "data"});
  if (data == nullptr || !data->is_map()) return;
  db.total_kv_bytes = whole_at(*data, {"total_kv_size_bytes"});
  db.total_disk_used_bytes = whole_at(*data, {"total_disk_used_bytes"});
  db.data_is_healthy = flag_at(*data, {"state", "healthy"}, true);
  if (data->find("team_trackers") == nullptr) return;
  db.replicas_remaining.emplace();
  for (const Tree& tracker : items_of(data->at({"team_trackers"}))) {
    const auto least = whole_at(tracker, {"state", "min_replicas_remaining"});
    if (least) db.replicas_remaining->push_back(static_cast<int>(*least));
  }
}

void read_clients(const Tree& document, Database& db) {
  for (const Tree& node : items_of(document.at({"cluster", "clients", "supported_versions"}))) {
    ClientVersion version{
        text_at(node, {"client_version"}), text_at(node, {"protocol_version"}), {}};
    for (const Tree& client : items_of(node.at({"max_protocol_clients"}))) {
      version.clients.emplace_back(text_at(client, {"address"}), text_at(client, {"log_group"}));
    }
    db.clients.push_back(std::move(version));
  }
}

void read_cluster_section(const Tree& document, Cluster& cluster, Time now,
                          const ReadContext& context) {
  Database& db = cluster.database;
  const Tree* section = document.find("cluster");
  if (section == nullptr || !section->is_map()) return;
  if (const auto age = whole_at(*section, {"recovery_state", "seconds_since_last_recovered"}))
    db.recovered_at = now - *age;
  if (const auto count = whole_at(*section, {"recovery_state", "active_generations"}))
    db.active_generations = static_cast<int>(*count);
  db.recovery_state = text_at(*section, {"recovery_state", "name"});
  db.data_lag_seconds =
      value_at(*section, {"qos", "worst_data_lag_storage_server", "seconds"}).as_double();
  db.durability_lag_seconds =
      value_at(*section, {"qos", "worst_durability_lag_storage_server", "seconds"}).as_double();
  db.log_queue_bytes = whole_at(*section, {"qos", "worst_queue_bytes_log_server"});
  db.storage_queue_bytes = whole_at(*section, {"qos", "worst_queue_bytes_storage_server"});
  db.limited_by = text_at(*section, {"qos", "performance_limited_by", "name"});
  db.can_clean_bounce = flag_at(*section, {"bounce_impact", "can_clean_bounce"}, true);
  db.maintenance_zone = text_at(*section, {"maintenance_zone"});
  if (db.maintenance_zone == "0") db.maintenance_zone.clear();
  if (const auto left = value_at(*section, {"maintenance_seconds_remaining"}).as_double())
    db.maintenance_until = now + static_cast<Time>(*left);
  db.layers_missing_configuration =
      text_at(*section, {"layers", "_error"}) == "configurationMissing";
  db.connection_string = text_at(*section, {"connection_string"});
  if (section->find("full_replication") != nullptr)
    db.full_replication = flag_at(*section, {"full_replication"}, true);
  db.active_primary = text_at(*section, {"active_primary_dc"});
  for (const Tree& message : items_of(section->at({"messages"})))
    db.messages.insert(text_at(message, {"name"}));
  for (const Tree& item : items_of(section->at({"incompatible_connections"}))) {
    if (const auto address = parse_address(item.text()))
      db.incompatible_connections.push_back(*address);
  }
  if (const Tree* configuration = section->find("configuration");
      configuration != nullptr && configuration->is_map()) {
    db.configuration =
        read_configuration(configuration, "cluster.configuration",
                           normalised_configuration(cluster.spec), context.without_notes(), true);
    for (const Tree& server : items_of(configuration->at({"excluded_servers"}))) {
      const std::string locality = text_at(server, {"locality"});
      if (!locality.empty()) db.exclusions.insert(locality);
      if (const auto address = parse_address(text_at(server, {"address"})))
        db.exclusions.insert(address->host);
    }
  }
}

}  // namespace

std::optional<Time> database_time(const doc::Tree& document) {
  return whole_at(document, {"client", "timestamp"});
}

void read_database(const doc::Tree& document, Cluster& cluster, std::optional<Time> now,
                   const ReadContext& context) {
  if (!document.is_map() ||
      (document.find("client") == nullptr && document.find("cluster") == nullptr)) {
    context.errors->add("F003", "",
                        "expected the machine-readable status of a database (client, cluster)",
                        document.place());
    return;
  }
  Database& db = cluster.database;
  cluster.given.database = true;
  db.is_given = true;
  db.timestamp = database_time(document);
  const Time at = db.timestamp.value_or(now.value_or(cluster.now));
  db.is_available = flag_at(document, {"client", "database_status", "available"}, true);
  for (const Tree& message : items_of(document.at({"client", "messages"}))) {
    if (db.client_message.empty()) db.client_message = text_at(message, {"name"});
  }
  read_coordinators(document, cluster);
  read_cluster_section(document, cluster, at, context);
  read_data(document, db);
  read_logs(document, db);
  read_clients(document, db);
  const auto own = parse_connection_string(cluster.status.connection_string);
  const auto theirs = parse_connection_string(db.connection_string);
  if (own && theirs && own->name != theirs->name) {
    context.errors->add("F016", "cluster.connection_string",
                        fmt::format("this is the status of {}: expected that of {}",
                                    quoted(theirs->name), quoted(own->name)),
                        document.place());
    return;
  }
  read_processes_of(document, cluster, at, context);
  mark_coordinators(cluster);
}

}  // namespace ballast::fdb
