// SPDX-License-Identifier: BSD-2-Clause
// Which clusters an operator reconciles.
#pragma once

#include <string>
#include <vector>

#include "ballast/doc/tree.hpp"

namespace ballast::operators {

/// An empty field sets no limit. A value that only the running pod knows is empty too.
struct OperatorScope {
  std::string name_space;
  std::string selector;  ///< for the labels of the clusters, as in "a=b,c!=d"

  [[nodiscard]] bool selects(const doc::Tree& cluster) const;
};

/// The container's `command`, followed by its `args`.
std::vector<std::string> command_line(const doc::Tree& container);

/// `container` runs the FoundationDB operator or TiDB Operator, in `own_namespace`.
OperatorScope read_operator_scope(const doc::Tree& container, const std::string& own_namespace);

}  // namespace ballast::operators
