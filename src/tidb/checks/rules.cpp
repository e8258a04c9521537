// SPDX-License-Identifier: BSD-2-Clause
// The rules that judge an edit.
#include "tidb/checks/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/simulation/input.hpp"
#include "ballast/tidb/simulation/scheduling.hpp"
#include "tidb/backend/fields.hpp"

namespace ballast::tidb {

// Combinations of settings that the CRD and the operator accept, but that do not work.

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

// Edits of a pod template that the operator rolls out, but after which a pod may not come back.

namespace {

bool changes_placement(const plan::Change& change) {
  return std::ranges::any_of(
      std::array{".nodeSelector", ".affinity", ".tolerations", ".topology"},
      [&](const char* key) { return change.path.find(key) != std::string::npos; });
}

void check_limits(const SetSpec& spec, const LiveSet* live, plan::Plan& plan) {
  for (const std::string_view resource : {"cpu", "memory"}) {
    const auto limit = resource_amount(spec, "limits", resource);
    if (!limit) continue;
    const auto request = resource_amount(spec, "requests", resource);
    // Without a limit, a pod could count only on its request.
    auto before = live == nullptr ? limit : resource_amount(live->spec, "limits", resource);
    if (!before) before = resource_amount(live->spec, "requests", resource);
    if (request && *limit < *request) {
      add_plan_warning(
          plan,
          {"W-LIMIT-BELOW-REQUEST", "",
           fmt::format("the {} limit of {} is below its request, so Kubernetes rejects the pods",
                       resource, spec.statefulset)});
    } else if (resource == "memory" && (!before || *limit < *before)) {
      append_once(plan.assumptions,
                  {"A-LESS-MEMORY", fmt::format("the processes of {} fit in the new memory limit",
                                                spec.statefulset)});
    }
  }
}

bool is_valid_label_value(std::string_view text) {
  constexpr std::size_t kLongest = 63;
  const auto is_alphanumeric = [](unsigned char c) { return std::isalnum(c) != 0; };
  const auto is_allowed = [&](char c) {
    return is_alphanumeric(static_cast<unsigned char>(c)) || c == '-' || c == '.' || c == '_';
  };
  return text.empty() ||
         (text.size() <= kLongest && std::ranges::all_of(text, is_allowed) &&
          std::ranges::all_of(std::array{text.front(), text.back()}, is_alphanumeric));
}

/// Covers the fields that the rules for pods claim.
bool is_valid_in_pod(const plan::Change& change) {
  const auto* text = change.to.get<std::string>();
  const auto keys = split(change.path, '.');
  if (change.to.is_null() || keys.size() < 2 || contains(keys, "config")) return true;
  if (is_listed("limits requests", keys[keys.size() - 2]))
    return is_listed("cpu ephemeral-storage memory storage", keys.back()) ||
           keys.back().starts_with("hugepages-") || keys.back().find('/') != std::string_view::npos;
  if (text == nullptr || text->empty()) return true;
  if (keys.back() == "imagePullPolicy") return is_listed("Always IfNotPresent Never", *text);
  if (contains(keys, "labels") || contains(keys, "nodeSelector"))
    return is_valid_label_value(*text);
  if (!changes_placement(change) || contains(keys, "matchLabels")) return true;
  if (keys.back() == "effect") return is_listed("NoExecute NoSchedule PreferNoSchedule", *text);
  return keys.back() != "operator" ||
         is_listed(
             contains(keys, "affinity") ? "DoesNotExist Exists Gt In Lt NotIn" : "Equal Exists",
             *text);
}

/// The ends of the paths that name an object without which a pod does not start.
constexpr auto kReferences = std::to_array<std::pair<std::string_view, std::string_view>>({
    {".priorityClassName", "PriorityClass"},
    {".serviceAccount", "ServiceAccount"},
    {".schedulerName", "scheduler"},
    {".claimName", "PVC"},
    {"ecretName", "Secret"},
    {".secretKeyRef.name", "Secret"},
    {".secretRef.name", "Secret"},
    {"ConfigMapName", "ConfigMap"},
    {".configMap.name", "ConfigMap"},
    {".configMapKeyRef.name", "ConfigMap"},
    {".configMapRef.name", "ConfigMap"},
});

void check_references(const plan::Change& change, plan::Plan& plan) {
  const auto* name = change.to.get<std::string>();
  for (const auto& [end, kind] : kReferences) {
    if (name == nullptr || *name == "default-scheduler" || !change.path.ends_with(end)) continue;
    append_once(plan.assumptions,
                {"A-REFERENCE",
                 fmt::format("the {} {} exists; otherwise the first restarted pod does not start",
                             kind, *name)});
  }
}

void check_new_set(const Input& input, const SetSpec& spec, plan::Plan& plan) {
  check_limits(spec, nullptr, plan);
  if (input.desired.tls && !input.live.suspended_of(spec.component))
    append_once(plan.assumptions, {"A-TLS-SECRETS",
                                   "you have created the cluster Secret of each new component; "
                                   "otherwise its pods do not start"});
  const auto runs_with = [&](const LiveSet& live) { return live.spec.image == spec.image; };
  const std::string version = version_in(spec);
  // TiProxy has its own version numbers, which the table of release series lacks.
  const bool is_release = spec.component == Component::Tiproxy
                              ? parse_version(version).has_value()
                              : upgrade_path(operators::Server::Tidb, version, version).path ==
                                    operators::UpgradePath::Documented;
  if (input.live.exists && !input.live.suspended_of(spec.component) &&
      !(is_release && has_official_image(spec)) &&
      std::ranges::none_of(input.live.of(spec.component), runs_with)) {
    append_once(plan.assumptions,
                {"A-NEW-SETTINGS", fmt::format("the pods of {} start with the image {}",
                                               spec.statefulset, spec.image)});
  }
}

void check_values(const Line& step, plan::Plan& plan) {
  for (const plan::Change& change : step.changes) {
    check_references(change, plan);
    const bool is_capacity = change.path.ends_with(".limits.storage") && !change.to.is_null();
    if (is_capacity && row_of(*step.component).is_store())
      append_once(plan.assumptions,
                  {"A-STORE-CAPACITY",
                   "the data of each store fits in limits.storage, which becomes its capacity"});
    if (change.path.ends_with("tidb.tlsClient.enabled") && !change.to.is_null())
      append_once(plan.assumptions, {"A-TLS-SECRETS",
                                     "you have created the server and client Secrets of TiDB; "
                                     "otherwise the first restarted pod does not start"});
    if (step.component == Component::Tidb && change.path.ends_with(".timezone"))
      append_once(plan.notes, {"N-TIME-ZONE",
                               "TiDB keeps the system time zone of its first start. To change the "
                               "time zone of SQL, also run SET GLOBAL time_zone"});
    if (is_valid_in_pod(change)) continue;
    add_plan_warning(
        plan, {"W-INVALID-TEMPLATE", "",
               fmt::format("{} is not valid in a pod, so Kubernetes rejects the new template",
                           change.path)});
  }
}

/// The simulation skips the pods whose node is not known. Yet they cannot fit if the set is too
/// large for the nodes.
void check_unplaced_set(const Input& input, const Outcome& outcome, const LiveSet& live,
                        std::optional<Capacity>& at_start, plan::Plan& plan) {
  const auto has_step = [&](Action action) {
    return std::ranges::any_of(outcome.steps, [&](const Line& step) {
      return step.action == action && step.component == live.component && step.set == live.name;
    });
  };
  const SetSpec* desired = input.desired.find(live.component, live.name);
  if (desired == nullptr || !std::ranges::all_of(live.pods, &std::string::empty, &LivePod::node))
    return;
  // A pod that does not restart can stay on a cordoned node.
  if (!has_step(Action::RestartPod) &&
      (!has_step(Action::ScaleOut) || contains(input.live.nodes, true, &Machine::unschedulable)))
    return;
  SetSpec spec = *desired;
  spec.claim_templates.clear();
  Capacity capacity = at_start ? *at_start : at_start.emplace(input);
  for (const LivePod& pod : live.pods) capacity.remove(pod.name);
  const auto pods = mapped(ordinals(spec.replicas, spec.slots), [&](std::int64_t ordinal) {
    return pod_name(spec.statefulset, ordinal);
  });
  std::vector<Capacity::Placed> placed;
  if (const auto refusal =
          capacity.add(spec, pods, total_replicas(input.desired.of(spec.component)), placed)) {
    add_plan_warning(plan, {"W-TOO-FEW-NODES", "",
                            fmt::format("the {} pods of {} do not all fit on the given nodes: {}",
                                        spec.replicas, spec.statefulset, refusal->text)});
  }
}

}  // namespace

std::optional<kube::Quantity> resource_amount(const SetSpec& spec, std::string_view kind,
                                              std::string_view resource) {
  // Operator v2 sets the limits to the requests.
  if (spec.group) kind = "requests";
  for (const char* path : {"{0}.{1}", "resources.{0}.{1}", "resources.{1}"}) {
    const auto quantity =
        kube::parse_quantity(lookup(spec.shown, fmt::format(fmt::runtime(path), kind, resource)));
    if (quantity) return *quantity;
  }
  return std::nullopt;
}

void add_plan_warning(plan::Plan& plan, const Remark& warning) {
  append_once(
      plan.warnings,
      {warning.code, severity_of(warning.code), warning.text, {}, {"", warning.subject, ""}});
}

void check_template_edits(const Input& input, const Outcome& outcome, plan::Plan& plan) {
  if (input.live.nodes_known && !contains(outcome.warnings, "U-CAPACITY", &plan::Warning::code)) {
    std::optional<Capacity> at_start;
    for (const LiveSet& live : all_sets(input.live))
      check_unplaced_set(input, outcome, live, at_start, plan);
  }
  for (const Line& step : outcome.steps) {
    if (!step.component) continue;
    const SetSpec* spec = input.desired.find(*step.component, step.set);
    if (spec != nullptr && step.action == Action::CreateStatefulSet)
      check_new_set(input, *spec, plan);
    if (step.changes.empty()) continue;
    check_values(step, plan);
    if (spec != nullptr) check_limits(*spec, input.live.find(*step.component, step.set), plan);
    // A local or zonal volume cannot follow its pod to the nodes that new rules select.
    if (!input.live.volumes_known && !row_of(*step.component).data_volume.empty() &&
        std::ranges::any_of(step.changes, changes_placement)) {
      append_once(plan.assumptions,
                  {"A-REPINNED",
                   "the nodes that the new placement rules select can mount the existing volumes; "
                   "otherwise a restarted pod stays Pending"});
    }
  }
}

// The rules for new versions and images.

namespace {

/// PingCAP's image tags start with "v", and the operator uses the version as the tag.
void check_version_prefix(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || !live->spec.version.starts_with('v')) continue;
    if (spec.version.starts_with('v') || !parse_version(spec.version)) continue;
    return add_plan_warning(
        plan, {"W-VERSION-PREFIX", live->statefulset,
               fmt::format(
                   "version {0} has no leading v, unlike {1}. If no image has this tag, the first "
                   "restarted pod does not start again. Did you mean v{0}?",
                   spec.version, live->spec.version)});
  }
}

