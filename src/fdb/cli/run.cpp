// SPDX-License-Identifier: BSD-2-Clause
// The program hfdb, which asks fdb/engine.
#include "fdb/cli/run.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "fdb/cli/present.hpp"
#include "fdb/cli/settings.hpp"

namespace ballast::fdb {
namespace {

class FdbFrontend final : public operators::Frontend {
 public:
  explicit FdbFrontend(Settings settings = {}) : settings_(std::move(settings)) {}

  [[nodiscard]] operators::Program program() const override { return kProgram; }
  [[nodiscard]] cli::Usage usage() const override { return fdb::usage(); }
  Settings& settings() override { return settings_; }

  cli::OptionTable rows() override {
    cli::OptionTable table = option_rows(settings_);
    cli::Option& status = *find_by(table, "status", &cli::Option::id);
    status = status.then([this] { statuses_.push_back(*settings_.load.status); });
    return table;
  }

  [[nodiscard]] engine::Answer answer(const engine::InputSet& inputs,
                                      const engine::Request& request) const override {
    return fdb::answer(inputs, request, options());
  }

  [[nodiscard]] PlannerOptions options() const {
    PlannerOptions options{settings_.load, settings_.plan, settings_.drain};
    options.plan.spreads_by_class = settings_.by_class;
    return options;
  }

  [[nodiscard]] operators::InputFiles files() const override {
    return {.current = settings_.current,
            .desired = settings_.desired,
            .kube = settings_.kube,
            .nodes = settings_.nodes,
            .volumes = settings_.volumes,
            .responses = statuses_,
            .peers = settings_.peers,
            .is_fdb = true};
  }

  [[nodiscard]] operators::Directories directories() const override {
    return {.state = settings_.write_state,
            .stages = settings_.stages,
            .error_code = kProgram.file_code};
  }

  [[nodiscard]] std::optional<engine::Drain> drain() const override {
    if (settings_.drain.is_empty()) return std::nullopt;
    return engine::Drain{settings_.drain.nodes, settings_.drain.zones, settings_.is_temporary};
  }

  [[nodiscard]] Result<std::unique_ptr<Frontend>> for_cluster(
      const operators::ClusterOptions& cluster) const override {
    Settings own = settings_;
    std::erase_if(own.drain.nodes,
                  [&](const auto& node) { return contains(cluster.foreign_nodes, node); });
    std::erase_if(own.drain.zones,
                  [&](const auto& zone) { return contains(cluster.foreign_zones, zone); });
    if (!cluster.operator_version.empty()) {
      if (Status set = set_operator_version(own.load, cluster.operator_version); !set)
        return fail(set.error());
    }
    return std::make_unique<FdbFrontend>(std::move(own));
  }

 private:
  [[nodiscard]] engine::OrErrors<void> check_usage(std::string_view command) const override {
    if (command == "spread" && !settings_.domains)
      return operators::wrong_usage(
          {"F017", "--domains", "this option is required; give the number of fault domains"});
    if (command == "drain" && settings_.drain.is_empty())
      return operators::wrong_usage(
          {"F018", "-", "expected --node, --zone, --class, --condition or --node-label"});
    if (command == "roll" && !(settings_.desired.empty() && settings_.sets.empty()))
      return operators::wrong_usage(
          {"F018", "-", "roll checks the running cluster, so it takes no --desired or --set"});
    return {};
  }

  [[nodiscard]] Value recorded_options() const override {
    return cli::with_recorded(Value::map(), option_rows, settings_, cli::KeyStyle::Underscores);
  }

  [[nodiscard]] std::vector<operators::StageOptions> later_stages() const override {
    return settings_.later_stages;
  }
  [[nodiscard]] engine::Assignments peer_sets() const override { return settings_.peer_sets; }
  [[nodiscard]] std::optional<std::int64_t> stop_after() const override {
    return settings_.stop_after;
  }

  Settings settings_;
  std::vector<std::string> statuses_;  ///< the released Settings keep only the last --status
};

operators::Answer answer_to(const std::string& command, FdbFrontend& frontend,
                            cli::Streams& streams) {
  const Settings& settings = frontend.settings();
  if (command != "spread" && command != "groups" && command != "fix-addresses")
    return run_command(frontend, command, streams);

  auto request = frontend.request(command);
  const auto inputs = request.and_then([&](const auto& asked) { return frontend.read(asked); });
  if (!inputs) return tl::unexpected(inputs.error());
  const operators::Output output = frontend.output(streams);

  if (command == "spread") {
    const auto result =
        answer_spread(*inputs, *request, frontend.options(), static_cast<int>(*settings.domains));
    if (!result) return tl::unexpected(result.error());
    return output.deliver(result->response, spread_report(*result, settings));
  }

  // Like a health report, the list needs only the database's own status.
  if (command == "groups" && inputs->is_database_only()) request->question = engine::Health();
  const auto cluster = load_cluster(*inputs, *request, frontend.options());
  if (!cluster) return tl::unexpected(cluster.error());
  const auto own = (command == "groups" ? groups_report : addresses_report)(*cluster, settings);
  if (!own) return tl::unexpected(own.error());
  const Cluster& snapshot = cluster->loaded.snapshot;
  return output.deliver({.file_warnings = engine::unused_warnings(*inputs),
                         .notes = input_notes(snapshot),
                         .assumptions = snapshot.assumptions},
                        *own);
}

}  // namespace

std::unique_ptr<operators::Frontend> make_frontend() { return std::make_unique<FdbFrontend>(); }

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  FdbFrontend frontend;
  const auto subcommand = [&](const std::string& command, cli::Streams& to) {
    return answer_to(command, frontend, to);
  };
  return operators::run_program(frontend, subcommand, invocation, streams);
}

}  // namespace ballast::fdb
