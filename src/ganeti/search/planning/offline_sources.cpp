// SPDX-License-Identifier: BSD-2-Clause
#include "offline_sources.hpp"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"

namespace ballast::ganeti {

void check_offline_sources(const Cluster& cluster, plan::Plan& plan) {
  std::vector<std::string> assumed_up;
  for (const Node& node : cluster.nodes) {
    if (!node.is_offline || node.is_drained) continue;
    std::vector<int> steps;
    std::vector<std::string> instances;
    for (const plan::Step& step : plan.steps) {
      if (!contains(step.cost.links, node.name, &plan::Link::from)) continue;
      steps.push_back(step.n);
      if (!contains(instances, step.subject.name)) instances.push_back(step.subject.name);
    }
    if (steps.empty()) continue;
    if (node.total_mem > 0) {
      assumed_up.push_back(node.name);
      continue;
    }
    plan.warnings.push_back(
        {"SOURCE_DOWN",
         plan::Severity::Danger,
         fmt::format("{} is down, so the disks of {} cannot be copied from it. Fail an instance "
                     "over if its other node is up, and otherwise bring one of its nodes back",
                     node.name, listed(instances)),
         steps,
         {"node", node.name, ""}});
  }
  if (assumed_up.empty()) return;
  plan.assumptions.push_back(
      {"SOURCE_UP", fmt::format("{} {} still running, because steps copy disks from there",
                                listed(assumed_up), of_count(assumed_up.size(), "is", "are"))});
}

}  // namespace ballast::ganeti
