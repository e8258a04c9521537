// SPDX-License-Identifier: BSD-2-Clause
// The options that every planner of an operator takes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/option_table.hpp"
#include "cli/options.hpp"
#include "cli/plan_files.hpp"
#include "cli/plan_output.hpp"
#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/map_reader.hpp"

namespace ballast::operators {

// The options that every planner of an operator takes, declared once.

struct Results;

/// The options between one --then and the next.
struct StageOptions {
  std::vector<std::string> desired{};  ///< files
  std::vector<std::string> sets{};
  std::vector<std::string> peer_sets{};
};

struct CommonSettings {
  std::vector<std::string> current;  ///< files
  std::vector<std::string> desired;  ///< files
  std::vector<std::string> sets;     ///< PATH=VALUE
  std::vector<std::string> kube;     ///< files
  std::vector<std::string> nodes;    ///< files
  std::vector<std::string> volumes;  ///< files
  std::string name;
  std::string name_space;
  std::optional<std::int64_t> now;  ///< seconds since the epoch
  bool assume_healthy = false;
  bool allow_unsafe = false;
  std::optional<double> rate_mib;  ///< MiB/s of one transfer
  std::int64_t parallel = 1;       ///< transfers at a time
  Format format = Format::Text;
  std::string output;  ///< a file in place of standard output; empty: none
  std::string report;  ///< a file; empty: none
  cli::PlanFiles files;
  std::optional<bool> colour;  ///< nothing: where the terminal can
  int verbosity = 0;
  bool detailed_exit_code = false;
  bool summary = false;    ///< Markdown: short enough for a pull-request comment
  bool is_plugin = false;  ///< errors name the kubectl plugin as the program
  cli::FailOn fail_on = cli::FailOn::Nothing;
  /// Assignments that the inputs supply themselves. A plan records them before `sets`.
  std::vector<std::string> saved_sets{};
  /// The brief format prints its verdict and warnings even if standard error is not a terminal.
  bool brief_verdict = false;
  Results* results = nullptr;                  ///< has no effect
  std::string selector{};                      ///< roll: the labels of the nodes
  std::optional<std::int64_t> max_nodes{};     ///< roll: in one wave
  std::optional<std::int64_t> node_minutes{};  ///< roll: how long each node is away
  std::vector<std::string> goals{};            ///< plan: the values of --goal
  /// The long names of the options that a default has set for all subcommands at once.
  std::vector<std::string> inherited{};
  std::vector<StageOptions> later_stages{};
  std::string command{};  ///< the command line without its assignments, later stages and outputs

  [[nodiscard]] bool is_json() const { return format == Format::Json; }
};

/// The sentences of --help that differ from planner to planner.
struct InputHelp {
  std::string current;
  std::string desired;
  std::string kube;     ///< "pods,pvc,svc": what kubectl is asked for
  std::string nodes{};  ///< behind "output of kubectl get nodes -o json"; may be empty
};

// `settings` must outlive the tables.

/// --current, --desired, --set, --kube, --nodes, --pvs.
std::vector<cli::Option> input_options(CommonSettings& settings, const InputHelp& help);
/// --name, --namespace, --now.
std::vector<cli::Option> selection_options(CommonSettings& settings);
/// --assume-healthy, --allow-unsafe.
std::vector<cli::Option> rule_options(CommonSettings& settings);
/// --rate, --parallel.
std::vector<cli::Option> time_options(CommonSettings& settings);
/// --format, --json, --output, --report, --save-plan, --metrics, --quiet-if-nothing, --color,
/// --verbose, --detailed-exit-code. `planning`: the subcommands whose answer is a plan.
std::vector<cli::Option> output_options(
    CommonSettings& settings, const std::vector<std::string>& planning,
    std::string verbose_help = "print every step with its reason and commands");

/// All of these under their headings: for a planner that needs no others.
std::vector<cli::Option> common_options(CommonSettings& settings, const InputHelp& help,
                                        const std::vector<std::string>& planning);

/// The clock of this machine, in seconds since the epoch.
std::int64_t system_clock();

// How options go into the record of a plan (plan::Plan::options), from where the planner is asked
// again. Nothing is recorded of what was not given.
void record(Value& options, std::string_view key, const std::string& text);
/// As a list, or alone where there is one and `one_alone`.
void record(Value& options, std::string_view key, const std::vector<std::string>& texts,
            bool one_alone = false);
/// What all planners share: name, namespace, set, assume_healthy, allow_unsafe.
Value recorded(const CommonSettings& settings);
/// name, namespace.
void record_selection(Value& options, const CommonSettings& settings);

/// The tool's codes of what is wrong with files and their objects.
struct SideCodes {
  std::string_view file;    ///< cannot be read or parsed
  std::string_view object;  ///< not the object that is planned
  std::string_view edit;    ///< --set
};

/// One object before and after, and what kubectl says besides.
struct Sides {
  doc::Tree current;               ///< --current: the object of the kind
  doc::Tree desired;               ///< --desired, whole or a patch below spec, and --set on top
  std::vector<doc::Tree> objects;  ///< --kube, --nodes, --pvs, lists flattened
};

/// Reads the files of the common options; --name and --namespace select. Nothing of the answer
/// counts where `errors` is not empty afterwards.
Sides load_sides(const CommonSettings& settings, std::string_view kind, const SideCodes& codes,
                 Diagnostics& errors);

/// Of the two objects and of what kubectl says, whatever of it a planner looks at.
std::string fingerprint(const Sides& sides);

/// The head of a plan of such sides: cluster, options, clock, fingerprint, notes.
void fill_head(plan::Plan& plan, const Sides& sides, const CommonSettings& settings,
               const std::vector<CodedText>& notes);

// The option rows that all planners of operators share. `settings` must outlive the tables.

inline constexpr std::string_view kStateHeading = "Current and desired state";
inline constexpr std::string_view kRulesHeading = "Rules";

/// The subcommands of a planner by what they do, separated by spaces.
struct SubcommandRoles {
  std::string desired = "all";   ///< They read the desired state.
  std::string planning = "all";  ///< They print a plan.
  std::string health{};          ///< They report the health of the cluster.
};

/// For an option that `binding` appends to `first`. After --then, its value goes to that stage
/// instead.
cli::Option for_stage(const cli::Option& binding, CommonSettings& settings,
                      std::vector<std::string>& first,
                      std::vector<std::string> StageOptions::*later);

/// --goal and --then.
cli::OptionTable goal_rows(CommonSettings& settings);

/// --selector and --max-nodes.
cli::OptionTable roll_rows(CommonSettings& settings);

// Each returns the rows of the function with the suffix _options in the released settings.hpp.
cli::OptionTable input_rows(CommonSettings& settings, const InputHelp& help,
                            const SubcommandRoles& roles);
cli::OptionTable selection_rows(CommonSettings& settings);
cli::OptionTable rule_rows(CommonSettings& settings, const SubcommandRoles& roles);
cli::OptionTable time_rows(CommonSettings& settings, const SubcommandRoles& roles);
cli::OptionTable output_rows(
    CommonSettings& settings, const SubcommandRoles& roles,
    std::string verbose_help = "print every step with its reason and commands");

}  // namespace ballast::operators
