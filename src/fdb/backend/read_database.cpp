// SPDX-License-Identifier: BSD-2-Clause
// The database's machine-readable status.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cmath>
#include <tuple>
#include <utility>

#include "core/strings.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"

namespace ballast::fdb {
namespace {

constexpr std::int64_t kMostServers = 10'000;  ///< of a pod; more are no numbers of servers
constexpr std::int64_t kMostBytes = std::int64_t{1} << 60;  ///< keeps sums from overflowing

/// The status writes some counts and times with a fraction, which is dropped.
std::optional<std::int64_t> whole(const MapReader& reader, std::string_view key) {
  const doc::Tree& found = reader.value(key);
  if (const auto value = found.as_int()) return value;
  const auto value = found.as_double();
  if (!value || std::abs(*value) > 9e18) return std::nullopt;
  return static_cast<std::int64_t>(*value);
}

double per_second(const MapReader& counter) {
  const double rate = counter.value("hz").as_double().value_or(0);
  return rate > 0 ? std::min(rate, 1e18) : 0;
}

/// A process has a log role for each generation that it still keeps.
void read_log_role(const MapReader& role, Process& process) {
  process.log_bytes_per_second += per_second(role.child("input_bytes"));
  if (const auto free = whole(role, "queue_disk_available_bytes")) process.log_free_bytes = free;
  if (const auto total = whole(role, "queue_disk_total_bytes")) process.log_total_bytes = total;

  // The generations share their files.
  const auto bytes = [&](std::string_view key) {
    return std::clamp<std::int64_t>(whole(role, key).value_or(0), 0, kMostBytes);
  };
  process.log_file_bytes = std::max(process.log_file_bytes,
                                    bytes("kvstore_used_bytes") + bytes("queue_disk_used_bytes"));
}

void read_roles(const MapReader& node, Process& process) {
  // The loss of the data distributor causes no pause, but restarts it as a recovery does.
  constexpr auto kTransactionRoles = std::to_array<std::string_view>(
      {"cluster_controller", "master", "proxy", "commit_proxy", "grv_proxy", "resolver", "log",
       "router", "data_distributor"});
  for (const MapReader& role : node.children("roles")) {
    const std::string kind = role.string("role");
    if (kind == "coordinator") {
      process.is_coordinator = true;
      continue;
    }
    process.has_role = true;
    process.has_storage_role = process.has_storage_role || kind == "storage";
    process.has_log_role = process.has_log_role || kind == "log";
    process.has_transaction_role |= contains(kTransactionRoles, kind);
    process.has_commit_role |=
        contains(kTransactionRoles, kind) && kind != "log" && kind != "data_distributor";
    if (kind == "log") read_log_role(role, process);
    if (kind != "storage") continue;
    add_known(process.stored_bytes, whole(role, "stored_bytes"));
    add_known(process.used_bytes, whole(role, "kvstore_used_bytes"));
    process.store_free_bytes = whole(role, "kvstore_free_bytes");
    process.store_total_bytes = whole(role, "kvstore_total_bytes");
    process.engine = role.child("storage_metadata").string("storage_engine");
    if (process.engine == "unknown") process.engine.clear();
    const auto available = whole(role, "kvstore_available_bytes");
    if (available && process.store_free_bytes.value_or(-1) >= 0 &&
        *available > *process.store_free_bytes)
      process.reusable_bytes = *available - *process.store_free_bytes;
  }
}

/// Addresses of a process: the one it is known by, and what the start command adds.
void read_addresses(const MapReader& node, Process& process) {
  const auto add_address = [&](std::string_view text) {
    if (const auto address = parse_address(text)) append_once(process.addresses, *address);
  };
  add_address(node.string("address"));
  constexpr std::string_view kOption = "--public_address=";
  const auto at = process.command_line.find(kOption);
  if (at == std::string::npos) return;
  std::string_view rest = std::string_view(process.command_line).substr(at + kOption.size());
  rest = rest.substr(0, rest.find(' '));
  for (const std::string_view address : split(rest, ',')) add_address(address);
}

Process read_process(const MapReader& node, Time now) {
  const MapReader locality = node.child("locality");
  const MapReader disk = node.child("disk");
  Process process;
  process.process_class =
      parse_process_class(node.string("class_type")).value_or(ProcessClass::Unset);
  process.command_line = node.string("command_line");
  process.version = node.string("version");
  process.zone = locality.string("zoneid");
  process.machine = locality.string("machineid");
  process.data_center = locality.string("dcid");
  process.data_hall = locality.string("data_hall");
  process.dns_name = locality.string("dns_name");
  process.is_excluded = node.flag("excluded");
  process.run_loop_busy = node.value("run_loop_busy").as_double().value_or(0);
  if (const auto uptime = whole(node, "uptime_seconds")) process.started = now - *uptime;
  process.disk_free_bytes = whole(disk, "free_bytes");
  process.disk_total_bytes = whole(disk, "total_bytes");
  process.disk_writes = disk.child("writes").value("counter").as_double().value_or(0);
  process.disk_writes_per_second = per_second(disk.child("writes"));
  process.disk_id = locality.string("disk_id");
  for (const MapReader& message : node.children("messages")) {
    const std::string kind = message.string("name");
    process.has_io_error = process.has_io_error || kind == "io_error" || kind == "io_timeout";
  }
  read_roles(node, process);
  read_addresses(node, process);
  const std::string id = locality.string("process_id");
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

/// Adds the group of a process, if its ID is one that the operator gives in this cluster.
ProcessGroup* add_own_group(Cluster& cluster, const std::string& id, const Process& process) {
  const auto c = class_of_id(id);
  if (!c || !is_group_id(id, cluster.spec.group_prefix, *c)) return nullptr;

  ProcessGroup& group = group_for(cluster, id, *c);
  if (!process.addresses.empty()) group.addresses = {process.addresses.front().host};
  return &group;
}

void read_processes_of(const MapReader& section, Cluster& cluster, Time now, bool adds_groups) {
  const doc::Tree* list = section.find("processes");
  const bool is_empty = list != nullptr && list->is_map() && list->entries().empty();
  if (list == nullptr || (is_empty && !cluster.database.is_available)) {
    cluster.database.lists_processes = false;
    return;
  }
  if (!list->is_map()) return section.reject("F004", "processes", "expected a mapping");
  std::size_t known = 0;
  std::size_t named = 0;
  for (const auto& [key, value] : list->entries()) {
    if (!value.is_map()) {
      section.complain("F004", value, "processes." + key, "expected a mapping");
      continue;
    }
    const MapReader node = MapReader::lenient(&value);
    const MapReader locality = node.child("locality");
    Process process = read_process(node, now);
    std::string id = locality.string("instance_id");
    if (id.empty()) id = group_of_process_id(locality.string("process_id"));
    const bool is_elsewhere = !cluster.spec.data_center.empty() && !process.data_center.empty() &&
                              process.data_center != cluster.spec.data_center;
    named += id.empty() || is_elsewhere ? 0U : 1U;
    ProcessGroup* group =
        id.empty() || is_elsewhere ? nullptr : const_cast<ProcessGroup*>(cluster.find(id));
    if (group == nullptr && adds_groups && !is_elsewhere)
      group = add_own_group(cluster, id, process);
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
    section.reject("F016", "processes",
                   "none of the processes belongs to a process group of " + cluster.name);
  }
  mark_incomplete(cluster);
  for (ProcessGroup& group : cluster.groups) {
    std::ranges::sort(group.processes, {}, [](const Process& p) {
      return std::pair(p.number, p.addresses.empty() ? 0 : p.addresses.front().port);
    });
  }
}

void read_client(const MapReader& client, Database& db) {
  db.is_available = client.child("database_status").flag("available", true);
  db.reports_healthy = client.child("database_status").flag("healthy", false);
  for (const MapReader& message : client.children("messages")) {
    if (db.client_message.empty()) db.client_message = message.string("name");
  }
  const MapReader quorum = client.child("coordinators");
  db.quorum_reachable = quorum.flag("quorum_reachable", true);
  if (quorum.value("coordinators").is_list()) db.coordinators_given = true;
  for (const MapReader& node : quorum.children("coordinators")) {
    if (const auto address = parse_address(node.string("address")))
      db.coordinators.push_back({*address, node.flag("reachable", true)});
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

void read_logs(const MapReader& section, Database& db) {
  if (section.value("logs").is_list()) db.logs.emplace();
  for (const MapReader& node : section.children("logs")) {
    const auto number = [&](std::string_view key) {
      return static_cast<int>(whole(node, key).value_or(0));
    };
    db.logs->push_back({number("log_replication_factor"), number("log_fault_tolerance"),
                        number("remote_log_replication_factor"),
                        number("remote_log_fault_tolerance"),
                        number("satellite_log_replication_factor"),
                        number("satellite_log_fault_tolerance"), node.flag("current", true)});
  }
}

void read_data(const MapReader& data, Database& db) {
  db.total_kv_bytes = whole(data, "total_kv_size_bytes");
  db.total_disk_used_bytes = whole(data, "total_disk_used_bytes");
  db.log_operating_bytes = whole(data, "least_operating_space_bytes_log_server");
  db.data_is_healthy = data.child("state").flag("healthy", true);
  db.is_healing = data.child("state").string("name") == "healing";
  for (const char* key : {"in_flight_bytes", "in_queue_bytes"}) {
    db.moving_bytes +=
        std::clamp<std::int64_t>(whole(data.child("moving_data"), key).value_or(0), 0, kMostBytes);
  }

  // FoundationDB 6.2 counts the replicas only if some are missing.
  const auto trackers = data.children("team_trackers");
  const auto omits_count = [](const MapReader& tracker) {
    const MapReader state = tracker.child("state");
    return state.flag("healthy") && !state.has("min_replicas_remaining");
  };
  if (data.find("team_trackers") != nullptr &&
      (trackers.empty() || !std::ranges::all_of(trackers, omits_count)))
    db.replicas_remaining.emplace();
  for (const MapReader& tracker : trackers) {
    db.has_unhealthy_servers |= whole(tracker, "unhealthy_servers") > 0;
    if (const auto least = whole(tracker.child("state"), "min_replicas_remaining"))
      db.replicas_remaining->push_back(static_cast<int>(*least));
  }
  const auto overall = whole(data.child("state"), "min_replicas_remaining");
  if (overall && !db.replicas_remaining)
    db.replicas_remaining = std::vector{static_cast<int>(*overall)};
}

void read_clients(const MapReader& clients, Database& db) {
  constexpr std::int64_t kMostClients = 1'000'000'000;  // keeps sums of counts from overflowing
  const auto count = [&](const MapReader& node, std::string_view key, std::int64_t at_least) {
    return std::max(at_least, std::min(whole(node, key).value_or(0), kMostClients));
  };
  db.connected.count = count(clients, "count", 0);
  for (const MapReader& node : clients.children("supported_versions")) {
    const auto sample = [&](std::string_view key) {
      return mapped(node.children(key), [](const MapReader& client) {
        return std::pair(client.string("address"), client.string("log_group"));
      });
    };
    ClientLibrary library;
    library.sample = sample("connected_clients");
    library.newest_sample = sample("max_protocol_clients");
    db.clients.push_back(
        {node.string("client_version"), node.string("protocol_version"), library.newest_sample});
    const auto version = parse_version(node.string("client_version"));
    if (!version) continue;
    library.version = *version;
    for (const auto& client : library.newest_sample) append_once(library.sample, client);
    library.count = count(node, "count", std::ssize(library.sample));
    library.newest_count = count(node, "max_protocol_count", std::ssize(library.newest_sample));
    db.connected.libraries.push_back(std::move(library));
  }
}

void read_backups(const MapReader& layer, Backups& backups) {
  backups.is_paused = layer.flag("paused");
  for (const auto& [id, value] : layer.value("instances").entries()) {
    const MapReader agent = MapReader::lenient(&value);
    backups.agents.push_back({parse_version(agent.string("version")).value_or(Version()),
                              agent.string("networkAddress")});
  }
  for (const auto& [name, value] : layer.value("tags").entries()) {
    const MapReader tag = MapReader::lenient(&value);
    backups.tags.push_back({name, tag.flag("running_backup"),
                            tag.string("current_status") == "has errored",
                            whole(tag, "last_restorable_seconds_behind")});
  }
}

void read_qos(const MapReader& qos, Database& db) {
  db.data_lag_seconds = qos.child("worst_data_lag_storage_server").value("seconds").as_double();
  db.durability_lag_seconds =
      qos.child("worst_durability_lag_storage_server").value("seconds").as_double();
  db.log_queue_bytes = whole(qos, "worst_queue_bytes_log_server");
  db.storage_queue_bytes = whole(qos, "worst_queue_bytes_storage_server");
  db.limited_by = qos.child("performance_limited_by").string("name");
}

/// A recovery advances the version by 100 s (MAX_VERSIONS_IN_FLIGHT). The status measures time in
/// versions, so the jump briefly looks like lag, and can add to the age of the recovery.
void discount_version_jump(Database& db, Time now) {
  constexpr Time kJump = 100;
  constexpr Time kCatchUp = 30;
  if (!db.recovered_at || now - *db.recovered_at > kJump + kCatchUp) return;
  for (auto* lag : {&db.data_lag_seconds, &db.durability_lag_seconds}) {
    if (*lag && **lag >= kJump && **lag <= kJump + kCatchUp) **lag -= kJump;
  }
}

/// The status reads the recovery state first, and the client derives its verdict from that. If the
/// probes have succeeded afterwards, the recovery has meanwhile begun to accept commits.
void discount_past_recovery(const MapReader& section, Database& db, Time now) {
  if (db.is_available || !db.quorum_reachable || !db.has_probe_results ||
      !section.flag("database_available") || db.recovery_state == "fully_recovered")
    return;
  db.is_available = true;
  db.recovery_state = "accepting_commits";
  db.recovery_need.clear();
  db.recovered_at = now;
}

void read_live_configuration(const MapReader& configuration, Cluster& cluster) {
  if (!or_null(configuration.node()).is_map()) return;
  Database& db = cluster.database;
  db.configuration =
      read_configuration(configuration.node(), configuration.path(),
                         normalised_configuration(cluster.spec), configuration.context(), true);
  for (const MapReader& server : configuration.children("excluded_servers")) {
    const std::string locality = server.string("locality");
    if (!locality.empty()) db.exclusions.insert(locality);
    if (const auto address = parse_address(server.string("address")))
      db.exclusions.insert(address->host);
  }
}

void read_messages(const MapReader& section, Database& db) {
  for (const MapReader& message : section.children("messages")) {
    const std::string name = message.string("name");
    db.messages.insert(name);
    for (const MapReader& issue : message.children("issues"))
      db.message_details[name].push_back(issue.string("name"));
    for (const MapReader& reason : message.children("reasons"))
      db.message_details[name].push_back(reason.string("description"));
  }
}

void read_cluster_section(const MapReader& section, Database& db, Time now) {
  const MapReader recovery = section.child("recovery_state");
  if (const auto age = whole(recovery, "seconds_since_last_recovered"))
    db.recovered_at = now - *age;
  if (const auto count = whole(recovery, "active_generations"))
    db.active_generations = static_cast<int>(*count);
  db.recovery_state = recovery.string("name");
  db.recovery_need = read_recovery_need(section);
  db.can_clean_bounce = section.child("bounce_impact").flag("can_clean_bounce", true);
  db.maintenance_zone = section.string("maintenance_zone");
  if (db.maintenance_zone == "0") db.maintenance_zone.clear();
  if (const auto left = section.value("maintenance_seconds_remaining").as_double())
    db.maintenance_until = now + static_cast<Time>(*left);
  db.layers_missing_configuration =
      section.child("layers").string("_error") == "configurationMissing";
  db.connection_string = section.string("connection_string");
  if (section.find("full_replication") != nullptr)
    db.full_replication = section.flag("full_replication", true);
  db.is_locked = section.child("database_lock_state").flag("locked");
  for (const char* key :
       {"max_zone_failures_without_losing_data", "max_zone_failures_without_losing_availability"}) {
    if (const auto zones = whole(section.child("fault_tolerance"), key))
      db.zone_failures = std::min(db.zone_failures.value_or(INT_MAX), static_cast<int>(*zones));
  }
  db.is_wiggling = !section.child("storage_wiggler").value("wiggle_server_ids").items().empty();
  db.active_primary = section.string("active_primary_dc");
  read_messages(section, db);
  // These flags are as serious as a message, and are reported by their keys.
  for (const char* key :
       {"data_distribution_disabled", "data_distribution_disabled_for_ss_failures"}) {
    if (section.flag(key)) db.messages.insert(key);
  }
  db.is_rebalancing_off = section.flag("data_distribution_disabled_for_rebalance");
  for (const MapReader& log : section.children("logs")) {
    if (log.flag("possibly_losing_data")) db.messages.insert("possibly_losing_data");
  }
  for (const doc::Tree& item : section.value("incompatible_connections").items()) {
    if (const auto address = parse_address(item.text()))
      db.incompatible_connections.push_back(*address);
  }
  db.datacenter_lag_seconds =
      section.child("datacenter_lag").value("seconds").as_double().value_or(0);
  for (const auto& [id, process] : section.value("processes").entries()) {
    const MapReader node = MapReader::lenient(&process);
    if (node.flag("degraded") || !node.children("messages").empty()) ++db.degraded_processes;
  }
  db.has_probe_results =
      std::ranges::all_of(std::array{"read_seconds", "commit_seconds"}, [&](const char* key) {
        return section.child("latency_probe").value(key).as_double().has_value();
      });
  db.written_bytes_per_second =
      per_second(section.child("workload").child("bytes").child("written"));
  read_qos(section.child("qos"), db);
  discount_past_recovery(section, db, now);
  discount_version_jump(db, now);
  read_data(section.child("data"), db);
  read_logs(section, db);
  read_clients(section.child("clients"), db);
  read_backups(section.child("layers").child("backup"), db.backups);
  db.tenant_mode = section.child("configuration").string("tenant_mode");
  db.encryption_at_rest_mode = section.child("configuration").string("encryption_at_rest_mode");
}

}  // namespace

std::optional<Time> database_time(const doc::Tree& document) {
  return whole(MapReader::lenient(document.find("client")), "timestamp");
}

void read_database(const doc::Tree& document, Cluster& cluster, std::optional<Time> now,
                   const ReadContext& context, bool adds_groups) {
  const MapReader status = MapReader::lenient(&document, "", context.without_notes());
  const MapReader client = status.child("client");
  const MapReader section = status.child("cluster");
  if (client.node() == nullptr && section.node() == nullptr) {
    return status.reject("F003", "",
                         "expected the machine-readable status of a database (client, cluster)");
  }
  Database& db = cluster.database;
  cluster.given.database = true;
  db.is_given = true;
  db.timestamp = database_time(document);
  const Time at = db.timestamp.value_or(now.value_or(cluster.now));
  read_client(client, db);
  read_cluster_section(section, db, at);
  read_live_configuration(section.child("configuration"), cluster);
  read_processes_of(section, cluster, at, adds_groups);
  mark_coordinators(cluster);
}

}  // namespace ballast::fdb
