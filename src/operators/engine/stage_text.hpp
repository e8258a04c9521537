// SPDX-License-Identifier: BSD-2-Clause
// What one stage of a route changes, in words.
#pragma once

#include <string>

#include "operators/engine/route_parts.hpp"

namespace ballast::engine {

/// It has no free text of the manifest, so a pull request's comment can show it.
std::string stage_text(const Division& division, PartSet stage, const Proposal& prerequisite,
                       const EditFacts& facts);

}  // namespace ballast::engine
