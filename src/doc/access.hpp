// SPDX-License-Identifier: BSD-2-Clause
// Shorthands for reading and building trees. An absent part reads as null or as empty.
#pragma once

#include "doc/tree.hpp"

namespace ballast::doc {

inline const Tree& or_null(const Tree* node) {
  static const Tree kAbsent;
  return node == nullptr ? kAbsent : *node;
}

inline const Tree& value_at(const Tree& tree, std::initializer_list<std::string_view> path) {
  return or_null(tree.at(path));
}

inline const std::vector<Tree>& items_of(const Tree* node) { return or_null(node).items(); }

inline const std::vector<Tree::Entry>& entries_of(const Tree* node) {
  return or_null(node).entries();
}

/// A list with `convert(element)` for each element of `range`.
template <class Range, class Convert>
Tree to_list(const Range& range, Convert convert) {
  Tree list = Tree::list();
  for (const auto& element : range) list.items().push_back(convert(element));
  return list;
}

}  // namespace ballast::doc
