// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/backend/blocks.hpp"

#include "ballast/core/find.hpp"
#include "manifests.hpp"

#include <algorithm>
#include <utility>

namespace ballast::tidb {

namespace {

std::string_view block_key(const ComponentRow& row) {
  return row.list_key.empty() ? row.name : row.list_key;
}

}  // namespace

const ComponentRow* row_at_key(std::string_view key) {
  return find_by(kComponentTable, key, block_key);
}

const doc::Tree* find_block(const doc::Tree& spec, Component component) {
  const ComponentRow& row = row_of(component);
  const doc::Tree* node = spec.find(block_key(row));
  if (node == nullptr || node->is_null()) return nullptr;
  return row.list_key.empty() ? node : item_named(node, row.name);
}

void set_block(doc::Tree& spec, Component component, doc::Tree block) {
  const ComponentRow& row = row_of(component);
  const std::string_view key = block_key(row);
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
