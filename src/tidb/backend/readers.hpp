// SPDX-License-Identifier: BSD-2-Clause
// The readers of the desired and the running state.
#pragma once

#include <cstdint>
#include <fmt/format.h>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "kube/objects.hpp"
#include "operators/input/evidence.hpp"
#include "operators/input/map_reader.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

/// Bytes of a size as PD prints it: "200GiB", "9.98 GiB".
std::optional<std::int64_t> pd_size(std::string_view text);

/// What the command line adds to a specification.
struct SpecOptions {
  std::string cluster;      // --cluster: for values files
  std::string object_name;  // --name
  std::string ns;           // --namespace, where the file does not say
  NameStyle style;
  bool advanced_statefulset = false;  // delete slots count
  bool replaces_volumes = false;      // the feature gate VolumeReplacing
};

/// One element of a component before it is read: its own mapping, inheritance resolved.
struct RawSet {
  Component component{};
  std::string name;
  std::string path;
  doc::Tree element;
  bool inherits_replicas = false;
  bool image_required = false;
  /// Hetero: the set's own document, and the StatefulSet's name.
  const doc::Tree* root = nullptr;
  std::string statefulset;
};

/// The sets of all components in file order with `default` first, every spelling resolved to one
/// shape. Errors: E001-E004, E006, E011-E013.
struct RawCluster {
  Form form = Form::Values;
  std::string name;
  std::string ns;
  const doc::Tree* root = nullptr;    // values, or spec of the main object
  const doc::Tree* object = nullptr;  // the main object; nullptr for values
  std::vector<RawSet> sets;
  PerComponent<bool> given{};
};
RawCluster resolve_sets(const Documents& side, const SpecOptions& options, Diagnostics& errors,
                        std::vector<Remark>& remarks);

/// One side, read and validated. Everything that is wrong is in `errors`.
ClusterSpec read_spec(const Documents& side, const SpecOptions& options, Diagnostics& errors);

// Manifests that a released operator accepts. Several StatefulSets per component are heterogeneous
// TidbClusters for operator v1, and groups for operator v2.

struct Conversion {
  std::vector<doc::Tree> objects;
  /// The paths of the settings that the target format cannot express.
  std::vector<std::string> dropped;
};

/// The main TidbCluster, and one named CLUSTER-SET for each name of an additional set.
Conversion to_clusters(const Documents& side, const SpecOptions& options, Diagnostics& errors);

/// A Cluster, and a group named OBJECT-COMPONENT for each component of each of those TidbClusters.
Conversion to_groups(const Documents& side, const SpecOptions& options, Diagnostics& errors);

/// Whether a TidbCluster has several sets of a component, which no released operator accepts.
bool is_proposal(const Documents& side);

/// Reports why the API server would reject a manifest or a List that is about to be written. Values
/// files and the proposed formats are not for an API server, and pass. So does a field that is
/// unknown or missing in `accepted` too, because the installed CRD may differ from ours.
void check_output(const doc::Tree& document, const Documents& accepted, Diagnostics& errors);

/// The objects of `side` that were read from a cluster or from a state directory.
Documents stored_objects(const Documents& side);

/// A manifest for `object`, without its status and the metadata that the API server manages.
doc::Tree manifest_of(doc::Tree object);

/// What the planner needs of PD's [replication] section.
struct Replication {
  std::optional<std::int64_t> max_replicas;
  std::vector<std::string> location_labels;
};

/// From PD's configuration: TOML text (its lines are searched; it is not parsed as a whole) or a
/// mapping.
Replication read_replication(const doc::Tree& config);

/// "zone,host" or a list.
std::vector<std::string> label_list(const doc::Tree& node);

/// "[1,3]" as text or a list, ascending; nothing where it is something else.
std::optional<std::vector<std::int64_t>> read_slots(const doc::Tree& value);

