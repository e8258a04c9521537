// SPDX-License-Identifier: BSD-2-Clause
// The components of a TiDB cluster, one row each. The facts come from the source of TiDB Operator
// v1.6.6 and v2.0.0. Behavior that does not fit in a column is in src/tidb/simulation.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace ballast::tidb {

/// Append new enumerators. The values are array indices, and options index PD, TiKV and TiDB by
/// number, so those come first. Use reconcile_rank() for the order in which the operator reconciles
/// components.
enum class Component : std::uint8_t {
  Pd,
  Tikv,
  Tidb,
  Tiflash,
  Ticdc,
  Tiproxy,
  Pump,
  Tso,
  Scheduling
};

constexpr std::size_t index_of(Component component) { return static_cast<std::size_t>(component); }

class ComponentSet {
 public:
  constexpr ComponentSet() = default;
  constexpr ComponentSet(std::initializer_list<Component> components) {
    for (const Component component : components) bits_ |= 1U << index_of(component);
  }
  [[nodiscard]] constexpr bool contains(Component component) const {
    return (bits_ >> index_of(component) & 1U) != 0;
  }
  [[nodiscard]] constexpr int size() const { return std::popcount(bits_); }

 private:
  std::uint32_t bits_ = 0;
};

/// How PD knows a pod of the component.
enum class Membership : std::uint8_t { None, PdMember, TikvStore, TiflashStore };

enum class ServiceLayout : std::uint8_t {
  Peer,           ///< only the headless Service
  PeerAndClient,  ///< also a Service for clients
  PerSet,         ///< also one Service per set, if there are several sets
};

/// What operator v1 does with the PVCs of a pod that it scales in, and with a leftover PVC.
enum class PvcPolicy : std::uint8_t {
  BlockOnLeftover,  ///< marks them for deletion; an unmarked leftover blocks the scale-out
  ReuseLeftover,    ///< marks them for deletion; an unmarked leftover is reused
  Ignore,           ///< neither marks nor deletes them
};

struct ComponentRow {
  Component component{};
  std::string_view name{};   ///< in manifests, labels and object names
  std::string_view title{};  ///< in prose
  bool is_optional = true;
  Membership membership = Membership::None;
  std::string_view data_volume{};  ///< the PVC template that every v1 pod has; empty if none
  ServiceLayout services = ServiceLayout::Peer;

  std::string_view image{};             ///< the default image, if it is not pingcap/NAME
  std::array<std::int64_t, 2> ports{};  ///< of the main container; 0 is none
  std::int64_t status_port = 0;         ///< declared by operator v1 only with enableNamedStatusPort
  bool reports_health = false;          ///< the status lists each pod with its health

  // Operator v1.
  std::string_view list_key{};  ///< the list that holds its block, if it has no key of its own
  std::string_view min_ready_annotation{};
  ComponentSet depends_on{};      ///< must be available before this component is reconciled
  ComponentSet upgrades_after{};  ///< must finish scaling and upgrading before this one upgrades
  int suspend_rank = 0;           ///< lower ranks are suspended first; unique
  PvcPolicy pvcs = PvcPolicy::BlockOnLeftover;
  bool has_scale_policy = false;     ///< scalePolicy can add or remove several pods at once
  bool upgrade_needs_sync = false;   ///< not upgraded while its status is not synced
  bool scaling_needs_sync = false;   ///< the same for scaling
  bool has_partition = true;         ///< false if Kubernetes alone rolls the pods
  bool upgrades_when_empty = true;   ///< false if the upgrader does nothing at 0 desired replicas
  bool reloads_config = false;       ///< ignores configUpdateStrategy and never restarts for it
  bool drains_when_dropped = false;  ///< scaled to 0, not left running, once the spec omits it

  // The pod template of operator v1. With the defaults, an edit restarts the pods.
  bool uses_readiness_probe = true;   ///< false if the operator ignores readinessProbe
  bool sets_sysctls = true;           ///< the annotation sysctl-init adds an init container
  bool script_in_config_map = false;  ///< false if the start script is the container's command
  bool has_storage_class = true;      ///< false if only its storageClaims name a class
  bool has_storage_volumes = true;    ///< false if its block has no storageVolumes

