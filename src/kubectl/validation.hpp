// SPDX-License-Identifier: BSD-2-Clause
// The mistakes in a manifest that show without an API server.
#pragma once

#include <optional>
#include <vector>

#include "ballast/operators/input/schema.hpp"

namespace ballast::kubectl {

/// An error if the object seems to be meant as a cluster or a group, but its apiVersion or kind is
/// misspelled or missing, or if it has no name.
std::optional<Error> identity_error(const doc::Tree& object);

/// What the CRD that is built in rejects in a cluster or a group.
std::vector<operators::Violation> crd_violations(const doc::Tree& object);

}  // namespace ballast::kubectl
