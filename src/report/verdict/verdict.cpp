// SPDX-License-Identifier: BSD-2-Clause
// The verdict of every plan and health report.
#include "report/verdict/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "plan/estimate.hpp"
#include "report/pool.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::report {
namespace {

constexpr std::string_view kEditedCode = "PLAN_EDITED";

/// What the output shows beside the verdict.
enum class Beside : std::uint8_t { Findings, Nothing };

/// Every format shows the warnings, so a graver verdict does not list them again.
bool is_left_to_warning(const plan::Plan& plan, const Review& review, const Check& check) {
  const Level level = check_level(check);
  const bool is_lesser = level == Level::ExistingProblem
                             ? leaves_problems_to_warnings(review) && !check.is_danger
                             : level == Level::Caution && review.level > Level::Caution;
  return is_lesser && contains(plan.warnings, check.cause, &plan::Warning::code);
}

/// The clauses of the checks, by what they mean for the reader.
struct Clauses {
  std::vector<std::string> blocks, dangers, cautions, existing, passed;
  std::vector<std::string> lacking;  ///< not checked for lack of `inputs`
  std::vector<std::string> unknown;  ///< not checked, and no input would help
  std::vector<std::string_view> inputs;
  std::vector<std::string> if_scheduled;

  Clauses(const plan::Plan& plan, const Review& review, Beside beside) {
    const bool is_alone = beside == Beside::Nothing;
    std::vector<std::string> moments;
    for (const Check& check : review.checks) {
      if (!check.if_scheduled.value_or("").empty()) if_scheduled.push_back(*check.if_scheduled);
      if (check.is_implied || check.is_premised) continue;
      if (!is_alone && is_left_to_warning(plan, review, check)) continue;
      merge_inputs(inputs, check.inputs);
      if (check.moment.empty()) {
        append_once(list_of(check), is_alone || check.brief.empty() ? check.text : check.brief);
      } else {
        append_once(check.is_danger ? dangers : moments, check.moment);
      }
    }
    if (!moments.empty())
      cautions.insert(cautions.begin(), "during the change, " + joined_with_and(moments));
    // One cause can fail the completion and another check.
    std::erase_if(cautions, [&](const std::string& text) { return contains(blocks, text); });
  }

  std::vector<std::string>& list_of(const Check& check) {
    if (check.result == CheckResult::Passed) return passed;
    if (check.result == CheckResult::NotChecked) return check.inputs.empty() ? unknown : lacking;
    if (check.code == kCompletion) return blocks;
    if (check.is_preexisting) return existing;
    return check.is_danger ? dangers : cautions;
  }
};

/// Empty if there are no clauses.
std::string sentence(std::string_view start, std::vector<std::string> clauses,
                     std::size_t most = 6) {
  if (const std::size_t all = clauses.size(); all > most) {
    clauses.resize(most);
    clauses.push_back(fmt::format("and {} more", all - most));
  }
  return clauses.empty() ? "" : fmt::format("{}{}.", start, join(clauses, "; "));
}

/// Scripts read the key `needs` as it is, but a reader cannot know which command its placeholders
/// stand for.
std::string input_words(std::span<const std::string_view> inputs) {
  constexpr auto kPdCommands = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"--pd CONFIG", "config show"},
      {"--pd HEALTH", "health"},
      {"--pd MEMBERS", "member"},
      {"--pd RULE-GROUPS", "config placement-rules rule-group show"},
      {"--pd RULES", "config placement-rules show"},
      {"--pd STORES", "store"},
  });
  std::vector<std::string> words;
  std::vector<std::string> queries;
  for (const std::string_view input : inputs) {
    const auto* row = find_where(kPdCommands, [&](auto one) { return input.ends_with(one.first); });
    if (row == nullptr) {
      words.emplace_back(input);
    } else {
      append_once(queries, fmt::format("\"{}\"", row->second));
    }
  }

  if (!queries.empty())
    words.push_back("--pd with the output of pd-ctl " + joined_with_and(queries));
  return join(words, ", ");
}

