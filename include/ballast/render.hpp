// SPDX-License-Identifier: BSD-2-Clause
// Prints a plan of any system. ballast/ganeti.hpp, ballast/fdb.hpp and ballast/tidb.hpp include it.
#pragma once

#include "ballast/cli/plan_output.hpp"
#include "ballast/core/result.hpp"
#include "ballast/plan/plan.hpp"

#include <string>

namespace ballast {

using Format = cli::PlanFormat;

/// The plan as the tools print it with --format, without color.
inline std::string render(const plan::Plan& plan, Format format = Format::Text) {
  return cli::render_plan(plan, format, false);
}

}  // namespace ballast
