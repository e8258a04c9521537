// SPDX-License-Identifier: BSD-2-Clause
// The conditions of a FoundationDB cluster, for the judge.
#pragma once

#include "fdb/checks/planner.hpp"
#include "fdb/checks/queries.hpp"
#include "operators/judge/judge.hpp"

namespace ballast::fdb {

/// `start` is the world before the operator's first step. Unless the question is about an edit,
/// `rest` must have the work that the operator has left.
judge::Diagnosis diagnose(World start, judge::Question question, const Planned* rest = nullptr);

/// Stands for the operator's work if only the status is known: no steps, and the dangers that lie
/// ahead of the database by itself.
Planned without_operator(const World& start);

/// The diagnosis for a wave. It plans what the operator has left to do for the current spec.
judge::Diagnosis diagnose_for_drain(const World& start);

/// What a health report shows besides its conditions. `now` has an updated status.
Analysis analysis_of(const World& now, const Simulation& rest, const judge::Conditions& conditions);

}  // namespace ballast::fdb