/// The tag of an image without one is "latest".
std::string tag_of(const SetSpec& spec) {
  const std::string tag = version_in(spec);
  return tag.empty() && !spec.image.empty() ? "latest" : tag;
}

void check_version_tags(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr) continue;
    std::string tag = tag_of(spec);
    std::string other = tag_of(live->spec);
    // A suffix marks a prerelease or a custom build, which may be older than the running one.
    if (tag != other && parse_version(tag) && tag.find_first_of("-+") != std::string::npos) {
      return add_plan_warning(
          plan,
          {"W-VERSION-UNKNOWN", live->statefulset,
           fmt::format("the tag {} is not that of a release, so it cannot be compared with {}", tag,
                       other)});
    }
    if (parse_version(tag)) std::swap(tag, other);
    if (tag == other || tag.empty() || other.empty() || parse_version(tag)) continue;
    return add_plan_warning(
        plan,
        {"W-VERSION-UNKNOWN", live->statefulset,
         fmt::format("the tag {} is not a version, so it cannot be compared with {}", tag, other)});
  }
}

/// The versions from `first` up to, but not including, `end` have no working image.
struct MissingVersions {
  Component component;
  std::string_view first;
  std::string_view end;
  std::string_view reason;
};

constexpr auto kMissingVersions = std::to_array<MissingVersions>({
    {Component::Pump, "v8.4.0", "v99.0.0", "TiDB Binlog was removed in v8.4.0"},
    {Component::Tiproxy, "v4.0.0", "v99.0.0", "TiProxy has its own version numbers"},
    {Component::Tso, "v0.0.0", "v8.0.0", "PD microservices need v8.0.0"},
    {Component::Scheduling, "v0.0.0", "v8.0.0", "PD microservices need v8.0.0"},
});

