// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/maintenance/reboot_trips.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/planning/builder.hpp"
#include "ganeti/planning/replay.hpp"

namespace ballast::ganeti {
namespace {

/// It migrates even if the search has found no place for it.
bool runs_on_shared_storage(const Instance& instance) {
  return instance.is_running() && mirroring_of(instance.disk_template) == Mirroring::External;
}

/// Where the search wants the instance; none if it does not move it.
std::optional<Placement> told_place(InstanceId instance, const GroupDraft& group) {
  const auto told = group.places.find(instance);
  return told == group.places.end() ? std::nullopt : std::optional(told->second);
}

/// New primary nodes for the set of this instance: where the search wants it first, then its
/// mirror, then any other node of its group of nodes that does not reboot.
std::vector<NodeId> set_targets(const Cluster& cluster, const State& state, InstanceId instance,
                                const GroupDraft& group) {
  const Placement& now = state[instance];
  std::vector<NodeId> targets;
  const auto add_target = [&](NodeId node) {
    const bool is_usable = !node.is_none() && node != now.primary && !cluster[node].is_offline &&
                           cluster[node].group == cluster[now.primary].group &&
                           !contains(group.nodes, node);
    if (is_usable && !contains(targets, node)) targets.push_back(node);
  };
  if (const auto told = told_place(instance, group)) add_target(told->primary);
  add_target(now.secondary);
  for (const NodeId node : node_ids(cluster)) add_target(node);
  return targets;
}

/// A node that the instance may not use, on its way to `to` or back; none if there is none.
NodeId foreign_node_on_trip(const Cluster& cluster, const Placement& from, const Placement& to) {
  const NodeId there = node_in_other_group(cluster, from, to);
  return there.is_none() ? node_in_other_group(cluster, to, from) : there;
}

/// Each as the options want it moved at all: to the place that was told, onto its mirror, or, where
/// it was told another place, just there. None: one of them does not go there.
std::optional<std::vector<std::pair<InstanceId, Placement>>> places_on(
    const Cluster& cluster, const State& state, NodeId target, const std::vector<InstanceId>& set,
    const GroupDraft& group, const RebootOptions& options) {
  std::vector<std::pair<InstanceId, Placement>> places;
  for (const InstanceId i : set) {
    const Placement& now = state[i];
    const auto told = told_place(i, group);
    const bool is_mirrored = has_secondary(cluster[i].disk_template);
    if (told && told->primary == target) {
      places.emplace_back(i, *told);
    } else if (is_mirrored && now.secondary == target && !options.offline_maintenance) {
      places.emplace_back(i, Placement{target, now.primary, 0});
    } else if (!is_mirrored &&
               (told || mirroring_of(cluster[i].disk_template) == Mirroring::External)) {
      places.emplace_back(i, Placement{target, NodeId(), 0});
    } else {
      return std::nullopt;
    }
    if (!foreign_node_on_trip(cluster, now, places.back().second).is_none()) return std::nullopt;
  }
  return places;
}

/// Instances that must not leave, since they would not come back.
using Staying = std::map<InstanceId, Refusal>;

/// One attempt to empty the nodes of a group and to fill them again.
class GroupTrips {
 public:
  GroupTrips(const TripTask& task, const State& state, const GroupDraft& draft,
             const Staying& staying)
      : cluster_(task.cluster),
        draft_(draft),
        options_(task.options),
        pins_(task.pins),
        staying_(staying),
        trips_(task.cluster, state) {}

  /// Fails with an instance that would not come back if it left.
  std::expected<RebootGroup, NotMoved> run(bool mirrored_first) {
    if (mirrored_first) {
      for (const NodeId node : draft_.nodes) send_primaries_away(node, true);
    }
    for (const NodeId node : draft_.nodes) empty(node);
    return trips_.return_all().transform([&](std::vector<MadeMove>&& returns) {
      return RebootGroup{draft_.nodes, std::move(departures_), std::move(returns)};
    });
  }

