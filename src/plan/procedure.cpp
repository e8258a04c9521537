// SPDX-License-Identifier: BSD-2-Clause
#include "plan/procedure.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/value_types.hpp"
#include <algorithm>
#include <cassert>
#include <fmt/format.h>

namespace ballast::plan {
namespace {

void shift_step(std::optional<int>& step, int offset) {
  if (step) *step += offset;
}

void add_stage_totals(const Totals& stage, Totals& sum) {
  const auto expected = [](const Totals& totals) {
    return totals.seconds_expected.value_or(totals.seconds_at_least.value_or(0));
  };
  if (stage.seconds_expected || sum.seconds_expected)
    sum.seconds_expected = expected(sum) + expected(stage);
  for (const auto total :
       {&Totals::bytes, &Totals::seconds_at_least, &Totals::added, &Totals::removed,
        &Totals::replaced, &Totals::restarted, &Totals::recreated, &Totals::moved}) {
    if (stage.*total) sum.*total = (sum.*total).value_or(0) + *(stage.*total);
  }

  sum.steps += stage.steps;
  sum.phases += stage.phases;
  sum.fullest_disk_percent = std::max(sum.fullest_disk_percent, stage.fullest_disk_percent);
  if (stage.peak && (!sum.peak || stage.peak->pods > sum.peak->pods)) sum.peak = stage.peak;
}

/// The peak of a stage comes on top of what the earlier stages have added for good.
Peak peak_of_stages(std::span<const Plan> stages) {
  Peak peak;
  for (const auto amount : {&Peak::pods, &Peak::cpu_milli, &Peak::cpu_unknown_pods,
                            &Peak::memory_bytes, &Peak::memory_unknown_pods, &Peak::volume_bytes}) {
    const auto amount_of = [&](const std::optional<Peak>& sums) {
      return (sums.value_or(Peak()).*amount).value_or(0);
    };
    std::int64_t kept = 0;
    std::int64_t most = 0;
    for (const Plan& stage : stages) {
      most = std::max(most, kept + amount_of(stage.totals.extra));
      kept += amount_of(stage.totals.growth);
    }
    if (most > 0) peak.*amount = most;
  }
  return peak;
}

void join_tolerances(Plan& procedure) {
  const auto active = filtered(
      procedure.stages, [](const Plan& stage) { return !stage.steps.empty(); },
      [](const Plan& stage) { return &stage; });
  const auto is_known = [](const Plan* stage) { return stage->tolerance && stage->fault_domains; };
  if (active.empty() || !std::ranges::all_of(active, is_known)) return;

  FaultTolerance tolerance = active.front()->tolerance.value();
  for (const Plan* stage : active) {
    tolerance.lowest = std::min(tolerance.lowest, stage->tolerance.value().lowest);
    tolerance.after = stage->tolerance.value().after;
  }
  procedure.tolerance = tolerance;
  procedure.fault_domains = {active.front()->fault_domains.value().before,
                             active.back()->fault_domains.value().after};
}

void join_pods(const Plan& stage, std::vector<PlacedPod>& pods) {
  const bool is_first = pods.empty();
  for (const PlacedPod& pod : stage.pods) {
    // TiDB Operator v2 gives a new pod a name that the stage which adds it cannot know.
    PlacedPod* known = find_by(pods, pod.name, &PlacedPod::name);
    if (known == nullptr)
      known = find_where(pods, [&](const PlacedPod& earlier) {
        return earlier.group == pod.group && earlier.name.ends_with('?');
      });

    if (is_first || !pod.before || known == nullptr) {
      pods.push_back(pod);
    } else {
      *known = {pod.name, pod.group, known->before, pod.after};
    }
  }
  std::erase_if(pods, [](const PlacedPod& pod) { return !pod.before && !pod.after; });
}

void join_findings(const Plan& stage, Plan& procedure) {
  for (const auto list : {&Plan::assumptions, &Plan::notes, &Plan::deferred, &Plan::later}) {
    for (const CodedText& text : stage.*list) append_once(procedure.*list, text);
  }
  for (const Warning& warning : stage.warnings) append_once(procedure.warnings, warning);
  append_all(procedure.blocked, stage.blocked);
  append_all(procedure.weakest, stage.weakest);
  if (procedure.result == Outcome::NoChange || stage.result == Outcome::Changes ||
      stage.result == Outcome::Blocked)
    procedure.result = stage.result;
}

}  // namespace

std::vector<Difference> net_differences(std::span<const Plan> stages) {
  std::vector<Difference> net;
  for (const Plan& stage : stages) {
    for (const Difference& next : stage.differences.value_or(std::vector<Difference>())) {
      Difference* earlier = find_where(net, [&](const Difference& known) {
        return known.change.path == next.change.path && known.change.to == next.change.from;
      });
      if (earlier == nullptr) {
        net.push_back(next);
        continue;
      }
      earlier->change.to = next.change.to;
      if (next.coverage == Coverage::Unchecked)
        *earlier = {earlier->change, next.coverage, next.reason};
    }
  }
  // Two texts that a finished plan no longer has are equal, although they may have differed.
  const auto is_erased = [](const FreeText& text) { return !text.for_parsing(); };
  std::erase_if(net, [&](const Difference& known) {
    return known.change.from == known.change.to && !any_free_text(known.change.to, is_erased);
  });
  return net;
}

int steps_before(const Plan& procedure, std::size_t count) {
  assert(count <= procedure.stages.size());
  return sum_of(std::span(procedure.stages).first(count),
                [](const Plan& stage) { return static_cast<int>(stage.steps.size()); });
}

Plan continuing(Plan plan, const Totals& earlier) {
  const auto offset = static_cast<int>(earlier.steps);
  for (Step& step : plan.steps) {
    step.n += offset;
    step.phase += static_cast<int>(earlier.phases);
    for (Wait& wait : step.waits_for) shift_step(wait.step, offset);
    for (Unprotected& exposure : step.unprotected) shift_step(exposure.until_step, offset);
  }

  for (Warning& warning : plan.warnings) {
    for (int& step : warning.steps) step += offset;
  }
  for (Blocked& block : plan.blocked) shift_step(block.step, offset);
  for (Weakest& margin : plan.weakest) {
    if (offset > 0) margin.step = margin.step.value_or(0) + offset;
  }
  if (plan.totals.peak) shift_step(plan.totals.peak->step, offset);
  return plan;
}

Plan join_stages(std::vector<Plan> stages) {
  assert(!stages.empty());
  const Plan& first = stages.front();
  Plan procedure;
  procedure.system = first.system;
  for (const auto text :
       {&Plan::tool, &Plan::tool_version, &Plan::profile, &Plan::now, &Plan::fingerprint})
    procedure.*text = first.*text;
  for (const auto value : {&Plan::cluster, &Plan::before, &Plan::objects})
    procedure.*value = first.*value;
  procedure.goal = first.goal;
  procedure.after = stages.back().after;

  for (std::size_t i = 0; i < stages.size(); ++i) {
    assert(stages[i].stages.empty());
    Plan stage = continuing(stages[i], procedure.totals);
    if (i > 0 && !stage.steps.empty()) {
      Wait& wait = stage.steps.front().waits_for.emplace_back();
      wait.gate = kStageGate;
      wait.text = fmt::format("stage {} has finished, and you have applied stage {}", i, i + 1);
    }
    append_all(procedure.steps, stage.steps);
    join_findings(stage, procedure);
    join_pods(stage, procedure.pods);
    add_stage_totals(stage.totals, procedure.totals);
  }

  const auto lacks_bytes = [](const Plan& stage) {
    return !stage.steps.empty() && !stage.totals.bytes;
  };
  if (std::ranges::any_of(stages, lacks_bytes)) procedure.totals.bytes.reset();
  procedure.totals.extra = peak_of_stages(stages);
  procedure.differences = net_differences(stages);
  procedure.stages = std::move(stages);
  join_tolerances(procedure);
  return procedure;
}

}  // namespace ballast::plan
