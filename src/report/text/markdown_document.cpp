// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/decimal.hpp"
#include "ballast/report/document_page.hpp"
#include "ballast/report/document_words.hpp"
#include "ballast/report/figures.hpp"
#include "ballast/report/words.hpp"

#include "markdown_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

namespace ballast::report {

std::string escaped(std::string_view text) {
  const std::string line = one_line(text);
  const auto is_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  std::string out;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    // GitHub and GitLab notify @name and link #12 even after a backslash, but not in a code span.
    if ((c == '@' || c == '#') && (i == 0 || !is_word(line[i - 1]))) {
      const auto name =
          std::find_if(line.begin() + static_cast<std::ptrdiff_t>(i), line.end(), [&](char next) {
            return !is_word(next) && std::string_view("@#_-/").find(next) == std::string_view::npos;
          });
      const std::string word = line.substr(i, static_cast<std::size_t>(name - line.begin()) - i);
      if (std::ranges::any_of(word, is_word)) {
        out += '`' + word + '`';
        i += word.size() - 1;
        continue;
      }
    }
    if (std::string_view("\\`*_{}[]<>#|~&").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

namespace {

std::string metric_markdown(std::string_view key, const Value& value) {
  if (const auto* is = value.get<bool>()) return *is ? "yes" : "no";
  if (const auto* fraction = value.get<double>()) return fixed(*fraction, 3);
  const auto* map = value.get<ValueMap>();
  if (map == nullptr || map->empty() || gauge_of(value))
    return escaped(figure_text(is_of_bytes(key), value));
  std::vector<std::string> parts;
  parts.reserve(map->size());
  for (const auto& [name, item] : *map)
    parts.push_back(fmt::format("{} {}", escaped(key_words(name)), metric_markdown(name, item)));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string row_of(const std::vector<std::string>& cells) {
  return fmt::format("| {} |\n", fmt::join(cells, " | "));
}

std::string table_text(const DataTable& table) {
  std::vector<std::string> headings;
  for (const std::string& column : table.columns) headings.push_back(escaped(key_words(column)));
  std::string text =
      fmt::format("\n## {}\n\n{}{}", escaped(key_words(table.name)), row_of(headings),
                  row_of(std::vector<std::string>(headings.size(), "---")));
  for (const ValueList& row : table.rows) {
    std::vector<std::string> cells;
    for (std::size_t c = 0; c < row.size(); ++c)
      cells.push_back(metric_markdown(table.columns[c], row[c]));
    text += row_of(cells);
  }
  return text;
}

std::string finding_text(const Finding& finding) {
  std::string text = fmt::format("- **{}**: {} ({})\n", severity_word(finding.severity),
                                 escaped(finding.text), escaped(finding.code));
  if (!finding.action.empty()) text += fmt::format("  - What to do: {}\n", escaped(finding.action));
  return text;
}

}  // namespace

std::string document_to_markdown(const Document& document, const DocumentPage& page) {
  std::string text = fmt::format("# {}\n", escaped(page.headline));
  if (const auto* summary = document.summary.get<ValueMap>(); summary != nullptr) {
    text += "\n";
    for (const auto& [key, value] : *summary)
      text += fmt::format("- {}: {}\n", escaped(key_words(key)), metric_markdown(key, value));
  }
  if (!document.findings.empty()) {
    text += "\n## Findings\n\n";
    for (const Finding& finding : document.findings) text += finding_text(finding);
  } else if (!page.no_findings.empty()) {
    text += fmt::format("\n{}\n", escaped(page.no_findings));
  }
  for (const DataTable& table : document.tables) {
    if (!table.rows.empty()) text += table_text(table);
  }
  return text;
}

}  // namespace ballast::report
