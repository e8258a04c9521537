// SPDX-License-Identifier: BSD-2-Clause
// What ballast/fdb.hpp and ballast/tidb.hpp share: they run the planner's own command line.
#pragma once

#include "ballast/core/result.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/version.hpp"
#include "ballast/plan/plan.hpp"

#include <string>
#include <utility>
#include <vector>

namespace ballast::operators {

/// Appends `option` and its value to `words`, once for each value.
inline void append_option(std::vector<std::string>& words, const std::string& option,
                          const std::vector<std::string>& values) {
  for (const std::string& value : values) words.insert(words.end(), {option, value});
}

/// Converts the result of plan_from_words(). The error message has one line for each problem.
inline Result<plan::Plan> as_result(tl::expected<plan::Plan, std::vector<std::string>> planned) {
  if (!planned) return tl::unexpected(Error{join(planned.error(), "\n"), {}});
  planned->tool_version = kVersion;
  return std::move(*planned);
}

}  // namespace ballast::operators
