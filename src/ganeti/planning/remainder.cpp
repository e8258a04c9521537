// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/remainder.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/tier_route.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/node_step.hpp"
#include "ganeti/planning/tier_step.hpp"
#include "plan/effects.hpp"

namespace ballast::ganeti {
namespace {

/// Ganeti records a new secondary node before it copies, so the copy may still be incomplete. It
/// neither continues nor reports the copy of inactive disks.
std::vector<plan::Command> commands_to_finish_sync(const Cluster& cluster, InstanceId id) {
  if (cluster[id].is_forthcoming) return {};
  const plan::Command wait = gnt::wait_until(mirrors_in_sync(cluster, {id}));
  if (cluster[id].status != InstanceStatus::AdminDown &&
      cluster[id].status != InstanceStatus::AdminOffline)
    return {wait};
  const std::string name = shell_operand(cluster[id].name);
  return {gnt::run("gnt-instance activate-disks --wait-for-sync " + name), wait,
          gnt::run("gnt-instance deactivate-disks " + name)};
}

std::optional<plan::Step> rest_of_move(const Cluster& cluster, const Placement& now, int n,
                                       const ResolvedStep& step) {
  Placement passed = step.from;
  bool has_copied = false;
  for (const Leg leg : row_of(step.move.kind).legs) {
    if (is_same_place(passed, now)) break;
    if (leg == Leg::Swap) std::swap(passed.primary, passed.secondary);
    if (leg == Leg::Replace) passed.secondary = step.move.target;
    has_copied |= leg == Leg::Replace;
  }
  const auto move = move_between(cluster[step.instance], now, step.to);
  if (!move || !is_same_place(passed, now) || is_same_place(step.from, now)) return std::nullopt;

  plan::Step rest = move_step(cluster, n, step.instance, *move, now, step.to);
  if (has_copied) {
    const auto sync = commands_to_finish_sync(cluster, step.instance);
    const auto first =
        std::ranges::find(rest.commands, plan::CommandUse::Hand, &plan::Command::use);
    rest.commands.insert(first, sync.begin(), sync.end());
  }
  return rest;
}

void replace_instance(Cluster& cluster, State& state, InstanceId id, Instance changed) {
  const Placement at = state[id];
  const InstanceRef ref{id, &cluster[id], at, false};
  remove_primary(cluster, at.primary, state[at.primary], ref);
  if (!at.secondary.is_none()) remove_secondary(cluster, at.secondary, state[at.secondary], ref);
  cluster.instances[id.index()] = std::move(changed);
  (void)add_primary(cluster, at.primary, state[at.primary], ref, Checks::None);
  if (!at.secondary.is_none())
    (void)add_secondary(cluster, at.secondary, state[at.secondary], ref, at.primary, Checks::None);
}

struct TierStage {
  bool has_begun = false;                   ///< The storage is no longer the original one.
  std::optional<std::size_t> unfinished{};  ///< the new disk that has not replaced the old one yet
};

/// Disks are replaced in order, each by a new one right behind it. None if the commands of the step
/// do not lead through this state. A snapshot has no names of disks, so the script checks the name.
std::optional<TierStage> stage_of(const Cluster& cluster, const Instance& instance,
                                  const Placement& now, const ResolvedStep& step,
                                  const Tier& origin, const Tier& target) {
  const bool keeps_mirror =
      !step.to.secondary.is_none() && step.to.secondary == step.from.secondary;
  const bool is_converted = instance.disk_template != origin.disk_template;
  const bool may_be_plain = !keeps_mirror && uses_local_disk(target.disk_template);
  if (is_converted && (!may_be_plain || instance.disk_template != DiskTemplate::Plain))
    return std::nullopt;
  if (!is_same_place(now, {step.from.primary, is_converted ? NodeId() : step.from.secondary, 0}))
    return std::nullopt;

  const std::vector<Disk>& disks = instance.disks;
  const auto is_in = [&](std::size_t disk, const Tier& tier, std::size_t number) {
    const DiskHome home = home_of(tier, number);
    if (home.unit.is_none() || disks[disk].unit.is_none()) return home.unit == disks[disk].unit;
    return cluster[disks[disk].unit].key == cluster[home.unit].key &&
           (!keeps_mirror || tier.by_disk.empty() || disks[disk].meta_unit == home.meta_unit);
  };
  TierStage stage{.has_begun = is_converted};
  std::size_t next = 0;
  for (; next < disks.size() && is_in(next, target, next); ++next)
    stage.has_begun |= !is_in(next, origin, next);

  // The step has the number of disks only if they are in several units.
  const std::size_t planned = std::max(origin.by_disk.size(), target.by_disk.size());
  if (disks.size() != planned && next + 1 < disks.size() && is_in(next + 1, target, next) &&
      data_mib(instance, disks[next]) == data_mib(instance, disks[next + 1]))
    stage = {.has_begun = true, .unfinished = next + 1};

  const bool has_entered_lvm = is_converted && !uses_local_disk(origin.disk_template);
  std::size_t number = next;
  for (std::size_t disk = next; disk < disks.size(); ++disk) {
    if (disk == stage.unfinished) continue;
    if (!has_entered_lvm && !is_in(disk, origin, number)) return std::nullopt;
    ++number;
  }
  if (planned > 1 && number != planned) return std::nullopt;
  return stage;
}

std::optional<plan::Step> rest_of_tier_move(Cluster& cluster, State& state, const plan::Step& saved,
                                            const ResolvedStep& step, const Tier& target) {
  const InstanceId id = step.instance;
  const Placement now = state[id];
  Instance instance = cluster[id];
  const bool is_down = awaits_start(instance, saved);
  if (is_down) instance.status = InstanceStatus::Running;

  if (is_same_place(now, step.to) && is_on_tier(instance, target)) {
    if (!is_down) return std::nullopt;
    replace_instance(cluster, state, id, std::move(instance));
    plan::Step start = start_step(cluster, saved.n, id);
    start.reason.code = "START";
    start.reason.text = "its tier move has shut it down";
    if (!now.secondary.is_none()) start.done_when.push_back(mirrors_in_sync(cluster, {id}));
    return start;
  }

  const auto origin = tier_before(cluster, saved);
  const auto stage =
      origin ? stage_of(cluster, instance, now, step, *origin, target) : std::nullopt;
  if (!stage || (!stage->has_begun && !is_down)) return std::nullopt;
  if (stage->unfinished) {
    const auto copy = instance.disks.begin() + static_cast<std::ptrdiff_t>(*stage->unfinished);
    instance.disk_mib -= copy->taken_mib + copy->meta_mib;
    instance.disks.erase(copy);
  }
  replace_instance(cluster, state, id, std::move(instance));
  plan::Step rest = tier_step(cluster, saved.n, id, now, step.to, target);
  if (stage->unfinished) rest.commands = commands_from_copy(cluster, id, now, step.to, target);
  return rest;
}

/// The remainder has the same place in the plan, and the same result.
plan::Step in_place_of(const plan::Step& saved, plan::Step rest) {
  rest.phase = saved.phase;
  rest.waits_for = saved.waits_for;
  rest.after = saved.after;
  if (rest.reason.code.empty()) rest.reason = saved.reason;
  for (const plan::Unprotected& loss : saved.unprotected) {
    if (loss.what == plan::exposure::kNPlusOne) rest.unprotected.push_back(loss);
  }
  for (const char* key : {"joined", "soft_limit", "soft_limit_is_temporary"}) {
    if (const Value* fact = saved.system.find(key)) rest.system.set(key, *fact);
  }
  return rest;
}

}  // namespace

Continuation continuation_of(Cluster& cluster, State& state, const plan::Plan& plan, int made) {
  Continuation result{plan, progress_of(cluster, state, plan, made)};
  PlanProgress& progress = result.progress;
  std::map<InstanceId, std::map<std::size_t, ResolvedStep>> by_instance;
  const StepResolver resolver(cluster);
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const auto step = resolver.resolve(plan.steps[i]);
    if (step && !step->instance.is_none()) by_instance[step->instance].emplace(i, *step);
  }

