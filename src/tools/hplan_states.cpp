// SPDX-License-Identifier: BSD-2-Clause
#include "tools/hplan_states.hpp"

#include "core/contains.hpp"
#include "doc/tree.hpp"
#include "kube/objects.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/goals.hpp"
#include "operators/cli/saved_pool.hpp"
#include "report/verdict/verdict.hpp"
#include "tools/hplan_operators.hpp"
#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

namespace ballast::tools {
namespace {

using doc::Tree;

/// Of which operator's cluster the file is a description, if it is one.
std::optional<plan::System> system_in(Result<std::vector<Tree>> documents) {
  constexpr auto kTidb = std::to_array<std::string_view>(
      {"TidbCluster", "Cluster", "PDGroup", "TiKVGroup", "TiDBGroup"});
  if (!documents) return std::nullopt;
  for (const Tree& object : kube::flatten_lists(std::move(*documents))) {
    const std::string kind = text_at(object, {"kind"});
    const auto has_key = [&](const char* key) { return object.find(key) != nullptr; };
    if (kind == "FoundationDBCluster") return plan::System::Fdb;
    // A values file of the chart has no kind.
    if (contains(kTidb, kind) ||
        (kind.empty() && std::ranges::any_of(std::array{"pd", "tikv", "tidb"}, has_key)))
      return plan::System::Tidb;
  }
  return std::nullopt;
}

std::optional<plan::System> system_of(const operators::Source& source) {
  if (!operators::is_state_stream(source)) return system_in(source.documents());
  const auto files = operators::files_in_stream(source);
  const operators::InputSet state =
      operators::state_inputs(files.value_or(operators::StateFiles()), "", 0);
  return state.current.empty() ? std::nullopt : system_in(state.current.front().documents());
}

struct RunningCluster {
  plan::System system;
  operators::InputSet inputs;
};

/// Leaves out the edit that a directory may have, which need not even be valid.
Result<RunningCluster> read_running_cluster(const std::string& path) {
  operators::InputReader reader;
  operators::InputFiles files{.current = {path}};
  operators::SavedInput listed;
  listed.current = files.current;
  if (operators::is_saved_input(path)) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(path, ignored)) {
      if (entry.path().filename().string().starts_with("desired"))
        files.desired.push_back(entry.path());
    }
    const auto found = reader.list(path, files.desired);
    if (!found) return fail(found.error());
    listed = *found;
  }

  const auto system =
      listed.current.empty() ? std::nullopt : system_of(reader.source(listed.current.front()));
  if (!system) {
    return fail(
        fmt::format("{}: no cluster found: expected a FoundationDBCluster, a TidbCluster, a "
                    "Cluster or a values file",
                    path));
  }

  // Of several FoundationDBClusters, the last one is compared.
  if (system == plan::System::Fdb && listed.current.size() > 1)
    files = {.current = listed.current,
             .kube = listed.kube,
             .nodes = listed.nodes,
             .volumes = listed.volumes,
             .responses = listed.status};
  files.is_fdb = system == plan::System::Fdb;
  files.takes_desired = false;
  auto inputs = reader.read(files);
  if (!inputs) return fail(inputs.error());
  inputs->desired.clear();
  if (inputs->capture) inputs->capture->sets.clear();
  inputs->is_accepted = inputs->capture.has_value();
  return RunningCluster{*system, std::move(*inputs)};
}

void add_health(const operators::HealthReport& health, ComparedState& state) {
  using judge::Grade;
  judge::Conditions conditions = health.conditions;
  std::ranges::stable_sort(conditions, std::greater<>(),
                           [](const auto& one) { return grade_of(one.kind); });
  for (const judge::Condition& one : conditions) {
    const Grade grade = grade_of(one.kind);
    const bool is_gap = grade < Grade::Progress && grade != Grade::Note;
    if (is_gap) state.gaps.insert(one.codes.report);
    if (grade == Grade::Assumed) continue;
    const std::string kind(name_of(one.kind));
    state.conditions.push_back(
        {fmt::format("{} {} {} {}", kind, one.codes.report, one.subject, join(one.pods, ",")),
         {kind, is_gap ? "not checked: " + one.clause() : one.clause()}});
  }
  state.figures = figures_of(health.resilience);
}

