// SPDX-License-Identifier: BSD-2-Clause
// A tree of values as JSON text (RFC 8259). Always valid UTF-8: a byte that is none becomes U+FFFD.
// Integers beyond 2^53 are written as strings (most readers hold numbers as doubles), and so are
// NaN, Infinity and -Infinity, for which JSON has no number.
#pragma once

#include "ballast/core/value.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace ballast::report {

inline constexpr std::int64_t kLargestExact = std::int64_t{1} << 53;

/// A long list below the root that is produced item by item, so that it never exists as a tree.
struct LazyList {
  std::string_view key;  ///< the list is written instead of this key's value
  std::size_t size = 0;  ///< 0: nothing is replaced
  std::function<Value(std::size_t)> item;
};

/// Indented by two blanks, no final newline.
std::string json_indented(const Value& value, const LazyList& lazy = {});

/// One line without blanks, keys sorted by their bytes: equal for equal content, whatever its
/// layout was.
std::string json_canonical(const Value& value);
/// The same without the key `skipped`.
std::string json_canonical(const ValueMap& root, std::string_view skipped,
                           const LazyList& lazy = {});

}  // namespace ballast::report
