// SPDX-License-Identifier: BSD-2-Clause
#include "evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/downtime.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/report/verdict.hpp"
#include "concerns.hpp"
#include "exposures.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

void add_clause(std::vector<std::string>& clauses, std::string clause) {
  if (!contains(clauses, clause)) clauses.push_back(std::move(clause));
}

std::int64_t number_in(const Value& value) {
  const auto* number = value.get<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

std::string moment_of(const plan::Weakest& margin) {
  return margin.step ? fmt::format("at step {}", *margin.step) : "already";
}

constexpr std::string_view kLeavesFailingNode = "the plan leaves a node that fails N+1";

bool is_unassessed(std::string_view code) {
  constexpr auto kMarks =
      std::to_array<std::string_view>({"NOT-PLANNED", "NOT-MODELLED", "not-modelled"});
  return std::ranges::any_of(
      kMarks, [&](std::string_view mark) { return code.find(mark) != std::string_view::npos; });
}

void weigh_warnings(const plan::Plan& plan, Evidence& found) {
  const std::string unassessed = "a part of the change is not modelled, so its safety is unknown";
  for (const plan::Warning& warning : plan.warnings) {
    if (warning.subject.kind == plan::kUnplannedKind || is_unassessed(warning.code))
      add_clause(found.cautions, unassessed);
    // These two would only distract from a block.
    const bool distracts = warning.code == "not-checked" || warning.code == "W-TIKV-BELOW-REPLICAS";
    if ((distracts && !plan.blocked.empty()) || warning.severity == plan::Severity::Danger)
      continue;
    if (warning.code == "not-checked" &&
        contains(plan.assumptions, "database-assumed", &plan::CodedText::code)) {
      // The kubectl plugin has no such option. Its assumption says why it has no status.
      const bool is_captured =
          contains(plan.assumptions, "A-NO-DATABASE-STATUS", &plan::CodedText::code);
      add_clause(found.cautions, fmt::format("the health of the database was not checked{}",
                                             is_captured ? "" : " (add --status)"));
    } else if (std::string clause = caution_clause(warning); !clause.empty()) {
      add_clause(found.cautions, std::move(clause));
    }
  }
  for (const auto* texts : {&plan.notes, &plan.assumptions}) {
    for (const plan::CodedText& text : *texts) {
      if (is_unassessed(text.code)) add_clause(found.cautions, unassessed);
    }
  }
}

void weigh_downtime(const plan::Plan& plan, Evidence& found) {
  const plan::Downtime downtime = plan::downtime_of(plan);
  const std::size_t all = downtime.names.size();
  const bool is_recovery = contains(plan.warnings, "NODE_DOWN", &plan::Warning::code);
  if (is_recovery)
    found.cautions.emplace_back("a node is down, so its instances are restarted on other nodes");
  if (all == 0 && !is_recovery) add_clause(found.assurances, std::string(kNoDowntime));
  if (all == 0) return;
  std::string when = fmt::format("({} during a reboot, {} for a disk copy)", downtime.for_reboot,
                                 all - downtime.for_reboot);
  if (downtime.for_reboot == all) when = "during a reboot";
  if (downtime.for_reboot == 0)
    when = fmt::format("for as long as {} disks are copied", of_count(all, "its", "their"));
  found.cautions.push_back(fmt::format("{} {} shut down {}", counted(all, "instance"),
                                       of_count(all, "is", "are"), when));
}

/// The phases in which an instance has no synchronized secondary.
struct Resync {
  std::string_view name;
  int first = 0;
  int last = 0;
};

void weigh_resyncs(const std::vector<Resync>& resyncs, Evidence& found) {
  std::set<std::string_view> all;
  std::map<int, std::set<std::string_view>> by_phase;
  for (const Resync& resync : resyncs) {
    all.insert(resync.name);
    for (int phase = resync.first; phase <= resync.last; ++phase)
      by_phase[phase].insert(resync.name);
  }
  if (all.empty()) return;
  std::size_t most = 0;
  for (const auto& [phase, names] : by_phase) most = std::max(most, names.size());
  found.side_effects.push_back(
      fmt::format("{} temporarily {} no synchronized DRBD secondary{}.",
                  counted(all.size(), "instance"), of_count(all.size(), "has", "have"),
                  most < all.size() ? fmt::format(" (at most {} at a time)", most) : ""));
}

void weigh_soft_limits(const plan::Plan& plan, Evidence& found) {
  constexpr auto kLimits = std::to_array<CodeClause>({{"n_plus_one", "N+1"},
                                                      {"exclusion_tag", "exclusion tags"},
                                                      {"cpu_ratio", "the vCPU ratio"},
                                                      {"spindle_ratio", "the spindle ratio"}});
  const std::int64_t moves =
      std::ranges::count(plan.warnings, "AGAINST_POLICY", &plan::Warning::code);
  if (moves == 0) return;
  // The steps of earlier releases record neither the limit nor whether the violation ends.
  std::vector<std::string> limits;
  std::int64_t temporary = 0;
  for (const plan::Step& step : plan.steps) {
    const Value* rule = step.system.find("soft_limit");
    if (rule == nullptr) continue;
    const CodeClause* known = find_where(
        kLimits, [&](const CodeClause& limit) { return *rule == Value(std::string(limit.code)); });
    append_once(limits, std::string(known == nullptr ? "reserved capacity" : known->clause));
    if (step.system.find("soft_limit_is_temporary") != nullptr) ++temporary;
  }
  found.cautions.push_back(fmt::format(
      "{} {}{} a soft limit{}{}", counted(moves, "move"), temporary == moves ? "temporarily " : "",
      of_count(moves, "breaks", "break"),
      limits.empty() ? "" : fmt::format(" ({})", join(limits, ", ")),
      temporary > 0 && temporary < moves ? fmt::format(", {} of them temporarily", temporary)
                                         : ""));
}

/// The script ends when the master reboots, so this downtime lasts until somebody resumes it.
void weigh_master_reboot(const plan::Plan& plan, Evidence& found) {
  const plan::Step* reboot = find_where(plan.steps, [](const plan::Step& step) {
    return contains(step.risks, "MASTER", &plan::CodedText::code);
  });
  if (reboot == nullptr) return;
  std::vector<std::string> waiting;
  for (const plan::Step& step : plan.steps) {
    if (step.action == "start" && step.n > reboot->n) waiting.push_back(step.subject.name);
  }
  if (waiting.empty()) return;
  found.side_effects.push_back(
      fmt::format("After the master reboots, {} {} down until you resume the script.",
                  listed(waiting), of_count(waiting.size(), "stays", "stay")));
}

void weigh_ganeti(const plan::Plan& plan, Evidence& found) {
  weigh_downtime(plan, found);
  weigh_master_reboot(plan, found);
  if (const plan::CodedText* up = find_by(plan.assumptions, "SOURCE_UP", &plan::CodedText::code))
    found.side_effects.push_back(fmt::format("This works only if {}.", up->text));
  std::vector<Resync> resyncs;
  std::set<std::string_view> failing;
  for (const plan::Step& step : plan.steps) {
    for (const plan::Unprotected& loss : step.unprotected) {
      if (loss.what == plan::exposure::kNPlusOne && loss.until_step) failing.insert(loss.name);
      if (loss.what == plan::exposure::kNPlusOne && !loss.until_step)
        add_clause(found.cautions, std::string(kLeavesFailingNode));
      if (!exposure_of(loss.what).lacks_secondary) continue;
      // A stored plan may have any numbers, and a phase has at least one step.
      const int count = static_cast<int>(plan.steps.size());
      const int until = std::clamp(loss.until_step.value_or(count), 1, count);
      const int first = std::clamp(step.phase, 0, count);
      const int last = plan.steps[static_cast<std::size_t>(until) - 1].phase;
      resyncs.push_back({loss.name, first, std::clamp(last, first, count)});
    }
  }
  if (!failing.empty()) {
    found.cautions.push_back(fmt::format("{} temporarily {} N+1", counted(failing.size(), "node"),
                                         of_count(failing.size(), "fails", "fail")));
  } else {
    weigh_soft_limits(plan, found);
  }
  weigh_resyncs(resyncs, found);
  if (plan.options.find("ignore-storage") != nullptr)
    found.cautions.emplace_back("the storage units were not checked (--ignore-storage)");
}

/// The nodes that fail N+1 at the end. A plan without steps counts them only if it warns of them.
void weigh_final_failures(const plan::Plan& plan, Evidence& found) {
  const std::vector<std::string> before = nodes_failing_n_plus_one(plan.before);
  const std::vector<std::string> after = nodes_failing_n_plus_one(plan.after);
  const bool is_known =
      std::ranges::all_of(after, [&](const std::string& node) { return contains(before, node); });
  const bool is_silent =
      plan.steps.empty() && !contains(plan.warnings, "NOT_N_PLUS_ONE", &plan::Warning::code);
  if (after.empty() || (is_known && is_silent)) return;
  std::erase(found.cautions, std::string(kLeavesFailingNode));
  const std::string count = counted(after.size(), "node");
  const std::string_view verb = of_count(after.size(), "fails", "fail");
  found.cautions.push_back(
      is_known ? fmt::format("{} already {} N+1, and the plan does not fix that", count, verb)
               : fmt::format("{} {} N+1 after the plan", count, verb));
}

void weigh_fdb(const plan::Plan& plan, Evidence& found) {
  const plan::Weakest* least = nullptr;
  for (const plan::Weakest& margin : plan.weakest) {
    const std::int64_t left = number_in(margin.left);
    if (margin.what == "redundancy" && (least == nullptr || left < number_in(least->left)))
      least = &margin;
    if (margin.what == "quorum" && left < number_in(margin.required))
      add_clause(found.unsafe, "the coordinators have no quorum " + moment_of(margin));
    if (margin.what == "availability" && found.outage.empty()) found.outage = moment_of(margin);
  }
  if (least == nullptr) {
    found.assurances.emplace_back("the database keeps its fault tolerance");
  } else if (const std::int64_t zones = number_in(least->left); zones < 0) {
    found.unsafe.push_back("more zones are down than the database tolerates " + moment_of(*least));
  } else if (zones == 0) {
    found.assurances.push_back(
        fmt::format("the database stays within its fault tolerance (no margin {})",
                    least->step ? moment_of(*least) : "now"));
  } else {
    found.assurances.push_back(
        fmt::format("the database can lose {} at every step", counted(zones, "more zone")));
  }
}

bool restarts_tikv(const plan::Plan& plan) {
  return std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return step.action == "restart-pod" && step.subject.group.starts_with("tikv/");
  });
}

