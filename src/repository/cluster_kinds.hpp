// SPDX-License-Identifier: BSD-2-Clause
// The custom resources that have a planner.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "core/strings.hpp"
#include "doc/tree.hpp"

namespace ballast::repo {

using Words = std::vector<std::string>;
using Objects = std::vector<doc::Tree>;

enum class Operator { Fdb, TidbV1, TidbV2 };

struct ClusterKind {
  Operator owner;
  std::string_view kind;
  std::string_view group;
  std::string_view plural;
  std::string_view short_name;
  std::string_view version;  ///< of the API that the planner reads

  [[nodiscard]] std::string resource() const {
    return std::string(plural) + "." + std::string(group);
  }
};

inline constexpr std::array<ClusterKind, 3> kClusterKinds{
    {{Operator::Fdb, "FoundationDBCluster", "apps.foundationdb.org", "foundationdbclusters", "fdb",
      "v1beta2"},
     {Operator::TidbV1, "TidbCluster", "pingcap.com", "tidbclusters", "tc", "v1alpha1"},
     {Operator::TidbV2, "Cluster", "core.pingcap.com", "clusters", "cluster", "v1alpha1"}}};

inline constexpr auto kGroupKinds = std::to_array<std::string_view>(
    {"PDGroup", "SchedulerGroup", "SchedulingGroup", "TSOGroup", "TiCDCGroup", "TiDBGroup",
     "TiFlashGroup", "TiKVGroup", "TiProxyGroup"});

inline std::string object_name(const doc::Tree& object) {
  return text_at(object, {"metadata", "name"});
}

inline std::string object_namespace(const doc::Tree& object) {
  return text_at(object, {"metadata", "namespace"});
}

inline std::string object_label(const doc::Tree& object, std::string_view key) {
  return text_at(object, {"metadata", "labels", key});
}

inline std::string object_annotation(const doc::Tree& object, std::string_view key) {
  return text_at(object, {"metadata", "annotations", key});
}

/// KIND/NAME, as kubectl accepts it.
inline std::string qualified_name(const doc::Tree& object) {
  return text_at(object, {"kind"}) + "/" + object_name(object);
}

/// The name of the CRD of a cluster or a group.
inline std::string resource_of(const ClusterKind& kind, const doc::Tree& object) {
  return lower_case(text_at(object, {"kind"})) + "s." + std::string(kind.group);
}

/// The kind of cluster that the object describes or is a group of; null for other objects.
inline const ClusterKind* cluster_kind(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  for (const ClusterKind& known : kClusterKinds) {
    const bool is_group = known.owner == Operator::TidbV2 && kind.ends_with("Group");
    if (text_at(object, {"apiVersion"}).starts_with(std::string(known.group) + "/") &&
        (kind == known.kind || is_group))
      return &known;
  }
  return nullptr;
}

/// The name of the cluster that a planned object belongs to. A TiDB group, or a TidbCluster that
/// joins another one in its namespace, names it in spec.cluster.
inline std::string cluster_name(const doc::Tree& object, const std::string& own_namespace) {
  const std::string joined = text_at(object, {"spec", "cluster", "name"});
  const std::string name_space = text_at(object, {"spec", "cluster", "namespace"});
  const bool is_remote = (!name_space.empty() && name_space != own_namespace) ||
                         !text_at(object, {"spec", "cluster", "clusterDomain"}).empty();
  return joined.empty() || is_remote ? object_name(object) : joined;
}

}  // namespace ballast::repo
