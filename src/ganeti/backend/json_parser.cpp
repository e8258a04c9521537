// SPDX-License-Identifier: BSD-2-Clause
// JSON text and numbers as htools reads them.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <optional>
#include <string>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/json.hpp"

namespace ballast::ganeti::json {
namespace {

constexpr std::size_t kContext = 8;

/// By byte: stands for itself in a string.
constexpr auto kIsPlain = [] {
  std::array<bool, 256> plain{};
  for (std::size_t byte = 0x20; byte < plain.size(); ++byte)
    plain[byte] = byte != '"' && byte != '\\';
  return plain;
}();

bool is_unicode_blank(char32_t code) {
  return code == 0x85 || code == 0xA0 || code == 0x1680 || (code >= 0x2000 && code <= 0x200A) ||
         code == 0x202F || code == 0x205F || code == 0x3000;
}

/// Beyond these, memory for what is read would be out of proportion to the text: how deep, how many
/// values any text may hold, and how many bytes each further one must have on the average.
constexpr std::size_t kDeepest = 1'000'000;
constexpr std::size_t kManyValues = 1'000'000;
constexpr std::size_t kLeastBytes = 8;

/// The first `count` characters (code points) of `text`.
std::string_view characters(std::string_view text, std::size_t count) {
  std::size_t end = 0;
  while (count-- > 0 && end < text.size()) {
    const std::size_t length = utf8_sequence_length(text.substr(end));
    end += length == 0 ? 1 : length;
  }
  return text.substr(0, end);
}

int hex_digit(char c) {
  if (is_digit(c)) return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

/// As the reference shows one character: like in a string, but a double quote bare and a single one
/// escaped.
std::string shown_character(std::string_view character) {
  if (character == "'") return "'\\''";
  if (character == "\"") return "'\"'";
  const std::string in_quotes = shown_string(character);
  return "'" + in_quotes.substr(1, in_quotes.size() - 2) + "'";
}

class Parser {
 public:
  Parser(const std::string& text, std::vector<Entry>& tape) : text_(text), tape_(tape) {}

  bool run() {
    if (text_.empty() || (text_[0] != '{' && text_[0] != '[')) {
      return failed("Invalid JSON: a JSON text a serialized object or array at the top level.", 1);
    }
    bool needs_value = true;
    while (needs_value || !open_.empty()) {
      if (!(needs_value ? value(needs_value) : after_value(needs_value))) return false;
    }
    skip_blanks();
    if (at_ == text_.size()) return true;
    const std::string_view rest = characters(text_.substr(at_), 10);
    return failed("Invalid tokens at end of JSON string: " + shown_string(rest), at_ + rest.size());
  }

  [[nodiscard]] const std::string& message() const { return message_; }
  /// Up to where the text was looked at when the error was found.
  [[nodiscard]] std::size_t looked_at() const { return looked_at_; }
  /// The line and column at which reading stopped.
  [[nodiscard]] Place place() const {
    const std::string_view before = text_.substr(0, at_);
    return {"", static_cast<std::size_t>(std::ranges::count(before, '\n')) + 1,
            before.size() - (before.rfind('\n') + 1) + 1};
  }

 private:
  bool failed(std::string message, std::size_t looked_at) {
    message_ = std::move(message);
    looked_at_ = looked_at;
    return false;
  }
  bool failed_at(std::string_view message, std::size_t at) {
    const std::string_view context = characters(text_.substr(std::min(at, text_.size())), kContext);
    return failed(std::string(message) + std::string(context), at + context.size());
  }

  [[nodiscard]] char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  [[nodiscard]] bool is_at(char c) const { return at_ < text_.size() && text_[at_] == c; }

  /// Mostly there is one or none.
  void skip_blanks() {
    if (is_at(' ')) ++at_;
    if (static_cast<signed char>(peek()) <= ' ') skip_any_blanks();
  }

  [[gnu::noinline]] void skip_any_blanks() {
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (c == ' ' || (c >= '\t' && c <= '\r')) {
        ++at_;
      } else if (static_cast<unsigned char>(c) < 0x80) {
        return;
      } else {
        const std::size_t length = utf8_sequence_length(text_.substr(at_));
        if (length == 0 || !is_unicode_blank(utf8_decode(text_.substr(at_)))) return;
        at_ += length;
      }
    }
  }

  [[gnu::flatten]] void push(Kind kind, std::size_t begin, std::size_t length,
                             bool has_escapes = false) {
    Entry& entry = tape_.emplace_back();  // in place: a copy would wait for its single bytes
    entry.begin = static_cast<std::uint32_t>(begin);
    entry.length = static_cast<std::uint32_t>(length);
    entry.next = static_cast<std::uint32_t>(tape_.size());
    entry.kind = kind;
    entry.has_escapes = has_escapes;
  }

  bool value(bool& needs_value) {
    constexpr std::string_view kNoBool = "Unable to parse JSON Bool: ";
    constexpr std::string_view kNoValue = "Malformed JSON: invalid token in this context ";
    needs_value = false;
    if (tape_.size() > kManyValues + text_.size() / kLeastBytes)
      return failed(
          fmt::format("too many values: the limit is {} plus one for each {} bytes of the document",
                      kManyValues, kLeastBytes),
          at_);
    switch (peek()) {
      case '"':
        return string();
      case '[':
        return open(Kind::Array, ']', needs_value);
      case '{':
        return open(Kind::Object, '}', needs_value);
      case 't':
        return word("true", Kind::True, kNoBool);
      case 'f':
        return word("false", Kind::False, kNoBool);
      case 'n':
        return word("null", Kind::Null, kNoValue);
      default:
        break;
    }
    if (peek() == '-' || is_digit(peek())) return number();
    return failed_at(kNoValue, at_);
  }

  bool word(std::string_view word, Kind kind, std::string_view message) {
    if (text_.substr(at_, word.size()) != word) return failed_at(message, at_);
    push(kind, at_, word.size());
    at_ += word.size();
    return true;
  }

  bool open(Kind kind, char close, bool& needs_value) {
    if (open_.size() >= kDeepest)
      return failed(fmt::format("nested more than {} deep", kDeepest), at_);
    push(kind, at_, 0);
    ++at_;
    skip_blanks();
    if (is_at(close)) {
      ++at_;
      return true;
    }
    open_.push_back(static_cast<std::uint32_t>(tape_.size() - 1));
    needs_value = true;
    return kind == Kind::Array || key();
  }

  bool key() {
    if (!is_at('"')) return failed_at("Malformed JSON: expecting string: ", at_);
    if (!string()) return false;
    const std::size_t behind = at_;
    skip_blanks();
    if (!is_at(':')) return failed_at("Malformed JSON labelled field: ", behind);
    ++at_;
    skip_blanks();
    return true;
  }

  bool after_value(bool& needs_value) {
    const std::size_t behind = at_;
    skip_blanks();
    Entry& container = tape_[open_.back()];
    const bool is_array = container.kind == Kind::Array;
    if (is_at(',')) {
      ++container.length;
      ++at_;
      skip_blanks();
      needs_value = true;
      return is_array || key();
    }
    if (!is_at(is_array ? ']' : '}')) {
      return failed_at(is_array ? "Unable to parse JSON array: unterminated array: "
                                : "Unable to parse JSON object: unterminated sequence: ",
                       behind);
    }
    ++container.length;
    ++at_;
    container.next = static_cast<std::uint32_t>(tape_.size());
    open_.pop_back();
    return true;
  }

  [[gnu::always_inline]] bool string() {
    const std::size_t begin = ++at_;
    bool has_escapes = false;
    for (;;) {
      assert(at_ <= text_.size());
      const char* end = text_.data() + at_;
      while (kIsPlain[static_cast<std::uint8_t>(*end)]) ++end;  // The final NUL is not plain.
      at_ = static_cast<std::size_t>(end - text_.data());
      if (at_ >= text_.size()) {
        return failed_at("Unable to parse JSON String: unterminated String: ", at_);
      }
      if (text_[at_] == '"') break;
      if (text_[at_] != '\\') return failed_at("Illegal unescaped character in string: ", at_);
      has_escapes = true;
      if (!escape()) return false;
    }
    push(Kind::String, begin, at_ - begin, has_escapes);
    ++at_;
    return true;
  }

  bool escape() {
    if (at_ + 1 >= text_.size()) {
      return failed_at("Unable to parse JSON String: unterminated String: ", at_);
    }
    const char c = text_[at_ + 1];
    if (c == 'u') return hex_escape();
    if (c == '\0' || std::strchr("\"\\/bfnrt", c) == nullptr) {
      const std::string_view character = characters(text_.substr(at_ + 1), 1);
      return failed(
          "Unable to parse JSON String: invalid escape char: " + shown_character(character),
          at_ + 2);
    }
    at_ += 2;
    return true;
  }

  bool hex_escape() {
    constexpr std::string_view kMessage = "Unable to parse JSON String: invalid hex: ";
    const std::string_view four = characters(text_.substr(at_ + 2), 4);
    if (utf8_length(four) < 4) return failed_at(kMessage, at_ + 2);
    std::size_t good = 0;
    int code = 0;
    while (good < four.size() && hex_digit(four[good]) >= 0)
      code = code * 16 + hex_digit(four[good++]);
    if (good == 4) {
      at_ += 6;
      return true;
    }
    std::string shown = "[]";
    if (good > 0)
      shown = "[(" + std::to_string(code) + "," + shown_string(four.substr(good)) + ")]";
    return failed(std::string(kMessage) + std::string(characters(shown, kContext)),
                  at_ + 2 + four.size());
  }

  void skip_digits() {
    while (is_digit(peek())) ++at_;
  }

  bool number() {
    const std::size_t begin = at_;
    if (is_at('-')) ++at_;
    if (!is_digit(peek())) {
      return failed_at("Unable to parse JSON Rational: ", std::min(at_ + 1, text_.size()));
    }
    if (is_at('0')) {
      ++at_;
    } else {
      skip_digits();
    }
    bool ends_at_point = false;
    if (is_at('.')) {
      ++at_;
      ends_at_point = !is_digit(peek());
      skip_digits();
    }
    if (!ends_at_point && (is_at('e') || is_at('E'))) {
      ++at_;
      if (is_at('+') || is_at('-')) ++at_;
      if (!is_digit(peek())) return failed_at("Unable to parse JSON exponential: ", at_);
      skip_digits();
    }
    push(Kind::Number, begin, at_ - begin);
    return true;
  }

  std::string_view text_;
  std::vector<Entry>& tape_;
  std::vector<std::uint32_t> open_;
  std::size_t at_ = 0;
  std::string message_;
  std::size_t looked_at_ = 0;
};

}  // namespace

[[gnu::flatten]] Result<std::unique_ptr<Document>> Document::parse(std::string text) {
  if (text.size() >= 0xFFFFFFFFU) return fail("document of 4 GiB or more");
  auto document = std::make_unique<Document>();
  document->text_ = std::move(text);
  // Enough for requests without indentation; what is not used is never touched.
  document->tape_.reserve(document->text_.size() / kLeastBytes + 16);
  Parser parser(document->text_, document->tape_);
  const bool is_good = parser.run();
  const std::size_t bad_byte = first_invalid_utf8(document->text_);
  if (bad_byte != std::string_view::npos && (is_good || bad_byte < parser.looked_at())) {
    return fail(std::string(kBadBytes));
  }
  if (!is_good) return fail(parser.message(), parser.place());
  return document;
}

}  // namespace ballast::ganeti::json

