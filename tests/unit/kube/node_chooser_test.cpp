// SPDX-License-Identifier: BSD-2-Clause
#include "kube/node_choice.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>

namespace ballast::kube {
namespace {

/// Nodes of a few sizes in three zones. Some have no zone, and about half are cordoned.
SchedulingState random_machines(std::uint64_t seed) {
  std::mt19937_64 random(seed);
  SchedulingState state;
  for (int i = 0; i < 48; ++i) {
    Machine& node = state.nodes.emplace_back();
    node.name = std::to_string(i);
    node.cpu_milli = static_cast<std::int64_t>(6 + random() % 3);
    node.memory_bytes = static_cast<std::int64_t>(6 + random() % 3);
    node.unschedulable = random() % 2 == 0;
    if (random() % 8 != 0) node.labels["zone"] = std::string(1 + random() % 3, 'z');
  }
  return state;
}

/// The rule of SpreadOrder, computed from the loads alone.
std::string spread_by_scan(const Scheduler& scheduler, const PodRules& pod, const std::string& key,
                           const NodeRanks& ties) {
  const auto domain = [&](const Machine& node) {
    return node.labels.contains(key) ? node.labels.at(key) : node.name;
  };
  Resources by_domain;
  for (std::size_t i = 0; i < scheduler.nodes().size(); ++i)
    by_domain[domain(scheduler.nodes()[i])] += amount_of(scheduler.loads()[i].groups, pod.group);
  std::set<std::pair<std::vector<std::int64_t>, std::string>> ranked;
  for (std::size_t i = 0; i < scheduler.nodes().size(); ++i) {
    const Machine& node = scheduler.nodes()[i];
    const NodeLoad& load = scheduler.loads()[i];
    if (node.unschedulable || load.free.at("memory") < pod.requests.at("memory")) continue;
    ranked.insert(
        {{by_domain[domain(node)], amount_of(load.groups, pod.group), -load.free.at("memory"),
          -load.free.at("cpu"), static_cast<std::int64_t>(ties.rank_of[i])},
         node.name});
  }
  return ranked.empty() ? "" : ranked.begin()->second;
}

TEST_CASE("a run of new and replaced pods gets the nodes that a full scan would choose") {
  std::vector<PodPointer> pods;
  for (int i = 0; i < 60; ++i) {
    PodRules pod;
    pod.name = std::to_string(i % 35);
    pod.group = i < 45 ? "storage" : "log";
    pod.requests = {{"memory", 1 + i % 3}};
    pods.push_back(std::make_shared<const PodRules>(pod));
  }
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    const SchedulingPolicy policy{seed % 2 == 0 ? "zone" : ""};
    Scheduler stepwise(random_machines(seed), "db");
    const NodeRanks ties(stepwise.nodes(), stepwise.loads());
    Scheduler at_once = stepwise;
    const auto bindings = at_once.schedule(pods, policy).value();
    for (std::size_t i = 0; i < pods.size(); ++i) {
      stepwise.remove(pods[i]->name);
      REQUIRE(bindings[i].node == spread_by_scan(stepwise, *pods[i], policy.spread_key, ties));
      REQUIRE(stepwise.schedule({pods[i]}, policy));
    }
  }
}

TEST_CASE("a random strategy reaches every feasible node and no other") {
  const SchedulingState state = random_machines(1);
  const Scheduler scheduler(state, "db");
  const PodRules pod;
  const SchedulingPolicy policy;
  const NodeFilter filter(state, scheduler.loads(), scheduler.volumes(), pod);
  const NodeRanks ranks(state.nodes, scheduler.loads());
  NodeChooser chooser(state.nodes, scheduler.loads(), ranks, policy, kMostAllocated + 1, 1);
  std::set<std::size_t> chosen;
  for (int i = 0; i < 1000; ++i) chosen.insert(chooser.choose(pod, filter, {}).value());
  CHECK(chosen.size() < state.nodes.size());
  CHECK(std::ranges::equal(chosen, filter.feasible_nodes()));
}

TEST_CASE("no strategy depends on the names or the order of the nodes and zones") {
  const auto sizes_of_chosen = [](bool is_renamed, std::uint64_t strategy) {
    SchedulingState state = random_machines(2);
    for (Machine& node : state.nodes) {
      node.unschedulable = false;
      const std::size_t zone = node.labels["zone"].size();
      node.labels["topology.kubernetes.io/zone"] = std::to_string(is_renamed ? 9 - zone : zone);
      if (is_renamed) node.name = std::to_string(99 - std::stoi(node.name));
    }
    if (is_renamed) std::ranges::reverse(state.nodes);

    Scheduler scheduler(state, "db");
    scheduler.follow(strategy);
    std::vector<std::pair<std::string, std::int64_t>> chosen;
    for (int i = 0; i < 10; ++i) {
      PodRules pod;
      pod.name = std::to_string(i);
      pod.group = "pd";
      pod.preferences.is_spread_by_group = true;
      REQUIRE(scheduler.schedule({std::make_shared<const PodRules>(pod)}, {}));
      const Machine& node = *scheduler.node_of(pod.name);
      chosen.emplace_back(node.labels.at("zone"), node.memory_bytes);
    }
    return chosen;
  };

  for (const std::uint64_t strategy :
       {kSpreadGroup, kLeastAllocated, kMostAllocated + 1, kFirstPlausible + 1,
        kFirstPlausible + kPlausibleStrategies - 1})
    CHECK(sizes_of_chosen(false, strategy) == sizes_of_chosen(true, strategy));
}

}  // namespace
}  // namespace ballast::kube
