// SPDX-License-Identifier: BSD-2-Clause
// One line that says what changes.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <vector>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "fdb/checks/planner.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/model/spec.hpp"
#include "operators/rules/diff.hpp"
#include "plan/changes.hpp"

namespace ballast::fdb {
namespace {

std::string times(double ratio, std::string_view doubled, std::string_view halved) {
  if (ratio == 2) return std::string(doubled);
  if (ratio == 0.5) return std::string(halved);
  return ratio < 1 ? fmt::format("divided by {:.3g}", 1 / ratio)
                   : fmt::format("multiplied by {:.3g}", ratio);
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
std::int64_t request_of(const ProcessSettings& settings, std::int64_t Container::* request) {
  return sum_of(settings.pod.containers, [&](const Container& container) {
    return container.name == "foundationdb" ? container.*request : 0;
  });
}

std::string density_text(const Cluster& snapshot, const ClusterSpec& desired, ProcessClass c,
                         const Density& density) {
  const ProcessSettings& old = snapshot.spec.processes[index(c)];
  const ProcessSettings& wanted = desired.processes[index(c)];
  std::string text = fmt::format("{} processes {} -> {}", name(c), density.processes_before,
                                 density.processes_after);
  const std::int64_t disk_before = old.volume.bytes * density.groups;
  const std::int64_t disk_after = wanted.volume.bytes * density.pods_after;
  text += disk_before == disk_after
              ? ", total disk unchanged"
              : fmt::format(", total disk {} -> {}", size_text(disk_before), size_text(disk_after));

  // The edit states the requests of a pod, which its processes share.
  const auto share_of = [&](std::int64_t Container::* request) {
    const auto before = static_cast<double>(request_of(old, request));
    const auto after = static_cast<double>(request_of(wanted, request));
    return (before > 0 && after > 0 ? after / before : 1) * density.before /
           std::max(1, density.after);
  };
  const auto add = [&](std::string_view resource, double share) {
    if (share != 1)
      text += fmt::format(", {} per process {}", resource, times(share, "doubled", "halved"));
  };
  const double cpu = share_of(&Container::cpu_milli);
  const double memory = share_of(&Container::memory_bytes);
  add(cpu == memory ? "CPU and memory" : "CPU", cpu);
  if (cpu != memory) add("memory", memory);
  return text;
}

/// A single leaf of a placement rule, such as the value of a label, does not say what was edited.
void name_whole_rules(std::vector<plan::Change>& changes) {
  for (plan::Change& change : changes) {
    for (const std::string_view rule :
         {".podAntiAffinity", ".podAffinity", ".nodeAffinity", ".topologySpreadConstraints"}) {
      if (change.path.find(rule) != std::string::npos)
        change = {std::string(rule.substr(1)), Value::map(), Value::map()};
    }
  }
}

/// What the user edited besides the version, followed by its effects. Empty if nothing changes.
std::string changes_text(const Cluster& snapshot, const ClusterSpec& desired,
                         const plan::Plan& plan) {
  const std::vector<FieldChange> edits = changed_fields(snapshot.spec, desired);
  std::vector<std::string> parts;
  std::vector<std::string> effects;
  const auto count_text = [](const std::string& what, int before, int after, bool has_values) {
    if (has_values) return fmt::format("{} {} -> {}", what, before, after);
    return fmt::format("{} {}", after > before ? "more" : "fewer", what);
  };
  const bool has_values = !plan::lists_values(plan);

  for (const ProcessClass c :
       {ProcessClass::Storage, ProcessClass::Log, ProcessClass::Transaction}) {
    const Density density = density_of(snapshot, desired, c);
    if (density.groups == 0 || density.before == density.after || density.pods_after == 0) continue;
    parts.push_back(count_text(fmt::format("{} servers per pod", name(c)), density.before,
                               density.after, has_values));
    effects.push_back(density_text(snapshot, desired, c, density));
  }
  const bool has_density = !parts.empty();
  const PerClass<int> wanted = wanted_pods(desired);
  const PerClass<int> now = unmarked_counts(snapshot.groups);
  for (std::size_t i = 0; i < kClassCount && !has_density; ++i) {
    if (now[i] == wanted[i]) continue;
    const std::string path = fmt::format("spec.processCounts.{}", name(class_at(i)));
    const bool is_edited = contains(edits, path, &FieldChange::path);
    (is_edited ? parts : effects)
        .push_back(count_text(fmt::format("{} pods", name(class_at(i))), now[i], wanted[i],
                              has_values || !is_edited));
  }
  std::vector<plan::Change> fields = plan::changed_fields(plan);
  std::erase_if(fields, [&](const plan::Change& change) {
    // The other parts of the headline have these.
    return change.path == "spec.version" || change.path.starts_with("spec.processGroupsToRemove") ||
           is_within(change.path, "spec.processCounts") ||
           (has_density && change.path.ends_with("ServersPerPod"));
  });
  name_whole_rules(fields);
  if (!fields.empty()) parts.push_back(plan::changes_for_headline(plan, fields));
  return join(parts, "; ") + (parts.empty() || effects.empty() ? "" : ". Result: ") +
         join(effects, "; ");
}

/// If no setting explains the plan, the reason of its first real step does.
std::string cause_text(const std::string& cluster, const Cluster& snapshot,
                       const ClusterSpec& desired, const Simulation& simulation) {
  const std::vector<FieldChange> edits = changed_fields(snapshot.spec, desired);
  std::vector<std::string> reasons;
  const auto marked = targets_of(simulation.steps, [&](const TraceStep& step) {
    if (step.action != Action::MarkForRemoval || step.because.empty()) return false;
    const bool is_ahead = step.reason == "failed" && step.at > snapshot.now;
    append_once(reasons, is_ahead ? "the operator replaces failed pods that do not recover in time"
                                  : step.because);
    return true;
  });
  const auto names = [](const auto& ids) {
    return listed(std::vector<std::string>(ids.begin(), ids.end()), 3);
  };
  if (!marked.empty())
    return fmt::format("Replace {} in {}: {}.", names(marked), cluster, listed(reasons, 2));
  const auto leaving = targets_of(simulation.steps, [](const TraceStep& step) {
    return step.action == Action::Exclude || step.action == Action::DeleteResources;
  });
  for (const ProcessGroup& group : snapshot.groups) {
    const int servers = desired.density(group.process_class);
    if (leaving.contains(group.id) && group.pod && group.pod->servers != servers)
      append_once(reasons, fmt::format("{} servers per pod {} -> {}", name(group.process_class),
                                       group.pod->servers, servers));
  }
  if (!leaving.empty())
    return fmt::format("Finish the removal of {} from {}{}{}.", names(leaving), cluster,
                       reasons.empty() ? "" : ": ", listed(reasons, 2));
  const auto is_minor = [](const TraceStep& step) {
    return step.action == Action::Wait || step.action == Action::Blocked ||
           step.action == Action::SetStatus || step.action == Action::UpdateConfigMap;
  };
  // The reason of a patch says that nothing restarts, which is true only of that step.
  const auto is_patch = [](const TraceStep& step) {
    return step.action == Action::UpdatePodMetadata || step.action == Action::UpdatePvcMetadata;
  };
  const bool only_patches = std::ranges::all_of(
      simulation.steps, [&](const TraceStep& step) { return is_minor(step) || is_patch(step); });
  for (const TraceStep& step : simulation.steps) {
    if (!is_minor(step) && is_patch(step) == only_patches && !step.because.empty())
      return fmt::format("Reconcile {}: {}.", cluster, step.because);
  }
  if (edits.empty()) return fmt::format("Reconcile {} with its spec.", cluster);
  return fmt::format("Change {} of {}.", listed(mapped(edits, &FieldChange::path), 2), cluster);
}

/// Empty if no setting explains the plan.
std::string edit_text(const Cluster& snapshot, const ClusterSpec& desired,
                      const Simulation& simulation, const plan::Plan& plan) {
  const std::string cluster = plan::cluster_label(plan);
  const std::string changes = changes_text(snapshot, desired, plan);
  if (simulation.steps.empty()) {
    // An edit can do harm although the operator takes no step.
    if (!changes.empty() &&
        contains(plan.warnings, plan::Severity::Danger, &plan::Warning::severity))
      return fmt::format("Change {}: {}.", cluster, changes);
    // Scripts search for this lower-case start.
    return fmt::format("nothing to do: {} matches its spec.", cluster);
  }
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
  return changes.empty() ? "" : fmt::format("Change {}: {}.", cluster, changes);
}

}  // namespace

std::string headline(const Cluster& snapshot, const ClusterSpec& desired,
                     const Simulation& simulation, const plan::Plan& plan) {
  const std::string edit = edit_text(snapshot, desired, simulation, plan);
  return edit.empty() ? cause_text(plan::cluster_label(plan), snapshot, desired, simulation) : edit;
}

void set_headline(const Cluster& snapshot, const ClusterSpec& desired, const Simulation& simulation,
                  const std::string& goal, plan::Plan& plan) {
  const std::string own =
      (goal.empty() ? headline : edit_text)(snapshot, desired, simulation, plan);
  plan.headline = goal + (goal.empty() || own.empty() ? "" : " ") + own;
  if (const Version& old = snapshot.spec.operator_version; old != desired.operator_version) {
    const std::string releases =
        fmt::format("from {} to {}.", to_string(old), to_string(desired.operator_version));
    // Scripts search for "nothing to do" at the start.
    plan.headline = simulation.steps.empty()
                        ? plan.headline + " The operator changes " + releases
                        : "Change the operator " + releases + " " + plan.headline;
  }
  plan::flag_unplanned_changes(plan);
  operators::flag_rejected_fields(plan);
  if (desired.uses_distribution())
    plan.headline.insert(0, "Proposal (operator " + release_name(since::kNewest) +
                                " has no faultDomain.distribution): ");
}

}  // namespace ballast::fdb
