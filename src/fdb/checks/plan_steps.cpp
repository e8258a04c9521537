// SPDX-License-Identifier: BSD-2-Clause
// The steps of a plan, and their sums.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/terminal_text.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/simulation/database/distributor.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "kube/quantity.hpp"

namespace ballast::fdb {

// One step of the trace as a step of the plan.

namespace {

std::string kind_of(const TraceStep& step) {
  switch (step.action) {
    case Action::CreateConfigMap:
    case Action::UpdateConfigMap:
      return "config_map";
    case Action::SetMaintenance:
    case Action::ResetMaintenance:
      return "zone";
    case Action::CreateService:
    case Action::DeleteService:
      return step.classes == 0 ? "service" : "process_group";
    default:
      return "process_group";
  }
}

Value facts(const TraceStep& step, int wave) {
  Value system = Value::map();
  system.set("pass", step.pass);
  system.set("wave", wave);
  system.set("reconciler", std::string(name(step.reconciler)));
  system.set("lock", step.needs_lock);
  // Plans without this key assume a recovery after each of these steps, so they have other waits.
  if (step.action == Action::Exclude || step.action == Action::Include)
    system.set("timing_model", 2);
  // Plans without this key copy no data for a change to three data halls, and await no replicas.
  if (!step.awaited_mode.empty()) system.set("forecast_model", 1);
  system.set("requeue", step.ends_pass ? "ends-pass" : step.is_delayed ? "delayed" : "none");
  if (!step.moves.empty()) {
    system.set("moves", value_list(step.moves, [](const TraceStep::Move& of) {
                 Value move = ValueMap{{"group", of.group}};
                 if (of.bytes) move.set("bytes", *of.bytes);
                 if (of.most) move.set("bytes_at_most", *of.most);
                 return move;
               }));
  }
  return system;
}

/// How long the simulated operator really stood at step `i`.
std::optional<std::int64_t> seconds_waited(const std::vector<TraceStep>& steps, std::size_t i) {
  for (std::size_t k = i + 1; k < steps.size(); ++k) {
    if (steps[k].pass != steps[i].pass) return steps[k].at - steps[i].at;
  }
  return std::nullopt;
}

/// What the operator waits for, as a clause.
std::string wait_reason(const TraceStep& step) {
  constexpr auto kReasons = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"recovery-age", "{} s must pass after the last recovery"},
      {"recovery-state", "the database must finish its recovery"},
      {"uptime", "every process must have run for {} s"},
      {"between-removals", "{} s must pass after the previous removal"},
      {"failure-detection", "the operator replaces a failed process group only after {} s"},
      {"all-processes-ready", "all {} processes must be ready for the new version"},
      {"exclude-budget", "enough other processes must be running before these are excluded"},
      {"exclusion-complete", "their data and roles must move to other processes"},
      {"fault-tolerance", "the database must regain its full fault tolerance"},
      {"healing", "the database must restore the missing replicas on its other storage servers"},
      {"terminating", "their pods and PVCs must finish terminating"},
      {"maintenance", "the maintenance of another zone must end"},
      {"lock", "another operator must release the lock"},
      {"other-objects", "the other operators must copy the new binaries"},
  });
  for (const auto& [gate, text] : kReasons) {
    if (gate == step.gate) return fmt::format(fmt::runtime(text), step.required);
  }
  return "the operator waits for " + step.detail;
}

plan::Wait gate_of(const TraceStep& step, std::optional<std::int64_t> seconds) {
  plan::Wait wait;
  wait.gate = step.gate;
  wait.text = step.detail;
  if (step.required > 0) wait.required = step.required;
  if (!step.observed.empty()) wait.observed = step.observed;
  wait.ok = false;
  wait.seconds_at_least = seconds;
  return wait;
}

/// The pods that the step makes, with their servers; lines that belong to it.
void add_parts(const TraceStep& step, plan::Step& out) {
  for (const std::string& line : step.listing) out.substeps.emplace_back(line);
  for (const GroupLayout& layout : step.layouts) out.after.set(layout.group, layout_value(layout));
}

}  // namespace

