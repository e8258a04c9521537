// SPDX-License-Identifier: BSD-2-Clause
// The rules of the replay for operators v1 and v2.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "tidb/checks/replay.hpp"

namespace ballast::tidb {
namespace {

struct Tally {
  std::int64_t updated = 0;
  std::int64_t outdated = 0;
  std::int64_t marked = 0;        // to be deleted at the end
  std::int64_t offline = 0;       // stores on their way out
  std::int64_t away = 0;          // new, or restarted while they were well, in this phase
  std::set<std::string> known;    // names of instances, where they are known
  std::set<std::string> broken;   // not running at the start
  std::set<std::string> leaving;  // marked or offline, by name
  bool changes = false;           // its template
  bool reloads = false;           // its instances are updated in place, which has no steps
  bool told = false;
};

class GroupRules final : public Rules {
 public:
  GroupRules(const Input& input, const Outcome& outcome) : Rules(input, outcome) {
    for (const Component c : kAllComponents) {
      for (const LiveSet& live : input.live.of(c)) {
        Tally& group = groups_[{c, live.name}];
        const SetSpec* spec = input.desired.find(c, live.name);
        group.changes = spec != nullptr && !restart_fields(live.spec, *spec).empty();
        group.reloads = spec != nullptr && is_reloaded(live.spec, *spec);
        for (const LivePod& pod : live.pods) {
          const Store* store = input.live.store_of(c, pod.name);
          const bool offline = store != nullptr && store->state == StoreState::Offline;
          const bool updated = group.changes ? pod.has_wished : pod.updated;
          const bool marked =
              pod.marked || (store != nullptr && store->state == StoreState::Tombstone);
          ++(marked    ? group.marked
             : offline ? group.offline
             : updated ? group.updated
                       : group.outdated);
          if (marked || offline) group.leaving.insert(pod.name);
          if (!pod.running) group.broken.insert(pod.name);
          if (!pod.name.ends_with('?')) group.known.insert(pod.name);
        }
      }
    }
    for (const Member& member : input.live.members) members_[member.name].push_back(member.healthy);
    for (const Store& store : input.live.stores) {
      if (!store.tiflash && store.state != StoreState::Tombstone)
        stores_[store.pod].push_back(store.state == StoreState::Up);
    }
  }

 private:
  using Key = std::pair<Component, std::string>;
  /// By name; those of instances without a known name are told apart by nothing else.
  using Standing = std::map<std::string, std::vector<bool>>;

  void take(const Line& step) override {
    if (step.phase < phase_) return breaks("its phase has passed");
    if (step.phase > phase_) {
      phase_ = step.phase;
      for (auto& [key, group] : groups_) group.away = 0;
      away_ = 0;
    }
    if (!step.component) return;
    const Key key{*step.component, step.set};
    const bool moves = is_scaling(step) || step.action == Action::MarkInstance ||
                       step.action == Action::RestartPod;
    if (step.action == Action::CreateStatefulSet) return create(key);
    const auto found = groups_.find(key);
    if (!moves && step.action != Action::DeleteStatefulSet && step.action != Action::UpdateTemplate)
      return;
    if (found == groups_.end()) return breaks("the group does not exist");
    Tally& group = found->second;
    if (step.is_by_hand && is_scaling(step)) return replace(key, group, step);
    if (step.action == Action::UpdateTemplate) group.told = true;
    if (step.action == Action::ScaleOut) out(key, group, step);
    if (step.action == Action::ScaleIn) in(key, group, step);
    if (step.action == Action::MarkInstance) mark(group, step);
    if (step.action == Action::RestartPod) restart(key, group, step);
    if (step.action == Action::DeleteStatefulSet) {
      if (existing(group) > 0) return breaks("the group still has instances");
      groups_.erase(found);
    }
  }

  void create(const Key& key) {
    const SetSpec* spec = input_.desired.find(key.first, key.second);
    if (spec == nullptr || groups_.contains(key)) return breaks("the group is not new");
    groups_[key].updated = spec->replicas;
    for (std::int64_t i = 0; i < spec->replicas; ++i) join(key, spec->statefulset + "-??????");
  }

  void join(const Key& key, const std::string& name) {
    if (is_member(key.first)) members_[name].push_back(true);
    if (holds_regions(key.first)) stores_[name].push_back(true);
  }

