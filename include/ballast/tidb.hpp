// SPDX-License-Identifier: BSD-2-Clause
// Predicts what TiDB Operator does with an edit. Link Ballast::tidb.
//
//   using ballast::tidb::plan_change;
//   const auto plan = plan_change({.current = {"tc.yaml"}, .set = {"tikv.replicas=5"}});
//   if (plan) std::cout << ballast::render(*plan);
#pragma once

#include "ballast/plan.hpp"
#include "ballast/result.hpp"

#include <string>
#include <vector>

namespace ballast::tidb {

/// Each field is the option of `htidb plan` with the same name.
struct ChangeRequest {
  std::vector<std::string> current{};  ///< files with the objects as they run
  std::vector<std::string> desired{};  ///< files with the edited objects
  std::vector<std::string> set{};      ///< edits, as PATH=VALUE
  std::vector<std::string> kube{};     ///< files with the output of kubectl get
  std::vector<std::string> pd{};       ///< files with the output of pd-ctl
  std::vector<std::string> options{};  ///< any other options, such as "--allow-unsafe"
};

/// Reads the files and returns a plan that has passed replay. A blocked plan is not an error.
Result<plan::Plan> plan_change(const ChangeRequest& request);

}  // namespace ballast::tidb
