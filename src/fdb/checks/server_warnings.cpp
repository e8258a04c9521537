// SPDX-License-Identifier: BSD-2-Clause
// The warnings about servers, upgrades and the database's configuration.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/checks/warnings.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/startup.hpp"
#include "fdb/simulation/database/distributor.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "fdb/simulation/operator/upgrade.hpp"
#include "kube/quantity.hpp"

namespace ballast::fdb {

// Edits that the operator carries out, but that the servers or their clients do not survive.

namespace {

using operators::Consequence;
using operators::Needs;
using operators::RuleFindings;

/// The locality that the spec's replication policy needs and that the class lacks, or empty.
std::string missing_locality(const ClusterSpec& spec, ProcessClass c) {
  if (spec.redundancy().is_three_data_hall &&
      spec.parameter(c, "locality_data_hall", spec.data_hall).empty())
    return "neither dataHall nor locality_data_hall in the customParameters that apply to them";
  const std::string id = spec.data_center_of(c);
  const std::set<std::string> ids = data_center_ids(spec.database);
  if (ids.empty() || ids.contains(id) || id.starts_with('$')) return "";
  return fmt::format("no data center of the regions ({}) in dataCenter or locality_dcid",
                     joined(ids, ", "));
}

void warn_of_locality(WarningList& list, ProcessClass c, RuleFindings& found) {
  if (c != ProcessClass::Storage && c != ProcessClass::Log) return;
  const std::string missing = missing_locality(list.desired, c);
  const bool is_new = list.snapshot.groups.empty();
  if (missing.empty() || (!is_new && missing == missing_locality(list.snapshot.spec, c))) return;
  found.add(fmt::format("The {} processes have {}. FoundationDB cannot place replicas on them.",
                        name(c), missing));
}

/// The real scheduler may choose other nodes than the model did.
void warn_of_node_labels(WarningList& list, RuleFindings& found) {
  const World& world = list.simulation.world;
  PerClass<bool> is_seen{};
  for (const Member& group : world.groups) {
    const ProcessClass c = group.process_class;
    if (!group.pod || !group.was_touched || std::exchange(is_seen[index(c)], true)) continue;
    const PodEnvironment environment(list.snapshot, list.desired, group);
    for (const std::string& variable : configured_variables(list.desired, c)) {
      const StartValue value = environment.substitute(variable);
      if (!value.is_known() || !value.is_node_label()) continue;
      if (const std::string node = node_without(world, group, variable); !node.empty()) {
        return found.add_possible(
            false, fmt::format("A new {} pod may be scheduled on {}, which lacks the label "
                               "behind {}. It would start no process. Label the node, or keep "
                               "the pods off it.",
                               name(c), node, variable));
      }
    }
  }
}

void warn_of_rejections(WarningList& list, RuleFindings& found) {
  std::map<std::string, std::vector<std::string>> by_reason;
  const World& world = list.simulation.world;
  for (const Member& group : world.groups) {
    if (!group.pod || (group.is_marked() && !group.was_touched)) continue;
    std::string reason = group.was_touched || !group.processes.empty() ? group.rejection : "";
    // The plan may end before the operator gets to a pod, but the operator may get further.
    if (group.pod->spec_differs) {
      ProcessGroup next = group;
      next.pod = templated_pod(list.desired, list.snapshot.name, group);
      next.pod->node = group.pod->node;
      next.processes.clear();
      reason = PodEnvironment(list.snapshot, list.desired, next, &world.injected_variables)
                   .rejection(list.desired);
    }
    if (!reason.empty()) by_reason[reason].push_back(group.id);
  }
  for (const auto& [reason, ids] : by_reason) {
    found.add(
        fmt::format("No process starts in a new or restarted pod of {}: {}.", listed(ids), reason));
  }
  if (by_reason.empty()) warn_of_node_labels(list, found);
}

/// The sidecar leaves a variable that it was not told of in the command line.
void warn_of_substitution(WarningList& list, ProcessClass c, RuleFindings& found) {
  const auto unlisted = [c](const ClusterSpec& spec) {
    return filtered(configured_variables(spec, c), [&](const std::string& variable) {
      return spec.image_type == ImageType::Split && !is_sidecar_default(variable) &&
             !contains(spec.sidecar_variables, variable);
    });
  };
  for (const std::string& variable : unlisted(list.desired)) {
    if (!list.snapshot.groups.empty() && contains(unlisted(list.snapshot.spec), variable)) continue;
    found.add(
        fmt::format("sidecarVariables does not list {0}, so every process gets the text "
                    "\"${0}\" as its value. {1}",
                    variable,
                    variable.starts_with("NODE_LABEL_")
                        ? "Only the unified image reads the labels of its node."
                        : "List it, and set it for the init container and the sidecar."));
  }
}

/// The operator drops processes with another dcid from the status before it compares command lines.
void warn_of_data_center(WarningList& list, RuleFindings& found) {
  const std::string& wanted = list.desired.data_center;
  if (wanted.empty() || wanted == list.snapshot.spec.data_center) return;
  const auto is_elsewhere = [&](const Process& process) { return process.data_center != wanted; };
  const auto lost = std::ranges::count_if(list.snapshot.groups, [&](const ProcessGroup& group) {
    return std::ranges::any_of(group.processes, is_elsewhere);
  });
  if (lost == 0) return;
  found.add(
      fmt::format("The operator ignores processes whose dcid is not {0}, so it does not "
                  "restart the {1} running process groups as the steps show. Once one of them "
                  "restarts, the others count as missing. First add locality_dcid={0} to "
                  "customParameters with dataCenter unset, then set dataCenter.",
                  wanted, lost));
}

/// The sizes of one pod of a class, in bytes.
struct Memory {
  std::int64_t limit = 0;    ///< of the container; 0 if it has none
  std::int64_t allowed = 0;  ///< what `memory` allows all servers together; 0 if it is not set
  std::int64_t caches = 0;   ///< what the caches of all servers hold when they are full
  int servers = 1;

