// SPDX-License-Identifier: BSD-2-Clause
#include "kube/new_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "kube/quantity.hpp"
#include "kube/scheduler.hpp"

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
  Machine loaded = model;
  reserve_daemon_pods(loaded, model.name, state);

  SchedulingState added;
  for (const auto& [zone, count] : counts) {
    // A written state can already have the nodes of an earlier goal.
    std::int64_t taken = 0;
    while (contains(state.nodes, empty_copy(model, zone, taken + 1).name, &Machine::name)) ++taken;
    for (std::int64_t number = taken + 1; number <= taken + count; ++number) {
      const Machine& node = added.nodes.emplace_back(empty_copy(loaded, zone, number));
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

void reserve_daemon_pods(Machine& node, const std::string& model, const SchedulingState& state) {
  for (const PodPointer& pod : state.pods) {
    if (pod->node != model || pod->controller != "DaemonSet" || pod->is_terminating) continue;
    node.used_cpu_milli += amount_of(pod->requests, "cpu");
    node.used_memory_bytes += amount_of(pod->requests, "memory");
  }
}

bool enlarge_to_fit(Machine& node, const std::string& model, const SchedulingState& state,
                    std::int64_t cpu_milli, std::int64_t memory_bytes) {
  // The scheduler adds the DaemonSets of which the state has only the templates.
  Machine copy = empty_copy(node, availability_zone(node.labels), 0);
  reserve_daemon_pods(copy, model, state);
  SchedulingState alone;
  alone.nodes = {std::move(copy)};
  alone.pods = state.pods;
  alone.daemon_sets = state.daemon_sets;
  const Scheduler scheduler(std::move(alone), "");
  const Resources& free = scheduler.loads().front().free;

  const std::int64_t more_cpu = std::max<std::int64_t>(0, cpu_milli - amount_of(free, "cpu"));
  const std::int64_t more_memory =
      std::max<std::int64_t>(0, memory_bytes - amount_of(free, "memory"));
  node.cpu_milli += more_cpu;
  node.memory_bytes += more_memory;
  return more_cpu > 0 || more_memory > 0;
}

std::string allocatable_text(const Machine& node) {
  std::vector<std::string> amounts;
  if (node.cpu_milli > 0) amounts.push_back(format_cpu(node.cpu_milli) + " allocatable cpu");
  if (node.memory_bytes > 0)
    amounts.push_back(format_bytes(node.memory_bytes) + " allocatable memory");
  return join(amounts, ", ");
}

}  // namespace ballast::kube
