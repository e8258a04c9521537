// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/route.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "operators/engine/fixes.hpp"
#include "operators/engine/route_parts.hpp"
#include "operators/engine/stage_text.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>
#include <map>
#include <memory>
#include <set>

namespace ballast::engine {
namespace {

struct RouteLeg {
  StageEdit edit;
  std::string text;
  report::Level level = report::Level::Safe;
  std::shared_ptr<const PlannedStage> stage;
};

struct FoundRoute {
  std::vector<RouteLeg> legs;
  std::vector<std::string> ends{};
};

/// `stage` is the plan of the edit together with its fix, which may be empty.
RouteLeg leg_of(StageEdit edit, std::string text, TriedFix stage) {
  Response& response = *stage.response;
  append_all(edit.sets, stage.proposal.set);
  const report::Level level = report::review_of(response.plan.value()).level;
  return {std::move(edit), std::move(text), level,
          std::make_shared<const PlannedStage>(PlannedStage{
              std::move(*response.plan), std::move(response.edit), std::move(stage.proposal)})};
}

/// The stages that may follow `done`, the most promising first.
std::vector<PartSet> next_stages(const Division& division, PartSet done, bool tries_all_orders) {
  PartSet guards = 0;
  std::map<PartKind, PartSet> of_kind;
  std::vector<std::size_t> rest;
  for (std::size_t i = 0; i < division.parts.size(); ++i) {
    const EditPart& part = division.parts[i];
    if ((done >> i & 1U) != 0 || (part.follows & ~done) != 0) continue;
    of_kind[part.kind] |= PartSet{1} << i;
    if (part.must_be_first) guards |= PartSet{1} << i;
    if (part.kind > PartKind::Upgrade) rest.push_back(i);
  }
  std::ranges::stable_sort(rest, {}, [&](std::size_t i) { return division.parts[i].kind; });
  const auto singles = mapped(rest, [](std::size_t i) { return PartSet{1} << i; });
  const PartSet all = sum_of(singles);

  std::vector<PartSet> stages;
  const auto offer = [&](PartSet stage) {
    if (stage != 0) append_once(stages, stage | guards);
  };
  offer(lookup(of_kind, PartKind::Prerequisite));
  if (const PartSet upgrade = lookup(of_kind, PartKind::Upgrade); upgrade != 0) {
    offer(guards);
    offer(upgrade);
    // If the upgrade is rejected, other parts may be its prerequisites.
    if (!tries_all_orders) return stages;
    offer(lookup(of_kind, PartKind::Growth));
  }

  offer(all);
  if (!tries_all_orders) {
    if (!of_kind.empty()) offer(of_kind.begin()->second);
    return stages;
  }
  for (std::size_t count = singles.size(); count > 0; --count)
    offer(sum_of(std::span(singles).first(count)));
  for (const PartSet single : singles) offer(all & ~single);
  std::ranges::for_each(singles, offer);
  return stages;
}

/// A fix for such a stage would add capacity beside that which the edit is about to add.
bool shrinks_before_growth(const Division& division, PartSet done, PartSet next) {
  bool shrinks = false;
  bool grows_later = false;
  for (std::size_t i = 0; i < division.parts.size(); ++i) {
    const PartKind kind = division.parts[i].kind;
    shrinks = shrinks || (kind == PartKind::Reduction && (next >> i & 1U) != 0);
    grows_later = grows_later || (kind == PartKind::Growth && ((done | next) >> i & 1U) == 0);
  }
  return shrinks && grows_later;
}

class RouteSearch {
 public:
  RouteSearch(const Query& start, const Planner& planner, const Response& rejected,
              const report::Review& review, bool has_fix)
      : start_(start),
        planner_(planner),
        rejected_(rejected),
        review_(review),
        is_rejected_(review.level >= report::Level::Unsafe),
        has_fix_(has_fix) {}

