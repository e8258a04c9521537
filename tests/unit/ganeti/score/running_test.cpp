// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/score/running.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <numeric>

#include "core/random.hpp"
#include "ganeti/score/sheet.hpp"
#include "ganeti/score/tied_totals.hpp"
#include "support/plain_score.hpp"

using namespace ballast::ganeti;

namespace {

std::vector<double> one_by_one(const Results& results) {
  std::vector<double> all;
  for (const auto& [count, value] : results) all.insert(all.end(), count, value);
  return all;
}

/// Sevenths, or halves that fall between two sums, over many binades and with either sign.
double awkward_value(ballast::Random& random, int round) {
  const auto whole = static_cast<double>(random.between(round % 4 == 2 ? -4 : 0, 4));
  if (round % 4 == 0) return whole / 7.0;
  if (round % 4 == 3) return 1 + std::ldexp(whole, static_cast<int>(random.below(10)) - 52);
  return std::ldexp(whole, static_cast<int>(random.below(110)) - 55);
}

double plain_deviation(const std::vector<double>& column) {
  const auto count = static_cast<double>(column.size());
  double sum = 0;
  for (const double x : column) sum += x;
  double squares = 0;
  for (const double x : column) squares += (x - sum / count) * (x - sum / count);
  return std::sqrt(squares / count);
}

std::vector<double> plain_deviations_with(const std::vector<Stretch>& stretches) {
  std::vector<double> column;
  for (const Stretch& one : stretches)
    column.insert(column.end(), one.counts ? one.count : 0, one.value);
  std::vector<double> deviations;
  std::size_t first = 0;
  for (const Stretch& one : stretches) {
    for (std::size_t k = 0; one.is_tried && k < one.count; ++k) {
      std::vector<double> changed = column;
      if (one.counts) changed[first + k] = one.other;
      deviations.push_back(plain_deviation(changed));
    }
    first += one.counts ? one.count : 0;
  }
  return deviations;
}

}  // namespace

TEST_CASE("deviations with one value replaced are those of a sum from left to right") {
  ballast::Random random(17);
  for (int round = 0; round < 4000; ++round) {
    const auto value = [&] { return awkward_value(random, round); };
    std::vector<Stretch> column;
    for (int i = 0; i < 12; ++i)
      column.push_back({1 + random.below(i % 2 == 0 ? 60 : 3), value(), value(), random.chance(50),
                        i == 5 || random.chance(90)});
    CAPTURE(round);
    REQUIRE(one_by_one(deviations_with(column)) == plain_deviations_with(column));
  }
}

namespace {

struct RunningSituation {
  Cluster cluster;
  State state;
  std::vector<NodeId> nodes;
};

NodeState random_state(ballast::Random& random, std::size_t units) {
  const auto share = [&] { return static_cast<double>(random.below(1000)) / 997.0; };
  NodeState state;
  state.mem_fraction = share();
  state.forth_mem_fraction = share();
  state.disk_fraction = share();
  state.cpu_ratio = share();
  state.reserved_fraction = share();
  state.load.net = share() * 1e6;
  state.fails_n1 = random.below(3) == 0;
  state.primaries.resize(random.below(5));
  state.secondaries.resize(random.below(5));
  state.location_score = static_cast<std::int64_t>(random.below(4));
  for (std::size_t tag = 0; tag < 3; ++tag) {
    if (random.below(2) == 0)
      state.location_exclusions.push_back({{TagId(0), TagId(tag)}, random.between(1, 3)});
  }
  for (std::size_t u = 0; u < units; ++u) {
    const std::int64_t free = random.between(0, 700);
    state.capacities.push_back({700, free, free / 2, 0, 0, false});
  }
  return state;
}

/// Some nodes are offline, some lack units.
RunningSituation random_situation(std::uint64_t seed) {
  ballast::Random random(seed);
  RunningSituation s;
  s.cluster.groups.emplace_back();
  s.cluster.has_storage = random.below(2) == 0;
  s.cluster.symbols = {"a", "b", "c"};
  for (std::size_t u = 0; u < 11; ++u)
    s.cluster.storage_keys.push_back({"file", std::to_string(10 + u)});
  for (std::size_t n = 0; n < 40; ++n) {
    Node node;
    node.group = GroupId(0);
    node.is_offline = random.below(8) == 0;
    node.high_spindles = 32;
    node.location_tags = {TagId(0)};
    for (std::size_t u = 0; u < 11; ++u) {
      if (random.below(3) == 0) continue;
      StorageUnit unit;
      unit.key = StorageKeyId(u);
      unit.capacity = static_cast<std::int32_t>(node.units.size());
      node.units.push_back(unit);
    }
    s.state.nodes.push_back(random_state(random, node.units.size()));
    s.cluster.nodes.push_back(std::move(node));
    s.nodes.emplace_back(n);
  }
  return s;
}

}  // namespace

TEST_CASE("running sums of a state give its score; updated ones come as close as they tell") {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    RunningSituation s = random_situation(seed);
    ballast::Random random(seed + 1000);
    Running running = ScoreSheet(s.cluster, s.state, s.nodes).running();
    CHECK(running.score() == ballast::test::plain_score(s.cluster, s.state, s.nodes).total);
    CHECK(running.is_finite());
    const NodeId node(random.below(s.nodes.size()));
    NodeState after = random_state(random, s.cluster[node].units.size());
    after.location_exclusions = s.state[node].location_exclusions;
    running.update(s.cluster, node, s.state[node], after);
    const auto [score, error] = running.estimate();
    s.state[node] = after;
    const double exact = ballast::test::plain_score(s.cluster, s.state, s.nodes).total;
    CHECK(std::abs(score - exact) <= error);
    CHECK(error < 1e-3);
  }
}

