// SPDX-License-Identifier: BSD-2-Clause
// Combinations of settings that the CRD and the operator accept, but that do not work.
#include <fmt/format.h>

#include "../backend/fields/fields.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "rules.hpp"

namespace ballast::tidb {
namespace {

/// The settings of one set, by the paths of a TidbCluster.
struct SetSettings {
  const ClusterSpec& cluster;
  const SetSpec& set;

  std::string operator[](const std::string& path) const { return lookup(set.shown, path); }

  /// The value of `key` in each element of a list.
  [[nodiscard]] std::vector<std::string> each(const std::string& list, std::string_view key) const {
    std::vector<std::string> values;
    for (const auto& [path, value] : set.shown) {
      if (path.starts_with(list + "[") && path.substr(path.find(']')) == fmt::format("].{}", key))
        values.push_back(value);
    }
    return values;
  }
};

/// None if the size is not known, or if its default depends on the machine.
std::optional<std::int64_t> size_setting(const SetSettings& settings, std::string_view name) {
  const auto configuration = server_settings(settings.set);
  return configuration ? operators::size_of(*configuration, name) : std::nullopt;
}

/// Before v6.6, TiKV sizes the shared cache by those of the column families if it is not set.
constexpr auto kCaches = std::to_array<const char*>({"storage.block-cache.capacity",
                                                     "rocksdb.defaultcf.block-cache-size",
                                                     "rocksdb.writecf.block-cache-size"});

bool reaches_memory_limit(const SetSettings& settings, std::string_view name) {
  const auto limit = resource_amount(settings.set, "limits", "memory");
  return limit && limit->milli > 0 && size_setting(settings, name) >= limit->value();
}

bool cache_exceeds_memory(const SetSettings& settings) {
  return std::ranges::any_of(
      kCaches, [&](const char* name) { return reaches_memory_limit(settings, name); });
}

bool has_tiny_size(const SetSettings& settings) {
  const auto is_below = [&](std::string_view name, std::int64_t least) {
    const std::int64_t bytes = size_setting(settings, name).value_or(0);
    return bytes > 0 && bytes < least;
  };
  return is_below(kCaches.front(), 1 << 20) || is_below("memory-usage-limit", 128 << 20);
}

bool has_tiny_cpu_limit(const SetSettings& settings) {
  const auto limit = resource_amount(settings.set, "limits", "cpu");
  return limit && limit->milli > 0 && limit->milli < 50;
}

bool own_limit_exceeds_memory(const SetSettings& settings) {
  return reaches_memory_limit(settings, "memory-usage-limit") ||
         reaches_memory_limit(settings, "performance.server-memory-quota");
}

bool reserve_fills_volume(const SetSettings& settings) {
  const auto& volume = settings.set.storage_bytes;
  return volume && size_setting(settings, "storage.reserve-space") >= *volume;
}

bool capacity_exceeds_volume(const SetSettings& settings) {
  // The start script of operator v1 overrides this setting.
  const auto& volume = settings.set.storage_bytes;
  return volume && size_setting(settings, "raftstore.capacity") > *volume && settings.set.group;
}

bool has_tiny_memory_limit(const SetSettings& settings) {
  const auto limit = resource_amount(settings.set, "limits", "memory");
  return limit && limit->milli > 0 && limit->value() < (16 << 20);
}

bool has_unsafe_sysctl(const SetSettings& settings) {
  return settings["annotations.tidb.pingcap.com/sysctl-init"] != "true" &&
         std::ranges::any_of(settings.each("podSecurityContext.sysctls", "name"),
                             [](const std::string& name) { return name.starts_with("net.core."); });
}

bool forbids_root_without_user(const SetSettings& settings) {
  return settings["podSecurityContext.runAsNonRoot"] == "true" &&
         settings["podSecurityContext.runAsUser"].empty() &&
         settings["securityContext.runAsUser"].empty();
}

bool changes_user_without_group(const SetSettings& settings) {
  return parse_number<std::int64_t>(settings["podSecurityContext.runAsUser"]) > 0 &&
         settings["podSecurityContext.fsGroup"].empty();
}

bool mounts_unknown_volume(const SetSettings& settings) {
  const std::vector<std::string> volumes = settings.each("additionalVolumes", "name");
  return std::ranges::any_of(
      settings.each("additionalVolumeMounts", "name"), [&](const auto& name) {
        return !contains(volumes, name) && !contains(settings.set.claim_templates, name) &&
               !name.ends_with("-tls") &&
               !is_listed("annotations config slowlog startup-script", name);
      });
}

bool writes_binlog_without_pump(const SetSettings& settings) {
  return (settings["binlogEnabled"] == "true" || settings["config.binlog.enable"] == "true") &&
         settings.cluster.form == Form::Single && settings.cluster.joins.empty() &&
         total_replicas(settings.cluster.of(Component::Pump)) == 0;
}

bool waits_beyond_grace_period(const SetSettings& settings) {
  return !settings.set.group &&
         parse_number<std::int64_t>(settings["config.graceful-wait-before-shutdown"]) >
             parse_number<std::int64_t>(settings["terminationGracePeriodSeconds"]).value_or(30);
}

bool exposes_internal_service(const SetSettings& settings) {
  const Fields& service = settings.set.service;
  return lookup(service, "type") == canonical(doc::Tree::string("ClusterIP")) &&
         (service.contains("externalTrafficPolicy") || service.contains("mysqlNodePort") ||
          service.contains("statusNodePort"));
}

bool has_scalar_common_name(const SetSettings& settings) {
  return std::ranges::any_of(settings.set.shown, [](const auto& leaf) {
    return leaf.first.ends_with(".security.cert-allowed-cn") ||
           leaf.first.ends_with(".security.cluster-verify-cn");
  });
}

bool uses_dns_of_node(const SetSettings& settings) {
  return settings["hostNetwork"] == "true" && settings["dnsPolicy"] == "ClusterFirst";
}

bool has_debug_mode(const SetSettings& settings) {
  return !settings.set.group && settings["annotations.runmode"] == "debug";
}

struct SettingRule {
  std::string_view components;  ///< Empty: all.
  bool (*is_broken)(const SetSettings&);
  std::string_view text;
  bool stops_pods = true;
  bool is_danger = false;
};

constexpr auto kSettingRules = std::to_array<SettingRule>({
    {"tikv", cache_exceeds_memory,
     "the block cache is not below the memory limit, so TiKV runs out of memory", true, true},
    {"tidb tikv", own_limit_exceeds_memory,
     "the server's own memory limit is not below that of its container, so the kernel kills it "
     "first"},
    {"tikv", reserve_fills_volume,
     "storage.reserve-space is not below the size of the volume, so TiKV may not start. Set it to "
     "\"0MB\" for a small test cluster"},
    {"tikv", capacity_exceeds_volume,
     "raftstore.capacity exceeds the size of the volume, so PD overestimates the store", false},
    {"", has_tiny_memory_limit,
     "the memory limit is below 16 MiB, so the pods cannot start. Check its unit", true, true},
    {"", has_tiny_cpu_limit, "the CPU limit is below 50m, so the pods hardly run. Check its unit",
     false},
    {"tikv", has_tiny_size, "the block cache or memory-usage-limit is tiny. Check its unit", false},
    {"", has_unsafe_sysctl,
     "the kubelet rejects net.core sysctls unless it has --allowed-unsafe-sysctls. The annotation "
     "tidb.pingcap.com/sysctl-init sets them in an init container instead"},
    {"", forbids_root_without_user,
     "runAsNonRoot is set without runAsUser, so an image that runs as root does not start"},
    {"pd pump tiflash tikv", changes_user_without_group,
     "runAsUser is set without fsGroup, so the pods cannot write to volumes that belong to root"},
    {"", mounts_unknown_volume,
     "additionalVolumeMounts names a volume that additionalVolumes lacks, so Kubernetes rejects "
     "the "
     "pods"},
    {"", has_scalar_common_name,
     "cert-allowed-cn and cluster-verify-cn must be lists; otherwise the process does not start"},
    {"", uses_dns_of_node,
     "with hostNetwork, dnsPolicy ClusterFirst cannot resolve the other pods. Use "
     "ClusterFirstWithHostNet"},
    {"pd tidb tikv", has_debug_mode,
     "with the annotation runmode: debug, a pod runs without its database process"},
    {"tidb", writes_binlog_without_pump,
     "the binlog is enabled, but the spec has no Pump. Before v8.4, TiDB does not start without "
     "one"},
    {"tidb", waits_beyond_grace_period,
     "graceful-wait-before-shutdown exceeds terminationGracePeriodSeconds, so TiDB is killed "
     "before "
     "it closes its connections",
     false},
    {"tidb", exposes_internal_service,
     "a ClusterIP Service cannot have node ports or externalTrafficPolicy. If Kubernetes rejects "
     "it, the operator stops updating TiDB",
     false},
});

bool breaks_setting_rule(const SettingRule& rule, const ClusterSpec& cluster, const SetSpec& set) {
  return (rule.components.empty() || is_listed(rule.components, name_of(set.component))) &&
         set.replicas > 0 && rule.is_broken({cluster, set});
}

/// Whether a cache grows or the memory shrinks.
bool has_less_headroom(const SetSettings& before, const SetSettings& after) {
  return resource_amount(after.set, "limits", "memory") <
             resource_amount(before.set, "limits", "memory") ||
         std::ranges::any_of(kCaches, [&](const char* name) {
           return size_setting(after, name) > size_setting(before, name);
         });
}

}  // namespace

std::string failing_setting(const Input& input, const SetSpec& running) {
  for (const SettingRule& rule : kSettingRules) {
    if (rule.stops_pods && input.current && breaks_setting_rule(rule, *input.current, running))
      return std::string(rule.text);
  }
  return "";
}

void check_setting_rules(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    for (const SettingRule& rule : kSettingRules) {
      if (!breaks_setting_rule(rule, input.desired, spec)) continue;
      const bool is_inherited =
          live != nullptr && input.current && breaks_setting_rule(rule, *input.current, live->spec);
      if (is_inherited && !(rule.is_danger &&
                            has_less_headroom({*input.current, live->spec}, {input.desired, spec})))
        continue;
      plan.warnings.push_back({"W-SETTINGS-CONFLICT",
                               rule.is_danger ? Severity::Danger : Severity::Warning,
                               std::string(rule.text),
                               {},
                               {"", spec.statefulset, ""}});
    }
  }
}

}  // namespace ballast::tidb
