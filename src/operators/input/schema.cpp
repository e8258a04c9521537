// SPDX-License-Identifier: BSD-2-Clause
// The uses of a schema: pruning, and the types of --set.
#include "operators/input/schema.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "doc/manifest.hpp"
#include "kube/quantity.hpp"

namespace ballast::operators {

const Schema* Schema::find(std::string_view key) const {
  if (type == Type::Map) return element;
  const Field* field = find_by(fields, key, &Field::name);
  return field == nullptr ? nullptr : field->schema;
}

namespace {

/// The mappings whose keys have dots, in a configuration or a chart that no schema describes.
constexpr auto kLabelMaps = std::to_array<std::string_view>(
    {"annotations", "extraLabels", "labels", "matchLabels", "nodeSelector", "podAnnotations"});

/// The length of `text` up to the first of `ends` that no backslash escapes.
std::size_t length_until(std::string_view text, std::string_view ends) {
  std::size_t at = 0;
  while (at < text.size() && ends.find(text[at]) == std::string_view::npos)
    at += text[at] == '\\' ? 2U : 1U;
  return std::min(at, text.size());
}

std::string with_escaped_dots(std::string_view key) {
  if (key.size() > 2 && key.starts_with('"') && key.ends_with('"'))
    key = key.substr(1, key.size() - 2);
  std::string escaped;
  for (std::size_t dot = length_until(key, "."); dot < key.size(); dot = length_until(key, ".")) {
    escaped.append(key.substr(0, dot)).append("\\.");
    key.remove_prefix(dot + 1);
  }
  return escaped.append(key);
}

/// `written` is the same value as `value`, but with each scalar as the string that was typed.
void give_types(doc::Tree& value, const doc::Tree& written, const Schema* schema) {
  using Type = Schema::Type;
  if (schema == nullptr || value.is_null()) return;
  if (value.is_list()) {
    for (std::size_t i = 0; i < value.items().size(); ++i)
      give_types(value.items()[i], written.items()[i], schema->element);
  } else if (value.is_map()) {
    for (auto& [key, child] : value.entries())
      give_types(child, *written.find(key), schema->find(key));
  } else if (schema->type == Type::Boolean || schema->type == Type::Integer) {
    const auto read = doc::parse_manifests(written.text(), "");
    if (read && read->size() == 1 && (read->front().as_bool() || read->front().as_int()))
      value = read->front();
  } else if (schema->type == Type::String || schema->type == Type::Quantity ||
             schema->type == Type::IntOrString) {
    const bool is_decimal = value.as_int() && value.text() == written.text();
    if (schema->type == Type::String || !is_decimal) value = doc::Tree::string(written.text());
  }
}

std::string typed_value(const Schema* schema, std::string_view text) {
  if (schema == nullptr || schema->type == Schema::Type::Any) return std::string(text);
  auto values = doc::parse_yaml(text, "");
  const auto written = doc::parse_yaml_as_strings(text, "");
  const bool is_one = values && written && values->size() == 1 && written->size() == 1;
  const bool is_bare = text.find_first_of("\"'[{") != text.find_first_not_of(' ');
  // A string such as "*" or "a: b" needs no quotes of its own.
  if (schema->type == Schema::Type::String && is_bare &&
      (!values || (is_one && !values->front().is_scalar())))
    return doc::emit_json(doc::Tree::string(std::string(text)));
  if (!is_one || (is_bare && !values->front().is_scalar())) return std::string(text);
  doc::Tree typed = values->front();
  give_types(typed, written->front(), schema);
  return typed == values->front() ? std::string(text) : doc::emit_json(typed);
}

}  // namespace

std::string typed_assignment(const Schema& root, std::string_view assignment) {
  std::string path;
  std::string_view rest = assignment;
  const Schema* schema = &root;
  std::string_view parent;
  while (!rest.empty() && rest.front() != '=') {
    if (rest.front() == '[') {
      const std::string_view index = rest.substr(0, length_until(rest, "]") + 1);
      path += index;
      rest.remove_prefix(index.size());
      if (schema != nullptr) schema = schema->element;
      parent = {};
      continue;
    }
    if (rest.front() == '.') {
      path += '.';
      rest.remove_prefix(1);
    }
    const bool is_typed = schema != nullptr && schema->type != Schema::Type::Any;
    const bool is_last = is_typed ? schema->type == Schema::Type::Map &&
                                        schema->element->type != Schema::Type::Object
                                  : contains(kLabelMaps, parent);
    const std::string_view key = rest.substr(0, length_until(rest, is_last ? "[=" : ".[="));
    path += is_last ? with_escaped_dots(key) : std::string(key);
    rest.remove_prefix(key.size());
    schema = is_typed ? schema->find(key) : nullptr;
    parent = key;
  }
  if (!rest.starts_with('=')) return path.append(rest);
  return path + "=" + typed_value(schema, rest.substr(1));
}

// Advice for a --set that does not say what the user meant.

namespace {

/// A CRD declares requests and limits as maps, so it does not name these keys.
constexpr auto kResourceNames = std::to_array<std::string_view>({"cpu", "memory", "storage"});

/// A key without its list index, and without the differences between camelCase and snake_case.
std::string folded_key(std::string_view key) {
  std::string folded = lower_case(key.substr(0, key.find('[')));
  std::erase_if(folded, [](char c) { return c == '_' || c == '-'; });
  return folded;
}

/// Finds the paths that end in the same key as a wrong path, and that differ least from it.
class PathSearch {
 public:
  explicit PathSearch(std::string_view path)
      : written_(split(path, '.')), wanted_(mapped(written_, folded_key)) {}

