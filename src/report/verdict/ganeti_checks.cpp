// SPDX-License-Identifier: BSD-2-Clause
// The checks and actions of Ganeti.
#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "plan/effects.hpp"
#include "plan/estimate.hpp"
#include "plan/ganeti_drain.hpp"
#include "plan/ganeti_metrics.hpp"
#include "report/text/words.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

/// The verdict says what to look at, so it names nodes and instances, without their domain.
template <class Names>
std::string named(const plan::Plan& plan, const Names& names) {
  const auto* nodes = plan.before.get<ValueMap>();
  const ShortNames known(nodes == nullptr ? std::vector<std::string>()
                                          : mapped(*nodes, &ValueMap::value_type::first));
  return listed(
      mapped(names, [&](std::string_view name) { return std::string(known.shown(name)); }), 3);
}

/// "hv01 fails", "hv01, hv02 fail".
template <class Names>
std::string nodes_fail(const plan::Plan& plan, const Names& names, std::string_view adverb) {
  return fmt::format("{} {}{}", named(plan, names), adverb,
                     of_count(names.size(), "fails", "fail"));
}

void check_drain(Findings& found) {
  std::set<std::string_view> staying;
  for (const plan::Blocked& blocked : found.plan.blocked) {
    if (blocked.code == "STAYS") staying.insert(blocked.subject.name);
  }
  const std::size_t count = staying.size();
  // The plans of earlier releases have only this warning if they were made without -E.
  if (found.plan.blocked.empty() && plan::is_ganeti_drain(found.plan) &&
      contains(found.plan.warnings, "LEFT_ON_OFFLINE", &plan::Warning::code)) {
    found.fail("an offline or drained node is still in use afterwards");
    return;
  }
  if (count == 0) return check_completion(found);
  // A rolling reboot goes on around what cannot move.
  if (contains(found.plan.steps, "reboot", &plan::Step::action)) {
    found.fail(fmt::format("the nodes reboot, but {} cannot move away first",
                           counted(count, "redundant instance")));
    return;
  }
  found.fail(fmt::format("{} still {} an offline or drained node afterwards",
                         named(found.plan, staying), of_count(count, "uses", "use")));
}

/// The script ends when the master reboots, so this downtime lasts until somebody resumes it.
void note_master_reboot(Findings& found) {
  const plan::Step* reboot = find_where(found.plan.steps, [](const plan::Step& step) {
    return contains(step.risks, "MASTER", &CodedText::code);
  });
  if (reboot == nullptr) return;
  std::vector<std::string> waiting;
  for (const plan::Step& step : found.plan.steps) {
    if (step.action == "start" && step.n > reboot->n) waiting.push_back(step.subject.name);
  }
  if (waiting.empty()) return;
  found.side_effects.push_back(
      fmt::format("After the master reboots, {} {} down until you resume the script.",
                  listed(waiting), of_count(waiting.size(), "stays", "stay")));
}

/// A step records how Ganeti migrates its instance, unless the snapshot did not say.
bool is_unknown_migration(const plan::Step& step) {
  constexpr auto kMigrating = std::to_array<std::string_view>(
      {"migrate", "replace_and_migrate", "migrate_and_replace", "replace_primary"});
  std::string_view action = step.action;
  if (action.starts_with("undo_")) action.remove_prefix(std::string_view("undo_").size());
  return contains(kMigrating, action) && step.system.find("migration") == nullptr &&
         !plan::is_interrupted_by(step);
}

