// SPDX-License-Identifier: BSD-2-Clause
// What a state of TiDB survives, in hosts and availability zones, and how far its data can grow.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "operators/judge/resilience.hpp"
#include "tidb/simulation/store_changes.hpp"

namespace ballast::tidb {

/// Clients need all of these, as far as the cluster has them. The operator changes them in this
/// order.
inline constexpr std::array kServingComponents{Component::Pd, Component::Tso, Component::Tiproxy,
                                               Component::Tikv, Component::Tidb};

/// One value for each of kServingComponents. `stores` are the TiKV stores of `input.live`.
std::vector<operators::Resilience> component_resilience(const Input& input,
                                                        const StoreChanges& stores);

operators::Resilience resilience_of(const Input& input);

/// The node that alone has more pods of PD or TiKV than their majority can lose; empty if none
/// does. The labels of the stores can hide that.
std::string decisive_host(const Input& input, const StoreChanges& stores, Component component);

/// Whether stores with different zone labels run in one availability zone.
bool has_logical_zones(const Input& input);

/// The components that survive the loss of any host before a change, but not after it.
std::vector<Component> newly_exposed(const Input& before, Input after);

/// The state once the operator and PD have finished.
Input settled_state(const Input& input, std::span<const Line> lines);

}  // namespace ballast::tidb
