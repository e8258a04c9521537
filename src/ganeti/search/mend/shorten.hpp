// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "task.hpp"

namespace ballast::ganeti {

/// A way that puts as much right, or all, with fewer steps or less data where one is found within
/// `work`: each step, the steps off each node, and at last all of them are taken out and sought
/// anew.
Way shortened(const MendTask& task, const State& start, Way way, std::int64_t work);

}  // namespace ballast::ganeti
