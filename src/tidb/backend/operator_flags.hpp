// SPDX-License-Identifier: BSD-2-Clause
// The command line of operator v1, as its Deployment or its pod shows it.
//
// Kubernetes first replaces $(NAME) in `command` and `args`, and Go's package flag then parses the
// words. The reader does both. Whatever it cannot interpret becomes a doubt, and never a default.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "operators/input/operator_scope.hpp"
#include "tidb/backend/load.hpp"

namespace ballast::tidb {

/// Only the flags that are set, by their names without a dash.
struct OperatorFlags {
  std::map<std::string, bool> switches;
  std::map<std::string, std::int64_t> periods_s;
  std::map<std::string, bool> features;
  std::vector<std::string> doubts;  ///< each is worded as an assumption
  bool is_given = false;            ///< the input has the operator

  bool operator==(const OperatorFlags&) const = default;
};

/// The options take precedence: their gates are merged in, and their flags are left out.
OperatorFlags read_operator_flags(const std::vector<doc::Tree>& objects,
                                  const operators::WatchedCluster& cluster, const Options& options);

}  // namespace ballast::tidb
