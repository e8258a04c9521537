// SPDX-License-Identifier: BSD-2-Clause
// The HTML pages of plans and of other reports.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "plan/changes.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"
#include "report/html/charts.hpp"
#include "report/html/page.hpp"
#include "report/html/steps.hpp"
#include "report/text/procedure.hpp"
#include "report/text/summary.hpp"
#include "report/text/text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/causes.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/consequences.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {

/// What the user asked for: the reboot groups of a rolling reboot, or else the changed settings and
/// the folded steps. Empty if the plan has no steps.
std::string html_overview(const PageView& page);

namespace {

/// These mean nothing to a reader, so only the footer has them.
constexpr auto kIdentityKeys = std::to_array<std::string_view>({"uid", "cluster_id"});

class HtmlPrinter {
 public:
  explicit HtmlPrinter(const plan::Plan& plan) : page_(plan), plan_(plan) {}

  std::string run() {
    const Review review = review_of(plan_);
    const Verdict verdict = verdict_from(plan_, review);
    const std::string goal = packing_title(plan_) + verdict.goal;
    out_ = html_head(plan_.tool + ": " + goal);
    out_ +=
        html_verdict(subject_line(), tone_of(verdict), with_arrows(goal), assessment_text(verdict),
                     trimmed(lasting_text(plan_) + " " + verdict.effort));
    const std::string map = html_map(page_);
    const std::string timeline = html_timeline(page_);
    print_navigation(!map.empty(), !timeline.empty());
    print_warnings("dangers", "Dangers", dangers_of(plan_));
    print_blocked();
    out_ += html_subject(plan_);
    print_stages();
    print_consequences(consequences_of(plan_, review));
    print_goal();
    // A long list of moves would push the map of Ganeti's nodes off the first screen.
    out_ += map + html_overview(page_);
    print_warnings("warnings", "Warnings", other_warnings_of(plan_));
    // The banner already has all totals of a database.
    if (!has_operator(plan_.system)) print_cards();
    // The picture of a roll already has the lowest margin of each wave.
    const bool folds_margins = plan_.system == plan::System::Pool && !plan_.weakest.empty();
    if (folds_margins) out_ += "<details class=\"more\"><summary>Margins by database</summary>\n";
    print_moments();
    if (folds_margins) out_ += "</details>\n";
    out_ += html_pods(plan_) + timeline;
    print_figures();
    print_steps();
    out_ += html_score(plan_);
    for (const Section& section : sections_of(plan_)) print_section(section);
    print_origin();
    return std::move(out_) + html_foot();
  }

 private:
  /// Whose plan this is, and of when: "hbal · group west · 2026-03-01T12:00:00Z".
  [[nodiscard]] std::string subject_line() const {
    std::string line = plan_.tool;
    if (const auto* facts = plan_.cluster.get<ValueMap>()) {
      for (const auto& [key, value] : *facts) {
        if (!contains(kIdentityKeys, key)) line += fmt::format(" · {} {}", key, value_text(value));
      }
    }
    return plan_.now.empty() ? line : line + " · " + plan_.now;
  }

  static std::string_view tone_of(const Verdict& verdict) {
    if (verdict.assessment.empty()) return "neutral";
    if (verdict.safety == Safety::Safe) return "safe";
    return verdict.safety == Safety::Caution ? "caution" : "unsafe";
  }

