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

/// Reads only the manifests again, and takes the running state from `base`. The request may differ
/// from that of `base` in further assignments, which must not adopt any running pod.
tl::expected<Loaded, std::vector<Diagnostic>> load_edit(const operators::InputSet& inputs,
                                                        LoadRequest request, const Loaded& base);

}  // namespace ballast::tidb
