// SPDX-License-Identifier: BSD-2-Clause
#include "assume_running.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/fdb/backend/readers.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/identity.hpp"

namespace ballast::fdb {
namespace {

std::set<std::string> assumed_ids(const ClusterSpec& spec, const ClusterSpec& desired,
                                  ProcessClass c) {
  const auto count = static_cast<std::size_t>(wanted_pods(spec)[index(c)]);
  std::set<std::string> ids;
  const auto add = [&](const std::string& id) {
    const bool is_removed = contains(spec.groups_to_remove, id) ||
                            contains(spec.groups_to_remove_without_exclusion, id);
    if (ids.size() < count && !is_removed) ids.insert(id);
  };
  for (const auto* list :
       {&desired.groups_to_remove, &desired.groups_to_remove_without_exclusion}) {
    for (const std::string& id : *list) {
      const auto parsed = parse_group_id(id);
      if (parsed && id == group_id(spec.group_prefix, c, parsed->number)) add(id);
    }
  }
  for (int number = 1; ids.size() < count; ++number) add(group_id(spec.group_prefix, c, number));
  return ids;
}

/// Leaves the coordinators unknown if the cluster's own groups cannot hold all of them.
void assume_connection_string(Cluster& cluster) {
  const ClusterSpec& spec = cluster.spec;
  std::vector<const ProcessGroup*> candidates;
  for (const ProcessGroup& group : cluster.groups) {
    if (spec.is_eligible_coordinator(group.process_class)) candidates.push_back(&group);
  }
  std::ranges::stable_sort(candidates, std::greater<>(), [&](const ProcessGroup* group) {
    return spec.coordinator_priority(group->process_class);
  });
  const auto count =
      static_cast<std::size_t>(coordinator_count(spec.redundancy(), spec.database.usable_regions));
  if (spec.shares_database() || spec.redundancy().is_three_data_hall || spec.uses_distribution() ||
      candidates.size() < count)
    return;
  candidates.resize(count);
  ConnectionString connection{cluster.name, "assumed", {}};
  std::ranges::replace(connection.name, '-', '_');
  for (const ProcessGroup* group : candidates) {
    const std::string pod = pod_name(cluster.name, group->process_class, group->number);
    connection.coordinators.push_back(
        {spec.routing.dns_in_cluster_file ? cluster.dns_name(pod, spec.routing)
                                          : group->addresses.front(),
         spec.enable_tls ? tls_port(1) : plain_port(1), spec.enable_tls});
  }
  cluster.status.connection_string = to_string(connection);
}

}  // namespace

void assume_running(Cluster& cluster, const ClusterSpec& desired) {
  const Distribution& packing = cluster.spec.fault_domain.distribution;
  // Adding the groups in the order of their IDs avoids moving the ones that are already there.
  std::map<std::string, ProcessClass> classes;
  for (std::size_t i = 0; i < kClassCount; ++i) {
    for (const std::string& id : assumed_ids(cluster.spec, desired, class_at(i)))
      classes.emplace(id, class_at(i));
  }
  int host = 0;
  PerClass<int> placed{};
  for (const auto& [id, c] : classes) {
    ProcessGroup& group = group_for(cluster, id, c);
    ++host;
    // 198.18.0.0/15 is reserved for benchmarks, so nobody mistakes these for real addresses.
    group.addresses = {
        fmt::format("198.{}.{}.{}", 18 + host / 65536, host / 256 % 256, host % 256)};
    // The operator removes all groups without a zone at once, so each needs a placeholder.
    group.fault_domain =
        packing.enabled
            ? fmt::format("{}-{}", name(c), placed[index(c)]++ % std::max(1, packing.domains))
            : own_zone(id);
  }
  cluster.status.is_configured = true;
  assume_connection_string(cluster);
  cluster.assumptions.push_back(
      {"cluster-assumed",
       "a healthy cluster runs with the current spec (the FoundationDBCluster has no status); "
       "process group IDs, addresses, zones and coordinators are placeholders"});
}

}  // namespace ballast::fdb
