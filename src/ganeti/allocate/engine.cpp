// SPDX-License-Identifier: BSD-2-Clause
// One new instance on the nodes of one group.
#include "ganeti/allocate/engine.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/pairs.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/refusal.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti::alloc {

/// Dedicated clusters: the placement that loses the fewest test instances of the group's policy; no
/// capacity test.
Solution search_dedicated(const ScopedCluster& scope, const Record& wanted,
                          const Candidates& candidates, const EngineOptions& options);

std::string to_string(const Metric& metric) {
  if (!metric.is_dedicated) return fixed(metric.score, 8);
  return fmt::format("([{}],{})", fmt::join(metric.lost, ","), metric.free_disk);
}

bool is_less(const Metric& a, const Metric& b) {
  if (!a.is_dedicated) return a.score < b.score;
  if (a.price != b.price) return a.price < b.price;
  return a.lost != b.lost ? a.lost < b.lost : a.free_disk < b.free_disk;
}

bool is_greater(const Metric& a, const Metric& b) {
  if (!a.is_dedicated) return is_greater(a.score, b.score);
  return is_less(b, a);
}

namespace {

std::string reasons_text(const Solution& solution) {
  std::string text;
  for (std::size_t i = 0; i < kReasons; ++i) {
    if (solution.failures[i] == 0) continue;
    if (!text.empty()) text += ", ";
    text += text_of(static_cast<FailReason>(i));
    text += ": " + std::to_string(solution.failures[i]);
  }
  return text;
}

}  // namespace

std::string describe(const Cluster& cluster, const Solution& solution) {
  const std::string reasons = reasons_text(solution);
  if (!solution.chosen) {
    return "No valid allocation solutions, failure reasons: " +
           (reasons.empty() ? "unknown reasons" : reasons);
  }
  const auto name = [&](NodeId node) { return cluster[node].name; };
  return fmt::format("score: {}, successes {}, failures {} ({}) for node(s) {}",
                     to_string(solution.chosen->metric), solution.successes,
                     sum_of(solution.failures), reasons, joined(solution.chosen->nodes, "/", name));
}

Outcome<Candidates> candidates_of(const ScopedCluster& scope, std::span<const NodeId> allowed,
                                  std::int64_t required_nodes, const EngineOptions& options) {
  const Cluster& cluster = *scope.cluster;
  Candidates candidates;
  if (required_nodes != 1 && required_nodes != 2) {
    return std::unexpected(Text("Unsupported number of nodes, only one or two  supported"));
  }
  candidates.is_pair = required_nodes == 2;
  for (const NodeId node : allowed) {
    if (cluster[node].is_offline) continue;
    const auto& names = options.restrict_to_nodes;
    if (names && std::find(names->begin(), names->end(), cluster[node].name) == names->end())
      continue;
    candidates.primaries.push_back(node);
  }
  if (!candidates.is_pair) {
    if (candidates.primaries.empty()) return std::unexpected(Text("No online nodes"));
    return candidates;
  }
  if (candidates.primaries.size() < 2) return std::unexpected(Text("Not enough online nodes"));
  candidates.secondaries = candidates.primaries;
  return candidates;
}

