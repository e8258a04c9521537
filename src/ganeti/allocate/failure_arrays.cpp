// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/allocate/failure_arrays.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/parallel.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti::alloc {
namespace {

/// The free space of a shared pool, which an existing instance never exceeds.
constexpr double kUnlimited = 1e100;
/// Each key is a row of the arrays.
constexpr std::size_t kMostStorageKeys = 64;
/// Each read adds a rounding error to the sums.
constexpr std::size_t kMostReads = 1000;

/// One weighted deviation after one node has received an amount; see screens.md, section 1.
struct DeviationAfter {
  double amount;
  double count;
  double sum;
  double spread;
  double factor;

  double operator()(double value, double scale) const {
    const double d = amount * scale;
    const double after = spread + d * (2 * (count * value - sum) + (count - 1) * d);
    return factor * std::sqrt(after > 0 ? after : 0);
  }
};

BALLAST_WIDE_VECTORS void add_deviations(const DeviationAfter deviation,
                                         const double* __restrict values,
                                         const double* __restrict scales, std::size_t count,
                                         double* __restrict out) {
  for (std::size_t i = 0; i < count; ++i) out[i] += deviation(values[i], scales[i]);
}

/// Sums of such amounts stay exact in a double.
bool is_exact_amount(double amount) { return amount >= 0 && amount <= 0x1p40; }

std::vector<limits::Resource> limited_resources(const Cluster& cluster, const State& state,
                                                std::span<const NodeId> nodes) {
  std::vector limited{limits::Memory};
  for (const NodeId node : nodes) {
    const limits::Host host(cluster, node, state[node]);
    limits::for_each_limit([&](const limits::Limit& limit) {
      if (limit.strength == limits::Hard && !contains(limited, limit.resource) &&
          limit.headroom(host) < limits::kUnlimited)
        limited.push_back(limit.resource);
    });
  }
  return limited;
}

std::size_t unit_rows(const Cluster& cluster) {
  const std::size_t keys = cluster.storage_keys.size();
  return cluster.has_storage && keys <= kMostStorageKeys ? keys : 0;
}

}  // namespace

FailureArrays::FailureArrays(const Cluster& cluster, const State& state,
                             std::span<const NodeId> nodes)
    : cluster_(cluster),
      state_(state),
      count_(cluster.nodes.size()),
      limited_(limited_resources(cluster, state, nodes)),
      is_irregular_(count_),
      free_((limited_.size() + unit_rows(cluster)) * count_, -1),
      total_(free_.size(), limits::kUnlimited),
      reserved_(count_),
      residents_(count_),
      row_(count_) {}

void FailureArrays::add_scores() {
  assert(!score_columns_);
  const Part all = whole_part(cluster_);
  if (std::ranges::any_of(cluster_.nodes, &Node::has_exclusive_storage) ||
      cluster_.storage_keys.size() > kMostStorageKeys || !fast::is_ordinary(cluster_, state_, all))
    return;
  score_columns_.emplace(cluster_, all.nodes);
  initial_score_ = ScoreSheet(cluster_, state_, all.nodes).total();
  for (const fast::Channel& channel : fast::all_channels(cluster_, score_columns_->units()))
    add_column(channel);
  // A score divides the weight of a storage metric among the units that its nodes have.
  for (std::size_t scope = 0; scope <= cluster_.groups.size(); ++scope) {
    for (Column& column : columns_) {
      const auto shares = std::ranges::count_if(columns_, [&](const Column& other) {
        return other.channel.metric == column.channel.metric && other.sums[scope].count > 0;
      });
      if (shares > 0)
        column.sums[scope].weight = weight_of(column.channel.metric) / static_cast<double>(shares);
    }
  }
  for (const NodeId node : all.nodes) read_values(node);
}

void FailureArrays::add_column(const fast::Channel& channel) {
  Column& column = columns_.emplace_back();
  column.channel = channel;
  column.index = ScoreColumns::column_of(channel.metric);
  if (!channel.unit.is_none()) {
    const auto units = score_columns_->units();
    column.index = score_columns_->first_unit_of(channel.metric) +
                   static_cast<std::size_t>(std::ranges::find(units, channel.unit) - units.begin());
  }
  column.values.resize(count_);
  column.scales.resize(count_);
  column.counts.resize(count_);
  column.sums.resize(cluster_.groups.size() + 1);
  for (const NodeId node : node_ids(cluster_)) {
    if (cluster_[node].is_offline) continue;
    const fast::Cell cell = fast::cell_of(cluster_, state_, node, channel);
    if (!cell.held) continue;
    column.counts[node.index()] = true;
    column.scales[node.index()] = cell.scale;
    column.largest_scale = std::max(column.largest_scale, std::abs(cell.scale));
    column.sums[cluster_[node].group.index()].count += 1;
    column.sums.back().count += 1;
  }
}