void check_downtime(Findings& found) {
  note_master_reboot(found);
  const plan::Downtime downtime = plan::downtime_of(found.plan);
  if (downtime.names.empty()) {
    // An interrupted step may have left an instance down.
    const bool is_resumed = contains(found.plan.warnings, "PARTLY_DONE", &plan::Warning::code);
    const char* none = is_resumed ? "no step shuts an instance down" : "no instance is shut down";
    found.pass(std::ranges::any_of(found.plan.steps, is_unknown_migration)
                   ? "no downtime if all instances can migrate live"
                   : none);
    return;
  }
  // The risks of these steps fail the check through the table of codes.
  std::set<std::string_view> interrupted;
  for (const plan::Step& step : found.plan.steps) {
    if (plan::is_interrupted_by(step)) interrupted.insert(step.subject.name);
  }
  const std::size_t all = std::max(downtime.names.size() - interrupted.size(), downtime.for_reboot);
  if (all == 0) return;
  std::string when = fmt::format("({} during a reboot, {} for a disk copy)", downtime.for_reboot,
                                 all - downtime.for_reboot);
  if (downtime.for_reboot == all) when = "during a reboot";
  if (downtime.for_reboot == 0)
    when = fmt::format("for as long as {} disks are copied", of_count(all, "its", "their"));
  const bool has_names = all <= 3 && all == downtime.names.size();
  found.fail(fmt::format("{} {} shut down {}",
                         has_names ? named(found.plan, downtime.names) : counted(all, "instance"),
                         of_count(all, "is", "are"), when));
}

void doubt_offline_sources(Findings& found) {
  if (!contains(found.plan.assumptions, "SOURCE_UP", &CodedText::code)) return;
  std::set<std::string_view> sources;
  for (const plan::Step& step : found.plan.steps) {
    for (const plan::Link& link : step.cost.links) {
      const Value* node = found.plan.before.find(link.from);
      if (node != nullptr && node->find("offline") != nullptr) sources.insert(link.from);
    }
  }
  found.unknown("",
                fmt::format("whether {} still up, which the disk copies need",
                            sources.empty() ? "the offline node is"
                                            : fmt::format("{} {}", named(found.plan, sources),
                                                          of_count(sources.size(), "is", "are"))));
  found.results.back().cause = "SOURCE_UP";
}

void check_mirrors(Findings& found) {
  doubt_offline_sources(found);
  const std::vector<plan::Step>& steps = found.plan.steps;
  const int count = static_cast<int>(steps.size());
  std::set<std::string_view> all;
  std::map<int, std::set<std::string_view>> by_phase;
  for (const plan::Step& step : steps) {
    for (const plan::Unprotected& loss : step.unprotected) {
      if (!exposure_of(loss.what).lacks_secondary) continue;
      // A stored plan may have any numbers, and a phase has at least one step.
      const int until = std::clamp(loss.until_step.value_or(count), 1, count);
      const int first = std::clamp(step.phase, 0, count);
      const int last = std::clamp(steps[static_cast<std::size_t>(until) - 1].phase, first, count);
      all.insert(loss.name);
      for (int phase = first; phase <= last; ++phase) by_phase[phase].insert(loss.name);
    }
  }
  if (all.empty()) return;
  std::size_t most = 0;
  for (const auto& [phase, names] : by_phase) most = std::max(most, names.size());
  // Steps that run by dependencies overlap across job sets.
  if (plan::parallel_copies(found.plan) > 0) most = all.size();
  found.pass("the snapshot shows no disk that is copied from a failed node").is_implied = true;
  found.side_effects.push_back(
      fmt::format("{} temporarily {} no synchronized DRBD secondary{}.",
                  counted(all.size(), "instance"), of_count(all.size(), "has", "have"),
                  most < all.size() ? fmt::format(" (at most {} at a time)", most) : ""));
}

/// The memory that the node would lack for N+1 if its stopped instances ran. 0 if it has none.
double shortfall_if_started(const Value* node) {
  if (node == nullptr || node->find("offline") != nullptr) return 0;
  const auto bytes = [&](const char* key) {
    const Value* value = node->find(key);
    return value == nullptr ? 0.0 : static_cast<double>(number_in(*value));
  };
  const Value* memory = node->find("memory_bytes");
  const auto gauge = memory == nullptr ? std::nullopt : gauge_of(*memory);
  if (!gauge || bytes("memory_promised_bytes") <= 0) return 0;
  return std::max(0.0, static_cast<double>(gauge->used) + bytes("memory_promised_bytes") +
                           bytes("memory_reserved_bytes") - static_cast<double>(gauge->total));
}

