// SPDX-License-Identifier: BSD-2-Clause
// The program htidb, which asks tidb/engine.
#include "tidb/cli/run.hpp"
#include "core/contains.hpp"
#include "core/terminal_text.hpp"
#include "kube/object.hpp"
#include "report/document.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/backend/writers.hpp"
#include "tidb/cli/settings.hpp"
#include "tidb/engine/questions.hpp"
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

class TidbFrontend final : public operators::Frontend {
 public:
  explicit TidbFrontend(Settings settings = {}) : settings_(std::move(settings)) {}

  [[nodiscard]] operators::Program program() const override { return kProgram; }
  [[nodiscard]] cli::Usage usage() const override { return tidb::usage(); }
  cli::OptionTable rows() override { return option_rows(settings_); }
  Settings& settings() override { return settings_; }

  [[nodiscard]] engine::Answer answer(const engine::InputSet& inputs,
                                      const engine::Request& request) const override {
    return tidb::answer(inputs, request, options());
  }

  [[nodiscard]] PlannerOptions options() const {
    return {.load = settings_.load, .plan = settings_.plan};
  }

  [[nodiscard]] operators::InputFiles files() const override {
    return {.current = settings_.current,
            .desired = settings_.desired,
            .kube = settings_.kube,
            .nodes = settings_.nodes,
            .volumes = settings_.volumes,
            .responses = settings_.pd};
  }

  [[nodiscard]] operators::Directories directories() const override {
    return {.state = settings_.write_state,
            .stages = settings_.stages,
            .error_code = kProgram.usage_code};
  }

  [[nodiscard]] std::optional<engine::Drain> drain() const override {
    if (settings_.drained_nodes.empty() && settings_.drained_zones.empty()) return std::nullopt;
    return engine::Drain{settings_.drained_nodes, settings_.drained_zones, true};
  }

  [[nodiscard]] Result<std::unique_ptr<Frontend>> for_cluster(
      const operators::ClusterOptions& cluster) const override {
    Settings own = settings_;
    std::erase_if(own.drained_nodes,
                  [&](const auto& node) { return contains(cluster.foreign_nodes, node); });
    std::erase_if(own.drained_zones,
                  [&](const auto& zone) { return contains(cluster.foreign_zones, zone); });
    if (!cluster.operator_version.empty()) own.load.operator_version = cluster.operator_version;
    return std::make_unique<TidbFrontend>(std::move(own));
  }

 private:
  [[nodiscard]] engine::OrErrors<void> check_usage(std::string_view command) const override {
    const auto reject = [](std::string message) {
      return operators::wrong_usage({"E020", "-", std::move(message)});
    };
    if (command == "convert" && settings_.format != Format::Text && !settings_.is_json())
      return reject("convert only supports --format text and json");
    if (command == "convert" && settings_.convert_to.empty())
      return reject("convert needs --to clusters, --to groups or --to list");
    if (command == "drain" && !drain()) return reject("drain needs --node NAME or --zone NAME");
    if ((command == "drain" || command == "roll") &&
        (!settings_.desired.empty() || !settings_.sets.empty()))
      return reject(
          fmt::format("{} checks the running cluster, so it takes no --desired or --set", command));
    return {};
  }

  [[nodiscard]] Value recorded_options() const override {
    return cli::with_recorded(Value::map(), option_rows, settings_, cli::KeyStyle::Underscores);
  }

  [[nodiscard]] std::vector<operators::StageOptions> later_stages() const override {
    return settings_.later_stages;
  }
  [[nodiscard]] std::optional<std::int64_t> stop_after() const override {
    return settings_.stop_after;
  }

  Settings settings_;
};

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
operators::Answer convert(const LoadedCluster& cluster, const Settings& settings,
                          const operators::Output& output) {
  Diagnostics errors;
  const SpecOptions options = selection_of(cluster.options.load);
  const Documents& side = cluster.loaded.desired_documents;
  const std::string& format = settings.convert_to;
  const Conversion result = format == "clusters" ? to_clusters(side, options, errors)
                            : format == "groups"
                                ? to_groups(side, options, errors)
                                : Conversion{{list_form(side, options, errors)}, {}};
  const Documents stored = stored_objects(cluster.loaded.current_documents);
  for (const doc::Tree& object : result.objects) check_output(object, stored, errors);
  if (!errors.empty()) return tl::unexpected(errors.told());

  engine::Response response{.file_warnings = engine::unused_warnings(cluster.inputs),
                            .assumptions = cluster.assumptions};
  for (const std::string& path : result.dropped)
    response.file_warnings.push_back(
        fmt::format("{} has no equivalent and is left out", visible(path)));
  return output.deliver(
      response,
      operators::OwnReport{settings.is_json() ? report::document_to_json(converted(format, result))
                                              : joined(result.objects, "---\n", doc::emit_yaml)});
}

operators::Answer answer_to(const std::string& command, TidbFrontend& frontend,
                            cli::Streams& streams) {
  const Settings& settings = frontend.settings();
  if (command != "convert") return run_command(frontend, command, streams);

  const auto request = frontend.request(command);
  const auto inputs = request.and_then([&](const auto& asked) { return frontend.read(asked); });
  if (!inputs) return tl::unexpected(inputs.error());
  const auto cluster = load_cluster(*inputs, *request, frontend.options());
  if (!cluster) return tl::unexpected(cluster.error());
  return convert(*cluster, settings, frontend.output(streams));
}

}  // namespace

std::unique_ptr<operators::Frontend> make_frontend() { return std::make_unique<TidbFrontend>(); }

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  TidbFrontend frontend;
  const auto subcommand = [&](const std::string& command, cli::Streams& to) {
    return answer_to(command, frontend, to);
  };
  return operators::run_program(frontend, subcommand, invocation, streams);
}

}  // namespace ballast::tidb