std::string GroupClasses::of(const std::string& id) {
  const auto& groups = snapshot_.groups;
  const bool is_next = next_ < groups.size() && groups[next_].id == id;
  const ProcessGroup* group = is_next ? &groups[next_] : snapshot_.find(id);
  if (group != nullptr) {
    next_ = static_cast<std::size_t>(group - groups.data()) + 1;
    return std::string(name(group->process_class));
  }
  const auto c = class_of_id(id);
  return c ? std::string(name(*c)) : std::string();
}

plan::Step plan_step(const Cluster& snapshot, GroupClasses& classes,
                     const std::vector<TraceStep>& steps, std::size_t i, int wave) {
  const TraceStep& step = steps[i];
  plan::Step out;
  out.action = std::string(name(step.action));
  const std::string kind = kind_of(step);
  if (step.targets.empty()) {
    out.subject = {"cluster", snapshot.name, ""};
  } else {
    out.subject = {kind, step.targets.front(), classes.of(step.targets.front())};
  }
  out.targets.reserve(step.targets.size());
  for (std::size_t k = 1; k < step.targets.size(); ++k) {
    out.targets.push_back({kind, step.targets[k], classes.of(step.targets[k])});
  }
  out.reason.code = step.reason.empty() ? std::string(name(step.action)) : step.reason;
  out.reason.text = step.because;
  if (step.action == Action::Wait) {
    out.cost.seconds_at_least = seconds_waited(steps, i);
    out.waits_for.push_back(gate_of(step, out.cost.seconds_at_least));
    out.reason.code = step.gate;
    out.reason.text = wait_reason(step);
  }
  if (step.needs_lock) {
    plan::Wait lock;
    lock.gate = "lock";
    lock.text = "the lock, if another operator holds it";
    out.waits_for.push_back(std::move(lock));
  }
  add_commands(snapshot, step, out);
  out.cost.bytes = step.bytes;
  out.detail = step.detail == step.reason ? std::string() : step.detail;
  for (const std::string& check : step.checks)
    out.detail += (out.detail.empty() ? "" : "; ") + check;
  out.changes = step.changes;
  out.system = facts(step, wave);
  if (step.at > snapshot.now) out.system.set("after_seconds", step.at - snapshot.now);
  add_parts(step, out);
  return out;
}

void add_exposures(const Cluster& snapshot, const CopiesDown& copies, plan::Plan& plan) {
  for (const Exposure& exposure : copies.exposures) {
    plan::Step& step = plan.steps.at(static_cast<std::size_t>(exposure.step) - 1);
    const ProcessGroup* group = snapshot.find(exposure.group);
    const bool is_storage = group != nullptr && group->process_class == ProcessClass::Storage;
    step.unprotected.push_back(
        {is_storage ? "a copy of its data" : "a copy of the log", exposure.group, exposure.until});
    if (!is_storage || !exposure.until || !step.risks.empty()) continue;
    step.risks.push_back(
        {"re-replication",
         "if the pods are down for too long, the database re-replicates their data; set "
         "maintenanceModeOptions.UseMaintenanceModeChecker to prevent that"});
  }
}

plan::Blocked block_of(const Cluster& snapshot, const Simulation& simulation,
                       const TraceStep& step) {
  operators::Block block{step.gate, {"cluster", snapshot.name, ""}};
  // These causes lie in the database or the spec, not in the process groups that they hold up.
  constexpr auto kClusterWide = std::to_array<std::string_view>(
      {"unavailable", "generations", "fault-tolerance", "lag", "lock", "mode-none",
       "config-disabled", "unavailable-zones"});
  if (!step.targets.empty() && !contains(kClusterWide, step.gate)) {
    block.subject = {"process_group", step.targets.front(),
                     GroupClasses(snapshot).of(step.targets.front())};
  }
  if (step.required > 0) block.required = step.required;
  plan::Blocked blocked = operators::to_blocked(std::move(block));
  blocked.text = step.observed;
  blocked.cycle = find_cycle(simulation.world, step);
  return blocked;
}