  [[nodiscard]] const State& state() const { return trips_.state(); }

 private:
  /// With the nodes changing their roles; none where there are no two.
  [[nodiscard]] std::optional<Placement> swapped(InstanceId i) const {
    const Placement& now = state()[i];
    if (!has_secondary(cluster_[i].disk_template) || now.secondary.is_none()) return std::nullopt;
    return Placement{now.secondary, now.primary, 0};
  }

  /// Moves the instance there and knows the way back, or tells why not. Nothing that moves to make
  /// way for a reboot lands on a node that reboots at the same time. (A swap leaves the copy on
  /// the node that reboots: that is what it is for.)
  std::expected<MadeMove, plan::Blocked> leave(InstanceId i, const Placement& to) {
    const Placement& now = state()[i];
    const bool is_swap = to.primary == now.secondary && to.secondary == now.primary;
    plan::Blocked blocked;
    for (const NodeId node : {to.primary, is_swap || !swapped(i) ? NodeId() : to.secondary}) {
      if (node.is_none() || !contains(draft_.nodes, node)) continue;
      blocked.text = cluster_[node].name + " reboots at the same time";
      blocked.gate = "reboots_together";
      blocked.observed = cluster_[node].name;
      return std::unexpected(std::move(blocked));
    }
    if (const NodeId node = foreign_node_on_trip(cluster_, now, to); !node.is_none()) {
      blocked.text = other_group_text(cluster_, node);
      return std::unexpected(std::move(blocked));
    }
    const auto known = staying_.find(i);
    auto made = known != staying_.end() ? std::unexpected(known->second) : trips_.leave(i, to);
    if (made) return *made;
    blocked.text = refusal_text(cluster_, state(), cluster_[i], made.error());
    const auto of_set = set_refusals_.find(i);
    if (made.error().rule == Rule::KeptTogether && of_set != set_refusals_.end())
      blocked.text += "; " + of_set->second;
    set_rule(blocked, cluster_, made.error());
    return std::unexpected(std::move(blocked));
  }

  /// The same for places that the search did not think of: `place` makes one of each other node of
  /// the instance's group of nodes, in index order.
  template <class Place>
  std::optional<MadeMove> leave_for_any(InstanceId i, Place place) {
    const Placement now = state()[i];
    for (const NodeId node : node_ids(cluster_)) {
      if (cluster_[node].group != cluster_[now.primary].group) continue;
      if (cluster_[node].is_offline || node == now.primary || node == now.secondary) continue;
      if (auto made = leave(i, place(node))) return *made;
    }
    return std::nullopt;
  }

  void empty(NodeId node) {
    const std::vector<InstanceId> secondaries = state()[node].secondaries;
    send_primaries_away(node, false);
    if (!options_.full_evacuation) return;
    for (const InstanceId i : secondaries) {
      if (handled_.insert(i).second) send_secondary_away(i, node);
    }
  }

  void send_primaries_away(NodeId node, bool only_mirrored) {
    const std::vector<InstanceId> primaries = state()[node].primaries;
    for (const InstanceId i : primaries) {
      if (handled_.contains(i) || (only_mirrored && !swapped(i)) || send_set_away(i, node))
        continue;
      handled_.insert(i);
      send_primary_away(i, node);
    }
  }

