// SPDX-License-Identifier: BSD-2-Clause
// What a state of TiDB survives, in hosts and availability zones, and how far its data can grow.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "operators/judge/resilience.hpp"
#include "tidb/simulation/pd/store_changes.hpp"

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

/// The state if every failed pod came back, and no disk were full.
Input as_healthy(Input input);

/// Also of the components that clients can do without. A node that has `zone_label` is in that
/// zone.
PerComponent<operators::Resilience> every_resilience(const Input& input,
                                                     const std::string& zone_label);

/// A recreated pod can start on another node, whose labels the operator copies to its store.
void move_pod(Component component, LivePod& pod, const std::string& node, Live& live);
void move_restarted_pod(const Line& step, Live& live);

/// The state once the operator and PD have finished.
Input settled_state(const Input& input, std::span<const Line> lines);

}  // namespace ballast::tidb
