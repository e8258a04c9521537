// SPDX-License-Identifier: BSD-2-Clause
// The cluster score, and what each node contributes to it.
#include "ganeti/score/metrics.hpp"

#include <algorithm>
#include <limits>

#include "core/numbers.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/tags.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

ScoreColumns::ScoreColumns(const Cluster& cluster, std::span<const NodeId> nodes)
    : cluster_(&cluster) {
  if (cluster.has_storage) units_ = scored_units(cluster, nodes);
}

double ScoreColumns::weight_of(std::size_t column) const {
  if (const auto metric = metric_of(column))
    return is_by_units(*metric) ? 0 : ganeti::weight_of(*metric);
  const MetricId metric = column < first_unit_of(MetricId::ForthFreeDisk) ? MetricId::FreeDisk
                                                                          : MetricId::ForthFreeDisk;
  return ganeti::weight_of(metric) / static_cast<double>(units_.size());
}

ColumnValues ScoreColumns::values_of(NodeId node, const NodeState& state) const {
  const auto metrics = node_values((*cluster_)[node], state);
  ColumnValues values;
  values.reserve(size());
  values.assign(metrics.begin(), metrics.end());
  values.resize(size(), std::numeric_limits<double>::quiet_NaN());
  for (std::size_t u = 0; u < units_.size(); ++u) {
    const auto fraction = unit_fraction(*cluster_, (*cluster_)[node], state, units_[u]);
    if (!fraction) continue;
    values[first_unit_of(MetricId::FreeDisk) + u] = fraction->now;
    values[first_unit_of(MetricId::ForthFreeDisk) + u] = fraction->forth;
  }
  return values;
}

ScoreDetail score_detail(const Cluster& cluster, const State& state,
                         std::span<const NodeId> nodes) {
  return ScoreSheet(cluster, state, nodes).detail();
}

double full_score(const Cluster& cluster, const State& state, std::span<const NodeId> nodes) {
  return ScoreSheet(cluster, state, nodes).total();
}

double score_lower_bound(const Cluster& cluster, const State& state,
                         std::span<const NodeId> nodes) {
  if (nodes.size() < 2) return 0;
  double total = 0;
  double largest = cluster[nodes.front()].total_mem;
  std::int64_t reserved = 0;
  for (const NodeId node : nodes) {
    total += cluster[node].total_mem;
    largest = std::max(largest, cluster[node].total_mem);
    for (const auto& [primary, memory] : state[node].peers) reserved += memory;
  }
  const double less = total - largest;
  if (!(less > 0)) return 0;
  const auto demand = static_cast<double>(reserved);
  return weight_of(MetricId::ReservedTotal) * (demand / less - demand / total);
}

namespace {

double count_of(const std::vector<InstanceId>& list) { return static_cast<double>(list.size()); }

// Volume groups on a node with exclusive storage are filled by spindle, as the free-disk metric
// counts them.
bool counts_spindles(const Cluster& cluster, const Node& node, StorageKeyId unit) {
  return node.has_exclusive_storage && is_volume_group(cluster[unit]);
}

}  // namespace

// For speed, the searches compute what a move adds to these values: see
// ganeti/balance/arrays.hpp for the deviations, and docs/internals/repeated-rules.md.
PerMetric<double> node_values(const Node& node, const NodeState& state) {
  const double primaries = count_of(state.primaries);
  const double secondaries = count_of(state.secondaries);
  PerMetric<double> values;
  values[MetricId::FreeMem] = state.mem_fraction;
  values[MetricId::FreeDisk] = state.disk_fraction;
  values[MetricId::FailingN1] = state.fails_n1 ? secondaries + primaries : 0;
  values[MetricId::ReservedMem] = state.reserved_fraction;
  values[MetricId::OfflineAll] = primaries + secondaries;
  values[MetricId::OfflinePrimary] = primaries;
  values[MetricId::CpuRatio] = state.cpu_ratio / node.cpu_speed;
  values[MetricId::CpuLoad] = state.load.cpu;
  values[MetricId::MemLoad] = state.load.mem;
  values[MetricId::DiskLoad] = state.load.disk;
  values[MetricId::NetLoad] = state.load.net;
  values[MetricId::ExclusionTags] = static_cast<double>(conflicting_primaries(state));
  values[MetricId::Spindles] = state.inst_spindles / node.high_spindles;
  values[MetricId::ForthFreeMem] = state.forth_mem_fraction;
  values[MetricId::ForthFreeDisk] = state.forth_disk_fraction;
  values[MetricId::ForthCpuRatio] = state.forth_cpu_ratio / node.cpu_speed;
  values[MetricId::ForthSpindles] = state.forth_inst_spindles / node.high_spindles;
  values[MetricId::Location] = static_cast<double>(state.location_score);
  values[MetricId::ReservedTotal] = state.reserved_fraction;
  return values;
}

