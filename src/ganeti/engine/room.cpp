// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/engine/room.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/growth.hpp"
#include "ganeti/planning/make_room.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/search.hpp"

namespace ballast::ganeti {
namespace {

/// Of one group where there are several: its nodes are named, since for a named group the
/// allocator leaves global N+1 out.
AllocateRequest question_for(const Cluster& cluster, const Part& part, const Instance& wanted) {
  AllocateRequest question;
  question.wanted.instance = wanted;
  question.wanted.required_nodes = has_secondary(wanted.disk_template) ? 2 : 1;
  if (cluster.groups.size() > 1) {
    question.restrict_to_nodes.emplace();
    for (const NodeId node : part.nodes) question.restrict_to_nodes->push_back(cluster[node].name);
  }
  return question;
}

/// Whatever fits, these refuse everything: something on them has to go first.
std::vector<NodeId> nodes_that_cannot_be_emptied(const Cluster& cluster, const State& state,
                                                 const Part& part) {
  std::vector<NodeId> nodes;
  EvacuationCheck check(cluster, state, part.nodes);
  for (const NodeId node : part.nodes) {
    if (check.can_evacuate(node) == Evacuation::Impossible) nodes.push_back(node);
  }
  return nodes;
}

/// Gets the instances that must stay, and returns null if it finds no way.
using RoomSearch = std::function<const Steps*(const std::vector<InstanceId>&, WorkBudget&)>;

/// The searches for room count only steps. If their plan exceeds its limits, they run again without
/// the instance that takes longest, and these repetitions share `retries`. The result says whether
/// the last plan fits.
bool search_for_room(const MoveProblem& problem, const RoomSearch& search, WorkBudget& retries) {
  constexpr std::int64_t kRetryParts = 4;
  constexpr std::size_t kMostStaying = 16;
  const auto seconds = [&](const BalanceStep& step) {
    return problem.budget.charge_of(step.instance, step.move.kind, step.before).seconds;
  };
  for (std::vector<InstanceId> staying; staying.size() < kMostStaying;) {
    WorkBudget work = staying.empty() ? WorkBudget() : retries.share(kRetryParts);
    const Steps* steps = search(staying, work);
    if (steps == nullptr) return false;
    if (problem.budget.allows(*steps)) return true;
    staying.push_back(std::ranges::max(*steps, {}, seconds).instance);
  }
  return false;
}

std::string_view shortage_text(const WorkBudget& retries) {
  return retries.has_run_out() ? "; the search stopped at its limit of work, so a way may exist"
                               : "";
}

Cluster with_staying(Cluster cluster, const std::vector<InstanceId>& staying) {
  for (const InstanceId id : staying) cluster.instances[id.index()].is_movable = false;
  return cluster;
}

/// "512 MiB of drbd8/ssd on n1", for each resource of its nodes that the instance takes more of.
std::vector<std::string> left_after_growth(const Cluster& cluster, InstanceId id,
                                           const Instance& larger, const State& state) {
  std::vector<std::string> texts;
  const Instance& old = cluster[id];
  for (const NodeId at : touched_nodes(state[id], state[id])) {
    const Node& node = cluster[at];
    const auto add = [&](std::int64_t mib, const std::string& what) {
      append_once(texts, fmt::format("{} MiB of {} on {}", mib, what, node.alias));
    };
    if (larger.memory_mib > old.memory_mib)
      add(available_mem(node, state[at]), "memory beyond N+1");
    if (!cluster.has_storage && larger.disk_mib > old.disk_mib)
      add(state[at].free_disk, "disk space");
    for (std::size_t d = 0; cluster.has_storage && d < old.disks.size(); ++d) {
      const StorageKeyId unit = old.disks[d].unit;
      if (larger.disks[d].taken_mib == old.disks[d].taken_mib) continue;
      const Capacity& space = state[at].capacity(capacity_index(node, unit));
      const std::int64_t from_pool =
          space.is_shared ? admission_mib(larger, unit) - admission_mib(old, unit) : 0;
      add(space.free_mib - from_pool, to_string(cluster[unit]));
    }
  }
  return texts;
}

MovePlan growth_plan(const MoveProblem& problem, const aim::RoomForGrowth& wanted,
                     RoomToGrow room) {
  const Cluster& cluster = problem.cluster;
  const Cluster& grown = wanted.grown;
  const Part& part = problem.part;
  const InstanceId id = wanted.instance;
  const bool keeps_n1 = Takeovers(grown, room.grown, part.nodes).stranded().empty() &&
                        std::ranges::none_of(part.nodes, [&](NodeId node) {
                          return !cluster[node].is_offline && room.grown[node].fails_n1;
                        });
  const bool fits_already = room.plan.steps.empty();
  std::string text = fmt::format(
      "{} can grow on {} {}, {}.", cluster[id].name, place_aliases(cluster, room.grown[id]),
      fits_already ? "now" : "after these moves",
      keeps_n1 ? "and the group keeps N+1" : "but the group fails N+1 (see hcheck --doctor)");
  if (const auto left = left_after_growth(cluster, id, grown[id], room.grown); !left.empty())
    text += fmt::format(" That leaves {}.", join(left, ", "));

  std::vector<plan::Warning> warnings;
  const std::vector<Violation> before = full_units(cluster, room.plan.state, part);
  for (const Violation& full : full_units(grown, room.grown, part)) {
    const auto is_same = [&](const Violation& old) {
      return old.node == full.node && old.unit == full.unit && old.amount >= full.amount;
    };
    if (std::ranges::any_of(before, is_same)) continue;
    warnings.push_back(
        {"GROWTH_FILLS_UNIT", plan::Severity::Warning, full.text + " after the growth", {}, {}});
  }
  return {.result = std::move(room.plan),
          .notes = {{"ROOM", text}, {"GROW_COMMAND", join(wanted.commands, " && ")}},
          .warnings = std::move(warnings),
          .is_settled = fits_already};
}

}  // namespace

Result<MovePlan> room_for_new(const MoveProblem& problem, const aim::RoomForNew& wanted) {
  const Cluster& cluster = wanted.cluster;
  const AllocateRequest question = question_for(cluster, problem.part, wanted.instance);
  MakeRoomOptions options;
  if (const std::int64_t most = problem.options.max_length; most >= 0)
    options.most_moves = std::min(options.most_moves, static_cast<std::size_t>(most));
  options.how.ignore_soft_errors = problem.options.ignore_soft_errors;
  options.also_from = nodes_that_cannot_be_emptied(cluster, problem.start, problem.part);

  MakeRoomResult made;
  const auto search = [&](const std::vector<InstanceId>& staying, WorkBudget& work) {
    made = make_room(with_staying(cluster, staying), problem.start, problem.part, problem.options,
                     question, options, work);
    return made.is_found ? &made.plan.steps : nullptr;
  };
  constexpr std::int64_t kRetryWork = 1'000'000;  // It takes a few seconds.
  WorkBudget retries(kRetryWork);
  const bool is_accepted = search_for_room(problem, search, retries);
  options.how.capacity_checks = false;
  if (!is_accepted && !search_for_room(problem, search, retries)) {
    return fail(fmt::format(
        "--make-room: no way was found to place an instance with {} in at most {} moves{}{}",
        wanted.description, options.most_moves,
        problem.budget.limits_effort() ? ", within the limits of the plan" : "",
        shortage_text(retries)));
  }

  const bool fits_already = made.plan.steps.empty();
  const std::string nodes =
      joined(made.nodes, ":", [&](NodeId node) { return cluster[node].alias; });
  const std::string place = fmt::format("fits {} on {}", fits_already ? "already" : "then", nodes);
  MovePlan found{.result = std::move(made.plan), .is_settled = fits_already};
  if (is_accepted) {
    found.notes.push_back(
        {"ROOM", fmt::format("An instance with {} {}.", wanted.description, place)});
    return found;
  }

  plan::Blocked& blocked = found.blocked.emplace_back();
  blocked.code = "ROOM_REJECTED";
  blocked.cause = "hail would reject the instance";
  blocked.text = fmt::format("{}: it {}, but some node could then no longer be evacuated",
                             blocked.cause, place);
  blocked.remedies.push_back(
      {fmt::format("add capacity, or accept that risk and create the instance with gnt-instance "
                   "add -n {}",
                   nodes),
       {},
       {}});
  return found;
}

Result<MovePlan> room_for_growth(const MoveProblem& problem, const aim::RoomForGrowth& wanted) {
  Result<RoomToGrow> room = RoomToGrow();
  bool has_overspent = false;
  const auto search = [&](const std::vector<InstanceId>& staying, WorkBudget& work) {
    has_overspent = !staying.empty();
    room = make_room_to_grow(with_staying(problem.cluster, staying),
                             with_staying(wanted.grown, staying), wanted.instance, problem.start,
                             problem.part, problem.options, work);
    return room ? &room->plan.steps : nullptr;
  };
  WorkBudget retries(4 * kBeamWork);
  if (search_for_room(problem, search, retries))
    return growth_plan(problem, wanted, std::move(*room));
  return fail(fmt::format("--make-room: {} cannot grow: {}{}",
                          problem.cluster[wanted.instance].name,
                          has_overspent ? "the moves that make room exceed the limits of the plan"
                                        : room.error().message,
                          shortage_text(retries)));
}

}  // namespace ballast::ganeti
