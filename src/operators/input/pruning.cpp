// SPDX-License-Identifier: BSD-2-Clause
#include "pruning.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/words.hpp"
#include "ballast/doc/access.hpp"

namespace ballast::operators {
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

  std::vector<Remark> assumptions;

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
            ? Remark{"A-INVALID-REMOVED",
                     fmt::format("the invalid {} of the current manifest never took effect ({})",
                                 error->path, error->message)}
            : Remark{"A-INVALID-CURRENT",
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

std::vector<Remark> take_corrections(doc::Tree& current, const doc::Tree& desired,
                                     const std::vector<Diagnostic>& errors) {
  Corrector corrector(errors);
  corrector.visit(current, desired);
  return std::move(corrector.assumptions);
}

}  // namespace ballast::operators
