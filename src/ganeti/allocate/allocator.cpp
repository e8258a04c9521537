// SPDX-License-Identifier: BSD-2-Clause
// Answers to allocator requests.
#include "ganeti/allocate/allocator.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/allocate/engine.hpp"
#include "ganeti/allocate/evacuate.hpp"
#include "ganeti/allocate/placer.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/model/verbose.hpp"

namespace ballast::ganeti {
namespace {

using namespace alloc;

const std::optional<std::string>* wanted_group(const Request& request) {
  if (const auto* one = std::get_if<AllocateRequest>(&request)) return &one->wanted.group;
  const auto* many = std::get_if<MultiAllocateRequest>(&request);
  if (many == nullptr) return nullptr;
  static const std::optional<std::string> kNone;
  return many->wanted.empty() ? &kNone : &many->wanted.front().group;
}

/// One answer in the making.
class Answering {
 public:
  Answering(const Cluster& cluster, const State& state, const Request& request,
            const AllocatorOptions& options, const Watch& watch)
      : cluster_(cluster), options_(options), watch_(watch) {
    scope_.cluster = &cluster;
    for (std::size_t i = 0; i < state.nodes.size(); ++i) {
      scope_.nodes.emplace_back(i);
      scope_.states.push_back(&state.nodes[i]);
    }
    for (std::size_t i = 0; i < cluster.instances.size(); ++i) {
      const InstanceId id(i);
      scope_.instances.set(id.value(),
                           Record{id, &cluster.instances[i], state.placements[i], false});
    }
    engine_.force = options.ignore_soft_errors || options.ignore_all_soft_errors;
    engine_.force_secondary = options.ignore_all_soft_errors;
    engine_.capacity_checks = options.capacity_checks;
    engine_.restrict_to_nodes = options.restrict_to_nodes;
    engine_.is_dedicated = is_dedicated(cluster, request);
  }

  void operator()(const AllocateRequest& request) {
    if (!options_.restrict_to_nodes) engine_.restrict_to_nodes = request.restrict_to_nodes;
    const WantedInstance wanted = as_wanted(request.wanted);
    if (watch_.allocation) watch_.allocation(scope_, request.wanted);
    auto choice = choose(wanted, request.wanted.group, scope_);
    if (!choice) return fail_with(choice.error());
    answer_.info = join(choice->messages, ", ");
    if (!choice->solution.chosen) return fail_with(answer_.info + choice->solution.obstacle);
    succeed();
    answer_.result = choice->solution.chosen->nodes;
    if (request.wanted.group || engine_.is_dedicated) listed_group_ = choice->group;
    for (const auto& [node, state] : choice->solution.chosen->states) put(node, state);
    const Record& placed = choice->solution.chosen->record;
    first_.push_back({*placed.instance, placed.placement});
  }

  void operator()(const MultiAllocateRequest& request) {
    MultiAllocateResult result;
    const ScopedCluster initial = scope_;
    std::string obstacle;
    for (const NewInstance& one : request.wanted) {
      if (watch_.allocation) watch_.allocation(scope_, one);
      auto choice = choose(as_wanted(one), one.group, scope_);
      if (!choice) {
        scope_ = initial;
        return fail_with(choice.error());
      }
      if (!choice->solution.chosen) {
        result.failed.push_back({one.instance.name, join(choice->messages, ", "), std::nullopt});
        obstacle = choice->solution.obstacle;
        continue;
      }
      result.placed.push_back({one.instance.name, choice->solution.chosen->nodes});
      if (one.group || engine_.is_dedicated) listed_group_ = choice->group;
      accept(scope_, store_, *choice->solution.chosen);
    }
    answer_.info = std::to_string(result.failed.size()) + " instances failed to allocate and " +
                   std::to_string(result.placed.size()) + " were allocated successfully" + obstacle;
    succeed();
    answer_.result = std::move(result);
  }

