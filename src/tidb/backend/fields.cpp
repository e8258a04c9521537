// SPDX-License-Identifier: BSD-2-Clause
// The effect of each field of the custom resources.
#include "tidb/backend/fields.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <span>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/model/components.hpp"

namespace ballast::tidb {
namespace {

constexpr std::string_view kAffinityKeys = "nodeAffinity podAffinity podAntiAffinity";
constexpr std::string_view kDnsKeys = "nameservers options searches";
constexpr std::string_view kPodSecurityKeys =
    "fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot runAsUser seLinuxOptions seccompProfile "
    "supplementalGroups sysctls windowsOptions";
constexpr std::string_view kProbeKeys = "initialDelaySeconds periodSeconds type";
constexpr std::string_view kSidecarKeys = "claims limits requests securityContext";
constexpr std::string_view kSpreadKeys =
    "matchLabels maxSkew minDomains nodeAffinityPolicy topologyKey";
constexpr std::string_view kTolerationKeys = "effect key operator tolerationSeconds value";
constexpr std::string_view kNotUsed = "the operator does not use it for this component";
constexpr std::string_view kNeedsTailer =
    "it applies only if a separate log has a tailer container";
constexpr std::string_view kStatefulSetFixed =
    "the operator only sets this when it creates the StatefulSet";
constexpr std::string_view kUpdateStrategyNote =
    "the StatefulSet gets this strategy; with OnDelete, you must delete outdated pods yourself";
constexpr std::string_view kRenamesMembers =
    "the addresses of all members and stores change, but PD keeps the old ones, so restarted pods "
    "cannot rejoin the cluster";

/// A field that reaches the pods only on a condition, which `note` states.
constexpr Field conditional(Field field, Condition condition, std::string_view note = {}) {
  field.condition = condition;
  field.note = note;
  return field;
}

constexpr Field derived(Field field) { return conditional(field, Condition::Derived); }

constexpr Field unused(std::string_view name, std::string_view components) {
  return {.name = name, .effect = Effect::Ignored, .components = components, .note = kNotUsed};
}

/// A field of the components whose row has `Trait`, which is a column or a member function.
template <auto Trait, bool Value = true>
constexpr Field with(Field field) {
  field.is_for = [](const ComponentRow& row) { return std::invoke(Trait, row) == Value; };
  return field;
}

template <auto Trait>
constexpr Field without(Field field) {
  return with<Trait, false>(field);
}

// clang-format off
/// cluster_fields() adds the key of each component.
constexpr auto kTidbClusterFields = std::to_array<Field>({
    // A component's own value overrides these. Labels, annotations and nodeSelector are merged.
    {"affinity", Effect::Restart, "", kAffinityKeys},
    {"annotations", Effect::Restart},
    {"dnsConfig", Effect::Restart, "", kDnsKeys},
    {"dnsPolicy", Effect::Restart},
    {"hostNetwork", Effect::Restart, "", "", "false"},
    {"imagePullPolicy", Effect::Restart, "", "", "IfNotPresent"},
    {"imagePullSecrets", Effect::Restart, "", "name"},
    {"labels", Effect::Restart},
    {"nodeSelector", Effect::Restart},
    {"podSecurityContext", Effect::Restart, "", kPodSecurityKeys},
    {"priorityClassName", Effect::Restart},
    {"schedulerName", Effect::Restart, "", "", "default-scheduler"},
    without<&ComponentRow::is_microservice>({"serviceAccount", Effect::Restart}),
    {"tolerations", Effect::Restart, "", kTolerationKeys},
    {"topologySpreadConstraints", Effect::Restart, "", kSpreadKeys},
    {"configUpdateStrategy", Effect::Modelled, "", "", "InPlace"},
    {.name = "statefulSetUpdateStrategy", .effect = Effect::InPlace, .fallback = "RollingUpdate",
     .note = kUpdateStrategyNote},
    {"suspendAction", Effect::Modelled, "", "suspendStatefulSet"},
    {"version", Effect::Modelled},
    {.name = "podManagementPolicy", .effect = Effect::Ignored, .fallback = "Parallel",
     .note = kStatefulSetFixed},
    // These exist only at the cluster level.
    derived({"helper", Effect::Restart, "", "image imagePullPolicy"}),
    derived({"timezone", Effect::Restart, "", "", "UTC"}),
    derived({"enableDynamicConfiguration", Effect::Config, "tikv tiflash", "", "false"}),
    derived({"pdAddresses", Effect::Config}),
    {.name = "preferIPv6", .effect = Effect::Config, .components = "tikv tiflash",
     .fallback = "false", .hazard = "the operator supports IPv6 only in a new cluster",
     .condition = Condition::Derived},
    derived({"startScriptV2FeatureFlags", Effect::Config}),
    derived({"startScriptVersion", Effect::Config, "", "", "v1"}),
    {.name = "tlsCluster", .effect = Effect::Restart, .keys = "enableDiscoveryMTLS enabled",
     .hazard = "the operator cannot switch TLS on a running cluster: restarted pods cannot reach "
               "the others, and the operator loses its connection to PD",
     .condition = Condition::Derived},
    {.name = "acrossK8s", .effect = Effect::Config, .fallback = "false", .hazard = kRenamesMembers,
     .condition = Condition::Derived},
    {.name = "clusterDomain", .effect = Effect::Config, .hazard = kRenamesMembers,
     .condition = Condition::Derived},
    {.name = "cluster", .effect = Effect::Unplanned, .keys = "clusterDomain name namespace",
     .note = "it changes which PD cluster the pods join",
     .hazard = "the pods would try to join another PD cluster with their existing data"},
    {.name = "recoveryMode", .effect = Effect::Unplanned, .fallback = "false",
     .note = "the operator stops managing TiKV and TiDB until a snapshot restore finishes"},
    {.name = "enablePVReclaim", .effect = Effect::InPlace, .fallback = "false",
     .note = "while it is true, the operator deletes the PVCs that a scale-in left behind"},
    {.name = "pvReclaimPolicy", .effect = Effect::InPlace, .fallback = "Retain",
     .note = "the operator sets this policy on every PersistentVolume of the cluster"},
    {.name = "enablePVCReplace", .effect = Effect::InPlace, .fallback = "false",
     .note = "while it is true, the operator replaces every volume that differs from the spec"},
    {"paused", Effect::Modelled, "", "", "false"},
    {"services", Effect::Modelled, "", "name type"},
    {"discovery", Effect::Modelled},
    // The proposed form with several StatefulSets per component.
    {"pds", Effect::Modelled},
    {"tidbs", Effect::Modelled},
    {"tikvs", Effect::Modelled},
});

constexpr auto kComponentFields = std::to_array<Field>({
    // The first row that matches counts, so the exceptions come first.
    unused("additionalVolumeMounts", "pdms pump"),
    unused("additionalVolumes", "pump"),
    unused("configUpdateStrategy", "discovery"),
    unused("image", "discovery"),
    without<&ComponentRow::uses_readiness_probe>(unused("readinessProbe", "")),
    unused("startUpScriptVersion", "pdms"),
    unused("statefulSetUpdateStrategy", "discovery"),
    unused("suspendAction", "discovery"),
    unused("tlsClientSecretName", "pdms"),
    unused("version", "discovery"),
    {"additionalContainers", Effect::Restart},
    {"additionalVolumeMounts", Effect::Restart},
    {"additionalVolumes", Effect::Restart},
    {"affinity", Effect::Restart, "", kAffinityKeys},
    {"annotations", Effect::Restart},
    {"automountServiceAccountToken", Effect::Restart},
    {"claims", Effect::Restart, "", "name"},
    {"dnsConfig", Effect::Restart, "", kDnsKeys},
    {"dnsPolicy", Effect::Restart},
    {"env", Effect::Restart, "", "name value valueFrom"},
    {"envFrom", Effect::Restart, "", "configMapRef prefix secretRef"},
    {"hostNetwork", Effect::Restart, "", "", "false"},
    {"imagePullPolicy", Effect::Restart, "", "", "IfNotPresent"},
    {"imagePullSecrets", Effect::Restart, "", "name"},
    {"initContainers", Effect::Restart},
    {"labels", Effect::Restart},
    {"nodeSelector", Effect::Restart},
    {"podSecurityContext", Effect::Restart, "", kPodSecurityKeys},
    {"priorityClassName", Effect::Restart},
    derived({"readinessProbe", Effect::Restart, "", kProbeKeys}),
    {"schedulerName", Effect::Restart, "", "", "default-scheduler"},
    {"securityContext", Effect::Restart},
    {"serviceAccount", Effect::Restart},
    {"terminationGracePeriodSeconds", Effect::Restart, "", "", "30"},
    {"tolerations", Effect::Restart, "", kTolerationKeys},
    {"topologySpreadConstraints", Effect::Restart, "", kSpreadKeys},
    {"binlogEnabled", Effect::Restart, "tidb", "", "false"},
    {"bootstrapSQLConfigMapName", Effect::Restart, "tidb"},
    {"certLayout", Effect::Config, "tiproxy"},
    {"customizedStartupProbe", Effect::Restart, "tidb"},
    {"enableNamedStatusPort", Effect::Restart, "tikv", "", "false"},
    {"initializer", Effect::Restart, "tiflash", kSidecarKeys},
    {"lifecycle", Effect::Restart, "tidb", "postStart preStop"},
    derived({"livenessProbe", Effect::Restart, "discovery", kProbeKeys}),
    conditional({"logTailer", Effect::Restart, "tikv tiflash", kSidecarKeys}, Condition::Sidecar,
                kNeedsTailer),
    conditional({"mountClusterClientSecret", Effect::Restart, "pd tikv pdms", "", "false"},
                Condition::ClusterTls, "it applies only with tlsCluster.enabled"),
    conditional({"privileged", Effect::Restart, "tikv tiflash", "", "false"},
                Condition::NoSecurityContext, "securityContext takes priority"),
    conditional({"raftLogVolumeName", Effect::Restart, "tikv"}, Condition::RaftLog,
                "it applies only with separateRaftLog"),
    conditional({"rocksDBLogVolumeName", Effect::Restart, "tikv"}, Condition::RocksDbLog,
                "it applies only with separateRocksDBLog"),
    {"separateRaftLog", Effect::Restart, "tikv", "", "false"},
    {"separateRocksDBLog", Effect::Restart, "tikv", "", "false"},
    {"separateSlowLog", Effect::Restart, "tidb", "", "true"},
    {"setTimeZone", Effect::Restart, "pump", "", "false"},
    conditional({"slowLogTailer", Effect::Restart, "tidb",
                 "claims image imagePullPolicy limits requests securityContext"},
                Condition::Sidecar),
    conditional({"slowLogVolumeName", Effect::Restart, "tidb"}, Condition::Sidecar, kNeedsTailer),
    derived({"sslEnableTiDB", Effect::Restart, "tiproxy", "", "false"}),
    derived({"tlsClient", Effect::Restart, "tidb", "disableClientAuthn enabled skipInternalClientCA"}),
    conditional({"tlsClientSecretName", Effect::Restart, "pd tiproxy"}, Condition::ClientTls,
                "it applies only with tidb.tlsClient.enabled, and not with certLayout v1"),
    {"tlsClientSecretNames", Effect::Restart, "ticdc"},
    {"tokenBasedAuthEnabled", Effect::Restart, "tidb", "", "false"},
    // The start script is in the ConfigMap, next to the configuration file.
    conditional({"arguments", Effect::Config, "tidb"}, Condition::ScriptV1,
                "only start script v1 uses it"),
    {"config", Effect::Config},
    {"enableDashboardInternalProxy", Effect::Config, "pd"},
    derived({"initWaitTime", Effect::Config, "pd", "", "0"}),
    derived({"mode", Effect::Config, "pd"}),
    {"plugins", Effect::Config, "tidb"},
    derived({"startTimeout", Effect::Config, "pd pdms", "", "30"}),
    conditional({"startUpScriptVersion", Effect::Config, "pd"}, Condition::ScriptV1,
                "only start script v1 uses it"),
    {"baseImage", Effect::Modelled},
    {"configUpdateStrategy", Effect::Modelled},
    {"dataSubDir", Effect::Modelled, "pd tikv"},
    with<&ComponentRow::is_store>({"failover", Effect::Modelled, "", "recoverByUID"}),
    {"image", Effect::Modelled},
    {"limits", Effect::Modelled},
    with<&ComponentRow::is_store>({"recoverFailover", Effect::Modelled, "", "", "false"}),
    {"replicas", Effect::Modelled},
    {"requests", Effect::Modelled},
    {"service", Effect::Modelled, "pd tidb pdms",
     "additionalPorts annotations clusterIP exposeStatus externalTrafficPolicy labels "
     "loadBalancerClass loadBalancerIP loadBalancerSourceRanges mysqlNodePort port portName "
     "statusNodePort type"},
    {.name = "statefulSetUpdateStrategy", .effect = Effect::InPlace, .fallback = "RollingUpdate",
     .note = kUpdateStrategyNote},
    {"storageClaims", Effect::Modelled, "tiflash",
     "resources storageClassName volumeAttributesClassName"},
    with<&ComponentRow::has_storage_class>({"storageClassName", Effect::Modelled}),
    with<&ComponentRow::has_storage_volumes>({"storageVolumes", Effect::Modelled, "",
     "mountPath name storageClassName storageSize volumeAttributesClassName"}),
    {"suspendAction", Effect::Modelled, "", "suspendStatefulSet"},
    {"version", Effect::Modelled},
    with<&ComponentRow::has_storage_class>({"volumeAttributesClassName", Effect::Modelled}),
    {"evictLeaderTimeout", Effect::None, "tikv", "", "1500m"},
    {"gracefulShutdownTimeout", Effect::None, "ticdc"},
    {"maxFailoverCount", Effect::None, "pd tikv tidb tiflash pdms", "", "3"},
    with<&ComponentRow::has_scale_policy>({"scalePolicy", Effect::None, "",
     "scaleInParallelism scaleOutParallelism", "1"}),
    {"spareVolReplaceReplicas", Effect::None, "pd tikv", "", "1"},
    {"waitLeaderTransferBackTimeout", Effect::None, "tikv"},
    {.name = "storeLabels", .effect = Effect::InPlace, .components = "tikv",
     .note = "the operator copies these node labels to the stores in PD"},
    {.name = "initializer", .effect = Effect::InPlace, .components = "tidb",
     .keys = "createPassword",
     .note = "with createPassword, the operator gives root a random password if it has none"},
    {.name = "podManagementPolicy", .effect = Effect::Ignored, .fallback = "Parallel",
     .note = kStatefulSetFixed},
    // "name" selects a PD microservice. It also names a set in the proposed forms.
    {"name", Effect::Modelled},
    {"extra", Effect::Modelled},
});

constexpr auto kClusterFields = std::to_array<Field>({
    {"bootstrapSQL", Effect::Modelled, "", "name"},
    {"featureGates", Effect::Modelled, "", "name"},
    {"paused", Effect::Modelled, "", "", "false"},
    {"suspendAction", Effect::Modelled, "", "suspendCompute"},
    {"upgradePolicy", Effect::Modelled, "", "", "Default"},
    {"revisionHistoryLimit", Effect::None},
    {"tlsCluster", Effect::Immutable, "", "enabled"},
    {.name = "security", .effect = Effect::Unplanned, .keys = "sessionTokenSigningCertKeyPair",
     .note = "TiDB reads the new key pair only when its pods are recreated"},
});

constexpr auto kGroupFields = std::to_array<Field>({
    {"cluster", Effect::Immutable, "", "name"},
    {"replicas", Effect::Modelled},
    {"schedulePolicies", Effect::Modelled, "", "evenlySpread type"},
    {"template", Effect::Modelled, "", "metadata spec"},
    // The operator itself writes these two.
    {"bootstrapped", Effect::None, "pd"},
    {"features", Effect::None},
    // These are from releases before and after the recorded one.
    {"maxSurge", Effect::None},
    {"minReadySeconds", Effect::None},
    {"version", Effect::Modelled},
});

constexpr auto kGroupTemplateFields = std::to_array<Field>({
    {"config", Effect::Modelled},
    {"image", Effect::Modelled},
    {"resources", Effect::Modelled, "", "cpu memory"},
    {"updateStrategy", Effect::Modelled, "", "config", "Restart"},
    {"version", Effect::Modelled},
    {"volumes", Effect::Modelled, "",
     "mounts name storage storageClassName volumeAttributesClassName"},
    {"proxyConfig", Effect::Config, "tiflash"},
    {"mode", Effect::Immutable, "pd"},
    // See without_reloadable for the parts of these that do not restart a pod.
    {"logTailer", Effect::Restart, "tiflash", "image resources"},
    {"overlay", Effect::Restart, "", "pod volumeClaims"},
    {"preStop", Effect::Restart, "tikv tidb ticdc tiproxy", "image sleepSeconds"},
    {"probes", Effect::Restart, "tidb tiproxy", "readiness"},
    {"security", Effect::Restart, "tidb tiproxy", "authToken tls"},
    {"server", Effect::Restart, "", "labels ports"},
    {"slowLog", Effect::Restart, "tidb", "image resources"},
});
// clang-format on

/// An early name of SchedulingGroup. Its fields are known, but it is not planned.
constexpr std::string_view kSchedulerGroup = "SchedulerGroup";

std::span<const Field> cluster_fields() {
  static const std::vector<Field> kFields = [] {
    std::vector<Field> fields(kTidbClusterFields.begin(), kTidbClusterFields.end());
    for (const ComponentRow& row : kComponentTable) {
      // Several components can share a key.
      if (row_at_key(row.key()) == &row) fields.push_back({row.key(), Effect::Modelled});
    }
    return fields;
  }();
  return kFields;
}

std::span<const Field> table_of(Scope scope) {
  switch (scope) {
    case Scope::TidbCluster:
      return cluster_fields();
    case Scope::Component:
      return kComponentFields;
    case Scope::Cluster:
      return kClusterFields;
    case Scope::Group:
      return kGroupFields;
    case Scope::GroupTemplate:
      return kGroupTemplateFields;
  }
  return {};
}

bool applies_to(const Field& field, std::string_view component) {
  if (component.empty() || (field.is_for == nullptr && field.components.empty())) return true;
  const ComponentRow* row = find_row(component);
  if (field.is_for != nullptr) return row != nullptr && field.is_for(*row);
  return is_listed(field.components, row != nullptr ? row->key() : component);
}

}  // namespace

bool is_listed(std::string_view list, std::string_view word) {
  return contains(split(list, ' '), word);
}

const Field* find_field(Scope scope, std::string_view name, std::string_view component) {
  for (const Field& field : table_of(scope)) {
    const bool is_exception = component.empty() && field.note == kNotUsed;
    if (field.name == name && applies_to(field, component) && !is_exception) return &field;
  }
  return nullptr;
}

std::vector<std::string_view> field_names(Scope scope, std::string_view component) {
  std::vector<std::string_view> names;
  for (const Field& field : table_of(scope)) {
    if (applies_to(field, component)) names.push_back(field.name);
  }
  std::ranges::sort(names);
  return names;
}

std::string_view component_of_group(std::string_view kind) {
  if (kind == kSchedulerGroup) return "scheduler";
  const auto* const row = std::ranges::find(kComponentTable, kind, &ComponentRow::group_kind);
  return kind.empty() || row == kComponentTable.end() ? std::string_view() : row->name;
}

// The keys of the tidb-cluster Helm chart. Those of the custom resources are above.

namespace {

struct KeyGroup {
  KeyUse use;
  std::string_view names;
};

constexpr auto kChartKeys = std::to_array<KeyGroup>({
    {KeyUse::Template,
     "affinity annotations extraArgs imagePullPolicy nodeSelector plugin privileged schedulerName "
     "separateSlowLog slowLogTailer tolerations"},
    {KeyUse::Resources, "resources"},
    {KeyUse::Image, "image"},
    {KeyUse::Config, "config logLevel maxReplicas maxStoreDownTime preStartScript rocksdb syncLog"},
    {KeyUse::Service, "service"},
    {KeyUse::Storage, "storageClassName"},
    {KeyUse::Plain,
     "allowedHosts extra initSql initializer maxFailoverCount monitor name passwordSecretName "
     "permitHost replicas"},
});

/// The fields of a TidbCluster component that have a reader of their own.
constexpr auto kModelledKeys = std::to_array<KeyGroup>({
    {KeyUse::Resources, "limits requests"},
    {KeyUse::Image, "baseImage image version"},
    {KeyUse::Service, "service"},
    {KeyUse::Storage, "dataSubDir storageClaims storageClassName storageVolumes"},
});

/// Chart keys that stay valid when a values file is converted to the list form.
constexpr std::string_view kConvertedKeys =
    "initSql passwordSecretName plugin preStartScript service";

constexpr std::string_view kChartClusterKeys =
    "clusterName discovery enableConfigMapRollout enableTLSClient enableTLSCluster extraLabels "
    "fullbackup haTopologyKey metaInstance metaType metaValue mysqlClient nodeSelector pd "
    "privilegedTidb pvReclaimPolicy rbac restore schedulerName services tidb tidbPassword tikv "
    "timezone tolerations";

/// Programs of the chart that have no row in the component table.
constexpr std::string_view kOtherPrograms =
    "binlog drainer importer lightning monitor scheduledBackup tiDashboard";

std::optional<KeyUse> use_in(std::span<const KeyGroup> groups, std::string_view key) {
  for (const KeyGroup& group : groups) {
    if (is_listed(group.names, key)) return group.use;
  }
  return std::nullopt;
}

std::optional<std::string> nearest_key(std::string_view key, std::vector<std::string_view> known) {
  std::ranges::sort(known);
  const auto found = nearest(key, known);
  return found ? std::optional<std::string>(*found) : std::nullopt;
}

}  // namespace

std::optional<KeyUse> component_key_use(std::string_view key, bool values, Component component) {
  if (values) return use_in(kChartKeys, key);
  const Field* field = find_field(Scope::Component, key, name_of(component));
  if (field == nullptr)
    return is_listed(kConvertedKeys, key) ? use_in(kChartKeys, key) : std::nullopt;
  if (field->effect == Effect::Restart) return KeyUse::Template;
  if (field->effect == Effect::Config) return KeyUse::Config;
  return use_in(kModelledKeys, key).value_or(KeyUse::Plain);
}

bool is_component_key(std::string_view key, bool values, Component component) {
  return component_key_use(key, values, component).has_value();
}

bool is_cluster_key(std::string_view key, bool values) {
  if (is_other_component(key)) return true;
  return values ? is_listed(kChartClusterKeys, key)
                : find_field(Scope::TidbCluster, key) != nullptr;
}

bool is_other_component(std::string_view key) {
  const ComponentRow* row = row_at_key(key);
  return row != nullptr ? row->is_optional : is_listed(kOtherPrograms, key);
}

std::optional<std::string> nearest_component_key(std::string_view key, bool values,
                                                 Component component) {
  if (!values) return nearest_key(key, field_names(Scope::Component, name_of(component)));
  std::vector<std::string_view> known;
  for (const KeyGroup& group : kChartKeys) append_all(known, split(group.names, ' '));
  return nearest_key(key, std::move(known));
}

std::optional<std::string> nearest_cluster_key(std::string_view key, bool values) {
  if (!values) return nearest_key(key, field_names(Scope::TidbCluster));
  std::vector<std::string_view> known = split(kChartClusterKeys, ' ');
  append_all(known, split(kOtherPrograms, ' '));
  for (const ComponentRow& row : kComponentTable) append_once(known, row.key());
  return nearest_key(key, std::move(known));
}

}  // namespace ballast::tidb