  void card(std::string_view word, std::string_view figure) {
    if (!figure.empty())
      out_ += fmt::format("<li><b>{}</b>{}</li>\n", html_text(figure), html_text(word));
  }
  void count_card(std::string_view word, const std::optional<std::int64_t>& count) {
    if (count && *count != 0) card(word, grouped(*count));
  }
  void print_cards() {
    const plan::Totals& totals = plan_.totals;
    out_ += "<h2>Totals</h2>\n<ul class=\"cards\" aria-label=\"totals\">\n";
    card(of_count(totals.steps, "step", "steps"), grouped(totals.steps));
    if (totals.phases > 0) {
      card(fmt::format("{}{}", phase_word(plan_.system), of_count(totals.phases, "", "s")),
           grouped(totals.phases));
    }
    if (totals.bytes.value_or(0) > 0) card("to copy", size_text(*totals.bytes));
    if (totals.seconds_at_least)
      card(is_estimated_in_full(plan_) || totals.seconds_expected ? "estimated time" : "at least",
           duration_text(totals.seconds_expected.value_or(*totals.seconds_at_least)));
    count_card("added", totals.added);
    count_card("removed", totals.removed);
    count_card("replaced", totals.replaced);
    count_card("restarted", totals.restarted);
    count_card("recreated", totals.recreated);
    count_card("moved", totals.moved);
    if (plan_.score) {
      card("score",
           fmt::format("{} → {}", fixed(plan_.score->before, 2), fixed(plan_.score->after, 2)));
    }
    out_ += "</ul>\n";
  }

  void print_consequences(const std::vector<Remark>& remarks) {
    if (remarks.empty()) return;
    out_ += "<h2>Consequences</h2>\n<dl class=\"moments\">\n";
    for (const Remark& one : remarks)
      out_ += fmt::format("<dt>{}</dt><dd>{}</dd>\n", one.label, html_text(one.text));
    out_ += "</dl>\n";
  }

  /// When least of something is left, and when most is there.
  void print_moments() {
    if (plan_.weakest.empty() && !plan_.totals.peak) return;
    out_ += "<dl class=\"moments\">\n";
    if (!plan_.weakest.empty()) {
      out_ += of_count(plan_.weakest.size(), "<dt>Lowest margin</dt>", "<dt>Lowest margins</dt>");
      for (const plan::Weakest& weakest : plan_.weakest) {
        const auto* left = weakest.left.get<std::int64_t>();
        out_ += fmt::format("<dd{}>{}</dd>", left != nullptr && *left < 0 ? " class=\"alarm\"" : "",
                            html_text(page_.names.shorten(weakest_text(weakest))));
      }
    }
    if (plan_.totals.peak)
      out_ += fmt::format("<dt>Peak</dt><dd>{}</dd>", html_text(peak_text(*plan_.totals.peak)));
    out_ += "</dl>\n";
  }

  /// "steps 1 to 4, 7": each end a link.
  static std::string step_links(std::vector<int> steps) {
    std::ranges::sort(steps);
    const auto link = [](int n) { return fmt::format("<a href=\"#s{0}\">{0}</a>", n); };
    std::string text = std::string(of_count(steps.size(), " step ", " steps "));
    for (std::size_t i = 0; i < steps.size(); ++i) {
      std::size_t last = i;
      while (last + 1 < steps.size() && steps[last + 1] == steps[last] + 1) ++last;
      text += (i == 0 ? "" : ", ") + link(steps[i]);
      if (last > i) text += (last == i + 1 ? ", " : " to ") + link(steps[last]);
      i = last;
    }
    return text;
  }

  void print_warnings(std::string_view id, std::string_view title,
                      const std::vector<plan::Warning>& warnings) {
    if (warnings.empty()) return;
    out_ += fmt::format("<h2 id=\"{}\">{}</h2>\n", id, title);
    std::vector<Box> boxes;
    for (const plan::Warning& warning : warnings) {
      const std::string severity(to_string(warning.severity));
      std::string text =
          fmt::format("<b>{}</b> {}", severity,
                      html_text(page_.names.shorten(warning_text(plan_.system, warning))));
      if (!warning.steps.empty())
        text += "<span class=\"where\">" + step_links(warning.steps) + "</span>";
      boxes.push_back({severity, warning.code, std::move(text)});
    }
    std::stable_partition(boxes.begin(), boxes.end(),
                          [](const Box& box) { return box.look != "note"; });
    out_ += html_boxes(boxes);
  }

