// SPDX-License-Identifier: BSD-2-Clause
// The subcommands, and the plans that they make.
#include "ballast/fdb/cli/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/version.hpp"
#include "ballast/fdb.hpp"
#include "ballast/fdb/checks/drain.hpp"
#include "ballast/fdb/checks/planner.hpp"
#include "ballast/fdb/checks/replay.hpp"
#include "ballast/fdb/cli/settings.hpp"
#include "ballast/fdb/simulation/simulate.hpp"
#include "ballast/operators/cli/planner.hpp"
#include "fdb/cli/present.hpp"
#include "fdb/cli/settings.hpp"
#include "fdb/state/next_state.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/settings.hpp"
#include "operators/cli/state_directory.hpp"
#include "operators/input/saved_input.hpp"
#include "report/checks.hpp"
#include "report/consequences.hpp"

namespace ballast::fdb {
namespace {

using Presenter = Answer (*)(const Loaded&, const Settings&, cli::Streams&);

/// The verdict that the same --set would get if a cluster ran the manifest.
plan::CodedText verdict_if_running(const Settings& settings) {
  LoadRequest request = settings.load;
  request.desired = request.current;
  std::string verdict = "was not checked";
  std::error_code ignored;
  // A pipe cannot be read again.
  if (std::filesystem::is_regular_file(request.current, ignored)) {
    if (const auto running = load(request)) {
      const auto planned = checked_plan(running->snapshot, running->desired, settings.plan,
                                        running->desired_generation);
      if (planned) verdict = "gets the verdict " + report::short_verdict(planned->plan);
    }
  }
  return {"if-running", fmt::format("This plans a new cluster. On a running one, the edit {}. For "
                                    "that plan, also give the manifest as --desired.",
                                    verdict)};
}

Answer plan_as_wished(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  if (!settings.goals.empty()) return present_goal(loaded, settings, streams);
  Opening opening;
  if (contains(loaded.snapshot.assumptions, "cluster-new", &Remark::code))
    opening.notes.push_back(verdict_if_running(settings));
  return present_plan(
      loaded, loaded.desired, settings, [&](const Simulation&, bool) { return opening; }, streams);
}

Answer present_roll(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  auto pool = pool_of(loaded, settings);
  if (!pool) return tl::unexpected(pool.error());
  return operators::present_roll(kProgram, std::move(*pool), settings.drain.nodes, settings,
                                 shaping_options(settings), streams);
}

/// Like settle(), but --current may be a directory without an index.
tl::expected<void, std::vector<Diagnostic>> settle_files(Settings& settings, bool is_roll = false) {
  std::vector<std::string> status;
  if (settings.load.status) status.push_back(*settings.load.status);
  const auto found = operators::expand_directory(settings, settings.drain.is_empty() && !is_roll,
                                                 status, &operators::SavedInput::status);
  if (!found) return operators::refusal({"F001", "", found.error().message, found.error().place});
  for (const auto* files : {&found->current, &found->desired, &found->status}) {
    if (files->size() > 1)
      return operators::refusal(
          {"F001", "--current",
           fmt::format(
               "{} are inputs of the same kind; {}", ballast::listed(*files),
               files == &found->current
                   ? "give one file as --current, and the other inputs with --status and --kube"
                   : "keep one in the directory")});
  }
  if (!status.empty()) settings.load.status = status.front();
  settings.load.assumptions = found->assumptions;
  settle(settings);
  return {};
}

/// A written state supplies its peers, unless the user names some.
void add_state_peers(Settings& settings) {
  if (settings.current.size() != 1 || !settings.peers.empty()) return;
  const std::filesystem::path directory = settings.current.front();
  for (const std::string& name : operators::read_state_listing(directory.string()).peers())
    settings.peers.push_back((directory / name).string());
}

/// Whether the output already shows the notes about the input.
bool prints_notes(std::string_view command, const Settings& settings) {
  return (command == "plan" || command == "drain") && settings.format == Format::Text &&
         settings.output.empty() && !settings.files.quiet_if_nothing;
}

constexpr std::array<std::pair<std::string_view, Presenter>, 8> kAnswers{
    {{"plan", plan_as_wished},
     {"status", present_status},
     {"groups", present_groups},
     {"analyze", present_analysis},
     {"spread", present_spread},
     {"drain", present_drain},
     {"roll", present_roll},
     {"fix-addresses", present_fixed_addresses}}};

void note_old_input(std::string_view command, const Settings& settings, Loaded& loaded) {
  if (operators::is_health_command(command)) {
    if (const auto warning =
            operators::old_input_warning(settings, loaded.collected, loaded.snapshot.given.status))
      loaded.snapshot.disagreements.push_back(*warning);
  } else if (operators::is_plan_command(command)) {
    if (const auto assumption = operators::old_input_assumption(settings, loaded.collected))
      loaded.snapshot.assumptions.push_back(*assumption);
  }
}

/// Several objects of one database.
Answer plan_objects(const Settings& settings, cli::Streams& streams) {
  auto objects = load_together(requests_of(settings));
  if (!objects) return tl::unexpected(objects.error());
  note_old_input("plan", settings, objects->front());
  Answer answer = present_plan_together(*objects, settings, streams);
  for (const Loaded& loaded : *objects) {
    if (answer && !prints_notes("plan", settings))
      streams.err(input_remarks(loaded.snapshot, false));
  }
  return answer;
}

Answer answer_to(const std::string& command, Settings& settings, cli::Streams& streams) {
  // A goal edits one cluster, but its state must not lose the others.
  if (command == "plan" && (settings.goals.empty() || !settings.write_state.empty()))
    add_state_peers(settings);
  if (const auto settled = settle_files(settings, command == "roll"); !settled)
    return tl::unexpected(settled.error());
  if (settings.load.current.empty())
    return operators::wrong_usage(
        {"F017", "--current",
         "this option is required; give the file with the FoundationDBCluster"});
  if (command == "spread" && !settings.domains)
    return operators::wrong_usage(
        {"F017", "--domains", "this option is required; give the number of fault domains"});
  if (command == "drain" && settings.drain.is_empty())
    return operators::wrong_usage(
        {"F018", "-", "expected --node, --zone, --class, --condition or --node-label"});
  if (command == "roll" && !(settings.desired.empty() && settings.sets.empty()))
    return operators::wrong_usage(
        {"F018", "-", "roll checks the running cluster, so it takes no --desired or --set"});
  if (!settings.peers.empty() && !settings.goals.empty())
    return operators::wrong_usage(
        {"F018", "--goal", "cannot be used with --peer, because it edits one cluster"});
  if (!settings.peers.empty()) return plan_objects(settings, streams);
  auto loaded = load(settings.load);
  if (!loaded) return tl::unexpected(loaded.error());
  note_old_input(command, settings, *loaded);
  const auto* const found =
      std::ranges::find(kAnswers, command, &std::pair<std::string_view, Presenter>::first);
  Answer answer = found->second(*loaded, settings, streams);
  // A plan lists its assumptions itself, and a health report may have to stay quiet.
  if (answer && !operators::is_health_command(command) && !prints_notes(command, settings))
    streams.err(input_remarks(loaded->snapshot, !operators::is_plan_command(command)));
  return answer;
}

constexpr operators::System<Settings> kSystem{kProgram, usage, option_table, answer_to,
                                              plan_for_caller};

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  return operators::run(kSystem, invocation, streams);
}

operators::Results run_for_results(const cli::Invocation& invocation, cli::Streams& streams) {
  return operators::run_for_results(kSystem, invocation, streams);
}

OrLines<plan::Plan> plan_from_words(const std::vector<std::string>& words, bool is_way_back) {
  return operators::plan_from_words(kSystem, words, is_way_back);
}

OrLines<operators::Pool> pool_from_words(const std::vector<std::string>& words, bool is_plugin) {
  Settings settings;
  settings.is_plugin = is_plugin;
  const auto read =
      operators::read_words({kProgram, usage(), option_table(settings), &settings, {}}, words);
  if (!read) return tl::unexpected(read.error());
  return settle_files(settings, true)
      .and_then([&] { return load(settings.load); })
      .and_then([&](const Loaded& loaded) { return pool_of(loaded, settings); })
      .map_error(operators::lines_of);
}

OrLines<operators::HealthReport> health_from_words(const std::vector<std::string>& words) {
  Settings settings;
  const auto read =
      operators::read_words({kProgram, usage(), option_table(settings), &settings, {}}, words);
  if (!read) return tl::unexpected(read.error());
  auto loaded = settle_files(settings, true).and_then([&] { return load(settings.load); });
  if (!loaded) return tl::unexpected(operators::lines_of(loaded.error()));
  loaded->desired = loaded->snapshot.spec;
  return health_report(*loaded, settings, false);
}

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  return operators::plan_request(request, plan_from_words);
}

