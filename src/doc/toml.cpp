// SPDX-License-Identifier: BSD-2-Clause
#include "doc/toml.hpp"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <chrono>
#include <sstream>
#include <vector>

#include "core/json_writer.hpp"
#include "core/strings.hpp"
#include "doc/reader.hpp"
#include "doc/toml_node.hpp"

namespace ballast::doc {

namespace {

/// The offset behind the string or the comment that starts at `at`.
std::size_t end_of_toml_text(std::string_view text, std::size_t at) {
  const char quote = text[at];
  if (quote == '#') return std::min(text.find('\n', at), text.size());

  const std::string triple(3, quote);
  const std::string_view mark = text.substr(at, text.substr(at).starts_with(triple) ? 3 : 1);
  for (at += mark.size(); at < text.size(); ++at) {
    if (text.substr(at).starts_with(mark)) break;
    if (quote == '"' && text[at] == '\\') ++at;
  }
  // A multi-line string may have quotes just before its closing ones.
  return std::min(mark.size() == 1 ? at + 1 : text.find_first_not_of(quote, at), text.size());
}

std::string toml_string(std::string_view text) {
  return json_string(text, [](std::string& out, char32_t code, std::string_view bytes) {
    if (const std::string_view escape = json_short_escape(code); !escape.empty()) {
      out += escape;
    } else if (code < U' ' || code == U'\x7f') {
      out += json_escape(code);
    } else {
      out += bytes;
    }
  });
}

/// The shortest digits that give the number again, in a form that is not an integer.
std::string toml_float(double value) {
  const std::string digits = fmt::format("{}", value);
  return digits.find_first_not_of("-0123456789") == std::string::npos ? digits + ".0" : digits;
}

void append_tables(const Tree& table, const std::string& path, bool is_element, std::string& out) {
  const auto is_value = [](const Tree::Entry& entry) { return !has_toml_header(entry.second); };
  const bool needs_header =
      is_element || table.entries().empty() || std::ranges::any_of(table.entries(), is_value);
  if (!path.empty() && needs_header) {
    if (!out.empty()) out += '\n';
    out += is_element ? fmt::format("[[{}]]\n", path) : fmt::format("[{}]\n", path);
  }

  for (const Tree::Entry& entry : table.entries()) {
    if (is_value(entry))
      out += fmt::format("{} = {}\n", toml_key(entry.first), toml_value(entry.second));
  }
  const std::string prefix = path.empty() ? "" : path + ".";
  for (const auto& [key, value] : table.entries()) {
    if (value.is_map()) append_tables(value, prefix + toml_key(key), false, out);
  }
  for (const auto& [key, value] : table.entries()) {
    if (!has_toml_header(value)) continue;
    for (const Tree& item : value.items()) append_tables(item, prefix + toml_key(key), true, out);
  }
}

}  // namespace

Tree tree_of_toml(const toml::node& node) {
  if (const toml::table* table = node.as_table()) {
    Tree map = Tree::map();
    for (const auto& [key, value] : *table)
      map.entries().emplace_back(key.str(), tree_of_toml(value));
    return map;
  }
  if (const toml::array* array = node.as_array()) {
    Tree list = Tree::list();
    for (const toml::node& item : *array) list.items().push_back(tree_of_toml(item));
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

bool has_toml_header(const Tree& value) {
  return value.is_map() ||
         (!value.items().empty() && std::ranges::all_of(value.items(), &Tree::is_map));
}

Status check_toml_depth(std::string_view text) {
  // Each dot and each open bracket of a statement is a level. That counts the point of a number
  // too, but not the table that the statement is in.
  std::vector<std::size_t> outer_depths;
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'' || c == '#') {
      at = end_of_toml_text(text, at) - 1;
    } else if (c == '.') {
      ++depth;
    } else if (c == '[' || c == '{') {
      outer_depths.push_back(++depth);
    } else if (c == ',' || c == '\n') {
      depth = outer_depths.empty() ? 0 : outer_depths.back();
    } else if ((c == ']' || c == '}') && !outer_depths.empty()) {
      outer_depths.pop_back();
    }
    if (depth > kMaxNesting) return fail(too_deep({}));
  }
  return {};
}

Result<toml::table> read_toml_table(std::string_view text) {
  if (const Status status = check_toml_depth(text); !status) return fail(status.error());
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& error) {
    // toml++ ends a description with the text that it saw, which may be a password.
    const std::string_view description = error.description();
    return fail(fmt::format("line {}: {}", error.source().begin.line,
                            description.substr(0, description.find(", saw '"))));
  }
}

Result<Tree> parse_toml(std::string_view text) {
  return read_toml_table(text).transform(tree_of_toml);
}

std::string toml_key(std::string_view key) {
  constexpr std::string_view kBare =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-";
  const bool is_bare = !key.empty() && key.find_first_not_of(kBare) == std::string_view::npos;
  return is_bare ? std::string(key) : toml_string(key);
}

std::string toml_value(const Tree& value) {
  if (value.is_scalar()) {
    if (value.as_bool().has_value() || value.as_int()) return value.text();
    const auto number = value.as_double();
    return number ? toml_float(*number) : toml_string(value.text());
  }
  std::vector<std::string> parts;
  for (const Tree& item : value.items()) {
    if (!item.is_null()) parts.push_back(toml_value(item));
  }
  for (const auto& [key, item] : value.entries()) {
    if (!item.is_null()) parts.push_back(toml_key(key) + " = " + toml_value(item));
  }
  return toml_container(parts, value.is_map());
}

std::string toml_container(const std::vector<std::string>& parts, bool is_table) {
  const std::string inside = parts.empty() ? "" : " " + join(parts, ", ") + " ";
  return is_table ? "{" + inside + "}" : "[" + inside + "]";
}

std::string emit_toml(const Tree& table) {
  std::string text;
  append_tables(canonical(table, {}), "", false, text);
  return text;
}

std::optional<std::int64_t> parse_rfc3339(std::string_view text) {
  // TOML's "offset date-time" is RFC 3339. Any other character could start a comment or a key.
  if (text != trimmed(text) ||
      text.find_first_not_of("0123456789+-:. TtZz") != std::string_view::npos)
    return std::nullopt;
  const auto table = read_toml_table(fmt::format("time = {}", text));
  const auto value = table ? (*table)["time"].value<toml::date_time>() : std::nullopt;
  if (!value || !value->offset) return std::nullopt;

  namespace chrono = std::chrono;
  const chrono::sys_days day = chrono::year(value->date.year) / value->date.month / value->date.day;
  const chrono::sys_seconds time = day + chrono::hours(value->time.hour) +
                                   chrono::minutes(value->time.minute - value->offset->minutes) +
                                   chrono::seconds(value->time.second);
  return time.time_since_epoch().count();
}

}  // namespace ballast::doc
