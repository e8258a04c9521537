// SPDX-License-Identifier: BSD-2-Clause
// Compares the table of limits with the exact model. Instances are sized to fit a limit exactly, or
// to exceed it by one. Both must accept the same instances, and if the model rejects one, the row
// of its rule must reject it too. The table of demands is compared with the model's metrics.
#include <cmath>
#include <iostream>
#include <map>

#include "ganeti/backend/text.hpp"
#include "ganeti/balance/arrays.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/score/metrics.hpp"
#include "support/each_seed.hpp"
#include "support/random_cluster.hpp"

using namespace ballast;
using namespace ballast::ganeti;
using limits::Limit;
using limits::Role;

namespace {

constexpr int kQuestionsPerNode = 40;

struct Question {
  NodeId node;
  Role role = Role::Primary;
  bool force = false;
  Instance instance;
  NodeId primary;  ///< of a new secondary
};

struct Counts {
  std::size_t accepted = 0;
  std::map<const Limit*, std::size_t> rejected;
};

void set_random_limits(Snapshot& snapshot, Random& rnd) {
  if (rnd.chance(40)) set_min_disk(snapshot, rnd.unit() / 2);
  if (rnd.chance(40)) set_max_cpu(snapshot, static_cast<double>(rnd.between(-2, 40)) / 10);
  for (Node& node : snapshot.cluster.nodes) {
    if (rnd.chance(20)) node.memory_reserve = rnd.between(1, 8192);
    if (rnd.chance(20)) node.disk_reserve = rnd.between(1, 200000);
    if (rnd.chance(20)) node.high_spindles = static_cast<double>(rnd.between(0, 40)) / 4;
  }
}

void set_demand(Instance& instance, limits::Resource resource, std::int64_t demand) {
  if (resource == limits::Vcpus) {
    instance.vcpus = demand;
  } else if (resource == limits::SpindleUse) {
    instance.spindle_use = demand;
  } else if (resource == limits::NodeDisk) {
    instance.disk_mib = demand;
  } else if (resource == limits::Spindles) {
    instance.disks.front().spindles = demand;
  } else {
    instance.memory_mib = demand;
  }
}

Question random_question(const Snapshot& snapshot, NodeId node, Random& rnd) {
  const Cluster& cluster = snapshot.cluster;
  Question question{node, Role::Primary, rnd.chance(25),
                    cluster.instances[rnd.index(cluster.instances.size())],
                    NodeId(rnd.index(cluster.nodes.size()))};
  Instance& instance = question.instance;
  if (has_secondary(instance.disk_template) && rnd.chance(50)) question.role = Role::Secondary;
  // Tags and storage units are not in the table, and forthcoming instances are left to the model.
  instance.is_forthcoming = false;
  instance.exclusion_tags.clear();
  instance.disks.assign(1, {});
  instance.disks.front().spindles = 0;
  if (rnd.chance(70)) instance.memory_mib = instance.disk_mib = instance.vcpus = 0;

  const Limit& limit = limits::kLimits[rnd.index(limits::kLimits.size())];
  double headroom = limit.headroom({cluster, node, snapshot.state[node]});
  if (limit.resource == limits::PeerMemory)
    headroom -= as_double(peer_memory(snapshot.state[node], question.primary));
  if (headroom >= 0 && headroom < 1e12)
    set_demand(instance, limit.resource, truncated(headroom) + rnd.between(0, 1));
  return question;
}

MaybeRefusal ask_model(const Snapshot& snapshot, const Question& question) {
  const NodeId node = question.node;
  NodeState after = snapshot.state[node];
  const InstanceRef ref{InstanceId(), &question.instance, {node, NodeId(), 0}};
  const MaybeRefusal no =
      question.role == Role::Primary
          ? add_primary(snapshot.cluster, node, after, ref, question.force)
          : add_secondary(snapshot.cluster, node, after, ref, question.primary, question.force);
  return no ? no : check_reserve(snapshot.cluster, node, snapshot.state[node], after);
}

std::string compare(const Snapshot& snapshot, const Question& question, Counts& counts) {
  const limits::Host host(snapshot.cluster, question.node, snapshot.state[question.node]);
  limits::PerResource demands = limits::demands_of(question.instance);
  demands[limits::PeerMemory] += as_double(peer_memory(host.state, question.primary));
  const auto exceeds = [&](std::size_t resource, double allowance) {
    return limits::counts_on(resource, question.role) && demands[resource] > allowance;
  };
  const limits::Headroom allowed = limits::allowances_of(host);
  bool fits = true;
  for (std::size_t r = 0; r < demands.size(); ++r)
    fits = fits && !exceeds(r, allowed.of(r, question.force));

  const MaybeRefusal no = ask_model(snapshot, question);
  if (!no) {
    ++counts.accepted;
    return fits ? "" : "the model accepts an instance that the table rejects";
  }
  for (const Limit& limit : limits::kLimits) {
    if (limit.rule != no->rule || !exceeds(limit.resource, limits::allowance_of(limit, host)))
      continue;
    ++counts.rejected[&limit];
    return fits ? "the table lifts " + std::string(name_of(no->rule)) + ", but the model does not"
                : "";
  }
  return "no row of the table rejects what the model rejects as " + std::string(name_of(no->rule));
}

/// The model computes a node's values anew when it changes, so the instance is added twice.
std::string compare_demands(const Snapshot& snapshot, NodeId id, const Instance& instance) {
  const Node& node = snapshot.cluster[id];
  if (instance.is_forthcoming || node.has_exclusive_storage) return "";
  const InstanceRef ref{InstanceId(), &instance, {id, NodeId(), 0}};
  NodeState state = snapshot.state[id];
  add_primary(snapshot.cluster, id, state, ref, Checks::None);
  const PerMetric<double> before = node_values(node, state);
  add_primary(snapshot.cluster, id, state, ref, Checks::None);
  const PerMetric<double> after = node_values(node, state);
  for (const Metric& metric : kMetrics) {
    if (metric.demand == Demand::None) continue;
    const fast::DemandRow& row = fast::row_of_demand(metric.demand);
    if (!(row.total(node) > 0)) continue;
    const auto differs = [&](double value, double amount) {
      return std::abs(value - row.sign * amount / row.total(node)) > 1e-6 * (1 + std::abs(value));
    };
    if (differs(after[metric.id] - before[metric.id], row.amount(instance, metric.is_forth)) ||
        (!metric.is_forth &&
         differs(after[metric.id] - (row.sign < 0 ? 1 : 0), row.held(node, state))))
      return "the table of demands differs from the model in " + std::string(metric.name);
  }
  return "";
}

std::string check(std::uint64_t seed, Counts& counts) {
  Random rnd(seed * 6151 + 3);
  test::ClusterGenerator generator(seed);
  if (rnd.chance(20)) generator.use_exclusive_storage();
  const test::RandomCluster text = generator.make();
  auto snapshot = read_text(text.text(), "case", {});
  if (!snapshot || !run_pipeline(*snapshot, {})) return "";
  set_random_limits(*snapshot, rnd);
  for (const NodeId node : node_ids(snapshot->cluster)) {
    for (const Instance& instance : snapshot->cluster.instances) {
      if (const std::string wrong = compare_demands(*snapshot, node, instance); !wrong.empty())
        return snapshot->cluster[node].name + ": " + wrong + "\n" + text.text();
    }
    for (int i = 0; i < kQuestionsPerNode; ++i) {
      const std::string wrong = compare(*snapshot, random_question(*snapshot, node, rnd), counts);
      if (!wrong.empty()) return snapshot->cluster[node].name + ": " + wrong + "\n" + text.text();
    }
  }
  return "";
}

}  // namespace

int main(int argc, char** argv) {
  constexpr std::uint64_t kEnoughSeeds = 600;
  const test::Seeds seeds = test::seeds_of(argc, argv, kEnoughSeeds);
  Counts counts;
  if (!test::holds_for_each(seeds, [&](std::uint64_t seed) { return check(seed, counts); }))
    return 1;
  std::cout << seeds.count << " clusters, " << counts.accepted << " instances accepted\n";
  bool is_covered = true;
  for (const Limit& limit : limits::kLimits) {
    std::cout << name_of(limit.rule) << ": " << counts.rejected[&limit] << " rejected\n";
    is_covered = is_covered && counts.rejected[&limit] > 0;
  }
  return is_covered || seeds.count < kEnoughSeeds ? 0 : 1;
}
