// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/maintenance/reboot_pins.hpp"

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/placement_rules.hpp"

namespace ballast::ganeti {
namespace {

class PinFinder {
 public:
  PinFinder(const Cluster& cluster, const State& state, const RebootOptions& options)
      : cluster_(cluster), state_(state), options_(options) {}

  /// Whether the options stop it anyway.
  [[nodiscard]] bool stays(InstanceId id) const {
    if (has_secondary(cluster_[id].disk_template))
      return options_.offline_maintenance && !options_.full_evacuation;
    return options_.ignore_non_redundant &&
           mirroring_of(cluster_[id].disk_template) == Mirroring::None;
  }

  [[nodiscard]] std::optional<NotMoved> of_primary(InstanceId id) const {
    const std::vector<InstanceId> set = companions_of(cluster_, state_, id);
    const bool is_whole = std::ranges::none_of(set, [&](InstanceId one) { return stays(one); });
    // A set with mirrored instances meets on one of their secondaries.
    std::vector<NodeId> targets = filtered(
        set,
        [&](InstanceId one) {
          return has_secondary(cluster_[one].disk_template) && !state_[one].secondary.is_none();
        },
        [&](InstanceId one) { return state_[one].secondary; });
    if (targets.empty()) targets = other_nodes(id);

    return if_all_refuse(targets, [&](NodeId to) -> std::optional<NotMoved> {
      for (const InstanceId one : is_whole ? set : std::vector{id}) {
        const Placement& now = state_[one];
        const Placement there{to, now.secondary == to ? now.primary : now.secondary, 0};
        if (auto no = refusal_of(one, there, is_whole)) return no;
      }
      return std::nullopt;
    });
  }

  [[nodiscard]] std::optional<NotMoved> of_secondary(InstanceId id) const {
    return if_all_refuse(other_nodes(id), [&](NodeId to) {
      return refusal_of(id, {state_[id].primary, to, 0}, false);
    });
  }

 private:
  [[nodiscard]] std::vector<NodeId> other_nodes(InstanceId id) const {
    const Placement& now = state_[id];
    return filtered(online_, [&](NodeId node) {
      return node != now.primary && node != now.secondary &&
             cluster_[node].group == cluster_[now.primary].group;
    });
  }

  [[nodiscard]] std::optional<NotMoved> refusal_of(InstanceId id, const Placement& to,
                                                   bool is_joined) const {
    return check_rules(cluster_, {id, &cluster_[id], state_[id], to, is_joined}, view_of(state_))
        .transform([&](const Refusal& why) { return NotMoved{id, why}; });
  }

  template <class RefusalOn>
  static std::optional<NotMoved> if_all_refuse(const std::vector<NodeId>& targets,
                                               const RefusalOn& refusal_on) {
    std::optional<NotMoved> reason;
    for (const NodeId to : targets) {
      const std::optional<NotMoved> no = refusal_on(to);
      if (!no) return std::nullopt;
      if (!reason || (is_pin(reason->refusal) && !is_pin(no->refusal))) reason = no;
    }
    return reason;
  }

  const Cluster& cluster_;
  const State& state_;
  const RebootOptions& options_;
  std::vector<NodeId> online_ = target_nodes(cluster_, whole_part(cluster_));
};

}  // namespace

bool is_pin(const Refusal& refusal) {
  return contains(std::array{Rule::Pinned, Rule::InstanceKept, Rule::KeptTogether}, refusal.rule);
}

RebootPins find_pins(const Cluster& cluster, const State& state, const RebootOptions& options) {
  RebootPins pins;
  if (cluster.rules.empty()) return pins;
  const PinFinder finder(cluster, state, options);
  for (const InstanceId id : instance_ids(cluster)) {
    if (finder.stays(id)) continue;
    if (const auto pin = finder.of_primary(id)) pins.primaries.emplace(id, *pin);
    if (!options.full_evacuation || !has_secondary(cluster[id].disk_template) ||
        state[id].secondary.is_none())
      continue;
    if (const auto pin = finder.of_secondary(id)) pins.secondaries.emplace(id, *pin);
  }
  return pins;
}

}  // namespace ballast::ganeti