void add_outages(const ganeti::Cluster& cluster, const ganeti::State& state,
                 const ganeti::Part& all, ComparedState& found) {
  const auto add = [&](const std::string& code, const std::string& name, std::string text) {
    found.conditions.push_back({code + " " + name, {code, std::move(text)}});
  };
  const auto is_down = [&](ganeti::NodeId node) {
    return cluster[node].is_offline && cluster[node].total_mem <= 0;
  };
  for (const ganeti::NodeId node : all.nodes) {
    if (!cluster[node].is_offline || !cluster[node].is_vm_capable) continue;
    const std::string& name = cluster[node].name;
    add(is_down(node) ? "node-down" : "node-offline", name,
        fmt::format("node {} is {}", name, is_down(node) ? "down" : "offline or drained"));
    const auto add_instances = [&](const char* code, const char* what, const auto& is_hit) {
      const auto names =
          filtered(all.instances, is_hit, [&](ganeti::InstanceId id) { return cluster[id].alias; });
      if (!names.empty()) add(code, name, fmt::format("{} {}: {}", what, name, join(names, ", ")));
    };
    if (!is_down(node)) continue;
    add_instances("instances-down", "instances that are down with",
                  [&](auto id) { return state[id].primary == node; });
    add_instances("mirrors-lost", "instances that have lost their mirror on",
                  [&](auto id) { return state[id].secondary == node; });
  }
  for (const ganeti::InstanceId id : all.instances) {
    const ganeti::Instance& one = cluster[id];
    const bool has_failed = one.status == ganeti::InstanceStatus::ErrorDown ||
                            (one.is_node_reported_down() && !is_down(state[id].primary));
    if (has_failed) {
      add("instance-down", one.name, fmt::format("instance {} is down, but should run", one.alias));
    } else if (!one.is_running() && (!one.is_node_reported_down() || one.hidden_status)) {
      add("instance-stopped", one.name, fmt::format("instance {} is stopped", one.alias));
    }
  }
}

}  // namespace

bool is_operator_state(const std::string& path, std::string_view text) {
  return system_of({path, std::string(text)}).has_value();
}

Result<ComparedState> operator_state(const std::string& path) {
  if (operators::is_saved_pool(path))
    return fail(
        "roll --save has written this directory; compare its subdirectory for each database",
        {path});
  const auto running = read_running_cluster(path);
  if (!running) return fail(running.error());
  const auto planner = planner_with(running->system == plan::System::Fdb, {});
  if (!planner) return fail(planner.error());

  engine::Request request = planner->repeated_request(false);
  request.question = engine::Edit();
  engine::Answer work = planner->answer(running->inputs, request);
  if (!work) return fail(joined_errors(work.error()));
  request.question = engine::Health();
  const engine::Answer health = planner->answer(running->inputs, request);
  if (!health) return fail(joined_errors(health.error()));

  plan::Plan& planned = work->plan.value();
  ComparedState state;
  state.has_work = planned.result != plan::Outcome::NoChange;
  state.plan.system = running->system;
  state.plan.cluster = std::move(planned.cluster);
  state.plan.before = std::move(planned.before);
  state.plan.objects = std::move(planned.objects);
  add_health(health->health.value(), state);
  return state;
}

ComparedState ganeti_state(const ganeti::Cluster& cluster, const ganeti::State& state) {
  const ganeti::Part all = ganeti::whole_part(cluster);
  ComparedState found;
  found.plan.before = ganeti::node_summary(cluster, state, all);
  found.plan.objects = ganeti::instance_inventory(cluster, state, all);
  add_outages(cluster, state, all, found);
  std::vector<ganeti::GroupId> groups;
  for (const ganeti::NodeId node : all.nodes) append_once(groups, cluster[node].group);
  for (const ganeti::GoalRow& goal : ganeti::goal_table()) {
    // The outages name these instances already.
    if (goal.warning == "LEFT_ON_OFFLINE") continue;
    for (const ganeti::GroupId group : groups) {
      for (const ganeti::Violation& one :
           goal.violations(cluster, state, ganeti::part_of(cluster, state, group)))
        found.conditions.push_back({fmt::format("{} {}", goal.warning, cluster[one.node].name),
                                    {std::string(goal.warning), one.text}});
    }
  }
  const std::int64_t mib =
      sum_of(all.instances, [&](ganeti::InstanceId id) { return cluster[id].disk_mib; });
  found.figures.set("data_bytes", mib * kBytesPerMib);
  return found;
}

void compare_conditions(const ComparedState& first, const ComparedState& second, plan::Diff& diff) {
  // Several conditions can share a key, so those with equal texts are paired first.
  auto before = first.conditions;
  auto after = second.conditions;
  // A missing budget may be reported only once the operator has finished.
  const auto is_unsure = [&](const auto& one) {
    return (first.has_work || second.has_work) &&
           one.second.code == name_of(judge::Kind::BudgetMissing);
  };
  std::erase_if(before, is_unsure);
  std::erase_if(after, is_unsure);
  for (const bool needs_equal_text : {true, false}) {
    std::erase_if(after, [&](const auto& now) {
      const auto same = std::ranges::find_if(before, [&](const auto& then) {
        return needs_equal_text ? then == now : then.first == now.first;
      });
      if (same == before.end()) return false;
      before.erase(same);
      return true;
    });
  }
  const auto text = [](const auto& one) { return one.second; };
  diff.appeared = mapped(after, text);
  (std::ranges::includes(first.gaps, second.gaps) ? diff.ended : diff.unconfirmed) =
      mapped(before, text);
  diff.margins = plan::find_drift(first.figures, second.figures);
}

}  // namespace ballast::tools
