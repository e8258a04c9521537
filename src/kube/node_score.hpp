// SPDX-License-Identifier: BSD-2-Clause
// The score plugins of kube-scheduler's default profile, with their default weights.
//
// Each plugin gives a feasible node from 0 to 100 points, and the highest weighted sum wins.
// ImageLocality is left out, because the images on the nodes change while a plan runs. So are the
// preferences that other pods have about the new one.
#pragma once

#include "kube/node_filter.hpp"
#include <cstddef>
#include <cstdint>
#include <vector>

namespace ballast::kube {

/// What one more pod in a domain costs, if the nodes are in so many domains of its kind.
double spread_weight(std::size_t domains);

/// One score for each of the `feasible` nodes, which must not be empty. `filter` is that of `pod`.
std::vector<std::int64_t> node_scores(const std::vector<Machine>& nodes,
                                      const std::vector<NodeLoad>& loads, const PodRules& pod,
                                      const NodeFilter& filter,
                                      const std::vector<std::size_t>& feasible);

/// The scores of the plugin InterPodAffinity alone.
std::vector<std::int64_t> pod_affinity_scores(const std::vector<Machine>& nodes,
                                              const std::vector<NodeLoad>& loads,
                                              const PodRules& pod, const NodeFilter& filter,
                                              const std::vector<std::size_t>& feasible);

}  // namespace ballast::kube
