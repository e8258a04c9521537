// SPDX-License-Identifier: BSD-2-Clause
// How the pods differ from the spec.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ballast/value.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

// Which fields a step writes, with their values before and after. What did not change is left out.

/// Adds `path` unless both sides are equal or the same change is there.
void add_change(Changes& changes, std::string path, Value from, Value to);

/// What makes the pods of the groups differ from the wanted ones: images, templates, settings.
Changes pod_changes(const World& world, const std::vector<std::string>& groups);
/// What makes the volume claims of the groups differ in what cannot be patched.
Changes volume_changes(const World& world, const std::vector<std::string>& groups);
/// Labels and annotations, of pods or of claims.
Changes metadata_changes(const World& world, const std::vector<std::string>& groups,
                         bool of_volumes);
/// Start commands that the groups' servers run with, against the wanted ones.
Changes command_changes(World& world, const std::vector<std::string>& groups);
Changes configuration_changes(const DatabaseConfiguration& before,
                              const DatabaseConfiguration& after);

// Start commands of servers as the database reports them.

/// A start command as reported, held against the one that the environment of the process would
/// give. True too where the expected one has values of variables that cannot be known.
bool runs_command(const CommandInputs& inputs, const Member& group, const Process& process);

/// Gives each process and each pod of a new world the numbers of the start command and of the
/// configuration that it has, -1 where they are neither the old nor the wished ones; `old`: what
/// the snapshot's own spec and status ask for.
void number_commands(World& world, const CommandInputs& old);

/// What the process would report at this moment of a simulation: the line of the snapshot, or the
/// one that it was started with since. Not known: a line that equals no wished one.
std::string reported_command(const World& world, const Member& group, const Process& process);

// What a pod looks like inside: its servers, their IDs, ports and directories, and the template
// that starts them.

struct World;
struct Member;

/// Precondition: the group has a pod. Ports are those of the addresses that are required now.
GroupLayout layout_of(const World& world, const Member& group);

/// "storage-4: storage-4-1 on 4501, storage-4-2 on 4503, from fdbmonitor-conf-storage-density-2".
std::string layout_text(const GroupLayout& layout);
/// pod, config_map_key, servers[] of process_id, ports[], data_directory.
Value layout_value(const GroupLayout& layout);

// Servers are told where to listen only once every pod knows its own IP: all pods of a class share
// one start command, and an older pod could not fill it in.

/// What the snapshot's commands and pods have of it; once, before commands are compared.
void find_listen_addresses(World& world);

/// Brings the status up to date with the pods that stay.
void follow_listen_addresses(World& world);

// What is known of each process group after one update of the status.

struct GroupRow {
  std::string id;
  ProcessClass process_class = ProcessClass::Unset;
  std::string domain;
  std::vector<std::string> addresses;
  int reporting = 0;  ///< processes
  int expected = 0;
  std::optional<std::int64_t> stored_bytes;
  std::optional<Time> marked;
  std::optional<Time> excluded;
  bool exclusion_skipped = false;
  bool time_unknown = false;  ///< of the mark
  std::vector<std::pair<Condition, Time>>
      conditions;                  ///< oldest first, then in the order of the enumeration
  std::vector<std::string> flags;  ///< "coordinator", "skipped", "pending-resources"
};

struct GroupTable {
  std::vector<GroupRow> rows;  ///< by ID
  bool is_rebuilt = false;     ///< the snapshot had no status with groups
  std::vector<CodedText> disagreements;
  std::vector<std::string> not_recoverable;  ///< only where rebuilt
};

/// `world` is one that update_status has run on.
GroupTable group_table(const World& world);

}  // namespace ballast::fdb
