// SPDX-License-Identifier: BSD-2-Clause
// Classes of instances, and the clusters for which the fast search is valid.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "core/collect.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::fast {
namespace {

constexpr std::size_t kMostBoxes = 64;

using Members = std::vector<std::int32_t>;

template <class Amount, class Visit>
void visit_fields(Amount& amounts, Visit visit) {
  visit(amounts.memory);
  visit(amounts.forth_memory);
  visit(amounts.reserved);
  visit(amounts.cpus);
  visit(amounts.spindles);
  visit(amounts.disk);
  for (auto& amount : amounts.primary) visit(amount);
  for (auto& amount : amounts.secondary) visit(amount);
  for (auto& amount : amounts.units) visit(amount);
  visit(amounts.residents);
  for (auto& amount : amounts.demands) visit(amount);
}

// The field in which the members differ most, measured by the largest value of all classes, and
// that spread.
struct Widest {
  std::size_t field = 0;
  double spread = 0;
  double middle = 0;  ///< the value at which the members are split
};

Widest widest_field(const std::vector<std::vector<double>>& rows,
                    const std::vector<double>& largest, const Members& members) {
  std::vector<double> lows = rows[static_cast<std::size_t>(members.front())];
  std::vector<double> highs = lows;
  for (const std::int32_t member : members) {
    for (std::size_t f = 0; f < largest.size(); ++f) {
      lows[f] = std::min(lows[f], rows[static_cast<std::size_t>(member)][f]);
      highs[f] = std::max(highs[f], rows[static_cast<std::size_t>(member)][f]);
    }
  }
  Widest widest;
  for (std::size_t f = 0; f < largest.size(); ++f) {
    const double low = lows[f];
    const double high = highs[f];
    const double spread =
        largest[f] > 0 ? (std::max(high, 0.0) - std::max(low, 0.0)) / largest[f] : 0;
    // A class that asks for something and one that does not never share a box.
    const double gap = low < 0 && high >= 0 ? 2 : spread;
    if (gap > widest.spread) widest = {f, gap, low < 0 ? 0 : (low + high) / 2};
  }
  return widest;
}

Layout::Box box_around(const std::vector<Amounts>& classes,
                       const std::vector<std::vector<double>>& rows, const Members& members) {
  Layout::Box box{classes[static_cast<std::size_t>(members.front())],
                  classes[static_cast<std::size_t>(members.front())], members.size() == 1};
  for (const std::int32_t member : members) {
    const std::vector<double>& row = rows[static_cast<std::size_t>(member)];
    std::size_t f = 0;
    visit_fields(box.low, [&](double& low) { low = std::min(low, row[f++]); });
    f = 0;
    visit_fields(box.high, [&](double& high) { high = std::max(high, row[f++]); });
  }
  return box;
}

}  // namespace

std::vector<double> flat(const Amounts& amounts) {
  std::vector<double> row;
  row.reserve(2 * amounts.primary.size() + amounts.units.size() + 3 * amounts.demands.size());
  visit_fields(amounts, [&](double amount) { row.push_back(amount); });
  row.push_back(amounts.is_mirrored ? 1 : 0);
  row.push_back(amounts.own_spindles);
  row.push_back(amounts.forth_own_spindles);
  row.push_back(amounts.knows_spindles ? 1 : 0);
  return row;
}