  Memory(const ClusterSpec& spec, ProcessClass c) : servers(spec.density(c)) {
    const operators::Configuration settings = server_settings(spec, c);
    const auto quantity = kube::parse_quantity(
        lookup(spec.of(c).pod.fields, "containers[foundationdb].resources.limits.memory"));
    limit = quantity ? quantity->value() : 0;
    if (settings.settings.find("memory") != nullptr) allowed = size_in_pod(spec, c, "memory");
    const std::string engine = c == ProcessClass::Storage ? spec.database.storage_engine : "";
    const std::string_view cache = engine.find("rocksdb") != std::string::npos
                                       ? "knob_rocksdb_block_cache_size"
                                   : engine.starts_with("memory") ? "storage_memory"
                                                                  : "cache_memory";
    // A test cluster never fills the default cache, and low-memory reports its small pods.
    const auto is_cache = [&](const doc::Tree::Entry& entry) {
      std::string key = entry.first;
      std::ranges::replace(key, '-', '_');
      return key == cache;
    };
    if (is_stateful(c) && std::ranges::any_of(settings.settings.entries(), is_cache))
      caches = size_in_pod(spec, c, cache);
  }

  [[nodiscard]] std::int64_t per_server() const {
    return (limit == 0 || allowed == 0 ? limit + allowed : std::min(limit, allowed)) / servers;
  }
  [[nodiscard]] double share(std::int64_t Memory::* bytes) const {
    return limit == 0 ? 0 : static_cast<double>(this->*bytes) / static_cast<double>(limit);
  }
};

/// Whether these bytes take more of the container's limit than before.
bool has_grown(const WarningList& list, ProcessClass c, std::int64_t Memory::* bytes) {
  return list.snapshot.groups.empty() ||
         Memory(list.desired, c).share(bytes) > Memory(list.snapshot.spec, c).share(bytes);
}

std::string excess_text(const Memory& memory, std::int64_t bytes) {
  return fmt::format("{} for {}, but the container's limit is {}", size_text(bytes),
                     counted(std::int64_t{memory.servers}, "server"), size_text(memory.limit));
}

void warn_of_caches(WarningList& list, ProcessClass c, RuleFindings& found) {
  const Memory after(list.desired, c);
  if (after.share(&Memory::caches) >= 1 && has_grown(list, c, &Memory::caches)) {
    found.add(fmt::format(
        "The caches of each {} pod hold {}. The kernel kills the container when they fill.",
        name(c), excess_text(after, after.caches)));
  } else if (after.share(&Memory::allowed) > 1 && has_grown(list, c, &Memory::allowed)) {
    found.add_possible(false,
                       fmt::format("The parameter memory allows each {} pod {}. The kernel kills "
                                   "the container before fdbserver reaches its own limit.",
                                   name(c), excess_text(after, after.allowed)));
  }
}

void warn_of_memory(WarningList& list, ProcessClass c, RuleFindings& found) {
  if (c != ProcessClass::Storage && c != ProcessClass::Log) return;
  const std::int64_t bytes = Memory(list.desired, c).per_server();
  const std::int64_t before =
      list.snapshot.groups.empty() ? 0 : Memory(list.snapshot.spec, c).per_server();
  if (bytes == 0 || bytes >= 4'000'000'000 || (before > 0 && bytes >= before)) return;
  found.add(
      fmt::format("Each {} process is limited to {} MiB of memory, but FoundationDB needs 4 GB.",
                  name(c), bytes >> 20));
}

constexpr auto kServerRules = std::to_array<ClusterRule>({
    {{.name = "missing-locality",
      .summary = "processes lack the data hall or data center that replication needs",
      .consequence = Consequence::Outage,
      .code = "locality-missing",
      .failing = "databaseConfiguration: {redundancy_mode: three_data_hall}",
      .passing = "dataHall: a, databaseConfiguration: {redundancy_mode: three_data_hall}"},
     each_class<warn_of_locality>},
    {{.name = "missing-variable",
      .summary = "a parameter needs a variable that a new pod lacks",
      .consequence = Consequence::DoesNotStart,
      .code = "variable-missing",
      .failing = "processes: {general: {customParameters: [locality_rack=$RACK]}}",
      .passing = "processes: {general: {customParameters: [locality_rack=$FDB_MACHINE_ID]}}"},
     warn_of_rejections},
    {{.name = "unlisted-variable",
      .summary = "sidecarVariables lacks a variable, so its name becomes the value",
      .consequence = Consequence::Misread,
      .code = "variable-unlisted",
      .before = "imageType: split",
      .failing = "processes: {general: {customParameters: [locality_rack=$RACK]}}",
      .passing = "sidecarVariables: [RACK], processes: {general: {customParameters: "
                 "[locality_rack=$RACK]}}"},
     each_class<warn_of_substitution>},
    {{.name = "oversized-caches",
      .summary = "the caches of a pod reach its memory limit. It is a warning if only the "
                 "parameter memory exceeds it",
      .consequence = Consequence::Outage,
      .code = "low-memory",
      .before = "processes: {general: {customParameters: [cache_memory=6GiB]}}",
      .failing = "storageServersPerPod: 3",
      .passing = "storageServersPerPod: 2"},
     each_class<warn_of_caches>},
    {{.name = "small-server",
      .summary = "a storage or log process is left with less than 4 GB of memory",
      .consequence = Consequence::Degrades,
      .code = "low-memory",
      .before = "storageServersPerPod: 7",
      .failing = "storageServersPerPod: 8",
      .passing = "storageServersPerPod: 6"},
     each_class<warn_of_memory>},
    {{.name = "new-data-center",
      .summary = "the operator ignores the running processes, which have another dcid",
      .consequence = Consequence::Outage,
      .code = "data-center-change",
      .failing = "dataCenter: east",
      .passing = "processes: {general: {customParameters: [locality_dcid=east]}}"},
     warn_of_data_center},
});

}  // namespace

std::int64_t size_in_pod(const ClusterSpec& spec, ProcessClass c, std::string_view parameter) {
  // Larger values would overflow, and no container has that much memory.
  constexpr std::int64_t kLargest = std::int64_t{1} << 56;
  const int servers = std::max(1, spec.density(c));
  return servers * std::clamp(operators::size_of(server_settings(spec, c), parameter).value_or(0),
                              {}, kLargest / servers);
}

void warn_of_servers(WarningList& list) {
  std::vector<plan::Warning> of_pods;
  operators::check_pods(pod_edits(list), plan::System::Fdb, of_pods);
  list.add_all(of_pods);
  apply_rules(kServerRules, list);
}

namespace {

/// The connected clients that have no library with the protocol of a version. The operator assumes
/// that a newer library implies the older ones, but a library speaks only its own protocol.
///
/// The status counts all clients of each library and lists only a sample of them. A client can have
/// several libraries of one protocol, so the counts give a range.
class ClientCensus {
 public:
  ClientCensus(const World& world, const Version& target) {
    const Clients& clients = world.db.connected;
    std::int64_t all = clients.count;
    std::int64_t having_at_most = 0;
    std::int64_t having_at_least = 0;
    std::int64_t with_older = 0;  // whose newest library is older than the target
    std::set<Client> having;
    std::set<Client> listed_clients;
    bool lists_all_having = true;
    for (const ClientLibrary& library : clients.libraries) {
      all = std::max(all, library.count);
      listed_clients.insert(library.sample.begin(), library.sample.end());
      if (is_protocol_compatible(library.version, target)) {
        having.insert(library.sample.begin(), library.sample.end());
        having_at_most += library.count;
        having_at_least = std::max({having_at_least, library.count, library.newest_count});
        lists_all_having = lists_all_having && std::ssize(library.sample) >= library.count;
      } else if (library.version < target) {
        with_older += library.newest_count;
        named_.insert(library.newest_sample.begin(), library.newest_sample.end());
      }
    }
    having_at_least = std::max<std::int64_t>(having_at_least, std::ssize(having));
    if (lists_all_having) {
      having_at_most = having_at_least;
      named_.merge(listed_clients);
    }
    std::erase_if(named_, [&](const Client& client) { return having.contains(client); });
    at_least_ = std::max<std::int64_t>({all - having_at_most, with_older, std::ssize(named_)});
    at_most_ = std::max(at_least_, all - having_at_least);
    // These get their new library with the pods, the operator's image or the FoundationDBBackup.
    const auto others = static_cast<std::int64_t>(std::erase_if(named_, [&](const Client& client) {
      return !pod_of_client(world, client).empty() || is_backup_agent(world, client) ||
             contains(Automation{}.ignored_log_groups, client.second);
    }));
    at_least_ -= others;
    at_most_ -= others;
  }

