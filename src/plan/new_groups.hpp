// SPDX-License-Identifier: BSD-2-Clause
// FoundationDB's operator draws the IDs of new process groups at random, so a plan has to invent
// them. Every comparison with a plan therefore identifies such a group by its class and its place.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "plan/drift.hpp"

namespace ballast::plan {

using GroupIds = std::set<std::string>;

/// The subject and the targets. The operator forms its batches anew in each reconcile, so any of
/// these can be the subject.
std::vector<Subject> objects_of(const Step& step);

/// The IDs of the process groups that the plan adds.
GroupIds invented_ids(const Plan& plan);

/// The IDs that mean the same process group in a saved plan and in today's plan.
GroupIds real_ids(const Plan& planned, const Plan& today);

/// What a process group is called in a comparison if its ID means nothing.
Subject unnamed(Subject group);

/// The plan with these process groups unnamed in its steps, its pods and its final coordinators.
Plan without_ids(Plan plan, const GroupIds& ids);

/// Whether the operator chooses the coordinators while the plan adds process groups. It takes the
/// candidates in the order of their IDs, so neither the choice nor the number of choices is known.
bool has_open_coordinators(const Plan& planned);

/// Whether the operator's choices explain a difference in the final coordinators.
bool is_choice_of_coordinators(const Drift& drift, const Plan& planned, const Plan& today);

}  // namespace ballast::plan
