// SPDX-License-Identifier: BSD-2-Clause
// Both screens take exactly the steps of an exhaustive search. The clusters are large enough for
// the gain cache, and they have loads, exclusive storage, forthcoming instances, twins, ties and
// rules. MoveBounds is never above an exact score on them.
#include <fmt/format.h>

#include <cstdlib>
#include <iostream>

#include "ganeti/backend/text.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/score/sheet.hpp"
#include "support/random_cluster.hpp"

using namespace ballast;
using namespace ballast::ganeti;

namespace {

class ExhaustiveFinder final : public StepFinder {
 public:
  ExhaustiveFinder(const Cluster& cluster, const State& state, const Part& part,
                   const BalanceOptions& options)
      : cluster_(cluster), state_(state), part_(part), options_(options) {}

  StepChoice best(double current, const MoveCheck& allows) override {
    const ScoreSheet sheet(cluster_, state_, part_.nodes);
    const std::vector<NodeId> targets = target_nodes(cluster_, part_);
    StepChoice choice;
    for (const InstanceId id : part_.instances) {
      if (!is_considered(cluster_, state_, options_, id)) continue;
      for_each_move(
          move_kinds(cluster_, state_, options_, id), state_[id], targets, [&](Move move) {
            const auto effect = evaluate(cluster_, state_, id, move, options_.ignore_soft_errors);
            if (!effect) return;
            const double score = sheet.total_with(changed_nodes(*effect));
            const Relocation change{id, &cluster_[id], state_[id], effect->placement, false};
            const double value = score + price_change(cluster_, change, view_of(state_));
            if (!(value < current) || (allows && !allows(id, move, *effect))) return;
            current = value;
            choice = {StepChoice::Kind::Found, id, move, score, value - score};
          });
    }
    return choice;
  }
  void moved(InstanceId /*instance*/, const Placement& /*before*/) override {}

