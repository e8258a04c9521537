// SPDX-License-Identifier: BSD-2-Clause
// `roll`: selects the nodes of a pool, and prints their waves.
#pragma once

#include <string>
#include <vector>

#include "ballast/operators/cli/system.hpp"
#include "operators/judge/waves.hpp"

namespace ballast::operators {

/// Plans the nodes that `names` and the selector leave. Fails if that is none, or if a name is not
/// known.
Answer present_roll(const Program& program, Pool pool, const std::vector<std::string>& names,
                    const CommonSettings& settings, Value options, cli::Streams& streams);

}  // namespace ballast::operators
