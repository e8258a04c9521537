// SPDX-License-Identifier: BSD-2-Clause
// Walks an object together with its schema and its earlier version.
#include "operators/input/validation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "operators/input/constraints.hpp"
#include "operators/input/crd_rules.hpp"

namespace ballast::operators {
namespace {

using doc::Tree;

constexpr std::string_view kNoSuchField = "the CRD has no such field";

/// The earlier version of a value.
struct Earlier {
  const Tree& value;  ///< null if there is none
  /// The API server matches the items of a list with the earlier ones only if they have keys.
  bool is_matched = true;
};

Earlier earlier_item(const Tree& list, std::size_t index, const Schema& schema,
                     const Earlier& earlier) {
  const Tree& item = list.items()[index];
  const std::vector<Tree>& items = earlier.value.items();
  if (&list == &earlier.value) return {item};
  if (!schema.constraints.item_keys.empty()) {
    const auto key_of = [&](const Tree& one) { return list_key_of(one, schema); };
    return {or_null(find_by(items, key_of(item), key_of)), earlier.is_matched};
  }

  // Without keys, the earlier item only shows what an excerpt omits.
  const auto name_of = [](const Tree& one) { return text_at(one, {"name"}); };
  const Tree* same = find_where(items, [&](const Tree& one) { return one == item; });
  if (same == nullptr && !name_of(item).empty()) same = find_by(items, name_of(item), name_of);
  if (same == nullptr && index < items.size() && name_of(items[index]) == name_of(item))
    same = &items[index];
  return {or_null(same), false};
}

class Validator {
 public:
  explicit Validator(bool is_stored = false) : is_stored_(is_stored) {}

  std::vector<Violation> found;

  /// A value that is its own earlier version is only checked for its types.
  void check(const Tree& value, const Schema& schema, const std::string& path,
             const Earlier& earlier) {
    if (schema.type == Schema::Type::Any) return;
    const bool is_changed = &value != &earlier.value;
    if (is_changed && earlier.is_matched && value == earlier.value)
      return check(value, schema, path, {value});
    if (const std::string_view type = expected_type(value, schema); !type.empty()) {
      const bool lacks_quotes =
          schema.type == Schema::Type::String && value.is_scalar() && !value.is_null();
      found.push_back({lacks_quotes ? Violation::Kind::Unquoted : Violation::Kind::Type, path,
                       fmt::format("expected {}, found {}{}", type, described_value(value),
                                   lacks_quotes ? "; put the value in quotes" : ""),
                       value.place(), FreeText(value.text()), value == earlier.value});
      return;
    }

    if (is_changed) {
      append_all(found, unmet_constraints(value, schema, path));
      append_all(found, broken_rules(schema, {value, earlier.value, path, is_stored_}));
    }
    if (value.is_map()) check_entries(value, schema, path.empty() ? path : path + ".", earlier);
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      check(value.items()[i], *schema.element, fmt::format("{}[{}]", path, i),
            earlier_item(value, i, schema, earlier));
    }
  }

 private:
  void check_entries(const Tree& map, const Schema& schema, const std::string& prefix,
                     const Earlier& earlier) {
    for (const auto& [key, value] : map.entries()) {
      if (value.is_null()) continue;
      const std::string path = prefix + name_in_path(key);
      const Tree& old = &map == &earlier.value ? value : value_at(earlier.value, {key});
      if (schema.constraints.key != nullptr && old.is_null()) {
        append_all(found, unmet_constraints(Tree::string(key, value.key_place()),
                                            *schema.constraints.key, path));
      }
      if (const Schema* field = schema.find(key)) {
        check(value, *field, path, {old, earlier.is_matched});
      } else if (&value != &old && value != old) {
        add_unknown(key, value, schema, path);
      }
    }

    for (const Schema::Field& field : schema.fields) {
      if (!field.is_required || !value_at(map, {field.name}).is_null()) continue;
      if (earlier.value.is_map() && value_at(earlier.value, {field.name}).is_null()) continue;
      found.push_back({Violation::Kind::Missing, prefix + std::string(field.name),
                       "the CRD requires this field", map.place()});
    }
  }

  void add_unknown(const std::string& key, const Tree& value, const Schema& schema,
                   const std::string& path) {
    const bool is_in_spec = path.starts_with("spec.");
    found.push_back({is_in_spec ? Violation::Kind::Unknown : Violation::Kind::Stray, path,
                     std::string(is_in_spec ? kNoSuchField : "there is no such field") +
                         did_you_mean(key, mapped(schema.fields, &Schema::Field::name)),
                     value.key_place()});
  }

