// SPDX-License-Identifier: BSD-2-Clause
// Which clusters the bounds of the fast search are valid for.
#pragma once

#include <optional>
#include <string>

#include "ballast/ganeti/search/balance/fast_layout.hpp"

namespace ballast::ganeti::fast {

/// Why is_ordinary is false, naming the first node or instance at fault; none if it is true.
std::optional<std::string> first_unsupported(const Cluster& cluster, const State& state,
                                             const Part& part);

/// Whether a storage unit of the node has had more space freed than its total. Such space is used
/// first and does not show in the unit's free fraction, so the bounds miss moves to this node.
bool has_excess_space(const NodeState& node);

}  // namespace ballast::ganeti::fast
