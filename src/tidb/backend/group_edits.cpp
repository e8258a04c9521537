// SPDX-License-Identifier: BSD-2-Clause
// The edits of a Cluster and its groups (operator v2) that have no steps.
#include <fmt/format.h>

#include "core/find.hpp"
#include "kube/quantity.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/edits.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

void feature_gate_edits(const Tree& before, const Tree& after, const std::string& path,
                        EditList& edits) {
  const std::string gate = "FeatureModification";
  const auto is_other = [&](const Tree& item) { return text_of(item.find("name")) != gate; };
  const bool is_allowed =
      item_named(&before, gate) == nullptr
          ? canonical(Tree::list(filtered(after.items(), is_other))) == canonical(before)
          : item_named(&after, gate) != nullptr;
  // The API server checks the change only if both sides have the list.
  if (is_allowed || before.is_null() || after.is_null()) {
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
    if (key == "bootstrapSQL" && value.is_null())
      edits.in_place(where, "TiDB's ConfigMaps lose the setting, but its pods do not restart");
    if (key == "featureGates") feature_gate_edits(value_at(before, {key}), value, where, edits);
  }
  // Even a tlsCluster that is not enabled can be neither added nor removed.
  if (value_at(before, {"tlsCluster"}).is_map() != value_at(after, {"tlsCluster"}).is_map())
    edits.immutable(path + ".tlsCluster");
  // An empty mapping is no changed key, but the API server rejects it too.
  if (value_at(before, {"bootstrapSQL"}).is_null() &&
      value_at(after, {"bootstrapSQL"}) == Tree::map())
    edits.immutable(path + ".bootstrapSQL");
}

void group_volume_edits(const Tree& before, const Tree& after, const std::string& path,
                        bool applies_attributes, EditList& edits) {
  for (const Tree& volume : after.items()) {
    const std::string name = text_of(volume.find("name"));
    const Tree& old = or_null(item_named(&before, name));
    if (old.is_null()) continue;
    for (const std::string& key : changed_keys(old, volume)) {
      const std::string where = fmt::format("{}[{}].{}", path, name, key);
      if (key == "storage" && name != "data") {
        const auto from = kube::parse_quantity(text_of(old.find(key)));
        const auto to = kube::parse_quantity(text_of(volume.find(key)));
        if (from && to && *to > *from) edits.in_place(where, "the operator expands the PVCs");
      } else if (key == "storageClassName") {
        edits.in_place(where, "new PVCs get this class");
      } else if (key == "volumeAttributesClassName" && value_at(volume, {key}).is_null()) {
        edits.immutable(where);
      } else if (key == "volumeAttributesClassName" && applies_attributes) {
        edits.in_place(where, "the operator sets this class on the existing PVCs");
      } else if (key == "volumeAttributesClassName") {
        edits.in_place(where, "the instances are updated without a restart");
        edits.add(Edit::Kind::Ignored, "W-CLASS-IGNORED", where,
                  fmt::format("the PVCs ignore {} without the feature gate VolumeAttributesClass",
                              where));
      } else if (key != "storage" && key != "mounts") {
        edits.unknown(where);
      }
    }
  }
}

/// "KIND/NAME", which starts a path of --set.
std::string kind_and_name(const Tree& object) {
  return kind_of_object(object) + "/" + object_name_of(object);
}

bool is_hot_reload(const Tree& template_spec) {
  return text_at(template_spec, {"updateStrategy", "config"}) == "HotReload";
}

bool is_suspended(const Documents& side) {
  return std::ranges::any_of(side.objects, [](const Tree& object) {
    return is_true(object.at({"spec", "suspendAction", "suspendCompute"}));
  });
}

/// The operator itself writes `bootstrapped` and `features`, and the API server defaults the
/// update strategy.
bool edits_spec(const Tree& before, const Tree& after) {
  const auto users_part = [](const Tree& object) {
    Tree spec = value_at(object, {"spec"});
    erase_keys(&spec, "bootstrapped features");
    Tree* pod = find_below(spec, {"template", "spec"});
    if (!is_hot_reload(or_null(pod))) erase_keys(pod, "updateStrategy");
    return canonical(spec);
  };
  return users_part(before) != users_part(after);
}

