// SPDX-License-Identifier: BSD-2-Clause
// Kubernetes objects as kubectl prints them. They have only what the model knows.
#pragma once

#include <string>

#include "tidb/backend/writers.hpp"

namespace ballast::tidb {

doc::Tree modelled_statefulset(const LiveSet& set, const std::string& ns);
doc::Tree modelled_pod(const LiveSet& set, const LivePod& pod, const std::string& cluster,
                       const std::string& ns, bool grouped);
doc::Tree modelled_claim(const Claim& claim, const std::string& ns);

}  // namespace ballast::tidb
