// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/judge.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <map>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "operators/plan/wave.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::judge {
namespace {

// What a command does.

/// The other actions leave the pods and their volumes alone.
constexpr auto kVerbs = std::to_array<std::pair<std::string_view, Verb>>({
    {"delete-pod", Verb::Restarts},
    {"restart-pod", Verb::Restarts},
    {"stop-pods", Verb::Restarts},
    {"kill-processes", Verb::Bounces},
    {"stop-processes", Verb::Evicts},
    {"stop-pod", Verb::Evicts},
    {"move-pod", Verb::Evicts},
    {"exclude", Verb::Removes},
    {"delete-process-group-resources", Verb::Removes},
    {"scale-in", Verb::Removes},
    {"failover-replace", Verb::Removes},
    {"wait", Verb::Awaits},
});

std::string role_in_group(const std::string& group) { return group.substr(0, group.find('/')); }

void add_step_effects(const Diagnosis& diagnosis, const plan::Plan& plan, Effects& effects) {
  std::map<std::string_view, const Pod*> known;
  for (const Pod& pod : diagnosis.pods) known.emplace(pod.id, &pod);
  for (const plan::Step& step : plan.steps) {
    const auto* row = find_by(kVerbs, step.action, &decltype(kVerbs)::value_type::first);
    if (row == nullptr) continue;
    // Once the database has healed, it no longer depends on any pod that is down.
    for (const Pod& pod : step.reason.code == "healing" ? diagnosis.pods : std::vector<Pod>()) {
      if (!pod.failure.empty()) effects.pods.push_back({Verb::Awaits, pod, step.n});
    }
    std::vector<plan::Subject> subjects = step.targets;
    subjects.push_back(step.subject);
    for (const plan::Subject& subject : subjects) {
      const std::string role = role_in_group(subject.group);
      if (const Pod* pod = lookup(known, subject.name)) {
        effects.pods.push_back({row->second, *pod, step.n});
        if (row->second == Verb::Removes && pod->holds_data && step.cost.bytes != 0)
          append_once(effects.whole, Effect::MovesData);
      } else if (step.action == "stop-pods") {
        for (const Pod& one : diagnosis.pods) {
          if (one.role == role) effects.pods.push_back({row->second, one, step.n});
        }
      } else if (row->second == Verb::Evicts) {
        // It belongs to another cluster object, so it may have any role.
        effects.pods.push_back({Verb::Evicts, {subject.name, "", role, "", true}, step.n});
      }
    }
  }
  effects.leaves_no_spare = plan.tolerance && plan.tolerance->lowest == 0;
  effects.finishes = plan.blocked.empty();
}

Effects effects_of_edit(const Diagnosis& diagnosis, const plan::Plan& plan) {
  Effects effects{.base = Effect::Edits, .step = plan.steps.empty() ? 0 : 1};
  if (!plan.steps.empty()) effects.whole.push_back(Effect::NeedsOperator);
  add_step_effects(diagnosis, plan, effects);
  std::map<std::string, int> growth;
  for (const plan::PlacedPod& pod : plan.pods)
    growth[role_in_group(pod.group)] += (pod.after ? 1 : 0) - (pod.before ? 1 : 0);
  for (const auto& [verb, pod, step] : effects.pods) {
    if (verb == Verb::Removes && pod.holds_data && pod.failure.empty() && !pod.is_leaving &&
        growth[pod.role] < 0)
      append_once(effects.whole, Effect::Shrinks);
  }
  return effects;
}

Effects effects_of_wave(const Diagnosis& diagnosis, const Wave& wave, const plan::Plan& drain) {
  Effects effects{
      .base = Effect::Drains, .step = static_cast<int>(drain.steps.size()), .nodes = wave.nodes};
  // A blocked drain has no steps, and a zone can have pods whose node is not known.
  for (const Pod& pod : diagnosis.pods) {
    if (wave.nodes.contains(pod.node)) effects.pods.push_back({Verb::Evicts, pod, effects.step});
  }
  add_step_effects(diagnosis, drain, effects);
  std::erase_if(effects.pods, [](const PodEffect& one) { return one.verb != Verb::Evicts; });
  if (!diagnosis.has_statefulsets) effects.whole.push_back(Effect::NeedsRecreation);
  if (wave.fails_over) effects.whole.push_back(Effect::FailsOver);
  return effects;
}

/// The stop of a pod that is down already costs nothing more.
NameSet pods_that_are_down(const Diagnosis& diagnosis) {
  NameSet down;
  for (const Pod& pod : diagnosis.pods) {
    if (!pod.failure.empty()) down.insert(pod.id);
  }
  for (const Condition& one : diagnosis.conditions) {
    if (one.kind == Kind::ServerFailed) down.insert(one.pods.begin(), one.pods.end());
  }
  return down;
}

// The findings in the plan.

std::string with_fix(const std::string& text, const Condition& condition) {
  return condition.fix.empty() ? text : text + ". " + capitalized(condition.fix);
}

plan::Blocked block_for(const Condition& condition) {
  return operators::block_with_fix(std::string(block_code(condition.kind)), condition.clause(),
                                   condition.fix.empty()
                                       ? "wait until the database has recovered, or repair it"
                                       : condition.fix);
}

class PlanWriter {
 public:
  PlanWriter(plan::Plan& plan, const Effects& effects, bool shows_blocked_steps)
      : plan_(plan), effects_(effects), shows_blocked_steps_(shows_blocked_steps) {}

