// SPDX-License-Identifier: BSD-2-Clause
#include "aim.hpp"

#include <algorithm>

#include "ballast/ganeti/search/balance/sampled_moves.hpp"

namespace ballast::ganeti {
namespace {

/// Nodes that may take the wanted instance.
std::vector<NodeId> possible_hosts(const Cluster& cluster, const Part& part,
                                   const AllocateRequest& question, const AllocatorOptions& how) {
  const auto& names = how.restrict_to_nodes ? how.restrict_to_nodes : question.restrict_to_nodes;
  std::vector<NodeId> nodes = target_nodes(cluster, part);
  if (names) {
    std::erase_if(nodes, [&](NodeId node) {
      return std::ranges::find(*names, cluster[node].name) == names->end();
    });
  }
  return nodes;
}

}  // namespace

RoomAim::RoomAim(const Cluster& cluster, const State& state, const Part& part,
                 const BalanceOptions& options, const AllocateRequest& question,
                 const AllocatorOptions& how, std::int64_t& work)
    : cluster_(cluster),
      state_(state),
      question_(question),
      how_(how),
      work_(work),
      lack_(cluster, state, possible_hosts(cluster, part, question, how), question.wanted.instance,
            options.ignore_soft_errors),
      has_place_(lack_.with({}).of_all.lack == 0),
      opens_a_role_(cluster.instances.size()) {}

bool RoomAim::opens_a_place(InstanceId instance) {
  std::optional<bool>& opens = opens_a_role_[instance.index()];
  if (opens == false) return false;
  --work_;
  const MoveEffect gone = if_gone(cluster_, state_, instance);
  const RoomLack::Outlook outlook = lack_.with(changed_nodes(gone));
  opens = outlook.opens_a_role;
  return outlook.of_all.lack == 0;
}

Help RoomAim::promise_of(InstanceId instance, std::size_t moves_left) {
  // Where the allocator refuses a place that is there, any move may change its mind.
  return moves_left > 1 || has_place_ || opens_a_place(instance) ? Help::There : Help::None;
}

Help RoomAim::help_of(InstanceId /*instance*/, const MoveEffect& effect) {
  const RoomLack::Outlook outlook = lack_.with(changed_nodes(effect));
  if (outlook.of_all.lack == 0) return Help::There;
  return outlook.of_relieved.primary.is_none() ? Help::Aside : Help::Nearer;
}

void RoomAim::moved(InstanceId instance, const Placement& before) {
  --work_;
  const Placement& now = state_[instance];
  lack_.update(before, now);
  has_place_ = lack_.with({}).of_all.lack == 0;
  for (const NodeId node : {before.primary, before.secondary, now.primary, now.secondary}) {
    if (node.is_none()) continue;
    for (const auto* held : {&state_[node].forth_primaries, &state_[node].forth_secondaries}) {
      for (const InstanceId id : *held) {
        // What the same request has placed before may have no index.
        if (id.index() < opens_a_role_.size()) opens_a_role_[id.index()].reset();
      }
    }
  }
}

bool RoomAim::is_reached() {
  constexpr std::size_t kMostOffered = 100;
  AllocatorOptions how = how_;
  how.lists_instances = false;
  std::int64_t effort = std::ssize(cluster_.nodes) + std::ssize(cluster_.instances);
  // A refusal costs the allocator a test of the whole cluster for each pair of nodes that it is
  // offered.
  if (cluster_.nodes.size() > kMostOffered) {
    if (!has_place_) return false;
    how.restrict_to_nodes.emplace();
    for (const NodeId node : lack_.some_that_fit())
      how.restrict_to_nodes->push_back(cluster_[node].name);
    effort *= std::ssize(*how.restrict_to_nodes);
  }
  work_ -= effort;
  const AllocatorAnswer answer = answer_request(cluster_, state_, question_, how);
  const auto* nodes = std::get_if<std::vector<NodeId>>(&answer.result);
  if (!answer.success || nodes == nullptr || nodes->empty()) return false;
  nodes_ = *nodes;
  return true;
}

}  // namespace ballast::ganeti
