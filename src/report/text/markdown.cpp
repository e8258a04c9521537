// SPDX-License-Identifier: BSD-2-Clause
// Markdown, and the comment on a pull request.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"
#include "report/text/procedure.hpp"
#include "report/text/summary.hpp"
#include "report/text/text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/consequences.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {

/// The goal as a heading that starts with `hashes`, then the assessment and the effort.
std::string verdict_markdown(const Verdict& verdict, std::string_view hashes);

namespace {

/// A code block whose fence is longer than any run of backticks in it.
std::string code_block(const std::vector<std::string>& lines) {
  std::size_t longest = 2;
  std::string body;
  for (const std::string& text : lines) {
    std::size_t run = 0;
    for (const char c : text) {
      run = c == '`' ? run + 1 : 0;
      longest = std::max(longest, run);
    }
    body += one_line(text) + "\n";
  }
  const std::string fence(longest + 1, '`');
  return fence + "sh\n" + body + fence + "\n";
}

bool is_letter_or_digit(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

bool is_in_token(char c) {
  return is_letter_or_digit(c) || std::string_view("@#_-+/.:%=").contains(c);
}

/// GitHub and GitLab turn @name, #12, addresses and :emoji: into links or pictures even after a
/// backslash, but not in a code span.
bool is_expanded(std::string_view token) {
  for (std::size_t i = 0; i < token.size(); ++i) {
    const std::string_view rest = token.substr(i);
    const bool starts_word = i == 0 || !is_letter_or_digit(token[i - 1]);
    const bool has_lead = rest.starts_with('@') || rest.starts_with('#') ||
                          rest.starts_with("www.") || matches_glob(":?*:*", rest);
    if (rest.starts_with("://") || matches_glob("@?*.?*", rest) ||
        (starts_word && has_lead && std::ranges::any_of(rest, is_letter_or_digit)))
      return true;
  }
  return false;
}

class MarkdownPrinter {
 public:
  explicit MarkdownPrinter(const plan::Plan& plan) : plan_(plan) {}

  std::string run() {
    const Review review = review_of(plan_);
    out_ = verdict_markdown(verdict_from(plan_, review), "#");
    for (const Remark& one : consequences_of(plan_, review))
      line(fmt::format("\n**{}:** {}", one.label, escaped(one.text)));
    if (plan_.goal) {
      line("\n**Goal:** " + escaped(plan_.goal->text));
      for (const RemarkLine& one : goal_lines(*plan_.goal))
        line(one.is_command ? "\n    " + one_line(one.text) : "\n" + escaped(one.text));
    }
    line("");
    line(escaped(origin_text(plan_)));
    line("");
    for (const std::string& text : figure_lines(plan_)) item(text);
    print_warnings("Dangers", dangers_of(plan_));
    print_blocked();
    print_stages();
    print_warnings("Warnings", other_warnings_of(plan_));
    print_steps();
    print_summary();
    for (const Section& section : sections_of(plan_)) {
      heading(section.title);
      for (const std::string& text : section.lines) item(text);
    }
    return std::move(out_);
  }

 private:
  void line(std::string_view text) {
    out_ += text;
    out_ += '\n';
  }
  void item(std::string_view text, std::size_t indent = 0) {
    out_.append(indent, ' ');
    line(fmt::format("- {}", escaped(text)));
  }
  void heading(std::string_view title) { out_ += fmt::format("\n## {}\n\n", title); }

  void print_stages() {
    const std::vector<Remark> remarks = staging_remarks(plan_);
    if (!remarks.empty()) heading("Stages");
    for (const Remark& remark : remarks) {
      item(remark_text(remark));
      for (const RemarkLine& below : remark.lines) item(below.text, 2);
    }
  }

  void print_blocked() {
    if (plan_.blocked.empty()) return;
    heading("Blocked");
    for (const plan::Blocked& blocked : plan_.blocked) {
      item(blocked_text(blocked));
      if (!blocked.cycle.empty()) item(deadlock_text(blocked), 2);
      for (const RemarkLine& one : remedy_lines(fixes_of(plan_, blocked)))
        item(one.text, one.is_command ? 4 : 2);
    }
  }

  void print_warnings(std::string_view title, const std::vector<plan::Warning>& warnings) {
    if (warnings.empty()) return;
    heading(title);
    for (const plan::Warning& warning : warnings) item(warning_line(plan_.system, warning));
  }

  void print_steps() {
    if (plan_.steps.empty()) return;
    heading("Steps");
    line("| # | Step | From and to | Reason | Details |");
    line("|---:|---|---|---|---|");
    for (const PhaseRange& range : phases_of(plan_)) {
      line(fmt::format("| | **{} {}** | | | |", phase_word(plan_.system), range.phase));
      for (std::size_t i = range.first; i < range.last; ++i) print_row(plan_.steps[i]);
    }
    for (const plan::Step& step : plan_.steps) print_commands(step);
  }
  void print_row(const plan::Step& step) {
    std::string targets;
    std::string why;
    std::string others;
    for (const Fact& fact : facts_of(step)) {
      const std::string_view word = word_of(fact.kind);
      std::string& cell = fact.kind == FactKind::Target ? targets
                          : fact.kind == FactKind::Why  ? why
                                                        : others;
      if (!cell.empty() || fact.kind == FactKind::Target) cell += "<br>";
      const bool is_told_by_column = word.empty() || fact.kind == FactKind::Why;
      cell +=
          is_told_by_column ? escaped(fact.text) : fmt::format("{}: {}", word, escaped(fact.text));
    }
    line(fmt::format("| {} | {}{} | {} | {} | {} |", step.n,
                     escaped(step_title(step, step.subject)), targets,
                     escaped(placement_text(step)), why, others));
  }

  /// Folded: reviewers open what they want to see.
  void print_commands(const plan::Step& step) {
    std::vector<std::string> lines;
    for (const plan::Command& command : step.commands) {
      const bool is_run = command.use == plan::CommandUse::Hand &&
                          (is_run_by_user(plan_.system) || is_by_hand(step));
      lines.push_back(is_run
                          ? command.text
                          : fmt::format("# {}: {}", command_word(plan_.system, step, command.use),
                                        command.text));
    }
    for (const plan::Gate& gate : step.done_when) {
      lines.push_back("# done when: " + gate.text);
      lines.push_back(gate.command);
    }
    if (lines.empty()) return;
    line("");
    line(fmt::format("<details><summary>{}. {}</summary>", step.n,
                     html_text(step_title(step, step.subject))));
    line("");
    out_ += code_block(lines);
    line("");
    line("</details>");
  }

  void print_summary() {
    const auto sections = figure_sections(plan_);
    if (sections.empty()) return;
    heading("Before and after");
    line("| Name | Metric | Before | After |");
    line("|---|---|---:|---:|");
    for (const FigureSection& section : sections) {
      for (const FigureRow& row : section.rows) {
        line(fmt::format("| {} | {} | {} | {} |", escaped(row.name), escaped(section.title),
                         escaped(figure_text(section.is_bytes, row.before)),
                         escaped(figure_text(section.is_bytes, row.after))));
      }
    }
  }

  const plan::Plan& plan_;
  std::string out_;
};

}  // namespace

std::string verdict_markdown(const Verdict& verdict, std::string_view hashes) {
  // Only the first sentence is the heading.
  const std::size_t stop = verdict.goal.find(". ");
  std::string text = fmt::format("{} {}{}\n", hashes, headline_tag(verdict.safety),
                                 escaped(verdict.goal.substr(0, stop)));
  if (stop != std::string::npos) text += "\n" + escaped(verdict.goal.substr(stop + 2)) + "\n";
  if (!verdict.assessment.empty()) text += "\n**" + escaped(verdict.assessment) + "**\n";
  for (const std::string& detail : verdict.details) text += "\n" + escaped(detail) + "\n";
  if (!verdict.effort.empty()) text += "\n" + escaped(verdict.effort) + "\n";
  return text;
}

std::string plan_to_markdown(const plan::Plan& plan) { return MarkdownPrinter(plan).run(); }

std::string escaped(std::string_view text) {
  const std::string line = one_line(text);
  std::string out;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (i == 0 || !is_in_token(line[i - 1])) {
      const auto end =
          std::find_if_not(line.begin() + static_cast<std::ptrdiff_t>(i), line.end(), is_in_token);
      std::string token(line.begin() + static_cast<std::ptrdiff_t>(i), end);
      if (is_expanded(token)) {
        token.erase(token.find_last_not_of('.') + 1);
        out += '`' + token + '`';
        i += token.size() - 1;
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

// The summary of a plan as a pull-request comment.

namespace {

/// In bytes, before escaping, which at most doubles a text.
constexpr std::size_t kLongestText = 600;
/// A plan has at most five lists. Five of this size, the verdict and the footer stay below
/// kMostCommentBytes.
constexpr std::size_t kMostListBytes = 10'000;

std::string clipped(std::string_view text) {
  std::string line = one_line(text);
  if (line.size() <= kLongestText) return line;
  std::size_t end = kLongestText;
  // Do not cut a UTF-8 sequence.
  while (end > 0 && (static_cast<unsigned char>(line[end]) & 0xC0U) == 0x80U) --end;
  return line.substr(0, end) + " ...";
}

/// The items that fit, and the number of those that do not.
std::string bounded_list(const std::vector<std::string>& items) {
  std::string text;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (text.size() + items[i].size() > kMostListBytes)
      return text + fmt::format("- ... and {}\n", counted(items.size() - i, "more line"));
    text += items[i];
  }
  return text;
}

std::vector<std::string> remark_items(const std::vector<Remark>& remarks) {
  std::vector<std::string> items;
  for (const Remark& remark : remarks) {
    const std::string label = remark.label.empty() ? "" : fmt::format("**{}:** ", remark.label);
    items.push_back(fmt::format("- {}{}\n", label, escaped(clipped(remark.text))));
    // The commands of a fix go below it.
    for (const RemarkLine& line : remark.lines) {
      const std::string text = clipped(line.text);
      const bool is_code = line.is_command && text.find('`') == std::string::npos;
      items.push_back(is_code ? fmt::format("    - `{}`\n", text)
                              : fmt::format("  - {}\n", escaped(text)));
    }
  }
  return items;
}

void add_list(std::string& text, std::string_view title, const std::vector<std::string>& items) {
  if (!items.empty()) text += fmt::format("\n#### {}\n\n{}", title, bounded_list(items));
}

}  // namespace

std::string plan_to_comment(const plan::Plan& plan) {
  Summary summary = summary_of(plan);
  Verdict& verdict = summary.verdict;
  for (std::string* part : {&verdict.goal, &verdict.assessment, &verdict.effort})
    *part = clipped(*part);
  for (std::string& detail : verdict.details) detail = clipped(detail);
  std::string text = verdict_markdown(verdict, "###");
  const auto item = [](const std::string& line) { return "- " + escaped(clipped(line)) + "\n"; };
  add_list(text, "Changes", mapped(summary.changes, item));
  add_list(text, plan.stages.empty() ? "Consequences" : "Stages", remark_items(summary.alerts));
  add_list(text, "Fullest nodes, before and after", mapped(summary.fullest, item));
  add_list(text, "Steps", mapped(summary.outline.items, [&](const OutlineItem& one) {
             return numbers_steps(plan)
                        ? fmt::format("- **{}.** {}\n", one.range(), escaped(clipped(one.text)))
                        : item(one.text);
           }));
  add_list(text, "Commands", remark_items(summary.start));
  add_list(text, "Assumptions and notes", remark_items(summary.remarks));
  return text + fmt::format("\n<sub>{}</sub>\n", escaped(clipped(origin_text(plan))));
}

std::string fit_to_comment(std::string markdown) {
  constexpr std::string_view kNotice = "\nThe rest is cut off. Omit `--summary` to see it.\n";
  if (markdown.size() < kMostCommentBytes) return markdown;
  const std::size_t end = markdown.rfind('\n', kMostCommentBytes - kNotice.size() - 2);
  markdown.resize(end == std::string::npos ? 0 : end + 1);
  return markdown.append(kNotice);
}

}  // namespace ballast::report
