// SPDX-License-Identifier: BSD-2-Clause
// JSON values as htools has them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace ballast::ganeti::json {

// JSON on a flat tape instead of a tree of nodes, because hail spends most of its time on reading
// its request. As in htools, numbers are exact, and the first of two equal keys wins.

enum class Kind : std::uint8_t { Null, False, True, Number, String, Array, Object };

/// One token. Containers are followed by their content; an object's content is key, value, key,
/// value, ...
struct Entry {
  std::uint32_t begin = 0;   ///< of a number or string: its offset in the document's scalars
  std::uint32_t length = 0;  ///< its bytes; of a container: its elements or members
  std::uint32_t next = 0;    ///< index behind this value and its content
  Kind kind = Kind::Null;
};

class Document;

/// A value of a document that must outlive it; cheap to copy.
class Value {
 public:
  Value() = default;
  Value(const Document* document, std::uint32_t at) : document_(document), at_(at) {}

  [[nodiscard]] Kind kind() const;
  [[nodiscard]] bool is(Kind wanted) const { return kind() == wanted; }
  /// Elements or members; 0 for anything else.
  [[nodiscard]] std::uint32_t size() const;
  /// The digits of a number or the text of a string; empty for anything else.
  [[nodiscard]] std::string_view raw() const;
  [[nodiscard]] std::string text() const { return std::string(raw()); }
  /// First member with that key, or nothing (is_missing). Precondition: an object.
  [[nodiscard]] Value member(std::string_view key) const;
  [[nodiscard]] bool is_missing() const { return document_ == nullptr; }
  /// Walk a container: first() is the first element (or key), after() what follows this value on
  /// the same level.
  [[nodiscard]] Value first() const { return {document_, at_ + 1}; }
  [[nodiscard]] Value after() const;

 private:
  const Document* document_ = nullptr;
  std::uint32_t at_ = 0;
};

class Document {
 public:
  /// An error has a line and a column, but no file.
  static Result<std::unique_ptr<Document>> parse(std::string_view text);
  [[nodiscard]] Value root() const { return {this, 0}; }

 private:
  friend class Value;
  friend class TapeWriter;
  std::string scalars_;
  std::vector<Entry> tape_;
};

/// What a conversion accepts and how it words its refusal is the reference's
/// (man/ballast-iallocator.5).
Result<std::int64_t> to_int(Value value);  ///< rounded half to even, modulo 2^64
Result<double> to_double(Value value);     ///< correctly rounded
Result<bool> to_bool(Value value);
Result<std::string> to_string(Value value);  ///< also an array of one-character strings
Result<std::vector<std::string>> to_strings(Value value);
Result<Value> to_object(Value value);  ///< "Unable to read JSObject"
Result<Value> to_list(Value value);    ///< "Unable to read list"

/// ["a","b"]: the keys of an object in document order, as error texts show them.
std::string shown_keys(Value object);
/// The reference's pretty form, unwrapped: [1, 2], {"a": 1}.
std::string pretty(Value value);

/// "line 3, column 7: MESSAGE" for an error of Document::parse, if no file can be named.
std::string with_position(const Error& error);

/// The value of a key: "key 'k' not found, object contains only [...]".
Result<Value> required(Value object, std::string_view key);
/// Missing and null are absent.
Value optional(Value object, std::string_view key);

/// "key 'k': MESSAGE" around a conversion's error.
Error at_key(std::string_view key, Error error);

template <class Convert>
auto required(Value object, std::string_view key, Convert convert) -> decltype(convert(object)) {
  const auto value = required(object, key);
  if (!value) return fail(value.error());
  auto converted = convert(*value);
  if (!converted) return fail(at_key(key, std::move(converted.error())));
  return converted;
}

}  // namespace ballast::ganeti::json

namespace ballast::ganeti {

/// Numbers as the reference's text format and options read them: leading blanks, parentheses, 0x
/// and 0o, values modulo 2^64. Errors: "LABEL: cannot parse string 'TEXT'", "LABEL: leftover
/// characters when parsing 'TEXT': 'REST'".
Result<std::int64_t> parse_int(std::string_view label, std::string_view text);
Result<double> parse_double(std::string_view label, std::string_view text);

struct IntPrefix {
  std::int64_t value;
  std::string_view rest;
};
/// The integer at the start of a text; none where the longest number there is none or no integer.
std::optional<IntPrefix> parse_int_prefix(std::string_view text);

}  // namespace ballast::ganeti

namespace ballast::ganeti::json {

/// value = digits * 10^exponent, sign apart; digits without leading zeros ("" is 0).
struct Decimal {
  bool is_negative = false;
  std::string digits;
  std::int64_t exponent = 0;
};

/// Of a number as a document spells it.
Decimal decimal_of(std::string_view raw);

}  // namespace ballast::ganeti::json
