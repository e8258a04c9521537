// SPDX-License-Identifier: BSD-2-Clause
// The wording of blocks, margins and differences.
#include "report/verdict/causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "report/formats.hpp"
#include "report/pool.hpp"
#include "report/text/words.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

const std::string& cause_of(const plan::Blocked& blocked) {
  if (!blocked.cause.empty()) return blocked.cause;
  return blocked.text.empty() ? blocked.code : blocked.text;
}

/// The subject of a block, unless the headline or the cause names it.
plan::Subject unnamed_subject(const plan::Plan& plan, const plan::Blocked& blocked) {
  const bool is_only_cluster =
      blocked.subject.kind == "cluster" && plan.cluster.find("objects") == nullptr;
  const bool is_named = blocked.subject.kind != "instance" &&
                        cause_of(blocked).find(blocked.subject.name) != std::string::npos;
  return is_only_cluster || is_named ? plan::Subject{} : blocked.subject;
}

}  // namespace

std::string after_subject(const std::string& text) { return ": " + text; }

void check_completion(Findings& found) {
  const plan::Plan& plan = found.plan;
  if (plan.blocked.empty()) {
    if (plan.result == plan::Outcome::Blocked) found.fail("the goal is not reached");
    found.pass("the plan reaches its goal").is_implied = true;
    return;
  }
  const plan::Blocked& first = plan.blocked.front();
  const CodeRow* row = code_row(first.code);
  const plan::Subject subject = unnamed_subject(plan, first);
  const bool is_about_subject = subject.kind == "instance" || subject.kind == "process_group" ||
                                (subject.kind == "pod" && first.required != Value(first.cause));
  Check& check = found.fail(plan.system != plan::System::Pool && is_unsafe_block(first) &&
                                    row != nullptr && !row->clause.empty()
                                ? fmt::format("with this change, {}", row->clause)
                                : (is_about_subject ? subject.name + ": " : "") +
                                      first_clause(cause_of(first)));
  if (row != nullptr) check.brief = row->block;
}

std::string cause_text(const plan::Plan& plan, const plan::Blocked& blocked) {
  plan::Subject subject = unnamed_subject(plan, blocked);
  if (subject.kind == "instance") subject.kind.clear();
  // The name of a pod has its component or its class.
  if (subject.kind == "pod" || subject.kind == "process_group") subject.group.clear();
  std::string text = cause_of(blocked);
  if (!subject.name.empty()) text = subject_text(subject) + ": " + text;
  return has_operator(plan.system) && text != blocked.code ? followed_by_code(text, blocked.code)
                                                           : text;
}

bool is_planners_block(const plan::Plan& plan, const plan::Blocked& blocked) {
  return !is_run_by_user(plan.system) && is_unsafe_block(blocked);
}

std::vector<std::string> block_values(const plan::Blocked& blocked) {
  std::vector<std::string> lines;
  if (!blocked.required.is_null() && blocked.required != Value(blocked.cause))
    lines.push_back("Required: " + value_text(blocked.required));
  if (!blocked.observed.is_null()) lines.push_back("Found: " + value_text(blocked.observed));
  return lines;
}

std::vector<std::string> cause_values(const plan::Plan& plan, const plan::Blocked& blocked) {
  std::vector<std::string> lines = block_values(blocked);
  if (is_planners_block(plan, blocked)) lines.emplace_back(kUncheckedByOperator);
  return lines;
}

std::vector<RemarkLine> goal_lines(const plan::GoalEdit& goal) {
  std::vector<RemarkLine> lines;
  lines.reserve(goal.set.size());
  for (const std::string& set : goal.set) lines.push_back({"--set " + shell_word(set), true});
  if (!goal.set.empty() && !goal.commands.empty())
    lines.push_back({"When the operator has finished, run:"});
  for (const std::string& command : goal.commands) lines.push_back({command, true});
  return lines;
}

std::vector<plan::Remedy> fixes_of(const plan::Plan& plan, const plan::Blocked& blocked) {
  std::vector<plan::Remedy> fixes = blocked.remedies;
  // A format may have reworded its copy of the block.
  const plan::Blocked& first = plan.blocked.front();
  if (plan.route && blocked.code == first.code && blocked.subject == first.subject) {
    plan::Remedy route{plan.route->text, {}, {}};
    if (!plan.route->command.empty()) route.commands.push_back(plan.route->command);
    fixes.insert(fixes.begin(), std::move(route));
  }
  return fixes;
}

std::vector<RemarkLine> remedy_lines(const std::vector<plan::Remedy>& fixes) {
  std::vector<RemarkLine> lines;
  for (const plan::Remedy& remedy : fixes) {
    lines.push_back({remedy_text(remedy)});
    for (const std::string& set : remedy.set) lines.push_back({"--set " + shell_word(set), true});
    for (const std::string& command : remedy.commands) lines.push_back({command, true});
  }
  return lines;
}

