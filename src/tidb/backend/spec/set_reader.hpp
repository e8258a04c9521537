// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <vector>

#include "ballast/doc/tree.hpp"
#include "ballast/operators/input/diagnostics.hpp"
#include "ballast/tidb/backend/documents.hpp"
#include "ballast/tidb/backend/spec_reader.hpp"
#include "ballast/tidb/model/names.hpp"
#include "ballast/tidb/model/spec.hpp"

namespace ballast::tidb {

using operators::Diagnostics;

/// The spec of the set's TidbCluster, or the values file.
inline const doc::Tree& root_of(const RawCluster& cluster, const RawSet& set) {
  return set.root == nullptr ? *cluster.root : *set.root;
}

/// Replaces the values that `set` shows for `field`. `value` may be null.
void show_field(SetSpec& set, const std::string& field, const doc::Tree* value);

/// A set from its mapping, inheritance already resolved. Errors: E005, E007, E008, E009, E015.
SetSpec read_set(const RawCluster& cluster, const RawSet& set, NameStyle style, Diagnostics& errors,
                 std::vector<Remark>& remarks);

// The pods that TiDB Operator builds from a spec, as far as the scheduler reads them.

/// Whether the v1 component with this block runs the sidecar.
bool is_enabled(const Sidecar& sidecar, const doc::Tree& block);

/// Operator v1. `component` is spec.pd, spec.tikv or spec.tidb with the inherited fields filled in.
Placement component_placement(const doc::Tree& component, const RawCluster& cluster,
                              const RawSet& set);

/// Operator v2. `spec` is spec.template.spec of the group whose requests `set` already has.
Placement group_placement(const doc::Tree& spec, const SetSpec& set);

/// Records which part of the pod's requests belongs to the main container.
void set_main_requests(Placement& placement, std::int64_t cpu_milli, std::int64_t memory_bytes);

/// A Cluster and its groups (operator v2), each group as a set of its component. The StatefulSet
/// name of a set is the prefix of its instances' names, "GROUP-COMPONENT". Errors: E001, E002,
/// E004, E007-E010.
ClusterSpec read_groups(const Documents& side, const SpecOptions& options, Diagnostics& errors);

}  // namespace ballast::tidb
