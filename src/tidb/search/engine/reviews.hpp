// SPDX-License-Identifier: BSD-2-Clause
// Warnings, notes and assumptions of a v1 plan that no single step gives rise to.
#pragma once

#include "../components/rules.hpp"
#include <memory>
#include <span>

namespace ballast::tidb {

void review_input(Simulation& simulation);

/// Also fills in the summary. `rules` are in reconcile order.
void review_outcome(Simulation& simulation, std::span<const std::unique_ptr<ComponentRules>> rules);

}  // namespace ballast::tidb
