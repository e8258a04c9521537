// SPDX-License-Identifier: BSD-2-Clause
// The options that all planners of operators share. Each row writes into the value that uses it:
// the InputFiles of the reader, the Request of the engine, or the OutputOptions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/exit_policy.hpp"
#include "cli/option_table.hpp"
#include "operators/engine/engine.hpp"
#include "operators/input/files.hpp"

namespace ballast::operators {

/// How a response is printed, which files it goes to, and what decides the exit status. An empty
/// path stands for none.
struct OutputOptions {
  Format format = Format::Text;
  std::optional<bool> colour;  ///< nothing: where the terminal can
  int verbosity = 0;
  bool summary = false;  ///< Markdown: short enough for a pull-request comment
  /// The brief format prints its verdict and warnings even if standard error is not a terminal.
  bool brief_verdict = false;
  bool quiet_if_nothing = false;
  bool is_plugin = false;  ///< errors name the kubectl plugin as the program

  std::string file;  ///< instead of standard output
  std::string report;
  std::string saved_plan;
  std::string metrics;
  std::string state_directory;
  std::string stage_directory;

  bool detailed_exit_code = false;
  std::optional<cli::FailOn> fail_on{};
  /// The long names of the options that a default has set for all subcommands at once.
  std::vector<std::string> inherited;

  [[nodiscard]] bool is_json() const { return format == Format::Json; }
  [[nodiscard]] cli::ExitPolicy policy() const { return cli::policy_of(*this); }
  [[nodiscard]] cli::PlanStyle style() const;
};

struct Settings {
  InputFiles inputs;
  engine::Request request;
  OutputOptions output;

  // The subcommand makes one of these the question of the request.
  std::vector<std::string> goals;  ///< as given, which is how a plan records them
  engine::Drain drain;
  bool is_permanent = false;  ///< of a drain
  engine::Roll roll;          ///< it takes its nodes from `drain`, because --node serves both

  [[nodiscard]] bool has_edit() const {
    return !inputs.desired.empty() || !request.selection.sets.empty();
  }
  [[nodiscard]] engine::Roll roll_of_nodes() const;
};

/// The clock of this machine, in seconds since the epoch.
std::int64_t system_clock();

inline constexpr std::string_view kStateHeading = "Current and desired state";
inline constexpr std::string_view kRulesHeading = "Rules";

/// The sentences of --help that differ from planner to planner.
struct InputHelp {
  std::string current;
  std::string desired;
  std::string kube;     ///< "pods,pvc,svc": what kubectl is asked for
  std::string nodes{};  ///< behind "output of kubectl get nodes -o json"; may be empty
};

/// The subcommands of a planner by what they do, separated by spaces.
struct SubcommandRoles {
  std::string desired = "all";   ///< They read the desired state.
  std::string planning = "all";  ///< They print a plan.
  std::string health{};          ///< They report the health of the cluster.
};

// The settings must outlive the options and the tables.

/// For an option that `binding` appends to `first`. After --then, its value goes to that stage
/// instead.
cli::Option for_stage(const cli::Option& binding, Settings& settings,
                      std::vector<std::string>& first,
                      std::vector<std::string> StageOptions::* later);

cli::OptionTable input_rows(Settings& settings, const InputHelp& help,
                            const SubcommandRoles& roles);
cli::OptionTable selection_rows(engine::Request& request);
cli::OptionTable goal_rows(Settings& settings);
cli::OptionTable rule_rows(engine::Request& request, const SubcommandRoles& roles);
cli::OptionTable time_rows(engine::Request& request, const SubcommandRoles& roles);
cli::OptionTable roll_rows(engine::Roll& roll);
cli::OptionTable value_rows(engine::Request& request, const SubcommandRoles& roles);
cli::OptionTable output_rows(
    OutputOptions& output, const SubcommandRoles& roles,
    std::string verbose_help = "print every step with its reason and commands");

}  // namespace ballast::operators
