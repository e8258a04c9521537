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

struct PdCluster {
  Loaded loaded{};
  std::string url;  ///< of a PD member
};

/// For inputs that have nothing but the output of pd-ctl.
tl::expected<PdCluster, std::vector<Diagnostic>> load_pd_output(const operators::InputSet& inputs,
                                                                const LoadRequest& request);

/// The hosts of such a state that the names stand for. A name may also be a store's label `host`.
std::vector<std::string> hosts_named(const Live& live, const std::vector<std::string>& names);

}  // namespace ballast::tidb
