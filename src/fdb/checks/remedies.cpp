// SPDX-License-Identifier: BSD-2-Clause
// Workarounds for a block.
#include "fdb/checks/remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/simulation/database/assessment.hpp"

namespace ballast::fdb {

engine::Proposal advice(std::string text, plan::Loss loss) {
  return spec_edit(std::move(text), loss, "", {});
}

engine::Proposal spec_edit(std::string text, plan::Loss loss, std::string cost,
                           engine::Assignments set) {
  return {.text = std::move(text),
          .loss = loss,
          .cost = std::move(cost),
          .set = std::move(set),
          .yields_to = plan::Loss::Data};
}

// Ways out of what the database itself refuses, or the operators that share it.

namespace {

using plan::Loss;

std::vector<engine::Proposal> migrations(const RemedyContext& context) {
  const auto& total = context.snapshot.database.total_kv_bytes;
  const std::string data =
      total ? size_text(*total * context.desired.redundancy().replicas) : std::string("all data");
  engine::Proposal gradual =
      spec_edit("convert the storage servers one at a time with the perpetual storage wiggle",
                Loss::Effort, fmt::format("{} to move, slowly and with little load", data),
                {"databaseConfiguration.storage_migration_type=gradual",
                 "databaseConfiguration.perpetual_storage_wiggle=1"});
  engine::Proposal aggressive = spec_edit(
      "convert all storage servers at once", Loss::Service,
      fmt::format("{} to move as fast as the disks allow, which slows down clients", data),
      {"databaseConfiguration.storage_migration_type=aggressive"});
  aggressive.yields_to.reset();
  return {std::move(gradual), std::move(aggressive)};
}

engine::Proposal unlock(const RemedyContext& context) {
  const ClusterSpec& spec = context.desired;
  const std::string& id = spec.group_prefix;
  // Only an entry with `allow` lifts the ban, so a deleted one must return.
  std::vector<std::string> entries = mapped(spec.lock_deny_list, [](const std::string& other) {
    return fmt::format("{{id: {}}}", other);
  });
  entries.push_back(fmt::format("{{id: {}, allow: true}}", id));
  return spec_edit("find out why this cluster's ID is on the lock deny list, then allow it",
                   Loss::Wish,
                   "this operator acts on the database again, together with the other operators",
                   {contains(spec.lock_deny_list, id)
                        ? fmt::format("lockOptions.denyList[id={}].allow=true", id)
                        : fmt::format("lockOptions.denyList=[{}]", join(entries, ", "))});
}

std::vector<engine::Proposal> by_locality(const RemedyContext& context) {
  if (!supports_locality_exclusion(context.snapshot.status.running_version)) return {};
  return {spec_edit("exclude by locality, which needs no address", Loss::None, "",
                    {"automationOptions.useLocalitiesForExclusion=true"})};
}

/// A group that is marked before its pod is relabelled keeps the address of its service.
std::vector<engine::Proposal> right_addresses(const RemedyContext& context) {
  std::vector<engine::Proposal> edits = by_locality(context);
  edits.push_back(spec_edit("replace all process groups at once, while their addresses are known",
                            Loss::Effort,
                            "the old and new pods of all process groups run at the same time",
                            {"automationOptions.maxConcurrentReplacements=null"}));
  return edits;
}

engine::Proposal pods_before_services(const RemedyContext& context) {
  if (context.snapshot.spec.routing.public_ip_source == IpSource::Pod) {
    return spec_edit("wait until the pods are back, and only then change publicIPSource",
                     Loss::Wish, "a second edit", {"routing.publicIPSource=pod"});
  }
  return advice(
      "create the Services manually, each with the name of its pod, modelled on the existing ones",
      Loss::Effort);
}

/// Names need new pods, none are made while TLS is switched, and that ends with new coordinators,
/// which need the names.
std::vector<engine::Proposal> tls_before_names(const RemedyContext& context) {
  if (!context.simulation.world.is_tls_conversion() ||
      !context.desired.routing.dns_in_cluster_file || context.snapshot.spec.routing.dns_localities)
    return {};
  engine::Proposal edit = spec_edit(
      "switch TLS first and DNS names afterwards, because in one edit each waits for the other",
      Loss::Wish, "a second edit", {"routing.useDNSInClusterFile=false"});
  edit.yields_to.reset();
  return {std::move(edit)};
}

/// Only an exclusion makes the operator move a coordinator off a process group.
std::vector<engine::Proposal> with_exclusion(const RemedyContext& context) {
  const std::vector<std::string>& skipped = context.desired.groups_to_remove_without_exclusion;
  const auto is_skipped = [&](const std::string& id) { return contains(skipped, id); };
  if (std::ranges::none_of(context.dead_end.targets, is_skipped)) return {};
  std::vector<std::string> all = context.desired.groups_to_remove;
  for (const std::string& id : skipped) append_once(all, id);
  return {spec_edit("remove them with exclusion, which moves their data and the coordinators first",
                    Loss::None, "",
                    {"processGroupsToRemoveWithoutExclusion=null",
                     fmt::format("processGroupsToRemove=[{}]", join(all, ","))})};
}

engine::Proposal rename_engine(const RemedyContext& context) {
  const std::string engine = reported_engine(context.desired.database.storage_engine,
                                             context.simulation.world.status.running_version);
  return spec_edit("use the name that the database reports; it is the same storage engine",
                   Loss::None, "", {"databaseConfiguration.storage_engine=" + engine});
}

engine::Proposal present_configuration(const RemedyContext& context) {
  engine::Assignments sets = context.reverted("databaseConfiguration");
  if (sets.empty())
    return advice("correct databaseConfiguration, or first start the processes that it needs");
  return spec_edit(
      "keep the present configuration until the new one is valid and has its processes", Loss::Wish,
      "databaseConfiguration does not change", std::move(sets));
}

engine::Proposal restore_quorum() {
  return advice(
      "restore the quorum first: bring the coordinator pods back and keep their volumes. If they "
      "have new IP addresses, run "
      "hfdb fix-addresses with the same inputs; it prints the commands that set a new connection "
      "string");
}

engine::Proposal configure_by_hand(const RemedyContext& context) {
  const std::string& mode = context.desired.database.redundancy_mode;
  engine::Proposal edit = advice(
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

std::vector<engine::Proposal> database_remedies(const RemedyContext& context) {
  const std::string& gate = context.dead_end.gate;
  if (needs_quorum(context)) return {restore_quorum()};
  if (gate == "engine-name") return {rename_engine(context)};
  if (gate == "storage-migration") return migrations(context);
  if (gate == "configure-refused") return {present_configuration(context)};
  if (gate == "no-address") return by_locality(context);
  if (gate == "wrong-address") return right_addresses(context);
  if (gate == "no-service") return {pods_before_services(context)};
  if (gate == "coordinators") {
    std::vector<engine::Proposal> edits = with_exclusion(context);
    return edits.empty() ? tls_before_names(context) : edits;
  }
  if (gate == "operator-selector") {
    return {
        advice("add that label to the cluster's pods, PVCs, Services and ConfigMap with kubectl "
               "label, and "
               "set it in labels.resourceLabels")};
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

engine::Proposal data_halls() {
  return {.text =
              "use three data halls, with the current zones as halls (locality_data_hall) and "
              "hosts as fault domains",
          .loss = Loss::Effort,
          .cost = "every pod is replaced, and all data is copied",
          .set = {"databaseConfiguration.redundancy_mode=three_data_hall",
                  "faultDomain.key=kubernetes.io/hostname"}};
}

}  // namespace ballast::fdb
