// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <doctest/doctest.h>

#include "doc/tree.hpp"

namespace ballast {

/// Of a text that has to be YAML; null where it has none.
inline doc::Tree first_of(std::string_view text) {
  const auto documents = doc::parse_yaml(text, "f");
  REQUIRE_MESSAGE(documents.has_value(), (documents ? "" : to_string(documents.error())), "\n",
                  text);
  return documents->empty() ? doc::Tree() : documents->front();
}

}  // namespace ballast