std::string remedy_text(const plan::Remedy& remedy) {
  return (remedy.blocked_by.empty() ? "Fix: " : "Not enough by itself: ") + remedy.text;
}

// The lowest margins of a plan as full statements. A safe margin must not read like a violation.

namespace {

std::string zones_statement(const std::string& down, std::int64_t zones) {
  if (zones < 0)
    return fmt::format("with {} down, more fault domains are down than the database tolerates",
                       down);
  return fmt::format("with {} down, {} may fail", down,
                     zones == 0 ? "no further fault domain" : counted(zones, "more fault domain"));
}

std::string quorum_statement(const std::string& where, std::int64_t left, std::int64_t required) {
  const std::string_view verb = of_count(left, "is", "are");
  if (where == "pd")
    return fmt::format("{} {} healthy; a quorum needs {}", counted(left, "PD member"), verb,
                       required);
  // Plans of several clusters put "namespace/name: " before the place.
  const std::size_t colon = where.rfind(": ");
  const std::size_t start = colon == std::string::npos ? 0 : colon + 2;
  return fmt::format("{}{} of {} {} reachable; a quorum needs {}", where.substr(0, start), left,
                     where.substr(start), verb, required);
}

std::string replicas_statement(const std::string& where, std::int64_t left, std::int64_t required) {
  const std::string up =
      fmt::format("{} {} up", counted(left, member_noun(where)), of_count(left, "is", "are"));
  if (where != "tikv") return fmt::format("{}; the service needs {}", up, required);
  return fmt::format("{}; a Region needs {} of its {}", up, required / 2 + 1,
                     counted(required, "replica"));
}

std::string space_statement(const plan::Weakest& margin, std::int64_t left, std::int64_t required) {
  const std::string minimum = required == 0 ? "" : "; the minimum is " + size_text(required);
  if (margin.what == "free space")
    return fmt::format("{} of disk space is free on {}{}", size_text(left), margin.where, minimum);
  if (left < 0) {
    return fmt::format("{} is {} short of its N+1 memory reserve", margin.where,
                       size_text(left).substr(1));
  }
  return fmt::format("{} has {} of memory free beyond its N+1 reserve{}", margin.where,
                     size_text(left), minimum);
}

std::optional<std::string> known_statement(const plan::Weakest& margin) {
  if (margin.where.empty()) return std::nullopt;
  if (margin.what == "redundancy" && margin.left.is_null())
    return "redundancy is reduced for " + margin.where;
  if (margin.what == "availability" && margin.left.is_string())
    return fmt::format("{}, which causes {}", margin.where, value_text(margin.left));
  const auto* left = margin.left.get<std::int64_t>();
  if (left == nullptr) return std::nullopt;
  const auto* given = margin.required.get<std::int64_t>();
  const std::int64_t required = given == nullptr ? 0 : *given;
  if (margin.what == "redundancy") return zones_statement(margin.where, *left);
  if (margin.what == kWaveMargin)
    return margin.where + (*left < 0 ? " is down" : " tolerates " + further_failures(*left));
  if (margin.what == kLogTime)
    return fmt::format("the logs of {} last {}", margin.where, duration_text(*left));
  if (margin.what == "quorum") return quorum_statement(margin.where, *left, required);
  if (margin.what == "replicas") return replicas_statement(margin.where, *left, required);
  if (margin.what == "free memory" || margin.what == "free space")
    return space_statement(margin, *left, required);
  return std::nullopt;
}

}  // namespace

std::string weakest_text(const plan::Weakest& weakest) {
  const bool is_during = weakest.left.is_null() || weakest.what == "availability";
  std::string text =
      weakest.step ? fmt::format("{} step {}: ", is_during ? "during" : "after", *weakest.step)
                   : "before the first step: ";
  if (const auto statement = known_statement(weakest)) return text + *statement;
  text += weakest.what;
  if (!weakest.where.empty()) text += " on " + weakest.where;
  if (!weakest.left.is_null()) text += " is " + value_text(weakest.left);
  if (!weakest.required.is_null() && weakest.required != Value(0))
    text += "; the minimum is " + value_text(weakest.required);
  return text;
}

namespace {

/// "primary n1, memory 4.0 GiB".
std::string sized_text(const Value& figures) {
  const auto* map = figures.get<ValueMap>();
  if (map == nullptr) return value_text(figures);
  std::string text;
  for (const auto& [key, value] : *map) {
    const bool is_bytes = key.ends_with(kBytesSuffix);
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ",
                        key.substr(0, key.size() - (is_bytes ? kBytesSuffix.size() : 0)),
                        figure_text(is_bytes, value));
  }
  return text;
}

