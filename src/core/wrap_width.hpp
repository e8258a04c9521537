// SPDX-License-Identifier: BSD-2-Clause
#pragma once

namespace ballast {

/// Narrows wrapped() to $COLUMNS, or else to the width of the terminal at `descriptor`. The width
/// stays between 40 and kTextWidth. Reports are then fitted to the terminal too. Pass -1 for output
/// to a file. Not thread-safe.
void set_wrap_width(int descriptor);

}  // namespace ballast
