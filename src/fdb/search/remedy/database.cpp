// SPDX-License-Identifier: BSD-2-Clause
// Ways out of what the database itself refuses, or the operators that share it.
#include <fmt/format.h>

#include <utility>

#include "ballast/core/units.hpp"
#include "ballast/fdb/model/release.hpp"
#include "ballast/fdb/search/remedy/remedy.hpp"

namespace ballast::fdb {
namespace {

using plan::Loss;

RemedyEdit edit_of(std::string text, Loss loss, std::string cost, std::vector<std::string> set,
                   void (*apply)(ClusterSpec&)) {
  RemedyEdit edit;
  edit.loss = loss;
  edit.cost = std::move(cost);
  edit.text = std::move(text);
  edit.set = std::move(set);
  edit.apply = [apply](Trial& trial, int) { apply(trial.spec); };
  return edit;
}

std::vector<RemedyEdit> migrations(const RemedyContext& context) {
  const auto& total = context.snapshot.database.total_kv_bytes;
  const std::string data =
      total ? size_text(*total * context.desired.redundancy().replicas) : std::string("all data");
  RemedyEdit gradual =
      edit_of("rewrite the storage servers one after the other by the perpetual wiggle",
              Loss::Effort, fmt::format("{} to move, slowly, with little load", data),
              {"databaseConfiguration.storage_migration_type=gradual",
               "databaseConfiguration.perpetual_storage_wiggle=1"},
              [](ClusterSpec& spec) {
                spec.database.knobs["storage_migration_type"] = "gradual";
                spec.database.knobs["perpetual_storage_wiggle"] = "1";
              });
  RemedyEdit aggressive = edit_of(
      "rewrite all storage servers at once", Loss::Service,
      fmt::format("{} to move as fast as the disks allow, which clients feel", data),
      {"databaseConfiguration.storage_migration_type=aggressive"},
      [](ClusterSpec& spec) { spec.database.knobs["storage_migration_type"] = "aggressive"; });
  aggressive.is_alternative = true;
  return {std::move(gradual), std::move(aggressive)};
}

RemedyEdit unlock(const RemedyContext& context) {
  return edit_of(
      "take the ID of this object from the deny list, once it is clear why it is there", Loss::Wish,
      "this operator acts on the database again, beside the others that share it",
      {fmt::format("lockOptions.denyList[id={}].allow=true", context.desired.group_prefix)},
      [](ClusterSpec& spec) { std::erase(spec.lock_deny_list, spec.group_prefix); });
}

std::vector<RemedyEdit> by_locality(const RemedyContext& context) {
  if (!supports_locality_exclusion(context.snapshot.status.running_version)) return {};
  return {edit_of("exclude by locality, which needs no address", Loss::None, "",
                  {"automationOptions.useLocalitiesForExclusion=true"},
                  [](ClusterSpec& spec) { spec.automation.use_localities = true; })};
}

/// A group that is marked before its pod is relabelled keeps the address of its service.
std::vector<RemedyEdit> right_addresses(const RemedyContext& context) {
  std::vector<RemedyEdit> edits = by_locality(context);
  edits.push_back(
      edit_of("replace all groups at once, while their addresses are known", Loss::Effort,
              "old and new pods of all groups side by side",
              {"automationOptions.maxConcurrentReplacements=null"},
              [](ClusterSpec& spec) { spec.automation.max_concurrent_replacements.reset(); }));
  return edits;
}

RemedyEdit pods_before_services(const RemedyContext& context) {
  if (context.snapshot.spec.routing.public_ip_source == IpSource::Pod) {
    return edit_of("let the pods come back first, and change the source of addresses then",
                   Loss::Wish, "a second edit", {"routing.publicIPSource=pod"},
                   [](ClusterSpec& spec) { spec.routing.public_ip_source = IpSource::Pod; });
  }
  RemedyEdit edit;
  edit.text = "make the services by hand, each under the name of its pod and like those of others";
  return edit;
}

/// Names need new pods, none are made while TLS is switched, and that ends with new coordinators,
/// which need the names.
std::vector<RemedyEdit> tls_before_names(const RemedyContext& context) {
  if (!context.simulation.world.is_tls_conversion() ||
      !context.desired.routing.dns_in_cluster_file || context.snapshot.spec.routing.dns_localities)
    return {};
  RemedyEdit edit =
      edit_of("switch TLS first and to DNS names afterwards: each waits for the other", Loss::Wish,
              "a second edit", {"routing.useDNSInClusterFile=false"}, [](ClusterSpec& spec) {
                spec.routing.dns_in_cluster_file = spec.routing.dns_localities = false;
              });
  edit.is_alternative = true;
  return {std::move(edit)};
}

RemedyEdit rename_engine(const RemedyContext& context) {
  const std::string engine = reported_engine(context.desired.database.storage_engine,
                                             context.simulation.world.status.running_version);
  RemedyEdit edit;
  edit.loss = Loss::None;
  edit.text = "use the name that the database reports; it is the same storage engine";
  edit.set = {"databaseConfiguration.storage_engine=" + engine};
  edit.apply = [engine](Trial& trial, int) { trial.spec.database.storage_engine = engine; };
  return edit;
}

RemedyEdit restore_quorum() {
  RemedyEdit edit;
  edit.loss = Loss::None;
  edit.text =
      "restore the quorum first: bring the coordinator pods back and keep their volumes. If they "
      "have new IP addresses, run "
      "hfdb fix-addresses with the same inputs; it prints the commands that set a new connection "
      "string";
  return edit;
}

RemedyEdit configure_by_hand(const RemedyContext& context) {
  const std::string& mode = context.desired.database.redundancy_mode;
  RemedyEdit edit;
  edit.text = "configure a mode of the operator by hand, once what it needs is running";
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
  if (gate == "no-address") return by_locality(context);
  if (gate == "wrong-address") return right_addresses(context);
  if (gate == "no-service") return {pods_before_services(context)};
  if (gate == "coordinators") return tls_before_names(context);
  if (gate == "lock") return {unlock(context)};
  if (gate == "redundancy-mode") return {configure_by_hand(context)};
  return {};
}

}  // namespace ballast::fdb
