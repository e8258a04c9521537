// SPDX-License-Identifier: BSD-2-Clause
// The output of `analyze`, `drain`, `fix-addresses` and `groups`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "doc/tree.hpp"
#include "fdb/checks/drain.hpp"
#include "fdb/simulation/pods.hpp"
#include "fdb/simulation/spread.hpp"
#include "report/document.hpp"

namespace ballast::fdb {

/// Who leaves, in order, with bytes and step numbers, and whether the fault tolerance holds at each
/// moment; ends in a newline.
std::string drain_to_text(const Drain& drain);

/// The fault tolerance of each moment: "fault-tolerance" where it holds throughout, else one
/// "weak-moment" each.
std::vector<CodedText> drain_notes(const Drain& drain);

// The answer of `hfdb groups`, and the status that tracking would write.

/// Table, disagreements, and what cannot be recovered; ends in a newline.
std::string groups_to_text(const GroupTable& table, const Cluster& cluster);
/// Table "groups"; what disagrees and what cannot be recovered as findings.
report::Document groups_document(const GroupTable& table, const Cluster& cluster);

/// `status` as tracking would write it: groups as a list, or as a map by ID where `as_map`.
doc::Tree status_node(const World& world, bool as_map);
/// A FoundationDBCluster with `spec` and that status: what hfdb reads as a snapshot.
doc::Tree cluster_node(const World& world, const doc::Tree& spec, bool as_map);

// The answer of `hfdb spread` for people and for machines.

/// One block a class, then waits, labels, affinity and warnings; ends in a newline.
std::string spread_to_text(const Spread& spread, const Cluster& cluster);

/// The same with cells that keep their types: tables of classes, domains, replaced and added
/// groups, and what pods of each domain get. Dangers are findings of severity "error".
report::Document spread_document(const Spread& spread, const Cluster& cluster);

/// `affinity` of a pod whose logical domain is `key`.
doc::Tree spread_affinity(const Spread& spread, const Cluster& cluster, ProcessClass c,
                          std::string_view key);

}  // namespace ballast::fdb
