// SPDX-License-Identifier: BSD-2-Clause
// The readers of the desired and the running state.
#pragma once

#include <fmt/format.h>

#include <string>
#include <vector>

#include "ballast/doc/tree.hpp"
#include "ballast/kube/objects.hpp"
#include "ballast/operators/input/map_reader.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/documents.hpp"
#include "ballast/tidb/backend/readers.hpp"
#include "ballast/tidb/model/spec.hpp"
#include "operators/input/evidence.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

/// One list of stores or members, with what identifies its cluster.
struct PdResponse {
  Place place;
  bool has_stores = false;  ///< otherwise it has members
  std::vector<std::string> hosts{};
  std::vector<std::string> ids{};  ///< of the members, or the store_identity of the stores
  std::string cluster_id{};
};

/// What pd-ctl printed, and where and when.
struct PdOutput : PdData {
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

/// read_pd, which also reports its times. If two outputs disagree, `evidence` chooses.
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
