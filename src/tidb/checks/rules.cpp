// SPDX-License-Identifier: BSD-2-Clause
// The rules that judge an edit.
#include "tidb/checks/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <range/v3/view/concat.hpp>
#include <range/v3/view/filter.hpp>
#include <set>
#include <span>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "kube/volume_binder.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/checks/set_edit.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

namespace {

using operators::Consequence;
using operators::Needs;
using operators::RuleFindings;

// Combinations of settings that the CRD and the operator accept, but that do not work.

/// The settings of one set, by the paths of a TidbCluster.
struct SetSettings {
  const ClusterSpec& cluster;
  const SetSpec& set;
  std::span<const kube::Machine> nodes{};

  std::string operator[](const std::string& path) const { return lookup(set.shown, path); }

  /// `kind` is "limits" or "requests". 0 if the container has none.
  [[nodiscard]] std::int64_t memory(const char* kind) const {
    return database_pod(cluster, set).amount(name_of(set.component), kind, "memory");
  }

  /// A container without a limit gets at most the largest node. 0 if that is not known either.
  [[nodiscard]] std::int64_t memory_limit() const {
    if (const std::int64_t own = memory("limits"); own > 0 || nodes.empty()) return own;
    return std::ranges::max_element(nodes, {}, &kube::Machine::memory_bytes)->memory_bytes;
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

constexpr std::array kOwnLimits{"memory-usage-limit", "performance.server-memory-quota"};

bool reaches_memory_limit(const SetSettings& settings, std::string_view name) {
  const std::int64_t size = size_setting(settings, name).value_or(0);
  const std::int64_t limit = size > 0 ? settings.memory_limit() : 0;
  return limit > 0 && size >= limit;
}

bool cache_exceeds_memory(const SetSettings& settings) {
  return std::ranges::any_of(
      kCaches, [&](const char* name) { return reaches_memory_limit(settings, name); });
}

bool cache_nears_memory(const SetSettings& settings) {
  const std::int64_t size = size_setting(settings, kCaches.front()).value_or(0);
  const std::int64_t limit = size > 0 ? settings.memory_limit() : 0;
  return size < limit && size > limit - limit / 10;
}

bool has_tiny_size(const SetSettings& settings) {
  const auto is_below = [&](std::string_view name, std::int64_t least) {
    const std::int64_t bytes = size_setting(settings, name).value_or(0);
    return bytes > 0 && bytes < least;
  };
  return is_below(kCaches.front(),
                  std::max<std::int64_t>(1 << 20, settings.memory("limits") / 1000)) ||
         is_below("memory-usage-limit", 128 << 20);
}

bool own_limit_exceeds_memory(const SetSettings& settings) {
  return std::ranges::any_of(
      kOwnLimits, [&](const char* name) { return reaches_memory_limit(settings, name); });
}

bool capacity_exceeds_volume(const SetSettings& settings) {
  // The start script of operator v1 overrides this setting.
  const auto& volume = settings.set.storage_bytes;
  return volume && size_setting(settings, "raftstore.capacity") > *volume && settings.set.group;
}

bool writes_binlog_without_pump(const SetSettings& settings) {
  return (settings["binlogEnabled"] == "true" || settings["config.binlog.enable"] == "true") &&
         settings.cluster.form == Form::Single && settings.cluster.joins.empty() &&
         total_replicas(settings.cluster.of(Component::Pump)) == 0;
}

/// Operator v1 signs with the cluster's certificate if there is one, and v2 only with the gate.
bool lacks_session_keys(const SetSettings& settings) {
  const SetSpec& set = settings.set;
  if (total_replicas(settings.cluster.of(Component::Tiproxy)) == 0 ||
      (set.group ? set.group->gates.contains("featureGates.SessionTokenSigning")
                 : settings.cluster.tls))
    return false;
  const doc::Tree config = config_of(set);
  return text_at(config, {"security", "session-token-signing-cert"}).empty() ||
         text_at(config, {"security", "session-token-signing-key"}).empty();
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

bool has_debug_mode(const SetSettings& settings) {
  return !settings.set.group && settings["annotations.runmode"] == "debug";
}

/// Makes a rule for the listed components, or for all. A running set shows that it survives the
/// conflicts that it already has.
template <bool (*IsBroken)(const SetSettings&), Component... Components>
void new_conflict(const SetEdit& edit, RuleFindings& found) {
  if (sizeof...(Components) > 0 && ((edit.spec.component != Components) && ...)) return;
  const auto breaks = [&](const ClusterSpec& cluster, const SetSpec& set) {
    return set.replicas > 0 && IsBroken({cluster, set, edit.input.live.nodes});
  };
  found.add_if(breaks(edit.cluster, edit.spec) && (edit.live == nullptr || !edit.input.current ||
                                                   !breaks(*edit.input.current, edit.live->spec)));
}

void binlog_without_pump(const SetEdit& edit, RuleFindings& found) {
  RuleFindings conflict{found.rule, found.system};
  new_conflict<writes_binlog_without_pump, Component::Tidb>(edit, conflict);
  if (!conflict.list.empty())
    found.add_possible(parse_version(version_in(edit.spec)) < parse_version("v8.4.0"),
                       fmt::format("{}. {}", conflict.list.front().text, kPumpRemoval));
}

/// A cache that does not fit may neither grow nor get less memory.
void oversized_cache(const SetEdit& edit, RuleFindings& found) {
  const SetSettings after{edit.cluster, edit.spec, edit.input.live.nodes};
  if (edit.spec.component != Component::Tikv || edit.spec.replicas == 0 ||
      !cache_exceeds_memory(after))
    return;
  if (edit.live == nullptr || !edit.input.current) return found.add_if(true);
  const SetSettings before{*edit.input.current, edit.live->spec, after.nodes};
  const auto grows = [&](const char* name) {
    return size_setting(after, name) > size_setting(before, name);
  };
  found.add_if(before.set.replicas == 0 || !cache_exceeds_memory(before) ||
               after.memory_limit() < before.memory_limit() || std::ranges::any_of(kCaches, grows));
}

/// The scheduler reserves only the request, and other pods may use the rest of the node.
void unreserved_memory(const SetEdit& edit, RuleFindings& found) {
  const auto unreserved = [](const SetSettings& settings) -> std::int64_t {
    std::int64_t size = 0;
    for (const char* name : ranges::views::concat(kCaches, kOwnLimits))
      size = std::max(size, size_setting(settings, name).value_or(0));
    if (size == 0 || settings.set.replicas == 0 || settings.memory("limits") > 0) return 0;
    return std::max<std::int64_t>(0, size - settings.memory("requests") / 10 * 9);
  };
  const std::int64_t after = unreserved({edit.cluster, edit.spec});
  if (after == 0 || !edit.input.current) return found.add_if(after > 0);

  // A running set shows that this much fits on its nodes, and a small cache fits on any node.
  constexpr std::int64_t kSmallBytes = std::int64_t{1} << 30;
  const auto selects_same_nodes = [&](const SetSpec& other) {
    return std::ranges::all_of(
        std::array{"affinity", "nodeSelector", "overlay"}, [&](const char* key) {
          return value_at(pod_fields_of(other), {key}) == value_at(pod_fields_of(edit.spec), {key});
        });
  };
  const auto proves = [&](const LiveSet& set) {
    const bool is_new = edit.live == nullptr || edit.live->pods.empty();
    const bool is_model = is_new && std::ranges::any_of(set.pods, &LivePod::ready) &&
                          (after <= kSmallBytes || selects_same_nodes(set.spec));
    return (&set == edit.live || is_model) && after <= unreserved({*edit.input.current, set.spec});
  };
  found.add_if(std::ranges::none_of(edit.input.live.of(edit.spec.component), proves));
}

bool has_invalid_service_type(const SetSettings& settings) {
  return !is_listed(" ClusterIP LoadBalancer NodePort",
                    text_at(doc::or_null(settings.set.block.get()), {"service", "type"}));
}

bool has_invalid_port_name(const SetSettings& settings) {
  const std::string name = text_at(doc::or_null(settings.set.block.get()), {"service", "portName"});
  return !name.empty() && !is_dns_label(name);
}

// Edits that the operator rolls out, but after which a pod may not come back.

/// The name of the set's own TidbCluster or group, from which the operators derive other names.
const std::string& owner_name(const ClusterSpec& cluster, const SetSpec& spec) {
  const bool has_own_name =
      spec.group || (cluster.form == Form::Hetero && spec.name != kDefaultSet);
  return has_own_name ? spec.name : cluster.name;
}

std::vector<std::string> tls_secrets_of(const ClusterSpec& cluster, const SetSpec& spec) {
  const std::string& owner = owner_name(cluster, spec);
  const bool shares_pd_secret = !spec.group && row_of(spec.component).is_microservice();

  // The operator itself reaches PD and the stores with the client's certificate.
  return {
      fmt::format("{}-{}-cluster-secret", owner, shares_pd_secret ? "pd" : name_of(spec.component)),
      (spec.group ? cluster.name : owner) + "-cluster-client-secret"};
}

/// Each Secret has a certificate of its own, whose files are named after it.
void assume_tls_secrets(const Input& input, const std::vector<std::string>& names,
                        std::string_view otherwise, RuleFindings& found) {
  const auto command_for = [&](const std::string& name) {
    return kubectl(input, fmt::format("create secret generic {0} --from-file=tls.crt={0}.crt "
                                      "--from-file=tls.key={0}.key --from-file=ca.crt",
                                      shell_word(name)));
  };
  found.add(fmt::format("you have created the {} {}; otherwise {}. To create {},{}{}",
                        of_count(names.size(), "Secret", "Secrets"), listed(names, 12), otherwise,
                        of_count(names.size(), "it", "them"), kCommandMark,
                        joined(names, "; ", command_for)));
}

/// Names the Secrets of all new sets at the first one, except those that a running set needs too.
void new_cluster_secrets(const SetEdit& edit, RuleFindings& found) {
  const Live& live = edit.input.live;
  const auto is_new_set = [&](const Line& step) {
    return step.action == Action::CreateStatefulSet && !live.suspended_of(*step.component);
  };
  if (!edit.cluster.tls || !contains(edit.steps, find_where(edit.outcome.steps, is_new_set)))
    return;

  std::vector<std::string> names;
  for (const Line& step : edit.outcome.steps) {
    if (!is_new_set(step)) continue;
    for (std::string& name :
         tls_secrets_of(edit.cluster, *edit.cluster.find(*step.component, step.set)))
      append_once(names, std::move(name));
  }
  for (const LiveSet& set : all_sets(live)) {
    for (const std::string& name : tls_secrets_of(edit.cluster, set.spec)) std::erase(names, name);
  }
  if (!names.empty())
    assume_tls_secrets(edit.input, names, "the new pods do not start or join", found);
}

void new_secrets(const SetEdit& edit, RuleFindings& found) {
  if (edit.has_step(Action::CreateStatefulSet)) new_cluster_secrets(edit, found);
  if (std::ranges::all_of(edit.written("*tidb.tlsClient.enabled"), &Value::is_null)) return;

  const std::string prefix = owner_name(edit.cluster, edit.spec) + "-tidb-";
  assume_tls_secrets(edit.input, {prefix + "server-secret", prefix + "client-secret"},
                     "the first restarted pod does not start", found);
}

void new_mounted_object(const SetEdit& edit, RuleFindings& found) {
  for (const auto& [patterns, kind] :
       {std::pair("*SecretName", "Secret"), {"*ConfigMapName", "ConfigMap"}}) {
    for (const Value& name : edit.written(patterns)) {
      if (!name.is_string()) continue;
      found.add(fmt::format("the {} {} exists; otherwise the first restarted pod does not start",
                            kind, *name.get<std::string>()));
    }
  }
}

void untried_image(const SetEdit& edit, RuleFindings& found) {
  const SetSpec& spec = edit.spec;
  const Live& live = edit.input.live;
  if (!edit.has_step(Action::CreateStatefulSet) || !live.exists ||
      live.suspended_of(spec.component))
    return;
  const auto runs_with = [&](const LiveSet& set) { return set.spec.image == spec.image; };
  const std::string version = version_in(spec);
  // TiProxy has its own version numbers, which the table of release series lacks.
  constexpr std::array kKnown{operators::UpgradePath::Documented,
                              operators::UpgradePath::LaterPatch};
  const bool is_release =
      has_tidb_releases(spec.component)
          ? contains(kKnown, upgrade_path(operators::Server::Tidb, version, version).path)
          : parse_version(version).has_value();
  if (!(is_release && has_official_image(spec)) &&
      std::ranges::none_of(live.of(spec.component), runs_with))
    found.add(fmt::format("the pods of {} start with the image {}", spec.statefulset,
                          shown_image(spec.image)));
}

void new_time_zone(const SetEdit& edit, RuleFindings& found) {
  found.add_if(edit.spec.component == Component::Tidb && !edit.written("*.timezone").empty());
}

/// A local or zonal volume cannot follow its pod to the nodes that new rules select.
void moved_volumes(const SetEdit& edit, RuleFindings& found) {
  if (edit.input.live.volumes_known || row_of(edit.spec.component).data_volume.empty() ||
      edit.written("*.nodeSelector *.affinity *.tolerations *.topology*").empty())
    return;
  found.add(
      "the nodes that the new placement rules select can mount the existing volumes; otherwise a "
      "restarted pod stays Pending");
}

std::set<std::string> storage_classes_of(const SetSpec& spec) {
  std::set<std::string> names{spec.storage_class};
  for (const kube::ClaimRequest& claim : spec.placement.claims)
    names.insert(claim.storage_class.value_or(""));
  names.erase("");
  return names;
}

/// The scheduler's model covers the PVCs that the plan itself creates.
void unknown_storage_class(const SetEdit& edit, RuleFindings& found) {
  if (edit.live == nullptr || contains(edit.steps, "B-STORAGE-CLASS", &Line::code)) return;
  const Live& live = edit.input.live;
  const std::set<std::string> in_use = storage_classes_of(edit.live->spec);
  for (const std::string& name : storage_classes_of(edit.spec)) {
    if (in_use.contains(name) ||
        contains(live.scheduling->classes, name, &kube::StorageClass::name) ||
        contains(live.volumes, name, &Volume::storage_class))
      continue;
    found.add(
        fmt::format("the StorageClass {} does not exist, so a later scale-out or failover gets no "
                    "volume. To avoid that, {}",
                    name, kube::missing_class_advice(*live.scheduling, name)));
  }
}

void short_eviction(const SetEdit& edit, RuleFindings& found) {
  // PingCAP's example of a small cluster has this timeout.
  constexpr std::int64_t kShortest = 60;
  found.add_if(edit.spec.component == Component::Tikv && edit.spec.evict_leader_s < kShortest &&
               edit.has_step(Action::RestartPod));
}

void leftover_force(const SetEdit& edit, RuleFindings& found) {
  found.add_if(edit.spec.component == Component::Pd && edit.cluster.force_upgrade &&
               edit.has_step(Action::RestartPod) &&
               !contains(edit.outcome.warnings, "W-FORCE-UPGRADE", &plan::Warning::code));
}

/// The simulation skips the pods whose node is not known. Yet they cannot fit if the set is too
/// large for the nodes.
void too_few_nodes(const SetEdit& edit, RuleFindings& found) {
  const Input& input = edit.input;
  if (edit.live == nullptr || contains(edit.outcome.warnings, "U-CAPACITY", &plan::Warning::code) ||
      !std::ranges::all_of(edit.live->pods, &std::string::empty, &LivePod::node))
    return;
  // A pod that does not restart can stay on a cordoned node.
  if (!edit.has_step(Action::RestartPod) &&
      (!edit.has_step(Action::ScaleOut) ||
       contains(input.live.nodes, true, &Machine::unschedulable)))
    return;
  SetSpec spec = edit.spec;
  spec.claim_templates.clear();
  Capacity capacity = *edit.at_start ? **edit.at_start : edit.at_start->emplace(input);
  for (const LivePod& pod : edit.live->pods) capacity.remove(pod.name);
  const auto pods = mapped(ordinals(spec.replicas, spec.slots), [&](std::int64_t ordinal) {
    return pod_name(spec.statefulset, ordinal);
  });
  std::vector<Capacity::Placed> placed;
  if (const auto refusal =
          capacity.add(spec, pods, total_replicas(input.desired.of(spec.component)), placed)) {
    found.add(fmt::format("the {} pods of {} do not all fit on the given nodes: {}", spec.replicas,
                          spec.statefulset, refusal->text));
  }
}

// The rules for new versions and images.

/// Makes a rule for running sets that keeps only its first danger, or else its first finding,
/// because most sets share a version.
template <void (*Check)(const SetEdit&, const SetSpec& running, RuleFindings&)>
void first_set(const SetEdit& edit, RuleFindings& found) {
  if (edit.live == nullptr || contains(found.list, Severity::Danger, &plan::Warning::severity))
    return;
  std::vector<plan::Warning> earlier = std::exchange(found.list, {});
  Check(edit, edit.live->spec, found);
  if (!earlier.empty() && !contains(found.list, Severity::Danger, &plan::Warning::severity))
    found.list = std::move(earlier);
}

/// PingCAP's image tags start with "v", and the operator uses the version as the tag.
void version_prefix(const SetEdit& edit, const SetSpec& running, RuleFindings& found) {
  const std::string& version = edit.spec.version;
  const bool is_official = has_official_image(edit.spec);
  const bool had_prefix = running.version.starts_with('v');
  if (version.starts_with('v') || !parse_version(version)) return;
  // Another repository may have such tags, but one of PingCAP's says nothing about the next.
  if (!had_prefix && (!is_official || (has_official_image(running) && running.version == version)))
    return;
  found.add_possible(
      is_official,
      fmt::format("version {0} has no leading v{1}. If no image has this tag, the first "
                  "restarted pod does not start again. Did you mean v{0}?",
                  version, had_prefix ? ", unlike " + running.version : ""));
}

/// The tag of an image without one is "latest".
std::string tag_of(const SetSpec& spec) {
  const std::string tag = version_in(spec);
  return tag.empty() && !spec.image.empty() ? "latest" : tag;
}

void version_tag(const SetEdit& edit, const SetSpec& running, RuleFindings& found) {
  std::string tag = tag_of(edit.spec);
  std::string other = tag_of(running);
  // A suffix marks a prerelease or a custom build, which may be older than the running one.
  if (tag != other && parse_version(tag) && tag.find_first_of("-+") != std::string::npos)
    return found.add(fmt::format(
        "the tag {} is not that of a release, so it cannot be compared with {}", tag, other));
  if (parse_version(tag)) std::swap(tag, other);
  if (tag == other || tag.empty() || other.empty() || parse_version(tag)) return;
  found.add(
      fmt::format("the tag {} is not a version, so it cannot be compared with {}", tag, other));
}

/// The versions from `first` up to, but not including, `end` have no working image.
struct MissingVersions {
  Component component;
  std::string_view first;
  std::string_view end;
  std::string_view reason;
  std::string_view advice{};
};

constexpr auto kMissingVersions = std::to_array<MissingVersions>({
    {Component::Pump, "v8.4.0", "v99.0.0", "TiDB Binlog was removed in v8.4.0", kPumpRemoval},
    {Component::Tiproxy, "v4.0.0", "v99.0.0", "TiProxy has its own version numbers"},
    {Component::Tso, "v0.0.0", "v8.0.0", "PD microservices need v8.0.0"},
    {Component::Scheduling, "v0.0.0", "v8.0.0", "PD microservices need v8.0.0"},
});

/// Null if the component exists in that version.
const MissingVersions* missing_in(Component component, const std::string& text) {
  const auto version = parse_version(text);
  const auto* row = find_by(kMissingVersions, component, &MissingVersions::component);
  const bool is_missing =
      row != nullptr && parse_version(row->first) <= version && version < parse_version(row->end);
  return is_missing ? row : nullptr;
}

void missing_version(const SetEdit& edit, RuleFindings& found) {
  const SetSpec& spec = edit.spec;
  const auto version = parse_version(spec.version);
  const auto running = edit.live == nullptr ? std::nullopt : parse_version(edit.live->spec.version);
  if (!version || version == running || spec.replicas == 0) return;
  if (const auto* row = missing_in(spec.component, spec.version))
    found.add(fmt::format("its pods cannot start with {}: {}{}{}", spec.version, row->reason,
                          row->advice.empty() ? "" : ". ", row->advice));
}

/// Whether both texts are versions, and the first is the older one.
bool is_older_version(const std::string& a, const std::string& b) {
  return parse_version(a) && parse_version(a) < parse_version(b);
}

/// The simulation reports a lower `version`, but an image can have a tag of its own.
void image_downgrade(const SetEdit& edit, const SetSpec& running, RuleFindings& found) {
  const std::string from = version_in(running);
  const std::string to = version_in(edit.spec);
  if (is_older_version(to, from) && edit.spec.replicas > 0 && !edit.live->pods.empty() &&
      !contains(edit.outcome.warnings, "W-DOWNGRADE", &plan::Warning::code))
    found.add(fmt::format("the image goes from {} to {}, but TiDB does not support downgrades",
                          from, to));
}

bool is_upgraded_set(const SetEdit& edit) {
  return edit.live != nullptr && edit.spec.replicas > 0 &&
         is_older_version(version_in(edit.live->spec), version_in(edit.spec));
}

bool enters_series(const SetEdit& edit) {
  return is_upgraded_set(edit) &&
         series_in(version_in(edit.live->spec)) != series_in(version_in(edit.spec));
}

void unjudged_settings(const SetEdit& edit, RuleFindings& found) {
  if (!enters_series(edit)) return;
  const auto judged = server_settings(edit.spec);
  if (operators::diff(judged ? judged->settings : doc::Tree(), config_of(edit.spec), "config")
          .empty())
    return;
  found.add(fmt::format("{} {} accepts the settings that {} runs with",
                        row_of(edit.spec.component).title, version_in(edit.spec),
                        version_in(edit.live->spec)));
}

void new_series(const SetEdit& edit, RuleFindings& found) { found.add_if(enters_series(edit)); }

/// Most sets share a version, so the gap of most concern stands for all.
void version_skew(const SetEdit& edit, RuleFindings& found) {
  const ReleaseGap* worst = nullptr;
  for (const ReleaseGap& gap : edit.gaps) {
    // The rule older-new-pods says what PD does with a set that is behind all stores.
    const bool is_covered = gap.kind == ReleaseGap::Kind::Joins &&
                            series_in(gap.older.after) < edit.stores.oldest_after;
    if (gap.kind > ReleaseGap::Kind::Staged && !is_covered &&
        (worst == nullptr || gap.kind > worst->kind))
      worst = &gap;
  }
  if (worst == nullptr) return;

  const auto& [kind, older, newer] = *worst;
  const bool is_about_newer = kind != ReleaseGap::Kind::Joins && newer.before != newer.after;
  if (edit.spec.statefulset != (is_about_newer ? newer : older).statefulset) return;
  if (kind == ReleaseGap::Kind::OutOfOrder) {
    std::string advice = fmt::format("Upgrade {} first", older.statefulset);
    if (const auto* row = missing_in(older.component, newer.after); row && !row->advice.empty()) {
      advice = row->advice;
    } else if (edit.cluster.form == Form::Hetero && !newer.before.empty()) {
      // With several TidbClusters, the set that is behind may itself have to wait for another one.
      advice = upgrade_advice(edit.input.live, newer.after);
    }
    return found.add(fmt::format("{} is newer than the {} of {}. {}", newer.after, older.after,
                                 older.statefulset, advice));
  }
  found.add(
      fmt::format("{} would run {} beside the {} of {}. Mix release series only during an upgrade",
                  older.statefulset, older.after, newer.after, newer.statefulset));
}

constexpr auto kSetRules = std::to_array<operators::Rule<const SetEdit>>({
    {{.name = "version-prefix",
      .summary = "the version lacks its leading v. It is a warning for a custom image",
      .consequence = Consequence::DoesNotStart,
      .code = "W-VERSION-PREFIX",
      .failing = "version: 8.5.3",
      .passing = "version: v8.5.3"},
     first_set<version_prefix>},
    {{.name = "version-tag",
      .summary = "a tag is not a release, so the change may be a downgrade",
      .consequence = Consequence::Unknown,
      .code = "W-VERSION-UNKNOWN",
      .failing = "version: latest",
      .passing = "version: v8.5.3"},
     first_set<version_tag>},
    {{.name = "version-skew",
      .summary = "the edit leaves sets on different release series",
      .consequence = Consequence::Degrades,
      .code = "W-VERSION-SKEW",
      .before = "version: v8.1.0",
      .failing = "tidb: {version: v8.5.3}\n"
                 "pd: {version: v8.5.3}",
      .passing = "version: v8.5.3"},
     version_skew},
    {{.name = "older-new-pods",
      .summary = "a set joins with an older release series than the stores. It is a warning unless "
                 "PD is certain to refuse it",
      .consequence = Consequence::DoesNotStart,
      .code = "W-VERSION-OLDER",
      .failing = "tiflash: {replicas: 1, version: v8.1.2, storageClaims: [{resources: {requests: "
                 "{storage: 9Gi}}}]}",
      .passing = "tiflash: {replicas: 1, version: v8.5.0, storageClaims: [{resources: {requests: "
                 "{storage: 9Gi}}}]}"},
     older_new_pods},
    {{.name = "uncompared-new-stores",
      .summary = "the release of new stores cannot be compared with that of the running ones",
      .consequence = Consequence::Unknown,
      .code = "A-STORE-RELEASE",
      .before = "version: latest",
      .failing = "tiflash: {replicas: 1, version: v8.1.2, storageClaims: [{resources: {requests: "
                 "{storage: 9Gi}}}]}",
      .passing =
          "tiflash: {replicas: 1, storageClaims: [{resources: {requests: {storage: 9Gi}}}]}"},
     uncompared_new_stores},
    {{.name = "missing-version",
      .summary = "a component does not exist in the new version",
      .consequence = Consequence::DoesNotStart,
      .code = "W-VERSION-MISSING",
      .before = "version: v7.5.1, pump: {replicas: 1, requests: {storage: 9Gi}}",
      .failing = "version: v8.5.3",
      .passing = "version: v8.1.0"},
     missing_version},
    {{.name = "image-downgrade",
      .summary = "the tag of an image is older than the running version",
      .consequence = Consequence::Outage,
      .code = "W-DOWNGRADE",
      .before = "kind: TiKVGroup",
      .failing = "template: {spec: {image: 'pingcap/tikv:v8.1.0'}}",
      .passing = "template: {spec: {image: 'pingcap/tikv:v8.5.3'}}"},
     first_set<image_downgrade>},
    {{.name = "unjudged-settings",
      .summary = "a new release series gets settings for which there is no table",
      .consequence = Consequence::Unknown,
      .code = "A-RELEASE-NOTES",
      .before = "version: v8.1.0, ticdc: {replicas: 1, config: gc-ttl = 60}",
      .failing = "version: v8.5.3",
      .passing = "version: v8.1.2"},
     unjudged_settings},
    {{.name = "new-series",
      .summary = "the checks of a new release series do not cover SQL behavior and system "
                 "variables. Read the compatibility changes in its release notes",
      .consequence = Consequence::Advice,
      .code = "N-RELEASE-NOTES",
      .before = "version: v8.1.0",
      .failing = "version: v8.5.3",
      .passing = "version: v8.1.2"},
     new_series},
    {{.name = "too-few-nodes",
      .summary = "the pods of a set do not all fit on the nodes",
      .consequence = Consequence::DoesNotStart,
      .code = "W-TOO-FEW-NODES",
      .needs = Needs::Nodes,
      .evidence = "status: {allocatable: {cpu: 10}}",
      .failing = "tikv: {requests: {cpu: 4}}",
      .passing = "tikv: {requests: {cpu: 3}}"},
     too_few_nodes},
    {{.name = "new-secrets",
      .summary = "new pods need TLS Secrets, which may not exist",
      .consequence = Consequence::Unknown,
      .code = "A-TLS-SECRETS",
      .before = "tlsCluster: {enabled: true}",
      .failing = "tidb: {tlsClient: {enabled: true}}\n"
                 "ticdc: {replicas: 1}",
      .passing = "tidb: {replicas: 3}"},
     new_secrets},
    {{.name = "new-mounted-object",
      .summary = "the operator mounts another Secret or ConfigMap, which may not exist",
      .consequence = Consequence::Unknown,
      .code = "A-REFERENCE",
      .before = "tidb: {bootstrapSQLConfigMapName: sql}",
      .failing = "tidb: {bootstrapSQLConfigMapName: other}",
      .passing = "tidb: {bootstrapSQLConfigMapName: null}"},
     new_mounted_object},
    {{.name = "untried-image",
      .summary = "a new set has an image that is neither a known release nor in use",
      .consequence = Consequence::Unknown,
      .code = "A-NEW-SETTINGS",
      .failing = "ticdc: {replicas: 1, baseImage: mirror/cdc}",
      .passing = "ticdc: {replicas: 1}"},
     untried_image},
    {{.name = "less-capacity",
      .summary = "stores of unknown size get a lower capacity or a larger reserve",
      .consequence = Consequence::Unknown,
      .code = "A-STORE-CAPACITY",
      .fields = "limits.storage",
      .before = "tikv: {limits: {storage: 80Gi}}",
      .failing = "tikv: {limits: {storage: 60Gi}}\n"
                 R"(tikv: {config: "[storage]\nreserve-space = '10GB'"})",
      .passing = "tikv: {limits: {storage: 90Gi}}"},
     less_capacity},
    {{.name = "capped-growth",
      .summary = "stores get larger volumes, but keep the limit of their capacity",
      .consequence = Consequence::Degrades,
      .code = "W-CAPACITY-CAPPED",
      .before = "tikv: {limits: {storage: 80Gi}}",
      .failing = "tikv: {requests: {storage: 200Gi}}",
      .passing = "tikv: {requests: {storage: 200Gi}, limits: {storage: 160Gi}}"},
     capped_growth},
    {{.name = "new-time-zone",
      .summary = "TiDB keeps the system time zone of its first start. To change the time zone of "
                 "SQL, also run SET GLOBAL time_zone",
      .consequence = Consequence::Advice,
      .code = "N-TIME-ZONE",
      .fields = "timezone",
      .failing = "timezone: Asia/Tokyo",
      .passing = "tidb: {replicas: 3}"},
     new_time_zone},
    {{.name = "moved-volumes",
      .summary = "pods get new placement rules, and the inputs lack their volumes",
      .consequence = Consequence::Unknown,
      .code = "A-REPINNED",
      .failing = "tikv: {nodeSelector: {pool: new}}",
      .passing = "tidb: {nodeSelector: {pool: new}}"},
     moved_volumes},
    {{.name = "unknown-storage-class",
      .summary = "a new StorageClass does not exist",
      .consequence = Consequence::Degrades,
      .fields = "storageClassName",
      .needs = Needs::StorageClasses,
      .evidence = "metadata: {name: fast}",
      .failing = "pd: {storageClassName: fsat}",
      .passing = "tikv: {storageClassName: fast}"},
     unknown_storage_class},
    {{.name = "short-eviction",
      .summary =
          "evictLeaderTimeout is below 1 min, so a store can stop while it still leads Regions",
      .consequence = Consequence::Degrades,
      .failing = "version: v8.5.3, tikv: {evictLeaderTimeout: 10s}",
      .passing = "version: v8.5.3, tikv: {evictLeaderTimeout: 30m}"},
     short_eviction},
    {{.name = "leftover-force",
      .summary = "if PD does not respond during the rollout, all its pods restart without checks. "
                 "Remove the annotation tidb.pingcap.com/force-upgrade first",
      .consequence = Consequence::Degrades,
      .before = "metadata: {annotations: {tidb.pingcap.com/force-upgrade: 'true'}}",
      .failing = "version: v8.5.3",
      .passing = "version: v8.5.3, metadata: {annotations: null}"},
     leftover_force},
    {{.name = "oversized-block-cache",
      .summary = "the block cache is not below the memory limit or the size of the nodes, so TiKV "
                 "runs out of memory",
      .consequence = Consequence::Outage,
      .code = "W-SETTINGS-CONFLICT",
      .failing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '16GB'"})",
      .passing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '8GB'"})"},
     oversized_cache},
    {{.name = "large-block-cache",
      .summary =
          "the block cache takes over 90 % of the memory limit, so TiKV can run out of memory",
      .consequence = Consequence::Degrades,
      .failing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '15GB'"})",
      .passing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '8GB'"})"},
     new_conflict<cache_nears_memory, Component::Tikv>},
    {{.name = "unreserved-memory",
      .summary =
          "the configured cache or memory limit of the server exceeds 90 % of the pod's memory "
          "request, so the server can run out of memory on a busy node",
      .consequence = Consequence::Unknown,
      .before = "tikv: {limits: null}",
      .failing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '16GB'"})",
      .passing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '8GB'"})"},
     unreserved_memory},
    {{.name = "own-memory-limit",
      .summary = "the server's own memory limit is not below that of its container, so the kernel "
                 "kills it first",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .failing = R"(tikv: {config: "memory-usage-limit = '16GB'"})",
      .passing = R"(tikv: {config: "memory-usage-limit = '12GB'"})"},
     new_conflict<own_limit_exceeds_memory, Component::Tidb, Component::Tikv>},
    {{.name = "oversized-reserve",
      .summary = "storage.reserve-space leaves no space for data, so the stores reject writes",
      .consequence = Consequence::Outage,
      .code = "W-SETTINGS-CONFLICT",
      .failing = R"(tikv: {config: "[storage]\nreserve-space = '100GB'"})",
      .passing = R"(tikv: {config: "[storage]\nreserve-space = '10GB'"})"},
     oversized_reserve},
    {{.name = "oversized-capacity",
      .summary = "raftstore.capacity exceeds the size of the volume, so PD overestimates the store",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .before = "kind: TiKVGroup",
      .failing = "template: {spec: {config: raftstore.capacity = '1TB'}}",
      .passing = "template: {spec: {config: raftstore.capacity = '90GB'}}"},
     new_conflict<capacity_exceeds_volume, Component::Tikv>},
    {{.name = "tiny-block-cache",
      .summary = "the block cache or memory-usage-limit is tiny. Check its unit",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .failing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '8KB'"})",
      .passing = R"(tikv: {config: "[storage.block-cache]\ncapacity = '8GB'"})"},
     new_conflict<has_tiny_size, Component::Tikv>},
    {{.name = "scalar-common-name",
      .summary = "cert-allowed-cn and cluster-verify-cn must be lists; otherwise the process does "
                 "not start",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .failing = R"(pd: {config: "[security]\ncert-allowed-cn = 'db'"})",
      .passing = R"(pd: {config: "[security]\ncert-allowed-cn = ['db']"})"},
     new_conflict<has_scalar_common_name>},
    {{.name = "debug-mode",
      .summary = "with the annotation runmode: debug, a pod runs without its database process",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "annotations: {runmode: debug}",
      .passing = "annotations: {runmode: normal}"},
     new_conflict<has_debug_mode, Component::Pd, Component::Tidb, Component::Tikv>},
    {{.name = "binlog-without-pump",
      .summary = "the binlog is enabled, but the spec has no Pump. Before v8.4, TiDB does not "
                 "start without one",
      .consequence = Consequence::DoesNotStart,
      .code = "W-SETTINGS-CONFLICT",
      .before = "version: v7.5.1, tidb: {binlogEnabled: true}, pump: {replicas: 1, requests: "
                "{storage: 9Gi}}",
      .failing = "pump: null\n"
                 "pump: {replicas: 0}",
      .passing = "tidb: {binlogEnabled: false}"},
     binlog_without_pump},
    {{.name = "session-token-keys",
      .summary = "TiProxy cannot move sessions between TiDB servers that have no shared key pair. "
                 "Set security.session-token-signing-cert and security.session-token-signing-key",
      .consequence = Consequence::Degrades,
      .failing = "tiproxy: {replicas: 2, version: v1.3.2}",
      .passing =
          R"(tiproxy: {replicas: 2, version: v1.3.2}, tidb: {config: "[security]\n)"
          R"(session-token-signing-cert = '/k/crt'\nsession-token-signing-key = '/k/key'"})"},
     new_conflict<lacks_session_keys, Component::Tidb>},
    {{.name = "wait-beyond-grace",
      .summary = "graceful-wait-before-shutdown exceeds terminationGracePeriodSeconds, so TiDB is "
                 "killed before it closes its connections",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "tidb: {config: graceful-wait-before-shutdown = 60}",
      .passing = "tidb: {config: graceful-wait-before-shutdown = 20}"},
     new_conflict<waits_beyond_grace_period, Component::Tidb>},
    {{.name = "internal-node-port",
      .summary = "a ClusterIP Service cannot have node ports or externalTrafficPolicy. If "
                 "Kubernetes rejects it, the operator stops updating TiDB",
      .consequence = Consequence::Degrades,
      .code = "W-SETTINGS-CONFLICT",
      .failing = "tidb: {service: {type: ClusterIP, mysqlNodePort: 30400}}",
      .passing = "tidb: {service: {type: NodePort, mysqlNodePort: 30400}}"},
     new_conflict<exposes_internal_service, Component::Tidb>},
    {{.name = "invalid-service-type",
      .summary = "service.type is not ClusterIP, NodePort or LoadBalancer, so Kubernetes rejects "
                 "the Service",
      .consequence = Consequence::Rejected,
      .failing = "tidb: {service: {type: Loadbalancer}}",
      .passing = "tidb: {service: {type: LoadBalancer}}"},
     new_conflict<has_invalid_service_type>},
    {{.name = "invalid-service-port",
      .summary = "service.portName is not a DNS label, so Kubernetes rejects the Service",
      .consequence = Consequence::Rejected,
      .fields = "service.portName",
      .before = "tidb: {service: {type: ClusterIP}}",
      .failing = "tidb: {service: {portName: MySQL}}",
      .passing = "tidb: {service: {portName: mysql}}"},
     new_conflict<has_invalid_port_name>},
});

operators::RuleContext rule_context(const Live& live) {
  operators::RuleContext context{plan::System::Tidb};
  if (live.nodes_known) context.given.insert(Needs::Nodes);
  if (live.scheduling && !live.scheduling->classes.empty())
    context.given.insert(Needs::StorageClasses);
  return context;
}

}  // namespace

bool has_official_image(const SetSpec& spec) {
  const std::string_view repository = operators::image_repository(spec.image);
  const std::string official = default_image(spec.component);
  return repository == official || repository == "docker.io/" + official;
}

std::string failing_setting(const Input& input, const RunningStores& stores,
                            const SetSpec& running) {
  if (!input.current) return "";
  std::vector<plan::Warning> warnings;
  const Outcome no_steps;
  const SetEdit edit{input, no_steps, stores, *input.current, running, nullptr};
  run_rules(kSetRules, edit, {plan::System::Tidb}, warnings);
  const operators::PodEdit pod{running.statefulset, {}, database_pod(*input.current, running)};
  operators::check_pods({&pod, 1}, plan::System::Tidb, warnings);
  // The pod already fails, so a rule that only suspects a failure is a likely cause too.
  const auto explains = [](const plan::Warning& one) {
    return one.severity == Severity::Danger ||
           is_listed(
               "binlog-without-pump oversized-reserve own-memory-limit root-forbidden "
               "unsafe-sysctl user-without-group",
               one.rule);
  };
  const plan::Warning* cause = find_where(warnings, explains);
  return cause == nullptr ? "" : cause->text;
}

void check_rules(const Input& input, const Outcome& outcome, plan::Plan& plan) {
  std::map<std::pair<std::optional<Component>, std::string_view>, std::vector<const Line*>> steps;
  for (const Line& step : outcome.steps) steps[{step.component, step.set}].push_back(&step);
  std::optional<Capacity> at_start;
  const RunningStores stores(input);
  const std::vector<ReleaseGap> gaps = release_gaps(input.live, input.desired);
  append_all(plan.warnings, sets_left_behind(gaps));
  std::vector<SetEdit> edits;
  for (const SetSpec& spec : all_sets(input.desired)) {
    edits.push_back({input, outcome, stores, input.desired, spec,
                     input.live.find(spec.component, spec.name),
                     std::move(steps[{spec.component, spec.name}]), &at_start, gaps});
  }
  for (const SetEdit& edit : edits | ranges::views::filter(is_upgraded_set)) {
    if (has_tidb_releases(edit.spec.component))
      operators::check_upgrade(operators::Server::Tidb, version_in(edit.live->spec),
                               version_in(edit.spec), plan);
  }
  operators::check_pods(pod_edits(input, outcome), plan.system, plan.warnings);
  const operators::RuleContext context = rule_context(input.live);
  for (const auto& rule : kSetRules) {
    if (!context.allows(rule.about)) continue;
    RuleFindings found{rule.about, plan.system};
    for (const SetEdit& edit : edits) {
      found.subject = edit.spec.statefulset;
      rule.check(edit, found);
    }
    found.move_to(plan.warnings);
  }
  operators::file_findings(plan);
}

void claim_checked_field(const Input& input, std::string_view field, plan::Difference& difference) {
  static const operators::Registry kCovering = [] {
    operators::Registry rules;
    enlist(kSetRules, operators::Sample::TidbCluster, rules);
    return rules;
  }();
  claim_by_rules(kCovering, rule_context(input.live),
                 operators::below_keys("storageClaims storageVolumes volumes", field), difference);
  operators::claim_pod_field(difference, field_in_pod(field), plan::System::Tidb);
}

operators::Registry own_rules() {
  operators::Registry rules;
  enlist(kSetRules, operators::Sample::TidbCluster, rules);
  enlist_field_rules(rules);
  return rules;
}

}  // namespace ballast::tidb
