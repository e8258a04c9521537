// SPDX-License-Identifier: BSD-2-Clause
// The relaxed problem behind the bounds.
#include "ganeti/optimizer/relaxation.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <set>

#include "ganeti/balance/arrays.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::bound {
namespace {

using enum MetricId;

constexpr std::size_t kMostLevels = 8;

/// The demands of the first amounts. The others count instances.
constexpr std::array kSized{Demand::Memory, Demand::Disk, Demand::Cpus};

template <class ValueOf>
Amounts amounts_by(const ValueOf& value_of, double primaries, double attached) {
  const auto of = [&](std::size_t k) { return value_of(fast::row_of_demand(kSized[k])); };
  return {of(0), of(1), of(2), primaries, attached};
}

Amounts as_primary(const Instance& instance) {
  return amounts_by([&](const fast::DemandRow& row) { return row.amount(instance, false); }, 1, 1);
}

Amounts as_secondary(const Instance& instance) {
  return {0, as_primary(instance)[index_of(Amount::Disk)], 0, 0, 1};
}

/// Which metrics count, and whether their forthcoming kin say the same.
class Weights {
 public:
  explicit Weights(const Cluster& cluster) : counts_disk_(!cluster.has_storage) {}

  void look(const Cluster& cluster, const State& state, NodeId id) {
    const NodeState& on = state[id];
    const Node& node = cluster[id];
    counts_disk_ = counts_disk_ && !node.has_exclusive_storage && node.total_disk > 0;
    is_memory_alike_ = is_memory_alike_ && on.mem_fraction == on.forth_mem_fraction;
    is_disk_alike_ = is_disk_alike_ && on.disk_fraction == on.forth_disk_fraction;
    is_cpu_alike_ = is_cpu_alike_ && on.cpu_ratio == on.forth_cpu_ratio;
    const auto primaries = static_cast<double>(on.primaries.size());
    const double attached = primaries + static_cast<double>(on.secondaries.size());
    are_loads_one_ = are_loads_one_ && on.load == Load{primaries, primaries, attached, primaries};
  }
  void look(const Instance& instance) {
    is_memory_alike_ = is_memory_alike_ && instance.uses_memory();
    are_loads_one_ = are_loads_one_ && is_one(instance.load);
  }
  [[nodiscard]] Amounts weights() const {
    const auto both = [](bool is_alike, MetricId now, MetricId forth) {
      return weight_of(now) + (is_alike ? weight_of(forth) : 0);
    };
    return {both(is_memory_alike_, FreeMem, ForthFreeMem),
            counts_disk_ ? both(is_disk_alike_, FreeDisk, ForthFreeDisk) : 0,
            both(is_cpu_alike_, CpuRatio, ForthCpuRatio),
            are_loads_one_ ? weight_of(CpuLoad) + weight_of(MemLoad) + weight_of(NetLoad) : 0,
            are_loads_one_ ? weight_of(DiskLoad) : 0};
  }