  static std::string remark_line(const RemarkLine& line) {
    return fmt::format("<{0}>{1}</{0}>", line.is_command ? "pre" : "div", html_text(line.text));
  }

  void print_stages() {
    const std::vector<Remark> remarks = staging_remarks(plan_);
    if (!remarks.empty()) out_ += "<h2>Stages</h2>\n";
    for (const Remark& remark : remarks)
      out_ += fmt::format("<p><b>{}</b></p>\n{}\n", html_text(remark_text(remark)),
                          joined(remark.lines, "", remark_line));
  }

  void print_goal() {
    if (!plan_.goal) return;
    out_ += fmt::format("<h2>Goal</h2>\n<p>{}</p>\n{}\n", html_text(plan_.goal->text),
                        joined(goal_lines(*plan_.goal), "", remark_line));
  }

  void print_blocked() {
    if (plan_.blocked.empty()) return;
    std::vector<Box> boxes;
    for (const plan::Blocked& blocked : plan_.blocked) {
      std::string text = html_text(page_.names.shorten(cause_text(plan_, blocked)));
      std::vector<std::string> lines = cause_values(plan_, blocked);
      if (!blocked.gate.empty()) lines.push_back("Precondition: " + blocked.gate);
      if (!blocked.cycle.empty()) lines.push_back(deadlock_text(blocked));
      for (const std::string& line : lines) text += "<div>" + html_text(line) + "</div>";
      text += joined(remedy_lines(fixes_of(plan_, blocked)), "", remark_line);
      boxes.push_back({"danger", blocked.code, std::move(text)});
    }
    out_ += "<h2 id=\"blocked\">Why the plan is blocked</h2>\n" + html_boxes(boxes);
  }

  void print_navigation(bool has_map, bool has_timeline) {
    out_ += R"(<div class="find"><nav aria-label="parts of the page">)";
    if (!other_warnings_of(plan_).empty()) out_ += "<a href=\"#warnings\">Warnings</a> ";
    if (!plan_.pods.empty()) out_ += "<a href=\"#pods\">Pods</a> ";
    if (has_map) out_ += "<a href=\"#map\">Nodes</a> ";
    if (has_timeline) out_ += "<a href=\"#timeline\">Timeline</a> ";
    if (plan_.before.is_map() || plan_.after.is_map())
      out_ += "<a href=\"#figures\">Before and after</a> ";
    out_ += "<a href=\"#steps\">Steps</a> ";
    if (plan_.score && !plan_.score->metrics.empty()) out_ += "<a href=\"#score\">Score</a>";
    out_ += "</nav>" + html_filter(plan_) + "</div>\n";
  }

  void print_figures() {
    if (!plan_.before.is_map() && !plan_.after.is_map()) return;
    out_ += "<h2 id=\"figures\">Before and after</h2>\n";
    const std::string histograms = html_histograms(page_);
    const std::string charts = html_charts(page_);
    if (!histograms.empty() && plan_.before != plan_.after) {
      out_ +=
          "<p class=\"faint keys\" aria-hidden=\"true\"><i class=\"was\"></i>before &nbsp; <i "
          "class=\"is\"></i>after</p>\n";
    }
    out_ += histograms;
    out_ += charts.empty() ? std::string("<p>The counts and sizes stay the same.</p>\n") : charts;
  }

  void print_steps() {
    out_ += "<h2 id=\"steps\" tabindex=\"-1\">Steps</h2>\n";
    if (plan_.steps.empty()) {
      out_ += plan_.blocked.empty() ? "<p>There is nothing to do.</p>\n"
                                    : "<p>No step is possible.</p>\n";
    }
    out_ += html_steps(page_);
  }

