// SPDX-License-Identifier: BSD-2-Clause
// The cluster as arrays for the fast search.
#include "ganeti/balance/arrays.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/kernels.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/balance/sources.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/score/metrics.hpp"
#include "plan/ganeti_metrics.hpp"

namespace ballast::ganeti::fast {
namespace {

using limits::kUnlimited;

/// The allowance of a target that takes nothing, and of the padding. It is below every demand.
constexpr double kClosed = -2 * kUnlimited;

// Limits on what a unit may give; the model takes and checks disk by disk, so their sum must fit.
double unit_limit(const Capacity& capacity, bool force) {
  return capacity.is_shared ? kUnlimited : as_double(most_to_take(capacity, force));
}

// Room of any sign must let "does not ask for it" (a hugely negative demand) pass, and -1 stand for
// "no such unit".
double not_missing(double limit) { return std::max(limit, -0.5); }

// `centre`: of the values in magnitude.
Deviation deviation_from(double count, double weight, double centre, const Extent& extent,
                         double delta) {
  Deviation d;
  d.count = count;
  d.squeeze = count - 1;
  d.delta = delta;
  d.shift = 2 * extent.sum;
  // Sums of n terms (ours and the reference's mean), then a few operations on each of at most three
  // changed nodes; generous factors.
  const double reach = extent.most + 4 * delta;
  const double scale = centre + extent.most + 4 * delta;
  d.slack = kUlp * count *
            (4 * (count + 64) * (extent.squares + 4 * reach * reach) + 128 * reach * scale);
  d.spread = std::max(0.0, count * extent.squares - extent.sum * extent.sum) - d.slack;
  d.factor = count == 0 ? 0 : weight / count * (1 - kUlp * (4 * count + 64));
  return d;
}

}  // namespace

ArrayBuilder::ArrayBuilder(const Cluster& cluster, const State& state, const Layout& layout)
    : cluster_(cluster), state_(state), layout_(layout) {
  Arrays& a = arrays_;
  a.count = layout.targets.size();
  a.stride = (a.count + kLanes - 1) / kLanes * kLanes;
  const std::size_t cells = layout.width * a.stride;
  a.value.resize(cells);
  a.centred.resize(cells);
  a.lean.resize(cells);
  a.scale.resize(cells);
  a.held.resize(cells);
  a.deviations.resize(layout.width);
  a.node_lean.resize(layout.width * (a.stride + 1));
  a.node_scale.resize(layout.width * (a.stride + 1));
  a.reserved.resize(a.stride + 1);
  a.reserved_centred.resize(a.stride);
  a.reserved_lean.resize(a.stride + 1);
  a.reserved_scale.resize(a.stride + 1);
  for (Arrays::Room* room : {&a.strict, &a.hard}) {
    room->resources.assign(limits::ResourceCount * a.stride, kClosed);
    room->units.resize(layout.units.size() * a.stride, -1);
  }
  a.unallocated.resize(a.stride);
  a.failing.resize(a.stride);
  a.residents.resize(a.stride);
  centres_.resize(layout.width + 1);
  for (const NodeId node : layout.targets) update(node);
  find_largest();
}

void ArrayBuilder::find_largest() {
  Arrays& a = arrays_;
  largest_delta_.assign(layout_.width, 0);
  for (const Amounts& amounts : layout_.classes) {
    largest_reserved_ = std::max(largest_reserved_, amounts.reserved);
    for (std::size_t c = 0; c < layout_.width; ++c) {
      largest_delta_[c] = std::max({largest_delta_[c], amounts.primary[c], amounts.secondary[c]});
    }
  }
  largest_reserved_ *= std::ranges::max(a.reserved_scale);
  for (std::size_t c = 0; c < layout_.width; ++c) {
    // What leaves one node comes to another, so the sum changes by as much as their scales differ;
    // on a node that is no target the scale is 0.
    double least = layout_.has_offline || a.count == 0 ? 0 : a.scale[c * a.stride];
    double most = least;
    for (std::size_t t = 0; t < a.count; ++t) {
      least = std::min(least, a.scale[c * a.stride + t]);
      most = std::max(most, a.scale[c * a.stride + t]);
    }
    centres_[c].drift = 2 * largest_delta_[c] * (most - least);
    largest_delta_[c] *= std::max(std::abs(least), std::abs(most));
  }
}

void ArrayBuilder::update(NodeId node) {
  const auto target = static_cast<std::size_t>(layout_.position[node.index()]);
  Arrays& a = arrays_;
  if (target == a.count) return;
  updated_.push_back(target);
  for (std::size_t c = 0; c < layout_.channels.size(); ++c) {
    const Cell cell = cell_of(cluster_, state_, node, layout_.channels[c]);
    a.value[c * a.stride + target] = cell.value;
    a.scale[c * a.stride + target] = cell.scale;
    a.held[c * a.stride + target] = cell.held ? 1 : 0;
    a.node_scale[target * layout_.width + c] = cell.scale;
  }
  const NodeState& state = state_[node];
  a.reserved[target] = as_double(state.reserved_mem);
  a.reserved_scale[target] = 1 / cluster_[node].total_mem;
  a.unallocated[target] = as_double(unallocated_mem(cluster_[node], state));
  a.failing[target] = state.fails_n1 ? 1 : 0;
  a.residents[target] = static_cast<double>(state.primaries.size() + state.secondaries.size());
  update_room(node, target);
}

void ArrayBuilder::update_room(NodeId id, std::size_t target) {
  const NodeState& state = state_[id];
  assert(target < arrays_.count);
  const limits::Headroom allowed = limits::allowances_of({cluster_, id, state});
  const bool is_closed = layout_.is_for_screens && cluster_[id].takes_nothing;
  for (const bool force : {false, true}) {
    Arrays::Room& room = force ? arrays_.hard : arrays_.strict;
    for (std::size_t r = 0; r < limits::ResourceCount; ++r)
      room.resources[r * arrays_.stride + target] = is_closed ? kClosed : allowed.of(r, force);
    for (std::size_t u = 0; u < layout_.units.size(); ++u) {
      const StorageUnit* held = find_unit(cluster_[id], layout_.units[u]);
      room.units[u * arrays_.stride + target] =
          held == nullptr || (layout_.is_for_screens && held->is_forbidden)
              ? -1
              : not_missing(unit_limit(state.capacity(held->capacity), force));
    }
  }
}

void ArrayBuilder::centre_channel(std::size_t channel) {
  const Arrays& a = arrays_;
  const double* value = a.value.data() + channel * a.stride;
  const char* held = a.held.data() + channel * a.stride;
  double count = 0;
  double sum = 0;
  for (std::size_t t = 0; t < a.count; ++t) {
    if (held[t] == 0) continue;
    count += 1;
    sum += value[t];
  }
  centres_[channel].count = count;
  centres_[channel].mean = count == 0 ? 0 : sum / count;
}

void ArrayBuilder::centre_reserved() {
  const Arrays& a = arrays_;
  const auto count = as_double(static_cast<std::int64_t>(a.count));
  double sum = 0;
  for (std::size_t t = 0; t < a.count; ++t) sum += a.reserved[t] * a.reserved_scale[t];
  centres_[layout_.width].count = count;
  centres_[layout_.width].mean = a.count == 0 ? 0 : sum / count;
}

// Everything of one target that hangs on the centres.
void ArrayBuilder::follow_target(std::size_t target) {
  Arrays& a = arrays_;
  for (std::size_t c = 0; c < layout_.channels.size(); ++c) {
    const std::size_t cell = c * a.stride + target;
    const Centre& centre = centres_[c];
    a.centred[cell] = a.held[cell] == 0 ? 0 : a.value[cell] - centre.mean;
    a.lean[cell] = 2 * centre.count * a.centred[cell];
    a.node_lean[target * layout_.width + c] = a.lean[cell];
  }
  const Centre& centre = centres_[layout_.width];
  a.reserved_centred[target] = a.reserved[target] * a.reserved_scale[target] - centre.mean;
  a.reserved_lean[target] = 2 * centre.count * a.reserved_centred[target];
}

void ArrayBuilder::measure() {
  Arrays& a = arrays_;
  for (std::size_t c = 0; c < layout_.channels.size(); ++c) {
    const Extent extent = extent_of(a.centred.data() + c * a.stride, a.stride);
    a.deviations[c] = deviation_from(centres_[c].count, layout_.channels[c].weight,
                                     std::abs(centres_[c].mean), extent, largest_delta_[c]);
    a.deviations[c].drift = centres_[c].drift;
  }
  const Centre& centre = centres_[layout_.width];
  const Extent extent = extent_of(a.reserved_centred.data(), a.stride);
  a.reserved_deviation =
      deviation_from(centre.count, weight_of(MetricId::ReservedMem), std::abs(centre.mean), extent,
                     std::max(largest_reserved_, std::abs(centre.mean) + extent.most));
  a.reserved_deviation.drift = 3 * a.reserved_deviation.delta;
}

void ArrayBuilder::centre() {
  for (std::size_t c = 0; c < layout_.channels.size(); ++c) centre_channel(c);
  centre_reserved();
  for (std::size_t t = 0; t < arrays_.count; ++t) follow_target(t);
  measure();
  updated_.clear();
}

std::vector<std::size_t> ArrayBuilder::follow() {
  std::sort(updated_.begin(), updated_.end());
  updated_.erase(std::unique(updated_.begin(), updated_.end()), updated_.end());
  for (const std::size_t target : updated_) follow_target(target);
  measure();
  return std::exchange(updated_, {});
}

// Which metrics the fast search bounds, derived from the metric table. A metric that it cannot
// bound stops the build: it would otherwise make the search slow or wrong without any sign.

/// A deviation, over the online nodes, of a sum of instances' demands.
constexpr bool is_summed(MetricId id) {
  return is_deviation(id) && kMetrics[id].scope == Scope::Online &&
         kMetrics[id].demand != Demand::None;
}

/// Ordered by demand, so that metrics which are usually equal are neighbours.
inline constexpr auto kSummedMetrics = [] {
  std::array<MetricId, static_cast<std::size_t>(std::ranges::count_if(kMetricIds, is_summed))>
      metrics{};
  std::ranges::copy_if(kMetricIds, metrics.begin(), is_summed);
  std::sort(metrics.begin(), metrics.end(), [](MetricId a, MetricId b) {
    return kMetrics[a].demand != kMetrics[b].demand ? kMetrics[a].demand < kMetrics[b].demand
                                                    : a < b;
  });
  return metrics;
}();

/// These have their own code: reserved memory in the screens, and the counts in SourceReader.
inline constexpr std::array kSpecialMetrics{MetricId::ReservedMem,    MetricId::ReservedTotal,
                                            MetricId::FailingN1,      MetricId::OfflineAll,
                                            MetricId::OfflinePrimary, MetricId::ExclusionTags,
                                            MetricId::Location,       MetricId::LocationExclusion};

static_assert(
    std::all_of(kMetricIds.begin(), kMetricIds.end(),
                [](MetricId id) { return is_summed(id) != contains(kSpecialMetrics, id); }),
    "The fast search cannot bound a metric. If it is the deviation of a sum, set its "
    "`demand` in plan/ganeti_metrics.hpp. Otherwise bound it in SourceReader and add it to "
    "kSpecialMetrics.");

namespace {

double primary_amount(const Instance& instance, MetricId id) {
  const Metric& metric = kMetrics[id];
  if (metric.demand == Demand::None || (instance.is_forthcoming && !metric.is_forth)) return 0;
  return row_of_demand(metric.demand).amount(instance, metric.is_forth);
}

/// What one unit of the demand adds to the node's value.
double scale_of(const Node& node, Demand demand) {
  if (demand == Demand::None) return 1;
  const double total = row_of_demand(demand).total(node);
  return total == 0 ? 0 : row_of_demand(demand).sign / total;
}

// A drbd8 and an lvm-vg unit of one name are the same volume group.
bool draws_on(const Cluster& cluster, StorageKeyId asked, StorageKeyId unit) {
  if (asked == unit) return true;
  return cluster[asked].key == cluster[unit].key && is_volume_group(cluster[asked]) &&
         is_volume_group(cluster[unit]);
}

template <class Visit>
void for_each_take(const Instance& instance, Visit visit) {
  for (const Disk& disk : instance.disks) {
    if (!disk.unit.is_none()) visit(disk.unit, disk.taken_mib);
    if (!disk.meta_unit.is_none()) visit(disk.meta_unit, disk.meta_mib);
  }
}

/// As primary and as secondary.
std::pair<double, double> amounts_in(const Cluster& cluster, const Layout& layout,
                                     const Instance& instance, const Channel& channel) {
  if (layout.counts_spindles() && is_in_spindles(cluster, channel)) {
    if (instance.is_forthcoming && !channel.is_forth()) return {0, 0};
    const auto spindles = static_cast<double>(instance.disk_spindles().value_or(0));
    return {spindles, spindles};
  }
  if (channel.unit.is_none()) {
    const double amount = primary_amount(instance, channel.metric);
    return {amount, kMetrics[channel.metric].counts_on_secondary ? amount : 0};
  }
  // Only mirrored instances have disks of their own and move; shared storage is one pool.
  if (!has_secondary(instance.disk_template) || (instance.is_forthcoming && !channel.is_forth()))
    return {0, 0};
  const double amount = unit_amount(cluster, instance, channel.unit);
  return {amount, amount};
}

Amounts amounts_of(const Cluster& cluster, const Instance& instance, const Layout& layout) {
  Amounts result;
  result.is_mirrored = has_secondary(instance.disk_template);
  result.primary.resize(layout.width);
  result.secondary.resize(layout.width);
  for (std::size_t c = 0; c < layout.channels.size(); ++c) {
    std::tie(result.primary[c], result.secondary[c]) =
        amounts_in(cluster, layout, instance, layout.channels[c]);
  }
  limits::PerResource demands = limits::demands_of(instance);
  // A demand that no target limits would only split the classes.
  if (cluster.has_storage) demands[limits::NodeDisk] = limits::kExempt;
  if (!layout.has_exclusive_storage) demands[limits::Spindles] = limits::kExempt;
  result.demands.assign(demands.begin(), demands.end());
  result.memory = demands[limits::Memory];
  result.forth_memory = demands[limits::ForthcomingMemory];
  result.reserved = demands[limits::StandbyMemory];
  result.cpus = instance.is_forthcoming ? 0 : demands[limits::Vcpus];
  result.spindles = demands[layout.counts_spindles() ? limits::Spindles : limits::SpindleUse];
  result.disk = demands[limits::NodeDisk];
  result.units.assign(layout.units.size(), limits::kExempt);
  for_each_take(instance, [&](StorageKeyId asked, std::int64_t size) {
    const auto found = std::lower_bound(layout.units.begin(), layout.units.end(), asked);
    if (found == layout.units.end() || *found != asked) return;
    double& amount = result.units[static_cast<std::size_t>(found - layout.units.begin())];
    amount = std::max(amount, 0.0) + static_cast<double>(size);
  });
  if (layout.has_exclusive_storage) {
    const auto spindles = instance.disk_spindles();
    result.knows_spindles = spindles.has_value();
    result.forth_own_spindles = static_cast<double>(spindles.value_or(0));
    result.own_spindles = instance.is_forthcoming ? 0 : result.forth_own_spindles;
  }
  if (layout.is_for_screens && instance.is_forthcoming) {
    result.residents = 0;
    result.reserved = 0;
  }
  return result;
}

/// Equal on each node and for each instance, so equal for ever.
bool are_equal(const Cluster& cluster, const State& state, const Layout& layout,
               const std::vector<InstanceId>& movable, const Channel& a, const Channel& b) {
  if (a.unit.is_none() != b.unit.is_none()) return false;
  if (layout.has_exclusive_storage && !layout.is_for_screens &&
      (is_in_spindles(cluster, a) || is_in_spindles(cluster, b)))
    return false;
  for (const NodeId node : layout.targets) {
    const Cell x = cell_of(cluster, state, node, a);
    const Cell y = cell_of(cluster, state, node, b);
    if (x.value != y.value || x.scale != y.scale || x.held != y.held) return false;
  }
  return std::all_of(movable.begin(), movable.end(), [&](InstanceId id) {
    return amounts_in(cluster, layout, cluster[id], a) ==
           amounts_in(cluster, layout, cluster[id], b);
  });
}

void merge_channels(const Cluster& cluster, const State& state, Layout& layout,
                    const std::vector<InstanceId>& movable) {
  for (const Channel& channel : all_channels(cluster, layout.units)) {
    const auto same =
        std::find_if(layout.channels.begin(), layout.channels.end(), [&](const Channel& other) {
          return are_equal(cluster, state, layout, movable, channel, other);
        });
    if (same == layout.channels.end()) {
      layout.channels.push_back(channel);
    } else {
      same->weight += channel.weight;
    }
  }
  layout.width = (layout.channels.size() + kGroup - 1) / kGroup * kGroup;
}

void find_classes(const Cluster& cluster, Layout& layout, const std::vector<InstanceId>& movable) {
  std::map<std::vector<double>, std::int32_t> known;
  layout.class_of.assign(cluster.instances.size(), -1);
  for (const InstanceId id : movable) {
    Amounts amounts = amounts_of(cluster, cluster[id], layout);
    const auto [place, is_new] =
        known.emplace(flat(amounts), static_cast<std::int32_t>(layout.classes.size()));
    if (is_new) layout.classes.push_back(std::move(amounts));
    layout.class_of[id.index()] = place->second;
  }
}

Layout layout_of(const Cluster& cluster, const State& state, const Part& part,
                 bool is_for_screens) {
  Layout layout;
  layout.is_for_screens = is_for_screens;
  layout.targets = target_nodes(cluster, part);
  layout.position.assign(cluster.nodes.size(), static_cast<std::int32_t>(layout.targets.size()));
  for (std::size_t t = 0; t < layout.targets.size(); ++t) {
    layout.position[layout.targets[t].index()] = static_cast<std::int32_t>(t);
  }
  for (const NodeId node : part.nodes) {
    layout.has_offline = layout.has_offline || cluster[node].is_offline;
    layout.has_migration_tags = layout.has_migration_tags || !cluster[node].migration_tags.empty();
    layout.has_exclusive_storage =
        layout.has_exclusive_storage ||
        (cluster[node].has_exclusive_storage && !cluster[node].is_offline);
    layout.has_location_tags = layout.has_location_tags || !cluster[node].location_tags.empty();
  }
  if (cluster.has_storage) layout.units = scored_units(cluster, part.nodes);
  std::vector<InstanceId> movable;
  for (const InstanceId id : part.instances) {
    if (cluster[id].is_movable && cluster[id].auto_balance) movable.push_back(id);
  }
  merge_channels(cluster, state, layout, movable);
  find_classes(cluster, layout, movable);
  make_boxes(layout);
  return layout;
}

}  // namespace

std::vector<Channel> all_channels(const Cluster& cluster, std::span<const StorageKeyId> units) {
  std::vector<Channel> channels;
  for (const MetricId metric : kSummedMetrics) {
    if (cluster.has_storage && is_storage(metric)) {
      const double weight =
          weight_of(metric) / static_cast<double>(std::max<std::size_t>(1, units.size()));
      for (const StorageKeyId unit : units) channels.push_back({metric, unit, weight});
    } else {
      channels.push_back({metric, {}, weight_of(metric)});
    }
  }
  return channels;
}

double unit_amount(const Cluster& cluster, const Instance& instance, StorageKeyId unit) {
  double amount = 0;
  for_each_take(instance, [&](StorageKeyId asked, std::int64_t size) {
    if (draws_on(cluster, asked, unit)) amount += static_cast<double>(size);
  });
  return amount;
}

double amount_on_primary(const Cluster& cluster, const Instance& instance, const Channel& channel) {
  if (channel.unit.is_none()) return primary_amount(instance, channel.metric);
  if (instance.is_forthcoming && !channel.is_forth()) return 0;
  return unit_amount(cluster, instance, channel.unit);
}

bool is_in_spindles(const Cluster& cluster, const Channel& channel) {
  return is_storage(channel.metric) &&
         (channel.unit.is_none() || is_volume_group(cluster[channel.unit]));
}

Cell cell_of(const Cluster& cluster, const State& state, NodeId id, const Channel& channel) {
  const Node& node = cluster[id];
  const bool counts_spindles = node.has_exclusive_storage && is_in_spindles(cluster, channel);
  const auto spindles = static_cast<double>(node.total_spindles);
  const double spindle_scale = spindles == 0 ? 0 : -1 / spindles;
  if (!channel.unit.is_none()) {
    const auto fraction = unit_fraction(cluster, node, state[id], channel.unit);
    if (!fraction) return {0, 0, false};
    if (counts_spindles)
      return {channel.is_forth() ? fraction->forth : fraction->now, spindle_scale, true};
    const StorageUnit* unit = find_unit(node, channel.unit);
    const Capacity& capacity = state[id].capacity(unit->capacity);
    const auto total = static_cast<double>(capacity.total_mib);
    const bool is_fixed = capacity.is_shared || total == 0;
    return {channel.is_forth() ? fraction->forth : fraction->now, is_fixed ? 0 : -1 / total, true};
  }
  const double value = node_values(node, state[id])[channel.metric];
  if (counts_spindles) return {value, spindle_scale, true};
  return {value, scale_of(node, kMetrics[channel.metric].demand), true};
}

Layout make_layout(const Cluster& cluster, const State& state, const Part& part) {
  return layout_of(cluster, state, part, false);
}

Layout make_screen_layout(const Cluster& cluster, const State& state, const Part& part) {
  return layout_of(cluster, state, part, true);
}

}  // namespace ballast::ganeti::fast
