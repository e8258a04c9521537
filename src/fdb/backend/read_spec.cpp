// SPDX-License-Identifier: BSD-2-Clause
// The spec of a FoundationDBCluster.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <string_view>
#include <utility>

#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "fdb/backend/crd.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/releases.hpp"
#include "kube/objects.hpp"

namespace ballast::fdb {

// `spec` of a FoundationDBCluster.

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
          about_value(name,
                      "expected a class with a volume: storage, log, transaction or coordinator"));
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
  reader.any_text("lockKeyPrefix", spec.lock_key_prefix);
  for (MapReader& entry : reader.maps("denyList")) {
    std::string id;
    bool is_allowed = false;
    entry.text("id", id);
    entry.boolean("allow", is_allowed);
    entry.finish();
    if (!id.empty()) (is_allowed ? spec.lock_allow_list : spec.lock_deny_list).push_back(id);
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
    reader.reject("F006", "version", about_value(node->text(), "expected x.y.z"));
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
                      ": expected 7.1.0 or newer, or --operator-version with a release before " +
                      release_name(since::kNewDefaults));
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

// `spec.automationOptions`.

namespace {

const std::vector<std::string_view> kModes = {"All", "Zone", "ProcessGroup", "None"};

/// Nanoseconds as a whole number, or a duration as text.
void read_duration(MapReader& reader, std::string_view key, std::int64_t& seconds) {
  const Tree* node = reader.raw(key);
  if (node == nullptr) return;
  if (const auto nanos = node->as_int()) {
    seconds = *nanos / 1'000'000'000;
  } else if (const auto total = go_duration_ns(node->text()); total && *total >= 0) {
    seconds = static_cast<std::int64_t>(*total / 1e9);
  } else {
    reader.reject("F015", key,
                  about_value(node->text(), "expected a duration such as 5m, or nanoseconds"));
  }
}

/// A number of fault domains, or a share of them such as 10%.
void read_taint_limit(MapReader& reader, Replacements& rules) {
  constexpr std::string_view kKey = "maxFaultDomainsWithTaintedProcessGroups";
  const Tree* node = reader.raw(kKey);
  if (node == nullptr) return;
  std::string_view text = node->is_scalar() ? std::string_view(node->text()) : std::string_view();
  rules.max_tainted_is_percent = text.ends_with('%');
  if (rules.max_tainted_is_percent) text.remove_suffix(1);
  const auto value = whole_number(text);
  if (!value || *value < 0 || *value > 1'000'000) {
    reader.reject("F015", kKey,
                  about_value(node->text(), "expected a number of fault domains or a percentage"));
    return;
  }
  rules.max_tainted_domains = static_cast<int>(*value);
}

void read_replacements(MapReader reader, Replacements& rules, bool is_v1beta1) {
  if (is_v1beta1) rules.enabled = false;
  rules.is_default = !reader.has("enabled");
  reader.boolean("enabled", rules.enabled);
  reader.integer("maxConcurrentReplacements", rules.max_concurrent, 0);
  reader.boolean("faultDomainBasedReplacements", rules.by_fault_domain);
  reader.integer("failureDetectionTimeSeconds", rules.failure_seconds, 0);
  reader.integer("taintReplacementTimeSeconds", rules.taint_seconds, 0);
  read_taint_limit(reader, rules);
  for (MapReader& option : reader.maps("taintReplacementOptions")) {
    TaintOption taint;
    option.text("key", taint.key);
    option.integer("durationInSeconds", taint.seconds, 0);
    option.finish();
    rules.taints.push_back(std::move(taint));
  }
  reader.finish();
}

}  // namespace

void read_automation(MapReader reader, Automation& options, bool is_v1beta1) {
  if (is_v1beta1) {
    options.use_localities = false;
    options.update_strategy = UpdateStrategy::Delete;
  }
  reader.boolean("configureDatabase", options.configure_database);
  reader.boolean("killProcesses", options.kill_processes);
  reader.choice("podUpdateStrategy", {"Replace", "ReplaceTransactionSystem", "Delete"},
                options.update_strategy);
  reader.choice("deletionMode", kModes, options.deletion_mode);
  reader.choice("removalMode", kModes, options.removal_mode);
  reader.integer("waitBetweenRemovalsSeconds", options.wait_between_removals_seconds);
  if (options.wait_between_removals_seconds < 0) options.wait_between_removals_seconds = 60;
  reader.integer("maxConcurrentReplacements", options.max_concurrent_replacements, 0);
  read_replacements(reader.map("replacements"), options.replacements, is_v1beta1);
  reader.boolean("useLocalitiesForExclusion", options.use_localities);
  reader.boolean("useNonBlockingExcludes", options.non_blocking_excludes);
  read_duration(reader, "ignorePendingPodsDuration", options.ignore_pending_seconds);
  reader.integer("ignoreMissingProcessesSeconds", options.ignore_missing_seconds, 0);
  reader.integer("ignoreTerminatingPodsSeconds", options.ignore_terminating_seconds, 0);
  reader.integer("failedPodDurationSeconds", options.failed_pod_seconds, 0);
  MapReader maintenance = reader.map("maintenanceModeOptions");
  maintenance.boolean("UseMaintenanceModeChecker", options.use_maintenance_checker);
  maintenance.boolean("useMaintenanceModeChecker", options.use_maintenance_checker);
  maintenance.boolean("resetMaintenanceMode", options.reset_maintenance);
  maintenance.integer("maintenanceModeTimeSeconds", options.maintenance_seconds, 0);
  maintenance.finish();
  reader.choice("synchronizationMode", {"local", "global"}, options.is_global);
  reader.one_of("databaseInteractionMode", {"fdbcli", "managementapi"});
  reader.texts("ignoreLogGroupsForUpgrade", options.ignored_log_groups);
  reader.ignore({"cacheDatabaseStatusForReconciliation", "useManagementAPI"});
  reader.finish();
}