/// N+1 ignores stopped instances, so a node can pass it and still be more than 100 % full.
void note_crowded_starts(Findings& found) {
  const plan::Plan& plan = found.plan;
  const auto* nodes = plan.after.get<ValueMap>();
  if (nodes == nullptr) return;
  const std::vector<std::string> failing = nodes_failing_n_plus_one(plan.after);
  std::vector<std::string> names;
  for (const auto& [name, node] : *nodes) {
    const double shortfall = shortfall_if_started(&node);
    if (shortfall > 0 && shortfall > shortfall_if_started(plan.before.find(name)) &&
        !contains(failing, name))
      names.push_back(name);
  }
  if (names.empty()) return;
  found.side_effects.push_back(
      fmt::format("Afterwards, {} would fail N+1 if {} stopped instances were started.",
                  named(plan, names), of_count(names.size(), "its", "their")));
}

void check_n_plus_one(Findings& found) {
  note_crowded_starts(found);
  const plan::Plan& plan = found.plan;
  std::set<std::string_view> temporary;
  std::set<std::string> lasting;
  for (const plan::Step& step : plan.steps) {
    for (const plan::Unprotected& loss : step.unprotected) {
      if (loss.what == plan::exposure::kNPlusOne && loss.until_step) temporary.insert(loss.name);
      if (loss.what == plan::exposure::kNPlusOne && !loss.until_step) lasting.insert(loss.name);
    }
  }
  const std::vector<std::string> before = nodes_failing_n_plus_one(plan.before);
  std::vector<std::string> known;
  for (const std::string& node : nodes_failing_n_plus_one(plan.after)) {
    if (contains(before, node) && !lasting.contains(node)) known.push_back(node);
    if (!contains(before, node)) lasting.insert(node);
  }
  if (!temporary.empty()) found.fail(nodes_fail(plan, temporary, "temporarily ") + " N+1");
  if (!lasting.empty()) found.fail(nodes_fail(plan, lasting, "") + " N+1 after the plan");
  // A plan without steps has a verdict only if its tool warns of these nodes.
  if (!known.empty() &&
      (!plan.steps.empty() || contains(plan.warnings, "NOT_N_PLUS_ONE", &plan::Warning::code)))
    found.fail(nodes_fail(plan, known, "") + " N+1, and the plan does not fix that")
        .is_preexisting = true;
  if (!plan.after.is_map()) return;
  // The headline of a repair names these nodes.
  if (!before.empty() && plan.options.find("repair") == nullptr)
    return found.cure("the plan restores N+1 on " + named(plan, before));
  if (!before.empty() || contains(plan.notes, "TAKEOVER_RESTORED", &CodedText::code))
    return found.cure("all nodes pass N+1 afterwards");
  // A node can fail N+1 in the middle of a step, which the check of the soft limits reports.
  const bool is_interrupted = std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    const Value* rule = step.system.find("soft_limit");
    return rule != nullptr && value_text(*rule) == "n_plus_one";
  });
  found.pass(is_interrupted ? "all nodes pass N+1 afterwards" : "all nodes keep passing N+1");
}

void check_soft_limits(Findings& found) {
  const std::map<std::string, std::string> words{{"n_plus_one", "N+1"},
                                                 {"secondary_memory", "N+1"},
                                                 {"memory_unallocated", "free memory"},
                                                 {"exclusion_tag", "exclusion tags"},
                                                 {"cpu_ratio", "the vCPU ratio"},
                                                 {"spindle_ratio", "the spindle ratio"}};
  const std::int64_t moves =
      std::ranges::count(found.plan.warnings, "AGAINST_POLICY", &plan::Warning::code);
  if (moves == 0) {
    found.pass("no step breaks a soft limit or a placement rule").is_implied = true;
    return;
  }
  // The steps of earlier releases record neither the limit nor whether the violation ends.
  std::vector<std::string> limits;
  std::int64_t temporary = 0;
  for (const plan::Step& step : found.plan.steps) {
    const Value* rule = step.system.find("soft_limit");
    if (rule == nullptr) continue;
    const auto known = words.find(value_text(*rule));
    append_once(limits, known == words.end() ? std::string("reserved capacity") : known->second);
    if (step.system.find("soft_limit_is_temporary") != nullptr) ++temporary;
  }
  const bool is_mixed = temporary > 0 && temporary < moves;
  std::vector<std::string> moved;
  for (const plan::Warning& warning : found.plan.warnings) {
    if (warning.code == "AGAINST_POLICY" && !warning.subject.name.empty())
      append_once(moved, warning.subject.name);
  }
  found
      .fail(fmt::format("moving {} {}breaks a soft limit{}{}",
                        moved.empty() ? "an instance" : named(found.plan, moved),
                        temporary == moves ? "temporarily " : "",
                        limits.empty() ? "" : fmt::format(" ({})", join(limits, ", ")),
                        is_mixed ? ", in some cases temporarily" : ""))
      .cause = "AGAINST_POLICY";
}