  void operator()(const AllocateSecondaryRequest& request) {
    const Record old = scope_.instances.at(request.instance.value());
    if (!old.placement.secondary.is_none()) return fail_with("Instance already has a secondary");
    const NodeId primary = old.placement.primary;
    const NodeState* before = scope_.states[primary.index()];
    NodeState left = scope_[primary];
    remove_primary(cluster_, primary, left, old.ref());
    put(primary, left);
    Record wanted = old;
    mirrored_ = as_mirrored(cluster_, cluster_[primary].group, *old.instance);
    wanted.instance = &mirrored_;
    Candidates candidates{true, {primary}, {}};
    for (const NodeId node : scope_.nodes) {
      if (node != primary && cluster_[node].group == cluster_[primary].group)
        candidates.secondaries.push_back(node);
    }
    engine_.is_dedicated = false;
    if (watch_.mirroring) watch_.mirroring(scope_, wanted, candidates);
    const Solution solution = search_candidates(scope_, wanted, candidates, engine_);
    answer_.info = describe(cluster_, solution);
    if (!solution.chosen) {
      scope_.states[primary.index()] = before;
      return fail_with(answer_.info + solution.obstacle);
    }
    succeed();
    answer_.result = SecondaryResult{solution.chosen->nodes.back()};
    for (const auto& [node, state] : solution.chosen->states) put(node, state);
    scope_.instances.set(request.instance.value(), solution.chosen->record);
  }

  void operator()(const NodeEvacuateRequest& request) {
    const bool is_all = request.mode == EvacuateMode::All;
    bool in_place = is_all && options_.evacuate_in_place;
    const ScopedCluster before = scope_;
    EvacuateResult result = evacuate_nodes(request, in_place, {});

    // Two new nodes for each instance need more capacity than emptying one node does.
    if (is_all && !in_place && !result.failed.empty()) {
      ScopedCluster with_new_pairs = std::exchange(scope_, before);
      EvacuateResult other = evacuate_nodes(request, true, {});
      in_place = other.failed.size() < result.failed.size();
      if (in_place) result = std::move(other);
      if (!in_place) scope_ = std::move(with_new_pairs);
    }

    // An explanation must see only the run that gives the response.
    if (watch_.evacuation) {
      scope_ = before;
      result = evacuate_nodes(request, in_place, watch_.evacuation);
    }
    finish(std::move(result));
  }

  void operator()(const RelocateRequest& request) {
    if (request.required_nodes != 1) {
      return fail_with("Exchange " + std::to_string(request.required_nodes) +
                       " nodes mode is not implemented");
    }
    const Record record = scope_.instances.at(request.instance.value());
    const Mirroring mirroring = mirroring_of(record.instance->disk_template);
    if (mirroring == Mirroring::None) return fail_with("Can't relocate non-mirrored instances");
    const bool is_internal = mirroring == Mirroring::Internal;
    const NodeId expected = is_internal ? record.placement.secondary : record.placement.primary;
    if (request.from != std::vector<NodeId>{expected}) {
      return fail_with(unsupported(is_internal ? "secondary" : "primary", expected, request.from));
    }
    const EvacuateResult result = evacuate_nodes(
        {{request.instance}, is_internal ? EvacuateMode::Secondary : EvacuateMode::Primary}, false,
        watch_.evacuation);
    if (!result.failed.empty()) return fail_with(result.failed.front().text);
    answer_.info = "success";
    succeed();
    answer_.result = std::vector<NodeId>{result.moved.front().nodes.back()};
  }

  void operator()(const ChangeGroupRequest& request) {
    Evacuator evacuation(scope_, store_);
    evacuation.watch(watch_.evacuation);
    change_groups(evacuation, scope_, request.instances, engine_, allowed_groups(request));
    finish(std::move(evacuation.result()));
  }

  AllocatorAnswer take() {
    answer_.nodes = listed_group_.is_none() ? scope_.nodes : nodes_of_group(scope_, listed_group_);
    answer_.state.nodes.resize(cluster_.nodes.size());
    for (const NodeId node : scope_.nodes) answer_.state.nodes[node.index()] = scope_[node];
    if (!options_.lists_instances) return std::move(answer_);
    answer_.instances = std::move(first_);
    for (const Record& record : scope_.instances.slots()) {
      if (record.instance != nullptr)
        answer_.instances.push_back({*record.instance, record.placement});
    }
    return std::move(answer_);
  }

