// SPDX-License-Identifier: BSD-2-Clause
// The subcommands, and the inputs that they load.
#include "ballast/tidb/cli/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "ballast/core/find.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/kube/objects.hpp"
#include "ballast/operators/cli/planner.hpp"
#include "ballast/operators/cli/system.hpp"
#include "ballast/operators/input/saved_input.hpp"
#include "ballast/report/document.hpp"
#include "ballast/tidb.hpp"
#include "ballast/tidb/backend/readers.hpp"
#include "ballast/tidb/backend/writers.hpp"
#include "ballast/tidb/checks/remedies.hpp"
#include "ballast/tidb/checks/replay.hpp"
#include "ballast/tidb/cli/settings.hpp"
#include "core/terminal_layout.hpp"
#include "operators/cli/planner.hpp"
#include "operators/cli/roll.hpp"
#include "operators/cli/settings.hpp"
#include "operators/cli/state_directory.hpp"
#include "report/consequences.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/checks/drain.hpp"
#include "tidb/cli/parts.hpp"
#include "tidb/cli/settings.hpp"
#include "tidb/state/next_state.hpp"

namespace ballast::tidb {
namespace {

using operators::Answer;
using operators::OrLines;

/// Fault of a file of the answer.
tl::unexpected<std::vector<Diagnostic>> refuse(const Error& error) {
  return operators::refusal({"E015", "-", error.message, error.place});
}

tl::unexpected<std::vector<Diagnostic>> wrong_usage(std::string message) {
  return operators::wrong_usage({"E020", "-", std::move(message)});
}

operators::OwnForms own_forms(const Outcome& outcome, const plan::Plan& plan, bool is_verbose) {
  operators::OwnForms own;
  own.brief = [&outcome] { return brief(outcome); };
  own.below_headline = text_head(outcome.summary, plan);
  if (!outcome.snippet.empty())
    own.ending += "\nThe workaround as Helm values:\n" + outcome.snippet;
  if (is_verbose && !outcome.leftovers.empty()) {
    own.ending += "\nFree capacity of the nodes at the end:\n";
    for (const std::string& line : outcome.leftovers) own.ending += fitted("  " + line + "\n");
  }
  return own;
}

/// --stages and --write-state.
tl::expected<void, std::vector<Diagnostic>> write_folders(const Settings& settings,
                                                          const Loaded& loaded, const Input& input,
                                                          const Outcome& outcome,
                                                          cli::Streams& streams) {
  const Documents& current = loaded.current_documents;
  const Documents& desired = loaded.desired_documents;
  if (!settings.stages.empty() &&
      contains(input.desired.edits, Edit::Kind::Rejected, &Edit::kind)) {
    streams.err("htidb: warning: no stages were written, because the edit is rejected\n");
  } else if (!settings.stages.empty()) {
    auto written = write_stages(settings.stages, outcome, current, desired, settings.load);
    if (!written) return written;
  }
  if (settings.write_state.empty()) return {};
  const auto state = next_state(loaded, input, outcome, settings.stop_after);
  if (!state) return tl::unexpected(state.error());
  const auto warnings = operators::replace_state(settings.write_state, *state,
                                                 operators::input_paths(settings, settings.pd));
  if (!warnings)
    return operators::refusal(
        {"E020", "--write-state", warnings.error().message, warnings.error().place});
  for (const std::string& warning : *warnings) streams.err("htidb: warning: " + warning + "\n");
  return {};
}

struct Planned {
  Input input;
  Outcome outcome;
  plan::Plan plan;
};

/// Simulates, replays and converts. The error lists the rules that the replay finds broken.
OrLines<Planned> checked_plan(const Settings& settings, const Loaded& loaded, Value options) {
  Input input = input_of(loaded, settings);
  Outcome outcome = plan_cluster(input);
  std::ranges::copy(settings.assumptions, std::back_inserter(outcome.assumptions));
  plan::ReplayReport report = replay(input, outcome);
  if (!report.problems.empty()) return tl::unexpected(lines_of(report));
  plan::Plan plan = to_plan(input, outcome, std::move(report.weakest), std::move(options));
  return Planned{std::move(input), std::move(outcome), std::move(plan)};
}

/// The plan of a drain before it has steps. Fails unless the inputs have the nodes of the pods, and
/// all nodes of the settings.
Result<plan::Plan> drain_head(const Input& input, const Settings& settings) {
  const Live& live = input.live;
  std::vector<std::string> known;
  for (const LiveSet& set : all_sets(live)) append_all(known, mapped(set.pods, &LivePod::node));
  std::erase(known, "");
  if (known.empty()) {
    return fail(fmt::format(
        "the nodes of the pods are unknown; {}",
        settings.is_plugin ? "check that you may list pods" : "give the pods with --kube"));
  }
  append_all(known, mapped(live.nodes, &Machine::name));
  // A mistyped node must not look like an empty one.
  for (const std::string& node : settings.drained_nodes) {
    if (!contains(known, node))
      return fail(fmt::format("the input has no node {}, and no pod on it", quoted(node)));
  }
  plan::Plan plan = plan_head(input, shaping_options(settings));
  plan.assumptions.insert(plan.assumptions.begin(), settings.assumptions.begin(),
                          settings.assumptions.end());
  return plan;
}

/// What the operator still does for the spec that runs, without an edit that nobody has applied.
plan::Plan work_left(Input input) {
  if (input.current) input.desired = *input.current;
  input.options.allow_unsafe = true;
  return to_plan(input, plan_cluster(input), {}, Value::map());
}

Result<plan::Plan> drain_of(const Loaded& loaded, const Settings& settings) {
  const Input input = input_of(loaded, settings);
  return drain_head(input, settings).and_then([&](plan::Plan head) {
    return plan_drain(input, std::move(head), work_left(input), settings.drained_nodes,
                      settings.drained_zones);
  });
}

Result<operators::Pool> pool_for(const Loaded& loaded, const Settings& settings) {
  Input input = input_of(loaded, settings);
  return drain_head(input, settings).map([&](plan::Plan head) {
    const plan::Plan rest = work_left(input);
    return pool_of(std::move(input), std::move(head), rest);
  });
}

/// A saved plan is also checked while it runs, when the objects that it adds exist already.
void edit_added_objects(LoadRequest& request) {
  if (std::ranges::none_of(request.sets, [](const auto& one) { return one.starts_with('+'); }))
    return;
  LoadRequest unedited = request;
  unedited.sets.clear();
  const auto loaded = load(unedited);
  if (!loaded) return;
  for (const doc::Tree& object : loaded->desired_documents.objects) {
    const std::string name = object_name_of(object) + ".";
    for (std::string& assignment : request.sets) {
      if (assignment.starts_with("+" + name) ||
          assignment.starts_with(fmt::format("+{}/{}", kind_of_object(object), name)))
        assignment.erase(0, 1);
    }
  }
}

OrLines<plan::Plan> plan_for_caller(Settings& settings, bool is_rollback) {
  if (settings.current.empty() && settings.desired.empty())
    return tl::unexpected(std::vector<std::string>{"--current or --desired is required"});
  if (const auto error = read_files(settings))
    return tl::unexpected(std::vector{to_string(*error)});
  edit_added_objects(settings.load);
  const auto loaded = load_files(settings, is_rollback);
  if (!loaded) return tl::unexpected(operators::lines_of(loaded.error()));
  if (!settings.drained_nodes.empty() || !settings.drained_zones.empty()) {
    auto drain = is_rollback ? fail(
                                   "to end a drain, uncordon the nodes and remove the "
                                   "evict-leader schedulers")
                             : drain_of(*loaded, settings);
    if (!drain) return tl::unexpected(std::vector{drain.error().message});
    return std::move(*drain);
  }
  auto planned = checked_plan(settings, *loaded, Value::map());
  if (!planned) return tl::unexpected(operators::broken_lines(planned.error()));
  return std::move(planned->plan);
}

Answer answer_plan(const Settings& settings, const Loaded& loaded, cli::Streams& streams,
                   const operators::GoalAnswer* goal = nullptr) {
  auto planned = checked_plan(settings, loaded, shaping_options(settings));
  if (!planned) return operators::refuse_broken(kProgram, settings, planned.error(), streams);
  if (goal != nullptr) goal->add_to(planned->plan);
  const auto& [input, outcome, plan] = *planned;
  if (auto written = write_folders(settings, loaded, input, outcome, streams); !written)
    return tl::unexpected(written.error());
  return operators::present(kProgram, settings, plan,
                            own_forms(outcome, plan, settings.verbosity > 0), streams);
}

Answer answer_goal(Settings& settings, const Loaded& loaded, cli::Streams& streams) {
  const auto goal = find_goal_edit(settings, loaded);
  if (!goal) return operators::refusal({"E015", "--goal", goal.error().message});
  append_all(settings.sets, goal->edit.set);
  append_all(settings.load.sets, goal->edit.set);
  return load_with(settings.load, {}, goal->added).and_then([&](const Loaded& edited) {
    return answer_plan(settings, edited, streams, &*goal);
  });
}

Answer answer_drain(const Settings& settings, const Loaded& loaded, cli::Streams& streams) {
  const auto plan = drain_of(loaded, settings);
  if (!plan)
    return operators::refusal(
        {"E015", settings.drained_zones.empty() ? "--node" : "--zone", plan.error().message});
  return operators::present(kProgram, settings, *plan, {}, streams);
}

Answer answer_roll(const Settings& settings, const Loaded& loaded, cli::Streams& streams) {
  auto pool = pool_for(loaded, settings);
  if (!pool) return refuse(pool.error());
  return operators::present_roll(kProgram, std::move(*pool), settings.drained_nodes, settings,
                                 shaping_options(settings), streams);
}

Answer answer_show(const Settings& settings, const Loaded& loaded, bool has_progress,
                   std::string remarks, cli::Streams& streams) {
  // The operator does not stop at the planner's own checks.
  Settings as_operator = settings;
  as_operator.plan.allow_unsafe = true;
  auto rest = checked_plan(as_operator, loaded, Value::map());
  if (!rest) return operators::refuse_broken(kProgram, settings, rest.error(), streams);
  Live& live = rest->input.live;
  if (const auto old = operators::old_input_warning(settings, loaded.collected,
                                                    live.stores_known || !live.uid.empty()))
    live.doubts.push_back({old->code, "", old->text});
  operators::HealthReport health =
      health_report(rest->input, rest->outcome, rest->plan, settings, has_progress);
  health.remarks = std::move(remarks);
  return operators::present_health(kProgram, settings, std::move(health), streams);
}

Answer answer_to(const std::string& command, Settings& settings, cli::Streams& streams) {
  if (settings.current.empty() && settings.desired.empty())
    return wrong_usage("--current or --desired is required");
  const bool is_document = settings.format == cli::PlanFormat::Text || settings.is_json();
  if (operators::is_health_command(command) && settings.format == cli::PlanFormat::Shell)
    return operators::no_shell_form(kProgram, command);
  if (command == "convert" && !is_document) {
    return wrong_usage(fmt::format("{} only supports --format text and json", command));
  }
  if (command == "convert" && settings.convert_to.empty())
    return wrong_usage("convert needs --to clusters, --to groups or --to list");
  if (command == "drain" && settings.drained_nodes.empty() && settings.drained_zones.empty())
    return wrong_usage("drain needs --node NAME or --zone NAME");
  settings.is_roll = command == "roll";
  if ((command == "drain" || settings.is_roll) &&
      (!settings.desired.empty() || !settings.sets.empty()))
    return wrong_usage(command + " checks the running cluster, so it takes no --desired or --set");
  if (const auto error = read_files(settings)) return refuse(*error);
  const auto loaded = load_files(settings, false);
  if (!loaded) return tl::unexpected(loaded.error());
  if (const auto old = operators::old_input_assumption(settings, loaded->collected);
      old && operators::is_plan_command(command))
    settings.assumptions.push_back({old->code, old->text});
  if (command == "plan" && !settings.goals.empty()) return answer_goal(settings, *loaded, streams);
  if (command == "plan") return answer_plan(settings, *loaded, streams);
  if (command == "drain") return answer_drain(settings, *loaded, streams);
  if (settings.is_roll) return answer_roll(settings, *loaded, streams);
  std::string remarks;
  for (const plan::CodedText& assumption : settings.assumptions)
    remarks += fmt::format("htidb: assumed: {}\n", visible(assumption.text));
  if (operators::is_health_command(command))
    return answer_show(settings, *loaded, command == "status", std::move(remarks), streams);
  streams.err(remarks);
  return convert(settings, *loaded, streams);
}

std::vector<std::string> error_lines(const Error& error) { return {to_string(error)}; }

/// Fills the settings, and ignores the desired manifests of a plain directory.
OrLines<Loaded> load_running(const std::vector<std::string>& words, Settings& settings) {
  settings.is_roll = true;
  const auto read =
      operators::read_words({kProgram, usage(), option_table(settings), &settings, {}}, words);
  if (!read) return tl::unexpected(read.error());
  if (const auto error = read_files(settings)) return tl::unexpected(error_lines(*error));
  return load_files(settings, false).map_error(operators::lines_of);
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
  return load_running(words, settings).and_then([&](const Loaded& loaded) {
    return pool_for(loaded, settings).map_error(error_lines);
  });
}

OrLines<operators::HealthReport> health_from_words(const std::vector<std::string>& words) {
  Settings settings;
  auto loaded = load_running(words, settings);
  if (!loaded) return tl::unexpected(loaded.error());
  if (loaded->current) loaded->desired = *loaded->current;
  settings.plan.allow_unsafe = true;
  return checked_plan(settings, *loaded, Value::map()).map([&](const Planned& rest) {
    return health_report(rest.input, rest.outcome, rest.plan, settings, false);
  });
}

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  return operators::plan_request(request, plan_from_words);
}

bool makes_cluster(const plan::Plan& plan) {
  return std::ranges::any_of(
      plan.steps, [](const plan::Step& step) { return step.reason.code == "NEW_CLUSTER"; });
}

std::vector<plan::CodedText> lost_for_good(const plan::Plan& plan) {
  return report::undo_notes(plan);
}

namespace {

/// With --json, the result is summary.object: the object itself, or a List of several.
report::Document converted(const std::string& format, const Conversion& result) {
  report::Document document;
  document.tool = "htidb";
  document.options.set("to", format);
  const doc::Tree& first = result.objects.front();
  if (const doc::Tree* name = first.at({"metadata", "name"}))
    document.summary.set("cluster", name->text());
  document.summary.set("object",
                       (format == "list" ? first : kube::list_of(result.objects)).to_value());
  return document;
}

}  // namespace

operators::Answer convert(const Settings& settings, const Loaded& loaded, cli::Streams& streams) {
  Diagnostics errors;
  const SpecOptions options = selection_of(settings.load);
  const Documents& side = loaded.desired_documents;
  const std::string& format = settings.convert_to;
  const Conversion result = format == "clusters" ? to_clusters(side, options, errors)
                            : format == "groups"
                                ? to_groups(side, options, errors)
                                : Conversion{{list_form(side, options, errors)}, {}};
  const Documents stored = stored_objects(loaded.current_documents);
  for (const doc::Tree& object : result.objects) check_output(object, stored, errors);
  if (!errors.empty()) return tl::unexpected(errors.told());
  for (const std::string& path : result.dropped)
    streams.err(
        fmt::format("htidb: warning: {} has no equivalent and is left out\n", visible(path)));
  if (settings.is_json()) {
    streams.out(report::document_to_json(converted(format, result)));
    return cli::kDone;
  }
  for (const doc::Tree& object : result.objects)
    streams.out((&object == result.objects.data() ? "" : "---\n") + doc::emit_yaml(object));
  return cli::kDone;
}

namespace {

Result<std::string> objects_in(const std::string& file,
                               std::initializer_list<std::string_view> kinds) {
  return kube::load_documents(file).map([&](std::vector<doc::Tree> documents) {
    return doc::emit_json(kube::list_of(
        filtered(kube::flatten_lists(std::move(documents)),
                 [&](const doc::Tree& one) { return contains(kinds, kind_of_object(one)); })));
  });
}

/// Replaces a directory that kubectl ballast saved by its files. The user's own options win.
std::optional<Error> expand_saved_input(Settings& settings) {
  if (settings.current.size() != 1 || !operators::is_saved_input(settings.current.front()))
    return std::nullopt;
  auto saved = operators::read_saved_input(settings.current.front());
  if (!saved) return saved.error();
  if (saved->kind != "TidbCluster" && saved->kind != "Cluster") {
    return Error{fmt::format("this directory holds a {}; use hfdb for it", quoted(saved->kind)),
                 {settings.current.front(), 0, 0}};
  }
  settings.current = saved->current;
  settings.load.is_one_capture = true;
  if (settings.desired.empty()) {
    settings.load.is_accepted = true;
    settings.desired = saved->desired;
    settings.sets.insert(settings.sets.begin(), saved->sets.begin(), saved->sets.end());
  }
  for (auto [own, from] : {std::pair{&settings.kube, &saved->kube},
                           {&settings.pd, &saved->pd},
                           {&settings.nodes, &saved->nodes},
                           {&settings.volumes, &saved->volumes}}) {
    if (own->empty()) {
      *own = *from;
    } else {
      settings.load.is_one_capture = false;
    }
  }
  if (settings.name.empty()) settings.name = saved->name;
  if (settings.name_space.empty()) settings.name_space = saved->name_space;
  settings.load.saved_at = saved->now;
  for (const auto& one : saved->assumptions) settings.assumptions.push_back({one.code, one.text});
  return std::nullopt;
}

}  // namespace

std::optional<Error> read_files(Settings& settings) {
  const std::vector<std::string> own_sets = settings.sets;
  const auto found = operators::expand_directory(
      settings,
      !settings.is_roll && settings.drained_nodes.empty() && settings.drained_zones.empty(),
      settings.pd, &operators::SavedInput::pd);
  if (!found) return found.error();
  for (const auto& one : found->assumptions) settings.assumptions.push_back({one.code, one.text});
  if (auto error = expand_saved_input(settings)) return error;
  LoadRequest& load = settings.load;
  // The directory's own assignments are recorded from CommonSettings::saved_sets.
  load.sets = std::exchange(settings.sets, own_sets);
  load.object_name = settings.name;
  load.ns = settings.name_space;
  load.now = settings.now;
  settings.plan.assume_healthy = settings.assume_healthy;
  settings.plan.allow_unsafe = settings.allow_unsafe;
  settings.plan.rate_mib = settings.rate_mib;
  settings.plan.parallel = settings.parallel;
  for (auto [files, into] : {std::pair{&settings.current, &load.current},
                             {&settings.desired, &load.desired},
                             {&settings.kube, &load.kube},
                             {&settings.pd, &load.pd},
                             {&settings.nodes, &load.nodes},
                             {&settings.volumes, &load.volumes}}) {
    for (const std::string& file : *files) {
      auto text = read_input(file);
      // One file of a directory can have objects of all kinds, but these readers take only theirs.
      const bool is_mixed = contains(found->kube, file) || contains(found->current, file) ||
                            (contains(found->nodes, file) && contains(found->volumes, file));
      if (is_mixed && into == &load.nodes) text = objects_in(file, {"Node"});
      if (is_mixed && into == &load.volumes)
        text = objects_in(file, {"PersistentVolume", "StorageClass"});
      if (!text) return text.error();
      into->push_back({file == "-" ? "(standard input)" : file, std::move(*text)});
    }
  }
  return std::nullopt;
}

tl::expected<Loaded, std::vector<Diagnostic>> load_files(Settings& settings, bool is_rollback) {
  auto loaded = is_rollback ? load_way_back(settings.load) : load(settings.load);
  if (!loaded) return loaded;
  const Documents& written = is_rollback ? loaded->current_documents : loaded->desired_documents;
  for (const auto& one : written.repeated_keys)
    settings.assumptions.push_back({one.code, one.text});
  for (const auto& one : loaded->assumptions) settings.assumptions.push_back({one.code, one.text});
  return loaded;
}

Input input_of(const Loaded& loaded, const Settings& settings) {
  Input input;
  input.current = loaded.current;
  input.desired = loaded.desired;
  input.live = loaded.live;
  input.options = settings.plan;
  input.options.profile = loaded.profile;
  input.options.names = loaded.style;
  for (const Component c : kComponents) {
    if (!loaded.order[index_of(c)].empty()) input.options.order[c] = loaded.order[index_of(c)];
  }
  input.max_replicas = loaded.max_replicas;
  const auto now = settings.now ? settings.now : settings.load.saved_at;
  input.options.now = now.value_or(input.live.newest);
  if (!now && input.options.now == 0) input.options.now = operators::system_clock();
  return input;
}

namespace {

/// Sets that change, in plan order. Labels and services of TiDB sets are no change of the set
/// itself.
std::vector<std::pair<Component, std::string>> order_of(const Outcome& outcome) {
  std::vector<std::pair<Component, std::string>> order;
  for (const Line& step : outcome.steps) {
    const bool aside = step.action == Action::LabelPods || step.action == Action::CreateService ||
                       step.action == Action::DeleteService ||
                       step.action == Action::FailoverMark ||
                       step.action == Action::FailoverReplace;
    if (step.component && !step.set.empty() && !aside)
      append_once(order, {*step.component, step.set});
  }
  // Groups of a component proceed together, so the plan may list a shrinking one first.
  const auto shrinks = [&](const std::pair<Component, std::string>& key) {
    return std::ranges::any_of(outcome.steps, [&](const Line& step) {
      return step.phase > 0 && step.action == Action::ScaleIn && step.component == key.first &&
             step.set == key.second;
    });
  };
  std::stable_partition(order.begin(), order.end(), std::not_fn(shrinks));
  return order;
}

}  // namespace

tl::expected<void, std::vector<Diagnostic>> write_stages(const std::string& directory,
                                                         const Outcome& outcome,
                                                         const Documents& current,
                                                         const Documents& desired,
                                                         const LoadRequest& request) {
  Diagnostics errors;
  const auto stages =
      make_stages(current, desired, selection_of(request), order_of(outcome), errors);
  const Documents stored = stored_objects(current);
  for (const Stage& stage : stages) check_output(stage.document, stored, errors);
  if (!errors.empty()) return tl::unexpected(errors.told());
  operators::Files files;
  for (const Stage& stage : stages) {
    const std::string comment =
        stage.command.empty()
            ? ""
            : "# kubectl apply deletes nothing. When the pods are gone, run: " + stage.command +
                  "\n";
    files.emplace_back(stage.name + ".yaml", comment + doc::emit_yaml(stage.document));
  }
  return write_files("--stages", directory, files);
}

}  // namespace ballast::tidb
