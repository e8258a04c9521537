// SPDX-License-Identifier: BSD-2-Clause
// The settings that a plan changes, as a person would list them.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "ballast/plan/plan.hpp"

namespace ballast::plan {

/// Plan::differences. If the plan has none, they are the distinct changes of all steps, without the
/// fields that an operator derives from the spec (status, generated files, images of a version).
std::vector<Difference> differences_of(const Plan& plan);

/// The changes of differences_of() that have an effect.
std::vector<Change> changed_fields(const Plan& plan);

/// The end of a path, long enough to be recognized: "requests.cpu", "storageClassName".
std::string short_path(const std::string& path);

/// For a headline: "requests.cpu 1 -> 2, knob_x set to 1 and 3 more settings". Empty if there are
/// no changes.
std::string changes_in_short(std::span<const Change> changes);

/// For a headline: "shop (namespace db)".
std::string cluster_label(const Plan& plan);

}  // namespace ballast::plan
