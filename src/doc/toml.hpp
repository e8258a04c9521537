// SPDX-License-Identifier: BSD-2-Clause
// TOML text to and from document trees.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "doc/tree.hpp"

namespace ballast::doc {

/// The root table as a mapping, with sorted keys. Dates and times become strings. The nodes have no
/// positions; an error names the line within `text` in its message. is_limit_error() tells a text
/// that is nested too deeply from an invalid one.
Result<Tree> parse_toml(std::string_view text);

/// toml++ does not limit the depth of dotted keys, and destroys its tables recursively, so every
/// text must pass this check before toml++ reads it.
Status check_toml_depth(std::string_view text);

/// A mapping as TOML text. Null values are omitted, because TOML has none.
std::string emit_toml(const Tree& table);

/// Changes valid TOML text so that it has the settings of the mapping `wanted`. Only the lines of
/// the settings that differ change. A table that loses its last key may disappear.
Result<std::string> edit_toml(std::string_view text, const Tree& wanted);

/// Seconds since the epoch, without the fraction; none if the text is not an RFC 3339 time.
std::optional<std::int64_t> parse_rfc3339(std::string_view text);

}  // namespace ballast::doc
