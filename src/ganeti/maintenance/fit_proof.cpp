// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/maintenance/fit_proof.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>

#include "ganeti/balance/move_bounds.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti {
namespace {

/// Whether every instance has the load 1 and may move to any node that has the memory and CPUs.
bool is_unconstrained(const Cluster& cluster, const State& state, const Part& part) {
  const auto is_free = [&](InstanceId id) {
    const Instance& one = cluster[id];
    return mirroring_of(one.disk_template) == Mirroring::External && one.is_movable &&
           one.auto_balance && !one.is_forthcoming && state[id].secondary.is_none() &&
           state[id].location_score == 0 && one.exclusion_tags.empty() &&
           one.desired_locations.empty() && one.load == Load{1, 1, 1, 1};
  };
  const auto is_open = [&](NodeId id) {
    return !cluster[id].has_exclusive_storage && cluster[id].migration_tags.empty() &&
           state[id].forth_secondaries.empty();
  };
  return !cluster.has_storage && cluster.rules.empty() &&
         std::ranges::all_of(part.instances, is_free) && std::ranges::all_of(part.nodes, is_open) &&
         fast::is_ordinary(cluster, state, part);
}

/// With loads of 1, the metric is the deviation of the number of instances.
bool counts_instances(const Cluster& cluster, const fast::Channel& channel) {
  Instance sizeless;
  sizeless.load = {1, 1, 1, 1};
  sizeless.disk_template = DiskTemplate::Ext;
  return fast::amount_on_primary(cluster, sizeless, channel) == 1;
}

double largest_change_in(const Cluster& cluster, const State& state, const Part& part,
                         const fast::Channel& channel) {
  double amount = 0;
  for (const InstanceId id : part.instances)
    amount = std::max(amount, fast::amount_on_primary(cluster, cluster[id], channel));
  double scale = 0;
  for (const NodeId id : part.nodes) {
    if (!cluster[id].is_offline)
      scale = std::max(scale, std::abs(fast::cell_of(cluster, state, id, channel).scale));
  }
  return amount * scale;
}

}  // namespace

FitProof::FitProof(const Cluster& cluster, const State& state, const Part& part,
                   bool keeps_takeovers)
    : part_(part), keeps_takeovers_(keeps_takeovers) {
  if (!is_unconstrained(cluster, state, part)) return;
  const auto is_held = [&](InstanceId id) { return cluster[id].is_interrupted_by_move(); };
  for (const NodeId id : part.nodes)
    most_held_ = std::max(most_held_, std::ranges::count_if(state[id].primaries, is_held));
  emptied_.nodes = state.nodes;
  for (const InstanceId id : part.instances) {
    const NodeId node = state[id].primary;
    remove_primary(cluster, node, emptied_[node], {id, &cluster[id], state[id]});
    const limits::PerResource demands = limits::demands_of(cluster[id]);
    for (std::size_t r = 0; r < demands.size(); ++r) {
      if (demands[r] != limits::kExempt) demands_[r].push_back(demands[r]);
    }
  }
  for (std::vector<double>& demands : demands_) std::ranges::sort(demands, std::greater<>());
  for (const fast::Channel& channel : fast::all_channels(cluster, {})) {
    if (counts_instances(cluster, channel)) {
      load_weight_ += channel.weight;
    } else {
      largest_change_ += channel.weight * largest_change_in(cluster, state, part, channel);
    }
  }
}

double FitProof::largest(std::size_t resource, std::ptrdiff_t count) const {
  const std::vector<double>& demands = demands_[resource];
  return std::reduce(demands.begin(), demands.begin() + std::min(count, std::ssize(demands)));
}

bool FitProof::leaves_room(const Cluster& switched, const Instance& spare) const {
  const std::ptrdiff_t online =
      std::ranges::count_if(part_.nodes, [&](NodeId id) { return !switched[id].is_offline; });
  if (emptied_.nodes.empty() || online < (keeps_takeovers_ ? 2 : 1)) return false;
  // Evening out two counts must gain more than the other metrics can lose, and so must leaving an
  // offline node. The margin is far above any rounding error.
  constexpr double kMargin = 1.01;
  const auto count = static_cast<double>(online);
  const double loss = kMargin * largest_change_ * std::sqrt(2 / count);
  if (!(loss < load_weight_ / count) ||
      !(loss + load_weight_ < weight_of(MetricId::OfflinePrimary)))
    return false;

  const auto share = [&](std::ptrdiff_t nodes) {
    return (std::ssize(part_.instances) + nodes - 1) / nodes;
  };
  if (most_held_ > share(online)) return false;
  limits::PerResource worst = limits::demands_of(spare);
  for (std::size_t r = 0; r < worst.size(); ++r) {
    if (!demands_[r].empty()) worst[r] = std::max(0.0, worst[r]) + largest(r, share(online));
  }
  if (keeps_takeovers_) {
    worst[limits::Memory] =
        std::max(worst[limits::Memory], largest(limits::Memory, share(online - 1)));
  }
  for (const NodeId id : part_.nodes) {
    if (switched[id].is_offline) continue;
    const limits::Headroom headroom = limits::headroom_of({switched, id, emptied_[id]});
    for (std::size_t r = 0; r < worst.size(); ++r) {
      if (limits::counts_on(r, limits::Role::Primary) && worst[r] > headroom.of(r, false))
        return false;
    }
  }
  return true;
}

}  // namespace ballast::ganeti
