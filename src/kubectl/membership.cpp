// SPDX-License-Identifier: BSD-2-Clause
#include "membership.hpp"

#include <algorithm>

#include "ballast/core/find.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/tidb/components/table.hpp"

namespace ballast::kubectl {
namespace {

constexpr const char* kInstanceLabel = "app.kubernetes.io/instance";

const doc::Tree* controller_of(const doc::Tree& object) {
  return find_where(doc::items_of(object.at({"metadata", "ownerReferences"})),
                    [](const doc::Tree& owner) { return doc::is_true(owner.find("controller")); });
}

/// The operators also label monitors, dashboards and backup jobs, which have credentials of their
/// own and may have the cluster's name.
bool is_tidb_component(const std::string& name) {
  return name == "discovery" || std::ranges::any_of(tidb::kComponentTable, [&](const auto& row) {
           return row.name == name;
         });
}

void copy_keys(const doc::Tree& from, doc::Tree& to, std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (const doc::Tree* value = from.find(key)) to.set(key, *value);
  }
}

}  // namespace

Membership::Membership(const Capture& capture)
    : kind_(*capture.kind),
      names_{capture.index.name},
      fdb_labels_{{"foundationdb.org/fdb-cluster-name", capture.index.name}} {
  for (const Objects* side : {&capture.current, &capture.desired}) {
    for (const doc::Tree& object : *side) {
      if (text_at(object, {"kind"}) != kind_.kind) continue;
      names_.insert(object_name(object));
      // TiDB Operator v1 prefers this label to the name of the TidbCluster.
      instances_.insert(object_label(object, kInstanceLabel));
    }
  }
  instances_.insert(names_.begin(), names_.end());
  instances_.erase("");
  if (capture.current.empty()) return;
  const doc::Tree& config = doc::value_at(capture.current.front(), {"spec", "labels"});
  if (auto labels = kube::read_texts(config.find("matchLabels")); !labels.empty())
    fdb_labels_ = std::move(labels);
  if (const auto& keys = doc::items_of(config.find("processGroupIDLabels")); !keys.empty())
    fdb_id_label_ = keys.front().text();
}

bool Membership::includes(const doc::Tree& object) {
  const bool is_own = decide(object);
  if (text_at(object, {"kind"}) == "StatefulSet") {
    stateful_sets_[object_name(object)] = is_own;
    // The label of the TidbCluster may have changed since the StatefulSet was created.
    if (const doc::Tree* label = object.at({"metadata", "labels", kInstanceLabel});
        is_own && label != nullptr)
      instances_.insert(label->text());
  }
  return is_own;
}

std::set<std::string> Membership::marks() const {
  std::set<std::string> marks = instances_;
  for (const auto& label : fdb_labels_) marks.insert(label.second);
  for (const auto& [name, is_own] : stateful_sets_) {
    if (is_own) marks.insert(name);
  }
  return marks;
}

Words marks_of(const doc::Tree& object) {
  Words marks;
  for (const doc::Tree& owner : doc::items_of(object.at({"metadata", "ownerReferences"})))
    marks.push_back(text_at(owner, {"name"}));
  for (const auto& label : doc::entries_of(object.at({"metadata", "labels"})))
    marks.push_back(label.second.text());
  return marks;
}

bool Membership::decide(const doc::Tree& object) const {
  const doc::Tree& owner = doc::or_null(controller_of(object));
  const std::string owner_kind = text_at(owner, {"kind"});
  const bool is_operator_kind =
      text_at(owner, {"apiVersion"}).starts_with(std::string(kind_.group) + "/");
  if (is_operator_kind && owner_kind == kind_.kind)
    return names_.contains(text_at(owner, {"name"}));
  const kube::Labels labels = kube::read_texts(object.at({"metadata", "labels"}));
  if (kind_.owner == Operator::Fdb) return owner.is_null() && has_fdb_labels(object, labels);
  if (kind_.owner == Operator::TidbV2) {
    // A group owns its instances, and an instance owns its pod and its PVCs.
    return (owner.is_null() ? labels.contains("pingcap.com/instance") : is_operator_kind) &&
           names_.contains(object_label(object, "pingcap.com/cluster")) &&
           is_tidb_component(object_label(object, "pingcap.com/component"));
  }
  if (owner_kind == "StatefulSet") {
    const auto known = stateful_sets_.find(text_at(owner, {"name"}));
    if (known != stateful_sets_.end()) return known->second;
  }
  const bool is_discovery = object_label(object, "app.kubernetes.io/component") == "discovery";
  return (owner.is_null() || owner_kind == (is_discovery ? "ReplicaSet" : "StatefulSet")) &&
         has_tidb_v1_labels(object);
}

bool Membership::has_fdb_labels(const doc::Tree& object, const kube::Labels& labels) const {
  // Clients often carry the cluster's label, but only the headless Service has no process group.
  return std::ranges::includes(labels, fdb_labels_) &&
         (labels.contains(fdb_id_label_) ||
          (text_at(object, {"kind"}) == "Service" && names_.contains(object_name(object))));
}

bool Membership::has_tidb_v1_labels(const doc::Tree& object) const {
  const std::string component = object_label(object, "app.kubernetes.io/component");
  // The TidbClusters of one Helm release can share the instance label. Only names tell them apart.
  const auto is_named_after = [&](const std::string& cluster) {
    return object_name(object).find(cluster + "-" + component) != std::string::npos;
  };
  return object_label(object, "app.kubernetes.io/managed-by") == "tidb-operator" &&
         instances_.contains(object_label(object, kInstanceLabel)) &&
         is_tidb_component(component) && std::ranges::any_of(names_, is_named_after);
}

doc::Tree scheduling_fields(const doc::Tree& object) {
  doc::Tree kept = kube::trimmed_object(object);
  const std::string kind = text_at(object, {"kind"});
  if (kind == "PersistentVolumeClaim") {
    copy_keys(doc::value_at(object, {"spec"}), doc::map_at(kept, "spec"),
              {"resources", "selector", "volumeName"});
  } else if (kind == "StorageClass") {
    copy_keys(object, kept, {"provisioner", "volumeBindingMode", "allowedTopologies"});
    doc::Tree& metadata = doc::map_at(kept, "metadata");
    copy_keys(doc::value_at(object, {"metadata"}), metadata, {"creationTimestamp"});
    copy_keys(doc::value_at(object, {"metadata", "annotations"}),
              doc::map_at(metadata, "annotations"),
              {"storageclass.kubernetes.io/is-default-class",
               "storageclass.beta.kubernetes.io/is-default-class"});
  }
  // Without its owner, a planner would take an object with the cluster's labels for its own.
  copy_keys(doc::value_at(object, {"metadata"}), doc::map_at(kept, "metadata"),
            {"ownerReferences"});
  return kept;
}

}  // namespace ballast::kubectl
