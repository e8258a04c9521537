// SPDX-License-Identifier: BSD-2-Clause
// `roll`: selects the nodes of a pool, and prints their waves.
#pragma once

#include <string>
#include <vector>

#include "ballast/operators/cli/system.hpp"
#include "operators/judge/waves.hpp"

namespace ballast::operators {

/// Plans the selected_nodes().
Answer present_roll(const Program& program, Pool pool, const std::vector<std::string>& names,
                    const CommonSettings& settings, Value options, cli::Streams& streams);

}  // namespace ballast::operators