std::string unchecked_sentence(const Clauses& found) {
  std::vector<std::string> parts = found.unknown;
  if (!found.lacking.empty()) {
    parts.push_back(
        fmt::format("{} (give {})", joined_with_and(found.lacking), input_words(found.inputs)));
  }
  return sentence("Not checked: ", parts, parts.size());
}

/// A user can run only a part of a Ganeti plan or of a roll, but cannot stop an operator there.
bool is_stuck(const plan::Plan& plan) { return !is_run_by_user(plan.system) && stops_early(plan); }

std::string_view kind_of_block(const plan::Plan& plan) {
  if (is_stuck(plan)) return is_harmful_block(plan, plan.blocked.front()) ? " as unsafe" : "";
  if (plan.goal) return "";
  return plan.result == plan::Outcome::Changes || !plan.steps.empty() ? " in part" : "";
}

std::string advice_on_block(const plan::Plan& plan) {
  const auto is_minor = [](const plan::Step& step) {
    return step.action == "wait" || is_bookkeeping(step.action);
  };
  return std::ranges::all_of(plan.steps, is_minor) || plan.blocked.front().step == 1
             ? "Do not go ahead until that is resolved."
             : "Do not go ahead: the operator would leave the change half done.";
}

std::string loss_of(std::int64_t count, const plan::FaultDomain& domain) {
  return count > 0 ? "the loss of " + counted(count, domain.unit)
                   : fmt::format("no {} failure", domain.unit);
}

std::string tolerated_losses(const plan::FaultTolerance& counts,
                             const plan::FaultDomains& domains) {
  const std::string before = loss_of(counts.before, domains.before);
  const std::string after = loss_of(counts.after, domains.after);
  if (counts.before == 0 && counts.after > 0) return after + " afterwards, but not until then";
  const bool dips = counts.lowest < std::min(counts.before, counts.after);
  const std::string dip =
      dips ? fmt::format(" ({} during the change)",
                         counts.lowest == 0 ? "except" : fmt::format("only {}", counts.lowest))
           : "";
  if (counts.before > 0 && counts.after == 0) return before + " now, but not afterwards";
  if (counts.before != counts.after || domains.before.unit != domains.after.unit)
    return fmt::format("{} now, and {} afterwards{}", before, after, dip);
  return before + (dips || counts.before == 0 ? dip : " throughout");
}

/// Empty if it is not known, or if the count says the same.
std::string_view zone_clause(const plan::Plan& plan, const plan::FaultTolerance& counts,
                             const plan::FaultDomains& domains) {
  const auto& [unit, survives] = domains.after;
  if (!survives || counts.after == 0) return "";
  if (unit == kAvailabilityZone) return *survives ? "" : ", but the database as a whole does not";
  const bool changes = domains.before.survives_zone_loss == !*survives;
  if (!*survives)
    return changes ? ", but no longer of an availability zone"
                   : ", but not of an availability zone";
  if (!changes) return ", or of an availability zone";

  // The scheduler picks the zones of new pods, so a gain that may rest on them is not promised.
  const auto is_new = [](const plan::PlacedPod& pod) { return pod.after && !pod.before; };
  return std::ranges::any_of(plan.pods, is_new) ? ""
                                                : ", and in future also of an availability zone";
}

/// Empty if the inputs leave the number open, or if a danger that it does not count may lower it.
std::string tolerance_clause(const plan::Plan& plan, const Review& review) {
  const auto is_in_doubt = [](const Check& check) {
    return check.result == CheckResult::NotChecked && check.cause != "A-DATABASE-ONLY" &&
           !check.if_scheduled &&
           (check.code == "fault-tolerance" || check.code == "replicas" || check.code == "input");
  };
  if (!plan.tolerance || plan.steps.empty() || std::ranges::any_of(review.checks, is_in_doubt))
    return "";
  const plan::FaultTolerance& counts = *plan.tolerance;
  if (review.level >= Level::Unsafe && counts.after >= counts.before) return "";
  // In the plans of earlier releases, a zone of FoundationDB can be any fault domain.
  const plan::FaultDomain unnamed{plan.system == plan::System::Fdb ? "fault domain" : counts.level};
  const plan::FaultDomains domains =
      plan.fault_domains.value_or(plan::FaultDomains{unnamed, unnamed});
  return fmt::format("{} {}{}", table_of(plan.system).survives, tolerated_losses(counts, domains),
                     zone_clause(plan, counts, domains));
}

