// SPDX-License-Identifier: BSD-2-Clause
#include "kube/scheduling_state.hpp"

#include <utility>

#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/evictions.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"

namespace ballast::kube {
namespace {

using doc::Tree;

std::string namespace_in(const Tree& object) {
  const std::string name = text_at(object, {"metadata", "namespace"});
  return name.empty() ? "default" : name;
}

/// `holder` has the labels and the spec: the pod itself, or the template of a DaemonSet.
PodRules pod_in(const Tree& object, const Tree& holder) {
  const Tree* spec = holder.find("spec");
  PodRules pod = spec == nullptr ? PodRules() : read_pod_rules(*spec);
  pod.name = text_at(object, {"metadata", "name"});
  pod.name_space = namespace_in(object);
  pod.labels = read_texts(holder.at({"metadata", "labels"}));
  pod.is_terminating = !text_at(object, {"metadata", "deletionTimestamp"}).empty();
  pod.is_pending = text_at(object, {"status", "phase"}) == "Pending";
  pod.is_ready = !pod.is_pending;
  for (const Tree& condition : items_of(object.at({"status", "conditions"}))) {
    if (text_at(condition, {"type"}) == "Ready")
      pod.is_ready = text_at(condition, {"status"}) == "True";
  }
  // An export that was cut down to some fields has no UID.
  if (object.at({"metadata", "uid"}) != nullptr) pod.controller = "";
  for (const Tree& owner : items_of(object.at({"metadata", "ownerReferences"}))) {
    if (text_at(owner, {"controller"}) == "true") pod.controller = text_at(owner, {"kind"});
  }
  return pod;
}

/// Volumes of the in-tree cloud plugins name their zones in a label, joined by "__". Nodes without
/// a zone label accept them.
std::vector<NodeTerm> zone_label_terms(const Labels& labels) {
  const std::string current = "topology.kubernetes.io/zone";
  const std::string deprecated = "failure-domain.beta.kubernetes.io/zone";
  auto label = labels.find(current);
  if (label == labels.end()) label = labels.find(deprecated);
  if (label == labels.end()) return {};
  std::vector<std::string> zones;
  for (const std::string_view zone : split(label->second, '_')) {
    if (!zone.empty()) zones.emplace_back(zone);
  }
  using Op = Requirement::Op;
  return {NodeTerm{{{current, Op::In, zones}}}, NodeTerm{{{label->first, Op::In, zones}}},
          NodeTerm{{{current, Op::DoesNotExist, {}}, {deprecated, Op::DoesNotExist, {}}}}};
}

PersistentVolume volume_in(const Tree& object) {
  PersistentVolume volume;
  volume.name = text_at(object, {"metadata", "name"});
  volume.labels = read_texts(object.at({"metadata", "labels"}));
  volume.storage_class = text_at(object, {"spec", "storageClassName"});
  volume.bytes =
      parse_quantity(text_at(object, {"spec", "capacity", "storage"})).value_or(Quantity{}).value();
  const std::string phase = text_at(object, {"status", "phase"});
  const bool is_released = phase == "Released" || phase == "Failed";
  if (!is_released) {
    volume.claim = text_at(object, {"spec", "claimRef", "name"});
    volume.claim_namespace = text_at(object, {"spec", "claimRef", "namespace"});
  }
  volume.is_deleted = object.at({"metadata", "deletionTimestamp"}) != nullptr;
  volume.available =
      volume.claim.empty() && (phase.empty() || phase == "Available") && !volume.is_deleted;
  volume.node_terms =
      read_node_terms(object.at({"spec", "nodeAffinity", "required", "nodeSelectorTerms"}));
  if (volume.node_terms.empty()) volume.node_terms = zone_label_terms(volume.labels);
  volume.access_modes = strings_of(object.at({"spec", "accessModes"}));
  volume.is_block = text_at(object, {"spec", "volumeMode"}) == "Block";
  const std::string policy = text_at(object, {"spec", "persistentVolumeReclaimPolicy"});
  volume.is_retained = policy != "Delete" && policy != "Recycle";
  return volume;
}

StorageClass class_in(const Tree& object) {
  StorageClass result{text_at(object, {"metadata", "name"})};
  for (const char* key : {"storageclass.kubernetes.io/is-default-class",
                          "storageclass.beta.kubernetes.io/is-default-class"}) {
    if (text_at(object, {"metadata", "annotations", key}) == "true") result.is_default = true;
  }
  result.provisions = text_at(object, {"provisioner"}) != "kubernetes.io/no-provisioner";
  result.waits_for_pod = text_at(object, {"volumeBindingMode"}) == "WaitForFirstConsumer";
  result.created = text_at(object, {"metadata", "creationTimestamp"});
  for (const Tree& topology : items_of(object.find("allowedTopologies"))) {
    NodeTerm& term = result.allowed_topologies.emplace_back();
    for (const Tree& label : items_of(topology.find("matchLabelExpressions"))) {
      term.labels.push_back(
          {text_at(label, {"key"}), Requirement::Op::In, strings_of(label.find("values"))});
    }
  }
  return result;
}

/// The fields that any planner reads, by kind; "All" is for every kind. A key without a value keeps
/// everything below it. The other fields are large, or can hold secrets. The API server has already
/// copied the limits of a container to its missing requests.
constexpr std::string_view kReadFields = R"(
All:
  apiVersion:
  kind:
  metadata: {name, namespace, uid, generation, labels, ownerReferences, creationTimestamp,
             deletionTimestamp}
Pod:
  spec: &pod
    {nodeName, nodeSelector, affinity, tolerations, topologySpreadConstraints, overhead, resources,
     hostNetwork, schedulerName, priorityClassName, runtimeClassName, resourceClaims,
     schedulingGates,
     containers: &container {name, image, restartPolicy, ports, resources: {requests}},
     initContainers: *container,
     volumes: {persistentVolumeClaim, ephemeral, awsElasticBlockStore, gcePersistentDisk,
               iscsi: {lun}, rbd: {image}, emptyDir: {medium}}}
  status: {phase, nominatedNodeName, conditions: {type, status, lastTransitionTime}}
Deployment:
  spec: {replicas, selector, template: {metadata: {labels}, spec: *pod}}
  status:
Node:
  spec: {taints, unschedulable}
  status: {allocatable, conditions}
PersistentVolume:
  spec: {storageClassName, capacity, claimRef, nodeAffinity, accessModes, volumeMode,
         persistentVolumeReclaimPolicy}
  status:
PersistentVolumeClaim:
  metadata: {annotations: {tidb.pingcap.com/pod-name, tidb.pingcap.com/pvc-defer-deleting}}
  spec: {storageClassName, volumeName, resources, selector, accessModes, volumeMode}
  status:
StorageClass:
  metadata:
    annotations: {storageclass.kubernetes.io/is-default-class,
                  storageclass.beta.kubernetes.io/is-default-class}
  provisioner:
  parameters: {type, iops, iopsPerGB, throughput, encrypted, kmsKeyId, skuName, DiskIOPSReadWrite,
               DiskMBpsReadWrite, cachingMode, diskEncryptionSetID, fsType,
               csi.storage.k8s.io/fstype}
  volumeBindingMode:
  allowedTopologies:
  allowVolumeExpansion:
PodDisruptionBudget: {spec, status}
ResourceQuota: {spec, status}
LimitRange: {spec}
)";

/// Adds the `fields` of `from` to `to`. In a list, they apply to each item.
void copy_fields(const Tree& from, const Tree& fields, Tree& to) {
  for (const auto& [key, inner] : fields.entries()) {
    const Tree* value = from.find(key);
    if (value == nullptr) continue;
    if (inner.is_null() || value->is_scalar()) {
      to.set(key, *value);
    } else if (value->is_map()) {
      copy_fields(*value, inner, doc::map_at(to, key));
    } else {
      std::vector<Tree> items(value->items().size(), Tree::map());
      for (std::size_t i = 0; i < items.size(); ++i)
        copy_fields(value->items()[i], inner, items[i]);
      std::erase(items, Tree::map());
      to.set(key, Tree::list(std::move(items)));
    }
  }
}

}  // namespace

