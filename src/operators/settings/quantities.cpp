// SPDX-License-Identifier: BSD-2-Clause
#include "quantities.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <string>

#include "../../core/trimmed.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::operators::server_settings {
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
  return std::floor(std::max(*number, 0.0) * std::pow(1024, power));
}

struct TimeUnit {
  std::string_view name;
  double nanoseconds;
};

constexpr auto kTimeUnits = std::to_array<TimeUnit>({{"d", 86400e9},
                                                     {"h", 3600e9},
                                                     {"m", 60e9},
                                                     {"s", 1e9},
                                                     {"ms", 1e6},
                                                     {"us", 1e3},
                                                     {"\u00b5s", 1e3},
                                                     {"\u03bcs", 1e3},
                                                     {"ns", 1}});

std::optional<double> go_nanoseconds(std::string_view text) {
  const double sign = text.starts_with('-') ? -1 : 1;
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  if (text == "0") return 0;
  if (text.empty()) return std::nullopt;
  double sum = 0;
  while (!text.empty()) {
    const auto number = whole_decimal(take_leading(text, "0123456789."));
    const std::string_view name = text.substr(0, text.find_first_of("0123456789."));
    text.remove_prefix(name.size());
    const TimeUnit* unit = find_by(kTimeUnits, name, &TimeUnit::name);
    if (!number || unit == nullptr || name == "d") return std::nullopt;
    sum += *number * unit->nanoseconds;
  }
  return sum < 0x1p63 ? std::optional(sign * sum) : std::nullopt;
}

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
  const auto nanoseconds = server == Server::Tikv ? tikv_nanoseconds(text) : go_nanoseconds(text);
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
