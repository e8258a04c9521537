// SPDX-License-Identifier: BSD-2-Clause
// Checks a saved procedure against a cluster that may be in any of its stages.
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "operators/engine/recheck.hpp"
#include "operators/judge/table.hpp"
#include "plan/new_groups.hpp"
#include "plan/procedure.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace ballast::engine {
namespace {

Assignments recorded_assignments(const plan::Plan& stage, const char* option) {
  const Value* value = stage.options.find(option);
  const auto* list = value == nullptr ? nullptr : value->get<ValueList>();
  if (list == nullptr) return {};
  return mapped(*list,
                [](const Value& item) { return item.is_string() ? *item.get<std::string>() : ""; });
}

/// A plan has the assignments of its stages, but the user must give their manifests again.
OrErrors<std::vector<StageEdit>> saved_edits(const Query& query) {
  const std::vector<plan::Plan>& stages = query.request.saved->stages;
  std::vector<StageEdit> edits{
      {query.inputs.desired, query.request.selection.sets, query.request.peer_sets}};
  append_all(edits, query.inputs.later_stages);
  edits.resize(stages.size());

  for (std::size_t i = 0; i < stages.size(); ++i) {
    StageEdit& edit = edits[i];
    bool is_same = true;
    for (const auto& [option, given] :
         {std::pair("set", &edit.sets), std::pair("peer_set", &edit.peer_sets)}) {
      Assignments recorded = recorded_assignments(stages[i], option);
      is_same = is_same && (given->empty() || *given == recorded);
      *given = std::move(recorded);
    }

    const Value* digest = stages[i].options.find(kFromManifests);
    if (digest == nullptr) {
      edit.desired.clear();
    } else if (edit.desired.empty()) {
      return rejection({"", "-",
                        fmt::format("stage {} was planned from manifests. Give them again with "
                                    "--desired, and start each later stage with --then",
                                    i + 1)});
    } else if (digest->is_string()) {
      is_same = is_same && has_digest(edit.desired, *digest->get<std::string>());
    }
    if (!is_same)
      return rejection({"", "-",
                        fmt::format("stage {} was planned with another edit than the given one. "
                                    "Give the same files, or make a new plan",
                                    i + 1)});
  }
  return edits;
}

bool has_work_left(const plan::Plan& plan) {
  // The last pod of a stage needs no further step of the operator while it starts or ends.
  const auto is_pod_away = [](const auto& finding) { return finding.code == "W-POD-AWAY"; };
  if (std::ranges::any_of(plan.notes, is_pod_away) ||
      std::ranges::any_of(plan.warnings, is_pod_away) ||
      contains(plan.warnings, judge::name_of(judge::Kind::PodTerminating), &plan::Warning::rule))
    return true;

  // FoundationDB's operator does not wait for the copies that a new redundancy mode needs.
  constexpr const char* kCopying = "W-REPLICAS-AWAY";
  if (plan.system == plan::System::Fdb && (contains(plan.notes, kCopying, &CodedText::code) ||
                                           contains(plan.warnings, kCopying, &plan::Warning::code)))
    return true;

  return !plan.blocked.empty() || plan.result == plan::Outcome::Skipped || !plan.steps.empty();
}

/// An operator gives new pods random names, so a later stage cannot be compared name by name.
bool changes_more_pods(const plan::Plan& today, const plan::Plan& saved) {
  using plan::Totals;
  constexpr std::array kCounts{&Totals::added, &Totals::removed, &Totals::replaced,
                               &Totals::restarted, &Totals::recreated};
  return std::ranges::any_of(kCounts, [&](const auto count) {
    return (today.totals.*count).value_or(0) > (saved.totals.*count).value_or(0);
  });
}

class ProcedureCheck {
 public:
  ProcedureCheck(const Query& query, std::vector<StageEdit> edits, const Planner& planner)
      : saved_(*query.request.saved),
        question_(query.request.question),
        edits_(std::move(edits)),
        planner_(planner),
        wants_state_(query.request.wants_state),
        today_(query.without_edit()) {
    today_.request.saved = nullptr;
    // A state in the middle of a plan has the applied spec as its desired one.
    if (edits_.front().desired.empty() &&
        std::ranges::any_of(query.inputs.desired, operators::is_tidb_state))
      today_.inputs.desired = query.inputs.desired;
  }

