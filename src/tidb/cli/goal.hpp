// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "headline.hpp"

namespace ballast::tidb {

/// The first sentence of a plan that has steps or is blocked: what changes from what to what.
std::string goal_text(const Input& input, const Outcome& outcome, const plan::Plan& plan);

}  // namespace ballast::tidb
