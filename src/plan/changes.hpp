// SPDX-License-Identifier: BSD-2-Clause
// Where a plan states its changed values: a single one in the headline, and several in one list
// below it. A new version is always in the headline.
#pragma once

#include <span>
#include <string>

#include "ballast/plan/plan.hpp"

namespace ballast::plan {

/// Whether it changes a version, or only the tag of an image.
bool is_new_version(const Change& change);

/// Whether the headline may state the values of this difference of the plan.
bool fits_headline(const Plan& plan, const Difference& difference);

/// Whether the list has the values, so that the headline only names what changes.
bool lists_values(const Plan& plan);

/// Like changes_in_short(), but without the values if the plan lists them.
std::string changes_for_headline(const Plan& plan, std::span<const Change> changes);

}  // namespace ballast::plan
