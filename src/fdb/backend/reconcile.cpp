// SPDX-License-Identifier: BSD-2-Clause
// Comparisons between the inputs.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/result.hpp"
#include "doc/access.hpp"
#include "fdb/backend/load.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/spec.hpp"
#include "kube/objects.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;
using operators::InputEvidence;
using operators::Statement;

Place place_below(const Tree& document, std::initializer_list<std::string_view> path) {
  const Tree* node = document.at(path);
  return (node == nullptr ? document : *node).place();
}

class InputComparison {
 public:
  InputComparison(Cluster& cluster, const InputDocuments& documents, InputEvidence& evidence)
      : cluster_(cluster), db_(cluster.database), documents_(documents), evidence_(evidence) {
    for (const Tree& one : items_of(documents.resource.at({"status", "processGroups"})))
      entries_.emplace(text_at(one, {"processGroupID"}), &one);
    for (const Tree& object : documents.objects) {
      if (text_at(object, {"kind"}) == "Pod" &&
          text_at(object, {"metadata", "namespace"}) == cluster.name_space)
        pods_.emplace(text_at(object, {"metadata", "name"}), &object);
    }
  }

  void run() {
    compare_health();
    compare_versions();
    compare_connection_strings();
    for (ProcessGroup& group : cluster_.groups) {
      if (group.is_leaving()) continue;
      compare_pod(group);
      compare_processes(group);
    }
  }

 private:
  [[nodiscard]] Statement in_resource(std::string_view key, std::string value, int harm) const {
    return {place_below(documents_.resource, {"status", key}),
            std::move(value),
            harm,
            {},
            {},
            {},
            true};
  }

  [[nodiscard]] Statement in_database(std::string value, int harm = 0) const {
    return {documents_.status->place(), std::move(value), harm, {}, db_.timestamp};
  }

  [[nodiscard]] Statement condition_of(const ProcessGroup& group, Condition condition) const {
    Statement noted = in_resource("processGroups", std::string(name(condition)), 1);
    if (const Tree* entry = lookup(entries_, group.id)) noted.place = entry->place();
    if (group.conditions.since(condition) > 0) noted.since = group.conditions.since(condition);
    return noted;
  }

  /// The operator omits the values that are false, and does not say when it last looked.
  void compare_health() {
    const Tree* health = documents_.resource.at({"status", "health"});
    if (!or_null(health).is_map() || !cluster_.status.is_configured) return;
    const bool is_available = is_true(health->find("available"));
    if (is_available && is_true(health->find("fullReplication"))) return;
    const std::string problem = is_available ? "not fully replicated" : "unavailable";
    if (db_.is_given) {
      // The operator writes its status as a whole, so a process that reports again dates it.
      Statement noted =
          in_resource("health", is_available ? "short of replicas" : "unavailable", 1);
      for (const ProcessGroup& group : cluster_.groups) {
        if (!group.processes.empty() && group.conditions.has(Condition::MissingProcesses))
          noted.since =
              std::max(noted.since, condition_of(group, Condition::MissingProcesses).since);
      }
      // A database that is healthy is also fully replicated, whatever an abridged status omits.
      const bool shows_it =
          !db_.is_available ||
          (is_available && (is_true(health->find("healthy")) || db_.full_replication != true ||
                            !db_.data_is_healthy));
      // The operator also notes a recovery of a few seconds. A recent commit outranks that, but an
      // undated note may be the newer one, so the doubt remains.
      constexpr Time kRecentSeconds = 60;
      if (!is_available && !noted.since && db_.is_available && db_.has_probe_results &&
          db_.timestamp >= cluster_.now - kRecentSeconds) {
        cluster_.disagreements.push_back(
            {"reported-unhealthy",
             "the status shows a commit, but the operator last reported an outage"});
        return;
      }
      if (shows_it ||
          !evidence_.prefers_second(
              "the database", in_database(is_available ? "fully replicated" : "available"), noted))
        return;
    }
    db_.is_available = is_available;
    db_.full_replication = is_true(health->find("fullReplication"));
    cluster_.disagreements.push_back(
        {"reported-unhealthy", "the operator last reported that the database is " + problem});
  }

