// SPDX-License-Identifier: BSD-2-Clause
// The summary of a plan for a terminal.
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/core/wrap.hpp"
#include "ballast/report/summary.hpp"
#include "ballast/report/words.hpp"
#include "ink.hpp"
#include "plan_text.hpp"

namespace ballast::report {
namespace {

constexpr std::ptrdiff_t kScreenLines = 24;
constexpr std::ptrdiff_t kAnyLines = std::numeric_limits<std::ptrdiff_t>::max();

std::ptrdiff_t lines_in(std::string_view text) { return std::ranges::count(text, '\n'); }

std::string_view verbose_hint(const plan::Plan& plan, const Summary& summary) {
  if (summary.omitted.empty())
    return plan.steps.empty() ? "" : "Use -v for every step and command.";
  // The heading of the steps may already mention -v.
  return has_gaps(summary.outline) ? "" : "Use -v to see everything.";
}

class SummaryPrinter {
 public:
  explicit SummaryPrinter(bool colour) : colour_(colour) {}

  std::string run(const plan::Plan& plan, std::string_view own_lines) {
    const Summary summary = summary_of(plan);
    paragraph("", summary.verdict.goal, 2, Ink::Strong);
    paragraph("", summary.verdict.assessment, 2, ink_of(summary.verdict.safety));
    for (const std::string& detail : summary.verdict.details) paragraph("", detail, 2);
    paragraph("", summary.verdict.effort, 2);
    out_ += own_lines;
    print_remarks(summary.alerts);
    print_remarks(summary.start);
    print_list("Changes:", summary.changes);
    print_list("Fullest nodes, before and after:", summary.fullest);
    const std::string head = std::exchange(out_, "");
    print_remarks(summary.remarks);
    paragraph("", summary.omitted, 2);
    paragraph("", verbose_hint(plan, summary), 2, Ink::Faint);
    const std::string foot = std::exchange(out_, head);
    // The moves of a safe Ganeti plan need no review one by one, so it is cut to one screen.
    const bool may_cut = !has_operator(plan.system) && summary.verdict.safety == Safety::Safe;
    print_outline(summary.outline, may_cut ? kScreenLines - lines_in(foot) : kAnyLines);
    return out_ + foot;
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

  void print_list(const std::string& title, const std::vector<std::string>& lines) {
    if (!lines.empty()) heading(title);
    for (const std::string& line : lines) paragraph("  ", line, 6);
  }

  /// Leaves out the last items if the output would otherwise exceed `most_lines`.
  void print_outline(const Outline& outline, std::ptrdiff_t most_lines) {
    constexpr std::size_t kFewestItems = 2;
    if (outline.items.empty()) return;
    heading(has_gaps(outline) ? "Steps (-v adds the waits and the bookkeeping):" : "Steps:");
    std::size_t width = 0;
    for (std::size_t i = 0; i < outline.items.size(); ++i)
      width = std::max(width, outline.label(i).size());
    std::vector<std::size_t> starts;
    for (std::size_t i = 0; i < outline.items.size(); ++i) {
      starts.push_back(out_.size());
      paragraph(pad_left(outline.label(i), width + 2) + ". ", outline.items[i].text, width + 4);
      if (!outline.items[i].command.empty()) print_command(outline.items[i].command, width + 4);
    }
    if (lines_in(out_) > most_lines && starts.size() > kFewestItems + 1) {
      for (; lines_in(out_) >= most_lines && starts.size() > kFewestItems; starts.pop_back())
        out_.resize(starts.back());
      const int rest = outline.items.back().last - outline.items[starts.size()].first + 1;
      paragraph("  ", fmt::format("... and {}.", counted(std::int64_t{rest}, "more step")), 2);
    }
    const auto overlaps = [](const OutlineItem& a, const OutlineItem& b) {
      return b.first < a.last;
    };
    if (std::ranges::adjacent_find(outline.items, overlaps) != outline.items.end())
      paragraph("  ", "These steps alternate.", 2, Ink::Faint);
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

std::string summary_with(const plan::Plan& plan, bool colour, std::string_view lines) {
  return SummaryPrinter(colour).run(plan, lines);
}

std::string plan_to_summary(const plan::Plan& plan, bool colour) {
  return summary_with(plan, colour, "");
}

}  // namespace ballast::report
