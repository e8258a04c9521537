// SPDX-License-Identifier: BSD-2-Clause
// The pod templates that the operator has applied.
#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/toml.hpp"
#include "kube/quantity.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

// Operator v1 writes a component's new template only when the earlier components are done. Until
// then, only the StatefulSet and its ConfigMap show that an edit of the spec is still to come.

namespace {

using doc::Tree;

/// Parts of the names of the labels, annotations and settings that the operator adds.
constexpr std::string_view kOperatorMetadata =
    "app.kubernetes.io/component app.kubernetes.io/instance app.kubernetes.io/managed-by "
    "app.kubernetes.io/name prometheus.io/ pingcap.com/last";
constexpr std::string_view kOperatorSettings =
    "auth-token-jwks ca-path cert-path initialize-sql-file internal-proxy key-path "
    "session-token-signing ssl-ca ssl-cert ssl-key";

bool mentions_any(std::string_view text, std::string_view words) {
  return std::ranges::any_of(split(words, ' '), [&](std::string_view word) {
    return !word.empty() && text.find(word) != std::string_view::npos;
  });
}

void erase_mentions(Tree& node, std::string_view words) {
  if (!node.is_map()) return;
  std::erase_if(node.entries(), [&](const auto& one) { return mentions_any(one.first, words); });
  for (auto& [key, value] : node.entries()) erase_mentions(value, words);
}

/// The names of the items in one of the set's lists.
std::vector<std::string> names_in(const SetSpec& spec, const std::string& list) {
  const auto is_name = [&](const auto& leaf) {
    return leaf.first.starts_with(list + "[") && leaf.first.ends_with("].name");
  };
  return filtered(spec.shown, is_name, &Fields::value_type::second);
}

/// Gives a field the value that runs. `value` may be null.
void observe(SetSpec& spec, const std::string& key, const Tree* value) {
  show_field(spec, key, value);
  append_once(spec.observed, key);
  const bool is_amount = is_listed("limits requests", key);
  edit_fields(spec, [&](Tree& fields) {
    // A group has one amount for both, and the chart nests them.
    const bool is_nested = is_amount && !spec.group && fields.find("resources") != nullptr;
    Tree& holder = is_nested ? map_at(fields, "resources") : fields;
    const std::string name = is_amount && spec.group ? "resources" : key;
    holder.erase(name);
    if (value != nullptr) holder.set(name, *value);
  });
}

class AppliedTemplate {
 public:
  AppliedTemplate(const Tree& applied, SetSpec& spec)
      : applied_(applied), pod_(value_at(applied, {"spec"})), spec_(spec) {}

  void overlay(const std::vector<Tree>& config_maps) {
    const Tree* main = item_named(pod_.find("containers"), name_of(spec_.component));
    if (main == nullptr) return;
    for (const char* key : {"annotations", "labels"})
      take_mapping(spec_.pod_template, key, value_at(applied_, {"metadata", key}),
                   kOperatorMetadata);
    for (const char* key : {"automountServiceAccountToken", "dnsConfig", "hostNetwork",
                            "imagePullSecrets", "terminationGracePeriodSeconds"})
      take(key, value_at(pod_, {key}));
    take("serviceAccount", value_at(pod_, {"serviceAccountName"}));
    // The operator can move the sysctls to an init container.
    take_mapping(spec_.pod_template, "podSecurityContext", value_at(pod_, {"securityContext"}),
                 "sysctls");
    if (!is_patched()) containers(*main);
    init_containers(*main);
    topology_spread();
    tls();
    overlay_files(config_maps);
  }

  void overlay_files(const std::vector<Tree>& config_maps) {
    const Tree& volume = or_null(item_named(pod_.find("volumes"), "config"));
    const Tree* config_map =
        find_by(config_maps, text_at(volume, {"configMap", "name"}),
                [](const Tree& one) { return text_at(one, {"metadata", "name"}); });
    if (config_map != nullptr && row_of(spec_.component).script_in_config_map)
      files(value_at(*config_map, {"data"}));
    // A ConfigMap that is not among the operator's is from the time before the set had a `config`.
    if (config_map == nullptr && !config_maps.empty() && spec_.config_rollout &&
        !row_of(spec_.component).is_optional &&
        text_at(volume, {"configMap", "name"}) == spec_.config_map)
      spec_.manages_config = false;
  }

