// SPDX-License-Identifier: BSD-2-Clause
// Quantities such as 500m and 8Gi.
#include "kube/quantity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <limits>
#include <optional>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"

namespace ballast::kube {
namespace {

__extension__ using Wide = unsigned __int128;

constexpr Wide kMost = std::numeric_limits<std::int64_t>::max();
constexpr std::size_t kMostWholeDigits = 30;
constexpr std::size_t kMostFractionDigits = 18;
constexpr int kMostExponent = 60;

struct Suffix {
  std::string_view text;
  int decimal = 0;  ///< power of ten
  int binary = 0;   ///< power of two
};

constexpr std::array<Suffix, 15> kSuffixes{{{"n", -9, 0},
                                            {"u", -6, 0},
                                            {"m", -3, 0},
                                            {"k", 3, 0},
                                            {"M", 6, 0},
                                            {"G", 9, 0},
                                            {"T", 12, 0},
                                            {"P", 15, 0},
                                            {"E", 18, 0},
                                            {"Ki", 0, 10},
                                            {"Mi", 0, 20},
                                            {"Gi", 0, 30},
                                            {"Ti", 0, 40},
                                            {"Pi", 0, 50},
                                            {"Ei", 0, 60}}};

std::optional<Suffix> read_suffix(std::string_view text) {
  if (text.empty()) return Suffix{};
  const auto* const known = std::ranges::find(kSuffixes, text, &Suffix::text);
  if (known != kSuffixes.end()) return *known;
  if (text.front() != 'e' && text.front() != 'E') return std::nullopt;
  text.remove_prefix(1);
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  int exponent = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), exponent);
  if (end != text.data() + text.size() || error == std::errc::invalid_argument) return std::nullopt;
  if (error != std::errc{}) exponent = text.starts_with('-') ? -kMostExponent : kMostExponent;
  return Suffix{"", std::clamp(exponent, -kMostExponent, kMostExponent), 0};
}

std::string_view take_digits(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::string_view digits = text.substr(0, end);
  text.remove_prefix(end);
  return digits;
}

/// `digits` x 10^-`scale` x 2^`binary`, rounded up; none beyond the range. `is_cut` says that
/// digits behind were left out.
std::optional<std::int64_t> scaled(Wide digits, int scale, int binary, bool is_cut) {
  for (; scale < 0; ++scale) {
    if (digits > kMost) return std::nullopt;
    digits *= 10;
  }
  Wide divisor = 1;
  for (; scale > 0; --scale) {
    if (divisor > digits && binary == 0) {
      is_cut = is_cut || digits != 0;
      digits = 0;
      break;
    }
    divisor *= 10;
  }
  const Wide whole = digits / divisor;
  if (whole > (kMost >> static_cast<unsigned>(binary))) return std::nullopt;
  const Wide rest = (digits % divisor) << static_cast<unsigned>(binary);
  Wide result = (whole << static_cast<unsigned>(binary)) + rest / divisor;
  if (rest % divisor != 0 || is_cut) ++result;
  if (result > kMost) return std::nullopt;
  return static_cast<std::int64_t>(result);
}

}  // namespace

std::int64_t Quantity::value() const {
  return milli >= 0 ? milli / 1000 + (milli % 1000 != 0 ? 1 : 0)
                    : milli / 1000 - (milli % 1000 != 0 ? 1 : 0);
}

std::string quantity_advice(std::string_view text) {
  const std::string_view number = text.substr(0, text.find_first_not_of("0123456789."));
  if (number.find_first_not_of('.') == std::string_view::npos) return "";
  std::string unit = lower_case(text.substr(number.size()));
  std::erase(unit, ' ');
  if (contains(split("b bytes core cores cpu cpus vcpu vcpus", ' '), unit))
    return fmt::format("; did you mean {}?", number);

  // "GiB" is always binary, but people write "GB" for both units.
  if (unit.ends_with('b')) unit.pop_back();
  std::string meant;
  for (const Suffix& suffix : kSuffixes) {
    const std::string name = lower_case(suffix.text);
    if (suffix.decimal >= 0 && (name == unit || name == unit + "i"))
      meant += fmt::format("{}{}{}", meant.empty() ? "" : " or ", number, suffix.text);
  }
  return meant.empty() ? "" : fmt::format("; did you mean {}?", meant);
}

