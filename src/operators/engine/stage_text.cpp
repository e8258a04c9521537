// SPDX-License-Identifier: BSD-2-Clause
#include "operators/engine/stage_text.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "plan/changes.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <vector>

namespace ballast::engine {
namespace {

/// Empty if the part does not assign the field, or if the value is free text.
std::string typed_value_in(const EditPart& part, const std::string& path) {
  std::string value;
  for (const Assignments* sets : {&part.manifest_sets, &part.sets, &part.peer_sets}) {
    for (const std::string& assignment : *sets) {
      if (assignment.starts_with(path + "=")) value = assignment.substr(path.size() + 1);
    }
  }
  return is_typed_value("spec." + path, value) ? value : "";
}

/// A short path that still names its object.
std::string field_text(const std::string& path, const EditFacts& facts) {
  std::string prefix;
  for (const EditedObject& object : facts.objects) {
    if (path.starts_with(object.prefix) && !object.prefix.empty()) prefix = object.prefix;
  }
  const std::string own = path.substr(prefix.size());
  return prefix + plan::short_path(own.starts_with("spec.") ? own : "spec." + own);
}

}  // namespace

std::string stage_text(const Division& division, PartSet stage, const Proposal& prerequisite,
                       const EditFacts& facts) {
  std::vector<EditPart> parts;
  for (std::size_t i = 0; i < division.parts.size(); ++i) {
    if ((stage >> i & 1U) != 0) parts.push_back(division.parts[i]);
  }
  parts.push_back(inserted_part(prerequisite.set, PartKind::Prerequisite));

  std::vector<std::string> clauses;
  std::vector<std::string> objects;
  std::vector<std::string> assignments;
  std::vector<std::string> fields;
  for (const EditPart& part : parts) {
    for (const std::string& path : part.paths) {
      if (std::ranges::any_of(objects,
                              [&](const std::string& object) { return path.starts_with(object); }))
        continue;
      if (path.ends_with('.')) {
        objects.push_back(path);
        clauses.push_back(fmt::format(
            "{} {}", part.kind == PartKind::Reduction ? "scale in" : "add", trimmed(path, ".")));
        continue;
      }

      const std::string field = field_text(path, facts);
      if (const std::string value = typed_value_in(part, path); !value.empty()) {
        append_once(assignments, fmt::format("{}={}", field, value));
      } else {
        append_once(fields, field);
      }
    }
  }

  if (!assignments.empty()) clauses.push_back("set " + listed(assignments, 4));
  if (!fields.empty()) clauses.push_back("change " + listed(fields, 4));
  return report::joined_with_and(clauses);
}

}  // namespace ballast::engine
