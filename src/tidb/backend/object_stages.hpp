// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "ballast/tidb/backend/stages.hpp"

namespace ballast::tidb {

/// make_stages for a cluster that consists of several objects. `main` is the cluster's name.
std::vector<Stage> object_stages(const Documents& current, const Documents& desired,
                                 const std::string& main,
                                 const std::vector<std::pair<Component, std::string>>& order);

}  // namespace ballast::tidb
