// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/hbal_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/optimizer/improve.hpp"
#include "ganeti/planning/goals.hpp"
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
    for (const CodedText& one : more.*list)
      (all.*list).push_back({one.code, fmt::format("node group {}: {}", group, one.text)});
  }
}

}  // namespace

std::vector<Part> groups_to_join(const Snapshot& snapshot, const HbalSettings& settings) {
  // The files of -S and -C have the format of htools, and describe one group.
  const std::string script = settings.output.commands_file.value_or("");
  if (!settings.request.aims_at<aim::LeastEffort, aim::Headroom>() || settings.group ||
      settings.output.save_file || (!script.empty() && script != "-"))
    return {};
  std::vector<Part> groups = parts_of(snapshot.cluster, snapshot.state);
  if (groups.size() < 2) return {};

  std::erase_if(groups, [](const Part& part) { return part.instances.empty(); });
  std::stable_partition(groups.begin(), groups.end(), [&](const Part& part) {
    return !meets_goals(snapshot.cluster, snapshot.state, part);
  });
  std::stable_partition(groups.begin(), groups.end(), [&](const Part& part) {
    return left_on_offline_nodes(snapshot.cluster, part, snapshot.state) > 0;
  });
  return groups;
}

plan::Plan joined_plan(const Snapshot& snapshot, const std::vector<Part>& groups,
                       std::vector<plan::Plan> plans) {
  assert(!plans.empty() && plans.size() == groups.size());
  const Cluster& cluster = snapshot.cluster;
  plan::Plan all;
  // The headline must not say "Nothing to do" if another group has work.
  const auto busy = filtered(
      plans, [](const plan::Plan& one) { return one.result != plan::Outcome::NoChange; },
      [](const plan::Plan& one) { return one.headline; });
  all.headline = join(busy.empty() ? mapped(plans, &plan::Plan::headline) : busy, " ");
  all.options = Value::map();
  for (std::size_t i = 0; i < plans.size(); ++i) {
    // The plan of a group that needed no search lacks the options of the search.
    for (const auto& [name, value] : *plans[i].options.get<ValueMap>())
      all.options.set(name, value);
    append_group(all, std::move(plans[i]), cluster[groups[i].group].name);
  }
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