  void print_section(const Section& section) {
    out_ += fmt::format("<h2>{}</h2>\n<ul>\n", section.title);
    for (const std::string& text : section.lines)
      out_ += "<li data-find>" + html_text(text) + "</li>\n";
    out_ += "</ul>\n";
  }
  void print_origin() {
    out_ += "<footer class=\"faint\">\n<h2>Inputs</h2>\n<p>";
    out_ += html_text(origin_text(plan_));
    if (!plan_.fingerprint.empty() &&
        origin_text(plan_).find(plan_.fingerprint) == std::string::npos)
      out_ += "<br>snapshot <code>" + html_text(plan_.fingerprint) + "</code>";
    for (const std::string_view key : kIdentityKeys) {
      if (const Value* id = plan_.cluster.find(key))
        out_ += fmt::format("<br>{} {}", key, html_text(value_text(*id)));
    }
    if (plan_.options.is_map() && plan_.options != Value::map())
      out_ += "<br>options: " + html_text(value_text(plan_.options));
    if (!page_.names.ending().empty())
      out_ += "<br>Only commands show the domain " + html_text(page_.names.ending());
    out_ += "</p>\n</footer>\n";
  }

  const PageView page_;
  const plan::Plan& plan_;
  std::string out_;
};

}  // namespace

std::string plan_to_html(const plan::Plan& plan) { return HtmlPrinter(plan).run(); }

namespace {

std::string reboot_groups_table(const PageView& page) {
  HtmlTable table({"group", "nodes that reboot together", "reboot starts at"}, {true, true, true});
  int groups = 0;
  for (const PhaseRange& phase : phases_of(page.plan)) {
    std::vector<std::string> nodes;
    int first = 0;
    for (std::size_t i = phase.first; i < phase.last; ++i) {
      const plan::Step& step = page.plan.steps[i];
      if (step.action != "reboot") continue;
      if (nodes.empty()) first = step.n;
      nodes.emplace_back(page.names.shown(step.subject.name));
    }
    if (nodes.empty()) continue;
    table.add({fmt::format("Group {}", ++groups), html_text(join(nodes, ", ")),
               fmt::format(R"(<a href="#s{0}">step {0}</a>)", first)});
  }
  return groups == 0 ? "" : "<h2 id=\"overview\">Reboot groups</h2>\n" + table.text();
}

std::string settings_list(const plan::Plan& plan) {
  if (!plan::has_operator(plan.system)) return "";
  std::string items;
  for (const plan::Difference& one : plan::differences_of(plan))
    items +=
        fmt::format("<li><code>{}</code></li>\n", html_text(with_arrows(difference_text(one))));
  return items.empty() ? "" : "<ul class=\"changes\">\n" + items + "</ul>\n";
}

}  // namespace

std::string html_overview(const PageView& page) {
  if (page.plan.steps.empty()) return "";
  if (page.plan.system == plan::System::Pool) return html_waves(page.plan);
  if (std::string groups = reboot_groups_table(page); !groups.empty()) return groups;
  std::string text = "<h2 id=\"overview\">Overview</h2>\n" + settings_list(page.plan);
  text += "<dl class=\"outline\">\n";
  const Outline outline = outline_of(page.plan);
  for (const OutlineItem& item : outline.items) {
    text += fmt::format("<dt><a href=\"#s{}\">{}</a></dt><dd>{}</dd>\n", item.first,
                        numbers_steps(page.plan) ? item.range() : std::string{item.sign},
                        html_text(page.names.shorten(item.text)));
  }
  return text + "</dl>\n";
}

// The page of a report without a plan: what was found, the nodes at a glance, the tables.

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

/// Each of several commands gets a line, so that they can be pasted.
std::string advice_html(const Finding& finding) {
  if (finding.commands.size() < 2)
    return "<div>What to do: " + html_text(finding.action) + "</div>";
  return "<pre>" + joined(finding.commands, "\n", html_text) + "</pre>";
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
    if (!finding.action.empty()) text += advice_html(finding);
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
    const std::string title = html_text(capitalized(key_words(data.name)));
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
