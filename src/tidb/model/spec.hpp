// SPDX-License-Identifier: BSD-2-Clause
// The desired state of a TiDB cluster, and the names in it.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/tree.hpp"
#include "kube/pod_rules.hpp"
#include "tidb/model/components.hpp"

namespace ballast::tidb {

/// The name in manifests, such as "tikv".
std::string_view name_of(Component component);
std::optional<Component> component_named(std::string_view name);

/// The rule set of an operator line.
enum class Profile : std::uint8_t { V10, V16, V2 };
std::string_view name_of(Profile profile);

/// The way in which a file spells a cluster.
enum class Form : std::uint8_t { Values, Single, List, Merged, Hetero, Groups };

/// Field name -> canonical text of its value; absent and empty values have no entry.
using Fields = std::map<std::string, std::string>;

/// Names of the fields in which two sets of fields differ, sorted.
std::vector<std::string> differing(const Fields& left, const Fields& right);

using kube::Requirement;
using kube::Toleration;

struct AntiAffinity {
  std::string topology_key;
  std::vector<Requirement> selector;  // all must hold
};

/// What a pod of a set asks of a node.
struct Placement {
  std::map<std::string, std::string> node_selector;
  std::vector<std::vector<Requirement>>
      node_terms;  // any term, all of its requirements; empty: no demand
  std::vector<AntiAffinity> anti_affinity;
  std::vector<Toleration> tolerations;
  std::string scheduler;
  std::int64_t cpu_milli = 0;
  std::int64_t memory_bytes = 0;
  /// The whole pod template as it was read; null if the fields above are all that is known. They
  /// take precedence for the node selector, the tolerations and the main container's requests.
  kube::PodPointer pod{};
  /// What the pod requests beyond its main container's requests.
  std::int64_t extra_cpu_milli = 0;
  std::int64_t extra_memory_bytes = 0;
  /// The claim templates that SetSpec::storage_class and storage_bytes do not describe.
  std::vector<kube::ClaimRequest> claims{};
  /// The PodSpec that `pod` was read from, because a LimitRange has defaults for each container.
  std::shared_ptr<const doc::Tree> pod_spec{};
};

/// v2: nodes that carry all of the labels, and how many instances they get for each of another
/// topology with weight 1.
struct Topology {
  std::map<std::string, std::string> labels;
  std::int64_t weight = 1;  // at least 1
};

/// What operator v2 derives from a group besides the fields that restart its pods.
struct GroupTraits {
  Fields reloadable;  ///< a change gives the group a new revision, but restarts no pod
  Fields gates;       ///< the enabled feature gates that affect the pods of the component
  /// What the pod spec takes from other objects. A change restarts no pod, but the operator can no
  /// longer update the running ones.
  Fields inherited;
  /// A changed gate restarts the pods only if they already run with FeatureModification.
  bool can_modify_gates = false;
  /// No instance has the template's metadata.name, so a group that surges does so for any revision.
  bool has_template_name = false;
  /// Operator v2.0.0 crashes on such an overlay when an instance has a topology.
  bool overlay_lacks_spec = false;
  std::map<std::string, std::int64_t> volume_bytes;  ///< by the name of the volume
};

/// One StatefulSet of a component (one group under profile v2), as it is wished.
struct SetSpec {
  Component component{};
  std::string name;         // "default" for the upper level
  std::string statefulset;  // name of the StatefulSet
  std::string config_map;   // base name of the ConfigMap
  std::string path;         // where it stands in the file, "tikv.extra[1]"
  std::int64_t replicas = 0;
  std::string image;
  std::string version;          // profile v2, and the tag of the image otherwise
  bool has_base_image = false;  // the image is put together from baseImage and version
  Fields pod_template;          // a change restarts every pod
  Fields config;                // config, preStartScript
  /// The values of both as they are written, by path ("requests.cpu", "tolerations[0].key"): for
  /// people, never compared to find out whether something changes.
  Fields shown;
  bool config_rollout = true;  // a change of config makes a new ConfigMap, hence a restart
  std::string storage_class;
  std::optional<std::int64_t> storage_bytes;
  std::string data_sub_dir;
  Fields volumes;  // storageVolumes, by name
  Fields service;
  std::int64_t max_failover = 3;
  bool recover_failover = false;
  std::string recover_by_uid;
  std::int64_t scale_in_parallelism = 1;
  std::int64_t scale_out_parallelism = 1;
  std::int64_t evict_leader_s = 90'000;  // 1,500 min
  std::int64_t transfer_back_s = 400;
  bool suspended = false;
  bool is_dropped = false;  ///< v1: the spec no longer has its block, so the operator ignores it
  bool on_delete = false;   // updateStrategy OnDelete
  Placement placement;
  std::vector<std::int64_t> slots;           // delete slots that hold for this set, ascending
  std::vector<std::string> claim_templates;  // "tikv", "tikv-v"
  std::int64_t max_surge = 0;                // v2
  std::vector<Topology> spread;              // v2: topologies of EvenlySpread, in order
  bool bootstrapped = false;                 // v2 PD group: joins an existing cluster
  std::optional<GroupTraits> group{};        // v2
  /// False for a v1 PD, TiKV or TiDB without `config`. Its pods mount the ConfigMap of the base
  /// name, which the operator does not write.
  bool manages_config = true;
  bool has_config_digest = false;  // v1: the name of the mounted ConfigMap ends in a digest
  /// The normalized mapping of the component, or the spec of the group. Null if there is none.
  std::shared_ptr<const doc::Tree> block{};
  /// v1: `block` with the fields that it inherits from the cluster.
  std::shared_ptr<const doc::Tree> merged_block{};
  /// Of a running set: the fields that were read from a StatefulSet, a pod or a ConfigMap.
  std::vector<std::string> observed{};
  /// Of a running set: the spec that pods still run with, if the inputs show another one.
  std::shared_ptr<const SetSpec> earlier{};
  /// v1: its TidbCluster has enablePVCReplace, or the operator has the gate VolumeReplacing.
  bool may_replace_volumes = false;
  std::int64_t spare_replicas = 0;  ///< the pods that are added while volumes are replaced
};

/// A warning, note or assumption that the reading of the files gave rise to.
struct Remark {
  std::string code;
  std::string subject;
  std::string text;
};

/// A difference from the current side that has no steps in the simulation.
struct Edit {
  enum class Kind : std::uint8_t {
    Unplanned,  ///< The operator may act, and the steps are not known.
    InPlace,    ///< Applied without a restart.
    Ignored,    ///< The operator does not apply it.
    Unsafe,     ///< It breaks the cluster.
    Rejected,   ///< The API server does not accept it.
    Pruned      ///< The CRD lacks the field. The text is advice on its real name.
  };
  Kind kind = Kind::Unplanned;
  std::string code;
  std::string path;
  std::string text;
  std::string workaround{};
  std::vector<std::string> set{};  ///< The workaround as --set assignments.
};

/// A value by which a live object shows that the desired state was applied.
struct AppliedValue {
  std::string kind;
  std::string name;
  /// Keys from the root of the object. A list index is written as "[2]".
  std::vector<std::string> path;
  std::string json;  ///< "null" if the value is removed, and empty if it may be a password.
};

/// One side of a plan: everything that is wished, defaults and inheritance resolved.
struct ClusterSpec {
  std::string name;
  std::string ns;  // empty: not said
  Form form = Form::Values;
  PerComponent<std::vector<SetSpec>> sets;  // default first, then file order
  PerComponent<bool> given{};               // named in the file
  PerComponent<std::int64_t> min_ready_s{};
  bool paused = false;
  bool force_upgrade = false;
  bool check_pd_quorum = false;
  bool check_stores_up = false;
  bool auto_recovery = false;
  bool reclaim_claims = false;   // enablePVReclaim
  bool replace_volumes = false;  // enablePVCReplace
  std::string topology_key;      // ha-topology-key; empty: host name
  std::string reclaim_policy;
  std::optional<std::int64_t> max_replicas;   // from the PD config
  std::vector<std::string> location_labels;   // from the PD config
  Fields other_components;                    // tiflash, ticdc, pump, ...: canonical text
  Fields services;                            // cluster-level services
  std::array<bool, 3> others_running{};       // TiFlash, TiCDC, Pump wanted with replicas > 0
  std::vector<std::string> suspended_others;  // of tiflash, ticdc, pump: named, and suspended
  bool slots_given = false;
  bool no_constraints = false;  // v2 upgradePolicy
  std::vector<Remark> remarks;
  bool tls = false;  // tlsCluster.enabled
  bool across_k8s = false;
  std::string cluster_domain;
  std::string joins;     // spec.cluster.name, if that cluster is not in the input
  std::string joins_ns;  // empty: the same namespace
  // Only the desired side has these, and only if it was compared with a current side.
  bool edits_known = false;
  std::vector<Edit> edits;
  std::vector<AppliedValue> applied;

