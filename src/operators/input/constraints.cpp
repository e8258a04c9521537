// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/constraints.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>
#include <mutex>
#include <optional>
#include <regex>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"

namespace ballast::operators {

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

std::string described_value(const doc::Tree& value) {
  if (value.is_null()) return "null";
  if (!value.is_scalar()) return fmt::format("a {}", to_string(value.kind()));
  if (!is_quotable(value.text())) return value.as_string() ? "a string" : "a number";
  if (value.as_string()) return "the string " + quoted(value.text());
  return fmt::format("the {} {}", value.as_bool() ? "boolean" : "number", value.text());
}

std::string list_key_of(const doc::Tree& item, const Schema& list) {
  if (list.constraints.is_set) return doc::emit_json(item);
  std::string key;
  for (const std::string& name : list.constraints.item_keys) {
    const Schema::Field* field = find_by(list.element->fields, name, &Schema::Field::name);
    const doc::Tree& value = value_at(item, {name});
    if (field == nullptr || (value.is_null() && field->is_required)) return "";
    key += value.is_null() ? field->schema->constraints.default_text : value.text();
    key += '\n';
  }
  return key;
}

namespace {

/// None if ECMAScript rejects the pattern, or reads it differently than the API server's RE2.
std::optional<std::regex> compiled_pattern(const std::string& pattern) {
  for (const char* escape : {"\\A", "\\C", "\\P", "\\Q", "\\a", "\\p", "\\z"}) {
    if (pattern.contains(escape)) return std::nullopt;
  }
  try {
#ifdef __GLIBCXX__
    // The default matcher backtracks, so a user's CRD could make it take exponential time.
    return std::regex(pattern, std::regex::ECMAScript | std::regex_constants::__polynomial);
#else
    return std::regex(pattern);
#endif
  } catch (const std::regex_error&) {
    return std::nullopt;
  }
}

/// True if that cannot be decided.
bool matches_pattern(const std::string& pattern, const std::string& text) {
  // A search takes quadratic time.
  constexpr std::size_t kLongestText = 2048;
  if (pattern.empty() || text.size() > kLongestText) return true;
  static std::map<std::string, std::optional<std::regex>> cache;
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  const auto [entry, is_new] = cache.try_emplace(pattern);
  if (is_new) entry->second = compiled_pattern(pattern);
  return !entry->second || std::regex_search(text, *entry->second);
}

bool is_base64(std::string_view text) {
  const std::string_view digits = text.substr(0, text.find_last_not_of('=') + 1);
  return !text.empty() && text.size() % 4 == 0 && text.size() - digits.size() <= 2 &&
         std::ranges::all_of(
             digits, [](unsigned char c) { return std::isalnum(c) != 0 || c == '+' || c == '/'; });
}

std::string expected_quantity(const doc::Tree& value) {
  if (value.kind() != doc::Tree::Kind::Float)
    return kube::parse_quantity(value.text()) ? "" : "a quantity such as 500m or 2Gi";
  // kubectl sends 2.0 as 2.
  const double number = value.as_double().value_or(0);
  const bool is_whole = std::isfinite(number) && std::trunc(number) == number;
  return is_whole ? "" : "a whole number, or a quantity in quotes";
}

/// What the schema expects instead of the scalar `value`; empty if it is valid.
std::string expected_value(const doc::Tree& value, const Schema& schema) {
  const std::string& text = value.text();
  const Constraints& constraints = schema.constraints;
  const auto number = value.as_int();
  if (schema.type == Schema::Type::Integer &&
      (!number || *number < schema.least || *number > schema.most))
    return fmt::format("a number from {} to {}", schema.least, schema.most);
  if (schema.type == Schema::Type::Quantity) return expected_quantity(value);
  if (schema.type != Schema::Type::String) return "";

  std::vector<std::string_view> choices = split(schema.choices, '|');
  if (!choices.empty() && !contains(choices, text)) {
    std::erase(choices, "");
    if (choices.size() > 2) return fmt::format("one of {}", fmt::join(choices, ", "));
    return fmt::format("{}", fmt::join(choices, " or "));
  }
  if (constraints.format == "byte" && !is_base64(text)) return "base64";
  if (constraints.format == "date-time" && !kube::parse_time(text))
    return "a time such as 2026-03-01T12:00:00Z";
  if (matches_pattern(constraints.pattern, text)) return "";
  if (!constraints.pattern_in_words.empty()) return constraints.pattern_in_words;
  return fmt::format("a match of the pattern {}", constraints.pattern);
}

std::string value_advice(const doc::Tree& value, const Schema& schema) {
  if (schema.type == Schema::Type::Quantity) return kube::quantity_advice(value.text());
  return did_you_mean(value.text(), split(schema.choices, '|'));
}

/// Empty if the size is allowed.
std::string size_problem(const doc::Tree& value, const Constraints& constraints) {
  const auto is_present = [](const doc::Tree::Entry& entry) { return !entry.second.is_null(); };
  const std::size_t size =
      utf8_length(value.text()) + value.items().size() +
      static_cast<std::size_t>(std::ranges::count_if(value.entries(), is_present));
  const std::size_t limit = std::min(std::max(size, constraints.least_size), constraints.most_size);
  if (size == limit) return "";
  std::string_view unit = "character";
  if (value.is_list()) unit = "item";
  if (value.is_map()) unit = "key";
  return fmt::format("expected at {} {}, found {}", size > limit ? "most" : "least",
                     counted(limit, unit), size);
}

void add_duplicates(const doc::Tree& list, const Schema& schema, const std::string& path,
                    std::vector<Violation>& found) {
  const std::vector<std::string>& names = schema.constraints.item_keys;
  std::map<std::string, std::size_t> first_with_key;
  for (std::size_t i = 0; i < list.items().size(); ++i) {
    const doc::Tree& item = list.items()[i];
    const std::string key = list_key_of(item, schema);
    if (key.empty()) continue;
    const auto [first, is_new] = first_with_key.try_emplace(key, i);
    if (is_new) continue;
    found.push_back({Violation::Kind::Duplicate, fmt::format("{}[{}]", path, i),
                     fmt::format("item {} of the list has the same {}; remove one of the two",
                                 first->second, names.empty() ? "value" : join(names, " and ")),
                     item.place(), FreeText(key)});
  }
}

}  // namespace

std::vector<Violation> unmet_constraints(const doc::Tree& value, const Schema& schema,
                                         const std::string& path) {
  std::vector<Violation> found;
  if (std::string problem = size_problem(value, schema.constraints); !problem.empty()) {
    found.push_back(
        {Violation::Kind::Size, path, std::move(problem), value.place(), FreeText(value.text())});
  } else if (const std::string valid = expected_value(value, schema); !valid.empty()) {
    // The type is right, so a value that may not be shown leaves nothing to say.
    const std::string seen = is_quotable(value.text()) ? ", found " + described_value(value) : "";
    found.push_back({Violation::Kind::Value, path,
                     fmt::format("expected {}{}{}", valid, seen, value_advice(value, schema)),
                     value.place(), FreeText(value.text())});
  }
  add_duplicates(value, schema, path, found);
  return found;
}

}  // namespace ballast::operators
