// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/cli/options.hpp"
#include "ballast/cli/run_main.hpp"
#include "ballast/ganeti/cli/options/catalogue.hpp"
#include "ballast/ganeti/cli/options/output.hpp"

#include <tl/expected.hpp>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ballast::ganeti::cli {

/// An exit status; everything is printed already.
using Exit = int;
template <class T>
using OrExit = tl::expected<T, Exit>;

/// A tool's command line: the texts of --help (`usage.tool` is the role) and names of options in
/// the order of the usage text. The suite's own tools name none, because the rows name the tools.
struct Frame {
  ballast::cli::Usage usage;
  std::vector<std::string_view> options;
  std::string completion_of_arguments;  ///< last line of --help-completion: "file 1 1"; empty: none
  bool hides_arguments = false;         ///< it takes some, though the reference completes none
};

template <class Of>
struct Started {
  Of settings;
  std::vector<std::string> arguments;
  Output output;
};

/// What start() does, whatever the type of the settings is. The arguments.
OrExit<std::vector<std::string>> read_command_line(const Frame& frame, Settings& settings,
                                                   std::vector<ballast::cli::Option> own,
                                                   const ballast::cli::Invocation& invocation,
                                                   ballast::cli::Streams& streams);

/// Parses the command line into Settings, or a tool's heir of it with own_rows(); `more` fill
/// something else. An exit status where nothing is left to do: help, version, completion, or an
/// error. A tool without completion_of_arguments takes no arguments.
template <class Of>
OrExit<Started<Of>> start(const Frame& frame, const ballast::cli::Invocation& invocation,
                          ballast::cli::Streams& streams,
                          std::vector<ballast::cli::Option> more = {}) {
  Of settings;
  if constexpr (!std::is_same_v<Of, Settings>) {
    for (const auto& row : Of::own_rows()) more.push_back(row.option(settings, kSearchHeading));
  }
  auto arguments = read_command_line(frame, settings, std::move(more), invocation, streams);
  if (!arguments) return tl::unexpected(arguments.error());
  Output output(streams, frame.usage.tool, invocation.program, settings.output.format,
                settings.output.detailed_exit_code);
  return Started<Of>{std::move(settings), std::move(*arguments), std::move(output)};
}

}  // namespace ballast::ganeti::cli
