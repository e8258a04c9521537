// SPDX-License-Identifier: BSD-2-Clause
// The fields that reach the pods.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

// Which fields reach the pods of a v1 component.

namespace {

using doc::Tree;

/// Empty strings and lists are zero values in Go, so they do not override the cluster level.
bool is_set(const Tree* value) {
  if (value == nullptr || value->is_null()) return false;
  return value->is_map() || !value->items().empty() || !value->text().empty();
}

}  // namespace

bool is_pod_field(const Field* field) {
  return field != nullptr && (field->effect == Effect::Restart || field->effect == Effect::Config);
}

void put_field(Fields& fields, const std::string& key, std::string text) {
  if (!text.empty()) fields[key] = std::move(text);
}

Fields canonical_fields(const Tree& map) {
  Fields fields;
  for (const auto& [key, value] : map.entries()) put_field(fields, key, canonical(value));
  return fields;
}

bool FieldValue::is_default() const {
  return canonical(value).empty() || (value.is_scalar() && value.text() == field->fallback);
}

std::vector<FieldValue> pod_fields(std::string_view component, const Tree& block,
                                   const Tree& spec) {
  std::vector<FieldValue> result;
  const auto own = [&](std::string_view name) {
    return std::ranges::find(result, name, [](const FieldValue& one) { return one.field->name; });
  };
  for (const auto& [key, value] : block.entries()) {
    const Field* field = find_field(Scope::Component, key, component);
    if (is_pod_field(field) && is_set(&value)) result.push_back({field, value});
  }
  for (const auto& [key, value] : spec.entries()) {
    const Field* field = find_field(Scope::TidbCluster, key, component);
    if (!is_pod_field(field) || !is_set(&value)) continue;
    const auto found = own(key);
    if (found == result.end()) {
      result.push_back({field, value});
    } else if (is_listed("annotations labels nodeSelector", key)) {
      found->value = doc::merged(value, found->value);
    }
  }
  if (component == "tidb" && is_set(spec.find("pump")) && own("binlogEnabled") == result.end())
    result.push_back({find_field(Scope::Component, "binlogEnabled"), Tree::boolean(true)});
  return result;
}

namespace {

constexpr std::string_view kPreferAddresses = "PreferPDAddressesOverDiscovery";
constexpr std::string_view kWaitForIp = "WaitForDnsNameIpMatch";

bool is_microservice(std::string_view component) {
  const ComponentRow* row = find_row(component);
  return row != nullptr && row->is_microservice();
}

bool runs_microservices(const Tree& spec) {
  return text_at(spec, {"pd", "mode"}) == "ms" && !value_at(spec, {"pdms"}).is_null();
}

bool has_script_v2(std::string_view component, const Tree& spec) {
  return text_of(spec.find("startScriptVersion")) == "v2" || is_microservice(component) ||
         (component == "pd" && runs_microservices(spec));
}

bool has_script_flag(std::string_view component, const Tree& spec, std::string_view flag) {
  return has_script_v2(component, spec) &&
         std::ranges::any_of(items_of(spec.find("startScriptV2FeatureFlags")),
                             [&](const Tree& one) { return one.text() == flag; });
}

bool has_sidecar(std::string_view component, const Tree& block) {
  return std::ranges::any_of(kSidecars, [&](const Sidecar& sidecar) {
    return name_of(sidecar.component) == component && is_enabled(sidecar, block);
  });
}

bool has_client_tls(const Tree& spec) { return is_true(spec.at({"tidb", "tlsClient", "enabled"})); }

class InputBuilder {
 public:
  InputBuilder(std::string_view component, const Tree& block, const Tree& spec)
      : component_(component), row_(find_row(component)), block_(block), spec_(spec) {}

  PodInputs build() {
    for (const FieldValue& one : pod_fields(component_, block_, spec_)) {
      const Field& field = *one.field;
      if (field.condition != Condition::Derived && !one.is_default() &&
          is_met(field.condition, component_, block_, spec_))
        (field.effect == Effect::Config ? config() : pod()).set(field.name, one.value);
    }
    dns_policy();
    probe("readinessProbe");
    helper();
    timezone();
    tls();
    if (is("discovery")) {
      probe("livenessProbe");
      discovery();
    } else {
      start_script();
      command_line_settings();
    }
    return std::move(inputs_);
  }

