// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace ballast {

/// The text without any of `characters` at either end.
inline std::string_view trimmed(std::string_view text,
                                std::string_view characters = " \t\n\v\f\r") {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
  return text.substr(0, text.find_last_not_of(characters) + 1);
}

/// The cells of each line of a tab-separated table, without its heading and its empty lines.
std::vector<std::vector<std::string_view>> tsv_rows(std::string_view table);

}  // namespace ballast