  std::vector<std::string> best;

  /// `absent` counts the keys of `path` that the spec does not have.
  void visit(const Schema& schema, const doc::Tree& value, const std::string& path, int absent) {
    if (absent > lowest_cost_) return;
    if (schema.type == Schema::Type::List) {
      const doc::Tree* first = value.items().empty() ? nullptr : &value.items().front();
      return visit(*schema.element, or_null(first), path + "[0]", absent + (first ? 0 : 1));
    }

    for (const std::string_view key : keys_in(schema)) {
      const doc::Tree& inner = value_at(value, {key});
      const std::string longer = fmt::format("{}{}{}", path, path.empty() ? "" : ".", key);
      const int now_absent = absent + (inner.is_null() ? 1 : 0);
      keys_.push_back(folded_key(key));
      if (keys_.back() == wanted_.back()) consider(longer, now_absent);
      visit(*schema.find(key), inner, longer, now_absent);
      keys_.pop_back();
    }
  }

 private:
  [[nodiscard]] bool is_inside(std::string_view key) const { return contains(keys_, key); }

  [[nodiscard]] std::vector<std::string_view> keys_in(const Schema& schema) const {
    if (schema.type != Schema::Type::Map) return mapped(schema.fields, &Schema::Field::name);
    if (is_inside("requests") || is_inside("limits")) {
      if (is_inside("volumeclaimtemplate") || is_inside("storageclaims")) return {"storage"};
      return {kResourceNames.begin(), kResourceNames.end()};
    }
    if (schema.element->type != Schema::Type::Object) return {};
    // The only maps of objects are those of the process classes.
    const bool names_class = keys_.size() + 1 < wanted_.size() &&
                             std::equal(keys_.begin(), keys_.end(), wanted_.begin());
    return {names_class ? written_[keys_.size()] : std::string_view("general")};
  }

  void consider(const std::string& path, int absent) {
    // What the user wrote is better evidence than what the spec has.
    constexpr int kDroppedKeyCost = 3;
    const int dropped =
        sum_of(wanted_, [&](const std::string& key) { return is_inside(key) ? 0 : 1; });
    // The size of a volume or a pod is its request, and not its limit.
    const int cost = absent + kDroppedKeyCost * dropped + (is_inside("limits") ? 1 : 0);
    if (cost > lowest_cost_) return;
    if (cost < lowest_cost_) best.clear();
    lowest_cost_ = cost;
    best.push_back(path);
  }