/// Whether every set of the component ends with 0 replicas.
bool ends_without(const plan::Plan& plan, const std::string& component) {
  const auto* sets = plan.after.get<ValueMap>();
  if (sets == nullptr || plan.system != plan::System::Tidb) return false;
  return std::ranges::none_of(*sets, [&](const auto& set) {
    const Value* replicas = set.second.find("replicas");
    return set.first.starts_with(component + "/") && replicas != nullptr &&
           number_in(*replicas) > 0;
  });
}

/// TiDB, and planners of plain pods.
void weigh_pods(const plan::Plan& plan, Evidence& found) {
  std::vector<std::string> stay_up;
  std::int64_t members_up = 0;
  for (const plan::Weakest& margin : plan.weakest) {
    const std::int64_t left = number_in(margin.left);
    const std::int64_t required = number_in(margin.required);
    const std::string when = moment_of(margin);
    if (margin.what == "quorum") {
      if (left >= required) found.assurances.emplace_back("PD keeps its quorum");
      if (left < required) found.cautions.push_back("PD has no quorum " + when);
    } else if (margin.what != "replicas") {
      continue;
    } else if (margin.where == "tikv" && left <= required / 2) {
      found.cautions.push_back("Regions have no majority of their replicas " + when);
    } else if (margin.where == "tikv" && required < 3 && restarts_tikv(plan)) {
      found.cautions.push_back(fmt::format("Regions with {} are unavailable while a store restarts",
                                           counted(required, "replica")));
    } else if (left == 0 && margin.step && ends_without(plan, margin.where)) {
      found.cautions.push_back(
          fmt::format("no {} remains after step {}{}", member_noun(margin.where), *margin.step,
                      margin.where == "tidb" ? ", so clients cannot connect" : ""));
    } else if (margin.where != "tikv" && left < required) {
      found.cautions.push_back(
          left == 0 ? fmt::format("no {} is up {}", member_noun(margin.where), when)
                    : fmt::format("fewer than {} are up {}",
                                  counted(required, member_noun(margin.where)), when));
    } else {
      stay_up.push_back(counted(left, member_noun(margin.where)));
      members_up += left;
    }
  }
  if (!stay_up.empty()) {
    const bool is_one = stay_up.size() == 1 && members_up == 1;
    found.assurances.push_back(
        fmt::format("at least {} {} up", joined_with_and(stay_up), is_one ? "stays" : "stay"));
  }
  if (!found.assurances.empty()) return;
  // An eviction that an annotation asks for may delete the pod, and the totals do not count it.
  const auto is_eviction = [](const plan::Step& step) {
    return step.reason.code == "EVICTION_ASKED";
  };
  const bool takes_pods = plan.totals.removed.value_or(0) + plan.totals.restarted.value_or(0) > 0 ||
                          std::ranges::any_of(plan.steps, is_eviction);
  found.assurances.emplace_back(takes_pods ? "no danger was found"
                                           : "no running pod is restarted or removed");
}

void weigh_risks(const plan::Plan& plan, Evidence& found) {
  for (const plan::Step& step : plan.steps) {
    for (const plan::CodedText& risk : step.risks) {
      if (risk.code == "CLAIMS_DELETED")
        add_clause(found.cautions, "PVCs are deleted with their data");
      // Only plans stored by release 0.1.0 have such a step.
      if (risk.code == "REMOVED")
        add_clause(found.unsafe, "a tier move removes an instance before it imports it");
    }
  }
}

}  // namespace

Evidence evidence_of(const plan::Plan& plan) {
  Evidence found;
  if (!plan.steps.empty()) {
    if (plan.system == plan::System::Ganeti) weigh_ganeti(plan, found);
    if (plan.system == plan::System::Fdb) weigh_fdb(plan, found);
    if (plan.system == plan::System::Tidb || plan.system == plan::System::Kubernetes)
      weigh_pods(plan, found);
  }
  weigh_final_failures(plan, found);
  weigh_warnings(plan, found);
  weigh_risks(plan, found);
  return found;
}

}  // namespace ballast::report
