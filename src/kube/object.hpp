// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <vector>

#include "ballast/doc/tree.hpp"

namespace ballast::kube {

/// The items of a list; empty if the list is absent.
inline const std::vector<doc::Tree>& items_of(const doc::Tree* list) {
  static const std::vector<doc::Tree> kNone;
  return list == nullptr || !list->is_list() ? kNone : list->items();
}

inline std::vector<std::string> strings_of(const doc::Tree* list) {
  std::vector<std::string> strings;
  for (const doc::Tree& item : items_of(list)) strings.push_back(item.text());
  return strings;
}

}  // namespace ballast::kube
