// SPDX-License-Identifier: BSD-2-Clause
// While hsqueeze drains nodes, the evacuation screen takes the steps of the general search.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "core/random.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/balance/balance.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/maintenance/squeeze.hpp"
#include "support/random_cluster.hpp"

using namespace ballast;
using namespace ballast::ganeti;

namespace {

/// Half of the clusters are plain, and the others have what limits or ends the screen.
test::RandomCluster shared_cluster(Random& rnd) {
  const bool is_plain = rnd.chance(50);
  const auto has = [&](unsigned percent) { return !is_plain && rnd.chance(percent); };
  const std::int64_t nodes = rnd.between(3, 24);
  const std::int64_t sizes = rnd.between(0, 3);
  const bool has_tags = has(50);
  const bool has_racks = has(25);
  const bool has_others = has(40);
  std::vector<std::int64_t> used(static_cast<std::size_t>(nodes));
  test::RandomCluster cluster;
  for (std::int64_t i = rnd.between(nodes, 7 * nodes); i-- > 0;) {
    const std::size_t node = rnd.below(used.size());
    const std::int64_t memory = std::int64_t{512} << rnd.between(0, sizes);
    const bool is_other = has_others && rnd.chance(5);
    const bool is_mirrored = is_other && rnd.chance(50);
    std::string tag = has_tags && rnd.chance(40) ? fmt::format("x:{}", rnd.between(0, nodes)) : "";
    if (tag.empty() && has_racks && rnd.chance(20)) tag = "l:0";
    used[node] += memory;
    cluster.instances.push_back(
        fmt::format("i{}|{}|1024|{}|{}|Y|n{}|{}|{}|{}|1|-|{}", i, memory, rnd.between(1, 1 + sizes),
                    rnd.chance(95) ? "running" : "ADMIN_down", node,
                    is_mirrored ? fmt::format("n{}", (node + 1) % used.size()) : "",
                    is_mirrored ? "drbd" : "rbd", tag, is_other && !is_mirrored ? "Y" : "N"));
  }
  const std::int64_t memory = std::ranges::max(used) + (std::int64_t{2048} << rnd.between(0, 5));
  const std::int64_t cpus = 8 * rnd.between(2, 8);
  const bool are_equal = rnd.chance(60);
  for (std::size_t n = 0; n < used.size(); ++n) {
    const std::int64_t scale = are_equal ? 1 : rnd.between(1, 3);
    cluster.nodes.push_back(fmt::format("n{}|{}|0|{}|99000|80000|{}|N|uuid-g|8|l:{}|N|0|1|1.0", n,
                                        scale * memory, scale * memory - used[n], scale * cpus,
                                        n % 2));
  }
  if (has_tags) cluster.tags.emplace_back("htools:iextags:x");
  if (has_racks) {
    cluster.tags.emplace_back("htools:nlocation:l");
    cluster.tags.emplace_back("htools:desiredlocation:l");
  }
  return cluster;
}

bool have_same_steps(const std::vector<BalanceStep>& a, const std::vector<BalanceStep>& b) {
  return std::ranges::equal(a, b, [](const BalanceStep& x, const BalanceStep& y) {
    return x.instance == y.instance && x.move == y.move && x.score == y.score;
  });
}

/// A migration tag that all nodes share forbids no move, but the screen does not apply with it.
Cluster without_screen(Cluster cluster) {
  const TagId tag(cluster.symbols.size());
  cluster.symbols.emplace_back("~same");
  for (Node& node : cluster.nodes) node.migration_tags = node.receivable_tags = {tag};
  return cluster;
}

/// Returns what differs, and counts the nodes that are powered off.
std::string difference_in(const Snapshot& snapshot, std::int64_t factor, std::size_t& squeezed) {
  const SqueezeOptions resources{0, static_cast<double>(factor)};
  const SqueezePlan plan = plan_squeeze(snapshot.cluster, snapshot.state, resources);
  if (!plan.expansions.empty()) return "";
  BalanceOptions options;
  options.stops_by_score = false;
  options.min_gain = 0;
  Cluster cluster = snapshot.cluster;
  const Part part = whole_part(cluster);
  for (std::size_t k = plan.offline_candidates.size(); k-- > 0;) {
    const NodeId node = plan.offline_candidates[k];
    cluster.nodes[node.index()].is_offline = true;
    const BalanceResult expected =
        balance_until(cluster, snapshot.state, part, options, {}, {}, Screen::Chords);
    if (!have_same_steps(expected.steps, balance(cluster, snapshot.state, part, options).steps))
      return fmt::format("other steps without {}", cluster[node].name);
    cluster.nodes[node.index()].is_offline = plan.cluster[node].is_offline;
  }
  squeezed += plan.to_power_off.size();
  const SqueezePlan slow =
      plan_squeeze(without_screen(snapshot.cluster), snapshot.state, resources);
  return slow.to_power_off == plan.to_power_off && have_same_steps(slow.steps, plan.steps)
             ? ""
             : "another plan";
}

}  // namespace

int main(int argc, char** argv) {
  const std::uint64_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 100;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  std::size_t squeezed = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    Random rnd(seed);
    const std::string text = shared_cluster(rnd).text();
    auto snapshot = read_text(text, "case", {});
    const std::string difference = snapshot && run_pipeline(*snapshot, {})
                                       ? difference_in(*snapshot, rnd.between(0, 12), squeezed)
                                       : "it cannot be loaded";
    if (difference.empty()) continue;
    std::cerr << fmt::format("seed {}: {}\n{}", seed, difference, text);
    return 1;
  }
  std::cout << count << " clusters, " << squeezed << " nodes powered off\n";
  return squeezed > count ? 0 : 1;
}