/// Whether the fault tolerance falls to zero, and a warning says so.
bool warns_of_lost_tolerance(const plan::Plan& plan) {
  const auto says_so = [](const plan::Warning& one) {
    return one.code == "W-SINGLE-HOST" || one.code == "W-ISOLATION-LOST";
  };
  return plan.tolerance && plan.tolerance->after == 0 &&
         std::ranges::any_of(plan.warnings, says_so);
}

Safety safety_of(Level level) {
  if (level == Level::Blocked) return Safety::Blocked;
  if (level == Level::Unsafe) return Safety::Unsafe;
  return level > Level::Safe ? Safety::Caution : Safety::Safe;
}

/// The verdict with its reason. Takes the clauses that it uses out of `found`.
std::string assessment_of(const plan::Plan& plan, const Review& review, Clauses& found) {
  const std::string label = capitalized(std::string(verdict_label(shown_level(review))));
  const auto take = [](std::vector<std::string>& clauses) { return std::exchange(clauses, {}); };
  const auto because = [&](std::string_view start, std::vector<std::string>& clauses,
                           std::size_t most) {
    return label + (clauses.empty() ? "." : sentence(start, take(clauses), most));
  };
  const std::string premise = review.premise.empty() ? "" : ", assuming that " + review.premise;
  const std::string_view change =
      plan.result == plan::Outcome::NoChange ? "" : ": no danger found in the change";
  switch (review.level) {
    case Level::Unchanged:
      return "";
    case Level::Safe:
      if (found.passed.empty()) found.passed = {"all checks passed"};
      return because(": ", found.passed, 6);
    case Level::NoDanger:
      return fmt::format("{}{}.", label, premise);
    case Level::ExistingProblem:
      return fmt::format(
          "{}{}{}.{}", label, change, premise,
          sentence(" Existing problem: ", take(found.existing), kMostExistingProblems));
    case Level::Unchecked: {
      const std::string open = unchecked_sentence(found);
      found.lacking = found.unknown = {};
      if (found.existing.empty()) return fmt::format("{}. {}", label, open);
      return fmt::format(
          "{}{}.{} {}", label, change,
          sentence(" Existing problem: ", take(found.existing), kMostExistingProblems), open);
    }
    case Level::Caution:
      return because(": ", found.cautions, 6);
    case Level::Unsafe:
      return because(". The danger: ", found.dangers, 3);
    case Level::Blocked:
      break;
  }
  found.blocks.resize(std::min<std::size_t>(1, found.blocks.size()));
  const std::string text = because(fmt::format("{}: ", kind_of_block(plan)), found.blocks, 1);
  if (!found.dangers.empty())
    return text + sentence(" The change is also not safe. The danger: ", take(found.dangers), 3);
  return is_stuck(plan) ? text + " " + advice_on_block(plan) : text;
}

void add_judgement(const plan::Plan& plan, const Review& review, Beside beside, Verdict& verdict) {
  Clauses found(plan, review, beside);
  // After a failure, what else holds is a detail, unless the user can still run the steps.
  const bool shows_passes =
      has_operator(plan.system) ? review.level < Level::Caution : found.dangers.empty();
  const bool is_repeated = beside == Beside::Findings && warns_of_lost_tolerance(plan);
  std::string tolerance = is_repeated ? "" : tolerance_clause(plan, review);
  if (review.level == Level::Safe && !tolerance.empty())
    found.passed.insert(found.passed.begin(), std::exchange(tolerance, ""));
  if (!shows_passes) found.if_scheduled.clear();
  if (!tolerance.empty() && std::ranges::any_of(review.checks, [](const Check& check) {
        return check.code == "fault-tolerance" && check.if_scheduled;
      }))
    found.if_scheduled.insert(found.if_scheduled.begin(), std::exchange(tolerance, ""));

  verdict.assessment = assessment_of(plan, review, found);
  for (const CodedText& note : plan.notes) {
    if (has_effect(note.code, Effect::Qualifies)) verdict.assessment += " " + note.text;
  }
  verdict.details = {tolerance.empty() ? "" : capitalized(tolerance) + ".",
                     sentence("If the pods can be scheduled: ", found.if_scheduled),
                     shows_passes ? sentence("Passed: ", found.passed) : "",
                     is_stuck(plan) ? "" : unchecked_sentence(found),
                     sentence("Existing problem: ", found.existing, kMostExistingProblems),
                     sentence("Other findings: ", found.cautions)};
  std::erase(verdict.details, "");
}

