// SPDX-License-Identifier: BSD-2-Clause
// Which node groups a run of hbal is for.
//
// -G decides if it is given. Otherwise the nodes and instances that the command names select their
// groups, and a task without such names covers all groups that it applies to. Only the plain plan
// asks for -G, because the tests of Ganeti expect that error from htools.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "ganeti/driver/hbal.hpp"

namespace ballast::ganeti::cli {

/// At least one group, in index order. --make-room gets exactly one.
OrExit<std::vector<Part>> groups_to_plan(const Snapshot& snapshot, const HbalSettings& settings,
                                         Output& output);

/// The nodes and instances of these groups, as in whole_part().
Part part_of_groups(const Snapshot& snapshot, const std::vector<GroupId>& groups);

// The subjects of --explain. The name of an instance takes precedence over these.

/// "node=NAME", or the name alone.
std::optional<NodeId> explained_node(const Cluster& cluster, std::string_view text);
/// "group=NAME", or the name alone.
bool is_explained_group(const Group& group, std::string_view text);

}  // namespace ballast::ganeti::cli
