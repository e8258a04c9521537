// SPDX-License-Identifier: BSD-2-Clause
#include "number_spelling.hpp"

#include <array>
#include <cmath>
#include <cstdint>
#include <string_view>

#include "ballast/core/contains.hpp"

namespace ballast::report {
namespace {

/// All numbers below these keys are real numbers.
constexpr auto kRealKeys = std::to_array<std::string_view>(
    {"score", "score_after", "gain", "max-cpu", "min-disk", "min-gain", "min-gain-limit",
     "min-score", "stop-at", "search", "move-price", "data-price", "rate", "minimal-resources",
     "target-resources"});

/// The keys of these maps are users' names, which may equal a key above.
constexpr auto kNamedSections = std::to_array<std::string_view>({"before", "after", "objects"});

enum class Spelling { ByKey, Integer, Real };

bool respell(Value& value, Spelling spelling) {
  constexpr double kLargestExactInteger = 0x1p53;
  bool is_changed = false;
  if (auto* map = value.get<ValueMap>()) {
    for (auto& [key, item] : *map) {
      Spelling inner = spelling;
      if (spelling == Spelling::ByKey && contains(kRealKeys, key)) inner = Spelling::Real;
      if (spelling == Spelling::ByKey && contains(kNamedSections, key)) inner = Spelling::Integer;
      is_changed = respell(item, inner) || is_changed;
    }
  } else if (auto* list = value.get<ValueList>()) {
    for (Value& item : *list) is_changed = respell(item, spelling) || is_changed;
  } else if (const auto* integer = value.get<std::int64_t>()) {
    is_changed = spelling == Spelling::Real;
    if (is_changed) value = static_cast<double>(*integer);
  } else if (const auto* real = value.get<double>()) {
    const bool is_whole = std::trunc(*real) == *real && std::abs(*real) <= kLargestExactInteger;
    is_changed = spelling != Spelling::Real && is_whole;
    if (is_changed) value = static_cast<std::int64_t>(*real);
  }
  return is_changed;
}

}  // namespace

bool restore_number_spelling(Value& plan) { return respell(plan, Spelling::ByKey); }

}  // namespace ballast::report
