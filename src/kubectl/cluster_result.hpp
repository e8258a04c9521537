// SPDX-License-Identifier: BSD-2-Clause
// Asks the planner about one captured cluster, and finds out whether the change is to blame for its
// errors.
#pragma once

#include "kubectl/capture.hpp"
#include "kubectl/options.hpp"
#include "kubectl/origins.hpp"
#include "kubectl/read/surroundings.hpp"
#include <optional>
#include <vector>

namespace ballast::kubectl {

struct ClusterResult {
  engine::Answer answer{};
  std::optional<Planners::Call> call{};  ///< none if the options are not valid for its planner
  std::optional<Unplanned> unplanned{};  ///< set if the change is not to blame for the errors
};

/// The capture must be complete, except for its surroundings. With --save, this also saves it. A
/// result that could be better on all nodes than on a sample is made again.
Result<ClusterResult> ask_planner(const Options& options, const Capture& capture,
                                  const ClusterOptions& cluster, const Surroundings& surroundings,
                                  Surroundings::Extent extent, Origins& origins);

/// Adds the cluster's custom resources to its inputs.
void add_cluster_inputs(Capture& capture);

}  // namespace ballast::kubectl
