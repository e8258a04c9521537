// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/model/live.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/tidb/model/names.hpp"

#include <algorithm>
#include <cassert>

namespace ballast::tidb {

namespace {

/// In the order of StoreState.
constexpr auto kStates =
    std::to_array<std::string_view>({"Up", "Disconnected", "Down", "Offline", "Tombstone"});

/// Pod names share a long prefix, so the last two characters tell most of them apart much sooner.
bool is_same_pod(std::string_view a, std::string_view b) {
  return a.size() == b.size() && (a.size() < 2 || a.ends_with({b.data() + b.size() - 2, 2})) &&
         a == b;
}

/// The store that counts for a pod: a live one before a tombstone of its predecessor.
template <class Stores>
auto* best_store(Stores& stores, std::string_view pod, Membership kind = Membership::TikvStore) {
  decltype(&*stores.begin()) best = nullptr;
  for (auto& store : stores) {
    if (!is_same_pod(store.pod, pod) ||
        kind != (store.tiflash ? Membership::TiflashStore : Membership::TikvStore))
      continue;
    best = &store;
    if (store.state != StoreState::Tombstone) break;
  }
  return best;
}

}  // namespace

std::string_view name_of(StoreState state) { return kStates[static_cast<std::size_t>(state)]; }

std::optional<StoreState> store_state_named(std::string_view name) {
  const auto* const found = std::ranges::find(kStates, name);
  if (found == kStates.end()) return std::nullopt;
  return static_cast<StoreState>(found - kStates.begin());
}

bool adds_pod(const Failure& failure, Component component, Profile profile) {
  return row_of(component).membership != Membership::PdMember || profile != Profile::V16 ||
         failure.member_deleted;
}

void LivePod::mark_ready() {
  scheduled = running = ready = healthy = true;
  waiting_reason.clear();
}

LivePod* LiveSet::pod(std::int64_t ordinal) { return find_by(pods, ordinal, &LivePod::ordinal); }
const LivePod* LiveSet::pod(std::int64_t ordinal) const {
  return find_by(pods, ordinal, &LivePod::ordinal);
}

bool LiveSet::rolling() const {
  const bool has_two_revisions =
      !current_revision.empty() && !update_revision.empty() && current_revision != update_revision;
  return has_two_revisions || generation_pending || !std::ranges::all_of(pods, &LivePod::updated);
}

bool LiveSet::gives_old_template() const {
  if (!row_of(component).has_partition) return false;
  if (!current_revision.empty() && !update_revision.empty())
    return current_revision != update_revision;
  return !std::ranges::all_of(pods, &LivePod::updated);
}

std::int64_t LiveSet::failover_pods(Profile profile) const {
  return std::ranges::count_if(
      failures, [&](const Failure& one) { return adds_pod(one, component, profile); });
}

LivePod& LiveSet::add_pod(LivePod pod, const SetSpec& desired, Profile profile) {
  const bool is_old =
      profile == Profile::V16 ? gives_old_template() : rolling() && pod.ordinal < partition;
  pod.updated = restart_fields(spec, desired).empty() && !is_old;
  const auto place = std::ranges::lower_bound(pods, pod.ordinal, {}, &LivePod::ordinal);
  LivePod& added = *pods.insert(place, std::move(pod));
  replicas = std::ssize(pods);
  reset_partition(profile);
  return added;
}

void LiveSet::reset_partition(Profile profile) {
  if (profile == Profile::V16 && partition && row_of(component).has_partition)
    partition = std::ssize(pods) + std::ssize(spec.slots);
}

LiveSet& Live::add_set(const SetSpec& spec) {
  LiveSet& set = of(spec.component).emplace_back();
  set.component = spec.component;
  set.name = spec.name;
  set.statefulset = spec.statefulset;
  set.spec = spec;
  return set;
}

LiveSet* Live::find(Component component, std::string_view set) {
  return find_by(of(component), set, &LiveSet::name);
}
const LiveSet* Live::find(Component component, std::string_view set) const {
  return find_by(of(component), set, &LiveSet::name);
}
Store* Live::store_of(std::string_view pod) { return best_store(stores, pod); }
const Store* Live::store_of(std::string_view pod) const { return best_store(stores, pod); }
Store* Live::store_of(Component component, std::string_view pod) {
  return best_store(stores, pod, row_of(component).membership);
}

const Store* Live::store_of(Component component, std::string_view pod) const {
  return best_store(stores, pod, row_of(component).membership);
}

Store& Live::add_store(Component component, const std::string& pod) {
  assert(row_of(component).is_store());
  std::erase_if(stores, [&](const Store& old) {
    return old.pod == pod && old.state == StoreState::Tombstone;
  });
  Store& store = stores.emplace_back();
  store.pod = pod;
  store.tiflash = row_of(component).membership == Membership::TiflashStore;
  return store;
}

Member* Live::member_of(std::string_view pod) { return find_by(members, pod, &Member::name); }
const Member* Live::member_of(std::string_view pod) const {
  return find_by(members, pod, &Member::name);
}
void Live::mark_healthy(Component component, LivePod& pod) {
  pod.mark_ready();
  if (Member* member = member_of(pod.name)) member->healthy = true;
  Store* store = store_of(component, pod.name);
  if (store != nullptr && store->state != StoreState::Tombstone &&
      store->state != StoreState::Offline)
    store->state = StoreState::Up;
}

// An insertion moves all later claims, and in a large unit GCC does not inline those moves itself.
[[gnu::flatten]] Claim& Live::claim_named(const std::string& name) {
  const auto place = std::ranges::lower_bound(claims, name, {}, &Claim::name);
  if (place != claims.end() && place->name == name) return *place;
  Claim& claim = *claims.emplace(place);
  claim.name = name;
  return claim;
}

std::int64_t Live::up_stores() const {
  return std::ranges::count_if(
      stores, [](const Store& s) { return s.state == StoreState::Up && !s.tiflash; });
}
std::int64_t Live::healthy_members() const {
  return std::ranges::count_if(members, &Member::healthy);
}

std::set<std::string> used_claims(const Live& live) {
  std::set<std::string> used;
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) {
      for (const std::string& claim_template : set.spec.claim_templates)
        used.insert(claim_name(claim_template, pod.name));
    }
  }
  return used;
}

std::optional<std::pair<std::string, std::int64_t>> split_pod_name(std::string_view pod) {
  const std::size_t hyphen = pod.rfind('-');
  if (hyphen == std::string_view::npos || hyphen == 0 || hyphen + 1 == pod.size())
    return std::nullopt;
  const auto ordinal = parse_count<std::int64_t>(pod.substr(hyphen + 1));
  if (!ordinal) return std::nullopt;
  return std::pair{std::string(pod.substr(0, hyphen)), *ordinal};
}

}  // namespace ballast::tidb