 private:
  [[nodiscard]] bool is(std::string_view components) const {
    return is_listed(components, row_ != nullptr ? row_->key() : component_);
  }
  [[nodiscard]] bool has_trait(bool ComponentRow::* trait) const {
    return row_ != nullptr && row_->*trait;
  }
  Tree& pod() { return inputs_.pod_template; }
  Tree& config() { return inputs_.config; }

  static void put(Tree& into, std::string_view key, const Tree& value,
                  std::string_view fallback = {}) {
    if (!canonical(value).empty() && !(value.is_scalar() && value.text() == fallback))
      into.set(key, value);
  }
  static void put_flag(Tree& into, std::string_view key, bool is_on) {
    if (is_on) into.set(key, Tree::boolean(true));
  }

  /// The first value that is not null.
  static const Tree& first_of(const Tree& preferred, const Tree& fallback) {
    return preferred.is_null() ? fallback : preferred;
  }

  void dns_policy() {
    const bool uses_host = pod().find("hostNetwork") != nullptr;
    if (text_of(pod().find("dnsPolicy")) ==
        (uses_host ? "ClusterFirstWithHostNet" : "ClusterFirst"))
      pod().erase("dnsPolicy");
  }

  /// TiDB always has a readiness probe. The others get a TCP probe, whatever its type says.
  void probe(std::string_view key) {
    Tree probe = value_at(block_, {key});
    if (!probe.is_map() || !(is("discovery") || has_trait(&ComponentRow::uses_readiness_probe)))
      return;
    if (!is("tidb") || text_of(probe.find("type")) != "command") probe.erase("type");
    if (!is("tidb")) probe.set("type", Tree::string("tcp"));
    put(pod(), key, probe);
  }

  /// The helper image runs the log tailers and the sysctl init container. TiDB's slowLogTailer is
  /// the older place for its settings, and it applies to all components.
  void helper() {
    if (Tree* tailer = pod().find("slowLogTailer"); tailer != nullptr && tailer->is_map()) {
      tailer->erase("image");
      tailer->erase("imagePullPolicy");
    }
    const auto setting = [&](std::string_view key) -> const Tree& {
      return first_of(value_at(spec_, {"helper", key}),
                      value_at(spec_, {"tidb", "slowLogTailer", key}));
    };
    const bool sets_sysctls =
        has_trait(&ComponentRow::sets_sysctls) &&
        text_at(pod(), {"annotations", "tidb.pingcap.com/sysctl-init"}) == "true" &&
        !items_of(pod().at({"podSecurityContext", "sysctls"})).empty();
    Tree used = Tree::map();
    if (sets_sysctls || has_sidecar(component_, block_)) put(used, "image", setting("image"));
    if (has_sidecar(component_, block_)) {
      put(used, "imagePullPolicy",
          first_of(setting("imagePullPolicy"), value_at(spec_, {"imagePullPolicy"})),
          "IfNotPresent");
    }
    put(pod(), "helper", used);
  }

  /// Most components get the field as it is written, so "UTC" differs from no value.
  void timezone() {
    if (is("tiproxy") || (is("pump") && !is_true(block_.find("setTimeZone"))) ||
        (is("ticdc") && block_.at({"config", "tz"}) != nullptr))
      return;
    put(pod(), "timezone", value_at(spec_, {"timezone"}),
        is("discovery ticdc tiflash") ? "UTC" : "");
  }

  void tls() {
    const bool has_tls = is_true(spec_.at({"tlsCluster", "enabled"}));
    if (has_tls) pod().set("tlsCluster", Tree::map({{"enabled", Tree::boolean(true)}}));
    if (has_tls && is_true(spec_.at({"tlsCluster", "enableDiscoveryMTLS"})) &&
        (is("discovery pd") || is_true(spec_.find("acrossK8s"))))
      script().set("enableDiscoveryMTLS", Tree::boolean(true));
    // TiDB signs session tokens for TiProxy with its cluster certificate.
    put_flag(config(), "tiproxy",
             has_tls && is("tidb") && value_at(spec_, {"tiproxy", "replicas"}).as_int() > 0);

    if (is("tiproxy") && (has_tls || has_client_tls(spec_)))
      put(pod(), "certLayout", value_at(block_, {"certLayout"}));

    // TiDB Dashboard runs in PD, so PD is a client of TiDB, as TiProxy is.
    if (!has_client_tls(spec_) || !is("pd tidb tiproxy")) return;
    const Tree& client = value_at(spec_, {"tidb", "tlsClient"});
    pod().set("tlsClient", Tree::map({{"enabled", Tree::boolean(true)}}));
    Tree settings = Tree::map();
    if (!is("tidb"))
      put(settings, "skipInternalClientCA", value_at(client, {"skipInternalClientCA"}));
    if (!is("pd") && text_of(block_.find("certLayout")) != "v1")
      put(settings, "disableClientAuthn", value_at(client, {"disableClientAuthn"}));
    put(config(), "tlsClient", settings);
  }

