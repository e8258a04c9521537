// SPDX-License-Identifier: BSD-2-Clause
// Which parts of a group's template restart its pods, and which are applied in place (operator v2).
#pragma once

#include <string_view>

#include "ballast/doc/tree.hpp"
#include "ballast/tidb/model/spec.hpp"

namespace ballast::tidb {

/// The part of `spec.template.spec` whose change restarts the pods. It is only good for comparing.
doc::Tree without_reloadable(std::string_view component, doc::Tree template_spec);

/// Adds the template's remaining fields, the ports and what the Cluster decides to `set`, whose
/// image, resources, volumes and config have been read. `cluster` may be null.
void read_group_template(const doc::Tree& group_spec, const doc::Tree& cluster, SetSpec& set);

/// TiKV and TiCDC pods have the address of PD in their arguments. Call it when all groups are read.
void inherit_pd_port(ClusterSpec& cluster);

}  // namespace ballast::tidb