  void out(const Key& key, Tally& group, const Line& step) {
    const SetSpec* spec = input_.desired.find(key.first, key.second);
    if (spec == nullptr) return breaks("a group that is not desired grows");
    if (step.replicas_before != existing(group)) return breaks("the replica counts do not match");
    ++group.away;
    if (group.offline > 0) {
      --group.offline;
      ++group.updated;
      group.leaving.erase(step.object);
      return join(key, step.object);
    }
    const std::int64_t total = group.updated + group.outdated;
    const std::int64_t surge =
        row_of(key.first).surges ? std::max<std::int64_t>(1, spec->max_surge) : 0;
    if (total + 1 > spec->replicas + std::min(surge, group.reloads ? total : group.outdated))
      return breaks("there are more instances than desired plus the surge");
    if (group.changes && !group.told) return breaks("the new template is not written yet");
    ++group.updated;
    join(key, step.object);
  }

  /// The user can delete any instance, and the group then creates an up-to-date one.
  void replace(const Key& key, Tally& group, const Line& step) {
    if (step.replicas_before != existing(group)) return breaks("the replica counts do not match");
    if (step.action == Action::ScaleOut) {
      group.updated += step.replicas_after - step.replicas_before;
      if (step.replicas_after == step.replicas_before) members_.erase(step.object);
      return join(key, step.object);
    }
    if (group.known.erase(step.object) == 0) return breaks("the instance does not exist");
    if (group.leaving.contains(step.object)) {
      --(group.marked > 0 ? group.marked : group.offline);
    } else {
      --(group.outdated > 0 ? group.outdated : group.updated);
    }
    leave_database(key, step.object);
  }

  static std::int64_t existing(const Tally& group) {
    return group.updated + group.outdated + group.marked + group.offline;
  }

  void mark(Tally& group, const Line& step) {
    std::int64_t& outdated = group.reloads && group.outdated == 0 ? group.updated : group.outdated;
    if (outdated == 0) return breaks("nothing outdated is left to mark");
    --outdated;
    ++group.marked;
    group.leaving.insert(step.object);
  }

  /// The peer that leaves, and whether it was well: the named one, else one of the group.
  bool leave(Standing& peers, const Key& key, const std::string& name) {
    auto found = peers.find(name);
    if (found == peers.end()) {
      const SetSpec* spec = input_.desired.find(key.first, key.second);
      const LiveSet* live = input_.live.find(key.first, key.second);
      const std::string prefix = (spec != nullptr ? spec->statefulset : live->statefulset) + "-";
      found = std::ranges::find_if(peers, [&](const auto& peer) {
        return peer.first.starts_with(prefix) && peer.second.back();
      });
    }
    if (found == peers.end()) return false;
    const bool well = found->second.back();
    found->second.pop_back();
    if (found->second.empty()) peers.erase(found);
    return well;
  }

  static std::int64_t well(const Standing& peers) {
    return sum_of(peers, [](const auto& peer) { return std::ranges::count(peer.second, true); });
  }

  static std::int64_t all(const Standing& peers) {
    return sum_of(peers, [](const auto& peer) { return std::ssize(peer.second); });
  }

  void in(const Key& key, Tally& group, const Line& step) {
    const SetSpec* spec = input_.desired.find(key.first, key.second);
    const std::int64_t wished = spec == nullptr ? 0 : spec->replicas;
    if (step.replicas_before != existing(group)) return breaks("the replica counts do not match");
    const bool known = !step.object.ends_with('?');
    if (known && group.known.erase(step.object) == 0) return breaks("the instance does not exist");
    if (group.leaving.contains(step.object) && group.marked + group.offline > 0) {
      if (group.outdated > 0)
        return breaks("a marked instance is removed before the rollout has finished");
      --(group.marked > 0 ? group.marked : group.offline);
    } else {
      if (group.updated <= wished) return breaks("a desired instance is removed");
      --group.updated;
    }
    leave_database(key, step.object);
  }

  void leave_database(const Key& key, const std::string& pod) {
    if (is_member(key.first)) {
      leave(members_, key, pod);
      require_majority(well(members_) - away_, all(members_));
    }
    if (holds_regions(key.first)) {
      leave(stores_, key, pod);
      require_stores(well(stores_));
    }
  }

