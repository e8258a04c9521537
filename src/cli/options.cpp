// SPDX-License-Identifier: BSD-2-Clause
// The command lines of the whole suite, and their help texts.
#include "cli/options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>

#include "cli/configuration.hpp"
#include "cli/option_table.hpp"
#include "cli/output_names.hpp"
#include "cli/plan_output.hpp"
#include "cli/run_main.hpp"
#include "cli/scan.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"

namespace ballast::cli {
namespace {

ParsedLine::Wish wish_of(const Scan& scan) {
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(scan.found,
                               [&](const Found& found) { return found.option->name == name; });
  };
  if (has("help")) return ParsedLine::Wish::Help;
  if (has("version")) return ParsedLine::Wish::Version;
  if (has("help-completion")) return ParsedLine::Wish::Completion;
  return ParsedLine::Wish::Run;
}

std::string value_error(const Usage& usage, const Option& option, const Error& error) {
  if (option.is_reference) {
    constexpr std::string_view kChoices = "choices=";
    const std::string expected =
        option.completion.starts_with(kChoices)
            ? fmt::format(
                  "one of {}",
                  fmt::join(split(std::string_view(option.completion).substr(kChoices.size()), ','),
                            ", "))
            : fmt::format("{}: {}", option.value_name, option.help);
    return fmt::format("Error while parsing command line arguments:\n{}\nHint: --{} takes {}.\n",
                       error.message, option.name, expected);
  }
  return fmt::format("{}: option --{}: {}\n", usage.tool, option.name, error.message);
}

/// Syntax errors in the words of htools, what may have been meant, and a hint.
std::string syntax_error(const Usage& usage, const Scan& scan) {
  std::string message = "Command line error: ";
  for (const auto* errors : {&scan.errors, &scan.unrecognized}) {
    for (const std::string& error : *errors) message += error + "\n";
  }
  for (const std::string& suggestion : scan.suggestions) message += suggestion + "\n";
  return message + fmt::format("\nRun '{} --help' for the options and examples.\n", usage.tool);
}

/// The first argument where it is a subcommand.
std::string command_of(const Usage& usage, const Scan& scan) {
  if (scan.arguments.empty()) return "";
  const bool is_known = std::ranges::any_of(usage.commands, [&](const Subcommand& command) {
    return command.name == scan.arguments.front();
  });
  return is_known ? scan.arguments.front() : "";
}

std::optional<std::string> config_file_of(const Scan& scan) {
  std::optional<std::string> file;
  for (const Found& found : scan.found) {
    if (found.option->name == "config") file = found.value;
  }
  return file;
}

Status apply_value(const Usage& usage, const Found& found) {
  if (!found.option->apply) return {};
  std::optional<std::string_view> value;
  if (found.value) value = *found.value;
  const Status applied = found.option->apply(value);
  if (applied) return {};
  return fail(Error{value_error(usage, *found.option, applied.error()), {}, Fault::Usage});
}

/// The value of each use of the option, as on a command line.
std::vector<std::string> uses_of(const Setting& setting, ListKind kind) {
  if (kind == ListKind::Joined) return {join(setting.values, ",")};
  if (kind != ListKind::Names) return setting.values;
  std::vector<std::string> names;
  for (const std::string& value : setting.values) {
    if (value.empty()) names.emplace_back();
    for (const std::string_view name : split(value, ',')) names.emplace_back(name);
  }
  return names;
}

/// The spelling of a number is tried first, because the option may take it as a name.
Status apply_text(const Option& option, const std::string& value) {
  Status applied = option.apply(value);
  if (applied) return applied;
  const auto number = toml_number(value);
  return number && option.apply(*number) ? Status() : applied;
}

/// A value that a site gives; a flag is either set or as if it were not there.
Status apply_setting(const Usage& usage, const Option& option, const Setting& setting) {
  for (const std::string& value : uses_of(setting, option.list)) {
    const bool is_plain =
        option.takes == Takes::Nothing || (option.takes == Takes::OptionalValue && value == "true");
    if (option.takes == Takes::Nothing && value != "true" && value != "false") {
      return fail(Error{fmt::format("{}: {}: {}: expected true or false\n", usage.tool,
                                    setting.origin, quoted(value)),
                        {},
                        Fault::Input});
    }
    if (value == "false" && option.takes != Takes::Value) continue;
    if (!option.apply) continue;
    const Status applied = is_plain ? option.apply(std::nullopt) : apply_text(option, value);
    if (!applied) {
      return fail(
          Error{fmt::format("{}: {}: {}\n", usage.tool, setting.origin, applied.error().message),
                {},
                Fault::Input});
    }
  }
  return {};
}

/// One setting for each option that the words give.
std::vector<Setting> line_settings(const Scan& scan) {
  std::vector<Setting> settings;
  for (const Found& found : scan.found) {
    settings.push_back({key_of(*found.option), {found.value.value_or("true")}, ""});
  }
  return settings;
}

/// What the site says of options that the words do not give, and whether all of it goes together.
Status apply_site(const Usage& usage, const std::vector<Option>& table, const Scan& scan,
                  std::string_view command, std::vector<std::string>& notes,
                  std::vector<std::string>& inherited) {
  const auto told = [&](const Error& error) {
    return fail(Error{fmt::format("{}: {}\n", usage.tool, to_string(error)), {}, error.fault});
  };
  std::vector<Setting> settings = line_settings(scan);
  const auto site = site_settings(usage, table, config_file_of(scan), notes);
  if (!site) return told(site.error());
  const auto option_of = [&](const Setting& setting) {
    return std::ranges::find(table, setting.name, key_of);
  };
  std::ranges::copy_if(*site, std::back_inserter(settings), [&](const Setting& setting) {
    return setting.command.empty() ? belongs_to(*option_of(setting), command)
                                   : setting.command == command;
  });
  const auto chosen = chosen_settings(table, settings);
  if (!chosen) return told(chosen.error());
  for (const Setting& setting : *chosen) {
    if (setting.origin.empty()) continue;
    if (setting.command.empty()) inherited.push_back(setting.name);
    if (Status applied = apply_setting(usage, *option_of(setting), setting); !applied)
      return applied;
    if (setting.values.size() > 1 && option_of(setting)->list == ListKind::None) {
      notes.push_back(fmt::format(
          "{}: {} takes one value, so only {} is used; quote text that has spaces or commas",
          setting.origin, setting.name, quoted(setting.values.back())));
    }
  }
  return {};
}

Status check_syntax(const Usage& usage, const Scan& scan) {
  if (!scan.errors.empty() || !scan.unrecognized.empty())
    return fail(Error{syntax_error(usage, scan), {}, Fault::Usage});
  return {};
}

/// The format that the name of a file promises; empty if it promises none.
std::string_view format_by_ending(std::string_view file) {
  using Ending = std::pair<std::string_view, std::string_view>;
  constexpr auto kEndings = std::to_array<Ending>({{".csv", "csv"},
                                                   {".htm", "html"},
                                                   {".html", "html"},
                                                   {".json", "json"},
                                                   {".markdown", "markdown"},
                                                   {".md", "markdown"},
                                                   {".pdf", "pdf"},
                                                   {".sh", "shell"},
                                                   {".txt", "text"},
                                                   {".yaml", "yaml"},
                                                   {".yml", "yaml"}});
  const std::string name = lower_case(file);
  const Ending* found =
      find_where(kEndings, [&](const Ending& one) { return name.ends_with(one.first); });
  return found == nullptr ? "" : found->second;
}

/// Empty unless a valid value is unlikely to do what the user meant. `has_format` says whether the
/// format of the output was chosen.
std::string doubt_about(const Found& found, bool has_format) {
  const std::string& name = found.option->name;
  const std::string value = visible(found.value.value_or(""));
  const std::string_view promised = format_by_ending(value);
  const std::string other_format =
      contains(kFormatWords, promised) ? fmt::format("; for {0}, use --format {0}", promised) : "";

  // In kubectl, --output takes a format.
  if (name == "output" && (contains(kFormatWords, value) || value == "yaml"))
    return fmt::format("--output writes a file named {}; use --format to choose a format", value);
  if (name == "output" && !has_format && !other_format.empty() && promised != "text")
    return fmt::format("--output writes text to {}{}", value, other_format);
  if (name == "report" && !promised.empty() && promised != "html")
    return fmt::format("--report writes HTML to {}{}", value, other_format);
  if (name == "save-plan" && !promised.empty() && promised != "json")
    return fmt::format("--save-plan writes JSON to {}{}", value, other_format);
  if (name == "metrics" && !promised.empty() && promised != "text")
    return fmt::format("the node exporter does not read {}; name the file NAME.prom", value);
  if (contains(split("class condition node zone", ' '), name) && contains(value, ','))
    return fmt::format("--{} takes one name; repeat it for each name", name);
  if (const std::size_t plus = value.rfind("=+");
      name == "set" && plus != std::string::npos && parse_number<int>(value.substr(plus + 2)))
    return fmt::format("--set {} sets the value {}; it does not add to the current one", value,
                       value.substr(plus + 2));
  return "";
}

/// `inherited` has the options that a default has set.
std::vector<std::string> value_warnings(const Usage& usage, const Scan& scan,
                                        const std::vector<std::string>& inherited) {
  const auto is_set = [&](std::string_view name) {
    return contains(inherited, name) ||
           contains(scan.found, name, [](const Found& found) { return found.option->name; });
  };
  // These commands have only one format, which is not text.
  const bool has_format = usage.tool == "hail" || contains(scan.arguments, "after") ||
                          contains(scan.arguments, "convert") ||
                          std::ranges::any_of(split("format html json machine-readable markdown "
                                                    "shell text",
                                                    ' '),
                                              is_set);
  std::vector<std::string> warnings;
  for (const Found& found : scan.found) {
    if (const std::string doubt = doubt_about(found, has_format); !doubt.empty())
      warnings.push_back("warning: " + doubt);
  }
  return warnings;
}

Error misplaced_option(const Usage& usage, const Option& option, std::string_view command) {
  std::string advice = fmt::format("omit it, or see {} {} -h", usage.tool, command);
  if (command == "groups" && contains(option.commands, "drain"))
    advice = "groups lists all process groups, so filter its lines with grep";
  if (command == "plan" && contains(option.commands, "drain"))
    advice = fmt::format("run {} drain instead", usage.tool);
  if (option.name == "summary") advice = fmt::format("{} needs no such option", command);
  return {fmt::format("{}: --{} belongs to {} {}; {}\n", usage.tool, option.name, usage.tool,
                      fmt::join(option.commands, ", "), advice),
          {},
          Fault::Usage};
}

Result<ParsedLine> apply_scan(const Usage& usage, const std::vector<Option>& table, Scan scan,
                              std::vector<std::string>& inherited) {
  if (Status valid = check_syntax(usage, scan); !valid) return fail(valid.error());

  const ParsedLine::Wish wish = wish_of(scan);
  std::string command = command_of(usage, scan);
  std::vector<std::string> notes;
  if (wish == ParsedLine::Wish::Run) {
    notes = misspelt_variables(table);
    append_all(notes, scan.notes);
    for (const Found& found : scan.found) {
      if (!belongs_to(*found.option, command))
        return fail(misplaced_option(usage, *found.option, command));
    }
    if (const Status applied = apply_site(usage, table, scan, command, notes, inherited); !applied)
      return fail(applied.error());
    append_all(notes, value_warnings(usage, scan, inherited));
  }
  for (const Found& found : scan.found) {
    if (const Status applied = apply_value(usage, found); !applied) return fail(applied.error());
  }
  if (const Status distinct = check_output_names(table);
      !distinct && wish == ParsedLine::Wish::Run) {
    return fail(
        Error{fmt::format("{}: {}\n", usage.tool, distinct.error().message), {}, Fault::Usage});
  }
  return ParsedLine{wish, std::move(scan.arguments), std::move(command), std::move(notes)};
}

}  // namespace