 private:
  WantedInstance as_wanted(const NewInstance& wanted) {
    return {Record{InstanceId(), &wanted.instance, Placement{}, true}, wanted.required_nodes,
            by_group_.emplace_back(in_each_group(cluster_, wanted.instance))};
  }

  Outcome<GroupChoice> choose(const WantedInstance& wanted, const std::optional<std::string>& group,
                              const ScopedCluster& scope) const {
    if (!group) {
      auto choice = choose_group(scope, wanted, engine_, std::nullopt);
      if (choice)
        choice->messages.insert(choice->messages.begin(),
                                "Selected group: " + cluster_[choice->group].name);
      return choice;
    }
    const auto found = find_group(cluster_, *group);
    if (!found) return std::unexpected(found.error());
    return try_group(scope, wanted, engine_, *found);
  }

  static Instance as_mirrored(const Cluster& cluster, GroupId group, const Instance& instance) {
    Instance mirrored = instance;
    mirrored.disk_template = DiskTemplate::Drbd;
    for (Disk& disk : mirrored.disks) {
      if (disk.unit.is_none() || cluster[disk.unit].type != "lvm-vg") continue;
      const StorageKey wanted{"drbd8", cluster[disk.unit].key};
      const auto place =
          std::find(cluster.storage_keys.begin(), cluster.storage_keys.end(), wanted);
      if (place == cluster.storage_keys.end()) continue;
      disk.unit = StorageKeyId(static_cast<std::size_t>(place - cluster.storage_keys.begin()));
      set_takings(cluster, DiskTemplate::Drbd, disk, cluster[group].metadata_unit);
    }
    return mirrored;
  }

  EvacuateResult evacuate_nodes(const NodeEvacuateRequest& request, bool in_place,
                                const Evacuator::Seen& seen) {
    std::set<NodeId> excluded;
    for (const NodeId node : scope_.nodes) {
      if (cluster_[node].is_offline) excluded.insert(node);
    }
    const NodeId common = in_place ? common_node(request) : NodeId();
    for (const InstanceId id : request.instances) {
      const Record& record = scope_.instances.at(id.value());
      const bool is_mirrored = record.instance->disk_template == DiskTemplate::Drbd;
      if (in_place && !leaving_node(record, common).is_none()) {
        excluded.insert(leaving_node(record, common));
        continue;
      }
      if (request.mode != EvacuateMode::Secondary) excluded.insert(record.placement.primary);
      if (request.mode != EvacuateMode::Primary && is_mirrored)
        excluded.insert(record.placement.secondary);
    }
    std::vector<Evacuator::Leaving> leaving;
    for (const InstanceId id : request.instances) {
      const Record& record = scope_.instances.at(id.value());
      const NodeId primary = record.placement.primary;
      Evacuator::Plan plan{request.mode, cluster_[primary].group, {}, engine_.force, NodeId()};
      if (in_place) plan.leaving = leaving_node(record, common);
      const bool keeps_half = !plan.leaving.is_none();
      for (const NodeId node : scope_.nodes) {
        const bool is_own = node == primary || (keeps_half && node == record.placement.secondary);
        if (cluster_[node].group == plan.group && !is_own && !excluded.contains(node))
          plan.targets.push_back(node);
      }
      leaving.push_back({id, std::move(plan)});
    }
    Evacuator evacuation(scope_, store_);
    evacuation.watch(seen);
    evacuation.evacuate_all(leaving);
    return std::move(evacuation.result());
  }

  /// The one node that all listed instances share: the node that is being emptied.
  NodeId common_node(const NodeEvacuateRequest& request) const {
    std::set<NodeId> common;
    for (std::size_t i = 0; i < request.instances.size(); ++i) {
      const Placement& at = scope_.instances.at(request.instances[i].value()).placement;
      const std::set<NodeId> own{at.primary, at.secondary};
      if (i == 0) common = own;
      std::erase_if(common, [&](NodeId node) { return node.is_none() || !own.contains(node); });
    }
    return common.size() == 1 ? *common.begin() : NodeId();
  }

