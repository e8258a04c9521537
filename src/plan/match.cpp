// SPDX-License-Identifier: BSD-2-Clause
#include "plan/match.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "plan/changes.hpp"
#include "plan/diff.hpp"
#include "plan/new_groups.hpp"
#include "plan/query.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

namespace ballast::plan {
namespace {

using Key = std::tuple<std::string, std::string, std::string, std::string>;

Key object_key(const Step& step, const Subject& object) {
  return {step.action, object.kind, object.name, object.group};
}

Key match_key(const Step& step) { return object_key(step, step.subject); }

/// What identifies an action on an object in both plans. On one snapshot, that is always the name.
class Identities {
 public:
  Identities(const Plan& planned, const Plan& today) {
    if (planned.system != System::Fdb || is_of_one_snapshot(planned, today)) return;
    real_ids_ = real_ids(planned, today);
    has_open_coordinators_ = has_open_coordinators(planned);
  }

  /// Whether the step may reach any objects, any number of times.
  [[nodiscard]] bool is_free_choice(const Step& step) const {
    return has_open_coordinators_ && step.action == "change-coordinators";
  }

  [[nodiscard]] Subject of(const Subject& object) const {
    return real_ids_ && !real_ids_->contains(object.name) ? unnamed(object) : object;
  }

  [[nodiscard]] Key key(const Step& step, const Subject& object) const {
    return object_key(step, is_free_choice(step) ? Subject() : of(object));
  }

  /// TiDB Operator v2 ends the name of an instance at random, and a plan has a placeholder for
  /// that.
  template <class Entry>
  Entry& entry_for(std::map<Key, Entry>& planned, const Step& step, Subject object) const {
    constexpr std::size_t kRandom = 6;
    if (!real_ids_ && !planned.contains(key(step, object)) && object.name.size() > kRandom)
      object.name.replace(object.name.size() - kRandom, kRandom, kRandom, '?');
    return planned[key(step, object)];
  }