  void restart(const Key& key, Tally& group, const Line& step) {
    if (group.outdated == 0) return breaks("nothing is outdated");
    if (group.changes && !group.told) return breaks("the new template is not written yet");
    if (!group.broken.contains(step.object)) {
      const SetSpec* spec = input_.desired.find(key.first, key.second);
      const std::int64_t least =
          (spec == nullptr ? 0 : spec->replicas) - (row_of(key.first).surges ? 0 : 1);
      if (group.updated + group.outdated - group.away <= least)
        return breaks("too few instances stay available");
      ++group.away;
    }
    group.broken.erase(step.object);
    --group.outdated;
    ++group.updated;
    if (holds_regions(key.first)) {
      const auto store = stores_.find(step.object);
      if (store != stores_.end()) store->second.assign(store->second.size(), true);
    }
    if (!is_member(key.first)) return;
    const bool was_well = leave(members_, key, step.object);
    if (was_well && all(members_) + 1 >= 3)
      require_majority(well(members_) - away_, all(members_) + 1);
    if (was_well) ++away_;
    members_[step.object].push_back(true);
  }

  [[nodiscard]] std::string end() const override {
    for (const Component c : kAllComponents) {
      if (!input_.desired.given_of(c)) continue;
      for (const SetSpec& spec : input_.desired.of(c)) {
        const auto found = groups_.find({c, spec.name});
        if (found == groups_.end()) return fmt::format("{} is missing", spec.name);
        if (found->second.updated != spec.replicas || existing(found->second) != spec.replicas)
          return fmt::format("{} differs from the desired state", spec.name);
      }
      for (const auto& [key, group] : groups_) {
        if (key.first == c && input_.desired.find(c, key.second) == nullptr)
          return fmt::format("{} still exists", key.second);
      }
    }
    return {};
  }

  std::map<Key, Tally> groups_;
  Standing members_;
  Standing stores_;
  int phase_ = 0;
  std::int64_t away_ = 0;
};

}  // namespace

std::unique_ptr<Rules> group_rules(const Input& input, const Outcome& outcome) {
  return std::make_unique<GroupRules>(input, outcome);
}

namespace {

struct SetState {
  std::string statefulset;
  std::set<std::int64_t> pods;
  std::set<std::int64_t> updated;
  std::int64_t records = 0;
  bool template_sent = false;
  /// The desired template is the current revision, so a new pod is up to date at any partition.
  bool is_rollback = false;
  std::optional<std::int64_t> deleted{};  ///< the pod that is about to get new volumes
};

/// With updateStrategy OnDelete, pods stay outdated until someone deletes them.
bool restarts_by_hand(const SetSpec* spec, const LiveSet* live) {
  return (spec != nullptr && spec->on_delete) ||
         (live != nullptr && !live->rolling_update && row_of(live->component).has_partition);
}

bool is_current(const LiveSet& live, const std::string& revision) {
  return !revision.empty() && revision == live.current_revision;
}

class SetRules final : public Rules {
 public:
  SetRules(const Input& input, const Outcome& outcome) : Rules(input, outcome) {
    for (const LiveSet& live : all_sets(input.live)) {
      SetState& state = sets_[{live.component, live.name}];
      state.statefulset = live.statefulset;
      for (const LivePod& pod : live.pods) {
        state.pods.insert(pod.ordinal);
        if (pod.updated) state.updated.insert(pod.ordinal);
      }
      state.records = live.failover_pods(input.options.profile);
      state.is_rollback = is_current(live, live.update_revision);
    }
    for (const Member& member : input.live.members) members_[member.name] = member.healthy;
    for (const Store& store : input.live.stores) {
      if (!store.tiflash && store.state != StoreState::Tombstone) {
        up_[store.pod] = store.state == StoreState::Up;
      }
    }
  }