 private:
  bool counts_disk_;
  bool is_memory_alike_ = true;
  bool is_disk_alike_ = true;
  bool is_cpu_alike_ = true;
  bool are_loads_one_ = true;
};

/// What is on the node, in MiB, virtual CPUs and ones.
Amounts held_by(const Node& node, const NodeState& on) {
  const auto primaries = static_cast<double>(on.primaries.size());
  return amounts_by([&](const fast::DemandRow& row) { return row.held(node, on); }, primaries,
                    primaries + static_cast<double>(on.secondaries.size()));
}

void add(Amounts& to, const Amounts& what, double times) {
  for (std::size_t k = 0; k < kAmounts; ++k) to[k] += times * what[k];
}

/// The amounts stay in MiB, CPUs and ones until all is counted: equal nodes are then equal.
struct RawNode {
  Amounts totals{};
  Amounts fixed{};
  double total_mem = 0;
  double fixed_need = 0;
  auto operator<=>(const RawNode&) const = default;
};

RawNode raw_node(const Cluster& cluster, const State& state, NodeId id) {
  const Node& node = cluster[id];
  const NodeState& on = state[id];
  RawNode raw{amounts_by([&](const fast::DemandRow& row) { return row.total(node); }, 1, 1),
              held_by(node, on), node.total_mem, 0};
  for (const InstanceId instance : on.primaries) {
    if (may_move(cluster[instance])) add(raw.fixed, as_primary(cluster[instance]), -1);
  }
  for (const InstanceId instance : on.secondaries) {
    if (may_move(cluster[instance])) {
      add(raw.fixed, as_secondary(cluster[instance]), -1);
    } else {
      raw.fixed_need = std::max(raw.fixed_need, need_of(cluster[instance]));
    }
  }
  return raw;
}

bool is_in(const Cluster& cluster, const Part& part, NodeId node) {
  return cluster[node].group == part.group;
}

bool is_whole(const Cluster& cluster, const Part& part, const Placement& placement) {
  if (!is_in(cluster, part, placement.primary) || placement.primary == placement.secondary)
    return false;
  return placement.secondary.is_none() || is_in(cluster, part, placement.secondary);
}

struct Kind {
  Amounts brings{};
  double need = 0;
  auto operator<=>(const Kind&) const = default;
};
using Kinds = std::map<Kind, double>;

std::vector<Item> items_of(const Kinds& kinds) {
  std::vector<Item> items;
  for (const auto& [kind, count] : kinds) items.push_back({kind.brings, kind.need, count});
  return items;
}

/// Needs that lie side by side share a level where there are too many.
std::vector<Level> levels_of(const std::vector<Item>& secondaries) {
  std::set<double> needs;
  for (const Item& item : secondaries) {
    if (item.need > 0) needs.insert(item.need);
  }
  std::vector<Level> levels{{0, 0}};
  const std::size_t each = (needs.size() + kMostLevels - 1) / kMostLevels;
  std::size_t left = 0;
  for (const double need : needs) {
    if (left == 0) {
      levels.push_back({need, need});
      left = each;
    }
    levels.back().most = need;
    --left;
  }
  return levels;
}

void set_columns(Relaxation& relaxation) {
  relaxation.columns.clear();
  for (std::size_t n = 0; n < relaxation.nodes.size(); ++n) {
    for (std::size_t l = 0; l < relaxation.levels.size(); ++l) {
      const bool is_last = l + 1 == relaxation.levels.size();
      if (is_last || relaxation.levels[l].most >= relaxation.nodes[n].fixed_need)
        relaxation.columns.push_back({n, l});
    }
  }
}

NodeClass class_of(const RawNode& raw, double count) {
  NodeClass node;
  for (std::size_t k = 0; k < kAmounts; ++k) {
    node.per_unit[k] = raw.totals[k] > 0 ? 1 / raw.totals[k] : 0;
    node.fixed[k] = raw.fixed[k] * node.per_unit[k];
  }
  node.reserve_unit = 1 / raw.total_mem;
  node.fixed_need = raw.fixed_need;
  node.count = count;
  return node;
}

void set_centres(Relaxation& relaxation, const std::map<RawNode, double>& nodes) {
  Amounts held{};
  Amounts totals{};
  Amounts squares{};
  for (const auto& [raw, count] : nodes) {
    add(held, raw.fixed, count);
    add(totals, raw.totals, count);
    for (std::size_t k = 0; k < kAmounts; ++k) squares[k] += count * raw.totals[k] * raw.totals[k];
    relaxation.node_count += count;
  }
  for (const auto* items : {&relaxation.primaries, &relaxation.secondaries}) {
    for (const Item& item : *items) add(held, item.brings, item.count);
  }
  for (std::size_t k = 0; k < kAmounts; ++k) {
    if (!(totals[k] > 0)) continue;
    relaxation.centre[k] = held[k] / totals[k];
    const double mean = totals[k] / relaxation.node_count;
    relaxation.skew[k] = std::max(0.0, squares[k] / relaxation.node_count / (mean * mean) - 1);
  }
}

bool is_finite(const RawNode& raw) {
  const auto all = [](const Amounts& amounts) {
    return std::all_of(amounts.begin(), amounts.end(), [](double x) { return std::isfinite(x); });
  };
  return all(raw.totals) && all(raw.fixed) && raw.total_mem > 0 &&
         raw.totals[index_of(Amount::Cpus)] > 0;
}

}  // namespace

double need_of(const Instance& instance) {
  return instance.uses_secondary_memory() ? static_cast<double>(instance.memory_mib) : 0;
}

bool is_one(const Load& load) {
  return load.cpu == 1 && load.mem == 1 && load.disk == 1 && load.net == 1;
}

bool may_move(const Instance& instance) {
  static_assert(
      std::none_of(kMoveKinds.begin(), kMoveKinds.end(),
                   [](const MoveKindRow& row) { return row.mirroring == Mirroring::None; }),
      "The lower bounds here assume that instances on unmirrored local disks "
      "never move. So does ganeti/optimizer/end_state_setup.cpp.");
  return instance.is_movable && instance.auto_balance &&
         mirroring_of(instance.disk_template) != Mirroring::None;
}