  /// The start script is in the ConfigMap, or else in the command of the container.
  Tree& script() { return has_trait(&ComponentRow::script_in_config_map) ? config() : pod(); }

  void start_script() {
    Tree& addresses = is("tiflash tiproxy") ? config() : script();
    put(addresses, "clusterDomain", value_at(spec_, {"clusterDomain"}));
    if (is("tiproxy")) return;
    put_flag(script(), "acrossK8s", is_true(spec_.find("acrossK8s")));
    if (has_script_v2(component_, spec_)) script().set("startScriptVersion", Tree::string("v2"));
    put_flag(config(), "preferIPv6", is("tiflash tikv") && is_true(spec_.find("preferIPv6")));
    const bool has_arguments =
        is("tikv") ||
        (is("tiflash") &&
         text_at(block_, {"annotations",
                          "tiflash.tidb.pingcap.com/mount-cm-in-tiflash-container"}) == "true");
    put_flag(script(), "enableDynamicConfiguration",
             has_arguments && is_true(spec_.find("enableDynamicConfiguration")));

    const auto has = [&](std::string_view flag) {
      return has_script_flag(component_, spec_, flag);
    };
    if (has(kPreferAddresses) && !is("pump")) {
      const Tree& list = value_at(spec_, {"pdAddresses"});
      // Only TiFlash does not fall back to the PD Service if the list is empty.
      put(addresses, "pdAddresses",
          is("tiflash") && list.items().empty() ? Tree::string("-") : list);
    }
    const bool skips_dns = is("pd") && has("NoWaitDNS");
    const bool is_api_server = is("pd") && runs_microservices(spec_);
    const bool waits_for_ip =
        is("pd pdms tikv") && (has(kWaitForIp) || is_api_server) && !skips_dns;
    Tree flags = Tree::map();
    put_flag(flags, "NoWaitDNS", skips_dns);
    put_flag(flags, kWaitForIp, waits_for_ip);
    put_flag(flags, "BashShebang", is("pd") && has("BashShebang"));
    put(script(), "startScriptV2FeatureFlags", flags);
    // These two settings of PD also reach the scripts of other components.
    if ((is("pd pdms") && !skips_dns) || waits_for_ip)
      put(script(), "startTimeout", value_at(spec_, {"pd", "startTimeout"}), "30");
    if (is("pd pdms") && waits_for_ip)
      put(script(), "initWaitTime", value_at(spec_, {"pd", "initWaitTime"}), "0");
    if (is_api_server) script().set("mode", Tree::string("ms"));
  }

  /// Some settings of TiCDC and Pump are arguments of the process, so the pods always restart for
  /// them. TiCDC mounts a ConfigMap only if it has other settings.
  void command_line_settings() {
    if (!is("pump ticdc")) return;
    Tree arguments = Tree::map();
    bool has_file = is("pump");
    for (const auto& [key, value] : entries_of(block_.find("config"))) {
      if (is_listed(is("pump") ? "log-level" : "gc-ttl log-file log-level tz", key)) {
        arguments.set(key, value);
      } else {
        has_file = true;
      }
    }
    put_flag(pod(), "configMap", has_file && is("ticdc"));
    put(pod(), "config", arguments);
    if (!has_file && value_at(block_, {"config"}).is_map()) config().erase("config");
  }

  /// The other components have their own reader for these.
  void discovery() {
    for (const char* key : {"limits", "requests"}) {
      Tree amounts = value_at(block_, {key});
      if (amounts.is_map()) amounts.erase("storage");
      put(pod(), key, amounts);
    }
  }

