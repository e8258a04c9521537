// SPDX-License-Identifier: BSD-2-Clause
// Pods, as kubectl prints them.
#include <fmt/format.h>

#include <algorithm>

#include "ballast/fdb/backend/canonical.hpp"
#include "ballast/fdb/model/address.hpp"
#include "ballast/kube/objects.hpp"

#include "object_fields.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;
using kube::ObjectMeta;

void read_phase(const MapReader& status, Pod& pod) {
  const std::string phase = status.string("phase");
  if (phase == "Pending") pod.phase = Phase::Pending;
  if (phase == "Failed") pod.phase = Phase::Failed;
  if (phase == "Succeeded") pod.phase = Phase::Succeeded;
  for (const MapReader& container : status.children("containerStatuses")) {
    if (!container.flag("ready", true)) pod.is_ready = false;
  }
  if (pod.phase != Phase::Pending) return;
  for (const kube::Condition& condition : kube::read_conditions(status.find("conditions"))) {
    if (condition.reason == "Unschedulable")
      pod.unschedulable = condition.message.empty() ? "Unschedulable" : condition.message;
  }
}

/// Reads a number that is written as text. After an error at `at`, it returns `least`.
int number_in(const MapReader& object, const std::string& text, const Tree& at,
              std::string_view key, int least, int most) {
  const auto value = whole_number(text);
  if (value && *value >= least && *value <= most) return static_cast<int>(*value);
  object.complain(
      "F015", at, key,
      fmt::format("{}: expected a whole number from {} to {}", quoted(text), least, most));
  return least;
}

int servers_of(const MapReader& object, const MapReader& spec, ProcessClass c) {
  const std::string variable = servers_variable(c);
  for (const std::string_view list : {"containers", "initContainers"}) {
    for (const MapReader& container : spec.children(list)) {
      for (const MapReader& entry : container.children("env")) {
        if (entry.value("name").text() == variable)
          return number_in(object, entry.string("value"), *entry.node(), "env." + variable, 1, 100);
      }
    }
  }
  return 1;
}

int family_of(const MapReader& object, const MapReader& spec, const ObjectMeta& metadata,
              ImageType image) {
  const std::string written = annotation(metadata, "ip-family");
  if (!written.empty())
    return number_in(object, written, *object.node(), "metadata.annotations.ip-family", 0, 6);
  if (image == ImageType::Unified) {
    const std::string configuration = annotation(metadata, "launcher-current-configuration");
    const auto at = configuration.find("\"ipFamily\":");
    if (at == std::string::npos) return 0;
    const std::string number =
        configuration.substr(at + 11, configuration.find_first_of(",}", at + 11) - (at + 11));
    return number_in(object, number, *object.node(),
                     "metadata.annotations.launcher-current-configuration", 0, 6);
  }
  for (const MapReader& container : spec.children("containers")) {
    const std::vector<Tree>& args = container.value("args").items();
    for (std::size_t i = 0; i + 1 < args.size(); ++i) {
      if (args[i].text() == "--public-ip-family")
        return number_in(object, args[i + 1].text(), args[i + 1], "args", 0, 6);
    }
  }
  return 0;
}

void read_ips(const MapReader& status, const ObjectMeta& metadata, Pod& pod) {
  pod.own_ip = status.string("podIP");
  if (pod.public_ip_source == IpSource::Service) {
    const std::string ip = annotation(metadata, "public-ip");
    if (is_address_text(ip)) pod.public_ips.push_back(ip);
    return;
  }
  if (pod.ip_family == 0) {
    if (is_address_text(pod.own_ip)) pod.public_ips.push_back(pod.own_ip);
    return;
  }
  for (const MapReader& item : status.children("podIPs")) {
    const std::string ip = item.string("ip");
    const bool is_v6 = ip.find(':') != std::string::npos;
    if (is_address_text(ip) && is_v6 == (pod.ip_family == 6)) pod.public_ips.push_back(ip);
  }
}

/// Kubernetes appends these to every pod, whatever its template says.
bool is_default_toleration(const Tree& toleration) {
  const std::string key = text_at(toleration, {"key"});
  return (key == "node.kubernetes.io/not-ready" || key == "node.kubernetes.io/unreachable") &&
         text_at(toleration, {"tolerationSeconds"}) == "300";
}

