// SPDX-License-Identifier: BSD-2-Clause
// Delivers the Response of a planner: its files, its text and its exit status.
#pragma once

#include "cli/exit_policy.hpp"
#include "operators/cli/planner.hpp"
#include "operators/engine/engine.hpp"
#include <optional>
#include <string>

namespace ballast::operators {

/// Whether --quiet-if-nothing prints the plan.
bool is_news(const plan::Plan& plan, const report::Review& review, const cli::ExitPolicy& policy);

/// The output of a subcommand that has a text of its own.
struct OwnReport {
  std::string text;
  cli::Standing standing{};  ///< unless the Response has a plan
};

/// The settings and the streams must outlive it.
class Output {
 public:
  Output(const Program& program, const OutputOptions& settings, cli::Streams& streams)
      : program_(program), settings_(settings), streams_(streams) {}

  /// Writes the files, prints the response or else `own`, and returns the exit status.
  [[nodiscard]] Answer deliver(const engine::Response& response,
                               const std::optional<OwnReport>& own = {}) const;

  /// Writes all that the options ask for, and warns about an option that has nothing to write.
  [[nodiscard]] engine::OrErrors<void> write_files(const engine::Response& response) const;

  void print(const engine::Response& response) const;

 private:
  [[nodiscard]] engine::OrErrors<void> write_directories(const engine::Response& response) const;
  void print_plan(const plan::Plan& plan, const engine::PlanDetails& details) const;
  void print_remarks(const engine::Response& response) const;

  Program program_;
  const OutputOptions& settings_;
  cli::Streams& streams_;
};

}  // namespace ballast::operators
