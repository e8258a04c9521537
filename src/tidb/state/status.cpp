// SPDX-License-Identifier: BSD-2-Clause
// What the operator and PD report after the steps.
#include <algorithm>

#include "core/find.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/writers.hpp"
#include "tidb/model/live.hpp"
#include "tidb/state/transition.hpp"

namespace ballast::tidb {
namespace reporting {
namespace {

using doc::Tree;
using operators::patched;

/// The model calls a member after its pod, but the given documents have PD's name for it.
Live with_pd_names(Live live) {
  for (Member& member : live.members) {
    if (member.pd_name.empty()) continue;
    if (live.leader == member.name) live.leader = member.pd_name;
    member.name = member.pd_name;
  }
  return live;
}

/// One TidbCluster of several sees the stores and members of the others as peers.
Live seen_by_part(Live live, const std::string& set_name) {
  for (const Component c : kAllComponents)
    std::erase_if(live.of(c), [&](const LiveSet& set) { return set.name != set_name; });

  const auto statefulsets = mapped(all_sets(live), &LiveSet::statefulset);
  const auto is_peer = [&](const std::string& pod) {
    return std::ranges::count(statefulsets, pod.substr(0, pod.rfind('-'))) == 0;
  };
  for (Store& store : live.stores) store.peer |= is_peer(store.pod);
  for (Member& member : live.members) member.peer |= is_peer(member.name);
  return live;
}

Tree* component_status(Tree& status, const ComponentRow& row) {
  Tree* block =
      row.list_key.empty() ? status.find(row.name) : find_below(status, {row.list_key, row.name});
  return block != nullptr && block->is_map() ? block : nullptr;
}

Tree modelled_status(const Live& live) {
  Tree status = status_of(with_pd_names(live));
  for (auto& [component, block] : status.entries()) {
    for (const std::string_view list : {"stores", "peerStores"}) {
      for (const auto& [id, store] : std::vector(entries_of(block.find(list)))) {
        if (text_at(store, {"state"}) != "Tombstone") continue;
        map_at(block, list).erase(id);
        if (list == "stores") map_at(block, "tombstoneStores").set(id, store);
      }
    }
  }
  return status;
}

/// The operator copies the status and the image of a StatefulSet. `set` is null if that is gone.
void copy_statefulset(const Transition& change, const LiveSet* set, Tree& block) {
  // With several sets in one TidbCluster, the written StatefulSets show the progress alone.
  block.erase("statefulSets");
  Tree* copy = block.find("statefulSet");
  if (set == nullptr || copy == nullptr || !copy->is_map()) {
    block.erase("statefulSet");
    return;
  }

  *copy = next_set_status(change, *set, *copy);
  if (!set->seen) kube::put(*copy, "replicas", set->replicas);
  const LiveSet* old = change.before.find(set->component, set->name);
  if (block.find("image") != nullptr &&
      (!set->seen || old == nullptr || old->spec.image != set->spec.image))
    kube::put(block, "image", set->spec.image);
}

Tree tidb_cluster_status(const Transition& change, const std::string& name, const Tree& given) {
  const ClusterSpec& cluster = change.after.desired;
  const bool has_parts = cluster.form == Form::Hetero;
  const std::string set_name = has_parts && name != cluster.name ? name : std::string(kDefaultSet);
  const auto status_in = [&](const Live& live) {
    return modelled_status(has_parts ? seen_by_part(live, set_name) : live);
  };
  Tree status = patched(given, status_in(change.before), status_in(change.after.live));

  for (const ComponentRow& row : kComponentTable) {
    const LiveSet* set = change.after.live.find(row.component, set_name);
    if (set != nullptr && set->is_replacing) map_at(status, row.name);
    Tree* block = component_status(status, row);
    if (block == nullptr) continue;
    copy_statefulset(change, set, *block);
    block->erase("volReplaceInProgress");
    if (set != nullptr && set->is_replacing)
      block->set("volReplaceInProgress", Tree::boolean(true));

    const Tree& old = value_at(given, {row.name});
    const bool lists_peers =
        old.find("peerStores") != nullptr || old.find("peerMembers") != nullptr;
    const bool is_of_other_part = set_name != kDefaultSet && set == nullptr &&
                                  change.before.find(row.component, set_name) == nullptr;
    if (is_of_other_part && !lists_peers) status.erase(row.name);
  }
  return status;
}

bool has_settled(const Live& live, const ClusterSpec& desired) {
  const auto is_settled = [&](const LiveSet& set) {
    const SetSpec* spec = desired.find(set.component, set.name);
    return spec != nullptr && spec->replicas == set.replicas &&
           spec->storage_bytes == set.spec.storage_bytes && !set.rolling() && !set.is_replacing &&
           std::ranges::all_of(set.pods, &LivePod::ready);
  };
  return std::ranges::all_of(all_sets(live), is_settled) &&
         std::ranges::none_of(live.stores, has_failed, &Store::state) &&
         std::ranges::all_of(live.members, &Member::healthy);
}

void set_condition(Tree& holder, std::string_view type, std::string_view value) {
  if (!value_at(holder, {"conditions"}).is_list()) return;
  for (Tree& condition : holder.find("conditions")->items()) {
    if (text_at(condition, {"type"}) != type || text_at(condition, {"status"}) == value) continue;
    kube::put(condition, "status", value);
    erase_keys(&condition, "message reason");
  }
}

/// A condition ends only if the model shows a cause for it, and the steps have removed that cause.
void end_conditions(const Transition& change, Tree& status) {
  const Input& after = change.after;
  if (!after.current || has_settled(change.before, *after.current) ||
      !has_settled(after.live, after.desired))
    return;
  for (const char* type : {"Ready", "Synced"}) set_condition(status, type, "True");
  for (auto& [component, block] : status.entries())
    set_condition(block, "ComponentVolumeResizing", "False");
}

/// A store that has joined or come back reports as recently as the others.
void add_heartbeats(const Live& before, const Tree& given, Tree& response) {
  std::optional<Time> newest;
  for (const Tree& item : items_of(given.find("stores")))
    newest = std::max(newest, kube::parse_time(text_at(item, {"status", "last_heartbeat_ts"})));

  std::set<std::string> were_up;
  for (const Store& store : before.stores) {
    if (store.state == StoreState::Up) were_up.insert(std::to_string(store.id));
  }
  for (Tree& item : response.find("stores")->items()) {
    if (text_at(item, {"store", "state_name"}) == "Up" &&
        !were_up.contains(text_at(item, {"store", "id"})))
      kube::put_time(map_at(item, "status"), "last_heartbeat_ts", newest);
  }
}

/// PD forgets the limits of a removed store, and gives a new one its default.
void follow_stores(const Transition& change, Tree* limits) {
  if (entries_of(limits).empty() || limits->entries().front().second.find("add-peer") == nullptr)
    return;
  const Tree per_minute = Tree::integer(15);
  for (const Store& store : change.before.stores) {
    if (!contains(change.after.live.stores, store.id, &Store::id))
      limits->erase(std::to_string(store.id));
  }
  for (const Store& store : change.after.live.stores) {
    if (store.id != 0 && !store.tiflash && !contains(change.before.stores, store.id, &Store::id))
      limits->set(std::to_string(store.id),
                  Tree::map({{"add-peer", per_minute}, {"remove-peer", per_minute}}));
  }
}

std::vector<Tree> next_config(const Transition& change) {
  Tree config = Tree::map();
  for (const Tree& response : change.source.responses) {
    if (response.find("replication") != nullptr) config = doc::merged(config, response);
  }
  config = doc::merged(config, pd_config_of(change.after.live).value_or(Tree::map()));
  if (change.after.live.placement_rules_off)
    kube::put(map_at(config, "replication"), "enable-placement-rules", "false");

  follow_stores(change, find_below(config, {"schedule", "store-limit"}));
  if (config.entries().empty()) return {};
  return {config};
}

}  // namespace
}  // namespace reporting

doc::Tree next_set_status(const Transition& change, const LiveSet& set, const doc::Tree& given) {
  const auto ready_pods = [](const LiveSet& state) -> std::int64_t {
    return std::ranges::count_if(state.pods, &LivePod::ready);
  };
  const LiveSet* old = change.before.find(set.component, set.name);
  // Without a list of pods, only this count shows that some are not Ready.
  std::int64_t unseen_failures = 0;
  if (old != nullptr && old->ready_replicas >= 0 && !change.before.pods_known)
    unseen_failures = std::max<std::int64_t>(0, ready_pods(*old) - old->ready_replicas.value_or(0));

  const auto counts_of = [&](const LiveSet& state) {
    doc::Tree status = group_status_of(state);
    if (given.find("readyReplicas") != nullptr)
      kube::put(status, "readyReplicas",
                std::max<std::int64_t>(0, ready_pods(state) - unseen_failures));
    if (given.find("availableReplicas") != nullptr)
      kube::put(status, "availableReplicas", ready_pods(state));
    if (given.find("currentReplicas") != nullptr)
      kube::put(status, "currentReplicas",
                std::ranges::count(state.pods, !state.rolling(), &LivePod::updated));
    return status;
  };
  return operators::patched(given, old == nullptr ? doc::Tree() : counts_of(*old), counts_of(set));
}

doc::Tree next_status(const Transition& change, const doc::Tree& resource) {
  doc::Tree status = value_at(or_null(counterpart(change.current, resource)), {"status"});
  const std::string name = object_name_of(resource);
  if (change.after.desired.form != Form::Groups)
    status = reporting::tidb_cluster_status(change, name, status);

  for (const LiveSet& group : all_sets(change.after.live)) {
    if (group.name != name || row_of(group.component).group_kind != kind_of_object(resource))
      continue;
    const doc::Tree given = std::exchange(status, next_set_status(change, group, status));
    if (status != given && given.find("observedGeneration") != nullptr)
      kube::put(status, "observedGeneration",
                value_at(resource, {"metadata", "generation"}).as_int());
  }

  if (status.is_map()) reporting::end_conditions(change, status);
  return status;
}

void write_pd_files(const Transition& change, operators::NextState& state) {
  using doc::Tree;
  const auto add_file = [&](const char* name, const std::vector<Tree>& responses) {
    const auto line_of = [](const Tree& response) { return doc::emit_json(response) + "\n"; };
    if (!responses.empty()) state.files.emplace_back(name, joined(responses, "", line_of));
  };
  const Live before = reporting::with_pd_names(change.before);
  const Live after = reporting::with_pd_names(change.after.live);

  std::vector<Tree> stores;
  std::vector<Tree> members;
  std::vector<Tree> health;
  for (const Tree& given : change.source.responses) {
    const auto next = [&](auto response_of) {
      return operators::patched(given, response_of(before).value_or(Tree()),
                                response_of(after).value_or(given));
    };
    if (value_at(given, {"stores"}).is_list()) {
      reporting::add_heartbeats(before, given, stores.emplace_back(next(pd_stores_of)));
    } else if (value_at(given, {"members"}).is_list()) {
      Tree& response = members.emplace_back(next(pd_members_of));
      const Tree* leader = item_named(response.find("members"), after.leader);
      if (leader != nullptr && !after.leader.empty() && before.leader != after.leader)
        response.set("leader", *leader);
    } else if (!given.items().empty() && given.items().front().find("health") != nullptr) {
      // A suspended PD has no member that could respond.
      if (!after.members.empty()) health.push_back(next(pd_health_of));
    }
  }

  // Scripts name these files even if only the TidbCluster's status listed the stores and members.
  if (auto copy = pd_stores_of(after); copy && stores.empty())
    stores.emplace_back(*copy).set(operators::kCopiedFromStatus, Tree::boolean(true));
  if (auto copy = pd_members_of(after); copy && members.empty()) members.push_back(*copy);
  if (auto copy = pd_health_of(after); copy && health.empty()) health.push_back(*copy);

  std::vector<Tree> scheduling = pd_scheduling_of(after).documents;
  for (Tree& response : scheduling) reporting::follow_stores(change, &response);
  std::erase(scheduling, Tree::map());

  add_file("pd-store.json", stores);
  add_file("pd-member.json", members);
  add_file("pd-health.json", health);
  add_file("pd-config.json", reporting::next_config(change));
  add_file("pd-rules.json", scheduling);
}

}  // namespace ballast::tidb
