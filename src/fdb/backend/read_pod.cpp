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

void read_phase(const Tree& object, Pod& pod) {
  const std::string phase = text_at(object, {"status", "phase"});
  if (phase == "Pending") pod.phase = Phase::Pending;
  if (phase == "Failed") pod.phase = Phase::Failed;
  if (phase == "Succeeded") pod.phase = Phase::Succeeded;
  for (const Tree& status : items_of(object.at({"status", "containerStatuses"}))) {
    if (value_at(status, {"ready"}).as_bool() == false) pod.is_ready = false;
  }
  if (pod.phase != Phase::Pending) return;
  for (const kube::Condition& condition :
       kube::read_conditions(object.at({"status", "conditions"}))) {
    if (condition.reason == "Unschedulable")
      pod.unschedulable = condition.message.empty() ? "Unschedulable" : condition.message;
  }
}

/// A number that is written in the object as text; `fallback` where it is none, which is told.
int number_in(const ReadContext& context, const std::string& text, const Tree& at,
              const std::string& path, int least, int most, int fallback) {
  const auto value = whole_number(text);
  if (value && *value >= least && *value <= most) return static_cast<int>(*value);
  context.errors->add(
      "F015", path,
      fmt::format("{}: expected a whole number from {} to {}", quoted(text), least, most),
      at.place());
  return fallback;
}

int servers_of(const ReadContext& context, const Tree& object, ProcessClass c,
               const std::string& path) {
  const std::string variable = servers_variable(c);
  for (const std::string_view list : {"containers", "initContainers"}) {
    for (const Tree& container : items_of(object.at({"spec", list}))) {
      for (const Tree& entry : items_of(container.find("env"))) {
        if (text_at(entry, {"name"}) != variable) continue;
        return number_in(context, text_at(entry, {"value"}), entry, path + ".env." + variable, 1,
                         100, 1);
      }
    }
  }
  return 1;
}

int family_of(const ReadContext& context, const Tree& object, const ObjectMeta& metadata,
              ImageType image, const std::string& path) {
  const std::string written = annotation(metadata, "ip-family");
  if (!written.empty())
    return number_in(context, written, object, path + ".metadata.annotations.ip-family", 0, 6, 0);
  if (image == ImageType::Unified) {
    const std::string configuration = annotation(metadata, "launcher-current-configuration");
    const auto at = configuration.find("\"ipFamily\":");
    if (at == std::string::npos) return 0;
    const std::string number =
        configuration.substr(at + 11, configuration.find_first_of(",}", at + 11) - (at + 11));
    return number_in(context, number, object,
                     path + ".metadata.annotations.launcher-current-configuration", 0, 6, 0);
  }
  for (const Tree& container : items_of(object.at({"spec", "containers"}))) {
    const std::vector<Tree>& args = items_of(container.find("args"));
    for (std::size_t i = 0; i + 1 < args.size(); ++i) {
      if (args[i].text() == "--public-ip-family")
        return number_in(context, args[i + 1].text(), args[i + 1], path + ".args", 0, 6, 0);
    }
  }
  return 0;
}

void read_ips(const Tree& object, const ObjectMeta& metadata, Pod& pod) {
  pod.own_ip = text_at(object, {"status", "podIP"});
  if (pod.public_ip_source == IpSource::Service) {
    const std::string ip = annotation(metadata, "public-ip");
    if (is_address_text(ip)) pod.public_ips.push_back(ip);
    return;
  }
  if (pod.ip_family == 0) {
    if (is_address_text(pod.own_ip)) pod.public_ips.push_back(pod.own_ip);
    return;
  }
  for (const Tree& item : items_of(object.at({"status", "podIPs"}))) {
    const std::string ip = text_at(item, {"ip"});
    const bool is_v6 = ip.find(':') != std::string::npos;
    if (is_address_text(ip) && is_v6 == (pod.ip_family == 6)) pod.public_ips.push_back(ip);
  }
}

void read_claim_name(const Tree& object, Pod& pod) {
  for (const Tree& volume : items_of(object.at({"spec", "volumes"}))) {
    const std::string claim = text_at(volume, {"persistentVolumeClaim", "claimName"});
    if (!claim.empty()) pod.claim_name = claim;
  }
}

/// Kubernetes appends these to every pod, whatever its template says.
bool is_default_toleration(const Tree& toleration) {
  const std::string key = text_at(toleration, {"key"});
  return (key == "node.kubernetes.io/not-ready" || key == "node.kubernetes.io/unreachable") &&
         text_at(toleration, {"tolerationSeconds"}) == "300";
}

/// Every pod of the operator refers to its public address; one that does not was cut down by hand.
void read_whole_spec(const Tree& object, Pod& pod) {
  const Tree* given = object.find("spec");
  if (given == nullptr || !given->is_map()) return;
  Tree spec = *given;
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

Pod pod_of(const Tree& object, const ObjectMeta& metadata, ProcessClass c,
           const ReadContext& context) {
  Pod pod;
  pod.name = metadata.name;
  pod.node = text_at(object, {"spec", "nodeName"});
  pod.created = kube::parse_time(metadata.creation_timestamp);
  pod.terminating_since = kube::parse_time(metadata.deletion_timestamp);
  pod.is_held = !items_of(object.at({"metadata", "finalizers"})).empty();
  read_phase(object, pod);
  const std::string path = "Pod/" + metadata.name;
  pod.containers =
      read_containers(object.at({"spec", "containers"}), path + ".spec.containers", context);
  pod.init_containers = read_containers(object.at({"spec", "initContainers"}),
                                        path + ".spec.initContainers", context);
  const auto selector = kube::read_texts(object.at({"spec", "nodeSelector"}));
  pod.node_selector.assign(selector.begin(), selector.end());
  read_security(value_at(object, {"spec"}), pod);
  pod.labels.assign(metadata.labels.begin(), metadata.labels.end());
  pod.annotations.assign(metadata.annotations.begin(), metadata.annotations.end());
  pod.servers = servers_of(context, object, c, path);
  pod.image_type =
      annotation(metadata, "image-type") == "unified" ? ImageType::Unified : ImageType::Split;
  pod.public_ip_source =
      annotation(metadata, "public-ip-source") == "service" ? IpSource::Service : IpSource::Pod;
  pod.ip_family = family_of(context, object, metadata, pod.image_type, path);
  read_ips(object, metadata, pod);
  pod.distribution_key = label(metadata, std::string(kPrefix) + "distribution-key", "");
  pod.config_hash = annotation(metadata, "last-applied-config-map");
  pod.has_config_hash = !pod.config_hash.empty();
  pod.outdated_seen = whole_number(annotation(metadata, "outdated-config-map-seen"));
  pod.has_node_note = !annotation(metadata, "current-node").empty();
  pod.is_isolated = annotation(metadata, "isolate-process-group") == "true";
  read_claim_name(object, pod);
  read_pod_version(pod);
  read_whole_spec(object, pod);
  return pod;
}

}  // namespace ballast::fdb
