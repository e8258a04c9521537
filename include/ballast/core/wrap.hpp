// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace ballast {

/// The width of text for terminals: plans and --help.
inline constexpr std::size_t kTextWidth = 100;

/// `prefix` and `text`, broken at spaces into lines of at most kTextWidth code points. Lines after
/// the first are indented by `indent`. A word that is too long for a line stays whole.
std::vector<std::string> wrapped(std::string_view prefix, std::string_view text,
                                 std::size_t indent);

}  // namespace ballast