void check_disk_space(Findings& found) {
  const plan::Weakest* least = find_by(found.plan.weakest, "free space", &plan::Weakest::what);
  if (least == nullptr || found.plan.totals.bytes.value_or(0) == 0) return;
  found.pass(fmt::format("at least {} of disk stays free", size_text(number_in(least->left))));
}

void check_storage_units(Findings& found) {
  if (found.plan.totals.bytes.value_or(0) == 0) return;
  if (found.plan.options.find("ignore-storage") != nullptr)
    return found.unknown("the storage data, without --ignore-storage");
  if (has_storage_units(found.plan))
    found.pass("each copied disk fits in its storage unit").is_implied = true;
}

void check_headroom(Findings& found) {
  constexpr int kNearlyFull = ganeti::kNearlyFullPercent;
  const std::vector<Fullest> fullest = fullest_nodes(found.plan, MemoryUse::Allocated);
  if (fullest.empty() && contains(found.plan.warnings, "NEARLY_FULL", &plan::Warning::code))
    found.fail("a storage unit is nearly full").is_preexisting = true;
  for (const Fullest& one : fullest) {
    if (one.after.percent < kNearlyFull) {
      Check& passed = found.pass(fmt::format("no node is {} % full afterwards", kNearlyFull));
      passed.is_implied = true;
      passed.is_preexisting = one.before.percent >= kNearlyFull;
    } else {
      Check& failed = found.fail(fmt::format("{} is {} % full on {} afterwards", one.resource,
                                             one.after.percent, one.after.node));
      failed.is_preexisting = one.before.percent >= one.after.percent;
      failed.is_worsened = one.before.percent >= kNearlyFull;
    }
  }
}

constexpr auto kGanetiChecks = std::to_array<CheckRow>({
    {kCompletion, "whether the plan reaches its goal", check_drain},
    {"downtime", "downtime", check_downtime},
    {"n-plus-one", "N+1", check_n_plus_one},
    {"policy", "the soft limits", check_soft_limits},
    {"free-space", "free disk space", check_disk_space},
    {"storage-units", "free space per storage unit", check_storage_units},
    {"mirrors", "the DRBD mirrors", check_mirrors},
    {"headroom", "how full the nodes get", check_headroom},
});

constexpr auto kGanetiActions = std::to_array<ActionRow>({
    {"move", ActionKind::Plain, "Move {}"},
    {"fail-over", ActionKind::Plain, "Start {} on the secondary nodes"},
    {"restore-mirror", ActionKind::Plain, "Restore {}", "mirror"},
    {"reboot", ActionKind::Plain, "Reboot {}"},
    {"stop", ActionKind::Plain, "Shut down {}"},
    {"start", ActionKind::Plain, "Start {}"},
    {"power_off", ActionKind::Plain, "Power off {}"},
    {"power_on", ActionKind::Plain, "Power on {}"},
    {"change_tier", ActionKind::Plain, "Change the storage of {}"},
});

}  // namespace

SystemTable ganeti_table() {
  return {.checks = kGanetiChecks,
          .actions = kGanetiActions,
          .phase_word = "round",
          .command_word = "run"};
}

}  // namespace ballast::report
