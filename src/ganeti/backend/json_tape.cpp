// SPDX-License-Identifier: BSD-2-Clause
// Builds a json::Document from the tokens of JSON text.
#include <fmt/format.h>

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "doc/json_tokens.hpp"
#include "ganeti/backend/json.hpp"

namespace ballast::ganeti::json {

class TapeWriter : public doc::JsonHandler {
 public:
  TapeWriter(const doc::Source& source, Document& document)
      : source_(source),
        tape_(document.tape_),
        scalars_(document.scalars_),
        most_entries_(kManyValues + source.text().size() / kLeastBytes) {
    // This is enough for a request without indentation. Pages that stay unused cost nothing.
    tape_.reserve(source.text().size() / kLeastBytes);
    scalars_.reserve(source.text().size());
  }

  [[gnu::flatten]] Status take(const doc::JsonToken& token) override {
    if (token.kind == Token::End) {
      tape_[open_.back()].next = static_cast<std::uint32_t>(tape_.size());
      open_.pop_back();
      return {};
    }
    const bool is_container = token.kind == Token::List || token.kind == Token::Map;
    if (tape_.size() > most_entries_ || (is_container && open_.size() == kDeepest))
      return over_limit(token);

    if (!open_.empty() && token.kind != Token::Key) ++tape_[open_.back()].length;
    if (is_container) open_.push_back(static_cast<std::uint32_t>(tape_.size()));
    Entry& entry = tape_.emplace_back();
    entry.begin = static_cast<std::uint32_t>(scalars_.size());
    entry.length = static_cast<std::uint32_t>(token.text.size());
    entry.next = static_cast<std::uint32_t>(tape_.size());
    entry.kind = kind_of(token.kind);
    scalars_ += token.text;
    return {};
  }

 private:
  using Token = doc::JsonToken::Kind;

  // These limits keep the memory in proportion to the text.
  static constexpr std::size_t kDeepest = 1'000'000;
  static constexpr std::size_t kManyValues = 1'000'000;
  static constexpr std::size_t kLeastBytes = 8;  ///< for each further value

  static Kind kind_of(Token token) {
    switch (token) {
      case Token::False:
        return Kind::False;
      case Token::True:
        return Kind::True;
      case Token::Integer:
      case Token::Float:
        return Kind::Number;
      case Token::String:
      case Token::Key:
        return Kind::String;
      case Token::List:
        return Kind::Array;
      case Token::Map:
        return Kind::Object;
      default:
        return Kind::Null;
    }
  }

  [[nodiscard, gnu::noinline]] Status over_limit(const doc::JsonToken& token) const {
    const Place place = source_.place(token.position);
    if (tape_.size() <= most_entries_)
      return fail(fmt::format("nested more than {} deep", kDeepest), place);
    return fail(
        fmt::format("too many values: the limit is {} plus one for each {} bytes of the document",
                    kManyValues, kLeastBytes),
        place);
  }

  const doc::Source& source_;
  std::vector<Entry>& tape_;
  std::string& scalars_;
  std::size_t most_entries_;
  std::vector<std::uint32_t> open_;  ///< the containers whose end has not come yet
};

Result<std::unique_ptr<Document>> Document::parse(std::string_view text) {
  if (text.size() >= std::numeric_limits<std::uint32_t>::max())
    return fail("the document exceeds the limit of 4 GiB", {"", 1, 1});
  auto document = std::make_unique<Document>();
  const doc::Source source(text, "");
  TapeWriter writer(source, *document);
  if (const Status status = doc::read_json(source, doc::JsonValues::One, writer); !status)
    return fail(status.error());
  return document;
}

std::string with_position(const Error& error) {
  return fmt::format("line {}, column {}: {}", error.place.line, error.place.column, error.message);
}

}  // namespace ballast::ganeti::json
