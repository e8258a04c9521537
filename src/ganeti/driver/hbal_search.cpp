// SPDX-License-Identifier: BSD-2-Clause
// Turns the options of hbal into a request for the planner, and shows its progress.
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
#include "ganeti/optimizer/rebalance.hpp"
#include "ganeti/planning/replay.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {
namespace {

OrExit<MoveAim> even_unit_aim(const Cluster& cluster, const Part& part, const StorageKey& unit,
                              Output& output) {
  std::vector<StorageKeyId> scored;
  if (cluster.has_storage) scored = scored_units(cluster, part.nodes);
  for (const StorageKeyId id : scored) {
    if (cluster[id] == unit) return aim::EvenUnit{id};
  }

  const std::string known =
      joined(scored, ", ", [&](StorageKeyId id) { return to_string(cluster[id]); });
  return tl::unexpected(
      output.fail(fmt::format("hbal: --only-storage: no online node has {}; the nodes have: {}\n",
                              to_string(unit), known.empty() ? "no storage unit" : known)));
}

OrExit<MoveAim> aim_of(const Snapshot& snapshot, const Part& part, const HbalSettings& settings,
                       const SearchWish& wish, Output& output) {
  if (wish.room) return room_aim(snapshot, part, settings, wish, output);
  if (wish.recover) return aim::Recovery{};
  if (wish.repair) return aim::Repair{};
  if (!wish.only_above.empty()) return aim::Relief{wish.only_above};
  if (wish.only_storage) return even_unit_aim(snapshot.cluster, part, *wish.only_storage, output);
  if (wish.minimized == Minimized::Cost) return aim::Headroom{};
  if (wish.minimized) return aim::LeastEffort{*wish.minimized};
  if (!wish.is_wanted) return aim::Greedy{};

  const bool has_other_reason = wish.is_more_than_limits || wish.max_seconds ||
                                wish.improve.max_steps || wish.improve.max_data_mib;
  return aim::LowerScore{.explains_bound = wish.explains_bound,
                         .is_optional = wish.max_per_node_mib && !has_other_reason};
}

MoveRequest request_for(MoveAim aim, const Cluster& cluster, const HbalSettings& settings,
                        const SearchWish& wish) {
  BudgetLimits limits{wish.improve.max_steps, wish.improve.max_data_mib, window_of(settings, wish)};
  if (const std::int64_t length = settings.balance.max_length; length >= 0)
    limits.steps = std::min(length, limits.steps.value_or(length));

  MoveRequest request{std::move(aim), settings.balance, Budget(cluster, limits), wish.improve};
  request.search.stop_at_percent = wish.stop_at_percent;
  return request;
}

/// The limits with their units, because a plain number means seconds or MiB. Empty without any.
std::string limits_text(const SearchWish& wish) {
  const auto size = [](std::int64_t mib) {
    return size_text(std::min(mib, std::numeric_limits<std::int64_t>::max() / kBytesPerMib) *
                     kBytesPerMib);
  };
  std::vector<std::string> limits;
  if (wish.max_seconds) limits.push_back(duration_text(*wish.max_seconds) + " (--max-time)");
  if (wish.improve.max_data_mib)
    limits.push_back(size(*wish.improve.max_data_mib) + " of copies (--max-data)");
  if (wish.max_per_node_mib)
    limits.push_back(size(*wish.max_per_node_mib) + " for each node (--max-per-node)");
  if (wish.improve.max_steps)
    limits.push_back(counted(*wish.improve.max_steps, "step") + " (--max-steps)");
  return limits.empty() ? "" : "the plan is limited to " + join(limits, " and ");
}

MoveObserver observer_for(const Settings& settings, Progress& progress) {
  return {.on_greedy_step = [&progress](const BalanceStep& step,
                                        std::size_t) { progress.step(step.score); },
          .on_progress = std::bind_front(&Progress::share, &progress),
          .is_cancelled = when_output_closes(settings),
          .clock = std::bind_front(&Progress::seconds, &progress)};
}

/// Prints the heading, and each step once a replay has accepted it. With thousands of nodes, the
/// whole plan takes minutes.
Result<MovePlan> plan_aloud(const Snapshot& snapshot, const Part& part, MoveRequest request,
                            Progress& progress) {
  progress.say(FoundPlan().heading);
  const StepLines lines(snapshot.cluster, part);
  std::optional<StepReplay> replay;  // It copies the state, so it waits for the first step.
  Status is_valid;
  request.observer.on_greedy_step = [&](const BalanceStep& step, std::size_t index) {
    if (!replay)
      replay.emplace(snapshot.cluster, snapshot.state, part, request.options.ignore_soft_errors);
    if (is_valid) is_valid = replay->make(step);
    if (!is_valid) return;
    progress.say(lines.line(step, index + 1) + "\n");
    progress.step(step.score);
  };

  Result<MovePlan> plan = plan_moves(snapshot, part, request);
  if (is_valid) return plan;
  return fail("internal error: the plan stops here, because " + is_valid.error().message);
}

}  // namespace