void check_new_versions(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    const auto version = parse_version(spec.version);
    const auto running = live == nullptr ? std::nullopt : parse_version(live->spec.version);
    if (!version || version == running || spec.replicas == 0) continue;
    const auto* row = find_by(kMissingVersions, spec.component, &MissingVersions::component);
    if (row != nullptr && parse_version(row->first) <= version && version < parse_version(row->end))
      add_plan_warning(
          plan, {"W-VERSION-MISSING", spec.statefulset,
                 fmt::format("its pods cannot start with {}: {}", spec.version, row->reason)});
  }
}

void check_upgrade_paths(const Input& input, plan::Plan& plan) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || spec.replicas == 0) continue;
    const std::string from = version_in(live->spec);
    const std::string to = version_in(spec);
    const auto running = parse_version(from);
    const auto version = parse_version(to);
    if (!running || !version) continue;
    if (*version < *running) {
      // The simulation reports a lower `version`, but an image can have a tag of its own.
      if (!live->pods.empty() && !contains(plan.warnings, "W-DOWNGRADE", &plan::Warning::code))
        add_plan_warning(
            plan, {"W-DOWNGRADE", live->statefulset,
                   fmt::format("the image goes from {} to {}, but TiDB does not support downgrades",
                               from, to)});
      continue;
    }
    // TiProxy has its own version numbers.
    if (spec.component != Component::Tiproxy)
      operators::check_upgrade(operators::Server::Tidb, from, to, plan);
    if ((*running)[0] == (*version)[0] && (*running)[1] == (*version)[1]) continue;
    const auto judged = server_settings(spec);
    if (!operators::diff(judged ? judged->settings : doc::Tree(), config_of(spec), "config")
             .empty()) {
      append_once(plan.assumptions,
                  {"A-RELEASE-NOTES", fmt::format("{} {} accepts the settings that {} runs with",
                                                  row_of(spec.component).title, to, from)});
    }
    append_once(plan.notes,
                {"N-RELEASE-NOTES",
                 "the checks of a new release series do not cover SQL behavior and system "
                 "variables. Read the compatibility changes in its release notes"});
  }
}

