// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include "operators/plan/journal.hpp"
#include "operators/plan/kube_gates.hpp"

using namespace ballast;
using namespace ballast::operators;

namespace {

plan::Subject pod(const std::string& name) { return {"pod", name, ""}; }

}  // namespace

TEST_CASE("a trace numbers steps, and puts those beside each other into one phase") {
  plan::Plan plan;
  Trace trace(plan);
  trace.emit("create-pod", pod("a-0"), {});
  trace.emit("create-pod", pod("a-1"), {}, true);
  trace.emit("restart-pod", pod("a-0"), {}, true);  // another action: no company
  trace.finish();
  CHECK(plan.steps[1].n == 2);
  CHECK(plan.steps[0].phase == plan.steps[1].phase);
  CHECK(plan.steps[2].phase == 2);
  CHECK(plan.totals.added == 2);
  CHECK(plan.totals.restarted == 1);
  CHECK_FALSE(plan.totals.removed.has_value());
  CHECK(plan.result == plan::Outcome::Changes);
}

TEST_CASE("a refusal blocks, or is a danger once it is waved through") {
  plan::Plan plan;
  Trace trace(plan);
  trace.refuse({"U-BUDGET", pod("a-0"), "two pods are there"}, true);
  CHECK_FALSE(trace.is_blocked());
  REQUIRE(plan.warnings.size() == 1);
  CHECK(plan.warnings.front().severity == plan::Severity::Danger);
  trace.refuse({"U-BUDGET", pod("a-0"), "two pods are there"}, false);
  CHECK(plan.blocked.front().text ==
        "rejected by the planner as unsafe: U-BUDGET: two pods are there");
  CHECK(plan.blocked.front().gate == "budget");
  trace.block({"B-NOT-READY", pod("a-0"), "Ready"});
  CHECK(plan.blocked.back().text == "the operator does not proceed: B-NOT-READY: Ready");
  CHECK(plan.blocked.back().gate == "not-ready");
  CHECK(gate_of("exclude-budget") == "exclude-budget");
}

TEST_CASE("replay of pods refuses what is not there and sees the pod that restarts") {
  plan::Plan plan;
  Trace trace(plan);
  trace.emit("restart-pod", pod("a-1"), {});
  trace.emit("delete-pod", pod("a-7"), {});
  trace.emit("create-pod", pod("a-0"), {});
  PodState state({{"a-0", true}, {"a-1", true}}, 1);
  const plan::ReplayReport report = plan::replay(plan, state);
  REQUIRE(report.problems.size() == 2);
  CHECK(report.problems[0].problem.text == "there is no pod a-7");
  CHECK(report.problems[1].problem.text == "pod a-0 already exists");
  REQUIRE(report.weakest.size() == 1);
  CHECK(report.weakest.front().step == 1);
  CHECK(report.weakest.front().left == Value(1));
}
