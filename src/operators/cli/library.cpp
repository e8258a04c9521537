// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/library.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"

namespace ballast::operators {

Result<plan::Plan> library_plan(const Database& database, cli::GivenOptions given,
                                const std::vector<std::string>& words) {
  const std::string_view tool = database.program.tool;
  const auto reject = [&](const std::string& message, Fault fault = Fault::Usage) {
    return fail(Error{fmt::format("{}: {}", tool, message), {}, fault});
  };

  Frontend frontend(database);
  const std::vector<cli::Option> options = cli::subcommand_options(frontend.rows());
  std::vector<std::string>& arguments = frontend.settings.inputs.arguments;
  const auto scanned = cli::scan_options(database.usage(), options, words, arguments);
  if (!scanned) return reject(cli::complaint_of(scanned.error().message, tool));
  append_all(given, *scanned);

  // A caller has no subcommand, so an option such as --node asks for the drain.
  const bool is_drain = std::ranges::any_of(given, [&](const cli::GivenOption& one) {
    const cli::Option* option = find_by(options, one.name, &cli::Option::name);
    return option != nullptr && option->is_for("drain") && !option->is_for("plan");
  });
  const std::string command = is_drain ? "drain" : "plan";
  const auto parsed = frontend.configure(command, given);
  if (!parsed) return reject(parsed.error().front().message, parsed.error().front().fault);
  if (parsed->wish != cli::ParsedLine::Wish::Run)
    return reject("--help and --version work only in the program");
  frontend.record_command(given, arguments);
  // The library writes nothing, whatever the defaults ask for.
  frontend.settings.output = {};

  engine::Answer answer = frontend.request(command).and_then(
      [&](const engine::Request& request) { return frontend.ask(request, command); });
  if (!answer)
    return fail(Error{join(error_lines(answer.error()), "\n"), {}, answer.error().front().fault});
  return std::move(answer->plan).value();
}

}  // namespace ballast::operators
