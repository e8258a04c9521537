// SPDX-License-Identifier: BSD-2-Clause
// Plans and reports as text for a terminal.
#include "report/text/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <range/v3/view/chunk_by.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ballast/plan.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"
#include "report/text/procedure.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/consequences.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {

// What the steps of a long plan have in common is said once.

/// Steps `first` up to, not including, `last` (indexes) that are told together: neighbours that do
/// the same to the same group, all in one phase, or each in a phase of its own.
struct Chunk {
  std::size_t first = 0;
  std::size_t last = 0;
  bool one_phase = false;
};
std::vector<Chunk> chunks_of(const plan::Plan& plan);

/// The line of a step with what is its own left open: NAME for its subject, and the names of its
/// facts in capitals for their values (texts everywhere; numbers where the line names the fact).
std::string with_open_names(const std::string& line, const plan::Step& step);

// Colours of a terminal.

/// In the order of kColourCodes.
enum class Ink { Plain, Strong, Faint, Good, Caution, Alarm };

inline std::string in_ink(const std::string& text, Ink ink, bool colour) {
  if (!colour || ink == Ink::Plain) return text;
  return fmt::format("{}{}{}", kColourCodes.at(static_cast<std::size_t>(ink)), text,
                     kColourCodes.front());
}

inline Ink ink_of(Safety safety) {
  if (safety == Safety::Safe) return Ink::Good;
  return safety == Safety::Caution ? Ink::Caution : Ink::Alarm;
}

namespace {

class TextPrinter {
 public:
  TextPrinter(const plan::Plan& plan, const TextOptions& options)
      : plan_(plan), options_(options) {}

  std::string run(std::string_view own_lines) {
    const Review review = review_of(plan_);
    const Verdict verdict = verdict_from(plan_, review);
    line(0, headline_tag(verdict.safety) + verdict.goal, Ink::Strong);
    if (!verdict.assessment.empty()) line(0, verdict.assessment, ink_of(verdict.safety));
    for (const std::string& detail : verdict.details) line(0, detail);
    if (!verdict.effort.empty()) line(0, verdict.effort);
    for (const Remark& one : consequences_of(plan_, review))
      line(0, fmt::format("{}: {}", one.label, one.text));
    line(0, origin_text(plan_), Ink::Faint);
    out_ += own_lines;
    if (plan_.differences) print_lines("Changes", mapped(*plan_.differences, difference_text));
    print_warnings("Dangers", dangers_of(plan_), Ink::Alarm);
    print_blocked();
    for (const Remark& remark : staging_remarks(plan_)) {
      heading(remark_text(remark));
      for (const RemarkLine& below : remark.lines)
        line(2, Line{below.text, Ink::Plain, below.is_command});
    }
    print_warnings("Warnings", other_warnings_of(plan_), Ink::Plain);
    if (plan_.goal) {
      print_lines("Goal", {plan_.goal->text});
      for (const RemarkLine& one : goal_lines(*plan_.goal))
        line(2, Line{one.text, Ink::Plain, one.is_command});
    }
    if (!plan_.start_commands.empty()) heading("To start, run these commands");
    for (const std::string& command : plan_.start_commands)
      line(2, Line{command, Ink::Plain, true});
    print_steps();
    print_lines("Before and after", change_lines(plan_));
    for (const Section& section : sections_of(plan_)) print_lines(section.title, section.lines);
    print_closing();
    return std::move(out_);
  }

 private:
  struct Line {
    std::string text;
    Ink ink = Ink::Plain;
    bool is_command = false;
    bool is_change = false;  // of a field: never said once for several steps
    friend bool operator==(const Line&, const Line&) = default;
  };

  void line(std::size_t indent, const Line& one) {
    const std::string text = std::string(indent, ' ') + one_line(one.text);
    const std::string lines = one.is_command ? text : fitted(text);
    out_ += lines.substr(0, indent) + in_ink(lines.substr(indent), one.ink, options_.colour) + '\n';
  }
  void line(std::size_t indent, std::string_view text, Ink ink = Ink::Plain) {
    line(indent, Line{std::string(text), ink});
  }
  void heading(std::string_view text) {
    out_ += '\n';
    line(0, text, Ink::Strong);
  }