 private:
  void replace(Fields& fields, const std::string& key, const Tree& value) {
    const Field* field = find_field(Scope::Component, key, name_of(spec_.component));
    if (field == nullptr) field = find_field(Scope::TidbCluster, key, name_of(spec_.component));
    fields.erase(key);
    if (field != nullptr && !FieldValue{field, value}.is_default())
      put_field(fields, key, canonical(value));
    observe(spec_, key, value.is_null() ? nullptr : &value);
  }

  void take(const std::string& key, const Tree& value) { replace(spec_.pod_template, key, value); }

  /// Paths that mention one of the `ignored` words do not count. Neither do zero values, which the
  /// operator's Go types drop.
  void take_mapping(Fields& fields, const std::string& key, Tree value, std::string_view ignored) {
    const auto significant = [&](Fields leaves) {
      std::erase_if(leaves, [&](const auto& leaf) {
        return !leaf.first.starts_with(key) || mentions_any(leaf.first, ignored) ||
               leaf.first.find_first_of(".[") != key.size() ||
               (is_listed("additionalContainers customizedStartupProbe initContainers", key) &&
                is_listed("0 false", leaf.second));
      });
      return leaves;
    };
    append_once(spec_.observed, key);
    Fields running;
    flatten(value, key, running);
    if (significant(running) == significant(spec_.shown)) return;
    erase_mentions(value, ignored);
    replace(fields, key, value);
  }

  [[nodiscard]] bool is_built_in(std::string_view container) const {
    return container == name_of(spec_.component) ||
           find_by(kSidecars, container, &Sidecar::name) != nullptr;
  }

  /// The operator merges an additional container into one of its own that has the same name.
  [[nodiscard]] bool is_patched() const {
    return std::ranges::any_of(names_in(spec_, "additionalContainers"),
                               [&](const std::string& name) { return is_built_in(name); });
  }

  void containers(const Tree& main) {
    for (const char* key : {"envFrom", "imagePullPolicy", "lifecycle"})
      take(key, value_at(main, {key}));
    if (row_of(spec_.component).uses_readiness_probe)
      readiness_probe(value_at(main, {"readinessProbe"}));
    const auto is_additional = [&](const Tree& one) {
      return !is_built_in(text_at(one, {"name"}));
    };
    take_mapping(spec_.pod_template, "additionalContainers",
                 Tree::list(filtered(items_of(pod_.find("containers")), is_additional)), "");
    for (const Sidecar& sidecar : kSidecars) {
      if (sidecar.component == spec_.component && !sidecar.switch_key.empty())
        take(std::string(sidecar.switch_key),
             Tree::boolean(item_named(pod_.find("containers"), sidecar.name) != nullptr));
    }
    if (const Tree* variable = item_named(main.find("env"), "CAPACITY");
        variable != nullptr && row_of(spec_.component).is_store())
      store_capacity(text_at(*variable, {"value"}));
    const Tree& zone = value_at(or_null(item_named(main.find("env"), "TZ")), {"value"});
    if (!spec_.shown.contains("config.tz")) take("timezone", zone);
    if (row_of(spec_.component).script_in_config_map) {
      // These components get the time zone as it is written, so "UTC" differs from no value.
      put_field(spec_.pod_template, "timezone", canonical(zone));
    } else if (const std::string command = canonical(value_at(main, {"command"}));
               mentions_any(command, "/data0/config.toml /cdc")) {
      script_version(spec_.pod_template, mentions_any(command, "ARGS="));
    }
  }

  /// The operator writes limits.storage as "80GB" or "76293MB", in binary units, and none as "0".
  void store_capacity(std::string_view text) {
    const std::string key = "limits.storage";
    const std::string_view digits = text.substr(0, text.find_first_of("GM"));
    const std::int64_t mib = std::int64_t{parse_count<std::int32_t>(digits).value_or(0)} *
                             (text.ends_with("GB") ? 1024 : 1);
    if (mib == parse_count<std::int64_t>(lookup(spec_.pod_template, key)).value_or(0) >> 20) return;
    spec_.pod_template.erase(key);
    spec_.shown.erase(key);
    if (mib == 0) return;
    spec_.pod_template[key] = std::to_string(mib << 20);
    spec_.shown[key] = kube::format_bytes(mib << 20);
  }

  /// The operator derives the selector itself, and its releases before v1.6 have no maxSkew.
  void topology_spread() {
    const std::string key = "topologySpreadConstraints";
    Tree own = Tree::list(items_of(pod_.find(key)));
    for (Tree& one : own.items()) erase_keys(&one, "labelSelector whenUnsatisfiable");
    take_mapping(spec_.pod_template, key, own,
                 spec_.shown.contains(key + "[0].maxSkew") ? "matchLabels" : "maxSkew");
  }

