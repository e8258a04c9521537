// SPDX-License-Identifier: BSD-2-Clause
// The running state, and PD's rules.
#include "tidb/model/live.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <tuple>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "tidb/model/spec.hpp"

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

// The order and the overrides of rules follow pkg/schedule/placement in tikv/pd.

namespace {

bool satisfies(const StoreLabels& labels, const Requirement& constraint) {
  const auto label = labels.find(constraint.key);
  const bool exists = label != labels.end();
  const bool is_in = exists && contains(constraint.values, label->second);
  if (constraint.op == Requirement::Op::Exists) return exists;
  if (constraint.op == Requirement::Op::DoesNotExist) return !exists;
  return is_in == (constraint.op == Requirement::Op::In);
}

bool is_for_tiflash(const PlacementRule& rule) {
  return std::ranges::any_of(rule.constraints, [](const Requirement& one) {
    return one.key == "engine" && one.op == Requirement::Op::In && contains(one.values, "tiflash");
  });
}

/// Rules with the same signature place their replicas in the same way.
std::string signature_of(const PlacementRule& rule) {
  const auto text_of = [](const Requirement& one) {
    return fmt::format("{} {} {}", one.key, static_cast<int>(one.op), joined(one.values, ","));
  };
  return fmt::format("{} {} {} {} [{}] [{}]", rule.count, rule.is_voter, rule.may_lead,
                     rule.isolation.size(), joined(rule.location_labels, ","),
                     joined(rule.constraints, ";", text_of));
}

struct GroupedRule {
  PlacementRule rule;
  RuleGroup group;
  bool is_guessed = false;
};

/// The rules in the order in which PD applies them.
std::vector<GroupedRule> ordered_rules(const Live& live) {
  const PdScheduling& pd = pd_scheduling_of(live);
  std::vector<PlacementRule> rules = pd.rules;
  // The list of the rules and that of the bundles can both have a rule.
  std::set<std::string> names;
  std::erase_if(rules, [&](const PlacementRule& rule) { return !names.insert(rule.name).second; });
  std::set<std::string> with_voters;
  for (const PlacementRule& rule : rules) {
    if (rule.is_voter) with_voters.insert(rule.group);
  }
  auto ordered = mapped(rules, [&](const PlacementRule& rule) -> GroupedRule {
    if (pd.are_groups_known || pd.groups.contains(rule.group))
      return {rule, lookup(pd.groups, rule.group)};
    // TiDB gives its groups the index of their rules, and makes those of its policies override.
    if (rule.group.starts_with("TiDB_") || rule.group == "tiflash")
      return {rule, {std::max<std::int64_t>(1, rule.index), rule.group != "tiflash"}};
    // PD rejects an override that leaves no voter.
    const bool may_override =
        rule.group != "pd" && !rule.group.empty() && with_voters.contains(rule.group);
    return {rule, {may_override ? 1 : 0, may_override}, may_override};
  });
  std::ranges::stable_sort(ordered, {}, [](const GroupedRule& one) {
    return std::tie(one.group.index, one.rule.group, one.rule.index, one.rule.name);
  });
  return ordered;
}

/// Drops the rules that a later rule of their group, or a later group, overrides.
std::vector<const PlacementRule*> applied(const std::vector<const GroupedRule*>& rules,
                                          std::set<std::string>& guessed_groups) {
  std::vector<const PlacementRule*> kept;
  for (const GroupedRule* one : rules) {
    const auto dropped = std::erase_if(kept, [&](const PlacementRule* earlier) {
      return earlier->group == one->rule.group ? one->rule.overrides : one->group.overrides;
    });
    if (one->is_guessed && dropped > 0) guessed_groups.insert(one->rule.group);
    kept.push_back(&one->rule);
  }
  return kept;
}

}  // namespace

std::vector<std::string> pd_ctl_in_pod(bool uses_tls) {
  if (!uses_tls) return {"/pd-ctl", "--pd=http://127.0.0.1:2379"};
  // Both operator versions mount PD's own certificate here.
  return {"/pd-ctl", "--pd=https://127.0.0.1:2379", "--cacert=/var/lib/pd-tls/ca.crt",
          "--cert=/var/lib/pd-tls/tls.crt", "--key=/var/lib/pd-tls/tls.key"};
}

const PdScheduling& pd_scheduling_of(const Live& live) {
  static const PdScheduling kUnknown;
  return live.pd_scheduling ? *live.pd_scheduling : kUnknown;
}

bool is_evicted(const Live& live, const Store& store) {
  return pd_scheduling_of(live).evicted_stores.contains(store.id);
}

bool may_be_evicted(const Live& live, const Store& store) {
  const PdScheduling& pd = pd_scheduling_of(live);
  if (!pd.evicted_stores.empty()) return pd.evicted_stores.contains(store.id);
  return pd.has_evictions == true && !store.tiflash && store.leaders == 0 && store.regions != 0;
}

std::vector<std::string> unstarted_members(const Live& live) {
  return filtered(pd_scheduling_of(live).unstarted_members,
                  [&](const std::string& host) { return live.member_of(host) == nullptr; });
}

std::int64_t leader_priority(const Live& live, const Member& member) {
  return lookup(pd_scheduling_of(live).leader_priorities,
                member.pd_name.empty() ? member.name : member.pd_name);
}

/// PD reserves a store with an exclusive label for the rules that name that label.
bool matches(const PlacementRule& rule, const StoreLabels& labels) {
  for (const auto& [key, value] : labels) {
    const bool is_exclusive = key == "engine" || key == "exclusive" || key.starts_with('$');
    if (is_exclusive && !contains(rule.constraints, key, &Requirement::key)) return false;
  }
  return std::ranges::all_of(rule.constraints,
                             [&](const Requirement& one) { return satisfies(labels, one); });
}

EffectiveRules effective_rules(const Live& live, bool for_tiflash) {
  const std::vector<GroupedRule> rules = ordered_rules(live);
  // At each of these keys, the listed rules start or stop to apply.
  std::map<std::string, std::vector<const GroupedRule*>> boundaries;
  for (const GroupedRule& one : rules) {
    const bool has_end = !one.rule.end_key.empty();
    if (has_end && one.rule.end_key <= one.rule.start_key) continue;
    boundaries[one.rule.start_key].push_back(&one);
    if (has_end) boundaries[one.rule.end_key].push_back(&one);
  }
  EffectiveRules result;
  std::set<const GroupedRule*> active;
  std::set<std::multiset<std::string>> seen;
  for (const auto& [key, changed] : boundaries) {
    for (const GroupedRule* one : changed) {
      if (active.erase(one) == 0) active.insert(one);
    }
    RuleSet set;
    std::multiset<std::string> signatures;
    for (const PlacementRule* rule :
         applied({active.begin(), active.end()}, result.guessed_groups)) {
      if (rule->count <= 0 || is_for_tiflash(*rule) != for_tiflash) continue;
      set.push_back(*rule);
      signatures.insert(signature_of(*rule));
    }
    if (!set.empty() && seen.insert(signatures).second) result.sets.push_back(std::move(set));
  }
  return result;
}

std::int64_t voters_of(const RuleSet& rules) {
  return sum_of(rules, [](const PlacementRule& rule) { return rule.is_voter ? rule.count : 0; });
}

std::int64_t fewest_voters(const Live& live, std::int64_t max_replicas) {
  std::vector<std::int64_t> counts = mapped(effective_rules(live, false).sets, voters_of);
  std::erase(counts, 0);
  return counts.empty() ? max_replicas : std::ranges::min(counts);
}

}  // namespace ballast::tidb
