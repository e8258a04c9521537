// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/frontend.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "operators/cli/planner.hpp"
#include "report/text/words.hpp"

namespace ballast::operators {
namespace {

engine::Request edit_request(const Frontend& frontend) {
  const Settings& settings = frontend.settings;
  engine::Request request = settings.request;
  request.tool = frontend.database->program.tool;
  if (!settings.goals.empty()) request.question = parse_goal(settings.goals).value();
  return request;
}

/// Whether the plan compares the spec with another one, or with what the API server has.
bool has_two_states(const InputSet& inputs, const engine::Request& request) {
  // RUNNING:RELEASE asks about an upgrade of the operator.
  const Value* releases = request.options.find("operator_version");
  return !request.asks<engine::Edit>() || !request.selection.sets.empty() ||
         !request.peer_sets.empty() || inputs.capture ||
         (!inputs.current.empty() && !inputs.desired.empty()) ||
         (releases != nullptr && contains(report::value_text(*releases), ':'));
}

/// Why a single spec must not be said to match; empty if it may. Its own status is no evidence,
/// because that stays in an export that the user edits.
std::string objection_to_match(const engine::EditFacts& facts) {
  if (!facts.contradiction.empty()) {
    return fmt::format(
        "there is nothing to compare this manifest with, and it differs from the running cluster: "
        "{}. "
        "Give the unedited export as an argument, and the desired manifest with -f",
        visible(facts.contradiction));
  }
  if (facts.shows_pods) return "";
  return "there is nothing to compare this manifest with. Give the cluster's pods too, or give the "
         "running cluster or the old manifest as an argument, and the change with -f or --set";
}

/// Rows refer to what they can change, so this takes a copy.
Value recorded_options(Frontend given) {
  Frontend defaults(*given.database);
  Value options = Value::map();
  cli::record_changes(options, given.rows(), defaults.rows(), cli::KeyStyle::Underscores);
  return options;
}

}  // namespace

engine::OrErrors<cli::ParsedLine> Frontend::configure(const std::string& command,
                                                      const cli::GivenOptions& given) {
  auto parsed = cli::apply_options(database->usage(), cli::subcommand_options(rows()), command,
                                   given, settings.output.inherited);
  if (parsed) return std::move(*parsed);
  return refusal({std::string(database->program.usage_code),
                  "-",
                  cli::complaint_of(parsed.error().message, database->program.tool),
                  {},
                  parsed.error().fault});
}

void Frontend::record_command(cli::GivenOptions given, std::span<const std::string> arguments) {
  const std::vector<std::string>& current = settings.inputs.current;
  std::error_code ignored;
  if (arguments.empty() && current.size() == 1 &&
      std::filesystem::is_directory(current.front(), ignored) &&
      std::erase_if(given, [](const auto& option) { return option.name == "current"; }) > 0)
    arguments = current;

  std::string command = fmt::format("{} plan", database->program.tool);
  for (const std::string& argument : arguments) command += " " + shell_word(argument);
  settings.request.command = command + repeated_options(given, rows());
}

engine::OrErrors<engine::Request> Frontend::request(std::string_view command) const {
  if (const auto valid = database->check_usage(*this, command); !valid)
    return std::unexpected(valid.error());
  const OutputOptions& wanted = settings.output;
  if (is_health_command(command) && wanted.format == Format::Shell)
    return no_shell_form(database->program, command);
  for (const StageOptions& stage : settings.inputs.later_stages) {
    if (stage.desired.empty() && stage.sets.empty() && stage.peer_sets.empty())
      return wrong_usage({std::string(database->program.usage_code), "--then",
                          "a stage is empty; give its -f or its --set after this option"});
  }

  engine::Request request = edit_request(*this);
  request.wants_state = !wanted.state_directory.empty();
  request.wants_stages = !wanted.stage_directory.empty();

  // In a saved plan, a drain without `temporary` is permanent, so the default is recorded too.
  Frontend settled = *this;
  if (command == "drain") {
    settled.settings.drain.is_temporary = !settings.is_permanent;
    request.question = settled.settings.drain;
  }
  request.options = recorded_options(std::move(settled));

  if (command == "roll") request.question = settings.roll_of_nodes();
  if (is_health_command(command))
    request.question = engine::Health{.has_progress = command == "status"};
  return request;
}

engine::Request Frontend::repeated_request(bool is_undo) const {
  engine::Request request = edit_request(*this);
  request.may_have_begun = true;
  // This belongs to --write-state, which hplan accepts but ignores.
  request.stop_after.reset();

  const auto drain = database->is_drain(*this) ? std::optional(settings.drain) : std::nullopt;
  if (drain) request.question = *drain;
  if (is_undo) request.question = engine::Undo{drain};
  return request;
}

engine::OrErrors<InputSet> Frontend::read(const engine::Request& request,
                                          std::string_view command) const {
  InputFiles given = settings.inputs;
  given.ignores_desired = command == "roll" || command == "groups" || command == "fix-addresses" ||
                          (command == "drain" && !(settings.is_permanent && given.is_fdb));
  given.takes_desired = !given.ignores_desired && !database->is_drain(*this) &&
                        !request.asks<engine::Roll, engine::JoinPool>();
  // A goal edits one cluster, but its state must not lose the others.
  given.takes_peers =
      request.asks<engine::Edit>() || request.wants_state || !given.later_stages.empty();

  auto inputs = InputReader().read(given);
  if (inputs) return with_later_stages(std::move(*inputs));

  const Error& error = inputs.error();
  return refusal({std::string(database->program.file_code),
                  error.place.file.empty() ? "--current" : "-", error.message, error.place});
}

InputSet Frontend::with_later_stages(InputSet inputs) const {
  InputReader reader;
  for (StageOptions stage : settings.inputs.later_stages) {
    if (settings.inputs.is_fdb) reader.keep_last(stage.desired, inputs.unused);
    const auto manifests =
        mapped(stage.desired, [&](const std::string& path) { return reader.source(path); });
    add_ignored_edits(manifests, inputs.unused);
    inputs.later_stages.push_back({manifests, stage.sets, stage.peer_sets});
  }
  return inputs;
}

engine::Answer Frontend::ask(const engine::Request& request, std::string_view command) const {
  return read(request, command).and_then([&](const InputSet& inputs) {
    engine::Answer found = answer(inputs, request);
    if (!found || command != "plan" || found->plan.value().result != plan::Outcome::NoChange ||
        has_two_states(inputs, request))
      return found;
    std::string objection = objection_to_match(found->edit);
    if (objection.empty()) return found;
    return engine::Answer(
        refusal({std::string(database->program.usage_code), "-", std::move(objection)}));
  });
}

}  // namespace ballast::operators
