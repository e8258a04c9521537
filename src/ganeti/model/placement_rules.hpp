// SPDX-License-Identifier: BSD-2-Clause
// Checks and penalties of the placement rules.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/model/refusal.hpp"
#include "ganeti/model/rules.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti {

// Rules of placement on a cluster: setting them, asking them, and what breaks them now.

/// Instances that are not in the snapshot, but to come: rules know them by name and tags as they
/// know all others.
using Newcomers = std::span<Instance* const>;

/// The rules that tags of the cluster, of groups and of instances ask for: ballast:pin:...,
/// ballast:apart:..., ballast:together:....
std::vector<RuleSpec> rules_of_tags(const Cluster& cluster, Newcomers newcomers = {});

/// Works the rules out and puts them in the place of those that were there. The snapshot must have
/// run through the pipeline. Warnings: names and tags that mean nothing here. Fails for a unit that
/// no node has and for an unknown group.
Result<std::vector<std::string>> set_rules(Snapshot& snapshot, std::vector<RuleSpec> specs,
                                           Newcomers newcomers = {});

/// A change of one instance's place. For a new instance `before` names no nodes.
struct Relocation {
  InstanceId id;
  const Instance* instance = nullptr;
  Placement before;
  Placement after;
  bool is_joined = false;  ///< its companions come along, or have gone before
};

/// Whether the rule has a say: those that are confined to a group speak of the instances that are
/// there, and of new ones that would come there.
bool concerns(const Cluster& cluster, const PlacementRule& rule, const Relocation& change);

/// State of a node as it is before the change.
using NodeView = std::function<const NodeState&(NodeId)>;
inline NodeView view_of(const State& state) {
  return [&state](NodeId node) -> const NodeState& { return state[node]; };
}

/// A change may break no rule, nor make worse what is broken already. Looks at all rules but memory
/// reserves, which check_reserve knows.
MaybeRefusal check_rules(const Cluster& cluster, const Relocation& change, const NodeView& view);

/// No disk of the instance is on a unit of the node that is not to be used.
MaybeRefusal check_units(const Cluster& cluster, const Instance& instance, NodeId node);

/// Only where an instance may run at all, which holds after a failure, too.
MaybeRefusal check_pins(const Cluster& cluster, const Relocation& change);

/// How many others of the rule run at that place; the instance itself is left out where
/// `is_there`.
std::int64_t others_of_rule(const Cluster& cluster, RuleId rule, NodeId node, bool is_there,
                            const NodeView& view);

/// The instances that would have to go along if this one left its node: those that a rule keeps
/// together with it and that are there, in index order, itself included.
std::vector<InstanceId> companions_of(const Cluster& cluster, const State& state, InstanceId id);
/// The same, asked of its primary node's state.
std::vector<InstanceId> companions_on(const Cluster& cluster, const NodeState& node, InstanceId id);

/// Watches moves that are joined (Move::joined): once the last of a set is made, no rule may hold
/// fewer instances together than before the first.
class JoinedMoves {
 public:
  /// Call before the move is made.
  void before(const Cluster& cluster, const State& state, InstanceId instance, std::int32_t joined);
  /// Call after it. A refusal where the set is complete and has parted instances, or where the set
  /// is broken off.
  MaybeRefusal after(const Cluster& cluster, const State& state);

 private:
  std::int32_t left_ = 0;
  std::int32_t joined_ = 0;
  InstanceId first_;
  std::vector<std::pair<RuleId, std::int64_t>> pairs_;  ///< together, before the set
};

/// A rule that is broken now.
struct Breach {
  RuleKind kind = RuleKind::Pin;
  RuleId rule = -1;                   ///< Pin, Apart, Together
  NodeId node;                        ///< Pin, Apart, ReserveMemory, ForbidUnits
  std::vector<InstanceId> instances;  ///< in index order
  StorageKeyId unit;                  ///< ForbidUnits
  std::int64_t wanted_mib = 0;        ///< ReserveMemory
  std::int64_t available_mib = 0;     ///< ReserveMemory
};

/// Of the nodes and instances of the part, in the order of the rules.
std::vector<Breach> breaches_of(const Cluster& cluster, const State& state, const Part& part);

/// By how much the change raises what breaches of priced rules cost; below 0 where it mends some.
double price_change(const Cluster& cluster, const Relocation& change, const NodeView& view);

/// The same cluster where rules with a price are never to be broken worse, for searches that do not
/// count in points of the score.
Cluster without_prices(const Cluster& cluster);

/// What all breaches cost; 0 without priced rules.
double price_of_breaches(const Cluster& cluster, const State& state);

// The kinds of placement rules as one table. Checks, penalties, their bounds and repairs read it.

/// A member of a rule at some placement.
struct Standing {
  const PlacementRule& rule;
  Placement at;
  std::int64_t here;       ///< other members on its primary, or in that node's domain
  std::int64_t elsewhere;  ///< the remaining members
};

struct PlacementKind {
  RuleKind kind;
  Rule refusal;
  /// Rejects a change that a rule without a price forbids.
  MaybeRefusal (*check)(const Cluster&, RuleId, const Relocation&, const NodeView&);
  /// The breaches that the member takes part in.
  std::int64_t (*breaches)(const Standing&);
  /// After any move to another place, it still takes part in this many.
  std::int64_t (*breaches_left)(const Standing&);
  bool is_between_members;  ///< each breach is shared by two members
  std::string_view complaint;
};

std::span<const PlacementKind> placement_kinds();
const PlacementKind& kind_of(const PlacementRule& rule);

/// The member at `at`. `view` has it on the node `now`, which may be none.
Standing standing_of(const Cluster& cluster, RuleId rule, std::int64_t members, NodeId now,
                     const Placement& at, const NodeView& view);

inline std::int64_t breaches_at(const Standing& standing) {
  return kind_of(standing.rule).breaches(standing);
}

/// By RuleId: those of the instances that fall under the rule.
std::vector<std::vector<InstanceId>> members_by_rule(const Cluster& cluster,
                                                     std::span<const InstanceId> instances);

}  // namespace ballast::ganeti