Verdict verdict_beside(const plan::Plan& plan, const Review& review, Beside beside) {
  Verdict verdict;
  verdict.goal = headline_text(plan);
  verdict.safety = safety_of(review.level);
  add_judgement(plan, review, beside, verdict);
  append_all(verdict.details, review.side_effects);
  verdict.effort = effort_of(plan, review.level != Level::Blocked || !has_operator(plan.system));
  return verdict;
}

}  // namespace

std::vector<std::string> nodes_failing_n_plus_one(const Value& nodes) {
  std::vector<std::string> names;
  if (const auto* map = nodes.get<ValueMap>()) {
    for (const auto& [name, node] : *map) {
      const Value* passes = node.find("n_plus_one");
      // An offline node reports no memory, and takes over no instances.
      const bool is_online = node.find("offline") == nullptr;
      if (is_online && passes != nullptr && *passes == Value(false)) names.push_back(name);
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
       plan::Severity::Danger,
       "The plan file does not match its checksum. Use the original file, or make a new plan.",
       {},
       {}});
}

std::string_view verdict_word(Level level) {
  return std::to_array<std::string_view>({"unchanged", "safe", "no-danger", "existing-problem",
                                          "unchecked", "caution", "unsafe", "blocked"})
      .at(static_cast<std::size_t>(level));
}

std::string_view verdict_label(Level level) {
  return std::to_array<std::string_view>({"no changes", "safe", "no danger found", "needs review",
                                          "needs review", "needs review", "not safe", "blocked"})
      .at(static_cast<std::size_t>(level));
}

bool leaves_problems_to_warnings(const Review& review) { return review.level >= Level::Caution; }

Level check_level(const Check& check) {
  if (check.result == CheckResult::Passed) return Level::Safe;
  if (check.result == CheckResult::NotChecked)
    return check.is_premised ? Level::NoDanger : Level::Unchecked;
  if (check.code == kCompletion) return Level::Blocked;
  if (check.is_preexisting) return Level::ExistingProblem;
  return check.is_danger ? Level::Unsafe : Level::Caution;
}

Level level_from(const plan::Plan& plan, const std::vector<Check>& checks) {
  const bool is_empty = plan.steps.empty() && plan.result != plan::Outcome::Changes;
  Level worst = is_empty ? Level::Unchanged : Level::Safe;
  for (const Check& check : checks) {
    if (check.result != CheckResult::Passed) worst = std::max(worst, check_level(check));
  }
  return worst;
}

std::string assessment_text(const Verdict& verdict) {
  std::vector<std::string> sentences{verdict.assessment};
  append_all(sentences, verdict.details);
  std::erase(sentences, "");
  return join(sentences, " ");
}

Verdict verdict_from(const plan::Plan& plan, const Review& review) {
  return verdict_beside(plan, review, Beside::Findings);
}

Verdict lone_verdict(const plan::Plan& plan, const Review& review) {
  return verdict_beside(plan, review, Beside::Nothing);
}

std::string short_verdict(const plan::Plan& plan) {
  const Review review = review_of(plan);
  const Check* worst = find_by(review.checks, review.level, check_level);
  std::string reason = worst != nullptr && worst->result == CheckResult::Failed
                           ? worst->text
                           : effort_of(plan, false);
  if (reason.ends_with('.')) reason.pop_back();
  return fmt::format("\"{}\"{}{}", verdict_label(shown_level(review)), reason.empty() ? "" : ": ",
                     reason);
}

Verdict verdict_of(const plan::Plan& plan) { return verdict_from(plan, review_of(plan)); }

std::string_view health_word(Health health) {
  return std::to_array<std::string_view>({"healthy", "unchecked", "caution", "unhealthy"})
      .at(static_cast<std::size_t>(health));
}

