// SPDX-License-Identifier: BSD-2-Clause
// The headline of a plan.
#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "plan/changes.hpp"
#include "report/verdict/system_table.hpp"
#include "tidb/engine/to_plan.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

Counts count(const Outcome& outcome) {
  Counts counts;
  for (const Line& step : outcome.steps) {
    if (step.action == Action::CreateStatefulSet) counts.added += step.count;
    if (step.action == Action::DeleteStatefulSet) counts.removed += step.count;
    if (step.action == Action::ScaleOut) counts.added += step.replicas_after - step.replicas_before;
    if (step.action == Action::ScaleIn) ++counts.removed;
    if (step.action == Action::RestartPod) ++counts.restarted;
    if (!is_step(step)) continue;
    counts.bytes += step.bytes.value_or(0);
    counts.bytes_known = counts.bytes_known && step.bytes.has_value();
    for (const plan::Wait& wait : step.waits) counts.seconds += wait.seconds_at_least.value_or(0);
  }
  return counts;
}

std::vector<std::string> never_reached(const Outcome& outcome) {
  std::vector<std::string> sets;
  for (const plan::Warning& warning : outcome.warnings) {
    if (report::fails_completion(warning.code) &&
        report::has_effect(warning.code, report::Effect::Fails))
      append_once(sets, warning.subject.name);
  }
  return sets;
}

std::string unsettled_text(const Outcome& outcome, const judge::Conditions& conditions) {
  if (const auto sets = never_reached(outcome); !sets.empty()) {
    const bool moves = contains(outcome.warnings, "W-TOPOLOGY-IGNORED", &plan::Warning::code);
    return fmt::format("Change the {} of {}.", moves ? "topologies" : "volumes", listed(sets, 4));
  }
  if (std::ranges::any_of(outcome.warnings, [](const plan::Warning& one) {
        return report::has_effect(one.code, report::Effect::Unmet) ||
               one.code == "W-COMPONENT-DROPPED" || one.code == "W-SET-UNUSED";
      }))
    return "No steps, but the desired state is not reached: see the warnings.";
  const judge::HealthVerdict verdict(filtered(conditions, [](const judge::Condition& one) {
    return level_of(one.kind, judge::Effect::Edits) >= judge::Level::Existing;
  }));
  if (!verdict.needs_attention()) return "";
  return fmt::format(
      "No steps, but the cluster {}: see the warnings.",
      verdict.health() == report::Health::Unhealthy ? "is unhealthy" : "needs attention");
}

namespace {

/// Components that go from one version to another.
struct VersionMove {
  std::string from;
  std::string to;
  std::vector<std::string> components;
};

std::string old_version(const Input& input, const LiveSet& set, const std::string& to) {
  std::string from = version_in(set.spec);
  // During an upgrade, only the outdated pods still show where it began.
  for (const LivePod& pod : set.pods) {
    const std::string tag(split_image_name(pod.image).tag.value_or(""));
    if (from == to && !pod.updated && parse_version(tag) && parse_version(tag) < parse_version(to))
      from = tag;
  }
  // If their images are not known, a set that has yet to start shows it.
  const auto is_unknown = [](const LivePod& pod) { return !pod.updated && pod.image.empty(); };
  if (from == to && std::ranges::any_of(set.pods, is_unknown)) {
    for (const LiveSet& other : all_sets(input.live)) {
      const SetSpec* goal = input.desired.find(other.component, other.name);
      if (from == to && goal != nullptr && version_in(*goal) == to) from = version_in(other.spec);
    }
  }
  return from;
}

/// From the specs and not from the steps, so a blocked upgrade is named too.
std::vector<VersionMove> version_moves(const Input& input) {
  std::vector<VersionMove> moves;
  for (const LiveSet& set : all_sets(input.live)) {
    const SetSpec* desired = input.desired.find(set.component, set.name);
    if (desired == nullptr || set.pods.empty()) continue;
    const std::string to = version_in(*desired);
    const std::string from = old_version(input, set, to);
    if (from.empty() || to.empty() || from == to) continue;
    auto move = std::ranges::find_if(
        moves, [&](const VersionMove& known) { return known.from == from && known.to == to; });
    if (move == moves.end()) move = moves.insert(moves.end(), {from, to, {}});
    append_once(move->components, std::string(name_of(set.component)));
  }
  return moves;
}

std::string summary_label(const SetSummary& set) {
  const std::string component(name_of(set.component));
  return set.set == "default" || set.set == component ? component : component + "/" + set.set;
}

/// Whether the set changes its size only because failover or a replacement adds or removes pods.
bool is_failover_size(const Input& input, const SetSummary& set) {
  const LiveSet* live = input.live.find(set.component, set.set);
  const SetSpec* current = input.current ? input.current->find(set.component, set.set) : nullptr;
  const SetSpec* desired = input.desired.find(set.component, set.set);
  return live != nullptr && current != nullptr && desired != nullptr &&
         current->replicas == desired->replicas &&
         (!live->failures.empty() || live->is_replacing || set.wished > desired->replicas);
}

/// "tikv pods 3 -> 5", or "3 tikv" for a new cluster.
std::vector<std::string> size_changes(const Input& input, const Outcome& outcome, bool has_values) {
  std::vector<std::string> parts;
  for (const SetSummary& set : outcome.summary) {
    if (set.now == set.wished || is_failover_size(input, set)) continue;
    const std::string label = summary_label(set);
    if (!input.live.exists) {
      parts.push_back(fmt::format("{} {}", set.wished, label));
    } else if (has_values) {
      parts.push_back(fmt::format("{} pods {} -> {}", label, set.now, set.wished));
    } else {
      parts.push_back(fmt::format("{} {} pods", set.wished > set.now ? "more" : "fewer", label));
    }
  }
  return parts;
}

/// If no setting explains the plan, the reason of its first step does.
std::string first_reason(const Outcome& outcome) {
  for (const Line& line : outcome.steps) {
    if (is_step(line) && !line.reason.empty())
      return fmt::format("{}: {}", line.object, line.reason);
  }
  return "";
}

}  // namespace

