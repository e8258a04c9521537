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

/// Plans a ChangeRequest. The error message has one line for each problem.
template <class Request, class PlanFromWords>
Result<plan::Plan> plan_request(const Request& request, PlanFromWords plan_from_words) {
  std::vector<std::string> words = request.options;
  const auto add = [&](const std::string& option, const std::vector<std::string>& values) {
    for (const std::string& value : values) words.insert(words.end(), {option, value});
  };
  add("--current", request.current);
  add("--desired", request.desired);
  add("--set", request.set);
  add("--kube", request.kube);
  auto planned = plan_from_words(words, /*is_way_back=*/false);
  if (!planned) return tl::unexpected(Error{join(planned.error(), "\n"), {}});
  planned->tool_version = kVersion;
  return std::move(*planned);
}

}  // namespace ballast::operators
