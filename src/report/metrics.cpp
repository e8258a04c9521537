// SPDX-License-Identifier: BSD-2-Clause
#include "report/formats.hpp"

#include "core/file.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/verdict.hpp"

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <map>
#include <optional>

namespace ballast::report {
namespace {

/// Prometheus has escapes only for the backslash, the quote and the line break. Other control
/// characters are spelled out, so that they cannot act on a terminal.
std::string escaped_label(std::string_view text) {
  std::vector<std::string> lines;
  for (const std::string_view line : split(text, '\n')) {
    std::string& out = lines.emplace_back();
    for (const char c : visible(line)) {
      if (c == '\\' || c == '"') out += '\\';
      out += c;
    }
  }
  return join(lines, "\\n");
}

std::string number_text(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  if (value == std::floor(value) && std::abs(value) < 1e15)
    return fmt::format("{}", static_cast<std::int64_t>(value));
  return fmt::format("{}", value);
}

/// A name may hold letters, digits and underscores.
std::string name_word(std::string_view text) {
  std::string word;
  for (const char c : text) {
    word += std::isalnum(static_cast<unsigned char>(c)) != 0
                ? static_cast<char>(std::tolower(static_cast<unsigned char>(c)))
                : '_';
  }
  return word;
}

std::optional<double> number_of(const Value& value) {
  if (const auto* integer = value.get<std::int64_t>()) return static_cast<double>(*integer);
  if (const auto* number = value.get<double>()) return *number;
  if (const auto* flag = value.get<bool>()) return *flag ? 1.0 : 0.0;
  return std::nullopt;
}

/// Endings that Prometheus keeps for counters and histograms get a word behind them.
std::string gauge_name(std::string name) {
  for (const std::string_view ending : {"_total", "_count", "_sum", "_bucket"}) {
    if (name.ends_with(ending)) return name + "_now";
  }
  return name;
}

void add_score(const plan::Plan& plan, Metrics& metrics) {
  if (!plan.score) return;
  const plan::Score& score = *plan.score;
  metrics.add("score", "Current score of the cluster", {}, score.before);
  metrics.add("score_reachable", "Score after the plan", {}, score.after);
  for (const plan::MetricRow& row : score.metrics) {
    metrics.add("score_metric", "Unweighted value of a score metric", {{"metric", row.name}},
                row.before);
    metrics.add("score_metric_reachable", "Unweighted value of a score metric after the plan",
                {{"metric", row.name}}, row.after);
  }
}

void add_totals(const plan::Plan& plan, Metrics& metrics) {
  metrics.add("plan_steps", "Number of steps in the plan", {},
              static_cast<double>(plan.steps.size()));
  metrics.add("plan_blocked", "Number of blocked changes", {},
              static_cast<double>(plan.blocked.size()));
  if (plan.totals.bytes) {
    metrics.add("plan_copy_bytes", "Bytes that the plan copies", {},
                static_cast<double>(*plan.totals.bytes));
  }
  if (plan.totals.seconds_at_least) {
    metrics.add("plan_duration_seconds", "Minimum duration of the plan", {},
                static_cast<double>(*plan.totals.seconds_at_least));
  }
  std::map<std::pair<std::string, std::string>, int> warnings;
  for (const plan::Warning& warning : plan.warnings)
    ++warnings[{warning.code, std::string(to_string(warning.severity))}];
  for (const auto& [key, count] : warnings) {
    metrics.add("plan_warnings", "Warnings of the plan by code",
                {{"code", key.first}, {"severity", key.second}}, count);
  }
  const Review review = review_of(plan);
  metrics.add("plan_verdict", "1 for the verdict of the plan",
              {{"verdict", std::string(verdict_word(review.level))}}, 1);
  for (const Check& check : review.checks) {
    metrics.add(
        "plan_check", "1 for each result of a check",
        {{"check", std::string(check.code)}, {"result", std::string(to_string(check.result))}}, 1);
  }
}

/// One side of a figure: used and free of a gauge, or the number.
void add_figure(const std::string& name, const FigureSection& section, const Value& value,
                const Labels& labels, std::string_view when, Metrics& metrics) {
  const std::string unit = section.is_bytes ? "_bytes" : "";
  if (const auto gauge = gauge_of(value)) {
    metrics.add(name + "_used" + unit, fmt::format("Used {}{}", section.figure, when), labels,
                static_cast<double>(gauge->used));
    metrics.add(name + "_free" + unit, fmt::format("Free {}{}", section.figure, when), labels,
                static_cast<double>(gauge->total - gauge->used));
  } else if (const auto number = number_of(value)) {
    metrics.add(
        gauge_name(name + unit),
        capitalized(section.unit.empty() ? section.title : section.figure) + std::string(when),
        labels, *number);
  }
}

/// Ganeti: each node as it is. Operators: each set of pods (and the configuration) as it is and as
/// it is wanted.
void add_figures(const plan::Plan& plan, Metrics& metrics) {
  const bool is_ganeti = !has_operator(plan.system);
  const std::string prefix = is_ganeti ? "node" : std::string(to_string(plan.system));
  for (const FigureSection& section : figure_sections(plan)) {
    const std::string name = prefix + "_" + name_word(section.figure);
    for (const FigureRow& row : section.rows) {
      Labels labels = {{is_ganeti ? "node" : "name", row.name}};
      if (!section.unit.empty()) labels.emplace_back("unit", section.unit);
      add_figure(name, section, row.before, labels, "", metrics);
      if (!is_ganeti)
        add_figure("wanted_" + name, section, row.after, labels, " after the plan", metrics);
    }
  }
  if (is_ganeti) {
    metrics.add("nplus1_failures", "Nodes that fail N+1", {},
                static_cast<double>(nodes_failing_n_plus_one(plan.before).size()));
  }
}

struct ColumnHelp {
  std::string_view metric;
  std::string_view text;
};

constexpr auto kColumnHelp = std::to_array<ColumnHelp>({
    {"hinfo_node_units_total_bytes", "Size of a storage unit on a node"},
    {"hinfo_node_units_free_bytes", "Free space of a storage unit on a node"},
    {"hinfo_node_units_used_percent", "Percentage of a storage unit on a node that is in use"},
});

/// Text cells of a row name it (else its number from 1), number cells are what it tells.
void add_row(const DataTable& table, std::size_t row, std::string_view tool, Metrics& metrics) {
  const ValueList& cells = table.rows[row];
  Labels labels;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const auto* text = cells[i].get<std::string>();
    if (text != nullptr && !text->empty()) labels.emplace_back(table.columns[i], *text);
  }
  if (labels.empty()) labels.emplace_back("row", std::to_string(row + 1));
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const auto number = number_of(cells[i]);
    if (!number) continue;
    const std::string name = gauge_name(
        fmt::format("{}_{}_{}", tool, name_word(table.name), name_word(table.columns[i])));
    const auto* help = std::ranges::find(kColumnHelp, name, &ColumnHelp::metric);
    metrics.add(name,
                help != kColumnHelp.end() ? std::string(help->text)
                                          : fmt::format("Column {} of the table {} of {}",
                                                        table.columns[i], table.name, tool),
                labels, *number);
  }
}

