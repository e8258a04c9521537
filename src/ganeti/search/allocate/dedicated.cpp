// SPDX-License-Identifier: BSD-2-Clause
#include "dedicated.hpp"

#include <algorithm>
#include <map>

#include "ballast/ganeti/model/units_of.hpp"
#include "ballast/ganeti/search/allocate/new_on_shared.hpp"
#include "ballast/ganeti/search/allocate/singles.hpp"
#include "pairs.hpp"

namespace ballast::ganeti::alloc {
namespace {

using Vector = std::vector<std::int64_t>;

using TestInstances = std::map<std::pair<GroupId, StorageKeyId>, std::vector<Instance>>;

/// The storage unit in which a new instance takes space from later ones; none without units.
StorageKeyId contested_unit(const Cluster& cluster, const Node& node, const Instance& wanted) {
  if (uses_local_disk(wanted.disk_template) && !wanted.disks.empty())
    return wanted.disks.front().unit;
  const StorageUnit* unit = reported_unit(cluster, node);
  return unit == nullptr ? StorageKeyId() : unit->key;
}

/// The smallest instance of each range of a policy, largest disk first.
std::vector<Instance> test_instances(const InstancePolicy& policy, StorageKeyId unit) {
  std::vector<InstanceSpec> specs;
  for (const SpecRange& range : policy.ranges) specs.push_back(range.min);
  std::stable_sort(specs.begin(), specs.end(), [](const InstanceSpec& a, const InstanceSpec& b) {
    return a.disk_mib > b.disk_mib;
  });
  std::vector<Instance> tests;
  for (const InstanceSpec& spec : specs) {
    Instance test;
    test.memory_mib = spec.memory_mib;
    test.disk_mib = spec.disk_mib;
    Disk& disk = test.disks.emplace_back();
    disk.spindles = 0;  // The test instances of htools have no disks that could take spindles.
    disk.unit = unit;
    disk.taken_mib = spec.disk_mib;
    test.vcpus = spec.cpu_count;
    test.spindle_use = spec.spindle_use;
    test.disk_template = DiskTemplate::Plain;
    test.auto_balance = false;
    tests.push_back(std::move(test));
  }
  return tests;
}

bool uses_nothing(const Instance& test) {
  return test.memory_mib <= 0 && test.disk_mib <= 0 && test.vcpus <= 0 && test.spindle_use <= 0;
}

/// How often each test instance fits, one kind at a time.
Vector allocation_vector(const Cluster& cluster, NodeId node, const NodeState& start,
                         const std::vector<Instance>& tests) {
  Vector counts;
  for (const Instance& test : tests) {
    std::int64_t count = 0;
    NodeState state = start;
    // One that uses nothing fits for ever; the reference does not end.
    while (!uses_nothing(test)) {
      const InstanceRef ref{InstanceId(), &test, Placement{}, false};
      if (add_primary(cluster, node, state, ref, false)) break;
      ++count;
    }
    counts.push_back(count);
  }
  return counts;
}

Solution place_dedicated(const ScopedCluster& scope, const Record& wanted, TestInstances& known,
                         const EngineOptions& options, NodeId primary, NodeId secondary) {
  Solution solution;
  Chosen chosen;
  chosen.record = wanted;
  NodeState first;
  NodeState second;
  // A pair's location score does not count here.
  MaybeRefusal no = place_primary(scope, chosen.record, primary, NodeId(), options.force, first);
  if (!no && !secondary.is_none()) {
    chosen.record.placement.secondary = secondary;
    no = place_secondary(scope, chosen.record, primary, secondary, options.force_secondary, second);
  }
  if (no) {
    ++solution.failures[static_cast<std::size_t>(no->reason)];
    return solution;
  }
  const Cluster& cluster = *scope.cluster;
  const InstancePolicy& policy = cluster[cluster[primary].group].policy;
  chosen.metric.is_dedicated = true;
  chosen.metric.lost.assign(policy.ranges.size(), 0);
  chosen.metric.price = price_of_change(scope, wanted, {}, {primary, secondary, 0});
  const auto count = [&](NodeId node, NodeState&& state) {
    const StorageKeyId unit = contested_unit(cluster, cluster[node], *wanted.instance);
    std::vector<Instance>& tests = known[{cluster[primary].group, unit}];
    if (tests.empty()) tests = test_instances(policy, unit);
    const Vector before = allocation_vector(cluster, node, scope[node], tests);
    const Vector after = allocation_vector(cluster, node, state, tests);
    for (std::size_t i = 0; i < tests.size(); ++i) chosen.metric.lost[i] += before[i] - after[i];
    chosen.metric.free_disk += state.free_disk;
    chosen.nodes.push_back(node);
    chosen.states.emplace_back(node, std::move(state));
  };
  count(primary, std::move(first));
  if (!secondary.is_none()) count(secondary, std::move(second));
  solution.successes = 1;
  solution.chosen = std::move(chosen);
  return solution;
}

}  // namespace

Solution search_dedicated(const ScopedCluster& scope, const Record& wanted,
                          const Candidates& candidates, const EngineOptions& options) {
  Solution solution;
  TestInstances tests;
  for (const NodeId primary : candidates.primaries) {
    if (!candidates.is_pair) {
      fold(solution, place_dedicated(scope, wanted, tests, options, primary, NodeId()));
      continue;
    }
    Solution of_primary;
    for (const NodeId secondary : candidates.secondaries) {
      if (secondary != primary)
        fold(of_primary, place_dedicated(scope, wanted, tests, options, primary, secondary));
    }
    fold(solution, std::move(of_primary));
  }
  if (solution.chosen) {
    const NewOnShared pool(scope, wanted);
    pool.add_others(solution.chosen->nodes.front(), solution.chosen->states);
  }
  return solution;
}

}  // namespace ballast::ganeti::alloc
