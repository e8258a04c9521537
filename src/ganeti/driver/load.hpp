// SPDX-License-Identifier: BSD-2-Clause
// Loading and saving a snapshot.
#pragma once

#include <string>

#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/cluster.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {

// Loading, alike for every Ganeti tool: source, utilisation, pipeline, warnings, limits.

/// Reads the one source that is given and runs the pipeline; prints the reference's warnings about
/// inconsistent figures (unless the verbosity is exactly 0) and ours about storage. Rules count for
/// the newcomers, too.
OrExit<Snapshot> load_snapshot(const Settings& settings, Output& output, Newcomers newcomers = {});

/// Whether a saved snapshot needs the parameter columns of ballast-text(5). Without storage units
/// and with only live migrations, the columns of htools give the same greedy plan.
bool needs_parameters(const Cluster& cluster);

/// Reports a --default-storage that no node has: with an error if nodes have other local units of
/// its type, and otherwise with a warning. load_snapshot does it.
OrExit<void> check_default_storage(Snapshot& snapshot, const LoadSettings& load, Output& output);

/// For what speaks of nodes and instances by name: refuses a snapshot in which a name means two, in
/// one line. load_snapshot asks where the settings want a document, a report or an explanation.
OrExit<void> need_unique_names(const Snapshot& snapshot, Output& output);

/// Rules of administrators: those that tags ask for, those of files and of the command line.
/// load_snapshot does it.
OrExit<void> apply_rules(Snapshot& snapshot, const LimitSettings& limits, Output& output,
                         Newcomers newcomers = {});

/// Offline nodes, limits for disk and CPU, reserves.
OrExit<void> apply_limits(Snapshot& snapshot, const LimitSettings& limits, Output& output);

/// "Loaded cluster tags: ...", "Loaded cluster ipolicy: ...": the first two lines of verbose runs.
std::string verbose_cluster_lines(const Cluster& cluster);
std::string cluster_tags_line(const Cluster& cluster);
std::string cluster_policy_line(const Cluster& cluster);

/// Where a tool works on one group: the given one (exact name or UUID), else the only group that
/// has nodes. The reference's messages where there is none or several.
OrExit<Part> choose_group(const Snapshot& snapshot, const std::optional<std::string>& group,
                          Output& output);

/// --mond: puts measured loads in place of the assumed ones, from the nodes' daemons or from a
/// file. Incomplete data is an error.
OrExit<void> apply_monitoring(Snapshot& snapshot, const Settings& settings, Output& output);

/// Writes a text that write_text made earlier.
OrExit<void> save_text(const std::string& content, const std::string& path, std::string_view when,
                       Output& output);

/// Writes the whole cluster to `path` and says so on standard error: "The cluster state WHEN has
/// been written to file 'PATH'".
OrExit<void> save_cluster(const Cluster& cluster, const State& state, const std::string& path,
                          std::string_view when, Output& output);
/// The same with the nodes and instances of one group. An instance whose secondary is elsewhere is
/// an error: the name would be lost.
OrExit<void> save_part(const Cluster& cluster, const State& state, const Part& part,
                       const std::string& path, std::string_view when, Output& output);

/// Our line where the reference dies: a name of a node outside the group is needed.
std::string foreign_secondary_line(const Cluster& cluster, NodeId node, const Part& part,
                                   const Output& output);

}  // namespace ballast::ganeti::cli
