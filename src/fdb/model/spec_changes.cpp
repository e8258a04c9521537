// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/model/spec_changes.hpp"

#include <algorithm>

namespace ballast::fdb {

std::vector<FieldChange> changed_fields(const ClusterSpec& before, const ClusterSpec& after) {
  std::vector<FieldChange> changes;
  if (!before.fields.by_path || !after.fields.by_path) return changes;
  const auto& old_fields = *before.fields.by_path;
  const auto& new_fields = *after.fields.by_path;
  for (const auto& [path, field] : new_fields) {
    const auto old = old_fields.find(path);
    const SpecField* previous = old == old_fields.end() ? nullptr : &old->second;
    if (previous == nullptr || *previous != field) changes.push_back({path, previous, &field});
  }
  for (const auto& [path, field] : old_fields) {
    if (!new_fields.contains(path)) changes.push_back({path, &field, nullptr});
  }
  std::ranges::sort(changes, {}, &FieldChange::path);
  return changes;
}

}  // namespace ballast::fdb
