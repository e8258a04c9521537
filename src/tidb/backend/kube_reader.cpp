// SPDX-License-Identifier: BSD-2-Clause
// The running state from Kubernetes objects.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>
#include <iterator>

#include "core/contains.hpp"
#include "core/value_types.hpp"
#include "operators/input/evidence.hpp"
#include "operators/input/map_reader.hpp"
#include "operators/input/state_record.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/volumes.hpp"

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
  pod.asks_replacement = text_of(notes.find("tidb.pingcap.com/replace-volume")) == "true";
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
          .created = time_of(object.at({"metadata", "creationTimestamp"})),
          .modified_class = text_at(notes, {kModifiedClass}),
          .modified = time_of(notes.find(kModifiedTime))};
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
    data.claims.push_back({read_kube_claim(object, errors), namespace_of_object(object)});
  if (kind == "ConfigMap") data.config_maps.push_back(object);
  if (kind == "Service") data.services.push_back(object);
  if (kind == "TSO" && is_true(object.at({"status", "isDefaultPrimary"})))
    data.primaries.push_back(object_name_of(object));
}

}  // namespace

KubeData read_kube(const operators::Sources& sources, operators::InputEvidence& evidence,
                   Diagnostics& errors) {
  const std::string expected = "expected StatefulSets, Pods or PersistentVolumeClaims";
  std::vector<Tree> all;
  for (const operators::Source& source : sources) {
    std::vector<Tree> objects = parse_objects(source, expected, errors);
    if (!objects.empty() && std::ranges::all_of(objects, &std::string::empty, kind_of_object))
      reject_document(objects.front(), source.name(), "unknown content: " + expected, errors);
    std::ranges::move(objects, std::back_inserter(all));
  }
  KubeData data;
  data.objects = operators::newest_copies(std::move(all), evidence);
  for (const Tree& object : data.objects) add_kube_object(object, data, errors);
  return data;
}

