// SPDX-License-Identifier: BSD-2-Clause
// The old and the new pods of a TiDB cluster, for the rules that all operators share.
#include <fmt/format.h>

#include <set>

#include "core/collect.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/pod_template.hpp"
#include "tidb/checks/rules.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

void add_companion(std::string_view kind, const Tree& metadata, operators::DatabasePod& pod) {
  if (metadata.is_map())
    pod.objects.push_back(Tree::map({{"kind", kube::text(kind)}, {"metadata", metadata}}));
}

std::vector<std::string> data_directories_of(const SetSpec& spec, const Tree& fields) {
  std::vector<std::string> directories{data_directory(spec.component, spec.group.has_value())};
  // Operator v2 points the server to wherever the data volume is mounted.
  for (const Tree& volume : items_of(fields.find("volumes"))) {
    for (const Tree& mount : items_of(volume.find("mounts"))) {
      if (text_at(mount, {"type"}) == "data" && mount.find("mountPath") != nullptr)
        directories.front() = text_at(mount, {"mountPath"});
    }
  }
  if (spec.component == Component::Tikv) {
    const Tree config = config_of(spec);
    for (const Tree* setting :
         {config.at({"raft-engine", "dir"}), config.at({"raftdb", "wal-dir"}),
          config.at({"raftstore", "raftdb-path"}), config.at({"rocksdb", "titan", "dirname"}),
          config.at({"rocksdb", "wal-dir"})})
      directories.push_back(text_of(setting));
  }
  std::erase(directories, "");
  return directories;
}

void add_discovery_pods(const Input& input, std::vector<operators::PodEdit>& edits) {
  if (input.desired.form == Form::Values || input.desired.form == Form::Groups) return;
  const auto pod_of = [&](const Tree& spec) {
    const Tree fields = pod_inputs("discovery", value_at(spec, {"discovery"}), spec).pod_template;
    return operators::DatabasePod{component_pod("discovery", fields, input.desired.name),
                                  "discovery"};
  };
  const Tree& current = doc::or_null(input.current ? input.current->shared_fields.get() : nullptr);
  for (const auto& [path, spec] : entries_of(input.desired.shared_fields.get())) {
    const Tree& old = value_at(current, {path});
    // The other components get the findings about the fields that all of them inherit.
    if (value_at(old, {"discovery"}) == value_at(spec, {"discovery"})) continue;
    edits.push_back({path + ".discovery", old.is_map() ? std::optional(pod_of(old)) : std::nullopt,
                     pod_of(spec)});
  }
}

}  // namespace

const Tree& pod_fields_of(const SetSpec& spec) {
  if (spec.group) return value_at(doc::or_null(spec.block.get()), {"template", "spec"});
  return doc::or_null(spec.merged_block.get());
}

operators::DatabasePod database_pod(const ClusterSpec& cluster, const SetSpec& spec) {
  const Tree& block = doc::or_null(spec.block.get());
  const Tree& fields = pod_fields_of(spec);
  const std::string name(name_of(spec.component));
  operators::DatabasePod pod{.manifest = spec.group ? group_pod(spec.component, fields)
                                                    : component_pod(name, fields, cluster.name),
                             .main = name,
                             .least_bytes = {{name, operators::kLeastServerBytes}},
                             .data_directories = data_directories_of(spec, fields),
                             .image = spec.image,
                             .has_official_image = has_official_image(spec)};
  add_companion("Service", value_at(fields, {"service"}), pod);
  add_companion("template.metadata", value_at(block, {"template", "metadata"}), pod);
  for (const Tree& claim : items_of(fields.at({"overlay", "volumeClaims"})))
    add_companion("PVC", value_at(claim, {"volumeClaim", "metadata"}), pod);
  return pod;
}

std::vector<operators::PodEdit> pod_edits(const Input& input, const Outcome& outcome) {
  std::set<std::pair<std::optional<Component>, std::string_view>> starting;
  for (const Line& step : outcome.steps) {
    if (step.action == Action::RestartPod || step.action == Action::ScaleOut)
      starting.emplace(step.component, step.set);
  }
  std::vector<operators::PodEdit> edits;
  for (const SetSpec& spec : all_sets(input.desired)) {
    if (spec.replicas == 0) continue;
    operators::PodEdit& edit = edits.emplace_back();
    edit.name = spec.statefulset;
    edit.after = database_pod(input.desired, spec);
    edit.starts_pods = starting.contains({spec.component, spec.name});
    const LiveSet* live = input.live.find(spec.component, spec.name);
    // A suspended set has no pods, but it has data.
    const SetSpec* old = live != nullptr ? &live->spec
                         : input.current && input.live.suspended_of(spec.component)
                             ? input.current->find(spec.component, spec.name)
                             : nullptr;
    if (old != nullptr && old->replicas > 0)
      edit.before = database_pod(input.current ? *input.current : input.desired, *old);
    // The manifests of thousands of unchanged sets would take a third of all memory.
    if (!edit.is_relevant()) edits.pop_back();
  }
  add_discovery_pods(input, edits);
  return edits;
}

std::string field_in_pod(std::string_view field) {
  constexpr std::string_view kChartLabels = "extraLabels.";
  if (field.starts_with(kChartLabels))
    return fmt::format("labels.{}", field.substr(kChartLabels.size()));
  field = operators::below_keys(
      "additionalContainers discovery helper initializer logTailer overlay pod service slowLog "
      "slowLogTailer template volumeClaim volumeClaims",
      field);
  return is_listed("resources.cpu resources.memory", field) ? "limits" : std::string(field);
}

}  // namespace ballast::tidb
