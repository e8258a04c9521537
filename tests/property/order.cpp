// SPDX-License-Identifier: BSD-2-Clause
// Orders on tight clusters, towards ends that are drawn blindly, so that many instances need a
// detour or stay: each step holds, no instance is ever where it was before, and who is not at its
// end is counted.
#include "ganeti/optimizer/order.hpp"

#include "ganeti/model/move_trials.hpp"
#include "ganeti/planning/replay.hpp"
#include "support/each_seed.hpp"
#include "support/ganeti_text.hpp"
#include "support/tight_cluster.hpp"

namespace {

using namespace ballast::ganeti;  // NOLINT(google-build-using-namespace)
using ballast::test::TightCluster;

std::vector<Placement> blind_end(std::vector<Placement> end, std::uint64_t seed) {
  ballast::Random random(seed);
  for (Placement& one : end) {
    for (NodeId* node : {&one.primary, &one.secondary}) {
      const NodeId other(random.index(TightCluster::kNodes));
      if (!node->is_none() && other != one.primary && other != one.secondary && random.chance(40))
        *node = other;
    }
  }
  return end;
}

std::string check(std::uint64_t seed, std::size_t& detours) {
  const Snapshot snapshot = test::load(TightCluster(seed, 0).text());
  const Cluster& cluster = snapshot.cluster;
  const State& start = snapshot.state;
  const Part part = whole_part(cluster);
  const BalanceOptions options;
  const std::vector<Placement> end = blind_end(start.placements, seed);
  const OrderedPlan ordered =
      order_steps({cluster, start, part, options, false, {1000, 1LL << 60}, {}}, end);
  const BalanceResult& plan = ordered.plan;
  if (!replay(cluster, start, part, plan.steps, false)) return "a step does not hold";
  const Reach reach(options);
  for (auto step = plan.steps.begin(); step != plan.steps.end(); ++step) {
    const InstanceId id = step->instance;
    if (std::any_of(plan.steps.begin(), step, [&](const BalanceStep& earlier) {
          return earlier.instance == id && is_same_place(earlier.before, step->after);
        }))
      return fmt::format("{} goes in a circle", cluster[id].name);
    const auto left = [&](const Placement& from) {
      return reach.way(cluster, id, from, end[id.index()]).steps;
    };
    if (left(step->after) >= left(step->before)) ++detours;
  }
  const auto away = std::ranges::count_if(part.instances, [&](InstanceId id) {
    return !is_same_place(plan.state[id], end[id.index()]);
  });
  return std::cmp_equal(away, ordered.stuck)
             ? ""
             : fmt::format("{} are away, {} counted", away, ordered.stuck);
}

}  // namespace

int main(int argc, char** argv) {
  return ballast::test::holds_for_some(argc, argv, 200, "detours", check);
}
