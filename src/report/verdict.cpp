// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/report/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/plan/unplanned.hpp"
#include "ballast/report/words.hpp"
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

constexpr std::string_view kLeavesFailingNode = "the plan leaves a node that fails N+1";
constexpr std::string_view kEditedCode = "PLAN_EDITED";

/// These are warnings and not dangers, but "Safe" would be the wrong word for their plans.
constexpr auto kCautionCodes = std::to_array<std::pair<std::string_view, std::string_view>>({
    {kEditedCode, "the plan file was edited, so its safety is unknown"},
    {"not-checked", "some preconditions were not checked, because an input is missing"},
    {"fewer-copies", "the change lowers the number of replicas"},
    {"W-PD-SMALL", "with so few members, PD stops if one fails"},
    {"W-TIKV-BELOW-REPLICAS", "the spec has fewer TiKV stores than a Region has replicas"},
    {"W-VERSION-PREFIX", "the new image probably does not exist"},
    {"W-DRAIN-NO-ROOM", "a removal may never finish"},
    {"W-CLASS-IGNORED", "the operator ignores a part of the change"},
    {"W-STORAGE-IGNORED", "the operator ignores a part of the change"},
    {"W-STORAGE-SHRINK", "the operator ignores a part of the change"},
    {"RULE_BROKEN", "a placement rule is still broken afterwards"},
});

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
    // That some checks were skipped would only distract from a block.
    if (warning.code == "not-checked" && !plan.blocked.empty()) continue;
    for (const auto& [code, clause] : kCautionCodes) {
      if (warning.code == code) add_clause(found.cautions, std::string(clause));
    }
  }
  for (const auto* texts : {&plan.notes, &plan.assumptions}) {
    for (const plan::CodedText& text : *texts) {
      if (is_unassessed(text.code)) add_clause(found.cautions, unassessed);
    }
  }
}

void weigh_ganeti(const plan::Plan& plan, Evidence& found) {
  std::set<std::string_view> stopped;
  std::set<std::string_view> halted;
  std::set<std::string_view> unmirrored;
  for (const plan::Step& step : plan.steps) {
    if (step.action == "stop" || step.system.find("stopped_bytes") != nullptr)
      stopped.insert(step.subject.name);
    if (step.action == "stop") halted.insert(step.subject.name);
    for (const plan::Unprotected& loss : step.unprotected) {
      const ExposureRow exposure = exposure_of(loss.what);
      if (exposure.is_stopped) stopped.insert(loss.name);
      if (loss.what == plan::exposure::kNPlusOne) {
        add_clause(found.cautions, loss.until_step ? "a node temporarily fails N+1"
                                                   : std::string(kLeavesFailingNode));
      }
      if (exposure.lacks_secondary) unmirrored.insert(loss.name);
    }
  }
  if (stopped.empty()) {
    found.assurances.emplace_back("no instance is shut down");
  } else {
    // The headline of a rolling reboot counts only the instances that stay on their node.
    const std::size_t moved = halted.empty() ? 0 : stopped.size() - halted.size();
    found.cautions.push_back(fmt::format(
        "{} {} temporarily shut down{}", counted(stopped.size(), "instance"),
        of_count(stopped.size(), "is", "are"),
        moved == 0 ? "" : fmt::format(", including {} that cannot be moved while running", moved)));
  }
  if (unmirrored.empty()) return;
  found.side_effects.push_back(fmt::format("{} temporarily {} no synchronized DRBD secondary.",
                                           counted(unmirrored.size(), "instance"),
                                           of_count(unmirrored.size(), "has", "have")));
}

