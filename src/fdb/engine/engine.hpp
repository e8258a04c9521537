// SPDX-License-Identifier: BSD-2-Clause
// The planner of FoundationDB. operators/engine/engine.hpp explains the design.
#pragma once

#include "fdb/backend/load.hpp"
#include "fdb/checks/drain.hpp"
#include "fdb/simulation/spread.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "operators/engine/engine.hpp"
#include <string>
#include <vector>

namespace ballast::fdb {

/// The options that only this database has. The request replaces the fields that it has too.
struct PlannerOptions {
  LoadRequest load{};
  PlanOptions plan{};
  DrainSelection drain{};
};

engine::Answer answer(const engine::InputSet& inputs, const engine::Request& request,
                      const PlannerOptions& options = {});

/// The plan of an operator with logical fault domains, and where it puts the process groups.
struct SpreadResponse {
  engine::Response response{};
  Cluster snapshot{};
  Spread spread{};
  std::vector<TraceStep> steps{};
  std::int64_t reconciles = 0;
};

engine::OrErrors<SpreadResponse> answer_spread(const engine::InputSet& inputs,
                                               const engine::Request& request,
                                               const PlannerOptions& options, int domains);

}  // namespace ballast::fdb
