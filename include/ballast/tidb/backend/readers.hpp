// SPDX-License-Identifier: BSD-2-Clause
// The readers of the desired and the running state.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ballast/doc/tree.hpp"
#include "ballast/operators/input/map_reader.hpp"
#include "ballast/tidb/backend/documents.hpp"
#include "ballast/tidb/model/live.hpp"
#include "ballast/tidb/model/spec.hpp"

namespace ballast::tidb {

/// What pd-ctl printed, all files together.
struct PdData {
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
  std::vector<PlacementRule> placement_rules;
  bool placement_rules_enabled = false;
  Isolation isolation{};
};

/// Each text is told apart by its content: `store`, `member`, `health`, `config show`,
/// `config placement-rules show`. Anything
/// else is E015, and so are two texts that contradict each other. A member without a name
/// (one that was added and has not started) is left out with a remark.
PdData read_pd(const std::vector<SourceText>& sources, Diagnostics& errors);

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
  std::array<bool, kComponentCount> given{};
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

}  // namespace ballast::tidb
