// SPDX-License-Identifier: BSD-2-Clause
// The steps of a plan on an HTML page, and their timeline.
#include "report/html/steps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "plan/estimate.hpp"
#include "report/html/page.hpp"
#include "report/text/summary.hpp"
#include "report/text/words.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::report {
namespace {

/// More steps than that are folded, into about that many folds.
constexpr std::size_t kMostOpenSteps = 50;
constexpr std::size_t kFolds = 30;
/// Beyond this many, commands that only look are left to the shell form.
constexpr std::size_t kMostWithChecks = 1000;

std::vector<std::string> actions_of(const plan::Plan& plan) {
  std::vector<std::string> actions;
  for (const plan::Step& step : plan.steps) actions.push_back(step.action);
  std::ranges::sort(actions);
  actions.erase(std::unique(actions.begin(), actions.end()), actions.end());
  return actions;
}

std::string phases_text(const plan::Plan& plan, int first, int last) {
  std::string word(phase_word(plan.system));
  word.front() = static_cast<char>(word.front() - 'a' + 'A');
  if (first == last) return fmt::format("{} {}", word, first);
  return fmt::format("{}s {} to {}", word, first, last);
}

class StepsPrinter {
 public:
  explicit StepsPrinter(const PageView& page)
      : plan_(page.plan),
        names_(page.names),
        actions_(actions_of(page.plan)),
        has_checks_(page.plan.steps.size() <= kMostWithChecks) {}

  std::string run() {
    const std::vector<PhaseRange> phases = phases_of(plan_);
    const bool is_folded = plan_.steps.size() > kMostOpenSteps;
    const std::size_t together = is_folded ? (phases.size() + kFolds - 1) / kFolds : 1;
    if (!has_checks_) {
      out_ +=
          "<p class=\"faint\">This report omits the commands that check and wait. "
          "Use --format shell to see them.</p>\n";
    }
    if (!is_folded && plan_.steps.size() > 1 && phases.size() == plan_.steps.size())
      return single_steps();
    for (std::size_t i = 0; i < phases.size(); i += together) {
      const std::size_t last = std::min(i + together, phases.size()) - 1;
      if (is_folded) {
        fold(phases[i], phases[last]);
      } else {
        section(phases[i]);
      }
    }
    return std::move(out_);
  }

 private:
  /// Where each step is a phase of its own, headings between them would say nothing.
  std::string single_steps() {
    out_ += "<p class=\"faint\">The steps run one after another.</p>\n<ol class=\"steps\">\n";
    for (const plan::Step& step : plan_.steps) print(step);
    out_ += "</ol>\n";
    return std::move(out_);
  }

  static std::string count_text(std::size_t count) {
    return fmt::format("{} {}", grouped(static_cast<std::int64_t>(count)),
                       of_count(count, "step", "steps"));
  }

  void fold(const PhaseRange& first, const PhaseRange& last) {
    std::int64_t bytes = 0;
    for (std::size_t i = first.first; i < last.last; ++i)
      bytes += plan_.steps[i].cost.bytes.value_or(0);
    out_ += fmt::format(
        "<details class=\"more phase\"><summary>{} <span "
        "class=\"faint\">{}{}</span></summary>\n<ol class=\"steps\">\n",
        phases_text(plan_, first.phase, last.phase), count_text(last.last - first.first),
        bytes > 0 ? ", " + size_text(bytes) + " to copy" : "");
    for (std::size_t i = first.first; i < last.last; ++i) print(plan_.steps[i]);
    out_ += "</ol></details>\n";
  }

  void section(const PhaseRange& range) {
    out_ += fmt::format("<section class=\"phase\"><h3>{}</h3><ol class=\"steps\">\n",
                        phases_text(plan_, range.phase, range.phase));
    for (std::size_t i = range.first; i < range.last; ++i) print(plan_.steps[i]);
    out_ += "</ol></section>\n";
  }

  /// Instances need no noun, and neither does a subject whose action has one: "restart-pod".
  static std::string shown_subject(const plan::Step& step) {
    if (step.subject.kind == "instance") return step.subject.name;
    return step_title(step, step.subject).substr(step.action.size() + 1);
  }

