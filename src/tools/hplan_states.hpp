// SPDX-License-Identifier: BSD-2-Clause
// hplan's share that reads what an operator runs: a file, or a folder of files.
#pragma once

#include "ballast/plan.hpp"
#include "core/result.hpp"

#include "ganeti/model/cluster.hpp"
#include "plan/diff.hpp"
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace ballast::tools {

/// Whether `text`, of the file `path`, describes the cluster of an operator.
bool is_operator_state(const std::string& path, std::string_view text);

/// What `hplan diff` compares of a snapshot.
struct ComparedState {
  plan::Plan plan;  ///< of a snapshot, only `system`, `cluster`, `before` and `objects`
  /// The gravest first. The key stays the same for as long as a condition lasts, unlike its text.
  std::vector<std::pair<std::string, CodedText>> conditions{};
  std::set<std::string> gaps{};  ///< the evidence that it lacks
  Value figures = Value::map();  ///< under the keys of report::kClusterFigures
  bool has_work = false;         ///< for its operator
};

/// In a directory, every file that ends in .yaml, .yml or .json counts, except the desired state.
Result<ComparedState> operator_state(const std::string& path);

ComparedState ganeti_state(const ganeti::Cluster& cluster, const ganeti::State& state);

/// Adds the conditions and the figures that differ.
void compare_conditions(const ComparedState& first, const ComparedState& second, plan::Diff& diff);

}  // namespace ballast::tools
