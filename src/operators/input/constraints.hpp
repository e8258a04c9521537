// SPDX-License-Identifier: BSD-2-Clause
// What a schema demands of one value, regardless of the values inside it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "operators/input/validation.hpp"

namespace ballast::operators {

/// What the schema expects instead of `value`; empty if the type is right.
std::string_view expected_type(const doc::Tree& value, const Schema& schema);

/// Names a value for a message, without showing free text.
std::string described_value(const doc::Tree& value);

/// What tells an item from the others in its list. Empty if the list may have equal items, or if
/// the item lacks a required part of its key.
std::string list_key_of(const doc::Tree& item, const Schema& list);

/// The choices, bounds, size, pattern, format and unique keys that `value` does not meet. It must
/// have the right type.
std::vector<Violation> unmet_constraints(const doc::Tree& value, const Schema& schema,
                                         const std::string& path);

}  // namespace ballast::operators
