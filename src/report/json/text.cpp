// SPDX-License-Identifier: BSD-2-Clause
// JSON text, and reports without a plan as JSON.
#include "report/json/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <string_view>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/json_writer.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "doc/tree.hpp"
#include "report/document.hpp"
#include "report/formats.hpp"

namespace ballast::report {
namespace {

using doc::Tree;

constexpr std::size_t kDeepest = 100;

/// How JSON writes a FreeText.
const Value& hidden_value() {
  static const Value kHidden = ValueMap{{"hidden", true}};
  return kHidden;
}

Value large_integer_or(const std::string& text) {
  if (text.size() < 16 || text.size() > 20) return {text};
  std::int64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  const bool is_large = value > kLargestExact || value < -kLargestExact;
  if (error != std::errc() || stop != end || !is_large || std::to_string(value) != text)
    return {text};
  return {value};
}

Result<Value> value_of(const Tree& tree, std::size_t depth) {
  if (!tree.is_scalar() && depth > kDeepest)
    return fail(fmt::format("the document is nested more than {} levels deep", kDeepest),
                tree.place());
  switch (tree.kind()) {
    case Tree::Kind::Map: {
      ValueMap map;
      map.reserve(tree.entries().size());
      for (const auto& [key, inner] : tree.entries()) {
        auto value = value_of(inner, depth + 1);
        if (!value) return value;
        map.emplace_back(key, std::move(*value));
      }
      Value whole = std::move(map);
      return whole == hidden_value() ? FreeText() : std::move(whole);
    }
    case Tree::Kind::List: {
      ValueList list;
      list.reserve(tree.items().size());
      for (const Tree& inner : tree.items()) {
        auto value = value_of(inner, depth + 1);
        if (!value) return value;
        list.push_back(std::move(*value));
      }
      return Value(std::move(list));
    }
    case Tree::Kind::Integer:
      if (const auto integer = tree.as_int()) return Value(*integer);
      return fail(fmt::format("{}: expected a signed 64-bit integer", ballast::quoted(tree.text())),
                  tree.place());
    case Tree::Kind::String:
      return large_integer_or(tree.text());
    default:
      return tree.to_value();
  }
}

Result<Tree> document_of(std::string_view text, const std::string& file) {
  auto documents = doc::parse_json(text, file);
  if (!documents) return fail(documents.error());
  if (documents->empty()) return fail("end of the file: expected a JSON document", {file, 1, 1});
  if (documents->size() > 1)
    return fail("expected the end of the file after the first value", (*documents)[1].place());
  return std::move(documents->front());
}

}  // namespace

std::string to_string(const Path& path) {
  std::string text;
  for (const PathPart& part : path) {
    if (part.is_index) {
      text += fmt::format("[{}]", part.index);
    } else {
      text += (text.empty() ? "" : ".") + visible(part.key);
    }
  }
  return text.empty() ? "the document" : text;
}

Result<Value> parse_json(std::string_view text, const std::string& file) {
  const auto document = document_of(text, file);
  if (!document) return fail(document.error());
  return value_of(*document, 1);
}

Place locate(std::string_view text, const std::string& file, const Path& path) {
  const auto document = document_of(text, file);
  if (!document) return {file, 1, 1};
  const Tree* at = &*document;
  for (const PathPart& part : path) {
    const Tree* inner = nullptr;
    if (!part.is_index) inner = at->find(part.key);
    if (part.is_index && part.index < at->items().size()) inner = &at->items()[part.index];
    if (inner == nullptr) break;
    at = inner;
  }
  return at->place();
}

namespace {

std::string quote_string(std::string_view text) {
  return json_string(text, [](std::string& out, char32_t code, std::string_view bytes) {
    if (code == U'\n' || code == U'\t') {
      out += json_short_escape(code);
    } else if (is_hidden(code)) {
      out += json_escape(code);
    } else {
      out += code == 0xFFFD ? "\xEF\xBF\xBD" : bytes;
    }
  });
}

std::string double_literal(double value) {
  if (std::isnan(value)) return "\"NaN\"";
  if (std::isinf(value)) return value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
  std::array<char, 32> buffer{};
  std::string digits(buffer.data(),
                     std::to_chars(buffer.data(), buffer.data() + buffer.size(), value).ptr);
  // Without it a reader would take 2.0 for an integer.
  if (digits.find_first_of(".e") == std::string::npos) digits += ".0";
  return digits;
}

using Entries = std::vector<const ValueMap::value_type*>;

Entries entries_of(const ValueMap& map, bool sorts_keys) {
  Entries entries;
  entries.reserve(map.size());
  for (const auto& entry : map) entries.push_back(&entry);
  if (sorts_keys) std::ranges::stable_sort(entries, {}, &ValueMap::value_type::first);
  return entries;
}

void write_value(JsonWriter& json, const Value& value, bool sorts_keys) {
  if (value.is_null()) {
    json.literal("null");
  } else if (const auto* flag = value.get<bool>()) {
    json.literal(*flag ? "true" : "false");
  } else if (const auto* integer = value.get<std::int64_t>()) {
    const bool is_exact = *integer <= kLargestExact && *integer >= -kLargestExact;
    json.literal(is_exact ? fmt::format("{}", *integer) : fmt::format("\"{}\"", *integer));
  } else if (const auto* number = value.get<double>()) {
    json.literal(double_literal(*number));
  } else if (const auto* text = value.get<std::string>()) {
    json.string(*text);
  } else if (const auto* list = value.get<ValueList>()) {
    json.array(*list, [&](const Value& item) { write_value(json, item, sorts_keys); });
  } else if (const auto* map = value.get<ValueMap>()) {
    json.object(entries_of(*map, sorts_keys), [&](const auto* entry) {
      json.key(entry->first);
      write_value(json, entry->second, sorts_keys);
    });
  } else {
    write_value(json, hidden_value(), sorts_keys);
  }
}

void write_root(JsonWriter& json, const Entries& entries, const LazyList& lazy, bool sorts_keys) {
  std::vector<std::size_t> indices(lazy.size);
  std::iota(indices.begin(), indices.end(), std::size_t{0});
  json.object(entries, [&](const auto* entry) {
    json.key(entry->first);
    if (lazy.size > 0 && entry->first == lazy.key) {
      json.array(indices, [&](std::size_t i) { write_value(json, lazy.item(i), sorts_keys); });
    } else {
      write_value(json, entry->second, sorts_keys);
    }
  });
}

}  // namespace

std::string json_indented(const Value& value, const LazyList& lazy) {
  JsonWriter json(JsonWriter::Layout::Indented, quote_string);
  if (const auto* root = value.get<ValueMap>()) {
    write_root(json, entries_of(*root, /*sorts_keys=*/false), lazy, /*sorts_keys=*/false);
  } else {
    write_value(json, value, /*sorts_keys=*/false);
  }
  return json.take();
}

std::string json_canonical(const Value& value) {
  JsonWriter json(JsonWriter::Layout::OneLine, quote_string);
  write_value(json, value, /*sorts_keys=*/true);
  return json.take();
}

std::string json_canonical(const ValueMap& root, std::string_view skipped, const LazyList& lazy) {
  Entries entries = entries_of(root, /*sorts_keys=*/true);
  std::erase_if(entries, [&](const auto* entry) { return entry->first == skipped; });
  JsonWriter json(JsonWriter::Layout::OneLine, quote_string);
  write_root(json, entries, lazy, /*sorts_keys=*/true);
  return json.take();
}

namespace {

/// All numbers below these keys are real numbers.
constexpr auto kRealKeys = std::to_array<std::string_view>(
    {"score", "score_after", "gain", "max-cpu", "min-disk", "min-gain", "min-gain-limit",
     "min-score", "stop-at", "search", "move-price", "data-price", "rate", "minimal-resources",
     "target-resources"});

/// The keys of these maps are users' names, which may equal a key above.
constexpr auto kNamedSections = std::to_array<std::string_view>({"before", "after", "objects"});

enum class Spelling { ByKey, Integer, Real };

bool respell(Value& value, Spelling spelling) {
  constexpr double kLargestExactInteger = 0x1p53;
  bool is_changed = false;
  if (auto* map = value.get<ValueMap>()) {
    for (auto& [key, item] : *map) {
      Spelling inner = spelling;
      if (spelling == Spelling::ByKey && contains(kRealKeys, key)) inner = Spelling::Real;
      if (spelling == Spelling::ByKey && contains(kNamedSections, key)) inner = Spelling::Integer;
      is_changed = respell(item, inner) || is_changed;
    }
  } else if (auto* list = value.get<ValueList>()) {
    for (Value& item : *list) is_changed = respell(item, spelling) || is_changed;
  } else if (const auto* integer = value.get<std::int64_t>()) {
    is_changed = spelling == Spelling::Real;
    if (is_changed) value = static_cast<double>(*integer);
  } else if (const auto* real = value.get<double>()) {
    const bool is_whole = std::trunc(*real) == *real && std::abs(*real) <= kLargestExactInteger;
    is_changed = spelling != Spelling::Real && is_whole;
    if (is_changed) value = static_cast<std::int64_t>(*real);
  }
  return is_changed;
}

}  // namespace

bool restore_number_spelling(Value& plan) { return respell(plan, Spelling::ByKey); }

namespace {

void set_unless_empty(Value& map, std::string_view key, const Value& members) {
  if (const auto* pairs = members.get<ValueMap>(); pairs && !pairs->empty()) map.set(key, members);
}

Value finding_value(const Finding& finding) {
  Value value = Value::map();
  value.set("severity", severity_word(finding.severity)).set("code", finding.code);
  set_unless_empty(value, "subject", finding.subject);
  set_unless_empty(value, "figures", finding.figures);
  value.set("text", finding.text);
  if (!finding.action.empty()) value.set("action", finding.action);
  return value;
}

Value rows_of(const DataTable& table) {
  Value rows = Value::list();
  for (const ValueList& cells : table.rows) {
    Value row = Value::map();
    for (std::size_t c = 0; c < table.columns.size(); ++c) row.set(table.columns[c], cells.at(c));
    rows.push(std::move(row));
  }
  return rows;
}

}  // namespace

std::string document_to_json(const Document& document) {
  Value value = Value::map();
  value.set("kind", "report").set("format", "ballast-report").set("version", 1);
  value.set("tool", document.tool).set("tool_version", kVersion).set("options", document.options);
  if (!document.fingerprint.empty()) value.set("fingerprint", document.fingerprint);
  value.set("summary", document.summary);
  value.set("findings", value_list(document.findings, finding_value));
  if (!document.assumptions.empty())
    value.set("assumptions", value_list(document.assumptions, finding_value));
  Value tables = Value::map();
  for (const DataTable& table : document.tables) tables.set(table.name, rows_of(table));
  value.set("tables", std::move(tables));
  return value_to_json(value);
}

}  // namespace ballast::report
