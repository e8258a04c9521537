// SPDX-License-Identifier: BSD-2-Clause
// The names for objects that the plugin shares with the repository reader.
#pragma once

#include "repository/cluster_kinds.hpp"

namespace ballast::kubectl {

using repo::cluster_kind;
using repo::cluster_name;
using repo::ClusterKind;
using repo::kClusterKinds;
using repo::kGroupKinds;
using repo::object_annotation;
using repo::object_label;
using repo::object_name;
using repo::object_namespace;
using repo::Objects;
using repo::Operator;
using repo::qualified_name;
using repo::resource_of;
using repo::Words;

}  // namespace ballast::kubectl
