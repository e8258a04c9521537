// SPDX-License-Identifier: BSD-2-Clause
// A configuration as its server reads it.
#include "operators/rules/reading.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <string>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"

namespace ballast::operators::server_settings {
namespace {

struct ComparisonRow {
  std::string_view sign;
  std::string_view words;
  bool if_less;
  bool if_equal;
  bool if_greater;
};

constexpr auto kComparisonRows = std::to_array<ComparisonRow>({
    {"=", "equal to", false, true, false},
    {"!=", "other than", true, false, true},
    {"<", "less than", true, false, false},
    {"<=", "at most", true, true, false},
    {">", "greater than", false, false, true},
    {">=", "at least", false, true, true},
});

const ComparisonRow& comparison_row(std::string_view sign) {
  const ComparisonRow* row = find_by(kComparisonRows, sign, &ComparisonRow::sign);
  assert(row != nullptr);
  return *row;
}

/// The comparison at the start of a term of the column `allowed`; empty for a list of words.
std::string_view sign_of(std::string_view term) {
  return term.substr(0, term.find_first_not_of("<>=!"));
}

/// What the row requires and the value is not, such as "at least 1"; empty if the value is allowed.
std::string unmet_bound(Server server, const SettingRow& row, double value) {
  for (const std::string_view term : split(row.allowed, ' ')) {
    const std::string_view sign = sign_of(term);
    const std::string_view bound = term.substr(sign.size());
    if (!sign.empty() && !holds(value, sign, meaning_of(server, row.type, bound).value()))
      return fmt::format("a value {}{} {}", sign.ends_with('=') && sign != "!=" ? "of " : "",
                         comparison_words(sign), bound);
  }
  return "";
}

/// Whether a size or duration without a unit is so far from the usual ones that its author must
/// have had another unit in mind.
bool suggests_other_unit(Server server, const SettingRow& row, double value) {
  if (value <= 0 || value == advised_value(server, row)) return false;
  const auto fallback = meaning_of(server, row.type, trimmed(row.fallback, "~"));
  const double* number = fallback ? std::get_if<double>(&*fallback) : nullptr;
  const double usual = number == nullptr ? 0 : *number;
  const bool is_tiny = value * 100 <= usual;
  if (row.type == "duration") return is_tiny || value < 1e-6;
  // A million megabytes were meant as bytes, but a million bytes were not meant as megabytes.
  if (row.has("bare-mib") || row.has("bare-mb")) return is_tiny || value >= 0x1p40;
  return usual > 0 ? is_tiny && value < 0x1p20 : value <= 0x1p16;
}

/// How the server reads a valid value that cannot be what its author meant; otherwise empty.
std::string misreading(Server server, const Setting& setting, double value) {
  constexpr auto kBareUnits =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"bare-mib", "MiB"},
                                                                    {"bare-mb", "MB"},
                                                                    {"bare-ns", "nanoseconds"},
                                                                    {"bare-ms", "milliseconds"},
                                                                    {"bare-s", "seconds"},
                                                                    {"bare-h", "hours"}});
  const SettingRow& row = *setting.row;
  const auto written = leading_decimal(trimmed(setting.written.text()));
  if (!written) return "";
  if (written->value < 0 && value >= 0 && !row.has("zero-is-usual"))
    return fmt::format("{:.3g}; write a value that is not negative", value);
  const bool lacks_unit = written->rest.empty() && (row.type == "size" || row.type == "duration");
  if (!lacks_unit || !suggests_other_unit(server, row, value)) return "";
  const auto* unit = find_where(kBareUnits, [&](const auto& one) { return row.has(one.first); });
  return fmt::format("{} {}; write the unit", written->value,
                     unit == nullptr ? "bytes" : unit->second);
}

}  // namespace

const Setting* Reading::find(std::string_view name) const {
  const auto found = settings.find(name);
  return found == settings.end() ? nullptr : &found->second;
}

const Setting* Reading::source_of(std::string_view name) const {
  if (const Setting* setting = find(name)) return setting;
  for (const auto& [key, older] : settings) {
    if (older.meaning && older.row != nullptr && older.row->successor == name &&
        older.row->has("alias"))
      return &older;
  }
  return nullptr;
}

std::optional<Meaning> Reading::effective(std::string_view name) const {
  if (const Setting* setting = source_of(name)) {
    if (setting->meaning) return setting->meaning;
    if (setting->fault && setting->fault->judgement != Judgement::Ignored) return std::nullopt;
  }
  const SettingRow* row = catalogue.find(name);
  if (row == nullptr || !catalogue.doubt().empty()) return std::nullopt;
  return meaning_of(catalogue.server(), row->type, row->fallback);
}