  std::vector<std::string_view> written_;
  std::vector<std::string> wanted_;
  std::vector<std::string> keys_;
  int lowest_cost_ = 6;  ///< A path that costs more has only its last key in common by chance.
};

/// The positions of the commas and equals signs outside quotes and brackets.
std::vector<std::size_t> separators_in(std::string_view text) {
  std::vector<std::size_t> found;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\\') ++at;
    if (c == '"' || c == '\'') at += 1 + length_until(text.substr(at + 1), text.substr(at, 1));
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
    if (depth == 0 && (c == ',' || c == '=')) found.push_back(at);
  }
  return found;
}

/// Whether "VALUE,PATH=" is more likely two assignments than a string such as "rw,size=1g".
bool starts_assignment(const Schema& root, std::string_view value, std::string_view path) {
  if (kube::parse_quantity(value) || value == "true" || value == "false") return true;
  path.remove_prefix(std::min(path.find_first_not_of(' '), path.size()));
  std::vector<std::string_view> keys = split(path, '.');
  // The first key may be "spec" or the name of an object.
  keys.resize(std::min<std::size_t>(keys.size(), 2));
  return std::ranges::any_of(keys, [&](std::string_view key) {
    return root.find(key.substr(0, key.find('['))) != nullptr;
  });
}

/// Rejects a key below a list, and a scalar in its place.
Status check_lists(const Schema& root, std::string_view path, std::string_view value) {
  const std::vector<std::string_view> keys = split(path, '.');
  const Schema* schema = &root;
  for (std::size_t i = path.starts_with("spec.") ? 1 : 0; i < keys.size(); ++i) {
    const std::size_t bracket = keys[i].find('[');
    schema = schema->find(keys[i].substr(0, bracket));
    if (schema != nullptr && bracket != std::string_view::npos) {
      schema = schema->element;
    } else if (schema != nullptr && schema->type == Schema::Type::List) {
      // FoundationDB's list of parameters also takes their names as keys.
      if (i + 1 < keys.size() && keys[i] != "customParameters") {
        return fail(fmt::format("--set {0}: {1} is a list; select its item as in {1}[{2}]",
                                quoted(path), visible(keys[i]), visible(keys[i + 1])));
      }
      const auto parsed = doc::parse_yaml(value, "");
      const bool is_scalar = parsed && parsed->size() == 1 && parsed->front().is_scalar() &&
                             !parsed->front().is_null();
      if (i + 1 < keys.size() || !is_scalar) return {};
      return fail(
          fmt::format("--set {}: expected a list; put its items in brackets, as in '{}=[A, B]'",
                      quoted(path), visible(keys[i])));
    }
    if (schema == nullptr) break;
  }
  return {};
}

}  // namespace

Status check_assignment(const Schema& root, std::string_view assignment) {
  const std::vector<std::size_t> marks = separators_in(assignment);
  if (marks.empty() || assignment[marks.front()] != '=') return {};
  const auto between = [&](std::size_t from, std::size_t to) {
    return assignment.substr(from + 1, to - from - 1);
  };
  const std::string_view path = assignment.substr(0, marks.front());
  if (path.starts_with('/'))
    return fail(fmt::format("--set {}: separate the keys with dots, not slashes", quoted(path)));

  // A value that starts with a pair, such as "S.CN=a,S.O=b", is a list of pairs.
  std::size_t next = 1;
  while (next < marks.size() && assignment[marks[next]] == ',') ++next;
  if (next > 1 && next < marks.size() &&
      starts_assignment(root, between(marks.front(), marks[next - 1]),
                        between(marks[next - 1], marks[next]))) {
    return fail(
        fmt::format("--set {}: another assignment follows the value; repeat --set for each field, "
                    "or put the value in quotes if the comma is part of it",
                    quoted(path)));
  }

  if (Status valid = check_lists(root, path, assignment.substr(marks.front() + 1)); !valid)
    return valid;

  const std::vector<std::string_view> keys = split(path, '.');
  if (keys.size() < 2 || !contains(split("limits requests", ' '), keys[keys.size() - 2])) return {};
  const std::string name = lower_case(keys.back());
  const bool is_removal = between(marks.front(), assignment.size()).empty() ||
                          between(marks.front(), assignment.size()) == "null";
  if (is_removal || name == keys.back() || !contains(kResourceNames, name)) return {};
  return fail(fmt::format("--set {}: there is no resource {}; did you mean {}?", quoted(path),
                          quoted(keys.back()), quoted(name)));
}

