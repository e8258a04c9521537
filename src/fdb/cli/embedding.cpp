// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/operators/cli/embedding.hpp"

#include "ballast/fdb.hpp"
#include "ballast/fdb/cli/plan_source.hpp"

namespace ballast::fdb {

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  std::vector<std::string> words = request.options;
  operators::append_option(words, "--current", request.current);
  operators::append_option(words, "--desired", request.desired);
  operators::append_option(words, "--set", request.set);
  operators::append_option(words, "--kube", request.kube);

  return operators::as_result(plan_from_words(words, /*is_way_back=*/false));
}

}  // namespace ballast::fdb