namespace {

/// fdbcli removes double quotes, ends a command at a semicolon and ends a word at a space. The JSON
/// of the regions must remain one word whatever the IDs of the data centers are.
std::string escaped_configuration(std::string_view configuration) {
  const std::size_t regions = configuration.find("regions=[");
  const std::size_t regions_end = configuration.rfind(']');
  std::string text;
  for (std::size_t i = 0; i < configuration.size(); ++i) {
    const char c = configuration[i];
    const bool is_in_regions = regions < i && i < regions_end;
    if (c == '"' || c == '\\' || c == ';' || (c == ' ' && is_in_regions)) text += '\\';
    text += c;
  }
  return text;
}

}  // namespace

std::string label_selector(const Cluster& snapshot) {
  const std::string selector = joined(snapshot.spec.match_labels, ",", [](const auto& label) {
    return shell_word(label.first) + "=" + shell_word(label.second);
  });
  return selector.empty() ? "foundationdb.org/fdb-cluster-name=" + shell_word(snapshot.name)
                          : selector;
}

void add_commands(const Cluster& snapshot, const TraceStep& step, plan::Step& out) {
  const std::string kubectl = "kubectl -n " + shell_word(snapshot.name_space) + " ";
  const std::string selector = label_selector(snapshot);
  for (const std::string& command : step.commands) {
    const std::string text = step.action == Action::ConfigureDatabase
                                 ? "configure " + escaped_configuration(command)
                                 : command;
    out.commands.push_back({plan::CommandUse::Hand, "fdbcli --exec " + shell_quoted(text)});
  }
  const auto watch = [&](std::initializer_list<Action> actions, const std::string& command) {
    if (contains(actions, step.action)) out.commands.push_back({plan::CommandUse::Watch, command});
  };
  watch({Action::MarkForRemoval, Action::AddProcessGroup, Action::SetStatus},
        kubectl + "get foundationdbcluster " + shell_word(snapshot.name) + " -o yaml");
  watch({Action::CreatePvc}, kubectl + "get pvc -l " + selector);
  watch({Action::CreatePod, Action::DeletePod, Action::DeleteResources},
        kubectl + "get pods -l " + selector);
  watch({Action::UpdateConfigMap, Action::CreateConfigMap},
        kubectl + "get configmap " + shell_word(config_map_name(snapshot.name)) + " -o yaml");
  watch({Action::Exclude, Action::KillProcesses, Action::ConfigureDatabase},
        "fdbcli --exec 'status details'");
}

// Sums over the trace: totals and queues.

namespace {

/// Whatever order data takes: what the snapshot stores on groups that leave is copied once at
/// least.
std::int64_t stored_on_leaving(const Cluster& snapshot, const Simulation& simulation) {
  const auto leaving = targets_of(simulation.steps, [](const TraceStep& step) {
    return step.moves_data && step.action == Action::Exclude;
  });
  return sum_of(snapshot.groups, [&](const ProcessGroup& group) {
    return leaving.contains(group.id) ? group.stored_bytes().value_or(0) : 0;
  });
}

/// Bytes that all steps together move, and at least what the snapshot stores on groups that leave;
/// nothing if the bytes of a step or of the rebalancing are not known.
std::optional<std::int64_t> total_bytes(const Cluster& snapshot, const Simulation& simulation,
                                        std::optional<std::int64_t> rebalance) {
  if (!rebalance) return std::nullopt;
  std::int64_t sum = *rebalance;
  for (const TraceStep& step : simulation.steps) {
    if (!step.moves_data) continue;
    if (!step.bytes) return std::nullopt;
    sum += *step.bytes;
  }
  return std::max(sum, stored_on_leaving(snapshot, simulation));
}

/// Bytes that move onto storage groups added beyond the replaced ones. What the steps move anyway
/// may fill them. Nothing if storage grows and the size of no storage group is known.
std::optional<std::int64_t> rebalance_bytes(const Cluster& snapshot, const ClusterSpec& desired,
                                            const Simulation& simulation) {
  std::int64_t stored = 0;
  int groups = 0;
  int servers = 0;
  bool is_known = false;
  for (const ProcessGroup& group : snapshot.groups) {
    if (group.process_class != ProcessClass::Storage || group.is_marked()) continue;
    is_known = is_known || group.stored_bytes().has_value();
    ++groups;
    servers += group.pod ? group.pod->servers : 1;
    stored += group.stored_bytes().value_or(0);
  }
  const int grown = wanted_pods(desired)[index(ProcessClass::Storage)] - groups;
  if (grown <= 0 || servers == 0 || simulation.steps.empty() || !rebalances(snapshot.database))
    return 0;
  if (!is_known) return std::nullopt;
  const int extra = grown * desired.density(ProcessClass::Storage);
  std::int64_t moved = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::Exclude) moved += step.bytes.value_or(0);
  }
  const auto share =
      static_cast<std::int64_t>(static_cast<double>(stored) * extra / (servers + extra));
  return std::max<std::int64_t>(0, share - moved);
}

