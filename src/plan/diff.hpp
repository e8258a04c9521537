// SPDX-License-Identifier: BSD-2-Clause
// Comparison of values by their meaning in JSON, where key order and number spelling have none.
#pragma once

#include "ballast/core/value.hpp"

namespace ballast::plan {

/// Equality that ignores the order of keys and the difference between 1 and 1.0.
bool equivalent(const Value& a, const Value& b);

/// Like equivalent, but `today` may have keys that `stored` lacks, at any depth.
bool is_preserved(const Value& stored, const Value& today);

}  // namespace ballast::plan
