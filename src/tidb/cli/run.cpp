// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/cli/run.hpp"

#include "../../operators/cli/health_report.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/visible.hpp"
#include "ballast/operators/cli/embedding.hpp"
#include "ballast/operators/cli/system.hpp"
#include "ballast/tidb.hpp"
#include "ballast/tidb/cli/plan_source.hpp"
#include "ballast/tidb/cli/settings.hpp"
#include "ballast/tidb/cli/to_plan.hpp"
#include "ballast/tidb/cli/write_state.hpp"
#include "ballast/tidb/search/answer/search.hpp"
#include "ballast/tidb/search/replay/after_steps.hpp"
#include "ballast/tidb/search/replay/replay.hpp"
#include "drain.hpp"
#include "option_rows.hpp"
#include "parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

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

/// How many lines of the outcome hold the steps to stop after.
std::size_t line_of_step(const Outcome& outcome, std::optional<std::int64_t> stop_after) {
  if (!stop_after) return outcome.steps.size();
  std::int64_t steps = 0;
  for (std::size_t i = 0; i < outcome.steps.size(); ++i) {
    if (is_step(outcome.steps[i]) && steps++ == *stop_after) return i;
  }
  return outcome.steps.size();
}

/// With one of these, "nothing to do" rests on doubtful input, so cron must still send a mail.
constexpr auto kInputWarnings =
    std::to_array<std::string_view>({"W-FIELD-IGNORED", "W-INPUT-OUTDATED", "W-INPUTS-DISAGREE",
                                     "W-NO-DEFAULT", "W-STATUS-IGNORED", "W-UNKNOWN-KEY"});

