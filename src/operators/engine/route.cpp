// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/route.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/plan/changes.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "operators/engine/route_parts.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <cassert>
#include <deque>
#include <fmt/format.h>
#include <memory>
#include <set>
#include <tuple>

namespace ballast::engine {
namespace {

/// A plan counts once, and so does writing and reading a state.
std::ptrdiff_t trial_budget(const plan::Plan& rejected) {
  constexpr std::ptrdiff_t kPodTrials = 3000;
  return std::clamp<std::ptrdiff_t>(kPodTrials / (std::ssize(rejected.pods) + 1), 16, 64);
}

struct RouteLeg {
  StageEdit edit;
  std::string text;
  report::Level level = report::Level::Safe;
  std::shared_ptr<const PlannedStage> stage;
};

struct FoundRoute {
  std::vector<RouteLeg> legs;
  std::vector<std::string> ends{};

  [[nodiscard]] report::Level level() const {
    return std::ranges::max(mapped(legs, &RouteLeg::level));
  }

  [[nodiscard]] auto cost() const {
    const auto bytes = [](const RouteLeg& leg) { return leg.stage->plan.totals.bytes.value_or(0); };
    return std::tuple(legs.size(), ends.size(), level() > report::Level::NoDanger,
                      sum_of(legs, bytes));
  }
};

/// The stages that may follow `done`, the most promising first.
std::vector<PartSet> next_stages(const Division& division, PartSet done) {
  PartSet required = 0;
  std::vector<std::size_t> ready;
  for (std::size_t i = 0; i < division.parts.size(); ++i) {
    const EditPart& part = division.parts[i];
    if ((done >> i & 1U) != 0 || (part.follows & ~done) != 0) continue;
    ready.push_back(i);
    if (part.must_be_first) required |= PartSet{1} << i;
  }
  std::ranges::stable_sort(ready, {}, [&](std::size_t i) { return division.parts[i].kind; });
  const auto singles = mapped(ready, [](std::size_t i) { return PartSet{1} << i; });
  const PartSet all = sum_of(singles);

  std::vector<PartSet> stages;
  const auto offer = [&](PartSet stage) { append_once(stages, stage | required); };
  for (std::size_t count = singles.size(); count > 0; --count)
    offer(sum_of(std::span(singles).first(count)));
  for (const PartSet single : singles) offer(all & ~single);
  std::ranges::for_each(singles, offer);
  std::erase(stages, PartSet{0});
  return stages;
}

/// Empty if the part does not assign the field, or if the value is free text.
std::string typed_value_in(const EditPart& part, const std::string& path) {
  std::string value;
  for (const Assignments* sets : {&part.manifest_sets, &part.sets, &part.peer_sets}) {
    for (const std::string& assignment : *sets) {
      if (assignment.starts_with(path + "=")) value = assignment.substr(path.size() + 1);
    }
  }
  return is_typed_value("spec." + path, value) ? value : "";
}

/// It has no free text of the manifest, so a pull request's comment can show it.
std::string stage_text(const Division& division, PartSet stage) {
  std::vector<std::string> clauses;
  std::vector<std::string> objects;
  std::vector<std::string> assignments;
  std::vector<std::string> fields;
  for (std::size_t i = 0; i < division.parts.size(); ++i) {
    if ((stage >> i & 1U) == 0) continue;
    const EditPart& part = division.parts[i];
    for (const std::string& path : part.paths) {
      if (std::ranges::any_of(objects,
                              [&](const std::string& object) { return path.starts_with(object); }))
        continue;
      if (path.ends_with('.')) {
        objects.push_back(path);
        clauses.push_back(fmt::format(
            "{} {}", part.kind == PartKind::Reduction ? "scale in" : "add", trimmed(path, ".")));
        continue;
      }

      const std::string field = plan::short_path(path.starts_with("spec.") ? path : "spec." + path);
      if (const std::string value = typed_value_in(part, path); !value.empty()) {
        append_once(assignments, fmt::format("{}={}", field, value));
      } else {
        append_once(fields, field);
      }
    }
  }

  if (!assignments.empty()) clauses.push_back("set " + listed(assignments, 4));
  if (!fields.empty()) clauses.push_back("change " + listed(fields, 4));
  return report::joined_with_and(clauses);
}

class RouteSearch {
 public:
  RouteSearch(const Query& start, const Planner& planner, const Response& rejected)
      : start_(start),
        planner_(planner),
        rejected_(rejected),
        review_(report::review_of(rejected.plan.value())),
        budget_(trial_budget(*rejected.plan)) {}

  std::optional<FoundRoute> run() {
    const std::vector<Division> divisions = divisions_of(start_.request, rejected_);
    // An alternative has a fixed order and costs few trials. They get slower, so the first that
    // works is enough.
    for (const Division& alternative : std::span(divisions).subspan(1)) {
      if (!best_) search(alternative);
    }
    if (review_.level >= report::Level::Unsafe) search(divisions.front());
    return std::move(best_);
  }

 private:
  struct Node {
    PartSet done;
    Query query;
    std::vector<RouteLeg> legs{};
  };

