// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/failover/takeovers.hpp"

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

/// In a large group, so many nodes usually have enough free memory for the instances of one.
constexpr std::size_t kFewHosts = 16;

/// Whether the instance runs, and another online node has its disks.
bool is_taken_over(const Cluster& cluster, const State& state, InstanceId id) {
  const Mirroring mirroring = mirroring_of(cluster[id].disk_template);
  const NodeId mirror = mirroring == Mirroring::Internal ? state[id].secondary : NodeId();
  return cluster[id].uses_memory() &&
         (mirroring == Mirroring::External || (!mirror.is_none() && !cluster[mirror].is_offline));
}

}  // namespace

Takeovers::Takeovers(const Cluster& cluster, const State& state, std::span<const NodeId> nodes)
    : cluster_(cluster),
      online_(cluster.groups.size()),
      claims_of_(cluster.nodes.size()),
      claims_on_(cluster.nodes.size()) {
  const auto online = filtered(nodes, [&](NodeId node) { return !cluster[node].is_offline; });
  for (const NodeId node : online) online_[cluster[node].group.index()].push_back(node);
  for (const NodeId node : online) update(state, node);
}

bool Takeovers::follow(const State& state, InstanceId id, const Placement& before) {
  const std::size_t known = stranded_.size();
  for (const NodeId node : doubtful(state, id, before)) update(state, node);
  return stranded_.size() == known;
}

bool Takeovers::are_kept(const State& state, InstanceId id, const Placement& before) const {
  return std::ranges::all_of(doubtful(state, id, before), [&](NodeId node) {
    return simulate(state, node, true).left_down.empty();
  });
}

std::int64_t& Takeovers::Takeover::claim_on(NodeId host) {
  const auto known = std::ranges::find(claims, host, &Claim::node);
  return known != claims.end() ? known->mib : claims.emplace_back(Claim{host, 0}).mib;
}

std::vector<NodeId> Takeovers::doubtful(const State& state, InstanceId id,
                                        const Placement& before) const {
  const NodeId host = state[id].primary;
  const std::vector<NodeId>& online = online_[cluster_[host].group.index()];
  if (online.empty()) return {};

  std::vector<NodeId> nodes;
  const std::int64_t free_mib = usable_mib(cluster_, state, host);
  for (const auto& [failed, mib] : claims_on_[host.index()]) {
    if (mib > free_mib) nodes.push_back(failed);
  }
  append_once(nodes, host);
  append_once(nodes, before.primary);
  for (const RuleId rule : cluster_[id].rules) {
    if (cluster_.rules[rule].kind != RuleKind::Apart) continue;
    for (const NodeId node : online) {
      for (const auto& members : state[node].rule_members) {
        if (members.first == rule) append_once(nodes, node);
      }
    }
  }
  std::erase_if(nodes,
                [&](NodeId node) { return cluster_[node].is_offline || stranded_.contains(node); });
  return nodes;
}

void Takeovers::update(const State& state, NodeId failed) {
  std::vector<Claim>& claims = claims_of_[failed.index()];
  for (const Claim& old : claims)
    std::erase_if(claims_on_[old.node.index()],
                  [&](const Claim& one) { return one.node == failed; });

  Takeover takeover = simulate(state, failed, false);
  claims = std::move(takeover.claims);
  for (const auto& [host, mib] : claims) claims_on_[host.index()].push_back({failed, mib});
  if (!takeover.left_down.empty()) stranded_[failed] = std::move(takeover.left_down);
}

std::optional<Takeovers::Takeover> Takeovers::first_fit(const State& state, NodeId failed) const {
  Takeover takeover;
  takeover.claims.reserve(state[failed].primaries.size());
  const auto starts_on = [&](InstanceId id, NodeId host) {
    const std::int64_t left_mib = usable_mib(cluster_, state, host) - cluster_[id].memory_mib;
    if (left_mib < 0 || host == failed || !is_suitable_host(cluster_, state, id, host))
      return false;
    std::int64_t& claimed_mib = takeover.claim_on(host);
    if (claimed_mib > left_mib) return false;
    claimed_mib += cluster_[id].memory_mib;
    return true;
  };

  std::vector<InstanceId> shared;
  for (const InstanceId id : state[failed].primaries) {
    if (!is_taken_over(cluster_, state, id)) continue;
    if (!cluster_[id].rules.empty()) return std::nullopt;
    if (!has_secondary(cluster_[id].disk_template)) {
      shared.push_back(id);
    } else if (!starts_on(id, state[id].secondary)) {
      return std::nullopt;
    }
  }

  // Each instance begins at another host, so that a move there spoils few takeovers.
  std::ranges::sort(shared, std::greater{}, [&](InstanceId id) { return cluster_[id].memory_mib; });
  const std::vector<NodeId>& hosts = online_[cluster_[failed].group.index()];
  std::size_t next = failed.index();
  for (const InstanceId id : shared) {
    const std::size_t end = next + hosts.size();
    while (next < end && !starts_on(id, hosts[next % hosts.size()])) ++next;
    if (next++ == end) return std::nullopt;
  }
  return takeover;
}

