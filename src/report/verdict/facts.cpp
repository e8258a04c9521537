// SPDX-License-Identifier: BSD-2-Clause
// What the steps and the figures of a plan say.
#include "report/verdict/facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "report/formats.hpp"
#include "report/text/words.hpp"
#include "report/verdict/causes.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

/// Targets; neighbours of one kind and group are told together: "pod a, b, c (storage)".
std::vector<std::string> target_texts(const std::vector<plan::Subject>& targets) {
  std::vector<plan::Subject> merged;
  for (const plan::Subject& target : targets) {
    if (!merged.empty() && merged.back().kind == target.kind &&
        merged.back().group == target.group) {
      merged.back().name += ", " + target.name;
    } else {
      merged.push_back(target);
    }
  }
  std::vector<std::string> texts;
  texts.reserve(merged.size());
  for (const plan::Subject& subject : merged) texts.push_back(subject_text(subject));
  return texts;
}

class FactList {
 public:
  void add(FactKind kind, const std::string& text) {
    if (!text.empty()) facts_.push_back({kind, one_line(text)});
  }
  std::vector<Fact> take() { return std::move(facts_); }

 private:
  std::vector<Fact> facts_;
};

void add_section(std::vector<Section>& sections, std::string_view title,
                 std::vector<std::string> lines) {
  if (!lines.empty()) sections.push_back({title, std::move(lines)});
}

std::vector<std::string> coded_lines(plan::System system, const std::vector<CodedText>& texts) {
  std::vector<std::string> lines;
  lines.reserve(texts.size());
  for (const CodedText& text : texts) lines.push_back(coded_text(system, text));
  return lines;
}

}  // namespace

std::vector<std::string> touched_texts(const plan::Step& step) {
  std::vector<plan::Subject> touched = {step.subject};
  touched.insert(touched.end(), step.targets.begin(), step.targets.end());
  return target_texts(touched);
}

std::vector<Fact> facts_of(const plan::Step& step) {
  FactList facts;
  for (const std::string& text : target_texts(step.targets)) facts.add(FactKind::Target, text);
  for (const plan::Change& change : step.changes) facts.add(FactKind::Change, change_text(change));
  facts.add(FactKind::Why, reason_text(step.reason));
  facts.add(FactKind::Detail, detail_text(step));
  for (const plan::Wait& wait : step.waits_for) {
    if (!is_named_wait(step) || &wait != &step.waits_for.front()) {
      facts.add(FactKind::Wait, wait_text(wait));
    } else if (wait.observed.is_string()) {
      facts.add(FactKind::Detail, value_text(wait.observed));
    }
  }
  facts.add(FactKind::Cost, cost_text(step.cost));
  for (std::string& text : unprotected_texts(step.unprotected))
    facts.add(FactKind::Unprotected, text);
  for (const CodedText& risk : step.risks)
    facts.add(FactKind::Risk, risk.text.empty() ? risk.code : risk.text);
  for (const Value& substep : step.substeps) facts.add(FactKind::Substep, value_text(substep));
  return facts.take();
}

std::string_view word_of(FactKind kind) {
  switch (kind) {
    case FactKind::Target:
      return "also";
    case FactKind::Change:
      return "change";
    case FactKind::Why:
      return "why";
    case FactKind::Detail:
      return "detail";
    case FactKind::Substep:
      return "";
    case FactKind::Wait:
      return "waits for";
    case FactKind::Cost:
      return "cost";
    case FactKind::Unprotected:
      return "at risk";
    case FactKind::Risk:
      return "risk";
  }
  return "";
}

bool is_alarm(FactKind kind) { return kind == FactKind::Unprotected || kind == FactKind::Risk; }

std::string_view command_word(plan::System system, const plan::Step& step, plan::CommandUse use) {
  if (use != plan::CommandUse::Hand) return to_string(use);
  return is_by_hand(step) ? "run" : table_of(system).command_word;
}

std::vector<std::string> blocked_lines(const plan::Blocked& blocked) {
  std::vector<std::string> lines;
  if (!blocked.cycle.empty()) lines.push_back(deadlock_text(blocked));
  for (const RemarkLine& line : remedy_lines(blocked.remedies))
    lines.push_back((line.is_command ? "  " : "") + line.text);
  return lines;
}

