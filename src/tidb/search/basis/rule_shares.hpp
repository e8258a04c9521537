// SPDX-License-Identifier: BSD-2-Clause
// How much of the data each set of placement rules covers. pd-ctl does not report that, but the
// numbers of Regions on the stores bound it.
#pragma once

#include <optional>
#include <vector>

#include "replica_layout.hpp"

namespace ballast::tidb {

/// The share of all replicas that each rule set has.
using DataDivision = std::vector<double>;

/// The first division is the expected one, and each of the others is an extreme. `regions` is their
/// total number, if the weights of the stores are their numbers of Regions.
std::vector<DataDivision> divisions_of(const ReplicaLayout& layout, std::optional<double> regions);

}  // namespace ballast::tidb
