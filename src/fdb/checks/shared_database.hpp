// SPDX-License-Identifier: BSD-2-Clause
// What an edit must respect if several FoundationDBClusters form one database.
#pragma once

#include <span>

#include "ballast/plan.hpp"
#include "fdb/simulation/simulate.hpp"

namespace ballast::fdb {

/// Reports shared fields in which the given objects would disagree, and IDs that would collide.
/// Leaves a check open if the edit concerns objects that were not given. `plan` is that of all
/// `objects`, and the first one has the status of the database.
void check_shared_database(std::span<const ObjectWish> objects, plan::Plan& plan);

}  // namespace ballast::fdb
