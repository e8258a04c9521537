// SPDX-License-Identifier: BSD-2-Clause
// JSON values as htools has them.
#include "ganeti/backend/json.hpp"

#include <algorithm>
#include <charconv>

#include "core/json_writer.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"

namespace ballast::ganeti::json {
namespace {

std::uint64_t modulo_word(std::string_view digits) {
  std::uint64_t value = 0;
  for (const char c : digits) value = value * 10 + static_cast<std::uint64_t>(c - '0');
  return value;
}

/// Does the fraction 0.DIGITS round `whole` up, half to even?
bool rounds_up(std::uint64_t whole, std::string_view fraction) {
  if (fraction.empty() || fraction[0] < '5') return false;
  if (fraction[0] > '5' || fraction.find_first_not_of('0', 1) != std::string_view::npos)
    return true;
  return (whole & 1U) != 0;
}

std::int64_t rounded_modulo(const Decimal& number) {
  const std::string_view digits = number.digits;
  std::uint64_t value = 0;
  if (number.exponent >= 0) {
    value = modulo_word(digits);
    // 10^64 is 0 modulo 2^64.
    for (std::int64_t i = std::min<std::int64_t>(number.exponent, 64); i > 0; --i) value *= 10;
  } else if (const auto whole = static_cast<std::int64_t>(digits.size()) + number.exponent;
             whole >= 0) {
    value = modulo_word(digits.substr(0, static_cast<std::size_t>(whole)));
    if (rounds_up(value, digits.substr(static_cast<std::size_t>(whole)))) ++value;
  }
  return static_cast<std::int64_t>(number.is_negative ? 0U - value : value);
}

bool is_one_character(Value value) {
  return value.is(Kind::String) && utf8_length(value.raw()) == 1;
}

}  // namespace

Kind Value::kind() const { return document_->tape_[at_].kind; }

std::uint32_t Value::size() const {
  const Entry& entry = document_->tape_[at_];
  return entry.kind == Kind::Array || entry.kind == Kind::Object ? entry.length : 0;
}

std::string_view Value::raw() const {
  const Entry& entry = document_->tape_[at_];
  if (entry.kind != Kind::Number && entry.kind != Kind::String) return {};
  return std::string_view(document_->scalars_).substr(entry.begin, entry.length);
}

Value Value::after() const { return {document_, document_->tape_[at_].next}; }

[[gnu::flatten]] Value Value::member(std::string_view key) const {
  const Entry* tape = document_->tape_.data();
  const char* text = document_->scalars_.data();
  std::uint32_t at = at_ + 1;
  for (std::uint32_t left = size(); left > 0; --left, at = tape[at + 1].next) {
    const Entry& entry = tape[at];
    if (std::string_view(text + entry.begin, entry.length) == key) return {document_, at + 1};
  }
  return {};
}

Result<std::int64_t> to_int(Value value) {
  if (!value.is(Kind::Number)) return fail("Unable to read Int");
  const std::string_view raw = value.raw();
  std::int64_t result = 0;
  const auto [end, problem] = std::from_chars(raw.data(), raw.data() + raw.size(), result);
  if (problem == std::errc{} && end == raw.data() + raw.size()) return result;
  return rounded_modulo(decimal_of(raw));
}

Result<double> to_double(Value value) {
  if (!value.is(Kind::Number)) return fail("Unable to read Double");
  const std::string_view raw = value.raw();
  double result = 0;
  // The parser rejects a number that is too large, and one that is too small leaves the zero.
  number_from_chars(raw.data(), raw.data() + raw.size(), result);
  return result == 0 ? 0 : result;  // an exact zero has no sign
}

Result<bool> to_bool(Value value) {
  if (value.is(Kind::True)) return true;
  if (value.is(Kind::False)) return false;
  return fail("Unable to read Bool");
}

Result<std::string> to_string(Value value) {
  if (value.is(Kind::String)) return value.text();
  if (!value.is(Kind::Array)) return fail("Unable to read String");
  std::string result;
  Value element = value.first();
  for (std::uint32_t left = value.size(); left > 0; --left, element = element.after()) {
    if (!is_one_character(element)) return fail("Unable to read Char");
    result += element.text();
  }
  return result;
}

Result<std::vector<std::string>> to_strings(Value value) {
  if (!value.is(Kind::Array)) return fail("Unable to read list");
  std::vector<std::string> result;
  result.reserve(value.size());
  Value element = value.first();
  for (std::uint32_t left = value.size(); left > 0; --left, element = element.after()) {
    auto text = to_string(element);
    if (!text) return fail(std::move(text.error()));
    result.push_back(std::move(*text));
  }
  return result;
}

Result<Value> to_object(Value value) {
  if (!value.is(Kind::Object)) return fail("Unable to read JSObject");
  return value;
}

Result<Value> to_list(Value value) {
  if (!value.is(Kind::Array)) return fail("Unable to read list");
  return value;
}

std::string shown_keys(Value object) {
  std::vector<std::string> keys;
  Value at = object.first();
  for (std::uint32_t left = object.size(); left > 0; --left, at = at.after().after())
    keys.push_back(at.text());
  return shown_list(keys);
}

Result<Value> required(Value object, std::string_view key) {
  const Value value = object.member(key);
  if (!value.is_missing()) return value;
  return fail("key '" + std::string(key) + "' not found, object contains only " +
              shown_keys(object));
}

Value optional(Value object, std::string_view key) {
  const Value value = object.member(key);
  return value.is_missing() || value.is(Kind::Null) ? Value() : value;
}

Error at_key(std::string_view key, Error error) {
  error.message = "key '" + std::string(key) + "': " + error.message;
  return error;
}

// A value as the reference's own error messages show it.

namespace {

std::string pretty_string(std::string_view text) {
  return json_string(text, [](std::string& out, char32_t code, std::string_view bytes) {
    if (code < 0x20 || (code >= 0x7F && code < 0xA0)) {
      out += json_escape(code);
    } else {
      out += bytes;
    }
  });
}

/// Beyond this many digits a whole number is shown like a fraction.
constexpr std::int64_t kMostDigits = 1000;

std::string pretty_number(Value number) {
  Decimal decimal = decimal_of(number.raw());
  while (decimal.exponent < 0 && decimal.digits.ends_with('0')) {
    decimal.digits.pop_back();
    ++decimal.exponent;
  }
  if (decimal.digits.empty()) return "0";
  if (decimal.exponent < 0 || decimal.exponent > kMostDigits) return shown(*to_double(number));
  decimal.digits.append(static_cast<std::size_t>(decimal.exponent), '0');
  return (decimal.is_negative ? "-" : "") + decimal.digits;
}

/// An open container and what is still to be written of it.
struct OpenValue {
  Value at;
  std::uint32_t left;
  bool is_object;
};

}  // namespace

std::string pretty(Value value) {
  std::string result;
  std::vector<OpenValue> open;
  const auto write = [&](Value one) {
    switch (one.kind()) {
      case Kind::Null:
        result += "null";
        return;
      case Kind::True:
        result += "true";
        return;
      case Kind::False:
        result += "false";
        return;
      case Kind::Number:
        result += pretty_number(one);
        return;
      case Kind::String:
        result += pretty_string(one.text());
        return;
      case Kind::Array:
      case Kind::Object:
        break;
    }
    result += one.is(Kind::Object) ? '{' : '[';
    open.push_back({one.first(), one.size(), one.is(Kind::Object)});
  };
  write(value);
  while (!open.empty()) {
    OpenValue& frame = open.back();
    if (frame.left == 0) {
      result += frame.is_object ? '}' : ']';
      open.pop_back();
      continue;
    }
    if (result.back() != '[' && result.back() != '{') result += ", ";
    --frame.left;
    Value item = frame.at;
    if (frame.is_object) {
      result += pretty_string(item.text()) + ": ";
      item = item.after();
    }
    frame.at = item.after();
    write(item);
  }
  return result;
}

}  // namespace ballast::ganeti::json