  Answer run() {
    const Answer idle = planner_(today_.as_trial());
    if (!idle) return std::unexpected(idle.error());
    using State = report::StageProgress::State;
    report::StageProgress progress = applied_stages(*idle);
    if (progress.applied > 0 && !idle->edit.shows_progress) progress.state = State::Unknown;
    if (progress.applied > 0 && has_work_left(idle->plan.value())) progress.state = State::Running;
    check_.fingerprint = idle->plan.value().fingerprint;

    Query query = today_;
    std::optional<operators::NextState> state;
    for (std::size_t i = 0; i < edits_.size(); ++i) {
      if (i + 1 < progress.applied) {
        add_finished(i, *idle->plan);
        continue;
      }
      const bool is_applied = i < progress.applied;
      if (!is_applied) query = query.with_edit(edits_[i]);
      // The next stage starts from the real cluster if it can.
      const bool is_last = i + 1 == edits_.size();
      query.request.wants_state =
          is_last ? wants_state_ : !is_applied || progress.state == State::Running;
      const Answer answer = add_remaining(i, query, is_applied);
      if (!answer) return errors_in_stage(i, answer.error());

      // The plan keeps only those commands of a goal that have not taken effect.
      const plan::Plan& rest = rest_.back().plan;
      if (is_applied && report::has_goal_commands(rest)) progress.state = State::Running;
      if (report::review_of(rest).level == report::Level::Blocked) break;
      if (is_last) {
        state = answer->state;
      } else if (query.request.wants_state) {
        query = query.after(*answer);
      }
    }

    check_.weakest = plan::weakest_moments(saved_, {});
    return Response{.plan = procedure_of(rest_, edits_.size()),
                    .check = check_,
                    .progress = progress,
                    .state = std::move(state)};
  }

 private:
  /// Whether the first `count` edits together leave the cluster's spec as it is.
  [[nodiscard]] bool has_edits(std::size_t count, const Response& idle) const {
    StageEdit all;
    for (const StageEdit& edit : std::span(edits_).first(count)) {
      if (!edit.desired.empty()) all = {.desired = edit.desired};
      append_all(all.sets, edit.sets);
      append_all(all.peer_sets, edit.peer_sets);
    }
    const Answer edited = planner_(today_.with_edit(all).as_trial());
    if (!edited) return false;

    // An operator may store the same values in another spelling.
    const plan::Plan& plan = edited->plan.value();
    const auto is_deleted = [](const EditedObject& object) { return object.manifest.is_null(); };
    return !has_other_changes({}, edited->edit, plan) ||
           (plan.fingerprint == idle.plan.value().fingerprint &&
            plan.differences == idle.plan->differences &&
            std::ranges::none_of(edited->edit.objects, is_deleted));
  }

  [[nodiscard]] report::StageProgress applied_stages(const Response& idle) const {
    std::size_t applied = edits_.size();
    while (applied > 0 && !has_edits(applied, idle)) --applied;

    // If a stage reverts earlier ones, only new pods show that these have run, and only the very
    // same snapshot shows that they have not.
    using State = report::StageProgress::State;
    const plan::Plan& today = idle.plan.value();
    for (std::size_t first = 0; first + 1 < applied; ++first) {
      const auto stages = std::span(saved_.stages).subspan(first, applied - first);
      if (!plan::net_differences(stages.first(1)).empty() &&
          plan::net_differences(stages).empty() && !has_work_left(today) &&
          !has_other_pods(first, today))
        return {first, is_snapshot_of(first) ? State::Finished : State::Unknown};
    }
    return {.applied = applied};
  }

  /// A fingerprint can cover the desired state too, so the stage is planned again.
  [[nodiscard]] bool is_snapshot_of(std::size_t index) const {
    const plan::Plan& stage = saved_.stages[index];
    const Answer again = planner_(today_.with_edit(edits_[index]).as_trial());
    if (!again) return false;
    const plan::Plan& today = again->plan.value();
    return today.fingerprint == stage.fingerprint && today.now == stage.now;
  }

  /// The IDs in the snapshot of a stage that the stages before it have invented.
  [[nodiscard]] plan::GroupIds invented_before(std::size_t index) const {
    plan::GroupIds ids;
    for (const plan::Plan& stage : std::span(saved_.stages).first(index))
      ids.merge(plan::invented_ids(stage));
    return ids;
  }

