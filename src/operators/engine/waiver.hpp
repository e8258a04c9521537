// SPDX-License-Identifier: BSD-2-Clause
// Keeps --assume-healthy from overriding the inputs unnoticed.
//
// The option makes the simulations and the judge skip many conditions, and none of these places
// reports that. Instead, the question is simulated with and without the option, and the findings
// that disappear are what it has waived. So a response is either the one without the option, or it
// has an assumption that names those findings and leaves a check open.
#pragma once

#include "operators/engine/engine.hpp"

namespace ballast::engine {

inline constexpr const char* kHealthWaived = "A-HEALTH-WAIVED";

/// The option has no effect on a health report. The last call of `simulate` gives the result.
Answer simulate_with_waiver(const InputSet& inputs, const Request& request,
                            const Simulator& simulate);

}  // namespace ballast::engine
