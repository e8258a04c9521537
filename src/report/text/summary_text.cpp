// SPDX-License-Identifier: BSD-2-Clause
// The summary of a plan for a terminal.
#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/strings.hpp"
#include "ballast/core/wrap.hpp"
#include "ballast/report/summary.hpp"
#include "ballast/report/words.hpp"
#include "ink.hpp"

namespace ballast::report {
namespace {

class SummaryPrinter {
 public:
  explicit SummaryPrinter(bool colour) : colour_(colour) {}

  std::string run(const plan::Plan& plan) {
    const Summary summary = summary_of(plan);
    paragraph("", summary.verdict.goal, 2, Ink::Strong);
    paragraph("", summary.verdict.assessment, 2, ink_of(summary.verdict.safety));
    for (const std::string& detail : summary.verdict.details) paragraph("", detail, 2);
    paragraph("", summary.verdict.effort, 2);
    print_remarks(summary.alerts);
    print_remarks(summary.start);
    if (!summary.changes.empty()) heading("Changes:");
    for (const std::string& change : summary.changes) paragraph("  ", change, 6);
    print_outline(summary.outline, plan.steps.size());
    print_remarks(summary.remarks);
    if (plan.steps.empty()) return std::move(out_);
    if (summary.remarks.empty()) out_ += '\n';
    paragraph("", summary.omitted + " Use -v for every step and command.", 2, Ink::Faint);
    return std::move(out_);
  }

 private:
  void paragraph(std::string_view prefix, std::string_view text, std::size_t indent,
                 Ink ink = Ink::Plain) {
    if (text.empty()) return;
    for (const std::string& line : wrapped(prefix, one_line(text), indent))
      out_ += in_ink(line, ink, colour_) + '\n';
  }

  void heading(const std::string& text) {
    out_ += '\n' + in_ink(text, Ink::Strong, colour_) + '\n';
  }

  void print_remarks(const std::vector<Remark>& remarks) {
    if (!remarks.empty()) out_ += '\n';
    for (const Remark& remark : remarks) {
      paragraph(fmt::format("{}: ", remark.label), remark.text, 2,
                remark.level == Safety::Safe ? Ink::Plain : ink_of(remark.level));
      for (const RemarkLine& line : remark.lines) {
        if (line.is_command) {
          out_ += "      " + one_line(line.text) + '\n';
        } else {
          paragraph("  ", line.text, 4);
        }
      }
    }
  }

  /// The numbers are those of the full plan, because warnings and --stop-after refer to them.
  void print_outline(const Outline& outline, std::size_t steps) {
    if (outline.items.empty()) return;
    const bool has_gaps = outline.bookkeeping + outline.waits > 0;
    heading(has_gaps ? fmt::format(
                           "Steps ({} in all; the numbers also count {}, not shown here):", steps,
                           outline.waits == 0         ? "bookkeeping"
                           : outline.bookkeeping == 0 ? "waits"
                                                      : "bookkeeping and waits")
                     : "Steps:");
    std::size_t width = 0;
    for (const OutlineItem& item : outline.items) width = std::max(width, item.range().size());
    for (const OutlineItem& item : outline.items) {
      paragraph(pad_left(item.range(), width + 2) + ". ", item.text, width + 4);
      if (!item.command.empty()) print_command(item.command, width + 4);
    }
    const auto overlaps = [](const OutlineItem& a, const OutlineItem& b) {
      return b.first < a.last;
    };
    if (std::ranges::adjacent_find(outline.items, overlaps) != outline.items.end())
      paragraph("  ", "These steps alternate; the numbers give their order.", 2, Ink::Faint);
  }

  /// The command may list every process, so only its first line is printed.
  void print_command(const std::string& command, std::size_t indent) {
    constexpr std::string_view kMore = " ...";
    // The extra indentation reserves the columns for kMore.
    const auto lines = wrapped(
        std::string(indent + kMore.size(), ' ') + "The operator runs: ", one_line(command), 0);
    std::string line = lines.front().substr(kMore.size());
    if (lines.size() > 1) line += kMore;
    out_ += in_ink(line, Ink::Faint, colour_) + '\n';
  }

  bool colour_;
  std::string out_;
};

}  // namespace

std::string plan_to_summary(const plan::Plan& plan, bool colour) {
  return SummaryPrinter(colour).run(plan);
}

}  // namespace ballast::report