  /// Whether the cluster has other pods than the stage starts with. An invented process group
  /// stands for any new one of its class.
  [[nodiscard]] bool has_other_pods(std::size_t index, const plan::Plan& today) const {
    const plan::GroupIds invented = invented_before(index);
    const auto class_of = [](const Value& object) {
      const Value* name = object.find("class");
      return name == nullptr ? "" : report::value_text(*name);
    };
    std::multiset<std::string> missing;
    std::multiset<std::string> unknown;
    for (const auto& drift : plan::find_object_drift(saved_.stages[index].objects, today.objects)) {
      if (plan::change_of(drift) == plan::DriftChange::Came) unknown.insert(class_of(drift.found));
      if (plan::change_of(drift) != plan::DriftChange::Went) continue;
      if (!invented.contains(drift.name)) return true;
      missing.insert(class_of(drift.planned));
    }
    return missing != unknown;
  }

  void add_finished(std::size_t index, const plan::Plan& today) {
    const plan::Plan& stage = saved_.stages[index];
    plan::Plan done;
    done.system = today.system;
    for (const auto text : {&plan::Plan::tool, &plan::Plan::tool_version, &plan::Plan::profile,
                            &plan::Plan::now, &plan::Plan::fingerprint})
      done.*text = today.*text;
    done.cluster = today.cluster;
    done.before = today.before;
    done.options = stage.options;
    done.headline = "Finished.";

    const std::vector<int> made = mapped(stage.steps, &plan::Step::n);
    rest_.push_back({.plan = report::with_past_harm(stage, made, std::move(done))});
    for (const int step : made) check_.made.push_back(plan::steps_before(saved_, index) + step);
  }

  Answer add_remaining(std::size_t index, Query query, bool is_applied) {
    const plan::Plan stage = index == 0
                                 ? saved_.stages.front()
                                 : plan::without_ids(saved_.stages[index], invented_before(index));
    if (index == 0) query.request.question = question_;
    if (index == 0 || is_applied) query.request.saved = &stage;
    Answer answer = planner_(query);
    if (!answer) return answer;
    plan::Plan& today = answer->plan.value();
    today.options = stage.options;
    // A fix would change the procedure, which needs a new plan.
    for (plan::Blocked& block : today.blocked) block.remedies.clear();
    // The next stage starts from the same cluster, so its plan judges the problems that exist. Some
    // are meant to exist between two stages, such as components with different releases.
    if (is_applied && index + 1 < edits_.size() && !has_work_left(today)) {
      std::erase_if(today.warnings, [](const plan::Warning& warning) {
        return warning.severity != plan::Severity::Danger &&
               report::has_effect(warning.code, report::Effect::Existing);
      });
    }

    const report::PlanCheck own = answer->check.value_or(report::PlanCheck());
    const int offset = plan::steps_before(saved_, index);
    if (index == 0) {
      check_ = own;
    } else if (changes_more_pods(today, stage)) {
      check_.end_drifts.push_back({"", fmt::format("stage {}", index + 1), "work",
                                   report::verdict_of(stage).effort,
                                   report::verdict_of(today).effort});
    } else {
      std::erase_if(today.warnings,
                    [](const plan::Warning& warning) { return warning.code == "NOT_PLANNED"; });
      for (const int step : own.made) check_.made.push_back(offset + step);
    }
    rest_.push_back({today, answer->edit});
    return answer;
  }

  const plan::Plan& saved_;
  Question question_;
  std::vector<StageEdit> edits_;
  const Planner& planner_;
  bool wants_state_;
  Query today_;  ///< without an edit

  std::vector<PlannedStage> rest_;
  report::PlanCheck check_;
};

}  // namespace

Answer recheck_procedure(const Query& query, const Planner& planner) {
  if (query.request.asks<Undo>())
    return rejection({"", "-",
                      "a procedure has no single edit to undo; plan the old values on the current "
                      "cluster, with --then if they need several stages"});
  auto edits = saved_edits(query);
  if (!edits) return std::unexpected(edits.error());
  return ProcedureCheck(query, std::move(*edits), planner).run();
}

}  // namespace ballast::engine
