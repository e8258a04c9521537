// SPDX-License-Identifier: BSD-2-Clause
// A configuration as its server reads it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "operators/rules/catalogue.hpp"
#include "operators/rules/settings.hpp"

namespace ballast::operators::server_settings {

/// What a value means, whatever its spelling: a number, with sizes in bytes and durations in
/// seconds, or a text. Booleans are "true" and "false", and lists are JSON.
using Meaning = std::variant<double, std::string>;

struct Setting {
  std::string name;  ///< As written.
  doc::Tree written;
  const SettingRow* row = nullptr;      ///< Null if the server does not know the name.
  std::optional<Meaning> meaning = {};  ///< None if the server does not use the value.
  std::optional<Fault> fault = {};
};

struct Reading {
  Catalogue catalogue;
  /// By the name that the tables use, with the real keys in place of `*`.
  std::map<std::string, Setting, std::less<>> settings = {};
  double cpu_limit = 0;  ///< In cores. Like the next, it is 0 if the container has no limit.
  double memory_limit_bytes = 0;
  std::optional<Meaning> mounts = {};  ///< A list of paths without a final slash.

  [[nodiscard]] const Setting* find(std::string_view name) const;
  /// The setting that supplies the value of `name`: itself, or an older name that still works.
  [[nodiscard]] const Setting* source_of(std::string_view name) const;
  /// The value that the server uses, which may be the default. None if that is not known.
  [[nodiscard]] std::optional<Meaning> effective(std::string_view name) const;
};

Reading read_configuration(const Configuration& configuration);

/// The two readers behind read_configuration.
void read_parameters(const doc::Tree& parameters, Reading& reading);
void read_tables(const doc::Tree& tables, Reading& reading);
/// Their parts that set the meaning or the fault of one setting, which must have a row.
void read_parameter_value(const Catalogue& catalogue, Setting& setting);
void read_toml_value(const Catalogue& catalogue, Setting& setting);

/// The meaning of a default or a bound in the tables. None if the default is not fixed.
std::optional<Meaning> meaning_of(Server server, std::string_view type, std::string_view cell);

/// The value of the trait `advised`, if the row has it.
std::optional<double> advised_value(Server server, const SettingRow& row);

/// Whether `left OPERATOR right` holds, for one of = != < <= > >=.
bool holds(const Meaning& left, std::string_view comparison, const Meaning& right);
/// "at least" for ">=", and so on.
std::string_view comparison_words(std::string_view comparison);

/// The words that the column `allowed` lists.
std::vector<std::string> allowed_words(const SettingRow& row);
/// The allowed word that `text` spells, if there is one.
std::optional<std::string> allowed_word(const SettingRow& row, std::string_view text);
/// Whether an integer type of the tables can hold the number.
bool fits_type(std::string_view type, double number);

/// Applies the row's bounds, words, traits and role to a setting whose syntax is valid. A misread
/// value keeps the meaning that the server gives it.
void apply_row(const Catalogue& catalogue, Setting& setting);

// Sizes, durations and numbers, in the syntax of each server. None means that it rejects the text.

/// Bytes. fdbserver needs a unit unless the option has a `bare_unit`. Only fdbserver takes KB, MB
/// and GB as powers of 1000.
std::optional<double> read_size(Server server, std::string_view text,
                                std::string_view bare_unit = {});

/// Seconds, from a text such as "1h30m". TiKV has days, and needs the units in descending order.
std::optional<double> read_duration(Server server, std::string_view text);

struct LeadingNumber {
  double value;
  std::string_view rest;
};

/// The number at the start of the text, as strtoll reads it in the given base, where 0 also allows
/// octal and hexadecimal numbers.
std::optional<LeadingNumber> leading_integer(std::string_view text, int base);
/// Likewise for a finite decimal number with an optional fraction and exponent.
std::optional<LeadingNumber> leading_decimal(std::string_view text);

}  // namespace ballast::operators::server_settings