 private:
  std::optional<GroupIds> real_ids_;
  bool has_open_coordinators_ = false;
};

bool is_wait(const Step& step) { return step.action == "wait"; }

std::string name_of(const Step& step) {
  return fmt::format("{} {} {}", step.action, step.subject.kind, step.subject.name);
}

const Step& step_numbered(const Plan& plan, int number) {
  return plan.steps[static_cast<std::size_t>(number) - 1];
}

/// Compares what two waits ask for. Their texts, observations and durations do not count.
bool is_same_wait(const Wait& stored, const Wait& today, bool is_same_release) {
  // A requirement that is a string can be a sentence, which another release may word differently.
  const bool is_prose =
      !is_same_release && stored.required.is_string() && today.required.is_string();
  return stored.step == today.step && stored.gate == today.gate &&
         (is_prose || is_preserved(stored.required, today.required));
}

bool is_same_change(const Change& stored, const Change& today) {
  return stored.path == today.path && equivalent(stored.from, today.from) &&
         equivalent(stored.to, today.to);
}

/// Commands may improve from one release to the next, and the first release wrote none.
bool has_same_gates(const Step& stored, const Step& today, bool is_same_release) {
  // The pipes were corrected without a new version number.
  const auto is_same = [](const Gate& old, const Gate& now) {
    return old.command == now.command || has_unchecked_pipe(old.command);
  };
  return !is_same_release || stored.done_when.empty() ||
         std::ranges::equal(stored.done_when, today.done_when, is_same);
}

/// The parts in which a stored step differs from today's step on the same snapshot. Prose does not
/// count, nor does a key that the stored step lacks, because a later release may have added it.
std::vector<std::string_view> differing_parts(const Step& stored, const Step& today,
                                              bool is_same_release) {
  std::vector<std::string_view> parts;
  const auto require = [&](bool is_same, std::string_view part) {
    if (!is_same) parts.push_back(part);
  };
  const auto is_same = [&](const Wait& a, const Wait& b) {
    return is_same_wait(a, b, is_same_release);
  };
  const bool is_added_later = !is_same_release && stored.changes.empty();
  require(stored.phase == today.phase, "phase");
  require(stored.targets == today.targets, "targets");
  require(is_preserved(stored.from, today.from) && is_preserved(stored.to, today.to), "placement");
  require(is_added_later || std::ranges::equal(stored.changes, today.changes, is_same_change),
          "changes");
  require(std::ranges::equal(stored.waits_for, today.waits_for, is_same), "waits");
  // Only the same model of the database gives the same forecast. Early plans do not name theirs.
  const Value* model = today.system.find("forecast_model");
  const Value* stored_model = stored.system.find("forecast_model");
  const bool is_other_forecast =
      model != nullptr && (!is_same_release || stored_model == nullptr || *stored_model != *model);
  const bool awaits_other_copies = is_other_forecast && stored.action == "configure-database";
  require(has_same_gates(stored, today, is_same_release) || awaits_other_copies,
          "completion checks");
  require(stored.cost.bytes == today.cost.bytes || is_other_forecast ||
              (!is_same_release && !stored.cost.bytes),
          "bytes");
  require(is_preserved(stored.before, today.before) && is_preserved(stored.after, today.after),
          "values");
  // The substeps name the nodes of new pods, which are only one choice that the scheduler has.
  const auto is_placed_otherwise = [&](const char* key) {
    const Value* before = stored.system.find(key);
    const Value* now = today.system.find(key);
    return before != nullptr && now != nullptr && *before != *now;
  };
  require(is_placed_otherwise("placement") || is_placed_otherwise("placements") ||
              std::ranges::equal(stored.substeps, today.substeps, is_preserved),
          "substeps");
  return parts;
}

bool is_of_one_release(const Plan& a, const Plan& b) { return a.tool_version == b.tool_version; }

StepProblem other_state(int step, std::string text) {
  return {step, {ProblemKind::OtherState, std::move(text)}};
}

/// Steps that today's plan makes after one that the plan makes later.
void find_disorder(const Match& match, std::vector<StepProblem>& problems) {
  Match::Pair last;
  for (const Match::Pair& pair : match.pairs) {
    if (pair.today > last.today) {
      last = pair;
    } else {
      problems.push_back(other_state(
          pair.planned,
          fmt::format("is planned after step {}, but would now run before it", last.planned)));
    }
  }
}

/// No action may reach an object more often than the plan says.
void find_other_contents(const Plan& planned, const Plan& today, const Match& match,
                         std::vector<StepProblem>& problems) {
  const bool is_strict = is_of_one_snapshot(planned, today);
  const Identities identities(planned, today);
  std::map<Key, int> allowed;
  for (const Step& step : planned.steps) {
    for (const Subject& object : objects_of(step)) ++allowed[identities.key(step, object)];
  }
  // If a removal is later than planned, a batch also reaches the pod that is leaving.
  std::set<std::string_view> leaving;
  for (const PlacedPod& pod : planned.pods) {
    if (!pod.after) leaving.insert(pod.name);
  }

  for (const Match::Pair& pair : match.pairs) {
    const Step& step = step_numbered(planned, pair.planned);
    const Step& now = step_numbered(today, pair.today);
    const auto is_new = [&](const Subject& object) {
      const bool may_vary = leaving.contains(object.name) || identities.is_free_choice(now);
      return --identities.entry_for(allowed, now, object) < 0 && (is_strict || !may_vary);
    };
    if (const auto names = filtered(objects_of(now), is_new, &Subject::name); !names.empty()) {
      problems.push_back(
          other_state(step.n, fmt::format("now also affects {}, which the plan does not include",
                                          fmt::join(names, ", "))));
    } else if (const auto parts = differing_parts(step, now, is_of_one_release(planned, today));
               is_strict && !parts.empty()) {
      problems.push_back(
          other_state(step.n, fmt::format("differs from the current plan for this snapshot in: {}",
                                          fmt::join(parts, ", "))));
    }
  }
}

/// On one snapshot the waits are the same, too.
void find_other_waits(const Plan& planned, const Plan& today, std::vector<StepProblem>& problems) {
  if (!is_of_one_snapshot(planned, today) || !problems.empty()) return;
  const auto differ =
      std::ranges::mismatch(planned.steps, today.steps, [&](const Step& a, const Step& b) {
        return match_key(a) == match_key(b) &&
               (!is_wait(a) || differing_parts(a, b, is_of_one_release(planned, today)).empty());
      });
  if (differ.in1 == planned.steps.end() && differ.in2 == today.steps.end()) return;
  const int at =
      differ.in1 == planned.steps.end() ? static_cast<int>(planned.steps.size()) : differ.in1->n;
  problems.push_back(
      other_state(at, differ.in2 == today.steps.end()
                          ? "is not in the current plan for this snapshot"
                          : "the current plan has a different step here: " + name_of(*differ.in2)));
}

std::string list_text(const std::vector<int>& steps) {
  constexpr std::size_t kMost = 20;
  if (steps.size() <= kMost) return fmt::format("{}", fmt::join(steps, ", "));
  return fmt::format("{} and {} more", fmt::join(steps.begin(), steps.begin() + kMost, ", "),
                     steps.size() - kMost);
}

bool has_new_block(const Plan& planned, const Plan& today) {
  return std::ranges::any_of(today.blocked, [&](const Blocked& blocked) {
    return !contains(planned.blocked, blocked.code, &Blocked::code);
  });
}

/// Rules compare two specs. Once the edit is applied, only the saved plan has their findings,
/// although the remaining steps still carry that edit to the pods.
void keep_rule_findings(const Plan& planned, const Match& match, Plan& today) {
  if (match.left.empty() || is_of_one_snapshot(planned, today)) return;
  const std::vector<Change> edit = changed_fields(planned);
  const auto is_of_edit = [&](const Change& one) {
    return contains(edit, one.path, &Change::path);
  };
  const bool is_applied =
      !match.made.empty() || std::ranges::none_of(changed_fields(today), is_of_edit);
  if (edit.empty() || !is_applied) return;
  const auto is_ahead = [&](int step) { return step >= match.left.front(); };
  const auto is_lost = [&](const Warning& one) {
    return !one.rule.empty() && one.severity != Severity::Note &&
           !contains(today.warnings, one.rule, &Warning::rule) &&
           (one.steps.empty() || std::ranges::any_of(one.steps, is_ahead));
  };
  for (Warning& warning : filtered(planned.warnings, is_lost)) {
    warning.text.insert(0, "From the saved plan: ");
    warning.steps = filtered(
        match.pairs, [&](const Match::Pair& one) { return contains(warning.steps, one.planned); },
        &Match::Pair::today);
    today.warnings.push_back(std::move(warning));
  }
}

/// Steps of a plan that nothing was matched with yet, under each of their objects.
class OpenSteps {
 public:
  OpenSteps(const Plan& planned, const Plan& today) : identities_(planned, today) {
    for (const Step& step : planned.steps) {
      for (const Subject& object : objects_of(step)) {
        std::vector<const Step*>& steps = steps_[identities_.key(step, object)];
        if (steps.empty() || steps.back() != &step) steps.push_back(&step);
      }
    }
  }

