// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/hbal_scope.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/engine/crashes.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/score/metrics.hpp"

namespace ballast::ganeti::cli {
namespace {

/// Keeps the groups that pass the test, or all of them if none does. Returns whether some did.
bool narrow_groups(std::vector<Part>& parts, const auto& is_wanted) {
  if (std::ranges::none_of(parts, is_wanted)) return false;
  std::erase_if(parts, std::not_fn(is_wanted));
  return true;
}

/// None if no instance has this name.
GroupId group_of_instance(const Snapshot& snapshot, std::string_view name) {
  const auto index = resolve_name(snapshot.cluster.instances, name);
  if (!index) return {};
  const NodeId primary = snapshot.state[InstanceId(*index)].primary;
  return primary.is_none() ? GroupId() : snapshot.cluster[primary].group;
}

/// The group of the node, and those of split instances that have their secondary on it.
std::vector<GroupId> groups_using(const Snapshot& snapshot, NodeId node) {
  std::vector<GroupId> groups{snapshot.cluster[node].group};
  for (const InstanceId id : snapshot.state[node].forth_secondaries)
    append_once(groups, snapshot.cluster[snapshot.state[id].primary].group);
  return groups;
}

/// The group of what --explain or --make-room asks about; none if they name nothing that exists.
GroupId group_of_subject(const Snapshot& snapshot, const HbalSettings& settings) {
  const Cluster& cluster = snapshot.cluster;
  if (const auto& room = settings.tool.room; room && !room->instance.empty())
    return group_of_instance(snapshot, room->instance);
  if (!settings.tool.explained_instance) return {};

  const std::string& name = *settings.tool.explained_instance;
  if (const GroupId group = group_of_instance(snapshot, name); !group.is_none()) return group;
  if (const auto node = explained_node(cluster, name)) return cluster[*node].group;
  for (const GroupId group : group_ids(cluster)) {
    if (is_explained_group(cluster[group], name)) return group;
  }
  return {};
}

/// The groups that the other options name. Options such as --exclude-instances only say what to
/// leave alone, so they select nothing.
std::vector<GroupId> groups_of_options(const Snapshot& snapshot, const HbalSettings& settings) {
  const Cluster& cluster = snapshot.cluster;
  const LimitSettings& limits = settings.limits;
  std::vector<GroupId> groups = mapped(added_nodes(cluster, limits.added_nodes), &Node::group);
  for (const std::string& name : settings.load.selected_instances)
    groups.push_back(group_of_instance(snapshot, name));

  // A recovery or a nightly rebalance that avoids one node must still serve the other groups.
  const MoveRequest& request = settings.request;
  if (request.aims_at<aim::Recovery>() ||
      (request.aims_at<aim::LeastEffort, aim::Headroom>() && !request.options.evacuation))
    return groups;

  for (const std::string& name : limits.offline_nodes) {
    if (const auto index = resolve_name(cluster.nodes, name))
      append_all(groups, groups_using(snapshot, NodeId(*index)));
  }
  for (const RuleSpec& rule : limits.rules) {
    if (rule.kind != RuleKind::ForbidUnits) continue;
    for (const std::string& pattern : rule.nodes) {
      const auto matches = [&](const Node& node) {
        return is_named(pattern, node.name, node.tags);
      };
      append_all(groups, filtered(cluster.nodes, matches, &Node::group));
    }
  }
  return groups;
}

bool is_plain_plan(const HbalSettings& settings) {
  const MoveRequest& request = settings.request;
  return request.aims_at<aim::Greedy>() && !settings.has_other_aim() &&
         !settings.tool.explained_instance && !request.options.evacuation &&
         !request.options.non_redundant_moves;
}

/// The group in which the instance of --make-room fits after the fewest moves.
OrExit<Part> group_with_room(Snapshot snapshot, std::vector<Part> parts, HbalSettings settings,
                             Output& output) {
  remove_crash_marks(snapshot.cluster);
  const auto policy_of = [&](const Part& part) {
    return snapshot.cluster[part.group].alloc_policy;
  };
  narrow_groups(parts,
                [&](const Part& part) { return policy_of(part) != AllocPolicy::Unallocable; });
  std::ranges::stable_sort(parts, {}, policy_of);

  ballast::cli::Streams nowhere(-1, -1);
  Output silent(nowhere, output.role(), output.program(), Format::Json);
  const Part* best = nullptr;
  std::pair<bool, std::size_t> least_cost;
  std::vector<std::string> errors;
  // The search in a full group is slow, so all groups are first asked without any move.
  const std::int64_t max_length = settings.request.options.max_length;
  for (const std::int64_t length : {std::int64_t{0}, max_length}) {
    settings.request.options.max_length = length;
    errors.clear();
    for (const Part& part : parts) {
      const auto report = find_plan(snapshot, part, {}, settings, {}, silent);
      if (!report) {
        errors.push_back(silent.error().message);
        continue;
      }
      const std::pair cost(!report->found().blocked.empty(), report->result().steps.size());
      if (best == nullptr || cost < least_cost) std::tie(best, least_cost) = std::pair(&part, cost);
      if (!cost.first && cost.second == 0) return part;
    }
  }
  if (best != nullptr) return *best;

  const bool is_same_error = std::ranges::count(errors, errors.front()) == std::ssize(errors);
  if (is_same_error) return std::unexpected(output.fail(errors.front() + "\n"));
  std::string lines;
  for (std::size_t i = 0; i < parts.size(); ++i)
    lines += fmt::format("{} (node group {})\n", errors[i], snapshot.cluster[parts[i].group].name);
  return std::unexpected(output.fail(lines));
}

}  // namespace

OrExit<std::vector<Part>> groups_to_plan(const Snapshot& snapshot, const HbalSettings& settings,
                                         Output& output) {
  const Cluster& cluster = snapshot.cluster;
  const auto alone = [](Part part) { return std::vector{std::move(part)}; };
  std::vector<Part> parts = parts_of(cluster, snapshot.state);
  if (settings.group || parts.size() < 2)
    return choose_group(snapshot, settings.group, output).transform(alone);

  if (const GroupId subject = group_of_subject(snapshot, settings); !subject.is_none())
    return alone(part_of(cluster, snapshot.state, subject));
  const std::vector<GroupId> named = groups_of_options(snapshot, settings);
  const bool has_names =
      narrow_groups(parts, [&](const Part& part) { return contains(named, part.group); });
  if (!has_names && is_plain_plan(settings))
    return choose_group(snapshot, std::nullopt, output).transform(alone);

  // -X then neither locks nor verifies the groups in which the task has nothing to do.
  if (settings.request.options.evacuation || settings.request.aims_at<aim::Recovery>()) {
    std::vector<GroupId> affected;
    for (const NodeId id : node_ids(cluster)) {
      if (cluster[id].is_offline && cluster[id].is_vm_capable)
        append_all(affected, groups_using(snapshot, id));
    }
    narrow_groups(parts, [&](const Part& part) { return contains(affected, part.group); });
  }
  if (const auto& unit = settings.tool.only_storage) {
    const Part all = part_of_groups(snapshot, mapped(parts, &Part::group));
    const auto chosen = even_unit_aim(cluster, all, *unit, output);
    if (!chosen) return std::unexpected(chosen.error());
    narrow_groups(parts, [&](const Part& part) {
      return contains(scored_units(cluster, part.nodes), chosen->unit);
    });
  }
  if (settings.tool.room && parts.size() > 1)
    return group_with_room(snapshot, std::move(parts), settings, output).transform(alone);
  return parts;
}

Part part_of_groups(const Snapshot& snapshot, const std::vector<GroupId>& groups) {
  const auto is_outside = [&](NodeId node) {
    return node.is_none() || !contains(groups, snapshot.cluster[node].group);
  };
  Part part = whole_part(snapshot.cluster);
  std::erase_if(part.nodes, is_outside);
  std::erase_if(part.instances,
                [&](InstanceId id) { return is_outside(snapshot.state[id].primary); });
  return part;
}

std::optional<NodeId> explained_node(const Cluster& cluster, std::string_view text) {
  constexpr std::string_view kKind = "node=";
  if (text.starts_with(kKind)) text.remove_prefix(kKind.size());
  return resolve_name(cluster.nodes, text).transform([](std::size_t i) { return NodeId(i); });
}

bool is_explained_group(const Group& group, std::string_view text) {
  constexpr std::string_view kKind = "group=";
  if (text.starts_with(kKind)) text.remove_prefix(kKind.size());
  return is_called(group, text);
}

}  // namespace ballast::ganeti::cli
