// SPDX-License-Identifier: BSD-2-Clause
// What the reader and writer of TOML share with its editor.
#pragma once

#include <toml++/toml.h>

#include <string>
#include <string_view>
#include <vector>

#include "doc/tree.hpp"

namespace ballast::doc {

/// The errors are those of parse_toml.
Result<toml::table> read_toml_table(std::string_view text);
Tree tree_of_toml(const toml::node& node);

/// Whether emit_toml writes the value below a header: a mapping, or a list of mappings.
bool has_toml_header(const Tree& value);

// These return one line.

std::string toml_key(std::string_view key);
std::string toml_value(const Tree& value);
/// An array or an inline table of parts that are TOML already.
std::string toml_container(const std::vector<std::string>& parts, bool is_table);

}  // namespace ballast::doc
