// SPDX-License-Identifier: BSD-2-Clause
// The control loop of operator v1.
#pragma once

#include "tidb/simulation/input.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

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
