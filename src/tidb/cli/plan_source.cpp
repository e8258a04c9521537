// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/cli/plan_source.hpp"

#include <algorithm>

namespace ballast::tidb {
namespace {

bool is_store_removal(const plan::Step& step) {
  const Value* component = step.system.find("component");
  return step.action == "scale-in" && component != nullptr && *component == Value("tikv");
}

}  // namespace

bool makes_cluster(const plan::Plan& plan) {
  return std::ranges::any_of(
      plan.steps, [](const plan::Step& step) { return step.reason.code == "NEW_CLUSTER"; });
}

std::vector<plan::CodedText> lost_for_good(const plan::Plan& plan) {
  std::vector<plan::CodedText> texts;
  if (std::ranges::any_of(plan.steps, is_store_removal)) {
    texts.push_back({"TOMBSTONES",
                     "the stores of removed TiKV pods are Tombstone, so pods that are added again "
                     "get empty stores, and their data is copied again"});
  }
  const auto is_deletion = [](const plan::Step& step) {
    return step.action == "delete-statefulset" && step.reason.code != "SUSPENDED";
  };
  if (std::ranges::any_of(plan.steps, is_deletion)) {
    texts.push_back({"SETS_DELETED",
                     "deleted sets are created again; their old volumes are reused only if the "
                     "PVCs have the same names"});
  }
  return texts;
}

}  // namespace ballast::tidb
