// SPDX-License-Identifier: BSD-2-Clause
#include "timeline.hpp"

#include "ballast/plan/estimate.hpp"
#include "ballast/report/words.hpp"
#include "page.hpp"
#include "schedule.hpp"

#include "ballast/core/words.hpp"
#include "ballast/report/outline.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace ballast::report {
namespace {

constexpr double kWidth = 1000;  ///< of the drawing; the page stretches it
constexpr int kLane = 14;        ///< height of one
/// Beyond this many spans they are drawn without links and words of their own.
constexpr std::size_t kMostLinked = 400;

/// As many as the style has.
constexpr std::size_t kColours = 12;

/// Each kind of step has a colour, in the order of first appearance. Bookkeeping shares one.
class Kinds {
 public:
  explicit Kinds(const plan::Plan& plan) {
    for (const plan::Step& step : plan.steps) {
      if (step.action == "wait") continue;
      has_minor_ = has_minor_ || is_bookkeeping(step.action);
      if (!is_bookkeeping(step.action)) number_of_.try_emplace(step.action, number_of_.size());
      ++(step.unprotected.empty() ? protected_steps_ : unprotected_steps_);
    }
  }
  /// The CSS class.
  [[nodiscard]] std::string colour(const std::string& action) const {
    const auto known = number_of_.find(action);
    return known == number_of_.end() ? "minor" : fmt::format("k{}", known->second % kColours);
  }
  /// A mark on every bar would say nothing.
  [[nodiscard]] bool marks_redundancy() const { return protected_steps_ > 0; }

  [[nodiscard]] std::string key() const {
    const auto entry = [](const std::string& look, const std::string& words) {
      return fmt::format("<span><i class=\"{}\"></i>{}</span> ", look, html_text(words));
    };
    std::vector<std::string> entries(number_of_.size());
    for (const auto& [action, number] : number_of_)
      entries[number] = entry(colour(action), key_in_words(action));
    if (has_minor_) entries.push_back(entry("minor", "bookkeeping"));
    if (unprotected_steps_ > 0) {
      entries.push_back(marks_redundancy() ? entry("bare-key", "reduced redundancy")
                                           : "Every step reduces redundancy while it runs.");
    }
    return fmt::format("<p class=\"key-line\">{}</p>\n", fmt::join(entries, ""));
  }

 private:
  std::map<std::string, std::size_t> number_of_;
  bool has_minor_ = false;
  std::size_t protected_steps_ = 0;
  std::size_t unprotected_steps_ = 0;
};

class Drawing {
 public:
  Drawing(const plan::Plan& plan, const Timeline& timeline, const Kinds& kinds)
      : plan_(plan), kinds_(kinds), scale_(timeline.length > 0 ? kWidth / timeline.length : 1) {
    std::size_t spans = 0;
    for (const Lane& lane : timeline.lanes) spans += lane.spans.size();
    is_linked_ = spans <= kMostLinked;
  }

  [[nodiscard]] std::string lane(const Lane& lane) const {
    return is_linked_ ? linked(lane) : merged(lane);
  }

  [[nodiscard]] std::string waits(const std::vector<Span>& spans) const {
    std::string text;
    for (const Span& span : spans) {
      text += fmt::format(
          R"(<rect class="waiting" {} y="2" height="10"><title>step {} waits</title></rect>)",
          box(span), plan_.steps[span.step].n);
    }
    return text;
  }

 private:
  [[nodiscard]] std::string box(const Span& span) const {
    return fmt::format(R"(x="{:.1f}" width="{:.1f}")", span.begin * scale_,
                       std::max(1.0, (span.end - span.begin) * scale_ - 0.6));
  }

  [[nodiscard]] std::string linked(const Lane& lane) const {
    std::string text;
    for (const Span& span : lane.spans) {
      const plan::Step& step = plan_.steps[span.step];
      const std::string cost = cost_text(step.cost);
      text += fmt::format(
          "<a href=\"#s{0}\"><title>step {0}: {1} {2}{3}{4}</title><rect class=\"{5}\" {6} "
          "y=\"2\" "
          "height=\"10\"/>",
          step.n, html_text(key_in_words(step.action)), html_text(subject_text(step.subject)),
          cost.empty() ? "" : ": ", html_text(cost), kinds_.colour(step.action), box(span));
      if (span.is_unprotected && kinds_.marks_redundancy())
        text += fmt::format(R"(<rect class="bare" {} y="12" height="2"/>)", box(span));
      text += "</a>";
    }
    return text;
  }

