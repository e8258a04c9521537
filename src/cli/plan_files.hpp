// SPDX-License-Identifier: BSD-2-Clause
// The files and words that the planners share beside a plan.
#pragma once

#include <string>
#include <vector>

#include "ballast/plan.hpp"
#include "cli/options.hpp"
#include "core/result.hpp"

namespace ballast::cli {

// What the planners of operators write besides what they print.

struct PlanFiles {
  std::string plan;     ///< the plan in JSON; empty: none
  std::string metrics;  ///< for Prometheus; empty: none
  bool quiet_if_nothing = false;
};

/// --save-plan, --metrics, --quiet-if-nothing. `files` must outlive the parsing.
std::vector<Option> plan_file_options(PlanFiles& files);

/// Nothing to do and nothing in the way: what --quiet-if-nothing is silent about.
bool is_nothing(const plan::Plan& plan);

/// The command line with which the planner of an operator is asked again: the profile and the
/// options that the plan was made with, then `given`, of which the last counts. What the plan was
/// made to set (--set) is left out where `given` says what is wished.
std::vector<std::string> planner_words(const plan::Plan& plan,
                                       const std::vector<std::string>& given);

}  // namespace ballast::cli
