// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/core/result.hpp"

namespace ballast {

/// Fails if `path` is a directory, a read-only file, or an input of this run (see guard_inputs).
/// It writes nothing, so a caller can check several files before it replaces the first.
Status check_writable(const std::string& path);

}  // namespace ballast
