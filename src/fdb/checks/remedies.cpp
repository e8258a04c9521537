// SPDX-License-Identifier: BSD-2-Clause
// Workarounds for a block.
#include "fdb/checks/remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::fdb {

// The programs leave the choice among the lines of the table to the engine. The released
// find_remedies() has only the model, so it simulates each line and keeps those that end the block.

namespace {

std::vector<std::string> with_number(std::vector<std::string> texts, int number) {
  for (std::string& text : texts) {
    if (const auto at = text.find("{}"); at != std::string::npos)
      text.replace(at, 2, std::to_string(number));
  }
  return texts;
}

Simulation trial_of(const RemedyContext& context, const RemedyEdit& edit, int number) {
  Trial trial{context.snapshot, context.desired, context.options};
  edit.apply(trial, number);
  return simulate(trial.snapshot, trial.spec, trial.options);
}

operators::Tried<plan::Remedy> try_out(const RemedyContext& context, const RemedyEdit& edit) {
  plan::Remedy remedy = operators::worded(edit);
  if (!edit.apply) return {remedy, false};
  const auto is_too_full = [](const AssessedState& state) {
    const Forecast& forecast = state.assessment->forecast;
    return state.lasts && (forecast.fullest() > kDangerousShare || forecast.uses_log_pods());
  };
  std::string gate;
  std::optional<int> working;
  for (int number = edit.from + 1; number <= edit.most; ++number) {
    const Simulation trial = trial_of(context, edit, number);
    if (trial.ending == Ending::Blocked) {
      gate = trial.steps.back().gate;
      continue;
    }
    // A number with which the disks fill up is offered only if no larger one is better.
    const bool fits =
        (context.dead_end.gate != "no-space" && context.dead_end.gate != "zone-shortage") ||
        std::ranges::none_of(trial.world.states, is_too_full);
    if (fits || !working) working = number;
    if (fits) break;
  }
  if (working) return {operators::worded(numbered(edit, *working)), true};
  if (const auto at = remedy.text.find("{} "); edit.counts && at != std::string::npos)
    remedy.text.erase(at, 3);
  remedy.text += edit.counts
                     ? fmt::format(" (still blocked by {} with every number that was tried)", gate)
                     : fmt::format(" (then blocked by {})", report::explained_code(gate));
  remedy.blocked_by = gate;
  // No number works: none is told.
  const auto has_number = [](const std::string& line) {
    return line.find("{}") != std::string::npos;
  };
  std::erase_if(remedy.set, has_number);
  std::erase_if(remedy.commands, has_number);
  return {std::move(remedy), false};
}

}  // namespace

operators::Remedy numbered(const RemedyEdit& edit, int number) {
  operators::Remedy remedy = edit;
  if (edit.counts) remedy.text = with_number({edit.text}, number).front();
  remedy.set = with_number(edit.set, number);
  remedy.commands = with_number(edit.commands, number);
  return remedy;
}

RemedyEdit advice(std::string text, plan::Loss loss) {
  RemedyEdit edit;
  edit.text = std::move(text);
  edit.loss = loss;
  return edit;
}

RemedyEdit spec_edit(std::string text, plan::Loss loss, std::string cost,
                     std::vector<std::string> set, std::function<void(ClusterSpec&)> apply) {
  RemedyEdit edit = advice(std::move(text), loss);
  edit.cost = std::move(cost);
  edit.set = std::move(set);
  edit.apply = [change = std::move(apply)](Trial& trial, int) { change(trial.spec); };
  return edit;
}

std::vector<plan::Remedy> find_remedies(const Cluster& snapshot, const ClusterSpec& desired,
                                        const PlanOptions& options, const Simulation& simulation,
                                        const TraceStep& dead_end) {
  const RemedyContext context{snapshot, desired, options, simulation, dead_end};
  const auto try_edit = [&](const RemedyEdit& edit, bool has_working) {
    // A trial simulates the whole plan, so it is skipped if its result would not be offered.
    return has_working && !edit.is_alternative ? std::nullopt
                                               : std::optional(try_out(context, edit));
  };
  std::vector<plan::Remedy> remedies;
  for (plan::Remedy& remedy : operators::try_each<plan::Remedy>(remedy_edits(context), try_edit))
    append_once(remedies, std::move(remedy));
  return remedies;
}

// Ways out of what the database itself refuses, or the operators that share it.

