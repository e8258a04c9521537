// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/decimal.hpp"
#include "ballast/core/words.hpp"
#include "ballast/report/render.hpp"

#include "../effort.hpp"
#include "../review.hpp"
#include "../sentences.hpp"
#include "ballast/core/units.hpp"
#include "ballast/report/cause_words.hpp"
#include "ballast/report/facts.hpp"
#include "ballast/report/verdict.hpp"
#include "ballast/report/words.hpp"
#include "charts.hpp"
#include "map.hpp"
#include "names.hpp"
#include "overview.hpp"
#include "page.hpp"
#include "steps.hpp"
#include "timeline.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::report {
namespace {

class HtmlPrinter {
 public:
  explicit HtmlPrinter(const plan::Plan& plan) : page_(plan), plan_(plan) {}

  std::string run() {
    const Verdict verdict = verdict_of(plan_);
    out_ = html_head(plan_.tool + ": " + verdict.goal);
    out_ += html_verdict(subject_line(), tone_of(verdict), with_arrows(verdict.goal),
                         assessment_text(verdict), verdict.effort);
    const std::string map = html_map(page_);
    print_navigation(!map.empty());
    print_warnings("dangers", "Dangers", dangers_of(plan_));
    print_blocked();
    out_ += html_overview(page_);
    print_warnings("warnings", "Warnings", other_warnings_of(plan_));
    print_cards();
    out_ += map;
    out_ += html_timeline(page_);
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
      for (const auto& [key, value] : *facts)
        line += fmt::format(" · {} {}", key, value_text(value));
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
      card(is_estimated_in_full(plan_) ? "estimated time" : "at least",
           duration_text(*totals.seconds_at_least));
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
    print_moments();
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

  void print_blocked() {
    if (plan_.blocked.empty()) return;
    std::vector<Box> boxes;
    for (const plan::Blocked& blocked : plan_.blocked) {
      std::string text = html_text(page_.names.shorten(cause_text(plan_, blocked)));
      std::vector<std::string> lines = cause_values(plan_, blocked);
      if (!blocked.gate.empty()) lines.push_back("Precondition: " + blocked.gate);
      if (!blocked.cycle.empty()) lines.push_back(deadlock_text(blocked));
      for (const std::string& line : lines) text += "<div>" + html_text(line) + "</div>";
      for (const RemarkLine& line : remedy_lines(blocked))
        text +=
            fmt::format("<{0}>{1}</{0}>", line.is_command ? "pre" : "div", html_text(line.text));
      boxes.push_back({"danger", blocked.code, std::move(text)});
    }
    out_ += "<h2 id=\"blocked\">Why the plan is blocked</h2>\n" + html_boxes(boxes);
  }

  void print_navigation(bool has_map) {
    out_ += R"(<div class="find"><nav aria-label="parts of the page">)";
    if (!other_warnings_of(plan_).empty()) out_ += "<a href=\"#warnings\">Warnings</a> ";
    if (has_map) out_ += "<a href=\"#map\">Nodes</a> ";
    if (plan_.steps.size() > 1) out_ += "<a href=\"#timeline\">Timeline</a> ";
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

}  // namespace ballast::report
