// SPDX-License-Identifier: BSD-2-Clause
#include <initializer_list>

#include "ballast/fdb/cli/spread_report.hpp"
#include "ballast/kube/write.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

constexpr std::string_view kKeyLabel = "foundationdb.org/distribution-key";
constexpr std::string_view kClusterLabel = "foundationdb.org/fdb-cluster-name";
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
Tree rule(const Spread& spread, Tree selector, bool is_required) {
  Tree term = Tree::map(
      {{"topologyKey", text(spread.topology_key)}, {"labelSelector", std::move(selector)}});
  if (is_required)
    return entry("requiredDuringSchedulingIgnoredDuringExecution", Tree::list({term}));
  Tree weighted = Tree::map({{"weight", Tree::integer(1)}, {"podAffinityTerm", std::move(term)}});
  return entry("preferredDuringSchedulingIgnoredDuringExecution", Tree::list({weighted}));
}

}  // namespace

Tree spread_affinity(const Spread& spread, const Cluster& cluster, ProcessClass c,
                     std::string_view key) {
  Tree labels = entry(kKeyLabel, text(key));
  labels.set(kClusterLabel, text(cluster.name));
  Tree together = rule(spread, entry("matchLabels", std::move(labels)), false);

  // Exists: a pod from before the packing has no key and must not repel the new ones.
  Tree expressions =
      Tree::list({expression(kKeyLabel, "Exists"), expression(kKeyLabel, "NotIn", key),
                  expression(kClusterLabel, "In", cluster.name)});
  if (spread.options.by_class)
    expressions.items().push_back(expression(kClassLabel, "In", name(c)));
  Tree apart = rule(spread, entry("matchExpressions", expressions), spread.options.is_required);

  return Tree::map({{"podAffinity", std::move(together)}, {"podAntiAffinity", std::move(apart)}});
}

}  // namespace ballast::fdb
