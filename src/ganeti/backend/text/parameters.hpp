// SPDX-License-Identifier: BSD-2-Clause
// The columns NAME=VALUE that may end the line of an instance or a policy.
#pragma once

#include <string>
#include <string_view>

#include "ballast/core/result.hpp"
#include "ballast/ganeti/model/cluster.hpp"
#include "rows.hpp"

namespace ballast::ganeti {

/// `place` is where the surplus of `fields` begins. Afterwards, `fields.has_rest` is false if the
/// surplus begins with a parameter.
Status read_instance_parameters(Fields& fields, const Place& place, Instance& instance);
/// `group` is null for the cluster's policy.
Status read_policy_parameters(const Fields& fields, const Place& place, Cluster& cluster,
                              Group* group);

// Each column starts with its bar. Unknown values have none.
std::string instance_parameters(const Instance& instance);
std::string policy_parameters(const Cluster& cluster, const Group* group);

/// Whether any parameter is known.
bool has_parameters(const Cluster& cluster);

}  // namespace ballast::ganeti