/// The sums of a moment; none where no pod's figure is known.
plan::Peak peak_of(const Footprint& moment, int step) {
  plan::Peak peak;
  peak.pods = moment.pods;
  if (moment.cpu_unknown_pods < moment.pods) peak.cpu_milli = moment.cpu_milli;
  if (moment.cpu_unknown_pods > 0) peak.cpu_unknown_pods = moment.cpu_unknown_pods;
  if (moment.memory_unknown_pods < moment.pods) peak.memory_bytes = moment.memory_bytes;
  if (moment.memory_unknown_pods > 0) peak.memory_unknown_pods = moment.memory_unknown_pods;
  peak.volume_bytes = moment.volume_bytes;
  peak.step = step;
  return peak;
}

}  // namespace

plan::Totals totals_of(const Cluster& snapshot, const ClusterSpec& desired,
                       const Simulation& simulation) {
  plan::Totals totals;
  plan::Peak peak;
  int peak_pass = 0;
  int n = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::Blocked) continue;
    ++n;
    // All steps of a pass share its footprint; the pods are what fills it.
    const bool is_higher = step.footprint.pods > peak.pods.value_or(0);
    const bool is_cause = step.footprint.pods == peak.pods.value_or(0) && step.pass == peak_pass &&
                          step.action == Action::CreatePod;
    if (is_higher) peak_pass = step.pass;
    if (is_higher || is_cause) peak = peak_of(step.footprint, n);
  }
  totals.steps = n;
  totals.phases = simulation.passes;
  totals.bytes = total_bytes(snapshot, simulation, rebalance_bytes(snapshot, desired, simulation));
  // Nothing has to start or settle after the last group has left the status.
  const bool ends_at_once = !simulation.steps.empty() &&
                            simulation.steps.back().action == Action::DropProcessGroup &&
                            !simulation.world.options.assumes_recoveries;
  totals.seconds_at_least =
      (ends_at_once ? simulation.steps.back().at : simulation.world.now) - snapshot.now;
  const auto count = [&](Action action) {
    return std::ssize(targets_of(simulation.steps, [action](const TraceStep& step) {
      // What a shrink marks is not replaced.
      return step.action == action && step.reason != "shrink";
    }));
  };
  totals.added = count(Action::AddProcessGroup);
  totals.removed = count(Action::DeleteResources);
  totals.replaced = count(Action::MarkForRemoval);
  // A group that is marked for another reason can be surplus too, and then gets no successor.
  if (simulation.ending != Ending::Blocked)
    totals.replaced = std::min(totals.replaced, totals.added);
  totals.restarted = count(Action::KillProcesses);
  totals.recreated = count(Action::DeletePod);
  if (peak.pods) totals.peak = peak;
  return totals;
}

void add_byte_notes(const Cluster& snapshot, const ClusterSpec& desired,
                    const Simulation& simulation, plan::Plan& plan) {
  std::int64_t moved = 0;
  for (const TraceStep& step : simulation.steps)
    moved += step.moves_data ? step.bytes.value_or(0) : 0;
  const std::int64_t total = plan.totals.bytes.value_or(0);
  if (total == moved || simulation.steps.empty()) return;
  const std::int64_t rebalanced = rebalance_bytes(snapshot, desired, simulation).value_or(0);
  plan.notes.push_back(
      {"bytes-beside-steps",
       total == moved + rebalanced
           ? fmt::format("the total of {} includes {} that the database moves to the new process "
                         "groups in the background",
                         size_text(total), size_text(rebalanced))
           : fmt::format("the database moves {} to the new pods by itself as soon as they start "
                         "(rebalancing). The exclusions move the remaining {}",
                         size_text(total - moved), size_text(moved))});
}

