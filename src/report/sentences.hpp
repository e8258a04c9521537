// SPDX-License-Identifier: BSD-2-Clause
// Pieces of English that the verdict, the outline and the margins share.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "ballast/plan/plan.hpp"

namespace ballast::report {

/// "a", "a and b", "a, b and c".
std::string joined_with_and(std::span<const std::string> parts);

/// What a margin of `component` counts: "TiKV store" for "tikv".
std::string member_noun(std::string_view component);

/// "Deadlock: a needs b, which needs a". The cycle must not be empty.
std::string deadlock_text(const plan::Blocked& blocked);

}  // namespace ballast::report