namespace ballast::ganeti {
namespace {

bool is_octal(char c) { return c >= '0' && c <= '7'; }
bool is_hex(char c) { return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }
bool is_name_char(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '\'' ||
         static_cast<unsigned char>(c) >= 0x80;
}
/// Characters that make one operator together with a minus sign.
bool is_symbol(char c) {
  return std::string_view("!@#$%&*+./<=>?\\^|:-~").find(c) != std::string_view::npos;
}

bool is_space(char32_t code) {
  return code == ' ' || (code >= '\t' && code <= '\r') || code == 0xA0 || code == 0x1680 ||
         (code >= 0x2000 && code <= 0x200A) || code == 0x202F || code == 0x205F || code == 0x3000;
}

std::string_view skip_spaces(std::string_view text) {
  for (;;) {
    const std::size_t length = utf8_sequence_length(text);
    if (length == 0 || !is_space(utf8_decode(text))) return text;
    text.remove_prefix(length);
  }
}

template <class Predicate>
std::size_t run_length(std::string_view text, Predicate predicate) {
  const auto end = std::find_if_not(text.begin(), text.end(), predicate);
  return static_cast<std::size_t>(end - text.begin());
}

/// One number at the start of a text: its digits, how to read them, and what follows.
struct Token {
  enum class Kind { Integer, Hex, Octal, Real, NotANumber, Infinity };
  Kind kind = Kind::Integer;
  std::string_view digits;  ///< for Real with point and exponent
  std::string_view rest;
  bool is_negative = false;
};

std::optional<Token> based_token(std::string_view text) {
  if (text.size() < 3 || text[0] != '0') return std::nullopt;
  const char base = text[1];
  const bool hex = base == 'x' || base == 'X';
  if (!hex && base != 'o' && base != 'O') return std::nullopt;
  const std::string_view tail = text.substr(2);
  const std::size_t length = hex ? run_length(tail, is_hex) : run_length(tail, is_octal);
  if (length == 0) return std::nullopt;
  return Token{hex ? Token::Kind::Hex : Token::Kind::Octal, tail.substr(0, length),
               tail.substr(length), false};
}

std::optional<Token> decimal_token(std::string_view text) {
  std::size_t length = run_length(text, is_digit);
  if (length == 0) return std::nullopt;
  bool is_real = false;
  if (length + 1 < text.size() && text[length] == '.' && is_digit(text[length + 1])) {
    is_real = true;
    length += 1 + run_length(text.substr(length + 1), is_digit);
  }
  if (length < text.size() && (text[length] == 'e' || text[length] == 'E')) {
    std::size_t start = length + 1;
    if (start < text.size() && (text[start] == '-' || text[start] == '+')) ++start;
    const std::size_t digits = run_length(text.substr(std::min(start, text.size())), is_digit);
    if (digits > 0) {
      is_real = true;
      length = start + digits;
    }
  }
  return Token{is_real ? Token::Kind::Real : Token::Kind::Integer, text.substr(0, length),
               text.substr(length), false};
}

[[gnu::flatten]] std::optional<Token> unsigned_token(std::string_view text) {
  text = skip_spaces(text);
  if (auto token = based_token(text)) return token;
  if (auto token = decimal_token(text)) return token;
  const std::size_t length = run_length(text, is_name_char);
  const std::string_view name = text.substr(0, length);
  if (name == "NaN") return Token{Token::Kind::NotANumber, {}, text.substr(length), false};
  if (name == "Infinity") return Token{Token::Kind::Infinity, {}, text.substr(length), false};
  return std::nullopt;
}

std::optional<Token> signed_token(std::string_view text) {
  text = skip_spaces(text);
  if (text.empty() || text.front() != '-') return unsigned_token(text);
  text.remove_prefix(1);
  if (!text.empty() && is_symbol(text.front())) return std::nullopt;
  auto token = unsigned_token(text);
  if (token) token->is_negative = true;
  return token;
}

/// Any number of parentheses around a signed number.
std::optional<Token> token_of(std::string_view text) {
  std::size_t depth = 0;
  text = skip_spaces(text);
  while (!text.empty() && text.front() == '(') {
    ++depth;
    text = skip_spaces(text.substr(1));
  }
  auto token = signed_token(text);
  for (; token && depth > 0; --depth) {
    const std::string_view rest = skip_spaces(token->rest);
    if (rest.empty() || rest.front() != ')') return std::nullopt;
    token->rest = rest.substr(1);
  }
  return token;
}

std::unexpected<Error> unreadable(std::string_view label, std::string_view text) {
  return fail(fmt::format("{}: cannot parse string '{}'", label, text));
}

std::unexpected<Error> leftover(std::string_view label, std::string_view text,
                                std::string_view rest) {
  return fail(fmt::format("{}: leftover characters when parsing '{}': '{}'", label, text, rest));
}

unsigned digit_value(char c) {
  if (is_digit(c)) return static_cast<unsigned>(c - '0');
  return static_cast<unsigned>((c | 0x20) - 'a') + 10;
}

std::int64_t wrapped_integer(const Token& token) {
  const unsigned base = token.kind == Token::Kind::Hex     ? 16
                        : token.kind == Token::Kind::Octal ? 8
                                                           : 10;
  std::uint64_t value = 0;
  for (const char c : token.digits) value = value * base + digit_value(c);
  return static_cast<std::int64_t>(token.is_negative ? 0 - value : value);
}

/// Beyond the range of from_chars: Infinity or zero, by strtod, which rounds as well.
double far_value(std::string_view digits) {
  return std::strtod(std::string(digits).c_str(), nullptr);
}

double octal_value(std::string_view digits) {
  std::string bits;
  for (const char c : digits) {
    for (unsigned mask = 4; mask != 0; mask >>= 1U)
      bits += (digit_value(c) & mask) != 0 ? '1' : '0';
  }
  bits.insert(0, (4 - bits.size() % 4) % 4, '0');
  std::string hex = "0x";
  for (std::size_t i = 0; i < bits.size(); i += 4) {
    hex += "0123456789abcdef"[std::strtoul(bits.substr(i, 4).c_str(), nullptr, 2)];
  }
  return far_value(hex);
}

double real_value(const Token& token) {
  switch (token.kind) {
    case Token::Kind::NotANumber:
      return std::numeric_limits<double>::quiet_NaN();
    case Token::Kind::Infinity:
      return std::numeric_limits<double>::infinity();
    case Token::Kind::Hex:
      return far_value("0x" + std::string(token.digits));
    case Token::Kind::Octal:
      return octal_value(token.digits);
    case Token::Kind::Integer:
    case Token::Kind::Real:
      break;
  }
  double value = 0;
  const auto [end, error] =
      number_from_chars(token.digits.data(), token.digits.data() + token.digits.size(), value);
  return error == std::errc() ? value : far_value(token.digits);
}

/// Plain decimal digits, few enough not to wrap: nearly every field.
std::optional<std::int64_t> short_integer(std::string_view text) {
  constexpr std::size_t kSafeDigits = 18;
  if (text.empty() || text.size() > kSafeDigits) return std::nullopt;
  std::int64_t value = 0;
  for (const char c : text) {
    if (!is_digit(c)) return std::nullopt;
    value = value * 10 + (c - '0');
  }
  return value;
}

}  // namespace

Result<std::int64_t> parse_int(std::string_view label, std::string_view text) {
  if (const auto value = short_integer(text)) return *value;
  const auto number = parse_int_prefix(text);
  if (!number) return unreadable(label, text);
  if (!number->rest.empty()) return leftover(label, text, number->rest);
  return number->value;
}

std::optional<IntPrefix> parse_int_prefix(std::string_view text) {
  const std::optional<Token> token = token_of(text);
  if (!token || token->kind == Token::Kind::Real || token->kind == Token::Kind::NotANumber ||
      token->kind == Token::Kind::Infinity) {
    return std::nullopt;
  }
  return IntPrefix{wrapped_integer(*token), token->rest};
}

Result<double> parse_double(std::string_view label, std::string_view text) {
  constexpr std::int64_t kExact = 1LL << 53U;
  if (const auto value = short_integer(text); value && *value <= kExact)
    return static_cast<double>(*value);
  const std::optional<Token> token = token_of(text);
  if (!token) return unreadable(label, text);
  if (!token->rest.empty()) return leftover(label, text, token->rest);
  const double value = real_value(*token);
  return token->is_negative ? -value : value;
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::json {

constexpr std::int64_t kHugeExponent = 1'000'000'000'000;

Decimal decimal_of(std::string_view raw) {
  Decimal result;
  result.is_negative = raw.front() == '-';
  if (result.is_negative) raw.remove_prefix(1);
  const std::size_t e = raw.find_first_of("eE");
  std::string_view power = e == std::string_view::npos ? std::string_view() : raw.substr(e + 1);
  bool is_behind_point = false;
  for (const char c : raw.substr(0, e)) {
    if (c == '.') {
      is_behind_point = true;
      continue;
    }
    if (is_behind_point) --result.exponent;
    if (!result.digits.empty() || c != '0') result.digits += c;
  }
  if (power.empty()) return result;
  const bool is_small = power.front() == '-';
  if (is_small || power.front() == '+') power.remove_prefix(1);
  std::int64_t exponent = 0;
  for (const char c : power) exponent = std::min(kHugeExponent, exponent * 10 + (c - '0'));
  result.exponent += is_small ? -exponent : exponent;
  return result;
}

}  // namespace ballast::ganeti::json