void FailureArrays::read(NodeId id) {
  const Node& node = cluster_[id];
  const NodeState& state = state_[id];
  const auto cell = [&](std::size_t resource) { return resource * count_ + id.index(); };
  assert(journal_.empty());
  const limits::Host host(cluster_, id, state);
  const limits::PerResource hard = limits::allowances_of(host).by_strength[limits::Hard];
  for (std::size_t row = 0; row < limited_.size(); ++row) free_[cell(row)] = hard[limited_[row]];
  for (std::size_t u = 0; unit_rows(cluster_) > 0 && u < node.units.size(); ++u) {
    const Capacity& capacity = state.capacity(node.units[u].capacity);
    const std::size_t at = cell(limited_.size() + node.units[u].key.index());
    free_[at] = capacity.is_shared ? kUnlimited : as_double(capacity.free_mib);
    total_[at] = capacity.is_shared ? kUnlimited : as_double(capacity.total_mib);
  }
  reserved_[id.index()] = as_double(state.reserved_mem);
  residents_[id.index()] = static_cast<double>(state.primaries.size() + state.secondaries.size());
  const bool is_irregular =
      fast::has_excess_space(state) ||
      (!node.is_offline &&
       state.fails_n1 != limits::fails_n1(host.unallocated_mib, host.reserved_mib));
  irregular_ += (is_irregular ? 1 : 0) - (is_irregular_[id.index()] ? 1 : 0);
  is_irregular_[id.index()] = is_irregular;
  if (score_columns_) read_values(id);
}

void FailureArrays::read_values(NodeId id) {
  const std::size_t before = mark();
  const ColumnValues values = score_columns_->values_of(id, state_[id]);
  for (Column& column : columns_) {
    if (column.counts[id.index()]) set_value(column, id, values[column.index]);
  }
  journal_.resize(before);
  if (++reads_ == kMostReads) add_up();
}

void FailureArrays::add_up() {
  reads_ = 0;
  for (Column& column : columns_) {
    for (Sums& sums : column.sums) sums.sum = sums.squares = 0;
    for (const NodeId node : node_ids(cluster_)) {
      const double value = column.values[node.index()];
      for (Sums* sums : {&column.sums[cluster_[node].group.index()], &column.sums.back()}) {
        sums->sum += value;
        sums->squares += value * value;
      }
    }
  }
}

Footprint FailureArrays::footprint_of(const Instance& instance) const {
  Footprint footprint;
  const auto demand = [&](limits::Resource resource) {
    return limits::kResources[resource].demand(instance);
  };
  footprint.needs.reserve(limited_.size());
  for (std::size_t row = 0; row < limited_.size(); ++row) {
    const double amount = demand(limited_[row]);
    if (amount != limits::kExempt && limits::counts_on(limited_[row], limits::Role::Primary))
      footprint.needs.push_back({row, amount});
  }
  footprint.takes = footprint.needs;
  footprint.is_exact =
      (!cluster_.has_storage || unit_rows(cluster_) > 0) &&
      std::ranges::all_of(footprint.needs, is_exact_amount, &Footprint::Entry::amount);
  // With exclusive storage even an exempt instance takes its spindles, and all if they are unknown.
  if (const auto row = std::ranges::find(limited_, limits::Spindles); row != limited_.end()) {
    const std::optional<std::int64_t> spindles = instance.disk_spindles();
    if (demand(limits::Spindles) == limits::kExempt) {
      footprint.takes.push_back({static_cast<std::size_t>(row - limited_.begin()),
                                 spindles ? std::max(0.0, as_double(*spindles)) : kUnlimited});
    } else if (!spindles) {
      footprint.is_exact = false;
    }
  }
  for (std::size_t resource = limited_.size(); resource < resources(); ++resource) {
    const StorageKeyId key(resource - limited_.size());
    const Footprint::Entry entry{resource, fast::unit_amount(cluster_, instance, key)};
    footprint.is_exact = footprint.is_exact && is_exact_amount(entry.amount);
    if (entry.amount > 0) footprint.takes.push_back(entry);
    if (std::ranges::any_of(instance.disks, [&](const Disk& disk) {
          return disk.unit == key || disk.meta_unit == key;
        }))
      footprint.needs.push_back(entry);
  }
  footprint.values.reserve(columns_.size());
  for (std::size_t c = 0; c < columns_.size(); ++c) {
    const double amount = fast::amount_on_primary(cluster_, instance, columns_[c].channel);
    if (amount != 0 && columns_[c].largest_scale > 0) footprint.values.push_back({c, amount});
  }
  return footprint;
}

