// SPDX-License-Identifier: BSD-2-Clause
// The status of the database in a state of the simulation.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "core/sha256.hpp"
#include "doc/access.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/state/documents.hpp"
#include "kube/object.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

using kube::put;
using kube::text;

Tree messages_node(const std::set<std::string>& names) {
  return doc::to_list(names,
                      [](const std::string& name) { return Tree::map({{"name", text(name)}}); });
}

class DatabaseStatus {
 public:
  DatabaseStatus(const Tree& given, const World& world)
      : given_(given), world_(world), db_(world.db) {}

  Tree document() {
    Tree document = given_.is_map() ? given_ : Tree::map();
    set_client(map_at(document, "client"));
    if (db_.is_available || (db_.quorum_reachable && db_.lists_processes)) {
      set_cluster(map_at(document, "cluster"));
    } else {
      // Without a cluster controller, the client has nobody to ask for the cluster section.
      document.set("cluster",
                   Tree::map({{"layers", Tree::map({{"_valid", Tree::boolean(false)}})}}));
    }
    return document;
  }

 private:
  [[nodiscard]] bool has_healed() const {
    return db_.data_is_healthy && !world_.snapshot->database.data_is_healthy;
  }

  /// `holder` is the section `data`, or one of its team trackers.
  void set_data_state(Tree& holder) const {
    if (!has_healed() && !has_begun_healing()) return;
    Tree state = Tree::map({{"healthy", Tree::boolean(db_.data_is_healthy)},
                            {"name", text(db_.data_is_healthy ? "healthy" : "healing")}});
    if (db_.replicas_remaining && !db_.replicas_remaining->empty())
      put(state, "min_replicas_remaining", std::ranges::min(*db_.replicas_remaining));
    holder.set("state", std::move(state));
    if (holder.find("unhealthy_servers") != nullptr)
      holder.set("unhealthy_servers", Tree::integer(0));
    if (has_healed() && holder.at({"moving_data", "highest_priority"}) != nullptr)
      map_at(holder, "moving_data").set("highest_priority", Tree::integer(0));
  }

  /// The database is copying data for a redundancy mode that the plan has configured.
  [[nodiscard]] bool has_begun_healing() const {
    return db_.is_healing && !world_.snapshot->database.is_healing;
  }

  void set_client(Tree& client) const {
    Tree& state = map_at(client, "database_status");
    state.set("available", Tree::boolean(db_.is_available));
    if (state.find("healthy") == nullptr || has_healed())
      state.set("healthy", Tree::boolean(db_.is_available));
    if (has_begun_healing()) state.set("healthy", Tree::boolean(false));
    client.set("timestamp", Tree::integer(world_.now));
    if (!db_.quorum_reachable) client.set("messages", messages_node({"quorum_not_reachable"}));
    if (db_.is_available && !db_.client_message.empty() && !db_.lists_processes)
      client.set("messages", Tree::list());
    if (!db_.coordinators_given) return;
    Tree list = doc::to_list(db_.coordinators, [](const CoordinatorState& coordinator) {
      return Tree::map({{"address", text(to_string(coordinator.address))},
                        {"reachable", Tree::boolean(coordinator.is_reachable)}});
    });
    const auto reachable = std::ranges::count_if(db_.coordinators, &CoordinatorState::is_reachable);
    const bool has_quorum = db_.quorum_reachable && 2 * reachable > std::ssize(db_.coordinators);
    Tree& coordinators = map_at(client, "coordinators");
    coordinators.set("coordinators", std::move(list));
    coordinators.set("quorum_reachable", Tree::boolean(has_quorum || db_.coordinators.empty()));
  }

  void set_cluster(Tree& cluster) {
    set_configuration(cluster);
    // A connection string without coordinators would say that there are none.
    if (const std::string connection = connection_of(world_);
        db_.coordinators_given || !connection.ends_with('@'))
      put(cluster, "connection_string", connection);
    set_data(cluster);
    set_logs(cluster);
    set_recovery(cluster);
    // Nobody has observed a simulated state.
    if (world_.serial > 0) cluster.erase("latency_probe");
    if (db_.full_replication) cluster.set("full_replication", Tree::boolean(*db_.full_replication));
    cluster.set("maintenance_zone", text(db_.maintenance_zone));
    if (db_.maintenance_until) {
      cluster.set("maintenance_seconds_remaining",
                  Tree::integer(std::max<Time>(0, *db_.maintenance_until - world_.now)));
    }
    if (!given_.is_map()) cluster.set("messages", messages_node(db_.messages));
    map_at(cluster, "bounce_impact").set("can_clean_bounce", Tree::boolean(db_.can_clean_bounce));
    if (!db_.zone_failures) cluster.erase("fault_tolerance");
    if (!world_.status.is_configured)
      map_at(cluster, "layers").set("_error", text("configurationMissing"));
    cluster.set("processes", processes());
  }

