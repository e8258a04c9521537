// SPDX-License-Identifier: BSD-2-Clause
// The pods that TiDB Operator builds from a spec, as far as the scheduler reads them.
#pragma once

#include "ballast/doc/tree.hpp"
#include "ballast/tidb/model/spec.hpp"
#include "set_reader.hpp"

namespace ballast::tidb {

/// Whether the v1 component with this block runs the sidecar.
bool is_enabled(const Sidecar& sidecar, const doc::Tree& block);

/// Operator v1. `component` is spec.pd, spec.tikv or spec.tidb with the inherited fields filled in.
Placement component_placement(const doc::Tree& component, const SetContext& context);

/// Operator v2. `spec` is spec.template.spec of the group whose requests `set` already has.
Placement group_placement(const doc::Tree& spec, const SetSpec& set);

/// Records which part of the pod's requests belongs to the main container.
void set_main_requests(Placement& placement, std::int64_t cpu_milli, std::int64_t memory_bytes);

}  // namespace ballast::tidb
