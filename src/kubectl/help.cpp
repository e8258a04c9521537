// SPDX-License-Identifier: BSD-2-Clause
#include "help.hpp"

#include <fmt/format.h>

#include "ballast/cli/options.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/wrap.hpp"

namespace ballast::kubectl {
namespace {

std::string option_entry(const CLI::Option& option) {
  std::vector<std::string> names;
  for (const std::string& name : option.get_snames()) names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) names.push_back("--" + name);
  std::string head = (option.get_snames().empty() ? "    " : "") + join(names, ", ");
  // CLI11 appends a validator's description to the name of the value, after a colon.
  const std::string type = option.get_type_name();
  if (option.get_expected_max() > 0) head += "=" + type.substr(0, type.find(':'));
  return cli::help_entry(head, option.get_description());
}

}  // namespace

std::string help_text(const CLI::App& app, bool lists_all) {
  const auto commands = app.get_subcommands([](const CLI::App*) { return true; });
  std::string text = fmt::format("Usage: kubectl ballast {} [NAME] [OPTION...]\n{}\n",
                                 commands.empty() ? app.get_name() : "SUBCOMMAND",
                                 join(wrapped("", app.get_description(), 0), "\n"));
  if (!commands.empty()) text += "\nSubcommands:\n";
  for (const CLI::App* command : commands)
    text += cli::help_entry(command->get_name(), command->get_description());
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_positional())
      text += "\nArgument:\n" + cli::help_entry(option->get_name(), option->get_description());
  }
  for (const std::string& group : app.get_groups()) {
    if (!lists_all && commands.empty() && group != kCommonGroup) continue;
    text += fmt::format("\n{}:\n", group);
    for (const CLI::Option* option : app.get_options()) {
      if (option->nonpositional() && option->get_group() == group) text += option_entry(*option);
    }
  }
  const std::string footer = app.get_footer();
  for (const std::string_view line : split(footer, '\n'))
    text += "\n" + (line.starts_with(' ') ? std::string(line) : join(wrapped("", line, 0), "\n"));
  return text + "\n";
}

}  // namespace ballast::kubectl