Reading read_configuration(const Configuration& configuration) {
  Reading reading{Catalogue(configuration.server, configuration.version)};
  reading.cpu_limit = as_double(configuration.cpu_milli.value_or(0)) / 1000;
  reading.memory_limit_bytes = as_double(configuration.memory_bytes.value_or(0));
  if (configuration.mounts) {
    reading.mounts =
        doc::emit_json(doc::Tree::list(mapped(*configuration.mounts, [](const std::string& path) {
          return doc::Tree::string(path.substr(0, path.find_last_not_of('/') + 1));
        })));
  }
  (configuration.server == Server::Fdbserver ? read_parameters : read_tables)(
      configuration.settings, reading);
  return reading;
}

std::optional<Meaning> meaning_of(Server server, std::string_view type, std::string_view cell) {
  if (cell.empty() || cell.starts_with('~')) return std::nullopt;
  std::optional<double> number;
  if (type == "size") {
    number = read_size(server, cell);
  } else if (type == "duration") {
    number = read_duration(server, cell);
  } else if (type != "string") {
    number = parse_number<double>(cell);
  }
  return number ? Meaning(*number) : std::string(cell == "\"\"" ? "" : cell);
}

std::optional<double> advised_value(Server server, const SettingRow& row) {
  constexpr std::string_view kPrefix = "advised=";
  for (const std::string_view trait : split(row.traits, ' ')) {
    if (trait.starts_with(kPrefix))
      return std::get<double>(meaning_of(server, row.type, trait.substr(kPrefix.size())).value());
  }
  return std::nullopt;
}

bool holds(const Meaning& left, std::string_view comparison, const Meaning& right) {
  const ComparisonRow& row = comparison_row(comparison);
  if (left == right) return row.if_equal;
  return left < right ? row.if_less : row.if_greater;
}

std::string_view comparison_words(std::string_view comparison) {
  return comparison_row(comparison).words;
}

std::vector<std::string> allowed_words(const SettingRow& row) {
  const auto terms = split(row.allowed, ' ');
  if (terms.empty() || !sign_of(terms.back()).empty()) return {};
  return mapped(split(terms.back(), '|'), [](std::string_view word) { return std::string(word); });
}

std::optional<std::string> allowed_word(const SettingRow& row, std::string_view text) {
  if (text.empty()) text = "\"\"";
  for (const std::string& word : allowed_words(row)) {
    if (word == text || (row.has("any-case") && lower_case(word) == lower_case(text)))
      return word == "\"\"" ? "" : word;
  }
  return std::nullopt;
}

bool fits_type(std::string_view type, double number) {
  const int bits = parse_number<int>(type.substr(1)).value();
  if (type.starts_with('u')) return number >= 0 && number < std::ldexp(1, bits);
  // A double rounds the largest 64-bit integers up to the limit.
  return bits == 64 || (number >= -std::ldexp(1, bits - 1) && number < std::ldexp(1, bits - 1));
}

void apply_row(const Catalogue& catalogue, Setting& setting) {
  const SettingRow& row = *setting.row;
  const auto fail = [&](Judgement judgement, std::string text) {
    setting.meaning.reset();
    setting.fault = {judgement, std::move(text)};
  };
  if (row.role == "none" || row.role == "fatal") {
    const bool is_fatal = row.role == "fatal";
    return fail(is_fatal ? Judgement::Rejected : Judgement::Ignored,
                fmt::format("{} {}{}", catalogue.title(),
                            is_fatal ? "exits if this setting is present"
                                     : "accepts this setting, but does not use it",
                            successor_advice(row)));
  }
  assert(setting.meaning);
  if (row.has("zero-is-default") && contains(std::array<Meaning, 2>{0.0, ""}, *setting.meaning)) {
    setting.meaning = meaning_of(catalogue.server(), row.type, row.fallback);
    return;
  }
  std::string wanted;
  if (const double* number = std::get_if<double>(&*setting.meaning)) {
    wanted = unmet_bound(catalogue.server(), row, *number);
    if (const std::string how = misreading(catalogue.server(), setting, *number); !how.empty()) {
      setting.fault = {
          row.has("minor") ? Judgement::Unusual : Judgement::Misread,
          fmt::format("{} reads {} as {}", catalogue.name(), setting.written.text(), how)};
    }
  } else if (const auto words = allowed_words(row); row.type == "string" && !words.empty()) {
    setting.meaning = allowed_word(row, std::get<std::string>(*setting.meaning));
    if (!setting.meaning) wanted = "one of " + join(words, ", ");
  }
  if (wanted.empty()) return;
  if (row.has("lenient")) {
    fail(Judgement::Ignored,
         fmt::format("{} does not use this value; write {}", catalogue.name(), wanted));
  } else {
    fail(Judgement::Rejected, fmt::format("{} takes only {}", catalogue.name(), wanted));
  }
}

