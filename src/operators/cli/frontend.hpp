// SPDX-License-Identifier: BSD-2-Clause
// The options of hfdb or htidb, as the arguments of its engine.
//
// The programs fill the settings from their command line. The plugin, hplan and the library apply
// the options that their own users have given to the same table. All of them then take the same
// three steps: request(), read() and answer().
#pragma once

#include "cli/option_table.hpp"
#include "cli/options.hpp"
#include "operators/cli/output.hpp"
#include "operators/cli/system.hpp"
#include "operators/engine/engine.hpp"
#include "operators/input/files.hpp"
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::operators {

/// How the options of a run differ for one of its clusters.
struct ClusterOptions {
  std::vector<std::string> foreign_nodes{};  ///< they are drained, but run none of its pods
  std::vector<std::string> foreign_zones{};
  std::string operator_version{};  ///< RUNNING:RELEASE; empty leaves the option as it is
};

class Frontend {
 public:
  Frontend() = default;
  Frontend(const Frontend&) = delete;
  Frontend(Frontend&&) = delete;
  Frontend& operator=(const Frontend&) = delete;
  Frontend& operator=(Frontend&&) = delete;
  virtual ~Frontend() = default;

  [[nodiscard]] virtual Program program() const = 0;
  [[nodiscard]] virtual cli::Usage usage() const = 0;
  /// Applying a row changes the settings of this object.
  virtual cli::OptionTable rows() = 0;
  virtual CommonSettings& settings() = 0;
  [[nodiscard]] virtual InputFiles files() const = 0;
  [[nodiscard]] virtual Directories directories() const = 0;
  /// None unless an option selects something to drain.
  [[nodiscard]] virtual std::optional<engine::Drain> drain() const = 0;
  [[nodiscard]] virtual Result<std::unique_ptr<Frontend>> for_cluster(
      const ClusterOptions& cluster) const = 0;
  [[nodiscard]] virtual engine::Answer answer(const InputSet& inputs,
                                              const engine::Request& request) const = 0;

  /// Applies the options, and for all others the variables and the configuration file.
  engine::OrErrors<cli::ParsedLine> configure(const std::string& command,
                                              const cli::GivenOptions& given);

  /// Fails if the options do not fit the subcommand.
  engine::OrErrors<engine::Request> request(std::string_view command);

  /// For a caller without subcommands, whose options decide between an edit, a goal and a drain.
  engine::Request repeated_request(bool is_undo);

  [[nodiscard]] engine::OrErrors<InputSet> read(const engine::Request& request) const;

  /// Adds the edits that follow --then, as read() does.
  [[nodiscard]] InputSet with_later_stages(InputSet inputs) const;
  /// Reads the files, and answers the request.
  [[nodiscard]] engine::Answer ask(const engine::Request& request) const;

  Output output(cli::Streams& streams) { return {program(), settings(), streams, directories()}; }

  /// The files and directories that the command line names without an option.
  std::vector<std::string>& arguments() { return arguments_; }

 private:
  [[nodiscard]] virtual engine::OrErrors<void> check_usage(std::string_view command) const = 0;
  [[nodiscard]] virtual Value recorded_options() const = 0;
  [[nodiscard]] virtual std::optional<std::int64_t> stop_after() const = 0;
  [[nodiscard]] virtual std::vector<StageOptions> later_stages() const = 0;
  [[nodiscard]] virtual Assignments peer_sets() const { return {}; }
  engine::Request edit_request();

  std::vector<std::string> arguments_;
  bool ignores_desired_ = false;  ///< the subcommand of the last request() does
};

engine::Roll roll_of(const CommonSettings& settings, std::vector<std::string> nodes);

/// The whole program. `subcommand` is as Planner::answer. Returns the exit status.
int run_program(Frontend& frontend,
                const std::function<Answer(const std::string&, cli::Streams&)>& subcommand,
                const cli::Invocation& invocation, cli::Streams& streams);

/// Runs a subcommand that the engine answers, and returns its exit status.
Answer run_command(Frontend& frontend, std::string_view command, cli::Streams& streams);

/// The plan for a user of the library, who may give options both as words and as values.
OrLines<plan::Plan> library_plan(Frontend& frontend, const std::vector<std::string>& words,
                                 const cli::GivenOptions& values, bool is_undo);

/// Appends one use of the option for each value.
void add_values(const std::string& name, const std::vector<std::string>& values,
                cli::GivenOptions& options);

/// Plans the ChangeRequest of either database. `values` has the fields that only this one has.
template <class ChangeRequest>
Result<plan::Plan> plan_change_with(Frontend& frontend, const ChangeRequest& request,
                                    cli::GivenOptions values = {}) {
  add_values("current", request.current, values);
  add_values("desired", request.desired, values);
  add_values("set", request.set, values);
  add_values("kube", request.kube, values);
  return library_plan(frontend, request.options, values, false).map_error([](const auto& lines) {
    return Error{join(lines, "\n"), {}};
  });
}

}  // namespace ballast::operators
