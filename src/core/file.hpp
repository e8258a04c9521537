// SPDX-License-Identifier: BSD-2-Clause
// Reading a file that the same run replaces.
#pragma once

#include <string>

namespace ballast {

/// What an earlier run wrote to `path`. Unlike read_file(), it does not make the file an input, so
/// write_file() can replace it. Empty unless it is a readable regular file of at most 64 MiB, and
/// empty for the file to which standard output or standard error is redirected.
std::string read_earlier_output(const std::string& path);

}  // namespace ballast
