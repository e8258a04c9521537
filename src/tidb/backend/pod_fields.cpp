// SPDX-License-Identifier: BSD-2-Clause
// Which fields reach a component's pods: inheritance in v1, hot reloading in v2.
#include <algorithm>

#include "ballast/doc/merge.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "fields.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

/// Empty strings and lists are zero values in Go, so they do not override the cluster level.
bool is_set(const Tree* value) {
  if (value == nullptr || value->is_null()) return false;
  return value->is_map() || !value->items().empty() || !value->text().empty();
}

bool is_pod_field(const Field* field) {
  return field != nullptr && (field->effect == Effect::Restart || field->effect == Effect::Config);
}

void erase_at(Tree& tree, std::initializer_list<std::string_view> parents, std::string_view key) {
  Tree* node = &tree;
  for (const std::string_view parent : parents) {
    node = node->find(parent);
    if (node == nullptr) return;
  }
  if (node->is_map()) node->erase(key);
}

void erase_in_items(Tree* list, std::string_view key, std::string_view except_name = {}) {
  if (list == nullptr || !list->is_list()) return;
  for (Tree& item : list->items()) {
    if (item.is_map() && (except_name.empty() || text_of(item.find("name")) != except_name))
      item.erase(key);
  }
}

}  // namespace

bool FieldValue::is_default() const {
  return canonical(value).empty() || (value.is_scalar() && value.text() == field->fallback);
}

std::vector<FieldValue> pod_fields(std::string_view component, const Tree& block,
                                   const Tree& spec) {
  std::vector<FieldValue> result;
  const auto own = [&](std::string_view name) {
    return std::ranges::find(result, name, [](const FieldValue& one) { return one.field->name; });
  };
  for (const auto& [key, value] : block.entries()) {
    const Field* field = find_field(Scope::Component, key, component);
    if (is_pod_field(field) && is_set(&value)) result.push_back({field, value});
  }
  for (const auto& [key, value] : spec.entries()) {
    const Field* field = find_field(Scope::TidbCluster, key, component);
    if (!is_pod_field(field) || !is_set(&value)) continue;
    const auto found = own(key);
    if (found == result.end()) {
      result.push_back({field, value});
    } else if (is_listed("annotations labels nodeSelector", key)) {
      found->value = doc::merged(value, found->value);
    }
  }
  if (component == "tidb" && is_set(spec.find("pump")) && own("binlogEnabled") == result.end())
    result.push_back({find_field(Scope::Component, "binlogEnabled"), Tree::boolean(true)});
  return result;
}

Tree without_reloadable(std::string_view component, Tree template_spec) {
  if (!template_spec.is_map()) return template_spec;
  erase_at(template_spec, {"overlay"}, "volumeClaims");
  erase_at(template_spec, {"overlay", "pod"}, "metadata");
  erase_at(template_spec, {"server"}, "labels");
  for (const char* sidecar : {"logTailer", "preStop", "slowLog"})
    erase_at(template_spec, {sidecar}, "image");
  for (const char* key : {"storage", "storageClassName", "volumeAttributesClassName"})
    erase_in_items(template_spec.find("volumes"), key);
  Tree* pod = &template_spec;
  for (const char* key : {"overlay", "pod", "spec"}) {
    pod = pod->find(key);
    if (pod == nullptr) return template_spec;
  }
  erase_in_items(pod->find("initContainers"), "image");
  erase_in_items(pod->find("containers"), "image", component);
  return template_spec;
}

}  // namespace ballast::tidb