  void print_steps() {
    if (plan_.system == plan::System::Tidb) return print_chunks();
    for (const PhaseRange& range : phases_of(plan_)) {
      const std::string word = capitalized(std::string(phase_word(plan_.system)));
      const std::size_t count = range.last - range.first;
      heading(fmt::format("{} {}: {}", word, range.phase, counted(count, "step")));
      for (std::size_t i = range.first; i < range.last; ++i) print_step(plan_.steps[i]);
    }
  }

  void print_step(const plan::Step& step) {
    print_head(step);
    for (const Line& fact : lines_of(step)) line(6, fact);
  }
  void print_head(const plan::Step& step) {
    plan::Subject subject = step.subject;
    for (const plan::Subject& target : step.targets) {
      if (target.kind != subject.kind || target.group != subject.group) break;
      subject.name += ", " + target.name;
    }
    std::string head = fmt::format("{:4}. {}", step.n, step_title(step, subject));
    if (const std::string placement = placement_text(step); !placement.empty())
      head += ": " + placement;
    line(0, head, Ink::Good);
  }
  /// What a step says below its head.
  std::vector<Line> lines_of(const plan::Step& step) const {
    std::vector<Line> lines;
    const auto add = [&](std::string_view word, std::string_view text, Ink ink = Ink::Plain) {
      if (text.empty()) return;
      lines.push_back({word.empty() ? std::string(text)
                                    : fmt::format("{}{} {}", word, word == "-" ? "" : ":", text),
                       ink});
    };
    const std::vector<std::string> touched = touched_texts(step);
    for (std::size_t i = 1; i < touched.size(); ++i) add(word_of(FactKind::Target), touched[i]);
    for (const Fact& fact : facts_of(step)) {
      if (fact.kind == FactKind::Target) continue;
      if (fact.kind == FactKind::Cost && !options_.with_costs) continue;
      add(fact.kind == FactKind::Substep ? "-" : word_of(fact.kind), fact.text,
          is_alarm(fact.kind) ? Ink::Alarm : Ink::Plain);
      if (!fact.text.empty()) lines.back().is_change = fact.kind == FactKind::Change;
    }
    if (!options_.with_commands) return lines;
    for (const plan::Command& command : step.commands) {
      add(command_word(plan_.system, step, command.use), command.text);
      if (!command.text.empty()) lines.back().is_command = true;
    }
    return lines;
  }

  /// Steps that do the same: what they have in common once, what is their own with each. A chunk
  /// that has the same in common as one before it refers to that one.
  void print_chunks() {
    std::vector<std::pair<std::vector<Line>, std::string>> told;
    int phase = 0;
    for (const Chunk& chunk : chunks_of(plan_)) {
      const plan::Step& first = plan_.steps[chunk.first];
      if (first.phase != phase) heading(chunk_heading(chunk));
      phase = plan_.steps[chunk.last - 1].phase;
      const std::vector<Line> common = common_facts(chunk);
      const bool is_said = say_common(chunk, common, told);
      for (std::size_t i = chunk.first; i < chunk.last; ++i) {
        const plan::Step& step = plan_.steps[i];
        print_head(step);
        for (const Line& fact : lines_of(step)) {
          const Line open{with_open_names(fact.text, step), fact.ink, fact.is_command};
          const bool is_common = contains(common, open);
          if (!is_said || !is_common) line(6, fact);
        }
      }
    }
  }
  std::string chunk_heading(const Chunk& chunk) const {
    const std::string word = capitalized(std::string(phase_word(plan_.system)));
    const int phase = plan_.steps[chunk.first].phase;
    const int last = plan_.steps[chunk.last - 1].phase;
    if (last > phase) return fmt::format("{}s {} to {}: one step each", word, phase, last);
    const std::int64_t count = std::ranges::count(plan_.steps, phase, &plan::Step::phase);
    return fmt::format("{} {}: {}", word, phase, counted(count, "step"));
  }
  /// False where each step tells for itself what it has.
  bool say_common(const Chunk& chunk, const std::vector<Line>& common,
                  std::vector<std::pair<std::vector<Line>, std::string>>& told) {
    if (common.empty()) return false;
    const auto before = std::ranges::find(told, common, [](const auto& one) { return one.first; });
    const bool is_alone = chunk.last - chunk.first == 1;
    if (before != told.end()) {
      line(2, fmt::format("{}as {}:", is_alone ? "" : "each ", before->second));
      return true;
    }
    const int n = plan_.steps[chunk.first].n;
    const int last = plan_.steps[chunk.last - 1].n;
    told.emplace_back(
        common, last > n ? fmt::format("steps {} to {}", n, last) : fmt::format("step {}", n));
    if (is_alone) return false;
    line(2, "each:");
    for (const Line& fact : common) line(6, fact);
    return true;
  }
  /// With open names, and without what is changed.
  std::vector<Line> common_facts(const Chunk& chunk) const {
    std::vector<Line> common;
    for (std::size_t i = chunk.first; i < chunk.last; ++i) {
      const plan::Step& step = plan_.steps[i];
      std::vector<Line> open;
      for (const Line& fact : lines_of(step)) {
        if (!fact.is_change)
          open.push_back({with_open_names(fact.text, step), fact.ink, fact.is_command});
      }
      if (i == chunk.first) {
        common = std::move(open);
      } else {
        std::erase_if(common, [&](const Line& fact) { return !contains(open, fact); });
      }
    }
    return common;
  }

