// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/planning/growth.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/goals.hpp"
#include "ganeti/planning/move_step.hpp"
#include "ganeti/planning/search.hpp"

namespace ballast::ganeti {
namespace {

class GrowthSearch {
 public:
  GrowthSearch(const Cluster& cluster, const Cluster& grown, InstanceId id, const State& start,
               const Part& part, const BalanceOptions& options)
      : cluster_(cluster), grown_(grown), id_(id), start_(start), part_(part), options_(options) {
    assert(grown[id].memory_mib >= cluster[id].memory_mib &&
           grown[id].disk_mib >= cluster[id].disk_mib);
  }

  Result<RoomToGrow> run(WorkBudget& budget) {
    const auto placement = repair_goal(cluster_, part_);
    const MendTask task{cluster_, part_, options_, *placement};
    const std::size_t most_moves = std::min(kMostMoves, task.steps_left(0));
    std::int64_t work = 0;
    MoveSequence way;
    budget.lend(work, kBeamWork, 1, [&] { way = beam_way(task, start_, aim(), most_moves, work); });
    RoomToGrow room{plan_of_way(cluster_, start_, part_, options_, way), {}};
    TrialState trial(room.plan.state);
    if (!obstacles(trial).empty()) {
      trial = TrialState(start_);
      return fail(fmt::format("{}. No way to make room was found in at most {}",
                              join(obstacles(trial), "; "), counted(most_moves, "move")));
    }
    room.grown = trial.take();
    for (BalanceStep& step : room.plan.steps)
      step.purpose = fmt::format("makes room for {} to grow", cluster_[id_].alias);
    return room;
  }

 private:
  static constexpr std::size_t kMostMoves = 8;

  struct Lack {
    NodeId node;
    std::int64_t amount;
    double total;
    std::string_view what;
    StorageKeyId unit{};
  };

  [[nodiscard]] bool is_strict() const { return !options_.ignore_soft_errors; }
  [[nodiscard]] bool gets_memory() const {
    return grown_[id_].memory_mib > cluster_[id_].memory_mib;
  }

  /// A node that cannot fail now is excused, unless the larger instance would depend on it.
  [[nodiscard]] bool must_survive(const State& state, NodeId node) const {
    return is_strict() && (!stranded_.contains(node) ||
                           (gets_memory() && node == state[id_].primary &&
                            mirroring_of(cluster_[id_].disk_template) != Mirroring::None));
  }

  BeamAim aim() {
    const auto estimate = [this](TrialState& trial) {
      const double local = sum_of(grow(trial), [](const Lack& lack) {
        return static_cast<double>(lack.amount) / std::max(1.0, lack.total);
      });
      const NodeId primary = trial.state()[id_].primary;
      const auto watched = filtered(hosts_, [&](NodeId node) {
        return must_survive(trial.state(), node) && (hosts_.size() <= kFewNodes || node == primary);
      });
      return local + static_cast<double>(estimate_.shortage_mib(trial.state(), watched)) /
                         std::max(1.0, cluster_[primary].total_mem);
    };
    const auto faults = [this](TrialState& trial) {
      return FaultCounts{obstacles(trial).empty() ? 0 : 1};
    };
    return {estimate, faults, touched_nodes(start_[id_], start_[id_])};
  }