Result<ParsedLine> parse_command_line(const Usage& usage, const std::vector<Option>& options,
                                      const std::vector<std::string>& words) {
  std::vector<std::string> inherited;
  return parse_with_origins(usage, options, words, inherited);
}

Result<ParsedLine> parse_with_origins(const Usage& usage, const std::vector<Option>& options,
                                      const std::vector<std::string>& words,
                                      std::vector<std::string>& inherited) {
  const std::vector<Option> table = complete_table(options);
  return apply_scan(
      usage, table,
      usage.commands.empty() ? scan_words(table, words) : parse_subcommands(usage, table, words),
      inherited);
}

Result<GivenOptions> scan_options(const Usage& usage, const std::vector<Option>& options,
                                  const std::vector<std::string>& words,
                                  std::vector<std::string>& arguments) {
  const std::vector<Option> table = complete_table(options);
  const Scan scan = parse_subcommands(usage, table, words);
  if (Status valid = check_syntax(usage, scan); !valid) return fail(valid.error());

  append_all(arguments, scan.arguments);
  return mapped(scan.found,
                [](const Found& found) { return GivenOption{found.option->name, found.value}; });
}

Result<ParsedLine> apply_options(const Usage& usage, const std::vector<Option>& options,
                                 const std::string& command, const GivenOptions& given,
                                 std::vector<std::string>& inherited) {
  const std::vector<Option> table = complete_table(options);
  Scan scan;
  scan.arguments = {command};

  for (const auto& [name, value] : given) {
    const Option* option = find_by(table, name, &Option::name);
    if (option == nullptr) {
      scan.unrecognized.push_back(fmt::format("unrecognized option `--{}'", name));
    } else if (option->takes == Takes::Value && !value) {
      scan.errors.push_back(fmt::format("option `--{}' requires an argument", name));
    } else if (option->takes == Takes::Nothing && value) {
      scan.errors.push_back(fmt::format("option `--{}' doesn't allow an argument", name));
    } else {
      scan.found.push_back({option, value});
    }
  }
  return apply_scan(usage, table, std::move(scan), inherited);
}

