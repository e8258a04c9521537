// SPDX-License-Identifier: BSD-2-Clause
// The line breaks of a YAML scalar that yaml-cpp reads differently than kubectl.
//
// yaml-cpp drops the blank lines at the end of a quoted scalar. It also takes U+2028 and U+2029 for
// ordinary characters. In YAML 1.1 they are line breaks, so kubectl indents the text after them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "doc/reader.hpp"

namespace ballast::doc {

/// The offset of the quote that closes the one at `quote`; npos if there is none.
std::size_t closing_quote(std::string_view text, std::size_t quote);

/// The text of the scalar at `offset`, for which yaml-cpp gave `scanned`. If the scalar is quoted,
/// its quote must be closed.
Result<std::string> with_all_line_breaks(const Source& source, std::size_t offset,
                                         const std::string& scanned);

}  // namespace ballast::doc