namespace {

/// Empty if the plan is better described by the number of its steps.
std::vector<std::string> pod_counts(const plan::Plan& plan) {
  const plan::Totals& totals = plan.totals;
  // hfdb counts a process group as replaced once it is marked, which a block may prevent.
  if (!has_operator(plan.system) || (totals.replaced && stops_early(plan))) return {};

  const bool has_pods = !contains(plan.assumptions, "A-DATABASE-ONLY", &CodedText::code);
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, std::string_view verb) {
    if (count <= 0) return;
    parts.push_back(fmt::format(
        "{} {}",
        parts.empty() ? counted(count, has_pods ? "pod" : "server") : std::to_string(count), verb));
  };
  // A replacement counts as added and as removed too.
  const std::int64_t replaced = std::max<std::int64_t>(0, totals.replaced.value_or(0));
  const auto beyond_replaced = [&](const std::optional<std::int64_t>& count) {
    return std::max(count.value_or(0), replaced) - replaced;
  };

  add(replaced, "to replace");
  add(beyond_replaced(totals.added), "to add");
  add(beyond_replaced(totals.removed), "to remove");
  if (replaced == 0) add(totals.restarted.value_or(0), "to restart");
  add(totals.recreated.value_or(0), "to recreate");
  return parts;
}

std::vector<std::string> work_counts(const plan::Plan& plan) {
  const std::string steps = counted(plan.steps.size(), "step");
  if (plan::parallel_copies(plan) > 0) return {steps};
  if (!effort_counts_steps(plan)) return pod_counts(plan);
  if (has_operator(plan.system))
    return {steps +
            (plan.totals.replaced && stops_early(plan) ? " before the change is blocked" : "")};

  const std::size_t phases = phases_of(plan).size();
  if (phases == plan.steps.size() || !shows_phases(plan)) return {steps};
  return {fmt::format("{} in {}", steps, counted(phases, phase_word(plan.system)))};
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

}  // namespace

bool effort_counts_steps(const plan::Plan& plan) { return pod_counts(plan).empty(); }

bool shows_phases(const plan::Plan& plan) {
  // Parallel copies do not wait for the phases, and a rolling reboot counts its groups of nodes.
  return plan::parallel_copies(plan) == 0 && !contains(plan.steps, "reboot", &plan::Step::action);
}

bool is_estimated_in_full(const plan::Plan& plan) {
  return !has_operator(plan.system) && plan::is_paced(plan) &&
         !contains(plan.assumptions, "REBOOT", &CodedText::code);
}

bool has_copy_times(const plan::Plan& plan) {
  // A wait has a time of its own.
  return std::ranges::any_of(plan.steps, [](const plan::Step& step) {
    return step.action != "wait" && step.cost.bytes && step.cost.seconds_at_least;
  });
}

bool has_goal_commands(const plan::Plan& plan) { return plan.goal && !plan.goal->commands.empty(); }

bool has_uncounted_bytes(const plan::Plan& plan) {
  // htidb leaves out the bytes of a step if the size of its store was not given, and those that PD
  // moves in the background, to new stores or after the commands of a goal.
  return plan.system == plan::System::Tidb &&
         (has_goal_commands(plan) || contains(plan.notes, "N-REBALANCE", &CodedText::code) ||
          std::ranges::any_of(plan.steps, [](const plan::Step& step) { return !step.cost.bytes; }));
}