std::string complaint_of(std::string_view message, std::string_view tool) {
  const std::string_view errors = message.substr(0, message.find("\n\n"));
  std::string suggestion;
  for (const std::string_view line : split(errors, '\n')) {
    if (line.starts_with(kSuggestion)) suggestion = fmt::format("; {}", line);
    if (line.starts_with(kHint)) suggestion = fmt::format("; {}", line.substr(kHint.size()));
    if (!suggestion.empty()) break;
  }
  message = message.substr(0, message.find('\n'));
  for (const std::string& head : {std::string("Command line error: "), fmt::format("{}: ", tool)}) {
    if (message.starts_with(head)) message.remove_prefix(head.size());
  }
  return std::string(message) + suggestion;
}

bool is_given(const std::vector<Option>& options, const std::vector<std::string>& words,
              std::string_view name) {
  const std::vector<Option> table = complete_table(options);
  return std::ranges::any_of(scan_words(table, words).found,
                             [&](const Found& found) { return found.option->name == name; });
}

Format wanted_format(const Usage& usage, const std::vector<Option>& options,
                     const std::vector<std::string>& words) {
  const std::vector<Option> table = complete_table(options);
  const Scan scan = scan_words(table, words);
  std::vector<std::string> notes;
  const auto site = site_settings(usage, table, config_file_of(scan), notes).value_or({});
  const Setting* preset = find_where(site, [&](const Setting& one) {
    return one.name == "format" && !one.values.empty() &&
           contains(kFormatWords, one.values.back()) &&
           (one.command.empty() || one.command == command_of(usage, scan));
  });

  Format format = preset == nullptr ? Format::Text : format_of(preset->values.back());
  for (const Found& found : scan.found) {
    const std::string& name = found.option->name;
    const std::string word = name == "format" ? found.value.value_or("") : name;
    if (word == "json") return Format::Json;
    if (contains(kFormatWords, word)) format = format_of(word);
    if (name == "summary" && format == Format::Text) format = Format::Brief;
  }
  return format;
}

