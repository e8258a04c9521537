// SPDX-License-Identifier: BSD-2-Clause
// Pieces of English that the verdict, the outline and the margins share.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan/plan.hpp"
#include "ballast/report/summary.hpp"

namespace ballast::report {

/// "a", "a and b", "a, b and c".
std::string joined_with_and(std::span<const std::string> parts);

/// The kind of a subject as its own system spells it: "PVC" for "claim".
std::string kind_noun(std::string_view kind);

/// The text up to its first full stop or semicolon, as a clause that can follow a colon.
std::string first_clause(std::string text);

/// "at least 2 TiKV stores stay up".
std::string stay_up(std::int64_t count, std::string_view component);

/// Whether the operator would proceed, and only the planner stops.
inline bool is_unsafe_block(const plan::Blocked& blocked) { return blocked.code.starts_with("U-"); }

/// What a margin of `component` counts: "TiKV store" for "tikv".
std::string member_noun(std::string_view component);

/// "Deadlock: a needs b, which needs a". The cycle must not be empty.
std::string deadlock_text(const plan::Blocked& blocked);

/// Each fix of a block, followed by its settings and commands.
std::vector<RemarkLine> remedy_lines(const plan::Blocked& blocked);

/// The detail of a step in words. Empty if the other lines of the step say the same.
std::string detail_text(const plan::Step& step);

/// Whether the step only waits, and its reason already says for what.
bool is_named_wait(const plan::Step& step);

}  // namespace ballast::report