 private:
  bool v16() const { return input_.options.profile == Profile::V16; }
  void take(const Line& step) override {
    if (!step.component || step.set.empty()) return;
    const std::pair key{*step.component, step.set};
    const Action action = step.action;
    if (action == Action::CreateStatefulSet) return create(key, step);
    if (action == Action::RestartPod) return restart(key, step);
    // In v1.6, the record of a PD member adds a pod only once the member is replaced.
    const Action recording =
        is_member(key.first) && v16() ? Action::FailoverReplace : Action::FailoverMark;
    if (action == recording) ++sets_[key].records;
    if (action == Action::FailoverReplace) members_[step.object] = true;
    if (action == Action::FailoverClear)
      sets_[key].records = std::max<std::int64_t>(0, sets_[key].records - step.count);
    if (action == Action::Wait) return well(step.object);
    if (action != Action::DeleteStatefulSet && action != Action::ScaleOut &&
        action != Action::ScaleIn && action != Action::UpdateTemplate)
      return;
    if (!sets_.contains(key)) return breaks("the set does not exist");
    SetState& state = sets_[key];
    const SetSpec* spec = input_.desired.find(key.first, key.second);
    if (action == Action::DeleteStatefulSet) return remove_set(key, spec, step);
    if (step.replaces_volumes) return replace(key, state, spec, step);
    if (action == Action::UpdateTemplate) return update(key, state, spec, step);
    if (action == Action::ScaleOut && spec == nullptr)
      return breaks("a set that is not desired grows");
    if (step.replicas_before != std::ssize(state.pods))
      return breaks("the replica counts do not match");
    return action == Action::ScaleOut ? out(key, state, spec, step) : in(key, state, spec, step);
  }

  using Key = std::pair<Component, std::string>;

  void well(const std::string& pod) {
    if (const auto member = members_.find(pod); member != members_.end()) member->second = true;
    if (const auto store = up_.find(pod); store != up_.end()) store->second = true;
  }

  void join(const Key& key, const std::string& pod) {
    if (is_member(key.first)) members_[pod] = true;
    if (holds_regions(key.first)) up_[pod] = true;
  }

  void create(const Key& key, const Line& step) {
    if (sets_.contains(key)) return breaks("the set already exists");
    const SetSpec* spec = input_.desired.find(key.first, key.second);
    if (spec == nullptr) return breaks("the set is not desired");
    SetState& state = sets_[key];
    state.statefulset = spec->statefulset;
    const bool resumed = input_.live.suspended_of(key.first);
    const std::int64_t replicas = input_.options.ramp && !resumed ? 0 : spec->replicas;
    for (const std::int64_t ordinal : ordinals(replicas, spec->slots)) {
      state.pods.insert(ordinal);
      state.updated.insert(ordinal);
      join(key, pod_name(state.statefulset, ordinal));
    }
    if (step.object != state.statefulset) breaks("it has another name");
  }

  void remove_set(const Key& key, const SetSpec* spec, const Line& step) {
    const bool suspended = spec != nullptr && spec->suspended && step.reason_code == "SUSPENDED";
    if (!sets_[key].pods.empty() && !suspended) return breaks("the set still has pods");
    sets_.erase(key);
  }

  void out(const Key& key, SetState& state, const SetSpec* spec, const Line& step) {
    const bool rolls = v16() && row_of(key.first).has_partition && !state.is_rollback &&
                       state.updated != state.pods;
    if (!state.pods.insert(step.ordinal).second) return breaks("the pod already exists");
    for (const std::int64_t o : ordinals(spec->replicas + state.records, spec->slots)) {
      if (o < step.ordinal && !state.pods.contains(o))
        return breaks("a lower ordinal is still missing");
    }
    const LiveSet* live = input_.live.find(key.first, key.second);
    const bool old_template =
        live != nullptr && !state.template_sent && !restart_fields(live->spec, *spec).empty();
    if (!old_template && !rolls) state.updated.insert(step.ordinal);
    join(key, step.object);
  }

  void in(const Key& key, SetState& state, const SetSpec* spec, const Line& step) {
    if (!state.pods.contains(step.ordinal)) return breaks("the pod does not exist");
    if (is_member(key.first) && !step.forced && members_.erase(step.object) > 0)
      require_majority(healthy(members_), std::ssize(members_));
    if (holds_regions(key.first)) {
      up_.erase(step.object);
      if (!v16() || input_.live.bootstrapped) require_stores(healthy(up_));
    }
    state.pods.erase(step.ordinal);
    state.updated.erase(step.ordinal);
    if (spec == nullptr) return;
    const auto stay = ordinals(spec->replicas + state.records, spec->slots);
    if (std::ranges::binary_search(stay, step.ordinal)) return breaks("a desired pod is removed");
  }