std::optional<Relaxation> relaxation_of(const Cluster& cluster, const State& state,
                                        const Part& part) {
  std::map<RawNode, double> nodes;
  Weights weights(cluster);
  for (const NodeId id : part.nodes) {
    if (cluster[id].is_offline) continue;
    const RawNode raw = raw_node(cluster, state, id);
    if (!is_finite(raw)) return std::nullopt;
    ++nodes[raw];
    weights.look(cluster, state, id);
  }
  Kinds primaries;
  Kinds secondaries;
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    if (instance.is_forthcoming) continue;
    if (!is_whole(cluster, part, state[id])) return std::nullopt;
    weights.look(instance);
    if (!may_move(instance)) continue;
    ++primaries[{as_primary(instance), 0}];
    if (has_secondary(instance.disk_template))
      ++secondaries[{as_secondary(instance), need_of(instance)}];
  }
  Relaxation relaxation;
  relaxation.primaries = items_of(primaries);
  relaxation.secondaries = items_of(secondaries);
  relaxation.levels = levels_of(relaxation.secondaries);
  relaxation.weight = weights.weights();
  set_centres(relaxation, nodes);
  if (relaxation.node_count < 2) return std::nullopt;
  for (const auto& [raw, count] : nodes) relaxation.nodes.push_back(class_of(raw, count));
  set_columns(relaxation);
  return relaxation;
}

std::optional<OverfullNode> fullest_of(const Cluster& cluster, const State& state, const Part& part,
                                       const Relaxation& relaxation) {
  constexpr std::array kParts{BoundPart::Memory, BoundPart::Disk, BoundPart::Cpus};
  constexpr double kMore = 1e-9;
  std::optional<OverfullNode> fullest;
  for (const NodeId id : part.nodes) {
    if (cluster[id].is_offline) continue;
    const NodeClass node = class_of(raw_node(cluster, state, id), 1);
    for (std::size_t k = 0; k < kParts.size(); ++k) {
      const OverfullNode here{id, kParts[k], node.fixed[k], relaxation.centre[k]};
      const double above = fullest ? fullest->held - fullest->mean : kMore;
      if (relaxation.weight[k] > 0 && here.held - here.mean > above) fullest = here;
    }
  }
  return fullest;
}

namespace {

constexpr std::size_t kCoarseNodes = 8;
constexpr std::size_t kCoarseItems = 16;

/// Neighbours become one until `most` are left, each of about the same count. `merged(a, b)` is
/// what both are together; `seen(index, into)` is told where each went.
template <class T, class Merged>
std::vector<T> merged_neighbours(const std::vector<T>& all, std::size_t most, Merged&& merged,
                                 std::vector<std::size_t>& into) {
  double count = 0;
  for (const T& one : all) count += one.count;
  std::vector<T> few;
  double seen = 0;
  for (const T& one : all) {
    const bool is_full =
        seen >= count * static_cast<double>(few.size()) / static_cast<double>(most);
    if (few.empty() || (is_full || all.size() <= most)) {
      few.push_back(one);
    } else {
      few.back() = merged(few.back(), one);
    }
    seen += one.count;
    into.push_back(few.size() - 1);
  }
  return few;
}

Amounts mean_of(const Amounts& a, double count_a, const Amounts& b, double count_b) {
  Amounts mean{};
  add(mean, a, count_a / (count_a + count_b));
  add(mean, b, count_b / (count_a + count_b));
  return mean;
}

std::vector<Item> coarse_items(std::vector<Item> items) {
  std::sort(items.begin(), items.end(), [](const Item& a, const Item& b) {
    return std::tie(a.need, a.brings) < std::tie(b.need, b.brings);
  });
  std::vector<std::size_t> into;
  return merged_neighbours(
      items, kCoarseItems,
      [](const Item& a, const Item& b) {
        return Item{mean_of(a.brings, a.count, b.brings, b.count), std::max(a.need, b.need),
                    a.count + b.count};
      },
      into);
}

NodeClass both_classes(const NodeClass& a, const NodeClass& b) {
  NodeClass both{mean_of(a.per_unit, a.count, b.per_unit, b.count),
                 mean_of(a.fixed, a.count, b.fixed, b.count)};
  both.reserve_unit = both.per_unit[index_of(Amount::Memory)];
  both.fixed_need = std::min(a.fixed_need, b.fixed_need);
  both.count = a.count + b.count;
  return both;
}

/// Nodes of one size become one class, whatever stays on them; equal sizes stand together.
std::vector<NodeClass> sizes_of(const std::vector<NodeClass>& nodes,
                                std::vector<std::size_t>& size_of) {
  std::vector<NodeClass> sizes;
  for (const NodeClass& node : nodes) {
    if (!sizes.empty() && sizes.back().per_unit == node.per_unit) {
      sizes.back() = both_classes(sizes.back(), node);
    } else {
      sizes.push_back(node);
    }
    size_of.push_back(sizes.size() - 1);
  }
  return sizes;
}

}  // namespace

