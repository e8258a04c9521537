// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>
#include <string_view>

#include "ballast/plan.hpp"
#include "core/result.hpp"

namespace ballast::report {

/// Fills in the facts that plans of releases up to 0.2.0 have only in their sentences. This is the
/// only code that may decide by Ballast's own prose, because those sentences no longer change.
void upgrade(plan::Plan& plan);

/// For a plan without the key `verdict`. hplan check compares its substeps and its pods with
/// today's.
void upgrade_compared_parts(plan::Plan& plan);

/// For a plan without the key `differences`, which then follow from the kinds of its changes.
/// Releases up to 0.4.0 wrote no kinds.
void upgrade_changes(plan::Plan& plan);

/// Parses a plan. Releases up to 0.3.0 wrote the placeholder for the assumed pods of a TiDB group
/// as a repeated key, which is kept so that the checksum matches.
Result<Value> parse_plan_json(std::string_view text, const std::string& file);

}  // namespace ballast::report
