// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/search/ask/fix_addresses.hpp"

#include <fmt/format.h>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/shell.hpp"
#include "ballast/fdb/model/address.hpp"
#include "ballast/fdb/model/identity.hpp"

namespace ballast::fdb {
namespace {

const ProcessGroup* holder_of(const Cluster& cluster, const std::string& host) {
  return find_where(cluster.groups, [&](const ProcessGroup& group) {
    return contains(group.addresses, host) ||
           (group.pod && contains(group.pod->public_ips, host)) ||
           host == cluster.dns_name(pod_name(cluster.name, group.process_class, group.number),
                                    cluster.spec.routing);
  });
}

/// Where the group is now: what its pod says, else the latest address that the status knows.
std::string host_now(const ProcessGroup& group, const std::string& before) {
  // A DNS name follows its pod.
  if (!contains(group.addresses, before) && !(group.pod && contains(group.pod->public_ips, before)))
    return before;
  if (group.pod && !group.pod->public_ips.empty()) return group.pod->public_ips.front();
  return group.addresses.empty() ? before : group.addresses.back();
}

std::vector<plan::Remedy> steps_for(const Cluster& cluster, const std::string& connection) {
  const std::string kubectl = "kubectl -n " + shell_word(cluster.name_space) + " ";
  const auto patch = [&](const std::string& target, const std::string& document) {
    return fmt::format("{}patch {} --type merge -p {}", kubectl, target, shell_quoted(document));
  };
  const std::string object = "foundationdbcluster " + shell_quoted(cluster.name);
  std::vector<plan::Remedy> steps;
  steps.push_back({"Pause the operator", {}, {patch(object, R"({"spec":{"skip":true}})")}});
  plan::Remedy files{
      "Write the new connection string to each pod and restart its processes", {}, {}};
  const bool is_plain = consists_of(connection, "_:@.,-");
  const std::string command = fmt::format("echo {} > /var/fdb/data/fdb.cluster && pkill fdbserver",
                                          is_plain ? connection : shell_quoted(connection));
  std::string probe;
  for (const ProcessGroup& group : cluster.groups) {
    if (!group.pod || group.pod->phase != Phase::Running) continue;
    files.commands.push_back(fmt::format("{}exec {} -c foundationdb -- sh -c {}", kubectl,
                                         shell_quoted(group.pod->name), shell_quoted(command)));
    if (probe.empty()) {
      probe = fmt::format(
          "{}exec {} -c foundationdb -- fdbcli -C /var/fdb/data/fdb.cluster --timeout 10 --exec "
          "'status minimal' | grep -q 'The database is available'",
          kubectl, shell_quoted(group.pod->name));
    }
  }
  steps.push_back(std::move(files));
  steps.push_back({"Update the ConfigMap, for pods that start later",
                   {},
                   {patch("configmap " + shell_quoted(config_map_name(cluster.name)),
                          fmt::format(R"({{"data":{{"cluster-file":"{}"}}}})", connection))}});
  steps.push_back(
      {"Update the connection string in the status",
       {},
       {patch(object + " --subresource=status",
              fmt::format(R"({{"status":{{"connectionString":"{}"}}}})", connection))}});
  // With no running pod there is nothing to ask, and the operator must stay paused.
  steps.push_back({"Wait until the database is available, and stop after 60 attempts",
                   {},
                   {fmt::format("tries=0; until {}; do tries=$((tries + 1)); [ \"$tries\" -lt 60 ] "
                                "|| {{ echo 'The database is still unavailable; the operator stays "
                                "paused.' >&2; exit 1; }}; sleep 5; done",
                                probe.empty() ? "false" : probe)}});
  steps.push_back({"Resume the operator", {}, {patch(object, R"({"spec":{"skip":null}})")}});
  return steps;
}

}  // namespace

FixedAddresses fix_addresses(const Cluster& cluster) {
  FixedAddresses fixed;
  fixed.before = cluster.status.connection_string;
  fixed.after = fixed.before;
  auto connection = parse_connection_string(fixed.before);
  if (!connection) return fixed;
  for (Address& address : connection->coordinators) {
    FixedCoordinator row{to_string(address), "", to_string(address)};
    if (const ProcessGroup* group = holder_of(cluster, address.host)) {
      row.group = group->id;
      address.host = host_now(*group, address.host);
      row.after = to_string(address);
    }
    fixed.coordinators.push_back(std::move(row));
  }
  fixed.after = to_string(*connection);
  if (fixed.changes() && repair_obstacle(cluster, fixed).empty())
    fixed.steps = steps_for(cluster, fixed.after);
  return fixed;
}

std::string repair_obstacle(const Cluster& cluster, const FixedAddresses& fixed) {
  const Database& db = cluster.database;
  const bool is_known = db.is_given && db.coordinators_given;
  if (is_known && db.quorum_reachable) return "";
  std::vector<std::string> unknown;
  std::vector<std::string> without_pod;
  for (const FixedCoordinator& row : fixed.coordinators) {
    const auto answers = [&](const CoordinatorState& one) {
      return one.is_reachable && to_string(one.address) == row.before;
    };
    if (is_known && std::ranges::any_of(db.coordinators, answers)) continue;
    const ProcessGroup* group = cluster.find(row.group);
    if (group == nullptr) {
      // The other objects of the database repair their own coordinators.
      if (!cluster.spec.shares_database()) unknown.push_back(row.before);
    } else if (!group->pod || group->pod->public_ips.empty()) {
      without_pod.push_back(group->id);
    }
  }
  const std::size_t all = fixed.coordinators.size();
  const std::size_t found = all - unknown.size() - without_pod.size();
  if (found > all / 2) {
    if (fixed.changes() || !is_known) return "";
    return fmt::format(
        "No quorum of the coordinators is reachable, but none of this cluster's has a new address. "
        "Check their processes, the network and the TLS settings{}.",
        cluster.spec.shares_database()
            ? ", and run fix-addresses for the other clusters of the database"
            : "");
  }
  std::string text = fmt::format(
      "Only {} of {} coordinators can be located, and a quorum needs {}.", found, all, all / 2 + 1);
  if (!without_pod.empty())
    text += fmt::format(" First start the pods of {}.", listed(without_pod));
  if (!unknown.empty()) {
    text += fmt::format(
        " No process group has or had the address {}. Find the pods that have coordination-* files "
        "below /var/fdb/data, and put their addresses into the connection string by hand.",
        listed(unknown));
  }
  return text;
}

}  // namespace ballast::fdb
