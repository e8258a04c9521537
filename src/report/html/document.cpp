// SPDX-License-Identifier: BSD-2-Clause
// The page of a report without a plan: what was found, the nodes at a glance, the tables.
#include "ballast/core/decimal.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/document_page.hpp"
#include "ballast/report/document_words.hpp"

#include "ballast/report/words.hpp"

#include "map.hpp"
#include "names.hpp"
#include "page.hpp"
#include "table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace ballast::report {
namespace {

/// A table with more rows is folded.
constexpr std::size_t kMostOpenRows = 50;

std::string figure_words(std::string_view key, const Value& value) {
  if (const auto* is = value.get<bool>()) return *is ? "yes" : "no";
  if (const auto* fraction = value.get<double>()) return fixed(*fraction, 3);
  return big_figure_text(is_of_bytes(key), value);
}

std::string card_label(std::string_view key, const Value& value) {
  const bool is_count = key == "nodes" || key == "instances" || key == "groups" || key == "steps";
  return key_words(is_count && value == Value(1) ? key.substr(0, key.size() - 1) : key);
}

std::string_view tone_of(const Document& document) {
  const auto has = [&](Severity severity) {
    return std::ranges::find(document.findings, severity, &Finding::severity) !=
           document.findings.end();
  };
  std::optional<bool> passes;
  for (const std::string_view key : {"healthy", "is_healthy", "is_well", "is_n1_happy", "holds"}) {
    const Value* value = document.summary.find(key);
    if (const auto* flag = value == nullptr ? nullptr : value->get<bool>()) passes = *flag;
  }
  if (const Value* invalid = document.summary.find("not_valid")) passes = *invalid == Value(0);
  if (has(Severity::Error) || !passes.value_or(true)) return "unsafe";
  if (has(Severity::Warning)) return "caution";
  return passes ? "safe" : "neutral";
}

/// Advice that consists of Ganeti commands gets a line for each, so that it can be pasted.
std::string advice_html(std::string action) {
  if (!action.starts_with("gnt-") || action.find(", gnt-") == std::string::npos)
    return "<div>What to do: " + html_text(action) + "</div>";
  std::string lines;
  for (std::size_t at = action.find(", gnt-"); at != std::string::npos;
       at = action.find(", gnt-")) {
    lines += html_text(action.substr(0, at)) + "\n";
    action.erase(0, at + 2);
  }
  return "<pre>" + lines + html_text(action) + "</pre>";
}

bool is_number(const Value& value) {
  return value.get<std::int64_t>() != nullptr || value.get<double>() != nullptr;
}

class DocumentPrinter {
 public:
  DocumentPrinter(const Document& document, const DocumentPage& wish)
      : document_(document), wish_(wish), page_(wish.nodes) {}

  std::string run() {
    out_ = html_head(document_.tool + ": " + wish_.headline, "found", "Skip to the findings");
    out_ += html_verdict(document_.tool, tone_of(document_), wish_.headline);
    print_cards();
    print_summary_table();
    print_findings();
    out_ += html_map(page_) + html_histograms(page_);
    for (const DataTable& table : document_.tables) print_table(table);
    print_origin();
    return std::move(out_) + html_foot();
  }

 private:
  void print_cards() {
    const auto* summary = document_.summary.get<ValueMap>();
    if (summary == nullptr) return;
    out_ += "<ul class=\"cards\" aria-label=\"summary\">\n";
    for (const auto& [key, value] : *summary) {
      if (value.is_map() || value.get<ValueList>() != nullptr) continue;
      out_ += fmt::format("<li><b>{}</b>{}</li>\n",
                          html_text(page_.names.shorten(figure_words(key, value))),
                          html_text(card_label(key, value)));
    }
    out_ += "</ul>\n";
  }

