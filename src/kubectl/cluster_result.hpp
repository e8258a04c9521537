// SPDX-License-Identifier: BSD-2-Clause
// Asks the planner about one captured cluster, and traces its errors to what the user wrote.
#pragma once

#include "kubectl/capture.hpp"
#include "kubectl/options.hpp"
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
                                  const operators::ClusterOptions& cluster,
                                  const Surroundings& surroundings, Surroundings::Extent extent);

/// Adds the files of the cluster's own objects.
void add_cluster_files(Capture& capture);

}  // namespace ballast::kubectl
