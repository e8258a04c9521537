// SPDX-License-Identifier: BSD-2-Clause
// How the pods differ from the spec.
#pragma once

#include <cstdint>
#include <map>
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

// Pods and servers that start, as they do at their best.

/// Adds the change unless its values are equal, or the list has it.
void record_change(Changes& changes, plan::Change change);

/// For an image that the operator derives from the spec.
plan::Change image_change(std::string_view container, Value from, Value to);

/// Adds what differs in an entry of the ConfigMap. An empty text stands for an absent entry.
void add_file_changes(Changes& changes, const std::string& file, std::string_view before,
                      std::string_view after);

/// Zones for pods that start.
class NewZones {
 public:
  explicit NewZones(const World& world) : world_(world) {}

  /// The zone that follows from the pod and its node, else the one that the options assume.
  std::string zone_for(const Member& group);

 private:
  std::map<std::string, int>& counts_of(ProcessClass c);

  const World& world_;
  PerClass<std::optional<std::map<std::string, int>>> counts_;
};

/// The pod that was made runs, with the address and the zone that it gets, and its servers report.
void start_pod(World& world, NewZones& zones, Member& group);

/// The servers that were killed run again with the newest command.
void restart(World& world, Member& group);

/// Offers the desired monitor configuration to the group's pod. If the pod rejects it, this returns
/// false and sets Member::rejection.
bool load_configuration(const World& world, Member& group);

/// The pod's monitor has never accepted a configuration, so it runs nothing and reports nothing.
bool has_never_started(const Member& group);

/// Puts the groups whose pods reject their configuration before the other blocks of the pass.
void block_on_rejections(World& world);

/// A node that could get the group's pod, but lacks the label behind `variable`. Empty if the
/// inputs show none.
std::string node_without(const World& world, const Member& group, const std::string& variable);

/// The variable by whose value the operator groups the pods that it recreates.
std::string deletion_variable(const ClusterSpec& spec);

/// What the group's pod reports for that variable, as a name of a zone. Empty if it reports none.
std::string deletion_zone(const World& world, const Member& group);

/// Whether the pod has something that the spec would have made otherwise. The sidecar's image does
/// not count, because upgrades change it in place.
bool contradicts_spec(const Pod& pod, const ClusterSpec& spec, ProcessClass c);

}  // namespace ballast::fdb
