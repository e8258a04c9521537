// SPDX-License-Identifier: BSD-2-Clause
// The checks that follow the simulation.
#pragma once

#include <string>

#include "ballast/tidb/simulation/input.hpp"

namespace ballast::tidb {

// Checks that follow the simulation, and that are the same for every operator version.

/// Adds the edits that have no steps (ClusterSpec::edits) as warnings. An unsafe edit, or a store
/// removal that a placement rule forbids, blocks the plan unless unsafe plans are allowed.
void review(const Input& input, Outcome& outcome);

// Warnings about what is wished, whatever the steps are. Shared by all profiles.

/// Adds the warning, unless the same code has been said of the same subject.
void add_warning(Outcome& outcome, std::string code, std::string subject, std::string text);

/// What no input tells and is taken as being well: A- lines.
void add_assumptions(const Input& input, Outcome& outcome);

/// W-EVEN-PD, W-PD-SMALL, W-TIKV-BELOW-REPLICAS: totals over all sets, where they change.
void warn_totals(const Input& input, Outcome& outcome);

/// W-DOWNGRADE: a version lower than the running one.
void warn_downgrades(const Input& input, Outcome& outcome);

/// W-NOT-PLANNED: changes of other components.
void warn_not_planned(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