  bool is_stored_;
};

void check_top_level(const Tree& object, const Tree& known, const Schema& spec,
                     std::vector<Violation>& found) {
  constexpr auto kKeys =
      std::to_array<std::string_view>({"apiVersion", "kind", "metadata", "spec", "status"});
  for (const auto& [key, value] : object.entries()) {
    if (contains(kKeys, key)) continue;
    // In an update, null removes the key.
    if (!known.is_null() && (value.is_null() || value == value_at(known, {key}))) continue;
    const std::string advice =
        spec.find(key) != nullptr ? "; indent it below spec" : did_you_mean(key, kKeys);
    found.push_back({Violation::Kind::Stray, name_in_path(key), "there is no such field" + advice,
                     value.key_place()});
  }
}

void check_annotation_size(const Tree& object, const Tree& known, std::vector<Violation>& found) {
  constexpr std::size_t kMostKib = 256;
  const Tree& annotations = value_at(object, {"metadata", "annotations"});
  std::size_t bytes = 0;
  for (const auto& [key, value] : annotations.entries()) bytes += key.size() + value.text().size();
  if (bytes <= kMostKib * 1024 || annotations == value_at(known, {"metadata", "annotations"}))
    return;
  found.push_back({Violation::Kind::Size, "metadata.annotations",
                   fmt::format("expected at most {} KiB in total", kMostKib), annotations.place()});
}

/// The CRDs of TiDB Operator v2 have these limits as rules for the whole object.
void check_name_length(const Tree& object, std::vector<Violation>& found) {
  constexpr std::size_t kLongestCluster = 37;
  constexpr std::size_t kLongestGroup = 40;
  const std::string kind = text_at(object, {"kind"});
  if (kind != "Cluster" && !kind.ends_with("Group")) return;
  const Schema name{
      .type = Schema::Type::String,
      .constraints = {.most_size = kind == "Cluster" ? kLongestCluster : kLongestGroup}};
  append_all(found,
             unmet_constraints(value_at(object, {"metadata", "name"}), name, "metadata.name"));
}

std::string parent_of(const std::string& path) { return path.substr(0, path.rfind('.')); }

}  // namespace

std::vector<Violation> rejections(const Tree& object, const Tree& known, const Schema& spec,
                                  const Crd& crd) {
  Validator validator(known.at({"metadata", "resourceVersion"}) != nullptr);
  for (const auto& [key, schema] :
       {std::pair{"metadata", &schema_named("Metadata")}, std::pair{"spec", &spec}}) {
    if (const Tree& part = value_at(object, {key}); !part.is_null())
      validator.check(part, *schema, key, {value_at(known, {key})});
  }
  std::vector<Violation> found = std::move(validator.found);
  check_top_level(object, known, spec, found);
  check_annotation_size(object, known, found);
  if (known.is_null()) check_name_length(object, found);

  // The API server checks no list for duplicates if the earlier version has one anywhere. The pod
  // templates of older CRDs have no keys for their lists.
  const auto has_duplicate = [](const std::vector<Violation>& all) {
    return contains(all, Violation::Kind::Duplicate, &Violation::kind);
  };
  if (has_duplicate(found) &&
      (crd.is_older || (!known.is_null() && has_duplicate(rejections(known, {}, spec, crd)))))
    std::erase_if(found,
                  [](const Violation& one) { return one.kind == Violation::Kind::Duplicate; });
  return found;
}

std::vector<Violation> input_errors(const PlannedObject& planned, const Schema& spec,
                                    const Crd& crd) {
  std::vector<Violation> found = rejections(planned.object, planned.known, spec, crd);
  if (found.empty()) return found;
  const auto accepted = rejections(or_null(planned.accepted), planned.known, spec, crd);
  std::set<std::string> with_unknown_key;
  for (const Violation& one : found) {
    if (one.kind == Violation::Kind::Unknown) with_unknown_key.insert(parent_of(one.path));
  }

  std::erase_if(found, [&](const Violation& one) {
    if (one.is_wrong_type())
      return one.kind == Violation::Kind::Unquoted && one.is_unchanged && planned.is_stored;
    if (contains(accepted, one)) return true;
    // A misspelled key is also a missing one, and the message about its spelling is the useful one.
    if (one.kind == Violation::Kind::Missing) return with_unknown_key.contains(parent_of(one.path));
    return one.kind == Violation::Kind::Unknown && one.place != Place();
  });
  return found;
}

std::vector<Violation> wrong_types(const Tree& value, const Schema& schema,
                                   const std::string& path) {
  Validator validator;
  if (!value.is_null()) validator.check(value, schema, path, {value});
  return std::move(validator.found);
}

std::string message_with_advice(const Violation& violation, const Schema& root, const Tree& spec) {
  if (violation.kind != Violation::Kind::Unknown) return violation.message;
  const std::string advice =
      path_advice(root, spec, violation.path.substr(violation.path.find('.') + 1));
  return advice.empty() ? violation.message : std::string(kNoSuchField) + advice;
}

}  // namespace ballast::operators
