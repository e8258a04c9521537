// SPDX-License-Identifier: BSD-2-Clause
// Reads the notation of crd_schemas.hpp.
#include "ballast/operators/input/schema.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <limits>
#include <map>
#include <stdexcept>

#include "ballast/core/find.hpp"
#include "crd_schemas.hpp"

namespace ballast::operators {
namespace {

class SchemaTable {
 public:
  SchemaTable() {
    using Type = Schema::Type;
    using Int = std::numeric_limits<std::int32_t>;
    using Long = std::numeric_limits<std::int64_t>;
    named_ = {{"any", keep({Type::Any})},
              {"string", &string_},
              {"bool", keep({Type::Boolean})},
              {"number", keep({Type::Number})},
              {"scalar", keep({Type::IntOrString})},
              {"quantity", keep({Type::Quantity})},
              {"int", keep({Type::Integer, Int::min(), Int::max()})},
              {"long", keep({Type::Integer, Long::min(), Long::max()})},
              {"count", keep({Type::Integer, 0, Int::max()})},
              {"positive", keep({Type::Integer, 1, Int::max()})},
              {"port", keep({Type::Integer, 1, 65535})}};
    for (const std::string_view text : {kCrdSchemas, kOtherSchemas, kMappingSchemas}) {
      for (rest_ = text; skip_spaces();) {
        const Schema::Field type = read_field();
        named_.emplace(type.name, type.schema);
      }
    }
  }

  [[nodiscard]] const Schema& named(std::string_view name) const {
    return *named_.at(named_.contains(name) ? name : "any");
  }

 private:
  const Schema* keep(Schema schema) { return &schemas_.emplace_back(std::move(schema)); }

  /// Returns false at the end of the text.
  bool skip_spaces() {
    while (take(' ') || take('\n')) {
    }
    return !rest_.empty();
  }

  bool take(char c) {
    const bool is_next = rest_.starts_with(c);
    if (is_next) rest_.remove_prefix(1);
    return is_next;
  }

  std::string_view read_word() {
    const auto ends_word = [](char c) {
      return c == ' ' || c == '\n' || c == '!' || c == ':' || c == ')';
    };
    const std::string_view word(rest_.begin(), std::ranges::find_if(rest_, ends_word));
    if (word.empty()) throw std::logic_error(fmt::format("schema syntax at {:.40}", rest_));
    rest_.remove_prefix(word.size());
    return word;
  }

  Schema::Field read_field() {
    const std::string_view name = read_word();
    const bool is_required = take('!');
    return {name, take(':') ? read_type() : &string_, is_required};
  }

  const Schema* read_type() {
    if (take('[')) return keep({.type = Schema::Type::List, .element = read_type()});
    if (take('{')) return keep({.type = Schema::Type::Map, .element = read_type()});
    if (take('(')) return read_object();
    if (take('*')) {
      const Schema* object = read_type();
      return keep({.type = Schema::Type::Object, .element = object, .fields = object->fields});
    }
    const std::string_view word = read_word();
    if (word.find('|') == std::string_view::npos) return named_.at(word);
    return keep({.type = Schema::Type::String, .choices = word});
  }

  const Schema* read_object() {
    Schema object{Schema::Type::Object};
    if (take('+')) object.fields = read_type()->fields;
    while (skip_spaces() && !take(')')) {
      const Schema::Field field = read_field();
      Schema::Field* inherited = find_by(object.fields, field.name, &Schema::Field::name);
      if (inherited != nullptr) {
        *inherited = field;
      } else {
        object.fields.push_back(field);
      }
    }
    return keep(std::move(object));
  }

  Schema string_{Schema::Type::String};  ///< the type of most fields
  std::string_view rest_;
  std::deque<Schema> schemas_;  ///< a deque does not move its elements
  std::map<std::string_view, const Schema*> named_;
};

}  // namespace

const Schema* Schema::find(std::string_view key) const {
  if (type == Type::Map) return element;
  const Field* field = find_by(fields, key, &Field::name);
  return field == nullptr ? nullptr : field->schema;
}

const Schema& schema_named(std::string_view name) {
  static const SchemaTable kTable;
  return kTable.named(name);
}

}  // namespace ballast::operators
