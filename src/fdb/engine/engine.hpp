// SPDX-License-Identifier: BSD-2-Clause
// The planner of FoundationDB. operators/engine/engine.hpp explains the design.
#pragma once

#include "fdb/backend/load.hpp"
#include "fdb/checks/drain.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "operators/engine/engine.hpp"
#include <string>
#include <vector>

namespace ballast::fdb {

engine::Answer answer(const engine::InputSet& inputs, const engine::Request& request,
                      const Options& options = {});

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
                                               const Options& options);

}  // namespace ballast::fdb
