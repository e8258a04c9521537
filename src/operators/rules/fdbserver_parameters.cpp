// SPDX-License-Identifier: BSD-2-Clause
// Reads customParameters as fdbserver reads its command line.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "operators/rules/reading.hpp"

namespace ballast::operators::server_settings {
namespace {

/// From this release on, hyphens and underscores in names are the same.
constexpr Release kHyphensAccepted{7, 1, 0};
/// In this series, a knob takes the number at the start of its value, and drops the rest.
constexpr Release kKnobsTruncated{7, 1, 0};

/// The number that the author of "5e6", "12.5GiB" or "8Gi" probably meant.
std::optional<double> intended_number(std::string_view text) {
  const auto number = leading_decimal(text);
  if (!number) return std::nullopt;
  if (number->rest.empty()) return number->value;
  const std::string unit = lower_case(trimmed(number->rest));
  if (unit.empty() || !contains(std::array{"", "b", "i", "ib"}, unit.substr(1)))
    return std::nullopt;
  const std::size_t index = std::string_view("kmgt").find(unit.front());
  if (index == std::string_view::npos) return std::nullopt;
  return number->value * std::pow(unit.find('i') == 1 ? 1024 : 1000, index + 1);
}

std::string size_advice(std::string_view text) {
  auto amount = intended_number(text);
  const auto number = leading_decimal(text);
  if (!amount || !number || number->rest.empty() || *amount <= 0) return "";
  const bool is_binary = number->rest.find_first_of("iI") != std::string_view::npos;
  const double base = is_binary ? 1024 : 1000;
  double count = std::round(*amount);
  std::string unit;
  for (const char letter : std::string_view("KMGT")) {
    // A fraction that no unit makes whole is rounded to megabytes.
    const bool may_round = (letter == 'K' || letter == 'M') && count >= base * 100;
    if (std::fmod(count, base) != 0 && !may_round) break;
    count = std::round(count / base);
    unit = fmt::format("{}{}", letter, is_binary ? "i" : "");
  }
  return fmt::format("; write {:.0f}{}B", count, unit);
}

void read_size_option(Setting& setting, std::string_view text) {
  const SettingRow& row = *setting.row;
  const std::string_view bare = row.has("bare-mib") ? "MiB" : row.has("bare-mb") ? "MB" : "";
  setting.meaning = read_size(Server::Fdbserver, text, bare);
  if (setting.meaning) return;
  const std::string advice = size_advice(text);
  setting.fault = {Judgement::Rejected,
                   "fdbserver takes a size only as a whole number with a unit" +
                       (advice.empty() ? ", such as MiB or GB" : advice)};
}

/// Whether the text after a knob's number would have changed it by a factor of 10 or more.
bool drops_magnitude(const SettingRow& row, const LeadingNumber& number,
                     std::optional<double> intended) {
  const std::string rest = lower_case(trimmed(number.rest));
  // The name of a knob ends with its unit, unless that is bytes or seconds.
  if (row.type == "bool" || row.name.ends_with("_" + rest)) return false;
  if (intended) {
    const double read = std::abs(number.value);
    return std::abs(*intended) >= read * 10 || std::abs(*intended) * 10 <= read;
  }
  if (rest == "s") return row.name.ends_with("_ms");
  if (rest == "%") return !row.name.contains("percent");
  return rest.find_first_of("0123456789") != std::string::npos ||
         contains(std::array{"ns", "us", "ms", "min", "h", "d"}, rest);
}

void read_number(const Catalogue& catalogue, Setting& setting, std::string_view text) {
  const std::string_view type = setting.row->type;
  const bool is_knob = setting.row->name.starts_with("knob_");
  const bool is_bool = type == "bool";
  const bool is_float = type == "float";
  const bool reads_octal = is_knob && !is_bool && catalogue.release() >= kKnobsTruncated;
  const bool is_hexadecimal = is_knob && text.starts_with("0x");
  auto number = is_float && !is_hexadecimal
                    ? leading_decimal(text)
                    : leading_integer(text, reads_octal || is_hexadecimal ? 0 : 10);
  const auto fits = [&](double value) { return is_bool || is_float || fits_type(type, value); };
  if (number && !fits(number->value)) number.reset();
  const bool truncates = is_knob && is_same_series(catalogue.release(), kKnobsTruncated);
  const auto intended = intended_number(text);
  if (number && (number->rest.empty() || truncates)) {
    setting.meaning = is_bool ? Meaning(number->value != 0 ? "true" : "false") : number->value;
    if (number->rest.empty() || intended == number->value) return;
  }
  std::string advice = is_float ? "a number" : "a whole number without a unit";
  if (is_bool) {
    advice = "true or false";
  } else if (intended && !fits(*intended)) {
    advice = "a number that fits in 32 bits";
  } else if (intended && (is_float || *intended == std::floor(*intended))) {
    advice = fmt::format(is_float ? fmt::runtime("{}") : fmt::runtime("{:.0f}"), *intended);
  }
  const std::string_view shown = intended || is_quotable(text) ? text : kNotShown;
  if (number && truncates) {
    setting.fault = {
        drops_magnitude(*setting.row, *number, intended) ? Judgement::Misread : Judgement::Ignored,
        fmt::format("fdbserver 7.1 reads {} as {}; write {}", shown, number->value, advice)};
  } else {
    setting.fault = {is_knob ? Judgement::Ignored : Judgement::Rejected,
                     fmt::format("fdbserver {} the value {}; write {}",
                                 is_knob ? "ignores" : "rejects", shown, advice)};
  }
}

/// The row of an option such as locality_disk, whose name ends with a key of the user's choice.
const SettingRow* prefix_row(const Catalogue& catalogue, std::string_view name) {
  for (std::size_t end = name.find('_'); end < name.size() - 1; end = name.find('_', end + 1)) {
    if (const SettingRow* row = catalogue.find(fmt::format("{}_*", name.substr(0, end))))
      return row;
  }
  return nullptr;
}

}  // namespace

void read_parameter_value(const Catalogue& catalogue, Setting& setting) {
  const SettingRow& row = *setting.row;
  const std::string_view text = trimmed(setting.written.text());
  const bool is_free_text = row.type == "string" && row.allowed.empty();
  if (row.type == "flag") {
    setting.fault = {Judgement::Rejected, "fdbserver takes no value for this option"};
  } else if (text.find('$') != std::string_view::npos && !is_free_text) {
    setting.fault = {Judgement::Unknown, "the value depends on a variable of the pod"};
  } else if (row.type == "string") {
    setting.meaning = std::string(text);
  } else if (row.type == "size") {
    read_size_option(setting, text);
  } else if (row.type == "bool" && contains(std::array{"true", "false"}, lower_case(text))) {
    setting.meaning = lower_case(text);
  } else {
    read_number(catalogue, setting, text);
  }
  if (!setting.fault) apply_row(catalogue, setting);
}

void read_parameters(const doc::Tree& parameters, Reading& reading) {
  const Catalogue& catalogue = reading.catalogue;
  for (const auto& [written_name, value] : parameters.entries()) {
    std::string name(trimmed(written_name));
    const bool has_hyphen = name.find('-') != std::string::npos;
    const bool is_knob = name.starts_with("knob_") ||
                         (name.starts_with("knob-") && catalogue.release() >= kHyphensAccepted);
    const Judgement reaction = is_knob ? Judgement::Ignored : Judgement::Rejected;
    std::ranges::replace(name, '-', '_');
    Setting setting{written_name, value, catalogue.find(name)};
    if (setting.row == nullptr) setting.row = prefix_row(catalogue, name);
    if (setting.row == nullptr && name.starts_with("flag_") &&
        catalogue.find(name.substr(5)) != nullptr) {
      setting.fault = {Judgement::Unknown,
                       "fdbmonitor passes this as a switch, but the unified image does not"};
    } else if (setting.row == nullptr) {
      setting.fault = catalogue.unknown_name(name, reaction);
    } else if (has_hyphen && catalogue.release() < kHyphensAccepted &&
               !(setting.row->name.ends_with('*') &&
                 written_name.find('-') >= setting.row->name.size() - 1)) {
      setting.fault = {
          reaction, fmt::format("{} takes no hyphens in names; write {}", catalogue.title(), name)};
    } else {
      read_parameter_value(catalogue, setting);
    }
    reading.settings.insert_or_assign(name, std::move(setting));
  }
}

}  // namespace ballast::operators::server_settings