  void write(const Diagnosis& diagnosis) {
    const NameSet down = pods_that_are_down(diagnosis);
    bool has_relief = false;
    for (const Condition& one : diagnosis.conditions) {
      Ruling ruling = weigh(one, effects_, down);
      // The restarts that end a stop of the writes cannot make it worse.
      if (one.kind == Kind::SpaceExhausted && ruling.level == Level::Danger && effects_.finishes &&
          contains(plan_.notes, "N-WRITES-RESUME", &CodedText::code)) {
        ruling = {Level::Existing, Level::Existing};
      } else if (one.kind == Kind::PodStranded && ruling.effect == Effect::RestartsIt &&
                 has_placed_all_pods()) {
        continue;
      } else if (ruling.level < Level::Caution && is_relieved(one)) {
        warn(one, one.codes.plan, plan::Severity::Warning);
        has_relief = true;
        continue;
      }
      // A drain that stops no pod of the database is in doubt only if its inputs are. Its pods may
      // have stopped already, so it also reports an existing danger.
      if (is_drain() && effects_.pods.empty() && ruling.base != Level::Open &&
          ruling.base != Level::Severe)
        continue;
      if (ruling.level >= Level::Caution) write_harm(one, ruling);
      if (ruling.level < Level::Caution || harm_code(one) != one.codes.plan)
        write_inherited(one, ruling.level < Level::Caution ? ruling.level : ruling.base);
    }
    // A cure is recorded by code, so it must hold for every finding with that code.
    if (!cured_.empty() &&
        std::ranges::none_of(cured_, [&](const auto& code) { return lasting_.contains(code); }))
      plan_.notes.push_back(
          {"N-FAILED-PODS-REMOVED", "the plan removes or replaces every failed pod"});
    if (has_relief && !lasting_.contains("W-UNHEALTHY") && !lasting_.contains("W-STORE-FULL"))
      plan_.notes.push_back({"N-SPACE-RESTORED", "the plan gives every full store enough space"});
  }

 private:
  [[nodiscard]] bool is_drain() const { return effects_.base == Effect::Drains; }
  /// The scheduling model has found a node for each new pod, which may have gained a toleration.
  [[nodiscard]] bool has_placed_all_pods() const {
    return effects_.finishes && contains(plan_.assumptions, "A-ADMISSION", &CodedText::code);
  }
  /// The simulation follows the free space of each TiKV store to the end of the plan.
  [[nodiscard]] bool is_relieved(const Condition& one) const {
    constexpr std::array kOfSpace{Kind::SpaceLow, Kind::ReserveNear, Kind::ServerFull,
                                  Kind::SpaceExhausted};
    return contains(kOfSpace, one.kind) && one.role == "tikv" && effects_.finishes &&
           contains(plan_.notes, "N-STORES-RELIEVED", &CodedText::code);
  }
  [[nodiscard]] const std::string& harm_code(const Condition& one) const {
    return is_drain() ? one.codes.drain : one.codes.edit;
  }

