// SPDX-License-Identifier: BSD-2-Clause
// The two ways into a planner: its own command line, and a call from hplan or another program.
#pragma once

#include <string>
#include <vector>

#include "operators/cli/planner.hpp"

namespace ballast::operators {

/// A value, or one line for each problem.
template <class T>
using OrLines = tl::expected<T, std::vector<std::string>>;

/// What a planner supplies. `Settings` is CommonSettings or derives from it.
template <class Settings>
struct System {
  Program program;
  cli::Usage (*usage)() = nullptr;
  std::vector<cli::Option> (*options)(Settings&) = nullptr;
  /// Runs a subcommand and prints its output.
  Answer (*answer)(const std::string& command, Settings&, cli::Streams&) = nullptr;
  /// Returns the replayed plan, or that of its rollback. Only plan_from_words() needs it.
  OrLines<plan::Plan> (*make_plan)(Settings&, bool is_rollback) = nullptr;
};

/// The whole program. Returns the exit status.
template <class Settings>
int run(const System<Settings>& system, const cli::Invocation& invocation, cli::Streams& streams) {
  Settings settings;
  const auto answer = [&](const std::string& command, cli::Streams& to) {
    return system.answer(command, settings, to);
  };
  return run(Planner{system.program, system.usage(), system.options(settings), &settings, answer},
             invocation, streams);
}

/// The plan for the options in `words`. Nothing is printed.
template <class Settings>
OrLines<plan::Plan> plan_from_words(const System<Settings>& system,
                                    const std::vector<std::string>& words, bool is_rollback) {
  Settings settings;
  const auto read =
      read_words({system.program, system.usage(), system.options(settings), &settings, {}}, words);
  if (!read) return tl::unexpected(read.error());
  // Without this, the caller would get a plan without steps, as if the goal were reached.
  if (const CommonSettings& common = settings; !common.goals.empty())
    return tl::unexpected(std::vector<std::string>{
        "--goal works only in the programs; give the assignments that they print"});
  return system.make_plan(settings, is_rollback);
}

}  // namespace ballast::operators
