// SPDX-License-Identifier: BSD-2-Clause
// hfdb and htidb as the plugin asks them, each with the user's options and its own defaults.
#pragma once

#include "kubectl/cluster_kinds.hpp"
#include "operators/cli/frontend.hpp"
#include <array>
#include <set>
#include <string>
#include <vector>

namespace ballast::kubectl {

/// How the options of a run differ for one of its clusters.
struct ClusterOptions {
  std::vector<std::string> foreign_nodes{};  ///< they are drained, but run none of its pods
  std::vector<std::string> foreign_zones{};
  std::string operator_version{};  ///< RUNNING:RELEASE; empty leaves the option as it is
};

class Planners {
 public:
  Planners();
  // The options refer to the settings of this object.
  Planners(const Planners&) = delete;
  Planners& operator=(const Planners&) = delete;

  /// The options of both. One that they share appears twice.
  [[nodiscard]] cli::OptionTable rows();
  [[nodiscard]] bool takes(Operator owner, const std::string& option) const;

  /// Reads the words that the user has put after "--".
  [[nodiscard]] Result<cli::GivenOptions> scan(const std::vector<std::string>& words) const;
  [[nodiscard]] std::string help(const std::string& command) const;

  /// Resolves flags, variables and the configuration file, once for each planner. What is wrong for
  /// one of them is an error only for its clusters. `flags` has the settings of the command line
  /// alone.
  void configure(const std::string& command, const cli::GivenOptions& given,
                 const operators::OutputOptions& flags);

  /// A result without a kind may concern either database, so it gets the stricter policy.
  [[nodiscard]] cli::ExitPolicy policy(const ClusterKind* kind) const;
  /// Empty unless invalid defaults leave that policy unknown.
  [[nodiscard]] std::string defaults_error(const ClusterKind* kind) const;
  /// The files of --metrics to which a result of this kind belongs.
  [[nodiscard]] std::set<std::string> metrics_files(const ClusterKind* kind) const;
  [[nodiscard]] const operators::Settings& settings(Operator owner) const;
  [[nodiscard]] operators::Program program(Operator owner) const;

  /// The planner of one cluster, and what the options ask of it.
  struct Call {
    operators::Frontend frontend;
    engine::Request request;
    cli::ParsedLine parsed;
  };
  [[nodiscard]] engine::OrErrors<Call> call(Operator owner,
                                            const ClusterOptions& cluster = {}) const;

 private:
  struct Planner {
    operators::Frontend frontend;
    std::string analysis_command;
    std::vector<cli::Option> options{};
    engine::OrErrors<cli::ParsedLine> parsed{};

    [[nodiscard]] std::string own_command(const std::string& command) const {
      return command == "analyze" ? analysis_command : command;
    }
  };

  [[nodiscard]] const Planner& planner(Operator owner) const {
    return planners_.at(owner == Operator::Fdb ? 0 : 1);
  }

  std::array<Planner, 2> planners_;
};

}  // namespace ballast::kubectl