std::string path_advice(const Schema& root, const doc::Tree& spec, std::string_view path,
                        std::string_view prefix) {
  if (path.empty()) return "";
  PathSearch search(path);
  search.visit(root, spec, "", 0);
  constexpr std::size_t kMostPaths = 4;
  if (search.best.empty() || search.best.size() > kMostPaths || contains(search.best, path))
    return "";
  const auto shown = [&](const std::string& one) { return fmt::format("\"{}{}\"", prefix, one); };
  return fmt::format("; did you mean {}?", joined(search.best, " or ", shown));
}

namespace {

/// A mapping of the manifest, or one that the schema allows.
struct Level {
  const Schema* schema;
  std::string path;
};

/// The shallowest path at which `key` is a field, at or below `start`. Empty if there is none.
std::string path_of_field(const Level& start, std::string_view key) {
  std::deque<Level> queue{start};
  std::set<const Schema*> seen;
  for (; !queue.empty(); queue.pop_front()) {
    const auto [schema, path] = queue.front();
    if (!seen.insert(schema).second) continue;
    if (schema->type == Schema::Type::List) queue.push_back({schema->element, path + "[]"});
    for (const Schema::Field& field : schema->fields) {
      std::string inner = fmt::format("{}.{}", path, field.name);
      if (field.name == key) return inner;
      // The only maps of objects are those of the process classes.
      const bool is_map = field.schema->type == Schema::Type::Map;
      queue.push_back(is_map ? Level{field.schema->element, inner + ".general"}
                             : Level{field.schema, inner});
    }
  }
  return "";
}

class Pruner {
 public:
  explicit Pruner(bool (*keep)(const UnknownField&)) : keep_(keep) {}

  std::vector<UnknownField> found;

  void visit(doc::Tree& value, const Schema& schema, const std::string& path) {
    if (value.is_list() && schema.element != nullptr && schema.type != Schema::Type::Map) {
      for (std::size_t i = 0; i < value.items().size(); ++i)
        visit(value.items()[i], *schema.element, fmt::format("{}[{}]", path, i));
    }
    if (!value.is_map() ||
        (schema.type != Schema::Type::Object && schema.type != Schema::Type::Map))
      return;
    levels_.push_back({&schema, path});
    std::vector<std::string> unknown;
    for (auto& [key, inner] : value.entries()) {
      keys_.push_back(key);
      if (const Schema* known = schema.find(key)) {
        visit(inner, *known, fmt::format("{}.{}", path, key));
      } else if (!inner.is_null()) {
        UnknownField field{keys_, fmt::format("{}.{}", path, key), inner, advice(key, inner)};
        if (keep_ == nullptr || !keep_(field)) {
          found.push_back(std::move(field));
          unknown.push_back(key);
        }
      }
      keys_.pop_back();
    }
    for (const std::string& key : unknown) value.erase(key);
    levels_.pop_back();
  }