void add_queues(const ClusterSpec& desired, const Simulation& simulation, plan::Plan& plan) {
  plan::Queue replacements{"replacements", desired.automation.max_concurrent_replacements, 0, {}};
  plan::Queue deletions{"deletions", std::nullopt, 0, {}};
  const auto enqueue = [](plan::Queue& queue, const TraceStep& step, bool is_running) {
    if (is_running) {
      queue.running += std::ssize(step.targets);
    } else {
      append_all(queue.waiting, step.targets);
    }
  };
  int first_mark = 0;
  for (const TraceStep& step : simulation.steps) {
    if (step.action == Action::DeleteResources) enqueue(deletions, step, deletions.running == 0);
    if (step.reconciler != Reconciler::ReplaceMisconfiguredProcessGroups ||
        step.action != Action::MarkForRemoval)
      continue;
    if (first_mark == 0) first_mark = step.pass;
    enqueue(replacements, step, step.pass == first_mark);
  }
  if (!replacements.waiting.empty()) {
    plan.notes.push_back(
        {"replacement-queue",
         fmt::format("waiting for replacement: {} ({} of at most {} replacements are in progress)",
                     fmt::join(replacements.waiting, ", "), replacements.running,
                     replacements.limit.value_or(replacements.running))});
    plan.notes.push_back({"bytes-lower-bound",
                          "the amount of data is a lower bound: data may move to a process group "
                          "that a later wave replaces, and then move again"});
  }
  if (first_mark != 0 || replacements.limit) plan.queues.push_back(std::move(replacements));
  if (deletions.running > 0) plan.queues.push_back(std::move(deletions));
}

// The cluster before the first step and after the last.

namespace {

Value required_value(const RequiredAddresses& required) {
  Value list = Value::list();
  if (required.tls) list.push("tls");
  if (required.non_tls) list.push("nonTLS");
  return list;
}

Value region_value(const Region& region) {
  Value value;
  value.set("datacenters", value_list(region.data_centers, [](const DataCenter& dc) {
              return ValueMap{
                  {"id", dc.id}, {"priority", dc.priority}, {"satellite", dc.is_satellite}};
            }));
  if (region.satellite_logs != 0) value.set("satellite_logs", region.satellite_logs);
  if (!region.satellite_redundancy_mode.empty())
    value.set("satellite_redundancy_mode", region.satellite_redundancy_mode);
  return value;
}

Value configuration_value(const DatabaseConfiguration& configuration) {
  Value value = Value::map();
  value.set("redundancy_mode", configuration.redundancy_mode)
      .set("storage_engine", configuration.storage_engine)
      .set("usable_regions", configuration.usable_regions)
      .set("logs", configuration.logs)
      .set("resolvers", configuration.resolvers);
  if (configuration.commit_proxies > 0 || configuration.grv_proxies > 0) {
    value.set("commit_proxies", configuration.commit_proxies)
        .set("grv_proxies", configuration.grv_proxies);
  } else {
    value.set("proxies", configuration.proxies);
  }
  if (configuration.log_routers > 0) value.set("log_routers", configuration.log_routers);
  if (configuration.remote_logs > 0) value.set("remote_logs", configuration.remote_logs);
  for (const auto& [knob, setting] : configuration.knobs) value.set(knob, setting);
  if (!configuration.regions.empty())
    value.set("regions", value_list(configuration.regions, region_value));
  return value;
}

/// Pods and processes of each class that has any, and the state of the database.
template <class Groups>
Value summary_of(const Groups& groups, const ClusterStatus& status, const Database& database,
                 const DatabaseConfiguration& wanted, const Version& version) {
  Value map = Value::map();
  PerClass<int> pods{};
  PerClass<int> processes{};
  for (const auto& group : groups) {
    if (group.is_leaving() && !group.pod) continue;
    ++pods[index(group.process_class)];
    processes[index(group.process_class)] += group.pod ? group.pod->servers : 0;
  }
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (pods[i] == 0) continue;
    map.set(name(class_at(i)), ValueMap{{"pods", pods[i]}, {"processes", processes[i]}});
  }
  const auto address_of = [](const CoordinatorState& one) { return to_string(one.address); };
  map.set("coordinators", value_list(database.coordinators, address_of))
      .set("storage_servers_per_disk", value_list(status.storage_densities))
      .set("log_servers_per_disk", value_list(status.log_densities))
      .set("required_addresses", required_value(status.required));
  if (status.running_version.is_known())
    map.set("running_version", to_string(status.running_version));
  if (database.configuration) {
    map.set("configuration",
            configuration_value(comparable_configuration(*database.configuration, wanted)));
  }
  map.set("version", to_string(version));
  return map;
}