  /// What a rule keeps together with the instance leaves with it. False: there is nothing such, or
  /// no node for all of them; then each is asked by itself, and the rule says no.
  bool send_set_away(InstanceId i, NodeId node) {
    if (cluster_[i].rules.empty() || pins_.primaries.contains(i)) return false;
    const std::vector<InstanceId> set = companions_of(cluster_, state(), i);
    const auto is_known = [&](InstanceId one) {
      return handled_.contains(one) || staying_.contains(one);
    };
    if (set.size() < 2 || std::ranges::any_of(set, is_known)) return false;
    for (const NodeId target : set_targets(cluster_, state(), i, draft_)) {
      // If the rule is broken already, the way back from its other members would break it further.
      const auto has_members = [&](RuleId rule) {
        return cluster_.rules[rule].is_bond() &&
               others_of_rule(cluster_, rule, target, false, view_of(state())) > 0;
      };
      if (std::ranges::any_of(set, [&](InstanceId one) {
            return std::ranges::any_of(cluster_[one].rules, has_members);
          }))
        continue;
      const auto places = places_on(cluster_, state(), target, set, draft_, options_);
      if (!places) continue;
      const auto made = trips_.leave_together(*places);
      if (!made) {
        note_refusal(set, made.error());
        continue;
      }
      for (const MadeMove& one : *made) departures_.push_back({one.instance, node, one});
      handled_.insert(set.begin(), set.end());
      return true;
    }
    return false;
  }

  /// What stood against the first place that was tried for a set.
  void note_refusal(const std::vector<InstanceId>& set, const NotMoved& not_moved) {
    const std::string text = fmt::format(
        "the instances must move together: {}: {}", cluster_[not_moved.instance].alias,
        refusal_text(cluster_, state(), cluster_[not_moved.instance], not_moved.refusal));
    for (const InstanceId one : set) set_refusals_.try_emplace(one, text);
  }

  [[nodiscard]] Departure pinned(InstanceId i, NodeId node, const NotMoved& pin) const {
    plan::Blocked why;
    if (pin.instance != i)
      why.text = fmt::format("it must stay with {}: ", cluster_[pin.instance].alias);
    why.text += refusal_text(cluster_, state(), cluster_[pin.instance], pin.refusal);
    set_rule(why, cluster_, pin.refusal);
    return {.instance = i,
            .node = node,
            .is_stopped = state()[i].primary == node,
            .obstacle = std::move(why),
            .is_pinned = is_pin(pin.refusal)};
  }

  void send_primary_away(InstanceId i, NodeId node) {
    const bool is_running = cluster_[i].is_running();
    if (const auto pin = pins_.primaries.find(i); pin != pins_.primaries.end()) {
      if (is_running) departures_.push_back(pinned(i, node, pin->second));
      return;
    }

    std::optional<Placement> told = told_place(i, draft_);
    if (!told && runs_on_shared_storage(cluster_[i])) {
      const std::vector<NodeId> targets = set_targets(cluster_, state(), i, draft_);
      if (targets.empty()) {
        plan::Blocked why;
        why.text = "its node group has no other online node";
        return departures_.push_back(
            {.instance = i, .node = node, .is_stopped = true, .obstacle = std::move(why)});
      }
      told = Placement{targets.front(), state()[i].secondary, 0};
    }
    const std::optional<Placement> swap = swapped(i);
    const bool wants_swap = swap && is_running && !options_.offline_maintenance;
    if (!told && !wants_swap) {
      if (is_running) departures_.push_back({.instance = i, .node = node, .is_stopped = true});
      return;
    }

    const auto made = leave(i, told ? *told : *swap);
    if (made) {
      departures_.push_back({i, node, *made});
      if (pins_.secondaries.contains(i) && made->after.secondary == node)
        send_secondary_away(i, node);
      return;
    }
    if (told) {
      // A mirrored instance runs on its secondary, and gets another new mirror.
      const auto other = leave_for_any(i, [&](NodeId to) {
        return swap ? Placement{swap->primary, to, 0} : Placement{to, NodeId(), 0};
      });
      if (other) return departures_.push_back({i, node, other});
    }
    if (told && swap) {
      if (const auto swapping = leave(i, *swap)) {
        return departures_.push_back(
            {.instance = i, .node = node, .move = *swapping, .obstacle = made.error()});
      }
    }
    if (is_running)
      departures_.push_back(
          {.instance = i, .node = node, .is_stopped = true, .obstacle = made.error()});
  }

