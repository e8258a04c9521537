// SPDX-License-Identifier: BSD-2-Clause
// The plans of several objects as one.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "../../../operators/diff/diff.hpp"
#include "../world/healing.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/sha256.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/search/check/second_opinion.hpp"
#include "ballast/fdb/search/plan/planner.hpp"
#include "ballast/fdb/search/plan/together.hpp"
#include "ballast/fdb/search/simulate/together.hpp"
#include "ballast/fdb/search/simulate/waves.hpp"
#include "ballast/plan/changed_fields.hpp"
#include "ballast/plan/outcome.hpp"
#include "ballast/plan/unplanned.hpp"
#include "parts.hpp"

namespace ballast::fdb {
namespace {

/// A step of one of the plans, and where it comes to stand.
struct Place {
  int turn = 0;
  std::size_t object = 0;
  int number = 0;  ///< in the plan of its object
  const TraceStep* step = nullptr;
};

class Merger {
 public:
  Merger(const std::vector<ObjectWish>& wishes, const JointSimulation& joint,
         std::vector<plan::Plan> plans)
      : joint_(joint), plans_(std::move(plans)), numbers_(plans_.size()) {
    for (const ObjectWish& wish : wishes)
      names_.push_back(wish.snapshot->name_space + "/" + wish.snapshot->name);
  }

  plan::Plan run(const std::vector<Place>& places) {
    int number = 0;
    for (const Place& place : places) numbers_[place.object][place.number] = ++number;
    take_head();
    int last_turn = 0;
    for (const Place& place : places) {
      if (place.turn != last_turn) ++merged_.totals.phases;
      last_turn = place.turn;
      take_step(place);
    }
    for (std::size_t i = 0; i < plans_.size(); ++i) take_rest(i);
    merged_.differences = std::move(differences_);
    merged_.totals.steps = static_cast<std::int64_t>(merged_.steps.size());
    merged_.result = plan::outcome_of(merged_);
    merged_.headline = joint_headline();
    plan::flag_unplanned_changes(merged_);
    operators::flag_rejected_fields(merged_);
    return std::move(merged_);
  }

 private:
  [[nodiscard]] std::string joint_headline() const {
    const std::string objects = counted(plans_.size(), "FoundationDBCluster");
    if (merged_.steps.empty() && merged_.blocked.empty())
      return fmt::format("nothing to do: the {} of the database match their specs.", objects);
    const std::string changes = plan::changes_in_short(plan::changed_fields(merged_));
    return fmt::format("Change the {} of one database{}.", objects,
                       changes.empty() ? "" : ": " + changes);
  }

  void take_head() {
    const plan::Plan& first = plans_.front();
    merged_.system = first.system;
    merged_.tool = first.tool;
    merged_.cluster = first.cluster;
    merged_.profile = first.profile;
    merged_.now = first.now;
    merged_.assumptions = first.assumptions;
    merged_.cluster.set("objects", text_list(names_));
    merged_.fingerprint = sha256_hex(joined(plans_, "\n", &plan::Plan::fingerprint) + "\n");
    merged_.before = Value::map();
    merged_.after = Value::map();
  }

  void follow(std::optional<int>& step, std::size_t object) const {
    const int number = lookup(numbers_[object], step.value_or(0));
    step = number == 0 ? std::nullopt : std::optional(number);
  }

  void take_step(const Place& place) {
    plan::Step step = plans_[place.object].steps[static_cast<std::size_t>(place.number) - 1];
    step.n = numbers_[place.object].at(place.number);
    step.phase = static_cast<int>(merged_.totals.phases);
    for (plan::Wait& wait : step.waits_for) follow(wait.step, place.object);
    for (plan::Unprotected& unprotected : step.unprotected)
      follow(unprotected.until_step, place.object);
    const std::string& name = names_[place.object];
    step.system.set("object", name);
    step.detail = "by the operator of " + name + (step.detail.empty() ? "" : "; " + step.detail);
    merged_.steps.push_back(std::move(step));
  }

  void take_warning(plan::Warning warning, std::size_t object) {
    for (int& step : warning.steps) step = lookup(numbers_[object], step);
    std::erase(warning.steps, 0);
    plan::Warning* same = find_where(merged_.warnings, [&](const plan::Warning& other) {
      return other.code == warning.code && other.text == warning.text &&
             other.subject == warning.subject;
    });
    if (same == nullptr) {
      merged_.warnings.push_back(std::move(warning));
    } else {
      append_all(same->steps, warning.steps);
      std::ranges::sort(same->steps);
    }
  }

  void take_totals(const plan::Totals& own) {
    plan::Totals& sum = merged_.totals;
    using plan::Totals;
    for (const auto total : {&Totals::bytes, &Totals::added, &Totals::removed, &Totals::replaced,
                             &Totals::restarted, &Totals::recreated, &Totals::moved})
      add_known(sum.*total, own.*total);
    if (own.seconds_at_least)
      sum.seconds_at_least = std::max(sum.seconds_at_least.value_or(0), *own.seconds_at_least);
  }