  void print_blocked() {
    if (plan_.blocked.empty()) return;
    heading("Blocked");
    for (const plan::Blocked& blocked : plan_.blocked) {
      line(2, blocked_text(blocked), Ink::Alarm);
      if (!blocked.cycle.empty()) line(6, deadlock_text(blocked));
      for (const RemarkLine& one : remedy_lines(fixes_of(plan_, blocked)))
        line(one.is_command ? 8 : 6, Line{one.text, Ink::Plain, one.is_command});
    }
  }
  void print_lines(std::string_view title, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    heading(title);
    for (const std::string& text : lines) line(2, text);
  }
  void print_warnings(std::string_view title, const std::vector<plan::Warning>& warnings, Ink ink) {
    if (warnings.empty()) return;
    heading(title);
    for (const plan::Warning& warning : warnings) line(2, warning_line(plan_.system, warning), ink);
  }
  void print_closing() {
    if (plan_.steps.empty() && plan_.weakest.empty() && !plan_.score) return;
    out_ += '\n';
    for (const std::string& text : figure_lines(plan_)) line(0, text);
    // Whoever sees only the end of a long plan must know of them as well.
    if (const std::size_t count = dangers_of(plan_).size(); count > 0 && !plan_.steps.empty()) {
      line(0, fmt::format("{}: see above the first step", counted(count, "danger")), Ink::Alarm);
    }
  }

  const plan::Plan& plan_;
  const TextOptions& options_;
  std::string out_;
};

}  // namespace

std::string full_text_with(const plan::Plan& plan, const TextOptions& options,
                           std::string_view lines) {
  return TextPrinter(plan, options).run(lines);
}

std::string plan_to_text(const plan::Plan& plan, const TextOptions& options) {
  return full_text_with(plan, options, "");
}

namespace {

bool is_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
         c == '_';
}

/// Whether what follows a word is the rest of an address, ".default" or ":2379".
bool goes_on(const std::string& line, std::size_t end) {
  return end + 1 < line.size() && (line[end] == ':' || line[end] == '.') && is_word(line[end + 1]);
}

/// Each whole word `from` becomes `to`.
std::string with_word(const std::string& line, const std::string& from, const std::string& to) {
  if (from.empty()) return line;
  std::string result;
  std::size_t at = 0;
  for (;;) {
    const std::size_t found = line.find(from, at);
    if (found == std::string::npos) return result + line.substr(at);
    const std::size_t end = found + from.size();
    // Not a part of an address, either.
    const bool begins = found == 0 || (!is_word(line[found - 1]) && line[found - 1] != '/');
    const bool ends = end == line.size() || (!is_word(line[end]) && !goes_on(line, end));
    const bool whole = begins && ends;
    result += line.substr(at, found - at) + (whole ? to : from);
    at = end;
  }
}

