// SPDX-License-Identifier: BSD-2-Clause
#include "../../../operators/input/object_evidence.hpp"
#include "../field_reader.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/operators/input/missing.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "kube_dump.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>
#include <iterator>

namespace ballast::tidb {

namespace {

using doc::Tree;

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
    fields.reject("E015", key, "must be true or false, found " + quoted(fields.string(key)));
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

std::vector<Tree> distinct_objects(const std::vector<SourceText>& sources,
                                   const std::string& expected, operators::InputEvidence& evidence,
                                   Diagnostics& errors) {
  std::vector<Tree> all;
  for (const SourceText& source : sources)
    std::ranges::move(parse_objects(source, expected, errors), std::back_inserter(all));
  return operators::newest_copies(std::move(all), evidence);
}

std::vector<Tree> add_live_nodes(const std::vector<SourceText>& sources, Live& live,
                                 operators::InputEvidence& evidence, Diagnostics& errors) {
  const std::string expected =
      "expected nodes (the output of kubectl get nodes, or the short form)";
  std::vector<Tree> documents = distinct_objects(sources, expected, evidence, errors);
  for (const Tree& document : documents) {
    live.nodes_known = true;
    if (const Tree& list = value_at(document, {"nodes"}); list.is_list()) {
      known_keys(document, "-", {"nodes"}, errors);
      for (const Tree& item : list.items()) add_short_node(item, live, errors);
    } else if (kind_of_object(document) == "Node") {
      live.nodes.push_back(kube::read_machine(document, amounts_unread(errors)));
    } else if (document.is_map() && document.find("kind") == nullptr) {
      FieldReader(&document, "", errors)
          .missing("E015", {"nodes"}, "unknown content", ": " + expected);
    } else {
      reject_document(document, sources.front().file, "unknown content: " + expected, errors);
    }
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

}  // namespace

InfraObjects read_infra(const LoadRequest& request, Live& live, operators::InputEvidence& evidence,
                        Diagnostics& errors) {
  InfraObjects objects;
  objects.nodes = add_live_nodes(request.nodes, live, evidence, errors);
  for (Machine& node : live.nodes) node.labels.try_emplace("kubernetes.io/hostname", node.name);
  std::ranges::stable_sort(live.nodes, {}, &Machine::name);
  const std::string expected = "expected PersistentVolumes";
  auto scheduling = std::make_shared<kube::SchedulingState>();
  objects.volumes = distinct_objects(request.volumes, expected, evidence, errors);
  for (const Tree& object : objects.volumes) {
    scheduling->add(object);
    if (kind_of_object(object) == "PersistentVolume") {
      live.volumes.push_back(read_volume(object, errors));
    } else if (kind_of_object(object) != "StorageClass") {
      reject_document(object, request.volumes.front().file, "unknown content: " + expected, errors);
    } else if (!is_true(object.find("allowVolumeExpansion"))) {
      live.fixed_size_classes.push_back(object_name_of(object));
      if (scheduling->classes.back().is_default) live.fixed_size_classes.emplace_back();
    }
  }
  if (!request.volumes.empty()) {
    live.volumes_known = true;
    std::ranges::stable_sort(live.volumes, {}, &Volume::name);
  }
  live.scheduling = std::move(scheduling);
  return objects;
}

}  // namespace ballast::tidb