 private:
  /// A field is misspelled, wrapped in a mapping that it does not need, or at the wrong level.
  [[nodiscard]] std::string advice(const std::string& key, const doc::Tree& value) const {
    const Level& parent = levels_.back();
    std::string near = did_you_mean(key, mapped(parent.schema->fields, &Schema::Field::name));
    if (!near.empty()) return near;
    const auto fits = [&](const doc::Tree::Entry& entry) {
      return parent.schema->find(entry.first) != nullptr;
    };
    if (!value.entries().empty() && std::ranges::all_of(value.entries(), fits))
      return fmt::format("; did you mean {}.{}?", parent.path, value.entries().front().first);
    for (auto level = levels_.rbegin(); level != levels_.rend(); ++level) {
      if (level->schema->type == Schema::Type::Object && level->schema->find(key) != nullptr)
        return fmt::format("; did you mean {}.{}?", level->path, key);
    }
    // A pod's ephemeral volumes have the fields of a PVC too, but those are rarely meant.
    const std::string from_root = path_of_field(levels_.front(), key);
    std::string below = path_of_field(parent, key);
    if (below.empty() || below.find("[]") != std::string::npos) below = from_root;
    return below.empty() ? "" : fmt::format("; did you mean {}?", below);
  }

  bool (*keep_)(const UnknownField&);
  std::vector<Level> levels_;
  std::vector<std::string> keys_;
};

bool is_same_place(const Place& a, const Place& b) {
  return a.line != 0 && a.line == b.line && a.column == b.column && a.file == b.file;
}

class Corrector {
 public:
  explicit Corrector(const std::vector<Diagnostic>& errors) : errors_(errors) {}

  std::vector<CodedText> assumptions;

  void visit(doc::Tree& current, const doc::Tree& desired) {
    if (current.is_map()) {
      for (auto& [key, value] : current.entries()) correct(value, value_at(desired, {key}));
      std::erase_if(current.entries(), [](const auto& entry) { return entry.second.is_null(); });
    } else if (current.is_list()) {
      for (std::size_t i = 0; i < current.items().size(); ++i) {
        doc::Tree& item = current.items()[i];
        const bool has_peer = !item.is_scalar() && i < desired.items().size();
        if (!contains(desired.items(), item))
          correct(item, has_peer ? desired.items()[i] : doc::Tree());
      }
      std::erase_if(current.items(), [](const doc::Tree& item) { return item.is_null(); });
    }
  }

 private:
  /// A mapping that the edit keeps is never replaced as a whole, because that would hide the edit.
  void correct(doc::Tree& value, const doc::Tree& desired) {
    if (value == desired) return;
    const Diagnostic* error = find_where(errors_, [&](const Diagnostic& one) {
      return is_same_place(one.place, value.place()) || is_same_place(one.place, value.key_place());
    });
    if (error == nullptr || (!value.is_scalar() && value.kind() == desired.kind()))
      return visit(value, desired);
    assumptions.push_back(
        desired.is_null()
            ? CodedText{"A-INVALID-REMOVED",
                        fmt::format("the invalid {} of the current manifest never took effect ({})",
                                    error->path, error->message)}
            : CodedText{"A-INVALID-CURRENT",
                        fmt::format("the cluster already runs with the desired {}, because the "
                                    "current value is invalid ({})",
                                    error->path, error->message)});
    value = desired;
  }

  const std::vector<Diagnostic>& errors_;
};

}  // namespace

std::vector<UnknownField> prune(doc::Tree& value, const Schema& schema, const std::string& path,
                                bool (*keep)(const UnknownField&)) {
  Pruner pruner(keep);
  pruner.visit(value, schema, path);
  return std::move(pruner.found);
}

const UnknownField* same_field(const std::vector<UnknownField>& fields, const UnknownField& like) {
  return find_by(fields, like.keys, &UnknownField::keys);
}

std::vector<CodedText> take_corrections(doc::Tree& current, const doc::Tree& desired,
                                        const std::vector<Diagnostic>& errors) {
  Corrector corrector(errors);
  corrector.visit(current, desired);
  return std::move(corrector.assumptions);
}

}  // namespace ballast::operators