  bool awaits_restore = false;  // recoveryMode is on, and the restore has not prepared the volumes
  /// The fields that belong to no set, by the path of each object's spec. Null if there are none.
  std::shared_ptr<const doc::Tree> shared_fields{};
  bool is_part = false;  ///< the database has, or may have, TidbClusters that the input lacks

  const std::vector<SetSpec>& of(Component c) const { return sets[index_of(c)]; }
  std::vector<SetSpec>& of(Component c) { return sets[index_of(c)]; }
  const bool& given_of(Component c) const { return given[index_of(c)]; }
  bool& given_of(Component c) { return given[index_of(c)]; }
  const std::int64_t& min_ready_of(Component c) const { return min_ready_s[index_of(c)]; }
  std::int64_t& min_ready_of(Component c) { return min_ready_s[index_of(c)]; }
  const SetSpec* find(Component component, std::string_view set) const;
};

/// Whether another set of this cluster is a heterogeneous TidbCluster, as operator v1 requires.
bool adds_tidb_cluster(const ClusterSpec& spec);

/// The operator's name for an additional set of this cluster, such as "group".
std::string_view new_set_noun(const ClusterSpec& spec);

/// Ordinals of a set with `replicas` pods and delete slots `slots` (ascending), ascending.
std::vector<std::int64_t> ordinals(std::int64_t replicas, const std::vector<std::int64_t>& slots);

/// Replicas of all sets of a component together.
std::int64_t total_replicas(const std::vector<SetSpec>& sets);

/// The fields for which the operator rewrites the ConfigMap of the set.
std::vector<std::string> config_fields(const SetSpec& now, const SetSpec& desired);

/// Whether a change of the set restarts its pods: template, config with rollout, or the rollout
/// itself.
std::vector<std::string> restart_fields(const SetSpec& now, const SetSpec& wished);

/// Whether the change gives a group a new revision that the operator applies without restarts.
bool is_reloaded(const SetSpec& now, const SetSpec& desired);

enum class DefaultName : std::uint8_t { Plain, Suffixed };
enum class ConfigMapName : std::uint8_t { StatefulSet, Short };

struct NameStyle {
  DefaultName default_name = DefaultName::Plain;
  ConfigMapName config_map = ConfigMapName::StatefulSet;
};

inline constexpr std::string_view kDefaultSet = "default";
inline constexpr std::size_t kLongestStatefulSet =
    52;  // a label holds its name and a hash of 11 more

std::string statefulset_name(std::string_view cluster, Component component, std::string_view set,
                             DefaultName style);
std::string config_map_name(std::string_view cluster, Component component, std::string_view set,
                            NameStyle style);
/// The image of a component whose spec names none, without a tag.
std::string default_image(Component component);
/// The tag of an image, without the colon. The port of a registry is not a tag.
std::optional<std::string> image_tag(std::string_view image);
std::string pod_name(std::string_view statefulset, std::int64_t ordinal);
std::string claim_name(std::string_view claim_template, std::string_view pod);
std::string peer_service(std::string_view cluster, Component component);
std::string client_service(std::string_view cluster, Component component);
/// The TiDB Service of one set; there is one per set from two sets on.
std::string set_service(std::string_view cluster, std::string_view set);

/// A DNS label: lower case letters, digits and hyphens, alphanumeric at both ends, at most 63.
bool is_dns_label(std::string_view name);

/// The image without its image_tag(), as `baseImage` has it.
std::string base_image(std::string_view image);
/// The tag of the image, or else the version of the spec.
std::string version_in(const SetSpec& spec);
/// The set's `config` as a mapping. Null if it has none, or if it is not TOML.
doc::Tree config_of(const SetSpec& spec);

/// Calls `edit` with each mapping that holds the set's `config` and the fields of its pods.
template <class Change>
void edit_fields(SetSpec& set, const Change& edit) {
  for (auto* block : {&set.block, &set.merged_block}) {
    if (!*block || !(*block)->is_map()) continue;
    doc::Tree tree = **block;
    edit(set.group ? map_at(map_at(tree, "template"), "spec") : tree);
    *block = std::make_shared<const doc::Tree>(std::move(tree));
  }
}

}  // namespace ballast::tidb
