// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/json_fault.hpp"

#include <fmt/format.h>

#include <tuple>
#include <utility>
#include <vector>

#include "core/terminal_text.hpp"
#include "doc/json_tokens.hpp"

namespace ballast::kubectl {
namespace {

/// Follows the keys up to a column of the one line that the object has.
class FieldTracker : public doc::JsonHandler {
 public:
  explicit FieldTracker(std::size_t column) : column_(column) {}

  Status take(const doc::JsonToken& token) override {
    using Kind = doc::JsonToken::Kind;
    if (token.position.column > column_) return fail("the fault is behind");
    if (token.kind == Kind::Map || token.kind == Kind::List) keys_.emplace_back();
    if (token.kind == Kind::End) keys_.pop_back();
    if (token.kind == Kind::Key) keys_.back() = token.text;
    if (token.kind == Kind::String && keys_.size() == 2 && keys_.front() == "metadata") {
      if (keys_.back() == "name") name_ = token.text;
      if (keys_.back() == "namespace") namespace_ = std::string(token.text) + "/";
    }
    return {};
  }

  [[nodiscard]] std::string place() const {
    std::string text = name_.empty() ? "an object" : namespace_ + name_;
    std::string_view separator = ", at ";
    for (const std::string& key : keys_) {
      if (!key.empty()) text.append(std::exchange(separator, ".")).append(key);
    }
    return visible(text);
  }

 private:
  std::size_t column_;
  std::vector<std::string> keys_;  ///< the last key of each open container; empty for a list
  std::string name_;
  std::string namespace_;
};

}  // namespace

std::string json_fault(std::string_view object) {
  const auto parsed = doc::parse_json(object, "");
  if (parsed) return "an item is not a single object";
  FieldTracker tracker(parsed.error().place.column);
  std::ignore = doc::read_json(doc::Source(object, ""), doc::JsonValues::One, tracker);
  return fmt::format("{}: {}", tracker.place(), parsed.error().message);
}

}  // namespace ballast::kubectl
