// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/roll.hpp"

#include "ballast/core/terminal_text.hpp"
#include "ballast/kube/object.hpp"
#include "kube/evictions.hpp"

namespace ballast::operators {
namespace {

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

}  // namespace

Answer present_roll(const Program& program, Pool pool, const std::vector<std::string>& names,
                    const CommonSettings& settings, Value options, cli::Streams& streams) {
  const auto nodes = selected_nodes(pool, names, settings.selector);
  if (!nodes) return refusal({std::string(program.usage_code), "-", nodes.error().message});
  const auto most = static_cast<std::size_t>(settings.max_nodes.value_or(std::ssize(*nodes)));
  plan::Plan plan = plan_waves(std::move(pool), *nodes, most, settings.allow_unsafe);
  plan.tool = program.tool;
  plan.options = std::move(options);
  OwnForms own;
  own.tells_dangers = true;
  return present(program, settings, plan, own, streams);
}

}  // namespace ballast::operators
