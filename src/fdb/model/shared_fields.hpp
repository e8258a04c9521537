// SPDX-License-Identifier: BSD-2-Clause
// The fields that must agree in all FoundationDBClusters of one database. Every operator enforces
// them on the whole database or its coordinators, or uses them to cooperate with the others.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "fdb/model/spec.hpp"

namespace ballast::fdb {

struct SharedField {
  std::string_view path;  ///< below `spec`, with one or two keys
  /// Equal for two specs that mean the same, however they spell it.
  std::string (*value)(const ClusterSpec&);
};

std::span<const SharedField> shared_fields();

}  // namespace ballast::fdb
