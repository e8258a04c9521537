// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/cli/run.hpp"

#include "ballast/fdb.hpp"
#include "fdb/cli/present.hpp"
#include "fdb/cli/settings.hpp"
#include "operators/cli/library.hpp"
#include "operators/cli/program.hpp"

namespace ballast::fdb {
namespace {

using operators::Frontend;

bool selects_groups(const Frontend& frontend) {
  const engine::Drain& drain = frontend.settings.drain;
  const auto& own = frontend.own_as<Options>();
  return !drain.nodes.empty() || !drain.zones.empty() || !own.drained_classes.empty() ||
         !own.drained_conditions.empty() || !own.drained_node_labels.empty();
}

engine::OrErrors<void> check_usage(const Frontend& frontend, std::string_view command) {
  if (command == "spread" && !frontend.own_as<Options>().domains)
    return operators::wrong_usage(
        {"F017", "--domains", "this option is required; give the number of fault domains"});
  if (command == "drain" && !selects_groups(frontend))
    return operators::wrong_usage(
        {"F018", "-", "expected --node, --zone, --class, --condition or --node-label"});
  const auto& own = frontend.own_as<Options>();
  const bool replaces = frontend.settings.has_edit() || !own.drained_classes.empty() ||
                        !own.drained_conditions.empty();
  if (command == "drain" && replaces && !frontend.settings.is_permanent)
    return operators::wrong_usage(
        {"F018", "-",
         "--class, --condition, --desired and --set need --permanent, because an eviction "
         "replaces nothing"});
  if (command == "roll" && frontend.settings.has_edit())
    return operators::wrong_usage(
        {"F018", "-", "roll checks the running cluster, so it takes no --desired or --set"});
  return {};
}

operators::Answer run_subcommand(const Frontend& frontend, std::string_view command,
                                 cli::Streams& streams) {
  if (command != "spread" && command != "groups" && command != "fix-addresses")
    return run_command(frontend, command, streams);

  auto request = frontend.request(command);
  const auto inputs =
      request.and_then([&](const auto& asked) { return frontend.read(asked, command); });
  if (!inputs) return std::unexpected(inputs.error());
  const auto& options = frontend.own_as<Options>();
  const operators::OutputOptions& wanted = frontend.settings.output;
  const operators::Output output = frontend.output(streams);

  if (command == "spread") {
    const auto result = answer_spread(*inputs, *request, options);
    if (!result) return std::unexpected(result.error());
    return output.deliver(result->response, spread_report(*result, wanted));
  }

  // Like a health report, the list needs only the database's own status.
  if (command == "groups" && inputs->is_database_only()) request->question = engine::Health();
  const auto cluster = load_cluster(*inputs, *request, options);
  if (!cluster) return std::unexpected(cluster.error());
  const auto own =
      command == "groups" ? groups_report(*cluster, wanted) : addresses_report(*cluster, wanted);
  if (!own) return std::unexpected(own.error());
  const Cluster& snapshot = cluster->loaded.snapshot;
  return output.deliver({.file_warnings = engine::unused_warnings(*inputs),
                         .notes = input_notes(snapshot),
                         .assumptions = snapshot.assumptions},
                        *own);
}

}  // namespace

constinit const operators::Database kDatabase{
    .program = {.tool = "hfdb",
                .usage_code = "F018",
                .file_code = "F001",
                .directory_code = "F001"},
    .usage = usage,
    .prepare =
        [](Frontend& frontend) {
          frontend.own = Options();
          frontend.settings.inputs.is_fdb = true;
        },
    .rows =
        [](Frontend& frontend) {
          return option_rows(frontend.settings, frontend.own_as<Options>());
        },
    .set_operator_version =
        [](Frontend& frontend, std::string_view versions) {
          return set_operator_version(frontend.own_as<Options>(), versions);
        },
    .is_drain = selects_groups,
    .check_usage = check_usage,
    .answer =
        [](const Frontend& frontend, const engine::InputSet& inputs,
           const engine::Request& request) {
          return answer(inputs, request, frontend.own_as<Options>());
        },
    .run = run_subcommand};

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  return operators::run_program(kDatabase, invocation, streams);
}

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  return operators::library_plan(kDatabase, operators::common_fields(request), request.options);
}

}  // namespace ballast::fdb
