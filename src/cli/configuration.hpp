// SPDX-License-Identifier: BSD-2-Clause
// Default options from the configuration file and the environment.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/options.hpp"
#include "core/result.hpp"

namespace ballast::cli {

// Reads the keys and values of ballast.toml. It knows nothing of tools or options.

struct ConfigEntry {
  std::string section;  ///< "hbal"; empty before the first section
  std::string key;
  /// The value, or the items of a list. A number keeps its spelling, because 1.10 may be a name.
  std::vector<std::string> values;
  Place place;
  Place section_place;  ///< of the section's header, or of the key if that names the section
};

/// The entries in the order of the file. Besides TOML, it accepts what earlier releases did:
/// unquoted text, a list without brackets, a flag without a value, a comment line that begins with
/// ";", and a section that appears twice.
Result<std::vector<ConfigEntry>> read_config(std::string text, const std::string& file);

/// The items if `text` is a TOML list of plain values.
std::optional<std::vector<std::string>> toml_list(std::string_view text);

/// The usual spelling if `text` is a TOML number: "1000" for 1_000, "16" for 0x10.
std::optional<std::string> toml_number(std::string_view text);

// Where the values of options come from, and what does not go together.

/// What an option is called in settings: its long name, or the letter of one that has none.
std::string key_of(const Option& option);

/// An option with its values, from one source.
struct Setting {
  std::string name;                 ///< see key_of
  std::vector<std::string> values;  ///< of a flag: "true" or "false"
  std::string origin;        ///< "BALLAST_MAX_CPU", "ballast.toml:3:1"; empty: the command line
  std::string command = {};  ///< the subcommand that its section names; empty: none
};

/// The settings of the sections [TOOL.SUBCOMMAND], and then those of [TOOL]. An unknown section or
/// option, and a line outside of any section, are errors with a place.
Result<std::vector<Setting>> read_site_settings(std::string_view text, const std::string& file,
                                                const Usage& usage,
                                                const std::vector<Option>& table);

/// For each option the first of `settings` that names it; those that are not from the command line
/// and contradict it are left out. An error where one needs an option that is not among them, or
/// excludes one that is.
Result<std::vector<Setting>> chosen_settings(const std::vector<Option>& table,
                                             const std::vector<Setting>& settings);

// What a site says about its usual options: variables BALLAST_NAME and a file.

/// The settings of the environment, then those of the file. `config_file` is what --config gives.
/// Options that every tool has (--help, --version, --config, ...) are read from neither. An error
/// where a named file cannot be read. `notes` gets a line for each setting that is ignored.
Result<std::vector<Setting>> site_settings(const Usage& usage, const std::vector<Option>& table,
                                           const std::optional<std::string>& config_file,
                                           std::vector<std::string>& notes);

/// Variables BALLAST_NAME that this tool does not read and whose name is near to one that it does,
/// a line each. What is near to none may be meant for another tool.
std::vector<std::string> misspelt_variables(const std::vector<Option>& table);

}  // namespace ballast::cli