  // Operator v2.
  std::string_view group_kind{};        ///< empty if v2 lacks the component
  ComponentSet group_upgrades_after{};  ///< must reach a new version first; transitively closed
  std::int64_t group_min_ready_s = 5;
  bool group_has_client_service = false;
  bool surges = false;             ///< a rollout adds a new instance before it removes one
  std::string_view group_ports{};  ///< the default ports, as NAME=NUMBER with spaces between them
  std::string_view group_restarting_gates{};    ///< the feature gates that restart its pods
  std::string_view group_reloadable_sidecar{};  ///< the field whose image is updated in place

  /// The key of spec that holds its block in a TidbCluster.
  [[nodiscard]] constexpr std::string_view key() const {
    return is_microservice() ? list_key : name;
  }
  [[nodiscard]] constexpr bool is_microservice() const { return !list_key.empty(); }
  [[nodiscard]] constexpr bool is_member() const { return membership == Membership::PdMember; }
  /// Whether its stores hold the Raft replicas that max-replicas counts.
  [[nodiscard]] constexpr bool holds_regions() const { return membership == Membership::TikvStore; }
  [[nodiscard]] constexpr bool is_store() const {
    return membership == Membership::TikvStore || membership == Membership::TiflashStore;
  }
};

/// In the order in which operator v1 reconciles them.
inline constexpr auto kComponentTable = [] {
  using enum Component;
  // clang-format off
  return std::to_array<ComponentRow>({
      {.component = Tso, .name = "tso", .title = "TSO", .services = ServiceLayout::PeerAndClient,
       .image = "pingcap/pd", .list_key = "pdms",
       .suspend_rank = 6, .pvcs = PvcPolicy::Ignore,
       .upgrade_needs_sync = true, .scaling_needs_sync = true, .drains_when_dropped = true,
       .uses_readiness_probe = false, .script_in_config_map = true,
       .group_kind = "TSOGroup", .group_upgrades_after = {Pd}, .group_ports = "client=3379"},
      {.component = Scheduling, .name = "scheduling", .title = "Scheduling",
       .services = ServiceLayout::PeerAndClient,
       .image = "pingcap/pd", .list_key = "pdms",
       .suspend_rank = 7, .pvcs = PvcPolicy::Ignore,
       .upgrade_needs_sync = true, .scaling_needs_sync = true, .drains_when_dropped = true,
       .uses_readiness_probe = false, .script_in_config_map = true,
       .group_kind = "SchedulingGroup", .group_upgrades_after = {Pd}, .group_ports = "client=3379"},
      {.component = Pd, .name = "pd", .title = "PD", .is_optional = false,
       .membership = Membership::PdMember, .data_volume = "pd",
       .services = ServiceLayout::PeerAndClient, .ports = {2379, 2380},
       .min_ready_annotation = "tidb.pingcap.com/pd-min-ready-seconds",
       .suspend_rank = 5, .pvcs = PvcPolicy::ReuseLeftover,
       .upgrade_needs_sync = true, .scaling_needs_sync = true, .script_in_config_map = true,
       .group_kind = "PDGroup", .group_has_client_service = true,
       .group_ports = "client=2379 peer=2380",
       .group_restarting_gates = "DisablePDDefaultReadinessProbe UsePDReadyAPI"},
      {.component = Tiproxy, .name = "tiproxy", .title = "TiProxy",
       .services = ServiceLayout::PeerAndClient,
       .min_ready_annotation = "tiproxy.pingcap.com/tiproxy-min-ready-seconds",
       .suspend_rank = 8, .pvcs = PvcPolicy::Ignore,
       .upgrade_needs_sync = true, .scaling_needs_sync = true, .reloads_config = true,
       .uses_readiness_probe = false, .sets_sysctls = false,
       .group_kind = "TiProxyGroup", .group_min_ready_s = 10,
       .group_has_client_service = true, .surges = true,
       .group_ports = "api=3080 client=6000 peer=3081"},
      {.component = Tiflash, .name = "tiflash", .title = "TiFlash",
       .membership = Membership::TiflashStore, .data_volume = "data0",
       .min_ready_annotation = "tidb.pingcap.com/tiflash-min-ready-seconds",
       .depends_on = {Pd}, .upgrades_after = {Pd},
       .suspend_rank = 1, .pvcs = PvcPolicy::ReuseLeftover, .has_scale_policy = true,
       .upgrade_needs_sync = true,
       .uses_readiness_probe = false, .has_storage_class = false, .has_storage_volumes = false,
       .group_kind = "TiFlashGroup", .group_upgrades_after = {Pd, Tso, Scheduling},
       .group_ports = "flash=3930 metrics=8234 proxy=20170 proxyStatus=20292",
       .group_reloadable_sidecar = "logTailer"},
      {.component = Tikv, .name = "tikv", .title = "TiKV", .is_optional = false,
       .membership = Membership::TikvStore, .data_volume = "tikv",
       .ports = {20160}, .status_port = 20180,
       .min_ready_annotation = "tidb.pingcap.com/tikv-min-ready-seconds",
       .depends_on = {Pd}, .upgrades_after = {Pd, Tiflash},
       .suspend_rank = 3, .has_scale_policy = true, .upgrade_needs_sync = true,
       .script_in_config_map = true,
       .group_kind = "TiKVGroup", .group_upgrades_after = {Pd, Tso, Scheduling, Tiflash},
       .group_ports = "client=20160 status=20180", .group_reloadable_sidecar = "preStop"},
      {.component = Pump, .name = "pump", .title = "Pump", .data_volume = "data",
       .image = "pingcap/tidb-binlog",
       .depends_on = {Pd}, .upgrades_after = {Pd, Tiflash, Tikv},
       .suspend_rank = 4, .has_partition = false,
       .uses_readiness_probe = false, .sets_sysctls = false, .has_storage_volumes = false},
      {.component = Tidb, .name = "tidb", .title = "TiDB", .is_optional = false,
       .services = ServiceLayout::PerSet, .ports = {4000, 10080}, .reports_health = true,
       .min_ready_annotation = "tidb.pingcap.com/tidb-min-ready-seconds",
       .depends_on = {Pd, Tikv, Pump}, .upgrades_after = {Pd, Tiflash, Tikv, Pump},
       .suspend_rank = 0, .has_scale_policy = true, .upgrades_when_empty = false,
       .script_in_config_map = true,
       .group_kind = "TiDBGroup", .group_upgrades_after = {Pd, Tso, Scheduling, Tiflash, Tikv},
       .group_min_ready_s = 10, .group_has_client_service = true, .surges = true,
       .group_ports = "client=4000 status=10080", .group_restarting_gates = "SessionTokenSigning",
       .group_reloadable_sidecar = "slowLog"},
      {.component = Ticdc, .name = "ticdc", .title = "TiCDC",
       .depends_on = {Pd, Tikv}, .upgrades_after = {Pd, Tiflash, Tikv, Pump, Tidb},
       .suspend_rank = 2, .upgrades_when_empty = false,
       .uses_readiness_probe = false, .sets_sysctls = false,
       .group_kind = "TiCDCGroup", .surges = true,
       .group_ports = "port=8300", .group_reloadable_sidecar = "preStop"},
  });
  // clang-format on
}();