 private:
  const Cluster& cluster_;
  const State& state_;
  const Part& part_;
  const BalanceOptions& options_;
};

/// Equal nodes and disks of one spindle each, so that many new secondaries score alike.
test::RandomCluster tied_cluster(Random& rnd) {
  const std::int64_t nodes = rnd.between(30, 40);
  const bool has_racks = rnd.chance(30);
  std::vector<std::int64_t> memory(static_cast<std::size_t>(nodes));
  std::vector<std::int64_t> disks(memory.size());
  test::RandomCluster cluster;
  for (std::int64_t i = rnd.between(3 * nodes, 4 * nodes); i-- > 0;) {
    const std::int64_t primary = i % nodes;
    const std::int64_t secondary = (primary + 1 + rnd.between(0, nodes - 2)) % nodes;
    const std::int64_t mib = i < nodes ? 4096 : 512;
    memory[static_cast<std::size_t>(primary)] += mib;
    for (const std::int64_t node : {primary, secondary}) ++disks[static_cast<std::size_t>(node)];
    cluster.instances.push_back(
        fmt::format("i{}|{}|1024|1|running|Y|n{}|n{}|drbd||1|1|N", i, mib, primary, secondary));
  }
  for (std::size_t n = 0; n < memory.size(); ++n) {
    cluster.nodes.push_back(fmt::format("n{}|32768|0|{}|99000|{}|8|N|uuid-g|23|l:{}|Y|{}|1|1.0", n,
                                        32768 - memory[n], 99000 - 1024 * disks[n], n % 3,
                                        23 - disks[n]));
  }
  if (has_racks) cluster.tags.emplace_back("htools:nlocation:l");
  return cluster;
}

test::RandomCluster random_cluster(std::uint64_t seed, Random& rnd) {
  if (seed % 20 == 0) return tied_cluster(rnd);
  test::ClusterGenerator generator(seed);
  if (rnd.chance(25)) generator.use_exclusive_storage();
  test::RandomCluster cluster = generator.make(rnd.between(15, 22));
  if (cluster.loads.empty() && rnd.chance(25)) {
    const std::vector<std::string> originals = cluster.instances;
    for (const std::string& line : originals) {
      if (rnd.chance(40)) cluster.instances.push_back("twin-" + line);
    }
  }
  return cluster;
}

std::vector<RuleSpec> random_rules(Random& rnd) {
  std::vector<RuleSpec> rules;
  for (const RuleKind kind : {RuleKind::Pin, RuleKind::Apart, RuleKind::Together,
                              RuleKind::ExcludeNodes, RuleKind::KeepInstances}) {
    if (!rnd.chance(50)) continue;
    RuleSpec rule;
    rule.kind = kind;
    rule.name = "random";
    if (kind != RuleKind::ExcludeNodes) rule.instances = {fmt::format("i*{}", rnd.between(0, 9))};
    if (kind == RuleKind::Pin) rule.nodes = {"n1*"};
    if (kind == RuleKind::ExcludeNodes) rule.nodes = {"n*3"};
    if (kind == RuleKind::Apart && rnd.chance(50)) rule.location = "l";
    if (kind <= RuleKind::Together && rnd.chance(60))
      rule.price = static_cast<double>(rnd.between(1, 300)) / 1000;
    rules.push_back(std::move(rule));
  }
  if (rnd.chance(50)) {
    RuleSpec& rule = rules.emplace_back();
    rule.kind = RuleKind::ReserveMemory;
    rule.name = "reserve";
    rule.nodes = {"n*"};
    rule.memory_mib = 512 * rnd.between(1, 24);
  }
  return rules;
}

BalanceOptions random_options(Random& rnd) {
  BalanceOptions options;
  options.max_length = 60;
  options.min_gain = 0;
  options.disk_moves = !rnd.chance(5);
  options.instance_moves = !rnd.chance(5);
  options.restricted_migration = rnd.chance(5);
  options.ignore_soft_errors = rnd.chance(15);
  return options;
}

/// The number of the first step that differs; 0 if none does.
std::size_t first_difference(const BalanceResult& a, const BalanceResult& b) {
  const auto [x, y] =
      std::ranges::mismatch(a.steps, b.steps, [](const BalanceStep& one, const BalanceStep& other) {
        return one.instance == other.instance && one.move == other.move && one.score == other.score;
      });
  if (x == a.steps.end() && y == b.steps.end() && a.stop == b.stop) return 0;
  return static_cast<std::size_t>(x - a.steps.begin()) + 1;
}

bool are_single_bounds_valid(const Cluster& cluster, const State& state, const Part& part,
                             const BalanceOptions& options) {
  const MoveBounds bounds(cluster, state, part, options);
  const ScoreSheet sheet(cluster, state, part.nodes);
  const std::vector<NodeId> targets = target_nodes(cluster, part);
  for (const InstanceId id : part.instances) {
    const MoveKinds kinds = move_kinds(cluster, state, options, id);
    for (const MoveKind kind : kinds.per_target()) {
      const std::vector<double> row = bounds.of_kind(id, kind);
      for (std::size_t t = 0; t < targets.size(); ++t) {
        if (targets[t] == state[id].primary || targets[t] == state[id].secondary) continue;
        const auto effect = evaluate_unchecked(cluster, state, id, {kind, targets[t]});
        if (effect && row[t] > sheet.total_with(changed_nodes(*effect))) return false;
      }
    }
  }
  return true;
}

/// The primaries of each node move as a set.
bool are_set_bounds_valid(const Cluster& cluster, const State& state, const Part& part,
                          const BalanceOptions& options) {
  const MoveBounds bounds(cluster, state, part, options);
  WorkState work(cluster, state, part, options);
  for (const NodeId node : part.nodes) {
    const std::vector<InstanceId>& all = state[node].forth_primaries;
    if (all.size() < 2) continue;
    for (std::size_t t = 0; t < work.targets().size(); ++t) {
      if (work.targets()[t] == node) continue;
      const auto joint = joint_move(work, all, work.targets()[t]);
      if (joint && bounds.of_set(all, joint->score)[t] > joint->score) return false;
    }
  }
  return true;
}

/// Returns false if a screen differs, and counts the steps that were compared.
bool check(std::uint64_t seed, std::size_t& steps) {
  Random rnd(seed * 104729 + 3);
  const test::RandomCluster text = random_cluster(seed, rnd);
  auto snapshot = read_text(text.text(), "case", {});
  PipelineOptions pipeline;
  if (auto loads = read_utilisation(text.load_text())) pipeline.utilisation = *loads;
  if (!snapshot || !run_pipeline(*snapshot, pipeline)) return true;
  set_min_disk(*snapshot, 0);
  if (rnd.chance(30) && !set_rules(*snapshot, random_rules(rnd))) return true;
  const BalanceOptions options = random_options(rnd);
  const Cluster& cluster = snapshot->cluster;
  const Part part = whole_part(cluster);
  if (!are_single_bounds_valid(cluster, snapshot->state, part, options) ||
      !are_set_bounds_valid(cluster, snapshot->state, part, options)) {
    std::cerr << fmt::format("seed {}: a bound is above the score\n{}", seed, text.text());
    return false;
  }
  BalanceResult expected;
  expected.state = snapshot->state;
  ExhaustiveFinder finder(cluster, expected.state, part, options);
  balance_with(finder, cluster, part, options, {}, {}, expected);
  steps += expected.steps.size();
  for (const Screen screen : {Screen::Chords, Screen::GainCache, Screen::Automatic}) {
    const std::size_t step = first_difference(
        balance_until(cluster, snapshot->state, part, options, {}, {}, screen), expected);
    if (step == 0) continue;
    std::cerr << fmt::format("seed {}: screen {} differs at step {}\n{}-- loads\n{}", seed,
                             static_cast<int>(screen), step, text.text(), text.load_text());
    return false;
  }
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  const std::uint64_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 60;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  std::size_t steps = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    if (!check(seed, steps)) return 1;
  }
  std::cout << count << " clusters, " << steps << " steps\n";
  return steps > 0 ? 0 : 1;
}