namespace {

using Lines = std::vector<std::string>;

/// The way back from a plan that does nothing, blocked or not.
plan::Plan nothing_to_take_back(plan::Plan plan) {
  plan::Plan back;
  back.system = plan.system;
  back.tool = std::move(plan.tool);
  back.tool_version = std::move(plan.tool_version);
  back.cluster = std::move(plan.cluster);
  back.profile = std::move(plan.profile);
  back.now = std::move(plan.now);
  back.fingerprint = std::move(plan.fingerprint);
  back.result = plan::Outcome::NoChange;
  back.headline = "Nothing to do: the saved plan has no steps to undo.";
  return back;
}

tl::expected<plan::Plan, Lines> plan_of_several(const Settings& settings, bool is_way_back) {
  if (is_way_back)
    return tl::unexpected(Lines{
        "undo cannot plan several clusters together; run it for each cluster, without --peer"});
  const auto objects = load_together(requests_of(settings));
  if (!objects) return tl::unexpected(operators::lines_of(objects.error()));
  auto joint = checked_plan(*objects, settings.plan);
  if (!joint) return tl::unexpected(operators::broken_lines(joint.error()));
  return std::move(joint->plan);
}

}  // namespace

OrLines<plan::Plan> plan_for_caller(Settings& settings, bool is_rollback) {
  if (!is_rollback && settings.drain.is_empty()) add_state_peers(settings);
  if (const auto settled = settle_files(settings); !settled)
    return tl::unexpected(operators::lines_of(settled.error()));
  if (settings.load.current.empty())
    return tl::unexpected(
        Lines{"--current is required: give the file with the FoundationDBCluster"});
  if (!settings.peers.empty()) return plan_of_several(settings, is_rollback);
  const auto loaded = load(settings.load);
  if (!loaded) return tl::unexpected(operators::lines_of(loaded.error()));
  if (settings.is_temporary) {
    if (is_rollback)
      return tl::unexpected(
          Lines{"a temporary drain changes no spec; uncordon the nodes to end it"});
    return temporary_drain(*loaded, settings).map_error(operators::lines_of);
  }
  const auto drained = groups_of(select_groups(loaded->snapshot, settings.drain, settings.plan));
  auto planned = checked_plan(loaded->snapshot, with_removals(loaded->desired, drained),
                              settings.plan, loaded->desired_generation);
  if (planned && is_rollback) {
    if (planned->plan.steps.empty()) return nothing_to_take_back(std::move(planned->plan));
    Cluster end = end_of(loaded->snapshot, planned->simulation.world);
    end.rejected_fields.clear();
    // The status is simulated too, so it is not stale.
    if (end.database.timestamp) end.database.timestamp = end.now;
    planned = checked_plan(end, loaded->snapshot.spec, settings.plan, loaded->desired_generation);
  }
  if (!planned) return tl::unexpected(operators::broken_lines(planned.error()));
  return std::move(planned->plan);
}

