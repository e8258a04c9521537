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
#include <optional>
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

/// Compares the saved edit with the plan that the same inputs give today.
class EditProgress {
 public:
  /// Both arguments must outlive this object.
  EditProgress(const Query& query, const plan::Plan& today)
      : query_(query),
        today_(today),
        edit_(changes_in(*query.request.saved)),
        pending_(changes_in(today)) {}

  [[nodiscard]] const Changes& edit() const { return edit_; }
  [[nodiscard]] const Changes& pending() const { return pending_; }

  [[nodiscard]] bool is_all_pending() const {
    return std::ranges::all_of(edit_, [&](const auto& one) { return has_change(pending_, one); });
  }

  /// Whether `change` restores the value that its field had before the saved edit.
  [[nodiscard]] bool leads_back(const plan::Change& change) const {
    const plan::Change* saved = find_by(edit_, change.path, &plan::Change::path);
    if (saved == nullptr) return false;
    if (has_no_values(*saved)) return !is_unapplied(query_, today_);
    return plan::equivalent(saved->from, change.to);
  }

  /// Whether the plan reverts each field of the saved edit that is not pending, and nothing else.
  [[nodiscard]] bool is_reverted_by(const Answer& undo) const {
    const Changes undone = undo ? changes_in(undo->plan.value()) : Changes();
    const auto is_settled = [&](const plan::Change& one) {
      return has_path(undone, one) || has_path(pending_, one);
    };
    return !undone.empty() &&
           std::ranges::all_of(undone, [&](const auto& one) { return leads_back(one); }) &&
           std::ranges::all_of(edit_, is_settled);
  }

 private:
  const Query& query_;
  const plan::Plan& today_;
  Changes edit_;
  Changes pending_;
};

/// The edit to the manifests of -f, if they are those from before the saved edit.
std::optional<Query> edit_to_earlier_manifests(const Query& forward, const EditProgress& progress,
                                               const Planner& planner) {
  if (forward.inputs.desired.empty()) return std::nullopt;

  // The recorded assignments would make a part of the saved edit again.
  Query earlier = forward;
  earlier.request.selection.sets.clear();
  const auto leads_back = [&](const plan::Change& one) { return progress.leads_back(one); };
  if (std::ranges::any_of(progress.pending(), leads_back)) return earlier;

  // The earlier manifests omit an object that the saved edit has added.
  earlier.inputs.is_accepted = true;
  if (progress.pending().empty() && progress.is_reverted_by(planner(earlier.as_trial())))
    return earlier;
  return std::nullopt;
}

auto lacks_way_back(std::string_view cause) {
  return rejection({"", "-",
                    fmt::format("{}. If the edit is applied, give the earlier manifests with -f. "
                                "If not, give the new ones",
                                cause)});
}

/// Sets each field to the earlier value that the saved plan lists.
Answer undo_by_saved_values(const Query& forward, const plan::Plan& saved,
                            const EditProgress& progress, const Planner& planner) {
  const auto lacks_earlier_value = [](const plan::Change& one) { return has_free_text(one.from); };
  if (const plan::Change* lost = find_where(progress.edit(), lacks_earlier_value)) {
    return lacks_way_back(
        fmt::format("the plan does not have the earlier value of {}, which may be a password",
                    visible(lost->path)));
  }

  Query back = forward.without_edit();
  back.request.selection.sets = assignments_of(reversed(progress.edit()));
  Answer undo = undo_from_present(back, saved, planner);
  if (progress.is_reverted_by(undo)) return undo;
  return lacks_way_back("the saved plan and these inputs do not show the way back");
}

Answer answer_undo(const Query& query, const Planner& planner) {
  const plan::Plan& saved = *query.request.saved;
  if (changes_in(saved).empty() || !query.inputs.peers.empty() ||
      std::get<Undo>(query.request.question).drain)
    return undo_in_advance(query, planner);

  const Query forward = as_plain_edit(query);
  const Answer today = planner(forward.as_trial());
  if (!today) return undo_in_advance(query, planner);

  const EditProgress progress(query, today->plan.value());
  if (const auto earlier = edit_to_earlier_manifests(forward, progress, planner))
    return undo_from_present(*earlier, saved, planner);
  if (progress.is_all_pending()) return undo_in_advance(query, planner);
  return undo_by_saved_values(forward, saved, progress, planner);
}

}  // namespace

Answer recheck_edit(const Query& query, const Planner& planner) {
  if (query.request.asks<Undo>()) return answer_undo(query, planner);

  Answer today = answer_stages(query, planner);
  if (!today || !query.request.asks<Edit, Goal>()) return today;
  return check_whole_edit(query, planner, *today).transform([&] { return std::move(*today); });
}

}  // namespace ballast::engine