bool FailureArrays::are_alike(NodeId a, NodeId b) const {
  const auto is_equal = [&](const auto& row) { return row[a.index()] == row[b.index()]; };
  for (std::size_t row = 0; row < free_.size(); row += count_) {
    if (free_[row + a.index()] != free_[row + b.index()]) return false;
  }
  return is_equal(reserved_) && is_equal(residents_) &&
         std::ranges::all_of(columns_, [&](const Column& column) {
           return is_equal(column.values) && is_equal(column.scales) && is_equal(column.counts);
         });
}

double FailureArrays::count_change(const Footprint& footprint, NodeId node) const {
  if (cluster_[node].is_offline)
    return weight_of(MetricId::OfflineAll) + weight_of(MetricId::OfflinePrimary);
  const double unallocated = free(kMemory, node) + 1;
  const double reserved = reserved_[node.index()];
  if (!limits::fails_n1(unallocated - footprint.memory(), reserved)) return 0;
  return weight_of(MetricId::FailingN1) *
         (limits::fails_n1(unallocated, reserved) ? 1 : residents_[node.index()] + 1);
}

// docs/internals/screens.md, section 10, derives the error.
double FailureArrays::estimate(const Footprint& footprint, GroupId group,
                               std::span<const NodeId> targets, std::vector<double>& costs) {
  constexpr double kEpsilon = std::numeric_limits<double>::epsilon();
  const bool is_dense = 4 * targets.size() > count_;
  if (is_dense) std::ranges::fill(row_, 0);
  costs.clear();
  for (const NodeId node : targets) costs.push_back(count_change(footprint, node));
  const auto roundings = static_cast<double>(count_ + reads_ + journal_.size());
  double error = 0;
  for (const auto& [c, amount] : footprint.values) {
    const Column& column = columns_[c];
    const Sums& sums = group.is_none() ? column.sums.back() : column.sums[group.index()];
    if (sums.count == 0) continue;
    const DeviationAfter after{amount, sums.count, sums.sum,
                               sums.count * sums.squares - sums.sum * sums.sum,
                               sums.weight / sums.count};
    if (is_dense) {
      add_deviations(after, column.values.data(), column.scales.data(), count_, row_.data());
    } else {
      for (std::size_t i = 0; i < targets.size(); ++i)
        costs[i] += after(column.values[targets[i].index()], column.scales[targets[i].index()]);
    }
    const double change = std::abs(amount) * column.largest_scale;
    const double largest = column.largest_value + change;
    const double of_variance = (16 * roundings + 200) * kEpsilon * largest * largest;
    const double least =
        (std::sqrt(std::max(0.0, after.spread)) - change * std::sqrt(sums.count)) / sums.count;
    error += sums.weight * of_variance / std::max(least, std::sqrt(of_variance));
  }
  for (std::size_t i = 0; is_dense && i < targets.size(); ++i) costs[i] += row_[targets[i].index()];
  double score = std::abs(initial_score_) + 32 * static_cast<double>(cluster_.instances.size());
  for (const Column& column : columns_) score += column.largest_value;
  return error + 4 * kMetricCount * kEpsilon * score;
}

void FailureArrays::set_value(Column& column, NodeId node, double value) {
  const double before = column.values[node.index()];
  if (value == before) return;
  set(column.values[node.index()], value);
  column.largest_value = std::max(column.largest_value, std::abs(value));
  for (Sums* sums : {&column.sums[cluster_[node].group.index()], &column.sums.back()}) {
    add(sums->sum, value - before);
    add(sums->squares, value * value - before * before);
  }
}

void FailureArrays::add_value(const Footprint::Entry& entry, NodeId node, double sign) {
  Column& column = columns_[entry.row];
  set_value(column, node,
            column.values[node.index()] + sign * entry.amount * column.scales[node.index()]);
}

void FailureArrays::fail_over(const Footprint& footprint, NodeId from, NodeId to) {
  for (const Footprint::Entry& entry : footprint.values) {
    if (kMetrics[columns_[entry.row].channel.metric].counts_on_secondary) continue;
    add_value(entry, from, -1);
    add_value(entry, to, 1);
  }
}

void FailureArrays::add_primary(const Footprint& footprint, NodeId node) {
  for (const Footprint::Entry& entry : footprint.takes) take(entry, node);
  for (const Footprint::Entry& entry : footprint.values) add_value(entry, node, 1);
  add(residents_[node.index()], 1);
}

void FailureArrays::remove_primary(const Footprint& footprint, NodeId node) {
  for (const Footprint::Entry& entry : footprint.values) add_value(entry, node, -1);
}

void FailureArrays::undo(std::size_t mark) {
  for (; journal_.size() > mark; journal_.pop_back())
    *journal_.back().first = journal_.back().second;
}

}  // namespace ballast::ganeti::alloc