/// One list of stores or members, with what identifies its cluster.
struct PdResponse {
  Place place;
  bool has_stores = false;  ///< otherwise it has members
  std::vector<std::string> hosts{};
  std::vector<std::string> ids{};  ///< of the members, or the store_identity of the stores
  std::string cluster_id{};
};

/// What pd-ctl printed, and where and when.
struct PdOutput {
  std::vector<Store> stores;  // ascending id
  bool has_stores = false;
  std::vector<Member> members;  // by name
  bool has_members = false;     // `member`
  bool has_health = false;      // `health`
  std::string leader;
  std::optional<std::int64_t> max_replicas;
  std::vector<std::string> location_labels;
  std::optional<double> low_space_ratio;
  std::optional<std::int64_t> max_store_down_s;  // without a heartbeat, until a store is Down
  std::vector<Remark> remarks;
  Time newest = 0;
  bool placement_rules_enabled = false;
  Isolation isolation{};
  std::vector<PdResponse> responses;
  std::map<std::uint64_t, operators::Statement> store_statements;
  operators::Statement absent_store;  ///< what the newest store list says about any other store
  std::map<std::string, Place> member_places;
  bool are_rules_off = false;
  PdScheduling scheduling;
  std::vector<doc::Tree> documents;                 ///< all responses, as they were given
  std::map<std::string, std::string> member_hosts;  ///< the host of each member's address
  std::string client_url;                           ///< of the first member that has one
};

/// Recognizes each response by its content; anything else is E015. If two outputs disagree,
/// `evidence` chooses. A member that was added and has not started is left out with a remark.
PdOutput read_pd_output(const operators::Sources& sources, operators::InputEvidence& evidence,
                        Diagnostics& errors);

/// Reads the output of `store limit`, `scheduler show`, `scheduler config evict-leader-scheduler`,
/// or any of `config placement-rules`. Returns false if the document is none of them.
bool read_scheduling(const doc::Tree& document, PdScheduling& into, Diagnostics& errors);
/// Reads the section `schedule` of PD's configuration.
void read_schedule_settings(const doc::Tree& schedule, PdScheduling& into, Diagnostics& errors);
/// PD ignores a level that is not one of the location labels.
Isolation isolation_of(const doc::Tree& labels, const std::string& level);

/// Store IDs are small numbers, so only the ID and the pod together identify a store.
inline std::string store_identity(const Store& store) {
  return std::to_string(store.id) + " on " + store.pod;
}

/// A store never leaves the state Tombstone, so that state is newer than any other.
operators::Statement statement_of(StoreState state, Place place);
operators::Statement statement_of(const Member& member, Place place);

using operators::MapReader;

/// The shared reader of mappings, with the value types and the error codes of htidb. Anything but
/// a mapping reads as an empty one.
class FieldReader : public MapReader {
 public:
  FieldReader(const doc::Tree* node, std::string path, Diagnostics& errors)
      : MapReader(lenient(node, std::move(path),
                          {&errors, nullptr, nullptr, {"E015", "E015", "E015"}})) {}

  [[nodiscard]] FieldReader child(std::string_view key) const {
    return {find(key), path_of(key), errors()};
  }

  /// Calls `visit(name, reader)` for each entry of the mapping at `key`.
  template <class Visit>
  void each(std::string_view key, Visit visit) {
    for (const auto& [name, value] : entries_of(raw(key)))
      visit(name, FieldReader(&value, fmt::format("{}.{}", path_of(key), name), errors()));
  }

  std::optional<std::int64_t> number(std::string_view key) {
    return whole_number(raw(key), path_of(key), errors());
  }
  /// The ID of a store or member; 0 if it is absent.
  std::uint64_t id(std::string_view key) {
    return known_id(raw(key), path_of(key), errors()).value_or(0);
  }
  std::optional<std::int64_t> units(std::string_view key) {
    return quantity_units(raw(key), path_of(key), errors());
  }
  /// Also raises `newest` to the time that it returns.
  std::optional<std::int64_t> time(std::string_view key, std::int64_t& newest) {
    const auto read = time_of(raw(key));
    if (read) newest = std::max(newest, *read);
    return read;
  }
  /// Reads a Kubernetes resource list. An absent amount is 0.
  void cpu_and_memory(std::int64_t& cpu_milli, std::int64_t& memory_bytes) {
    cpu_milli = quantity_milli(raw("cpu"), path_of("cpu"), errors()).value_or(0);
    memory_bytes = units("memory").value_or(0);
  }