  /// A default value counts as written only if the spec has it too.
  void readiness_probe(const Tree& probe) {
    Tree own = Tree::map();
    if (probe.find("exec") != nullptr) own.set("type", Tree::string("command"));
    if (probe.is_map() && spec_.component != Component::Tidb) own.set("type", Tree::string("tcp"));
    for (const auto& [key, fallback] :
         {std::pair{"initialDelaySeconds", 10}, {"periodSeconds", 0}}) {
      const std::int64_t seconds = value_at(probe, {key}).as_int().value_or(0);
      if (probe.is_map() &&
          (seconds != fallback || spec_.shown.contains(fmt::format("readinessProbe.{}", key))))
        own.set(key, Tree::integer(seconds));
    }
    take("readinessProbe", own);
  }

  /// The operator's own containers set sysctls, prepare TiFlash, or copy TiDB's startup probe.
  void init_containers(const Tree& main) {
    Tree own = Tree::list();
    Tree probe;
    for (const Tree& one : items_of(pod_.find("initContainers"))) {
      const std::string name = text_at(one, {"name"});
      const bool sets_sysctls =
          canonical(value_at(one, {"command"})).find("sysctl -w") != std::string::npos &&
          text_at(applied_, {"metadata", "annotations", "tidb.pingcap.com/sysctl-init"}) == "true";
      if (mentions_any(canonical(value_at(one, {"args"})), "/var/lib/customized-startup-probe")) {
        probe = value_at(main, {"startupProbe"});
        Tree arguments = Tree::list(items_of(probe.at({"exec", "command"})));
        if (arguments.items().empty()) return;
        arguments.items().erase(arguments.items().begin());
        erase_keys(&probe, "exec");
        probe.set("args", arguments);
        probe.set("binaryName", Tree::string(name));
        probe.set("image", value_at(one, {"image"}));
      } else if (!is_listed("init sysctl", name) ||
                 !(sets_sysctls || spec_.component == Component::Tiflash)) {
        own.items().push_back(one);
      }
    }
    take_mapping(spec_.pod_template, "initContainers", own, "");
    // The operator does not pass these two settings on.
    take_mapping(spec_.pod_template, "customizedStartupProbe", probe,
                 "initialDelaySeconds successThreshold");
  }

  /// PD's client certificate is not compared, because an annotation can keep it from the pods.
  void tls() {
    const auto compare = [&](const std::string& key, const std::string& volume) {
      const bool is_mounted = item_named(pod_.find("volumes"), volume) != nullptr;
      if (is_mounted != spec_.pod_template.contains(key) &&
          !contains(names_in(spec_, "additionalVolumes"), volume))
        take(key, is_mounted ? Tree::map({{"enabled", Tree::boolean(true)}}) : Tree());
    };
    compare("tlsCluster", fmt::format("{}-tls", name_of(spec_.component)));
    if (spec_.component == Component::Tidb) compare("tlsClient", "tidb-server-tls");
  }

  void script_version(Fields& fields, bool is_v2) {
    replace(fields, "startScriptVersion", is_v2 ? Tree::string("v2") : Tree());
  }

  void files(const Tree& data) {
    auto config = doc::parse_toml(text_at(data, {"config-file"}));
    if (config) erase_added_default(name_of(spec_.component), *config);
    if (config && data.find("config-file-overlay") == nullptr)
      take_mapping(spec_.config, "config", *config, kOperatorSettings);
    const std::string script = text_at(data, {"startup-script"});
    script_version(spec_.config, mentions_any(script, "_POD_NAME="));
    if (spec_.component == Component::Tikv)
      replace(spec_.config, "enableDynamicConfiguration",
              Tree::boolean(mentions_any(script, "--advertise-status-addr")));
  }

  const Tree& applied_;
  const Tree& pod_;
  SetSpec& spec_;
};

}  // namespace

void overlay_applied_template(const KubeStatefulSet& statefulset,
                              const std::vector<Tree>& config_maps, SetSpec& spec) {
  if (is_listed("pd ticdc tidb tiflash tikv", name_of(spec.component)))
    AppliedTemplate(statefulset.applied_template, spec).overlay(config_maps);
}

