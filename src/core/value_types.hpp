// SPDX-License-Identifier: BSD-2-Clause
// Tells the values of a manifest that may be shown from free text.
//
// A password has no spelling by which it could be found. So these functions recognize the values
// that are something else, and their callers treat all other text as a possible secret.
#pragma once

#include <string_view>

namespace ballast {

// These start the texts that stand in for a secret, and for any other value that is not known.
inline constexpr std::string_view kStandIn = "hidden-secret-";
inline constexpr std::string_view kUnknownValue = "unknown-value-";

inline bool has_stand_in(std::string_view text) {
  return text.find(kStandIn) != std::string_view::npos ||
         text.find(kUnknownValue) != std::string_view::npos;
}

/// Whether the spelling alone shows a setting: a known choice, a version, a quantity with a unit,
/// or a number of up to four digits.
bool is_plain_value(std::string_view text);

/// Whether it is a plain value, or the number, version, image or name that its field calls for.
/// `path` is that of the field, such as "spec.tidb.env[TZ].value".
bool is_typed_value(std::string_view path, std::string_view text);

/// Whether the `size` bytes at `at` neither start nor end inside a word.
bool is_whole_word(std::string_view text, std::size_t at, std::size_t size);

}  // namespace ballast
