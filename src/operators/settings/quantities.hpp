// SPDX-License-Identifier: BSD-2-Clause
// Sizes, durations and numbers, in the syntax of each server. None means that it rejects the text.
#pragma once

#include <optional>
#include <string_view>

#include "settings.hpp"

namespace ballast::operators::server_settings {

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
