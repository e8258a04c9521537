// SPDX-License-Identifier: BSD-2-Clause
#include "text.hpp"

#include "ballast/core/json_string.hpp"
#include "ballast/core/json_writer.hpp"
#include "ballast/core/visible.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <numeric>

namespace ballast::report {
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

}  // namespace ballast::report
