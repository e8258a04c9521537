// SPDX-License-Identifier: BSD-2-Clause
#include "doc/json_tokens.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>

namespace ballast::doc {
namespace {

const char* after_spaces(const char* at, const char* end) {
  while (at != end && *at == ' ') ++at;
  return at;
}

/// How far the parser has come.
struct ReadProgress {
  const char* end = nullptr;      ///< of the text
  const char* reached = nullptr;  ///< behind the last byte that the parser has read
  std::size_t skipped = 0;        ///< the bytes of indentation that it has not seen
};

/// The SAX interface has no positions, so this iterator records them. It also shortens indentation
/// to one space, because that is most of what kubectl prints. No string has a line break.
struct TrackedIterator {
  using iterator_category = std::input_iterator_tag;  // NOLINT(readability-identifier-naming)
  using value_type = char;                            // NOLINT(readability-identifier-naming)
  using difference_type = std::ptrdiff_t;             // NOLINT(readability-identifier-naming)
  using pointer = const char*;                        // NOLINT(readability-identifier-naming)
  using reference = const char&;                      // NOLINT(readability-identifier-naming)

  const char* at;
  ReadProgress* progress;

  const char& operator*() const { return *at; }
  TrackedIterator& operator++() {
    // A value does not start with a space, so there is a byte before this one.
    const bool is_indentation = *at == ' ' && at[-1] == '\n';
    const char* next = at + 1;
    at = is_indentation ? after_spaces(next, progress->end) : next;
    progress->skipped += static_cast<std::size_t>(at - next);
    progress->reached = at;
    return *this;
  }
  bool operator==(const TrackedIterator& other) const { return at == other.at; }
};

/// The library's reason, without its own position and without the text that it quotes.
std::string syntax_message(const nlohmann::json::exception& error, const std::string& last_read) {
  constexpr int kNumberOverflow = 406;
  if (error.id == kNumberOverflow) return "invalid JSON: the number is too large";

  std::string reason = error.what();
  const std::string quotation = fmt::format("; last read: '{}'", last_read);
  if (const std::size_t at = reason.find(quotation); at != std::string::npos)
    reason.erase(at, quotation.size());
  constexpr std::string_view kLead = " - ";
  return "invalid JSON: " + reason.substr(reason.find(kLead) + kLead.size());
}

class JsonSax {
 public:
  using Kind = JsonToken::Kind;

  JsonSax(const Source& source, JsonHandler& handler)
      : source_(source),
        handler_(handler),
        end_(source.text().data() + source.text().size()),
        next_(source.text().data()),
        line_start_(next_) {}

  Status read_value() {
    value_start_ = next_;
    progress_ = {.end = end_};
    nlohmann::json::sax_parse(TrackedIterator{next_, &progress_}, TrackedIterator{end_, &progress_},
                              this, nlohmann::json::input_format_t::json, false);
    return status_;
  }

  /// Skips the white space and the byte order marks between two values.
  bool has_more() {
    while (true) {
      skip_while([](char c) { return c == ' ' || c == '\t' || c == '\r'; });
      if (!std::string_view(next_, end_).starts_with(kByteOrderMark)) return next_ != end_;
      next_ += kByteOrderMark.size();
    }
  }

  [[nodiscard]] Error error_here(std::string message) const {
    return {std::move(message), source_.place_at(offset(next_))};
  }

  // nlohmann_json calls the functions below.

  bool null() { return pass(Kind::Null); }
  bool boolean(bool value) { return pass(value ? Kind::True : Kind::False); }
  bool number_unsigned(std::uint64_t value) { return pass_number(fmt::format_int(value).size()); }
  /// Only for a number with a minus sign, which "-0" has too.
  bool number_integer(std::int64_t value) {
    return pass_number(fmt::format_int(value).size() + (value == 0 ? 1 : 0));
  }
  /// Also for an integer that exceeds 64 bits.
  bool number_float(double /*value*/, const std::string& text) {
    const bool is_whole = text.find_first_not_of("-0123456789") == std::string::npos;
    return pass_number(text.size(), is_whole ? Kind::Integer : Kind::Float);
  }
  bool string(const std::string& text) { return pass(Kind::String, text); }
  bool key(const std::string& text) { return pass(Kind::Key, text); }
  bool start_object(std::size_t /*size*/) { return pass(Kind::Map); }
  bool start_array(std::size_t /*size*/) { return pass(Kind::List); }
  bool end_object() { return pass(Kind::End); }
  bool end_array() { return pass(Kind::End); }
  static bool binary(const nlohmann::json::binary_t& /*bytes*/) { return false; }

  bool parse_error(std::size_t bytes_read, const std::string& last_read,
                   const nlohmann::json::exception& error) {
    // If the first token is wrong, the text is in another format, so the error is at its start.
    const std::size_t at =
        offset(value_start_) + (next_ == value_start_ ? 0 : bytes_read - 1 + progress_.skipped);
    status_ = fail(syntax_message(error, last_read),
                   source_.place_at(std::min(at, source_.text().size())));
    return false;
  }

 private:
  [[nodiscard]] std::size_t offset(const char* at) const {
    return static_cast<std::size_t>(at - source_.text().data());
  }

  /// Also skips and counts line breaks, which no token contains.
  template <class Predicate>
  void skip_while(Predicate is_skipped) {
    const char* at = next_;
    while (at != end_ && (is_skipped(*at) || *at == '\n')) {
      if (*at++ != '\n') continue;
      ++line_;
      line_start_ = at;
      at = after_spaces(at, end_);
    }
    next_ = at;
  }

  /// Moves to the start of the token that the parser has just accepted.
  Position find_token() {
    skip_while([](char c) { return c == ' ' || c == ',' || c == ':' || c == '\t' || c == '\r'; });
    return {line_, static_cast<std::uint32_t>(next_ - line_start_ + 1)};
  }

  bool pass(Kind kind, std::string_view text = {}) {
    const Position position = find_token();
    next_ = progress_.reached;
    return deliver({kind, text, position});
  }

  /// The parser has read one byte beyond a number.
  bool pass_number(std::size_t length, Kind kind = Kind::Integer) {
    const Position position = find_token();
    const std::string_view digits(next_, length);
    next_ += length;
    return deliver({kind, digits, position});
  }

  bool deliver(const JsonToken& token) {
    Status taken = handler_.take(token);
    if (taken) return true;
    status_ = std::move(taken);
    return false;
  }

  const Source& source_;
  JsonHandler& handler_;
  const char* end_;
  const char* next_;  ///< behind the last token
  const char* line_start_;
  const char* value_start_ = nullptr;
  ReadProgress progress_;
  std::uint32_t line_ = 1;
  Status status_;
};

}  // namespace

Status read_json(const Source& source, JsonValues values, JsonHandler& handler) {
  JsonSax sax(source, handler);
  for (bool is_first = true;; is_first = false) {
    const bool is_needed = is_first && values == JsonValues::One;
    if (!sax.has_more() && !is_needed) return {};
    if (!is_first && values == JsonValues::One)
      return fail(sax.error_here("invalid JSON: expected the end of the text after one value"));
    if (Status status = sax.read_value(); !status) return status;
  }
}

}  // namespace ballast::doc
