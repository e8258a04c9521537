// SPDX-License-Identifier: BSD-2-Clause
// TOML text to and from document trees.
#pragma once

#include <string>
#include <string_view>

#include "doc/tree.hpp"

namespace ballast::doc {

/// The root table as a mapping, with sorted keys. Dates and times become strings. The nodes have no
/// positions; an error names the line within `text` in its message.
Result<Tree> parse_toml(std::string_view text);

/// A mapping as TOML text. Null values are omitted, because TOML has none.
std::string emit_toml(const Tree& table);

}  // namespace ballast::doc
