// SPDX-License-Identifier: BSD-2-Clause
#include "kube/new_nodes.hpp"

#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"

namespace ballast::kube {
namespace {

Machine empty_copy(const Machine& model, const std::string& zone, std::int64_t number) {
  Machine node = model;
  node.name = fmt::format("new-{}{}{}", zone, zone.empty() ? "" : "-", number);
  // Storage drivers repeat the zone and the host in labels of their own.
  const std::string old_zone = availability_zone(model.labels);
  for (auto& [key, value] : node.labels) {
    if (value == model.name || key == "kubernetes.io/hostname") {
      value = node.name;
    } else if (!old_zone.empty() && value == old_zone) {
      value = zone;
    }
  }
  node.ready = true;
  node.unschedulable = node.is_deleted = false;
  node.pressure.clear();
  std::erase_if(node.taints,
                [](const Taint& one) { return one.key.starts_with("node.kubernetes.io/"); });
  return node;
}

}  // namespace

std::string availability_zone(const Labels& labels) {
  return lookup(labels, kZoneLabel, lookup(labels, "failure-domain.beta.kubernetes.io/zone"));
}

SchedulingState nodes_like(const Machine& model, const SchedulingState& state,
                           const NodesByZone& counts) {
  const Machine neighbor = empty_copy(model, availability_zone(model.labels), 0);
  const auto local = filtered(state.volumes, [&](const PersistentVolume& volume) {
    const StorageClass* own = find_by(state.classes, volume.storage_class, &StorageClass::name);
    return (own == nullptr || !own->provisions) && selects(volume.node_terms, model) &&
           !selects(volume.node_terms, neighbor);
  });
  SchedulingState added;
  for (const auto& [zone, count] : counts) {
    // A written state can already have the nodes of an earlier goal.
    std::int64_t taken = 0;
    while (contains(state.nodes, empty_copy(model, zone, taken + 1).name, &Machine::name)) ++taken;
    for (std::int64_t number = taken + 1; number <= taken + count; ++number) {
      const Machine& node = added.nodes.emplace_back(empty_copy(model, zone, number));
      for (PersistentVolume volume : local) {
        volume.name += "-" + node.name;
        volume.claim = volume.claim_namespace = "";
        volume.available = true;
        volume.node_terms = {{{}, {{"metadata.name", Requirement::Op::In, {node.name}}}}};
        added.volumes.push_back(std::move(volume));
      }
    }
  }
  return added;
}

std::string new_nodes_text(const Machine& model, const NodesByZone& counts) {
  const auto zones = filtered(
      counts, [](const auto& one) { return !one.first.empty() && one.second > 0; },
      [](const auto& one) { return fmt::format("{} in {}", one.second, one.first); });
  return fmt::format("{} like {}{}",
                     counted(sum_of(counts, &NodesByZone::value_type::second), "node"), model.name,
                     zones.empty() ? "" : " (" + joined(zones, ", ") + ")");
}

}  // namespace ballast::kube