namespace {

using plan::Loss;

std::vector<RemedyEdit> migrations(const RemedyContext& context) {
  const auto& total = context.snapshot.database.total_kv_bytes;
  const std::string data =
      total ? size_text(*total * context.desired.redundancy().replicas) : std::string("all data");
  RemedyEdit gradual =
      spec_edit("convert the storage servers one at a time with the perpetual storage wiggle",
                Loss::Effort, fmt::format("{} to move, slowly and with little load", data),
                {"databaseConfiguration.storage_migration_type=gradual",
                 "databaseConfiguration.perpetual_storage_wiggle=1"},
                [](ClusterSpec& spec) {
                  spec.database.knobs["storage_migration_type"] = "gradual";
                  spec.database.knobs["perpetual_storage_wiggle"] = "1";
                });
  RemedyEdit aggressive = spec_edit(
      "convert all storage servers at once", Loss::Service,
      fmt::format("{} to move as fast as the disks allow, which slows down clients", data),
      {"databaseConfiguration.storage_migration_type=aggressive"},
      [](ClusterSpec& spec) { spec.database.knobs["storage_migration_type"] = "aggressive"; });
  aggressive.is_alternative = true;
  return {std::move(gradual), std::move(aggressive)};
}

RemedyEdit unlock(const RemedyContext& context) {
  return spec_edit(
      "find out why this cluster's ID is on the lock deny list, then remove it", Loss::Wish,
      "this operator acts on the database again, together with the other operators",
      {fmt::format("lockOptions.denyList[id={}].allow=true", context.desired.group_prefix)},
      [](ClusterSpec& spec) { std::erase(spec.lock_deny_list, spec.group_prefix); });
}

std::vector<RemedyEdit> by_locality(const RemedyContext& context) {
  if (!supports_locality_exclusion(context.snapshot.status.running_version)) return {};
  return {spec_edit("exclude by locality, which needs no address", Loss::None, "",
                    {"automationOptions.useLocalitiesForExclusion=true"},
                    [](ClusterSpec& spec) { spec.automation.use_localities = true; })};
}

/// A group that is marked before its pod is relabelled keeps the address of its service.
std::vector<RemedyEdit> right_addresses(const RemedyContext& context) {
  std::vector<RemedyEdit> edits = by_locality(context);
  edits.push_back(
      spec_edit("replace all process groups at once, while their addresses are known", Loss::Effort,
                "the old and new pods of all process groups run at the same time",
                {"automationOptions.maxConcurrentReplacements=null"},
                [](ClusterSpec& spec) { spec.automation.max_concurrent_replacements.reset(); }));
  return edits;
}

RemedyEdit pods_before_services(const RemedyContext& context) {
  if (context.snapshot.spec.routing.public_ip_source == IpSource::Pod) {
    return spec_edit("wait until the pods are back, and only then change publicIPSource",
                     Loss::Wish, "a second edit", {"routing.publicIPSource=pod"},
                     [](ClusterSpec& spec) { spec.routing.public_ip_source = IpSource::Pod; });
  }
  return advice(
      "create the Services manually, each with the name of its pod, modelled on the existing ones",
      Loss::Effort);
}

/// Names need new pods, none are made while TLS is switched, and that ends with new coordinators,
/// which need the names.
std::vector<RemedyEdit> tls_before_names(const RemedyContext& context) {
  if (!context.simulation.world.is_tls_conversion() ||
      !context.desired.routing.dns_in_cluster_file || context.snapshot.spec.routing.dns_localities)
    return {};
  RemedyEdit edit = spec_edit(
      "switch TLS first and DNS names afterwards, because in one edit each waits for the other",
      Loss::Wish, "a second edit", {"routing.useDNSInClusterFile=false"}, [](ClusterSpec& spec) {
        spec.routing.dns_in_cluster_file = spec.routing.dns_localities = false;
      });
  edit.is_alternative = true;
  return {std::move(edit)};
}

/// Only an exclusion makes the operator move a coordinator off a process group.
std::vector<RemedyEdit> with_exclusion(const RemedyContext& context) {
  const std::vector<std::string>& skipped = context.desired.groups_to_remove_without_exclusion;
  const auto is_skipped = [&](const std::string& id) { return contains(skipped, id); };
  if (std::ranges::none_of(context.dead_end.targets, is_skipped)) return {};
  std::vector<std::string> all = context.desired.groups_to_remove;
  for (const std::string& id : skipped) append_once(all, id);
  return {spec_edit("remove them with exclusion, which moves their data and the coordinators first",
                    Loss::None, "",
                    {"processGroupsToRemoveWithoutExclusion=null",
                     fmt::format("processGroupsToRemove=[{}]", join(all, ","))},
                    [all](ClusterSpec& spec) {
                      spec.groups_to_remove = all;
                      spec.groups_to_remove_without_exclusion.clear();
                    })};
}

RemedyEdit rename_engine(const RemedyContext& context) {
  const std::string engine = reported_engine(context.desired.database.storage_engine,
                                             context.simulation.world.status.running_version);
  return spec_edit("use the name that the database reports; it is the same storage engine",
                   Loss::None, "", {"databaseConfiguration.storage_engine=" + engine},
                   [engine](ClusterSpec& spec) { spec.database.storage_engine = engine; });
}

RemedyEdit restore_quorum() {
  return advice(
      "restore the quorum first: bring the coordinator pods back and keep their volumes. If they "
      "have new IP addresses, run "
      "hfdb fix-addresses with the same inputs; it prints the commands that set a new connection "
      "string");
}

RemedyEdit configure_by_hand(const RemedyContext& context) {
  const std::string& mode = context.desired.database.redundancy_mode;
  RemedyEdit edit = advice(
      "manually configure a redundancy mode that the operator supports, once enough processes run "
      "for it",
      Loss::Effort);
  edit.commands = {"fdbcli --exec 'configure " + (mode.empty() ? "double" : mode) + "'"};
  return edit;
}

}  // namespace