  [[nodiscard]] std::string merged(const Lane& lane) const {
    std::map<std::string, std::string> paths;
    std::string bare;
    for (const Span& span : lane.spans) {
      const double width = std::max(1.0, (span.end - span.begin) * scale_ - 0.6);
      paths[kinds_.colour(plan_.steps[span.step].action)] +=
          fmt::format("M{0:.1f} 2h{1:.1f}v10h-{1:.1f}z", span.begin * scale_, width);
      if (span.is_unprotected && kinds_.marks_redundancy())
        bare += fmt::format("M{0:.1f} 12h{1:.1f}v2h-{1:.1f}z", span.begin * scale_, width);
    }
    std::string text;
    for (const auto& [colour, path] : paths)
      text += fmt::format(R"(<path class="{}" d="{}"/>)", colour, path);
    if (!bare.empty()) text += fmt::format(R"(<path class="bare" d="{}"/>)", bare);
    return text;
  }

  const plan::Plan& plan_;
  const Kinds& kinds_;
  double scale_;
  bool is_linked_ = true;
};

/// Labels at the start, the quarters and the end. They follow the plan's total, because short steps
/// are drawn wider than they are.
std::string axis_labels(const plan::Plan& plan, const Timeline& timeline) {
  const std::int64_t seconds = plan.totals.seconds_at_least.value_or(0);
  if (!timeline.is_seconds || seconds <= 0)
    return fmt::format("<span>step 1</span><span>step {}</span>", plan.steps.back().n);
  std::string text;
  for (std::int64_t quarter = 0; quarter <= 4; ++quarter) {
    const std::int64_t at = seconds / 4 * quarter + seconds % 4 * quarter / 4;
    text += fmt::format("<span>{}</span>", duration_text(at));
  }
  return text;
}

std::string lane_row(std::string_view name, const std::string& label, const std::string& drawing) {
  return fmt::format(
      R"(<li><span title="{0}">{0}</span><svg viewBox="0 0 {1} {2}" preserveAspectRatio="none" )"
      R"(role="img" aria-label="{3}"><path class="grid" d="M250 0v{2}M500 0v{2}M750 0v{2}"/>)"
      "{4}</svg></li>\n",
      html_text(name), kWidth, kLane, label, drawing);
}

std::string_view caption_of(const plan::Plan& plan, const Timeline& timeline) {
  if (timeline.is_seconds && plan::is_paced(plan))
    return "Times are estimates. Short steps are drawn wider than they are.";
  if (timeline.is_seconds)
    return "Times are lower bounds. Short steps are drawn wider than they are.";
  if (plan.totals.bytes.value_or(0) > 0)
    return "The width of a step shows the data that it copies. Add --rate for a time axis.";
  return "The steps are drawn in order. Their durations are not known.";
}

}  // namespace

std::string html_timeline(const PageView& page) {
  const plan::Plan& plan = page.plan;
  if (plan.steps.size() < 2) return "";
  const Timeline timeline = timeline_of(plan);
  if (timeline.lanes.empty()) return "";
  const Kinds kinds(plan);
  const Drawing drawing(plan, timeline, kinds);
  std::string text = fmt::format("<h2 id=\"timeline\">Timeline</h2>\n<p class=\"faint\">{}</p>\n",
                                 caption_of(plan, timeline));
  text += kinds.key() + "<ol class=\"lanes\">\n";
  for (const Lane& lane : timeline.lanes)
    text += lane_row(page.names.shown(lane.name), counted(lane.spans.size(), "step"),
                     drawing.lane(lane));
  if (!timeline.waits.empty())
    text +=
        lane_row("waiting", counted(timeline.waits.size(), "wait"), drawing.waits(timeline.waits));
  text += fmt::format("<li class=\"axis-line\"><span></span><p>{}</p></li>\n</ol>\n",
                      axis_labels(plan, timeline));
  if (timeline.hidden_lanes > 0) {
    text += fmt::format("<p class=\"faint\">{} less busy rows are not shown.</p>\n",
                        grouped(static_cast<std::int64_t>(timeline.hidden_lanes)));
  }
  return text;
}

}  // namespace ballast::report
