// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/operators/cli/embedding.hpp"

#include "ballast/tidb.hpp"
#include "ballast/tidb/cli/plan_source.hpp"

namespace ballast::tidb {

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  std::vector<std::string> words = request.options;
  operators::append_option(words, "--current", request.current);
  operators::append_option(words, "--desired", request.desired);
  operators::append_option(words, "--set", request.set);
  operators::append_option(words, "--kube", request.kube);
  operators::append_option(words, "--pd", request.pd);
  return operators::as_result(plan_from_words(words, /*is_way_back=*/false));
}

}  // namespace ballast::tidb