/// A component may need features of the new version of those that are upgraded before it.
void check_version_skew(const Input& input, plan::Plan& plan) {
  constexpr std::array kOrder{Component::Pd, Component::Tikv, Component::Tidb};
  const auto minor_of = [](const auto& version) { return std::pair(version[0], version[1]); };
  std::vector<const SetSpec*> earlier;
  for (const Component component : kOrder) {
    for (const SetSpec& set : input.desired.of(component)) {
      const LiveSet* live = input.live.find(component, set.name);
      const auto version = parse_version(set.version);
      if (live == nullptr || !version || live->spec.version == set.version) continue;
      for (const SetSpec* base : earlier) {
        const auto other = parse_version(base->version);
        if (!other || minor_of(*other) >= minor_of(*version)) continue;
        return add_plan_warning(
            plan, {"W-VERSION-SKEW", live->statefulset,
                   fmt::format("{} is newer than the {} of {}. Upgrade {} first", set.version,
                               base->version, base->statefulset, base->statefulset)});
      }
    }
    for (const SetSpec& set : input.desired.of(component)) earlier.push_back(&set);
  }
}

}  // namespace

std::string version_in(const SetSpec& spec) {
  const std::string tag = image_tag(spec.image.substr(0, spec.image.find('@'))).value_or("");
  return tag.empty() ? spec.version : tag;
}

bool has_official_image(const SetSpec& spec) {
  const std::string_view repository = operators::image_repository(spec.image);
  const std::string official = default_image(spec.component);
  return repository == official || repository == "docker.io/" + official;
}

void check_versions(const Input& input, plan::Plan& plan) {
  check_version_prefix(input, plan);
  check_version_tags(input, plan);
  check_version_skew(input, plan);
  check_new_versions(input, plan);
  check_upgrade_paths(input, plan);
}

}  // namespace ballast::tidb
