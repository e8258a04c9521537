// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/search/steps/plan_steps.hpp"
#include "blocked_set.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

namespace {

/// The smallest set beside the others that lets the scale-in through; as many pods as there are,
/// where none does.
void more_stores(Candidates& into, const BlockedSet& at) {
  if (at.live == nullptr) return;
  for (std::int64_t n = 1; n <= at.live->replicas; ++n) {
    const SetSpec beside = set_beside(at.input, at.spec != nullptr ? *at.spec : at.live->spec, n);
    const auto apply = [beside](Input& tried) {
      tried.desired.of(beside.component).push_back(beside);
    };
    if (n < at.live->replicas && !block_after(at.input, apply).empty()) continue;
    into.add(fmt::format("first add {} in a new {}, {}", counted(n, "store"),
                         new_set_noun(at.input.desired), beside.name),
             {Loss::Effort, "additional pods and volumes"}, set_first_extra(at.input, beside), {},
             apply);
    return;
  }
}

/// The most copies that let the plan through; fewer are only worse, and one is none.
void fewer_copies(Candidates& into, const Input& input) {
  // PD rejects a new max-replicas unless its default rule still has the old one.
  const auto* rule = find_by(input.live.placement_rules, "pd/default", &PlacementRule::name);
  if (!input.live.placement_rules.empty() && (rule == nullptr || rule->count != input.max_replicas))
    return;
  for (std::int64_t copies = input.max_replicas - 1; copies >= 2; --copies) {
    const auto apply = [copies](Input& tried) { tried.max_replicas = copies; };
    if (!block_after(input, apply).empty()) continue;
    const std::int64_t lost = (copies - 1) / 2;
    into.add(fmt::format("lower max-replicas to {}", copies),
             {Loss::Redundancy,
              fmt::format("with {} replicas, a Region tolerates {}", copies,
                          lost == 0 ? "no store failure" : counted(lost, "store failure"))},
             {}, {pdctl(input, fmt::format("config set max-replicas {}", copies))}, apply);
    return;
  }
}

void max_replicas(Candidates& into, const Input& input, const Line& block) {
  std::vector<std::string> sick;
  for (const Store& store : input.live.stores) {
    if (store.state != StoreState::Up && !store.tiflash) sick.push_back(store.pod);
  }
  add_slots(into, input, block, sick, "remove the pods whose stores are not Up instead");
  more_stores(into, {input, block});
  add_old_replicas(into, input, block);
  fewer_copies(into, input);
}

constexpr int kMostClaims = 100;

/// Whether what a claim holds may still be a store's: PD knows one there that has not moved its
/// data, or was not asked.
bool may_be_a_store(const Input& input, const std::string& pod) {
  if (!input.live.stores_known) return true;
  return std::ranges::any_of(input.live.stores, [&](const Store& store) {
    return store.pod == pod && !store.tiflash && store.state != StoreState::Tombstone;
  });
}

/// The ordinals of the claims are left out, and other pods come in their place.
void pass_over_claims(Candidates& into, const Input& input, const Line& block) {
  const SetSpec* spec = input.desired.find(component_of(block), block.set);
  if (spec == nullptr || block.set != kDefaultSet || input.options.profile == Profile::V2) return;
  Input tried = input;
  tried.options.features.insert("AdvancedStatefulSet");
  std::vector<std::int64_t>& slots = wished_set(tried, component_of(block), block.set)->slots;
  for (int i = 0; i < kMostClaims; ++i) {
    const Outcome outcome = plan_steps(tried);
    const Line* next = outcome.first_block();
    const auto split = next == nullptr ? std::nullopt : split_pod_name(next->object);
    if (!split || next->code != "B-STALE-CLAIM" || next->set != block.set) break;
    slots.push_back(split->second);
    std::ranges::sort(slots);
  }
  add_slots_of(into, input, block, slots, "skip the ordinal of the PVC",
               {Loss::Effort, "the PVC and its volume stay"});
}

/// The pods that are to come as a set of their own, whose names no claim has.
void set_for_new_pods(Candidates& into, const BlockedSet& at) {
  if (at.live == nullptr || at.spec == nullptr || at.input.options.profile == Profile::V2 ||
      row_of(at.component).is_optional)
    return;
  const std::int64_t stay = at.live->replicas - std::ssize(at.live->failures);
  if (at.spec->replicas <= stay) return;
  const SetSpec beside = set_beside(at.input, *at.spec, at.spec->replicas - stay);
  std::vector<std::string> set = set_first_extra(at.input, beside);
  if (!set.empty()) set.push_back(at.assignment("replicas", stay));
  into.add(fmt::format("add the new pods as a separate {}, {} with {}; {} stays at {}",
                       new_set_noun(at.input.desired), beside.name,
                       counted(beside.replicas, "replica"), at.block.set, stay),
           {Loss::Effort, "one more object to maintain; the PVC and its volume stay"},
           std::move(set), {}, [name = at.block.set, stay, beside](Input& tried) {
             if (SetSpec* old = wished_set(tried, beside.component, name)) old->replicas = stay;
             tried.desired.of(beside.component).push_back(beside);
           });
}

void stale_claim(Candidates& into, const Input& input, const Line& block) {
  // Every unmarked claim in the way, found by planning on without those found so far.
  Input tried = input;
  std::vector<std::string> claims;
  std::vector<std::string> commands;
  bool holds_a_store = false;
  for (int i = 0; i < kMostClaims; ++i) {
    const Outcome outcome = plan_steps(tried);
    const Line* next = outcome.first_block();
    if (next == nullptr || next->code != "B-STALE-CLAIM") break;
    const auto claim = std::ranges::find_if(tried.live.claims, [&](const Claim& one) {
      return one.name.ends_with("-" + next->object) && !one.deferred;
    });
    if (claim == tried.live.claims.end()) break;
    holds_a_store = holds_a_store || (row_of(component_of(*next)).holds_regions() &&
                                      may_be_a_store(input, next->object));
    claims.push_back(claim->name);
    commands.push_back(kubectl(input, "delete pvc " + claim->name));
    tried.live.claims.erase(claim);
  }
  pass_over_claims(into, input, block);
  set_for_new_pods(into, {input, block});
  add_old_replicas(into, input, block);
  // What may be the data of a store is never given away.
  if (holds_a_store) return;
  into.add(
      "PD lists no store for the pod: check that the data is not needed, then delete the leftover "
      "PVC or mark it with tidb.pingcap.com/pvc-defer-deleting",
      {Loss::Data, "the data on the PVC is lost"}, {}, std::move(commands),
      [claims](Input& changed) {
        std::erase_if(changed.live.claims,
                      [&](const Claim& claim) { return contains(claims, claim.name); });
      });
}

void store_unknown(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  const LivePod* pod = at.pod();
  const std::uint64_t id = pod == nullptr ? 0 : pod->store_label.value_or(0);
  into.add(
      "wait until the pod has been unready, or has had the no-active-store annotation, for 150 s",
      {}, {}, {}, [c = at.component, name = block.object](Input& changed) {
        for (LivePod& one : all_pods(changed.live, c)) {
          if (one.name == name) one.no_store_since = changed.options.now - 1000;
        }
      });
  if (const Store* store = input.live.store_of(block.object);
      store != nullptr && pod != nullptr && !pod->store_label) {
    into.add("label the pod with the ID of its Tombstone store", {}, {},
             {kubectl(input, fmt::format("label pod {} tidb.pingcap.com/store-id={}", block.object,
                                         store->id))},
             [c = at.component, name = block.object, label = store->id](Input& changed) {
               for (LivePod& one : all_pods(changed.live, c)) {
                 if (one.name == name) one.store_label = label;
               }
             });
  }
  // A store that nobody knows cannot be deleted; v1.0 waits for it for ever, so there it is looked
  // for.
  if (id == 0 && input.options.profile != Profile::V10) return;
  // The label may be that of a store which is another pod's, or gone.
  const bool is_its_own = std::ranges::any_of(input.live.stores, [&](const Store& s) {
    return s.id == id && s.pod == block.object && s.state != StoreState::Tombstone;
  });
  if (id != 0 && input.live.stores_known && !is_its_own) return;
  into.add(id == 0 ? "find the store of the pod by its address, and delete it by hand"
                   : "delete the store by hand",
           {Loss::Redundancy, "its Regions lack one replica until PD restores it"}, {},
           {pdctl(input, id == 0 ? "store" : fmt::format("store delete {}", id))},
           [c = at.component, name = block.object, id](Input& changed) {
             std::erase_if(changed.live.stores, [&](const Store& s) { return s.pod == name; });
             Store& store = changed.live.add_store(c, name);
             store.id = id;
             store.state = StoreState::Tombstone;
           });
}

void stores_not_up(Candidates& into, const Input& input) {
  into.add("remove the check annotation",
           {Loss::Redundancy,
            "pods restart while a store is down, so some Regions lose two replicas at once"},
           {}, {annotate(input, "tidb.pingcap.com/tikv-check-all-stores-up-before-upgrade-")},
           [](Input& changed) { changed.desired.check_stores_up = false; });
  into.add("repair the store", {}, {}, {}, [](Input& changed) {
    for (Store& store : changed.live.stores) {
      if (store.state != StoreState::Tombstone) store.state = StoreState::Up;
    }
  });
}

}  // namespace

void store_remedies(Candidates& into, const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "B-TIKV-MAXREPLICAS" || code == "U-TIKV-MAXREPLICAS")
    max_replicas(into, input, block);
  if (code == "B-STALE-CLAIM") stale_claim(into, input, block);
  if (code == "B-STORE-UNKNOWN") store_unknown(into, input, block);
  if (code == "B-STORES-NOT-UP") stores_not_up(into, input);
}

}  // namespace ballast::tidb
