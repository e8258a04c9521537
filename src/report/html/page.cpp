// SPDX-License-Identifier: BSD-2-Clause
// The parts that all HTML pages share.
#include "report/html/page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>

#include "core/embedded.hpp"
#include "core/numbers.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "report/formats.hpp"
#include "report/text/words.hpp"

namespace ballast::report {
namespace {

/// The content of a style or script element.
std::string element_content(std::string_view file) {
  return "\n" + std::string(embedded::content(embedded::kReportFiles, file));
}

/// The hash source of a Content-Security-Policy for an element with that content: nothing else is
/// applied or run on the page.
std::string hash_source(std::string_view content) {
  return fmt::format("'sha256-{}'", sha256_base64(content));
}

}  // namespace

std::string html_head(std::string_view title, std::string_view main_part,
                      std::string_view skip_words) {
  const std::string style = element_content("report.css");
  std::string page = fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n"
      "<meta name=\"color-scheme\" content=\"light dark\">\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src {}; "
      "script-src {}; img-src data:; base-uri 'none'; form-action 'none'\">\n"
      "<link rel=\"icon\" href=\"data:,\">\n<title>",
      hash_source(style), hash_source(element_content("report.js")));
  page += html_text(title);
  page += "</title>\n<style>";
  page += style;
  page += fmt::format("</style>\n</head>\n<body>\n<a class=\"skip\" href=\"#{}\">{}</a>\n<main>\n",
                      main_part, skip_words);
  return page;
}

std::string html_verdict(std::string_view origin, std::string_view tone,
                         const std::string& headline, std::string_view assessment,
                         std::string_view effort) {
  const auto paragraph = [](std::string_view look, std::string_view text) {
    return text.empty() ? "" : fmt::format("<p class=\"{}\">{}</p>\n", look, html_text(text));
  };
  // Only the first sentence or clause is the heading.
  const std::size_t end = std::min(headline.find(". "), headline.find("; "));
  std::string rest = end == std::string::npos ? "" : headline.substr(end + 2);
  if (rest.starts_with("the ")) rest.front() = 'T';
  return fmt::format("<header class=\"verdict {}\">\n{}<h1>{}</h1>\n{}{}{}</header>\n", tone,
                     paragraph("origin", origin), html_text(headline.substr(0, end)),
                     paragraph("lead", rest), paragraph("assessment", assessment),
                     paragraph("effort", effort));
}

std::string html_boxes(const std::vector<Box>& boxes) {
  std::vector<std::vector<const Box*>> groups;
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> index;
  for (const Box& box : boxes) {
    const auto [at, is_new] = index.try_emplace({box.look, box.code}, groups.size());
    if (is_new) groups.emplace_back();
    groups[at->second].push_back(&box);
  }
  std::string text;
  for (const std::vector<const Box*>& group : groups) {
    text +=
        fmt::format("<div class=\"box {}\" data-find>{}", group.front()->look, group.front()->html);
    if (group.size() > 1) {
      text += fmt::format("<details class=\"more\"><summary>{} more of this kind</summary><ul>\n",
                          group.size() - 1);
      for (std::size_t i = 1; i < group.size(); ++i) text += "<li>" + group[i]->html + "</li>\n";
      text += "</ul></details>";
    }
    text += "</div>\n";
  }
  return text;
}

std::string html_foot() {
  std::string page = "</main>\n<script>";
  page += element_content("report.js");
  return page + "</script>\n</body>\n</html>\n";
}

namespace {

std::vector<std::string> names_of(const std::vector<FigureSection>& sections) {
  std::vector<std::string> names;
  for (const FigureSection& section : sections) {
    for (const FigureRow& row : section.rows) names.push_back(row.name);
  }
  return names;
}

}  // namespace

std::string grouped(std::int64_t number) {
  std::string digits = std::to_string(number);
  const std::ptrdiff_t first = number < 0 ? 1 : 0;
  for (auto at = static_cast<std::ptrdiff_t>(digits.size()) - 3; at > first; at -= 3)
    digits.insert(static_cast<std::size_t>(at), 1, ',');
  return digits;
}

