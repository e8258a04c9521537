// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/simulation/operator/faults.hpp"

#include <fmt/format.h>

#include "core/contains.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/labels.hpp"
#include "fdb/simulation/operator/flags.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"
#include "kube/evictions.hpp"

namespace ballast::fdb {
namespace {

std::string binaries_name(const Version& version) {
  return fmt::format("{}.{}", version.major, version.minor);
}

/// Null if it was not given, or if a new release of the operator comes with another Deployment.
const OperatorProcess* acting_operator(const Cluster& snapshot, const ClusterSpec& desired) {
  const bool stays = snapshot.spec.operator_version == desired.operator_version;
  return stays && snapshot.operator_process ? &*snapshot.operator_process : nullptr;
}

bool has_work(World world) {
  run_pass(world);
  return !world.steps.empty() || !world.pass.waits.empty() || !world.pass.blocks.empty();
}

/// The operator's cache holds only the objects that this selects (setup/setup.go).
kube::Selector cache_selector(const Cluster& snapshot) {
  if (!snapshot.operator_process) return {};
  return kube::parse_selector(snapshot.operator_process->selector).value_or(kube::Selector());
}

std::string unmatched_key(const kube::Selector& selector, const kube::Labels& labels) {
  const kube::Requirement* unmatched = find_where(
      selector, [&](const kube::Requirement& one) { return !kube::selects({one}, labels); });
  return unmatched == nullptr ? "" : unmatched->key;
}

/// The operator cannot add the label itself, because it finds no object to patch.
std::string hidden_resource(const Cluster& snapshot) {
  const kube::Selector selector = cache_selector(snapshot);
  if (selector.empty() || snapshot.groups.empty()) return "";
  if (!snapshot.given.pods) {
    const std::string key = unmatched_label(snapshot, snapshot.spec);
    return key.empty() ? "" : fmt::format("the label {} of the cluster's resources", key);
  }
  const auto describe = [&](std::string_view kind, const auto& object) -> std::string {
    if (!object || object->is_assumed) return "";
    const std::string key = unmatched_key(selector, {object->labels.begin(), object->labels.end()});
    return key.empty() ? "" : fmt::format("the label {} of {} {}", key, kind, object->name);
  };
  for (const ProcessGroup& group : snapshot.groups) {
    for (std::string text : {describe("pod", group.pod), describe("PVC", group.volume)}) {
      if (!text.empty()) return text;
    }
  }
  return "";
}

}  // namespace

std::string unmatched_label(const Cluster& snapshot, const ClusterSpec& spec) {
  const kube::Selector selector = cache_selector(snapshot);
  if (selector.empty()) return "";

  // The headless Service has no template, so it needs the labels that all resources get.
  kube::Labels common(spec.match_labels.begin(), spec.match_labels.end());
  for (const auto& [key, value] : spec.resource_labels) common[key] = value;
  std::vector<kube::Labels> resources;
  if (spec.routing.headless_service) resources.push_back(common);

  constexpr std::string_view kLabels = "labels.";
  kube::Labels& config_map = resources.emplace_back(common);
  for (const auto& [key, value] : spec.config_map_metadata) {
    if (key.starts_with(kLabels)) config_map.emplace(key.substr(kLabels.size()), value);
  }

  const PerClass<int> pods = wanted_pods(spec);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (pods[i] <= 0) continue;
    ProcessGroup group;
    group.process_class = class_at(i);
    const auto add = [&](const Pairs& own) {
      resources.emplace_back(all_resource_labels(spec, group)).insert(own.begin(), own.end());
    };
    add(spec.processes[i].pod.labels);
    if (is_stateful(group.process_class)) add(spec.processes[i].volume.labels);
  }

  for (const kube::Labels& labels : resources) {
    if (std::string key = unmatched_key(selector, labels); !key.empty()) return key;
  }
  return "";
}

std::string missing_binaries(const Cluster& snapshot, const ClusterSpec& desired) {
  const OperatorProcess* process = acting_operator(snapshot, desired);
  const Version& running = snapshot.status.running_version;
  if (process == nullptr ||
      (!snapshot.groups.empty() && is_protocol_compatible(running, desired.version)))
    return "";
  return contains(process->binaries, binaries_name(desired.version))
             ? ""
             : binaries_name(desired.version);
}

bool block_on_operator(World& world) {
  const Cluster& snapshot = *world.snapshot;
  const auto block = [&](const char* gate, const std::string& reason) {
    world.block(Reconciler::UpdateStatus, gate, {}, reason);
    return true;
  };
  if (const std::string field = forbidden_field(world.spec, world.options.flags); !field.empty()) {
    return block("operator-forbids",
                 "the operator rejects the spec and reconciles nothing, because its flag " + field);
  }
  const OperatorProcess* process = acting_operator(snapshot, world.spec);
  if (process == nullptr) return false;
  if (const std::string hidden = hidden_resource(snapshot); !hidden.empty()) {
    return block("operator-selector",
                 fmt::format("the operator's --label-selector does not match {}. The operator "
                             "cannot see such resources, and fails to create them again",
                             hidden));
  }
  // If not even the running version comes from an init container, the image has its own binaries.
  const bool uses_init_containers =
      snapshot.groups.empty()
          ? !process->binaries.empty()
          : contains(process->binaries, binaries_name(snapshot.status.running_version));
  if (const std::string version = missing_binaries(snapshot, world.spec);
      !version.empty() && uses_init_containers) {
    return block("operator-binaries",
                 fmt::format("the operator has no fdbcli of FoundationDB {}, so it reconciles "
                             "nothing until an init container of its Deployment provides one",
                             version));
  }
  return process->is_stopped && has_work(world) &&
         block(
             "operator-stopped",
             "the operator's Deployment has 0 replicas, so nothing happens until you scale it up");
}

}  // namespace ballast::fdb
