// SPDX-License-Identifier: BSD-2-Clause
// The edits of a Cluster and its groups (operator v2) that have no steps.
#include <fmt/format.h>

#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "edits.hpp"
#include "manifests.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

void feature_gate_edits(const Tree& before, const Tree& after, const std::string& path,
                        EditList& edits) {
  const std::string gate = "FeatureModification";
  Tree others = Tree::list();
  for (const Tree& item : after.items()) {
    if (text_of(item.find("name")) != gate) others.items().push_back(item);
  }
  const bool is_allowed = item_named(before, gate).is_null()
                              ? canonical(others) == canonical(before)
                              : !item_named(after, gate).is_null();
  if (is_allowed) {
    edits.in_place(path, "the operator copies the feature gates to every group");
  } else {
    edits.immutable(path);
  }
}

void v2_cluster_edits(const Tree& before, const Tree& after, const std::string& path,
                      EditList& edits) {
  edits.compare(Scope::Cluster, "", before, after, path);
  for (const std::string& key : changed_keys(before, after)) {
    const std::string where = fmt::format("{}.{}", path, key);
    const Tree& value = value_at(after, {key});
    if (key == "bootstrapSQL" && !value.is_null()) edits.immutable(where);
    if (key == "featureGates") feature_gate_edits(value_at(before, {key}), value, where, edits);
  }
  const bool was_suspended = is_true(before.at({"suspendAction", "suspendCompute"}));
  const bool is_suspended = is_true(after.at({"suspendAction", "suspendCompute"}));
  const std::string where = path + ".suspendAction";
  if (is_suspended && !was_suspended) {
    edits.add(Edit::Kind::Unplanned, "W-SUSPEND", where,
              "suspendCompute deletes every pod of the cluster and keeps the volumes; the database "
              "is unavailable until it is switched off again");
  }
  if (was_suspended && !is_suspended) edits.unplanned(where, "the operator recreates every pod");
}

void group_volume_edits(const Tree& before, const Tree& after, const std::string& path,
                        EditList& edits) {
  for (const Tree& volume : after.items()) {
    const std::string name = text_of(volume.find("name"));
    const Tree& old = item_named(before, name);
    if (old.is_null()) continue;
    for (const std::string& key : changed_keys(old, volume)) {
      const std::string where = fmt::format("{}[{}].{}", path, name, key);
      if (key == "storage" && name != "data") {
        const auto from = kube::parse_quantity(text_of(old.find(key)));
        const auto to = kube::parse_quantity(text_of(volume.find(key)));
        if (from && to && *to > *from) edits.in_place(where, "the operator expands the PVCs");
        if (from && to && *to < *from) edits.ignored(where, "a volume cannot shrink");
      } else if (key == "storageClassName") {
        edits.unplanned(where, "the result depends on the cloud provider's volume modifier");
      } else if (key == "volumeAttributesClassName") {
        edits.in_place(where, "the operator sets this class on the existing PVCs");
      } else if (key != "storage" && key != "mounts") {
        edits.unknown(where);
      }
    }
  }
}

void one_group_edits(std::string_view component, const Tree& before, const Tree& after,
                     const std::string& path, EditList& edits) {
  edits.compare(Scope::Group, component, before, after, path);
  const Tree& old_spec = value_at(before, {"template", "spec"});
  const Tree& new_spec = value_at(after, {"template", "spec"});
  const std::string inner = path + ".template.spec";
  edits.compare(Scope::GroupTemplate, component, old_spec, new_spec, inner);
  const Tree old_fixed = without_reloadable(component, old_spec);
  const Tree new_fixed = without_reloadable(component, new_spec);
  for (const std::string& key : changed_keys(old_spec, new_spec)) {
    const std::string where = fmt::format("{}.{}", inner, key);
    if (key == "volumes") {
      group_volume_edits(value_at(old_spec, {key}), value_at(new_spec, {key}), where, edits);
    } else if (canonical(value_at(old_fixed, {key})) == canonical(value_at(new_fixed, {key}))) {
      edits.in_place(where, "the operator updates the running pods without recreating them");
    }
  }
  const auto mysql_tls = [](const Tree& spec) { return spec.at({"security", "tls", "mysql"}); };
  if (mysql_tls(old_spec) != nullptr && mysql_tls(new_spec) != nullptr &&
      is_true(mysql_tls(old_spec)->find("enabled")) !=
          is_true(mysql_tls(new_spec)->find("enabled")))
    edits.immutable(inner + ".security.tls.mysql.enabled");
}

}  // namespace

std::vector<Edit> group_edits(const Documents& current, const Documents& desired) {
  EditList edits;
  const auto not_planned = [&](const Tree& object, std::string_view what) {
    const std::string kind = text_of(object.find("kind"));
    if (kind == "Cluster" || component_named(component_of_group(kind))) return;
    const std::string name = fmt::format("{}/{}", kind, object_name_of(object));
    edits.add(Edit::Kind::Unplanned, "W-NOT-PLANNED", name,
              fmt::format("{} {}, but htidb does not plan this component", name, what));
  };
  for (const Tree& object : desired.objects) {
    const Tree* known = counterpart(current, object);
    if (known == nullptr) {
      not_planned(object, "is added");
      continue;
    }
    const Tree& before = value_at(*known, {"spec"});
    const Tree& after = value_at(object, {"spec"});
    const std::string kind = text_of(object.find("kind"));
    const std::string path = fmt::format("{}/{}.spec", kind, object_name_of(object));
    const std::string_view component = component_of_group(kind);
    if (kind == "Cluster") {
      v2_cluster_edits(before, after, path, edits);
    } else if (component_named(component)) {
      one_group_edits(component, before, after, path, edits);
    } else {
      std::vector<std::string> keys = changed_keys(before, after);
      std::erase(keys, "features");
      if (!keys.empty()) not_planned(object, "changes");
    }
  }
  for (const Tree& object : current.objects) {
    if (counterpart(desired, object) == nullptr) not_planned(object, "is deleted");
  }
  return edits.take();
}

}  // namespace ballast::tidb
