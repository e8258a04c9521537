// SPDX-License-Identifier: BSD-2-Clause
// Typed reading of a mapping, and its diagnostics.
#include "operators/input/map_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"

namespace ballast::operators {
namespace {

using Kind = doc::Tree::Kind;

std::string shown(const doc::Tree& node) {
  if (node.is_scalar())
    return quoted_value(node.text(), node.as_string() ? "a string" : "a number");
  return fmt::format("a {}", to_string(node.kind()));
}

}  // namespace

std::optional<std::int64_t> whole_number(std::string_view text) {
  return parse_number<std::int64_t>(text);
}

MapReader::MapReader(const doc::Tree* node, std::string path, const ReadContext& context)
    : node_(node), path_(std::move(path)), context_(context) {
  if (node_ != nullptr && node_->is_null()) node_ = nullptr;
  if (node_ != nullptr && !node_->is_map()) {
    reject(context_.codes.kind, "", shown(*node_) + ": expected a mapping");
    node_ = nullptr;
  }
}

MapReader MapReader::lenient(const doc::Tree* node, std::string path, const ReadContext& context) {
  MapReader reader(nullptr, std::move(path), context);
  reader.node_ = node;
  return reader;
}

std::string MapReader::string(std::string_view key, const std::string& fallback) const {
  const std::string& found = value(key).text();
  return found.empty() ? fallback : found;
}

bool MapReader::flag(std::string_view key, bool fallback) const {
  return value(key).as_bool().value_or(fallback);
}

MapReader MapReader::child(std::string_view key) const {
  return lenient(find(key), context_.errors == nullptr ? std::string() : path_of(key), context_);
}

std::vector<MapReader> MapReader::children(std::string_view key) const {
  const std::vector<doc::Tree>& items = value(key).items();
  std::vector<MapReader> readers;
  readers.reserve(items.size());
  for (const doc::Tree& item : items) readers.push_back(lenient(&item));
  return readers;
}

const doc::Tree* MapReader::raw(std::string_view key) {
  ignore({key});
  const doc::Tree& found = value(key);
  return found.is_null() ? nullptr : &found;
}

const doc::Tree* MapReader::raw(std::string_view key, Kind kind, std::string_view expected) {
  const doc::Tree* node = raw(key);
  if (node == nullptr || node->kind() == kind) return node;
  complain(context_.codes.kind, *node, key, fmt::format("{}: expected {}", shown(*node), expected));
  return nullptr;
}

MapReader MapReader::map(std::string_view key) { return {raw(key), path_of(key), context_}; }

std::vector<MapReader> MapReader::maps(std::string_view key) {
  return mapped(items_of(raw(key, Kind::List, "a list")),
                [&](const doc::Tree& item) { return MapReader(&item, path_of(key), context_); });
}

void MapReader::ignore(std::initializer_list<std::string_view> keys) {
  if (!reports_unknown_keys()) return;
  for (const std::string_view key : keys) known_.emplace_back(key);
}

void MapReader::integer(std::string_view key, std::int64_t& out, std::int64_t least,
                        std::int64_t most) {
  const doc::Tree* node = raw(key, Kind::Integer, "a whole number");
  if (node == nullptr) return;
  const auto value = node->as_int();
  if (!value || *value < least || *value > most) {
    complain(context_.codes.range, *node, key,
             fmt::format("{}: expected a number from {} to {}", quoted(node->text()), least, most));
    return;
  }
  out = *value;
}

void MapReader::integer(std::string_view key, int& out, std::int64_t least, std::int64_t most) {
  std::int64_t value = out;
  integer(key, value, least, most);
  out = static_cast<int>(value);
}

void MapReader::integer(std::string_view key, std::optional<int>& out, std::int64_t least) {
  if (raw(key) == nullptr) return;
  int value = 0;
  integer(key, value, least);
  out = value;
}

void MapReader::boolean(std::string_view key, bool& out) {
  if (const doc::Tree* node = raw(key, Kind::Bool, "true or false")) out = is_true(node);
}

void MapReader::text(std::string_view key, std::string& out) {
  if (const doc::Tree* node = raw(key, Kind::String, "a string")) out = node->text();
}

void MapReader::any_text(std::string_view key, std::string& out) {
  const doc::Tree* node = raw(key);
  if (node == nullptr) return;
  if (node->is_scalar()) {
    out = node->text();
  } else {
    complain(context_.codes.kind, *node, key, shown(*node) + ": expected a string or a number");
  }
}

void MapReader::texts(std::string_view key, std::vector<std::string>& out) {
  const doc::Tree* node = raw(key, Kind::List, "a list");
  if (node == nullptr) return;
  out.clear();
  for (const doc::Tree& item : node->items()) {
    if (const auto value = item.as_string()) {
      out.push_back(*value);
    } else {
      complain(context_.codes.kind, item, key, shown(item) + ": expected a string");
    }
  }
}

std::optional<std::size_t> MapReader::one_of(std::string_view key,
                                             const std::vector<std::string_view>& names) {
  const doc::Tree* node = raw(key);
  if (node == nullptr) return std::nullopt;
  const std::string value = node->is_scalar() ? node->text() : std::string();
  const auto found = std::find(names.begin(), names.end(), value);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  const std::string expected =
      joined(names, ", ", [](std::string_view name) { return name.empty() ? "\"\"" : name; });
  complain(context_.codes.choice, *node, key,
           node->is_scalar() ? about_value(node->text(), "expected one of " + expected)
                             : shown(*node) + ": expected one of " + expected);
  return std::nullopt;
}

void MapReader::pairs(std::string_view key, Pairs& out) {
  const doc::Tree* node = raw(key, Kind::Map, "a mapping");
  if (node == nullptr) return;
  out.clear();
  for (const auto& [name, value] : node->entries()) {
    if (!value.is_scalar()) {
      complain(context_.codes.kind, value, key, shown(value) + ": expected a string");
      continue;
    }
    out.emplace_back(name, value.text());
  }
  std::sort(out.begin(), out.end());
}

void MapReader::finish() {
  if (node_ == nullptr || !reports_unknown_keys()) return;
  for (const auto& [key, value] : node_->entries()) {
    if (contains(known_, key)) continue;
    const std::string path = path_of(key);
    const std::string near = nearest(key);
    if (context_.unknown_keys != nullptr) context_.unknown_keys->push_back({path, near});
    const std::string hint = near.empty() ? "" : "; the nearest key is " + quoted(near);
    context_.note("unknown-field", path + " is unknown and has no effect on the plan" + hint);
  }
}

std::string MapReader::nearest(std::string_view key) const {
  std::vector<std::string_view> known(known_.begin(), known_.end());
  std::ranges::sort(known);  // A tie must not depend on the order of reading.
  return std::string(ballast::nearest(key, known).value_or(""));
}

std::string MapReader::path_of(std::string_view key) const {
  if (key.empty()) return path_;
  std::string path;
  path.reserve(path_.size() + 1 + key.size());
  if (!path_.empty()) path.append(path_).push_back('.');
  path += key;
  return path;
}

void MapReader::complain(std::string_view code, const doc::Tree& at, std::string_view key,
                         std::string message) const {
  assert(context_.errors != nullptr);
  context_.errors->add(std::string(code), path_of(key), std::move(message), at.place());
}

void MapReader::reject(std::string_view code, std::string_view key, std::string message) const {
  const doc::Tree* at = key.empty() ? nullptr : find(key);
  complain(code, or_null(at == nullptr ? node_ : at), key, std::move(message));
}

void MapReader::missing(std::string_view code, std::initializer_list<std::string_view> keys,
                        std::string message, std::string advice) const {
  assert(context_.errors != nullptr);
  add_missing_at(
      *context_.errors,
      {std::string(code), path_.empty() ? "-" : path_, std::move(message), std::move(advice)},
      or_null(node_), keys);
}

void Diagnostics::add(std::string code, std::string path, std::string message, Place place) {
  const bool is_first = place.line == 0 ||
                        placed_.emplace(code, message, place.file, place.line, place.column).second;
  if (!is_first) return;
  rank(place.file);
  all_.push_back({std::move(code), std::move(path), std::move(message), std::move(place)});
}

void Diagnostics::rank(const std::string& file) {
  if (!file.empty() && !contains(files_, file)) files_.push_back(file);
}

std::size_t Diagnostics::rank_of(const std::string& file) const {
  if (file.empty()) return 0;
  return static_cast<std::size_t>(std::ranges::find(files_, file) - files_.begin()) + 1;
}

std::vector<Diagnostic> Diagnostics::sorted() const {
  std::vector<Diagnostic> result = all_;
  std::ranges::stable_sort(result, [this](const Diagnostic& a, const Diagnostic& b) {
    const auto key = [this](const Diagnostic& d) {
      return std::tuple(rank_of(d.place.file), d.place.line, d.place.column,
                        std::string_view(d.code), std::string_view(d.path),
                        std::string_view(d.message));
    };
    return key(a) < key(b);
  });
  result.erase(std::unique(result.begin(), result.end()), result.end());
  return result;
}

std::vector<Diagnostic> Diagnostics::told() const {
  std::vector<Diagnostic> result = sorted();
  if (result.size() <= kMostTold) return result;
  const std::size_t more = result.size() - kMostTold;
  result.resize(kMostTold);
  result.push_back({"MORE", "-", fmt::format("{} more errors are not listed", more)});
  return result;
}

std::string to_string(const Diagnostic& diagnostic) {
  Place place = diagnostic.place;
  if (place.file == "-") place.file = "standard input";
  std::string head = to_string(place);
  head += (head.empty() ? "" : ": ") + diagnostic.code;
  if (!diagnostic.path.empty() && diagnostic.path != "-")
    head += (head.empty() ? "" : " ") + diagnostic.path;
  // Keys and texts of the input are part of it: one line, whatever is in them.
  return visible(fmt::format("{}: {}", head, diagnostic.message));
}

std::vector<std::string> lines_of(const std::vector<Diagnostic>& diagnostics) {
  return mapped(diagnostics, [](const Diagnostic& one) { return to_string(one); });
}

std::string blamed_on(const std::string& assignment, const std::string& message) {
  return fmt::format("--set {}: {}", quoted(assignment), message);
}

bool is_slip_for(std::string_view written, std::string_view meant) {
  return written != meant && edit_distance(written, meant) < 3;
}

void add_missing(Diagnostics& errors, Missing missing, const doc::Tree& where, std::string_view key,
                 const std::function<bool(std::string_view)>& is_known) {
  if (where.is_map()) {
    for (const auto& [written, value] : where.entries()) {
      if (!is_slip_for(written, key) || (is_known && is_known(written))) continue;
      errors.add(std::move(missing.code),
                 missing.path == "-" ? written : fmt::format("{}.{}", missing.path, written),
                 fmt::format("{}: {} is not a key, did you mean {}?", missing.said, quoted(written),
                             quoted(std::string(key))),
                 value.key_place());
      return;
    }
  }
  errors.add(std::move(missing.code), std::move(missing.path), missing.said + missing.otherwise,
             where.place());
}

void add_missing_at(Diagnostics& errors, Missing missing, const doc::Tree& where,
                    std::initializer_list<std::string_view> keys) {
  const doc::Tree* at = &where;
  for (const std::string_view key : keys) {
    const doc::Tree* inner = at->is_map() ? at->find(key) : nullptr;
    const bool is_last = key.data() == std::prev(keys.end())->data();
    if (inner == nullptr || is_last || inner->is_null())
      return add_missing(errors, std::move(missing), *at, key);
    missing.path = missing.path == "-" ? std::string(key) : fmt::format("{}.{}", missing.path, key);
    at = inner;
  }
}

}  // namespace ballast::operators
