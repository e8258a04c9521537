// SPDX-License-Identifier: BSD-2-Clause
// The parts of a path of set_path(), for callers that choose its object or explain its errors.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ballast/doc/edit.hpp"

namespace ballast::doc {

/// PATH of PATH=VALUE, as it is written. The whole text if it has no value.
std::string_view path_of_assignment(std::string_view assignment);

/// The keys of a path or an assignment, without list items and escapes. A malformed path has empty
/// keys, and the result itself is never empty.
std::vector<std::string> path_keys(std::string_view path);

}  // namespace ballast::doc
