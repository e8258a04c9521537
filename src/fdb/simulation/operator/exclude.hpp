// SPDX-License-Identifier: BSD-2-Clause
// The names under which a group is excluded, and the servers that the database takes them for.
#pragma once

#include <string>
#include <vector>

#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

/// What the operator passes to `exclude`: the locality, or every address that it remembers.
std::vector<std::string> exclusion_targets(const World& world, const Member& group);

/// The database lists the group's locality or any of its addresses, whoever put it there.
bool has_exclusion(const Database& db, const ProcessGroup& group);

/// The database lists every address of the group, and there is at least one.
bool has_all_addresses_excluded(const Database& db, const ProcessGroup& group);
/// The database lists the locality or all addresses, or it reports a process as excluded.
bool is_excluded_already(const Database& db, const ProcessGroup& group);
/// The database lists the locality or the address that the server has now.
bool is_under_exclusion(const World& world, const Member& group, const Process& process);

/// A server of the group reports from that IP.
bool answers_at(const Member& group, const std::string& ip);

/// The group's servers work under none of the addresses by which the operator would exclude it.
bool escapes_exclusion(const World& world, const Member& group);

/// The status notes an exclusion that the database does not have, and the operator will not find
/// out: it looks neither at a pod that terminates nor at storage under maintenance.
bool has_unchecked_exclusion(const Database& db, const ProcessGroup& group);

}  // namespace ballast::fdb