bool needs_quorum(const RemedyContext& context) {
  const std::string& gate = context.dead_end.gate;
  return !context.simulation.world.db.quorum_reachable &&
         (gate == "coordinators" || gate == "unavailable" || gate == "fault-tolerance");
}

std::vector<RemedyEdit> database_remedies(const RemedyContext& context) {
  const std::string& gate = context.dead_end.gate;
  if (needs_quorum(context)) return {restore_quorum()};
  if (gate == "engine-name") return {rename_engine(context)};
  if (gate == "storage-migration") return migrations(context);
  if (gate == "configure-refused")
    return {advice("correct databaseConfiguration, or first start the processes that it needs")};
  if (gate == "no-address") return by_locality(context);
  if (gate == "wrong-address") return right_addresses(context);
  if (gate == "no-service") return {pods_before_services(context)};
  if (gate == "coordinators") {
    std::vector<RemedyEdit> edits = with_exclusion(context);
    return edits.empty() ? tls_before_names(context) : edits;
  }
  if (gate == "lock") return {unlock(context)};
  if (gate == "redundancy-mode") return {configure_by_hand(context)};
  return {};
}

// The way out of too few zones for triple redundancy: the zones become halls, and hosts the zones.

namespace {

/// The node of the pod, or the machine that its servers name where that is no zone; a group of
/// which neither is known is taken to have a host of its own.
std::string likely_host(const ProcessGroup& group) {
  if (group.pod && !group.pod->node.empty()) return group.pod->node;
  for (const Process& process : group.processes) {
    if (!process.machine.empty() && process.machine != process.zone) return process.machine;
  }
  return "<host of " + group.id + ">";
}

}  // namespace

std::set<std::string> stateful_hosts(const Cluster& snapshot) {
  std::set<std::string> hosts;
  for (const ProcessGroup& group : snapshot.groups) {
    if (is_stateful(group.process_class) && !group.is_marked()) hosts.insert(likely_host(group));
  }
  return hosts;
}

RemedyEdit data_halls() {
  RemedyEdit edit;
  edit.text =
      "use three data halls, with the current zones as halls (locality_data_hall) and hosts as "
      "fault domains";
  edit.set = {"databaseConfiguration.redundancy_mode=three_data_hall",
              "faultDomain.key=kubernetes.io/hostname"};
  edit.apply = [](Trial& trial, int) {
    trial.spec.database.redundancy_mode = "three_data_hall";
    trial.spec.fault_domain.key = "kubernetes.io/hostname";
    for (ProcessGroup& group : trial.snapshot.groups) {
      const std::string host = likely_host(group);
      for (Process& process : group.processes) {
        process.data_hall = process.zone;
        process.zone = host;
      }
      if (!group.processes.empty()) group.fault_domain = group.processes.front().zone;
    }
  };
  edit.cost = "every pod is replaced, and all data is copied";
  edit.is_alternative = true;
  return edit;
}

}  // namespace ballast::fdb