  std::optional<FoundRoute> run() {
    for (const Division& division : divisions_of(start_.request, rejected_)) {
      if (!is_worth_trying(division)) continue;
      reached_.clear();
      const Query start = start_.with_fix(division.replacement).with_fix(division.nodes);
      if (auto route = search(division, {0, start})) return route;
    }
    return std::nullopt;
  }

 private:
  struct Node {
    PartSet done;
    Query query;
    std::vector<RouteLeg> legs{};
  };

  /// Another order can avoid a failed check, but only a proposal can settle an open one.
  [[nodiscard]] bool is_worth_trying(const Division& division) const {
    return review_.level >= report::Level::Caution || !division.avoids.empty() ||
           (division.has_proposals && report::shown_level(review_) == report::Level::Unchecked);
  }

  /// If a fix works for the whole edit, only the manual's order is a reason to repeat it in a
  /// route.
  [[nodiscard]] bool may_use_fixes(const Division& division) const {
    return is_rejected_ && (!has_fix_ || division.has_proposals ||
                            contains(division.parts, PartKind::Upgrade, &EditPart::kind));
  }

  std::optional<FoundRoute> search(const Division& division, const Node& node) {
    if (node.done == division.all()) return finished(division, node);

    // Before the first stage, all parts together are the user's edit, unless it ends differently or
    // has a replacement.
    const bool replaces = division.replacement.effect.has_value();
    std::vector<PartSet> stages = next_stages(division, node.done, is_rejected_);
    if (node.done == 0 && division.ends.empty() && !replaces) std::erase(stages, division.all());

    std::optional<PartSet> blocked;
    for (const PartSet next : stages) {
      if (reached_.contains(node.done | next)) continue;
      const Query query = query_of(division, node, next);
      Answer answer = planner_(query);
      if (!answer) continue;
      if (!blocked && !answer->plan.value().blocked.empty() &&
          !shrinks_before_growth(division, node.done, next))
        blocked = next;
      TriedFix stage{{}, std::make_shared<Response>(std::move(*answer))};
      if (auto route = search_after(division, node, next, std::move(stage))) return route;
    }

    // One stage with a fix is no route. The plan lists it among its fixes.
    if (!blocked || (*blocked == division.all() && !replaces) || !may_use_fixes(division))
      return std::nullopt;
    // With more nodes, the edit itself would fit. Only a proposed stage can need them.
    const auto admits = [&](const Proposal& proposal) {
      return is_harmless(proposal) && (proposal.new_nodes.count == 0 || division.has_proposals);
    };
    auto fix = prerequisite_of(query_of(division, node, *blocked), planner_, admits);
    return fix ? search_after(division, node, *blocked, std::move(*fix)) : std::nullopt;
  }

  /// None if the planned stage is not acceptable, or leads nowhere.
  std::optional<FoundRoute> search_after(const Division& division, const Node& node, PartSet next,
                                         TriedFix stage) {
    Response& response = *stage.response;
    if (!is_acceptable(division, response.plan.value())) return std::nullopt;

    Node child{node.done | next, query_of(division, node, next).with_fix(stage.proposal),
               node.legs};
    if (response.state) {
      // The search seldom returns to a state, and each one takes as much memory as the inputs.
      std::ranges::for_each(node.query.inputs.kube, &operators::Source::release_documents);
      child.query = child.query.after(response);
      response.state.reset();
    }
    if (child.done != division.all()) reached_.insert(child.done);
    if (Proposal& fix = stage.proposal; node.done == 0 && division.nodes.new_nodes.count > 0) {
      fix.text = division.nodes.text + (fix.text.empty() ? "" : ", and " + fix.text);
      fix.new_nodes.append(division.nodes.new_nodes);
    }
    std::string text = stage_text(division, next, stage.proposal, response.edit);
    if (std::ranges::any_of(response.plan->steps, report::is_by_hand)) {
      text += ", and " + division.replacement.text;
      stage.proposal.effect = division.replacement.effect;
    }
    child.legs.push_back(
        leg_of(division.stage(node.done, next), std::move(text), std::move(stage)));
    return search(division, child);
  }