  /// After a finished reconcile, every pod and process runs the version in the status.
  void compare_versions() {
    const Version& running = cluster_.status.running_version;
    if (!cluster_.status.is_reconciled || !running.is_known() || running != cluster_.spec.version ||
        evidence_.are_simultaneous())
      return;
    // A release candidate reports its suffix, which the spec may lack.
    const std::string name = to_string(running);
    const auto release = parse_version(name.substr(0, name.find('-')));
    const auto report = [&](const ProcessGroup& group, const std::string& version,
                            const Tree* source) {
      const auto parsed = parse_version(version.substr(0, version.find('-')));
      if (source == nullptr || !parsed || parsed == release) return false;
      evidence_.contradict(fmt::format(
          "{} runs {} in {}, but the cluster is reconciled at {} in {}", group.id, version,
          source->place().file, to_string(running), documents_.resource.place().file));
      return true;
    };
    for (const ProcessGroup& group : cluster_.groups) {
      if (group.is_marked()) continue;
      if (!group.processes.empty() && report(group, group.processes[0].version, documents_.status))
        return;
      if (group.pod && report(group, group.pod->version, lookup(pods_, group.pod->name))) return;
    }
  }

  /// Each change of the coordinators gives the connection string a new ID.
  void compare_connection_strings() {
    const auto noted = parse_connection_string(cluster_.status.connection_string);
    const auto reported = parse_connection_string(db_.connection_string);
    if (!noted || !reported) return;
    evidence_.prefers_second("the ID of the connection string", in_database(reported->generation),
                             in_resource("connectionString", noted->generation, 0));
  }

  void compare_pod(ProcessGroup& group) {
    if (!group.pod || group.pod->phase != Phase::Running || !group.pod->is_ready ||
        group.pod->terminating_since)
      return;
    const Tree& pod = or_null(lookup(pods_, group.pod->name));
    Statement listed{pod.place(), "Ready", 0, group.pod->created};
    for (const kube::Condition& one : kube::read_conditions(pod.at({"status", "conditions"})))
      listed.since = std::max(listed.since, one.since);
    // A process that reports after the condition was set also shows that its pod has recovered.
    if (!group.processes.empty()) listed.seen = db_.timestamp;
    for (const Condition c :
         {Condition::MissingPod, Condition::PodPending, Condition::PodFailing}) {
      if (!group.conditions.has(c)) continue;
      if (evidence_.prefers_second("the pod of " + group.id, listed, condition_of(group, c)))
        group.pod->is_ready = false;
      return;
    }
  }

  void compare_processes(ProcessGroup& group) {
    const int servers = group.pod ? group.pod->servers : cluster_.spec.density(group.process_class);
    if (group.processes.empty() || group.reporting() < servers ||
        !group.conditions.has(Condition::MissingProcesses))
      return;
    if (!evidence_.prefers_second(group.id, in_database("reporting"),
                                  condition_of(group, Condition::MissingProcesses)))
      return;
    for (CoordinatorState& coordinator : db_.coordinators) {
      const auto serves_it = [&](const Process& process) {
        return contains(process.addresses, coordinator.address) ||
               process.dns_name == coordinator.address.host;
      };
      if (std::ranges::any_of(group.processes, serves_it)) coordinator.is_reachable = false;
    }
    group.processes.clear();
  }

  Cluster& cluster_;
  Database& db_;
  const InputDocuments& documents_;
  InputEvidence& evidence_;
  std::map<std::string, const Tree*> entries_;  ///< of status.processGroups, by ID
  std::map<std::string, const Tree*> pods_;
};

/// A database keeps at least one of these while its pods and coordinators change.
std::vector<std::string> marks_of(const std::string& connection_string) {
  const auto connection = parse_connection_string(connection_string);
  if (!connection) return {};
  std::vector<std::string> marks = mapped(connection->coordinators, &Address::host);
  marks.push_back(connection->name + ":" + connection->generation);
  return marks;
}

}  // namespace

void identify_database(const Cluster& cluster, const InputDocuments& documents,
                       InputEvidence& evidence) {
  if (documents.status == nullptr) return;
  const Database& db = cluster.database;
  const Place own_place = place_below(documents.resource, {"status", "connectionString"});
  const Place their_place = place_below(*documents.status, {"cluster", "connection_string"});
  const auto identify_name = [&](const std::string& text, const Place& place) {
    if (const auto connection = parse_connection_string(text))
      evidence.identify("database", place, {connection->name});
  };
  identify_name(cluster.status.connection_string, own_place);
  identify_name(db.connection_string, their_place);

  // A client that cannot connect reports only its cluster file, which may just be outdated.
  if (!db.lists_processes && db.connection_string.empty()) return;
  std::vector<std::string> own = marks_of(cluster.status.connection_string);
  std::vector<std::string> theirs = marks_of(db.connection_string);
  for (const CoordinatorState& one : db.coordinators) theirs.push_back(one.address.host);
  const auto add_process = [&](const Process& process) {
    append_all(theirs, mapped(process.addresses, &Address::host));
    theirs.push_back(process.dns_name);
  };
  for (const ProcessGroup& group : cluster.groups) {
    append_all(own, group.addresses);
    if (group.pod) append_all(own, group.pod->public_ips);
    std::ranges::for_each(group.processes, add_process);
  }
  std::ranges::for_each(db.foreign, add_process, &ForeignProcess::process);
  // The processes of a cluster that is still joining a database are not in its status yet.
  if (cluster.status.connection_string.empty() && cluster.spec.shares_database()) return;
  evidence.identify("addresses", own_place, std::move(own));
  evidence.identify("addresses", their_place, std::move(theirs));
}

