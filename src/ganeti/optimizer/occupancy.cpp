// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/optimizer/occupancy.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/optimizer/effort.hpp"
#include "ganeti/planning/locations.hpp"

namespace ballast::ganeti {
namespace {

// The gauges of a node are the additive resources of the table of limits, the four loads, and then
// the storage units.
constexpr std::array kLoadParts{&Load::cpu, &Load::mem, &Load::net, &Load::disk};
constexpr std::size_t kFirstLoad = limits::kAdditiveCount;
constexpr std::size_t kFirstPool = kFirstLoad + kLoadParts.size();

/// The points for the cube of the fullest share. With the cube, a percent near 90 % is worth twice
/// as much as one near 65 %. The term also grows with the group, in which more nodes are about as
/// full.
constexpr double kPeakPoints = 150;

// The surcharges, in points for each percent. The powers alone value the relief of a unit that is
// 90 % full, or the use of a new node, less than the copy of one disk. No surcharge has a jump and
// no slope ever falls, or it would pay to overfill one node for the sake of the others.

/// The first percent above kCrowdedShare costs about this, and each further one a little more.
constexpr double kCrowdedPoints = 2.5;
constexpr double kCrowdedRise = 0.5;
/// Beyond so many percent, the slope stays. A steeper one would move instances back and forth
/// between the nodes of a busy cluster.
constexpr double kRisingPercent = 12;
/// The data above this share costs a multiple of its own copy, so that a unit is relieved however
/// large it is and however slow the network is.
constexpr double kUrgentShare = 0.9;
constexpr double kUrgentCopies = 1.5;
/// Memory or a unit is idle below this fraction of its mean share.
constexpr double kIdleFraction = 1.0 / 4;
constexpr double kIdlePoints = 7;

/// The points for a node with twice the average load. Without measurements, a load only counts
/// instances, which says little.
constexpr double kAssumedLoadPoints = 8;
constexpr double kMeasuredLoadPoints = 40;

// What each violation counts. These follow the ranks of the goals.
constexpr double kDownFault = 16;
constexpr double kRuleFault = 4;
constexpr double kOfflineFault = 2;
constexpr double kTakeoverFault = 0.4;
constexpr double kSpaceFault = 0.2;
constexpr double kLocationFault = 0.05;
/// A node with a violation is under more pressure than any that is only full.
constexpr double kPressureOfFault = 10;

double inverse_or_zero(double total) { return total > 0 && std::isfinite(total) ? 1 / total : 0; }

/// The drbd8 and the lvm-vg unit of one name are one volume group.
bool is_one_pool(const StorageKey& a, const StorageKey& b) {
  return a == b || (a.key == b.key && is_volume_group(a) && is_volume_group(b));
}

}  // namespace

double crowded_points(double share) {
  const double percent = 100 * std::max(0.0, share - kCrowdedShare);
  const double rising = std::min(percent, kRisingPercent);
  return kCrowdedPoints * percent + kCrowdedRise * rising * (percent - rising / 2);
}

Occupancy::Occupancy(const MoveProblem& problem, const State& state)
    : problem_(problem),
      cluster_(problem.cluster),
      online_(target_nodes(cluster_, problem.part)),
      memories_(cluster_.nodes.size()),
      pressures_(cluster_.nodes.size()),
      demands_(cluster_.instances.size()),
      rule_members_(members_by_rule(cluster_, whole_part(cluster_).instances)),
      tag_members_(cluster_.symbols.size()),
      placed_{.nodes = {}, .placements = state.placements} {
  read_pools();
  gauges_.resize(cluster_.nodes.size() * width_);
  for (const NodeId node : online_) read_node(node, state[node]);
  read_sizes();
  read_loads(state);
  for (const InstanceId id : problem.part.instances) read_demands(id);
  read_idle_levels();
  if (std::ranges::any_of(online_, [&](NodeId id) { return !cluster_[id].location_tags.empty(); }))
    locations_ = location_goal(cluster_, problem.part);

  for (const PeakUsage& peak : peaks()) first_peak_ = std::max(first_peak_, peak.share);
  for (const NodeId node : online_) {
    for (std::size_t index = 0; index < width_; ++index) add(sums_of(gauge(node, index)), {}, node);
    add(memories_[node.index()].sums = memory_sums(node), {}, node);
  }
  const double points_of_score = kPointsOfScore * as_double(std::ssize(online_));
  totals_.penalty_points = points_of_score * price_of_breaches(cluster_, state);
  totals_.location_points =
      points_of_score * sum_of(problem.part.instances, [&](InstanceId id) {
        return as_double(location_deficit(cluster_[id], cluster_[state[id].primary]));
      });
  keep();
  assert(keeps_limits());
}

void Occupancy::read_pools() {
  gauge_of_unit_.resize(cluster_.storage_keys.size());
  const auto add_unit = [&](StorageKeyId unit) {
    if (!cluster_.has_storage || unit.is_none() || gauge_of_unit_[unit.index()] > 0) return;
    auto pool = std::ranges::find_if(
        pools_, [&](StorageKeyId known) { return is_one_pool(cluster_[known], cluster_[unit]); });
    if (pool == pools_.end()) pool = pools_.insert(pool, unit);
    gauge_of_unit_[unit.index()] = kFirstPool + static_cast<std::size_t>(pool - pools_.begin());
  };
  for (const InstanceId id : problem_.part.instances) {
    for (const Disk& disk : cluster_[id].disks) {
      add_unit(disk.unit);
      add_unit(disk.meta_unit);
    }
  }
  width_ = kFirstPool + pools_.size();
}

void Occupancy::read_node(NodeId id, const NodeState& state) {
  const Node& node = cluster_[id];
  limits::Host host(cluster_, id, state);
  const auto set = [&](std::size_t index, double used, double total) {
    gauge(id, index).inverse_total = inverse_or_zero(total);
    gauge(id, index).used = std::isfinite(used) ? used : 0;
  };
  set(limits::Memory, node.total_mem - host.unallocated_mib, node.total_mem);
  set(limits::ForthcomingMemory, node.total_mem - host.forthcoming_mib, node.total_mem);
  set(limits::Vcpus, as_double(state.forth_used_cpu), node.total_cpu * node.vcpu_ratio);
  set(limits::SpindleUse, state.forth_inst_spindles, node.high_spindles);
  if (!cluster_.has_storage)
    set(limits::NodeDisk, node.total_disk - as_double(state.forth_free_disk), node.total_disk);

  // N+1 depends on the peers, so memory_sums() checks it.
  host.is_failing_n1 = true;
  const limits::Headroom allowed = limits::allowances_of(host);
  for (std::size_t index = 0; index < limits::kAdditiveCount; ++index) {
    Gauge& one = gauge(id, index);
    one.most = one.used + std::max(0.0, allowed.of(index, problem_.options.ignore_soft_errors));
  }
  limits::for_each_limit([&](const limits::Limit& limit) {
    if (!limit.is_repaired || limit.rule == Rule::NPlusOne) return;
    Gauge& one = gauge(id, limit.resource);
    one.goal = std::min(one.goal, one.used + limit.headroom(host));
  });
  read_units(id, state);

  Memory& memory = memories_[id.index()];
  for (const auto& [primary, mib] : state.peers) memory.peers.emplace_back(primary, as_double(mib));
  memory.first_shortfall = shortfall_mib(id, reserved_mib(id));
}

void Occupancy::read_units(NodeId id, const NodeState& state) {
  const Node& node = cluster_[id];
  const double rate_mib = problem_.budget.copy_rate_mib(id);
  const auto limit_space = [&](Gauge& space, double total, std::int64_t low_water_mib) {
    if (!(total > 0)) return;
    space.urgent_points = kUrgentCopies * kPointsOfCopyHour / (3600 * rate_mib);
    space.goal =
        std::min(std::ceil(total * kNearlyFullPercent / 100) - 1, total - as_double(low_water_mib));
    space.is_space = true;
    space.most = std::min(space.most, std::max(space.used, space.goal));
  };
  if (!cluster_.has_storage)
    return limit_space(gauge(id, limits::NodeDisk), node.total_disk, node.low_disk);

  // Nothing fits into a unit that the node does not have.
  for (std::size_t index = kFirstPool; index < width_; ++index) gauge(id, index).most = 0;
  for (const StorageUnit& unit : node.units) {
    const std::size_t index = gauge_of_unit_[unit.key.index()];
    if (index == 0) continue;
    const Capacity& capacity = state.capacity(unit.capacity);
    Gauge& space = gauge(id, index) = {};
    if (capacity.is_shared) continue;

    const double total = as_double(capacity.total_mib);
    const std::int64_t free = most_to_take(capacity, problem_.options.ignore_soft_errors);
    space.used = total - as_double(capacity.forth_free_mib);
    space.most = space.used + std::max(0.0, as_double(free));
    space.inverse_total = inverse_or_zero(total);
    limit_space(space, total, capacity.low_water_mib);
  }
}

void Occupancy::read_sizes() {
  for (std::size_t index = 0; index < width_; ++index) {
    const bool has_share = index == limits::Memory || index == limits::Vcpus ||
                           index == limits::NodeDisk || index >= kFirstPool;
    const auto holders = filtered(
        online_, [&](NodeId node) { return has_share && gauge(node, index).inverse_total > 0; });
    const auto total_of = [&](NodeId node) { return 1 / gauge(node, index).inverse_total; };
    const double sum = sum_of(holders, total_of);
    for (const NodeId node : holders) {
      double& size =
          index == limits::Memory ? memories_[node.index()].size : gauge(node, index).size;
      size = total_of(node) * as_double(std::ssize(holders)) / sum;
    }
  }
}

// The mean includes what the offline nodes hold, so that it is the same in every state.
void Occupancy::read_idle_levels() {
  std::vector<double> demand(width_);
  for (const InstanceId id : problem_.part.instances) {
    const double copies = placed_[id].secondary.is_none() ? 1 : 2;
    for (const Demand& one : demands_[id.index()].running) demand[one.gauge] += one.amount;
    for (const Demand& one : demands_[id.index()].stored) demand[one.gauge] += copies * one.amount;
  }

  for (std::size_t index = 0; index < width_; ++index) {
    if (index != limits::Memory && index != limits::NodeDisk && index < kFirstPool) continue;
    const auto total_of = [&](NodeId node) {
      return inverse_or_zero(gauge(node, index).inverse_total);
    };
    const double mean_share = demand[index] * inverse_or_zero(sum_of(online_, total_of));
    for (const NodeId node : online_) {
      const double own = index == limits::Memory ? as_double(cluster_[node].node_mem) : 0;
      gauge(node, index).idle = own + kIdleFraction * mean_share * total_of(node);
    }
  }
}

void Occupancy::read_loads(const State& state) {
  for (std::size_t k = 0; k < kLoadParts.size(); ++k) {
    const auto part = kLoadParts[k];
    const bool is_assumed = std::ranges::all_of(
        problem_.part.instances, [&](InstanceId id) { return cluster_[id].load.*part == 1; });
    if (is_assumed && part != &Load::cpu) continue;

    const auto capacity_for = [&](NodeId id) {
      return part == &Load::cpu ? cluster_[id].total_cpu * cluster_[id].cpu_speed : 1;
    };
    const double load =
        sum_of(problem_.part.nodes, [&](NodeId id) { return state[id].forth_load.*part; });
    const double capacity = sum_of(online_, capacity_for);
    const double mean = load / as_double(std::ssize(online_));
    for (const NodeId id : online_) {
      const double even = load * capacity_for(id) / capacity;
      if (!(even > 0) || !std::isfinite(even)) continue;
      Gauge& one = gauge(id, kFirstLoad + k);
      one.used = state[id].forth_load.*part;
      one.even = even;
      one.spread_weight = (is_assumed ? kAssumedLoadPoints : kMeasuredLoadPoints) / (mean * even);
    }
  }
}

void Occupancy::read_demands(InstanceId id) {
  const Instance& instance = cluster_[id];
  Demands& demands = demands_[id.index()];
  // With one demand for each gauge, the rounding does not depend on how a source lists the disks.
  const auto need = [&](std::size_t index, double amount, bool is_stored) {
    if (!(amount > 0) || !std::isfinite(amount)) return;
    std::vector<Demand>& list = is_stored ? demands.stored : demands.running;
    auto demand = std::ranges::find(list, index, &Demand::gauge);
    if (demand == list.end()) demand = list.insert(demand, {index, 0});
    demand->amount += amount;
  };

  const limits::PerResource amounts = limits::demands_of(instance);
  for (std::size_t index = 0; index < limits::kAdditiveCount; ++index) {
    if (index != limits::NodeDisk || !cluster_.has_storage)
      need(index, amounts[index], limits::counts_on(index, limits::Role::Secondary));
  }
  for (std::size_t k = 0; k < kLoadParts.size() && !online_.empty(); ++k) {
    const auto is_weighed = [&](NodeId node) { return gauge(node, kFirstLoad + k).even > 0; };
    if (is_weighed(online_.front()) || is_weighed(online_.back()))
      need(kFirstLoad + k, instance.load.*kLoadParts[k], kLoadParts[k] == &Load::disk);
  }
  for (const Disk& disk : instance.disks) {
    for (const auto& [unit, mib] :
         {std::pair(disk.unit, disk.taken_mib), std::pair(disk.meta_unit, disk.meta_mib)}) {
      if (cluster_.has_storage && !unit.is_none())
        need(gauge_of_unit_[unit.index()], as_double(mib), true);
    }
  }

  if (!instance.is_forthcoming) demands.reserved_mib = amounts[limits::StandbyMemory];
  for (const TagId tag : instance.exclusion_tags) tag_members_[tag.index()].push_back(id);
}

double Occupancy::points() const {
  const double nodes = as_double(std::ssize(online_));
  if (online_.empty()) return 0;
  const double mean = std::pow(std::max(0.0, totals_.powers) / nodes, 1.0 / 5);
  const double peak = std::pow(std::max(0.0, totals_.peak_powers), 3.0 / 20);
  return 100 * nodes * mean + kPeakPoints * std::sqrt(nodes) * peak + totals_.extra_points +
         preference_points();
}

bool Occupancy::keeps_limits() const {
  return totals_.exceeded_limits <= 0 && totals_.breaches <= 0;
}

std::vector<PeakUsage> Occupancy::peaks() const {
  std::vector<PeakUsage> peaks;
  const auto add_peak = [&](PeakUsage peak) {
    const std::size_t index = gauge_of(peak);
    double total = 0;
    for (const NodeId node : online_) {
      const Gauge& one = gauge(node, index);
      if (one.inverse_total == 0) continue;
      const double share = share_of(node, index);
      total += 1 / one.inverse_total;
      peak.mean_share += share / one.inverse_total;
      if (!peak.node.is_none() && share <= peak.share) continue;
      peak.node = node;
      peak.share = share;
      peak.has_stopped =
          index == limits::Memory && gauge(node, limits::ForthcomingMemory).used > one.used;
    }
    if (peak.node.is_none()) return;
    peak.mean_share /= total;
    peaks.push_back(peak);
  };

  add_peak({.resource = PeakUsage::Resource::Memory});
  add_peak({.resource = PeakUsage::Resource::Vcpus});
  add_peak({.resource = PeakUsage::Resource::Storage});
  for (const StorageKeyId unit : pools_)
    add_peak({.resource = PeakUsage::Resource::Storage, .unit = unit});
  return peaks;
}

std::size_t Occupancy::gauge_of(const PeakUsage& peak) const {
  if (peak.resource == PeakUsage::Resource::Memory) return limits::Memory;
  if (peak.resource == PeakUsage::Resource::Vcpus) return limits::Vcpus;
  return peak.unit.is_none() ? std::size_t{limits::NodeDisk} : gauge_of_unit_[peak.unit.index()];
}

double Occupancy::share_of(NodeId node, std::size_t index) const {
  if (index == limits::Memory) return memory_share(node, reserved_mib(node));
  return gauge(node, index).used * gauge(node, index).inverse_total;
}

double Occupancy::share_now(const PeakUsage& peak) const {
  return share_of(peak.node, gauge_of(peak));
}

bool Occupancy::is_violating(NodeId node) const {
  return memories_[node.index()].sums.violations > 0 ||
         std::ranges::any_of(std::span(gauges_).subspan(node.index() * width_, width_),
                             [](const Gauge& one) { return one.used > one.goal; });
}

bool Occupancy::is_misplaced(InstanceId id) const {
  const Sums sums = relation_sums(id, placed_[id]);
  return sums.violations > 0 || sums.location_points > 0 || sums.penalty_points > 0;
}

bool Occupancy::can_run_on_secondary(InstanceId id) const {
  const Placement& at = placed_[id];
  const Memory& memory = memories_[at.secondary.index()];
  const double own_mib = demands_[id.index()].reserved_mib;
  double reserved = 0;
  for (const auto& [primary, mib] : memory.peers)
    reserved = std::max(reserved, primary == at.primary ? mib - own_mib : mib);
  return problem_.options.ignore_soft_errors ||
         shortfall_mib(at.secondary, reserved + own_mib) <= memory.first_shortfall;
}

double Occupancy::mean_relations() const {
  const auto pairs = [](const std::vector<InstanceId>& members) {
    return as_double(std::ssize(members) * std::ssize(members));
  };
  double sum = sum_of(tag_members_, pairs);
  for (std::size_t rule = 0; rule < rule_members_.size(); ++rule) {
    if (kind_of(cluster_.rules.list[rule]).is_between_members) sum += pairs(rule_members_[rule]);
  }
  return sum / std::max(1.0, as_double(std::ssize(problem_.part.instances)));
}

double Occupancy::reserved_mib(NodeId node) const {
  double reserved = 0;
  for (const auto& [primary, mib] : memories_[node.index()].peers)
    reserved = std::max(reserved, mib);
  return reserved;
}

double Occupancy::shortfall_mib(NodeId node, double reserved) const {
  const double unallocated = cluster_[node].total_mem - gauge(node, limits::Memory).used;
  return std::max(0.0, -limits::n1_headroom(unallocated, reserved));
}

// Stopped and forthcoming instances count, as they do for the Placer.
double Occupancy::memory_share(NodeId node, double reserved) const {
  const Gauge& running = gauge(node, limits::Memory);
  const double used = std::max(running.used, gauge(node, limits::ForthcomingMemory).used);
  return (used + reserved) * running.inverse_total;
}

Occupancy::Sums Occupancy::sums_of(const Gauge& gauge) const {
  Sums sums;
  const double share = gauge.used * gauge.inverse_total;
  const double power = share * congestion(share);
  sums.powers = gauge.size * power;
  sums.peak_powers = gauge.size * congestion(power);
  sums.above_first_peak = gauge.size > 0 && share > first_peak_ + kRoundingOfShares ? 1 : 0;
  sums.extra_points = gauge.spread_weight * (gauge.used - gauge.even) * (gauge.used - gauge.even);
  if (gauge.size > 0 && share > kCrowdedShare) {
    sums.extra_points += crowded_points(share);
    if (share > kUrgentShare)
      sums.extra_points += gauge.urgent_points * (share - kUrgentShare) / gauge.inverse_total;
  }
  if (gauge.used < gauge.idle)
    sums.extra_points += kIdlePoints * 100 * (gauge.idle - gauge.used) * gauge.inverse_total;

  if (gauge.used > gauge.most) sums.exceeded_limits = 1;
  if (gauge.used > gauge.goal) {
    const double excess = (gauge.used - gauge.goal) * gauge.inverse_total;
    sums.violations = gauge.is_space ? kSpaceFault * (1 + kExcessFactor * excess) : 1;
    sums.excess = gauge.is_space ? 0 : excess;
  }
  return sums;
}

Occupancy::Sums Occupancy::memory_sums(NodeId node) const {
  const Memory& memory = memories_[node.index()];
  const double reserved = reserved_mib(node);
  Sums sums =
      sums_of({.used = memory_share(node, reserved), .inverse_total = 1, .size = memory.size});

  const double shortfall = shortfall_mib(node, reserved);
  sums.violations = shortfall > 0 ? 1 : 0;
  sums.excess = shortfall * gauge(node, limits::Memory).inverse_total;
  if (shortfall > memory.first_shortfall && !problem_.options.ignore_soft_errors)
    sums.exceeded_limits = 1;
  return sums;
}

// What the instance would add at this placement, while all others stay where they are.
Occupancy::Sums Occupancy::relation_sums(InstanceId id, const Placement& at) const {
  const Instance& instance = cluster_[id];
  const Node& primary = cluster_[at.primary];
  Sums sums;
  for (const NodeId node : {at.primary, at.secondary}) {
    if (node.is_none()) continue;
    if (cluster_[node].is_offline)
      sums.violations += cluster_[node].has_crashed ? kRuleFault : kOfflineFault;
    if (cluster_.rules.limits_nodes && check_units(cluster_, instance, node))
      sums.violations += kRuleFault;
  }
  if (primary.is_offline) sums.violations += is_down(cluster_, id, at) ? kDownFault : kOfflineFault;

  for (const TagId tag : instance.exclusion_tags) {
    const bool has_rival = std::ranges::any_of(tag_members_[tag.index()], [&](InstanceId other) {
      return other != id && placed_[other].primary == at.primary;
    });
    sums.breaches += has_rival ? 1 : 0;
    sums.violations += has_rival ? 1 : 0;
  }
  for (const RuleId rule : instance.rules) add_rule(id, rule, at, sums);

  if (locations_)
    sums.violations += kLocationFault * locations_->of_instance(id, placed_, at).amount;
  if (!instance.desired_locations.empty())
    sums.location_points =
        kPointsOfScore * as_double(std::ssize(online_) * location_deficit(instance, primary));
  return sums;
}

void Occupancy::add_rule(InstanceId id, RuleId rule_id, const Placement& at, Sums& sums) const {
  const PlacementRule& rule = cluster_.rules[rule_id];
  const PlacementKind& kind = kind_of(rule);
  const std::vector<InstanceId>& members = rule_members_[static_cast<std::size_t>(rule_id)];
  const auto is_one_place = [&](NodeId a, NodeId b) {
    if (a.is_none() || b.is_none()) return false;
    if (rule.domain.empty()) return a == b;
    return rule.domain[a.index()] >= 0 && rule.domain[a.index()] == rule.domain[b.index()];
  };

  std::int64_t here = 0;
  std::int64_t in_the_way = 0;
  for (const InstanceId other :
       std::span(members).first(kind.is_between_members ? members.size() : 0)) {
    if (other == id) continue;
    const Placement& there = placed_[other];
    here += is_one_place(there.primary, at.primary) ? 1 : 0;
    in_the_way += is_one_place(there.primary, at.secondary) ? 1 : 0;
    in_the_way += is_one_place(there.secondary, at.primary) ? 1 : 0;
  }

  const double breaches =
      as_double(kind.breaches({rule, at, here, std::ssize(members) - 1 - here}));
  if (rule.price) {
    sums.penalty_points += kPointsOfScore * as_double(std::ssize(online_)) * *rule.price * breaches;
    return;
  }
  sums.breaches += breaches;
  sums.violations += kRuleFault * breaches;
  // An instance cannot fail over to a node that runs another member of such a rule.
  if (rule.kind == RuleKind::Apart) sums.violations += kTakeoverFault * as_double(in_the_way);
}

void Occupancy::Sums::add(const Sums& after, const Sums& before) {
  powers += after.powers - before.powers;
  peak_powers += after.peak_powers - before.peak_powers;
  extra_points += after.extra_points - before.extra_points;
  penalty_points += after.penalty_points - before.penalty_points;
  location_points += after.location_points - before.location_points;
  violations += after.violations - before.violations;
  excess += after.excess - before.excess;
  above_first_peak += after.above_first_peak - before.above_first_peak;
  exceeded_limits += after.exceeded_limits - before.exceeded_limits;
  breaches += after.breaches - before.breaches;
}

void Occupancy::add(const Sums& after, const Sums& before, NodeId node) {
  totals_.add(after, before);
  if (node.is_none()) return;

  double& pressure = pressures_[node.index()];
  old_values_.emplace_back(&pressure, pressure);
  const double faults =
      after.violations - before.violations + kExcessFactor * (after.excess - before.excess);
  pressure += after.powers - before.powers + kPressureOfFault * faults;
}

void Occupancy::shift(NodeId node, const std::vector<Demand>& demands, double sign) {
  Sums change;
  for (const Demand& demand : demands) {
    Gauge& one = gauge(node, demand.gauge);
    const Sums before = sums_of(one);
    old_values_.emplace_back(&one.used, one.used);
    one.used += sign * demand.amount;
    change.add(sums_of(one), before);
  }
  add(change, {}, node);
}

void Occupancy::reserve(InstanceId id, const Placement& at, double sign) {
  const double mib = sign * demands_[id.index()].reserved_mib;
  if (at.secondary.is_none() || mib == 0) return;
  auto& peers = memories_[at.secondary.index()].peers;
  const auto peer = std::ranges::find(peers, at.primary, &std::pair<NodeId, double>::first);
  if (peer == peers.end()) {
    peers.emplace_back(at.primary, mib);
    return;
  }
  peer->second += mib;
  if (peer->second != 0) return;
  *peer = peers.back();
  peers.pop_back();
}

void Occupancy::place(InstanceId id, const Placement& to) {
  const Placement from = placed_[id];
  const Demands& demands = demands_[id.index()];
  const auto is_on = [](const Placement& at, NodeId node) {
    return node == at.primary || node == at.secondary;
  };
  add(relation_sums(id, to), relation_sums(id, from));
  old_placements_.emplace_back(id, from);
  placed_[id] = to;
  reserve(id, from, -1);
  reserve(id, to, 1);
  if (from.primary != to.primary) {
    shift(from.primary, demands.running, -1);
    shift(to.primary, demands.running, 1);
  }

  const auto update = [&](NodeId node, double stored) {
    if (stored != 0) shift(node, demands.stored, stored);
    if (cluster_[node].is_offline) return;
    Sums& known = memories_[node.index()].sums;
    old_memory_sums_.emplace_back(node, known);
    known = memory_sums(node);
    add(known, old_memory_sums_.back().second, node);
  };
  for (const NodeId node : {from.primary, from.secondary}) {
    if (!node.is_none()) update(node, is_on(to, node) ? 0 : -1);
  }
  for (const NodeId node : {to.primary, to.secondary}) {
    if (!node.is_none() && !is_on(from, node)) update(node, 1);
  }
}

void Occupancy::keep() {
  kept_totals_ = totals_;
  old_values_.clear();
  old_memory_sums_.clear();
  old_placements_.clear();
}

void Occupancy::take_back() {
  for (; !old_values_.empty(); old_values_.pop_back())
    *old_values_.back().first = old_values_.back().second;
  for (; !old_memory_sums_.empty(); old_memory_sums_.pop_back())
    memories_[old_memory_sums_.back().first.index()].sums = old_memory_sums_.back().second;
  for (; !old_placements_.empty(); old_placements_.pop_back()) {
    const auto& [id, before] = old_placements_.back();
    reserve(id, placed_[id], -1);
    reserve(id, before, 1);
    placed_[id] = before;
  }
  totals_ = kept_totals_;
}

}  // namespace ballast::ganeti
