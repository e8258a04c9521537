// SPDX-License-Identifier: BSD-2-Clause
// Gives the request of hbal to the planner, and shows its progress.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/master.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {
namespace {

OrExit<MoveAim> aim_of(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                       Output& output) {
  if (settings.tool.room) return room_aim(snapshot, part, settings, output);
  if (const auto& unit = settings.tool.only_storage)
    return even_unit_aim(snapshot.cluster, part, *unit, output);
  return settings.request.aim;
}

/// The limits with their units, because a plain number means seconds or MiB. Empty without any.
std::string limits_text(const BudgetLimits& given) {
  const auto size = [](std::int64_t mib) {
    return size_text(std::min(mib, std::numeric_limits<std::int64_t>::max() / kBytesPerMib) *
                     kBytesPerMib);
  };
  std::vector<std::string> limits;
  if (given.window.seconds)
    limits.push_back(duration_text(*given.window.seconds) + " (--max-time)");
  if (given.mib) limits.push_back(size(*given.mib) + " of copies (--max-data)");
  if (given.window.per_node_mib)
    limits.push_back(size(*given.window.per_node_mib) + " for each node (--max-per-node)");
  if (given.steps) limits.push_back(counted(*given.steps, "step") + " (--max-steps)");
  return limits.empty() ? "" : "the plan is limited to " + join(limits, " and ");
}

MoveObserver observer_for(Progress& progress, const Cancelled& is_cancelled) {
  return {.on_greedy_step = [&progress](const BalanceStep& step,
                                        std::size_t) { progress.step(step.score); },
          .on_progress = std::bind_front(&Progress::share, &progress),
          .is_cancelled = is_cancelled,
          .clock = std::bind_front(&Progress::seconds, &progress)};
}

/// Prints each step once a replay has accepted it, and the heading before the first. With thousands
/// of nodes, the whole plan takes minutes.
Result<MovePlan> plan_aloud(const Snapshot& snapshot, const Part& part, MoveRequest request,
                            Progress& progress) {
  const StepLines lines(snapshot.cluster, part);
  std::optional<StepReplay> replay;  // It copies the state, so it waits for the first step.
  Status is_valid;
  request.observer.replays_steps = true;
  request.observer.on_greedy_step = [&](const BalanceStep& step, std::size_t index) {
    if (!replay) {
      progress.say(PlanText().heading);
      replay.emplace(snapshot.cluster, snapshot.state, part, request.options.ignore_soft_errors);
    }
    if (is_valid) is_valid = replay->make(step);
    if (!is_valid) return;
    progress.say(lines.line(step, index + 1) + "\n");
    progress.step(step.score);
  };

  Result<MovePlan> plan = plan_moves(snapshot, part, request);
  if (is_valid && replay) is_valid = replay->finish();
  if (is_valid) return plan;
  return fail("internal error: the plan stops here, because " + is_valid.error().message);
}

}  // namespace

OrExit<aim::EvenUnit> even_unit_aim(const Cluster& cluster, const Part& part,
                                    const StorageKey& unit, Output& output) {
  std::vector<StorageKeyId> scored;
  if (cluster.has_storage) scored = scored_units(cluster, part.nodes);
  for (const StorageKeyId id : scored) {
    if (cluster[id] == unit) return aim::EvenUnit{id};
  }

  const std::string known =
      joined(scored, ", ", [&](StorageKeyId id) { return to_string(cluster[id]); });
  return std::unexpected(
      output.fail(fmt::format("hbal: --only-storage: no online node has {}; the nodes have: {}\n",
                              to_string(unit), known.empty() ? "no storage unit" : known)));
}

OrExit<BalanceReport> find_plan(const Snapshot& snapshot, const Part& part, const Steps& earlier,
                                const HbalSettings& settings, const Cancelled& is_cancelled,
                                Output& output) {
  const Cluster& cluster = snapshot.cluster;
  auto chosen = aim_of(snapshot, part, settings, output);
  if (!chosen) return std::unexpected(chosen.error());
  MoveRequest request = settings.request;
  request.aim = std::move(*chosen);
  request.earlier = earlier;
  if (auto unchanged = plan_without_search(snapshot, part, request)) {
    PlanText text = text_around(snapshot, part, request, *unchanged);
    return BalanceReport(snapshot, part, settings, std::move(*unchanged), std::move(text));
  }

  const bool is_verbose = settings.output.verbosity > 1;
  if (is_verbose && !settings.has_other_aim()) {
    for (const std::string& cause :
         slow_search_causes(cluster, snapshot.state, part, request.options))
      output.hint(cause);
  }
  if (!settings.tool.room && !request.aims_at<aim::Recovery, aim::Repair, aim::RoutineRepair>()) {
    const auto names = moved_before(settings, output);
    if (!names) return std::unexpected(names.error());
    request.held = held_instances(snapshot, part, *names);
  }

  // The reason of a step in verbose text needs the whole plan.
  const bool is_aloud = output.is_text() && !(is_verbose && cluster.has_storage) &&
                        are_steps_final(snapshot, part, request);
  Result<MovePlan> plan = [&] {
    Progress progress(output, most_steps(part, request.options));
    request.observer = observer_for(progress, is_cancelled);
    request.search.seen = [&](double score, std::int64_t trials) {
      progress.search(score, trials, settings.request.search);
    };
    return is_aloud ? plan_aloud(snapshot, part, request, progress)
                    : plan_moves(snapshot, part, request);
  }();
  if (!plan) return std::unexpected(output.fail(fmt::format("hbal: {}\n", plan.error().message)));

  PlanText text = text_around(snapshot, part, request, *plan);
  if (is_aloud && !plan->result.steps.empty()) text.heading.clear();
  if (cluster.is_recovering) describe_recovery(snapshot, part, request.options, *plan, text.remark);
  if (const std::string limits = limits_text(request.limits); !limits.empty()) {
    plan->notes.insert(plan->notes.begin(), {"PLAN_LIMITS", limits});
    text.remark.insert(0, fmt::format("Note: {}.\n", limits));
  }
  if (output.is_text()) {
    if (const auto* advice = find_by(plan->notes, "TRY_MINIMIZE", &CodedText::code))
      output.hint(advice->text);
    for (const plan::Warning& outage : outage_warnings(cluster, part, plan->result, settings))
      output.hint(outage.text);
  }
  return BalanceReport(snapshot, part, settings, std::move(*plan), std::move(text));
}

void measure_copy_rates(Snapshot& snapshot, const Settings& settings) {
  const SourceSettings& source = settings.source;
  if (!source.luxi_socket || settings.request.limits.window.rate_mib ||
      !contains(snapshot.cluster.instances, DiskTemplate::Drbd, &Instance::disk_template))
    return;
  // A large archive must not hold up a recovery for the sake of an estimate.
  const std::chrono::seconds timeout(10);
  read_copy_rates(
      {*source.luxi_socket, timeout, static_cast<std::size_t>(source.most_answer_bytes)}, snapshot);
}

}  // namespace ballast::ganeti::cli
