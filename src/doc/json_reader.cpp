// SPDX-License-Identifier: BSD-2-Clause
// Builds trees from the tokens of JSON text.
#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "doc/json_tokens.hpp"
#include "doc/reader.hpp"
#include "doc/tree.hpp"

namespace ballast::doc {
namespace {

class JsonTreeBuilder : public JsonHandler {
 public:
  explicit JsonTreeBuilder(const Source& source) : source_(source) {}

  std::vector<Tree> documents() { return std::move(documents_); }

  Status take(const JsonToken& token) override {
    using Kind = JsonToken::Kind;
    if (token.kind == Kind::Key) return add_key(token);
    if (token.kind == Kind::End) {
      close();
      return {};
    }
    if (++values_ > max_values(source_.text().size()))
      return fail(too_many(source_.place(token.position)));
    if (token.kind == Kind::List || token.kind == Kind::Map) return open(token);
    add(scalar_of(token), token.position);
    return {};
  }

 private:
  /// A list or a map whose end has not come yet. Its vectors are reused for the next one at the
  /// same depth, and each finished container gets a vector of exactly its size.
  struct Container {
    bool is_map = false;
    Position start;
    Position key;  ///< of the last entry
    std::vector<Tree> items;
    std::vector<Tree::Entry> entries;
    KeySet keys;
  };

  static Tree scalar_of(const JsonToken& token) {
    using Kind = JsonToken::Kind;
    switch (token.kind) {
      case Kind::False:
      case Kind::True:
        return Tree::boolean(token.kind == Kind::True);
      case Kind::Integer:
        return Tree::integer(std::string(token.text == "-0" ? "0" : token.text));
      case Kind::Float:
        return Tree::floating(std::string(token.text));
      case Kind::String:
        return Tree::string(std::string(token.text));
      default:
        return {};
    }
  }

  template <class Element>
  static std::vector<Element> drained(std::vector<Element>& elements) {
    std::vector<Element> exact(std::make_move_iterator(elements.begin()),
                               std::make_move_iterator(elements.end()));
    elements.clear();
    return exact;
  }

  Status open(const JsonToken& token) {
    if (depth_ == kMaxNesting) return fail(too_deep(source_.place(token.position)));
    if (depth_ == containers_.size()) containers_.emplace_back();
    Container& container = containers_[depth_++];
    container.is_map = token.kind == JsonToken::Kind::Map;
    container.start = token.position;
    container.keys = {};
    return {};
  }

  void close() {
    Container& container = containers_[--depth_];
    add(container.is_map ? Tree::map(drained(container.entries))
                         : Tree::list(drained(container.items)),
        container.start);
  }

  Status add_key(const JsonToken& token) {
    Container& map = containers_[depth_ - 1];
    if (!map.keys.add(map.entries, token.text)) {
      const auto first = std::ranges::find(map.entries, token.text, &Tree::Entry::first);
      return fail(duplicate_key(source_, token.text, token.position, first->second));
    }
    map.entries.emplace_back().first = token.text;
    map.key = token.position;
    return {};
  }

  void add(Tree node, Position start) {
    Container* parent = depth_ == 0 ? nullptr : &containers_[depth_ - 1];
    const bool has_key = parent != nullptr && parent->is_map;
    node.set_origin(source_.file(), start, has_key ? parent->key : Position{});
    if (has_key) {
      parent->entries.back().second = std::move(node);
    } else if (parent != nullptr) {
      parent->items.push_back(std::move(node));
    } else if (!node.is_null()) {
      documents_.push_back(std::move(node));
    }
  }

  const Source& source_;
  std::vector<Container> containers_;
  std::size_t depth_ = 0;
  std::size_t values_ = 0;
  std::vector<Tree> documents_;
};

}  // namespace

Result<std::vector<Tree>> parse_json(std::string_view text, const std::string& file) {
  const Source source(text, file);
  JsonTreeBuilder builder(source);
  if (const Status status = read_json(source, JsonValues::Any, builder); !status)
    return fail(status.error());
  return builder.documents();
}

}  // namespace ballast::doc