std::string object_text(const plan::Drift& drift) {
  const std::string name = fmt::format("{} {}", key_in_words(drift.kind), drift.name);
  const bool is_bytes = drift.figure.find("_bytes") != std::string::npos;
  switch (plan::change_of(drift)) {
    case plan::DriftChange::Came:
      return fmt::format("{} was added: {}", name, sized_text(drift.found));
    case plan::DriftChange::Went:
      return fmt::format("{} was removed; it had {}", name, sized_text(drift.planned));
    case plan::DriftChange::Moved:
      return fmt::format("{} moved: {} {} -> {}", name, drift.figure,
                         figure_text(is_bytes, drift.planned), figure_text(is_bytes, drift.found));
    case plan::DriftChange::Changed:
      break;
  }
  return fmt::format("{} changed: {} {} -> {}", name, words_of_key(drift.figure),
                     figure_text(is_bytes, drift.planned), figure_text(is_bytes, drift.found));
}

std::string_view change_word(const plan::Drift& drift) {
  const plan::DriftChange change = plan::change_of(drift);
  if (change == plan::DriftChange::Came) return "added";
  return change == plan::DriftChange::Went ? "removed" : to_string(change);
}

/// The words that follow the first figure, and those around the second.
struct Sides {
  std::string_view first;
  std::string_view second_start;
  std::string_view second_end;
};

std::string drift_text(const plan::Drift& drift, const Sides& sides) {
  if (!drift.kind.empty()) return object_text(drift);
  if (drift.figure.empty()) {
    if (drift.planned.is_null()) return drift.name + ": not in the plan";
    if (drift.found.is_null()) return drift.name + ": not in the snapshot";
  }
  const bool is_bytes = drift.figure.find("_bytes") != std::string::npos;
  const std::string figure = drift.figure.empty() ? "" : words_of_key(drift.figure) + ": ";
  // A flag such as "offline" is recorded only if it is set.
  const auto side = [&](const Value& value, const Value& other) {
    return figure_text(is_bytes, value.is_null() && other == Value(true) ? Value(false) : value);
  };
  return fmt::format("{}: {}{} {}, {}{}{}", drift.name, figure, side(drift.planned, drift.found),
                     sides.first, sides.second_start, side(drift.found, drift.planned),
                     sides.second_end);
}

std::string drift_section(std::string_view title, const std::vector<plan::Drift>& drifts,
                          const Sides& sides) {
  std::string text = drifts.empty() ? "" : fmt::format("\n{}\n", title);
  for (const plan::Drift& drift : drifts) text += "  " + one_line(drift_text(drift, sides)) + "\n";
  return text;
}

}  // namespace

std::string words_of_key(std::string_view key) {
  // In "storage_bytes.drbd8/my_vg", the part after the dot is a name and keeps its spelling.
  const std::size_t dot = key.find('.');
  if (dot == std::string_view::npos) return key_words(key);
  return fmt::format("{} {}", key_words(key.substr(0, dot)), key.substr(dot + 1));
}

std::string drifts_text(std::string_view title, const std::vector<plan::Drift>& drifts,
                        std::string_view before) {
  return drift_section(title, drifts, {before, "now ", ""});
}

std::string outcomes_text(const std::vector<plan::Drift>& drifts) {
  return drift_section("Differences in the final state", drifts,
                       {"after the first plan", "", " after the second"});
}

DataTable drift_table(std::string name, const std::vector<plan::Drift>& drifts) {
  DataTable table{std::move(name), {"object", "metric", "change", "before", "now"}, {}};
  for (const plan::Drift& drift : drifts) {
    const bool is_bytes = drift.figure.find("_bytes") != std::string::npos;
    const bool is_whole = !drift.kind.empty() && drift.figure.empty();
    const auto text = [&](const Value& side) {
      return side.is_null() ? "" : is_whole ? sized_text(side) : figure_text(is_bytes, side);
    };
    const std::string what =
        drift.kind.empty() ? drift.name : key_in_words(drift.kind) + " " + drift.name;
    table.rows.push_back({what, words_of_key(drift.figure), change_word(drift), text(drift.planned),
                          text(drift.found)});
  }
  return table;
}

void set_if(Value& map, std::string_view key, const Value& value) {
  if (!value.is_null()) map.set(key, value);
}

Value drift_value(const plan::Drift& drift) {
  Value value = Value::map();
  if (!drift.kind.empty()) value.set("kind", drift.kind);
  value.set("name", drift.name).set("change", to_string(plan::change_of(drift)));
  if (!drift.figure.empty()) value.set("figure", drift.figure);
  set_if(value, "planned", drift.planned);
  set_if(value, "found", drift.found);
  return value;
}

}  // namespace ballast::report
