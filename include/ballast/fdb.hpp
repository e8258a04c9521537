// SPDX-License-Identifier: BSD-2-Clause
// Predicts what the FoundationDB Kubernetes operator does with an edit. Link Ballast::fdb.
//
//   using ballast::fdb::plan_change;
//   const auto plan = plan_change({.current = {"fdb.yaml"}, .desired = {"new.yaml"}});
//   if (plan) std::cout << ballast::render(*plan);
#pragma once

#include "ballast/plan.hpp"
#include "ballast/result.hpp"

#include <string>
#include <vector>

namespace ballast::fdb {

/// Each field is the option of `hfdb plan` with the same name.
struct ChangeRequest {
  std::vector<std::string> current{};  ///< files with the FoundationDBCluster as it runs
  std::vector<std::string> desired{};  ///< files with the edited object
  std::vector<std::string> set{};      ///< edits, as PATH=VALUE
  std::vector<std::string> kube{};     ///< files with the output of kubectl get
  std::vector<std::string> options{};  ///< any other options, such as "--status=status.json"
};

/// Reads the files and returns a plan that has passed its checks. A blocked plan is not an error.
Result<plan::Plan> plan_change(const ChangeRequest& request);

}  // namespace ballast::fdb
