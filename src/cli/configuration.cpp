// SPDX-License-Identifier: BSD-2-Clause
// Default options from the configuration file and the environment.
#include "cli/configuration.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <toml++/toml.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <sstream>
#include <utility>

#include "cli/scan.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/input.hpp"
#include "core/portable.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/toml.hpp"

namespace ballast::cli {

// toml++ reads one statement at a time, so that a line in the syntax of earlier releases does not
// change how the other lines are read.

namespace {

using Items = std::vector<std::string>;
constexpr std::size_t kNowhere = std::string_view::npos;

/// The place of an error counts from the start of `statement`.
Result<toml::table> parse_statement(std::string_view statement) {
  if (const Status depth = doc::check_toml_depth(statement); !depth)
    return fail(depth.error().message, {"", 1, 1});
  try {
    return toml::parse(statement);
  } catch (const toml::parse_error& error) {
    const toml::source_position at = error.source().begin;
    return fail(std::string(error.description()), {"", at.line, at.column});
  }
}

/// The word at a position of toml++, which counts columns in characters.
std::string_view word_at(std::string_view text, toml::source_position at) {
  for (std::size_t line = 1; line < at.line; ++line) text.remove_prefix(text.find('\n') + 1);
  for (std::size_t column = 1; column < at.column; ++column)
    text.remove_prefix(utf8_sequence_length(text));
  return text.substr(0, text.find_first_of(",]}# \t\n"));
}

/// None for a table, and for a list that contains tables or lists.
std::optional<Items> items_of(const toml::node& value, std::string_view statement) {
  Items items;
  const auto add = [&](const toml::node& item) {
    std::ostringstream text;
    if (const auto* string = item.as_string()) {
      text << string->get();
    } else if (item.is_number()) {
      text << word_at(statement, item.source().begin);
    } else if (item.is_value()) {
      text << toml::node_view<const toml::node>(item);
    }
    items.push_back(text.str());
    return item.is_value();
  };
  const toml::array* list = value.as_array();
  const bool is_plain = list == nullptr ? add(value) : std::all_of(list->begin(), list->end(), add);
  return is_plain ? std::optional(std::move(items)) : std::nullopt;
}

/// Removes a quoted text from the front of `rest`. Only the quotation mark can be escaped.
std::optional<std::string> take_quoted(std::string_view& rest) {
  const char quote = rest.front();
  std::string text;
  for (std::size_t i = 1; i < rest.size(); ++i) {
    if (rest[i] == quote) {
      rest.remove_prefix(i + 1);
      return text;
    }
    if (rest[i] == '\\' && i + 2 < rest.size() && rest[i + 1] == quote) ++i;
    text += rest[i];
  }
  return std::nullopt;
}

/// A value that is not TOML, as earlier releases read it: commas separate the items, or spaces if
/// there is no comma. None if a quotation mark or a bracket is not closed.
std::optional<Items> loose_items(std::string_view rest) {
  bool is_open = rest.starts_with('[');
  const bool has_commas = is_open || rest.find(',') < rest.find('#');
  if (is_open) rest.remove_prefix(1);
  Items items;
  for (rest = trimmed(rest); !rest.empty() && rest.front() != '#'; rest = trimmed(rest)) {
    if (std::string_view("\"'`").find(rest.front()) != kNowhere) {
      auto text = take_quoted(rest);
      if (!text) return std::nullopt;
      items.push_back(std::move(*text));
      rest = trimmed(rest);
    } else {
      std::string_view word = trimmed(rest.substr(0, rest.find_first_of(has_commas ? ",#" : " #")));
      rest = trimmed(rest.substr(word.size()));
      if (is_open && word.ends_with(']') && !rest.starts_with(',')) {
        is_open = false;
        word = trimmed(word.substr(0, word.size() - 1));
      }
      if (!word.empty()) items.emplace_back(word);
    }
    if (rest.starts_with(',')) rest.remove_prefix(1);
  }
  if (is_open) return std::nullopt;
  return items.empty() ? Items{""} : items;
}

std::string loose_name(std::string_view name) {
  std::string plain(trimmed(name));
  std::erase_if(plain, [](char c) { return c == '"' || c == '\''; });
  return plain;
}

std::string dotted(std::string_view head, std::string_view tail) {
  return fmt::format("{}{}{}", head, head.empty() || tail.empty() ? "" : ".", tail);
}

class ConfigReader {
 public:
  ConfigReader(std::string_view text, const std::string& file)
      : lines_(split(text, '\n')), place_{file, 0, 0} {}

