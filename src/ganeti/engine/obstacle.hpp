// SPDX-License-Identifier: BSD-2-Clause
// Why a rebalance leaves the fullest node as it is.
#pragma once

#include <string>

#include "ganeti/optimizer/occupancy.hpp"

namespace ballast::ganeti {

/// A clause such as "no instance of n1 may move". `peak` must be one of the first state.
std::string obstacle_text(const MoveProblem& problem, const PeakUsage& peak);

/// Like the summary of a plan, this rounds down.
std::string whole_percent(double share);

}  // namespace ballast::ganeti
