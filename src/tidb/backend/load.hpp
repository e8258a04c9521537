// SPDX-License-Identifier: BSD-2-Clause
// Loads a cluster from inputs that are parsed already.
#pragma once

#include "ballast/tidb/backend/load.hpp"
#include "operators/input/sources.hpp"
#include <vector>

namespace ballast::tidb {

/// Like load(), or with `is_way_back` like load_way_back(). It ignores the texts of the request.
/// All inputs must have been readable.
tl::expected<Loaded, std::vector<Diagnostic>> load_inputs(const operators::InputSet& inputs,
                                                          const LoadRequest& request,
                                                          bool is_way_back = false);

}  // namespace ballast::tidb
