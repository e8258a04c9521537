// SPDX-License-Identifier: BSD-2-Clause
// The parts of a TiDB cluster's next state.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "operators/input/state_record.hpp"
#include "operators/state/writer.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The model before and after some steps, and the documents from which it was read.
struct Transition {
  const Live& before;
  const Input& after;
  std::span<const Line> steps;
  const Documents& current;
  const Documents& desired;
  const operators::StateSource& source;
};

std::expected<operators::NextState, std::vector<Diagnostic>> state_after(
    const Transition& change, const SpecOptions& selection, const operators::StateRecord& record);

/// The custom resources without a status.
struct StateManifests {
  std::vector<doc::Tree> running;  ///< each set has the old spec until it gets its new template
  std::vector<doc::Tree> desired;
};

StateManifests state_manifests(const Transition& change, const SpecOptions& selection,
                               Diagnostics& errors);

/// The status of one of the running resources. A null value if it has none.
doc::Tree next_status(const Transition& change, const doc::Tree& resource);

/// The counts and revisions in the status of a StatefulSet or a group. `given` may be a null value.
doc::Tree next_set_status(const Transition& change, const LiveSet& set, const doc::Tree& given);

/// Applies the steps to the StatefulSets, pods, PVCs, ConfigMaps and Services.
void write_objects(const Transition& change, operators::StateWriter& writer);

/// Adds the files pd-*.json.
void write_pd_files(const Transition& change, operators::NextState& state);

}  // namespace ballast::tidb
