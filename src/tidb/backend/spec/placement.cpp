// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/doc/merge.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/kube/write.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "set_reader.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

Placement placement_from(kube::PodRules pod) {
  Placement placement;
  placement.node_selector = pod.node_selector;
  for (const kube::NodeTerm& term : pod.node_terms) placement.node_terms.push_back(term.labels);
  for (const kube::PodTerm& term : pod.anti_affinity)
    placement.anti_affinity.push_back(
        {term.topology_key, term.selector.value_or(kube::Selector{})});
  placement.tolerations = pod.tolerations;
  placement.scheduler = pod.scheduler;
  placement.pod = std::make_shared<const kube::PodRules>(std::move(pod));
  return placement;
}

/// `holder` has `requests` and `limits`, either directly or below `resources`, and may be null.
Tree container_with(std::string_view name, const Tree* holder) {
  Tree container = Tree::map({{"name", kube::text(name)}});
  if (holder != nullptr && holder->find("resources") != nullptr) holder = holder->find("resources");
  for (const char* key : {"requests", "limits"}) {
    const Tree* amounts = holder == nullptr ? nullptr : holder->find(key);
    if (amounts == nullptr || !amounts->is_map()) continue;
    Tree kept = *amounts;
    kept.erase("storage");  // This is the size of the data volume.
    doc::map_at(container, "resources").set(key, std::move(kept));
  }
  return container;
}

/// A patch changes the container of the same name, or adds a container.
Tree patched_containers(std::vector<Tree> containers, const Tree* patches) {
  for (const Tree& patch : items_of(patches)) {
    const auto same = std::ranges::find_if(containers, [&](const Tree& container) {
      return text_at(container, {"name"}) == text_at(patch, {"name"});
    });
    if (same == containers.end()) {
      containers.push_back(patch);
      continue;
    }
    std::vector<Tree> ports = items_of(same->find("ports"));
    append_all(ports, items_of(patch.find("ports")));
    *same = doc::merged(*same, patch);
    if (same->is_map()) same->set("ports", Tree::list(std::move(ports)));
  }
  return Tree::list(std::move(containers));
}

/// The ports become host ports if the pod uses the host network.
Tree main_container(Component component, const Tree& resources, bool has_status_port) {
  const ComponentRow& row = row_of(component);
  Tree container = container_with(row.name, &resources);
  Tree ports = Tree::list();
  for (const std::int64_t port :
       {row.ports[0], row.ports[1], has_status_port ? row.status_port : 0}) {
    if (port != 0) ports.items().push_back(Tree::map({{"containerPort", Tree::integer(port)}}));
  }
  container.set("ports", std::move(ports));
  return container;
}

std::vector<Tree> v1_containers(const Tree& spec, Component component) {
  std::vector<Tree> containers{
      main_container(component, spec, doc::is_true(spec.find("enableNamedStatusPort")))};
  for (const Sidecar& sidecar : kSidecars) {
    if (sidecar.component == component && is_enabled(sidecar, spec))
      containers.push_back(container_with(sidecar.name, spec.find(sidecar.resources_key)));
  }
  return containers;
}

/// The operator makes each constraint a hard one and writes the selector itself. Of matchLabels,
/// it reads only the component and the instance.
Tree v1_spread(const Tree* constraints, Component component, const std::string& cluster) {
  Tree list = Tree::list();
  for (const Tree& given : items_of(constraints)) {
    kube::Labels labels{{"app.kubernetes.io/component", std::string(name_of(component))},
                        {"app.kubernetes.io/instance", cluster}};
    for (auto& [key, value] : labels) {
      if (const Tree* other = given.at({"matchLabels", key})) value = other->text();
    }
    labels["app.kubernetes.io/name"] = "tidb-cluster";
    labels["app.kubernetes.io/managed-by"] = "tidb-operator";
    Tree rule = Tree::map({{"labelSelector", Tree::map({{"matchLabels", kube::texts(labels)}})}});
    for (const char* key : {"topologyKey", "maxSkew", "minDomains", "nodeAffinityPolicy"}) {
      const Tree* value = given.find(key);
      if (value != nullptr && value->as_int() != 0) rule.set(key, *value);
    }
    list.items().push_back(std::move(rule));
  }
  return list;
}

kube::PodRules read_component_pod(const Tree& pod_spec, Component component) {
  kube::PodRules pod = kube::read_pod_rules(pod_spec);
  if (doc::is_true(pod_spec.find("hostNetwork")) && !contains(kComponents, component))
    pod.unchecked.push_back(fmt::format("the host ports of {}", name_of(component)));
  return pod;
}

kube::ClaimRequest claim_template(std::string name, const Tree* storage_class, const Tree* size) {
  kube::ClaimRequest claim{std::move(name)};
  if (storage_class != nullptr && !storage_class->is_null())
    claim.storage_class = storage_class->text();
  claim.bytes = kube::parse_quantity(text_of(size)).value_or(kube::Quantity{}).value();
  claim.access_modes = {"ReadWriteOnce"};
  return claim;
}

}  // namespace

