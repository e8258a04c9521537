// SPDX-License-Identifier: BSD-2-Clause
#include "soft_limits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "../limits/headroom.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/ganeti/moves/soft_rules.hpp"
#include "ballast/ganeti/words/refusal_text.hpp"

namespace ballast::ganeti {
namespace {

/// Whether the node exceeds the limit now. The result is empty for limits that are not followed.
std::optional<bool> is_exceeded(const Cluster& cluster, const State& state,
                                const SoftViolation& violation) {
  const NodeId id = violation.refusal.node;
  if (id.is_none()) return std::nullopt;
  const NodeState& node = state[id];
  const limits::Limit* limit = limits::find_limit(violation.refusal.rule);
  switch (violation.refusal.rule) {
    case Rule::NPlusOne:
    case Rule::CpuRatio:
      return limit != nullptr && limits::is_broken(*limit, {cluster, id, node});
    case Rule::ExclusionTag:
      return state[violation.instance].primary == id &&
             std::ranges::any_of(node.primary_tags, [&](const auto& tag) {
               return tag.second > 1 &&
                      contains(cluster[violation.instance].exclusion_tags, tag.first);
             });
    default:
      return std::nullopt;
  }
}

}  // namespace

std::optional<SoftViolation> soft_violation(const Cluster& cluster, const State& state, int step,
                                            const ResolvedStep& resolved) {
  if (resolved.instance.is_none() || resolved.tier) return std::nullopt;
  const auto refusal = soft_refusal(cluster, state, resolved.instance, resolved.move);
  // A failover leaves the offline node as the secondary, which adds nothing to that node.
  if (!refusal || (!refusal->node.is_none() && cluster[refusal->node].is_offline))
    return std::nullopt;
  std::string reason = refusal_text(cluster, state, cluster[resolved.instance], *refusal);
  // To replace the primary, Ganeti first fails the instance over to its secondary.
  const bool passes_through = resolved.to.primary != resolved.from.primary &&
                              resolved.to.secondary == resolved.from.secondary;
  if (passes_through && !refusal->node.is_none() && refusal->node == resolved.from.secondary) {
    reason = fmt::format("it runs on {} while its disks are copied; {}",
                         cluster[refusal->node].alias, reason);
  }
  return SoftViolation{step, resolved.instance, *refusal, std::move(reason)};
}

void update_duration(const Cluster& cluster, const State& state, SoftViolation& violation) {
  using Duration = SoftViolation::Duration;
  if (violation.duration == Duration::Temporary) return;
  if (const auto exceeded = is_exceeded(cluster, state, violation))
    violation.duration = *exceeded ? Duration::Lasting : Duration::Temporary;
}

plan::Warning warning_of(const Cluster& cluster, const SoftViolation& violation) {
  using Duration = SoftViolation::Duration;
  const std::string& name = cluster[violation.instance].name;
  return {
      "AGAINST_POLICY",
      plan::Severity::Warning,
      fmt::format("moving {} {}breaks a soft limit{}: {}", name,
                  violation.duration == Duration::Temporary ? "temporarily " : "",
                  violation.duration == Duration::Lasting ? ", and no later step fixes that" : "",
                  violation.reason),
      {violation.step},
      {"instance", name, ""}};
}

void record(const SoftViolation& violation, plan::Step& step) {
  if (!step.system.is_map()) step.system = Value::map();
  step.system.set("soft_limit", std::string(name_of(violation.refusal.rule)));
  if (violation.duration == SoftViolation::Duration::Temporary)
    step.system.set("soft_limit_is_temporary", true);
}

}  // namespace ballast::ganeti