  /// Adds the follow-up of the last stage. Returns false if that is not acceptable.
  bool add_follow_up(const Division& division, const Query& end, std::vector<RouteLeg>& legs) {
    const Proposal& follow_up = legs.back().stage->edit.follow_up;
    if (follow_up.set.empty()) return true;

    Answer answer = planner_(end.as_trial().with_fix(follow_up));
    if (!answer || !is_acceptable(division, answer->plan.value())) return false;
    legs.push_back(
        leg_of({}, follow_up.text, {follow_up, std::make_shared<Response>(std::move(*answer))}));
    return true;
  }

  /// Stages can reach a state that is too tight for further changes, which is often why the edit
  /// was rejected. A route without a failed check has enough margin, and spares these plans. If we
  /// have added a fix, an open check does not show that margin.
  [[nodiscard]] bool ends_too_tight(const Node& end) const {
    const bool has_fix = std::ranges::any_of(
        end.legs, [](const RouteLeg& leg) { return !leg.stage->prerequisite.set.empty(); });
    const report::Level doubtful = has_fix ? report::Level::Unchecked : report::Level::Caution;
    return std::ranges::max(mapped(end.legs, &RouteLeg::level)) >= doubtful &&
           blocks_later_edit(start_, end.query, rejected_.edit, planner_);
  }

  static Query query_of(const Division& division, const Node& node, PartSet next) {
    const bool is_last = (node.done | next) == division.all();
    return node.query.with_edit(division.stage(node.done, next)).as_trial(!is_last);
  }

  /// A route may add assignments or nodes, but it overrules nothing that the user has chosen.
  [[nodiscard]] bool is_harmless(const Proposal& proposal) const {
    const EditFacts& facts = rejected_.edit;
    std::vector<std::string> chosen = facts.guards;
    for (const EditedObject& object : facts.objects)
      append_all(chosen, mapped(effective_changes(object, facts, rejected_.plan.value()),
                                &FieldChange::path));
    const auto overrules = [&](const std::string& assignment) {
      return std::ranges::any_of(chosen, [&](const std::string& path) {
        return overlap(assigned_path(assignment), path, facts);
      });
    };
    return proposal.loss <= plan::Loss::Effort && !proposal.effect.has_value() &&
           std::ranges::none_of(proposal.set, overrules);
  }

  /// A stage must be better than the edit. It must not pass because the operator skips it, or
  /// because it merely inherits a failure that an earlier stage has caused.
  [[nodiscard]] bool is_acceptable(const Division& division, const plan::Plan& stage) const {
    const report::Review review = report::review_of(stage);
    const bool may_need_review = is_rejected_ || !division.avoids.empty();
    const auto is_new_failure = [&](const report::Check& check) {
      const bool counts =
          may_need_review ? check.is_danger : check.result == report::CheckResult::Failed;
      return counts && std::ranges::none_of(review_.by_cause, [&](const report::Check& known) {
               return known.cause == check.cause && (known.is_preexisting || known.is_worsened);
             });
    };
    const report::Level limit = may_need_review ? report::Level::Unsafe : review_.level;
    return report::shown_level(review) < limit && stage.result != plan::Outcome::Skipped &&
           !is_postponed(stage) && std::ranges::none_of(review.by_cause, is_new_failure) &&
           !contains(stage.assumptions, division.avoids, &CodedText::code);
  }