namespace {

void replace_field(Fields& fields, const std::string& key, std::string value) {
  fields.erase(key);
  put_field(fields, key, std::move(value));
}

/// The operator merges an additional container into the main one if it has the same name.
bool is_patched(const SetSpec& spec) {
  return contains(names_in(spec, "additionalContainers"), name_of(spec.component));
}

void overlay_container(const Tree& container, SetSpec& spec) {
  Diagnostics ignored;  // kubectl prints no quantity that Kubernetes would not read
  if (const std::string image = text_of(container.find("image")); !image.empty()) {
    spec.image = image;
    spec.pod_template["image"] = image;
    spec.shown["image"] = image;
    append_once(spec.observed, "image");
    spec.version = image_tag(image).value_or(spec.version);
  }
  const Tree* resources = container.find("resources");
  if (resources == nullptr) return;
  for (const char* key : {"requests", "limits"}) {
    const Tree* amounts = resources->find(key);
    replace_field(spec.pod_template, key,
                  amounts == nullptr ? "" : canonical_quantities(*amounts, "", "storage", ignored));
    // The size of the volume is a request of the component, but not of its container.
    auto storage = spec.shown.extract(std::string(key) + ".storage");
    observe(spec, key, amounts);
    spec.shown.insert(std::move(storage));
  }
  if (const Tree* requests = resources->find("requests"))
    FieldReader(requests, "", ignored)
        .cpu_and_memory(spec.placement.cpu_milli, spec.placement.memory_bytes);
}

/// The operator sets these itself, and drops the user's variables of the same names.
bool is_operator_variable(std::string_view name) {
  return is_listed(
      "BINLOG_ENABLED CAPACITY CLUSTER_NAME HEADLESS_SERVICE_NAME HOSTNAME NAMESPACE "
      "PEER_SERVICE_NAME POD_NAME SERVICE_NAME SET_NAME SLOW_LOG_FILE TZ",
      name);
}

/// The user's variables in flattened fields, in order and without what the API server fills in.
std::vector<std::string> variables_in(const Fields& fields) {
  std::vector<std::string> values;
  for (std::size_t i = 0; fields.contains(fmt::format("env[{}].name", i)); ++i) {
    const auto at = [&](const char* key) {
      return lookup(fields, fmt::format("env[{}].{}", i, key));
    };
    if (is_operator_variable(at("name"))) continue;
    for (const char* key :
         {"name", "value", "valueFrom.configMapKeyRef.name", "valueFrom.configMapKeyRef.key",
          "valueFrom.secretKeyRef.name", "valueFrom.secretKeyRef.key"})
      values.push_back(at(key));
  }
  return values;
}

void overlay_env(const Tree& env, SetSpec& spec) {
  const Tree own = Tree::list(filtered(env.items(), [](const Tree& variable) {
    return !is_operator_variable(text_at(variable, {"name"}));
  }));
  Fields running;
  flatten(own, "env", running);
  if (variables_in(running) == variables_in(spec.shown)) return;
  replace_field(spec.pod_template, "env", canonical(own));
  observe(spec, "env", own.items().empty() ? nullptr : &own);
}

/// Whether a pod of an older revision was created from the desired template, judged by its image,
/// requests and limits. False if `running` and `desired` differ in a field that a pod does not
/// show.
bool shows_template_of(const KubePod& pod, const SetSpec& running, const SetSpec& desired) {
  const Tree* container = item_named(pod.spec.find("containers"), name_of(running.component));
  if (container == nullptr || container->find("image") == nullptr) return false;
  SetSpec own = running;
  overlay_container(*container, own);
  // Kubernetes copies a pod's limits to the requests that it lacks.
  const auto amounts = [](const SetSpec& spec, const char* key) {
    return lookup(spec.pod_template, key);
  };
  if (amounts(desired, "requests").empty() && amounts(own, "requests") == amounts(own, "limits"))
    own.pod_template.erase("requests");
  std::vector<std::string> shown{"image"};
  if (container->find("resources") != nullptr) shown = {"image", "requests", "limits"};
  // A group names its version, and an image only where it has a tag of its own.
  if (running.pod_template.contains("version")) {
    own.pod_template["version"] = own.version;
    shown.emplace_back("version");
    if (!running.pod_template.contains("image")) own.pod_template.erase("image");
  }
  const auto is_shown = [&](const std::string& field) { return contains(shown, field); };
  return std::ranges::all_of(restart_fields(running, desired), is_shown) &&
         std::ranges::none_of(restart_fields(own, desired), is_shown) &&
         !restart_fields(own, running).empty();
}

}  // namespace

