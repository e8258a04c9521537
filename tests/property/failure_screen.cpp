// SPDX-License-Identifier: BSD-2-Clause
// Node failures on random clusters that are large enough for the screen on arrays. Each instance
// must go where scoring every target sends it. Searches that run out of work must say so, and what
// they return must still be true.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string>

#include "ganeti/allocate/failure_check.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/capacity/thorough.hpp"
#include "support/ganeti_text.hpp"
#include "support/random_cluster.hpp"

namespace {

using namespace ballast;
using namespace ballast::ganeti;

struct Tally {
  std::size_t rescues = 0;
  std::size_t screened = 0;
};

/// Moves one instance off its node, and compares the target with that of the plain rescue.
bool rescues_alike(const Cluster& cluster, FailureSteps& steps, InstanceId id, Tally& tally) {
  const DiskTemplate disk_template = cluster[id].disk_template;
  if (has_secondary(disk_template)) return (void)steps.fail_over(id), true;
  const std::vector<NodeId> nodes = whole_part(cluster).nodes;
  std::vector<NodeId> targets = nodes;
  std::erase(targets, steps.state()[id].primary);
  const StatesOf states(steps.state());
  const Rescue plain{cluster, states};
  const ScoreSheet sheet(cluster, steps.state(), nodes);
  const bool is_restart = is_shared_for_evacuation(disk_template);
  const Rescued expected = is_restart ? plain.restart(steps.ref_of(id), targets, sheet)
                                      : plain.recreate(steps.ref_of(id), targets, sheet);
  steps.score_on(nodes);
  const std::int64_t before = steps.work();
  const NewHome home = is_restart ? steps.restart(id, targets) : steps.recreate(id, targets);
  if (!expected) return !home && home.error().size() == expected.error().size();
  ++tally.rescues;
  constexpr std::int64_t kLeastPlainWork = 50;  // for each target
  if (steps.work() - before < kLeastPlainWork * std::ssize(targets)) ++tally.screened;
  return home && *home == expected->placement.primary;
}

std::string wrong_target(const Snapshot& snapshot, Random& random, Tally& tally) {
  FailureSteps steps(snapshot.cluster, snapshot.state);
  for (const NodeState& node : snapshot.state.nodes) {
    for (const InstanceId id : node.primaries) {
      if (!rescues_alike(snapshot.cluster, steps, id, tally))
        return snapshot.cluster[id].name + " goes to another node";
    }
    if (random.chance(25)) steps.undo();
  }
  return "";
}

/// 60 nodes, each with two instances on shared storage and free memory for five more.
Snapshot shared_cluster() {
  ganeti::test::ClusterText text;
  for (int n = 0; n < 60; ++n) {
    text.nodes += fmt::format("n{}|{}|0|{}|100000|100000|16|N|uuid-g|1\n", n, 7200 + n, 5200 + n);
    for (int i = 0; i < 2; ++i)
      text.instances += fmt::format("i{0}-{1}|1000|1024|1|running|Y|n{0}||rbd||1|-\n", n, i);
  }
  return ganeti::test::load(text);
}

std::string wrong_set_at_limit(const Snapshot& snapshot) {
  const DownTogether found =
      nodes_down_together_within(snapshot.cluster, snapshot.state, 4000, 400'000).front();
  if (found.is_largest) return "a search that ran out of work calls its set the largest";
  // 18 nodes hold the 120 instances, so the largest set has 42 nodes.
  if (found.nodes.size() < 35) return fmt::format("only {} nodes are found", found.nodes.size());
  const WhatIf answer = what_if(snapshot.cluster, snapshot.state, {found.nodes, {}});
  return std::ranges::any_of(answer.affected, is_down, &Affected::fate) ? "an instance is down"
                                                                        : "";
}

std::string wrong_tiers_at_limit(const Snapshot& snapshot) {
  const InstanceSize standard{2048, 1024, 1, 1};
  const std::vector<InstanceSize> sizes{{4096, 1024, 1, 1}};
  CapacityOptions options;
  options.disk_template = DiskTemplate::Plain;
  options.capacity_checks = false;
  CapacityPlanner planner(snapshot.cluster, snapshot.state, options);
  const alloc::CapacityScene scene{options, *planner.candidates(), {}};
  const CapacityRun alone = *planner.fixed(standard);
  const CapacityRun nothing{
      {snapshot.cluster, snapshot.state, alone.filled.existing}, {}, false, {}};
  const ThoroughRun found =
      alloc::ThoroughSearch(snapshot.cluster, snapshot.state, scene, standard, std::nullopt, 20'000)
          .run(sizes, nothing, alone);
  if (found.is_complete) return "a thorough search that ran out of work calls itself complete";
  return found.run.filled.placed() == 120 && found.worth == 120 ? "" : "the standard run is lost";
}

}  // namespace

int main(int argc, char** argv) try {
  const std::uint64_t seeds = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 300;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  Tally tally;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    const std::string text = ballast::test::ClusterGenerator(seed).make(14).text();
    Random random(seed);
    const std::string problem = wrong_target(ganeti::test::load(text), random, tally);
    if (problem.empty()) continue;
    fmt::print("seed {}: {}\n{}\n", seed, problem, text);
    return 1;
  }
  const Snapshot shared = shared_cluster();
  const std::string problems = wrong_set_at_limit(shared) + wrong_tiers_at_limit(shared);
  fmt::print("{} rescues agree, {} of them screened\n{}", tally.rescues, tally.screened, problems);
  return tally.screened > 0 && problems.empty() ? 0 : 1;
} catch (const ganeti::alloc::ReferenceDies&) {
  std::puts("a generated cluster refers to a node that it lacks");
  return 1;
} catch (const std::exception& error) {
  std::puts(error.what());
  return 1;
}
