// SPDX-License-Identifier: BSD-2-Clause
// What a change does to a database apart from its manifest: to its operator, to its deployer, and
// to the objects that it uses or that select its pods.
#pragma once

#include "kubectl/capture.hpp"

namespace ballast::kubectl {

/// Whether the change is to the copy of the object that this database sees. Each environment of a
/// repository can have its own.
bool concerns(const repo::Reading& reading, const repo::ObjectChange& change,
              const repo::Document& database);

/// Adds the findings, and tells the planner about the operator.
void add_dependencies(const Options& options, const repo::Reading& reading, Capture& capture);

/// Whether the object is removed, or moves to another environment than that of this database of the
/// base revision.
bool is_lost_to(const repo::Reading& reading, const repo::ObjectChange& change,
                const repo::Document& database);

}  // namespace ballast::kubectl
