// SPDX-License-Identifier: BSD-2-Clause
// The identities and times that Kubernetes objects state, for any operator.
#pragma once

#include <span>
#include <vector>

#include "ballast/doc/tree.hpp"
#include "evidence.hpp"

namespace ballast::operators {

/// Keeps one copy of each object, in the position of the first. Exports often overlap, such as
/// those of one namespace and of all.
std::vector<doc::Tree> newest_copies(std::vector<doc::Tree> objects, InputEvidence& evidence);

struct ObjectLists {
  std::span<const doc::Tree> resources;             ///< the custom resources of the planned cluster
  std::span<const doc::Tree> kube, nodes, volumes;  ///< each may also contain other kinds
};

/// Reports the times of all objects, and compares the lists by the references between them.
void relate_objects(const ObjectLists& lists, InputEvidence& evidence);

}  // namespace ballast::operators
