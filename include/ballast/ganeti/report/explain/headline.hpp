// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/ganeti/report/explain/explain.hpp"

namespace ballast::ganeti {

/// Whether the instance can move: "web1 can move: 2 of 17 moves are allowed."
std::string explanation_headline(const Cluster& cluster, const Explanation& explanation);

}  // namespace ballast::ganeti
