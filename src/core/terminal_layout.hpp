// SPDX-License-Identifier: BSD-2-Clause
// Fits text for people to the terminal that set_wrap_width() found. Without a terminal or $COLUMNS,
// nothing is changed, so a script still gets one finding or row on each line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/terminal_text.hpp"

namespace ballast {

/// $COLUMNS, or else the width of the terminal at `descriptor`, but at least 40. It is 0 if there
/// is neither.
std::size_t terminal_width(int descriptor);

/// Applies set_wrap_width() until the end of the scope.
class ScopedWidth {
 public:
  explicit ScopedWidth(int descriptor);
  ScopedWidth(const ScopedWidth&) = delete;
  ScopedWidth& operator=(const ScopedWidth&) = delete;
  ~ScopedWidth();

 private:
  std::size_t outer_wrap_width_;
  std::size_t outer_output_width_;
};

/// Wraps the lines that are too wide, with a hanging indent. Do not pass a command: if it were
/// pasted, its first part would run alone. A `width` of 0 is no limit.
std::string fitted(std::string_view text, std::size_t width);
std::string fitted(std::string_view text);

/// TextTable::render() and aligned_columns(), whose first line is the header. If the table is too
/// wide, its last column is wrapped. If that leaves too little space, the cells of the columns
/// that do not fit go below their row as "HEADER: VALUE", except for empty cells and "-".
std::string fitted_table(const TextTable& table, std::string_view prefix);
std::string fitted_columns(const std::vector<std::vector<std::string>>& lines);

}  // namespace ballast
