// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/backend/volume_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/model/lookup.hpp"

namespace ballast::ganeti {
namespace {

bool has_logical_volumes(const Instance& instance) {
  return uses_local_disk(instance.disk_template) && !instance.is_forthcoming;
}

/// How the disks on a node compare with the used space that it reports.
enum class SpaceAccount { Open, Matches, Exceeded };

std::vector<SpaceAccount> space_accounts(const Snapshot& snapshot, std::int64_t least_excess_mib) {
  const Cluster& cluster = snapshot.cluster;
  std::vector<double> disks_mib(cluster.nodes.size());
  std::vector<double> rounding_mib(cluster.nodes.size());
  for (const InstanceId id : instance_ids(cluster)) {
    if (!has_logical_volumes(cluster[id])) continue;
    for (const NodeId node : disk_nodes(snapshot.state[id])) {
      disks_mib[node.index()] += static_cast<double>(cluster[id].disk_mib);
      rounding_mib[node.index()] += static_cast<double>(kExtentMib * std::ssize(cluster[id].disks));
    }
  }

  std::vector<SpaceAccount> accounts(cluster.nodes.size(), SpaceAccount::Open);
  for (std::size_t i = 0; i < accounts.size(); ++i) {
    const Node& node = cluster.nodes[i];
    if (!(node.total_disk > 0) || !(disks_mib[i] > 0)) continue;
    const double excess =
        disks_mib[i] - (node.total_disk - static_cast<double>(node.reported_free_disk));
    if (excess >= static_cast<double>(least_excess_mib)) {
      accounts[i] = SpaceAccount::Exceeded;
    } else if (-excess < static_cast<double>(least_excess_mib) + rounding_mib[i]) {
      accounts[i] = SpaceAccount::Matches;
    }
  }
  return accounts;
}

}  // namespace

UncheckedDisks configured_outside(const Cluster& cluster,
                                  const MasterConfiguration& configuration) {
  UncheckedDisks found;
  found.is_configured = true;
  std::set<std::string> all;
  for (const InstanceId id : instance_ids(cluster)) {
    const auto places = configuration.disks.find(cluster[id].name);
    if (!uses_local_disk(cluster[id].disk_template) || places == configuration.disks.end())
      continue;
    std::set<std::string> names;
    for (const DiskPlace& place : places->second) names.insert({place.key, place.metadata_key});
    names.erase(configuration.default_volume_group);
    names.erase("");
    if (!names.empty()) found.instances.push_back(id);
    all.merge(names);
  }
  found.evidence = fmt::format(
      "There are disks in {}, but only the free space of the default volume group {} is known",
      listed(std::vector(all.begin(), all.end())), configuration.default_volume_group);
  return found;
}

UncheckedDisks evidently_outside(const Snapshot& snapshot, std::int64_t least_excess_mib) {
  const Cluster& cluster = snapshot.cluster;
  const std::vector<SpaceAccount> accounts = space_accounts(snapshot, least_excess_mib);
  UncheckedDisks found;
  std::vector<std::string> nodes;
  for (const NodeId id : node_ids(cluster)) {
    if (accounts[id.index()] == SpaceAccount::Exceeded) nodes.push_back(cluster[id].name);
  }
  if (nodes.empty()) return found;

  for (const InstanceId id : instance_ids(cluster)) {
    const auto has_node = [&](SpaceAccount account) {
      return std::ranges::any_of(disk_nodes(snapshot.state[id]),
                                 [&](NodeId node) { return accounts[node.index()] == account; });
    };
    if (has_logical_volumes(cluster[id]) && has_node(SpaceAccount::Exceeded) &&
        !has_node(SpaceAccount::Matches))
      found.instances.push_back(id);
  }
  found.evidence = fmt::format(
      "The disks on {} exceed the used space of the default volume group, so some are in another "
      "group whose free space is not known",
      listed(nodes));
  return found;
}

bool has_only_reported_volume_group(const Cluster& cluster, const StorageFacts& facts) {
  if (has_several_volume_groups(facts)) return false;
  return std::ranges::all_of(cluster.nodes, [&](const Node& node) {
    const auto groups = lookup(lookup(facts.places, node.name), "lvm-vg");
    return groups.empty() || groups.front().total_mib == truncated(node.total_disk);
  });
}

}  // namespace ballast::ganeti
