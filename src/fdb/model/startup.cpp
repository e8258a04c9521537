// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/model/startup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "core/contains.hpp"
#include "core/notations.hpp"
#include "fdb/model/custom_parameter.hpp"

namespace ballast::fdb {
namespace {

using ValueState = StartValue::State;

constexpr const char* kMonitorPath = "containers[foundationdb]";
constexpr const char* kSidecarPath = "containers[foundationdb-kubernetes-sidecar]";
constexpr const char* kInitPath = "initContainers[foundationdb-kubernetes-init]";
constexpr std::string_view kLabelPrefix = "NODE_LABEL_";

/// The operator sets these for its own arguments, and no locality of the model depends on them.
constexpr auto kOperatorVariables = std::to_array<std::string_view>(
    {"FDB_PUBLIC_IP", "FDB_POD_IP", "FDB_DNS_NAME", "FDB_CLUSTER_FILE", "FDB_TLS_CA_FILE",
     "FDB_NETWORK_OPTION_TRACE_LOG_GROUP", "FDB_NETWORK_OPTION_TRACE_ENABLE",
     "STORAGE_SERVERS_PER_POD", "LOG_SERVERS_PER_POD", "BINARY_DIR"});

StartValue literal_value(const std::string& text) { return {ValueState::Known, text, "=" + text}; }

StartValue unknown_value(std::string source) {
  return {ValueState::Unknown, "", std::move(source)};
}

/// The monitor learned to watch its node in 7.1.62 and 7.3.48.
bool can_watch_node(const Version& version) {
  return version >= Version{7, 3, 48} ||
         (version >= Version{7, 1, 62} && version < Version{7, 2, 0});
}

/// The variable that a custom parameter takes its value from, or empty. The operator recognizes one
/// only at the start of the value.
std::string variable_in(std::string_view value) {
  if (!value.starts_with('$')) return "";
  const std::size_t first = value.find_first_not_of('$');
  if (first == std::string_view::npos) return "";
  return std::string(value.substr(first, value.find_last_not_of('$') + 1 - first));
}

}  // namespace

PodEnvironment::PodEnvironment(const Cluster& cluster, const ClusterSpec& built_from,
                               const ProcessGroup& group, const std::set<std::string>* injected)
    : cluster_(cluster),
      spec_(built_from),
      group_(group),
      pod_(group.pod.value()),
      injected_(injected),
      is_whole_(pod_.fields &&
                pod_.fields->contains(fmt::format("{}.env[FDB_MACHINE_ID].name",
                                                  is_split() ? kSidecarPath : kMonitorPath))),
      leaves_(is_whole_ ? *pod_.fields : built_from.of(group.process_class).pod.fields) {}

const std::string* PodEnvironment::leaf(const std::string& path) const {
  const auto found = leaves_.find(path);
  return found == leaves_.end() ? nullptr : &found->second;
}

bool PodEnvironment::has_leaves(const std::string& prefix) const {
  const auto next = leaves_.lower_bound(prefix);
  return next != leaves_.end() && next->first.starts_with(prefix);
}

/// `list` is the path of a container's `command` or `args`.
bool PodEnvironment::passes(const std::string& list, std::string_view argument) const {
  for (auto item = leaves_.lower_bound(list);
       item != leaves_.end() && item->first.starts_with(list); ++item) {
    if (item->second == argument) return true;
  }
  return false;
}

bool PodEnvironment::is_substituted(const std::string& name) const {
  if (is_sidecar_default(name)) return true;
  return is_whole_ ? passes(fmt::format("{}.args", kSidecarPath), name)
                   : contains(spec_.sidecar_variables, name);
}

/// The operator overwrites the container's `args`, so the flag survives only in `command`.
bool PodEnvironment::watches_node() const {
  if (!can_watch_node(parse_version(pod_.version).value_or(spec_.version))) return false;
  const std::string command = fmt::format("{}.command", kMonitorPath);
  if (passes(command, "--enable-node-watch") || passes(command, "--enable-node-watch=true"))
    return true;
  const std::string variable = fmt::format("{}.env[ENABLE_NODE_WATCH].", kMonitorPath);
  const std::string* value = leaf(variable + "value");
  if (value == nullptr) return has_leaves(variable + "valueFrom");
  return go_bool(*value) == true;
}

/// `path` is a field of the downward API.
StartValue PodEnvironment::of_field(const std::string& path) const {
  const auto known = [&](const std::string& text) {
    return text.empty() ? unknown_value(path) : StartValue{ValueState::Known, text, path};
  };
  if (path == "spec.nodeName") return known(pod_.node);
  if (path == "metadata.name") return known(pod_.name);
  if (path == "metadata.namespace") return known(cluster_.name_space);
  if (path == "spec.serviceAccountName") {
    const std::string* account = leaf("serviceAccountName");
    return known(account == nullptr ? "default" : *account);
  }
  const PodTemplate& own = spec_.of(group_.process_class).pod;
  for (const auto& [kind, pairs] : {std::pair("labels", &own.labels),
                                    {"labels", &spec_.match_labels},
                                    {"labels", &pod_.labels},
                                    {"annotations", &own.annotations},
                                    {"annotations", &pod_.annotations}}) {
    for (const auto& [key, value] : *pairs) {
      if (path == fmt::format("metadata.{}['{}']", kind, key)) return known(value);
    }
  }
  // An admission plugin may add any other label or annotation.
  return unknown_value(path);
}

StartValue PodEnvironment::of_node_label(const std::string& name) const {
  const auto node = cluster_.node_labels.find(pod_.node);
  // Every real node has labels, so one without any was cut down by hand.
  if (node == cluster_.node_labels.end() || node->second.empty()) return unknown_value(name);
  const std::string* value = label_behind(node->second, name);
  if (value != nullptr) return {ValueState::Known, *value, name};
  // A running monitor keeps the value of a label that was removed.
  if (const auto& reported = pod_.reported_variables) {
    if (reported->contains(name)) return {ValueState::Known, reported->at(name), name};
  } else if (!group_.processes.empty() && !group_.carried.has(Condition::IncorrectConfigMap) &&
             contains(configured_variables(cluster_.spec, group_.process_class), name)) {
    return unknown_value(name);
  }
  return {ValueState::NoLabel, "", name};
}

/// A variable that the operator adds unless the template defines it.
std::optional<StartValue> PodEnvironment::of_operator(const std::string& name) const {
  if (contains(kOperatorVariables, name)) return unknown_value(name);
  if (is_whole_) return std::nullopt;
  const FaultDomain& domain = spec_.fault_domain;
  const bool has_fake_zones = domain.key == "foundationdb.org/none";
  if (name == "FDB_INSTANCE_ID") return literal_value(group_.id);
  if (name == "FDB_MACHINE_ID") return of_field(has_fake_zones ? "metadata.name" : "spec.nodeName");
  if (name == "FDB_ZONE_ID") {
    if (has_fake_zones) return of_field("metadata.name");
    if (domain.key == "foundationdb.org/kubernetes-cluster") return literal_value(domain.value);
    if (domain.value_from.starts_with('$')) return std::nullopt;
    return of_field(domain.value_from.empty() ? "spec.nodeName" : domain.value_from);
  }
  if (is_split()) return std::nullopt;
  if (name == "FDB_NODE_NAME") return of_field("spec.nodeName");
  if (name == "FDB_POD_NAME") return of_field("metadata.name");
  if (name == "FDB_POD_NAMESPACE") return of_field("metadata.namespace");
  return std::nullopt;
}

StartValue PodEnvironment::of_container(const std::string& container,
                                        const std::string& name) const {
  const std::string entry = fmt::format("{}.env[{}].", container, name);
  if (const std::string* field = leaf(entry + "valueFrom.fieldRef.fieldPath"))
    return of_field(*field);
  if (has_leaves(entry + "valueFrom"))
    return {ValueState::Unknown, fmt::format("<value of {}>", name), entry};
  if (const std::string* value = leaf(entry + "value"))
    return value->find("$(") == std::string::npos ? literal_value(*value) : unknown_value(*value);
  if (has_leaves(entry)) return literal_value("");
  if (auto value = of_operator(name)) return *value;
  if (name == "HOSTNAME") return of_field("metadata.name");
  // A file, a ConfigMap or a wrapper script may define anything.
  const bool is_open =
      has_leaves(container + ".envFrom") || has_leaves(container + ".env[ADDITIONAL_ENV_FILE]") ||
      has_leaves(container + ".command") || (injected_ != nullptr && injected_->contains(name));
  return is_open ? unknown_value(name) : StartValue{ValueState::Unset, "", "unset " + name};
}

StartValue PodEnvironment::substitute(const std::string& name) const {
  if (is_split()) {
    if (!is_substituted(name)) return literal_value("$" + name);
    StartValue value = of_container(kSidecarPath, name);
    const bool is_empty = value.is_missing() || (value.is_known() && value.text.empty());
    return is_empty && name == "FDB_ZONE_ID" ? substitute("FDB_MACHINE_ID") : value;
  }
  StartValue own = of_container(kMonitorPath, name);
  if (!name.starts_with(kLabelPrefix) || !watches_node()) return own;
  // A label of the node takes precedence over a variable of the container.
  StartValue label = of_node_label(name);
  return label.is_missing() && !own.is_missing() ? own : label;
}

StartValue PodEnvironment::report(const std::string& name, const ClusterSpec& active) const {
  const bool is_listed = is_split()
                             ? is_substituted(name)
                             : contains(configured_variables(active, group_.process_class), name);
  StartValue value = is_listed ? substitute(name) : literal_value("");
  return value.state == ValueState::Unset ? literal_value("") : value;
}

std::string PodEnvironment::advice(const std::string& name, const StartValue& value) const {
  if (value.state == ValueState::NoLabel)
    return "the node has no such label. Label the node, or keep the pods off it";
  const ProcessClass c = group_.process_class;
  const std::string where =
      spec_.of(c).pod_is_general
          ? "the general pod template"
          : fmt::format("the pod template of class {}, which replaces the general one",
                        fdb::name(c));
  if (name == "FDB_ZONE_ID" && !is_split())
    return "the operator does not set it while faultDomain.valueFrom names a variable";
  if (is_split())
    return "sidecarVariables lists it. Set it for the init container and the sidecar in " + where;
  if (!name.starts_with(kLabelPrefix))
    return "nothing sets it. Set it for the container foundationdb in " + where;
  if (!can_watch_node(parse_version(pod_.version).value_or(spec_.version)))
    return "the monitor reads node labels only from 7.1.62 and 7.3.48 on. Upgrade first";
  return "the monitor does not watch its node. Set ENABLE_NODE_WATCH=true for the container "
         "foundationdb in " +
         where;
}

std::string PodEnvironment::rejection(const ClusterSpec& spec) const {
  const auto explain = [&](const std::string& name, const StartValue& value) {
    return fmt::format("the variable {} is missing, because {}", name, advice(name, value));
  };
  if (!is_split()) {
    for (const std::string& name : configured_variables(spec, group_.process_class)) {
      if (const StartValue value = substitute(name); value.is_missing())
        return explain(name, value);
    }
    return "";
  }
  // sidecar.py fails on a listed variable that is not set, even if no argument uses it.
  for (const std::string& name : spec_.sidecar_variables) {
    if (is_sidecar_default(name) || !is_substituted(name)) continue;
    for (const char* container : {kInitPath, kSidecarPath}) {
      if (const StartValue value = of_container(container, name); value.is_missing())
        return explain(name, value);
    }
  }
  return "";
}

bool is_sidecar_default(std::string_view name) {
  constexpr auto kDefaults = std::to_array<std::string_view>(
      {"FDB_PUBLIC_IP", "FDB_POD_IP", "FDB_MACHINE_ID", "FDB_ZONE_ID", "FDB_INSTANCE_ID",
       "FDB_DNS_NAME", "BINARY_DIR"});
  return contains(kDefaults, name);
}

std::string zone_variable(const ClusterSpec& spec) {
  const std::string& source = spec.fault_domain.value_from;
  return source.starts_with('$') ? source.substr(1) : "FDB_ZONE_ID";
}

std::vector<std::string> configured_variables(const ClusterSpec& spec, ProcessClass c) {
  std::vector<std::string> names = {"FDB_INSTANCE_ID", "FDB_MACHINE_ID", zone_variable(spec)};
  for (const std::string& parameter : spec.of(c).custom_parameters) {
    std::string name = variable_in(split_parameter(parameter).value.value_or(""));
    if (!name.empty()) append_once(names, std::move(name));
  }
  return names;
}

Localities localities_of(const ClusterSpec& spec, const PodEnvironment& environment) {
  // Custom parameters follow the operator's arguments, and fdbserver keeps the last value.
  const auto locality = [&](std::string_view key, const std::string& by_operator) {
    const std::string text = spec.parameter(environment.process_class(), key, by_operator);
    const std::string name = variable_in(text);
    return name.empty() ? literal_value(text) : environment.substitute(name);
  };
  // For the unified image, the operator writes these fields as literal arguments, in which the
  // monitor replaces no variable (internal/monitor_conf.go). The sidecar replaces any.
  const auto field = [&](std::string_view key, const std::string& value) {
    const bool is_literal = spec.image_type == ImageType::Unified &&
                            spec.parameter(environment.process_class(), key, "").empty();
    return is_literal ? literal_value(value) : locality(key, value);
  };
  return {locality("locality_zoneid", "$" + zone_variable(spec)),
          locality("locality_machineid", "$FDB_MACHINE_ID"),
          field("locality_data_hall", spec.data_hall), field("locality_dcid", spec.data_center)};
}

const std::string* label_behind(const std::map<std::string, std::string>& labels,
                                std::string_view name) {
  if (!name.starts_with(kLabelPrefix)) return nullptr;
  name.remove_prefix(kLabelPrefix.size());
  // The monitor keeps every other character, including a hyphen.
  const auto as_in_name = [](char c) {
    return c == '/' || c == '.' ? '_'
                                : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  };
  for (const auto& [key, value] : labels) {
    if (std::ranges::equal(key, name, {}, as_in_name)) return &value;
  }
  return nullptr;
}

std::set<std::string> injected_variables(const Cluster& cluster) {
  std::set<std::string> names;
  PerClass<bool> is_seen{};
  for (const ProcessGroup& group : cluster.groups) {
    const ProcessClass c = group.process_class;
    if (is_seen[index(c)] || !group.pod || group.processes.empty() || group.conditions.any())
      continue;
    is_seen[index(c)] = true;
    ProcessGroup templated = group;
    templated.pod->fields.reset();
    const PodEnvironment environment(cluster, cluster.spec, templated);
    std::vector<std::string> used = configured_variables(cluster.spec, c);
    append_all(used, cluster.spec.sidecar_variables);
    for (const std::string& name : used) {
      const auto& reported = group.pod->reported_variables;
      if (environment.substitute(name).state == ValueState::Unset &&
          (!reported || reported->contains(name)))
        names.insert(name);
    }
  }
  return names;
}

}  // namespace ballast::fdb