  /// Takes the last step that does the same to the subject of `step`. If `is_exact`, it must have
  /// the same targets too.
  std::optional<int> take(const Step& step, bool is_exact) {
    const auto& steps = identities_.entry_for(steps_, step, step.subject);
    const auto identity = [&](const Subject& object) { return identities_.of(object); };
    const auto last = std::find_if(steps.rbegin(), steps.rend(), [&](const Step* other) {
      return !taken_.contains(other->n) &&
             (!is_exact ||
              std::ranges::equal(objects_of(*other), objects_of(step), {}, identity, identity));
    });
    if (last == steps.rend()) return std::nullopt;
    return *taken_.insert((*last)->n).first;
  }

  /// A batch of the plan, which the operator may have split into several steps.
  std::optional<int> batch_with(const Step& step) {
    const auto& steps = identities_.entry_for(steps_, step, step.subject);
    const auto last = std::find_if(steps.rbegin(), steps.rend(), [&](const Step* other) {
      return !other->targets.empty() || identities_.is_free_choice(*other);
    });
    if (last == steps.rend()) return std::nullopt;
    return (*last)->n;
  }

 private:
  Identities identities_;
  std::map<Key, std::vector<const Step*>> steps_;
  std::set<int> taken_;
};

}  // namespace

bool is_of_one_snapshot(const Plan& planned, const Plan& today) {
  return planned.fingerprint == today.fingerprint && planned.now == today.now;
}

Match match_plans(const Plan& planned, const Plan& today) {
  const bool is_strict = is_of_one_snapshot(planned, today);
  OpenSteps open(planned, today);
  Match match;
  std::vector<const Step*> others;
  for (auto step = today.steps.rbegin(); step != today.steps.rend(); ++step) {
    if (is_wait(*step)) continue;
    if (const auto number = open.take(*step, /*is_exact=*/true)) {
      match.pairs.push_back({*number, step->n});
    } else {
      others.push_back(&*step);
    }
  }
  for (const Step* step : others) {
    auto number = open.take(*step, /*is_exact=*/false);
    if (!number && !is_strict) number = open.batch_with(*step);
    if (number) {
      match.pairs.push_back({*number, step->n});
    } else {
      match.added.push_back(step->n);
    }
  }
  std::ranges::sort(match.added);
  std::ranges::stable_sort(match.pairs, {}, &Match::Pair::planned);
  for (const Match::Pair& pair : match.pairs) {
    if (match.left.empty() || match.left.back() != pair.planned) match.left.push_back(pair.planned);
  }
  // A new block also keeps steps out of today's plan, so their absence does not show progress.
  const bool is_cut_short = has_new_block(planned, today);
  for (const Step& step : planned.steps) {
    if (is_wait(step) || std::ranges::binary_search(match.left, step.n)) continue;
    const bool is_before = match.left.empty() ? !is_cut_short : step.n < match.left.front();
    // The operator may have run a later step first.
    (is_before || (!is_strict && !is_cut_short) ? match.made : match.dropped).push_back(step.n);
  }
  return match;
}

std::vector<StepProblem> mismatches(const Plan& planned, const Plan& today, const Match& match) {
  std::vector<StepProblem> problems;
  const char* const why_dropped =
      has_new_block(planned, today)
          ? "is not among the remaining steps, which now end at a block"
          : "is not among the remaining steps: it ran out of order, or is no longer needed";
  problems.reserve(match.dropped.size());
  for (const int step : match.dropped) problems.push_back(other_state(step, why_dropped));
  if (is_of_one_snapshot(planned, today)) {
    for (const int step : match.made)
      problems.push_back(other_state(step, "is not in the current plan for this snapshot"));
    // On another snapshot the operator may take another order, which today's verdict judges.
    find_disorder(match, problems);
  }
  find_other_contents(planned, today, match, problems);
  std::map<Key, int> number_in_plan;
  for (const int left : match.left) {
    const Step& step = step_numbered(planned, left);
    number_in_plan.emplace(match_key(step), step.n);
  }
  for (const int added : match.added) {
    int before = static_cast<int>(planned.steps.size());
    for (auto i = static_cast<std::size_t>(added); i < today.steps.size(); ++i) {
      const auto known = number_in_plan.find(match_key(today.steps[i]));
      if (known == number_in_plan.end()) continue;
      before = known->second;
      break;
    }
    const Step& step = step_numbered(today, added);
    problems.push_back(other_state(
        before, fmt::format("the operator would now also run a step that the plan lacks: {} ({})",
                            name_of(step), step.reason.text)));
  }
  find_other_waits(planned, today, problems);
  std::ranges::stable_sort(problems, {}, &StepProblem::step);
  return problems;
}

Plan rest_of(const Plan& planned, Plan today) {
  const Match match = match_plans(planned, today);
  keep_rule_findings(planned, match, today);
  today.notes.push_back(
      {"RESUMED", match.made.empty()
                      ? "no step has run yet"
                      : "steps that are done or no longer needed: " + list_text(match.made)});
  if (!match.dropped.empty()) {
    today.warnings.push_back(
        {"NO_LONGER",
         Severity::Warning,
         "planned steps that are not among the remaining steps: " + list_text(match.dropped),
         {},
         {}});
  }
  if (!match.added.empty()) {
    today.warnings.push_back(
        {"NOT_PLANNED", Severity::Warning, "steps that the plan does not have", match.added, {}});
  }
  return today;
}

}  // namespace ballast::plan