std::string completion_text(const Usage& usage, const std::vector<Option>& options,
                            std::string_view arguments, std::string_view command) {
  std::string text;
  for (const Option& option : complete_table(options)) {
    if (!belongs_to(option, command)) continue;
    if (option.letter != 0) text += fmt::format("-{}", option.letter);
    if (option.letter != 0 && !option.name.empty()) text += ',';
    if (!option.name.empty()) text += "--" + option.name;
    text += ' ' + option.completion + '\n';
  }
  if (!usage.commands.empty() && command.empty()) {
    std::vector<std::string> names;
    std::ranges::transform(usage.commands, std::back_inserter(names), &Subcommand::name);
    text += fmt::format("choices={} 1 1\n", fmt::join(names, ","));
  }
  if (!arguments.empty()) text += fmt::format("{}\n", arguments);
  return text;
}

// The texts of --help and -h.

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

/// The footer without the examples of other subcommands. An example is a comment and the indented
/// lines below it.
std::vector<std::string> footer_lines(const Usage& usage, std::string_view command) {
  const auto is_comment = [](const std::string& line) { return line.starts_with("  #"); };
  const auto is_command = [&](const std::string& line) {
    return line.starts_with(' ') && !is_comment(line);
  };
  const auto runs_command = [&](const std::string& line) {
    return line.contains(fmt::format("{} {}", usage.tool, command));
  };

  std::vector<std::string> lines;
  for (auto line = usage.footer.begin(); line != usage.footer.end();) {
    const auto end = std::find_if_not(line + 1, usage.footer.end(), is_command);
    if (command.empty() || !is_comment(*line) || std::any_of(line, end, runs_command))
      lines.insert(lines.end(), line, end);
    line = end;
  }
  if (!lines.empty() && lines.back() == "Examples:") lines.pop_back();
  while (!lines.empty() && lines.back().empty()) lines.pop_back();
  return lines;
}

