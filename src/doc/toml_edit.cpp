// SPDX-License-Identifier: BSD-2-Clause
// Changes TOML text in place.
//
// toml++ cannot write a document as it was read, but it knows where each key and value is. The
// editor compares the parsed text with the wanted settings, and replaces, removes or inserts only
// the text of those that differ. It writes a dotted key only beside another one, because TiDB
// Operator v1 cannot parse them.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>
#include <vector>

#include "core/terminal_text.hpp"
#include "doc/reader.hpp"
#include "doc/toml.hpp"
#include "doc/toml_node.hpp"

namespace ballast::doc {
namespace toml_editing {
namespace {

using Line = toml::source_index;

/// Whether the node is written after an equals sign, and not as headers or dotted keys.
bool is_assigned(const toml::node& node) {
  if (const toml::table* table = node.as_table()) return table->is_inline();
  const toml::array* array = node.as_array();
  return array == nullptr || array->empty() || is_assigned(array->front());
}

/// The keys of a table, in the order of the text.
std::vector<const toml::key*> keys_in_order(const toml::table& table) {
  std::vector<const toml::key*> keys;
  for (const auto& [key, value] : table) keys.push_back(&key);
  std::ranges::sort(keys, {}, [](const toml::key* key) {
    return std::pair(key->source().begin.line, key->source().begin.column);
  });
  return keys;
}

struct TablePath {
  std::vector<std::string> keys;
  bool is_in_array = false;

  [[nodiscard]] TablePath below(std::string_view key) const {
    TablePath path = *this;
    path.keys.emplace_back(key);
    return path;
  }

  [[nodiscard]] std::string header() const {
    std::string text;
    for (const std::string& key : keys) text += (text.empty() ? "" : ".") + toml_key(key);
    return text;
  }

  /// The value at this path, below its headers.
  [[nodiscard]] std::string sections(Tree value) const {
    for (const std::string& key : keys | std::views::reverse)
      value = Tree::map({{key, std::move(value)}});
    return emit_toml(value);
  }
};

class Editor {
 public:
  /// `text` must be empty or end with a line break.
  Editor(std::string_view text, const toml::table& root) : text_(text), root_(root) {
    line_starts_ = {0, text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0};
    for (std::size_t at = 0; at < text.size(); ++at) {
      if (text[at] == '\n') line_starts_.push_back(at + 1);
    }
    collect_statements(root, statements_);
  }

  std::string edited(const Tree& wanted) {
    edit_table(root_, wanted, {});
    std::ranges::stable_sort(splices_, {}, [](const Splice& splice) {
      return std::tuple(splice.begin, splice.end, splice.has_header);
    });
    std::string text;
    std::size_t done = 0;
    for (const Splice& splice : splices_) {
      text += text_.substr(done, splice.begin - done);
      if (splice.has_header && !text.empty() && !text.ends_with("\n\n")) text += '\n';
      text += splice.text;
      done = splice.end;
    }
    return text += text_.substr(done);
  }

 private:
  struct Splice {
    std::size_t begin = 0;
    std::size_t end = 0;
    std::string text;
    bool has_header = false;  ///< it must follow the keys that are inserted at the same offset
  };

  /// The last line of each header and each assignment, by its first line.
  using Statements = std::map<Line, Line>;

  void collect_statements(const toml::node& node, Statements& into) const {
    const toml::source_region& region = node.source();
    if (&node != &root_) {
      Line& last = into[region.begin.line];
      last = std::max(last, is_assigned(node) ? region.end.line : region.begin.line);
    }
    if (is_assigned(node)) return;
    if (const toml::table* table = node.as_table()) {
      for (const auto& [key, value] : *table) collect_statements(value, into);
    } else {
      for (const toml::node& item : *node.as_array()) collect_statements(item, into);
    }
  }

  [[nodiscard]] Statements statements_of(const toml::node& node) const {
    Statements statements;
    collect_statements(node, statements);
    return statements;
  }

