// SPDX-License-Identifier: BSD-2-Clause
// JSON text, and reports without a plan as JSON.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/value.hpp"
#include "core/result.hpp"

namespace ballast::report {

// JSON text as a tree of values. A string that holds an integer beyond 2^53 in its shortest form is
// read as that integer, which is how the writer below writes one.

/// One step down a tree: a key of a map or an index (from 0) of a list.
struct PathPart {
  std::string key;
  std::size_t index = 0;
  bool is_index = false;
  friend bool operator==(const PathPart&, const PathPart&) = default;
};
using Path = std::vector<PathPart>;

/// "steps[3].waits_for[0].step"; "the document" for an empty path.
std::string to_string(const Path& path);

/// Errors name line and column: broken JSON, a key twice in one map, nesting beyond 100, integers
/// beyond 64 bits.
Result<Value> parse_json(std::string_view text, const std::string& file);

/// Where the value at `path` begins in a text that parse_json has read; the nearest enclosing value
/// where there is none.
Place locate(std::string_view text, const std::string& file, const Path& path);

// A tree of values as JSON text (RFC 8259). Always valid UTF-8: a byte that is none becomes U+FFFD.
// Integers beyond 2^53 are written as strings (most readers hold numbers as doubles), and so are
// NaN, Infinity and -Infinity, for which JSON has no number.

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

/// Spells each whole number of a plan as Ballast writes it: 2.0 under a key that holds real
/// numbers, and 2 elsewhere. The checksum covers the spelling, and many JSON tools change it.
/// Returns whether any number changed.
bool restore_number_spelling(Value& plan);

}  // namespace ballast::report
