// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

namespace ballast::test {

/// The build defines this in an object of its own, so that checkouts share all other objects.
extern const char* const kTestsDirectory;

/// The absolute path of a file below tests/. With ccache, __FILE__ is relative to the build.
inline std::string test_file(const std::string& name) { return kTestsDirectory + ("/" + name); }

}  // namespace ballast::test