void make_boxes(Layout& layout) {
  layout.box_of.assign(layout.classes.size(), 0);
  if (layout.classes.empty()) return;
  const std::vector<std::vector<double>> rows = mapped(layout.classes, flat);
  std::vector<double> largest(rows.front().size(), 0);
  for (const auto& row : rows) {
    for (std::size_t f = 0; f < row.size(); ++f) largest[f] = std::max(largest[f], row[f]);
  }
  std::vector<Members> boxes(2);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    boxes[layout.classes[i].is_mirrored ? 0 : 1].push_back(static_cast<std::int32_t>(i));
  }
  std::erase_if(boxes, [](const Members& members) { return members.empty(); });
  const auto spread_of = [&](const Members& members) {
    return widest_field(rows, largest, members);
  };
  std::vector<Widest> spreads = mapped(boxes, spread_of);
  while (boxes.size() < kMostBoxes) {
    const auto worst =
        std::max_element(spreads.begin(), spreads.end(),
                         [](const Widest& a, const Widest& b) { return a.spread < b.spread; });
    if (worst->spread <= 0) break;
    const auto index = static_cast<std::size_t>(worst - spreads.begin());
    Members& members = boxes[index];
    const auto split =
        std::stable_partition(members.begin(), members.end(), [&](std::int32_t member) {
          return rows[static_cast<std::size_t>(member)][worst->field] < worst->middle;
        });
    Members upper(split, members.end());
    members.erase(split, members.end());
    if (upper.empty() || members.empty()) break;
    spreads[index] = spread_of(members);
    spreads.push_back(spread_of(upper));
    boxes.push_back(std::move(upper));
  }
  for (std::size_t b = 0; b < boxes.size(); ++b) {
    for (const std::int32_t member : boxes[b])
      layout.box_of[static_cast<std::size_t>(member)] = static_cast<std::int32_t>(b);
    layout.boxes.push_back(box_around(layout.classes, rows, boxes[b]));
  }
}

namespace {

constexpr double kLargestInteger = 1e12;  // sums of a million of them stay exact in a double
constexpr double kLargestValue = 1e9;

bool is_in_range(double value, double low, double high) {
  return value >= low && value <= high;
}  // false for NaN

bool is_in_range(std::int64_t value) {
  return is_in_range(static_cast<double>(value), 0, kLargestInteger);
}

bool is_ordinary_node(const Cluster& cluster, NodeId id, const NodeState& state) {
  const Node& node = cluster[id];
  for (const std::int64_t figure :
       {state.inst_mem, state.lost_mem, state.free_disk, state.used_cpu, state.reserved_mem,
        state.forth_free_mem, state.forth_free_disk, state.forth_used_cpu, node.node_mem,
        state.free_spindles, state.forth_free_spindles, node.total_spindles}) {
    if (!is_in_range(static_cast<double>(figure), -kLargestInteger, kLargestInteger)) return false;
  }
  if (node.is_offline) return true;
  if (!is_in_range(node.total_mem, 1e-3, kLargestInteger) ||
      !is_in_range(node.total_cpu, 1e-3, kLargestInteger) ||
      !is_in_range(node.cpu_speed, 1e-3, kLargestInteger) ||
      !is_in_range(node.high_spindles, 1e-3, kLargestInteger) ||
      !is_in_range(node.total_disk, 0, kLargestInteger) || std::isnan(node.vcpu_ratio)) {
    return false;
  }
  if (node.total_disk > 0 && node.total_disk < 1e-3) return false;
  const auto values = node_values(node, state);
  return std::all_of(values.begin(), values.end(),
                     [](double v) { return is_in_range(v, -kLargestValue, kLargestValue); });
}

bool is_ordinary_instance(const Instance& instance) {
  const Load& load = instance.load;
  for (const double figure : {load.cpu, load.mem, load.disk, load.net}) {
    if (!is_in_range(figure, 0, kLargestValue)) return false;
  }
  for (const Disk& disk : instance.disks) {
    if (!is_in_range(disk.taken_mib) || !is_in_range(disk.spindles.value_or(0))) return false;
  }
  return is_in_range(instance.memory_mib) && is_in_range(instance.disk_mib) &&
         is_in_range(instance.vcpus) && is_in_range(instance.spindle_use);
}

}  // namespace

