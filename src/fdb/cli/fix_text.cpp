// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include "ballast/core/shell.hpp"
#include "present.hpp"

namespace ballast::fdb {
namespace {

constexpr std::size_t kCommandsTold = 4;  ///< commands of a step; the form shell has all

std::string coordinator_text(const FixedCoordinator& row) {
  if (row.group.empty())
    return row.before + " does not belong to this cluster and is left unchanged";
  if (row.before == row.after)
    return fmt::format("{} is still the address of {}", row.before, row.group);
  return fmt::format("{} belonged to {}, whose address is now {}", row.before, row.group,
                     row.after);
}

}  // namespace

std::string fixed_addresses_to_text(const FixedAddresses& fixed, const std::string& obstacle) {
  std::string text = fmt::format("current  {}\n", fixed.before);
  if (!obstacle.empty()) {
    text += "New addresses cannot repair this cluster. " + obstacle + "\n";
  } else if (!fixed.changes()) {
    text +=
        "The connection string already has the address of every coordinator. Nothing needs to "
        "change.\n";
  } else {
    text += fmt::format("new      {}\n", fixed.after);
  }
  text += "\ncoordinators\n";
  for (const FixedCoordinator& row : fixed.coordinators)
    text += "  " + coordinator_text(row) + "\n";
  int number = 0;
  for (const plan::Remedy& step : fixed.steps) {
    text += fmt::format("\n{}. {}\n", ++number, step.text);
    for (std::size_t i = 0; i < step.commands.size() && i < kCommandsTold; ++i)
      text += "   " + step.commands[i] + "\n";
    if (step.commands.size() > kCommandsTold) {
      text += fmt::format("   and the same for {} more pods (--format shell prints all commands)\n",
                          step.commands.size() - kCommandsTold);
    }
  }
  return text;
}

std::string fixed_addresses_to_shell(const FixedAddresses& fixed, const std::string& obstacle) {
  std::string text = "#!/bin/sh\n";
  if (!obstacle.empty())
    return fmt::format("{}echo {} >&2\nexit 1\n", text, shell_quoted(obstacle));
  if (!fixed.changes()) return text + "echo 'nothing to do'\n";
  text += "# from " + fixed.before + "\n# to   " + fixed.after + "\nset -e\n";
  for (const plan::Remedy& step : fixed.steps) {
    text += "\n# " + step.text + "\n";
    for (const std::string& command : step.commands) text += command + "\n";
  }
  return text;
}

report::Document fixed_addresses_document(const FixedAddresses& fixed,
                                          const std::string& obstacle) {
  report::Document document;
  document.tool = "hfdb";
  document.options.set("subcommand", "fix-addresses");
  document.summary.set("connection_string", fixed.before)
      .set("connection_string_to_set", fixed.after)
      .set("changes", fixed.changes());
  if (!obstacle.empty()) document.findings.push_back({Severity::Error, "not-repairable", obstacle});
  report::DataTable coordinators{"coordinators", {"before", "group", "after"}, {}};
  for (const FixedCoordinator& row : fixed.coordinators) {
    coordinators.rows.push_back(
        {row.before, row.group.empty() ? Value() : Value(row.group), row.after});
  }
  report::DataTable commands{"commands", {"step", "text", "command"}, {}};
  for (std::size_t i = 0; i < fixed.steps.size(); ++i) {
    for (const std::string& command : fixed.steps[i].commands)
      commands.rows.push_back({i + 1, fixed.steps[i].text, command});
  }
  document.tables = {std::move(coordinators), std::move(commands)};
  return document;
}

}  // namespace ballast::fdb