  /// Which of a mirrored instance's nodes is being emptied; none where that is not clear, or both
  /// are.
  NodeId leaving_node(const Record& record, NodeId common) const {
    const auto [primary, secondary, score] = record.placement;
    if (record.instance->disk_template != DiskTemplate::Drbd || secondary.is_none()) return {};
    const bool primary_off = cluster_[primary].is_offline;
    const bool secondary_off = cluster_[secondary].is_offline;
    if (!primary_off && !secondary_off) return common;
    const NodeId kept = primary_off ? secondary : primary;
    if (cluster_[kept].is_offline || kept == common) return {};
    return primary_off ? primary : secondary;
  }

  static std::string unsupported(std::string_view word, NodeId expected,
                                 const std::vector<NodeId>& from) {
    return fmt::format(
        "Unsupported request: excluded nodes not equal to instance's {}({} versus [{}])", word,
        expected.value(), joined(from, ",", &NodeId::value));
  }

  std::vector<GroupId> allowed_groups(const ChangeGroupRequest& request) const {
    std::vector<GroupId> allowed = request.targets;
    if (allowed.empty()) {
      for (const GroupId id : group_ids(cluster_)) allowed.push_back(id);
    }
    std::set<GroupId> left;
    for (const InstanceId id : request.instances) {
      const GroupId group = cluster_[scope_.instances.at(id.value()).placement.primary].group;
      if (!left.insert(group).second) continue;
      const auto found = std::find(allowed.begin(), allowed.end(), group);
      if (found != allowed.end()) allowed.erase(found);
    }
    return allowed;
  }

  void finish(EvacuateResult&& result) {
    answer_.info = std::to_string(result.failed.size()) + " instances failed to move and " +
                   std::to_string(result.moved.size()) + " were moved successfully";
    succeed();
    answer_.result = std::move(result);
  }

  void put(NodeId node, const NodeState& state) {
    store_.push_back(state);
    scope_.states[node.index()] = &store_.back();
  }

  void succeed() { answer_.success = true; }

  void fail_with(std::string text) {
    answer_.info = std::move(text);
    answer_.success = false;
  }