namespace {

/// Keys of the short form; what is misspelled would be a node with less, or more, than it has.
void known_keys(const Tree& item, const std::string& path,
                std::initializer_list<std::string_view> known, Diagnostics& errors) {
  if (!item.is_map()) return errors.add("E015", path, "must be a mapping", item.place());
  for (const auto& [key, value] : item.entries()) {
    if (contains(known, key)) continue;
    const auto near = std::ranges::find_if(
        known, [&key = key](std::string_view one) { return operators::is_slip_for(key, one); });
    errors.add(
        "E015", fmt::format("{}.{}", path, key),
        near == known.end()
            ? fmt::format("unknown key {}: expected one of {}", quoted(key), fmt::join(known, ", "))
            : fmt::format("unknown key {}, did you mean {}?", quoted(key), quoted(*near)),
        value.place());
  }
}

bool checked_flag(const FieldReader& fields, std::string_view key, bool otherwise) {
  if (fields.has(key) && !fields.value(key).as_bool())
    fields.reject("E015", key, "must be true or false, found " + quoted_value(fields.string(key)));
  return fields.flag(key, otherwise);
}

void add_short_node(const Tree& item, Live& live, Diagnostics& errors) {
  const std::string name = text_of(item.find("name"));
  if (name.empty())
    return FieldReader(&item, "nodes", errors).missing("E015", {"name"}, "a node has no name");
  FieldReader fields(&item, fmt::format("nodes[{}]", name), errors);
  Machine& node = live.nodes.emplace_back();
  node.name = name;
  node.labels = kube::read_texts(fields.raw("labels"));
  node.labels.try_emplace("host", name);
  if (const std::string zone = fields.string("zone"); !zone.empty()) {
    node.labels.try_emplace("zone", zone);
    node.labels.try_emplace("topology.kubernetes.io/zone", zone);
  }
  known_keys(item, fields.path(),
             {"name", "zone", "labels", "allocatable", "used", "localVolumes", "taints",
              "unschedulable", "ready"},
             errors);
  for (const char* key : {"allocatable", "used"}) {
    if (const Tree* list = item.find(key))
      known_keys(*list, fields.path_of(key),
                 {"cpu", "memory", "pods", "storage", "ephemeral-storage"}, errors);
  }
  node.unschedulable = checked_flag(fields, "unschedulable", false);
  node.ready = checked_flag(fields, "ready", true);
  FieldReader allocatable = fields.child("allocatable");
  FieldReader used = fields.child("used");
  allocatable.cpu_and_memory(node.cpu_milli, node.memory_bytes);
  used.cpu_and_memory(node.used_cpu_milli, node.used_memory_bytes);
  node.max_pods = allocatable.units("pods");
  if (constexpr const char* kDisk = "ephemeral-storage"; allocatable.find(kDisk) != nullptr)
    node.other_resources[kDisk] =
        allocatable.units(kDisk).value_or(0) - used.units(kDisk).value_or(0);
  node.taints = kube::read_taints(fields.raw("taints"));
  for (const Tree& taint : items_of(fields.raw("taints")))
    known_keys(taint, fields.path_of("taints"), {"key", "value", "effect", "timeAdded"}, errors);
  const Tree& volumes = fields.value("localVolumes");
  if (volumes.is_list()) live.volumes_known = true;
  for (std::size_t i = 0; i < volumes.items().size(); ++i) {
    FieldReader volume(&volumes.items()[i], fields.path_of(fmt::format("localVolumes[{}]", i)),
                       errors);
    known_keys(volumes.items()[i], volume.path(), {"class", "size", "used"}, errors);
    live.volumes.push_back({fmt::format("{}-{}", name, i), name, volume.string("class"),
                            volume.units("size").value_or(0), !volume.flag("used"), ""});
  }
}

std::vector<Tree> simulated_objects(const KubeData& kube, std::string_view kind) {
  return filtered(kube.objects, [&](const Tree& object) {
    return kind_of_object(object) == kind && operators::is_simulated(object);
  });
}

std::vector<Tree> distinct_objects(const operators::Sources& sources,
                                   const std::vector<Tree>& simulated, const std::string& expected,
                                   operators::InputEvidence& evidence, Diagnostics& errors) {
  std::vector<Tree> all;
  for (const operators::Source& source : sources)
    std::ranges::move(parse_objects(source, expected, errors), std::back_inserter(all));
  if (!sources.empty()) append_all(all, simulated);
  return operators::newest_copies(std::move(all), evidence);
}

std::vector<Tree> add_live_nodes(const operators::Sources& sources, const KubeData& kube,
                                 Live& live, operators::InputEvidence& evidence,
                                 Diagnostics& errors) {
  const std::string expected =
      "expected nodes (the output of kubectl get nodes, or the short form)";
  std::vector<Tree> documents =
      distinct_objects(sources, simulated_objects(kube, "Node"), expected, evidence, errors);
  std::map<std::string, const Tree*> short_nodes;
  for (const Tree& document : documents) {
    live.nodes_known = true;
    if (const Tree& list = value_at(document, {"nodes"}); list.is_list()) {
      known_keys(document, "-", {"nodes"}, errors);
      for (const Tree& item : list.items()) {
        const auto [first, is_new] = short_nodes.try_emplace(text_at(item, {"name"}), &item);
        if (is_new) add_short_node(item, live, errors);
        if (*first->second == item) continue;
        const Error error =
            operators::undecided("node " + first->first, first->second->place(), item.place());
        errors.add("E014", "", error.message, error.place);
      }
    } else if (kind_of_object(document) == "Node") {
      live.nodes.push_back(kube::read_machine(document, amounts_unread(errors)));
    } else if (document.is_map() && document.find("kind") == nullptr) {
      FieldReader(&document, "", errors)
          .missing("E015", {"nodes"}, "unknown content", ": " + expected);
    } else {
      reject_document(document, sources.front().name(), "unknown content: " + expected, errors);
    }
  }

  // A node that is in both formats would count twice.
  for (const Tree& document : documents) {
    const Tree* item = lookup(short_nodes, object_name_of(document));
    if (item == nullptr || operators::is_simulated(document)) continue;
    const Error error =
        operators::undecided("node " + object_name_of(document), document.place(), item->place());
    errors.add("E014", "", error.message, error.place);
  }
  return documents;
}

/// The node that a local volume is pinned to by its required node affinity.
std::string pinned_node(const MapReader& spec) {
  const MapReader required = spec.child("nodeAffinity").child("required");
  for (const MapReader& term : required.children("nodeSelectorTerms")) {
    for (const MapReader& expression : term.children("matchExpressions")) {
      const std::vector<Tree>& values = expression.value("values").items();
      if (expression.string("key") == "kubernetes.io/hostname" && values.size() == 1)
        return values.front().text();
    }
  }
  return "";
}

Volume read_volume(const Tree& object, Diagnostics& errors) {
  FieldReader spec(object.find("spec"), object_name_of(object) + ".spec", errors);
  const std::string phase = text_at(object, {"status", "phase"});
  return {.name = object_name_of(object),
          .node = pinned_node(spec),
          .storage_class = spec.string("storageClassName"),
          .bytes = spec.child("capacity").units("storage").value_or(0),
          .available = phase.empty() ? spec.find("claimRef") == nullptr : phase == "Available",
          .claim = spec.child("claimRef").string("name")};
}

void add_storage_class(const Tree& object, const kube::StorageClass& read, Live& live) {
  live.classes.push_back({.name = read.name,
                          .provisioner = text_at(object, {"provisioner"}),
                          .parameters = kube::read_texts(object.find("parameters")),
                          .is_default = read.is_default,
                          .created = read.created});
  if (is_true(object.find("allowVolumeExpansion"))) return;
  live.fixed_size_classes.push_back(read.name);
  if (read.is_default) live.fixed_size_classes.emplace_back();
}

}  // namespace

InfraObjects read_infra(const operators::InputSet& inputs, const KubeData& kube, Live& live,
                        operators::InputEvidence& evidence, Diagnostics& errors) {
  InfraObjects objects;
  objects.nodes = add_live_nodes(inputs.nodes, kube, live, evidence, errors);
  for (Machine& node : live.nodes) node.labels.try_emplace("kubernetes.io/hostname", node.name);
  std::ranges::stable_sort(live.nodes, {}, &Machine::name);
  const std::string expected = "expected PersistentVolumes";
  auto scheduling = std::make_shared<kube::SchedulingState>();
  objects.volumes = distinct_objects(inputs.volumes, simulated_objects(kube, "PersistentVolume"),
                                     expected, evidence, errors);
  for (const Tree& object : objects.volumes) {
    scheduling->add(object);
    if (kind_of_object(object) == "PersistentVolume") {
      live.volumes.push_back(read_volume(object, errors));
    } else if (kind_of_object(object) != "StorageClass") {
      reject_document(object, inputs.volumes.front().name(), "unknown content: " + expected,
                      errors);
    } else {
      add_storage_class(object, scheduling->classes.back(), live);
    }
  }
  if (!inputs.volumes.empty()) {
    live.volumes_known = true;
    std::ranges::stable_sort(live.volumes, {}, &Volume::name);
  }
  live.scheduling = std::move(scheduling);
  return objects;
}

}  // namespace ballast::tidb
