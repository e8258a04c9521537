// SPDX-License-Identifier: BSD-2-Clause
// Adds what a comparison of two revisions knows to the plan of one database.
#pragma once

#include "operators/engine/engine.hpp"
#include <string_view>

namespace ballast::engine {

/// States once what the plan assumes about all that was not read.
void add_premise(Premise premise, InputSet& inputs);

/// No snapshot shows the findings of a comparison, so those of a saved plan count too.
void add_comparison(const Request& request, plan::Plan& plan);

/// Adds the dangers and the blocks that the operator meets once a block has been lifted.
void look_past_blocks(const InputSet& inputs, Request request, const Simulator& simulate,
                      plan::Plan& plan);

/// Whether a warning with this code and rule is the block itself.
bool repeats_block(const plan::Plan& plan, std::string_view code, std::string_view rule);

}  // namespace ballast::engine
