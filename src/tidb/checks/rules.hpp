// SPDX-License-Identifier: BSD-2-Clause
// The rules that judge an edit by the running state, the desired state and the steps.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ballast/kube/quantity.hpp"
#include "ballast/plan/plan.hpp"
#include "ballast/tidb/simulation/input.hpp"
#include "operators/rules/diff.hpp"

namespace ballast::tidb {

/// Sets Plan::differences, and judges the settings of PD, TiKV and TiDB.
void review_differences(const Input& input, plan::Plan& plan);
/// Checks the new versions: their tags, their order and the upgrade path.
void check_versions(const Input& input, plan::Plan& plan);
/// Adds the warnings and assumptions about new placement rules and resource limits.
void check_template_edits(const Input& input, const Outcome& outcome, plan::Plan& plan);
/// Warns about the settings that conflict after the edit, but not before it.
void check_setting_rules(const Input& input, plan::Plan& plan);

/// A setting of a running set that can keep its pods from starting; empty if none is known.
std::string failing_setting(const Input& input, const SetSpec& running);

/// Adds the warning, unless the plan has it.
void add_plan_warning(plan::Plan& plan, const Remark& warning);
/// `kind` is "limits" or "requests". Each input format has its own paths for them.
std::optional<kube::Quantity> resource_amount(const SetSpec& spec, std::string_view kind,
                                              std::string_view resource);
/// The tag of the image, or else the version of the spec.
std::string version_in(const SetSpec& spec);
/// Whether the image is in PingCAP's own repository for the component.
bool has_official_image(const SetSpec& spec);
/// The set's `config` as a mapping. Null if it has none, or if it is not TOML.
doc::Tree config_of(const SetSpec& spec);
/// The part of the config that has a table; none if no part has.
std::optional<operators::Configuration> server_settings(const SetSpec& spec);

}  // namespace ballast::tidb
