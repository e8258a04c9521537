// SPDX-License-Identifier: BSD-2-Clause
// What Flux and Argo CD do with an object that a change takes away from its deployer.
//
// A deployer deletes objects in two ways. It prunes an object that has left its source, and its own
// deletion can cascade to all its objects. Deployers are objects too, so the removal of one runs
// down the chain of an Origin: the last deployer that stays must prune the next, and each deployer
// after it must cascade. flux.cpp and argo.cpp read these settings.
#pragma once

#include <optional>
#include <string>

#include "repository/documents.hpp"

namespace ballast::repo {

struct Removal {
  Deletion deletion;
  std::string deployer;  ///< the label of the one that is removed, or else of the one that loses it
};

/// `after` is the same object in `head`, or null. None if the object has no deployer, or keeps it.
std::optional<Removal> removal_of(const Document& before, const Document* after,
                                  const Revision& head);

/// What the labels and annotations of an object tell the deployer that has it.
Protection protection_of(const doc::Tree& object, const Owner& owner);

}  // namespace ballast::repo
