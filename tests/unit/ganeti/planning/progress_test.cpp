// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/replay.hpp"
#include "support/ganeti_text.hpp"

using namespace ballast;
using namespace ballast::ganeti;

TEST_CASE("of a plan that moves out and back, the whole state tells how far it is") {
  test::ClusterText text;
  text.nodes = "a|8192|0|6144|1000|800|8|N|uuid-g|1\nb|8192|0|8192|1000|800|8|N|uuid-g|1\n";
  text.instances = "out|1024|100|1|running|Y|a|b|drbd||1\nother|1024|100|1|running|Y|a|b|drbd||1\n";
  const Snapshot snapshot = test::load(text);
  const Move swap{MoveKind::Failover, NodeId()};
  plan::Plan plan;
  std::vector<State> states{snapshot.state};
  for (const char* name : {"out", "other", "out"}) {
    const InstanceId id = test::instance(snapshot, name);
    State state = states.back();
    apply(state, id, evaluate(snapshot.cluster, state, id, swap, true).value());
    plan.steps.push_back(move_step(snapshot.cluster, static_cast<int>(states.size()), id, swap,
                                   states.back()[id], state[id]));
    states.push_back(std::move(state));
  }
  for (std::size_t made = 0; made < states.size(); ++made) {
    const PlanProgress progress = progress_of(snapshot.cluster, states[made], plan);
    CHECK(progress.problems.empty());
    CHECK(progress.is_done == std::vector<bool>{made >= 1, made >= 2, made >= 3});
  }
}
