// SPDX-License-Identifier: BSD-2-Clause
// What a plan costs even if it is safe.
#include "report/verdict/consequences.hpp"

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

constexpr std::string_view kPossibleOutage = "an outage cannot be ruled out";

bool applies_to(const ConsequenceRow& row, const plan::Step& step) {
  // A suspension keeps all that the cluster needs to resume.
  if (row.list == &Consequences::lasting && step.reason.code == "SUSPENDED") return false;
  return step.subject.group.starts_with(row.group) &&
         (row.action.empty() ? may_stop_pod(step) : row.action == step.action);
}

std::vector<ConsequenceRow> applying_rows(const plan::Plan& plan) {
  return filtered(table_of(plan.system).consequences, [&](const ConsequenceRow& row) {
    return std::ranges::any_of(plan.steps, [&](const auto& step) { return applies_to(row, step); });
  });
}

/// Empty if everything stays available.
std::string outage_clause(const plan::Plan& plan, const Review& review) {
  std::vector<std::string> parts;
  if (contains(plan.blocked, "outage", &plan::Blocked::code)) parts.emplace_back(kWholeDatabase);
  for (const Check& check : review.checks) {
    if (!check.outage.empty()) append_once(parts, check.outage);
  }
  std::vector<std::string> pods;
  for (const plan::Warning& warning : plan.warnings) {
    if (has_effect(warning.code, Effect::Outage)) append_once(pods, warning.subject.name);
  }
  if (!pods.empty()) return "an outage, because no pod can take over from " + listed(pods, 4);
  if (contains(parts, kWholeDatabase)) parts = {std::string(kWholeDatabase)};
  return parts.empty() ? "" : "an outage of " + joined_with_and(parts);
}

Consequences known_consequences(const plan::Plan& plan, const Review& review) {
  const SystemTable& table = table_of(plan.system);
  Consequences found;
  if (std::string outage = outage_clause(plan, review); !outage.empty())
    found.clients.push_back(std::move(outage));
  for (const ConsequenceRow& row : applying_rows(plan)) {
    if (!row.clause.empty()) append_once(found.*row.list, std::string(row.clause));
  }
  if (table.add_consequences != nullptr && !plan.steps.empty()) table.add_consequences(plan, found);
  return found;
}

/// Whether the failure is a block at which the operator waits, and the database keeps running.
bool only_stalls(const Check& check) {
  return check.is_implied && (check.code == "free-space" || check.code == "clients" ||
                              check.cause == "U-CAPACITY" || check.cause == "downgrade");
}

/// The operator does not stop at an unsafe block, so the steps before it are not all that happens.
bool has_danger(const plan::Plan& plan, const Review& review) {
  const auto is_harmful = [&](const plan::Blocked& one) { return is_harmful_block(plan, one); };
  return std::ranges::any_of(plan.blocked, is_harmful) ||
         contains(plan.blocked, "outage", &plan::Blocked::code) ||
         std::ranges::any_of(review.checks,
                             [](const Check& one) { return one.is_danger && !only_stalls(one); });
}

/// None if the plan cannot tell.
std::optional<Remark> undo_remark(const plan::Plan& plan, const Review& review,
                                  const Consequences& found, bool is_complete) {
  if (!found.lasting.empty())
    return Remark{"Cannot be undone", join(found.lasting, "; ") + ".", {}, Safety::Caution};
  if (is_temporary_drain(plan))
    return Remark{"Can be undone",
                  "the stopped processes restart with their data, unless they have been replaced."};
  if (is_complete && stops_early(plan))
    return Remark{"Can be undone", "nothing irreversible happens before the change is blocked."};
  if (is_complete && has_goal_commands(plan))
    return Remark{"Can be undone",
                  "revert the edit, and restore the settings that the commands change."};
  if (is_complete) return Remark{"Can be undone", "revert the edit."};
  if (!has_danger(plan, review)) return std::nullopt;
  return Remark{"To undo",
                "reverting the edit may not be enough once pods have failed or data is lost.",
                {},
                Safety::Caution};
}

/// Ganeti has no operator, so nothing is reverted unless somebody runs another plan.
std::optional<Remark> ganeti_undo_remark(const plan::Plan& plan) {
  if (plan.system != plan::System::Ganeti || plan.steps.empty()) return std::nullopt;
  // The summary ends with these commands.
  if (contains(plan.notes, "MOVE_BACK_COMMAND", &CodedText::code)) return std::nullopt;
  if (is_recovery(plan))
    return Remark{"To undo", "nothing moves back by itself when the node returns."};
  if (contains(plan.steps, "reboot", &plan::Step::action))
    return Remark{"To undo",
                  "a reboot cannot be undone; hplan undo reverts the moves of a saved plan."};
  return Remark{"To undo", "hplan undo reverts a plan that was saved with --save-plan."};
}

/// Whether the steps show all that the change does. The open checks of the cluster's state are no
/// reason to doubt that, and the verdict names them.
bool is_understood(const plan::Plan& plan, const Review& review) {
  constexpr auto kOfChange = std::to_array<std::string_view>(
      {"settings", "operator", "version", "clients", "data", "input", "other"});
  const auto is_open = [&](const Check& check) {
    return check.result != CheckResult::Passed && !only_stalls(check) &&
           contains(kOfChange, check.code);
  };
  const auto is_known = [](const plan::Step& step) { return action_row(step.action) != nullptr; };
  return (plan.differences || is_temporary_drain(plan)) && !has_danger(plan, review) &&
         std::ranges::none_of(review.checks, is_open) && std::ranges::all_of(plan.steps, is_known);
}

