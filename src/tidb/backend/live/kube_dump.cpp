// SPDX-License-Identifier: BSD-2-Clause
#include "kube_dump.hpp"

#include "../../../operators/input/object_evidence.hpp"
#include "../fields/fields.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/pd_config.hpp"

#include <algorithm>
#include <iterator>

namespace ballast::tidb {

namespace {

using doc::Tree;

KubeStatefulSet read_stateful_set(const Tree& object, Diagnostics& errors) {
  Diagnostics ignored;  // A value of the wrong type counts as absent.
  FieldReader metadata(object.find("metadata"), "", ignored);
  FieldReader spec(object.find("spec"), "", ignored);
  KubeStatefulSet set;
  set.name = metadata.string("name");
  set.ns = metadata.string("namespace");
  if (const Tree& replicas = spec.value("replicas"); replicas.as_int())
    set.replicas = replica_count(replicas, "spec.replicas", replicas.text(), errors);
  for (const MapReader& owner : metadata.children("ownerReferences")) {
    if (set.owner.empty() || owner.flag("controller"))
      set.owner = owner.string("kind") + "/" + owner.string("name");
  }
  set.instance = metadata.child("labels").string("app.kubernetes.io/instance");
  set.component = metadata.child("labels").string("app.kubernetes.io/component");
  set.generation = metadata.number("generation").value_or(0);
  // A dump that does not show the strategy at all says nothing about it.
  if (const FieldReader strategy = spec.child("updateStrategy"); strategy.node() != nullptr) {
    set.rolling_update =
        strategy.string("type") != "OnDelete" && strategy.find("rollingUpdate") != nullptr;
    set.partition = strategy.child("rollingUpdate").value("partition").as_int();
  }
  set.slots = read_slots(metadata.child("annotations").value("delete-slots"));
  set.pod_spec = spec.child("template").value("spec");
  const std::string applied =
      metadata.child("annotations").string("pingcap.com/last-applied-configuration");
  if (const auto specs = doc::parse_json(applied, ""); specs && !specs->empty())
    set.applied_template = value_at(specs->front(), {"template"});
  set.claims = spec.value("volumeClaimTemplates");
  set.status = read_set_status({object.find("status"), "", ignored});
  set.status.place = object.place();
  set.status.image =
      text_at(or_null(item_named(set.pod_spec.find("containers"), set.component)), {"image"});
  return set;
}

void read_pod_annotations(FieldReader notes, LivePod& pod, Time& newest) {
  pod.no_store_since = notes.time("tidb.pingcap.com/tikv-no-active-store-since", newest);
  pod.evict_begin = notes.time("evictLeaderBeginTime", newest);
  pod.evict_end = notes.time("tidb.pingcap.com/tikv-evict-leader-end-at", newest);
  pod.scale_in_time = notes.time("tidb.pingcap.com/scale-in-time", newest);
  pod.priority = id_of(notes.raw("core.pingcap.com/priority"));
  pod.marked = notes.find("core.pingcap.com/defer-delete") != nullptr;
  // Of the two keys the first counts; the operator ignores values that it does not know.
  const Tree* asked = notes.find("tidb.pingcap.com/evict-leader");
  if (asked == nullptr) asked = notes.find("tidb.pingcap.com/evict-leader-for-resize");
  if (is_listed("none delete-pod", text_of(asked))) pod.asked_eviction = asked->text();
}

void copy_pod_status(const kube::Pod& read, LivePod& pod, Time& newest) {
  pod.running = read.phase.empty() || read.phase == "Running";
  // A Pending pod has no Ready condition until a kubelet reports it.
  pod.ready = pod.running;
  pod.ready_known = !pod.running;
  for (const kube::Condition& condition : read.conditions) {
    if (condition.since) newest = std::max(newest, *condition.since);
    if (condition.type == "PodScheduled") pod.scheduled = condition.holds;
    if (condition.type != "Ready") continue;
    pod.ready_known = true;
    pod.ready = condition.holds;
    (condition.holds ? pod.ready_since : pod.not_ready_since) = condition.since;
  }
  pod.waiting_reason = read.waiting_reason;
}

KubePod read_kube_pod(const Tree& object, Time& newest, Diagnostics& errors) {
  FieldReader metadata(object.find("metadata"), "metadata", errors);
  const kube::Pod read = kube::read_pod(object, amounts_unread(errors));
  // Operator v2 has label keys of its own.
  const auto either = [&](const std::string& key, const std::string& v2_key) {
    const std::string value = lookup(read.meta.labels, key);
    return value.empty() ? lookup(read.meta.labels, v2_key) : value;
  };
  LivePod pod;
  pod.name = metadata.string("name");
  pod.created = metadata.time("creationTimestamp", newest);
  pod.deleting = metadata.find("deletionTimestamp") != nullptr;
  pod.revision = either("controller-revision-hash", "pingcap.com/instance-revision-hash");
  pod.store_label = known_id(metadata.child("labels").find("tidb.pingcap.com/store-id"),
                             pod.name + ".metadata.labels[tidb.pingcap.com/store-id]", errors);
  read_pod_annotations(metadata.child("annotations"), pod, newest);
  for (const MapReader& container :
       MapReader::lenient(object.find("spec")).children("containers")) {
    if (pod.image.empty() && component_named(container.string("name")))
      pod.image = container.string("image");
  }
  pod.node = read.machine;
  pod.requests_known = read.requests_known;
  pod.cpu_milli = read.cpu_milli;
  pod.memory_bytes = read.memory_bytes;
  copy_pod_status(read, pod, newest);
  for (const Tree& container : items_of(object.at({"status", "containerStatuses"}))) {
    const Tree& last = value_at(container, {"lastState", "terminated"});
    pod.was_oom_killed |= text_at(last, {"reason"}) == "OOMKilled";
    pod.crashed = std::max(pod.crashed, time_of(last.find("finishedAt")));
  }
  return {.pod = std::move(pod),
          .ns = metadata.string("namespace"),
          .owner = read.owner,
          .component = either("app.kubernetes.io/component", "pingcap.com/component"),
          .instance = either("app.kubernetes.io/instance", "pingcap.com/cluster"),
          .phase = read.phase,
          .spec = value_at(object, {"spec"}),
          .file = object.place().file};
}

Claim read_kube_claim(const Tree& object, Diagnostics& errors) {
  const kube::Claim read = kube::read_claim(object, amounts_unread(errors));
  const Tree& notes = value_at(object, {"metadata", "annotations"});
  const std::string component = lookup(read.meta.labels, "app.kubernetes.io/component");
  return {.name = object_name_of(object),
          .uid = read.meta.uid,
          .pod = text_at(notes, {"tidb.pingcap.com/pod-name"}),
          .deferred = notes.find("tidb.pingcap.com/pvc-defer-deleting") != nullptr,
          .storage_class = read.storage_class,
          .volume = read.volume,
          .request_bytes = read.request_bytes,
          .is_foreign = !component.empty() && !component_named(component),
          .capacity_bytes = read.capacity_bytes,
          .created = time_of(object.at({"metadata", "creationTimestamp"}))};
}

std::string claim_symptom(const Tree& object) {
  if (object.at({"metadata", "deletionTimestamp"}) != nullptr)
    return "is being deleted, so its pod loses the data at its next restart";
  return text_at(object, {"status", "phase"}) == "Lost" ? "is Lost: its volume no longer exists"
                                                        : "";
}

void add_kube_object(const Tree& object, KubeData& data, Diagnostics& errors) {
  const std::string kind = kind_of_object(object);
  data.scheduling.add(object);
  if (object_name_of(object).empty() && is_listed("PersistentVolumeClaim Pod StatefulSet", kind))
    return FieldReader(&object, "", errors)
        .missing("E015", {"metadata", "name"}, "metadata.name is missing");
  if (kind == "StatefulSet") data.sets.push_back(read_stateful_set(object, errors));
  if (kind == "Pod") data.pods.push_back(read_kube_pod(object, data.newest, errors));
  if (kind == "PersistentVolumeClaim")
    data.claims.push_back(
        {read_kube_claim(object, errors), namespace_of_object(object), claim_symptom(object)});
  if (kind == "ConfigMap") data.config_maps.push_back(object);
  if (kind == "Service") data.services.push_back(object);
  if (kind == "TSO" && is_true(object.at({"status", "isDefaultPrimary"})))
    data.primaries.push_back(object_name_of(object));
}

}  // namespace

KubeData read_kube(const std::vector<SourceText>& sources, operators::InputEvidence& evidence,
                   Diagnostics& errors) {
  const std::string expected = "expected StatefulSets, Pods or PersistentVolumeClaims";
  std::vector<Tree> all;
  for (const SourceText& source : sources) {
    std::vector<Tree> objects = parse_objects(source, expected, errors);
    if (!objects.empty() && std::ranges::all_of(objects, &std::string::empty, kind_of_object))
      reject_document(objects.front(), source.file, "unknown content: " + expected, errors);
    std::ranges::move(objects, std::back_inserter(all));
  }
  KubeData data;
  data.objects = operators::newest_copies(std::move(all), evidence);
  for (const Tree& object : data.objects) add_kube_object(object, data, errors);
  return data;
}

}  // namespace ballast::tidb
