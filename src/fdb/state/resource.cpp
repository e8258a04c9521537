// SPDX-License-Identifier: BSD-2-Clause
// The FoundationDBCluster with the status that the operator would write.
#include "doc/access.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/spec.hpp"
#include "fdb/state/documents.hpp"
#include "kube/object.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;
using kube::put;
using kube::text;

Tree numbers(const std::vector<int>& list) {
  return doc::to_list(list, [](int number) { return Tree::integer(number); });
}

/// The first design spells conditions as its other words: missingPvc.
std::string designed_name(Condition condition) {
  std::string text(name(condition));
  if (const auto at = text.find("PVC"); at != std::string::npos) text.replace(at, 3, "Pvc");
  text.front() = static_cast<char>(text.front() - 'A' + 'a');
  return text;
}

Tree conditions_node(const Conditions& conditions, bool as_designed) {
  return doc::to_list(conditions.list(), [&](Condition condition) {
    return Tree::map({{as_designed ? "condition" : "type",
                       as_designed ? text(designed_name(condition)) : text(name(condition))},
                      {"timestamp", Tree::integer(conditions.since(condition))}});
  });
}

Tree group_node(const Member& group, bool with_id) {
  Tree node = Tree::map();
  if (with_id) node.set("processGroupID", text(group.id));
  node.set("processClass", text(name(group.process_class)));
  if (!group.addresses.empty()) node.set("addresses", doc::to_list(group.addresses, text));
  kube::put_time(node, "removalTimestamp", group.marked);
  kube::put_time(node, "exclusionTimestamp", group.excluded);
  if (group.exclusion_skipped) node.set("exclusionSkipped", Tree::boolean(true));
  if (group.conditions.any())
    node.set("processGroupConditions", conditions_node(group.conditions, !with_id));
  put(node, "faultDomain", group.fault_domain);
  return node;
}

Tree region_node(const Region& region) {
  Tree centers = Tree::list();
  for (const DataCenter& center : region.data_centers) {
    Tree node = Tree::map({{"id", text(center.id)}});
    if (center.priority != 0) node.set("priority", Tree::integer(center.priority));
    if (center.is_satellite) node.set("satellite", Tree::integer(1));
    centers.items().push_back(std::move(node));
  }
  Tree node = Tree::map({{"datacenters", std::move(centers)}});
  if (region.satellite_logs != 0) node.set("satellite_logs", Tree::integer(region.satellite_logs));
  put(node, "satellite_redundancy_mode", region.satellite_redundancy_mode);
  return node;
}

}  // namespace

Tree configuration_document(const DatabaseConfiguration& configuration) {
  Tree node = Tree::map({{"redundancy_mode", text(configuration.redundancy_mode)},
                         {"storage_engine", text(configuration.storage_engine)},
                         {"usable_regions", Tree::integer(configuration.usable_regions)}});
  if (!configuration.regions.empty())
    node.set("regions", doc::to_list(configuration.regions, region_node));
  for (const auto& [key, count] : kRoleCounts) {
    if (configuration.*count != 0) node.set(key, Tree::integer(configuration.*count));
  }
  for (const auto& [key, value] : configuration.knobs) {
    // The locality is a string even when it is "0". The other numeric settings are numbers.
    const auto number = key.ends_with("_locality") ? std::nullopt : whole_number(value);
    node.set(key, number ? Tree::integer(*number) : text(value));
  }
  return node;
}

Tree resource_status(const World& world, bool as_map) {
  const ClusterStatus& status = world.status;
  Tree node = Tree::map();
  if (status.running_version.is_known())
    node.set("runningVersion", Tree::string(to_string(status.running_version)));
  node.set("configured", Tree::boolean(status.is_configured));
  put(node, "connectionString", status.connection_string);
  if (const auto& known = status.configuration ? status.configuration : world.db.configuration)
    node.set("databaseConfiguration", configuration_document(*known));
  Tree required = Tree::map();
  if (status.required.tls) required.set("tls", Tree::boolean(true));
  if (status.required.non_tls) required.set("nonTLS", Tree::boolean(true));
  node.set("requiredAddresses", std::move(required));
  node.set("storageServersPerDisk", numbers(status.storage_densities));
  node.set("logServersPerDisk", numbers(status.log_densities));
  const auto image_node = [](ImageType image) { return text(to_string(image)); };
  node.set("imageTypes", doc::to_list(status.image_types, image_node));
  Tree groups = as_map ? Tree::map() : Tree::list();
  for (const Member& group : world.groups) {
    if (as_map) {
      groups.set(group.id, group_node(group, false));
    } else {
      groups.items().push_back(group_node(group, true));
    }
  }
  node.set("processGroups", std::move(groups));
  return node;
}

Tree resource_document(const World& world, const Tree& spec, bool as_map) {
  const Cluster& cluster = *world.snapshot;
  Tree object = kube::object(
      cluster.is_v1beta1 ? "apps.foundationdb.org/v1beta1" : "apps.foundationdb.org/v1beta2",
      "FoundationDBCluster", cluster.name, cluster.name_space);
  Tree& metadata = *object.find("metadata");
  if (cluster.generation != 0) metadata.set("generation", Tree::integer(cluster.generation));
  put(metadata, "uid", cluster.uid);
  object.set("spec", spec);
  object.set("status", resource_status(world, as_map));
  return object;
}

}  // namespace ballast::fdb
