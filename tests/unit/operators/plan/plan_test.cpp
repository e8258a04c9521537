// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include "operators/plan/journal.hpp"

using namespace ballast;
using namespace ballast::operators;

namespace {

plan::Subject pod(const std::string& name) { return {"pod", name, ""}; }

plan::Step step_of(const std::string& action, const std::string& name) {
  plan::Step step;
  step.action = action;
  step.subject = pod(name);
  return step;
}

}  // namespace

TEST_CASE("steps are numbered, and concurrent ones share a phase") {
  plan::Plan plan;
  append(plan, {step_of("create-pod", "a-0")});
  append(plan, {.what = step_of("create-pod", "a-1"), .is_concurrent = true});
  append(plan, {step_of("restart-pod", "a-0")});
  set_totals(plan);
  CHECK(plan.steps[1].n == 2);
  CHECK(plan.steps[0].phase == plan.steps[1].phase);
  CHECK(plan.steps[2].phase == 2);
  CHECK(plan.totals.added == 2);
  CHECK(plan.totals.restarted == 1);
  CHECK_FALSE(plan.totals.removed.has_value());
  CHECK(plan.result == plan::Outcome::Changes);
}

TEST_CASE("a block says whether the planner or the operator stops, and names its gate") {
  const plan::Blocked rejected = to_blocked({"U-BUDGET", pod("a-0"), "two pods are there"});
  CHECK(rejected.text == "rejected by the planner as unsafe: U-BUDGET: two pods are there");
  CHECK(rejected.gate == "budget");
  const plan::Blocked stopped = to_blocked({"B-NOT-READY", pod("a-0"), "Ready"});
  CHECK(stopped.text == "the operator does not proceed: B-NOT-READY: Ready");
  CHECK(stopped.gate == "not-ready");
  CHECK(gate_of("exclude-budget") == "exclude-budget");
}