  void set_configuration(Tree& cluster) const {
    if (!db_.configuration) return;
    Tree& configuration = map_at(cluster, "configuration");
    // Keys that the plan does not know stay as they were given.
    const Tree reported =
        configuration_document(as_reported(*db_.configuration, world_.status.running_version));
    configuration.erase("regions");
    for (const auto& [key, value] : reported.entries()) configuration.set(key, value);
    configuration.set(
        "excluded_servers", doc::to_list(db_.exclusions, [](const std::string& id) {
          return Tree::map({{id.starts_with("locality_") ? "locality" : "address", text(id)}});
        }));
    if (db_.coordinators_given) {
      configuration.set("coordinators_count",
                        Tree::integer(static_cast<std::int64_t>(db_.coordinators.size())));
    }
  }

  void set_data(Tree& cluster) const {
    if (!db_.total_kv_bytes && !db_.replicas_remaining && cluster.find("data") == nullptr) return;
    Tree& data = map_at(cluster, "data");
    put(data, "total_kv_size_bytes", db_.total_kv_bytes);
    put(data, "total_disk_used_bytes", db_.total_disk_used_bytes);
    std::int64_t moving = 0;
    for (const Member& group : world_.groups) {
      if (group.exclude_running) moving += group.stored_bytes().value_or(0);
    }
    map_at(data, "moving_data").set("in_queue_bytes", Tree::integer(moving));
    map_at(data, "moving_data").set("in_flight_bytes", Tree::integer(db_.moving_bytes));
    map_at(data, "state").set("healthy", Tree::boolean(db_.data_is_healthy));
    set_data_state(data);
    if (!db_.replicas_remaining) return;
    const Tree& old = value_at(data, {"team_trackers"});
    Tree trackers = Tree::list();
    for (std::size_t i = 0; i < db_.replicas_remaining->size(); ++i) {
      Tree tracker =
          i < old.items().size() ? old.items()[i] : Tree::map({{"primary", Tree::boolean(i == 0)}});
      map_at(tracker, "state")
          .set("min_replicas_remaining", Tree::integer((*db_.replicas_remaining)[i]));
      set_data_state(tracker);
      trackers.items().push_back(std::move(tracker));
    }
    data.set("team_trackers", std::move(trackers));
  }

  void set_logs(Tree& cluster) const {
    const auto& given = world_.snapshot->database.logs;
    if (!db_.logs ||
        (cluster.find("logs") != nullptr && given &&
         std::ranges::equal(*db_.logs, *given, {}, &LogSet::tolerance, &LogSet::tolerance)))
      return;
    Tree list = Tree::list();
    for (const LogSet& set : *db_.logs) {
      list.items().push_back(
          Tree::map({{"current", Tree::boolean(set.is_current)},
                     {"log_replication_factor", Tree::integer(set.factor)},
                     {"log_fault_tolerance", Tree::integer(set.tolerance)},
                     {"remote_log_replication_factor", Tree::integer(set.remote_factor)},
                     {"remote_log_fault_tolerance", Tree::integer(set.remote_tolerance)},
                     {"satellite_log_replication_factor", Tree::integer(set.satellite_factor)},
                     {"satellite_log_fault_tolerance", Tree::integer(set.satellite_tolerance)}}));
    }
    cluster.set("logs", std::move(list));
  }

  void set_recovery(Tree& cluster) const {
    Tree& recovery = map_at(cluster, "recovery_state");
    if (db_.recovered_at)
      recovery.set("seconds_since_last_recovered", Tree::integer(world_.now - *db_.recovered_at));
    recovery.set("active_generations", Tree::integer(db_.active_generations.value_or(1)));
    recovery.set("name", text(db_.recovery_state.empty() ? "fully_recovered" : db_.recovery_state));
  }

  Tree processes() {
    std::map<std::string, const Tree::Entry*> by_address;
    Tree map = Tree::map();
    for (const Tree::Entry& entry : entries_of(given_.at({"cluster", "processes"}))) {
      if (is_foreign(entry.second)) {
        map.entries().emplace_back(entry.first, foreign_process(entry.second));
      } else if (const Tree* address = entry.second.find("address")) {
        by_address[address->text()] = &entry;
      }
    }
    for (const Member& group : world_.groups) {
      for (const Process& process : group.processes) {
        const std::string address =
            process.addresses.empty() ? std::string() : to_string(process.addresses.front());
        const Tree::Entry* known = lookup(by_address, address);
        const std::string id = fmt::format("{}-{}", group.id, process.number);
        if (known == nullptr) {
          map.entries().emplace_back(sha256_hex(id).substr(0, 32), new_process(group, process));
        } else {
          map.entries().emplace_back(known->first, old_process(known->second, group, process));
        }
      }
    }
    return map;
  }

  [[nodiscard]] bool is_foreign(const Tree& node) const {
    const Tree* id = node.at({"locality", "instance_id"});
    return world_.snapshot->find(id != nullptr ? id->text()
                                               : group_of_process_id(text_at(
                                                     node, {"locality", "process_id"}))) == nullptr;
  }

  /// A process of another object, with the data that has moved to or from it.
  [[nodiscard]] Tree foreign_process(Tree node) const {
    const auto address = parse_address(text_at(node, {"address"}));
    const ForeignProcess* other = find_where(db_.foreign, [&](const ForeignProcess& one) {
      return address && one.process.stored_bytes && contains(one.process.addresses, *address);
    });
    if (other == nullptr) return node;
    node.set("roles", roles(node.find("roles"), other->process));
    set_disk(node, other->process);
    return node;
  }

