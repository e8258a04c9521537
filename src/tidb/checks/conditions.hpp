// SPDX-License-Identifier: BSD-2-Clause
// The conditions of a TiDB cluster, for the judge.
#pragma once

#include <vector>

#include "operators/judge/judge.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// `has_work` is false if the operator is known to have no step left. `assumptions` are those that
/// were made while the input was loaded.
judge::Diagnosis diagnose(const Input& input, const judge::Question& question, bool has_work,
                          const std::vector<CodedText>& assumptions = {});

/// Why pods of the running cluster do not recover by themselves, and what to do about it.
judge::Conditions stuck_pods(const Input& input);

}  // namespace ballast::tidb
