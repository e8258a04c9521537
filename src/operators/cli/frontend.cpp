// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/frontend.hpp"
#include "core/collect.hpp"
#include "operators/cli/planner.hpp"
#include <fmt/format.h>

namespace ballast::operators {
namespace {

/// Cron, monitoring and scripts give one of these options.
bool is_unattended(const CommonSettings& settings) {
  return settings.files.quiet_if_nothing || !settings.files.metrics.empty() ||
         settings.fail_on != cli::FailOn::Nothing || settings.detailed_exit_code;
}

}  // namespace

engine::OrErrors<cli::ParsedLine> Frontend::configure(const std::string& command,
                                                      const cli::GivenOptions& given) {
  auto parsed = cli::apply_options(usage(), cli::subcommand_options(rows()), command, given,
                                   settings().inherited);
  if (parsed) return std::move(*parsed);
  return refusal({std::string(program().usage_code),
                  "-",
                  cli::complaint_of(parsed.error().message, program().tool),
                  {},
                  parsed.error().fault});
}

engine::Request Frontend::edit_request() {
  const CommonSettings& common = settings();
  engine::Request request{.sets = common.sets,
                          .peer_sets = peer_sets(),
                          .name = common.name,
                          .name_space = common.name_space,
                          .now = common.now,
                          .assume_healthy = common.assume_healthy,
                          .allow_unsafe = common.allow_unsafe,
                          .rate_mib = common.rate_mib,
                          .parallel = common.parallel,
                          .tool = std::string(program().tool),
                          .command = common.command};
  if (!common.goals.empty()) request.question = parse_goal(common.goals).value();
  return request;
}

engine::OrErrors<engine::Request> Frontend::request(std::string_view command) {
  if (const auto valid = check_usage(command); !valid) return tl::unexpected(valid.error());
  const CommonSettings& common = settings();
  if (is_health_command(command) && common.format == Format::Shell)
    return no_shell_form(program(), command);
  for (const StageOptions& stage : common.later_stages) {
    if (stage.desired.empty() && stage.sets.empty() && stage.peer_sets.empty())
      return wrong_usage({std::string(program().usage_code), "--then",
                          "a stage is empty; give its -f or its --set after this option"});
  }

  engine::Request request = edit_request();
  request.wants_state = !directories().state.empty();
  request.wants_stages = !directories().stages.empty();
  request.stop_after = stop_after();
  request.options = recorded_options();

  const engine::Drain selected = drain().value_or(engine::Drain());
  if (command == "drain") request.question = selected;
  if (command == "roll") request.question = roll_of(common, selected.nodes);
  ignores_desired_ = command == "roll" || command == "groups" || command == "fix-addresses" ||
                     (command == "drain" && selected.is_temporary);
  if (is_health_command(command))
    request.question = engine::Health{.has_progress = command == "status",
                                      .needs_fresh_inputs = is_unattended(common)};
  return request;
}

engine::Request Frontend::repeated_request(bool is_undo) {
  engine::Request request = edit_request();
  request.may_have_begun = true;
  if (const auto selected = drain()) request.question = *selected;
  if (is_undo) request.question = engine::Undo{drain()};
  return request;
}

engine::OrErrors<InputSet> Frontend::read(const engine::Request& request) const {
  InputFiles given = files();
  given.arguments = arguments_;
  given.ignores_desired = ignores_desired_;
  given.takes_desired =
      !ignores_desired_ && !drain() && !request.asks<engine::Roll, engine::JoinPool>();
  // A goal edits one cluster, but its state must not lose the others.
  given.takes_peers =
      request.asks<engine::Edit>() || request.wants_state || !later_stages().empty();

  auto inputs = InputReader().read(given);
  if (inputs) return with_later_stages(std::move(*inputs));

  const Error& error = inputs.error();
  return refusal({std::string(program().file_code), error.place.file.empty() ? "--current" : "-",
                  error.message, error.place});
}

InputSet Frontend::with_later_stages(InputSet inputs) const {
  InputReader reader;
  for (StageOptions& stage : later_stages()) {
    if (files().is_fdb) reader.keep_last(stage.desired, inputs.unused);
    const auto manifests =
        mapped(stage.desired, [&](const std::string& path) { return reader.source(path); });
    add_ignored_edits(manifests, inputs.unused);
    inputs.later_stages.push_back({manifests, stage.sets, stage.peer_sets});
  }
  return inputs;
}

engine::Answer Frontend::ask(const engine::Request& request) const {
  return read(request).and_then([&](const InputSet& inputs) { return answer(inputs, request); });
}

engine::Roll roll_of(const CommonSettings& settings, std::vector<std::string> nodes) {
  return {.nodes = std::move(nodes),
          .selector = settings.selector,
          .max_nodes = settings.max_nodes,
          .node_minutes = settings.node_minutes};
}

int run_program(Frontend& frontend,
                const std::function<Answer(const std::string&, cli::Streams&)>& subcommand,
                const cli::Invocation& invocation, cli::Streams& streams) {
  return run(Planner{frontend.program(), frontend.usage(), cli::subcommand_options(frontend.rows()),
                     &frontend.settings(), subcommand, &frontend.arguments()},
             invocation, streams);
}

Answer run_command(Frontend& frontend, std::string_view command, cli::Streams& streams) {
  return frontend.request(command)
      .and_then([&](const engine::Request& request) { return frontend.ask(request); })
      .and_then([&](const engine::Response& response) {
        return frontend.output(streams).deliver(response);
      });
}

}  // namespace ballast::operators
