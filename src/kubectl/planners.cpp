// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/planners.hpp"
#include "cli/scan.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "fdb/cli/run.hpp"
#include "tidb/cli/run.hpp"
#include <fmt/format.h>

namespace ballast::kubectl {

Planners::Planners()
    : planners_{{{operators::Frontend(fdb::kDatabase), "analyze"},
                 {operators::Frontend(tidb::kDatabase), "show"}}} {
  for (Planner& planner : planners_) {
    planner.options = cli::subcommand_options(planner.frontend.rows());
    planner.frontend.settings.output.is_plugin = true;
  }
}

cli::OptionTable Planners::rows() {
  return cli::joined_tables({planners_.front().frontend.rows(), planners_.back().frontend.rows()});
}

bool Planners::takes(Operator owner, const std::string& option) const {
  return contains(planner(owner).options, option, &cli::Option::name);
}

Result<cli::GivenOptions> Planners::scan(const std::vector<std::string>& words) const {
  const auto scan_with = [&](const std::vector<cli::Option>& options) -> Result<cli::GivenOptions> {
    std::vector<std::string> arguments;
    auto given = cli::scan_options({}, options, words, arguments);
    if (!given) return fail(cli::complaint_of(given.error().message, ""));
    if (!arguments.empty()) return fail("unexpected argument " + quoted(arguments.front()));
    return given;
  };

  std::vector<cli::Option> both = planners_.front().options;
  append_all(both, filtered(planners_.back().options, [&](const cli::Option& option) {
               return !takes(Operator::Fdb, option.name);
             }));
  auto given = scan_with(both);
  if (given) return given;

  // An abbreviation may be unique only among the options of one planner.
  for (const Planner& planner : planners_) {
    if (auto own = scan_with(planner.options)) return own;
  }
  return given;
}

std::string Planners::help(const std::string& command) const {
  return joined(planners_, "\n", [&](const Planner& planner) {
    return cli::help_text(planner.frontend.database->usage(), planner.options,
                          planner.own_command(command));
  });
}

void Planners::configure(const std::string& command, const cli::GivenOptions& given,
                         const operators::OutputOptions& flags) {
  for (Planner& planner : planners_) {
    const auto is_own = [&](const cli::GivenOption& option) {
      return cli::is_generic(option.name) ||
             contains(planner.options, option.name, &cli::Option::name);
    };
    planner.parsed =
        planner.frontend.configure(planner.own_command(command), filtered(given, is_own));
    // An error can have kept the flags from being applied.
    operators::OutputOptions& output = planner.frontend.settings.output;
    if (!flags.metrics.empty()) output.metrics = flags.metrics;
    if (flags.fail_on) output.fail_on = flags.fail_on;
    output.detailed_exit_code |= flags.detailed_exit_code;

    // Only a roll has both kinds of database in one plan.
    const cli::GivenOption* foreign = find_where(given, std::not_fn(is_own));
    if (!planner.parsed || foreign == nullptr || command == "roll") continue;
    const operators::Program program = planner.frontend.database->program;
    planner.parsed =
        operators::wrong_usage({std::string(program.usage_code), "-",
                                fmt::format("{} has no option --{}", program.tool, foreign->name)});
  }
}

cli::ExitPolicy Planners::policy(const ClusterKind* kind) const {
  if (kind != nullptr) return settings(kind->owner).output.policy();
  return cli::stricter_policy(settings(Operator::Fdb).output.policy(),
                              settings(Operator::TidbV1).output.policy());
}

std::string Planners::defaults_error(const ClusterKind* kind) const {
  const auto error_of = [](const Planner& planner) {
    const bool is_valid = planner.parsed || planner.parsed.error().front().fault == Fault::Usage;
    return is_valid ? std::string() : planner.parsed.error().front().message;
  };
  if (kind != nullptr) return error_of(planner(kind->owner));
  const std::string first = error_of(planners_.front());
  return first.empty() ? error_of(planners_.back()) : first;
}

std::set<std::string> Planners::metrics_files(const ClusterKind* kind) const {
  std::set<std::string> files;
  for (const Planner& candidate : planners_) {
    if (kind == nullptr || &candidate == &planner(kind->owner))
      files.insert(candidate.frontend.settings.output.metrics);
  }
  files.erase("");
  return files;
}

const operators::Settings& Planners::settings(Operator owner) const {
  return planner(owner).frontend.settings;
}

operators::Program Planners::program(Operator owner) const {
  return planner(owner).frontend.database->program;
}

engine::OrErrors<Planners::Call> Planners::call(Operator owner,
                                                const ClusterOptions& cluster) const {
  const Planner& own = planner(owner);
  if (!own.parsed) return std::unexpected(own.parsed.error());

  operators::Frontend frontend = own.frontend;
  engine::Drain& drain = frontend.settings.drain;
  std::erase_if(drain.nodes,
                [&](const auto& node) { return contains(cluster.foreign_nodes, node); });
  std::erase_if(drain.zones,
                [&](const auto& zone) { return contains(cluster.foreign_zones, zone); });
  if (!cluster.operator_version.empty()) {
    const Status set = frontend.database->set_operator_version(frontend, cluster.operator_version);
    if (!set)
      return operators::refusal({std::string(program(owner).usage_code), "-", set.error().message});
  }

  // A roll asks each database only to join the pool.
  const bool is_roll = own.parsed->command == "roll";
  auto request = frontend.request(is_roll ? "" : own.parsed->command);
  if (!request) return std::unexpected(request.error());
  if (is_roll) request->question = engine::JoinPool();
  return Call{std::move(frontend), std::move(*request), *own.parsed};
}

}  // namespace ballast::kubectl
