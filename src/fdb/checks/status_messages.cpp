// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/checks/status_messages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"

namespace ballast::fdb {
namespace {

bool changes_coordinators(const Database& /*db*/, const plan::Step& step) {
  return step.action == "change-coordinators";
}

bool adds_load(const Database& /*db*/, const plan::Step& step) {
  return step.cost.bytes.value_or(0) > 0;
}

/// Without the ratekeeper's figures, a storage server may lag unseen.
bool needs_missing_part(const Database& db, const plan::Step& step) {
  const bool lacks_lag =
      !db.data_lag_seconds && db.limited_by.empty() &&
      contains(lookup(db.message_details, "status_incomplete"), "Unknown performance state.");
  return lacks_lag && (step.action == "stop-processes" || step.action == "delete-pod");
}

struct EverydayMessage {
  const char* name;
  std::string_view meaning;
  bool (*bears_on)(const Database&, const plan::Step&);
  std::string_view consequence;
};

constexpr auto kEverydayMessages = std::to_array<EverydayMessage>({
    {"batch_priority_transaction_start_probe_timeout",
     "the database is so busy that it delays transactions of batch priority", adds_load,
     "The plan copies data, which adds to the load"},
    {"client_issues", "some clients report a problem of their own", changes_coordinators,
     "The plan changes the coordinators, and a client that cannot update its cluster file may not "
     "connect again after a restart"},
    {"status_incomplete", "FoundationDB could not collect a part of its status", needs_missing_part,
     "The plan stops servers, and the status does not show whether the others lag"},
});

bool is_everyday(const Database& db, const std::string& name) {
  const bool has_essentials =
      db.lists_processes && db.logs && db.replicas_remaining && !db.recovery_state.empty();
  return db.messages.contains(name) && contains(kEverydayMessages, name, &EverydayMessage::name) &&
         (has_essentials || name != "status_incomplete");
}

std::string sentence_for(const Database& db, const EverydayMessage& message) {
  const std::string details = joined(
      lookup(db.message_details, message.name), "; ",
      [](const std::string& text) { return text.substr(0, text.find_last_not_of('.') + 1); });
  return fmt::format("{} ({}{}{})", message.meaning, message.name, details.empty() ? "" : ": ",
                     details);
}

}  // namespace

std::vector<std::string> everyday_messages(const Database& db) {
  return filtered(
      kEverydayMessages, [&](const auto& message) { return is_everyday(db, message.name); },
      [&](const auto& message) { return sentence_for(db, message); });
}

std::vector<std::string> serious_messages(const Database& db) {
  return filtered(db.messages, [&](const std::string& name) { return !is_everyday(db, name); });
}

void add_everyday_messages(const Database& db, plan::Plan& plan) {
  for (const EverydayMessage& message : kEverydayMessages) {
    if (!is_everyday(db, message.name)) continue;

    const std::string text = sentence_for(db, message);
    const auto is_affected = [&](const plan::Step& step) { return message.bears_on(db, step); };
    if (std::ranges::none_of(plan.steps, is_affected)) {
      plan.notes.push_back({"status-message", text});
      continue;
    }
    plan.warnings.push_back({"W-NOT-SETTLED",
                             plan::Severity::Warning,
                             fmt::format("{}. {}", text, message.consequence),
                             {},
                             {}});
  }
}

}  // namespace ballast::fdb
