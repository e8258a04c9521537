// SPDX-License-Identifier: BSD-2-Clause
// The names that the operator gives to the containers of a pod.
#pragma once

#include <string_view>

namespace ballast::fdb {

inline constexpr std::string_view kMainName = "foundationdb";
inline constexpr std::string_view kSidecarName = "foundationdb-kubernetes-sidecar";

}  // namespace ballast::fdb
