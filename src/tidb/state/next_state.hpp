// SPDX-License-Identifier: BSD-2-Clause
// The state of a TiDB cluster after a plan. operators/state/writer.hpp has the design.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "operators/state/writer.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The files current.yaml, desired.yaml and kube.json, and those of PD and of nodes in short form.
///
/// `input` comes from `loaded`, and includes the nodes that a goal adds. The assumptions of
/// `outcome` must include those of the loader and of a saved directory. `stop_after` is a number of
/// steps, and may exceed that of the plan.
std::expected<operators::NextState, std::vector<Diagnostic>> next_state(
    const Loaded& loaded, const Input& input, const Outcome& outcome,
    std::optional<std::int64_t> stop_after);

}  // namespace ballast::tidb
