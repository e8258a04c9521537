// SPDX-License-Identifier: BSD-2-Clause
// The effect of each field of the custom resources.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/tree.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

/// What a change of a key of a component does to the running cluster.
enum class KeyUse : std::uint8_t {
  Template,   // part of the pod template: restarts the pods
  Resources,  // requests, limits, resources: read apart
  Image,      // image, baseImage, version
  Config,     // content of the ConfigMap
  Service,
  Storage,  // storageClassName, storageVolumes, dataSubDir
  Plain,    // touches no pod
};

/// Nothing for a key that no operator version knows for the component.
std::optional<KeyUse> component_key_use(std::string_view key, bool values, Component component);
bool is_component_key(std::string_view key, bool values, Component component);
bool is_cluster_key(std::string_view key, bool values);

/// Components that are noticed and not planned: TiFlash, TiProxy, Pump, TiCDC, monitor, ...
bool is_other_component(std::string_view key);

/// The known key at an edit distance of at most 2, nearest first, then by name.
std::optional<std::string> nearest_component_key(std::string_view key, bool values,
                                                 Component component);
std::optional<std::string> nearest_cluster_key(std::string_view key, bool values);

// What TiDB Operator does when a field of its custom resources changes. The tables cover the CRDs
// of the recorded releases. tests/tidb/crd_fields.py checks that no field is missing, and
// tests/operator/tidb compares each effect with a recording of the operator.

enum class Effect : std::uint8_t {
  Restart,    ///< Part of the pod template: every pod restarts.
  Config,     ///< Part of the ConfigMap: pods restart if configUpdateStrategy is RollingUpdate.
  Modelled,   ///< Has its own reader and its own steps.
  None,       ///< Only changes how the operator handles later events.
  InPlace,    ///< Applied without a restart. The plan names it, but has no step for it.
  Ignored,    ///< The operator does not apply it to a running cluster.
  Immutable,  ///< The API server rejects the change.
  Unplanned,  ///< The operator acts, but the planner cannot predict the steps.
};

/// What a Restart or Config field needs in order to reach the pods.
enum class Condition : std::uint8_t {
  Always,
  ClusterTls,
  ClientTls,
  Sidecar,
  RaftLog,
  RocksDbLog,
  NoSecurityContext,
  ScriptV1,
  Derived,  ///< It depends on several fields; see pod_fields.cpp.
};

struct Field {
  std::string_view name;
  Effect effect;
  /// The components that have the field, or that a cluster-level field reaches. Empty: all.
  std::string_view components = {};
  /// The keys of the mapping, or of each list element. Empty: they are not checked.
  std::string_view keys = {};
  /// The scalar that is equivalent to omitting the field.
  std::string_view fallback = {};
  /// What happens, for the effects that have no steps.
  std::string_view note = {};
  /// If not empty, the change breaks a running cluster for this reason.
  std::string_view hazard = {};
  Condition condition = Condition::Always;
  /// If not null, this replaces `components`: the field belongs to the rows for which it is true.
  bool (*is_for)(const ComponentRow&) = nullptr;
};

/// The mapping that a field belongs to.
enum class Scope : std::uint8_t {
  TidbCluster,    ///< v1: spec
  Component,      ///< v1: spec.pd, spec.tikv, ...
  Cluster,        ///< v2: spec of the Cluster
  Group,          ///< v2: spec of a group
  GroupTemplate,  ///< v2: spec.template.spec of a group
};

/// Whether the field is part of the pod template or the ConfigMap. `field` may be null.
bool is_pod_field(const Field* field);

/// Whether `word` is in a space-separated list.
bool is_listed(std::string_view list, std::string_view word);

/// Null if the field does not exist. With an empty `component`, a field of any component matches.
const Field* find_field(Scope scope, std::string_view name, std::string_view component = {});
std::vector<std::string_view> field_names(Scope scope, std::string_view component = {});

/// "tikv" for "TiKVGroup". Empty for a kind that is not a group.
std::string_view component_of_group(std::string_view kind);

struct FieldValue {
  const Field* field;
  doc::Tree value;
  /// Whether the value is equivalent to omitting the field.
  [[nodiscard]] bool is_default() const;
};

/// The canonical text of each value of a mapping that is neither null nor empty.
Fields canonical_fields(const doc::Tree& map);
/// Sets the field, unless `text` is empty.
void put_field(Fields& fields, const std::string& key, std::string text);

/// The Restart and Config fields of one v1 component: those of its own `block`, and those that it
/// inherits from `spec`.
std::vector<FieldValue> pod_fields(std::string_view component, const doc::Tree& block,
                                   const doc::Tree& spec);

// The values from which operator v1 builds a component's pod template, ConfigMap and Service. Two
// specs give the same object exactly if they give the same values here.

/// Both are mappings from field names to values. A value that is in the template is not repeated
/// in `config`, because the pods restart for it anyway.
struct PodInputs {
  doc::Tree pod_template = doc::Tree::map();
  doc::Tree config = doc::Tree::map();
};

// `block` is the component's part of `spec`.

PodInputs pod_inputs(std::string_view component, const doc::Tree& block, const doc::Tree& spec);

/// Empty for a Service with default settings. TiDB has a Service only if the result is not empty.
/// The other components get one key for each label and annotation, because the operator merges
/// those.
doc::Tree service_inputs(std::string_view component, const doc::Tree& block, const doc::Tree& spec);

/// Whether the rest of the spec lets a field with this condition take effect.
bool is_met(Condition condition, std::string_view component, const doc::Tree& block,
            const doc::Tree& spec);

// Which parts of a group's template restart its pods, and which are applied in place (operator v2).

/// The part of `spec.template.spec` whose change restarts the pods. It is only good for comparing.
doc::Tree without_reloadable(std::string_view component, doc::Tree template_spec);

/// Adds the template's remaining fields, the ports and what the Cluster decides to `set`, whose
/// image, resources, volumes and config have been read. `cluster` may be null.
void read_group_template(const doc::Tree& group_spec, const doc::Tree& cluster, SetSpec& set);

/// TiKV and TiCDC pods have the address of PD in their arguments. Call it when all groups are read.
void inherit_pd_port(ClusterSpec& cluster);

}  // namespace ballast::tidb
