// SPDX-License-Identifier: BSD-2-Clause
// The pods of each process class, as the operator submits them to the API server.
#pragma once

#include <memory>
#include <vector>

#include "fdb/simulation/simulate.hpp"
#include "kube/successor.hpp"
#include "operators/judge/conditions.hpp"

namespace ballast::fdb {

/// Gives each pod the workload that recreates it. `pods` are in the order of the world's groups.
void add_workloads(const World& world, std::vector<judge::Pod>& pods);

/// Those of which the steps create pods or PVCs. `admission` may be null.
std::vector<kube::Workload> started_workloads(
    const Simulation& simulation, const std::shared_ptr<const kube::Admission>& admission);

}  // namespace ballast::fdb