std::string big_figure_text(bool is_bytes, const Value& value) {
  const auto number = [&](std::int64_t n) {
    return is_bytes && n != 0 ? size_text(n) : grouped(n);
  };
  if (const auto gauge = gauge_of(value))
    return fmt::format("{} of {}", number(gauge->used), number(gauge->total));
  if (const auto* yes = value.get<bool>()) return *yes ? "yes" : "no";
  const auto* integer = value.get<std::int64_t>();
  return integer != nullptr ? number(*integer) : figure_text(is_bytes, value);
}

double share_of(const Gauge& gauge) {
  if (gauge.total <= 0) return gauge.used > 0 ? 100 : 0;
  return 100 * static_cast<double>(gauge.used) / static_cast<double>(gauge.total);
}

PageView::PageView(const plan::Plan& whole)
    : plan(whole), sections(figure_sections(whole)), names(names_of(sections)) {}

namespace {

using Sections = std::vector<const FigureSection*>;
using Cells = std::vector<const FigureRow*>;

std::vector<std::string> changed_names(const Sections& sections) {
  std::vector<std::string> names;
  for (const FigureSection* section : sections) {
    for (const FigureRow& row : section->rows) {
      if (row.is_changed()) names.push_back(row.name);
    }
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

/// Rows by name, a cell for each section.
std::vector<Cells> cells_of(const Sections& sections, const std::vector<std::string>& names) {
  std::vector<Cells> rows(names.size(), Cells(sections.size(), nullptr));
  for (std::size_t c = 0; c < sections.size(); ++c) {
    for (const FigureRow& row : sections[c]->rows) {
      const auto at = std::ranges::lower_bound(names, row.name);
      if (at != names.end() && *at == row.name)
        rows[static_cast<std::size_t>(at - names.begin())][c] = &row;
    }
  }
  return rows;
}

std::string share_text(const Value& value) {
  const auto gauge = gauge_of(value);
  return gauge ? fixed(share_of(*gauge), 0) : std::string("-");
}

std::string cell_text(const FigureSection& section, const FigureRow& row) {
  const auto shown = [&](const Value& value) {
    return section.is_gauge ? share_text(value)
                            : html_text(big_figure_text(section.is_bytes, value));
  };
  std::string text = shown(row.before);
  if (row.is_changed()) text += fmt::format(" → <b>{}</b>", shown(row.after));
  return section.is_gauge ? text + " %" : text;
}

bool is_sparse(const Sections& sections, const std::vector<Cells>& rows) {
  std::size_t filled = 0;
  bool has_lists = false;
  for (const Cells& cells : rows) {
    for (const FigureRow* row : cells) {
      if (row == nullptr) continue;
      ++filled;
      has_lists |=
          row->before.get<ValueList>() != nullptr || row->after.get<ValueList>() != nullptr;
    }
  }
  return has_lists || 2 * filled < rows.size() * sections.size();
}

HtmlTable list_of_changes(const PageView& page, const Sections& sections,
                          const std::vector<std::string>& names, const std::vector<Cells>& rows) {
  HtmlTable table({"name", "metric", "before", "after"}, {true, true, true, true});
  for (std::size_t n = 0; n < rows.size(); ++n) {
    for (std::size_t c = 0; c < sections.size(); ++c) {
      const FigureRow* row = rows[n][c];
      if (row == nullptr || !row->is_changed()) continue;
      const bool is_plain = sections[c]->title == kPlainFigure;
      const std::string name(page.names.shown(names[n]));
      table.add({html_text(is_plain ? key_in_words(name) : name),
                 is_plain ? "" : html_text(sections[c]->title),
                 html_text(big_figure_text(sections[c]->is_bytes, row->before)),
                 fmt::format("<b>{}</b>",
                             html_text(big_figure_text(sections[c]->is_bytes, row->after)))});
    }
  }
  return table;
}

HtmlTable crossed(const PageView& page, const Sections& sections,
                  const std::vector<std::string>& names, const std::vector<Cells>& rows) {
  std::vector<std::string> headings = {"name"};
  std::vector<bool> is_text = {true};
  for (const FigureSection* section : sections) {
    headings.push_back(section->title);
    is_text.push_back(false);
  }
  HtmlTable table(std::move(headings), std::move(is_text));
  for (std::size_t n = 0; n < rows.size(); ++n) {
    std::vector<std::string> cells = {html_text(page.names.shown(names[n]))};
    for (std::size_t c = 0; c < sections.size(); ++c)
      cells.push_back(rows[n][c] == nullptr ? "" : cell_text(*sections[c], *rows[n][c]));
    table.add(cells);
  }
  return table;
}

}  // namespace

HtmlTable::HtmlTable(std::vector<std::string> headings, std::vector<bool> is_text)
    : headings_(std::move(headings)), is_text_(std::move(is_text)) {}

void HtmlTable::add(const std::vector<std::string>& cells, std::string_view look) {
  constexpr std::size_t kFewColumns = 7;
  constexpr std::size_t kShortCell = 14;
  rows_ += look.empty() ? std::string("<tr>") : fmt::format("<tr class=\"{}\">", look);
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (i == 0) {
      rows_ += fmt::format("<th scope=\"row\">{}</th>", cells[i]);
    } else {
      // A column of sentences would otherwise squeeze the names and sizes beside it.
      const bool is_short = cells.size() <= kFewColumns && cells[i].size() <= kShortCell &&
                            cells[i].find_first_of(" -") != std::string::npos;
      const std::string_view classes = is_text_[i]
                                           ? (is_short ? " class=\"t short\"" : " class=\"t\"")
                                           : (is_short ? " class=\"short\"" : "");
      rows_ +=
          fmt::format("<td{} data-h=\"{}\">{}</td>", classes, html_text(headings_[i]), cells[i]);
    }
  }
  rows_ += "</tr>\n";
}

std::string HtmlTable::text() const {
  std::string text = "<table>\n<thead><tr>";
  for (std::size_t i = 0; i < headings_.size(); ++i) {
    text += fmt::format("<th{} scope=\"col\">{}</th>", is_text_[i] ? "" : " class=\"n\"",
                        html_text(headings_[i]));
  }
  return text + "</tr></thead>\n<tbody>\n" + rows_ + "</tbody>\n</table>\n";
}

std::string html_figure_table(const PageView& page, const Sections& sections,
                              std::size_t most_open) {
  const std::vector<std::string> names = changed_names(sections);
  if (names.empty()) return "";
  const std::vector<Cells> rows = cells_of(sections, names);
  const HtmlTable table = is_sparse(sections, rows) ? list_of_changes(page, sections, names, rows)
                                                    : crossed(page, sections, names, rows);
  if (names.size() <= most_open)
    return "<div class=\"chart\"><h3>Other changes</h3>\n" + table.text() + "</div>\n";
  return fmt::format(
      "<details class=\"more chart\"><summary>All changes ({} "
      "rows)</summary>{}</details>\n",
      grouped(static_cast<std::int64_t>(names.size())), table.text());
}

const ganeti::MetricWords* find_metric_words(std::string_view name) {
  for (const ganeti::Metric& metric : ganeti::kMetrics) {
    const bool is_unit_name = name == metric.unit_name && !name.empty();
    if (name != metric.name && !is_unit_name) continue;
    const ganeti::MetricWords& words = is_unit_name ? metric.unit_words : metric.words;
    return words.title.empty() ? nullptr : &words;
  }
  return nullptr;
}

std::string html_text(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = utf8_sequence_length(text);
    const char first = text.front();
    if (length == 0) {
      out += "\xEF\xBF\xBD";
    } else if (first == '\n' || first == '\t') {
      out += ' ';
    } else if (is_hidden(utf8_decode(text))) {
      out += visible(text.substr(0, length));
    } else if (length > 1) {
      out += text.substr(0, length);
    } else if (first == '&') {
      out += "&amp;";
    } else if (first == '<') {
      out += "&lt;";
    } else if (first == '>') {
      out += "&gt;";
    } else if (first == '"') {
      out += "&quot;";
    } else {
      out += first;
    }
    text.remove_prefix(std::max<std::size_t>(1, length));
  }
  return out;
}

}  // namespace ballast::report