  void send_secondary_away(InstanceId i, NodeId node) {
    if (const auto pin = pins_.secondaries.find(i); pin != pins_.secondaries.end())
      return departures_.push_back(pinned(i, node, pin->second));
    const std::optional<Placement> told = told_place(i, draft_);
    if (!told) return;
    const auto made = leave(i, *told);
    if (made) return departures_.push_back({i, node, *made});
    const NodeId primary = state()[i].primary;
    const auto other =
        leave_for_any(i, [primary](NodeId mirror) { return Placement{primary, mirror, 0}; });
    if (other) return departures_.push_back({i, node, other});
    departures_.push_back({.instance = i, .node = node, .obstacle = made.error()});
  }

  const Cluster& cluster_;
  const GroupDraft& draft_;
  const RebootOptions& options_;
  const RebootPins& pins_;
  const Staying& staying_;
  RoundTrips trips_;
  std::vector<Departure> departures_;
  std::set<InstanceId> handled_;
  std::map<InstanceId, std::string> set_refusals_;
};

/// Whether a mirrored instance is stopped after another kind of instance has taken memory.
bool may_have_displaced(const Cluster& cluster, const RebootGroup& group) {
  bool has_other_moved = false;
  for (const Departure& one : group.departures) {
    if (!has_secondary(cluster[one.instance].disk_template)) {
      has_other_moved = has_other_moved || one.move;
    } else if (one.is_stopped && one.obstacle && !one.is_pinned && has_other_moved) {
      return true;
    }
  }
  return false;
}

/// Leaves `state` as it is after the instances have returned.
RebootGroup trips_of(const TripTask& task, State& state, const GroupDraft& draft) {
  Staying staying;
  for (bool mirrored_first = false;;) {
    GroupTrips trips(task, state, draft, staying);
    auto group = trips.run(mirrored_first);
    if (!group) {
      staying.emplace(group.error().instance, group.error().refusal);
    } else if (!mirrored_first && may_have_displaced(task.cluster, *group)) {
      mirrored_first = true;
    } else {
      state = trips.state();
      return std::move(*group);
    }
  }
}

std::ptrdiff_t stops_on(const RebootGroup& group, NodeId node) {
  return std::ranges::count_if(group.departures, [&](const Departure& one) {
    return one.node == node && one.is_stopped && one.obstacle && !one.is_pinned;
  });
}

/// The first node that has fewer stops if it reboots alone; none if there is no such node.
NodeId better_alone(const TripTask& task, State state, const GroupDraft& draft) {
  if (draft.nodes.size() < 2) return {};
  const RebootGroup together = trips_of(task, state, draft);
  const auto found = std::ranges::find_if(draft.nodes, [&](NodeId node) {
    const std::ptrdiff_t stops = stops_on(together, node);
    return stops > 0 && stops_on(trips_of(task, state, {{node}, draft.places}), node) < stops;
  });
  return found == draft.nodes.end() ? NodeId() : *found;
}

}  // namespace

std::vector<GroupDraft> split_to_spare_stops(const TripTask& task, const State& state,
                                             std::vector<GroupDraft> drafts) {
  std::vector<GroupDraft> single;
  for (GroupDraft& draft : drafts) {
    for (NodeId node; !(node = better_alone(task, state, draft)).is_none();) {
      std::erase(draft.nodes, node);
      single.push_back({{node}, draft.places});
    }
  }
  append_all(drafts, single);
  return drafts;
}

std::vector<RebootGroup> plan_trips(const TripTask& task, const State& state,
                                    const std::vector<GroupDraft>& drafts) {
  State now = state;
  std::vector<RebootGroup> groups;
  groups.reserve(drafts.size());
  for (const GroupDraft& draft : drafts) groups.push_back(trips_of(task, now, draft));
  return groups;
}

}  // namespace ballast::ganeti
