// SPDX-License-Identifier: BSD-2-Clause
#include "equivalence.hpp"

#include <algorithm>
#include <cstdint>

namespace ballast::plan {
namespace {

bool is_respelled_integer(const Value& integer, const Value& real) {
  const auto* whole = integer.get<std::int64_t>();
  const auto* number = real.get<double>();
  return whole != nullptr && number != nullptr && static_cast<double>(*whole) == *number;
}

bool same_content(const Value& a, const Value& b, bool allows_new_keys) {
  const auto* a_list = a.get<ValueList>();
  const auto* b_list = b.get<ValueList>();
  if (a_list != nullptr && b_list != nullptr) {
    return std::ranges::equal(*a_list, *b_list, [&](const Value& x, const Value& y) {
      return same_content(x, y, allows_new_keys);
    });
  }
  const auto* a_map = a.get<ValueMap>();
  const auto* b_map = b.get<ValueMap>();
  if (a_map == nullptr || b_map == nullptr)
    return a == b || is_respelled_integer(a, b) || is_respelled_integer(b, a);
  if (!allows_new_keys && a_map->size() != b_map->size()) return false;
  for (std::size_t i = 0; i < a_map->size(); ++i) {
    const auto& [key, item] = (*a_map)[i];
    // The order is nearly always the same, which saves the linear search.
    const bool is_aligned = i < b_map->size() && (*b_map)[i].first == key;
    const Value* other = is_aligned ? &(*b_map)[i].second : b.find(key);
    if (other == nullptr || !same_content(item, *other, allows_new_keys)) return false;
  }
  return true;
}

}  // namespace

bool equivalent(const Value& a, const Value& b) { return same_content(a, b, false); }

bool is_preserved(const Value& stored, const Value& today) {
  return same_content(stored, today, true);
}

}  // namespace ballast::plan