/// The verdict must not hide that a node fails N+1 only because it did so before.
void weigh_existing_failures(const plan::Plan& plan, Evidence& found) {
  const auto* nodes = plan.after.get<ValueMap>();
  const auto warning = std::ranges::find(plan.warnings, "NOT_N_PLUS_ONE", &plan::Warning::code);
  if (nodes == nullptr || warning == plan.warnings.end()) return;
  const auto failing = std::ranges::count_if(*nodes, [](const auto& node) {
    const Value* passes = node.second.find("n_plus_one");
    return passes != nullptr && *passes == Value(false);
  });
  if (failing == 0) return;
  std::erase(found.cautions, std::string(kLeavesFailingNode));
  found.cautions.push_back(fmt::format("{} {} N+1, and the plan does not fix that",
                                       counted(std::int64_t{failing}, "node"),
                                       of_count(failing, "fails", "fail")));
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
  weigh_existing_failures(plan, found);
  weigh_warnings(plan, found);
  weigh_risks(plan, found);
  return found;
}

std::string blocked_sentence(const plan::Plan& plan) {
  if (plan.steps.empty()) return "Blocked: no step is possible. The cause is below.";
  // A rolling reboot goes on around what cannot move.
  if (plan.tool == "hroller") {
    return fmt::format(
        "Blocked in part: all steps can run, but {} cannot be moved away for the reboot.",
        counted(plan.blocked.size(), "instance"));
  }
  return fmt::format(
      "Blocked: the plan ends after step {} without reaching its goal (the cause is below).",
      plan.steps.size());
}

/// Without the live state, htidb plans for a healthy cluster, and "Safe" depends on that.
bool assumes_health(const plan::Plan& plan) {
  constexpr auto kCodes = std::to_array<std::string_view>({"A-STORES", "A-MEMBERS", "A-PODS"});
  return std::ranges::any_of(
      plan.assumptions, [&](const plan::CodedText& one) { return contains(kCodes, one.code); });
}

std::string safe_text(std::string_view start, const plan::Plan& plan, const Evidence& found) {
  const std::int64_t warnings =
      std::ranges::count(plan.warnings, plan::Severity::Warning, &plan::Warning::severity);
  return fmt::format("{}{}{}: {}.", start, assumes_health(plan) ? " on a healthy cluster" : "",
                     warnings == 0 ? "" : ", with " + counted(warnings, "warning"),
                     join(found.assurances, "; "));
}

void assess(const plan::Plan& plan, Verdict& verdict) {
  const Evidence found = evidence_of(plan);
  const bool is_blocked = plan.result == plan::Outcome::Blocked || !plan.blocked.empty();
  std::vector<std::string> sentences;
  const std::size_t dangers = dangers_of(plan).size();
  if (!found.unsafe.empty() || dangers > 0) {
    verdict.safety = Safety::Unsafe;
    sentences.push_back(found.unsafe.empty() ? "Not safe."
                                             : "Not safe: " + join(found.unsafe, "; ") + ".");
  }
  // Scripts written for earlier releases search the text for "danger:".
  if (dangers == 1) sentences.emplace_back("There is one danger: see below.");
  if (dangers > 1)
    sentences.push_back(fmt::format("There is more than one danger: see all {} below.", dangers));
  if (!found.cautions.empty()) {
    verdict.safety = std::max(verdict.safety, Safety::Caution);
    // One verdict is enough, and the worst one comes first.
    const bool is_worst = sentences.empty() && !is_blocked;
    sentences.push_back((is_worst ? "Caution: " : "Also, ") + join(found.cautions, "; ") + ".");
  }
  if (is_blocked) {
    verdict.safety = Safety::Blocked;
    // A user can run only the first part of a Ganeti plan, but cannot stop an operator there.
    if (sentences.empty() && plan.system != plan::System::Ganeti) {
      sentences.emplace_back("Do not go ahead until that is resolved.");
    } else if (sentences.empty() && !plan.steps.empty()) {
      sentences.push_back(safe_text("The steps are safe", plan, found));
    }
    sentences.insert(sentences.begin(), blocked_sentence(plan));
  } else if (sentences.empty() && !plan.steps.empty()) {
    sentences.push_back(safe_text("Safe", plan, found));
  }
  if (!found.outage.empty()) {
    // "It" needs the database of an assurance before it.
    sentences.push_back(fmt::format("{} is briefly unavailable {}.",
                                    verdict.safety == Safety::Safe ? "It" : "The database",
                                    found.outage));
  }
  sentences.insert(sentences.end(), found.side_effects.begin(), found.side_effects.end());
  verdict.assessment = join(sentences, " ");
}

