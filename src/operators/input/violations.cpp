// SPDX-License-Identifier: BSD-2-Clause
// Compares a value with its schema, as the API server does.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/operators/input/schema.hpp"

namespace ballast::operators {
namespace {

/// What the schema expects instead of `value`; empty if the type is right.
std::string_view expected_type(const doc::Tree& value, const Schema& schema) {
  using Node = doc::Tree::Kind;
  const bool is_string = value.kind() == Node::String;
  const bool is_integer = value.kind() == Node::Integer;
  switch (schema.type) {
    case Schema::Type::Any:
      return "";
    case Schema::Type::String:
      return is_string ? "" : "a string";
    case Schema::Type::Boolean:
      return value.kind() == Node::Bool ? "" : "true or false";
    case Schema::Type::Integer:
      return is_integer ? "" : "a whole number";
    case Schema::Type::IntOrString:
      return is_integer || is_string ? "" : "a whole number or a string";
    case Schema::Type::Quantity:
      return is_string || value.as_double() ? "" : "a quantity";
    case Schema::Type::Number:
      return value.as_double() ? "" : "a number";
    case Schema::Type::List:
      return value.is_list() ? "" : "a list";
    case Schema::Type::Map:
      return value.is_map() ? "" : "a mapping";
    case Schema::Type::Object:
      return value.is_map() || (value.is_list() && schema.element != nullptr) ? "" : "a mapping";
  }
  return "";
}

/// What the schema expects instead of `value`, which has the right type; empty if it is valid.
std::string expected_value(const doc::Tree& value, const Schema& schema) {
  const auto number = value.as_int();
  if (schema.type == Schema::Type::Integer &&
      (!number || *number < schema.least || *number > schema.most))
    return fmt::format("a number from {} to {}", schema.least, schema.most);
  if (schema.type == Schema::Type::Quantity) {
    if (value.kind() == doc::Tree::Kind::Float) return "a whole number, or a quantity in quotes";
    return kube::parse_quantity(value.text()) ? "" : "a quantity such as 500m or 2Gi";
  }
  std::vector<std::string_view> choices = split(schema.choices, '|');
  if (choices.empty() || contains(choices, value.text())) return "";
  std::erase(choices, "");
  return fmt::format("{}", fmt::join(choices, " or "));
}

std::string described(const doc::Tree& value) {
  if (value.is_null()) return "null";
  if (!value.is_scalar()) return fmt::format("a {}", to_string(value.kind()));
  if (value.as_string()) return "the string " + quoted(value.text());
  return fmt::format("the {} {}", value.as_bool() ? "boolean" : "number", value.text());
}

class Validator {
 public:
  std::vector<Violation> found;

  void check(const doc::Tree& value, const Schema& schema, const std::string& path) {
    if (schema.type == Schema::Type::Any) return;
    if (const std::string_view type = expected_type(value, schema); !type.empty()) {
      const bool lacks_quotes =
          schema.type == Schema::Type::String && value.is_scalar() && !value.is_null();
      found.push_back({lacks_quotes ? Violation::Kind::Unquoted : Violation::Kind::Type, path,
                       fmt::format("expected {}, found {}{}", type, described(value),
                                   lacks_quotes ? "; put the value in quotes" : ""),
                       value.place()});
    } else if (value.is_map()) {
      check_entries(value, schema, path.empty() ? path : path + ".");
    } else if (value.is_list()) {
      for (std::size_t i = 0; i < value.items().size(); ++i)
        check(value.items()[i], *schema.element, fmt::format("{}[{}]", path, i));
    } else if (const std::string valid = expected_value(value, schema); !valid.empty()) {
      found.push_back({Violation::Kind::Value, path,
                       fmt::format("expected {}, found {}", valid, described(value)),
                       value.place()});
    }
  }

 private:
  void check_entries(const doc::Tree& map, const Schema& schema, const std::string& prefix) {
    for (const auto& [key, value] : map.entries()) {
      if (value.is_null()) continue;
      if (const Schema* field = schema.find(key)) {
        check(value, *field, prefix + key);
        continue;
      }
      found.push_back({Violation::Kind::Unknown, prefix + key,
                       "the CRD has no such field" +
                           did_you_mean(key, mapped(schema.fields, &Schema::Field::name)),
                       value.key_place()});
    }
    for (const Schema::Field& field : schema.fields) {
      if (!field.is_required || !value_at(map, {field.name}).is_null()) continue;
      found.push_back({Violation::Kind::Missing, prefix + std::string(field.name),
                       "the CRD requires this field", map.place()});
    }
  }
};

}  // namespace

std::vector<Violation> violations(const doc::Tree& value, const Schema& schema,
                                  const std::string& path) {
  Validator validator;
  if (!value.is_null()) validator.check(value, schema, path);
  return std::move(validator.found);
}

std::vector<Violation> object_violations(const doc::Tree& object, const Schema& spec) {
  auto found = violations(value_at(object, {"metadata"}), schema_named("Metadata"), "metadata");
  // The schema lists only the metadata that people write.
  std::erase_if(found, [](const Violation& one) { return !one.is_wrong_type(); });
  append_all(found, violations(value_at(object, {"spec"}), spec, "spec"));
  return found;
}

}  // namespace ballast::operators
