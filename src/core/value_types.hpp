// SPDX-License-Identifier: BSD-2-Clause
// Tells the values of a manifest that may be shown from free text.
//
// A password has no spelling by which it could be found. So these functions recognize the values
// that are something else, and their callers treat all other text as a possible secret.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "ballast/value.hpp"

namespace ballast {

// These start the texts that stand in for a secret, and for any other value that is not known.
inline constexpr std::string_view kStandIn = "hidden-secret-";
inline constexpr std::string_view kUnknownValue = "unknown-value-";

inline bool has_stand_in(std::string_view text) {
  return text.contains(kStandIn) || text.contains(kUnknownValue);
}

/// Whether the spelling alone shows a setting: a known choice, a version, a quantity with a unit,
/// or a number of up to four digits.
bool is_plain_value(std::string_view text);

/// Whether it is a plain value, or the number, version, image or name that its field calls for.
/// `path` is that of the field, such as "spec.tidb.env[TZ].value".
bool is_typed_value(std::string_view path, std::string_view text);

/// The value of the field at `path`, with a FreeText for each part of it that has no type.
Value classified(const std::string& path, Value value);

/// Whether the value has a FreeText, at any depth, that passes the test.
bool any_free_text(const Value& value, const std::function<bool(const FreeText&)>& test);
bool has_free_text(const Value& value);

/// The text of a string or a FreeText, for a rule that compares or parses it. Else it is empty.
std::string_view text_for_parsing(const Value& value);

/// How every format writes a FreeText, apart from JSON.
inline constexpr std::string_view kNotShown = "(not shown)";

/// For a message about a value of any field: whether it is plain, a short number with any unit, or
/// a placeholder.
bool is_quotable(std::string_view text);
/// The text in quotes if it is quotable, and else `instead`.
std::string quoted_value(std::string_view text, std::string_view instead = "a string");

/// Whether the name of an image starts with USER:PASSWORD@.
bool has_credentials(std::string_view image);
/// The name of an image for a message, a table or a fingerprint, without its credentials.
std::string shown_image(std::string_view image);
/// The name of an image for a change. It is a FreeText if it has credentials.
Value classified_image(Value image);

/// The name of a list item for its path. A habit from Docker puts NAME=VALUE into that of a
/// variable.
std::string name_in_path(std::string_view name);
/// The problem, after the text in quotes if that is quotable.
std::string about_value(std::string_view text, std::string_view problem);

/// Whether the `size` bytes at `at` neither start nor end inside a word.
bool is_whole_word(std::string_view text, std::size_t at, std::size_t size);

}  // namespace ballast