  Result<std::vector<ConfigEntry>> read() {
    while (next_ < lines_.size()) {
      const std::string_view raw = lines_[next_++];
      const std::string_view line = trimmed(raw);
      // Earlier releases skipped lines that are too short for "a=b".
      if (line.size() < 3 || line.front() == '#' || line.front() == ';') continue;
      place_.line = next_;
      place_.column = static_cast<std::size_t>(line.data() - raw.data()) + 1;
      const Status done = line.front() == '[' ? read_header(line) : read_assignment(line);
      if (!done) return fail(done.error());
    }
    return std::move(entries_);
  }

 private:
  Status read_header(std::string_view line) {
    std::string_view name = trimmed(line.substr(0, line.find('#')));
    if (!name.ends_with(']')) return fail(fmt::format("{}: expected ] after it", name), place_);
    while (name.starts_with('[')) name.remove_prefix(1);
    while (name.ends_with(']')) name.remove_suffix(1);
    section_ = loose_name(name);
    section_place_ = place_;
    return {};
  }

  Status read_assignment(std::string_view line) {
    if (const auto table = parse_statement(line)) return add_table(*table, section_, line);
    const std::size_t equals = line.find_first_of("=#");
    const std::string name = loose_name(line.substr(0, equals));
    const std::size_t dot = name.rfind('.');
    const std::string section = dotted(section_, dot == kNowhere ? "" : name.substr(0, dot));
    const std::string key = name.substr(dot + 1);
    if (key.empty()) return fail("expected the name of an option before =", place_);
    if (equals == kNowhere || line[equals] == '#') {
      add(section, key, {"true"});
      return {};
    }
    const std::string_view value = trimmed(line.substr(equals + 1));
    const bool is_long_text = value.starts_with(R"(""")") || value.starts_with("'''");
    if (auto items = loose_items(value); items && !is_long_text)
      return add_once(section, key, std::move(*items));
    const Error unclosed{fmt::format("{}: {}: expected a closing {}", quoted(key), quoted(value),
                                     value.starts_with('[') ? "]" : "quotation mark"),
                         place_};
    if (!is_long_text && !value.starts_with('[')) return fail(unclosed);
    return read_continued(line, is_long_text ? value.substr(0, 3) : "]", unclosed);
  }

  /// A statement of several lines ends on the first line with `closer` that makes it valid.
  Status read_continued(std::string_view first, std::string_view closer, Error error) {
    while (next_ < lines_.size()) {
      const std::string_view last = lines_[next_++];
      if (last.find(closer) == kNowhere) continue;
      const std::string_view statement(first.data(), last.data() + last.size());
      const auto table = parse_statement(statement);
      if (table) return add_table(*table, section_, statement);
      const Place& at = table.error().place;
      error.message = fmt::format("{} (in the value that begins on line {})", table.error().message,
                                  place_.line);
      error.place.line = place_.line + at.line - 1;
      error.place.column = at.column + (at.line == 1 ? place_.column - 1 : 0);
      if (error.place.line < next_) break;
    }
    return fail(std::move(error));
  }

  Status add_table(const toml::table& table, const std::string& section,
                   std::string_view statement) {
    for (const auto& [name, value] : table) {
      const std::string key(name.str());
      const toml::table* inner = value.as_table();
      Status added;
      if (inner != nullptr && (section.empty() || !inner->is_inline())) {
        added = add_table(*inner, dotted(section, key), statement);
      } else if (auto items = items_of(value, statement)) {
        added = add_once(section, key, std::move(*items));
      } else {
        added =
            fail(quoted(key) + ": expected text, a number, true, false or a list of these", place_);
      }
      if (!added) return added;
    }
    return {};
  }

  Status add_once(const std::string& section, const std::string& key, Items values) {
    if (const auto first = first_lines_.find({section, key}); first != first_lines_.end()) {
      return fail(
          fmt::format("{}: the option is set twice, first on line {}", quoted(key), first->second),
          place_);
    }
    add(section, key, std::move(values));
    return {};
  }

  void add(const std::string& section, const std::string& key, Items values) {
    first_lines_.try_emplace({section, key}, place_.line);
    entries_.push_back(
        {section, key, std::move(values), place_, section == section_ ? section_place_ : place_});
  }

  std::vector<std::string_view> lines_;
  std::size_t next_ = 0;  ///< index into lines_
  Place place_;           ///< of the current statement
  std::string section_;
  Place section_place_;
  std::map<std::pair<std::string, std::string>, std::size_t> first_lines_;
  std::vector<ConfigEntry> entries_;
};

}  // namespace

Result<std::vector<ConfigEntry>> read_config(std::string text, const std::string& file) {
  // The input layer has converted CRLF, so any CR that is left ends a line by itself.
  std::ranges::replace(text, '\r', '\n');
  return ConfigReader(text, file).read();
}

std::optional<Items> toml_list(std::string_view text) {
  const std::string statement = fmt::format("value = {}", text);
  const auto table = parse_statement(statement);
  if (!table || table->size() != 1 || !(*table)["value"].is_array()) return std::nullopt;
  return items_of(*table->get("value"), statement);
}

std::optional<std::string> toml_number(std::string_view text) {
  if (text.find_first_of("# \t\n") != kNowhere) return std::nullopt;
  const auto table = parse_statement(fmt::format("value = {}", text));
  if (!table) return std::nullopt;
  if (const auto* whole = (*table)["value"].as_integer()) return std::to_string(whole->get());
  if (const auto* real = (*table)["value"].as_floating_point())
    return fmt::format("{:#}", real->get());
  return std::nullopt;
}

// Selects a tool's settings from the configuration file, and checks with CLI11 which go together.

namespace {

constexpr std::array<std::string_view, 11> kSections{"hail",   "hbal",     "hcheck",  "hfdb",
                                                     "hinfo",  "hplan",    "hroller", "hscan",
                                                     "hspace", "hsqueeze", "htidb"};
constexpr std::array<std::string_view, 3> kToolsWithSubcommands{"hfdb", "hplan", "htidb"};

/// "hfdb" for [hfdb] and for [hfdb.plan].
std::string_view tool_of_section(std::string_view section) {
  const std::string_view head = trimmed(section.substr(0, section.find('.')));
  return contains(kToolsWithSubcommands, head) ? head : section;
}

/// "plan" for an entry of [hfdb.plan], and empty for one of [hfdb].
Result<std::string> subcommand_of_entry(const ConfigEntry& entry, const Usage& usage) {
  const std::size_t dot = entry.section.find('.');
  if (dot == kNowhere) return std::string();
  const std::string_view command = trimmed(std::string_view(entry.section).substr(dot + 1));
  std::vector<std::string_view> known;
  known.reserve(usage.commands.size());
  for (const Subcommand& one : usage.commands) known.push_back(one.name);
  if (contains(known, command)) return std::string(command);
  return fail(fmt::format("[{}]: {} has no such subcommand{}", entry.section, usage.tool,
                          did_you_mean(command, known)),
              entry.section_place);
}

/// Hands settings to CLI11 as if they stood in a file: values stay what they are, whatever they
/// begin with, and the first setting of an option counts.
class GivenSettings : public CLI::Config {
 public:
  explicit GivenSettings(const std::vector<Setting>& settings) {
    for (const Setting& setting : settings) {
      CLI::ConfigItem item;
      item.name = setting.name;
      item.inputs = {setting.values.front()};
      items_.push_back(std::move(item));
    }
  }
  std::vector<CLI::ConfigItem> from_config(std::istream& /*unused*/) const override {
    return items_;
  }
  std::string to_config(const CLI::App* /*app*/, bool /*defaults*/, bool /*descriptions*/,
                        std::string /*prefix*/) const override {
    return {};
  }

 private:
  std::vector<CLI::ConfigItem> items_;
};

void declare(CLI::App& app, const Option& option) {
  const std::string forms =
      option.name.empty() ? fmt::format("-{}", option.letter) : "--" + option.name;
  CLI::Option* declared = app.add_option(forms)->type_name(
      option.range ? fmt::format("INT in [{} - {}]", option.range->least, option.range->most)
                   : option.value_name);
  switch (option.takes) {
    case Takes::Nothing:
      declared->expected(0);
      break;
    case Takes::Value:
      declared->expected(1, CLI::detail::expected_max_vector_size);
      break;
    case Takes::OptionalValue:
      declared->expected(0, 1);
      break;
  }
}

/// A tool that lacks the other option cannot be given both.
void relate(CLI::App& app, const Option& option) {
  for (const std::string& other : option.needs) {
    app.get_option("--" + option.name)->needs(app.get_option("--" + other));
  }
  for (const std::string& other : option.excludes) {
    if (CLI::Option* excluded = app.get_option_no_throw("--" + other))
      app.get_option("--" + option.name)->excludes(excluded);
  }
}

bool contradict(const std::vector<Option>& table, std::string_view one, std::string_view other) {
  const auto excludes = [&](std::string_view a, std::string_view b) {
    return std::ranges::any_of(table, [&](const Option& option) {
      return key_of(option) == a && contains(option.excludes, b);
    });
  };
  return excludes(one, other) || excludes(other, one);
}

}  // namespace

std::string key_of(const Option& option) {
  return option.name.empty() ? std::string(1, option.letter) : option.name;
}

Result<std::vector<Setting>> read_site_settings(std::string_view text, const std::string& file,
                                                const Usage& usage,
                                                const std::vector<Option>& table) {
  const std::string& tool = usage.tool;
  auto entries = read_config(std::string(text), file);
  if (!entries) return fail(entries.error());
  std::vector<Setting> settings;
  for (ConfigEntry& entry : *entries) {
    if (entry.section.empty()) {
      return fail(fmt::format("{}: expected a section such as [{}] before it",
                              ballast::quoted(entry.key), tool),
                  entry.place);
    }
    if (!contains(kSections, tool_of_section(entry.section))) {
      return fail(fmt::format("[{}]: expected the name of a tool{}", entry.section,
                              did_you_mean(entry.section, kSections)),
                  entry.section_place);
    }
    if (tool_of_section(entry.section) != tool) continue;
    const auto command = subcommand_of_entry(entry, usage);
    if (!command) return fail(command.error());
    const auto found = std::ranges::find(table, entry.key, key_of);
    if (found == table.end()) {
      std::vector<std::string_view> known;
      known.reserve(table.size());
      for (const Option& option : table) known.push_back(option.name);
      return fail(fmt::format("{}: {} has no such option{}", ballast::quoted(entry.key), tool,
                              did_you_mean(entry.key, known)),
                  entry.place);
    }
    if (!belongs_to(*found, *command)) {
      return fail(
          fmt::format("{}: {} {} has no such option; move it to [{}.{}]",
                      ballast::quoted(entry.key), tool, *command, tool, found->commands.front()),
          entry.place);
    }
    settings.push_back({entry.key, std::move(entry.values), to_string(entry.place), *command});
  }
  std::stable_partition(settings.begin(), settings.end(),
                        [](const Setting& setting) { return !setting.command.empty(); });
  return settings;
}

Result<std::vector<Setting>> chosen_settings(const std::vector<Option>& table,
                                             const std::vector<Setting>& settings) {
  std::vector<Setting> chosen;
  for (const Setting& setting : settings) {
    const bool is_taken = std::ranges::any_of(chosen, [&](const Setting& earlier) {
      return earlier.name == setting.name ||
             (!setting.origin.empty() && contradict(table, earlier.name, setting.name));
    });
    if (!is_taken) chosen.push_back(setting);
  }
  // An empty list overrides the later sources, and then leaves the option unset.
  std::erase_if(chosen, [](const Setting& setting) { return setting.values.empty(); });
  CLI::App app;
  app.set_help_flag();
  for (const Option& option : table) declare(app, option);
  for (const Option& option : table) relate(app, option);
  app.config_formatter(std::make_shared<GivenSettings>(chosen));
  try {
    std::istringstream nothing;
    app.parse_from_stream(nothing);
  } catch (const CLI::RequiresError& error) {
    return fail(Error{error.what(), {}, Fault::Usage});
  } catch (const CLI::ExcludesError& error) {
    return fail(Error{error.what(), {}, Fault::Usage});
  } catch (const CLI::ParseError& error) {
    return fail(Error{error.what(), {}, Fault::Input});
  }
  return chosen;
}

namespace {

constexpr std::string_view kHead = "BALLAST_";
constexpr const char* kSiteFile = "/etc/ballast/ballast.toml";

/// "BALLAST_MAX_CPU" for "max-cpu".
std::string variable_of(std::string_view name) {
  std::string variable(kHead);
  for (const char c : name) {
    variable += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  return variable;
}

/// None where no file was named and the usual one is not there.
std::optional<std::string> site_file(const std::optional<std::string>& config_file) {
  if (config_file) return config_file;
  if (const char* named = std::getenv("BALLAST_CONFIG")) {
    return *named == '\0' ? std::nullopt : std::optional<std::string>(named);
  }
  std::error_code ignored;
  if (std::filesystem::exists(kSiteFile, ignored)) return kSiteFile;
  return std::nullopt;
}

/// Read elsewhere.
constexpr std::array<std::string_view, 3> kOtherVariables{"BALLAST_CONFIG", "BALLAST_RAPI_USER",
                                                          "BALLAST_RAPI_PASSWORD"};
/// Options of one tool that are near to one of another: no slips.
constexpr std::array<std::string_view, 4> kLookAlikes{
    "BALLAST_NODE", "BALLAST_PRINT_MOVES", "BALLAST_PRINT_NODES", "BALLAST_WRITE_STATUS"};

/// One change is a slip in a word of four letters and more, two are in one of seven; short words of
/// other meanings are that near by chance.
std::size_t most_slips(std::string_view name) {
  const std::size_t letters = name.size() - kHead.size();
  return letters < 4 ? 0 : letters < 7 ? 1 : 2;
}

struct CommandLineOnly {
  std::string_view name;
  std::string_view spelling;
  bool is_error = true;  ///< false if stored configurations have it, because these must still open
};

/// A default must never change a cluster, print a password, or hide a problem of a cluster.
constexpr auto kCommandLineOnly = std::to_array<CommandLineOnly>({
    {.name = "exec", .spelling = "-X"},
    {.name = "show-values", .spelling = "--show-values"},
    {.name = "assume-healthy", .spelling = "--assume-healthy", .is_error = false},
});

Result<std::vector<Setting>> without_dangers(std::vector<Setting> settings,
                                             std::vector<std::string>& notes) {
  std::vector<Setting> kept;
  for (Setting& setting : settings) {
    const CommandLineOnly* option = find_by(kCommandLineOnly, setting.name, &CommandLineOnly::name);
    if (option == nullptr || setting.values == std::vector<std::string>{"false"}) {
      kept.push_back(std::move(setting));
    } else if (option->is_error) {
      return fail(fmt::format("{}: {} cannot be a default; pass {} on the command line",
                              setting.origin, setting.name, option->spelling));
    } else {
      notes.push_back(fmt::format(
          "warning: {}: {} is ignored, because it cannot be a default; remove it, and pass {} on "
          "the command line when you need it",
          setting.origin, setting.name, option->spelling));
    }
  }
  return kept;
}

}  // namespace

std::vector<std::string> misspelt_variables(const std::vector<Option>& table) {
  std::vector<std::string> names(kOtherVariables.begin(), kOtherVariables.end());
  for (const Option& option : table) {
    if (!option.name.empty() && !is_generic(option.name)) names.push_back(variable_of(option.name));
  }
  const std::vector<std::string_view> known(names.begin(), names.end());
  std::vector<std::string> notes;
  for (char** entry = process_environment(); *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::string_view name = text.substr(0, text.find('='));
    if (!name.starts_with(kHead) || contains(known, name) || contains(kLookAlikes, name)) continue;
    if (const auto meant = nearest(name, known, most_slips(name)))
      notes.push_back(fmt::format("the variable {} is ignored; did you mean {}?", name, *meant));
  }
  std::ranges::sort(notes);  // the order of the environment says nothing
  return notes;
}

Result<std::vector<Setting>> site_settings(const Usage& usage, const std::vector<Option>& table,
                                           const std::optional<std::string>& config_file,
                                           std::vector<std::string>& notes) {
  std::vector<Option> own;
  std::ranges::remove_copy_if(table, std::back_inserter(own),
                              [](const Option& option) { return is_generic(option.name); });
  std::vector<Setting> settings;
  for (const Option& option : own) {
    const std::string variable = variable_of(option.name);
    const char* value = option.name.empty() ? nullptr : std::getenv(variable.c_str());
    if (value == nullptr) continue;
    const auto items = option.list == ListKind::None ? std::nullopt : toml_list(value);
    settings.push_back({option.name, items.value_or(std::vector<std::string>{value}), variable});
  }
  const auto file = site_file(config_file);
  if (!file) return without_dangers(std::move(settings), notes);
  const auto text = read_input(*file, InvalidBytes::Keep);
  if (!text) return fail(text.error());
  auto from_file = read_site_settings(*text, *file, usage, own);
  if (!from_file) return fail(from_file.error());
  std::ranges::move(*from_file, std::back_inserter(settings));
  return without_dangers(std::move(settings), notes);
}

}  // namespace ballast::cli
