// SPDX-License-Identifier: BSD-2-Clause
// The pods of each set, as its controller submits them to the API server.
#pragma once

#include <memory>
#include <vector>

#include "kube/successor.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The workload that recreates an evicted pod of the set. Null if nothing restricts the namespace.
std::shared_ptr<const kube::Workload> running_workload(const Input& input, const LiveSet& set);

/// Those of which the steps create pods, or create or expand PVCs. `admission` may be null.
std::vector<kube::Workload> started_workloads(
    const Input& input, const std::vector<Line>& steps,
    const std::shared_ptr<const kube::Admission>& admission);

}  // namespace ballast::tidb
