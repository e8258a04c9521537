// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/cli/values.hpp"
#include "ballast/core/numbers.hpp"

#include <fmt/format.h>

#include <cmath>

namespace ballast::cli {

Result<std::int64_t> parse_integer(std::string_view text, std::int64_t least, std::int64_t most) {
  const auto value = parse_number<std::int64_t>(text);
  if (!value || *value < least || *value > most) {
    return fail(fmt::format("{}: expected a number from {} to {}", quoted(text), least, most));
  }
  return *value;
}

Result<double> parse_positive(std::string_view text) {
  const auto value = parse_number<double>(text);
  if (!value || !std::isfinite(*value) || *value <= 0) {
    return fail(fmt::format("{}: expected a number greater than 0", quoted(text)));
  }
  return *value;
}

}  // namespace ballast::cli