std::vector<Section> sections_of(const plan::Plan& plan) {
  std::vector<Section> sections;
  std::vector<std::string> checks;
  for (const Check& check : review_of(plan).checks) {
    // The verdict and the warnings already say why a check failed.
    std::string line = fmt::format("{}: {}", check.code, key_in_words(to_string(check.result)));
    if (check.result != CheckResult::Failed) line += ": " + check.text;
    if (const auto origin = check.origin())
      line += fmt::format(" ({} by the change)", origin_word(*origin));
    if (!check.needs.empty()) line += " (give " + check.needs + ")";
    append_once(checks, std::move(line));
  }
  add_section(sections, "Checks", std::move(checks));
  add_section(sections, "Not part of this plan", coded_lines(plan.system, plan.deferred));
  add_section(sections, "Later", coded_lines(plan.system, plan.later));
  std::vector<std::string> queues;
  for (const plan::Queue& queue : plan.queues) queues.push_back(queue_text(queue));
  add_section(sections, "Queues", std::move(queues));
  add_section(sections, "Assumptions", coded_lines(plan.system, plan.assumptions));
  add_section(sections, "Notes", coded_lines(plan.system, plan.notes));
  return sections;
}

std::vector<std::string> figure_lines(const plan::Plan& plan) {
  std::vector<std::string> lines = {"Result: " + std::string(outcome_text(plan.result))};
  if (!plan.steps.empty()) lines.push_back("Total: " + totals_text(plan));
  if (plan.score) {
    lines.push_back(fmt::format("Score: {} -> {}", score_text(plan.score->before),
                                score_text(plan.score->after)));
  }
  for (const plan::Weakest& weakest : plan.weakest)
    lines.push_back("Lowest margin " + weakest_text(weakest));
  if (plan.totals.peak) {
    const std::string peak = peak_text(*plan.totals.peak);
    if (!peak.empty()) lines.push_back("Peak: " + peak);
  }
  return lines;
}

std::vector<std::string> change_lines(const plan::Plan& plan) {
  std::vector<std::string> lines;
  for (const FigureSection& section : figure_sections(plan)) {
    for (const FigureRow& row : section.rows) {
      if (!row.is_changed()) continue;
      lines.push_back(fmt::format(
          "{}: {}{} -> {}", row.name, section.title == kPlainFigure ? "" : section.title + " ",
          figure_text(section.is_bytes, row.before), figure_text(section.is_bytes, row.after)));
    }
  }
  return lines;
}

// The detail of a step is a column of --format brief, so it has a fixed format for programs.
// This file spells it out for people.

namespace {

struct DetailRow {
  std::string_view action;  ///< empty: any action
  std::string_view start;
  std::string_view words;  ///< "{}" is the rest; empty if other lines of the step say the same
};

constexpr auto kDetails = std::to_array<DetailRow>({
    {"", "bytes ?", "the amount of data is unknown"},
    {"", "bytes ", ""},
    {"", "partition ", ""},
    {"", "fields ", "changed fields: {}"},
    {"kill-processes", "processes ", "restarted processes: {}"},
    {"create-statefulset", "replicas ", "replicas: {}"},
    {"failover-clear", "records ", "cleared records: {}"},
});

/// "+a ~b" becomes "adds the key a, changes the key b".
std::string config_map_words(std::string_view detail) {
  std::vector<std::string> parts;
  for (const std::string_view key : split(detail, ' ')) {
    if (key.size() < 2 || key.find_first_of("+~-") != 0) return std::string(detail);
    const std::string_view verb = key[0] == '+' ? "adds" : key[0] == '-' ? "removes" : "changes";
    parts.push_back(fmt::format("{} the key {}", verb, key.substr(1)));
  }
  return join(parts, ", ");
}

std::string part_words(const plan::Step& step, std::string_view part) {
  if (step.action.ends_with("-configmap")) return config_map_words(part);
  if (is_named_wait(step) && part.starts_with(step.reason.code + " ")) return "";
  const auto* row = std::ranges::find_if(kDetails, [&](const DetailRow& one) {
    return (one.action.empty() || one.action == step.action) && part.starts_with(one.start);
  });
  if (row != kDetails.end())
    return fmt::format(fmt::runtime(row->words), part.substr(row->start.size()));
  if (part.find(' ') != std::string_view::npos) return std::string(part);
  if (step.action == "delete-process-group-resources") return fmt::format("in zone {}", part);
  if (step.action == "set-maintenance") return fmt::format("for at most {} s", part);
  return std::string(part);
}

}  // namespace

bool is_named_wait(const plan::Step& step) {
  return step.action == "wait" && !step.waits_for.empty() &&
         step.waits_for.front().gate == step.reason.code;
}

