// SPDX-License-Identifier: BSD-2-Clause
// Finds out on which side of a saved edit the cluster is.
//
// A plan records --set, but not the manifests of -f. So if the planner finds nothing to do, the
// edit may be applied, or only missing from the inputs. The plan does list the old and the new
// value of each field, under a path that --set takes. Planning those values shows which of them the
// cluster has. They are effective values, which --set cannot always reproduce, so only a result
// that has the saved differences again counts as proof.
//
// If both values of a field are free text, the plan has neither, and the two sides look alike. Only
// the generation of the object then shows that the edit is not applied yet.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "operators/engine/disclosure.hpp"
#include "operators/engine/recheck.hpp"
#include "plan/changes.hpp"
#include "plan/diff.hpp"
#include "report/verdict/consequences.hpp"

namespace ballast::engine {
namespace {

using Changes = std::vector<plan::Change>;

Changes changes_in(const plan::Plan& plan) {
  return filtered(
      plan.differences.value_or(std::vector<plan::Difference>()),
      [](const plan::Difference& one) { return one.coverage != plan::Coverage::NoEffect; },
      [](const plan::Difference& one) { return one.change; });
}

Changes reversed(Changes changes) {
  for (plan::Change& change : changes) std::swap(change.from, change.to);
  return changes;
}

bool has_path(const Changes& changes, const plan::Change& wanted) {
  return contains(changes, wanted.path, &plan::Change::path);
}

bool has_change(const Changes& changes, const plan::Change& wanted) {
  return std::ranges::any_of(changes, [&](const plan::Change& one) {
    return one.path == wanted.path && plan::equivalent(one.from, wanted.from) &&
           plan::equivalent(one.to, wanted.to);
  });
}

/// For an edit whose values the plan lacks. Manifests have no generation, but their plans agree.
bool is_unapplied(const Query& query, const plan::Plan& today) {
  const plan::Plan& saved = *query.request.saved;
  return has_same_generations(query.inputs, saved).value_or(saved.fingerprint == today.fingerprint);
}

/// Any text will do for a probe of a field whose new value the plan does not have.
Value with_any_text(Value value) {
  if (auto* list = value.get<ValueList>()) *list = mapped(*list, with_any_text);
  return value.get<FreeText>() != nullptr ? "probe" : value;
}

Assignments assignments_of(const Changes& changes) {
  return mapped(changes, [](const plan::Change& change) {
    const auto value = doc::parse_json(report::value_to_json(with_any_text(change.to)), "");
    return assignment_of(change.path, value && !value->empty() ? value->front() : doc::Tree());
  });
}

/// The same inputs, as an edit that has nothing to do with the saved plan.
Query as_plain_edit(Query query) {
  query.request.question = Edit();
  query.request.saved = nullptr;
  return query;
}

auto lacks_manifests(std::string_view cause) {
  return rejection(
      {"", "-",
       fmt::format("{}. Give the edit that the plan was made from again, with -f and any --set",
                   visible(cause))});
}

/// Fails unless each field of the saved edit is applied, or part of today's edit.
OrErrors<void> check_whole_edit(const Query& query, const Planner& planner, const Response& today) {
  const plan::Plan& saved = *query.request.saved;
  const Assignments& given = query.request.selection.sets;
  constexpr std::string_view kUnknown = "the inputs do not show whether the plan's edit is applied";
  // The plans of early releases list no differences, and no plan has those of unknown objects.
  const bool is_unlisted = saved.differences
                               ? saved.differences->empty() && !plan::unplanned_names(saved).empty()
                               : !saved.steps.empty();
  if (is_unlisted && given.empty() && !query.inputs.has_edit() &&
      today.plan.value().result == plan::Outcome::NoChange)
    return lacks_manifests(kUnknown);

  const Changes pending = changes_in(today.plan.value());
  const Changes missing =
      filtered(changes_in(saved), [&](const plan::Change& one) { return !has_path(pending, one); });
  if (missing.empty()) return {};

  Assignments known = given;
  append_all(known, query.request.peer_sets);
  const auto is_known = [&](const plan::Change& change) {
    return query.inputs.has_edit() || std::ranges::any_of(known, [&](const std::string& one) {
             return overlap(assigned_path(one), change.path, today.edit);
           });
  };
  // A path does not say which of several FoundationDBClusters it belongs to.
  if (!query.inputs.peers.empty())
    return std::ranges::all_of(missing, is_known) ? OrErrors<void>() : lacks_manifests(kUnknown);

  Query trial = as_plain_edit(query).as_trial();
  append_all(trial.request.selection.sets, assignments_of(missing));
  const Answer tried = planner(trial);
  const Changes found = tried ? changes_in(tried->plan.value()) : missing;
  for (const plan::Change& change : missing) {
    if (has_no_values(change) ? is_unapplied(query, today.plan.value())
                              : tried && has_change(found, change))
      return lacks_manifests(change.path + " still has the value from before the plan's edit");
    // The field had no free text, and has one now.
    const plan::Change* probe = tried ? find_by(found, change.path, &plan::Change::path) : nullptr;
    if (probe != nullptr && has_free_text(probe->from) && has_free_text(change.to) &&
        !has_no_values(change))
      continue;
    if ((has_path(found, change) || has_free_text(change.to)) && !is_known(change))
      return lacks_manifests(kUnknown);
  }
  return {};
}

/// A check of an undo must ask for its own assignments, and not for the saved edit or drain again.
Answer with_own_options(Answer undo, const plan::Plan& saved, const Assignments& own = {}) {
  const auto* options = saved.options.get<ValueMap>();
  if (!undo || options == nullptr) return undo;

  const auto of_edit =
      split("set from_manifests goal node zone class condition node_label permanent", ' ');
  Value& recorded = undo->plan.value().options;
  recorded =
      filtered(*options, [&](const auto& option) { return !contains(of_edit, option.first); });
  if (!own.empty()) recorded.set("set", text_list(own));
  return undo;
}

/// The database simulates the saved plan, and then the way back.
Answer undo_in_advance(const Query& query, const Planner& planner) {
  const plan::Plan& saved = *query.request.saved;
  Answer undo = answer_stages(query, planner);
  if (undo && undo->plan.value().result == plan::Outcome::NoChange && !saved.steps.empty()) {
    // A removal has no way back either, but then the notes of the undo say so.
    Query forward = as_plain_edit(query).as_trial();
    if (const auto& drain = std::get<Undo>(query.request.question).drain)
      forward.request.question = *drain;
    if (const Answer today = planner(forward); !today || today->plan.value().steps.empty())
      return rejection({"", "-",
                        "with these inputs, there is no change to undo. Give the inputs that the "
                        "plan was made from"});
  }
  return with_own_options(std::move(undo), saved);
}

/// `back` is the edit that leads back from a cluster that has the saved one.
Answer undo_from_present(const Query& back, const plan::Plan& saved, const Planner& planner) {
  Answer undo = answer_stages(back, planner);
  if (!undo) return undo;

  plan::Plan& plan = undo->plan.value();
  plan.headline.insert(0, "Undo the saved plan. ");
  append_all(plan.notes, report::undo_notes(saved));
  undo->check.emplace();
  return with_own_options(std::move(undo), saved, back.request.selection.sets);
}

Answer answer_undo(const Query& query, const Planner& planner) {
  const plan::Plan& saved = *query.request.saved;
  const Changes edit = changes_in(saved);
  const Changes way_back = reversed(edit);
  if (edit.empty() || !query.inputs.peers.empty() || std::get<Undo>(query.request.question).drain)
    return undo_in_advance(query, planner);

  const Query forward = as_plain_edit(query);
  const Answer today = planner(forward.as_trial());
  if (!today) return undo_in_advance(query, planner);

  const Changes pending = changes_in(today->plan.value());
  const auto is_pending = [&](const plan::Change& one) { return has_path(pending, one); };
  const auto leads_back = [&](const plan::Change& one) {
    const plan::Change* back = find_by(way_back, one.path, &plan::Change::path);
    if (back != nullptr && has_no_values(*back)) return !is_unapplied(query, today->plan.value());
    return back != nullptr && plan::equivalent(back->to, one.to);
  };

  if (!query.inputs.desired.empty()) {
    // The recorded assignments would make a part of the saved edit again.
    Query earlier = forward;
    earlier.request.selection.sets.clear();
    if (std::ranges::any_of(pending, leads_back)) return undo_from_present(earlier, saved, planner);

    // The earlier manifests omit an object that the saved edit has added.
    earlier.inputs.is_accepted = true;
    const Answer whole = planner(earlier.as_trial());
    const Changes found = whole ? changes_in(whole->plan.value()) : Changes();
    if (!found.empty() && std::ranges::all_of(found, leads_back) && pending.empty() &&
        std::ranges::all_of(edit, [&](const auto& one) { return has_path(found, one); }))
      return undo_from_present(earlier, saved, planner);
  }
  if (std::ranges::all_of(edit, [&](const auto& one) { return has_change(pending, one); }))
    return undo_in_advance(query, planner);

  if (const plan::Change* lost =
          find_where(edit, [](const auto& one) { return has_free_text(one.from); }))
    return rejection(
        {"", "-",
         fmt::format(
             "the plan does not have the earlier value of {}, which may be a password. If the edit "
             "is applied, give the earlier manifests with -f. If not, give the new ones",
             visible(lost->path))});

  Query back = forward.without_edit();
  back.request.selection.sets = assignments_of(way_back);
  Answer undo = undo_from_present(back, saved, planner);
  const Changes undone = undo ? changes_in(undo->plan.value()) : Changes();
  const auto is_settled = [&](const plan::Change& one) {
    return has_path(undone, one) || is_pending(one);
  };
  if (!undone.empty() && std::ranges::all_of(undone, leads_back) &&
      std::ranges::all_of(edit, is_settled))
    return undo;
  return rejection({"", "-",
                    "the saved plan and these inputs do not show the way back. If the edit is "
                    "applied, give the earlier manifests with -f. If not, give the new ones"});
}

}  // namespace

Answer recheck_edit(const Query& query, const Planner& planner) {
  if (query.request.asks<Undo>()) return answer_undo(query, planner);

  Answer today = answer_stages(query, planner);
  if (!today || !query.request.asks<Edit, Goal>()) return today;
  return check_whole_edit(query, planner, *today).transform([&] { return std::move(*today); });
}

}  // namespace ballast::engine