  void add_lacks(NodeId id, bool is_primary, const NodeState& before, const NodeState& after,
                 std::vector<Lack>& lacks) const {
    const Node& node = cluster_[id];
    const auto need = [&](std::int64_t amount, double total, std::string_view what,
                          StorageKeyId unit = {}) {
      if (amount > 0) lacks.push_back({id, amount, total, what, unit});
    };
    if (gets_memory()) {
      const std::int64_t free =
          unallocated_mem(node, after) - sum_of(after.forth_primaries, [&](InstanceId one) {
            return grown_[one].is_forthcoming ? grown_[one].memory_mib : 0;
          });
      const std::int64_t own =
          is_primary ? std::max<std::int64_t>(1, node.memory_reserve) - free : 0;
      const std::int64_t spare = is_strict() ? after.reserved_mem + 1 - free : 0;
      need(std::max(own, spare), node.total_mem,
           spare > own ? "MiB of memory for N+1" : "MiB of memory");
    }
    if (const double most = node.vcpu_ratio * node.total_cpu;
        is_strict() && most >= 0 && after.forth_used_cpu > before.forth_used_cpu)
      need(after.forth_used_cpu - floored(most), most, "of the vCPUs that its ratio allows");
    if (!cluster_.has_storage) {
      const std::int64_t kept = std::max(node.disk_reserve, is_strict() ? node.low_disk : 0);
      if (after.free_disk < before.free_disk)
        need(kept - after.forth_free_disk, node.total_disk, "MiB of disk space");
      return;
    }
    std::map<StorageKeyId, std::int64_t> added;
    for (std::size_t d = 0; d < grown_[id_].disks.size(); ++d)
      added[grown_[id_].disks[d].unit] +=
          grown_[id_].disks[d].taken_mib - cluster_[id_].disks[d].taken_mib;
    for (const auto& [key, mib] : added) {
      const StorageUnit* unit = find_unit(node, key);
      if (unit == nullptr || unit->is_forbidden) {
        need(mib, static_cast<double>(mib), "MiB of the missing or forbidden unit ", key);
      } else if (mib > 0) {
        const Capacity& space = before.capacity(unit->capacity);
        need(mib - most_to_take(space, !is_strict()), static_cast<double>(space.total_mib),
             "MiB of ", key);
      }
    }
  }

  /// Makes the instance larger, and returns what its nodes lack for that.
  std::vector<Lack> grow(TrialState& trial) const {
    const Placement at = trial.state()[id_];
    const InstanceRef larger{id_, &grown_[id_], at};
    MoveEffect effect = if_gone(cluster_, trial.state(), id_);
    std::vector<Lack> lacks;
    for (auto& [node, after] : changed_nodes(effect)) {
      if (node == at.primary) {
        add_primary(grown_, node, after, larger, Checks::None);
      } else {
        add_secondary(grown_, node, after, larger, at.primary, Checks::None);
      }
      add_lacks(node, node == at.primary, trial.state()[node], after, lacks);
    }
    trial.make(id_, std::move(effect));
    return lacks;
  }

  /// Like grow(), but in words, and with the simulation of each failure.
  std::vector<std::string> obstacles(TrialState& trial) const {
    auto texts = mapped(grow(trial), [&](const Lack& lack) {
      return fmt::format("{} lacks {} {}{}", cluster_[lack.node].alias, lack.amount, lack.what,
                         lack.unit.is_none() ? "" : to_string(cluster_[lack.unit]));
    });
    if (!texts.empty() || !is_strict()) return texts;
    const Takeovers takeovers(grown_, trial.state(), hosts_);
    for (const auto& [node, instances] : takeovers.stranded()) {
      if (must_survive(trial.state(), node))
        return {fmt::format("if {} failed, no node could take over {}", cluster_[node].alias,
                            cluster_[instances.front()].alias)};
    }
    return {};
  }

  const Cluster& cluster_;
  const Cluster& grown_;
  InstanceId id_;
  const State& start_;
  const Part& part_;
  const BalanceOptions& options_;
  std::vector<NodeId> hosts_ = target_nodes(cluster_, part_);
  Takeovers::Stranded stranded_ = Takeovers(cluster_, start_, hosts_).stranded();
  TakeoverEstimate estimate_{grown_, hosts_};
};

}  // namespace

Result<RoomToGrow> make_room_to_grow(const Cluster& cluster, const Cluster& grown, InstanceId id,
                                     const State& start, const Part& part,
                                     const BalanceOptions& options, WorkBudget& budget) {
  return GrowthSearch(cluster, grown, id, start, part, options).run(budget);
}

}  // namespace ballast::ganeti
