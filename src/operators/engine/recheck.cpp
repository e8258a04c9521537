// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/recheck.hpp"
#include "core/collect.hpp"
#include "core/terminal_text.hpp"
#include "plan/match.hpp"
#include "report/check_output.hpp"
#include "report/pool.hpp"
#include "report/text/words.hpp"
#include "report/verdict/consequences.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace ballast::engine {
namespace {

/// "+NAME" copies an object that the plan's other assignments may have changed since. These come
/// first and restore the values that it copied, until the other assignments replace them again.
std::vector<std::string> copied_values(const plan::Plan& plan,
                                       const std::vector<std::string>& assignments) {
  const auto adds = [](const std::string& assignment) { return assignment.starts_with('+'); };
  if (!plan.differences || std::ranges::none_of(assignments, adds)) return {};

  const auto without_spec = [](std::string path) {
    if (const auto at = path.find("spec."); at != std::string::npos) path.erase(at, 5);
    return path;
  };
  std::vector<std::string> earlier;
  for (const plan::Difference& difference : *plan.differences) {
    const std::string start = without_spec(difference.change.path) + "=";
    const auto assigns = [&](const auto& assignment) {
      return without_spec(assignment).starts_with(start);
    };
    const Value& old = difference.change.from;
    if ((old.is_string() || old.get<std::int64_t>() != nullptr) &&
        std::ranges::any_of(assignments, assigns))
      earlier.push_back(start + report::value_text(old));
  }
  return earlier;
}

}  // namespace

Answer simulate_again(const InputSet& inputs, Request request, const Simulator& simulate) {
  const plan::Plan& saved = *request.saved;
  // Earlier releases did not record the goal, and a default must not give one to another plan.
  if (saved.goal && saved.options.find("goal") == nullptr && request.asks<Edit, Goal>())
    request.question = Goal();
  if (!saved.goal && request.asks<Goal>()) request.question = Edit();

  if (!inputs.has_edit()) {
    const std::vector<std::string> copied = copied_values(saved, request.selection.sets);
    request.selection.sets.insert(request.selection.sets.begin(), copied.begin(), copied.end());
  }
  Answer answer = simulate(inputs, request);
  if (answer || saved.system != plan::System::Tidb || request.asks<Undo>() || !inputs.has_edit())
    return answer;

  // The manifest that --write-state wrote has the plan's assignments, in a form of its own.
  const Value* recorded = saved.options.find("set");
  if (recorded == nullptr || *recorded != text_list(request.selection.sets)) return answer;
  request.selection.sets.clear();
  Answer unedited = simulate(inputs, request);
  return unedited ? std::move(unedited) : std::move(answer);
}

report::PlanCheck compare_with_saved(const Request& request, plan::Plan& today) {
  const plan::Plan& saved = *request.saved;
  report::PlanCheck check = report::check_against(saved, today);
  if (!request.asks<Undo>()) {
    // Only a comparison sees an edit that changes nothing for the operator.
    if (saved.steps.empty() && saved.result == plan::Outcome::Changes && !saved.goal &&
        today.result == plan::Outcome::NoChange && plan::is_of_one_snapshot(saved, today)) {
      today.result = saved.result;
      today.headline = saved.headline;
    }
    today = report::with_past_harm(saved, check.made, plan::rest_of(saved, std::move(today)));
    return check;
  }

  if (today.result != plan::Outcome::NoChange)
    today.headline = "Undo the saved plan, assuming that it has finished. " + today.headline;
  // A fix would apply to the state after the saved plan, which the user's inputs do not show.
  for (plan::Blocked& blocked : today.blocked) blocked.remedies.clear();
  append_all(today.notes, report::undo_notes(saved));
  return check;
}

Result<Response> recheck_waves(operators::Pool pool, const plan::Plan& saved) {
  plan::Plan today = operators::recheck_roll(std::move(pool), saved);
  for (const std::string& label : report::affected_databases(saved)) {
    if (today.objects.find("database")->find(label) == nullptr)
      return fail(
          fmt::format("the plan has the database {}, but the input does not", visible(label)));
  }

  report::PlanCheck check = report::check_waves(saved, today);
  return Response{.plan = std::move(today), .check = std::move(check)};
}

}  // namespace ballast::engine