  /// toml++ counts columns in characters.
  [[nodiscard]] std::size_t offset(toml::source_position position) const {
    std::size_t at = line_starts_.at(position.line);
    for (Line column = 1; column < position.column; ++column)
      at += utf8_sequence_length(text_.substr(at));
    return at;
  }

  [[nodiscard]] std::string_view between(toml::source_position begin,
                                         toml::source_position end) const {
    return text_.substr(offset(begin), offset(end) - offset(begin));
  }

  [[nodiscard]] bool is_header(Line line) const {
    return text_[text_.find_first_not_of(" \t", line_starts_.at(line))] == '[';
  }

  /// The last line of the last statement before the next header after `node`.
  [[nodiscard]] Line end_of_section(const toml::node& node) const {
    auto next = statements_.upper_bound(statements_of(node).rbegin()->first);
    while (next != statements_.end() && !is_header(next->first)) ++next;
    return std::prev(next)->second;
  }

  void insert_after(Line line, std::string text, bool has_header) {
    const std::size_t at = line_starts_.at(line + 1);
    splices_.push_back({at, at, std::move(text), has_header});
  }

  void remove(const toml::node& node) {
    for (const auto& [first, last] : statements_of(node))
      splices_.push_back({line_starts_.at(first), line_starts_.at(last + 1), "", false});
  }

  /// A new value on one line. The scalars that it shares with `old` keep their spelling.
  [[nodiscard]] std::string rewritten(const toml::node* old, const Tree& wanted) const {
    if (old == nullptr) return toml_value(wanted);
    if (is_assigned(*old) && tree_of_toml(*old) == wanted)
      return std::string(between(old->source().begin, old->source().end));

    std::vector<std::string> parts;
    if (const toml::array* array = old->as_array(); array != nullptr && wanted.is_list()) {
      const auto olds = counterparts(*array, wanted);
      for (std::size_t i = 0; i < olds.size(); ++i)
        parts.push_back(rewritten(olds[i], wanted.items()[i]));
      return toml_container(parts, false);
    }
    const toml::table* table = old->as_table();
    if (table == nullptr || !wanted.is_map()) return toml_value(wanted);
    for (const toml::key* key : keys_in_order(*table)) {
      if (const Tree* value = wanted.find(key->str()))
        parts.push_back(toml_key(key->str()) + " = " + rewritten(table->get(key->str()), *value));
    }
    for (const auto& [key, value] : wanted.entries()) {
      if (!table->contains(key)) parts.push_back(toml_key(key) + " = " + toml_value(value));
    }
    return toml_container(parts, true);
  }

  /// The old element for each wanted one, or null for those that are appended. If the list
  /// shrinks, the first elements that differ are the removed ones.
  static std::vector<const toml::node*> counterparts(const toml::array& old, const Tree& wanted) {
    std::vector<const toml::node*> olds;
    std::size_t next = 0;
    for (const Tree& item : wanted.items()) {
      const std::size_t left = wanted.items().size() - olds.size();
      while (next + left < old.size() && tree_of_toml(old[next]) != item) ++next;
      olds.push_back(old.get(next++));
    }
    return olds;
  }

  void edit_value(const toml::node& old, const Tree& wanted) {
    if (tree_of_toml(old) == wanted) return;
    const toml::array* array = old.as_array();
    if (array != nullptr && wanted.is_list() && array->size() == wanted.items().size()) {
      for (std::size_t i = 0; i < array->size(); ++i) edit_value((*array)[i], wanted.items()[i]);
      return;
    }
    const toml::source_region& region = old.source();
    splices_.push_back({offset(region.begin), offset(region.end), rewritten(&old, wanted), false});
  }

