// SPDX-License-Identifier: BSD-2-Clause
// Lower bounds of the score with a new instance, as a sum of one number for its primary's class and
// one for its secondary's. Each deviation is replaced by a chord (docs/internals/screens.md,
// section 2).
#pragma once

#include <span>
#include <vector>

#include "classes.hpp"

namespace ballast::ganeti::alloc {

struct BoundedClass {
  ClassId id;
  const ClassChange* change;  ///< it fits
  double bound = 0;
};

/// Sets the bounds so that neither the running nor the exact score of a placement is below the sum
/// of its classes' bounds. `secondaries` is empty for an instance on one node. If some value is not
/// finite, the bounds of the primaries are minus infinity.
void set_bounds(const Running& running, std::span<BoundedClass> primaries,
                std::span<BoundedClass> secondaries);

}  // namespace ballast::ganeti::alloc