std::vector<plan::CodedText> lost_for_good(const plan::Plan& plan) {
  return report::undo_notes(plan);
}

namespace {

tl::expected<void, std::vector<Diagnostic>> write_state(std::span<const Loaded> clusters,
                                                        std::span<const Simulation> simulations,
                                                        const Settings& settings,
                                                        cli::Streams& streams) {
  const auto state = next_state(clusters, simulations, settings.plan, settings.stop_after);
  if (!state) return tl::unexpected(state.error());

  std::vector<std::string> inputs = operators::input_paths(settings, settings.peers);
  if (settings.load.status) inputs.push_back(*settings.load.status);
  const auto warnings = operators::replace_state(settings.write_state, *state, inputs);
  if (!warnings)
    return operators::refusal(
        {"F001", "--write-state", warnings.error().message, warnings.error().place});
  for (const std::string& warning : *warnings) streams.err("hfdb: warning: " + warning + "\n");
  return {};
}

ObjectWish wish_of(const Loaded& loaded) {
  return {&loaded.snapshot, loaded.desired, loaded.desired_generation};
}

Answer present(plan::Plan& plan, const std::vector<TraceStep>* trace, const std::string& opening,
               const Settings& settings, cli::Streams& streams) {
  plan.tool_version = kVersion;
  plan.options = shaping_options(settings);
  operators::OwnForms own;
  own.below_headline = opening.empty() ? "" : "\n" + opening;
  if (trace != nullptr) own.brief = [trace] { return to_brief(*trace); };
  own.tells_dangers = true;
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
  JointPlan joint = plan_together(mapped(objects, wish_of), options);
  if (!joint.problems.empty()) return tl::unexpected(std::move(joint.problems));
  return joint;
}

Answer present_plan(const Loaded& loaded, const ClusterSpec& desired, const Settings& settings,
                    const Preface& preface, cli::Streams& streams) {
  auto checked = checked_plan(loaded.snapshot, desired, settings.plan, loaded.desired_generation);
  if (!checked) return operators::refuse_broken(kProgram, settings, checked.error(), streams);
  Planned& planned = *checked;
  if (!settings.write_state.empty()) {
    if (auto written = write_state({&loaded, 1}, {&planned.simulation, 1}, settings, streams);
        !written)
      return tl::unexpected(written.error());
  }
  const Opening opening =
      preface ? preface(planned.simulation, !planned.plan.blocked.empty()) : Opening{};
  if (!opening.goal.empty())
    set_headline(loaded.snapshot, desired, planned.simulation, opening.goal, planned.plan);
  append_all(planned.plan.notes, opening.notes);
  planned.plan.start_commands = opening.commands;
  if (opening.answer != nullptr) opening.answer->add_to(planned.plan);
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
  if (!settings.write_state.empty()) {
    const JointSimulation simulated = simulate_together(mapped(objects, wish_of), settings.plan);
    if (auto written = write_state(objects, simulated.objects, settings, streams); !written)
      return tl::unexpected(written.error());
  }
  return present(joint->plan, &joint->trace, "", settings, streams);
}

}  // namespace ballast::fdb
