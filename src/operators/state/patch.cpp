// SPDX-License-Identifier: BSD-2-Clause
// What carries over from a given document to its successor.
#include <algorithm>
#include <array>
#include <limits>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "doc/access.hpp"
#include "operators/state/writer.hpp"
#include "report/verdict/system_table.hpp"

namespace ballast::operators {
namespace patching {
namespace {

using doc::Tree;

std::string item_key(const Tree& item) {
  for (const Tree* key : {item.find("name"), item.find("type"), item.at({"metadata", "name"}),
                          item.at({"store", "id"})}) {
    if (key != nullptr) return key->text();
  }
  return "";
}

std::map<std::string, const Tree*> items_by_key(const Tree& list) {
  std::map<std::string, const Tree*> items;
  for (const Tree& item : list.items()) items.emplace(item_key(item), &item);
  items.erase("");
  return items;
}

Tree patched_list(const Tree& given, const Tree& before, const Tree& after) {
  const auto given_items = items_by_key(given);
  const auto old_items = items_by_key(before);
  const auto new_items = items_by_key(after);
  if (old_items.size() != before.items().size() || new_items.size() != after.items().size())
    return after;

  // The order of `after` counts, because that of environment variables has a meaning.
  Tree list = doc::to_list(after.items(), [&](const Tree& item) {
    const std::string key = item_key(item);
    return patched(or_null(lookup(given_items, key)), or_null(lookup(old_items, key)), item);
  });
  for (const Tree& item : given.items()) {
    const std::string key = item_key(item);
    if (!old_items.contains(key) && !new_items.contains(key)) list.items().push_back(item);
  }
  return list;
}

Tree patched_map(Tree given, const Tree& before, const Tree& after) {
  for (const auto& [key, value] : before.entries()) {
    if (after.find(key) == nullptr) given.erase(key);
  }
  for (const auto& [key, value] : after.entries())
    given.set(key, patched(value_at(given, {key}), value_at(before, {key}), value));
  return given;
}

/// Unlike patched_map, this adds no unchanged field: others may own those that a manifest lacks.
void apply_changes(Tree& manifest, const Tree& before, const Tree& after) {
  std::erase_if(manifest.entries(),
                [&](const Tree::Entry& entry) { return after.find(entry.first) == nullptr; });
  for (const auto& [key, value] : after.entries()) {
    const Tree& old = value_at(before, {key});
    if (value == old) continue;
    if (value.is_map()) {
      apply_changes(map_at(manifest, key), old, value);
    } else {
      manifest.set(key, value);
    }
  }
}

}  // namespace
}  // namespace patching

doc::Tree patched(doc::Tree given, const doc::Tree& before, const doc::Tree& after) {
  if (given.is_null()) return after;
  if (before == after) return given;
  if (given.is_map() && after.is_map())
    return patching::patched_map(std::move(given), before, after);
  if (given.is_list() && after.is_list()) return patching::patched_list(given, before, after);
  return after;
}

void keep_identity(const doc::Tree& given, doc::Tree& resource) {
  doc::Tree& metadata = map_at(resource, "metadata");
  for (const char* key : {"uid", "generation", "creationTimestamp", "deletionTimestamp"}) {
    const doc::Tree* value = given.at({"metadata", key});
    if (value != nullptr && metadata.find(key) == nullptr) metadata.set(key, *value);
  }

  // The API server counts the edits of a spec, whichever generation a manifest has.
  const auto generation = value_at(given, {"metadata", "generation"}).as_int();
  if (generation && generation == value_at(resource, {"metadata", "generation"}).as_int() &&
      *generation < std::numeric_limits<std::int64_t>::max() &&
      doc::canonical(value_at(given, {"spec"}), {}) !=
          doc::canonical(value_at(resource, {"spec"}), {}))
    metadata.set("generation", doc::Tree::integer(*generation + 1));

  auto applied =
      doc::parse_json(text_at(given, {"metadata", "annotations", kube::kLastApplied}), "");
  if (!applied || applied->size() != 1 || !applied->front().is_map()) return;
  doc::Tree& manifest = applied->front();
  patching::apply_changes(map_at(manifest, "spec"), value_at(given, {"spec"}),
                          value_at(resource, {"spec"}));
  map_at(metadata, "annotations").set(kube::kLastApplied, kube::text(doc::emit_json(manifest)));
}

std::vector<CodedText> lasting_assumptions(const std::vector<CodedText>& assumptions) {
  std::vector<CodedText> lasting;
  for (const CodedText& assumption : assumptions) {
    if (report::has_trait(assumption.code, report::Trait::Lasting))
      append_once(lasting, assumption);
  }
  return lasting;
}

}  // namespace ballast::operators
