// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/hbal_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/optimizer/ranking.hpp"
#include "ganeti/planning/replay.hpp"
#include "plan/effects.hpp"
#include "plan/procedure.hpp"
#include "plan/select.hpp"

namespace ballast::ganeti::cli {
namespace {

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
      const bool is_shared = one.code == "PLAN_LIMITS";
      append_once(
          all.*list,
          is_shared ? one : CodedText{one.code, fmt::format("node group {}: {}", group, one.text)});
    }
  }
}

/// The later plan of the group reports what is left, so only the facts about the steps remain.
void keep_only_steps(plan::Plan& repairs) {
  repairs.options = Value::map();
  repairs.blocked.clear();
  repairs.result = plan::outcome_of(repairs);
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

}  // namespace

std::vector<GroupTurn> turns_of_groups(const Snapshot& snapshot, const HbalSettings& settings) {
  // The files of -S and -C have the format of htools, and describe one group.
  const std::string script = settings.output.commands_file.value_or("");
  if (!settings.request.aims_at<aim::LeastEffort, aim::Headroom>() || settings.group ||
      settings.output.save_file || (!script.empty() && script != "-"))
    return {};
  const std::vector<Part> groups = parts_of(snapshot.cluster, snapshot.state);
  if (groups.size() < 2) return {};

  std::multimap<std::size_t, Part> by_urgency;
  for (const Part& part : groups) {
    if (!part.instances.empty()) by_urgency.emplace(urgency_of(snapshot, part), part);
  }
  std::vector<GroupTurn> turns;
  for (const auto& [urgency, part] : by_urgency) turns.push_back({part});
  if (settings.request.options.evacuation) return turns;

  // The last group with a fault delays no other repair, so one search repairs and balances it.
  const std::size_t faulty = turns.size() - by_urgency.count(kEndCriteria);
  for (std::size_t i = 0; i + 1 < faulty; ++i) {
    turns.push_back({turns[i].part});
    turns[i].only_repairs = true;
  }
  return turns;
}

plan::Plan joined_plan(const Snapshot& snapshot, const std::vector<GroupTurn>& turns,
                       std::vector<plan::Plan> plans) {
  assert(!plans.empty() && plans.size() == turns.size());
  const Cluster& cluster = snapshot.cluster;
  plan::Plan all;
  all.options = Value::map();
  std::vector<std::string> idle;
  std::vector<std::string> busy;
  for (std::size_t i = 0; i < plans.size(); ++i) {
    if (turns[i].only_repairs && plans[i].steps.empty()) continue;
    if (turns[i].only_repairs) keep_only_steps(plans[i]);
    (plans[i].result == plan::Outcome::NoChange ? idle : busy).push_back(plans[i].headline);
    // The plan of a group that needed no search lacks the options of the search.
    for (const auto& [name, value] : *plans[i].options.get<ValueMap>())
      all.options.set(name, value);
    append_group(all, std::move(plans[i]), cluster[turns[i].part.group].name);
  }
  // The headline must not say "Nothing to do" if another group has work.
  all.headline = join(busy.empty() ? idle : busy, " ");
  if (!all.steps.empty())
    std::erase_if(all.notes, [](const auto& note) { return note.code == "FULLEST_UNIT"; });
  all.totals.bytes = 0;
  all.totals.moved = 0;
  plan::renumber(all);
  all.result = plan::outcome_of(all);

  // This replay only measures. deliver_plan() verifies the steps.
  const Part whole = whole_part(cluster);
  PlanState state(cluster, snapshot.state, whole.nodes, true, all);
  all.weakest = plan::weakest_moments(all, plan::replay(all, state).weakest);
  all.before = node_summary(cluster, snapshot.state, whole);
  all.after = node_summary(cluster, state.state(), whole);
  all.objects = inventory(cluster, snapshot.state, whole);
  return all;
}

}  // namespace ballast::ganeti::cli