  /// The subject stands for its targets.
  static std::string others_text(const plan::Step& step) {
    const auto others = std::ranges::count_if(step.targets, [&](const plan::Subject& target) {
      return target.name != step.subject.name;
    });
    return others == 0 ? "" : fmt::format(" and {} more", others);
  }

  void print(const plan::Step& step) {
    const auto kind = std::ranges::lower_bound(actions_, step.action) - actions_.begin();
    out_ += fmt::format(
        "<li id=\"s{0}\" data-k=\"{1}\"><details><summary><b>{0}</b> <span>{2} "
        "<b>{3}</b>{4}</span>",
        step.n, kind, html_text(key_in_words(step.action)),
        html_text(names_.shorten(shown_subject(step))), others_text(step));
    if (const std::string placement = placement_text(step); !placement.empty()) {
      out_ += fmt::format(" <span>{}</span>", html_text(with_arrows(names_.shorten(placement))));
    }
    if (step.cost.bytes.value_or(0) > 0)
      out_ += fmt::format(" <i>{}</i>", size_text(*step.cost.bytes));
    if (!step.risks.empty()) out_ += " <span class=\"tag alarm\">risk</span>";
    out_ += "</summary>";
    print_facts(step);
    print_commands(step);
    out_ += "</details></li>\n";
  }

  void print_facts(const plan::Step& step) {
    const std::vector<Fact> facts = facts_of(step);
    for (const Fact& fact : facts) {
      if (fact.kind != FactKind::Substep) print_fact(fact);
    }
    if (step.substeps.empty()) return;
    out_ += "<ul>";
    for (const Fact& fact : facts) {
      if (fact.kind == FactKind::Substep) out_ += "<li>" + html_text(fact.text) + "</li>";
    }
    out_ += "</ul>";
  }

  void print_fact(const Fact& fact) {
    const std::string_view look = is_alarm(fact.kind)          ? " class=\"alarm\""
                                  : fact.kind == FactKind::Why ? " class=\"why\""
                                                               : "";
    std::string_view word;
    std::string_view colon;
    if (fact.kind == FactKind::Target || fact.kind == FactKind::Wait) {
      word = word_of(fact.kind);
      colon = " ";
    } else if (is_alarm(fact.kind) || fact.kind == FactKind::Change) {
      word = word_of(fact.kind);
      colon = ": ";
    }
    const bool has_arrows = fact.kind == FactKind::Cost || fact.kind == FactKind::Change;
    const std::string text = names_.shorten(fact.text);
    out_ += fmt::format("<p{}>{}{}{}</p>", look, word, colon,
                        html_text(has_arrows ? with_arrows(text) : text));
  }

  void print_commands(const plan::Step& step) {
    std::string lines;
    const auto add = [&](std::string_view word, std::string_view text, bool is_run) {
      if (!lines.empty()) lines += '\n';
      lines += is_run ? html_text(text) : fmt::format("<i># {}: {}</i>", word, html_text(text));
    };
    for (const plan::Command& command : step.commands) {
      if (command.use == plan::CommandUse::Check && !has_checks_) continue;
      add(command_word(plan_.system, step, command.use), command.text,
          command.use == plan::CommandUse::Hand &&
              (is_run_by_user(plan_.system) || is_by_hand(step)));
    }
    for (const plan::Gate& gate : step.done_when) {
      add("done when", names_.shorten(gate.text), false);
      if (has_checks_) add("", gate.command, true);
    }
    if (!lines.empty()) out_ += "<pre>" + lines + "</pre>";
  }

  const plan::Plan& plan_;
  const ShortNames& names_;
  const std::vector<std::string> actions_;
  const bool has_checks_;
  std::string out_;
};

}  // namespace

std::string with_arrows(std::string text) {
  constexpr std::string_view kAscii = " -> ";
  for (std::size_t at = text.find(kAscii); at != std::string::npos; at = text.find(kAscii, at))
    text.replace(at, kAscii.size(), " → ");
  return text;
}

