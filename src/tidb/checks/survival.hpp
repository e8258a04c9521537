// SPDX-License-Identifier: BSD-2-Clause
// TiDB's side of operators/judge/survival.hpp: its components, and the rules that spread their
// pods.
#pragma once

#include "operators/judge/survival.hpp"
#include "tidb/simulation/input.hpp"
#include <string>
#include <vector>

namespace ballast::tidb {

operators::Survival survival_of(const Input& before, const Input& after);

/// `after` is the state that the plan of an edit leads to.
void add_survival(const Input& before, const Input& after, plan::Plan& plan);

std::vector<kube::OtherPlacement> other_placements(const Input& input,
                                                   const kube::Scheduler* scheduler);

/// The assignment that spreads the pods of the set evenly over the values of a node label.
std::string spread_rule(const ClusterSpec& cluster, const SetSpec& set, const std::string& key);

/// For operators::Placements::advice.
operators::SpreadAdvice spread_advice(const Input& input, const kube::OtherPlacement& placement,
                                      const plan::Warning& finding);

}  // namespace ballast::tidb
