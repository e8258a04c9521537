// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/planner.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "report/formats.hpp"

namespace ballast::operators {
namespace {

/// Whether a program or a person reads the output, as opposed to cron, which would mail it.
bool is_output_awaited(Format format) {
  return (format != Format::Text && format != Format::Brief) || ::isatty(STDOUT_FILENO) == 1;
}

std::vector<std::string> broken_lines(std::vector<std::string> problems) {
  for (std::string& problem : problems)
    problem = "internal error: the plan breaks a rule; please report this: " + problem;
  return problems;
}

bool is_broken_plan(const std::vector<Diagnostic>& errors) {
  return errors.front().fault == Fault::Internal && errors.front().code.empty();
}

}  // namespace

std::string repeated_options(const cli::GivenOptions& given,
                             const std::vector<cli::Option>& options) {
  constexpr auto kOmitted = std::to_array<std::string_view>(
      {"goal", "peer-set", "set", "stages", "stop-after", "then", "write-state"});
  std::string text;
  bool is_later_stage = false;
  for (const auto& [name, value] : given) {
    is_later_stage = is_later_stage || name == "then";
    const cli::Option* option = find_by(options, name, &cli::Option::name);
    const bool is_output = option != nullptr && option->group == cli::kPlanOutputHeading;
    if (is_output || contains(kOmitted, name) || (is_later_stage && name == "desired")) continue;

    text += name == "desired" ? " -f" : " --" + name;
    if (value)
      text += (option != nullptr && option->takes == cli::Takes::Value ? " " : "=") +
              shell_word(*value);
  }
  return text;
}

void start_output(const Program& program, const cli::ParsedLine& parsed, OutputOptions& settings,
                  cli::Streams& streams) {
  for (const std::string& note : parsed.notes)
    streams.err(fmt::format("{}: {}\n", program.tool, note));
  if (!settings.file.empty()) streams.write_to(settings.file);
  streams.expect(settings.format);
  streams.keep_colour(settings.style().colour);
  if (is_health_command(parsed.command) && contains(settings.inherited, "quiet-if-nothing") &&
      is_output_awaited(settings.format))
    settings.quiet_if_nothing = false;
}

int report_errors(const Program& program, const OutputOptions& settings,
                  const std::vector<Diagnostic>& diagnostics, cli::Streams& streams) {
  if (is_broken_plan(diagnostics))
    return refuse_broken(program, settings, mapped(diagnostics, &Diagnostic::message), streams);

  const std::string_view tool = settings.is_plugin ? kPluginProgram : program.tool;
  std::vector<std::string> lines = lines_of(diagnostics);
  const Diagnostic& first = diagnostics.front();
  if (first.fault == Fault::Usage) {
    // A usage error has no file, and usually no path.
    const bool has_path = !first.path.empty() && first.path != "-";
    lines = {fmt::format("{}{} ({})", has_path ? first.path + ": " : "", visible(first.message),
                         first.code)};
  }
  for (const std::string& line : lines) streams.err(fmt::format("{}: {}\n", tool, line));
  if (first.fault == Fault::Usage)
    streams.err(fmt::format("Run '{} --help' for the options and examples.\n", tool));
  if (!settings.is_json()) return cli::kFailed;
  const auto errors = mapped(diagnostics, [](const Diagnostic& one) {
    return report::ListedError{one.code, one.path, one.message, one.place};
  });
  streams.out(report::errors_to_json(joined(lines, "\n"), errors, program.tool, cli::kFailed));
  return cli::kFailed;
}

std::vector<std::string> error_lines(const std::vector<Diagnostic>& errors) {
  if (!errors.front().code.empty()) return lines_of(errors);
  const auto messages = mapped(errors, &Diagnostic::message);
  return is_broken_plan(errors) ? broken_lines(messages) : messages;
}

int refuse_broken(const Program& program, const OutputOptions& settings,
                  const std::vector<std::string>& problems, cli::Streams& streams) {
  const std::vector<std::string> lines = broken_lines(problems);
  for (const std::string& line : lines) streams.err(fmt::format("{}: {}\n", program.tool, line));
  if (settings.is_json()) {
    streams.out(report::error_to_json(Error{joined(lines, "\n"), {}, Fault::Internal}, program.tool,
                                      cli::kFailed));
  }
  return cli::kFailed;
}

std::string render_answer(const OutputOptions& settings, const report::Document& document,
                          std::string text) {
  if (settings.format == Format::Text) return fitted(text);
  return cli::render_document(document, {text.substr(0, text.find('\n')), "", {}}, settings.format);
}

std::unexpected<std::vector<Diagnostic>> no_shell_form(const Program& program,
                                                       std::string_view command) {
  return wrong_usage(
      {std::string(program.usage_code), "--format",
       fmt::format("{} makes no plan: expected one of text|brief|json|markdown|html", command)});
}

bool is_health_command(std::string_view command) {
  return command == "status" || command == "analyze" || command == "show";
}

}  // namespace ballast::operators
