// SPDX-License-Identifier: BSD-2-Clause
// The planner of TiDB. operators/engine/engine.hpp explains the design.
#pragma once

#include "operators/engine/engine.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

engine::Answer answer(const engine::InputSet& inputs, const engine::Request& request,
                      const Options& options = {});

}  // namespace ballast::tidb
