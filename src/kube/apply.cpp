// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/kube/apply.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <string>
#include <vector>

#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::kube {
namespace {

using doc::Tree;

const Tree* child_of(const Tree* map, std::string_view key) {
  return map == nullptr ? nullptr : map->find(key);
}

/// `live` and `applied` are null pointers where those documents have nothing at this path.
Tree three_way_merge(const Tree* live, const Tree* applied, const Tree& manifest) {
  if (!manifest.is_map()) return manifest;
  Tree result = manifest;
  for (const auto& [key, value] : manifest.entries()) {
    const Tree* stored = child_of(live, key);
    const Tree* before = child_of(applied, key);
    if (!value.is_null()) {
      *result.find(key) = three_way_merge(stored, before, value);
    } else if (stored != nullptr && before != nullptr && before->is_null()) {
      // kubectl sends a null only the first time that it appears in the manifest.
      *result.find(key) = *stored;
    } else {
      result.erase(key);
    }
  }
  if (live == nullptr) return result;
  for (const auto& [key, value] : live->entries()) {
    if (manifest.find(key) == nullptr && child_of(applied, key) == nullptr) result.set(key, value);
  }
  return result;
}

void set_default(Tree& node, std::span<const std::string_view> path, const Tree& value) {
  if (!node.is_map()) return;
  std::string_view pattern = path.front();
  if (path.size() == 1) {
    const Tree* old = node.find(pattern);
    if (old == nullptr || old->is_null()) node.set(pattern, value);
    return;
  }
  const bool is_list = pattern.ends_with("[]");
  if (is_list) pattern.remove_suffix(2);
  const auto keys = split(pattern, '|');
  for (auto& [key, child] : node.entries()) {
    if (pattern != "*" && !contains(keys, std::string_view(key))) continue;
    if (!is_list) {
      set_default(child, path.subspan(1), value);
    } else if (child.is_list()) {
      for (Tree& item : child.items()) set_default(item, path.subspan(1), value);
    }
  }
}

/// Defaults come from no file, so messages must not point at one.
void forget_positions(Tree& node) {
  node.set_origin(nullptr, {});
  if (node.is_map()) {
    for (auto& entry : node.entries()) forget_positions(entry.second);
  } else if (node.is_list()) {
    for (Tree& item : node.items()) forget_positions(item);
  }
}

}  // namespace

Result<Tree> apply_manifest(const Tree& live, const Tree& manifest) {
  const Tree* annotation = live.at({"metadata", "annotations", kLastApplied});
  if (annotation == nullptr || annotation->text().empty()) return manifest;
  const Tree* own = manifest.at({"metadata", "annotations", kLastApplied});
  if (own != nullptr && own->text() != annotation->text()) return manifest;
  const auto applied = doc::parse_json(annotation->text(), "");
  if (!applied || applied->size() != 1 || !applied->front().is_map()) {
    return fail(fmt::format("the annotation {} is not a JSON object", kLastApplied),
                annotation->place());
  }
  // kubectl adds these two to every manifest, so leaving them out does not delete them.
  Tree complete = manifest;
  if (!complete.is_map()) return manifest;
  Tree& metadata = doc::map_at(complete, "metadata");
  doc::map_at(metadata, "annotations").set(kLastApplied, *annotation);
  const Tree* name_space = live.at({"metadata", "namespace"});
  if (name_space != nullptr && doc::text_of(metadata.find("namespace")).empty())
    metadata.set("namespace", *name_space);
  return three_way_merge(&live, &applied->front(), complete);
}

void apply_defaults(Tree& document, std::span<const CrdDefault> defaults) {
  for (const CrdDefault& row : defaults) {
    auto parsed = doc::parse_yaml(row.value, "");
    if (!parsed || parsed->size() != 1)
      throw std::logic_error(fmt::format("the default of {} is not a YAML value", row.path));
    forget_positions(parsed->front());
    set_default(document, split(row.path, '.'), parsed->front());
  }
}

}  // namespace ballast::kube