/// What there is: process groups with their class, node and volume.
Value objects_value(const std::vector<ProcessGroup>& groups) {
  Value all = Value::map();
  for (const ProcessGroup& group : groups) {
    Value figures = Value::map().set("class", std::string(name(group.process_class)));
    if (group.pod && !group.pod->node.empty()) figures.set("node", group.pod->node);
    if (!group.fault_domain.empty()) figures.set("zone", group.fault_domain);
    if (group.volume && !group.volume->is_assumed)
      figures.set("volume_bytes", group.volume->request_bytes);
    all.set(group.id, std::move(figures));
  }
  return Value::map().set("process_group", std::move(all));
}

/// The number of servers in each pod of a class, and which numbers occur.
struct PodServers {
  ValueMap by_pod;
  std::set<int> densities;
};

template <class Groups>
PodServers pod_servers(const Groups& groups, ProcessClass c) {
  PodServers found;
  for (const auto& group : groups) {
    if (group.process_class != c || !group.pod) continue;
    found.by_pod.emplace_back(group.id, group.pod->servers);
    found.densities.insert(group.pod->servers);
  }
  return found;
}

/// Null unless the plan changes the number of servers per pod.
Value conversion_value(const Cluster& snapshot, const World& end) {
  Value classes;
  for (const ProcessClass c :
       {ProcessClass::Storage, ProcessClass::Log, ProcessClass::Transaction}) {
    const PodServers before = pod_servers(snapshot.groups, c);
    const PodServers after = pod_servers(end.groups, c);
    if (!before.by_pod.empty() && !after.by_pod.empty() && before.densities != after.densities)
      classes.set(name(c), ValueMap{{"before", before.by_pod}, {"after", after.by_pod}});
  }
  return classes;
}

/// Null unless the plan packs the pods into logical fault domains.
Value packing_value(const Cluster& snapshot, const ClusterSpec& desired,
                    const Simulation& simulation) {
  const Distribution& old = snapshot.spec.fault_domain.distribution;
  const Distribution& wanted = desired.fault_domain.distribution;
  const int before = old.enabled ? old.domains : 0;
  const auto repacks = [](const TraceStep& step) {
    return step.reason.starts_with("fault-domain-");
  };
  if (!wanted.enabled ||
      (before == wanted.domains && std::ranges::none_of(simulation.steps, repacks)))
    return {};
  return ValueMap{{"before", before},
                  {"after", wanted.domains},
                  {"updates_by_zone", desired.automation.deletion_mode == Mode::Zone}};
}

}  // namespace

void add_summaries(const Cluster& snapshot, const ClusterSpec& desired,
                   const Simulation& simulation, plan::Plan& plan) {
  const DatabaseConfiguration wanted = normalised_configuration(desired);
  const World& end = simulation.world;
  plan.before = summary_of(snapshot.groups, snapshot.status, snapshot.database, wanted,
                           snapshot.spec.version);
  plan.after = summary_of(end.groups, end.status, end.db, wanted, desired.version);
  plan.objects = objects_value(snapshot.groups);

  // The first step carries the facts for a report's picture. In the three values above, hplan check
  // would report them as changes to the cluster.
  if (plan.steps.empty()) return;
  Value& system = plan.steps.front().system;
  if (Value servers = conversion_value(snapshot, end); !servers.is_null())
    system.set("servers_per_pod", std::move(servers));
  if (Value packing = packing_value(snapshot, desired, simulation); !packing.is_null())
    system.set("logical_fault_domains", std::move(packing));
}

}  // namespace ballast::fdb