  void search(const Division& division) {
    // An object that the edit deletes is emptied instead, which can be a route by itself.
    const Node root{0, start_};
    if (!division.ends.empty()) finish(division, root);

    std::set<PartSet> reached{division.all()};
    for (std::deque<Node> queue{root}; !queue.empty(); queue.pop_front()) {
      const Node& node = queue.front();
      for (const PartSet next : next_stages(division, node.done)) {
        if (budget_ <= 0 || (best_ && best_->legs.size() < node.legs.size() + 2)) return;
        if (reached.contains(node.done | next)) continue;
        auto child = advance(division, node, next);
        if (!child) continue;

        reached.insert(child->done);
        finish(division, *child);
        queue.push_back(std::move(*child));
      }
    }
  }

  /// None if the stage is rejected.
  std::optional<Node> advance(const Division& division, const Node& node, PartSet next) {
    const bool is_last = (node.done | next) == division.all();
    const StageEdit edit = division.stage(node.done, next);
    const Query query = node.query.with_edit(edit).as_trial(!is_last);
    --budget_;
    Answer answer = planner_(query);
    if (!answer) return std::nullopt;
    const report::Review review = report::review_of(answer->plan.value());
    if (!is_acceptable(*answer->plan, review) ||
        contains(answer->plan->assumptions, division.avoids, &plan::CodedText::code))
      return std::nullopt;

    if (!is_last) --budget_;
    Node child{node.done | next, is_last ? query : query.after(*answer), node.legs};
    child.legs.push_back({edit, stage_text(division, next), review.level,
                          std::make_shared<const PlannedStage>(
                              PlannedStage{std::move(*answer->plan), std::move(answer->edit)})});
    return child;
  }

  /// A stage must not pass because the operator skips it, or because it merely inherits a danger
  /// that an earlier stage has caused.
  [[nodiscard]] bool is_acceptable(const plan::Plan& stage, const report::Review& review) const {
    const auto is_new_danger = [&](const report::Judged& check) {
      return check.is_danger &&
             std::ranges::none_of(review_.by_cause, [&](const report::Judged& known) {
               return known.cause == check.cause && (known.is_preexisting || known.is_worsened);
             });
    };
    return review.level < report::Level::Unsafe && stage.result != plan::Outcome::Skipped &&
           !is_postponed(stage) && std::ranges::none_of(review.by_cause, is_new_danger);
  }

  void finish(const Division& division, const Node& node) {
    const PartSet rest = division.all() & ~node.done;
    if (!contains(next_stages(division, node.done), rest)) return;
    auto end = advance(division, node, rest);
    if (!end) return;

    FoundRoute route{std::move(end->legs), division.ends};
    if (route.ends.empty()) route.ends = other_values(route.legs.back().stage->edit);
    if (!best_ || route.cost() < best_->cost()) best_ = std::move(route);
  }

  /// An added object starts as a copy of another one, so its values depend on its stage.
  [[nodiscard]] std::vector<std::string> other_values(const EditFacts& end) const {
    std::vector<std::string> paths;
    for (const EditedObject& desired : rejected_.edit.objects) {
      const EditedObject* reached = find_by(end.objects, desired.prefix, &EditedObject::prefix);
      if (reached != nullptr && desired.before.is_null())
        append_all(paths, mapped(field_changes(desired.prefix, desired.after(), reached->after()),
                                 &FieldChange::path));
    }
    if (paths.empty()) return {};
    return {fmt::format("{} {}", listed(paths),
                        of_count(paths.size(), "has another value", "have other values"))};
  }

  const Query& start_;
  const Planner& planner_;
  const Response& rejected_;
  report::Review review_;
  std::ptrdiff_t budget_;
  std::optional<FoundRoute> best_;
};

std::string route_text(const FoundRoute& route) {
  const report::Level level = std::ranges::max(mapped(route.legs, [](const RouteLeg& leg) {
    return report::shown_level(report::review_of(leg.stage->plan));
  }));
  std::string text =
      route.legs.size() == 1 ? "" : fmt::format("use {} stages: ", route.legs.size());
  text += fmt::format("first {} (verdict: {})", joined(route.legs, "; then ", &RouteLeg::text),
                      report::verdict_label(level));
  if (!route.ends.empty()) text += ". The result differs from your edit: " + join(route.ends, "; ");
  return text;
}

}  // namespace

std::vector<PlannedStage> add_route(const Query& query, const Planner& planner,
                                    Response& rejected) {
  // A new cluster has no state to start from.
  if (std::ranges::all_of(rejected.edit.objects, &doc::Tree::is_null, &EditedObject::before))
    return {};

  Query start = query;
  if (query.request.command_omits_capture) {
    Assignments assignments = captured_assignments(query.inputs);
    append_all(assignments, query.request.sets);
    start =
        query.without_edit().with_edit({.sets = assignments, .peer_sets = query.request.peer_sets});
  }
  const std::optional<FoundRoute> found = RouteSearch(start, planner, rejected).run();
  if (!found) return {};

  plan::Route route{.text = route_text(*found), .end_differs = !found->ends.empty()};
  if (!query.inputs.later_stages.empty()) route.text += ". Add your later stages to the command";
  const auto options_of = [](const RouteLeg& leg) { return stage_options(leg.edit); };
  const std::string options = joined(found->legs, " --then ", options_of);
  route.command = trimmed(fmt::format("{} {}", query.request.command, trimmed(options)));
  for (const RouteLeg& leg : found->legs)
    route.stages.push_back(
        {leg.edit.sets, leg.edit.peer_sets, std::string(report::verdict_word(leg.level))});

  rejected.plan.value().route = std::move(route);
  return mapped(found->legs, [](const RouteLeg& leg) { return *leg.stage; });
}

}  // namespace ballast::engine
