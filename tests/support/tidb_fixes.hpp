// SPDX-License-Identifier: BSD-2-Clause
// The fixes that the engine prints for a blocked edit of TiDB.
#pragma once

#include "core/collect.hpp"
#include "support/tidb_cluster.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/engine.hpp"

#include <optional>
#include <vector>

namespace ballast::tidb::test {

/// The first block of the edit, with its fixes. `change` alters the model of each simulation, for a
/// state that would take long inputs.
inline std::optional<plan::Blocked> first_block_of(const LoadRequest& request,
                                                   const FixEffect& change = {},
                                                   const PlanOptions& options = {}) {
  const auto sources = [](const std::vector<SourceText>& texts) {
    return mapped(texts,
                  [](const SourceText& one) { return operators::Source(one.file, one.text); });
  };
  const engine::InputSet inputs{.current = sources(request.current),
                                .desired = sources(request.desired),
                                .kube = sources(request.kube),
                                .nodes = sources(request.nodes),
                                .responses = sources(request.pd)};
  engine::Request asked{.sets = request.sets, .allow_unsafe = options.allow_unsafe};
  if (options.now != 0) asked.now = options.now;
  if (change) asked.effects.emplace_back(change);

  const engine::Answer response = answer(inputs, asked, {request, options});
  const std::vector<plan::Blocked>& blocks = response.value().plan.value().blocked;
  return blocks.empty() ? std::nullopt : std::optional(blocks.front());
}

}  // namespace ballast::tidb::test