Coarse coarsened(const Relaxation& fine) {
  Coarse coarse{fine, {}};
  std::vector<std::size_t> size_of;
  const std::vector<NodeClass> sizes = sizes_of(fine.nodes, size_of);
  std::vector<std::size_t> into;
  coarse.relaxation.nodes = merged_neighbours(sizes, kCoarseNodes, both_classes, into);
  coarse.relaxation.primaries = coarse_items(fine.primaries);
  coarse.relaxation.secondaries = coarse_items(fine.secondaries);
  set_columns(coarse.relaxation);
  const auto& columns = coarse.relaxation.columns;
  for (const Column& column : fine.columns) {
    const auto same = std::find_if(columns.begin(), columns.end(), [&](const Column& other) {
      return other.node == into[size_of[column.node]] && other.level == column.level;
    });
    coarse.column_of.push_back(static_cast<std::size_t>(same - columns.begin()));
  }
  return coarse;
}

namespace {

constexpr double kRounding = 1e-9;
constexpr double kGrid = 400;  // deviations that are looked at

/// What an instance asks of the node of its secondary.
struct Need {
  std::int64_t memory;
  std::int64_t disk;
};

/// Has, and keeps, its secondary on an online node of the part. From an offline primary an instance
/// may turn around, and then nothing is reserved on an online node.
bool always_reserves(const Cluster& cluster, const Part& part, const Instance& instance,
                     const Placement& placement) {
  const Node& primary = cluster[placement.primary];
  return has_secondary(instance.disk_template) && instance.uses_secondary_memory() &&
         placement.primary != placement.secondary && !primary.is_offline &&
         primary.group == part.group;
}

/// No placement has more on the node: each addition must leave disk free, even by force. What
/// cannot move is not counted on either side.
std::int64_t cover_capacity(const Cluster& cluster, const NodeState& on) {
  std::int64_t held = 0;
  for (const auto* list : {&on.primaries, &on.secondaries}) {
    for (const InstanceId id : *list) {
      const Instance& instance = cluster[id];
      if (mirroring_of(instance.disk_template) != Mirroring::None) held += instance.disk_mib;
    }
  }
  return held + std::max<std::int64_t>(0, on.free_disk);
}

/// Lower bounds of the reserves, the largest first: in every placement the j-th largest reserve is
/// not below the j-th of these. The instances with at least m MiB of memory need disk on k(m) nodes
/// or more: as many as it takes of the largest nodes to hold all their disks. Each of these nodes
/// reserves m or more, so at least k(m) reserves are m or more, for each m. `needs`: the largest
/// memory first.
std::vector<double> least_reserves(const std::vector<Need>& needs,
                                   std::vector<std::int64_t> capacities) {
  std::sort(capacities.begin(), capacities.end(), std::greater<>());
  std::vector<double> reserves;
  std::int64_t disk = 0;
  std::int64_t capacity = 0;
  for (const Need& need : needs) {
    disk += need.disk;
    while (reserves.size() < capacities.size() && (reserves.empty() || capacity < disk)) {
      capacity += capacities[reserves.size()];
      reserves.push_back(static_cast<double>(need.memory));
    }
  }
  reserves.resize(capacities.size(), 0);
  return reserves;
}

double deviation_of(const std::vector<double>& values) {
  const auto count = static_cast<double>(values.size());
  double sum = 0;
  for (const double value : values) sum += value;
  double squares = 0;
  for (const double value : values) squares += (value - sum / count) * (value - sum / count);
  return std::sqrt(squares / count);
}

/// Of a x sum(v) + b x deviation(v), over all v that are nowhere below `least`. A deviation is a
/// seminorm: with v = least + d, d >= 0, deviation(v) >= deviation(least) - deviation(d), and
/// deviation(d) <= sum(d) x sqrt(n - 1) / n, which holds for one entry and so for their sum. Where
/// b is at most a x n / sqrt(n - 1), the sum gives back what the deviation loses; a larger b counts
/// as that one.
double least_sum_and_deviation(const std::vector<double>& least) {
  const auto count = static_cast<double>(least.size());
  const double of_sum = weight_of(MetricId::ReservedTotal);
  double of_deviation = weight_of(MetricId::ReservedMem);
  if (count > 1) of_deviation = std::min(of_deviation, of_sum * count / std::sqrt(count - 1));
  double sum = 0;
  for (const double value : least) sum += value;
  return of_sum * sum + of_deviation * deviation_of(least);
}

struct Needs {
  double largest_mem = 0;  ///< of a node
  double memory = 0;       ///< of all
  std::vector<Need> needs;
  std::vector<std::int64_t> capacities;  ///< by online node
  std::size_t secondaries = 0;           ///< that may be on online nodes, whatever they reserve
};

Needs needs_of(const Cluster& cluster, const State& state, const Part& part) {
  Needs all;
  for (const NodeId node : part.nodes) {
    all.secondaries += state[node].secondaries.size();
    if (cluster[node].is_offline) continue;
    all.largest_mem = std::max(all.largest_mem, cluster[node].total_mem);
    all.capacities.push_back(cover_capacity(cluster, state[node]));
    for (const InstanceId id : state[node].secondaries) {
      const Instance& instance = cluster[id];
      if (!always_reserves(cluster, part, instance, state[id])) continue;
      all.memory += static_cast<double>(instance.memory_mib);
      all.needs.push_back({instance.memory_mib, instance.disk_mib});
    }
  }
  std::sort(all.needs.begin(), all.needs.end(),
            [](const Need& a, const Need& b) { return a.memory > b.memory; });
  return all;
}

/// Lower bounds of the reserves, the largest first, where the numbers of secondaries on the nodes
/// have at most this deviation. By Cauchy-Schwarz the j fullest of n nodes then hold at most j x
/// mean + deviation x sqrt(j (n - j)) secondaries. The next smaller one is on another node, so that
/// j + 1 nodes reserve what it needs or more.
std::vector<double> least_reserves_within(const Needs& all, double deviation) {
  const auto count = static_cast<double>(all.capacities.size());
  const double mean = static_cast<double>(all.secondaries) / count;
  std::vector<double> reserves;
  for (std::size_t nodes = 0; nodes < all.capacities.size(); ++nodes) {
    const auto j = static_cast<double>(nodes);
    const double most = j * mean + deviation * std::sqrt(j * (count - j));
    const auto next = static_cast<std::size_t>(most * (1 + kRounding) + kRounding);
    const bool is_any = next < all.needs.size();
    reserves.push_back(is_any ? static_cast<double>(all.needs[next].memory) : 0);
  }
  return reserves;
}

}  // namespace

