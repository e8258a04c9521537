// SPDX-License-Identifier: BSD-2-Clause
// The scheduling rules that keep a logical fault domain together, and apart from the others.
#pragma once

#include <string>
#include <string_view>

#include "doc/tree.hpp"
#include "fdb/simulation/operator/spread.hpp"

namespace ballast::fdb {

// The labels that the rules select.
inline constexpr const char* kDomainLabel = "foundationdb.org/distribution-key";
inline constexpr const char* kDomainClusterLabel = "foundationdb.org/fdb-cluster-name";

/// The `affinity` of a pod whose logical fault domain is `key`.
doc::Tree domain_affinity(const SpreadOptions& options, const std::string& topology_key,
                          const Cluster& cluster, ProcessClass c, std::string_view key);

}  // namespace ballast::fdb