std::optional<UnitFraction> unit_fraction(const Cluster& cluster, const Node& node,
                                          const NodeState& state, StorageKeyId unit) {
  const StorageUnit* found = find_unit(node, unit);
  if (found == nullptr) return std::nullopt;
  if (counts_spindles(cluster, node, unit))
    return UnitFraction{state.disk_fraction, state.forth_disk_fraction};
  const Capacity& capacity = state.capacity(found->capacity);
  const auto total = static_cast<double>(capacity.total_mib);
  return UnitFraction{free_fraction(static_cast<double>(capacity.free_mib), total),
                      free_fraction(static_cast<double>(capacity.forth_free_mib), total)};
}

std::vector<StorageKeyId> scored_units(const Cluster& cluster, std::span<const NodeId> nodes) {
  std::vector<StorageKeyId> units;
  for (const NodeId node : nodes) {
    if (cluster[node].is_offline) continue;
    for (const StorageUnit& unit : cluster[node].units) units.push_back(unit.key);
  }
  std::sort(units.begin(), units.end());
  units.erase(std::unique(units.begin(), units.end()), units.end());
  return units;
}

std::string_view metric_name(const Cluster& cluster, MetricId metric) {
  return cluster.has_storage && is_storage(metric) ? kMetrics[metric].unit_name
                                                   : kMetrics[metric].name;
}

std::string score_table(const Cluster& cluster, const ScoreDetail& detail) {
  using Align = TextTable::Align;
  TextTable table{{{"Field", Align::Left}, {"Value", Align::Right}, {"Weight", Align::Right}}, {}};
  if (!detail.has_values) return table.render("  ");
  for (const MetricId k : kMetricIds) {
    table.rows.push_back({std::string(metric_name(cluster, k)), fixed(detail.values[k], 8),
                          "x" + fixed(kMetrics[k].weight, 2)});
    if (!is_storage(k)) continue;
    for (const UnitDeviation& unit : detail.units) {
      const double deviation = kMetrics[k].is_forth ? unit.forth_deviation : unit.deviation;
      table.rows.push_back({"  " + to_string(cluster[unit.unit]), fixed(deviation, 8), ""});
    }
  }
  return table.render("  ");
}

std::int64_t TagPairs::add(const Pair& pair, std::int64_t by) {
  if (by == 0) return 0;
  std::int64_t& times = times_[pair];
  const std::int64_t change = conflict_change(times, by);
  times += by;
  total_ += by;
  return change;
}

void TagPairs::change(const Times& before, const Times& after) {
  auto old = before.begin();
  for (const auto& [pair, count] : after) {
    for (; old != before.end() && old->first < pair; ++old) add(old->first, -old->second);
    const bool is_old = old != before.end() && old->first == pair;
    add(pair, is_old ? count - (old++)->second : count);
  }
  for (; old != before.end(); ++old) add(old->first, -old->second);
}

void TagPairs::drop_unused() {
  std::erase_if(times_, [](const auto& one) { return one.second == 0; });
}

std::int64_t TagPairs::change_by(const TagPairs& changes) const {
  std::int64_t change = 0;
  for (const auto& [pair, by] : changes.times_) {
    const auto known = times_.find(pair);
    change += conflict_change(known == times_.end() ? 0 : known->second, by);
  }
  return change;
}

}  // namespace ballast::ganeti
