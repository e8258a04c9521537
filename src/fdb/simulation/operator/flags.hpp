// SPDX-License-Identifier: BSD-2-Clause
// The command-line flags of the operator, from its Deployment and from --operator-flag.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/simulation/trace_step.hpp"

namespace ballast::fdb {

/// Applies NAME=VALUE, which then overrides the Deployment.
Status set_operator_flag(OperatorFlags& flags, std::string_view assignment);

/// `flags` with the arguments of the operator's Deployment that nothing overrides. An argument
/// whose value cannot be read is skipped and added to `unread`.
OperatorFlags effective_flags(const Cluster& cluster, OperatorFlags flags,
                              std::vector<std::string>* unread = nullptr);

/// The first field of a pod template that the flags forbid, as a clause. Empty if there is none.
std::string forbidden_field(const ClusterSpec& spec, const OperatorFlags& flags);

}  // namespace ballast::fdb