operators::OwnForms own_forms(const Input& input, const Outcome& outcome, const plan::Plan& plan,
                              bool is_verbose) {
  operators::OwnForms own;
  own.brief = [&outcome] { return brief(outcome); };
  own.below_headline = text_head(outcome.summary, plan);
  own.needs_attention = !is_settled(input, outcome) ||
                        std::ranges::any_of(plan.warnings, [](const plan::Warning& warning) {
                          return contains(kInputWarnings, warning.code);
                        });
  own.is_blocked = !never_reached(outcome).empty();
  if (!outcome.snippet.empty())
    own.ending += "\nThe workaround as Helm values:\n" + outcome.snippet;
  if (is_verbose && !outcome.leftovers.empty()) {
    own.ending += "\nFree capacity of the nodes at the end:\n";
    for (const std::string& line : outcome.leftovers) own.ending += "  " + line + "\n";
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
  const Input after = after_steps(input, outcome, line_of_step(outcome, settings.stop_after));
  const auto files = state_files(after, current, desired, settings.load);
  if (!files) return tl::unexpected(files.error());
  return write_files("--write-state", settings.write_state, *files);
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

OrLines<plan::Plan> plan_for_caller(Settings& settings, bool is_rollback) {
  if (settings.current.empty() && settings.desired.empty())
    return tl::unexpected(std::vector<std::string>{"--current or --desired is required"});
  if (const auto error = read_files(settings))
    return tl::unexpected(std::vector{to_string(*error)});
  const auto loaded = load_files(settings, is_rollback);
  if (!loaded) return tl::unexpected(operators::lines_of(loaded.error()));
  if (!settings.drained_nodes.empty()) {
    auto drain = is_rollback ? fail(
                                   "to end a drain, uncordon the nodes and remove the "
                                   "evict-leader schedulers")
                             : plan_drain(input_of(*loaded, settings), settings);
    if (!drain) return tl::unexpected(std::vector{drain.error().message});
    return std::move(*drain);
  }
  auto planned = checked_plan(settings, *loaded, Value::map());
  if (!planned) return tl::unexpected(operators::broken_lines(planned.error()));
  return std::move(planned->plan);
}

Answer answer_plan(const Settings& settings, const Loaded& loaded, cli::Streams& streams) {
  const auto planned = checked_plan(settings, loaded, shaping_options(settings));
  if (!planned) return operators::refuse_broken(kProgram, settings, planned.error(), streams);
  const auto& [input, outcome, plan] = *planned;
  if (auto written = write_folders(settings, loaded, input, outcome, streams); !written)
    return tl::unexpected(written.error());
  return operators::present(kProgram, settings, plan,
                            own_forms(input, outcome, plan, settings.verbosity > 0), streams);
}

Answer answer_drain(const Settings& settings, const Loaded& loaded, cli::Streams& streams) {
  const auto plan = plan_drain(input_of(loaded, settings), settings);
  if (!plan)
    return operators::refusal(
        {"E015", settings.drained_zones.empty() ? "--node" : "--zone", plan.error().message});
  operators::OwnForms own;
  own.needs_attention = contains(plan->assumptions, "A-OTHER-NODES", &plan::CodedText::code);
  return operators::present(kProgram, settings, *plan, own, streams);
}

Answer answer_show(const Settings& settings, const Loaded& loaded, std::string remarks,
                   cli::Streams& streams) {
  const Input input = input_of(loaded, settings);
  report::Document document = show(input);
  std::string text = show_text(input, document);
  operators::HealthReport health{namespace_of_cluster(input), input.desired.name,
                                 std::move(document), std::move(text), std::move(remarks)};
  for (const plan::CodedText& assumption : settings.assumptions)
    health.document.findings.push_back({ballast::Severity::Note, assumption.code, assumption.text});
  // The plugin says itself why it has no output of pd-ctl.
  if (settings.pd.empty() && !settings.is_plugin && input.live.stores_known) {
    constexpr const char* kText = "PD's own view, such as the free space of the stores (give --pd)";
    health.text += fmt::format("Not checked: {}.\n", kText);
    health.document.findings.push_back(
        {ballast::Severity::Note, "A-NO-DATABASE-STATUS", fmt::format("no input has {}", kText)});
  }
  return operators::present_health(kProgram, settings, std::move(health), streams);
}

Answer answer_to(const std::string& command, Settings& settings, cli::Streams& streams) {
  if (settings.current.empty() && settings.desired.empty())
    return wrong_usage("--current or --desired is required");
  const bool is_document = settings.format == cli::PlanFormat::Text || settings.is_json();
  if (command == "show" && settings.format == cli::PlanFormat::Shell)
    return operators::no_shell_form(kProgram, command);
  if (command == "convert" && !is_document) {
    return wrong_usage(fmt::format("{} only supports --format text and json", command));
  }
  if (command == "convert" && settings.convert_to.empty())
    return wrong_usage("convert needs --to clusters, --to groups or --to list");
  if (command == "drain" && settings.drained_nodes.empty() && settings.drained_zones.empty())
    return wrong_usage("drain needs --node NAME or --zone NAME");
  if (command == "drain" && (!settings.desired.empty() || !settings.sets.empty()))
    return wrong_usage("drain checks the running cluster, so it takes no --desired or --set");
  if (const auto error = read_files(settings)) return refuse(*error);
  const auto loaded = load_files(settings, false);
  if (!loaded) return tl::unexpected(loaded.error());
  if (command == "plan") return answer_plan(settings, *loaded, streams);
  if (command == "drain") return answer_drain(settings, *loaded, streams);
  std::string remarks;
  for (const plan::CodedText& assumption : settings.assumptions)
    remarks += fmt::format("htidb: assumed: {}\n", visible(assumption.text));
  if (command == "show") return answer_show(settings, *loaded, std::move(remarks), streams);
  streams.err(remarks);
  return convert(settings, *loaded, streams);
}

constexpr operators::System<Settings> kSystem{kProgram, usage, option_table, answer_to,
                                              plan_for_caller};

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  return operators::run(kSystem, invocation, streams);
}

OrLines<plan::Plan> plan_from_words(const std::vector<std::string>& words, bool is_way_back) {
  return operators::plan_from_words(kSystem, words, is_way_back);
}

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  return operators::plan_request(request, plan_from_words);
}

}  // namespace ballast::tidb