  void warn(const Condition& one, const std::string& code, plan::Severity severity,
            Ruling ruling = {}) {
    std::string text = with_fix(one.text, one);
    constexpr std::array kStopsOfOthers{Effect::RestartsOther, Effect::RestartsPeer,
                                        Effect::EvictsPeer, Effect::StopsLastSpare};
    if (contains(kStopsOfOthers, ruling.effect)) text += ". The plan stops other pods meanwhile";
    // A block has the fix already, and the summary omits a warning that only repeats it.
    if (contains(plan_.blocked, one.text, &plan::Blocked::text)) text = one.text;
    const auto covers = [&](const plan::Warning& other) {
      if (other.severity < severity) return false;
      const bool has_subject = other.subject.name == one.subject;
      // Several conditions can share a code, so only a duplicate is dropped.
      const bool is_duplicate = other.code == code && other.text == text;
      if (kind_named(other.rule)) return is_duplicate && has_subject;

      // A simulation knows the same harm in more detail.
      if (code != one.codes.plan) return other.code == code;
      // The health report took this condition from the simulation, whose code it kept.
      const bool is_source = other.code != code && other.code == one.codes.report;
      return is_duplicate || (is_source && (has_subject || one.subject.empty()));
    };
    if (std::ranges::any_of(plan_.warnings, covers)) return;
    std::ranges::sort(ruling.steps);
    plan_.warnings.push_back({code,
                              severity,
                              text,
                              std::move(ruling.steps),
                              {"", one.subject, ""},
                              std::string(name_of(one.kind))});
  }

  void write_inherited(const Condition& one, Level level) {
    const std::string& code = one.codes.plan;
    if (level <= Level::Simulated || level >= Level::Caution ||
        contains(plan_.blocked, code, &plan::Blocked::code))
      return;
    if (level == Level::Note) return append_once(plan_.notes, {code, one.clause()});
    if (grade_of(one.kind) < Grade::Progress)
      return append_once(plan_.assumptions, {code, one.clause()});
    (level == Level::Cured ? cured_ : lasting_).insert(code);
    warn(one, code, level == Level::Severe ? plan::Severity::Danger : plan::Severity::Warning);
  }

  void write_harm(const Condition& one, const Ruling& ruling) {
    const std::string& code = harm_code(one);
    if (ruling.level < Level::Block || shows_blocked_steps_) {
      return warn(one, code,
                  ruling.level == Level::Caution ? plan::Severity::Warning : plan::Severity::Danger,
                  ruling);
    }
    // The first cause of a block is enough, and a simulation or a margin knows it best.
    if (effects_.finishes) {
      plan_.blocked.push_back(block_for(one));
      if (!is_drain()) plan_.blocked.back().step = effects_.step;
      plan_.result = plan::Outcome::Blocked;
    }
    if (is_drain())
      warn(one, code,
           ruling.base == Level::Severe ? plan::Severity::Danger : report::severity_in_table(code));
  }

  plan::Plan& plan_;
  const Effects& effects_;
  bool shows_blocked_steps_;
  NameSet cured_, lasting_;  ///< codes
};

/// A plan whose warnings say that it never finishes is blocked like any other.
void block_endless_change(plan::Plan& plan) {
  if (!plan.blocked.empty()) return;
  for (const plan::Warning& one : plan.warnings) {
    if (!report::fails_completion(one.code)) continue;
    plan::Blocked& blocked = plan.blocked.emplace_back();
    blocked.code = one.code;
    blocked.gate = report::kGoalGate;
    blocked.text = one.text;
    blocked.subject = one.subject;
    plan.result = plan::Outcome::Blocked;
  }
}

}  // namespace

Ruling weigh(const Condition& condition, const Effects& effects, const NameSet& down) {
  if (!condition.node.empty() && effects.nodes.contains(condition.node)) return {};

  const Level base = level_of(condition.kind, effects.base);
  Ruling ruling{base, base};
  const auto apply = [&](Effect effect, int step) {
    Level level = level_of(condition.kind, effect);
    if (condition.prevents_return && (effect == Effect::RestartsIt || effect == Effect::EvictsIt))
      level = std::max(level, Level::Danger);
    if (level > ruling.level) ruling = {base, level, effect};
    if (level == ruling.level && level >= Level::Caution && step > 0)
      append_once(ruling.steps, step);
  };

  if (effects.base == Effect::Drains) apply(effects.base, effects.step);
  for (const Effect effect : effects.whole) apply(effect, effects.step);

  const NameSet own(condition.pods.begin(), condition.pods.end());
  NameSet kept = own;
  NameSet affected = own;
  for (const auto& [verb, pod, step] : effects.pods) {
    const bool stops = verb == Verb::Restarts || verb == Verb::Evicts;
    if (verb == Verb::Bounces) {
      // All processes stop at once, so nothing waits for a failed one. The simulation covers the
      // conditions of the whole database.
      if (!affected.empty() && !down.contains(pod.id)) apply(Effect::RestartsOther, step);
    } else if (own.contains(pod.id)) {
      if (stops) apply(verb == Verb::Evicts ? Effect::EvictsIt : Effect::RestartsIt, step);
      if (verb == Verb::Removes) kept.erase(pod.id);
      // After a restart or a wait, an operator continues only if the pod is healthy.
      if (verb == Verb::Removes || (verb != Verb::Evicts && down.contains(pod.id)))
        affected.erase(pod.id);
    } else if (stops && !down.contains(pod.id) && (own.empty() || !affected.empty())) {
      if (verb == Verb::Restarts) apply(Effect::RestartsOther, step);
      if (condition.role.empty() ? !pod.is_stateful : condition.role != pod.role) continue;
      apply(verb == Verb::Evicts ? Effect::EvictsPeer : Effect::RestartsPeer, step);
      if (effects.leaves_no_spare) apply(Effect::StopsLastSpare, step);
    }
  }

  if (!own.empty() && kept.empty() && effects.finishes && ruling.level == base)
    ruling.base = ruling.level = level_of(condition.kind, Effect::RemovesIt);
  return ruling;
}