  /// The StatefulSet keeps its ordinals while it, or one pod after another, is recreated.
  void replace(const Key& key, SetState& state, const SetSpec* spec, const Line& step) {
    const LiveSet* live = input_.live.find(key.first, key.second);
    if (spec == nullptr || live == nullptr) return breaks("the set has no volumes to replace");
    if (step.action == Action::UpdateTemplate) {
      if (!restart_fields(live->spec, *spec).empty()) update(key, state, spec, step);
      return;
    }
    if (!state.pods.contains(step.ordinal)) return breaks("the pod does not exist");

    if (step.action == Action::ScaleOut) {
      if (state.deleted ? state.deleted != step.ordinal : !live->is_replacing && !step.is_by_hand)
        return breaks("the pod was not deleted");
      state.deleted.reset();
      state.updated.insert(step.ordinal);
      return join(key, step.object);
    }
    if (state.deleted) return breaks("another pod is still being replaced");
    state.deleted = step.ordinal;
    if (members_.erase(step.object) > 0) require_majority(healthy(members_), std::ssize(members_));
    if (up_.erase(step.object) > 0) require_stores(healthy(up_));
  }

  static std::int64_t healthy(const std::map<std::string, bool>& peers) {
    return std::ranges::count_if(peers, [](const auto& peer) { return peer.second; });
  }

  void update(const Key& key, SetState& state, const SetSpec* spec, const Line& step) {
    state.updated.clear();
    state.template_sent = true;
    state.is_rollback = false;
    const LiveSet* live = input_.live.find(key.first, key.second);
    for (const std::int64_t ordinal : state.pods) {
      const LivePod* pod = live == nullptr ? nullptr : live->pod(ordinal);
      if (pod == nullptr || !pod->has_wished) continue;
      state.updated.insert(ordinal);
      if (is_current(*live, pod->revision)) state.is_rollback = true;
    }
    if (!step.forced && !restarts_by_hand(spec, live)) return;
    state.updated = state.pods;
    if (step.forced) {
      for (auto& [name, is_well] : members_) is_well = true;
    }
  }

  void restart(const Key& key, const Line& step) {
    const auto found = sets_.find(key);
    if (found == sets_.end() || !found->second.pods.contains(step.ordinal))
      return breaks("the pod does not exist");
    for (const std::int64_t other : found->second.pods) {
      if (other > step.ordinal && !found->second.updated.contains(other)) {
        return breaks("a higher ordinal is still outdated");
      }
    }
    if (is_member(key.first) && members_.size() >= 3 && safe() && members_[step.object])
      require_majority(healthy(members_) - 1, std::ssize(members_));
    found->second.updated.insert(step.ordinal);
    well(step.object);
  }

  [[nodiscard]] std::string end() const override {
    for (const Component c : kAllComponents) {
      if (!input_.desired.given_of(c)) continue;
      if (std::ranges::any_of(input_.desired.of(c), &SetSpec::suspended)) {
        const bool left = std::ranges::any_of(input_.desired.of(c), [&](const SetSpec& spec) {
          return spec.suspended && sets_.contains({c, spec.name});
        });
        if (left) return fmt::format("{} should be suspended but still runs", name_of(c));
        continue;
      }
      for (const SetSpec& spec : input_.desired.of(c)) {
        const auto found = sets_.find({c, spec.name});
        if (found == sets_.end()) return fmt::format("{} is missing", spec.statefulset);
        const SetState& state = found->second;
        const auto wanted = ordinals(spec.replicas + state.records, spec.slots);
        if (state.deleted || !std::ranges::equal(wanted, state.pods))
          return fmt::format("the pods of {} differ from the desired ones", spec.statefulset);
        if ((spec.replicas > 0 || row_of(c).upgrades_when_empty) && state.updated != state.pods) {
          const LiveSet* live = input_.live.find(c, spec.name);
          const bool wanted_update =
              live != nullptr && (!restart_fields(live->spec, spec).empty() ||
                                  (live->rolling() && !restarts_by_hand(&spec, live)));
          if (wanted_update) return fmt::format("{} has outdated pods", spec.statefulset);
        }
      }
      for (const auto& [key, state] : sets_) {
        if (key.first == c && input_.desired.find(c, key.second) == nullptr) {
          return fmt::format("{} still exists", state.statefulset);
        }
      }
    }
    return {};
  }

  std::map<Key, SetState> sets_;
  std::map<std::string, bool> members_;
  std::map<std::string, bool> up_;
};

}  // namespace

std::unique_ptr<Rules> set_rules(const Input& input, const Outcome& outcome) {
  return std::make_unique<SetRules>(input, outcome);
}

}  // namespace ballast::tidb
