// SPDX-License-Identifier: BSD-2-Clause
// What the CRD adds to a spec, and what the CRD or the operator rejects.
#pragma once

#include "doc/tree.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/cluster.hpp"
#include "operators/input/crds.hpp"
#include "operators/input/schema.hpp"
#include "operators/input/validation.hpp"

namespace ballast::fdb {

/// `node` is a spec or a pod spec. Removes every field that holds the CRD's default, so that a
/// manifest compares equal to the object that the API server makes of it.
doc::Tree without_crd_defaults(const doc::Tree& node);

SpecFields spec_fields(const doc::Tree& spec);

const operators::Schema& spec_schema();

/// Like operators::path_advice(), but it also knows the fields of logical fault domains.
std::string spec_path_advice(operators::Schema schema, const doc::Tree& spec,
                             std::string_view path);

/// An assignment without the prefix "spec.", which the paths of a plan have.
std::string below_spec(const std::string& assignment);

/// Applies one --set. Its path may be any that a plan prints: it may start with "spec.", and it may
/// name a custom parameter as if it were a key.
Status assign_field(doc::Tree& spec, const operators::Schema& schema,
                    const std::string& assignment);

/// If a --set starts with an older name, adds the notes that this name gets in a manifest.
void note_old_name(const std::string& assignment, const ReadContext& context);

std::string error_code(const operators::Violation& violation);

/// Reports values that the API server accepts, but that crash the operator or keep it from ever
/// finishing.
void check_operator_limits(const doc::Tree& spec, const ReadContext& context);

/// Removes the keys of the desired spec that neither the CRD nor the current spec has, and records
/// them as rejected. Call this before aliases are resolved, because the API server does not
/// translate the names of older operators. Those of the design documents stay plannable.
void reject_new_keys(const doc::Tree& current, doc::Tree& desired, const operators::Crd& crd,
                     Cluster& cluster);

/// Removes such keys from the current spec if the desired one lacks them, because they never ran.
void drop_removed_keys(doc::Tree& current, const doc::Tree& desired, const operators::Crd& crd);

/// Fills the cluster's lists of fields that the CRD lacks. `current` is the whole object, or null
/// for a new cluster, and `desired` is a spec. With `is_accepted`, no field is rejected.
void sort_unknown_fields(const doc::Tree& current, const doc::Tree& desired,
                         const operators::Crd& crd, bool is_accepted, Cluster& cluster);

/// Whether the operator reserves this parameter name for fdbmonitor.
bool is_monitor_option(std::string_view name);

/// The paths of the pod specs that lack `containers`, which the CRD requires.
std::vector<std::string> pod_specs_without_containers(const doc::Tree& spec);

}  // namespace ballast::fdb
