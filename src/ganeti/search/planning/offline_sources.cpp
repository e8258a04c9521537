// SPDX-License-Identifier: BSD-2-Clause
#include "offline_sources.hpp"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"
#include "harm.hpp"

namespace ballast::ganeti {
namespace {

struct Affected {
  std::vector<int> steps;
  std::vector<std::string> instances;
};

template <class Predicate>
Affected affected_by(const plan::Plan& plan, Predicate is_affected) {
  Affected affected;
  for (const plan::Step& step : plan.steps) {
    if (!is_affected(step)) continue;
    affected.steps.push_back(step.n);
    append_once(affected.instances, step.subject.name);
  }
  return affected;
}

void warn_of_failovers(const Node& node, plan::Plan& plan) {
  const Affected moved = affected_by(plan, [&](const plan::Step& step) {
    const Value* primary = step.from.find("primary");
    return primary != nullptr && *primary == Value(node.name);
  });
  if (moved.steps.empty()) return;
  plan.warnings.push_back(
      {"NODE_DOWN",
       plan::Severity::Warning,
       fmt::format("{} is down, and so {} {}. A failover starts an instance on another node, and "
                   "a second failover in the same step restarts it",
                   node.name, of_count(moved.instances.size(), "is", "are"),
                   listed(moved.instances)),
       moved.steps,
       {"node", node.name, ""}});
}

void warn_of_copies(const Node& node, const Affected& copied, plan::Plan& plan) {
  if (copied.steps.empty()) return;
  plan.warnings.push_back(
      {"SOURCE_DOWN",
       plan::Severity::Danger,
       fmt::format("{} is down, so the disks of {} cannot be copied from it. Fail an instance "
                   "over if its other node is up, and otherwise bring one of its nodes back",
                   node.name, listed(copied.instances)),
       copied.steps,
       {"node", node.name, ""}});
}

}  // namespace

void check_offline_sources(const Cluster& cluster, plan::Plan& plan) {
  std::vector<std::string> assumed_up;
  for (const Node& node : cluster.nodes) {
    if (!node.is_offline || node.is_drained) continue;
    const Affected copied = affected_by(plan, [&](const plan::Step& step) {
      return contains(step.cost.links, node.name, &plan::Link::from);
    });
    if (is_down(node)) {
      warn_of_failovers(node, plan);
      warn_of_copies(node, copied, plan);
    } else if (!copied.steps.empty()) {
      assumed_up.push_back(node.name);
    }
  }
  if (assumed_up.empty()) return;
  plan.assumptions.push_back(
      {"SOURCE_UP", fmt::format("{} {} still running, because steps copy disks from there",
                                listed(assumed_up), of_count(assumed_up.size(), "is", "are"))});
}

}  // namespace ballast::ganeti
