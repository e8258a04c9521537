// SPDX-License-Identifier: BSD-2-Clause
// The Ganeti instances that a plan shuts down.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "ballast/plan/plan.hpp"

namespace ballast::plan {

struct Downtime {
  std::vector<std::string> names;  ///< in the order of the steps
  std::size_t for_reboot = 0;      ///< the others are shut down to be moved or converted
};

/// Whether the step asks for a migration that Ganeti does not carry out live.
bool is_interrupted_by(const Step& step);

Downtime downtime_of(const Plan& plan);

}  // namespace ballast::plan
