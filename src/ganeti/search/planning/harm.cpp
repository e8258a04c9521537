// SPDX-License-Identifier: BSD-2-Clause
#include "harm.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/core/listed.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/moves/ends.hpp"

namespace ballast::ganeti {

namespace {

bool is_reported_down(const Instance& instance) {
  return instance.status == InstanceStatus::ErrorNodeDown ||
         instance.status == InstanceStatus::ErrorNodeOffline;
}

}  // namespace

bool is_down(const Cluster& cluster, InstanceId id, const Placement& at) {
  const Instance& instance = cluster[id];
  const Node& node = cluster[at.primary];
  return instance.uses_memory() &&
         (is_down(node) || (node.is_offline && is_reported_down(instance)));
}

bool is_recovery(const Cluster& cluster, const BalanceStep& step) {
  return is_down(cluster, step.instance, step.before) && step.after.primary != step.before.primary;
}

bool is_recovered(const Cluster& cluster, InstanceId id, const Placement& at) {
  return is_reported_down(cluster[id]) && !cluster[at.primary].is_offline;
}

std::optional<plan::Warning> still_down_warning(const Cluster& cluster, const State& after,
                                                const Part& part, std::string_view advice) {
  const auto down =
      filtered(part.instances, [&](InstanceId id) { return is_down(cluster, id, after[id]); });
  if (down.empty()) return std::nullopt;
  const bool may_move =
      std::ranges::any_of(down, [&](InstanceId id) { return cluster[id].is_movable; });
  const std::string text =
      fmt::format("{} {} still down after this plan{}",
                  listed(mapped(down, [&](InstanceId id) { return cluster[id].name; }), 3),
                  of_count(down.size(), "is", "are"), may_move ? advice : "");
  return plan::Warning{"STAYS_DOWN", plan::Severity::Warning, text, {}, {}};
}

std::int64_t n1_shortfall(const Node& node, const NodeState& state) {
  if (node.is_offline) return 0;
  // A node passes only with more memory than it reserves.
  return std::max<std::int64_t>(0, state.reserved_mem - unallocated_mem(node, state) + 1);
}

std::map<NodeId, std::int64_t> deepened_shortfalls(const Cluster& cluster, const State& state,
                                                   InstanceId id, Move move) {
  std::map<NodeId, std::int64_t> deepened;
  const auto look_after = [&](Move made) {
    const auto effect = evaluate_unchecked(cluster, state, id, made);
    if (!effect) return;
    for (const auto& [node, after] : changed_nodes(*effect)) {
      const std::int64_t mib = n1_shortfall(cluster[node], after);
      if (mib > lookup(deepened, node, n1_shortfall(cluster[node], state[node])))
        deepened[node] = mib;
    }
  };
  look_after(move);
  if (move.kind == MoveKind::ReplacePrimary) look_after({MoveKind::Failover, {}});
  return deepened;
}

std::int64_t added_shortfall(const Cluster& cluster, const State& state, InstanceId id, Move move) {
  return sum_of(deepened_shortfalls(cluster, state, id, move), [&](const auto& deepened) {
    return deepened.second - n1_shortfall(cluster[deepened.first], state[deepened.first]);
  });
}

std::map<NodeId, std::size_t> first_recoveries(const Cluster& cluster,
                                               const std::vector<BalanceStep>& steps) {
  std::map<NodeId, std::size_t> last;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (copied_mib(cluster, steps[i].instance, steps[i].move) > 0) break;
    if (is_recovery(cluster, steps[i])) last[steps[i].before.primary] = i;
  }
  return last;
}

}  // namespace ballast::ganeti
