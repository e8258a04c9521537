// SPDX-License-Identifier: BSD-2-Clause
// The wording of places, rejections and rules.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "ganeti/model/cluster.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/refusal.hpp"

namespace ballast::ganeti {

// What places and storage units are called in sentences.

/// "primary:secondary", or the primary alone where there is no secondary: by full names.
std::string place_names(const Cluster& cluster, const Placement& placement);
/// The same by aliases.
std::string place_aliases(const Cluster& cluster, const Placement& placement);
/// All that the cluster knows: "drbd8/ssd, lvm-vg/hdd".
std::string unit_names(const Cluster& cluster);

/// The rule in words, with its figures and where it looked, for one instance in the state before
/// the move: which disk and unit, whose policy, which tag and whose, N+1 because of which instance.
/// One line without a period.
std::string refusal_text(const Cluster& cluster, const State& state, const Instance& instance,
                         const Refusal& refusal);

// What rules of administrators say, for people.

/// Whether the refusal comes from a rule or a memory reserve of administrators.
bool is_administrators_rule(Rule rule);

/// Of the rules that are not in Rules::list (Refusal::rule_spec).
std::string name_of_spec(const Cluster& cluster, std::int32_t spec);

/// Why such a rule refuses, with its name and figures. `others`: who is there already, where that
/// is known.
std::string rule_text(const Cluster& cluster, const Refusal& refusal, std::string_view others = "");

/// "ballast:apart:service (service:dns): dns1, dns2 on n3", with figures.
std::string breach_text(const Cluster& cluster, const State& state, const Breach& breach);

/// "a, b, c and 4 more".
std::string some_of(std::span<const std::string_view> names);

}  // namespace ballast::ganeti