  static void take_summary(Value& into, const Value& from, const std::string& name) {
    const auto* map = from.get<ValueMap>();
    if (map == nullptr) return;
    for (const auto& [key, value] : *map) into.set(name + " " + key, value);
  }

  /// What is told of waves names steps: here those of the whole.
  void take_notes(std::size_t i) {
    for (const plan::CodedText& text : plans_[i].notes) {
      if (text.code != "wave-peak") append_once(merged_.notes, text);
    }
    const Simulation& simulation = joint_.objects[i];
    const auto number = [&](std::size_t own) {
      const auto after = numbers_[i].upper_bound(static_cast<int>(own));
      return after == numbers_[i].begin() ? 0 : std::prev(after)->second;
    };
    for (plan::CodedText& note : wave_notes(simulation, waves_of(simulation), number)) {
      note.text = names_[i] + ": " + note.text;
      merged_.notes.push_back(std::move(note));
    }
  }

  void take_rest(std::size_t i) {
    plan::Plan& own = plans_[i];
    for (plan::Blocked& blocked : own.blocked) {
      follow(blocked.step, i);
      blocked.cause = blocked.text;
      blocked.text = names_[i] + ": " + blocked.text;
      merged_.blocked.push_back(std::move(blocked));
    }
    for (plan::Warning& warning : own.warnings) take_warning(std::move(warning), i);
    for (const plan::CodedText& text : own.assumptions) append_once(merged_.assumptions, text);
    take_notes(i);
    for (const plan::Difference& one : plan::differences_of(own)) append_once(differences_, one);
    for (const plan::CodedText& text : own.deferred) append_once(merged_.deferred, text);
    for (const plan::CodedText& text : own.later) append_once(merged_.later, text);
    for (plan::Queue& queue : own.queues) {
      queue.name += " of " + names_[i];
      merged_.queues.push_back(std::move(queue));
    }
    for (plan::Weakest& weakest : own.weakest) {
      follow(weakest.step, i);
      weakest.where = names_[i] + (weakest.where.empty() ? "" : ": " + weakest.where);
      merged_.weakest.push_back(std::move(weakest));
    }
    take_totals(own.totals);
    take_summary(merged_.before, own.before, names_[i]);
    take_summary(merged_.after, own.after, names_[i]);
  }

  const JointSimulation& joint_;
  std::vector<plan::Plan> plans_;
  std::vector<std::map<int, int>> numbers_;  ///< of each plan: old number -> new number
  std::vector<std::string> names_;
  std::vector<plan::Difference> differences_;
  plan::Plan merged_;
};

/// Whether a step of another object restores the missing replicas before this one deletes a pod.
/// The replay sees only the steps of one object.
bool is_healed_by_another(const std::vector<ObjectWish>& wishes, const std::vector<Place>& places,
                          std::size_t object) {
  for (const Place& place : places) {
    const TraceStep& step = *place.step;
    if (place.object == object) {
      if (step.action == Action::DeletePod || step.action == Action::DeleteResources) return false;
      continue;
    }
    const auto is_down = [&](const std::string& id) {
      const ProcessGroup* group = wishes[place.object].snapshot->find(id);
      return group != nullptr && is_stateful(group->process_class) && group->processes.empty();
    };
    const bool repairs = step.action == Action::CreatePod || step.action == Action::Exclude;
    if (is_healing_wait(step) || (repairs && std::ranges::any_of(step.targets, is_down)))
      return true;
  }
  return false;
}

}  // namespace

JointPlan plan_together(const std::vector<ObjectWish>& wishes, const PlanOptions& options) {
  const JointSimulation joint = simulate_together(wishes, options);
  JointPlan result;
  std::vector<plan::Plan> plans;
  std::vector<Place> places;
  std::vector<TraceStep> dead_ends;
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    const ObjectWish& wish = wishes[i];
    const Simulation& simulation = joint.objects[i];
    plans.push_back(plan_of(*wish.snapshot, wish.desired, options, wish.generation, simulation));
    int number = 0;
    for (const TraceStep& step : simulation.steps) {
      if (step.action == Action::Blocked) {
        dead_ends.push_back(step);
        continue;
      }
      const auto pass = static_cast<std::size_t>(std::max(1, step.pass)) - 1;
      const int turn = pass < joint.turns[i].size() ? joint.turns[i][pass] : 0;
      places.push_back({turn, i, ++number, &step});
    }
  }
  std::ranges::stable_sort(places, {}, &Place::turn);
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    Cluster snapshot = *wishes[i].snapshot;
    if (is_healed_by_another(wishes, places, i)) snapshot.database.replicas_remaining.reset();
    for (std::string& problem :
         find_broken_rules({snapshot, wishes[i].desired, options, joint.objects[i].steps}))
      result.problems.push_back(snapshot.name + ": " + std::move(problem));
  }
  result.trace = mapped(places, [](const Place& place) { return *place.step; });
  append_all(result.trace, dead_ends);
  result.plan = Merger(wishes, joint, std::move(plans)).run(places);
  return result;
}

}  // namespace ballast::fdb