void one_group_edits(std::string_view component, const Tree& before, const Tree& after,
                     const std::string& path, bool applies_attributes, EditList& edits) {
  edits.compare(Scope::Group, component, before, after, path);
  if (is_true(before.find("bootstrapped")) && value_at(after, {"bootstrapped"}).as_bool() == false)
    edits.immutable(path + ".bootstrapped");
  if (text_at(before, {"template", "metadata", "name"}) !=
      text_at(after, {"template", "metadata", "name"}))
    edits.in_place(path + ".template.metadata.name",
                   "the group gets a new revision, but its instances do not use this name");
  const Tree& old_spec = value_at(before, {"template", "spec"});
  const Tree& new_spec = value_at(after, {"template", "spec"});
  const std::string inner = path + ".template.spec";
  edits.compare(Scope::GroupTemplate, component, old_spec, new_spec, inner);
  edits.compare_config(component, true, old_spec, new_spec, inner);
  edits.compare_metadata(value_at(before, {"template", "metadata"}),
                         value_at(after, {"template", "metadata"}), path + ".template.metadata");
  if (component == "pd") edits.compare_pd_config(old_spec, new_spec, inner);
  const Tree old_fixed = without_reloadable(component, old_spec);
  const Tree new_fixed = without_reloadable(component, new_spec);
  for (const std::string& key : changed_keys(old_spec, new_spec)) {
    const std::string where = fmt::format("{}.{}", inner, key);
    if (key == "volumes") {
      group_volume_edits(value_at(old_spec, {key}), value_at(new_spec, {key}), where,
                         applies_attributes, edits);
    } else if (key == "updateStrategy") {
      if (is_hot_reload(old_spec) != is_hot_reload(new_spec))
        edits.in_place(where, "the instances are updated without a restart");
    } else if (is_listed("config image proxyConfig resources version", key)) {
      continue;
    } else if (canonical(value_at(old_fixed, {key})) == canonical(value_at(new_fixed, {key}))) {
      edits.in_place(where, "the operator updates the running pods without recreating them");
    }
  }
  const auto client_port = [](const Tree& spec) {
    return text_at(spec, {"server", "ports", "client", "port"});
  };
  if (component == "pd" && client_port(old_spec) != client_port(new_spec)) {
    edits.in_place(inner + ".server.ports.client",
                   "the other components get the new address of PD in their ConfigMaps, but the "
                   "operator does not restart their pods");
  }
  const auto mysql_tls = [](const Tree& spec) { return spec.at({"security", "tls", "mysql"}); };
  if (component == "tidb" && mysql_tls(old_spec) != nullptr && mysql_tls(new_spec) != nullptr &&
      is_true(mysql_tls(old_spec)->find("enabled")) !=
          is_true(mysql_tls(new_spec)->find("enabled")))
    edits.immutable(inner + ".security.tls.mysql.enabled");
}

}  // namespace

std::vector<Edit> undo_group_moves(const Documents& current, Documents& desired) {
  const auto cluster_of = [](const Tree& object) {
    return kind_of_object(object) == "Cluster" ? object_name_of(object) : joined_cluster(object);
  };
  EditList edits;
  for (Tree& group : desired.objects) {
    const std::string kind = text_of(group.find("kind"));
    const Tree* known = component_of_group(kind).empty() ? nullptr : counterpart(current, group);
    if (known == nullptr || cluster_of(*known).empty() || cluster_of(*known) == cluster_of(group))
      continue;
    // If nothing stays in the old cluster, the manifests are those of another cluster.
    if (!contains(desired.objects, cluster_of(*known), cluster_of)) continue;
    edits.immutable(kind_and_name(group) + ".spec.cluster");
    group.find("spec")->set("cluster", value_at(*known, {"spec", "cluster"}));
  }
  return edits.take();
}

std::vector<Edit> group_edits(const Documents& current, const Documents& desired) {
  EditList edits;
  const bool applies_attributes = std::ranges::any_of(desired.objects, [](const Tree& object) {
    return item_named(object.at({"spec", "featureGates"}), "VolumeAttributesClass") != nullptr;
  });
  const auto not_planned = [&](const Tree& object, std::string_view what) {
    const std::string kind = text_of(object.find("kind"));
    if (kind == "Cluster" || component_named(component_of_group(kind))) return;
    const std::string name = kind_and_name(object);
    edits.add(Edit::Kind::Unplanned, "W-NOT-PLANNED", name,
              fmt::format("{} {}, but htidb does not plan this component", name, what));
  };
  const bool stays_suspended = is_suspended(current) && is_suspended(desired);
  const bool is_bootstrapping = std::ranges::any_of(current.objects, [](const Tree& object) {
    return kind_of_object(object) == "Cluster" && object.at({"status", "conditions"}) != nullptr &&
           text_at(object, {"status", "id"}).empty();
  });
  for (const Tree& object : desired.objects) {
    const Tree* known = counterpart(current, object);
    if (is_bootstrapping && known != nullptr && edits_spec(*known, object))
      edits.unplanned(kind_and_name(object),
                      "PD has not bootstrapped yet (the Cluster has no status.id)");
    if (stays_suspended && (known == nullptr || edits_spec(*known, object)))
      edits.unplanned(kind_and_name(object), "the operator applies it when the cluster is resumed");
    if (known == nullptr) {
      not_planned(object, "is added");
      edits.compare_config(component_of_group(kind_of_object(object)), true, {},
                           value_at(object, {"spec", "template", "spec"}),
                           kind_and_name(object) + ".spec.template.spec");
      continue;
    }
    edits.compare_metadata(value_at(*known, {"metadata"}), value_at(object, {"metadata"}),
                           kind_and_name(object) + ".metadata");
    const Tree& before = value_at(*known, {"spec"});
    const Tree& after = value_at(object, {"spec"});
    const std::string kind = text_of(object.find("kind"));
    const std::string path = kind_and_name(object) + ".spec";
    const std::string_view component = component_of_group(kind);
    if (kind == "Cluster") {
      v2_cluster_edits(before, after, path, edits);
    } else if (component_named(component)) {
      one_group_edits(component, before, after, path, applies_attributes, edits);
    } else {
      std::vector<std::string> keys = changed_keys(before, after);
      // The operator writes this field, so a manifest may leave it out.
      if (after.find("features") == nullptr) std::erase(keys, "features");
      if (!keys.empty()) not_planned(object, "changes");
    }
  }
  for (const Tree& object : current.objects) {
    if (counterpart(desired, object) == nullptr) not_planned(object, "is deleted");
  }
  return edits.take();
}

}  // namespace ballast::tidb
