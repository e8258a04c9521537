// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/engine/crashes.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "ganeti/planning/move_costs.hpp"
#include "ganeti/planning/recovery.hpp"

namespace ballast::ganeti {
namespace {

bool copies(const BalanceStep& step) { return row_of(step.move.kind).has(Leg::Replace); }

/// The plan of the request. It may end after its first copy.
Steps first_steps(const Snapshot& snapshot, const Part& part, MoveRequest request) {
  bool has_copied = false;
  if (are_steps_final(snapshot, part, request)) {
    request.observer = {
        .on_greedy_step = [&](const BalanceStep& step, std::size_t) { has_copied = copies(step); },
        .is_cancelled = [&] { return has_copied; }};
  }
  const auto plan = plan_moves(snapshot, part, request);
  return plan ? plan->result.steps : Steps();
}

/// Whether a recovery starts instances that the plan may start after a copy, or never.
bool starts_too_few(const Snapshot& marked, const Snapshot& unmarked, const Part& part,
                    const MoveRequest& request) {
  const auto is_start = [&](const BalanceStep& step) { return is_recovery(marked.cluster, step); };
  BalanceOptions only_starts = request.options;
  only_starts.max_length = -1;
  only_starts.disk_moves = false;
  auto waiting = std::ranges::count_if(
      recover(marked.cluster, marked.state, part, only_starts).steps, is_start);
  if (waiting == 0) return false;
  // The search orders its steps freely, and has no plan of htools to keep.
  if (request.aims_at<aim::LowerScore>()) return true;

  const Steps steps = first_steps(unmarked, part, request);
  for (const BalanceStep& step : steps) {
    if (is_start(step)) --waiting;
    if (copies(step)) return waiting > 0;
  }
  return waiting > 0 && std::ssize(steps) != request.options.max_length;
}

bool begins_with_recovery(const Snapshot& snapshot, const Part& part, const MoveRequest& request,
                          bool is_joined) {
  if (!has_crashed_node(snapshot.cluster, part)) return false;
  if (request.aims_at<aim::Recovery, aim::LeastEffort, aim::Headroom>()) return true;
  if (!request.aims_at<aim::Greedy, aim::LowerScore>()) return false;
  // Its starts must not wait for the copies of another group, and htools has no such plan.
  if (is_joined) return true;
  Snapshot unmarked = snapshot;
  remove_crash_marks(unmarked.cluster);
  return starts_too_few(snapshot, unmarked, part, request);
}

}  // namespace

bool has_crashed_node(const Cluster& cluster, const Part& part) {
  return std::ranges::any_of(part.nodes, [&](NodeId id) { return cluster[id].has_crashed; });
}

void remove_crash_marks(Cluster& cluster) {
  cluster.is_recovering = false;
  for (Node& node : cluster.nodes) node.has_crashed = false;
}

void decide_recovery(Snapshot& snapshot, const Part& part, const MoveRequest& request) {
  decide_recovery(snapshot, std::span(&part, 1), request);
}

void decide_recovery(Snapshot& snapshot, std::span<const Part> parts, const MoveRequest& request) {
  Cluster& cluster = snapshot.cluster;
  const auto has_crashed = [&](NodeId id) { return cluster[id].has_crashed; };
  std::vector<NodeId> marked;
  for (const Part& part : parts) {
    if (begins_with_recovery(snapshot, part, request, parts.size() > 1))
      append_all(marked, filtered(part.nodes, has_crashed));
  }

  remove_crash_marks(cluster);
  for (const NodeId id : marked)
    cluster.is_recovering = cluster.nodes[id.index()].has_crashed = true;
}

}  // namespace ballast::ganeti