Takeovers::Takeover Takeovers::simulate(const State& state, NodeId failed, bool needs_all) const {
  if (auto easy = first_fit(state, failed)) return std::move(*easy);

  const std::vector<InstanceId> down = filtered(
      state[failed].primaries, [&](InstanceId id) { return is_taken_over(cluster_, state, id); });
  const auto search = [&](std::span<const NodeId> hosts, std::int64_t patience) {
    const Outage outage{.down = down, .hosts = hosts, .needs_all = needs_all, .patience = patience};
    Takeover takeover{.left_down = down};
    for (const auto& [id, move] : find_restarts(cluster_, state, outage)) {
      if (std::erase(takeover.left_down, id) > 0)
        takeover.claim_on(after(state[id], move).primary) += cluster_[id].memory_mib;
    }
    return takeover;
  };
  const auto is_shared = [&](InstanceId id) { return !has_secondary(cluster_[id].disk_template); };
  std::span<const NodeId> online;
  if (std::ranges::any_of(down, is_shared)) online = online_[cluster_[failed].group.index()];
  if (online.size() > kFewHosts) {
    Takeover near =
        search(online.subspan(failed.index() % (online.size() - kFewHosts), kFewHosts), 0);
    if (near.left_down.empty()) return near;
  }
  return search(filtered(online, [&](NodeId node) { return node != failed; }), Outage{}.patience);
}

TakeoverEstimate::TakeoverEstimate(const Cluster& cluster, std::vector<NodeId> hosts)
    : cluster_(cluster),
      hosts_(std::move(hosts)),
      allowed_(cluster.instances.size()),
      usable_mib_(cluster.nodes.size()) {}

std::int64_t TakeoverEstimate::shortage_mib(const State& state, std::span<const NodeId> nodes) {
  if (nodes.empty()) return 0;
  for (const NodeId node : node_ids(cluster_))
    usable_mib_[node.index()] = std::max<std::int64_t>(0, usable_mib(cluster_, state, node));
  return sum_of(nodes, [&](NodeId failed) {
    const std::int64_t mib = pack(state, failed, true);
    return mib == 0 ? 0 : std::min(mib, pack(state, failed, false));
  });
}

std::int64_t TakeoverEstimate::pooled_shortage_mib(const State& state, NodeId failed) const {
  std::int64_t mib = sum_of(state[failed].primaries, [&](InstanceId id) {
    return is_taken_over(cluster_, state, id) ? cluster_[id].memory_mib : 0;
  });
  for (const NodeId host : hosts_) {
    if (host != failed) mib -= std::max<std::int64_t>(0, usable_mib(cluster_, state, host));
  }
  return std::max<std::int64_t>(0, mib);
}

const std::vector<NodeId>& TakeoverEstimate::hosts_for(const State& state, InstanceId id) {
  auto& known = allowed_[id.index()];
  if (!known)
    known =
        filtered(hosts_, [&](NodeId host) { return is_suitable_host(cluster_, state, id, host); });
  return *known;
}

std::int64_t TakeoverEstimate::pack(const State& state, NodeId failed, bool is_best_fit) {
  left_mib_ = usable_mib_;
  shared_.clear();
  std::int64_t shortage = 0;
  const auto keeps_rules = [&](InstanceId id, NodeId host) {
    const Instance& one = cluster_[id];
    return one.rules.empty() ||
           !check_rules(cluster_,
                        {id, &one, state[id], after(state[id], failover_to(one, host)), true},
                        view_of(state));
  };
  const auto start = [&](std::int64_t mib, NodeId host) {
    const std::int64_t taken = host.is_none() ? 0 : std::min(mib, left_mib_[host.index()]);
    if (taken > 0) left_mib_[host.index()] -= taken;
    shortage += mib - taken;
  };
  for (const InstanceId id : state[failed].primaries) {
    if (!is_taken_over(cluster_, state, id)) continue;
    if (has_secondary(cluster_[id].disk_template)) {
      const NodeId mirror = state[id].secondary;
      start(cluster_[id].memory_mib, keeps_rules(id, mirror) ? mirror : NodeId());
    } else {
      shared_.emplace_back(cluster_[id].memory_mib, id);
    }
  }
  std::ranges::sort(shared_, std::greater{});
  for (const auto& [mib, id] : shared_) {
    NodeId best;
    std::int64_t best_mib = -1;
    for (const NodeId host : hosts_for(state, id)) {
      const std::int64_t left = left_mib_[host.index()];
      const bool is_better =
          is_best_fit && best_mib >= mib ? left >= mib && left < best_mib : left > best_mib;
      if (host == failed || !is_better || !keeps_rules(id, host)) continue;
      best = host;
      best_mib = left;
    }
    start(mib, best);
  }
  return shortage;
}

}  // namespace ballast::ganeti