namespace {

/// Only a replacement changes which PVC templates a StatefulSet has.
void overlay_claim_list(const Tree& claims, SetSpec& spec) {
  const std::string_view data = row_of(spec.component).data_volume;
  if (claims.items().empty() && !data.empty()) return;

  spec.claim_templates.clear();
  std::erase_if(spec.placement.claims, [&](const auto& claim) { return claim.name != data; });
  for (const Tree& claim : claims.items()) {
    const std::string& name =
        spec.claim_templates.emplace_back(text_at(claim, {"metadata", "name"}));
    if (name == data) continue;
    spec.placement.claims.push_back({.name = name, .access_modes = {"ReadWriteOnce"}});
    if (const Tree* storage_class = claim.at({"spec", "storageClassName"}))
      spec.placement.claims.back().storage_class = storage_class->text();
  }
}

}  // namespace

void overlay_running_template(const KubeStatefulSet& statefulset, SetSpec& spec) {
  const Tree& pod_spec = statefulset.pod_spec;
  const Tree* container = item_named(pod_spec.find("containers"), name_of(spec.component));
  if (container != nullptr && !is_patched(spec)) {
    overlay_container(*container, spec);
    if (const Tree* env = container->find("env")) overlay_env(*env, spec);
  }
  if (const Tree* volume = item_named(pod_spec.find("volumes"), "config")) {
    // The operator's digest has 7 characters, and that of the Helm chart has 8.
    const std::string name = text_at(*volume, {"configMap", "name"});
    spec.has_config_digest = name.size() == spec.config_map.size() + 8 || name.ends_with("-new");
  }
  // A complete dump always shows the scheduler; only then does a missing key mean "none".
  const bool complete = pod_spec.find("schedulerName") != nullptr;
  for (const char* key :
       {"nodeSelector", "affinity", "tolerations", "schedulerName", "priorityClassName"}) {
    const Tree* value = pod_spec.find(key);
    if (value == nullptr && !complete) continue;
    const bool is_default = value != nullptr && value->text() == "default-scheduler";
    replace_field(spec.pod_template, key, value == nullptr || is_default ? "" : canonical(*value));
    observe(spec, key, value);
  }
  if (complete && spec.may_replace_volumes) overlay_claim_list(statefulset.claims, spec);
  Diagnostics ignored;
  for (const Tree& claim : statefulset.claims.items()) {
    const std::string name = text_at(claim, {"metadata", "name"});
    const auto bytes =
        quantity_units(claim.at({"spec", "resources", "requests", "storage"}), "", ignored);
    if (auto* other = find_by(spec.placement.claims, name, &kube::ClaimRequest::name))
      other->bytes = bytes.value_or(other->bytes);
    if (name != row_of(spec.component).data_volume) continue;
    spec.storage_class = text_of(claim.at({"spec", "storageClassName"}));
    spec.storage_bytes = bytes;
  }
}

SetSpec spec_of_pod(const KubePod& pod, const std::vector<Tree>& config_maps, SetSpec spec) {
  spec.observed.clear();
  const Tree* container = item_named(pod.spec.find("containers"), name_of(spec.component));
  if (container != nullptr && !is_patched(spec)) overlay_container(*container, spec);
  const Tree applied = Tree::map({{"spec", pod.spec}});
  if (!spec.group) AppliedTemplate(applied, spec).overlay_files(config_maps);
  return spec;
}

LivePod observed_pod(const KubePod& kube, const LiveSet& set, const ClusterSpec& desired) {
  LivePod pod = kube.pod;
  pod.updated =
      set.update_revision.empty() || pod.revision.empty() || pod.revision == set.update_revision;
  const SetSpec* spec = desired.find(set.component, set.name);
  pod.has_wished = !pod.updated && spec != nullptr && shows_template_of(kube, set.spec, *spec);

  const std::vector<doc::Tree>& volumes = items_of(kube.spec.find("volumes"));
  std::vector<std::string> templates;
  for (const doc::Tree& volume : volumes) {
    const std::string claim = text_at(volume, {"persistentVolumeClaim", "claimName"});
    if (claim.ends_with("-" + pod.name))
      templates.push_back(claim.substr(0, claim.size() - pod.name.size() - 1));
  }
  // A shortened object may list no volume, or not even the one for the data.
  if (row_of(set.component).data_volume.empty() ? !volumes.empty() : !templates.empty())
    pod.claim_templates = std::move(templates);
  return pod;
}

}  // namespace ballast::tidb