/// For the released functions that cannot return an error. Their aims have none.
FoundPlan plan_for(MoveAim aim, const Snapshot& snapshot, const Part& part,
                   const HbalSettings& settings) {
  const MoveRequest request = request_for(std::move(aim), snapshot.cluster, settings, {});
  return with_text(snapshot, part, request, plan_moves(snapshot, part, request).value());
}

OrExit<FoundPlan> find_plan_after(const Steps& earlier, const Snapshot& snapshot, const Part& part,
                                  const HbalSettings& settings, const SearchWish& wish,
                                  Output& output) {
  const Cluster& cluster = snapshot.cluster;
  const bool is_verbose = settings.output.verbosity > 1;
  if (is_verbose && !wish.has_other_aim()) {
    for (const std::string& cause :
         slow_search_causes(cluster, snapshot.state, part, settings.balance))
      output.hint(cause);
  }

  auto aim = aim_of(snapshot, part, settings, wish, output);
  if (!aim) return tl::unexpected(aim.error());
  MoveRequest request = request_for(std::move(*aim), cluster, settings, wish);
  request.budget = request.budget.after(earlier);
  if (!wish.room && !wish.recover && !wish.repair) {
    const auto names = moved_before(wish, output);
    if (!names) return tl::unexpected(names.error());
    request.held = held_instances(snapshot, part, *names);
  }

  // The reason of a step in verbose text needs the whole plan.
  const bool is_aloud = output.is_text() && !(is_verbose && cluster.has_storage) &&
                        are_steps_final(snapshot, part, request);
  Result<MovePlan> plan = [&] {
    Progress progress(output, most_steps(part, settings.balance));
    request.observer = observer_for(settings, progress);
    request.search.seen = [&](double score, std::int64_t trials) {
      progress.search(score, trials, wish.improve);
    };
    return is_aloud ? plan_aloud(snapshot, part, request, progress)
                    : plan_moves(snapshot, part, request);
  }();
  if (!plan) return tl::unexpected(output.fail(fmt::format("hbal: {}\n", plan.error().message)));

  FoundPlan found = with_text(snapshot, part, request, std::move(*plan));
  found.is_said = is_aloud;
  if (cluster.is_recovering) describe_recovery(snapshot, part, settings.balance, found);
  if (const std::string limits = limits_text(wish); !limits.empty()) {
    found.notes.insert(found.notes.begin(), {"PLAN_LIMITS", limits});
    found.remark.insert(0, fmt::format("Note: {}.\n", limits));
  }
  if (!output.is_text()) return found;

  if (const auto* advice = find_by(found.notes, "TRY_MINIMIZE", &CodedText::code))
    output.hint(advice->text);
  for (const plan::Warning& outage : outage_warnings(cluster, part, found.result, settings))
    output.hint(outage.text);
  return found;
}

void measure_copy_rates(Snapshot& snapshot, const Settings& settings) {
  const SourceSettings& source = settings.source;
  if (!source.luxi_socket || settings.output.rate_mib ||
      !contains(snapshot.cluster.instances, DiskTemplate::Drbd, &Instance::disk_template))
    return;
  // A large archive must not hold up a recovery for the sake of an estimate.
  const std::chrono::seconds timeout(10);
  read_copy_rates(
      {*source.luxi_socket, timeout, static_cast<std::size_t>(source.most_answer_bytes)}, snapshot);
}

Window window_of(const HbalSettings& settings, const SearchWish& wish) {
  return {wish.max_seconds, settings.output.rate_mib, settings.output.parallel,
          wish.max_per_node_mib, settings.tool.by_dependencies};
}

}  // namespace ballast::ganeti::cli