std::string goal_text(const Input& input, const Outcome& outcome, const plan::Plan& plan) {
  constexpr std::size_t kMostSets = 4;
  const std::string cluster = plan::cluster_label(plan);
  const std::string sizes =
      listed(size_changes(input, outcome, !plan::lists_values(plan)), kMostSets);
  if (!input.live.exists)
    return fmt::format("Create {}{}.", cluster, sizes.empty() ? "" : " with these pods: " + sizes);
  std::vector<std::string> suspended;
  for (const Line& line : outcome.steps) {
    if (line.reason_code == "SUSPENDED" && line.component)
      append_once(suspended, std::string(name_of(*line.component)));
  }
  if (!suspended.empty()) return fmt::format("Suspend {} in {}.", join(suspended, ", "), cluster);
  const std::vector<VersionMove> moves = version_moves(input);
  std::vector<plan::Change> fields = plan::changed_fields(plan);
  if (fields.empty() && !plan.blocked.empty()) {
    const plan::Subject& subject = plan.blocked.front().subject;
    if (subject.kind == "field" && moves.empty() && sizes.empty())
      return fmt::format("Change {} of {}.", subject.name, cluster);
  }
  std::erase_if(fields, [&](const plan::Change& change) {
    const bool is_tag = change.path.ends_with("version") ||
                        (change.path.ends_with("image") && !change.path.ends_with("helper.image"));
    return (change.path.ends_with(".replicas") &&
            change.path.find("config") == std::string::npos) ||
           (!moves.empty() && is_tag);
  });
  for (plan::Change& change : fields) {
    // One line of a file means little without the others, so only the file is named.
    if (change.kind == plan::ChangeKind::Line) change = {change.owner, "", ""};
    for (const std::string_view rules : {".affinity", ".tolerations"}) {
      if (const std::size_t at = change.path.find(rules); at != std::string::npos)
        change = {change.path.substr(0, at + rules.size()), "", ""};
    }
  }
  std::string changes = plan::changes_for_headline(plan, fields);
  changes = sizes + (sizes.empty() || changes.empty() ? "" : "; ") + changes;
  if (!moves.empty()) {
    const auto parts = mapped(moves, [](const VersionMove& move) {
      return fmt::format("from {} to {} ({})", move.from, move.to, join(move.components, ", "));
    });
    const auto has_warning = [&](std::string_view code) {
      return contains(plan.warnings, code, &plan::Warning::code);
    };
    const char* verb = has_warning("W-DOWNGRADE")         ? "Downgrade"
                       : has_warning("W-VERSION-UNKNOWN") ? "Switch"
                                                          : "Upgrade";
    return fmt::format("{} {} {}.{}", verb, cluster, listed(parts, 2),
                       changes.empty() ? "" : " Also: " + changes + ".");
  }
  if (!changes.empty()) return fmt::format("Change {}: {}.", cluster, changes);
  const std::string reason = first_reason(outcome);
  return reason.empty() ? fmt::format("Reconcile {} with its spec.", cluster)
                        : fmt::format("Reconcile {}, starting with {}.", cluster, reason);
}

}  // namespace ballast::tidb