namespace {

/// The allowed candidate that the Placer ranks first, with its score.
std::optional<Chosen> chosen_by_placer(const ScopedCluster& before, const Record& wanted,
                                       const Candidates& candidates, const EngineOptions& options) {
  const NewOnShared pool(before, wanted);
  const ScopedCluster& scope = pool.scope();
  std::optional<CapacityTest> test;
  if (options.capacity_checks) test.emplace(scope);

  Record record;
  NodeState first;
  NodeState second;
  std::vector<ChangedNode> changes;
  const auto fits = [&](const Placement& at) {
    record = wanted;
    changes = {{at.primary, &first}};
    if (pool.place(record, at.primary, at.secondary, options.force, first)) return false;
    record.is_new = wanted.is_new;
    if (at.secondary.is_none()) return true;
    changes.push_back({at.secondary, &second});
    return !place_secondary(scope, record, at.primary, at.secondary, options.force_secondary,
                            second);
  };
  const auto is_allowed = [&](const Placement& at) {
    return fits(at) && (!test || test->holds({changes, &record}));
  };

  const auto primaries =
      filtered(candidates.primaries, [&](NodeId node) { return fits({node, {}}); });
  const auto secondaries = filtered(
      candidates.secondaries, [&](NodeId node) { return !(*scope.cluster)[node].is_offline; });
  const Placer placer(*scope.cluster, view_of(before), before.nodes, *wanted.instance);
  const auto best = candidates.is_pair ? placer.best_pair(primaries, secondaries, is_allowed)
                                       : placer.best_node(primaries, is_allowed);
  if (!best || !fits(*best)) return std::nullopt;

  Chosen chosen{{}, record, mapped(changes, &ChangedNode::node), {}};
  chosen.metric.score = ScoreSheet(*scope.cluster, scope.states, scope.nodes).total_with(changes) +
                        price_of_change(scope, wanted, {}, record.placement);
  for (const auto& [node, state] : changes) chosen.states.emplace_back(node, *state);
  pool.add_others(best->primary, chosen.states);
  return chosen;
}

/// Why the best candidate fails the global N+1 check. The searches only count such candidates.
std::string n1_obstacle(const ScopedCluster& scope, const Record& wanted,
                        const Candidates& candidates, EngineOptions options) {
  options.capacity_checks = false;
  const std::optional<Chosen> best = search_candidates(scope, wanted, candidates, options).chosen;
  if (!best) return "";
  std::vector<ChangedNode> changes;
  for (const auto& [node, state] : best->states) changes.push_back({node, &state});
  const auto stuck = CapacityTest(scope).first_stuck({changes, &best->record});
  if (!stuck) return "";

  const Instance& instance = *stuck->instance;
  std::string_view rescue = "be recreated on another node";
  if (has_secondary(instance.disk_template)) rescue = "start on its secondary node";
  if (is_shared_for_evacuation(instance.disk_template)) rescue = "start on another node";
  return fmt::format(". If {} failed, {} ({} MiB of memory, {} MiB of disk) could not {}",
                     (*scope.cluster)[stuck->node].name, instance.name, instance.memory_mib,
                     instance.disk_mib, rescue);
}

}  // namespace

Solution search_candidates(const ScopedCluster& scope, const Record& wanted,
                           const Candidates& candidates, const EngineOptions& options) {
  if (options.is_dedicated) return search_dedicated(scope, wanted, candidates, options);
  // Every response has the counts of this search, whoever chooses.
  Solution solution = candidates.is_pair
                          ? search_pairs(scope, wanted, candidates, options)
                          : search_singles(scope, wanted, candidates.primaries, options);
  if (!solution.chosen && options.capacity_checks &&
      solution.failures[static_cast<std::size_t>(FailReason::N1)] > 0)
    solution.obstacle = n1_obstacle(scope, wanted, candidates, options);
  if (!solution.chosen || !scope.cluster->has_storage) return solution;
  if (auto chosen = chosen_by_placer(scope, wanted, candidates, options))
    solution.chosen = std::move(chosen);
  return solution;
}

void accept(ScopedCluster& scope, StateStore& store, const Chosen& chosen) {
  const std::int32_t key = scope.instances.next_key();
  Record placed = chosen.record;
  placed.is_new = false;  // its size is taken: whoever moves it now moves what exists
  scope.instances.set(key, placed);
  for (const auto& [node, state] : chosen.states) {
    store.push_back(state);
    rename_new(store.back(), key);
    scope.states[node.index()] = &store.back();
  }
}

namespace {

Checks checks_of(bool force) { return force ? Checks::Hard : Checks::All; }

}  // namespace

MaybeRefusal place_primary(const ScopedCluster& scope, Record& record, NodeId primary,
                           NodeId secondary, bool force, NodeState& state) {
  const Cluster& cluster = *scope.cluster;
  record.placement.primary = primary;
  record.placement.secondary = secondary;
  if (!secondary.is_none())
    record.placement.location_score = common_location_tags(cluster[primary], cluster[secondary]);
  return put_primary(cluster, scope[primary], record.ref(), checks_of(force), record.is_joined,
                     view_of(scope), state);
}

MaybeRefusal place_secondary(const ScopedCluster& scope, const Record& record, NodeId primary,
                             NodeId secondary, bool force, NodeState& state) {
  InstanceRef ref = record.ref();
  ref.placement.primary = primary;
  return put_secondary(*scope.cluster, secondary, scope[secondary], ref, checks_of(force),
                       record.is_joined, view_of(scope), state);
}