/// Empty if the plan needs no more than the cluster has.
std::string capacity_text(const plan::Totals& totals) {
  const plan::Peak extra = totals.extra.value_or(plan::Peak{});
  std::vector<std::string> parts;
  const auto add = [&](std::optional<std::int64_t> amount, auto text, const char* noun) {
    if (amount > 0) parts.push_back(text(amount.value_or(0)) + noun);
  };
  const auto bytes = [](std::int64_t amount) { return size_text(amount); };
  add(extra.pods, [](std::int64_t pods) { return counted(pods, "pod"); }, "");
  add(
      extra.cpu_milli,
      [](std::int64_t milli) { return fmt::format("{:g}", static_cast<double>(milli) / 1000); },
      " CPU");
  add(extra.memory_bytes, bytes, " memory");
  add(extra.volume_bytes, bytes, " disk");
  if (parts.empty()) return "";
  const bool is_partial = extra.cpu_unknown_pods > 0 || extra.memory_unknown_pods > 0;
  return (is_partial ? "at least " : totals.removed > 0 ? "up to " : "") + join(parts, ", ") + ".";
}

Remark last_point_of_return(const plan::Plan& procedure) {
  int number = 0;
  for (const plan::Plan& stage : procedure.stages) {
    ++number;
    const bool is_lasting = !known_consequences(stage, {}).lasting.empty();
    if (stage.result == plan::Outcome::NoChange ||
        (!is_lasting && is_understood(stage, review_of(stage))))
      continue;
    return {"Last point of return",
            fmt::format("before stage {}{}.", number,
                        is_lasting ? "" : ", which may not be reversible"),
            {},
            Safety::Caution};
  }
  return {"Can be undone", "every planned stage is reversible."};
}

}  // namespace

std::vector<Remark> consequences_of(const plan::Plan& plan, const Review& review) {
  if (!plan.stages.empty()) {
    const std::string capacity = capacity_text(plan.totals);
    return {{"Peak extra capacity", capacity.empty() ? "none." : capacity},
            last_point_of_return(plan)};
  }

  Consequences found = known_consequences(plan, review);
  const bool has_effects =
      !table_of(plan.system).consequences.empty() && (!plan.steps.empty() || stops_early(plan));
  const bool is_complete = has_effects && is_understood(plan, review);
  const bool is_harmful = has_effects && has_danger(plan, review);
  // Only the database's own status shows whether a pod that stops has a role that clients need.
  const bool knows_roles = plan.tolerance || (plan.totals.removed <= 0 &&
                                              std::ranges::none_of(plan.steps, may_stop_pod));
  std::vector<Remark> remarks;
  if (const auto undo = undo_remark(plan, review, found, is_complete); undo && has_effects)
    remarks.push_back(*undo);
  if (const auto undo = ganeti_undo_remark(plan)) remarks.push_back(*undo);
  const auto has_failed = [](const Check& one) {
    return one.result == CheckResult::Failed && one.code != kCompletion && !only_stalls(one);
  };
  if (!found.clients.empty()) {
    if (is_harmful && outage_clause(plan, review).empty())
      found.clients.emplace_back(kPossibleOutage);
    remarks.push_back({"Clients", join(found.clients, "; ") + ".", {}, Safety::Caution});
  } else if (is_harmful) {
    remarks.push_back({"Clients", fmt::format("{}.", kPossibleOutage), {}, Safety::Caution});
  } else if (is_complete && knows_roles && std::ranges::none_of(review.checks, has_failed)) {
    remarks.push_back({"Clients", stops_early(plan)
                                      ? "no interruption is expected before the change is blocked."
                                      : "no interruption is expected."});
  }
  if (std::string text = capacity_text(plan.totals); !text.empty())
    remarks.push_back({"Extra capacity", std::move(text)});
  return remarks;
}

std::vector<CodedText> undo_notes(const plan::Plan& plan) {
  std::vector<CodedText> notes;
  for (const ConsequenceRow& row : applying_rows(plan)) {
    if (row.list == &Consequences::lasting)
      append_once(notes, {std::string(row.undo_code), std::string(row.undo_text)});
  }
  return notes;
}

std::vector<std::string> client_effects(const plan::Plan& drain) {
  if (contains(drain.weakest, "availability", &plan::Weakest::what))
    return {"transactions pause for a few seconds in some waves"};
  return known_consequences(drain, {}).clients;
}

bool is_noticed(const plan::Plan& plan, const plan::Step& step) {
  return std::ranges::any_of(table_of(plan.system).consequences, [&](const ConsequenceRow& row) {
    return row.list == &Consequences::clients && applies_to(row, step);
  });
}

std::string lasting_text(const plan::Plan& plan) {
  if (!plan.stages.empty()) return "";  // Each stage says it for itself.
  const std::vector<std::string> lasting = known_consequences(plan, {}).lasting;
  return lasting.empty() ? "" : "Cannot be undone: " + join(lasting, "; ") + ".";
}

bool is_recovery(const plan::Plan& plan) {
  return plan.system == plan::System::Ganeti && plan.options.find("recover") != nullptr;
}

bool is_temporary_drain(const plan::Plan& plan) {
  if (plan.system == plan::System::Pool) return false;
  // A blocked drain has no steps. That of TiDB does not record `temporary`.
  const auto has = [&](const char* option) { return plan.options.find(option) != nullptr; };
  if (has("permanent")) return false;
  if (plan.steps.empty())
    return !plan.blocked.empty() &&
           (plan.system == plan::System::Tidb ? has("node") || has("zone") : has("temporary"));
  return plan.steps.front().reason.code == "NODE_DRAINED";
}

bool is_drain(const plan::Plan& plan) {
  return is_temporary_drain(plan) || contains(plan.notes, "drain-end", &CodedText::code);
}

}  // namespace ballast::report
