// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/ganeti/explain/explain.hpp"

namespace ballast::ganeti {

/// Whether the instance can move, the best allowed and the best forbidden move, and the smallest
/// change that allows the latter.
std::string conclusion_text(const Cluster& cluster, const Explanation& explanation,
                            bool is_verbose);

/// One entry for each rule that forbids moves, the most frequent first. Empty if none does.
std::string grouped_reasons(const Cluster& cluster, const Explanation& explanation);

/// `heading`, then a line for each rule.
std::string blocker_lines(const std::string& heading, const Blockers& blockers);

}  // namespace ballast::ganeti
