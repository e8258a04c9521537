// SPDX-License-Identifier: BSD-2-Clause
// Balances a Ganeti cluster. Link Ballast::ganeti.
//
//   const auto snapshot = ballast::ganeti::load_text_file("cluster.data");
//   if (!snapshot) return 1;
//   const auto plans = ballast::ganeti::plan_balancing(*snapshot);
//   if (plans) std::cout << ballast::render(plans->front());
#pragma once

#include "ballast/plan.hpp"
#include "ballast/result.hpp"

#include <memory>
#include <string>
#include <vector>

namespace ballast::ganeti {

/// A cluster that is ready for planning. The type is opaque.
struct Snapshot;
using SnapshotHandle = std::shared_ptr<const Snapshot>;

/// Reads a file that hscan wrote, and prepares it with the default options of hbal.
Result<SnapshotHandle> load_text_file(const std::string& path);

/// One plan for each node group that has nodes: that of `hbal -t FILE -G GROUP --format json`. Each
/// plan has passed replay. A null handle is an error.
Result<std::vector<plan::Plan>> plan_balancing(const SnapshotHandle& snapshot);

}  // namespace ballast::ganeti