namespace {

bool is_amount_unknown(const plan::Plan& plan) {
  const auto& bytes = plan.totals.bytes;
  return bytes.value_or(0) <= 0 && table_of(plan.system).tracks_data &&
         (!bytes || has_uncounted_bytes(plan));
}

std::string data_text(const plan::Plan& plan) {
  const std::int64_t bytes = plan.totals.bytes.value_or(0);
  if (bytes <= 0)
    return is_amount_unknown(plan) ? "an unknown amount of data to copy" : "no data to copy";
  return fmt::format("{}{} to copy{}", has_uncounted_bytes(plan) ? "at least " : "",
                     size_text(bytes), rebalancing_text(plan));
}

/// A sentence after a space. Empty if the plan has no time, and no rate would give it one.
std::string time_sentence(const plan::Plan& plan) {
  const bool has_bytes = plan.totals.bytes > 0;
  const std::int64_t seconds = plan.totals.seconds_at_least.value_or(0);
  if (seconds <= 0) return has_bytes ? " Add --rate to estimate the time." : "";

  // No step has the data that FoundationDB rebalances, but a rate still gives it a time.
  const bool has_rate = has_copy_times(plan) ||
                        (plan.system == plan::System::Fdb && plan.options.find("rate") != nullptr);
  const bool omits_copying = is_amount_unknown(plan) || (has_bytes && !has_rate);
  const bool is_estimate =
      !omits_copying &&
      (has_operator(plan.system) ? plan::is_paced(plan) : is_estimated_in_full(plan));
  return fmt::format(
      " {} {}{}.", is_estimate ? "About" : "At least",
      duration_text(is_estimate ? plan.totals.seconds_expected.value_or(seconds) : seconds),
      omits_copying ? ", plus copying" : "");
}

}  // namespace

std::string effort_of(const plan::Plan& plan, bool finishes) {
  if (plan.steps.empty()) return "";
  if (plan.system == plan::System::Pool) return wave_effort(plan);
  return fmt::format("{}, {}.{}", join(work_counts(plan), ", "), data_text(plan),
                     finishes ? time_sentence(plan) : "");
}

std::string sums_of_stages(const plan::Plan& procedure, bool finishes) {
  if (procedure.steps.empty()) return "";
  const auto is_sum = [&](std::optional<std::int64_t> plan::Totals::* total) {
    const auto adds = [&](const plan::Plan& stage) { return stage.totals.*total > 0; };
    return std::ranges::count_if(procedure.stages, adds) > 1;
  };
  return fmt::format(
      "{} in all{}.{}", counted(procedure.steps.size(), "step"),
      is_sum(&plan::Totals::bytes) ? ", " + data_text(procedure) : "",
      finishes && is_sum(&plan::Totals::seconds_at_least) ? time_sentence(procedure) : "");
}

namespace {

/// Finds the fullest node for each resource on one side of a plan.
class FillSurvey {
 public:
  FillSurvey(NodeFill Fullest::* side, std::vector<Fullest>& all) : side_(side), all_(all) {}

  /// With MemoryUse::WithReserve, the shares are those of ganeti::Occupancy, which the headline of
  /// hbal --minimize=cost reports.
  void add_nodes(const Value& nodes, MemoryUse use, const std::string& memory_name) {
    const auto* map = nodes.get<ValueMap>();
    if (map == nullptr) return;
    const auto extra = [&](const Value* owner, std::string_view key) {
      const Value* bytes =
          owner == nullptr || use == MemoryUse::Allocated ? nullptr : owner->find(key);
      return bytes == nullptr ? 0.0 : static_cast<double>(number_in(*bytes));
    };
    for (const auto& [name, node] : *map) {
      if (node.find("offline") != nullptr) continue;
      add(memory_name, name, node.find("memory_bytes"),
          extra(&node, "memory_reserved_bytes") + extra(&node, "memory_promised_bytes"));
      const Value* storage = node.find("storage_bytes");
      if (const auto* units = storage == nullptr ? nullptr : storage->get<ValueMap>()) {
        for (const auto& [unit, gauge] : *units) {
          // The key "*" stands for storage whose size Ganeti does not report.
          if (!unit.ends_with("/*"))
            add(unit, name, &gauge, extra(node.find("storage_promised_bytes"), unit));
        }
      } else {
        add("disk", name, node.find("disk_bytes"), extra(&node, "disk_promised_bytes"));
      }
    }
  }

 private:
  void add(const std::string& resource, const std::string& node, const Value* value, double extra) {
    const auto gauge = value == nullptr ? std::nullopt : gauge_of(*value);
    if (!gauge || gauge->total <= 0) return;
    const double percent =
        100 * (static_cast<double>(gauge->used) + extra) / static_cast<double>(gauge->total);
    const auto [highest, is_first] = highest_.try_emplace(resource, percent);
    if (!is_first && percent <= highest->second) return;

    highest->second = percent;
    Fullest* known = find_by(all_, resource, &Fullest::resource);
    (known == nullptr ? all_.emplace_back(Fullest{resource, {}, {}}) : *known).*
        side_ = {node, static_cast<int>(std::clamp(percent, 0.0, 999.0))};
  }

