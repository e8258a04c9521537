// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/contains.hpp"
#include "ballast/kube/documents.hpp"
#include "ballast/operators/input/missing.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/keys.hpp"
#include "field_reader.hpp"
#include "kube_dump.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

namespace ballast::tidb {

namespace {

using doc::Tree;

class InfraReader {
 public:
  InfraReader(InfraData& data, Diagnostics& errors) : data_(data), errors_(errors) {}

  void nodes(const SourceText& source) {
    constexpr std::string_view kExpected =
        "expected nodes (the output of kubectl get nodes, or the short form)";
    for (const Tree& document : parse(source, kExpected)) {
      if (const Tree* list = document.find("nodes"); list != nullptr && list->is_list()) {
        data_.has_nodes = true;
        known_keys(document, "-", {"nodes"});
        for (const Tree& item : list->items()) short_node(item);
      } else if (text_of(document.find("kind")) == "Node") {
        data_.has_nodes = true;
        full_node(document);
      } else if (document.is_map() && document.find("kind") == nullptr) {
        operators::add_missing(errors_,
                               {"E015", "-", "unknown content", fmt::format(": {}", kExpected)},
                               document, "nodes");
      } else {
        unknown(document, source.file, kExpected);
      }
    }
    std::ranges::stable_sort(data_.nodes, {}, &Machine::name);
  }

  void volumes(const SourceText& source) {
    constexpr std::string_view kExpected = "expected PersistentVolumes";
    for (const Tree& document : parse(source, kExpected)) {
      const std::string kind = text_of(document.find("kind"));
      data_.scheduling.add(document);
      if (kind == "PersistentVolume") {
        volume(document);
      } else if (kind != "StorageClass") {
        unknown(document, source.file, kExpected);
      }
    }
    data_.has_volumes = true;
    std::ranges::stable_sort(data_.volumes, {}, &Volume::name);
  }

 private:
  std::vector<Tree> parse(const SourceText& source, std::string_view expected) {
    return kube::flatten_lists(
        parse_source(source, expected, errors_).value_or(std::vector<Tree>()));
  }

  void unknown(const Tree& node, const std::string& file, std::string_view expected) {
    reject_document(node, file, fmt::format("unknown content: {}", expected), errors_);
  }

  /// Keys of the short form; what is misspelled would be a node with less, or more, than it has.
  void known_keys(const Tree& item, const std::string& path,
                  std::initializer_list<std::string_view> known) {
    if (!item.is_map()) return errors_.add("E015", path, "must be a mapping", item.place());
    for (const auto& [key, value] : item.entries()) {
      if (contains(known, key)) continue;
      const auto near = std::ranges::find_if(
          known, [&key = key](std::string_view one) { return operators::is_slip_for(key, one); });
      errors_.add("E015", fmt::format("{}.{}", path, key),
                  near == known.end()
                      ? fmt::format("unknown key {}: expected one of {}", quoted(key),
                                    fmt::join(known, ", "))
                      : fmt::format("unknown key {}, did you mean {}?", quoted(key), quoted(*near)),
                  value.place());
    }
  }

  static bool checked_flag(FieldReader& fields, std::string_view key, bool otherwise) {
    const Tree* node = fields.raw(key);
    if (node == nullptr) return otherwise;
    const auto value = node->as_bool();
    if (!value)
      fields.complain("E015", *node, key,
                      fmt::format("must be true or false, found {}", quoted(node->text())));
    return value.value_or(otherwise);
  }

