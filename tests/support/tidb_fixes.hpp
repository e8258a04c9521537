// SPDX-License-Identifier: BSD-2-Clause
// The fixes that the engine prints for a blocked edit of TiDB.
#pragma once

#include "support/tidb_cluster.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/engine.hpp"

#include <optional>
#include <vector>

namespace ballast::tidb::test {

/// The first block of the edit, with its fixes. `change` alters the model of each simulation, for a
/// state that would take long inputs.
inline std::optional<plan::Blocked> first_block_of(const Case& request,
                                                   const FixEffect& change = {},
                                                   const PlanOptions& options = {}) {
  engine::Request asked{.selection = {.sets = request.sets}, .mode = options};
  if (options.now != 0) asked.selection.now = options.now;
  if (change) asked.effects.emplace_back(change);

  const engine::Answer response = answer(request.inputs(), asked, request);
  const std::vector<plan::Blocked>& blocks = response.value().plan.value().blocked;
  return blocks.empty() ? std::nullopt : std::optional(blocks.front());
}

}  // namespace ballast::tidb::test
