// SPDX-License-Identifier: BSD-2-Clause
// The end of a group: resources deleted zone by zone, included again, forgotten.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>

#include "core/contains.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/simulation/database/assessment.hpp"
#include "fdb/simulation/operator/exclude.hpp"
#include "fdb/simulation/operator/reconcilers.hpp"

namespace ballast::fdb {
namespace {

constexpr const char* kUnknownZone = "foundationdb.org/unknown";

bool is_gone(const Member& group) { return !group.pod && !group.volume && !group.has_service; }

/// Some of its resources are there and nobody deletes them: a deletion that was lost is repeated.
bool has_leftovers(const Member& group) {
  return (group.pod && !group.pod->terminating_since && !group.pod_deleted) ||
         (group.volume && !group.volume->is_terminating) ||
         (group.has_service && !group.pod_deleted);
}

/// Takes the groups that must stay out of `groups`, and reports them as blocked.
template <class Predicate>
void hold_back(World& world, std::vector<Member*>& groups, Predicate is_kept, const char* gate,
               const char* text) {
  const std::vector<Member*> kept = filtered(groups, is_kept);
  if (kept.empty()) return;
  world.block(kRemover, gate, ids_of(kept), text);
  std::erase_if(groups, is_kept);
}

std::string_view zone_of(const Member* group) {
  return group->fault_domain.empty() ? std::string_view(kUnknownZone) : group->fault_domain;
}

/// The zone with the most of the groups, the lowest name among equals.
std::string_view largest_zone(const std::vector<Member*>& groups) {
  std::unordered_map<std::string_view, int> count;
  count.reserve(groups.size());
  for (const Member* group : groups) ++count[zone_of(group)];
  std::string_view best;
  int most = 0;
  for (const auto& [zone, size] : count) {
    if (size < most || (size == most && zone > best)) continue;
    best = zone;
    most = size;
  }
  return best;
}

std::string all_zones(const std::vector<Member*>& groups) {
  std::set<std::string_view> zones;
  for (const Member* group : groups) zones.insert(zone_of(group));
  return fmt::format("{}", fmt::join(zones, ","));
}

/// Groups to delete now under the removal mode.
std::vector<Member*> removal_batch(World& world, const std::vector<Member*>& ready,
                                   std::string& zone) {
  const Mode mode = world.is_seed() ? Mode::All : world.spec.automation.removal_mode;
  if (mode == Mode::None) {
    world.block(kRemover, "mode-none", ids_of(ready),
                "removalMode is None, so the operator removes no process group");
    return {};
  }
  if (mode == Mode::All) {
    zone = all_zones(ready);
    return ready;
  }
  // One by one they go in any order, which is one of the operator's many.
  zone = mode == Mode::ProcessGroup ? zone_of(std::ranges::min(ready, {}, zone_of))
                                    : largest_zone(ready);
  auto chosen = filtered(ready, [&](const Member* group) { return zone_of(group) == zone; });
  if (mode == Mode::ProcessGroup) chosen.resize(1);
  return chosen;
}

void delete_resources(World& world, std::vector<Member*> deletable, const std::string& zone) {
  const auto is_isolated = [](const Member* group) {
    return group->pod && group->pod->is_isolated;
  };
  hold_back(world, deletable, is_isolated, "isolated",
            "the annotation isolate-process-group prevents the deletion of the pods");
  if (deletable.empty()) return;
  world.release(kRemover, "between-removals", world.spec.automation.wait_between_removals_seconds);
  world.release(kRemover, "recovery-age", world.options.flags.recovery_for_exclusion);
  TraceStep& step = world.emit(kRemover, Action::DeleteResources, ids_of(deletable), zone);
  step.because = "their exclusion is complete; pod, PVC and service are deleted together";
  if (std::ranges::any_of(deletable, &Member::exclusion_skipped))
    step.because = "they are removed without exclusion";
  for (Member* group : deletable) group->resources_deleted = true;
}

/// Addresses and localities of the group that the database still lists.
std::vector<std::string> listed_exclusions(const World& world, const Member& group) {
  std::vector<std::string> targets;
  if (world.db.exclusions.contains(locality_target(group.id)))
    targets.push_back(locality_target(group.id));
  for (const std::string& ip : group.addresses) {
    if (world.db.exclusions.contains(ip)) targets.push_back(ip);
  }
  if (targets.empty() && !group.exclusion_skipped) targets = exclusion_targets(world, group);
  if (world.by_locality() && is_log_class(group.process_class) && !group.exclusion_skipped) {
    for (const std::string& ip : group.addresses) append_once(targets, ip);
  }
  return targets;
}

/// Whether `listed` has anything, mostly without asking it: at each pass that waits there are many.
bool has_listed(const World& world, const Member& group) {
  if (group.process_class == ProcessClass::Test) return false;  // testers are never included
  const bool is_certain =
      !group.exclusion_skipped && (world.by_locality() || !group.addresses.empty());
  return is_certain || !listed_exclusions(world, group).empty();
}

/// Of the groups that terminate those of which nothing is left.
void include(World& world, const std::vector<Member*>& terminating, bool removes_more) {
  std::vector<Member*> gone;
  std::vector<Member*> listed_groups;
  for (Member* group : terminating) {
    if (!is_gone(*group) || group->resources_deleted) continue;
    gone.push_back(group);
    if (has_listed(world, *group)) listed_groups.push_back(group);
  }
  if (gone.empty()) return;
  if (!listed_groups.empty()) {
    const auto& state = world.db.recovery_state;
    if (!state.empty() && state != "fully_recovered" && state != "all_logs_recruited" &&
        !world.options.assume_healthy) {
      if (!wait_for_recovery(world, kRemover, ids_of(listed_groups)))
        world.block(kRemover, "recovery-state", ids_of(listed_groups),
                    "recovery state is " + state);
      world.delay_pass(60);
      return;
    }
    const std::int64_t age = world.options.flags.recovery_for_inclusion;
    if (!passes(world, {kRemover, age, true, ids_of(listed_groups)}) ||
        !takes_lock(world, kRemover, ids_of(listed_groups))) {
      // The operator asks for a minute, but each event of its pods and PVCs wakes it earlier. Only
      // the gap before the next removal is certain.
      const std::int64_t gap =
          removes_more ? world.spec.automation.wait_between_removals_seconds : 0;
      world.delay_pass(world.options.assumes_recoveries ? 60 : std::min<std::int64_t>(60, gap));
      return;
    }
    world.release(kRemover, "recovery-age", age);
    std::vector<std::string> all_targets;
    for (const Member* group : listed_groups)
      append_all(all_targets, listed_exclusions(world, *group));
    TraceStep& step = world.emit(kRemover, Action::Include, ids_of(listed_groups));
    step.because =
        "all their resources are deleted, so their addresses and localities can be reused";
    step.commands = {"include " + joined(all_targets, " ")};
    step.included = all_targets;
    step.needs_lock = world.spec.uses_locks;
    for (const std::string& target : all_targets) world.db.exclusions.erase(target);
    if (world.options.assumes_recoveries) world.recovered();
  }
  world.emit(kRemover, Action::DropProcessGroup, ids_of(gone)).because =
      "all their resources are deleted";
  world.drop_groups(world.steps.back().targets);
}

/// False where removals came too quickly after each other; the pass ends then.
bool may_remove(World& world, const std::vector<Member*>& ready) {
  if (world.is_seed() || world.spec.automation.removal_mode == Mode::All) return true;
  std::optional<Time> newest;
  for (const std::size_t i : world.departing()) {
    const Member& group = world.groups[i];
    if (!is_terminating(group)) continue;
    newest = std::max(newest.value_or(0), group.conditions.since(Condition::ResourcesTerminating));
  }
  const std::int64_t gap = world.spec.automation.wait_between_removals_seconds;
  if (!newest || *newest <= world.now - gap) return true;
  world.wait(kRemover, "between-removals", gap, ids_of(ready), *newest + gap);
  world.end_pass(*newest + gap - world.now);
  return false;
}

}  // namespace

void remove_groups(World& world) {
  const auto is_marked = [&](std::size_t i) { return world.groups[i].is_marked(); };
  if (std::ranges::none_of(world.departing(), is_marked)) return;
  Removals work = collect_removals(world);
  if (!verify_exclusions(world, work)) return;
  const auto is_kept = [&](const Member* group) {
    return contains(world.spec.buggify.block_removal, group->id);
  };
  for (auto* groups : {&work.ready, &work.terminating})
    hold_back(world, *groups, is_kept, "block-removal",
              "buggify.blockRemoval prevents its removal");
  std::vector<Member*>& terminating = work.terminating;
  if (work.ready.empty() && terminating.empty()) {
    if (!work.waiting.empty()) world.end_pass(predates(world.spec, since::kRemovalDelay) ? 2 : 15);
    return;
  }
  std::vector<Member*> all = work.ready;
  all.insert(all.end(), terminating.begin(), terminating.end());
  if (!is_tolerant(world, {kRemover, 0, false, ids_of(all)})) {
    world.end_pass(30);
    return;
  }
  // Where the inclusion waits for longer anyway, that wait is told instead.
  const bool is_told = work.ready.empty() &&
                       world.recovery_age() + world.spec.automation.wait_between_removals_seconds >=
                           world.options.flags.recovery_for_inclusion;
  if (!may_remove(world, is_told ? terminating : work.ready)) return;
  std::string zone;
  std::vector<Member*> chosen;
  if (!work.ready.empty()) chosen = removal_batch(world, work.ready, zone);
  std::ranges::copy_if(terminating, std::back_inserter(chosen), [](const Member* group) {
    return has_leftovers(*group) && !group->resources_deleted;
  });
  // Nothing is to be deleted of a group that lost all it had, or whose rest is terminating.
  for (Member* group : chosen) {
    if (has_leftovers(*group)) continue;
    if (!is_maintained(world.db, *group))
      group->conditions.set(Condition::ResourcesTerminating, world.now);
    terminating.push_back(group);
  }
  std::erase_if(chosen, [](const Member* group) { return !has_leftovers(*group); });
  if (!chosen.empty()) delete_resources(world, chosen, zone);
  include(world, terminating, work.ready.size() > chosen.size());
}

void remove_services(World& world) {
  if (world.spec.routing.headless_service || !world.has_headless_service) return;
  world.has_headless_service = false;
  world.emit(Reconciler::RemoveServices, Action::DeleteService, {world.snapshot->name}).because =
      "the headless Service is no longer needed";
}

}  // namespace ballast::fdb
