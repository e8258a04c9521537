// SPDX-License-Identifier: BSD-2-Clause
// The texts of --help and -h.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>

#include "ballast/cli/headings.hpp"
#include "ballast/cli/options.hpp"
#include "ballast/cli/run_main.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/utf8.hpp"
#include "ballast/core/wrap.hpp"
#include "scan.hpp"

namespace ballast::cli {
namespace {

/// Descriptions start in this column, or on the next line if the option is wider.
constexpr std::size_t kHelpColumn = 34;

std::string wrapped_lines(std::string_view prefix, std::string_view text, std::size_t indent) {
  return join(wrapped(prefix, text, indent), "\n") + "\n";
}

/// A limit that no sensible value reaches is not mentioned.
std::string range_text(const Range& range) {
  constexpr std::int64_t kAny = std::numeric_limits<std::int32_t>::max();
  return range.most < kAny ? fmt::format(", from {} to {}", range.least, range.most)
                           : fmt::format(", at least {}", range.least);
}

/// "-t, --text-data=FILE".
std::string spelling_of(const Option& option) {
  const bool has_name = !option.name.empty();
  std::string text =
      option.letter == 0 ? "    " : fmt::format("-{}{}", option.letter, has_name ? ", " : "");
  if (has_name) text += "--" + option.name;
  if (option.takes == Takes::Value) text += (has_name ? "=" : " ") + option.value_name;
  if (option.takes == Takes::OptionalValue)
    text += fmt::format("[{}{}]", has_name ? "=" : "", option.value_name);
  return text;
}

std::string option_entry(const Option& option, std::string_view command) {
  std::string help = option.help;
  if (command.empty() && !option.commands.empty())
    help = fmt::format("{}: {}", fmt::join(option.commands, ", "), help);
  if (option.range) help += range_text(*option.range);
  return help_entry(spelling_of(option), help);
}

bool is_listed(const Option& option, std::string_view command) {
  return belongs_to(option, command) &&
         (command.empty() || !option.listed_for || contains(*option.listed_for, command));
}

std::string option_sections(const std::vector<Option>& table, std::string_view command) {
  std::vector<std::string_view> headings(kHeadingOrder.begin(), kHeadingOrder.end());
  for (const Option& option : table) {
    if (!option.group.empty() && !contains(headings, option.group))
      headings.emplace_back(option.group);
  }
  headings.emplace_back();
  std::string text;
  for (const std::string_view heading : headings) {
    std::string entries;
    for (const Option& option : table) {
      if (option.group == heading && is_listed(option, command))
        entries += option_entry(option, command);
    }
    if (entries.empty()) continue;
    const std::string_view rest = text.empty() ? "Options" : "Other options";
    text += fmt::format("\n{}:\n{}", heading.empty() ? rest : heading, entries);
  }
  return text;
}

/// What the tool or its subcommand does, and which subcommands there are.
std::string description_lines(const Usage& usage, std::string_view command) {
  if (const auto own = std::ranges::find(usage.commands, command, &Subcommand::name);
      own != usage.commands.end()) {
    return wrapped_lines("", own->help, 0);
  }
  std::string text = usage.description.empty() ? "" : wrapped_lines("", usage.description, 0);
  if (!usage.commands.empty()) text += "\nSubcommands:\n";
  std::size_t width = 0;
  for (const Subcommand& one : usage.commands) width = std::max(width, one.name.size());
  for (const Subcommand& one : usage.commands)
    text += wrapped_lines("  " + pad_right(one.name, width + 2), one.help, width + 4);
  return text;
}

/// The whole help, with `option_lines` between its head and its footer.
std::string help_around(const std::string& option_lines, const Usage& usage,
                        std::string_view command) {
  const std::string version = version_text(usage.tool);
  std::string text = version.substr(0, version.find('\n') + 1);
  const std::string synopsis = !command.empty()
                                   ? fmt::format("{} {} [OPTION...]", usage.tool, command)
                               : usage.synopsis.empty() ? usage.tool + " [OPTION...]"
                                                        : usage.synopsis;
  text += wrapped_lines("Usage: ", synopsis, 9) + description_lines(usage, command);
  text += option_lines;
  if (!usage.footer.empty()) text += '\n';
  // Indented lines are examples, which must stay on one line to be pasted.
  for (const std::string& line : usage.footer)
    text += line.starts_with(' ') ? line + "\n" : wrapped_lines("", line, 0);
  return text;
}

}  // namespace

std::string help_entry(std::string_view name, std::string_view help) {
  const std::string head = fmt::format("  {}", name);
  if (utf8_length(head) + 2 <= kHelpColumn)
    return wrapped_lines(pad_right(head, kHelpColumn), help, kHelpColumn);
  return head + "\n" + wrapped_lines(std::string(kHelpColumn, ' '), help, kHelpColumn);
}

std::string help_text(const Usage& usage, const std::vector<Option>& options,
                      std::string_view command) {
  return help_around(option_sections(complete_table(options), command), usage, command);
}

std::string requested_help(const Usage& usage, const std::vector<Option>& options,
                           std::string_view command, const std::vector<std::string>& words) {
  std::vector<Option> table = options;
  std::erase_if(table,
                [&](const Option& one) { return !one.is_common || !is_listed(one, command); });
  if (table.empty() || contains(words, "--help")) return help_text(usage, options, command);
  // Headings would take a third of the lines, so only their order remains.
  std::ranges::stable_sort(table, {}, [](const Option& option) {
    return std::ranges::find(kHeadingOrder, option.group) - kHeadingOrder.begin();
  });
  std::string lines = "\nCommon options:\n";
  for (const Option& option : table) lines += option_entry(option, command);
  lines += help_entry("    --help", "print all options");
  return help_around(lines, usage, command);
}

}  // namespace ballast::cli