  for (const auto& [id, steps] : by_instance) {
    // progress_of() reports an instance in an unknown state under its first step.
    const int first = plan.steps[steps.begin()->first].n;
    const bool is_astray = contains(progress.problems, first, &plan::StepProblem::step);
    // Otherwise, only its last finished step and the next one can be under way.
    auto behind = std::ranges::count_if(
        steps, [&](const auto& one) -> bool { return progress.is_done[one.first]; });
    for (const auto& [index, step] : steps) {
      const bool is_current = behind == 0 || behind == 1;
      --behind;
      const plan::Step& saved = plan.steps[index];
      if (saved.n <= made || !(is_astray || (step.tier && is_current))) continue;
      auto rest = step.tier ? rest_of_tier_move(cluster, state, saved, step, *step.tier)
                            : rest_of_move(cluster, state[id], saved.n, step);
      if (!rest) continue;

      result.plan.steps[index] = in_place_of(saved, std::move(*rest));
      result.interrupted.push_back(saved.n);
      for (const auto& other : steps) progress.is_done[other.first] = other.first < index;
      std::erase_if(progress.problems, [&](const auto& one) { return one.step == first; });
      break;
    }
  }
  std::ranges::sort(result.interrupted);
  return result;
}

}  // namespace ballast::ganeti
