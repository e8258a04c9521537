// SPDX-License-Identifier: BSD-2-Clause
// Which fields reach the pods of a v1 component.
#include <algorithm>

#include "ballast/doc/merge.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "fields.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

/// Empty strings and lists are zero values in Go, so they do not override the cluster level.
bool is_set(const Tree* value) {
  if (value == nullptr || value->is_null()) return false;
  return value->is_map() || !value->items().empty() || !value->text().empty();
}

}  // namespace

bool is_pod_field(const Field* field) {
  return field != nullptr && (field->effect == Effect::Restart || field->effect == Effect::Config);
}

void put_field(Fields& fields, const std::string& key, std::string text) {
  if (!text.empty()) fields[key] = std::move(text);
}

Fields canonical_fields(const Tree& map) {
  Fields fields;
  for (const auto& [key, value] : map.entries()) put_field(fields, key, canonical(value));
  return fields;
}

bool FieldValue::is_default() const {
  return canonical(value).empty() || (value.is_scalar() && value.text() == field->fallback);
}

std::vector<FieldValue> pod_fields(std::string_view component, const Tree& block,
                                   const Tree& spec) {
  std::vector<FieldValue> result;
  const auto own = [&](std::string_view name) {
    return std::ranges::find(result, name, [](const FieldValue& one) { return one.field->name; });
  };
  for (const auto& [key, value] : block.entries()) {
    const Field* field = find_field(Scope::Component, key, component);
    if (is_pod_field(field) && is_set(&value)) result.push_back({field, value});
  }
  for (const auto& [key, value] : spec.entries()) {
    const Field* field = find_field(Scope::TidbCluster, key, component);
    if (!is_pod_field(field) || !is_set(&value)) continue;
    const auto found = own(key);
    if (found == result.end()) {
      result.push_back({field, value});
    } else if (is_listed("annotations labels nodeSelector", key)) {
      found->value = doc::merged(value, found->value);
    }
  }
  if (component == "tidb" && is_set(spec.find("pump")) && own("binlogEnabled") == result.end())
    result.push_back({find_field(Scope::Component, "binlogEnabled"), Tree::boolean(true)});
  return result;
}

}  // namespace ballast::tidb
