// SPDX-License-Identifier: BSD-2-Clause
// The summary of a plan as a pull-request comment.
#include <fmt/format.h>

#include "ballast/core/collect.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/summary.hpp"
#include "ballast/report/words.hpp"
#include "markdown_text.hpp"
#include "plan_text.hpp"

namespace ballast::report {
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
    items.push_back(fmt::format("- **{}:** {}\n", remark.label, escaped(clipped(remark.text))));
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
  std::vector<std::string> alerts = remark_items(summary.alerts);
  if (!summary.omitted.empty()) alerts.push_back(item(summary.omitted));
  add_list(text, verdict.safety < Safety::Unsafe ? "Warnings and risks" : "Dangers and warnings",
           alerts);
  add_list(text, "Commands", remark_items(summary.start));
  add_list(text, "Changes", mapped(summary.changes, item));
  add_list(text, "Fullest nodes, before and after", mapped(summary.fullest, item));
  std::vector<std::string> items;
  for (std::size_t i = 0; i < summary.outline.items.size(); ++i) {
    items.push_back(fmt::format("- **{}.** {}\n", summary.outline.label(i),
                                escaped(clipped(summary.outline.items[i].text))));
  }
  add_list(text, has_gaps(summary.outline) ? "Steps, without waits and bookkeeping" : "Steps",
           items);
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
