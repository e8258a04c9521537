// SPDX-License-Identifier: BSD-2-Clause
// FoundationDB's side of operators/judge/survival.hpp. Its storage servers, logs and coordinators
// share their pods and are useless alone, so they are one component.
#pragma once

#include "fdb/simulation/simulate.hpp"
#include "operators/judge/survival.hpp"
#include <string>
#include <vector>

namespace ballast::fdb {

/// `before` is the lasting resilience of the snapshot.
operators::Survival survival_of(const operators::Resilience& before, const World& end,
                                bool is_rearranged);

void add_survival(const World& start, const Simulation& simulation, plan::Plan& plan);

/// `end` is the world that a simulation has left.
std::vector<kube::OtherPlacement> other_placements(const World& end);

/// The assignments that spread the pods of the class evenly over the values of a node label.
/// `document` is the spec as it was written.
std::vector<std::string> spread_rule(const ClusterSpec& spec, const doc::Tree& document,
                                     ProcessClass process_class, const std::string& key);

/// For operators::Placements::advice.
operators::SpreadAdvice spread_advice(const World& end, const doc::Tree& document,
                                      const kube::OtherPlacement& placement,
                                      const plan::Warning& finding);

}  // namespace ballast::fdb
