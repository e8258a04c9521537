// SPDX-License-Identifier: BSD-2-Clause
// `spec` of a FoundationDBCluster.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <utility>

#include "../model/operator_release.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/fdb/backend/canonical.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/kube/objects.hpp"
#include "crd.hpp"
#include "object_fields.hpp"
#include "spec_parts.hpp"

namespace ballast::fdb {
namespace {

constexpr std::int64_t kMostOfARole = 10'000;  ///< processes; more no plan can be read for

using doc::Tree;
std::string json_or_empty(const Tree* node) {
  return node == nullptr ? std::string() : canonical_json(*node);
}

void read_counts(MapReader reader, ClusterSpec& spec) {
  for (const auto& [key, value] : entries_of(reader.node())) {
    if (const auto c = read_class(key, reader, key, value))
      reader.integer(key, spec.counts[index(*c)], -1, kMostOfARole);
  }
}

struct ImageConfig {
  std::string version;  ///< empty: any
  std::optional<std::string> base, suffix;
  std::string tag;
};

/// The image of a container for the spec's version. `base` and `suffix` are the defaults.
std::string read_image(MapReader& reader, const ClusterSpec& spec, const std::string& base,
                       const std::string& suffix) {
  ImageConfig image;
  for (MapReader& entry : reader.maps("imageConfigs")) {
    ImageConfig config;
    entry.any_text("version", config.version);
    entry.any_text("tag", config.tag);
    if (entry.raw("baseImage") != nullptr) entry.text("baseImage", config.base.emplace());
    if (entry.raw("tagSuffix") != nullptr) entry.any_text("tagSuffix", config.suffix.emplace());
    entry.finish();
    // Later entries fill what earlier ones left open.
    if (!config.version.empty() && config.version != to_string(spec.version)) continue;
    if (!image.base) image.base = config.base;
    if (!image.suffix) image.suffix = config.suffix;
    if (image.tag.empty()) image.tag = config.tag;
  }
  return image.base.value_or(base) + ":" +
         (image.tag.empty() ? to_string(spec.version) + image.suffix.value_or(suffix) : image.tag);
}

void read_images(MapReader& reader, ClusterSpec& spec, bool has_old_defaults) {
  spec.image_type = has_old_defaults ? ImageType::Split : ImageType::Unified;
  reader.choice("imageType", {"split", "unified"}, spec.image_type);
  MapReader main = reader.map("mainContainer");
  MapReader sidecar = reader.map("sidecarContainer");
  main.boolean("enableTls", spec.enable_tls);
  main.text("peerVerificationRules", spec.peer_verification_rules);
  const bool is_split = spec.image_type == ImageType::Split;
  const char* unified = predates(spec, since::kLargerPods) ? "foundationdb/foundationdb-kubernetes"
                                                           : "foundationdb/fdb-kubernetes-monitor";
  spec.main_image = read_image(main, spec, is_split ? "foundationdb/foundationdb" : unified, "");
  spec.sidecar_image =
      read_image(sidecar, spec, "foundationdb/foundationdb-kubernetes-sidecar", "-1");
  if (!is_split) spec.sidecar_image = spec.main_image;
  spec.sidecar_settings = json_or_empty(reader.raw("sidecarVariables"));
  for (const std::string_view key :
       {"enableTls", "peerVerificationRules", "enableLivenessProbe", "enableReadinessProbe"})
    spec.sidecar_settings += "|" + json_or_empty(sidecar.raw(key));
  main.ignore({"enableLivenessProbe", "enableReadinessProbe"});  // The operator never reads them.
  main.finish();
  sidecar.finish();
  reader.texts("sidecarVariables", spec.sidecar_variables);
  spec.effective_sidecar_settings =
      fmt::format("{}|{}|{}|{}|{}", fmt::join(spec.sidecar_variables, ","),
                  sidecar.flag("enableTls"), sidecar.string("peerVerificationRules"),
                  sidecar.flag("enableLivenessProbe", true), sidecar.flag("enableReadinessProbe"));
}

void read_selection(MapReader& reader, ClusterSpec& spec) {
  for (MapReader& entry : reader.maps("coordinatorSelection")) {
    if (entry.node() == nullptr) continue;  // no mapping, which is told
    std::string name;
    int priority = 0;
    entry.text("processClass", name);
    entry.integer("priority", priority);
    entry.finish();
    const auto c = parse_process_class(name);
    if (!c || !is_stateful(*c)) {
      entry.complain(
          "F008", *entry.node(), "processClass",
          quoted(name) +
              ": expected a class with a volume: storage, log, transaction or coordinator");
      continue;
    }
    spec.coordinator_selection.emplace_back(*c, priority);
  }
}

void read_locks(MapReader reader, ClusterSpec& spec) {
  const bool is_shared = spec.fault_domain.zone_count.value_or(1) > 1 ||
                         spec.database.regions.size() > 1 ||
                         spec.database.redundancy_mode == "three_data_hall";
  bool disabled = !is_shared;
  reader.boolean("disableLocks", disabled);
  spec.uses_locks = !disabled;
  reader.integer("lockDurationMinutes", spec.lock_minutes, 0);
  reader.ignore({"lockKeyPrefix"});
  for (MapReader& entry : reader.maps("denyList")) {
    std::string id;
    bool is_allowed = false;
    entry.text("id", id);
    entry.boolean("allow", is_allowed);
    entry.finish();
    if (!is_allowed && !id.empty()) spec.lock_deny_list.push_back(id);
  }
  reader.finish();
}

void read_config_map(MapReader reader, ClusterSpec& spec) {
  spec.config_map_overlay = kube::read_texts(reader.raw("data"));
  const MapReader metadata = reader.child("metadata");
  for (const char* kind : {"labels", "annotations"}) {
    for (const auto& [key, value] : metadata.value(kind).entries())
      spec.config_map_metadata[std::string(kind) + "." + key] = value.text();
  }
}

void read_buggify(MapReader reader, Buggify& buggify) {
  reader.texts("noSchedule", buggify.no_schedule);
  reader.texts("blockRemoval", buggify.block_removal);
  reader.boolean("emptyMonitorConf", buggify.empty_monitor_conf);
  reader.texts("crashLoop", buggify.crash_loop);
  reader.texts("ignoreDuringRestart", buggify.ignore_during_restart);
  for (MapReader& entry : reader.maps("crashLoopContainers")) {
    std::vector<std::string> targets;
    entry.texts("targets", targets);
    entry.ignore({"containerName"});
    entry.finish();
    buggify.crash_loop.insert(buggify.crash_loop.end(), targets.begin(), targets.end());
  }
  reader.finish();
}

void read_version(MapReader& reader, ClusterSpec& spec, bool is_lenient) {
  const Tree* node = reader.raw("version");
  if (node == nullptr) {
    reader.complain("F006", or_null(reader.node()), "version", "missing: expected x.y.z");
    return;
  }
  const auto version = parse_version(node->is_scalar() ? node->text() : "");
  if (!version) {
    reader.reject("F006", "version", quoted(node->text()) + ": expected x.y.z");
    return;
  }
  spec.version = *version;
  if (*version >= Version{7, 1, 0}) return;
  if (predates(spec, since::kNewDefaults)) {
    if (*version < Version{6, 2, 20})
      reader.reject("F006", "version", quoted(node->text()) + ": expected 6.2.20 or newer");
  } else if (!is_lenient) {
    reader.reject("F006", "version",
                  quoted(node->text()) +
                      ": expected 7.1.0 or newer, or --operator-version with a release before 2.0");
  } else {
    reader.context().note("old-version", "version " + node->text() + " is older than 7.1.0");
  }
}

void check_engine(const MapReader& reader, const ClusterSpec& spec) {
  const std::string& engine = spec.database.storage_engine;
  const bool is_sharded = engine == "ssd-sharded-rocksdb" && spec.version < Version{7, 2, 0};
  const bool is_redwood = engine == "ssd-redwood-1" && spec.version < Version{7, 3, 0};
  if (!is_sharded && !is_redwood) return;
  const MapReader configuration = reader.child("databaseConfiguration");
  configuration.reject("F007", "storage_engine",
                       fmt::format("{}: expected version {} or newer", quoted(engine),
                                   is_sharded ? "7.2.0" : "7.3.0"));
}

void read_rest(MapReader& reader, ClusterSpec& spec) {
  reader.integer("storageServersPerPod", spec.storage_servers_per_pod, 0, 100);
  reader.integer("logServersPerPod", spec.log_servers_per_pod, 0, 100);
  reader.texts("processGroupsToRemove", spec.groups_to_remove);
  reader.texts("processGroupsToRemoveWithoutExclusion", spec.groups_to_remove_without_exclusion);
  reader.text("processGroupIDPrefix", spec.group_prefix);
  reader.integer("minimumUptimeSecondsForBounce", spec.minimum_uptime_seconds, 0);
  if (spec.minimum_uptime_seconds == 0) spec.minimum_uptime_seconds = 600;
  reader.boolean("replaceInstancesWhenResourcesChange", spec.replace_on_resource_change);
  reader.integer("maxZonesWithUnavailablePods", spec.max_unavailable_zones, 0);
  reader.texts("trustedCAs", spec.trusted_cas);
  read_config_map(reader.map("configMap"), spec);
  reader.text("logGroup", spec.log_group);
  reader.text("dataCenter", spec.data_center);
  reader.text("dataHall", spec.data_hall);
  reader.boolean("useExplicitListenAddress", spec.explicit_listen_address);
  reader.any_text("seedConnectionString", spec.seed_connection_string);
  reader.ignore({"partialConnectionString", "nextInstanceID"});
  reader.boolean("skip", spec.skip);
  reader.boolean("ignoreUpgradabilityChecks", spec.ignore_upgradability);
}

/// Operator 1.x ignores the settings that FoundationDB does not have before 7.0.
void drop_newer_settings(ClusterSpec& spec) {
  spec.routing.dns_in_cluster_file = false;
  spec.database.commit_proxies = spec.database.grv_proxies = 0;
  std::erase_if(spec.database.knobs,
                [](const auto& knob) { return !knob.first.starts_with("log_"); });
}

Region read_region(MapReader& reader) {
  Region region;
  reader.integer("satellite_logs", region.satellite_logs, 0, kMostOfARole);
  reader.text("satellite_redundancy_mode", region.satellite_redundancy_mode);
  for (MapReader& entry : reader.maps("datacenters")) {
    DataCenter data_center;
    int satellite = 0;
    entry.text("id", data_center.id);
    entry.integer("priority", data_center.priority);
    entry.integer("satellite", satellite);
    entry.finish();
    data_center.is_satellite = satellite != 0;
    region.data_centers.push_back(std::move(data_center));
  }
  reader.finish();
  return region;
}

}  // namespace

DatabaseConfiguration read_configuration(const doc::Tree* node, std::string path,
                                         DatabaseConfiguration base, const ReadContext& context,
                                         bool is_live) {
  MapReader reader(node, std::move(path), context);
  if (is_live) {
    reader.text("redundancy_mode", base.redundancy_mode);
  } else if (const auto i = reader.one_of("redundancy_mode",
                                          {"single", "double", "triple", "three_data_hall", ""})) {
    base.redundancy_mode = *i == 4 ? "double" : reader.raw("redundancy_mode")->text();
  }
  reader.text("storage_engine", base.storage_engine);
  reader.integer("usable_regions", base.usable_regions, 0, 2);
  reader.integer("storage", base.storage, -1, kMostOfARole);
  // A count that is reported must not be mixed with counts that come from the spec.
  if (is_live &&
      (reader.has("proxies") || reader.has("commit_proxies") || reader.has("grv_proxies")))
    base.proxies = base.commit_proxies = base.grv_proxies = 0;
  for (const auto& [key, count] : kRoleCounts) reader.integer(key, base.*count, -1, kMostOfARole);
  for (const std::string_view knob :
       {"log_spill", "log_version", "storage_migration_type", "perpetual_storage_wiggle",
        "perpetual_storage_wiggle_locality", "perpetual_storage_wiggle_engine"}) {
    std::string value;
    reader.any_text(knob, value);
    // The operator treats a version flag of 0 as not set.
    if (!value.empty() && !(knob.starts_with("log_") && value == "0"))
      base.knobs[std::string(knob)] = value;
  }
  reader.ignore({"excluded_servers", "coordinators_count"});
  if (reader.has("regions")) base.regions.clear();
  for (MapReader& entry : reader.maps("regions")) base.regions.push_back(read_region(entry));
  reader.finish();
  return base;
}

ClusterSpec read_spec(const doc::Tree* node, const std::string& cluster_name, bool is_v1beta1,
                      bool is_lenient, const ReadContext& context) {
  return read_spec(node, cluster_name, is_v1beta1, is_lenient, context, {});
}

ClusterSpec read_spec(const doc::Tree* node, const std::string& cluster_name, bool is_v1beta1,
                      bool is_lenient, const ReadContext& context,
                      const Version& operator_version) {
  ClusterSpec spec;
  spec.operator_version = operator_version;
  const bool is_operator_1 = predates(spec, since::kNewDefaults);
  spec.automation.use_localities = !is_operator_1;
  MapReader reader(node, "spec", context);
  read_version(reader, spec, is_lenient || is_v1beta1);
  spec.database = read_configuration(reader.raw("databaseConfiguration"),
                                     "spec.databaseConfiguration", {}, context);
  read_counts(reader.map("processCounts"), spec);
  read_fault_domain(reader.map("faultDomain"), spec);
  read_images(reader, spec, is_v1beta1 || is_operator_1);
  read_routing(reader.map("routing"), spec.routing, is_v1beta1 || is_operator_1);
  read_processes(reader.raw("processes"), spec, context);
  read_automation(reader.map("automationOptions"), spec.automation, is_v1beta1);
  read_selection(reader, spec);
  read_labels(reader.map("labels"), spec, cluster_name);
  read_locks(reader.map("lockOptions"), spec);
  read_buggify(reader.map("buggify"), spec.buggify);
  read_rest(reader, spec);
  if (spec.log_group.empty()) spec.log_group = cluster_name;
  if (is_operator_1 && spec.version < Version{7, 0, 0}) drop_newer_settings(spec);
  check_engine(reader, spec);
  reader.finish();
  if (node != nullptr) spec.fields = spec_fields(*node);
  return spec;
}

}  // namespace ballast::fdb
