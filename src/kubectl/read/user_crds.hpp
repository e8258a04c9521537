// SPDX-License-Identifier: BSD-2-Clause
// The user's own CRDs, from the manifests or else from the cluster.
#pragma once

#include <map>
#include <string>

#include "kubectl/client.hpp"
#include "operators/input/crds.hpp"

namespace ballast::kubectl {

struct UserCrds {
  operators::Crds schemas;
  /// For the planners, by the kind that the CRD defines. Null if it could not be read.
  std::map<std::string, doc::Tree> by_kind;

  /// Ignores an object that is not the CRD of a cluster or a group.
  Status add(doc::Tree crd) {
    if (!operators::is_operator_crd(crd)) return {};
    if (Status read = schemas.add(crd); !read) return read;
    // The last-applied annotation repeats the whole CRD.
    crd.set("metadata", doc::Tree::map({{"name", doc::Tree::string(object_name(crd))}}));
    crd.erase("status");
    const std::string kind = text_at(crd, {"spec", "names", "kind"});
    by_kind[kind] = std::move(crd);
    return {};
  }

  /// Asks the server once for the CRD of a cluster or a group. If that is denied, the built-in CRD
  /// applies.
  Status fetch(const doc::Tree& object, Client& client) {
    const std::string kind = text_at(object, {"kind"});
    if (by_kind.contains(kind)) return {};
    auto found = client.get("customresourcedefinitions.apiextensions.k8s.io",
                            resource_of(*cluster_kind(object), object));
    if (!found && found.error().kind != Failure::Kind::Denied) return fail(found.error().message);
    by_kind.try_emplace(kind);
    return found && !found->empty() ? add(std::move(found->front())) : Status();
  }
};

}  // namespace ballast::kubectl
