// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/cli/run.hpp"
#include "ballast/tidb.hpp"
#include "core/terminal_text.hpp"
#include "kube/object.hpp"
#include "operators/cli/library.hpp"
#include "operators/cli/program.hpp"
#include "report/document.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/backend/writers.hpp"
#include "tidb/cli/settings.hpp"
#include "tidb/engine/questions.hpp"
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

using operators::Frontend;

bool selects_nodes(const Frontend& frontend) {
  return !frontend.settings.drain.nodes.empty() || !frontend.settings.drain.zones.empty();
}

engine::OrErrors<void> check_usage(const Frontend& frontend, std::string_view command) {
  const auto reject = [](std::string message) {
    return operators::wrong_usage({"E020", "-", std::move(message)});
  };
  const operators::OutputOptions& output = frontend.settings.output;
  if (command == "convert" && output.format != Format::Text && !output.is_json())
    return reject("convert only supports --format text and json");
  if (command == "convert" && frontend.own_as<Options>().convert_to.empty())
    return reject("convert needs --to clusters, --to groups or --to list");
  if (command == "drain" && !selects_nodes(frontend))
    return reject("drain needs --node NAME or --zone NAME");
  if ((command == "drain" || command == "roll") && frontend.settings.has_edit())
    return reject(
        fmt::format("{} checks the running cluster, so it takes no --desired or --set", command));
  return {};
}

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

/// Prints the desired state in the format that --to names, and warns of what that cannot express.
operators::Answer convert(const LoadedCluster& cluster, const Frontend& frontend,
                          cli::Streams& streams) {
  Diagnostics errors;
  const SpecOptions options = selection_of(cluster.selection, cluster.options);
  const Documents& side = cluster.loaded.desired_documents;
  const std::string& format = cluster.options.convert_to;
  const Conversion result = format == "clusters" ? to_clusters(side, options, errors)
                            : format == "groups"
                                ? to_groups(side, options, errors)
                                : Conversion{{list_form(side, options, errors)}, {}};
  const Documents stored = stored_objects(cluster.loaded.current_documents);
  for (const doc::Tree& object : result.objects) check_output(object, stored, errors);
  if (!errors.empty()) return std::unexpected(errors.told());

  engine::Response response{.file_warnings = engine::unused_warnings(cluster.inputs),
                            .assumptions = cluster.assumptions};
  for (const std::string& path : result.dropped)
    response.file_warnings.push_back(
        fmt::format("{} has no equivalent and is left out", visible(path)));
  return frontend.output(streams).deliver(
      response, operators::OwnReport{frontend.settings.output.is_json()
                                         ? report::document_to_json(converted(format, result))
                                         : joined(result.objects, "---\n", doc::emit_yaml)});
}

operators::Answer run_subcommand(const Frontend& frontend, std::string_view command,
                                 cli::Streams& streams) {
  if (command != "convert") return run_command(frontend, command, streams);

  const auto request = frontend.request(command);
  const auto inputs =
      request.and_then([&](const auto& asked) { return frontend.read(asked, command); });
  if (!inputs) return std::unexpected(inputs.error());
  const auto cluster = load_cluster(*inputs, *request, frontend.own_as<Options>());
  if (!cluster) return std::unexpected(cluster.error());
  return convert(*cluster, frontend, streams);
}

}  // namespace

constinit const operators::Database kDatabase{
    .program = {.tool = "htidb",
                .usage_code = "E020",
                .file_code = "E015",
                .directory_code = "E020"},
    .usage = usage,
    .prepare =
        [](Frontend& frontend) {
          frontend.own = Options();
          frontend.settings.drain.is_temporary = true;
        },
    .rows =
        [](Frontend& frontend) {
          return option_rows(frontend.settings, frontend.own_as<Options>());
        },
    .set_operator_version =
        [](Frontend& frontend, std::string_view versions) {
          frontend.own_as<Options>().operator_version = versions;
          return Status();
        },
    .is_drain = selects_nodes,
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
  cli::GivenOptions given = operators::common_fields(request);
  cli::add_values("pd", request.pd, given);
  return operators::library_plan(kDatabase, std::move(given), request.options);
}

}  // namespace ballast::tidb
