// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <algorithm>

namespace ballast {

using std::ranges::contains;  // NOLINT(misc-unused-using-decls): other files use it.

}  // namespace ballast