/// The whole help, with `option_lines` between its head and its footer.
std::string help_around(const std::string& option_lines, const Usage& usage,
                        std::string_view command) {
  const std::string version = version_text(usage.tool);
  std::string text = version.substr(0, version.find('\n') + 1);
  std::string synopsis = usage.synopsis.empty() ? usage.tool + " [OPTION...]" : usage.synopsis;
  if (!command.empty()) {
    constexpr std::string_view kPlaceholder = "SUBCOMMAND";
    const std::size_t at = synopsis.find(kPlaceholder);
    synopsis = fmt::format(
        "{} {}{}", usage.tool, command,
        at == std::string::npos ? " [OPTION...]" : synopsis.substr(at + kPlaceholder.size()));
  }
  text += wrapped_lines("Usage: ", synopsis, 9) + description_lines(usage, command);
  text += option_lines;
  if (!usage.footer.empty()) text += '\n';
  // Indented lines are examples, which must stay on one line to be pasted.
  for (const std::string& line : footer_lines(usage, command))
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
  // The options of single subcommands are left to their own help.
  const bool is_overview = command.empty() && !usage.commands.empty();
  if (is_overview) std::erase_if(table, [](const Option& one) { return !one.commands.empty(); });
  // Headings would take a third of the lines, so only their order remains.
  std::ranges::stable_sort(table, {}, [](const Option& option) {
    return std::ranges::find(kHeadingOrder, option.group) - kHeadingOrder.begin();
  });
  std::string lines = "\nCommon options:\n";
  for (const Option& option : table) lines += option_entry(option, command);
  lines += help_entry("    --help", is_overview ? "print all options; SUBCOMMAND -h prints its own"
                                                : "print all options");
  return help_around(lines, usage, command);
}

}  // namespace ballast::cli
