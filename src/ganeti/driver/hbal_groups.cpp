// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/hbal_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/engine/crashes.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/ranking.hpp"
#include "ganeti/planning/recovery.hpp"
#include "ganeti/planning/replay.hpp"
#include "plan/effects.hpp"
#include "plan/procedure.hpp"
#include "plan/select.hpp"

namespace ballast::ganeti::cli {
namespace {

/// One of the plans to join.
struct GroupTurn {
  /// Each group has one turn for the task. The others only take urgent steps out of it.
  enum class Kind : std::uint8_t { Starts, Repairs, Task };
  Part part;
  Kind kind = Kind::Task;
};

void append_group(plan::Plan& all, plan::Plan more, const std::string& group) {
  plan::Totals earlier;
  earlier.steps = std::ssize(all.steps);
  earlier.phases = all.steps.empty() ? 0 : all.steps.back().phase;
  more = plan::continuing(std::move(more), earlier);
  append_all(all.steps, more.steps);
  append_all(all.blocked, more.blocked);

  for (const plan::Warning& warning : more.warnings) append_once(all.warnings, warning);
  for (const CodedText& one : more.assumptions) append_once(all.assumptions, one);
  for (const auto list : {&plan::Plan::notes, &plan::Plan::deferred, &plan::Plan::later}) {
    for (const CodedText& one : more.*list) {
      const bool is_shared = one.code == "PLAN_LIMITS" || one.code == "MOVE_BACK_COMMAND";
      append_once(
          all.*list,
          is_shared ? one : CodedText{one.code, fmt::format("node group {}: {}", group, one.text)});
    }
  }
}

/// The later plan of the group reports what is left, so only the facts about the steps remain.
void keep_only_steps(plan::Plan& plan) {
  plan.options = Value::map();
  plan.blocked.clear();
  std::erase_if(plan.warnings, [](const auto& warning) { return warning.code == "STAYS_DOWN"; });
  std::erase_if(plan.notes, [](const auto& note) { return note.code == "LIMITS_EXCEEDED"; });
  plan.result = plan::outcome_of(plan);
}

/// The first criterion in which the group has a fault; kEndCriteria if there is none.
std::size_t urgency_of(const Snapshot& snapshot, const Part& part) {
  const MoveProblem problem(snapshot.cluster, snapshot.state, part, {},
                            budget_of(snapshot.cluster, {}));
  Faults faults = faults_at_end(problem, snapshot.state);
  faults[std::to_underlying(Criterion::Drain)].first =
      static_cast<std::int64_t>(left_on_offline_nodes(snapshot.cluster, part, snapshot.state));
  std::size_t criterion = 0;
  while (criterion < kEndCriteria && faults.at(criterion) == Faults::value_type()) ++criterion;
  return criterion;
}

/// A group without instances gets no turn, unless all groups are empty.
std::vector<GroupTurn> turns_of_groups(const Snapshot& snapshot, const std::vector<Part>& groups,
                                       const MoveRequest& request) {
  const Cluster& cluster = snapshot.cluster;
  std::multimap<std::size_t, Part> by_urgency;
  for (const Part& part : groups) {
    if (!part.instances.empty()) by_urgency.emplace(urgency_of(snapshot, part), part);
  }
  if (by_urgency.empty()) return {{groups.front()}};
  const std::vector<Part> parts = mapped(by_urgency, [](const auto& one) { return one.second; });

  std::vector<GroupTurn> turns;
  const auto has_crash = [&](const Part& part) { return has_crashed_node(cluster, part); };
  if (std::ranges::count_if(parts, has_crash) > 1) {
    for (const Part& part : filtered(parts, has_crash))
      turns.push_back({part, GroupTurn::Kind::Starts});
  }

  // The last group with a fault delays no other repair, so one search repairs and balances it.
  const std::size_t faulty = parts.size() - by_urgency.count(kEndCriteria);
  const bool repairs_first =
      request.aims_at<aim::LeastEffort, aim::Headroom>() && !request.options.evacuation;
  const std::size_t deferred = repairs_first && faulty > 0 ? faulty - 1 : 0;
  for (std::size_t i = 0; i < parts.size(); ++i)
    turns.push_back({parts[i], i < deferred ? GroupTurn::Kind::Repairs : GroupTurn::Kind::Task});
  for (std::size_t i = 0; i < deferred; ++i) turns.push_back({parts[i]});
  return turns;
}

HbalSettings settings_of_turn(HbalSettings settings, GroupTurn::Kind kind) {
  // These describe the steps of all turns together.
  settings.output.commands_file.reset();
  settings.output.save_file.reset();
  if (kind == GroupTurn::Kind::Repairs) settings.request.aim = aim::RoutineRepair{};
  if (kind == GroupTurn::Kind::Starts) {
    settings.request.aim = aim::Recovery{};
    settings.request.options.disk_moves = false;
  }
  return settings;
}

/// Prints only the steps, because the turn for the task describes the group and what is left.
OrExit<BalanceReport> plan_starts(const Snapshot& snapshot, const Part& part, const Steps& earlier,
                                  const HbalSettings& settings, Output& output) {
  auto report = find_plan(snapshot, part, earlier, settings, {}, output);
  if (!report || report->result().steps.empty()) return report;
  output.say(fmt::format("\nFailing over in node group {}, before any group copies a disk...\n{}",
                         snapshot.cluster[part.group].name, join(report->step_lines(), "")));
  return report;
}

/// -X, -C and the limit on time form the job sets from the steps of all groups, and so must the
/// plan.
void number_job_sets(const Cluster& cluster, const Steps& steps, plan::Plan& plan) {
  assert(steps.size() == plan.steps.size());
  int phase = 0;
  for (const std::vector<std::size_t>& set : job_sets(cluster, steps)) {
    ++phase;
    for (int job = 0; const std::size_t index : set) {
      plan.steps[index].phase = phase;
      plan.steps[index].system.set("job_set", phase).set("job", ++job);
    }
  }
}

/// `plans` has one plan for each of `turns`, and `steps` has the steps of all of them.
plan::Plan joined_plan(const Snapshot& snapshot, const Part& part,
                       const std::vector<GroupTurn>& turns, std::vector<plan::Plan> plans,
                       const Steps& steps) {
  assert(!plans.empty() && plans.size() == turns.size());
  const Cluster& cluster = snapshot.cluster;
  plan::Plan all;
  all.options = Value::map();
  std::vector<std::string> idle;
  std::vector<std::string> busy;
  for (std::size_t i = 0; i < plans.size(); ++i) {
    const std::string& group = cluster[turns[i].part.group].name;
    if (turns[i].kind != GroupTurn::Kind::Task) {
      if (plans[i].steps.empty()) continue;
      keep_only_steps(plans[i]);
    }
    if (turns[i].kind == GroupTurn::Kind::Starts) {
      plans[i].headline =
          fmt::format("First move {} in node group {} because of a crashed node.",
                      counted(plans[i].totals.moved.value_or(0), "instance"), group);
    }
    (plans[i].result == plan::Outcome::NoChange ? idle : busy).push_back(plans[i].headline);
    // The plan of a group that needed no search lacks the options of the search.
    for (const auto& [name, value] : *plans[i].options.get<ValueMap>())
      all.options.set(name, value);
    append_group(all, std::move(plans[i]), group);
  }
  // The headline must not say "Nothing to do" if another group has work.
  all.headline = join(busy.empty() ? idle : busy, " ");
  if (!all.steps.empty())
    std::erase_if(all.notes, [](const auto& note) { return note.code == "FULLEST_UNIT"; });
  number_job_sets(cluster, steps, all);
  all.totals.bytes = 0;
  all.totals.moved = 0;
  plan::renumber(all);
  all.result = plan::outcome_of(all);

  // This replay only measures. deliver_plan() verifies the steps.
  PlanState state(cluster, snapshot.state, part.nodes, true, all);
  all.weakest = plan::weakest_moments(all, plan::replay(all, state).weakest);
  all.before = node_summary(cluster, snapshot.state, part);
  all.after = node_summary(cluster, state.state(), part);
  all.objects = inventory(cluster, snapshot.state, part);
  return all;
}

}  // namespace

OrExit<JoinedPlan> plan_groups(const Snapshot& snapshot, const std::vector<Part>& groups,
                               const Part& all, const HbalSettings& settings, Output& output) {
  assert(groups.size() > 1);
  const Cluster& cluster = snapshot.cluster;
  const std::vector<GroupTurn> turns = turns_of_groups(snapshot, groups, settings.request);
  Snapshot now = snapshot;
  Steps steps;
  std::vector<plan::Plan> plans;
  for (const auto& [part, kind] : turns) {
    // A crash in one group must not lift the soft limits in another.
    now.cluster.is_recovering =
        has_crashed_node(cluster, part) || settings.request.aims_at<aim::Recovery>();
    const HbalSettings own = settings_of_turn(settings, kind);
    if (kind != GroupTurn::Kind::Starts) output.say("\n");
    const auto report =
        kind == GroupTurn::Kind::Starts
            ? plan_starts(now, part, steps, own, output)
            : plan_group(now, part, steps, own, when_output_closes(settings), output);
    if (!report) return std::unexpected(report.error());
    if (kind == GroupTurn::Kind::Task)
      warn_of_unfinished_drain(cluster, report->result(), part, settings, output);
    plans.push_back(report->plan());
    append_all(steps, report->result().steps);
    // A placement rule can tie instances of different groups.
    now.state = report->result().state;
  }

  if (!steps.empty()) {
    output.say(
        fmt::format("\nAll node groups: {}, about {}.\n", counted(steps.size(), "step"),
                    duration_text(seconds_of(cluster, steps, settings.request.limits.window))));
  }
  const bool is_recovery = settings.request.aims_at<aim::Recovery>();
  if (is_recovery) output.say(recovery_headline(snapshot, all, now.state) + "\n");
  if (auto written = write_results(snapshot, all, steps, now.state, settings, output); !written)
    return std::unexpected(written.error());

  plan::Plan plan = joined_plan(snapshot, all, turns, std::move(plans), steps);
  if (is_recovery) plan.headline = recovery_headline(snapshot, all, now.state);
  // hplan would otherwise compare the plan with the whole cluster.
  if (all.nodes.size() < cluster.nodes.size()) {
    Value names = Value::list();
    for (const Part& part : groups) names.push(cluster[part.group].name);
    plan.cluster = Value::map().set("groups", std::move(names));
  }
  return JoinedPlan{std::move(steps), std::move(plan)};
}

}  // namespace ballast::ganeti::cli