std::string html_filter(const plan::Plan& plan) {
  if (plan.steps.size() < 2) return "";
  std::string text =
      "<div class=\"search\" role=\"search\" hidden><label for=\"find\">Find</label><input "
      "id=\"find\" type=\"search\" autocomplete=\"off\" spellcheck=\"false\" "
      "placeholder=\"instance, "
      "node or text (press /)\"><label for=\"kind\">Kind</label><select id=\"kind\"><option "
      "value=\"\">all</option>";
  const std::vector<std::string> actions = actions_of(plan);
  for (std::size_t i = 0; i < actions.size(); ++i)
    text += fmt::format("<option value=\"{}\">{}</option>", i, html_text(key_in_words(actions[i])));
  return text +
         "</select><button id=\"unfold\" type=\"button\">Unfold all</button><span id=\"found\" "
         "role=\"status\" "
         "class=\"faint\"></span></div>\n";
}

std::string html_steps(const PageView& page) { return StepsPrinter(page).run(); }

// When each step of a plan runs, at the earliest, and on which lanes it is drawn.

struct Span {
  std::size_t step = 0;  ///< index into Plan::steps
  double begin = 0;
  double end = 0;
  bool is_unprotected = false;  ///< something has less redundancy while it runs
};

struct Lane {
  std::string name;
  std::vector<Span> spans;  ///< by begin
};

struct Timeline {
  bool is_seconds = false;  ///< begin and end are seconds; else bytes
  double length = 0;
  std::vector<Lane> lanes;       ///< those with most to do first, at most kMostLanes
  std::vector<Span> waits;       ///< in seconds only; `step` is the one that waits
  std::size_t hidden_lanes = 0;  ///< lanes beyond
  static constexpr std::size_t kMostLanes = 40;
};

/// Phases follow each other, and none begins before the planner says that it can. Steps of a phase
/// begin together, each after its own waits; those of one FoundationDB reconcile follow each other.
/// In a plan that runs by dependencies, each step begins as soon as that schedule allows.
/// A step of unknown length is drawn just wide enough to be seen.
Timeline timeline_of(const plan::Plan& plan);

namespace {

std::int64_t wait_seconds(const plan::Step& step) {
  std::int64_t seconds = 0;
  for (const plan::Wait& wait : step.waits_for)
    seconds = std::max(seconds, wait.seconds_at_least.value_or(0));
  return seconds;
}

void add_names(const Value& placement, std::set<std::string>& names) {
  const auto* keys = placement.get<ValueMap>();
  if (keys == nullptr) return;
  for (const auto& [key, value] : *keys) {
    if (const auto* name = value.get<std::string>(); name != nullptr && !name->empty())
      names.insert(*name);
  }
}

/// Where the inventory says that an object was: its first node.
Value place_of(const plan::Plan& plan, const plan::Subject& subject) {
  const Value* kind = plan.objects.find(subject.kind);
  const Value* object = kind == nullptr ? nullptr : kind->find(subject.name);
  const Value* node = object == nullptr ? nullptr : object->find("primary");
  return node == nullptr ? Value() : Value::map().set("primary", *node);
}

/// Nodes whose figures the step changes or that it copies between; else the group or the kind of
/// what it is about.
std::set<std::string> lanes_of(const plan::Plan& plan, const plan::Step& step) {
  std::set<std::string> names;
  if (!plan::has_operator(plan.system)) {
    if (step.subject.kind == "node") names.insert(step.subject.name);
    add_names(step.from, names);
    add_names(step.to, names);
    for (const plan::Link& link : step.cost.links) names.insert({link.from, link.to});
    if (names.empty()) add_names(place_of(plan, step.subject), names);
  }
  const auto add_group = [&](const plan::Subject& subject) {
    names.insert(subject.group.empty() ? key_in_words(subject.kind) : subject.group);
  };
  if (names.empty()) {
    add_group(step.subject);
    for (const plan::Subject& target : step.targets) add_group(target);
  }
  return names;
}

class Scheduler {
 public:
  explicit Scheduler(const plan::Plan& plan) : plan_(plan) {
    timeline_.is_seconds =
        plan.totals.seconds_at_least.value_or(0) > 0 ||
        std::ranges::any_of(plan.steps, [](const plan::Step& step) {
          return step.cost.seconds_at_least.value_or(0) > 0 || wait_seconds(step) > 0;
        });
    double sum = 0;
    for (const plan::Step& step : plan.steps) sum += known_width(step);
    if (timeline_.is_seconds)
      sum = std::max(sum, static_cast<double>(plan.totals.seconds_at_least.value_or(0)));
    // Together, the minimum widths must not distort the axis much.
    least_ = sum > 0 ? sum / std::max(120.0, 4 * static_cast<double>(plan.steps.size())) : 1;
  }