bool is_enabled(const Sidecar& sidecar, const Tree& block) {
  const Tree* value = block.find(sidecar.switch_key);
  return sidecar.is_default ? text_of(value) != "false" : doc::is_true(value);
}

Placement read_placement(const Tree& pod_spec) {
  return placement_from(kube::read_pod_rules(pod_spec));
}

void set_main_requests(Placement& placement, std::int64_t cpu_milli, std::int64_t memory_bytes) {
  placement.cpu_milli = cpu_milli;
  placement.memory_bytes = memory_bytes;
  if (!placement.pod) return;
  placement.extra_cpu_milli = kube::amount_of(placement.pod->requests, "cpu") - cpu_milli;
  placement.extra_memory_bytes = kube::amount_of(placement.pod->requests, "memory") - memory_bytes;
}

Placement component_placement(const Tree& component, const RawCluster& cluster, const RawSet& set) {
  const bool is_chart = cluster.form == Form::Values;
  // An empty list in a component does not override the list of the cluster.
  const auto inherited_list = [&](std::string_view key) {
    const Tree* own = component.find(key);
    return items_of(own).empty() && !is_chart ? root_of(cluster, set).find(key) : own;
  };
  Tree spec = Tree::map();
  for (const char* key : {"nodeSelector", "affinity", "schedulerName", "priorityClassName",
                          "hostNetwork", "initContainers"}) {
    if (const Tree* value = component.find(key)) spec.set(key, *value);
  }
  if (const Tree* tolerations = inherited_list("tolerations"))
    spec.set("tolerations", *tolerations);
  if (const Tree* volumes = component.find("additionalVolumes")) spec.set("volumes", *volumes);
  spec.set("topologySpreadConstraints",
           v1_spread(inherited_list("topologySpreadConstraints"), set.component, cluster.name));
  spec.set("containers", patched_containers(v1_containers(component, set.component),
                                            component.find("additionalContainers")));
  kube::PodRules pod = read_component_pod(spec, set.component);
  pod.labels = kube::read_texts(component.find("labels"));
  Placement placement = placement_from(std::move(pod));

  const std::string name(name_of(set.component));
  const Tree* data_class = component.find("storageClassName");
  // An empty class name asks for a volume without a class, not for the default class.
  if (!is_chart && data_class != nullptr && data_class->as_string() == "")
    placement.claims.push_back(
        claim_template(name, data_class, component.at({"requests", "storage"})));
  const std::vector<Tree>& tiflash_claims = items_of(component.find("storageClaims"));
  for (std::size_t i = 1; i < tiflash_claims.size(); ++i) {
    placement.claims.push_back(
        claim_template(fmt::format("data{}", i), tiflash_claims[i].find("storageClassName"),
                       tiflash_claims[i].at({"resources", "requests", "storage"})));
  }
  for (const Tree& volume : items_of(component.find("storageVolumes"))) {
    const Tree* own_class = volume.find("storageClassName");
    placement.claims.push_back(claim_template(fmt::format("{}-{}", name, text_at(volume, {"name"})),
                                              text_of(own_class).empty() ? data_class : own_class,
                                              volume.find("storageSize")));
  }
  return placement;
}

Placement group_placement(const Tree& spec, const SetSpec& set) {
  const auto requests_at = [](const Tree* amounts) {
    return Tree::map({{"requests", amounts == nullptr ? Tree::map() : *amounts}});
  };
  const Tree* overlay = spec.at({"overlay", "pod", "spec"});
  Tree pod_spec = overlay != nullptr && overlay->is_map() ? *overlay : Tree::map();
  pod_spec.set(
      "containers",
      patched_containers({main_container(set.component, requests_at(spec.find("resources")), true)},
                         pod_spec.find("containers")));
  std::vector<Tree> sidecars;
  for (const Sidecar& sidecar : kSidecars) {
    if (sidecar.component != set.component || sidecar.group_resources_key.empty()) continue;
    const Tree resources = requests_at(spec.at({sidecar.group_resources_key, "resources"}));
    sidecars.push_back(container_with(sidecar.name, &resources));
    sidecars.back().set("restartPolicy", kube::text("Always"));
  }
  pod_spec.set("initContainers", patched_containers(sidecars, pod_spec.find("initContainers")));
  kube::PodRules pod = read_component_pod(pod_spec, set.component);
  pod.labels = kube::read_texts(spec.at({"overlay", "pod", "metadata", "labels"}));
  if (spec.at({"overlay", "volumeClaims"}) != nullptr)
    pod.unchecked.emplace_back("overlay.volumeClaims");
  Placement placement = placement_from(std::move(pod));
  set_main_requests(placement, set.placement.cpu_milli, set.placement.memory_bytes);
  for (const Tree& volume : items_of(spec.find("volumes"))) {
    if (text_at(volume, {"name"}) == "data") continue;
    placement.claims.push_back(claim_template(
        text_at(volume, {"name"}), volume.find("storageClassName"), volume.find("storage")));
  }
  return placement;
}

}  // namespace ballast::tidb
