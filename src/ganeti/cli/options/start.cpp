// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/options/start.hpp"

#include "ballast/ganeti/cli/options/options.hpp"

namespace ballast::ganeti::cli {

OrExit<std::vector<std::string>> read_command_line(const Frame& frame, Settings& settings,
                                                   std::vector<ballast::cli::Option> own,
                                                   const ballast::cli::Invocation& invocation,
                                                   ballast::cli::Streams& streams) {
  const auto options = options_of(frame.options, settings, std::move(own));
  auto opening = ballast::cli::open_command_line(frame.usage, options, invocation.words, streams,
                                                 frame.completion_of_arguments);
  if (opening.status) return tl::unexpected(*opening.status);
  if (const auto& file = settings.output.output_file) streams.write_to(*file);
  if (settings.output.quiet_if_nothing) streams.hold();
  return std::move(opening.arguments);
}

}  // namespace ballast::ganeti::cli
