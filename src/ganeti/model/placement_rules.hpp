// SPDX-License-Identifier: BSD-2-Clause
// The kinds of placement rules as one table. Checks, penalties, their bounds and repairs read it.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "ballast/ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {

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