bool has_word(const std::string& line, const std::string& word) {
  return with_word(line, word, "\1") != line;
}

std::string in_capitals(std::string text) {
  for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

}  // namespace

std::vector<Chunk> chunks_of(const plan::Plan& plan) {
  const auto& steps = plan.steps;
  const auto phase_size = [&](int phase) {
    return std::ranges::count(steps, phase, &plan::Step::phase);
  };
  std::vector<Chunk> chunks;
  for (std::size_t i = 0; i < steps.size();) {
    Chunk chunk{i, i + 1, phase_size(steps[i].phase) > 1};
    for (; chunk.last < steps.size(); ++chunk.last) {
      const plan::Step& next = steps[chunk.last];
      const bool alike =
          next.action == steps[i].action && next.subject.group == steps[i].subject.group;
      const bool fits =
          chunk.one_phase ? next.phase == steps[i].phase : phase_size(next.phase) == 1;
      if (!alike || !fits) break;
    }
    i = chunk.last;
    chunks.push_back(chunk);
  }
  return chunks;
}

std::string with_open_names(const std::string& line, const plan::Step& step) {
  std::string open = with_word(line, step.subject.name, "NAME");
  open = with_word(open, fmt::format("until step {} is done", step.n), "until it is done");
  const auto* facts = step.system.get<ValueMap>();
  for (std::size_t i = 0; facts != nullptr && i < facts->size(); ++i) {
    const auto& [name, value] = (*facts)[i];
    if (name == "component" || name == "set") continue;
    if (const auto* text = value.get<std::string>())
      open = with_word(open, *text, in_capitals(name));
    const auto* number = value.get<std::int64_t>();
    if (number != nullptr && has_word(open, name))
      open = with_word(open, fmt::format("{}", *number), in_capitals(name));
  }
  return open;
}

// The summary of a plan for a terminal.

namespace {

/// There is one layout, whatever the length: what changes, the findings, the steps, and the
/// verdict.
class SummaryPrinter {
 public:
  SummaryPrinter(const plan::Plan& plan, bool colour)
      : plan_(plan), summary_(summary_of(plan)), colour_(colour) {}

  std::string run(bool has_tag) {
    paragraph(has_tag ? headline_tag(summary_.verdict.safety) : "", summary_.verdict.goal, 2,
              Ink::Strong);
    if (const auto* command = find_by(plan_.notes, kCommandIfRunning, &CodedText::code))
      print_lines({{command->text, true}});
    if (plan_.goal && !summary_.start.empty()) print_goal();
    for (const std::string& line : summary_.changes) paragraph("  ", line, 6);

    print_remarks(summary_.alerts);
    print_list("Fullest nodes, before and after:", summary_.fullest);
    print_outline(summary_.outline);
    print_remarks(summary_.start);
    print_remarks(summary_.remarks);
    print_conclusion();
    return std::move(out_);
  }

 private:
  /// The edit is the answer to a goal, so it takes the place of the changed values.
  void print_goal() {
    const Remark goal = std::move(summary_.start.front());
    summary_.start.erase(summary_.start.begin());
    // Only in the plans of earlier releases, which do not record the goal, does the headline omit
    // it.
    if (plan_.options.find("goal") == nullptr) paragraph("Goal: ", goal.text, 2);
    print_lines(goal.lines);
  }

