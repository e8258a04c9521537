// SPDX-License-Identifier: BSD-2-Clause
// What kubectl and the API server do to a manifest before an operator sees it.
#pragma once

#include <span>
#include <string_view>

#include "ballast/doc/tree.hpp"

namespace ballast::kube {

inline constexpr std::string_view kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/// The custom resource that `kubectl apply` stores when `manifest` is applied to `live`: a
/// three-way JSON merge patch. Fields of `live` that were never applied are kept, including status
/// and the last-applied annotation. Lists are replaced whole. Values keep their file positions.
///
/// Returns `manifest` unchanged if `live` has no last-applied annotation, or if `manifest` carries
/// a different one, which marks it as the output of a dry run. Fails if the annotation is not a
/// JSON object.
Result<doc::Tree> apply_manifest(const doc::Tree& live, const doc::Tree& manifest);

/// One `default:` of a CRD schema.
struct CrdDefault {
  /// Keys joined by dots. Before the last key, `*` matches every key, `a|b` matches either key, and
  /// a `[]` suffix matches every element of a list: "spec.pd|tikv.additionalContainers[].name".
  std::string_view path;
  /// A YAML value: "30", "TCP", "{}".
  std::string_view value;
};

/// Sets each default whose parent mapping exists and whose key is absent or null, as the API server
/// does. Rows apply in order, so a row can fill a mapping that an earlier row created.
void apply_defaults(doc::Tree& document, std::span<const CrdDefault> defaults);

}  // namespace ballast::kube