  std::optional<FoundRoute> finished(const Division& division, const Node& end) {
    // An edit can have no parts, if the cluster is blocked without it.
    if (end.legs.empty() || ends_too_tight(end)) return std::nullopt;

    FoundRoute route{end.legs, division.ends};
    if (route.ends.empty()) route.ends = other_values(route.legs.back().stage->edit);
    for (const RouteLeg& leg : route.legs) {
      const Proposal& fix = leg.stage->prerequisite;
      if (!fix.set.empty()) route.ends.push_back("it includes a fix (" + fix.text + ")");
    }

    if (!add_follow_up(division, end.query, route.legs)) return std::nullopt;
    if (route.ends.empty() && route.legs.size() > end.legs.size())
      route.ends.emplace_back("it has one more stage");
    return route;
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
  const report::Review& review_;
  bool is_rejected_;
  bool has_fix_;
  std::set<PartSet> reached_;
};

std::string route_text(const FoundRoute& route) {
  const report::Level level = std::ranges::max(mapped(route.legs, [](const RouteLeg& leg) {
    return report::shown_level(report::review_of(leg.stage->plan));
  }));
  std::string text =
      route.legs.size() == 1 ? "" : fmt::format("use {} stages: first ", route.legs.size());
  text += joined(route.legs, "; then ", &RouteLeg::text);

  // The pods of an earlier stage could take the nodes that a later one needs.
  std::vector<std::string> nodes;
  for (std::size_t earlier = 0; earlier < route.legs.size(); ++earlier) {
    const Proposal& fix = route.legs[earlier].stage->prerequisite;
    if (fix.new_nodes.count == 0) continue;
    nodes.push_back(earlier == 0 ? fix.text : fmt::format("after stage {}, {}", earlier, fix.text));
  }
  if (!nodes.empty()) text = fmt::format("{}. With those nodes, {}", join(nodes, ", and "), text);
  text += fmt::format(" (verdict: {})", report::verdict_label(level));
  if (!route.ends.empty()) text += ". The result differs from your edit: " + join(route.ends, "; ");

  std::vector<std::string> companions;
  for (const RouteLeg& leg : route.legs) {
    for (const doc::Tree& object : leg.stage->edit.companions)
      append_once(companions,
                  text_at(object, {"kind"}) + " " + text_at(object, {"metadata", "name"}));
  }
  if (!companions.empty()) text += ". The files of --stages also have " + listed(companions);
  return text;
}

}  // namespace

std::vector<PlannedStage> add_route(const Query& query, const Planner& planner, Response& rejected,
                                    bool has_fix) {
  const report::Review review = report::review_of(rejected.plan.value());
  if (review.level < report::Level::Caution && rejected.edit.proposals.empty()) return {};
  // A new cluster has no state to start from.
  if (std::ranges::all_of(rejected.edit.objects, &doc::Tree::is_null, &EditedObject::before))
    return {};

  Query start = query;
  if (query.request.command_omits_capture) {
    Assignments assignments = captured_assignments(query.inputs);
    append_all(assignments, query.request.selection.sets);
    start =
        query.without_edit().with_edit({.sets = assignments, .peer_sets = query.request.peer_sets});
  }
  const std::optional<FoundRoute> found =
      RouteSearch(start, planner, rejected, review, has_fix).run();
  if (!found) return {};

  plan::Route route{.text = route_text(*found), .end_differs = !found->ends.empty()};
  if (!query.inputs.later_stages.empty()) route.text += ". Add your later stages to the command";
  const auto options_of = [](const RouteLeg& leg) { return stage_options(leg.edit); };
  const std::string options = joined(found->legs, " --then ", options_of);
  route.command = trimmed(fmt::format("{} {}", query.request.command, trimmed(options)));
  const auto replaces = [](const RouteLeg& leg) {
    return leg.stage->prerequisite.effect.has_value();
  };
  if (std::ranges::any_of(found->legs, replaces)) route.command += " --permanent";
  bool lacks_nodes = false;
  for (const RouteLeg& leg : found->legs) {
    // No input shows the nodes that this stage and the later ones rely on.
    lacks_nodes = lacks_nodes || leg.stage->prerequisite.new_nodes.count > 0;
    const report::Level level =
        lacks_nodes ? std::max(leg.level, report::Level::Unchecked) : leg.level;
    route.stages.push_back(
        {leg.edit.sets, leg.edit.peer_sets, std::string(report::verdict_word(level))});
  }

  rejected.plan.value().route = std::move(route);
  return mapped(found->legs, [](const RouteLeg& leg) { return *leg.stage; });
}

}  // namespace ballast::engine
