// SPDX-License-Identifier: BSD-2-Clause
// Keeps one output of a run from replacing another.
#pragma once

#include <vector>

#include "cli/option.hpp"

namespace ballast::cli {

/// Fails if two options that have been applied would write the same file.
Status check_output_names(const std::vector<Option>& options);

}  // namespace ballast::cli