 private:
  [[nodiscard]] Diagnostics& errors() const { return *context().errors; }
};

inline constexpr std::int64_t kMostReplicas = 10000;  // what a plan can still be read for

/// The replicas of a set; 0 after an error. `found` describes the value in that error.
inline std::int64_t replica_count(const doc::Tree& node, const std::string& path,
                                  const std::string& found, Diagnostics& errors) {
  const auto number = node.as_int();
  if (number >= 0 && number <= kMostReplicas) return *number;
  errors.add("E007", path,
             number > kMostReplicas
                 ? fmt::format("at most {} replicas can be planned, found {}", kMostReplicas, found)
                 : "replicas must be a whole number, 0 or more, found " + found,
             node.place());
  return 0;
}

inline std::string invalid_name(const std::string& name, std::size_t longest) {
  return fmt::format("{} is not a valid name (lower case letters, digits and \"-\", at most {})",
                     quoted(name), longest);
}

inline std::string name_in_use(const std::string& name, const std::string& path) {
  return fmt::format("name {} is already used by {}", quoted(name), path);
}

/// The objects of a file, with each List replaced by its items. Empty after an error.
inline std::vector<doc::Tree> parse_objects(const operators::Source& source,
                                            std::string_view expected, Diagnostics& errors) {
  const auto* documents = documents_in(source, expected, errors);
  return documents != nullptr ? kube::flatten_lists(*documents) : std::vector<doc::Tree>();
}

/// Reports a document that is none of the expected ones. `file` is the place of an empty document.
inline void reject_document(const doc::Tree& document, const std::string& file, std::string message,
                            Diagnostics& errors) {
  errors.add("E015", "-", std::move(message),
             document.place().file.empty() ? Place{file, 1, 1} : document.place());
}

using operators::Diagnostics;

/// The spec of the set's TidbCluster, or the values file.
inline const doc::Tree& root_of(const RawCluster& cluster, const RawSet& set) {
  return set.root == nullptr ? *cluster.root : *set.root;
}

/// Replaces the values that `set` shows for `field`. `value` may be null.
void show_field(SetSpec& set, const std::string& field, const doc::Tree* value);

/// A set from its mapping, inheritance already resolved. Errors: E005, E007, E008, E009, E015.
SetSpec read_set(const RawCluster& cluster, const RawSet& set, NameStyle style, Diagnostics& errors,
                 std::vector<Remark>& remarks);

// The pods that TiDB Operator builds from a spec, as far as the scheduler reads them.

/// Whether the v1 component with this block runs the sidecar.
bool is_enabled(const Sidecar& sidecar, const doc::Tree& block);

/// Operator v1. `component` is spec.pd, spec.tikv or spec.tidb with the inherited fields filled in.
Placement component_placement(const doc::Tree& component, const RawCluster& cluster,
                              const RawSet& set);

/// Operator v2. `spec` is spec.template.spec of the group whose requests `set` already has.
Placement group_placement(const doc::Tree& spec, const SetSpec& set);

/// Records which part of the pod's requests belongs to the main container.
void set_main_requests(Placement& placement, std::int64_t cpu_milli, std::int64_t memory_bytes);

/// A Cluster and its groups (operator v2), each group as a set of its component. The StatefulSet
/// name of a set is the prefix of its instances' names, "GROUP-COMPONENT". Errors: E001, E002,
/// E004, E007-E010.
ClusterSpec read_groups(const Documents& side, const SpecOptions& options, Diagnostics& errors);

}  // namespace ballast::tidb