Result<Quantity> parse_quantity(std::string_view text, const Place& place) {
  std::string_view rest = text;
  const bool is_negative = rest.starts_with('-');
  if (is_negative || rest.starts_with('+')) rest.remove_prefix(1);
  std::string_view whole = take_digits(rest);
  std::string_view fraction;
  if (rest.starts_with('.')) {
    rest.remove_prefix(1);
    fraction = take_digits(rest);
  }
  const auto suffix = read_suffix(rest);
  if ((whole.empty() && fraction.empty()) || !suffix) {
    return fail(
        about_value(text, "expected a quantity such as 500m, 2 or 16Gi" + quantity_advice(text)),
        place);
  }
  whole.remove_prefix(std::min(whole.find_first_not_of('0'), whole.size()));
  const std::string_view kept = fraction.substr(0, kMostFractionDigits);
  const bool is_cut = fraction.find_first_not_of('0', kept.size()) != std::string_view::npos;
  std::optional<std::int64_t> milli;
  if (whole.size() <= kMostWholeDigits - kept.size() + kMostFractionDigits &&
      whole.size() + kept.size() <= 38) {
    Wide digits = 0;
    for (const std::string_view part : {whole, kept}) {
      for (const char c : part) digits = digits * 10 + static_cast<unsigned>(c - '0');
    }
    const int scale = static_cast<int>(kept.size()) - 3 - suffix->decimal;
    milli = digits == 0 && !is_cut ? 0 : scaled(digits, scale, suffix->binary, is_cut);
  }
  if (!milli)
    return fail(fmt::format("{}: expected a quantity of at most 8Pi", quoted(text)), place);
  return Quantity{is_negative ? -*milli : *milli};
}

std::string format_bytes(std::int64_t bytes) {
  std::string_view suffix;
  for (const Suffix& candidate : kSuffixes) {
    if (candidate.binary != 0 && bytes != 0 && bytes % (std::int64_t{1} << candidate.binary) == 0) {
      suffix = candidate.text;
    }
  }
  const auto* const unit = std::ranges::find(kSuffixes, suffix, &Suffix::text);
  return unit == kSuffixes.end()
             ? fmt::format("{}", bytes)
             : fmt::format("{}{}", bytes / (std::int64_t{1} << unit->binary), suffix);
}

std::string format_cpu(std::int64_t milli) {
  return milli % 1000 == 0 ? fmt::format("{}", milli / 1000) : fmt::format("{}m", milli);
}

namespace {

__extension__ using SignedWide = __int128;

constexpr std::array<std::string_view, 6> kBinary = {"Ki", "Mi", "Gi", "Ti", "Pi", "Ei"};
constexpr std::array<std::string_view, 10> kDecimal = {"n", "u", "m", "",  "k",
                                                       "M", "G", "T", "P", "E"};

std::string digits(SignedWide value) {
  if (value == 0) return "0";
  std::string text;
  for (const bool negative = value < 0; value != 0 || (negative && text.empty()); value /= 10) {
    const auto digit = static_cast<int>(value % 10);
    text += static_cast<char>('0' + (digit < 0 ? -digit : digit));
  }
  std::reverse(text.begin(), text.end());
  return text;
}

std::string with_suffix(SignedWide value, SignedWide factor, std::size_t first, std::size_t last,
                        const std::string_view* names) {
  std::size_t i = first;
  while (i < last && value % factor == 0) {
    value /= factor;
    ++i;
  }
  return digits(value) + std::string(names[i]);
}

/// Value in 10^-9; nothing where the number is too long for that.
std::optional<SignedWide> nano(std::string_view number) {
  SignedWide value = 0;
  int scale = 9;
  bool behind = false;
  for (const char c : number) {
    if (c == '.') {
      behind = true;
      continue;
    }
    if (c < '0' || c > '9') return std::nullopt;
    if (behind && scale == 0) return std::nullopt;
    value = value * 10 + (c - '0');
    if (behind) --scale;
    if (value > (SignedWide{1} << 90)) return std::nullopt;
  }
  for (; scale > 0; --scale) value *= 10;
  return value;
}

}  // namespace

std::string canonical_quantity(std::string_view text) {
  if (!parse_quantity(text)) return std::string(text);
  const bool negative = !text.empty() && text.front() == '-';
  std::string_view rest = text;
  if (!rest.empty() && (rest.front() == '-' || rest.front() == '+')) rest.remove_prefix(1);
  const auto end = std::min(rest.find_first_not_of("0123456789."), rest.size());
  const std::string_view suffix = rest.substr(end);
  auto value = nano(rest.substr(0, end));
  if (!value || (!suffix.empty() && (suffix.front() == 'e' ||
                                     (suffix.front() == 'E' && suffix != "E" && suffix != "Ei")))) {
    return std::string(text);
  }
  std::string result;
  const auto binary = std::find(kBinary.begin(), kBinary.end(), suffix);
  if (binary != kBinary.end()) {
    for (auto i = kBinary.begin(); i <= binary; ++i) *value *= 1024;
    const SignedWide whole = *value / 1'000'000'000 + (*value % 1'000'000'000 != 0 ? 1 : 0);
    if (whole >= 1024 && whole % 1024 == 0) {
      result = with_suffix(whole / 1024, 1024, 0, kBinary.size() - 1, kBinary.data());
    } else {
      result = digits(whole);
    }
  } else {
    const auto decimal = std::find(kDecimal.begin(), kDecimal.end(), suffix);
    const auto power = decimal - (kDecimal.begin() + 3);
    for (auto i = power; i > 0; --i) *value *= 1000;
    for (auto i = power; i < 0; ++i) *value /= 1000;
    result = *value == 0 ? "0" : with_suffix(*value, 1000, 0, kDecimal.size() - 1, kDecimal.data());
  }
  return negative ? "-" + result : result;
}

}  // namespace ballast::kube