  [[nodiscard]] std::int64_t uptime(const Process& process) const {
    return process.started ? std::max<std::int64_t>(0, world_.now - *process.started) : 864000;
  }

  /// A process that the plan did not start, as it was given but for what has changed since.
  [[nodiscard]] Tree old_process(const Tree& given, const Member& group,
                                 const Process& process) const {
    Tree node = given;
    node.set("excluded", Tree::boolean(process.is_excluded));
    if (process.started) node.set("uptime_seconds", Tree::integer(uptime(process)));
    put(node, "version", process.version);
    if (const std::string line = reported_command(world_, group, process);
        !line.empty() && !process.is_incomplete)
      node.set("command_line", text(line));
    update_locality(node, group, process);
    node.set("roles", roles(given.find("roles"), process));
    set_disk(node, process);
    return node;
  }

  static Tree locality_of(const ProcessGroup& group, const Process& process) {
    const bool is_split_single =
        group.pod && group.pod->image_type == ImageType::Split && group.pod->servers <= 1;
    Tree locality = Tree::map({{"instance_id", text(group.id)}});
    if (!is_split_single)
      locality.set("process_id", text(fmt::format("{}-{}", group.id, process.number)));
    locality.set("zoneid", text(process.zone));
    locality.set("machineid", text(process.machine_or_zone()));
    put(locality, "dcid", process.data_center);
    put(locality, "data_hall", process.data_hall);
    put(locality, "dns_name", process.dns_name);
    return locality;
  }

  /// A restart can give a process other localities.
  void update_locality(Tree& node, const Member& group, const Process& process) const {
    const ProcessGroup* given = world_.snapshot->find(group.id);
    const Process* old =
        given == nullptr ? nullptr : find_by(given->processes, process.number, &Process::number);
    node.set("locality", operators::patched(value_at(node, {"locality"}),
                                            old == nullptr ? Tree() : locality_of(*given, *old),
                                            locality_of(group, process)));
  }

  [[nodiscard]] Tree new_process(const Member& group, const Process& process) const {
    Tree node = Tree::map();
    if (!process.addresses.empty()) node.set("address", text(to_string(process.addresses.front())));
    node.set("class_type", text(name(process.process_class)));
    node.set("command_line", text(reported_command(world_, group, process)));
    node.set("excluded", Tree::boolean(process.is_excluded));
    node.set("locality", locality_of(group, process));
    node.set("messages", Tree::list());
    node.set("roles", roles(nullptr, process));
    node.set("uptime_seconds", Tree::integer(uptime(process)));
    node.set("version", text(process.version.empty() ? to_string(world_.status.running_version)
                                                     : process.version));
    set_disk(node, process);
    return node;
  }

  static void set_disk(Tree& node, const Process& process) {
    if (process.disk_free_bytes)
      map_at(node, "disk").set("free_bytes", Tree::integer(*process.disk_free_bytes));
    if (process.disk_total_bytes)
      map_at(node, "disk").set("total_bytes", Tree::integer(*process.disk_total_bytes));
  }

  static Tree storage_role(const Tree& given, const Process& process) {
    Tree role = given;
    put(role, "stored_bytes", process.stored_bytes);
    put(role, "kvstore_used_bytes", process.used_bytes);
    const auto free = process.store_free_bytes || process.reusable_bytes == 0
                          ? process.store_free_bytes
                          : process.disk_free_bytes;
    put(role, "kvstore_free_bytes", free);
    put(role, "kvstore_total_bytes", process.store_total_bytes);
    if (!process.engine.empty())
      map_at(role, "storage_metadata").set("storage_engine", text(process.engine));
    if (free) role.set("kvstore_available_bytes", Tree::integer(*free + process.reusable_bytes));
    return role;
  }

  static Tree roles(const Tree* given, const Process& process) {
    Tree list = Tree::list();
    const auto add = [&list](std::string_view role) {
      list.items().push_back(Tree::map({{"role", text(role)}}));
    };
    if (process.is_coordinator) add("coordinator");
    const bool has_data = process.has_storage_role && (process.has_role || !process.is_excluded);
    const auto given_role = [&](std::string_view kind) {
      for (const Tree& role : items_of(given)) {
        if (text_at(role, {"role"}) == kind) return role;
      }
      return Tree::map({{"role", text(kind)}});
    };
    if (has_data) list.items().push_back(storage_role(given_role("storage"), process));
    if (!process.has_role) return list;
    if (process.has_log_role) list.items().push_back(given_role("log"));
    for (const Tree& role : items_of(given)) {
      const std::string kind = text_at(role, {"role"});
      if (kind != "coordinator" && kind != "storage" && kind != "log") list.items().push_back(role);
    }
    return list;
  }

  const Tree& given_;
  const World& world_;
  const Database& db_;
};

}  // namespace

doc::Tree database_document(const doc::Tree& given, const World& world) {
  return DatabaseStatus(given, world).document();
}

}  // namespace ballast::fdb