/// Every pod of the operator refers to its public address; one that does not was cut down by hand.
void read_whole_spec(const Tree& given, Pod& pod) {
  if (!given.is_map()) return;
  Tree spec = given;
  if (Tree* list = spec.find("tolerations"); list != nullptr && list->is_list())
    std::erase_if(list->items(), is_default_toleration);
  auto fields = leaves_of(spec);
  const auto refers_to = [&fields](std::string_view variable) {
    const std::string end = fmt::format(".env[{}].valueFrom.fieldRef.fieldPath", variable);
    return std::ranges::any_of(fields,
                               [&](const auto& field) { return field.first.ends_with(end); });
  };
  if (!refers_to("FDB_PUBLIC_IP")) return;
  pod.knows_own_ip = refers_to("FDB_POD_IP");
  pod.fields = std::make_shared<const decltype(fields)>(std::move(fields));
}

void read_reported_variables(const ObjectMeta& metadata, Pod& pod) {
  const auto parsed = doc::parse_json(annotation(metadata, "launcher-environment"), "");
  if (!parsed || parsed->empty() || !parsed->front().is_map()) return;
  pod.reported_variables = std::make_shared<const std::map<std::string, std::string>>(
      kube::read_texts(&parsed->front()));
}

void read_pod_version(Pod& pod) {
  for (const Container& container : pod.containers) {
    const bool is_main = container.name == "foundationdb";
    if (!is_main && container.name != "foundationdb-kubernetes-sidecar") continue;
    const auto colon = container.image.rfind(':');
    if (colon == std::string::npos) continue;
    const std::string tag = container.image.substr(colon + 1);
    // A suffix like -1 tells builds of one version apart.
    const auto version = parse_version(tag.substr(0, tag.find('-')));
    if (version) (is_main ? pod.version : pod.sidecar_version) = to_string(*version);
  }
}

}  // namespace

Pod pod_of(const MapReader& object, const ObjectMeta& metadata, ProcessClass c) {
  const MapReader spec = object.child("spec");
  const MapReader status = object.child("status");
  Pod pod;
  pod.name = metadata.name;
  pod.node = spec.string("nodeName");
  pod.created = kube::parse_time(metadata.creation_timestamp);
  pod.terminating_since = kube::parse_time(metadata.deletion_timestamp);
  pod.is_held = !object.child("metadata").value("finalizers").items().empty();
  read_phase(status, pod);
  read_pod_spec(spec, pod);
  const auto selector = kube::read_texts(spec.find("nodeSelector"));
  pod.node_selector.assign(selector.begin(), selector.end());
  pod.labels.assign(metadata.labels.begin(), metadata.labels.end());
  pod.annotations.assign(metadata.annotations.begin(), metadata.annotations.end());
  pod.servers = servers_of(object, spec, c);
  pod.image_type =
      annotation(metadata, "image-type") == "unified" ? ImageType::Unified : ImageType::Split;
  pod.public_ip_source =
      annotation(metadata, "public-ip-source") == "service" ? IpSource::Service : IpSource::Pod;
  pod.ip_family = family_of(object, spec, metadata, pod.image_type);
  read_ips(status, metadata, pod);
  pod.distribution_key = label(metadata, std::string(kPrefix) + "distribution-key", "");
  pod.config_hash = annotation(metadata, "last-applied-config-map");
  pod.has_config_hash = !pod.config_hash.empty();
  pod.outdated_seen = whole_number(annotation(metadata, "outdated-config-map-seen"));
  pod.has_node_note = !annotation(metadata, "current-node").empty();
  pod.is_isolated = annotation(metadata, "isolate-process-group") == "true";
  for (const MapReader& volume : spec.children("volumes"))
    pod.claim_name = volume.child("persistentVolumeClaim").string("claimName", pod.claim_name);
  read_pod_version(pod);
  read_reported_variables(metadata, pod);
  read_whole_spec(object.value("spec"), pod);
  return pod;
}

}  // namespace ballast::fdb