// Where pods stand and how they are found: fault domain, routing, labels.

void read_fault_domain(MapReader reader, ClusterSpec& spec) {
  FaultDomain& domain = spec.fault_domain;
  const Redundancy redundancy = spec.redundancy();
  reader.text("key", domain.key);
  reader.text("value", domain.value);
  reader.text("valueFrom", domain.value_from);
  reader.integer("zoneCount", domain.zone_count, 1);
  reader.integer("zoneIndex", domain.zone_index);
  const Tree* given = reader.raw("distribution");
  Tree lower = Tree::map();
  if (given != nullptr && given->is_map()) {
    // Keys of the design document begin with a capital.
    for (const auto& [key, value] : given->entries()) {
      std::string name = key;
      if (!name.empty() && name[0] >= 'A' && name[0] <= 'Z')
        name[0] = static_cast<char>(name[0] - 'A' + 'a');
      lower.set(name, value);
    }
  }
  MapReader packing(given == nullptr || given->is_map() ? &lower : given,
                    reader.path_of("distribution"), reader.context());
  packing.boolean("enabled", domain.distribution.enabled);
  domain.distribution.domains = redundancy.minimum_domains;
  const Tree* wanted = packing.raw("desiredFaultDomains");
  packing.integer("desiredFaultDomains", domain.distribution.domains);
  packing.choice("mode", {"preferred", "required"}, domain.distribution.is_required);
  packing.finish();
  reader.finish();
  if (given == nullptr || !domain.distribution.enabled) return;
  const Tree& place = wanted != nullptr ? *wanted : *given;
  if (domain.distribution.domains < std::max(1, redundancy.minimum_domains)) {
    packing.complain(
        "F014", place, "desiredFaultDomains",
        fmt::format(
            "\"{}\": expected at least {}, the number of zones that redundancy mode {} needs",
            domain.distribution.domains, std::max(1, redundancy.minimum_domains),
            spec.database.redundancy_mode));
  }
  if (domain.key == "foundationdb.org/none" ||
      domain.key == "foundationdb.org/kubernetes-cluster") {
    packing.complain(
        "F014", place, "",
        quoted(domain.key) + ": this fault domain key defines the zones itself; use another key");
  }
}

void read_routing(MapReader reader, Routing& routing, bool has_old_defaults) {
  if (has_old_defaults) routing.dns_in_cluster_file = false;
  reader.choice("publicIPSource", {"pod", "service"}, routing.public_ip_source);
  std::int64_t family = 0;
  reader.integer("podIPFamily", family);
  if (family != 0 && family != 4 && family != 6) {
    reader.reject("F009", "podIPFamily", fmt::format("\"{}\": expected 4 or 6", family));
    family = 0;
  }
  routing.ip_family = static_cast<int>(family);
  reader.boolean("useDNSInClusterFile", routing.dns_in_cluster_file);
  routing.dns_localities = false;
  routing.headless_service = false;
  reader.boolean("defineDNSLocalityFields", routing.dns_localities);
  reader.boolean("headlessService", routing.headless_service);
  routing.dns_localities = routing.dns_localities || routing.dns_in_cluster_file;
  routing.headless_service = routing.headless_service || routing.dns_localities;
  reader.text("dnsDomain", routing.dns_domain);
  reader.finish();
}

void read_labels(MapReader reader, ClusterSpec& spec, const std::string& name) {
  reader.pairs("matchLabels", spec.match_labels);
  if (spec.match_labels.empty()) spec.match_labels = {{"foundationdb.org/fdb-cluster-name", name}};
  reader.texts("processGroupIDLabels", spec.id_labels);
  if (spec.id_labels.empty()) spec.id_labels = {"foundationdb.org/fdb-process-group-id"};
  reader.texts("processClassLabels", spec.class_labels);
  if (spec.class_labels.empty()) spec.class_labels = {"foundationdb.org/fdb-process-class"};
  reader.boolean("filterOnOwnerReference", spec.filter_on_owner);
  reader.pairs("resourceLabels", spec.resource_labels);
  for (const auto& [key, value] : spec.resource_labels)
    spec.config_map_metadata["labels." + key] = value;
  reader.finish();
}

}  // namespace ballast::fdb