  void short_node(const Tree& item) {
    Machine node;
    node.name = text_of(item.find("name"));
    if (node.name.empty()) {
      operators::add_missing(errors_, {"E015", "nodes", "a node has no name", ""}, item, "name");
      return;
    }
    node.labels = kube::read_texts(item.find("labels"));
    node.labels.try_emplace("kubernetes.io/hostname", node.name);
    node.labels.try_emplace("host", node.name);
    if (const std::string zone = text_of(item.find("zone")); !zone.empty()) {
      node.labels.try_emplace("zone", zone);
      node.labels.try_emplace("topology.kubernetes.io/zone", zone);
    }
    const std::string path = fmt::format("nodes[{}]", node.name);
    known_keys(item, path,
               {"name", "zone", "labels", "allocatable", "used", "localVolumes", "taints",
                "unschedulable", "ready"});
    for (const char* key : {"allocatable", "used"}) {
      if (const Tree* list = item.find(key))
        known_keys(*list, fmt::format("{}.{}", path, key),
                   {"cpu", "memory", "pods", "storage", "ephemeral-storage"});
    }
    FieldReader fields(&item, path, errors_);
    node.unschedulable = checked_flag(fields, "unschedulable", false);
    node.ready = checked_flag(fields, "ready", true);
    FieldReader allocatable = fields.child("allocatable");
    FieldReader used = fields.child("used");
    allocatable.cpu_and_memory(node.cpu_milli, node.memory_bytes);
    used.cpu_and_memory(node.used_cpu_milli, node.used_memory_bytes);
    node.max_pods = allocatable.units("pods");
    if (constexpr const char* kDisk = "ephemeral-storage";
        item.at({"allocatable", kDisk}) != nullptr)
      node.other_resources[kDisk] =
          allocatable.units(kDisk).value_or(0) - used.units(kDisk).value_or(0);
    node.taints = kube::read_taints(item.find("taints"));
    for (const Tree& taint : items_of(item.find("taints")))
      known_keys(taint, path + ".taints", {"key", "value", "effect", "timeAdded"});
    local_volumes(item.find("localVolumes"), node.name, path);
    data_.nodes.push_back(std::move(node));
  }

  void local_volumes(const Tree* list, const std::string& node, const std::string& path) {
    if (list == nullptr || !list->is_list()) return;
    data_.has_volumes = true;
    for (std::size_t i = 0; i < list->items().size(); ++i) {
      const Tree& item = list->items()[i];
      FieldReader fields(&item, fmt::format("{}.localVolumes[{}]", path, i), errors_);
      known_keys(item, fields.path(), {"class", "size", "used"});
      Volume volume;
      volume.name = fmt::format("{}-{}", node, i);
      volume.node = node;
      volume.storage_class = fields.string("class");
      volume.bytes = fields.units("size").value_or(0);
      volume.available = !fields.flag("used");
      data_.volumes.push_back(std::move(volume));
    }
  }

  void full_node(const Tree& object) {
    Machine node = kube::read_machine(object, amounts_unread(errors_));
    node.labels.try_emplace("kubernetes.io/hostname", node.name);
    data_.nodes.push_back(std::move(node));
  }

  void volume(const Tree& object) {
    Volume volume;
    volume.name = text_of(object.at({"metadata", "name"}));
    volume.storage_class = text_of(object.at({"spec", "storageClassName"}));
    volume.bytes = quantity_units(object.at({"spec", "capacity", "storage"}),
                                  volume.name + ".spec.capacity.storage", errors_)
                       .value_or(0);
    const std::string phase = text_of(object.at({"status", "phase"}));
    volume.available =
        phase.empty() ? object.at({"spec", "claimRef"}) == nullptr : phase == "Available";
    volume.claim = text_of(object.at({"spec", "claimRef", "name"}));
    volume.node = node_of(object);
    data_.volumes.push_back(std::move(volume));
  }

  /// The node that a local volume is pinned to by its required node affinity.
  static std::string node_of(const Tree& object) {
    for (const Tree& term :
         items_of(object.at({"spec", "nodeAffinity", "required", "nodeSelectorTerms"}))) {
      for (const Tree& expression : items_of(term.find("matchExpressions"))) {
        const std::vector<Tree>& values = items_of(expression.find("values"));
        if (text_of(expression.find("key")) == "kubernetes.io/hostname" && values.size() == 1)
          return values.front().text();
      }
    }
    return "";
  }

  InfraData& data_;
  Diagnostics& errors_;
};

}  // namespace

void read_nodes(const SourceText& source, InfraData& data, Diagnostics& errors) {
  InfraReader(data, errors).nodes(source);
}

void read_volumes(const SourceText& source, InfraData& data, Diagnostics& errors) {
  InfraReader(data, errors).volumes(source);
}

}  // namespace ballast::tidb
