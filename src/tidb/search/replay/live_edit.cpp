// SPDX-License-Identifier: BSD-2-Clause
#include "live_edit.hpp"

#include "ballast/core/find.hpp"
#include "ballast/tidb/search/basis/wellness.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

LiveEdit::LiveEdit(Live& live, bool named) : live_(live), named_(named) {
  for (const Store& store : live.stores) next_store_ = std::max(next_store_, store.id + 1);
  for (const Member& member : live.members) next_member_ = std::max(next_member_, member.id + 1);
}

LivePod LiveEdit::fresh(const LiveSet& set, const std::string& name, std::int64_t ordinal) {
  LivePod pod;
  pod.name = name;
  while (!named_ && (pod.name.ends_with('?') || contains(set.pods, pod.name, &LivePod::name)))
    pod.name = fmt::format("{}-n{:05}", set.statefulset, ++names_);
  pod.ordinal = ordinal;
  pod.revision = set.update_revision;
  pod.image = set.spec.image;
  return pod;
}

void LiveEdit::name_all(LiveSet& set) {
  if (named_) return;
  for (LivePod& pod : set.pods) {
    if (!pod.name.ends_with('?')) continue;
    const std::string unknown = pod.name;
    pod.name = fresh(set, unknown, 0).name;
    if (Store* store = find_by(live_.stores, unknown, &Store::pod)) store->pod = pod.name;
    if (Member* member = live_.member_of(unknown)) member->name = pod.name;
  }
}

void LiveEdit::join(Component component, const std::string& pod) {
  if (row_of(component).is_store()) {
    Store& store = live_.add_store(component, pod);
    if (live_.stores_known) store.id = next_store_++;
  }
  if (row_of(component).is_member() && live_.member_of(pod) == nullptr) {
    Member& member = live_.members.emplace_back();
    member.name = pod;
    if (live_.members_known) member.id = next_member_++;
    std::ranges::sort(live_.members, {}, &Member::name);
  }
}

void LiveEdit::leave(Component component, const std::string& pod, bool forgotten) {
  std::erase_if(live_.members, [&](const Member& m) { return m.name == pod; });
  if (live_.leader == pod) live_.leader.clear();
  if (Store* store = live_.store_of(component, pod)) store->state = StoreState::Tombstone;
  if (forgotten) std::erase_if(live_.stores, [&](const Store& s) { return s.pod == pod; });
}

void LiveEdit::make_well(const LiveSet& set, LivePod& pod) {
  make_pod_well(pod);
  if (Member* member = live_.member_of(pod.name)) member->healthy = true;
  Store* store = live_.store_of(set.component, pod.name);
  if (store == nullptr || store->state == StoreState::Tombstone ||
      store->state == StoreState::Offline)
    return;
  store->state = StoreState::Up;
  store->leaders_before.reset();
}

Claim& LiveEdit::claim_named(const std::string& name) {
  const auto place = std::ranges::lower_bound(live_.claims, name, {}, &Claim::name);
  if (place != live_.claims.end() && place->name == name) return *place;
  Claim claim;
  claim.name = name;
  return *live_.claims.insert(place, std::move(claim));
}

void LiveEdit::mark_claim(const std::string& name, const std::string& pod) {
  Claim& claim = claim_named(name);
  claim.deferred = true;
  if (claim.pod.empty()) claim.pod = pod;
}

LivePod* LiveEdit::instance(LiveSet& set, const std::string& name, bool leaves) {
  if (LivePod* named = find_by(set.pods, name, &LivePod::name)) return named;
  if (!name.ends_with('?') || set.pods.empty()) return nullptr;
  if (!leaves)
    return find_where(set.pods, [](const LivePod& p) { return !p.updated && !p.marked; });
  LivePod* marked = find_by(set.pods, true, &LivePod::marked);
  return marked != nullptr ? marked : &set.pods.front();
}

void LiveEdit::finish_rolling(LiveSet& set) {
  // A pod that is not ready keeps the StatefulSet from calling its update complete.
  if (!std::ranges::all_of(set.pods, [](const LivePod& p) { return p.updated && p.ready; })) return;
  set.current_revision = set.update_revision;
  set.generation_pending = false;
}

}  // namespace ballast::tidb
