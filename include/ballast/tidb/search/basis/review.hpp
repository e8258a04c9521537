// SPDX-License-Identifier: BSD-2-Clause
// Checks that follow the simulation, and that are the same for every operator version.
#pragma once

#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/tidb/search/basis/outcome.hpp"

namespace ballast::tidb {

/// Adds the edits that have no steps (ClusterSpec::edits) as warnings. An unsafe edit, or a store
/// removal that a placement rule forbids, blocks the plan unless unsafe plans are allowed.
void review(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
