// SPDX-License-Identifier: BSD-2-Clause
// The planner of TiDB. operators/engine/engine.hpp explains the design.
#pragma once

#include "operators/engine/engine.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The options that only this database has. The request replaces the fields that it has too.
struct PlannerOptions {
  LoadRequest load{};
  PlanOptions plan{};
};

engine::Answer answer(const engine::InputSet& inputs, const engine::Request& request,
                      const PlannerOptions& options = {});

}  // namespace ballast::tidb