std::vector<std::string> work_counts(const plan::Plan& plan) {
  const plan::Totals& totals = plan.totals;
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, std::string_view noun, std::string_view verb) {
    if (count > 0) parts.push_back(fmt::format("{} {}", counted(count, noun), verb));
  };
  if (plan.system == plan::System::Ganeti) {
    return {fmt::format("{} in {}", counted(plan.steps.size(), "step"),
                        counted(phases_of(plan).size(), phase_word(plan.system)))};
  }
  // hfdb counts a process group as replaced once it is marked, which a block may prevent.
  if (plan.system == plan::System::Fdb && !plan.blocked.empty())
    return {counted(plan.steps.size(), "step") + " before the block"};
  // A replacement counts as added and as removed too.
  const std::int64_t replaced = std::max<std::int64_t>(0, totals.replaced.value_or(0));
  const auto beyond_replaced = [&](const std::optional<std::int64_t>& count) {
    return std::max(count.value_or(0), replaced) - replaced;
  };
  const std::string_view noun = plan.system == plan::System::Fdb ? "process group" : "pod";
  add(replaced, noun, "replaced");
  add(beyond_replaced(totals.added), noun, "added");
  add(beyond_replaced(totals.removed), noun, "removed");
  if (replaced == 0) add(totals.restarted.value_or(0), noun, "restarted");
  add(totals.recreated.value_or(0), "pod", "recreated");
  if (parts.empty()) parts.push_back(counted(plan.steps.size(), "step"));
  return parts;
}

/// FoundationDB moves some data to new storage servers by itself, and no step shows that data.
std::string rebalancing_text(const plan::Plan& plan) {
  if (plan.system != plan::System::Fdb) return "";
  const std::int64_t total = plan.totals.bytes.value_or(0);
  std::int64_t rest = total;
  for (const plan::Step& step : plan.steps)
    rest -= std::clamp<std::int64_t>(step.cost.bytes.value_or(0), 0, rest);
  if (rest == total) return " by rebalancing";
  return rest > total / 100 ? fmt::format(" ({} of it by rebalancing)", size_text(rest)) : "";
}

std::string effort_of(const plan::Plan& plan) {
  if (plan.steps.empty()) return "";
  const auto& bytes = plan.totals.bytes;
  // htidb leaves out the bytes of a step if the size of its store was not given, and those that PD
  // moves to new stores in the background.
  const bool is_partial =
      plan.system == plan::System::Tidb &&
      (contains(plan.notes, "N-REBALANCE", &plan::CodedText::code) ||
       std::ranges::any_of(plan.steps, [](const plan::Step& step) { return !step.cost.bytes; }));
  const bool has_bytes = bytes.value_or(0) > 0;
  const bool is_unknown = !has_bytes && plan.system != plan::System::Kubernetes &&
                          plan.system != plan::System::Ganeti && (!bytes || is_partial);
  std::vector<std::string> parts = work_counts(plan);
  if (has_bytes) {
    parts.push_back(fmt::format("{}{} to copy{}", is_partial ? "at least " : "", size_text(*bytes),
                                rebalancing_text(plan)));
  } else {
    parts.emplace_back(is_unknown ? "an unknown amount of data to copy" : "no data to copy");
  }
  // Only --rate gives a duration to a step that copies. A wait has one of its own.
  const bool has_rate = std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return step.action != "wait" && step.cost.bytes && step.cost.seconds_at_least;
  });
  const bool omits_copying = is_unknown || (has_bytes && !has_rate);
  const std::string work = join(parts, ", ");
  if (const std::int64_t seconds = plan.totals.seconds_at_least.value_or(0); seconds > 0) {
    return fmt::format("{}. At least {}{}.", work, duration_text(seconds),
                       omits_copying ? ", plus copying" : "");
  }
  return work + (has_bytes && !has_rate ? ". Add --rate to estimate the time."
                                        : ". The time is not estimated.");
}

}  // namespace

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