/// Numbers of a summary, maps in it included.
void add_numbers(const Value& value, const std::string& name, Metrics& metrics) {
  if (const auto number = number_of(value)) {
    metrics.add(gauge_name(name), "Summary of the report", {}, *number);
  } else if (const auto* map = value.get<ValueMap>()) {
    for (const auto& [key, item] : *map) add_numbers(item, name + "_" + name_word(key), metrics);
  }
}

}  // namespace

void Metrics::add(std::string_view name, std::string_view help, Labels labels, double value) {
  const auto known = std::ranges::find(families_, name, &Family::name);
  if (known == families_.end()) {
    families_.push_back({std::string(name), std::string(help), {{std::move(labels), value}}});
    return;
  }
  // A name with the same labels twice is no valid file: the last counts.
  const auto same = std::ranges::find(known->samples, labels, &std::pair<Labels, double>::first);
  if (same == known->samples.end()) {
    known->samples.emplace_back(std::move(labels), value);
  } else {
    same->second = value;
  }
}

void Metrics::label_all(const Labels& labels) {
  for (Family& family : families_) {
    for (auto& [own, value] : family.samples) {
      for (const auto& label : labels) {
        if (!contains(own, label.first, &Labels::value_type::first)) own.push_back(label);
      }
    }
  }
}

std::string Metrics::text() const {
  std::string text;
  for (const Family& family : families_) {
    text += fmt::format("# HELP ballast_{0} {1}.\n# TYPE ballast_{0} gauge\n", family.name,
                        escaped_label(one_line(family.help)));
    for (const auto& [labels, value] : family.samples) {
      text += "ballast_" + family.name;
      for (std::size_t i = 0; i < labels.size(); ++i) {
        text += fmt::format("{}{}=\"{}\"", i == 0 ? "{" : ",", name_word(labels[i].first),
                            escaped_label(labels[i].second));
      }
      text += fmt::format("{} {}\n", labels.empty() ? "" : "}", number_text(value));
    }
  }
  return text;
}

void add_plan(const plan::Plan& plan, Metrics& metrics) {
  add_score(plan, metrics);
  add_totals(plan, metrics);
  add_figures(plan, metrics);
}

void add_document(const Document& document, Metrics& metrics) {
  add_numbers(document.summary, document.tool, metrics);
  std::map<std::pair<std::string, std::string>, int> findings;
  for (const Finding& finding : document.findings)
    ++findings[{finding.code, severity_word(finding.severity)}];
  for (const auto& [key, count] : findings) {
    metrics.add("findings", "Findings by code",
                {{"code", key.first}, {"severity", key.second}, {"tool", document.tool}}, count);
  }
  for (const DataTable& table : document.tables) {
    for (std::size_t row = 0; row < table.rows.size(); ++row)
      add_row(table, row, document.tool, metrics);
  }
}

}  // namespace ballast::report
