// SPDX-License-Identifier: BSD-2-Clause
// One line that says what changes.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <vector>

#include "ballast/core/collect.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/model/counts.hpp"
#include "ballast/fdb/model/spec_changes.hpp"
#include "ballast/fdb/search/plan/planner.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/plan/changed_fields.hpp"

namespace ballast::fdb {
namespace {

std::string times(double ratio, std::string_view doubled, std::string_view halved) {
  if (ratio == 2) return std::string(doubled);
  if (ratio == 0.5) return std::string(halved);
  return ratio < 1 ? fmt::format("divided by {:.3g}", 1 / ratio)
                   : fmt::format("multiplied by {:.3g}", ratio);
}

std::string disk_text(std::int64_t bytes, int pods = 1) {
  return fmt::format("{:.1f} GB", static_cast<double>(bytes) * pods / 1e9);
}

struct Density {
  int groups = 0;
  int before = 0;
  int after = 0;
  int processes_before = 0;
  int processes_after = 0;
  int pods_after = 0;
};

Density density_of(const Cluster& snapshot, const ClusterSpec& desired, ProcessClass c) {
  Density density;
  density.after = desired.density(c);
  for (const ProcessGroup& group : snapshot.groups) {
    if (group.process_class != c || group.is_marked()) continue;
    ++density.groups;
    const int servers = group.pod ? group.pod->servers : 1;
    density.processes_before += servers;
    density.before = std::max(density.before, servers);
  }
  density.pods_after = wanted_pods(desired)[index(c)];
  density.processes_after = density.pods_after * density.after;
  return density;
}

/// What the main container requests.
std::int64_t request_of(const ProcessSettings& settings, std::int64_t Container::*request) {
  return sum_of(settings.pod.containers, [&](const Container& container) {
    return container.name == "foundationdb" ? container.*request : 0;
  });
}

std::string density_text(const Cluster& snapshot, const ClusterSpec& desired, ProcessClass c,
                         const Density& density) {
  const ProcessSettings& old = snapshot.spec.processes[index(c)];
  const ProcessSettings& wanted = desired.processes[index(c)];
  std::string text = fmt::format("{} servers per pod {} -> {} (processes {} -> {}, pods {} -> {}",
                                 name(c), density.before, density.after, density.processes_before,
                                 density.processes_after, density.groups, density.pods_after);
  if (old.volume.bytes == wanted.volume.bytes) {
    text += density.groups == density.pods_after
                ? ", usable disk unchanged"
                : fmt::format(", total disk {} -> {}", disk_text(old.volume.bytes, density.groups),
                              disk_text(old.volume.bytes, density.pods_after));
  } else {
    text += fmt::format(", disk {} -> {} per pod", disk_text(old.volume.bytes),
                        disk_text(wanted.volume.bytes));
  }
  const auto cpu_of = [](const auto& of) { return request_of(of, &Container::cpu_milli); };
  const auto memory_of = [](const auto& of) { return request_of(of, &Container::memory_bytes); };
  const double share = static_cast<double>(density.before) / std::max(1, density.after);
  if (cpu_of(old) == cpu_of(wanted) && memory_of(old) == memory_of(wanted)) {
    if (share != 1) text += ", CPU and memory per process " + times(share, "doubled", "halved");
  } else {
    text += fmt::format(", requests per pod {} CPU {} -> {} CPU {}", kube::format_cpu(cpu_of(old)),
                        kube::format_bytes(memory_of(old)), kube::format_cpu(cpu_of(wanted)),
                        kube::format_bytes(memory_of(wanted)));
  }
  return text + ")";
}

void add_counts(const Cluster& snapshot, const ClusterSpec& desired,
                std::vector<std::string>& parts) {
  const PerClass<int> wanted = wanted_pods(desired);
  const PerClass<int> now = unmarked_counts(snapshot.groups);
  for (std::size_t i = 0; i < kClassCount; ++i) {
    if (now[i] != wanted[i])
      parts.push_back(fmt::format("{} pods {} -> {}", name(class_at(i)), now[i], wanted[i]));
  }
}

/// What changes besides the version.
std::string changes_text(const Cluster& snapshot, const ClusterSpec& desired,
                         const plan::Plan& plan) {
  std::vector<std::string> parts;
  for (const ProcessClass c :
       {ProcessClass::Storage, ProcessClass::Log, ProcessClass::Transaction}) {
    const Density density = density_of(snapshot, desired, c);
    if (density.groups == 0 || density.before == density.after || density.pods_after == 0) continue;
    parts.push_back(density_text(snapshot, desired, c, density));
  }
  const bool has_density = !parts.empty();
  if (!has_density) add_counts(snapshot, desired, parts);
  std::vector<plan::Change> fields = plan::changed_fields(plan);
  std::erase_if(fields, [&](const plan::Change& change) {
    return change.path == "spec.version" || (has_density && change.path.ends_with("ServersPerPod"));
  });
  if (!fields.empty()) parts.push_back(plan::changes_in_short(fields));
  return join(parts, "; ");
}

/// If no setting explains the plan, the reason of its first real step does.
std::string cause_text(const std::string& cluster, const Simulation& simulation,
                       const std::vector<FieldChange>& edits) {
  for (const TraceStep& step : simulation.steps) {
    if (step.action != Action::MarkForRemoval || step.because.empty()) continue;
    return fmt::format("Replace {} in {}: {}.", listed(step.targets, 3), cluster, step.because);
  }
  for (const TraceStep& step : simulation.steps) {
    if (step.action != Action::Exclude && step.action != Action::DeleteResources) continue;
    return fmt::format("Finish the removal of {} from {}.", listed(step.targets, 3), cluster);
  }
  for (const TraceStep& step : simulation.steps) {
    const bool is_minor = step.action == Action::Wait || step.action == Action::Blocked ||
                          step.action == Action::SetStatus ||
                          step.action == Action::UpdateConfigMap;
    if (!is_minor && !step.because.empty())
      return fmt::format("Reconcile {}: {}.", cluster, step.because);
  }
  if (edits.empty()) return fmt::format("Reconcile {} with its spec.", cluster);
  return fmt::format("Change {} of {}.", listed(mapped(edits, &FieldChange::path), 2), cluster);
}

std::string skipped_text(const std::string& cluster, const ClusterSpec& now,
                         const ClusterSpec& desired) {
  std::vector<std::string> paths = mapped(changed_fields(now, desired), &FieldChange::path);
  std::erase(paths, "spec.skip");
  if (paths.empty())
    return fmt::format("No changes. The operator skips {} because spec.skip is true.", cluster);
  return fmt::format(
      "Nothing happens now: the operator skips {} because spec.skip is true. The change to {} "
      "starts when that is cleared. Add --set skip=false to see whether it is safe.",
      cluster, listed(paths, 2));
}

}  // namespace

std::string headline(const Cluster& snapshot, const ClusterSpec& desired,
                     const Simulation& simulation, const plan::Plan& plan) {
  const std::string cluster = plan::cluster_label(plan);
  if (simulation.ending == Ending::Skipped) return skipped_text(cluster, snapshot.spec, desired);
  if (simulation.steps.empty()) return fmt::format("nothing to do: {} matches its spec.", cluster);
  const std::string changes = changes_text(snapshot, desired, plan);
  if (snapshot.groups.empty()) {
    const PerClass<int> pods = wanted_pods(desired);
    return fmt::format("Create {} with {}; it ends at version {}.", cluster,
                       counted(std::accumulate(pods.begin(), pods.end(), std::int64_t{0}), "pod"),
                       to_string(desired.version));
  }
  const auto& running = snapshot.status.running_version.is_known() ? snapshot.status.running_version
                                                                   : snapshot.spec.version;
  if (running != desired.version) {
    return fmt::format("{} {} from {} to {}.{}",
                       desired.version < running ? "Downgrade" : "Upgrade", cluster,
                       to_string(running), to_string(desired.version),
                       changes.empty() ? "" : " Also: " + changes + ".");
  }
  if (changes.empty())
    return cause_text(cluster, simulation, changed_fields(snapshot.spec, desired));
  return fmt::format("Change {}: {}.", cluster, changes);
}

}  // namespace ballast::fdb
