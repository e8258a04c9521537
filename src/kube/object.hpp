// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <vector>

#include "ballast/doc/access.hpp"
#include "ballast/doc/tree.hpp"

namespace ballast::kube {

using doc::items_of;

inline std::vector<std::string> strings_of(const doc::Tree* list) {
  std::vector<std::string> strings;
  for (const doc::Tree& item : items_of(list)) strings.push_back(item.text());
  return strings;
}

}  // namespace ballast::kube
