// SPDX-License-Identifier: BSD-2-Clause
// An item of customParameters, which has the form NAME=VALUE.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "core/strings.hpp"

namespace ballast::fdb {

struct CustomParameter {
  std::string_view name;                  ///< without the spaces that the operator trims
  std::optional<std::string_view> value;  ///< all that follows the first equals sign, if any

  /// The position in `name` of a colon or a space that may stand for the equals sign. What follows
  /// it may be a password, and must not be printed as a name.
  [[nodiscard]] std::optional<std::size_t> wrong_separator() const {
    const std::size_t position = name.find_first_of(": ");
    if (position == std::string_view::npos) return std::nullopt;
    return position;
  }
};

/// The result points into `text`.
inline CustomParameter split_parameter(std::string_view text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos) return {.name = trimmed(text), .value = std::nullopt};
  return {.name = trimmed(text.substr(0, equals)), .value = text.substr(equals + 1)};
}

}  // namespace ballast::fdb
