// SPDX-License-Identifier: BSD-2-Clause
// The fields that never reach the operator: those that the CRD lacks, and the settings of a
// `config` mapping that the Go types of operator v1 lack.
#include <fmt/format.h>

#include "../../../operators/input/pruning.hpp"
#include "../manifests/manifests.hpp"
#include "../manifests/validation.hpp"
#include "ballast/core/collect.hpp"
#include "edits.hpp"

namespace ballast::tidb {
namespace {

using operators::UnknownField;

constexpr auto kMappingTypes = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"pd", "PdMapping"}, {"tikv", "TikvMapping"}, {"tidb", "TidbMapping"}});

std::string spec_path(const Documents& side, const doc::Tree& object) {
  if (side.kind == Documents::Kind::Groups)
    return fmt::format("{}/{}.spec", kind_of_object(object), object_name_of(object));
  return is_part(side, object) ? object_name_of(object) + ".spec" : "spec";
}

/// The field table also has the fields of groups from the releases before and after v2.0.0.
bool is_of_other_release(const UnknownField& field) {
  return field.keys.size() == 1 && find_field(Scope::Group, field.keys.front()) != nullptr;
}

std::vector<UnknownField> prune_object(doc::Tree* object, const std::string& path) {
  if (object == nullptr) return {};
  const bool is_group = !component_of_group(kind_of_object(*object)).empty();
  return operators::prune(*object->find("spec"), input_schema(*object), path,
                          is_group ? is_of_other_release : nullptr);
}

/// The operator writes a field that is a float in Go with a decimal point, also if it is whole.
/// Returns whether there was such a field.
bool restore_floats(doc::Tree& value, const operators::Schema& schema) {
  if (schema.type == operators::Schema::Type::Number && value.kind() == doc::Tree::Kind::Integer) {
    value = doc::Tree::floating(value.text() + ".0", value.place());
    return true;
  }
  bool has_float = false;
  if (!value.is_map()) return false;
  for (auto& [key, inner] : value.entries()) {
    if (const operators::Schema* field = schema.find(key))
      has_float |= restore_floats(inner, *field);
  }
  return has_float;
}

/// `written` is the object before normalization, which turns TOML text into a mapping too.
std::vector<UnknownField> prune_mappings(doc::Tree* object, const doc::Tree* written,
                                         const std::string& path, PrunedFields& result) {
  std::vector<UnknownField> dropped;
  for (const auto& [key, type] : kMappingTypes) {
    if (object == nullptr || !value_at(or_null(written), {"spec", key, "config"}).is_map())
      continue;
    doc::Tree* config = find_below(*object, {"spec", key, "config"});
    result.has_changed |= restore_floats(*config, operators::schema_named(type));
    for (UnknownField& field : operators::prune(*config, operators::schema_named(type),
                                                fmt::format("{}.{}.config", path, key))) {
      field.keys.emplace(field.keys.begin(), key);
      dropped.push_back(std::move(field));
    }
  }
  return dropped;
}

doc::Tree* writable_counterpart(Documents& side, const doc::Tree& like) {
  const doc::Tree* found = counterpart(side, like);
  return found == nullptr ? nullptr
                          : &side.objects.at(static_cast<std::size_t>(found - side.objects.data()));
}

}  // namespace

void EditList::not_in_crd(const std::string& path, std::string advice) {
  add(Edit::Kind::Pruned, "W-UNKNOWN-KEY", path, std::move(advice));
}

PrunedFields prune_fields(Documents& current, Documents& desired, const Documents& written_current,
                          const Documents& written_desired, bool knows_crd) {
  PrunedFields result;
  if (current.kind == Documents::Kind::Values || is_proposal(current) || is_proposal(desired))
    return result;
  EditList edits;
  for (doc::Tree& object : desired.objects) {
    const std::string path = spec_path(desired, object);
    doc::Tree* known = writable_counterpart(current, object);
    const auto before = prune_object(known, path);
    const auto after = prune_object(&object, path);
    for (const UnknownField& field : after) {
      const UnknownField* old = same_field(before, field);
      if (old == nullptr && knows_crd) {
        edits.not_in_crd(field.path, field.advice);
        continue;
      }
      result.remarks.push_back({"W-UNKNOWN-KEY", field.path,
                                fmt::format("{}: unknown key {}{}", to_string(field.value.place()),
                                            quoted(field.keys.back()), field.advice)});
      if (old == nullptr || old->value != field.value) edits.unknown(field.path);
    }
    // The API server stores a field only if its CRD has it.
    for (const UnknownField& field : before) {
      if (known->at({"metadata", "resourceVersion"}) != nullptr &&
          same_field(after, field) == nullptr)
        edits.unknown(field.path);
    }
    const auto old_settings =
        prune_mappings(known, counterpart(written_current, object), path, result);
    const auto settings =
        prune_mappings(&object, counterpart(written_desired, object), path, result);
    for (const UnknownField& field : settings) {
      const UnknownField* old = same_field(old_settings, field);
      if (old != nullptr && old->value == field.value) continue;
      edits.add(Edit::Kind::Ignored, "W-SETTING-IGNORED", field.path,
                fmt::format("the operator drops {} from a mapping. Write config as TOML text{}",
                            field.path, field.advice));
    }
    result.has_changed |=
        !before.empty() || !after.empty() || !old_settings.empty() || !settings.empty();
  }
  result.edits = edits.take();
  return result;
}

void reject_mapping_types(const doc::Tree& spec, const std::string& path, EditList& edits) {
  for (const auto& [key, type] : kMappingTypes) {
    const doc::Tree& config = value_at(spec, {key, "config"});
    if (!config.is_map()) continue;
    for (const operators::Violation& one : violations(config, operators::schema_named(type),
                                                      fmt::format("{}.{}.config", path, key))) {
      if (!one.is_wrong_type()) continue;
      edits
          .add(Edit::Kind::Rejected, "B-INVALID-SPEC", one.path,
               fmt::format("the operator cannot decode {} ({}), and then no longer sees changes to "
                           "any TidbCluster",
                           one.path, one.message))
          .workaround = "correct the type, or write config as TOML text";
    }
  }
}

}  // namespace ballast::tidb
