// SPDX-License-Identifier: BSD-2-Clause
#include "group_template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "../manifests/manifests.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/tidb/backend/blocks.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/model/live.hpp"
#include "fields.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

void erase_in_elements(Tree* list, std::string_view keys, std::string_view except_name = {}) {
  if (list == nullptr || !list->is_list()) return;
  for (Tree& item : list->items()) {
    if (except_name.empty() || text_of(item.find("name")) != except_name) erase_keys(&item, keys);
  }
}

/// Most mappings are pointers in the operator's Go types, so an empty one differs from an absent
/// one. The marker keeps that difference in the canonical text.
void mark_empty_mappings(Tree& node) {
  constexpr std::string_view kValueTypes =
      "annotations labels limits matchLabels metadata nodeSelector overlay pod ports probes "
      "requests resources server spec updateStrategy";
  if (node.is_list()) std::ranges::for_each(node.items(), mark_empty_mappings);
  if (!node.is_map()) return;
  for (auto& [key, value] : node.entries()) {
    mark_empty_mappings(value);
    if (value.is_map() && canonical(value).empty() && !is_listed(kValueTypes, key))
      value = Tree::boolean(true);
  }
}

/// The usual single volume adds nothing to the template, with or without its explicit mount.
bool is_plain_data_volume(const Tree& volumes) {
  if (volumes.items().size() != 1 || text_of(volumes.items()[0].find("name")) != "data")
    return false;
  const Tree* mounts = volumes.items()[0].find("mounts");
  return mounts == nullptr || *mounts == Tree::list({Tree::map({{"type", Tree::string("data")}})});
}

void read_restarting_fields(const Tree& group_template, SetSpec& set) {
  Tree metadata = value_at(group_template, {"metadata"});
  erase_keys(&metadata, "name");
  put_field(set.pod_template, "metadata", canonical(metadata));
  flatten(metadata, "metadata", set.shown);
  const Tree& pod = value_at(group_template, {"spec"});
  const Tree fixed = without_reloadable(name_of(set.component), pod);
  for (const auto& [key, value] : fixed.entries()) {
    if (is_listed("config image resources updateStrategy version", key)) continue;
    if (key == "volumes" && is_plain_data_volume(value)) continue;
    put_field(key == "proxyConfig" ? set.config : set.pod_template, key, canonical(value));
    flatten(value_at(pod, {key}), key, set.shown);
  }
}

void read_reloadable_fields(const Tree& group_template, const SetSpec& set, GroupTraits& traits) {
  Tree pod = value_at(group_template, {"spec"});
  // These have several spellings.
  erase_keys(&pod, "image resources updateStrategy");
  erase_in_elements(pod.find("volumes"), "mounts storage");
  put_field(traits.reloadable, "spec", canonical(pod));
  put_field(traits.reloadable, "metadata", canonical(value_at(group_template, {"metadata"})));
  traits.reloadable["storage"] = fmt::format("{}", traits.volume_bytes);
  traits.reloadable["updateStrategy"] = set.config_rollout ? "Restart" : "HotReload";
}

}  // namespace

Tree without_reloadable(std::string_view component, Tree template_spec) {
  Tree& spec = template_spec;
  erase_keys(spec.find("overlay"), "volumeClaims");
  erase_keys(find_below(spec, {"overlay", "pod", "metadata"}), "annotations labels");
  erase_keys(spec.find("server"), "labels");
  if (const ComponentRow* row = find_row(component))
    erase_keys(spec.find(row->group_reloadable_sidecar), "image");
  erase_in_elements(spec.find("volumes"), "storage storageClassName volumeAttributesClassName");
  erase_in_elements(find_below(spec, {"overlay", "pod", "spec", "initContainers"}), "image");
  erase_in_elements(find_below(spec, {"overlay", "pod", "spec", "containers"}), "image", component);
  mark_empty_mappings(spec);
  return template_spec;
}

void read_group_template(const Tree& group_spec, const Tree& cluster, SetSpec& set) {
  const Tree& group_template = value_at(group_spec, {"template"});
  const ComponentRow& row = row_of(set.component);
  GroupTraits& traits = *set.group;
  read_restarting_fields(group_template, set);
  read_reloadable_fields(group_template, set, traits);
  traits.has_template_name = !text_at(group_template, {"metadata", "name"}).empty();
  const Tree& overlay = value_at(group_template, {"spec", "overlay", "pod"});
  traits.overlay_lacks_spec = overlay.is_map() && !value_at(overlay, {"spec"}).is_map();
  for (const auto& [name, port] : value_at(group_template, {"spec", "server", "ports"}).entries()) {
    const std::string number = text_of(port.find("port"));
    if (!number.empty() && !is_listed(row.group_ports, fmt::format("{}={}", name, number)))
      set.service[name] = number;
  }
  set.suspended = is_true(cluster.at({"spec", "suspendAction", "suspendCompute"}));
  if (row.name == "tidb")
    put_field(traits.inherited, "bootstrapSQL",
              canonical(value_at(cluster, {"spec", "bootstrapSQL"})));
  for (const Tree& gate : items_of(cluster.at({"spec", "featureGates"}))) {
    const std::string name = text_of(gate.find("name"));
    traits.reloadable["featureGates"] += name + " ";
    if (name == "FeatureModification") traits.can_modify_gates = true;
    if (!name.empty() && is_listed(row.group_restarting_gates, name))
      traits.gates["featureGates." + name] = "on";
  }
}

void inherit_pd_port(ClusterSpec& cluster) {
  Fields port;
  for (const SetSpec& set : all_sets(cluster)) {
    if (row_of(set.component).is_member() && set.service.contains("client"))
      port["the client port of PD"] = set.service.at("client");
  }
  for (SetSpec& set : all_sets(cluster)) {
    if (is_listed("ticdc tikv", name_of(set.component)))
      set.group->inherited.insert(port.begin(), port.end());
  }
}

}  // namespace ballast::tidb
