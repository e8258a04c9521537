// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "task.hpp"

namespace ballast::ganeti {

/// Always the move that puts most right, of equals the cheapest, then the one with the best score;
/// where there is none, a set that is kept together, or a way_out() within `work`.
Way mend_greedily(const MendTask& task, const State& start, std::int64_t work);

}  // namespace ballast::ganeti