  std::string_view component_;
  const ComponentRow* row_;  ///< null for the discovery service
  const Tree& block_;
  const Tree& spec_;
  PodInputs inputs_;
};

}  // namespace

bool is_met(Condition condition, std::string_view component, const Tree& block, const Tree& spec) {
  switch (condition) {
    case Condition::Always:
    case Condition::Derived:
      return true;
    case Condition::ClusterTls:
      return is_true(spec.at({"tlsCluster", "enabled"}));
    case Condition::ClientTls:
      return has_client_tls(spec) && text_of(block.find("certLayout")) != "v1";
    case Condition::Sidecar:
      return has_sidecar(component, block);
    case Condition::RaftLog:
      return is_true(block.find("separateRaftLog"));
    case Condition::RocksDbLog:
      return is_true(block.find("separateRocksDBLog"));
    case Condition::NoSecurityContext:
      return value_at(block, {"securityContext"}).is_null();
    case Condition::ScriptV1:
      return !has_script_v2(component, spec);
  }
  return true;
}

PodInputs pod_inputs(std::string_view component, const Tree& block, const Tree& spec) {
  return InputBuilder(component, block, spec).build();
}

Tree service_inputs(std::string_view component, const Tree& block, const Tree& spec) {
  const Tree& service = value_at(block, {"service"});
  const bool is_tidb = component == "tidb";
  Tree inputs = Tree::map();
  if (is_tidb ? !service.is_map() : component != "pd" && !is_microservice(component)) return inputs;
  inputs.set("type", Tree::string("ClusterIP"));
  for (const Tree& item : items_of(is_tidb ? nullptr : spec.find("services"))) {
    if (text_of(item.find("name")) == component && !text_of(item.find("type")).empty())
      inputs.set("type", *item.find("type"));
  }
  for (const auto& [key, value] : service.entries()) {
    const bool is_used =
        is_tidb
            ? !key.starts_with("loadBalancer") || text_of(service.find("type")) == "LoadBalancer"
            : is_listed("annotations labels loadBalancerIP portName type", key);
    const bool is_default =
        (key == "exposeStatus" && value.as_bool() == true) ||
        (key == "portName" && value.text() == (is_tidb ? "mysql-client" : "client")) ||
        (key == "port" && value.as_int() == 4000) ||
        (key == "statusNodePort" && text_of(service.find("exposeStatus")) == "false");
    if (!is_tidb && is_listed("annotations labels", key)) {
      for (const auto& [name, text] : value.entries()) inputs.set(key + "." + name, text);
    } else if (is_used && !is_default && key != "clusterIP") {  // The cluster IP is immutable.
      inputs.set(key, value);
    }
  }
  if (!is_tidb && text_of(inputs.find("type")) == "ClusterIP") inputs.erase("type");
  return inputs;
}

namespace {

void erase_in_elements(Tree* list, std::string_view keys, std::string_view except_name = {}) {
  if (list == nullptr || !list->is_list()) return;
  for (Tree& item : list->items()) {
    if (except_name.empty() || text_of(item.find("name")) != except_name) erase_keys(&item, keys);
  }
}

/// Most mappings are pointers in the operator's Go types, so an empty one differs from an absent
/// one. The marker keeps that difference in the canonical text.
void mark_empty_mappings(Tree& node) {
  constexpr std::string_view kValueTypes =
      "annotations labels limits matchLabels metadata nodeSelector overlay pod ports probes "
      "requests resources server spec updateStrategy";
  if (node.is_list()) std::ranges::for_each(node.items(), mark_empty_mappings);
  if (!node.is_map()) return;
  for (auto& [key, value] : node.entries()) {
    mark_empty_mappings(value);
    if (value.is_map() && canonical(value).empty() && !is_listed(kValueTypes, key))
      value = Tree::boolean(true);
  }
}

/// The usual single volume adds nothing to the template, with or without its explicit mount.
bool is_plain_data_volume(const Tree& volumes) {
  if (volumes.items().size() != 1 || text_of(volumes.items()[0].find("name")) != "data")
    return false;
  const Tree* mounts = volumes.items()[0].find("mounts");
  return mounts == nullptr || *mounts == Tree::list({Tree::map({{"type", Tree::string("data")}})});
}

void read_restarting_fields(const Tree& group_template, SetSpec& set) {
  Tree metadata = value_at(group_template, {"metadata"});
  erase_keys(&metadata, "name");
  put_field(set.pod_template, "metadata", canonical(metadata));
  flatten(metadata, "metadata", set.shown);
  const Tree& pod = value_at(group_template, {"spec"});
  const Tree fixed = without_reloadable(name_of(set.component), pod);
  for (const auto& [key, value] : fixed.entries()) {
    if (is_listed("config image resources updateStrategy version", key)) continue;
    if (key == "volumes" && is_plain_data_volume(value)) continue;
    put_field(key == "proxyConfig" ? set.config : set.pod_template, key, canonical(value));
    flatten(value_at(pod, {key}), key, set.shown);
  }
}

void read_reloadable_fields(const Tree& group_template, const SetSpec& set, GroupTraits& traits) {
  Tree pod = value_at(group_template, {"spec"});
  // These have several spellings.
  erase_keys(&pod, "image resources updateStrategy");
  erase_in_elements(pod.find("volumes"), "mounts storage");
  put_field(traits.reloadable, "spec", canonical(pod));
  put_field(traits.reloadable, "metadata", canonical(value_at(group_template, {"metadata"})));
  traits.reloadable["storage"] = fmt::format("{}", traits.volume_bytes);
  traits.reloadable["updateStrategy"] = set.config_rollout ? "Restart" : "HotReload";
}

}  // namespace

