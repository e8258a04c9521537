// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/core/value.hpp"

namespace ballast::report {

/// Spells each whole number of a plan as Ballast writes it: 2.0 under a key that holds real
/// numbers, and 2 elsewhere. The checksum covers the spelling, and many JSON tools change it.
/// Returns whether any number changed.
bool restore_number_spelling(Value& plan);

}  // namespace ballast::report