/// A container that tails a log of the main container.
struct Sidecar {
  Component component{};
  std::string_view name;
  std::string_view resources_key;  ///< v1: the field with its requests and limits
  std::string_view switch_key;     ///< v1: the boolean field that enables it; empty if none
  bool is_default = false;
  std::string_view group_resources_key;  ///< empty if v2 lacks the container
};

inline constexpr auto kSidecars = std::to_array<Sidecar>({
    {Component::Tidb, "slowlog", "slowLogTailer", "separateSlowLog", true, "slowLog"},
    {Component::Tikv, "rocksdblog", "logTailer", "separateRocksDBLog", false, ""},
    {Component::Tikv, "raftlog", "logTailer", "separateRaftLog", false, ""},
    {Component::Tiflash, "serverlog", "logTailer", "", true, "logTailer"},
    {Component::Tiflash, "errorlog", "logTailer", "", true, "logTailer"},
    {Component::Tiflash, "clusterlog", "logTailer", "", true, ""},
});

/// One value per component, indexed by index_of().
template <class T>
using PerComponent = std::array<T, kComponentTable.size()>;

/// Every component, in the order of the table.
inline constexpr auto kAllComponents = [] {
  PerComponent<Component> all{};
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = kComponentTable[i].component;
  return all;
}();

/// The three components that every cluster has.
inline constexpr std::array kComponents{Component::Pd, Component::Tikv, Component::Tidb};

/// The position of the component in the table.
constexpr std::size_t reconcile_rank(Component component) {
  std::size_t rank = 0;
  while (kAllComponents[rank] != component) ++rank;
  return rank;
}

constexpr const ComponentRow& row_of(Component component) {
  return kComponentTable[reconcile_rank(component)];
}

}  // namespace ballast::tidb