void judge_edit(const Diagnosis& diagnosis, plan::Plan& plan) {
  block_endless_change(plan);
  const Effects effects = effects_of_edit(diagnosis, plan);
  PlanWriter(plan, effects, false).write(diagnosis);
}

void judge_wave(const Diagnosis& diagnosis, const Wave& wave, plan::Plan& drain) {
  const Effects effects = effects_of_wave(diagnosis, wave, drain);
  PlanWriter(drain, effects, wave.shows_blocked_steps).write(diagnosis);
  if (drain.blocked.empty()) return;
  drain.result = plan::Outcome::Blocked;
  // The notes of a drain with steps are its instructions.
  if (!drain.steps.empty()) drain.notes.clear();
  drain.steps.clear();
  drain.start_commands.clear();
  drain.weakest.clear();
  drain.tolerance.reset();
  drain.totals.steps = drain.totals.phases = 0;
  if (drain.totals.restarted) drain.totals.restarted = 0;
  for (plan::Warning& warning : drain.warnings) warning.steps.clear();
}

bool needs_tolerance(const Diagnosis& diagnosis) {
  return std::ranges::any_of(diagnosis.conditions, [](const Condition& one) {
    return level_of(one.kind, Effect::StopsLastSpare) > Level::Simulated;
  });
}

std::vector<plan::Blocked> blocks_of(const Diagnosis& diagnosis, const NameSet& nodes) {
  plan::Plan drain;
  judge_wave(diagnosis, {nodes}, drain);
  return std::move(drain.blocked);
}

Conditions late_obstacles(const Diagnosis& diagnosis, const NameSet& nodes) {
  constexpr std::array kStops{Kind::EvictionPending, Kind::GoingDown, Kind::PodTerminating,
                              Kind::RolloutRunning};
  // Maintenance mode and a change of the coordinators can cause these themselves.
  constexpr std::array kOfPreparation{Kind::Maintenance, Kind::Healing, Kind::LowTolerance,
                                      Kind::ReplicasAway, Kind::DangerAhead};
  const Effects effects = effects_of_wave(diagnosis, {nodes}, {});
  const NameSet down = pods_that_are_down(diagnosis);
  return filtered(diagnosis.conditions, [&](const Condition& one) {
    const Level least = contains(kStops, one.kind) ? Level::Caution : Level::Danger;
    return !effects.pods.empty() && !contains(kOfPreparation, one.kind) &&
           weigh(one, effects, down).level >= least;
  });
}

std::optional<plan::Blocked> eviction_block(const Condition& condition) {
  if (level_of(condition.kind, Effect::EvictsIt) != Level::Block) return std::nullopt;
  return block_for(condition);
}

HealthVerdict::HealthVerdict(const Conditions& conditions) {
  for (const Condition& one : conditions) grade_ = std::max(grade_, grade_of(one.kind));
}

report::Health HealthVerdict::health() const {
  if (grade_ == Grade::Unhealthy) return report::Health::Unhealthy;
  if (grade_ >= Grade::Progress) return report::Health::Caution;
  return grade_ >= Grade::Unseen ? report::Health::Unchecked : report::Health::Healthy;
}

Finding finding_of(const Condition& condition) {
  const Grade grade = grade_of(condition.kind);
  Finding finding{Severity::Note, condition.codes.report, with_fix(condition.clause(), condition)};
  if (grade != Grade::Note && grade < Grade::Progress) finding.text.insert(0, "assumed: ");
  if (grade >= Grade::Progress)
    finding.severity = grade == Grade::Unhealthy ? Severity::Error : Severity::Warning;
  finding.subject.set("condition", name_of(condition.kind));
  finding.commands = condition.commands;
  finding.action = joined(condition.commands, " && ");
  return finding;
}

}  // namespace ballast::judge
