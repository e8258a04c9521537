// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <utility>

#include "ballast/core/contains.hpp"
#include "ballast/core/version.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/cli/state_files.hpp"
#include "ballast/fdb/search/check/second_opinion.hpp"
#include "ballast/fdb/search/plan/planner.hpp"
#include "ballast/fdb/search/plan/together.hpp"
#include "ballast/fdb/search/simulate/together.hpp"
#include "option_rows.hpp"
#include "present.hpp"

namespace ballast::fdb {
namespace {

/// Writes the three files of the state after the wished step.
tl::expected<void, std::vector<Diagnostic>> write_state(const Loaded& loaded,
                                                        const ClusterSpec& desired,
                                                        const Settings& settings,
                                                        const Simulation& simulation) {
  const auto is_step = [](const TraceStep& step) { return step.action != Action::Blocked; };
  const std::vector<int> serials = filtered(simulation.steps, is_step, &TraceStep::serial);
  if (settings.stop_after > std::ssize(serials)) {
    return operators::refusal({"F018", "--stop-after",
                               fmt::format("{}: the plan has {}", *settings.stop_after,
                                           counted(serials.size(), "step"))});
  }
  World state = simulation.world;
  settle_restarts(state);
  if (settings.stop_after) {
    const int serial = serials.at(static_cast<std::size_t>(*settings.stop_after) - 1);
    state = *simulate(loaded.snapshot, desired, settings.plan, {serial})
                 .world.captures.taken.at(serial);
  }
  const StateFiles files = state_files(loaded, state);
  const Status written =
      operators::write_folder(settings.write_state, {{"cluster.yaml", files.cluster},
                                                     {"kube.json", files.objects},
                                                     {"status.json", files.database}});
  if (written) return {};
  return operators::refusal(
      {"F001", "--write-state", written.error().message, written.error().place});
}

/// With one of these, "nothing to do" rests on doubtful input, so cron must still send a mail.
constexpr auto kInputWarnings =
    std::to_array<std::string_view>({"stale-snapshot", "status-disagrees", "W-INPUT-OUTDATED",
                                     "no-pods-listed", "reported-unhealthy", "not-in-crd"});

Answer present(plan::Plan& plan, const std::vector<TraceStep>* trace, const std::string& opening,
               const Settings& settings, cli::Streams& streams) {
  plan.tool_version = kVersion;
  plan.options = shaping_options(settings);
  operators::OwnForms own;
  own.opening = opening;
  if (trace != nullptr) own.brief = [trace] { return to_brief(*trace); };
  own.tells_dangers = true;
  own.needs_attention = std::ranges::any_of(plan.warnings, [](const plan::Warning& warning) {
    return contains(kInputWarnings, warning.code);
  });
  return operators::present(kProgram, settings, plan, own, streams);
}

}  // namespace

OrLines<Planned> checked_plan(const Cluster& snapshot, const ClusterSpec& desired,
                              const PlanOptions& options, std::int64_t generation) {
  Planned planned = make_plan(snapshot, desired, options, generation);
  auto problems = find_broken_rules({snapshot, desired, options, planned.simulation.steps});
  if (!problems.empty()) return tl::unexpected(std::move(problems));
  return planned;
}

OrLines<JointPlan> checked_plan(const std::vector<Loaded>& objects, const PlanOptions& options) {
  const auto wishes = mapped(objects, [](const Loaded& loaded) {
    return ObjectWish{&loaded.snapshot, loaded.desired, loaded.desired_generation};
  });
  JointPlan joint = plan_together(wishes, options);
  if (!joint.problems.empty()) return tl::unexpected(std::move(joint.problems));
  return joint;
}

Answer present_plan(const Loaded& loaded, const ClusterSpec& desired, const Settings& settings,
                    const Preface& preface, cli::Streams& streams) {
  auto checked = checked_plan(loaded.snapshot, desired, settings.plan, loaded.desired_generation);
  if (!checked) return operators::refuse_broken(kProgram, settings, checked.error(), streams);
  Planned& planned = *checked;
  if (!settings.write_state.empty()) {
    if (auto written = write_state(loaded, desired, settings, planned.simulation); !written)
      return tl::unexpected(written.error());
  }
  const Opening opening = preface ? preface(planned.simulation.steps) : Opening{};
  if (!opening.goal.empty())
    set_headline(loaded.snapshot, desired, planned.simulation, opening.goal, planned.plan);
  append_all(planned.plan.notes, opening.notes);
  planned.plan.start_commands = opening.commands;
  return present(planned.plan, &planned.simulation.steps, opening.text, settings, streams);
}

Answer present_without_trace(plan::Plan& plan, const Settings& settings, cli::Streams& streams) {
  return present(plan, nullptr, "", settings, streams);
}

std::vector<LoadRequest> requests_of(const Settings& settings) {
  LoadRequest request = settings.load;
  request.has_peers = true;
  std::vector<LoadRequest> requests = {request};
  request.sets = settings.peer_sets;
  request.is_peer = true;
  request.name.clear();
  request.name_space.clear();
  for (const std::string& peer : settings.peers) {
    request.current = peer;
    requests.push_back(request);
  }
  return requests;
}

Answer present_plan_together(const std::vector<Loaded>& objects, const Settings& settings,
                             cli::Streams& streams) {
  auto joint = checked_plan(objects, settings.plan);
  if (!joint) return operators::refuse_broken(kProgram, settings, joint.error(), streams);
  return present(joint->plan, &joint->trace, "", settings, streams);
}

}  // namespace ballast::fdb