  /// Figures of several moments: a column for each.
  void print_summary_table() {
    std::vector<std::string> headings = {"check"};
    std::vector<const ValueMap*> columns;
    const auto* summary = document_.summary.get<ValueMap>();
    if (summary == nullptr) return;
    for (const auto& [key, value] : *summary) {
      if (const auto* figures = value.get<ValueMap>()) {
        headings.push_back(key_words(key));
        columns.push_back(figures);
      }
    }
    if (columns.empty()) return;
    std::vector<bool> is_text(headings.size(), false);
    is_text.front() = true;
    HtmlTable table(headings, is_text);
    for (const auto& [key, first] : *columns.front()) {
      std::vector<std::string> cells = {html_text(key_words(key))};
      for (const ValueMap* column : columns) {
        const auto same =
            std::ranges::find(*column, key, [](const auto& pair) { return pair.first; });
        cells.push_back(same == column->end() ? "" : html_text(figure_words(key, same->second)));
      }
      table.add(cells);
    }
    out_ += "<h2>Checks</h2>\n" + table.text();
  }

  void print_findings() {
    if (document_.findings.empty() && wish_.no_findings.empty()) {
      out_ += "<span id=\"found\" tabindex=\"-1\"></span>\n";
      return;
    }
    out_ += "<h2 id=\"found\" tabindex=\"-1\">Findings</h2>\n";
    if (document_.findings.empty())
      out_ += fmt::format("<p>{}</p>\n", html_text(wish_.no_findings));
    std::vector<Box> boxes;
    for (const Severity severity : {Severity::Error, Severity::Warning, Severity::Note}) {
      for (const Finding& finding : document_.findings) {
        if (finding.severity == severity) boxes.push_back(box_of(finding));
      }
    }
    out_ += html_boxes(boxes);
  }

  [[nodiscard]] Box box_of(const Finding& finding) const {
    const std::string word = severity_word(finding.severity);
    std::string text =
        fmt::format(R"(<b>{}</b> {} <span class="where">[{}]</span>)", word,
                    html_text(page_.names.shorten(finding.text)), html_text(finding.code));
    if (!finding.action.empty()) text += advice_html(finding.action);
    return {finding.severity == Severity::Error ? "danger" : word, finding.code, std::move(text)};
  }

  void print_table(const DataTable& data) {
    if (data.rows.empty()) return;
    std::vector<std::string> headings;
    std::vector<bool> is_text;
    for (std::size_t c = 0; c < data.columns.size(); ++c) {
      headings.push_back(key_words(data.columns[c]));
      is_text.push_back(std::ranges::none_of(
          data.rows, [c](const ValueList& row) { return is_number(row.at(c)); }));
    }
    HtmlTable table(headings, is_text);
    for (const ValueList& row : data.rows) {
      std::vector<std::string> cells;
      for (std::size_t c = 0; c < row.size(); ++c)
        cells.push_back(html_text(page_.names.shorten(figure_words(data.columns[c], row[c]))));
      table.add(cells);
    }
    std::string title = html_text(key_words(data.name));
    if (!title.empty() && title.front() >= 'a' && title.front() <= 'z')
      title.front() = static_cast<char>(title.front() - 'a' + 'A');
    if (data.rows.size() <= kMostOpenRows) {
      out_ += fmt::format("<h2>{}</h2>\n{}", title, table.text());
    } else {
      out_ += fmt::format(
          "<h2>{}</h2>\n<details class=\"more\"><summary>{} rows</summary>{}</details>\n", title,
          grouped(static_cast<std::int64_t>(data.rows.size())), table.text());
    }
  }

  void print_origin() {
    out_ += "<footer class=\"faint\">\n<h2>Inputs</h2>\n<p>";
    out_ += html_text(document_.tool);
    if (!document_.fingerprint.empty())
      out_ += "<br>snapshot <code>" + html_text(document_.fingerprint) + "</code>";
    if (document_.options.is_map() && document_.options != Value::map())
      out_ += "<br>options: " + html_text(value_text(document_.options));
    if (!page_.names.ending().empty())
      out_ +=
          fmt::format("<br>Names are shown without the domain {}", html_text(page_.names.ending()));
    out_ += "</p>\n</footer>\n";
  }

  const Document& document_;
  const DocumentPage& wish_;
  const PageView page_;
  std::string out_;
};

}  // namespace

std::string document_to_html(const Document& document, const DocumentPage& page) {
  return DocumentPrinter(document, page).run();
}

}  // namespace ballast::report
