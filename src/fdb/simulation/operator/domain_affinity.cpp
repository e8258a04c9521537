// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/simulation/operator/domain_affinity.hpp"

#include <utility>

#include "kube/object.hpp"

namespace ballast::fdb {
namespace affinity {
namespace {

using doc::Tree;

constexpr std::string_view kClassLabel = "foundationdb.org/fdb-process-class";

using kube::text;

Tree entry(std::string_view key, Tree value) {
  return Tree::map({{std::string(key), std::move(value)}});
}

Tree expression(std::string_view key, std::string_view operation, std::string_view value = {}) {
  Tree node = entry("key", text(key));
  node.set("operator", text(operation));
  if (!value.empty()) node.set("values", Tree::list({text(value)}));
  return node;
}

/// The pod affinity or anti-affinity that has one term.
Tree rule(const std::string& topology_key, Tree selector, bool is_required) {
  Tree term =
      Tree::map({{"topologyKey", text(topology_key)}, {"labelSelector", std::move(selector)}});
  if (is_required)
    return entry("requiredDuringSchedulingIgnoredDuringExecution", Tree::list({term}));
  Tree weighted = Tree::map({{"weight", Tree::integer(1)}, {"podAffinityTerm", std::move(term)}});
  return entry("preferredDuringSchedulingIgnoredDuringExecution", Tree::list({weighted}));
}

}  // namespace
}  // namespace affinity

doc::Tree domain_affinity(const SpreadOptions& options, const std::string& topology_key,
                          const Cluster& cluster, ProcessClass c, std::string_view key) {
  using namespace affinity;
  Tree labels = entry(kDomainLabel, text(key));
  labels.set(kDomainClusterLabel, text(cluster.name));
  Tree together = rule(topology_key, entry("matchLabels", std::move(labels)), false);

  // Exists: a pod from before the packing has no key and must not repel the new ones.
  Tree expressions =
      Tree::list({expression(kDomainLabel, "Exists"), expression(kDomainLabel, "NotIn", key),
                  expression(kDomainClusterLabel, "In", cluster.name)});
  if (options.by_class) expressions.items().push_back(expression(kClassLabel, "In", name(c)));
  Tree apart = rule(topology_key, entry("matchExpressions", expressions), options.is_required);

  return Tree::map({{"podAffinity", std::move(together)}, {"podAntiAffinity", std::move(apart)}});
}

}  // namespace ballast::fdb
