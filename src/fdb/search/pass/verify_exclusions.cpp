// SPDX-License-Identifier: BSD-2-Clause
// Whether exclusions are complete, before anything is deleted.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "../../model/operator_release.hpp"
#include "ballast/fdb/model/identity.hpp"
#include "ballast/fdb/search/pass/reconcilers.hpp"
#include "ballast/fdb/search/world/exclusions.hpp"
#include "ballast/kube/object.hpp"
#include "removals.hpp"

namespace ballast::fdb {
namespace {

constexpr std::int64_t kPendingForgiven =
    3600;  ///< a pod without address that is pending for longer holds nothing

bool is_excluded_by(const World& world, const Member& group) {
  if (world.by_locality()) return world.db.exclusions.contains(locality_target(group.id));
  return has_all_addresses_excluded(world.db, group);
}

bool has_ended_roles(const Member& group) {
  return std::none_of(group.processes.begin(), group.processes.end(), [](const Process& p) {
    return !p.is_excluded || p.has_role || p.is_coordinator;
  });
}

/// A coordinator is never removed as one, whatever was excluded.
bool holds_up_as_coordinator(World& world, const Member& group) {
  if (!group.is_coordinator())
    return !world.is_seed() && world.pass.former_coordinators.contains(group.id);
  // Before its exclusion nobody asks it to hand that over: what holds the exclusion up is told.
  if (!group.is_excluded() && !is_excluded_by(world, group)) return true;
  world.block(kRemover, "coordinators", {group.id},
              "it is still a coordinator, and the operator never removes a coordinator");
  return true;
}

/// Whether the exclusion of the group is complete; emits a block where it never will be.
bool is_done(World& world, Member& group) {
  if (group.process_class == ProcessClass::Test)
    group.exclusion_skipped = true;  // it holds nothing
  if (!world.by_locality() && group.addresses.empty() && !group.exclusion_skipped) {
    const bool is_pending = group.conditions.has(Condition::PodPending);
    const Time since = is_pending ? group.conditions.since(Condition::PodPending) : world.now;
    if (is_pending && world.now - since > kPendingForgiven) {
      group.exclusion_skipped = true;
      return true;
    }
    std::string text = "it has never had an address, so it cannot be excluded by address";
    if (is_pending)
      text += "; the operator would remove it without exclusion after " +
              kube::format_time(since + kPendingForgiven);
    world.block(kRemover, "no-address", {group.id}, text);
    return false;
  }
  if (escapes_exclusion(world, group)) {
    world.block(kRemover, "wrong-address", {group.id},
                "the operator and the database know the process group by different addresses. The "
                "operator would exclude nothing, treat the exclusion as complete, and delete "
                "processes that still hold data");
    return false;
  }
  if (holds_up_as_coordinator(world, group)) return false;
  // Not visible: the operator confirms by running the exclude once more.
  if (group.processes.empty()) return true;
  return group.exclusion_skipped || has_ended_roles(group);
}

/// Names of the group under which no server reports. Logs are asked for by their addresses, too.
std::vector<std::string> unseen_targets(const World& world, const Member& group) {
  if (group.processes.empty()) return exclusion_targets(world, group);
  if (world.by_locality() && !is_log_class(group.process_class)) return {};
  if (escapes_exclusion(world, group)) return {};
  std::vector<std::string> former = group.addresses;
  std::erase_if(former, [&](const std::string& ip) { return answers_at(group, ip); });
  return former;
}

/// The excludes that confirm what nobody sees: whole groups (those that leave without exclusion
/// too, once their pods are gone), or else former addresses of groups that report. A step where the
/// exclude is the first of its group.
void exclude_unseen(World& world, const std::vector<Member*>& groups, bool whole_groups) {
  std::vector<std::string> unseen;
  std::string command = "exclude";
  for (const Member* group : groups) {
    if (group->processes.empty() != whole_groups) continue;
    const std::vector<std::string> targets = unseen_targets(world, *group);
    const bool is_first = !targets.empty() && !has_exclusion(world.db, *group);
    if (is_first) unseen.push_back(group->id);
    for (const std::string& target : targets) {
      if (world.db.exclusions.insert(target).second && is_first) command += " " + target;
    }
  }
  if (unseen.empty()) return;
  const SpaceCheck space =
      whole_groups ? check_space(world, {groups.begin(), groups.end()}) : SpaceCheck();
  TraceStep& step = world.emit(kRemover, Action::Exclude, std::move(unseen), "bytes 0");
  // The other servers must hold the replicas that these groups had.
  if (space.is_checked) record_margin(space, step);
  step.reason = whole_groups ? "already-marked" : "former-address";
  step.because = whole_groups ? "none of their processes report to the database; the exclusion "
                                "finishes only when no data is left there"
                              : "no process reports from these former addresses; the running "
                                "processes are not affected";
  step.commands = {command};
  world.recovery_pending = true;
}

/// What keeps the operator from telling whether an exclusion is complete.
std::optional<std::string> hides_roles(const World& world) {
  if (world.options.assume_healthy || world.is_seed()) return std::nullopt;
  if (world.db.active_generations.value_or(1) > 1) {
    return fmt::format(
        "there are {} active generations, and exclusions are confirmed only when there is 1",
        *world.db.active_generations);
  }
  for (const char* message : {"unreadable_configuration", "full_replication_timeout",
                              "storage_servers_error", "log_servers_error"}) {
    if (world.db.messages.contains(message))
      return fmt::format("the status is not complete: {}", message);
  }
  return std::nullopt;
}

}  // namespace

Removals collect_removals(World& world) {
  Removals work;
  for (const std::size_t i : world.departing()) {
    Member& group = world.groups[i];
    if (!group.is_marked()) continue;
    const bool needs_check =
        !group.is_excluded() ||
        (group.processes.empty() && !predates(world.spec, since::kExclusionRecheck));
    if (needs_check) {
      work.to_verify.push_back(&group);
    } else if (holds_up_as_coordinator(world, group)) {
      work.waiting.push_back(&group);
    } else {
      (is_terminating(group) ? work.terminating : work.ready).push_back(&group);
    }
  }
  return work;
}

bool verify_exclusions(World& world, Removals& work) {
  if (work.to_verify.empty()) return true;
  const std::int64_t age = world.options.flags.recovery_for_exclusion;
  std::vector<Member*> held;
  for (Member* group : work.to_verify) {
    // What holds up a group whose resources vanish is told where it is included.
    if (!is_terminating(*group) && (group->is_excluded() || is_excluded_by(world, *group)))
      held.push_back(group);
  }
  // Where there is neither a locality nor an address to ask for, the database is not asked.
  const bool asks = world.by_locality() || std::ranges::any_of(work.to_verify, [](const Member* g) {
                      return !g->addresses.empty();
                    });
  if (asks && !passes(world, {kRemover, age, true, ids_of(held)})) {
    world.end_pass(10);  // an error, not a delay
    return false;
  }
  if (const auto hidden = hides_roles(world)) {
    world.block(kRemover, "generations", ids_of(work.to_verify), *hidden);
    work.waiting = work.to_verify;
    return true;
  }
  std::vector<Member*> confirmed;
  for (Member* group : work.to_verify) {
    if (group->exclude_running || !is_done(world, *group)) {
      work.waiting.push_back(group);
    } else {
      confirmed.push_back(group);
    }
  }
  exclude_unseen(world, confirmed, true);
  exclude_unseen(world, work.to_verify, false);
  for (Member* group : confirmed) {
    if (!group->excluded) {
      group->excluded = world.now;
      world.pass.made_progress = true;  // its replacement no longer counts as one under way
    }
    if (is_terminating(*group)) {
      work.terminating.push_back(group);
      continue;
    }
    group->conditions.clear_all();
    work.ready.push_back(group);
  }
  return true;
}

}  // namespace ballast::fdb
