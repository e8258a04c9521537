// SPDX-License-Identifier: BSD-2-Clause
// The pods that TiDB Operator builds, as the scheduler's model and the rules for pods need them.
// They have `metadata` and `spec`. The operator's own volumes have only their names.
#pragma once

#include <string>
#include <string_view>

#include "doc/tree.hpp"
#include "tidb/model/components.hpp"

namespace ballast::tidb {

/// Operator v1. `component` can also be "discovery". `block` includes the inherited fields.
doc::Tree component_pod(std::string_view component, const doc::Tree& block,
                        const std::string& cluster);

/// Operator v2. `spec` is the group's `spec.template.spec`.
doc::Tree group_pod(Component component, const doc::Tree& spec);

/// Where the pod mounts its data volume by default. Empty if it has none.
std::string data_directory(Component component, bool is_group);

}  // namespace ballast::tidb