double least_reserve_score(const Cluster& cluster, const State& state, const Part& part) {
  const Needs all = needs_of(cluster, state, part);
  if (all.capacities.size() < 2 || all.largest_mem <= 0) return 0;
  // Each node reserves for the worst of the other nodes, which is not below their mean.
  const double by_mean = weight_of(MetricId::ReservedTotal) * all.memory /
                         static_cast<double>(static_cast<std::int64_t>(part.nodes.size()) - 1);
  // Storage units count disk otherwise.
  if (cluster.has_storage) return by_mean / all.largest_mem;
  const double by_size = least_sum_and_deviation(least_reserves(all.needs, all.capacities));
  return std::max(by_mean, by_size) / all.largest_mem;
}

double least_reserve_and_spread(const Cluster& cluster, const State& state, const Part& part,
                                const Spread& spread) {
  const Needs all = needs_of(cluster, state, part);
  if (all.capacities.size() < 2 || all.largest_mem <= 0 || spread.of_secondaries <= 0)
    return spread.at_least;
  const auto reserve_score = [&](double deviation) {
    return least_sum_and_deviation(least_reserves_within(all, deviation)) / all.largest_mem;
  };
  // Between two neighbouring deviations of the grid the spread is not below the lower one, nor the
  // reserves below those of the upper one.
  const double step =
      std::max(1e-6, (spread.at_least + reserve_score(0)) / kGrid) / spread.of_secondaries;
  double least = std::numeric_limits<double>::infinity();
  for (double deviation = 0;; deviation += step) {
    const double spent = spread.besides + spread.of_secondaries * deviation;
    if (!(spent < least)) break;
    least = std::min(least, std::max(spread.at_least, spent) + reserve_score(deviation + step));
  }
  return least;
}

}  // namespace ballast::ganeti::bound
