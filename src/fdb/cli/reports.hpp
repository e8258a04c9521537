// SPDX-License-Identifier: BSD-2-Clause
// The output of `groups` and `spread`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "doc/tree.hpp"
#include "fdb/checks/drain.hpp"
#include "fdb/simulation/operator/pods.hpp"
#include "fdb/simulation/operator/spread.hpp"
#include "report/document.hpp"

namespace ballast::fdb {

// The answer of `hfdb groups`.

/// Table, disagreements, and what cannot be recovered; ends in a newline.
std::string groups_to_text(const GroupTable& table, const Cluster& cluster);
/// Table "groups"; what disagrees and what cannot be recovered as findings.
report::Document groups_document(const GroupTable& table, const Cluster& cluster);

// The answer of `hfdb spread` for people and for machines.

/// One block a class, then waits, labels, affinity and warnings; ends in a newline.
std::string spread_to_text(const Spread& spread, const Cluster& cluster);

/// The same with cells that keep their types: tables of classes, domains, replaced and added
/// groups, and what pods of each domain get. Dangers are findings of severity "error".
report::Document spread_document(const Spread& spread, const Cluster& cluster);

}  // namespace ballast::fdb