  Timeline run() {
    double now = 0;
    const std::int64_t parallel = plan::parallel_copies(plan_);
    if (parallel > 0) {
      auto tasks = plan::tasks_of(
          plan_, [&](const plan::Step& step) { return std::max(known_width(step), least_); });
      now = plan::schedule(tasks, parallel);
      for (std::size_t i = 0; i < tasks.size(); ++i) place(i, tasks[i].start);
    }
    for (const PhaseRange& range : parallel > 0 ? std::vector<PhaseRange>() : phases_of(plan_)) {
      if (timeline_.is_seconds) {
        const plan::Step& first = plan_.steps[range.first];
        const auto earliest = static_cast<double>(plan::earliest_seconds(first));
        add_wait(range.first, now, earliest);
        now = std::max(now, earliest);
      }
      double end = now;
      for (std::size_t i = range.first; i < range.last; ++i)
        end = std::max(end, place(i, plan_.system == plan::System::Fdb ? end : now));
      now = end;
    }
    const auto total = static_cast<double>(plan_.totals.seconds_at_least.value_or(0));
    timeline_.length = timeline_.is_seconds ? std::max(now, total) : now;
    keep_busiest();
    return std::move(timeline_);
  }

 private:
  [[nodiscard]] double known_width(const plan::Step& step) const {
    return static_cast<double>(timeline_.is_seconds ? step.cost.seconds_at_least.value_or(0)
                                                    : step.cost.bytes.value_or(0));
  }

  void add_wait(std::size_t step, double begin, double end) {
    if (timeline_.is_seconds && end > begin) timeline_.waits.push_back({step, begin, end});
  }

  /// Returns the end of the step.
  double place(std::size_t i, double now) {
    const plan::Step& step = plan_.steps[i];
    const double wait = timeline_.is_seconds ? static_cast<double>(wait_seconds(step)) : 0;
    if (step.action == "wait") {
      // If the planner gives the start of a wait, its end does not depend on the drawn widths.
      const auto start = static_cast<double>(plan::earliest_seconds(step));
      const double length = std::max(wait, known_width(step));
      const double end = std::max(now, (plan_.system == plan::System::Fdb ? start : now) + length);
      add_wait(i, now, end);
      return end;
    }
    const double begin = now + wait;
    add_wait(i, now, begin);
    const double end = begin + std::max(known_width(step), least_);
    for (const std::string& name : lanes_of(plan_, step))
      lanes_[name].push_back({i, begin, end, !step.unprotected.empty()});
    return end;
  }

  void keep_busiest() {
    std::vector<Lane> lanes;
    for (auto& [name, spans] : lanes_) lanes.push_back({name, std::move(spans)});
    const auto busy = [](const Lane& lane) {
      double sum = 0;
      for (const Span& span : lane.spans) sum += span.end - span.begin;
      return sum;
    };
    std::ranges::stable_sort(lanes,
                             [&](const Lane& a, const Lane& b) { return busy(a) > busy(b); });
    if (lanes.size() > Timeline::kMostLanes) {
      timeline_.hidden_lanes = lanes.size() - Timeline::kMostLanes;
      lanes.resize(Timeline::kMostLanes);
    }
    timeline_.lanes = std::move(lanes);
  }

  const plan::Plan& plan_;
  Timeline timeline_;
  double least_ = 1;
  std::map<std::string, std::vector<Span>> lanes_;
};

}  // namespace

Timeline timeline_of(const plan::Plan& plan) { return Scheduler(plan).run(); }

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
  std::int64_t seconds = plan.totals.seconds_at_least.value_or(0);
  if (plan::is_paced(plan)) seconds = plan.totals.seconds_expected.value_or(seconds);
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
  // An operator's own waits say little about the duration, unless the copies have times too.
  if (plan.steps.size() < 2 || (has_operator(plan.system) && !has_copy_times(plan))) return "";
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