Tree without_reloadable(std::string_view component, Tree template_spec) {
  Tree& spec = template_spec;
  erase_keys(spec.find("overlay"), "volumeClaims");
  erase_keys(find_below(spec, {"overlay", "pod", "metadata"}), "annotations labels");
  erase_keys(spec.find("server"), "labels");
  if (const ComponentRow* row = find_row(component))
    erase_keys(spec.find(row->group_reloadable_sidecar), "image");
  erase_in_elements(spec.find("volumes"), "storage storageClassName volumeAttributesClassName");
  erase_in_elements(find_below(spec, {"overlay", "pod", "spec", "initContainers"}), "image");
  erase_in_elements(find_below(spec, {"overlay", "pod", "spec", "containers"}), "image", component);
  mark_empty_mappings(spec);
  return template_spec;
}

void read_group_template(const Tree& group_spec, const Tree& cluster, SetSpec& set) {
  const Tree& group_template = value_at(group_spec, {"template"});
  const ComponentRow& row = row_of(set.component);
  GroupTraits& traits = *set.group;
  read_restarting_fields(group_template, set);
  read_reloadable_fields(group_template, set, traits);
  traits.has_template_name = !text_at(group_template, {"metadata", "name"}).empty();
  const Tree& overlay = value_at(group_template, {"spec", "overlay", "pod"});
  traits.overlay_lacks_spec = overlay.is_map() && !value_at(overlay, {"spec"}).is_map();
  for (const auto& [name, port] : value_at(group_template, {"spec", "server", "ports"}).entries()) {
    const std::string number = text_of(port.find("port"));
    if (!number.empty() && !is_listed(row.group_ports, fmt::format("{}={}", name, number)))
      set.service[name] = number;
  }
  set.suspended = is_true(cluster.at({"spec", "suspendAction", "suspendCompute"}));
  if (row.name == "tidb")
    put_field(traits.inherited, "bootstrapSQL",
              canonical(value_at(cluster, {"spec", "bootstrapSQL"})));
  for (const Tree& gate : items_of(cluster.at({"spec", "featureGates"}))) {
    const std::string name = text_of(gate.find("name"));
    traits.reloadable["featureGates"] += name + " ";
    if (name == "FeatureModification") traits.can_modify_gates = true;
    if (!name.empty() && is_listed(row.group_restarting_gates, name))
      traits.gates["featureGates." + name] = "on";
  }
}

void inherit_pd_port(ClusterSpec& cluster) {
  Fields port;
  for (const SetSpec& set : all_sets(cluster)) {
    if (row_of(set.component).is_member() && set.service.contains("client"))
      port["the client port of PD"] = set.service.at("client");
  }
  for (SetSpec& set : all_sets(cluster)) {
    if (is_listed("ticdc tikv", name_of(set.component)))
      set.group->inherited.insert(port.begin(), port.end());
  }
}

}  // namespace ballast::tidb
