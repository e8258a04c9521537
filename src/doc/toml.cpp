// SPDX-License-Identifier: BSD-2-Clause
#include "doc/toml.hpp"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <sstream>

#include "core/strings.hpp"

namespace ballast::doc {

namespace {

Result<Tree> tree_of(const toml::node& node, std::size_t depth) {
  if (depth > kMaxNesting) return fail(fmt::format("nested deeper than {} levels", kMaxNesting));
  if (const toml::table* table = node.as_table()) {
    Tree map = Tree::map();
    for (const auto& [key, value] : *table) {
      auto child = tree_of(value, depth + 1);
      if (!child) return child;
      map.entries().emplace_back(key.str(), std::move(*child));
    }
    return map;
  }
  if (const toml::array* array = node.as_array()) {
    Tree list = Tree::list();
    for (const toml::node& item : *array) {
      auto child = tree_of(item, depth + 1);
      if (!child) return child;
      list.items().push_back(std::move(*child));
    }
    return list;
  }
  if (const auto* value = node.as_string()) return Tree::string(value->get());
  if (const auto* value = node.as_integer()) return Tree::integer(value->get());
  if (const auto* value = node.as_boolean()) return Tree::boolean(value->get());
  if (const auto* value = node.as_floating_point())
    return Tree::floating(fmt::format("{:#}", value->get()));
  std::ostringstream text;
  text << toml::node_view<const toml::node>(node);
  return Tree::string(text.str());
}

/// Appends the TOML value of `tree`, unless it is null.
void append_value(const Tree& tree, toml::array& into);

toml::table toml_table_of(const Tree& map) {
  toml::table table;
  for (const auto& [key, value] : map.entries()) {
    toml::array holder;
    append_value(value, holder);
    if (!holder.empty()) table.insert(key, std::move(holder.front()));
  }
  return table;
}

void append_value(const Tree& tree, toml::array& into) {
  if (tree.is_map()) {
    into.push_back(toml_table_of(tree));
  } else if (tree.is_list()) {
    toml::array items;
    for (const Tree& item : tree.items()) append_value(item, items);
    into.push_back(std::move(items));
  } else if (const auto flag = tree.as_bool()) {
    into.push_back(*flag);
  } else if (const auto integer = tree.as_int()) {
    into.push_back(*integer);
  } else if (const auto number = tree.as_double()) {
    into.push_back(*number);
  } else if (!tree.is_null()) {
    into.push_back(tree.text());
  }
}

}  // namespace

Result<Tree> parse_toml(std::string_view text) {
  // toml++ does not limit the depth of dotted keys, and destroys its tables recursively.
  constexpr std::ptrdiff_t kMostDots = 2000;
  for (const std::string_view line : split(text, '\n')) {
    if (std::ranges::count(line, '.') > kMostDots)
      return fail(fmt::format("a line contains more than {} dots", kMostDots));
  }
  try {
    return tree_of(toml::parse(text), 0);
  } catch (const toml::parse_error& error) {
    // toml++ ends a description with the text that it saw, which may be a password.
    const std::string_view description = error.description();
    return fail(fmt::format("line {}: {}", error.source().begin.line,
                            description.substr(0, description.find(", saw '"))));
  }
}

std::string emit_toml(const Tree& table) {
  const toml::table root = toml_table_of(table);
  if (root.empty()) return {};
  std::ostringstream text;
  text << toml::toml_formatter(root, toml::format_flags::allow_unicode_strings) << '\n';
  return text.str();
}

}  // namespace ballast::doc
