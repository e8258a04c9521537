// SPDX-License-Identifier: BSD-2-Clause
// The typed diff of two effective specs, and the rules for it that all operators share. A
// difference starts as Coverage::Unchecked, and stays so unless a rule claims it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "doc/tree.hpp"
#include "operators/rules/rule.hpp"
#include "operators/rules/settings.hpp"

namespace ballast::operators {

using Differences = std::vector<plan::Difference>;

/// The leaves that differ in value or type. Null and empty values count as absent, equal quantities
/// of resources are equal, a list of scalars is one value, and named list items go by name.
Differences diff(const doc::Tree& before, const doc::Tree& after, const std::string& path);

/// The leaves of `tree` that `other` has too. Named list items go by name, and any other list is
/// one leaf.
doc::Tree common_part(doc::Tree tree, const doc::Tree& other);

/// Whether one path is the other, or lies below it.
bool overlaps(std::string_view a, std::string_view b);

/// Claims the difference, unless an earlier rule has.
void claim(plan::Difference& difference, plan::Coverage coverage, std::string_view reason = {});

/// "volumes.storage" for "volumes[data].storage".
std::string without_items(std::string_view path);

/// `field` without its first keys, as long as they are among `keys`, which spaces separate.
std::string_view below_keys(std::string_view keys, std::string_view field);

/// Judges a server's settings, which are written at `path`, claims the differences below it, and
/// adds the warnings to the plan. A difference that is already claimed only gets a danger.
void claim_settings(const Configuration& before, const Configuration& after,
                    const std::string& path, std::span<plan::Difference> differences,
                    plan::Plan& plan);

/// Warns if the documented path does not allow the upgrade, and doubts versions that the tables
/// lack. A downgrade is left to the operator's own rules.
void check_upgrade(Server server, const std::string& from, const std::string& to, plan::Plan& plan);

/// Adds the rules that the two functions above run.
void enlist_server_rules(Registry& registry);

/// "registry:5000/db" for "registry:5000/db:1.2@sha256:...".
std::string_view image_repository(std::string_view image);

/// Adds a warning with the severity that the table of codes gives it, unless the plan has it.
void warn_once(plan::Plan& plan, const std::string& code, std::string text);

/// The danger of a new field that the CRD lacks. `advice` is that of UnknownField.
plan::Warning rejected_field(std::string code, const std::string& path, const std::string& advice);

/// Call this once the headline is final. A plan with a rejected field never says "nothing to do".
void flag_rejected_fields(plan::Plan& plan);

}  // namespace ballast::operators