void SchedulingState::add(const Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  if (kind == "Pod") {
    const std::string phase = text_at(object, {"status", "phase"});
    if (phase == "Succeeded" || phase == "Failed") return;
    PodRules pod = pod_in(object, object);
    // The scheduler reserves capacity for a pod that has preempted others.
    if (pod.node.empty()) pod.node = text_at(object, {"status", "nominatedNodeName"});
    if (!pod.node.empty()) pods.push_back(std::make_shared<const PodRules>(std::move(pod)));
  } else if (kind == "Node") {
    nodes.push_back(read_machine(object, {}));
  } else if (kind == "PersistentVolume") {
    volumes.push_back(volume_in(object));
  } else if (kind == "StorageClass") {
    classes.push_back(class_in(object));
  } else if (kind == "PodDisruptionBudget") {
    budgets.push_back(read_disruption_budget(object));
  } else if (kind == "Namespace") {
    namespaces[text_at(object, {"metadata", "name"})] =
        read_texts(object.at({"metadata", "labels"}));
  } else if (const Tree* spec = object.find("spec"); spec == nullptr) {
    return;
  } else if (kind == "PersistentVolumeClaim") {
    claims.push_back({namespace_in(object),
                      read_claim_request(text_at(object, {"metadata", "name"}), *spec),
                      text_at(*spec, {"volumeName"})});
  } else if (const Tree* holder = spec->find("template");
             kind == "DaemonSet" && holder != nullptr) {
    daemon_sets.push_back(std::make_shared<const PodRules>(pod_in(object, *holder)));
  }
}

void SchedulingState::append(const SchedulingState& other) {
  const auto extend = [](auto& list, const auto& more) {
    list.insert(list.end(), more.begin(), more.end());
  };
  extend(nodes, other.nodes);
  extend(pods, other.pods);
  extend(daemon_sets, other.daemon_sets);
  extend(volumes, other.volumes);
  extend(claims, other.claims);
  extend(classes, other.classes);
  extend(budgets, other.budgets);
  namespaces.insert(other.namespaces.begin(), other.namespaces.end());
}

Tree trimmed_object(const Tree& object) {
  static const Tree kFields = doc::parse_yaml(kReadFields, "").value().front();
  Tree kept = Tree::map();
  copy_fields(object, doc::value_at(kFields, {"All"}), kept);
  copy_fields(object, doc::value_at(kFields, {text_at(object, {"kind"})}), kept);
  return kept;
}

}  // namespace ballast::kube
