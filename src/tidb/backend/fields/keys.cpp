// SPDX-License-Identifier: BSD-2-Clause
// The keys of the tidb-cluster Helm chart. Those of the custom resources are in fields.cpp.
#include "ballast/tidb/backend/keys.hpp"
#include "ballast/tidb/backend/blocks.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "ballast/core/collect.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "fields.hpp"

namespace ballast::tidb {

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