  const Cluster& cluster_;
  const AllocatorOptions& options_;
  const Watch& watch_;
  ScopedCluster scope_;
  StateStore store_;
  EngineOptions engine_;
  std::deque<std::vector<Instance>> by_group_;  ///< placed records point into it
  Instance mirrored_;
  GroupId listed_group_;  ///< If it is set, the final node table has only this group, as in htools.
  std::vector<InstanceAfter> first_;
  AllocatorAnswer answer_;
};

}  // namespace

bool is_dedicated(const Cluster& cluster, const Request& request) {
  const auto* name = wanted_group(request);
  if (name == nullptr) return false;
  return std::all_of(cluster.nodes.begin(), cluster.nodes.end(), [&](const Node& node) {
    const Group& group = cluster[node.group];
    const bool is_meant =
        *name ? group.name == **name : group.alloc_policy != AllocPolicy::Unallocable;
    return node.has_exclusive_storage || !is_meant;
  });
}

AllocatorAnswer answer_request(const Cluster& cluster, const State& state, const Request& request,
                               const AllocatorOptions& options) {
  return alloc::answer_watched(cluster, state, request, options, {});
}

AllocatorAnswer alloc::answer_watched(const Cluster& cluster, const State& state,
                                      const Request& request, const AllocatorOptions& options,
                                      const Watch& watch) {
  Answering answering(cluster, state, request, options, watch);
  try {
    std::visit(answering, request);
  } catch (const ReferenceDies& death) {
    AllocatorAnswer answer;
    answer.dies_at_key = death.key;
    return answer;
  }
  return answering.take();
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::alloc {
namespace {

struct Tried {
  GroupId group;
  Outcome<Solution> outcome;
};

std::vector<GroupId> populated_groups(const ScopedCluster& scope) {
  std::set<GroupId> groups;
  for (const NodeId node : scope.nodes) groups.insert((*scope.cluster)[node].group);
  return {groups.begin(), groups.end()};
}

bool has_networks(const Group& group, const Instance& instance) {
  if (instance.nics.empty()) return true;
  const std::unordered_set<std::string_view> networks(group.networks.begin(), group.networks.end());
  return std::ranges::all_of(instance.nics, [&](const Nic& nic) {
    return nic.network.empty() || networks.contains(nic.network);
  });
}

std::string unconnected(std::string_view start, const Group& group, const Instance& instance) {
  return std::string(start) + group.name + " is not connected to a network required by instance " +
         instance.name;
}

std::string group_text(const Cluster& cluster, GroupId id, const Outcome<Solution>& outcome) {
  const Group& group = cluster[id];
  if (!outcome) return "Group " + group.name + ": error " + outcome.error();
  return "Group " + group.name + " (" + std::string(text_of(group.alloc_policy)) +
         "): " + describe(cluster, *outcome);
}

Outcome<Solution> search_nodes(const ScopedCluster& scope, std::span<const NodeId> nodes,
                               const WantedInstance& wanted, const EngineOptions& options) {
  const auto candidates = candidates_of(scope, nodes, wanted.required_nodes, options);
  if (!candidates) return std::unexpected(candidates.error());
  Record record = wanted.record;
  if (!wanted.by_group.empty())
    record.instance = &wanted.by_group[(*scope.cluster)[nodes.front()].group.index()];
  return search_candidates(scope, record, *candidates, options);
}

/// Best policy first, then metric; of equals the highest group.
std::optional<std::size_t> best_of(const ScopedCluster& scope, const std::vector<Tried>& tried) {
  const Cluster& cluster = *scope.cluster;
  std::vector<std::size_t> valid;
  for (std::size_t i = tried.size(); i-- > 0;) {
    const bool is_usable = cluster[tried[i].group].alloc_policy != AllocPolicy::Unallocable;
    if (is_usable && tried[i].outcome && tried[i].outcome->chosen) valid.push_back(i);
  }
  if (valid.empty()) return std::nullopt;
  const auto rank = [&](const Record& record) {
    return Placer(cluster, view_of(scope), scope.nodes, *record.instance).rank(record.placement);
  };
  const auto order = reference_order(valid.size(), [&](std::size_t a, std::size_t b) {
    const Tried& first = tried[valid[a]];
    const Tried& second = tried[valid[b]];
    const AllocPolicy policy = cluster[first.group].alloc_policy;
    const AllocPolicy other = cluster[second.group].alloc_policy;
    if (policy != other) return policy > other;
    const Chosen& ours = *first.outcome->chosen;
    const Chosen& theirs = *second.outcome->chosen;
    if (cluster.has_storage && !ours.metric.is_dedicated)
      return rank(ours.record) > rank(theirs.record);
    return is_greater(ours.metric, theirs.metric);
  });
  return valid[order.front()];
}

std::string no_groups_text(const ScopedCluster& scope,
                           const std::optional<std::vector<GroupId>>& allowed) {
  const auto number = [](GroupId group) { return group.value(); };
  const auto shown = [&](GroupId group) { return shown_of(*scope.cluster, group); };
  return fmt::format("no groups for evacuation: allowed groups was {}, all groups: [{}]",
                     allowed ? "Just [" + joined(*allowed, ",", number) + "]" : "Nothing",
                     joined(populated_groups(scope), ",", shown));
}

}  // namespace

std::vector<Instance> in_each_group(const Cluster& cluster, const Instance& instance) {
  const auto differs = [&](const Group& group) {
    return group.metadata_unit != cluster.groups.front().metadata_unit;
  };
  if (!has_secondary(instance.disk_template) || std::ranges::none_of(cluster.groups, differs))
    return {};
  std::vector<Instance> all(cluster.groups.size(), instance);
  for (const GroupId group : group_ids(cluster))
    set_new_takings(cluster, group, all[group.index()]);
  return all;
}

Outcome<GroupChoice> choose_group(const ScopedCluster& scope, const WantedInstance& wanted,
                                  const EngineOptions& options,
                                  const std::optional<std::vector<GroupId>>& allowed) {
  const Cluster& cluster = *scope.cluster;
  std::vector<GroupId> groups = populated_groups(scope);
  if (allowed) std::erase_if(groups, [&](GroupId group) { return !contains(*allowed, group); });
  std::vector<std::string> messages;
  std::vector<Tried> tried;
  for (const GroupId group : groups) {
    const bool is_connected = has_networks(cluster[group], *wanted.record.instance);
    if (!is_connected && options.is_dedicated) {
      tried.push_back({group, std::unexpected(unconnected("The group ", cluster[group],
                                                          *wanted.record.instance))});
    } else if (!is_connected) {
      messages.push_back(unconnected("group ", cluster[group], *wanted.record.instance));
    } else if (options.is_dedicated) {
      const ScopedCluster part = part_of_scope(scope, group);
      tried.push_back({group, search_nodes(part, part.nodes, wanted, options)});
    } else {
      tried.push_back({group, search_nodes(scope, nodes_of_group(scope, group), wanted, options)});
    }
  }
  for (const Tried& one : tried) messages.push_back(group_text(cluster, one.group, one.outcome));
  if (const auto best = best_of(scope, tried)) {
    return GroupChoice{tried[*best].group, std::move(*tried[*best].outcome), std::move(messages)};
  }
  if (groups.empty() && !options.is_dedicated)
    return std::unexpected(no_groups_text(scope, allowed));
  std::string text = join(messages, ", ");
  for (const Tried& one : tried) {
    if (one.outcome) text += one.outcome->obstacle;
  }
  return std::unexpected(std::move(text));
}

Outcome<GroupChoice> try_group(const ScopedCluster& scope, const WantedInstance& wanted,
                               const EngineOptions& options, GroupId group) {
  const Cluster& cluster = *scope.cluster;
  if (!has_networks(cluster[group], *wanted.record.instance)) {
    return std::unexpected(unconnected("The group ", cluster[group], *wanted.record.instance));
  }
  const ScopedCluster part = part_of_scope(scope, group);
  auto outcome = search_nodes(part, part.nodes, wanted, options);
  if (!outcome) return std::unexpected(outcome.error());
  std::string text = group_text(cluster, group, outcome);
  return GroupChoice{group, std::move(*outcome), {std::move(text)}};
}

Outcome<GroupId> find_group(const Cluster& cluster, const std::string& name) {
  std::vector<GroupId> found =
      filtered(group_ids(cluster), [&](GroupId id) { return is_called(cluster[id], name); });
  if (found.size() == 1) return found.front();
  return std::unexpected("Wrong number of elems found with name " + name);
}

ScopedCluster part_of_scope(const ScopedCluster& scope, GroupId group) {
  ScopedCluster part;
  part.cluster = scope.cluster;
  part.nodes = nodes_of_group(scope, group);
  part.states.assign(scope.states.size(), nullptr);
  for (const NodeId node : part.nodes) part.states[node.index()] = scope.states[node.index()];
  const auto slots = scope.instances.slots();
  for (std::size_t key = 0; key < slots.size(); ++key) {
    if (slots[key].instance && part.has(slots[key].placement.primary))
      part.instances.set(static_cast<std::int32_t>(key), slots[key]);
  }
  return part;
}

NewOnShared::NewOnShared(const ScopedCluster& before, const Record& wanted)
    : before_(&before),
      is_shared_(before.cluster->has_storage && wanted.is_new &&
                 mirroring_of(wanted.instance->disk_template) == Mirroring::External) {
  if (!is_shared_) return;
  taken_ = before;
  for (const NodeId node : before.nodes) {
    take_shared_units((*before.cluster)[node], store_.emplace_back(before[node]), *wanted.instance);
    taken_.states[node.index()] = &store_.back();
  }
}

MaybeRefusal NewOnShared::place(Record& record, NodeId primary, NodeId secondary, bool force,
                                NodeState& state) const {
  if (auto no = place_primary(*before_, record, primary, secondary, force, state)) return no;
  record.is_new = false;
  if (!is_shared_) return std::nullopt;
  return place_primary(taken_, record, primary, secondary, force, state);
}

void NewOnShared::add_others(NodeId node, std::vector<std::pair<NodeId, NodeState>>& states) const {
  if (!is_shared_) return;
  for (const NodeId other : taken_.nodes) {
    if (other != node) states.emplace_back(other, taken_[other]);
  }
}

}  // namespace ballast::ganeti::alloc