namespace {

/// Removes the longest prefix that consists of `characters`, and returns it.
std::string_view take_leading(std::string_view& text, std::string_view characters) {
  const std::string_view prefix = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(prefix.size());
  return prefix;
}

std::optional<double> whole_decimal(std::string_view text) {
  const auto number = leading_decimal(text);
  return number && number->rest.empty() ? std::optional(number->value) : std::nullopt;
}

/// Removes the letter of a multiple, such as K, and returns its power; 0 if there is none.
double take_power(std::string_view& unit, std::string_view letters) {
  const std::size_t index = unit.empty() ? std::string_view::npos : letters.find(unit.front());
  if (index == std::string_view::npos) return 0;
  unit.remove_prefix(1);
  return static_cast<double>(index + 1);
}

std::optional<double> fdbserver_size(std::string_view text, std::string_view bare_unit) {
  const auto number = leading_integer(text, 10);
  if (!number || number->value < 0) return std::nullopt;
  std::string_view unit = number->rest.empty() ? bare_unit : number->rest;
  const double power = take_power(unit, "KMGT");
  if (unit != "B" && (unit != "iB" || power == 0)) return std::nullopt;
  return number->value * std::pow(unit == "B" ? 1000 : 1024, power);
}

std::optional<double> go_size(std::string_view text) {
  const std::string lower = lower_case(text);
  std::string_view unit = lower;
  const std::string_view digits = take_leading(unit, "0123456789.");
  const auto number = whole_decimal(digits);
  if (unit.starts_with(' ')) unit.remove_prefix(1);
  const double power = take_power(unit, "kmgtp");
  if (!number || digits.starts_with('.') || digits.ends_with('.') ||
      !contains(std::array{"", "b", "i", "ib"}, unit))
    return std::nullopt;
  return std::floor(*number * std::pow(1024, power));
}

std::optional<double> tikv_size(std::string_view text) {
  text = trimmed(text);
  const auto number = whole_decimal(take_leading(text, "0123456789.eE+-"));
  std::string_view unit = trimmed(text);
  const double power = take_power(unit, "KMGTP");
  if (!number || !(unit.empty() || unit == "B" || (unit == "iB" && power > 0))) return std::nullopt;
  if (power == 0 && *number > 0x1p64) return std::nullopt;
  return std::floor(std::max(*number, 0.0) * std::pow(1024, power));
}

struct TimeUnit {
  std::string_view name;
  double nanoseconds;
};

constexpr auto kTimeUnits = std::to_array<TimeUnit>(
    {{"d", 86400e9}, {"h", 3600e9}, {"m", 60e9}, {"s", 1e9}, {"ms", 1e6}, {"us", 1e3}});

std::optional<double> tikv_nanoseconds(std::string_view text) {
  text = trimmed(text);
  double sum = 0;
  double previous = kInfinity;
  while (!text.empty()) {
    const auto number = whole_decimal(trimmed(take_leading(text, "0123456789.eE+- ")));
    const TimeUnit* unit = find_by(kTimeUnits, take_leading(text, "dhmsu"), &TimeUnit::name);
    if (!number || unit == nullptr || unit->nanoseconds >= previous) return std::nullopt;
    previous = unit->nanoseconds;
    sum += *number * unit->nanoseconds;
  }
  return sum >= 0 ? std::optional(sum) : std::nullopt;
}

}  // namespace

std::optional<double> read_size(Server server, std::string_view text, std::string_view bare_unit) {
  if (server == Server::Fdbserver) return fdbserver_size(text, bare_unit);
  return server == Server::Tikv ? tikv_size(text) : go_size(text);
}

std::optional<double> read_duration(Server server, std::string_view text) {
  const auto nanoseconds = server == Server::Tikv ? tikv_nanoseconds(text) : go_duration_ns(text);
  return nanoseconds ? std::optional(std::round(*nanoseconds) / 1e9) : std::nullopt;
}

std::optional<LeadingNumber> leading_integer(std::string_view text, int base) {
  const std::string terminated(text);
  char* end = nullptr;
  errno = 0;
  const std::int64_t value = std::strtoll(terminated.c_str(), &end, base);
  const auto length = static_cast<std::size_t>(end - terminated.c_str());
  if (length == 0 || errno != 0) return std::nullopt;
  return LeadingNumber{as_double(value), text.substr(length)};
}

std::optional<LeadingNumber> leading_decimal(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  double value = 0;
  const auto [end, error] = number_from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || !std::isfinite(value)) return std::nullopt;
  return LeadingNumber{value, text.substr(static_cast<std::size_t>(end - text.data()))};
}

}  // namespace ballast::operators::server_settings
