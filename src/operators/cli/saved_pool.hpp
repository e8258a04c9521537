// SPDX-License-Identifier: BSD-2-Clause
// The directory of `kubectl ballast roll --save`: pool.json, and a saved input for each database.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "operators/judge/waves.hpp"

namespace ballast::operators {

inline constexpr const char* kPoolFile = "pool.json";

/// Loads the database of a saved input with the planner for its kind.
using PoolLoader = std::function<Result<Pool>(const std::string& directory, bool is_fdb)>;

/// The subdirectory for the database with this label.
std::string saved_name(std::string label);
bool is_saved_pool(const std::string& directory);

/// The text of pool.json. `objects` is a List of the objects of Pool::objects, as JSON.
std::string saved_pool_text(const Pool& pool, const std::string& objects);
Result<Pool> read_saved_pool(const std::string& directory, const PoolLoader& load);

}  // namespace ballast::operators