TEST_CASE("an update to the same values changes nothing, and one of tag pairs makes no promise") {
  const RunningSituation s = random_situation(5);
  const Running start = ScoreSheet(s.cluster, s.state, s.nodes).running();
  Running running = start;
  running.update(s.cluster, s.nodes.front(), s.state.nodes.front(), s.state.nodes.front());
  CHECK(running.score() == start.score());
  NodeState after = s.state.nodes.front();
  after.location_exclusions.clear();
  const std::size_t online = s.cluster.nodes.front().is_offline ? 1 : 0;
  running.update(s.cluster, s.nodes[online], s.state.nodes[online], after);
  CHECK(std::isinf(running.estimate().error));
}

TEST_CASE("scores of many changes are those of each change alone, to the last bit") {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    const RunningSituation s = random_situation(seed);
    ballast::Random random(seed + 2000);
    const ScoreSheet sheet(s.cluster, s.state, s.nodes);
    std::vector<NodeState> states;
    std::vector<ColumnValues> values;
    std::vector<NodeId> changed;
    for (const NodeId node : s.nodes) {
      if (s.cluster[node].is_offline || random.below(3) == 0) continue;
      NodeState after = random_state(random, s.cluster[node].units.size());
      after.location_exclusions = s.state[node].location_exclusions;
      // Planned instances as others, as long as there are none.
      if (seed % 2 == 0) after.forth_mem_fraction = after.mem_fraction;
      after.reserved_fraction = s.state[node].reserved_fraction;
      values.push_back(sheet.columns().values_of(node, s.state[node]));
      values.push_back(sheet.columns().values_of(node, after));
      changed.push_back(node);
      states.push_back(std::move(after));
    }
    std::vector<ChangedValues> changes;
    for (std::size_t i = 0; i < changed.size(); ++i)
      changes.push_back({changed[i], 1, &values[2 * i], &values[2 * i + 1]});
    const std::vector<double> totals = one_by_one(sheet.totals_with_each(sheet.running(), changes));
    for (std::size_t i = 0; i < changed.size(); ++i) {
      State after = s.state;
      after[changed[i]] = states[i];
      const double exact = ballast::test::plain_score(s.cluster, after, s.nodes).total;
      CHECK(totals[i] == exact);
      const ChangedNode one{changed[i], &states[i]};
      CHECK(sheet.total_with(std::span(&one, 1)) == exact);
    }
  }
}

TEST_CASE("a sheet follows tag pairs from state to state") {
  RunningSituation s = random_situation(9);
  ballast::Random random(9);
  ScoreSheet sheet(s.cluster, s.state, s.nodes);
  for (int step = 0; step < 50; ++step) {
    const NodeId node(random.below(s.nodes.size()));
    const NodeState after = random_state(random, s.cluster[node].units.size());
    const ChangedNode one{node, &after};
    const double promised = sheet.total_with(std::span(&one, 1));
    s.state[node] = after;
    sheet.update(node);
    const double exact = ballast::test::plain_score(s.cluster, s.state, s.nodes).total;
    CHECK(promised == exact);
    CHECK(sheet.total() == exact);
    CHECK(sheet.running().score() == exact);
  }
}

TEST_CASE("tied totals are those of the sheet, to the last bit") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    RunningSituation s = random_situation(seed);
    ballast::Random random(seed + 3000);
    for (NodeState& node : s.state.nodes) {
      node.forth_mem_fraction = node.mem_fraction;  // twins
      node.load.net = 0;                            // would drown the last bits of the others
    }
    const ScoreSheet sheet(s.cluster, s.state, s.nodes);
    TiedTotals tied(sheet);
    for (int round = 0; round < 30; ++round) {  // in the end more means than are kept
      std::vector<MoveEffect::Changed> changed(random.below(4));
      for (auto& [node, after] : changed) {
        node = NodeId(random.below(s.nodes.size()));
        after = random_state(random, s.cluster[node].units.size());
        if (random.chance(70)) after.forth_mem_fraction = after.mem_fraction;
        if (random.chance(50)) after.cpu_ratio = s.state[node].cpu_ratio;
        after.load.net = s.state[node].load.net;
      }
      REQUIRE(tied.total_with(changed) == sheet.total_with(changed));
    }
  }
}

TEST_CASE("prefix sums with some terms replaced are those from left to right") {
  ballast::Random random(23);
  for (int round = 0; round < 8000; ++round) {
    std::vector<double> terms(random.below(300));
    for (double& term : terms) term = awkward_value(random, round);
    const PrefixSums sums(terms);
    std::vector<PrefixSums::Replacement> replacements;
    for (std::size_t at = random.below(100); at < terms.size(); at += 1 + random.below(100)) {
      terms[at] = awkward_value(random, round);
      replacements.push_back({at, terms[at]});
    }
    CAPTURE(round);
    REQUIRE(sums.sum_with(replacements) == std::accumulate(terms.begin(), terms.end(), 0.0));
  }
}
