// SPDX-License-Identifier: BSD-2-Clause
// Colours of a terminal.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "ballast/report/verdict.hpp"

namespace ballast::report {

enum class Ink { Plain, Strong, Faint, Good, Caution, Alarm };

inline std::string in_ink(const std::string& text, Ink ink, bool colour) {
  constexpr auto kCodes = std::to_array<std::string_view>(
      {"", "\x1b[1m", "\x1b[2m", "\x1b[32m", "\x1b[33m", "\x1b[31m"});
  if (!colour || ink == Ink::Plain) return text;
  return std::string(kCodes.at(static_cast<std::size_t>(ink))) + text + "\x1b[0m";
}

inline Ink ink_of(Safety safety) {
  if (safety == Safety::Safe) return Ink::Good;
  return safety == Safety::Caution ? Ink::Caution : Ink::Alarm;
}

}  // namespace ballast::report