  void edit_array_of_tables(const toml::array& old, const Tree& wanted, TablePath path) {
    path.is_in_array = true;
    const auto olds = counterparts(old, wanted);
    for (const toml::node& element : old) {
      if (std::ranges::find(olds, &element) == olds.end()) remove(element);
    }
    for (std::size_t i = 0; i < olds.size(); ++i) {
      const Tree& item = wanted.items()[i];
      if (olds[i] != nullptr) {
        edit_table(*olds[i]->as_table(), item, path);
      } else {
        insert_after(end_of_section(old), path.sections(Tree::list({item})), true);
      }
    }
  }

  /// Whether the text of `old` can be changed into `wanted`, and need not be removed.
  static bool keeps_form(const toml::node& old, const Tree& wanted) {
    return is_assigned(old) || (has_toml_header(wanted) && old.is_table() == wanted.is_map());
  }

  void edit_table(const toml::table& table, const Tree& wanted, const TablePath& path) {
    for (const auto& [key, old] : table) {
      const Tree* value = wanted.find(key.str());
      if (value == nullptr || !keeps_form(old, *value)) {
        remove(old);
      } else if (is_assigned(old)) {
        edit_value(old, *value);
      } else if (old.is_table()) {
        edit_table(*old.as_table(), *value, path.below(key.str()));
      } else {
        edit_array_of_tables(*old.as_array(), *value, path.below(key.str()));
      }
    }

    std::vector<std::string> assignments;
    for (const auto& [key, value] : wanted.entries()) {
      const toml::node* old = table.get(key);
      if (old != nullptr && keeps_form(*old, value)) continue;
      if (!has_toml_header(value)) {
        assignments.push_back(fmt::format("{} = {}\n", toml_key(key), toml_value(value)));
        continue;
      }
      // A header continues the last element of an array above it, so it must stay with its own.
      const Line last =
          path.is_in_array ? end_of_section(table) : static_cast<Line>(line_starts_.size() - 2);
      insert_after(last, path.below(key).sections(value), true);
    }
    if (!assignments.empty()) add_assignments(table, assignments, path);
  }

  void add_assignments(const toml::table& table, const std::vector<std::string>& assignments,
                       const TablePath& path) {
    const auto insert = [&](Line line, std::string_view prefix, std::string header) {
      const bool has_header = !header.empty();
      for (const std::string& assignment : assignments) header.append(prefix).append(assignment);
      insert_after(line, std::move(header), has_header);
    };

    // New keys follow the last key of the table, with its indentation and its dotted prefix.
    const auto keys = keys_in_order(table);
    for (const toml::key* key : keys | std::views::reverse) {
      const toml::source_position at = key->source().begin;
      if (!is_header(at.line))
        return insert(statements_.at(at.line), between({at.line, 1}, at), "");
    }
    if (&table == &root_) return insert(0, "", "");

    const Line header = table.source().begin.line;
    const auto is_in_header = [&](const toml::key* key) {
      return key->source().begin.line == header;
    };
    if (std::ranges::none_of(keys, is_in_header)) return insert(header, "", "");

    // Only the header of an inner table defines this one, which now needs a header of its own.
    const auto inner = statements_.find(header);
    insert(inner == statements_.begin() ? 0 : std::prev(inner)->second, "",
           fmt::format("[{}]\n", path.header()));
  }

  std::string_view text_;
  const toml::table& root_;
  std::vector<std::size_t> line_starts_;  ///< by line from 1, and then the end of the text
  Statements statements_;
  std::vector<Splice> splices_;
};

}  // namespace
}  // namespace toml_editing

Result<std::string> edit_toml(std::string_view text, const Tree& wanted) {
  std::string lines(text);
  if (!lines.empty() && !lines.ends_with('\n')) lines += '\n';
  const auto root = read_toml_table(lines);
  if (!root) return fail(root.error());

  // The detour gives the settings as TOML has them: without nulls, and with its kinds of numbers.
  const auto settings = parse_toml(emit_toml(wanted));
  if (!settings) return fail(settings.error());
  return toml_editing::Editor(lines, *root).edited(*settings);
}

}  // namespace ballast::doc