  [[nodiscard]] std::int64_t at_least() const { return at_least_; }
  [[nodiscard]] std::int64_t at_most() const { return at_most_; }
  [[nodiscard]] const std::set<Client>& named() const { return named_; }

 private:
  std::set<Client> named_;
  std::int64_t at_least_ = 0;
  std::int64_t at_most_ = 0;
};

void warn_of_client_sample(WarningList& list, RuleFindings& found) {
  const Version& target = list.desired.version;
  const ClientCensus census(list.start(), target);
  if (census.at_most() == 0 || census.at_least() != 0) return;
  found.add(
      fmt::format("Up to {} may have no library for {}.{}: the clients use several patch releases "
                  "of it, and the status lists only a sample of each.",
                  counted(census.at_most(), "connected client"), target.major, target.minor),
      list.steps_of(Action::KillProcesses));
}

void warn_of_client_libraries(WarningList& list, RuleFindings& found) {
  const World& start = list.start();
  const Version& target = list.desired.version;
  const std::string protocol = fmt::format("{}.{}", target.major, target.minor);
  const ClientCensus census(start, target);
  if (census.at_least() == 0) return;
  const bool is_check_skipped =
      list.desired.ignore_upgradability ||
      std::ranges::any_of(census.named(), [&](const Client& one) {
        return contains(list.desired.automation.ignored_log_groups, one.second);
      });
  const auto names =
      mapped(census.named(), [&](const Client& one) { return client_text(start, one); });
  found.add(
      fmt::format(
          "{}{} {} no library for {} and will lose access{}{}. {} Add the library to them first.",
          census.at_least() < census.at_most() ? "At least " : "",
          counted(census.at_least(), "connected client"), census.at_least() == 1 ? "has" : "have",
          protocol,
          names.empty()                           ? ""
          : std::ssize(names) < census.at_least() ? ", including "
                                                  : ": ",
          listed(names),
          is_check_skipped ? "The spec tells the operator not to wait for them."
                           : "The operator's own check misses them."),
      list.steps_of(Action::KillProcesses));
}

/// An agent is linked with one version, and the operator does not wait for it: it connects as an
/// internal client, which the status omits from its list of clients.
void warn_of_backup_agents(WarningList& list, RuleFindings& found) {
  const auto agents = filtered(list.snapshot.database.backups.agents, [&](const BackupAgent& one) {
    return !is_protocol_compatible(one.version, list.desired.version);
  });
  if (agents.empty()) return;
  found.add(fmt::format("{} cannot connect after the restart, so backups stop. Right after it, set "
                        "spec.version of the FoundationDBBackup to {}.",
                        counted(agents.size(), "backup agent"), to_string(list.desired.version)),
            list.steps_of(Action::KillProcesses));
}

/// Before 7.3, a storage server keeps each tenant on disk under its name. From 7.3 on, it reads
/// that key as an ID of 8 bytes when it starts, and asserts the length.
void warn_of_tenants(WarningList& list, RuleFindings& found) {
  constexpr Version kTenantsById{7, 3, 0};
  const std::string& mode = list.snapshot.database.tenant_mode;
  if (mode.empty() || mode == "disabled" || list.snapshot.status.running_version >= kTenantsById ||
      list.desired.version < kTenantsById)
    return;
  found.add(fmt::format("tenant_mode is {}. If any tenant exists, the storage servers of {} crash "
                        "when they start. Copy the data out of the tenants, delete them, and run "
                        "configure tenant_mode=disabled before the upgrade.",
                        mode, to_string(list.desired.version)),
            list.steps_of(Action::KillProcesses));
}

/// The source of 8.0 has neither tenants nor encryption at rest.
void warn_of_removed_features(WarningList& list, RuleFindings& found) {
  constexpr Version kRemoval{8, 0, 0};
  if (list.snapshot.status.running_version >= kRemoval || list.desired.version < kRemoval) return;

  const auto check = [&](std::string_view setting, const std::string& mode, std::string_view fix) {
    if (mode.empty() || mode == "disabled") return;
    found.add(fmt::format("{} is {}, but {} no longer has this feature. {}", setting, mode,
                          to_string(list.desired.version), fix),
              list.steps_of(Action::KillProcesses));
  };
  check("tenant_mode", list.snapshot.database.tenant_mode,
        "Copy the data out of the tenants, delete them, and disable the mode first.");
  check("encryption_at_rest_mode", list.snapshot.database.encryption_at_rest_mode,
        "The mode cannot change, so copy the data to a new database without it.");
}

/// These run if the processes restart with another protocol version.
constexpr auto kProtocolRules = std::to_array<ClusterRule>({
    {{.name = "sampled-clients",
      .summary = "the status lists too few clients to show that all have the new library",
      .consequence = Consequence::Unknown,
      .code = "clients-sampled",
      .needs = Needs::DatabaseStatus,
      .evidence = "clients: {count: 9, supported_versions: [{client_version: 7.3.1, count: 5}, "
                  "{client_version: 7.3.2, count: 5}]}",
      .before = "version: 7.1.57",
      .failing = "version: 7.3.63",
      .passing = "version: 7.1.61"},
     warn_of_client_sample},
    {{.name = "old-clients",
      .summary = "connected clients have no library for the new version",
      .consequence = Consequence::Outage,
      .code = "clients-cut-off",
      .needs = Needs::DatabaseStatus,
      .evidence = "clients: {count: 9, supported_versions: [{client_version: 7.1.57, count: 9}]}",
      .before = "version: 7.1.57",
      .failing = "version: 7.3.63",
      .passing = "version: 7.1.61"},
     warn_of_client_libraries},
    {{.name = "old-backup-agents",
      .summary = "backup agents cannot connect to the new version",
      .consequence = Consequence::Degrades,
      .code = "backup-agents",
      .needs = Needs::DatabaseStatus,
      .evidence = "layers: {backup: {instances: {a: {version: 7.1.57}}}}",
      .before = "version: 7.1.57",
      .failing = "version: 7.3.63",
      .passing = "version: 7.1.61"},
     warn_of_backup_agents},
    {{.name = "old-tenants",
      .summary = "storage servers of 7.3 cannot read the tenants of an earlier version",
      .consequence = Consequence::DoesNotStart,
      .code = "tenants-unreadable",
      .needs = Needs::DatabaseStatus,
      .evidence = "configuration: {tenant_mode: optional_experimental}",
      .before = "version: 7.1.57",
      .failing = "version: 7.3.63",
      .passing = "version: 7.1.61"},
     warn_of_tenants},
    {{.name = "removed-features",
      .summary = "the database uses tenants or encryption at rest, which 8.0 removes",
      .consequence = Consequence::Outage,
      .code = "feature-removed",
      .needs = Needs::DatabaseStatus,
      .evidence = "configuration: {encryption_at_rest_mode: cluster_aware}",
      .before = "version: 7.3.63",
      .failing = "version: 8.0.0",
      .passing = "version: 7.4.5"},
     warn_of_removed_features},
});

}  // namespace

void warn_of_upgrade(WarningList& list) {
  const auto restarts = list.steps_of(Action::KillProcesses);
  const Version& running = list.snapshot.status.running_version;
  if (restarts.empty() || !running.is_known() ||
      is_protocol_compatible(running, list.desired.version))
    return;
  if (!list.snapshot.database.is_given) {
    return list.warn("clients-unchecked",
                     fmt::format("Clients without a library for {} lose access. Without the "
                                 "database's status, the connected clients are not checked.",
                                 to_string(list.desired.version)),
                     restarts);
  }
  apply_rules(kProtocolRules, list);
}

// Settings that cost much, or that keep the operator from finishing.

namespace {

/// Pods that are made with orders not to run: the plan takes them as running.
void tell_buggified(WarningList& list) {
  const auto tell = [&list](const std::vector<std::string>& names, std::string_view field,
                            std::string_view what) {
    const auto steps = list.steps_with([&](const TraceStep& step) {
      const auto is_target = [&](const auto& id) {
        return id == "*" || contains(step.targets, id);
      };
      return step.action == Action::CreatePod && std::ranges::any_of(names, is_target);
    });
    list.add_for(steps, "buggify", plan::Severity::Note,
                 fmt::format("buggify.{} lists {}, so {}. The plan treats the pods as running",
                             field, fmt::join(names, ", "), what));
  };
  tell(list.desired.buggify.no_schedule, "noSchedule", "the pods stay Pending");
  tell(list.desired.buggify.crash_loop, "crashLoop", "the pods crash repeatedly");
}

struct EngineEdit {
  WarningList& list;
  const DatabaseConfiguration& live;
  const DatabaseConfiguration& wanted;
  std::string type = migration_type(live, wanted);
  bool changes = !is_same_engine(live.storage_engine, wanted.storage_engine);
  bool converts = !is_same_engine(final_engine(live), final_engine(wanted));
  bool never_starts = changes && type == "gradual" && !has_wiggle(wanted);
};

/// Makes a rule for a database that exists.
template <void (*Check)(const EngineEdit&, RuleFindings&)>
void of_engine(WarningList& list, RuleFindings& found) {
  const auto& live = list.snapshot.database.configuration;
  if (!live) return;
  DatabaseConfiguration wanted = normalised_configuration(list.desired);
  // The settings that the spec leaves out stay as they are.
  wanted.knobs.insert(live->knobs.begin(), live->knobs.end());
  Check({list, *live, wanted}, found);
}

void warn_of_engine_change(const EngineEdit& edit, RuleFindings& found) {
  if (!edit.changes || edit.never_starts) return;
  found.add(edit.type == "gradual"
                ? "The storage engine changes. The perpetual storage wiggle converts the servers "
                  "one at a time, long after the plan has ended."
                : "The storage engine changes, so all data is rewritten.");
}

void warn_of_missing_wiggle(const EngineEdit& edit, RuleFindings& found) {
  const auto engine_of = [](const DatabaseConfiguration& configuration) {
    return lookup(configuration.knobs, "perpetual_storage_wiggle_engine", "none");
  };
  const std::string engine = engine_of(edit.wanted);
  if (edit.never_starts) {
    found.add("No data moves to the new storage engine until perpetual_storage_wiggle is 1.");
  } else if (edit.type == "gradual" && engine != engine_of(edit.live) && engine != "none" &&
             !engine.empty() && !is_same_engine(engine, final_engine(edit.wanted))) {
    found.add(
        "No data moves to perpetual_storage_wiggle_engine until perpetual_storage_wiggle is 1.");
  }
}

void warn_of_aggressive_migration(const EngineEdit& edit, RuleFindings& found) {
  const auto steps = edit.list.steps_of(Action::ConfigureDatabase);
  if (!edit.changes || edit.type != "aggressive" || steps.empty()) return;
  found.add(
      "With storage_migration_type aggressive, each storage process runs an old and a "
      "new store at the same time, and can run out of memory. Prefer gradual, with "
      "perpetual_storage_wiggle=1.",
      steps);
}

void warn_of_wiggle_engine(const EngineEdit& edit, RuleFindings& found) {
  const std::string engine = final_engine(edit.wanted);
  if (!edit.converts || (edit.changes && engine == edit.wanted.storage_engine)) return;
  found.add(
      fmt::format("The perpetual storage wiggle rewrites the data with the engine {}, one "
                  "server at a time, long after the plan has ended.{}",
                  engine, engine.starts_with("memory") ? " It must then fit in memory." : ""));
}

void warn_of_paused_wiggle(const EngineEdit& edit, RuleFindings& found) {
  const Simulation& simulation = edit.list.simulation;
  if (simulation.steps.empty() || simulation.ending == Ending::Blocked || edit.type == "aggressive")
    return;
  const bool is_needed = edit.converts || !has_wiggle(edit.live) ||
                         unconverted_servers(edit.wanted, workers_of(simulation.world)) > 0;
  const std::string obstacle = is_needed ? wiggle_obstacle(simulation.world) : "";
  if (!obstacle.empty() && (edit.converts || wiggle_obstacle(edit.list.start()).empty()))
    found.add("The storage wiggle converts no server: " + obstacle + ".");
}

void warn_of_engine_name(WarningList& list, RuleFindings& found) {
  const std::string engine = normalised_configuration(list.desired).storage_engine;
  const std::string reported = reported_engine(engine, list.desired.version);
  if (!engine.starts_with("memory") || reported == engine) return;
  found.add(fmt::format(
      "FoundationDB {} reports the storage engine as {}, but the operator expects {}. "
      "The database works, but the operator may never report the cluster as reconciled.",
      to_string(list.desired.version), reported, engine));
}

void warn_of_forced_downgrade(WarningList& list, RuleFindings& found) {
  const Version& running = list.snapshot.status.running_version;
  if (list.desired.ignore_upgradability && list.desired.version < running && running.is_known() &&
      !is_protocol_compatible(list.desired.version, running)) {
    found.add(
        fmt::format("ignoreUpgradabilityChecks allows the downgrade from {} to {}. The older "
                    "version may be unable to read the files of the newer one.",
                    to_string(running), to_string(list.desired.version)));
  }
}

constexpr auto kConfigurationRules = std::to_array<ClusterRule>({
    {{.name = "renamed-engine",
      .summary = "the database reports its engine by another name than the operator expects",
      .consequence = Consequence::Degrades,
      .code = "engine-name",
      .failing = "databaseConfiguration: {storage_engine: memory}",
      .passing = "databaseConfiguration: {storage_engine: ssd-rocksdb-v1}"},
     warn_of_engine_name},
    {{.name = "new-engine",
      .summary = "the storage engine changes, so all data is rewritten",
      .consequence = Consequence::Degrades,
      .code = "engine-change",
      .failing = "databaseConfiguration: {storage_engine: ssd-rocksdb-v1}",
      .passing = "databaseConfiguration: {storage_engine: ssd}"},
     of_engine<warn_of_engine_change>},
    {{.name = "missing-wiggle",
      .summary = "a gradual migration moves no data without the wiggle",
      .consequence = Consequence::Degrades,
      .code = "engine-stays",
      .before = "databaseConfiguration: {storage_migration_type: gradual}",
      .failing = "databaseConfiguration: {storage_engine: ssd-rocksdb-v1}\n"
                 "databaseConfiguration: {perpetual_storage_wiggle_engine: ssd-rocksdb-v1}",
      .passing =
          "databaseConfiguration: {storage_engine: ssd-rocksdb-v1, perpetual_storage_wiggle: 1}"},
     of_engine<warn_of_missing_wiggle>},
    {{.name = "aggressive-migration",
      .summary = "each storage process runs two stores during the migration",
      .consequence = Consequence::Degrades,
      .code = "engine-aggressive",
      .failing = "databaseConfiguration: {storage_engine: ssd-rocksdb-v1, storage_migration_type: "
                 "aggressive}",
      .passing = "databaseConfiguration: {storage_engine: ssd-rocksdb-v1, storage_migration_type: "
                 "gradual}"},
     of_engine<warn_of_aggressive_migration>},
    {{.name = "wiggle-engine",
      .summary = "the wiggle rewrites the data with another engine",
      .consequence = Consequence::Degrades,
      .code = "wiggle-engine",
      .before =
          "databaseConfiguration: {storage_migration_type: gradual, perpetual_storage_wiggle: 1}",
      .failing = "databaseConfiguration: {perpetual_storage_wiggle_engine: ssd-rocksdb-v1}",
      .passing = "databaseConfiguration: {perpetual_storage_wiggle_engine: ssd-2}"},
     of_engine<warn_of_wiggle_engine>},
    {{.name = "paused-wiggle",
      .summary = "the wiggle lacks the servers or the space to run",
      .consequence = Consequence::Degrades,
      .code = "wiggle-paused",
      .before = "processCounts: {storage: 2}",
      .failing = "databaseConfiguration: {perpetual_storage_wiggle: 1}",
      .passing =
          "processCounts: {storage: 3}, databaseConfiguration: {perpetual_storage_wiggle: 1}"},
     of_engine<warn_of_paused_wiggle>},
    {{.name = "forced-downgrade",
      .summary = "an older version may be unable to read the data",
      .consequence = Consequence::DataLoss,
      .code = "downgrade",
      .before = "ignoreUpgradabilityChecks: true",
      .failing = "version: 7.1.57",
      .passing = "version: 7.3.57"},
     warn_of_forced_downgrade},
});

}  // namespace

void enlist_process_rules(operators::Registry& registry) {
  enlist(kServerRules, operators::Sample::FoundationDbCluster, registry);
  enlist(kProtocolRules, operators::Sample::FoundationDbCluster, registry);
  enlist(kConfigurationRules, operators::Sample::FoundationDbCluster, registry);
}

void warn_of_configuration(WarningList& list) {
  apply_rules(kConfigurationRules, list);
  for (const TraceStep& step : list.simulation.steps) {
    if (step.unserved.empty() || step.action != Action::ConfigureDatabase) continue;
    list.warn(
        "redundancy-unserved",
        step.unserved +
            ". The database becomes unavailable. First add the zones or data halls (dataHall, "
            "or locality_data_hall in customParameters) and wait until all processes report "
            "them. Then change redundancy_mode in a second edit.",
        {list.number_of(step)});
  }
  if (!list.desired.automation.configure_database || !list.desired.automation.kill_processes) {
    list.warn("config-disabled",
              "configureDatabase or killProcesses is false, so the operator skips those steps.");
  }
  if (list.desired.automation.replacements.is_default) {
    list.warn("auto-replace-default",
              "automationOptions.replacements.enabled is not set, so the operator replaces "
              "failed process groups.");
  }
  if (!list.desired.buggify.block_removal.empty())
    list.warn("block-removal", fmt::format("buggify.blockRemoval prevents the removal of {}",
                                           fmt::join(list.desired.buggify.block_removal, ", ")));
  if (const auto& ignored = list.desired.buggify.ignore_during_restart; !ignored.empty()) {
    list.add_for(
        list.steps_of(Action::KillProcesses), "buggify", plan::Severity::Warning,
        fmt::format("buggify.ignoreDuringRestart skips {}, so the old command line stays in use",
                    fmt::join(ignored, ", ")));
  }
  tell_buggified(list);
  for (const TraceStep& step : list.simulation.steps) {
    if (is_block(step, "client-versions") || is_block(step, "downgrade"))
      list.add(step.gate, plan::Severity::Danger, step.observed);
    if (is_block(step, "isolated"))
      list.warn("isolated", fmt::format("{}: {}", fmt::join(step.targets, ", "), step.observed));
  }
}

}  // namespace ballast::fdb
