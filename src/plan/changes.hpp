// SPDX-License-Identifier: BSD-2-Clause
// The settings that a plan changes, and those that it cannot plan.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"

namespace ballast::plan {

// The settings that a plan changes, as a person would list them.

/// The change of a field of a manifest, with a FreeText for each value that may be a password.
Change field_change(std::string path, Value from, Value to);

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

// Changes that a planner has seen but cannot plan. A plan that has one is incomplete, and never
// reports "no changes". Each is stored as a warning, so the JSON format needs no new key.

/// The subject kind that marks a warning as an unplanned change.
inline constexpr std::string_view kUnplannedKind = "unplanned_change";

/// `code` is the tool's own. `name` is the field path or component, as the first line shows it.
Warning unplanned_change(std::string code, std::string name, std::string text);

/// The distinct names of the plan's unplanned changes, in the order of its warnings.
std::vector<std::string> unplanned_names(const Plan& plan);

/// "Incomplete plan: cannot predict the steps for the change to A and B." Empty for a full plan.
std::string incomplete_notice(const Plan& plan);

/// Call this once, after the steps, warnings, result and headline are final. If the plan has
/// unplanned changes, NoChange becomes Changes and the headline starts with incomplete_notice().
/// The notice replaces the headline of a plan that said there was nothing to do.
void flag_unplanned_changes(Plan& plan);

// Where a plan states its changed values: a single one in the headline, and several in one list
// below it. A new version is always in the headline.

/// Whether it changes a version, or only the tag of an image.
bool is_new_version(const Change& change);

/// Whether the headline may state the values of this difference of the plan.
bool fits_headline(const Plan& plan, const Difference& difference);

/// Whether the list has the values, so that the headline only names what changes.
bool lists_values(const Plan& plan);

/// Like changes_in_short(), but without the values if the plan lists them.
std::string changes_for_headline(const Plan& plan, std::span<const Change> changes);

}  // namespace ballast::plan
