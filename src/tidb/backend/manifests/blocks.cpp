// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/backend/blocks.hpp"

#include "ballast/core/find.hpp"
#include "manifests.hpp"

#include <algorithm>
#include <utility>

namespace ballast::tidb {

const ComponentRow* row_at_key(std::string_view key) {
  return find_by(kComponentTable, key, &ComponentRow::key);
}

const ComponentRow* find_row(std::string_view name_or_key) {
  const ComponentRow* row = find_by(kComponentTable, name_or_key, &ComponentRow::name);
  return row != nullptr ? row : row_at_key(name_or_key);
}

bool holds_required_sets(std::string_view key) {
  const ComponentRow* row = row_at_key(key);
  if (row == nullptr && key.ends_with('s')) row = row_at_key(key.substr(0, key.size() - 1));
  return row != nullptr && !row->is_optional;
}

const doc::Tree* find_block(const doc::Tree& spec, Component component) {
  const ComponentRow& row = row_of(component);
  const doc::Tree* node = spec.find(row.key());
  if (node == nullptr || node->is_null()) return nullptr;
  return row.list_key.empty() ? node : item_named(node, row.name);
}

void set_block(doc::Tree& spec, Component component, doc::Tree block) {
  const ComponentRow& row = row_of(component);
  const std::string_view key = row.key();
  if (!row.list_key.empty()) {
    const doc::Tree* old = spec.find(key);
    doc::Tree list = old != nullptr && old->is_list() ? *old : doc::Tree::list();
    auto& items = list.items();
    auto place = std::ranges::find_if(
        items, [&](const doc::Tree& one) { return text_of(one.find("name")) == row.name; });
    if (place != items.end()) place = items.erase(place);
    if (!block.is_null())
      items.insert(place, std::move(block))->set("name", doc::Tree::string(std::string(row.name)));
    block = items.empty() ? doc::Tree() : std::move(list);
  }
  if (block.is_null()) {
    spec.erase(key);
  } else {
    spec.set(key, std::move(block));
  }
}

}  // namespace ballast::tidb
