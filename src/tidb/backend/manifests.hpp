// SPDX-License-Identifier: BSD-2-Clause
// What kubectl, the API server and `--set` do to a manifest.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "operators/input/schema.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/backend/writers.hpp"

namespace ballast::tidb {

// What kubectl, the API server and the operator do to manifests before they take effect.

std::string object_name_of(const doc::Tree& object);
std::string namespace_of_object(const doc::Tree& object);
std::string kind_of_object(const doc::Tree& object);
/// The cluster that a group or a heterogeneous TidbCluster belongs to; empty for any other object.
std::string joined_cluster(const doc::Tree& object);

/// Whether that cluster is another object of `side`.
bool is_part(const Documents& side, const doc::Tree& object);
inline Documents tidb_clusters(std::vector<doc::Tree> objects) {
  return {Documents::Kind::Cluster, {}, std::move(objects), std::nullopt, ""};
}
/// A copy of `object` whose metadata has only the new name and the old namespace.
doc::Tree renamed(doc::Tree object, const std::string& name);

/// `keys` are separated by spaces. `node` may be null, or anything but a mapping.
void erase_keys(doc::Tree* node, std::string_view keys);

// Each of these returns null if nothing matches.
/// Tree::at for a tree that is to be changed.
doc::Tree* find_below(doc::Tree& tree, std::initializer_list<std::string_view> path);
/// The element of a list that has this name. `list` may be null.
const doc::Tree* item_named(const doc::Tree* list, std::string_view name);
const doc::Tree* find_object(const Documents& side, std::string_view kind, std::string_view name);
/// The object of `side` with the kind and name of `like`.
const doc::Tree* counterpart(const Documents& side, const doc::Tree& like);

/// Drops the objects of other clusters and namespaces. If `name` or `ns` is empty, the desired
/// objects supply it. A side that has no matching object stays as it is, for the error message.
void select_cluster(Documents& current, Documents& desired, std::string name, std::string ns);

/// Turns the desired manifests into the objects that exist after `kubectl apply`.
///
/// A group or a TidbCluster that they omit stays, unless `is_complete` says that they list all
/// objects that remain.
void apply_manifests(const Documents& current, Documents& desired, bool is_complete,
                     Diagnostics& errors);

/// An object that the manifests omit stays if an assignment names it, so that it can be scaled in
/// before its deletion.
void keep_assigned_objects(const Documents& current, Documents& desired,
                           const std::vector<std::string>& assignments);

/// A copy of `side` in which equivalent spellings are equal: CRD defaults are filled in, zero
/// values are dropped, quantities are canonical, and a v1 `config` is a mapping. `other` is the
/// opposite side of the plan. A values file on either side disables all of this, because the chart
/// copies text as it is.
Documents normalized(const Documents& side, const Documents& other);

/// make_stages for a cluster that consists of several objects. `main` is the cluster's name.
std::vector<Stage> object_stages(const Documents& current, const Documents& desired,
                                 const std::string& main,
                                 const std::vector<std::pair<Component, std::string>>& order);

/// Removes the default that operator v1 adds to every TiDB configuration.
void erase_added_default(std::string_view component, doc::Tree& config);

// Compares what htidb reads and writes with the CRDs.

/// The schema of an input object's spec. For a TidbCluster, it allows several sets of a component.
const operators::Schema& input_schema(const doc::Tree& object);

/// Reports what the API server rejects if the objects of `side` replace those of `current`. What
/// the objects of `accepted` have too needs only the right type.
void check_against_crds(const Documents& side, const Documents& current, const Documents& accepted,
                        Diagnostics& errors);

/// Whether the objects of this kind belong to a Cluster of operator v2.
inline bool is_part_kind(std::string_view kind) {
  return kind.ends_with("Group") || kind == "PlacementPolicy";
}

}  // namespace ballast::tidb
