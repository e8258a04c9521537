// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/pool.hpp"

#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/evictions.hpp"
#include "kube/object.hpp"

namespace ballast::operators {

NameSet common_nodes(const NameSet& a, const NameSet& b) {
  const auto both = a.size() < b.size()
                        ? filtered(
                              a, [&](const auto& one) { return b.contains(one); })
                        : filtered(b, [&](const auto& one) { return a.contains(one); });
  return {both.begin(), both.end()};
}

NameSet known_nodes(const Pool& pool) {
  NameSet nodes;
  for (const kube::Machine& node : pool.objects.nodes) nodes.insert(node.name);
  if (!nodes.empty()) return nodes;
  for (const auto& database : pool.databases) {
    for (const auto& pod : database->facts().pods) nodes.insert(pod.second);
  }
  return nodes;
}

NameSet pods_of_databases(const Pool& pool) {
  NameSet owned;
  for (const auto& database : pool.databases) {
    const DatabaseFacts& facts = database->facts();
    for (const auto& pod : facts.pods) owned.insert(facts.name_space + "/" + pod.first);
  }
  return owned;
}

Pool pool_of(std::unique_ptr<PoolDatabase> database, const kube::SchedulingState* objects) {
  Pool pool;
  pool.databases.push_back(std::move(database));
  if (objects != nullptr) pool.objects = *objects;
  if (pool.objects.budgets.empty())
    pool.assumptions.push_back({"A-BUDGETS", "there is no PodDisruptionBudget (--kube has none)"});
  const kube::Evictions evictions(pool.objects);
  const auto lacks_pods = [](const kube::Allowance& one) {
    return one.listed == 0 && one.budget->expected_pods != 0;
  };
  if (const auto names = filtered(evictions.allowances(), lacks_pods, &kube::Allowance::name);
      !names.empty())
    pool.assumptions.push_back(
        {"A-BUDGET-PODS",
         fmt::format("the pods of PodDisruptionBudget {} run on other nodes", listed(names, 3))});
  if (pool.objects.nodes.empty())
    pool.assumptions.push_back(
        {"A-POOL", "only the nodes of these pods go down (give --nodes for all)"});
  return pool;
}

Result<NameSet> selected_nodes(const Pool& pool, const std::vector<std::string>& names,
                               const std::string& labels) {
  const NameSet known = known_nodes(pool);
  const auto selector = kube::parse_selector(labels);
  if (!selector) return fail(selector.error());
  if (!selector->empty() && pool.objects.nodes.empty())
    return fail("--selector needs the labels of the nodes; give the nodes with --nodes");
  NameSet nodes = names.empty() ? known : NameSet(names.begin(), names.end());
  for (const std::string& node : nodes) {
    if (!known.contains(node)) return fail("found no node named " + quoted(node));
    if (!kube::is_object_name(node)) return fail(quoted(node) + " is not a valid name of a node");
  }
  for (const kube::Machine& node : pool.objects.nodes) {
    if (!kube::selects(*selector, node.labels)) nodes.erase(node.name);
  }
  if (nodes.empty())
    return fail(labels.empty() ? "found no nodes"
                               : "no node matches the selector " + quoted(labels));
  return nodes;
}

}  // namespace ballast::operators
