// SPDX-License-Identifier: BSD-2-Clause
// Which fields reach a component's pods: inheritance in v1, hot reloading in v2.
#include <algorithm>

#include "ballast/doc/merge.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "fields.hpp"
#include "pod_placement.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

/// Empty strings and lists are zero values in Go, so they do not override the cluster level.
bool is_set(const Tree* value) {
  if (value == nullptr || value->is_null()) return false;
  return value->is_map() || !value->items().empty() || !value->text().empty();
}

bool has_script_flag(const Tree& spec, std::string_view flag) {
  const Tree* flags = spec.find("startScriptV2FeatureFlags");
  return flags != nullptr && text_of(spec.find("startScriptVersion")) == "v2" &&
         std::ranges::any_of(flags->items(), [&](const Tree& one) { return one.text() == flag; });
}

/// The helper image runs the log tailers and the sysctl init container.
bool uses_helper(std::string_view component, const Tree& block, const Tree& spec) {
  for (const Tree* level : {&block, &spec}) {
    if (text_at(*level, {"annotations", "tidb.pingcap.com/sysctl-init"}) == "true") return true;
  }
  return std::ranges::any_of(kSidecars, [&](const Sidecar& sidecar) {
    return name_of(sidecar.component) == component && is_enabled(sidecar, block);
  });
}

bool reaches_pods(std::string_view name, std::string_view component, const Tree& block,
                  const Tree& spec) {
  if (name == "helper") return uses_helper(component, block, spec);
  if (name == "pdAddresses") return has_script_flag(spec, "PreferPDAddressesOverDiscovery");
  if (name == "startScriptV2FeatureFlags") return text_of(spec.find("startScriptVersion")) == "v2";
  return true;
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
    if (!is_pod_field(field) || !is_set(&value) || !reaches_pods(key, component, block, spec))
      continue;
    const auto found = own(key);
    if (found == result.end()) {
      result.push_back({field, value});
    } else if (is_listed("annotations labels nodeSelector", key)) {
      found->value = doc::merged(value, found->value);
    }
  }
  if (component == "tidb" && is_set(spec.find("pump")) && own("binlogEnabled") == result.end())
    result.push_back({find_field(Scope::Component, "binlogEnabled"), Tree::boolean(true)});
  // TiDB Dashboard runs in PD, which therefore mounts the client certificate of TiDB.
  const Tree* client = spec.at({"tidb", "tlsClient"});
  if (component == "pd" && client != nullptr && is_true(client->find("enabled"))) {
    result.push_back(
        {find_field(Scope::Component, "tlsClient"), Tree::map({{"enabled", Tree::boolean(true)}})});
  }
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
