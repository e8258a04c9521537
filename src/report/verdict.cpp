// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/downtime.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/report/outline.hpp"
#include "ballast/report/words.hpp"
#include "concerns.hpp"
#include "effort.hpp"
#include "exposures.hpp"
#include "sentences.hpp"

namespace ballast::report {
namespace {

/// What was found, as clauses that can follow "Safe:", "Caution:" or "Not safe:".
struct Evidence {
  std::vector<std::string> unsafe;
  std::vector<std::string> cautions;
  std::vector<std::string> assurances;
  std::vector<std::string> side_effects;  ///< full sentences, printed after any assessment
  std::string outage;                     ///< when the database is unavailable: "at step 3"
};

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

constexpr std::string_view kNoDowntime = "no instance is shut down";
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
  if (all == 0) return add_clause(found.assurances, std::string(kNoDowntime));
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

void weigh_ganeti(const plan::Plan& plan, Evidence& found) {
  weigh_downtime(plan, found);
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
  } else if (const std::int64_t moves =
                 std::ranges::count(plan.warnings, "AGAINST_POLICY", &plan::Warning::code);
             moves > 0) {
    found.cautions.push_back(fmt::format("{} {} a soft limit, such as N+1 or an exclusion tag",
                                         counted(moves, "move"),
                                         of_count(moves, "breaks", "break")));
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

/// Without the live state, htidb assumes that the cluster is healthy, and "Safe" depends on that.
std::string health_condition(const plan::Plan& plan) {
  constexpr auto kParts = std::to_array<CodeClause>(
      {{"A-MEMBERS", "PD members"}, {"A-STORES", "stores"}, {"A-PODS", "pods"}});
  std::vector<std::string> assumed;
  for (const auto& [code, part] : kParts) {
    if (contains(plan.assumptions, code, &plan::CodedText::code)) assumed.emplace_back(part);
  }
  if (assumed.size() == kParts.size()) return " on a healthy cluster";
  return assumed.empty() ? "" : fmt::format(" if the {} are healthy", joined_with_and(assumed));
}

std::string safe_text(std::string_view start, const plan::Plan& plan, const Evidence& found) {
  return fmt::format("{}{}: {}.", start, health_condition(plan), join(found.assurances, "; "));
}

/// "Safe" must not make the reader skip the warnings.
std::string warnings_hint(const plan::Plan& plan) {
  const std::int64_t count =
      std::ranges::count(plan.warnings, plan::Severity::Warning, &plan::Warning::severity);
  return count == 0 ? "" : fmt::format(" See {} below.", counted(count, "warning"));
}

/// Empty if nothing is unsafe.
std::string unsafe_sentence(const plan::Plan& plan, const Evidence& found) {
  const std::vector<std::string> clauses = danger_clauses(plan);
  // Scripts written for earlier releases search the text for "danger:".
  if (!clauses.empty()) return fmt::format("Not safe. The danger: {}.", join(clauses, "; "));
  return found.unsafe.empty() ? "" : fmt::format("Not safe: {}.", join(found.unsafe, "; "));
}

std::string advice_on_block(const plan::Plan& plan, const Evidence& found) {
  // Without a block, only a change of volumes has no effect.
  if (plan.blocked.empty())
    return found.cautions.empty() ? "Apart from that, no danger was found." : "";
  const auto is_minor = [](const plan::Step& step) {
    return step.action == "wait" || is_bookkeeping(step.action);
  };
  return std::ranges::all_of(plan.steps, is_minor)
             ? "Do not go ahead until that is resolved."
             : "Do not go ahead: the operator would take the steps below and leave the change half "
               "done.";
}

std::string also_sentence(std::span<const std::string> cautions) {
  return cautions.empty() ? "" : fmt::format("Also, {}.", join(cautions, "; "));
}

/// A Ganeti plan can have several unrelated cautions, so only the first one follows `start`.
std::vector<std::string> ganeti_cautions(std::string_view start, const Evidence& found) {
  return {fmt::format("{}: {}.", start, found.cautions.front()),
          also_sentence(std::span(found.cautions).subspan(1)),
          contains(found.assurances, kNoDowntime) ? "No instance is shut down." : ""};
}

/// The sentences that say whether the plan is safe. The worst finding comes first.
std::vector<std::string> judgement(const plan::Plan& plan, const Evidence& found,
                                   const std::string& blocked, const std::string& unsafe) {
  const bool is_ganeti = plan.system == plan::System::Ganeti;
  const std::string also = also_sentence(found.cautions);
  if (!unsafe.empty()) return {unsafe, blocked, also};
  if (blocked.empty()) {
    if (found.cautions.empty()) return {plan.steps.empty() ? "" : safe_text("Safe", plan, found)};
    if (is_ganeti) return ganeti_cautions("Caution", found);
    return {fmt::format("Caution: {}.", join(found.cautions, "; "))};
  }
  // A user can run only the first part of a Ganeti plan, but cannot stop an operator there.
  if (!is_ganeti) return {blocked, advice_on_block(plan, found), also};
  if (plan.steps.empty()) return {blocked, also};
  if (found.cautions.empty()) return {blocked, safe_text("The steps are safe", plan, found)};
  std::vector<std::string> sentences = ganeti_cautions("The steps can run, with caution", found);
  sentences.insert(sentences.begin(), blocked);
  return sentences;
}

void assess(const plan::Plan& plan, Verdict& verdict) {
  const Evidence found = evidence_of(plan);
  const std::string blocked = blocked_sentence(plan);
  const std::string unsafe = unsafe_sentence(plan, found);
  if (!found.cautions.empty()) verdict.safety = Safety::Caution;
  if (!unsafe.empty()) verdict.safety = Safety::Unsafe;
  if (!blocked.empty()) verdict.safety = Safety::Blocked;
  const std::vector<std::string> sentences = judgement(plan, found, blocked, unsafe);
  verdict.assessment = sentences.front();
  verdict.details.assign(sentences.begin() + 1, sentences.end());
  const bool is_safe = verdict.safety == Safety::Safe;
  if (!found.outage.empty()) {
    const std::string outage = fmt::format("briefly unavailable {}.", found.outage);
    // "It" needs the database of an assurance before it.
    if (is_safe) verdict.assessment += " It is " + outage;
    if (!is_safe) verdict.details.push_back("The database is also " + outage);
  }
  if (is_safe && !plan.steps.empty()) verdict.assessment += warnings_hint(plan);
  append_all(verdict.details, found.side_effects);
  std::erase(verdict.details, "");
}

}  // namespace

std::vector<std::string> nodes_failing_n_plus_one(const Value& nodes) {
  std::vector<std::string> names;
  if (const auto* map = nodes.get<ValueMap>()) {
    for (const auto& [name, node] : *map) {
      const Value* passes = node.find("n_plus_one");
      if (passes != nullptr && *passes == Value(false)) names.push_back(name);
    }
  }
  return names;
}

void mark_as_edited(plan::Plan& plan) {
  if (std::ranges::find(plan.warnings, kEditedCode, &plan::Warning::code) != plan.warnings.end())
    return;
  plan.warnings.insert(
      plan.warnings.begin(),
      {std::string(kEditedCode),
       plan::Severity::Warning,
       "The plan file does not match its checksum. Run hplan check before you use it.",
       {},
       {}});
}

Verdict verdict_of(const plan::Plan& plan) {
  Verdict verdict;
  verdict.goal = headline_text(plan);
  const std::string notice = plan::incomplete_notice(plan);
  if (!verdict.goal.starts_with(notice)) verdict.goal = notice + " " + verdict.goal;
  assess(plan, verdict);
  verdict.effort = effort_of(plan);
  return verdict;
}

}  // namespace ballast::report
