// SPDX-License-Identifier: BSD-2-Clause
// The independent replay of a plan.
#pragma once

#include <cstddef>
#include <string>

#include "ballast/plan/replay.hpp"
#include "ballast/tidb/simulation/input.hpp"

namespace ballast::tidb {

/// Applies the steps one by one to what runs, apart from the search, and holds every state against
/// the rules: pods come upwards and leave downwards one at a time, PD keeps a healthy majority and
/// TiKV more Up stores than copies (unless unsafe plans are allowed), a set is empty before it is
/// deleted, and a plan that is not blocked ends in the wished state. The first rule that breaks,
/// with its step; and the weakest moments.
plan::ReplayReport replay(const Input& input, const Outcome& outcome);

/// What there is once the first `count` lines of the outcome are done and every wait has ended
/// well: an input to plan on like any other, with the same wish. Blocked and deferred lines leave
/// nothing. Instances of groups whose name was not known get one. `count` may be more than there
/// are.
Input after_steps(const Input& input, const Outcome& outcome, std::size_t count);

/// What a plan leaves of a cluster in short: per set its pods, how many are on the newest template,
/// and its failure records. For comparing ends.
std::string end_of(const Input& input);

}  // namespace ballast::tidb