std::string detail_text(const plan::Step& step) {
  std::vector<std::string> parts;
  for (std::string_view part : split(step.detail, ';')) {
    if (part.starts_with(' ')) part.remove_prefix(1);
    if (part.empty()) continue;
    if (std::string words = part_words(step, part); !words.empty())
      parts.push_back(std::move(words));
  }
  return join(parts, "; ");
}

namespace {

class Collector {
 public:
  std::vector<FigureSection> run(const plan::Plan& plan) {
    collect(plan.before, &FigureRow::before);
    collect(plan.after, &FigureRow::after);
    for (FigureSection& section : sections_) section.is_gauge = has_only_gauges(section);
    return std::move(sections_);
  }

 private:
  static bool has_only_gauges(const FigureSection& section) {
    return std::ranges::all_of(section.rows, [](const FigureRow& row) {
      return (row.before.is_null() || gauge_of(row.before)) &&
             (row.after.is_null() || gauge_of(row.after));
    });
  }

  void collect(const Value& summary, Value FigureRow::* side) {
    const auto* names = summary.get<ValueMap>();
    if (names == nullptr) return;
    for (const auto& [name, figures] : *names) flatten(name, {}, figures, side);
  }

  /// The words that lead to a value below its name.
  struct Path {
    std::string figure;  ///< metric names derive from it
    std::string label;
    std::string unit;
    bool is_bytes = false;
  };

  void flatten(const std::string& name, const Path& path, const Value& value,
               Value FigureRow::* side) {
    const auto* map = value.get<ValueMap>();
    if (map == nullptr || gauge_of(value)) {
      row(path, name).*side = value;
      return;
    }
    for (const auto& [key, item] : *map) {
      const bool is_key_bytes = key.ends_with(kBytesSuffix);
      std::string word = key.substr(0, key.size() - (is_key_bytes ? kBytesSuffix.size() : 0));
      Path below = path;
      below.is_bytes |= is_key_bytes;
      if (path.figure.empty()) {
        // Only our own keys have underscores for blanks; below them stand names of units.
        below.figure = key_in_words(word);
        below.label = key_words(key);
      } else {
        below.unit += (path.unit.empty() ? "" : " ") + word;
      }
      flatten(name, below, item, side);
    }
  }

  FigureRow& row(const Path& path, const std::string& name) {
    const std::string figure = path.figure.empty() ? std::string(kPlainFigure) : path.figure;
    const std::string label = path.label.empty() ? figure : path.label;
    const std::string title = path.unit.empty() ? label : label + " " + path.unit;
    const auto [section, is_new] = section_of_.try_emplace(title, sections_.size());
    if (is_new) {
      sections_.push_back({title, figure, path.unit, path.is_bytes, false, {}});
      rows_of_.emplace_back();
    }
    auto& rows = sections_[section->second].rows;
    const auto [at, is_new_row] = rows_of_[section->second].try_emplace(name, rows.size());
    if (is_new_row) rows.push_back({name, {}, {}});
    return rows[at->second];
  }

  std::vector<FigureSection> sections_;
  std::unordered_map<std::string, std::size_t> section_of_;
  std::vector<std::unordered_map<std::string, std::size_t>> rows_of_;
};

}  // namespace

std::optional<Gauge> gauge_of(const Value& value) {
  const Value* used = value.find("used");
  const Value* total = value.find("total");
  if (used == nullptr || total == nullptr) return std::nullopt;
  const auto* used_number = used->get<std::int64_t>();
  const auto* total_number = total->get<std::int64_t>();
  if (used_number == nullptr || total_number == nullptr) return std::nullopt;
  return Gauge{*used_number, *total_number};
}

std::vector<FigureSection> figure_sections(const plan::Plan& plan) { return Collector().run(plan); }

std::string figure_text(bool is_bytes, const Value& value) {
  const auto number = [&](std::int64_t n) { return is_bytes ? size_text(n) : std::to_string(n); };
  if (value.is_null()) return "-";
  if (const auto gauge = gauge_of(value)) {
    std::string used = number(gauge->used);
    const std::string total = number(gauge->total);
    // "60.0 of 64.0 GiB": the unit once, where it is the same.
    if (is_bytes && used.substr(used.size() - 4) == total.substr(total.size() - 4))
      used.resize(used.size() - 4);
    return fmt::format("{} of {}", used, total);
  }
  const auto* integer = value.get<std::int64_t>();
  return integer != nullptr ? number(*integer) : value_text(value);
}

}  // namespace ballast::report
