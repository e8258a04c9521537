// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/placement/node_match.hpp"

#include "scheduling_input.hpp"

namespace ballast::tidb {

bool matches_all(const std::vector<Requirement>& requirements,
                 const std::map<std::string, std::string>& labels) {
  return kube::selects(requirements, labels);
}

std::string node_refusal(const Machine& node, const Placement& asked) {
  return kube::node_mismatch(node, pod_rules(asked));
}

}  // namespace ballast::tidb