void reconcile_inputs(Cluster& cluster, const InputDocuments& documents, InputEvidence& evidence) {
  InputComparison(cluster, documents, evidence).run();
}

namespace {

void refuse_clashes(const std::vector<Loaded>& objects, Diagnostics& errors) {
  std::map<std::string, std::string> owners;
  std::set<std::string> names;
  for (const Loaded& object : objects) {
    const Cluster& cluster = object.snapshot;
    const std::string name = cluster.name_space + "/" + cluster.name;
    if (!names.insert(name).second) {
      errors.add("F012", "metadata.name", fmt::format("{} is given more than once", quoted(name)),
                 object.current_spec.place());
      continue;
    }
    for (const ProcessGroup& group : cluster.groups) {
      const auto [owner, is_new] = owners.emplace(group.id, name);
      if (is_new) continue;
      errors.add(
          "F012", "status.processGroups",
          fmt::format(
              "{} is also a process group of {}; give each cluster its own processGroupIDPrefix",
              quoted(group.id), owner->second),
          object.current_spec.place());
      break;
    }
  }
}

bool is_new_object(const Cluster& cluster) {
  return cluster.groups.empty() && !cluster.given.status;
}

/// The snapshot of a new object has the connection string of the given database, which its operator
/// does not know.
const std::string& connection_to_use(const Loaded& object) {
  return is_new_object(object.snapshot) ? object.desired.seed_connection_string
                                        : object.snapshot.status.connection_string;
}

/// The ID in a connection string changes with the coordinators, but the description stays.
bool name_different_databases(const std::string& first, const std::string& second) {
  const auto one = parse_connection_string(first);
  const auto other = parse_connection_string(second);
  // hfdb writes an ID in angle brackets if it has made the connection string up.
  const auto is_real = [](const std::optional<ConnectionString>& connection) {
    return connection && !connection->generation.starts_with('<');
  };
  return is_real(one) && is_real(other) && one->name != other->name &&
         std::ranges::find_first_of(one->coordinators, other->coordinators, {}, &Address::host,
                                    &Address::host) == one->coordinators.end();
}

/// The simulation gives all objects one database, so each must have it or join it.
void refuse_other_databases(const std::vector<Loaded>& objects, Diagnostics& errors) {
  const Loaded* running =
      find_where(objects, [](const Loaded& one) { return !one.snapshot.groups.empty(); });
  if (running == nullptr) return;
  const std::string& host = running->snapshot.name;
  for (const Loaded& object : objects) {
    const Cluster& cluster = object.snapshot;
    const auto reject = [&](const char* path, const std::string& text) {
      errors.add("F016", path, cluster.name + text, object.current_spec.place());
    };
    if (is_new_object(cluster) && connection_to_use(object).empty()) {
      reject("spec.seedConnectionString",
             fmt::format(" has none, so its operator would create a second, empty database; copy "
                         "status.connectionString from {}. If it already runs, give its status",
                         host));
    } else if (name_different_databases(connection_to_use(*running), connection_to_use(object))) {
      reject(is_new_object(cluster) ? "spec.seedConnectionString" : "status.connectionString",
             fmt::format(" connects to another database than {}", host));
    }
  }
}

}  // namespace

std::expected<std::vector<Loaded>, std::vector<Diagnostic>> join_objects(
    std::vector<LoadResult> loaded, const std::vector<std::string>& manifests) {
  std::vector<Loaded> objects;
  Diagnostics errors;
  for (const std::string& manifest : manifests) errors.rank(manifest);
  for (LoadResult& object : loaded) {
    if (object) {
      objects.push_back(std::move(*object));
      continue;
    }
    for (const Diagnostic& error : object.error())
      errors.add(error.code, error.path, error.message, error.place);
  }
  if (errors.empty()) refuse_clashes(objects, errors);
  if (errors.empty()) refuse_other_databases(objects, errors);
  if (!errors.empty()) return std::unexpected(errors.sorted());
  std::set<std::string> groups;
  for (const Loaded& object : objects) {
    for (const ProcessGroup& group : object.snapshot.groups) groups.insert(group.id);
  }
  note_foreign(objects.front().snapshot, groups);
  return objects;
}

}  // namespace ballast::fdb