bool has_reserves(const Cluster& cluster, const ScopedCluster& scope) {
  return !cluster.rules.empty() ||
         std::any_of(scope.nodes.begin(), scope.nodes.end(), [&](NodeId node) {
           const auto& capacities = scope[node].capacities;
           return limits::has_limit({cluster, node, scope[node]}, limits::Step) ||
                  std::any_of(capacities.begin(), capacities.end(), is_asked_by_step);
         });
}

namespace {

struct Success {
  NodeId node;
  NodeState state;
};

/// Scores in which all that can be the least are exact; the others, a little off, are only known to
/// be larger. Fewer exact sums over all nodes are needed that way.
std::vector<double> screened_scores(const ScopedCluster& scope,
                                    const std::vector<Success>& successes, bool& is_exact) {
  constexpr std::size_t kWorthIt = 32;
  const Cluster& cluster = *scope.cluster;
  const ScoreSheet table(cluster, scope.states, scope.nodes);
  const auto exact = [&](const Success& success) {
    const ChangedNode change{success.node, &success.state};
    return table.total_with(std::span(&change, 1));
  };
  is_exact = is_exact || successes.size() < kWorthIt;
  if (is_exact) return mapped(successes, exact);
  std::vector<double> scores;
  const Running base = table.running();
  Shortlist shortlist;
  for (std::size_t i = 0; i < successes.size(); ++i) {
    Running running = base;
    running.update(cluster, successes[i].node, scope[successes[i].node], successes[i].state);
    const Running::Estimate estimate = running.estimate();
    scores.push_back(estimate.score);
    shortlist.offer(i, estimate);
  }
  if (const auto finalists = shortlist.finalists()) {
    for (const std::size_t i : *finalists) scores[i] = exact(successes[i]);
    return scores;
  }
  is_exact = true;
  return mapped(successes, exact);
}

}  // namespace

Solution search_singles(const ScopedCluster& before, const Record& wanted,
                        std::span<const NodeId> primaries, const EngineOptions& options) {
  Solution solution;
  const NewOnShared pool(before, wanted);
  const ScopedCluster& scope = pool.scope();
  std::vector<Success> successes;
  for (const NodeId node : primaries) {
    Record record = wanted;
    NodeState state;
    if (const auto no = pool.place(record, node, NodeId(), options.force, state)) {
      ++solution.failures[static_cast<std::size_t>(no->reason)];
    } else {
      successes.push_back({node, std::move(state)});
    }
  }
  if (successes.empty()) return solution;
  const bool has_prices = scope.cluster->rules.has_prices();
  bool is_exact = has_prices;
  std::vector<double> scores = screened_scores(scope, successes, is_exact);
  for (std::size_t i = 0; has_prices && i < scores.size(); ++i)
    scores[i] += price_of_change(scope, wanted, {}, {successes[i].node, NodeId(), 0});
  std::optional<CapacityTest> test;
  if (options.capacity_checks) test.emplace(scope);
  solution.successes = static_cast<std::int64_t>(successes.size());
  std::vector<std::size_t> order = order_of(scores);
  for (std::size_t place = 0; place < order.size(); ++place) {
    const std::size_t position = order[place];
    Success& success = successes[position];
    Record record = wanted;
    record.placement = {success.node, NodeId(), wanted.placement.location_score};
    const ChangedNode change{success.node, &success.state};
    if (test && !test->holds({std::span(&change, 1), &record})) {
      ++solution.failures[static_cast<std::size_t>(FailReason::N1)];
      --solution.successes;
      if (is_exact) continue;
      // Now the order behind the first counts, too; what was tried stays first.
      is_exact = true;
      scores = screened_scores(scope, successes, is_exact);
      order = order_of(scores);
      continue;
    }
    solution.chosen = Chosen{{scores[position], {}, 0, false}, record, {success.node}, {}};
    solution.chosen->states.emplace_back(success.node, std::move(success.state));
    pool.add_others(success.node, solution.chosen->states);
    break;
  }
  return solution;
}

void Shortlist::offer(std::size_t candidate, Running::Estimate of) {
  const auto [score, error] = of;
  if (!std::isfinite(score) || !std::isfinite(error)) {
    is_blind_ = true;
    return;
  }
  if (score - error > limit_) return;
  limit_ = std::min(limit_, score + error);
  entries_.push_back({candidate, score - error});
}

std::optional<std::vector<std::size_t>> Shortlist::finalists() const {
  if (is_blind_) return std::nullopt;
  return filtered(
      entries_, [&](const Entry& entry) { return entry.lowest <= limit_; }, &Entry::candidate);
}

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
