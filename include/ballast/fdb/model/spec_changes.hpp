// SPDX-License-Identifier: BSD-2-Clause
// The fields that an edit changes, as they were written.
#pragma once

#include <string>
#include <vector>

#include "ballast/fdb/model/spec.hpp"

namespace ballast::fdb {

/// The pointers refer to the compared specs. One is null if the field was added or removed.
struct FieldChange {
  std::string path;
  const SpecField* before = nullptr;
  const SpecField* after = nullptr;
};

/// Whether `path` is `field` or lies below it.
inline bool is_within(std::string_view path, std::string_view field) {
  return path.starts_with(field) &&
         (path.size() == field.size() || path[field.size()] == '.' || path[field.size()] == '[');
}

/// Sorted by path. Empty if either spec was not read from a document.
std::vector<FieldChange> changed_fields(const ClusterSpec& before, const ClusterSpec& after);

}  // namespace ballast::fdb