  NodeFill Fullest::* side_;
  std::vector<Fullest>& all_;
  std::map<std::string, double> highest_;  ///< in percent, before the rounding
};

bool has_node_figure(const plan::Plan& plan, std::string_view key) {
  const auto* nodes = plan.before.get<ValueMap>();
  return nodes != nullptr && std::ranges::any_of(*nodes, [&](const auto& node) {
           return node.second.find(key) != nullptr;
         });
}

}  // namespace

bool has_storage_units(const plan::Plan& plan) { return has_node_figure(plan, "storage_bytes"); }

std::vector<Fullest> fullest_nodes(const plan::Plan& plan, MemoryUse use) {
  std::vector<Fullest> all;
  if (plan.steps.empty() || plan.before == plan.after) return all;
  std::string memory = "allocated memory";
  if (use == MemoryUse::WithReserve) {
    memory = "memory with its N+1 reserve";
    if (has_node_figure(plan, "memory_promised_bytes")) memory += " and stopped instances";
  }
  FillSurvey(&Fullest::before, all).add_nodes(plan.before, use, memory);
  FillSurvey(&Fullest::after, all).add_nodes(plan.after, use, memory);
  std::erase_if(all, [](const Fullest& one) { return one.after.node.empty(); });
  return all;
}

std::string joined_with_and(std::span<const std::string> parts) {
  if (parts.size() < 2) return join(parts, "");
  return join(parts.first(parts.size() - 1), ", ") + " and " + parts.back();
}

std::string group_label(const std::string& group) {
  const auto parts = split(group, '/');
  return parts.size() == 2 && (parts[1] == "default" || parts[1] == parts[0])
             ? std::string(parts[0])
             : group;
}

std::string kind_noun(std::string_view kind) {
  if (kind == "claim") return "PVC";
  if (kind == "statefulset") return "StatefulSet";
  return kind == "config_map" || kind == "configmap" ? "ConfigMap" : key_in_words(kind);
}

std::string member_noun(std::string_view component) {
  constexpr auto kNouns = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"pd", "PD member"},
      {"tikv", "TiKV store"},
      {"tidb", "TiDB server"},
      {"tiflash", "TiFlash store"},
      {"ready pods", "pod"},
  });
  for (const auto& [name, noun] : kNouns) {
    if (name == component) return std::string(noun);
  }
  return std::string(component) + " pod";
}

std::string stay_up(std::int64_t count, std::string_view component) {
  return fmt::format("at least {} {} up", counted(count, member_noun(component)),
                     of_count(count, "stays", "stay"));
}

std::string explained_code(const std::string& code) {
  const CodeRow* row = code_row(code);
  if (row == nullptr) return code;
  const std::string_view clause = row->block.empty() ? row->clause : row->block;
  return clause.empty() ? code : fmt::format("{}: {}", code, clause);
}

std::string first_clause(std::string text) {
  constexpr std::size_t kLongestClause = 200;
  text.resize(std::min({text.find(". "), text.find("; "), text.size()}));
  if (const std::size_t open = text.rfind(" (");
      open != std::string::npos && text.find(')', open) == std::string::npos)
    text.resize(open);
  if (text.ends_with('.')) text.pop_back();
  if (text.size() > kLongestClause) {
    const std::size_t space = text.rfind(' ', kLongestClause);
    text = space == std::string::npos ? "see below" : text.substr(0, space) + " ...";
  }
  for (const std::string_view start : {"The ", "A ", "All ", "No ", "There ", "These "}) {
    if (text.starts_with(start)) text[0] = static_cast<char>(std::tolower(text[0]));
  }
  return text;
}

std::string deadlock_text(const plan::Blocked& blocked) {
  std::string text = "Deadlock: " + blocked.cycle.front();
  for (std::size_t i = 1; i <= blocked.cycle.size(); ++i)
    text += (i == 1 ? " needs " : ", which needs ") + blocked.cycle[i % blocked.cycle.size()];
  return text;
}

}  // namespace ballast::report
