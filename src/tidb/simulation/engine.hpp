// SPDX-License-Identifier: BSD-2-Clause
// The control loop of operator v1.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tidb/simulation/input.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

/// Stores per zone in the course of a plan. The planner no longer uses it.
struct ZoneHistory {
  std::map<std::string, std::string> zone_of;  // pod -> zone
  std::map<std::string, std::int64_t> first_counts;
  std::map<std::string, std::int64_t> counts;
  std::vector<std::string> texts;  // the counts, before the plan and after each removal
  std::string emptied;             // the first zone that a step empties
  std::size_t at_step = 0;
  std::size_t from_default = 0;  // removals from the default set
};

/// Plans with the rules of operator v1 (the profiles v1.0 and v1.6). `input` must outlive it.
class Engine {
 public:
  explicit Engine(const Input& input);
  Outcome run();

 private:
  const Input& input_;
};

/// The steps that the operator of the profile would take. Pure: the same input gives the same
/// outcome.
Outcome plan_steps(const Input& input);

}  // namespace ballast::tidb
