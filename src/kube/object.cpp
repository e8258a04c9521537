// SPDX-License-Identifier: BSD-2-Clause
// Reading, writing and applying a single object.
#include "kube/object.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <format>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/toml.hpp"

namespace ballast::kube {
namespace {

using doc::Tree;

using Texts = std::map<std::string, std::string>;

std::unexpected<Error> wrong_kind(std::string_view path, const Tree& node,
                                  std::string_view expected) {
  const std::string shown = node.is_scalar() && !node.is_null()
                                ? quoted_value(node.text())
                                : std::string(to_string(node.kind()));
  return fail(fmt::format("{}: {}: expected {}", path, shown, expected), node.place());
}

Status read_text(const Tree& map, std::string_view prefix, std::string_view key,
                 std::string& text) {
  const Tree* node = map.find(key);
  if (node == nullptr || node->is_null()) return {};
  if (node->kind() != Tree::Kind::String)
    return wrong_kind(fmt::format("{}{}", prefix, key), *node, "text");
  text = node->text();
  return {};
}

Status read_metadata_texts(const Tree& metadata, std::string_view key, Texts& texts) {
  const Tree* map = metadata.find(key);
  if (map == nullptr || map->is_null()) return {};
  const std::string path = fmt::format("metadata.{}", key);
  if (!map->is_map()) return wrong_kind(path, *map, "a mapping");
  for (const auto& [name, value] : map->entries()) {
    if (value.kind() != Tree::Kind::String)
      return wrong_kind(fmt::format("{}.{}", path, name), value, "text");
    texts.emplace(name, value.text());
  }
  return {};
}

Status read_inner(const Tree& metadata, ObjectMeta& result) {
  const auto fields = std::to_array<std::pair<std::string_view, std::string*>>(
      {{"name", &result.name},
       {"namespace", &result.name_space},
       {"uid", &result.uid},
       {"creationTimestamp", &result.creation_timestamp},
       {"deletionTimestamp", &result.deletion_timestamp}});
  for (const auto& [key, text] : fields) {
    if (Status status = read_text(metadata, "metadata.", key, *text); !status) return status;
  }
  if (Status status = read_metadata_texts(metadata, "labels", result.labels); !status)
    return status;
  if (Status status = read_metadata_texts(metadata, "annotations", result.annotations); !status)
    return status;
  const Tree* generation = metadata.find("generation");
  if (generation == nullptr || generation->is_null()) return {};
  const auto value = generation->as_int();
  if (!value) return wrong_kind("metadata.generation", *generation, "a whole number");
  result.generation = *value;
  return {};
}

}  // namespace

Result<ObjectMeta> read_metadata(const Tree& object) {
  if (!object.is_map()) return wrong_kind("object", object, "a mapping");
  ObjectMeta result;
  if (Status status = read_text(object, "", "apiVersion", result.api_version); !status)
    return fail(status.error());
  if (Status status = read_text(object, "", "kind", result.kind); !status)
    return fail(status.error());
  const Tree* metadata = object.find("metadata");
  if (metadata == nullptr || metadata->is_null()) return result;
  if (!metadata->is_map()) return wrong_kind("metadata", *metadata, "a mapping");
  if (Status status = read_inner(*metadata, result); !status) return fail(status.error());
  return result;
}

bool is_object_name(std::string_view name) {
  constexpr std::size_t kLongest = 253;
  const auto is_alphanumeric = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
  };
  return !name.empty() && name.size() <= kLongest && is_alphanumeric(name.front()) &&
         is_alphanumeric(name.back()) && std::ranges::all_of(name, [&](char c) {
           return is_alphanumeric(c) || c == '-' || c == '.';
         });
}

std::optional<std::int64_t> parse_time(std::string_view text) { return doc::parse_rfc3339(text); }

std::string format_time(std::int64_t seconds) {
  return std::format("{:%FT%TZ}", std::chrono::sys_seconds(std::chrono::seconds(seconds)));
}

Tree text(std::string_view value) { return Tree::string(std::string(value)); }

Tree time_text(std::int64_t seconds) { return Tree::string(format_time(seconds)); }

void put(Tree& map, std::string_view key, std::string_view value) {
  if (!value.empty()) map.set(key, text(value));
}

void put(Tree& map, std::string_view key, std::optional<std::int64_t> number) {
  if (number) map.set(key, Tree::integer(*number));
}

void put_time(Tree& map, std::string_view key, std::optional<std::int64_t> seconds) {
  if (seconds) map.set(key, time_text(*seconds));
}

Tree object(std::string_view version, std::string_view kind, std::string_view name,
            std::string_view name_space) {
  Tree metadata = Tree::map({{"name", text(name)}});
  put(metadata, "namespace", name_space);
  return Tree::map(
      {{"apiVersion", text(version)}, {"kind", text(kind)}, {"metadata", std::move(metadata)}});
}

Tree list_of(std::vector<Tree> objects) {
  return Tree::map({{"apiVersion", text("v1")},
                    {"kind", text("List")},
                    {"items", Tree::list(std::move(objects))}});
}

Tree requests(std::vector<Tree::Entry> amounts) {
  return Tree::map({{"requests", Tree::map(std::move(amounts))}});
}

namespace {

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