  void print_conclusion() {
    const Verdict& verdict = summary_.verdict;
    // The headline says that nothing changes, but a changed value or a note can raise a doubt. A
    // warning may even contradict it.
    const auto is_assumption = [](const Remark& one) { return one.label == kAssumedLabel; };
    const bool repeats_no_change =
        has_operator(plan_.system) && plan_.result == plan::Outcome::NoChange &&
        summary_.alerts.empty() &&
        !(summary_.changes.empty() && std::ranges::all_of(summary_.remarks, is_assumption));
    if (verdict.assessment.empty() && !repeats_no_change) return;
    out_ += '\n';
    if (verdict.effort.ends_with('.')) {
      std::string more = "-v: " + counted(plan_.steps.size(), "step");
      if (effort_counts_steps(plan_) || !plan_.stages.empty())
        more = numbers_steps(plan_) ? "-v shows the commands" : "see -v";
      paragraph("Plan: ",
                fmt::format("{} ({}).", verdict.effort.substr(0, verdict.effort.size() - 1), more),
                2);
    }
    for (const std::string& detail : verdict.details) paragraph("", detail, 2);
    paragraph("",
              verdict.assessment.empty()
                  ? capitalized(std::string(verdict_label(Level::Unchanged))) + "."
                  : verdict.assessment,
              2, ink_of(verdict.safety));
  }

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
      if (remark.label.empty() && &remark != remarks.data()) out_ += '\n';
      paragraph(remark.label.empty() ? "" : fmt::format("{}: ", remark.label), remark.text, 2,
                remark.level == Safety::Safe ? Ink::Plain : ink_of(remark.level));
      print_lines(remark.lines);
    }
  }

  void print_lines(const std::vector<RemarkLine>& lines) {
    for (const RemarkLine& line : lines) {
      if (line.is_command) {
        out_ += "      " + one_line(line.text) + '\n';
      } else {
        paragraph("  ", line.text, 4);
      }
    }
  }

  void print_list(const std::string& title, const std::vector<std::string>& lines) {
    if (!lines.empty()) heading(title);
    for (const std::string& line : lines) paragraph("  ", line, 6);
  }

  void print_outline(const Outline& outline) {
    if (outline.items.empty()) return;
    out_ += '\n';
    const auto labels = mapped(outline.items, [&](const OutlineItem& item) {
      return numbers_steps(plan_) ? item.range() + ". " : std::string{item.sign, ' '};
    });
    const std::size_t indent = 2 + std::ranges::max(labels, {}, std::ranges::size).size();
    for (std::size_t i = 0; i < outline.items.size(); ++i) {
      paragraph(pad_left(labels[i], indent), outline.items[i].text, indent);
      if (!outline.items[i].command.empty()) print_command(outline.items[i].command, indent);
    }

    const auto overlaps = [](const OutlineItem& a, const OutlineItem& b) {
      return b.first < a.last;
    };
    if (std::ranges::adjacent_find(outline.items, overlaps) != outline.items.end())
      paragraph("  ", "The steps of these lines alternate.", 2, Ink::Faint);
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

  const plan::Plan& plan_;
  Summary summary_;
  bool colour_;
  std::string out_;
};

std::string finding_line(const Finding& finding) {
  return fmt::format("{}: {}\n", severity_word(finding.severity),
                     followed_by_code(one_line(finding.text), finding.code));
}

}  // namespace

std::string untagged_summary(const plan::Plan& plan, bool colour) {
  return SummaryPrinter(plan, colour).run(false);
}

std::string headline_tag(Safety safety) {
  if (safety < Safety::Unsafe) return "";
  const Level level = safety == Safety::Blocked ? Level::Blocked : Level::Unsafe;
  return fmt::format("[{}] ", capitalized(std::string(verdict_label(level))));
}

std::string plan_to_summary(const plan::Plan& plan, bool colour) {
  return SummaryPrinter(plan, colour).run(true);
}

std::string finding_lines(std::span<const Finding> findings) {
  auto sorted = filtered(findings, std::not_fn(&Finding::is_repeat));
  std::ranges::stable_sort(sorted, std::greater(), &Finding::severity);
  const auto have_same_advice = [](const Finding& first, const Finding& second) {
    return first.code == second.code && first.action == second.action;
  };

  std::string text;
  for (const auto run : sorted | ranges::views::chunk_by(have_same_advice)) {
    for (const Finding& finding : run) text += finding_line(finding);
    const std::string& action = run.front().action;
    if (action.empty()) continue;
    text += fmt::format("    -> {}{}\n",
                        run.size() > 1 ? fmt::format("for these {}: ", run.size()) : "",
                        one_line(action));
  }
  return text;
}

std::string document_to_summary(const Document& document, const DocumentPage& page) {
  return fitted(one_line(page.headline) + "\n" + finding_lines(document.findings));
}

std::string document_to_brief(const Document& document, const DocumentPage& page) {
  return fitted(one_line(page.headline) + "\n" + joined(document.findings, "", finding_line));
}

}  // namespace ballast::report