std::optional<std::string> first_unsupported(const Cluster& cluster, const State& state,
                                             const Part& part) {
  for (const NodeId node : part.nodes) {
    if (!is_ordinary_node(cluster, node, state[node]))
      return fmt::format("node {} has a zero, negative or huge capacity", cluster[node].name);
  }
  const std::vector<NodeId> targets = target_nodes(cluster, part);
  for (const NodeId node : targets) {
    const Node& first = cluster[targets.front()];
    if (cluster[node].has_exclusive_storage != first.has_exclusive_storage) {
      return fmt::format("only one of the nodes {} and {} has exclusive storage", first.name,
                         cluster[node].name);
    }
  }
  for (const InstanceId id : part.instances) {
    const Instance& instance = cluster[id];
    if (!is_ordinary_instance(instance))
      return fmt::format("instance {} has a negative or huge size or load", instance.name);
    // A node that is both primary and secondary is written twice by a move: see
    // ganeti/model/move.cpp.
    if ((has_secondary(instance.disk_template) && state[id].secondary.is_none()) ||
        state[id].primary == state[id].secondary)
      return fmt::format("instance {} has no separate secondary node", instance.name);
  }
  for (const PlacementRule& rule : cluster.rules.list) {
    if (rule.price && !is_in_range(*rule.price, 0, kLargestInteger))
      return fmt::format("{} has a negative or huge penalty", rule.name);
  }
  return std::nullopt;
}

bool is_ordinary(const Cluster& cluster, const State& state, const Part& part) {
  return !first_unsupported(cluster, state, part);
}

bool has_excess_space(const NodeState& node) {
  return std::ranges::any_of(node.capacities, [](const Capacity& capacity) {
    return capacity.excess_mib != 0 || capacity.forth_excess_mib != 0;
  });
}

namespace {

/// Everything besides the disks that a move reads of an instance.
auto moved_fields(const Instance& one) {
  return std::tie(one.memory_mib, one.disk_mib, one.vcpus, one.spindle_use, one.load, one.status,
                  one.disk_template, one.is_forthcoming, one.is_kept, one.is_unit_unknown,
                  one.exclusion_tags, one.desired_locations, one.rules, one.migration);
}

bool is_same_disk(const Disk& a, const Disk& b) {
  return std::tie(a.unit, a.taken_mib, a.meta_unit, a.meta_mib, a.spindles) ==
         std::tie(b.unit, b.taken_mib, b.meta_unit, b.meta_mib, b.spindles);
}

}  // namespace

Twins::Twins(const Cluster& cluster, const State& state, const Layout& layout)
    : cluster_(cluster),
      state_(state),
      layout_(layout),
      previous_(cluster.instances.size()),
      next_(cluster.instances.size()) {
  if (!layout.has_offline || layout.has_migration_tags) return;
  std::vector<InstanceId> last(layout.classes.size());
  for (const InstanceId id : instance_ids(cluster)) {
    const std::int32_t kind = layout.class_of[id.index()];
    const Placement& placement = state[id];
    if (kind < 0 || !cluster[placement.primary].is_offline || !placement.secondary.is_none() ||
        !cluster[id].rules.empty())
      continue;
    InstanceId& earlier = last[static_cast<std::size_t>(kind)];
    if (!earlier.is_none() && are_alike(earlier, id) &&
        state[earlier].location_score == placement.location_score) {
      previous_[id.index()] = earlier;
      next_[earlier.index()] = id;
    }
    earlier = id;
  }
}

bool Twins::are_alike(InstanceId a, InstanceId b) const {
  return layout_.class_of[a.index()] == layout_.class_of[b.index()] &&
         moved_fields(cluster_[a]) == moved_fields(cluster_[b]) &&
         std::ranges::equal(cluster_[a].disks, cluster_[b].disks, is_same_disk);
}

bool Twins::has_earlier_twin(InstanceId id) const {
  const InstanceId earlier = previous_[id.index()];
  if (!earlier.is_none() && cluster_[state_[earlier].primary].is_offline) return true;
  const std::vector<InstanceId>& neighbours = state_[state_[id].primary].forth_primaries;
  // Twins also share their secondary, which is too rare to look for among many nodes.
  if (!state_[id].secondary.is_none() && 8 * neighbours.size() < layout_.targets.size())
    return false;
  return std::ranges::any_of(neighbours, [&](InstanceId other) {
    return other < id && layout_.class_of[other.index()] == layout_.class_of[id.index()] &&
           state_[other] == state_[id] && are_alike(other, id);
  });
}

}  // namespace ballast::ganeti::fast
