// SPDX-License-Identifier: BSD-2-Clause
// The workarounds for blocked members, rollouts and stores.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "kube/quantity.hpp"
#include "kube/volume_binder.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/v1/class_lookup.hpp"
#include "tidb/simulation/v1/engine.hpp"

namespace ballast::tidb {
namespace {

constexpr std::string_view kForce = "tidb.pingcap.com/force-upgrade=true";

void quorum(Candidates& into, const Input& input, const Line& block) {
  const std::vector<std::string> sick = sick_members(input);
  if (!sick.empty()) {
    into.add_action(fmt::format("apply the same edit after {} {} repaired or replaced",
                                join(sick, ", "), of_count(sick.size(), "is", "are")),
                    {}, {}, heal_members);
    add_slots(into, input, block, sick, "remove the unhealthy members instead");
  }
  if (input.options.profile == Profile::V2) {
    into.add_action(
        fmt::format("change one PD group at a time: {} first, and the others in later edits",
                    block.set),
        {Loss::Effort, "two edits"}, {},
        [c = component_of(block), set = block.set](Input& changed) {
          for (SetSpec& other : changed.desired.of(c)) {
            const LiveSet* live = changed.live.find(c, other.name);
            if (other.name != set && live != nullptr) other = live->spec;
          }
        });
  }
  add_old_replicas(into, input, block);
}

/// Whether PD's template is what keeps it down: its pods restart for a new one, or cannot start.
bool template_is_the_cause(const Input& input, Component c) {
  return std::ranges::any_of(input.live.of(c), [&](const LiveSet& live) {
    const SetSpec* spec = input.desired.find(c, live.name);
    const bool changes = spec != nullptr && !restart_fields(live.spec, *spec).empty();
    return changes && (live.rolling() || std::ranges::any_of(live.pods, [](const LivePod& pod) {
                         return !pod.waiting_reason.empty();
                       }));
  });
}

void no_quorum(Candidates& into, const Input& input, const Line& block) {
  const bool template_helps =
      template_is_the_cause(input, component_of(block)) && !input.desired.force_upgrade;

  into.add_action(fmt::format("{}bring back {}", template_helps ? "" : "no edit can fix this; ",
                              join(sick_members(input), ", ")),
                  {Loss::None, ""}, {}, heal_members);
  if (template_helps) {
    into.add_action("if the template is the cause, correct it and set the force-upgrade annotation",
                    {Loss::Service, "all PD pods of the set may restart at once"},
                    {annotate(input, std::string(kForce))},
                    [](Input& changed) { changed.desired.force_upgrade = true; });
  }
  into.add_action("if their data is lost, rebuild PD with pd-recover",
                  {Loss::Service, "PD is unavailable meanwhile, and its settings are reset"}, {},
                  heal_members);
}

void in_use(Candidates& into, const Input& input, const Line& block) {
  add_old_replicas(into, input, block);
  std::vector<std::string> keys;
  for (const Component c : kAllComponents) {
    if (!row_of(c).depends_on.contains(component_of(block))) continue;
    for (const SetSpec& set : input.desired.of(c)) {
      if (set.replicas > 0) keys.push_back(set_key(input.desired, c, set.name, "replicas") + "=0");
    }
  }
  into.add_edit_or("scale the other components to 0 first, and PD in a second edit",
                   {Loss::Data, "the cluster and all its data are lost"}, std::move(keys),
                   [pd = component_of(block)](Input& changed) {
                     for (SetSpec& set : changed.desired.of(pd)) {
                       const LiveSet* live = changed.live.find(pd, set.name);
                       if (live != nullptr) set.replicas = live->replicas;
                     }
                   });
}

void check(Candidates& into, const Input& input) {
  into.add_action("remove the check annotation",
                  {Loss::Redundancy, "PD tolerates no further failure during a restart"},
                  {annotate(input, "tidb.pingcap.com/pd-check-quorum-before-upgrade-")},
                  [](Input& changed) { changed.desired.check_pd_quorum = false; });
  into.add_action("repair the member", {}, {}, heal_members);
}

}  // namespace

void member_remedies(Candidates& into, const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "U-PD-QUORUM") quorum(into, input, block);
  if (code == "B-PD-NO-QUORUM") no_quorum(into, input, block);
  if (code == "B-PD-IN-USE") in_use(into, input, block);
  if (code == "B-PD-UNHEALTHY")
    into.add_action("repair the named member first", {}, {}, heal_members);
  if (code == "B-PD-CHECK") check(into, input);
  if (code == "B-NOT-SYNCED") {
    into.add_action(
        "plan again with current output of pd-ctl, or wait until the operator has synced", {}, {},
        [](Input& changed) { changed.live.synced = {}; });
  }
}

namespace {

/// The values that lead back, as --set takes them; nothing where one of them does not fit a line.
std::vector<std::string> old_values(const BlockedSet& at, const SetSpec& now, const SetSpec& spec) {
  std::vector<std::string> keys;
  const bool grouped = at.input.desired.form == Form::Groups;
  const auto add = [&](const std::string& name, const std::string& value) {
    keys.push_back(at.assignment(name, value));
  };
  for (const std::string& field : restart_fields(now, spec)) {
    if (field == "image" && has_credentials(now.image)) return {};
    if (field == "image" && spec.has_base_image) {
      const auto tag = image_tag(now.image);
      if (!tag) return {};
      if (!spec.image.starts_with(base_image(now.image) + ":"))
        add("baseImage", base_image(now.image));
      add("version", *tag);
    } else if (field == "image" && !grouped) {
      add("image", now.image);
    } else if (field == "version" && grouped) {
      add("template.spec.version", now.version);
    } else if (field == "requests") {
      add(at.requests_key() + ".cpu", kube::format_cpu(now.placement.cpu_milli));
      if (now.placement.memory_bytes > 0)
        add(at.requests_key() + ".memory", kube::format_bytes(now.placement.memory_bytes));
    } else {
      return {};
    }
  }
  return keys;
}

/// The pod runs, and nothing else is in its way.
void make_well(Input& changed, Component c, const std::string& set, const std::string& name) {
  LiveSet* live = changed.live.find(c, set);
  if (live == nullptr) return;
  for (LivePod& pod : live->pods) {
    if (pod.name == name) pod.mark_ready();
  }
  if (Member* member = changed.live.member_of(name)) member->healthy = true;
  if (Store* store = changed.live.store_of(c, name)) store->state = StoreState::Up;
}

/// A change of the input in which the blocked pod has recovered.
FixEffect recovery(const BlockedSet& at) {
  return [c = at.component, set = at.block.set, name = at.block.object](Input& changed) {
    make_well(changed, c, set, name);
  };
}

/// A pod that finds no node: room for it, or nobody who wants it any longer.
void without_node(Candidates& into, const BlockedSet& at) {
  into.add_action(fmt::format("add a node that fits {} ({} cpu, {} memory)", at.block.object,
                              kube::format_cpu(at.spec->placement.cpu_milli),
                              kube::format_bytes(at.spec->placement.memory_bytes)),
                  {Loss::Effort, "more hardware"}, {}, recovery(at));
  if (!row_of(at.component).is_store() || at.live->failures.empty() || at.spec->recover_failover)
    return;
  into.add_edit(
      "repair the failed stores and set recoverFailover, so that the failover pod is removed",
      {Loss::Effort, "the operator removes it only when all desired pods are healthy"},
      {at.assignment("recoverFailover", true)});
}

void not_well(Candidates& into, const BlockedSet& at) {
  const LivePod* pod = at.pod();
  if (at.spec == nullptr || pod == nullptr) return;
  if (!pod->scheduled) without_node(into, at);
  const auto fields =
      at.before == nullptr ? std::vector<std::string>{} : restart_fields(*at.before, *at.spec);
  if (at.before != nullptr && !fields.empty()) {
    SetSpec reverted = *at.before;
    reverted.replicas = at.spec->replicas;
    into.add_edit_or(fmt::format("revert the last change ({})", join(fields, ", ")),
                     {Loss::Wish, "the change is not applied"},
                     old_values(at, *at.before, *at.spec),
                     at.edit([reverted](SetSpec& set) { set = reverted; }));
  }
  if (!pod->scheduled) return;
  // Any other template makes the stuck pod an outdated one, which is restarted in its turn.
  into.add_action("correct the template, so that the operator restarts the pod again",
                  {Loss::Effort, "you must find the cause first"}, {},
                  at.edit([](SetSpec& set) { set.pod_template["image"] = "corrected"; }));
  // The same template again: only where it is not the template that keeps the pod down.
  if (pod->waiting_reason.empty()) {
    into.add_action("if the template is correct, delete the pod so that it is recreated",
                    {Loss::Service, fmt::format("{} stays unavailable meanwhile", pod->name)},
                    {kubectl(at.input, "delete pod " + pod->name)}, recovery(at));
  }
}

void data_sub_dir(Candidates& into, const BlockedSet& at) {
  const std::string old = at.live == nullptr ? "" : at.live->spec.data_sub_dir;
  into.add_edit("revert dataSubDir", {Loss::Wish, "the data directory does not change"},
                {at.assignment("dataSubDir", old.empty() ? "null" : old)});
}

/// Groups: an older component keeps the newer one back.
void version_gate(Candidates& into, const Input& input, const Line& block) {
  const SetSpec* held = input.desired.find(component_of(block), block.set);
  if (held == nullptr) return;
  std::vector<std::string> keys;
  for (const Component c : kAllComponents) {
    if (!row_of(held->component).group_upgrades_after.contains(c)) continue;
    for (const SetSpec& group : input.desired.of(c)) {
      const auto version = parse_version(group.version);
      if (version && *version < parse_version(held->version).value_or(*version))
        keys.push_back(fmt::format("{}={}",
                                   set_key(input.desired, c, group.name, "template.spec.version"),
                                   held->version));
    }
  }
  into.add_edit_or("upgrade the earlier components to the same version",
                   {Loss::Effort, "they are upgraded, too"}, std::move(keys),
                   [before = held->component, version = held->version](Input& changed) {
                     for (const Component c : kAllComponents) {
                       if (!row_of(before).group_upgrades_after.contains(c)) continue;
                       for (SetSpec& group : changed.desired.of(c)) {
                         group.version = version;
                         group.pod_template["version"] = version;
                       }
                     }
                   });
  into.add_action("set the Cluster's spec.upgradePolicy to NoConstraints, which disables the order",
                  {Loss::Service, "incompatible versions may run together"}, {},
                  [](Input& changed) { changed.desired.no_constraints = true; });
}

void in_the_way(Candidates& into, const Input& input, const Line& block) {
  if (block.code == "B-GATE" && input.options.profile == Profile::V2)
    return version_gate(into, input, block);
  into.add_action("wait until the earlier component has finished, or repair it", {}, {},
                  [blocked = component_of(block)](Input& changed) {
                    heal_members(changed);
                    changed.live.other_phases.clear();
                    for (Store& store : changed.live.stores) {
                      if (has_failed(store.state)) store.state = StoreState::Up;
                    }
                    for (const Component c : kAllComponents) {
                      if (!row_of(blocked).depends_on.contains(c)) continue;
                      for (LivePod& pod : all_pods(changed.live, c)) pod.ready = true;
                    }
                  });
}

void drain_before_deletion(Candidates& into, const Input& input, const Line& block) {
  SetSpec empty = input.live.find(component_of(block), block.set)->spec;
  empty.replicas = 0;
  into.add_action(
      fmt::format("keep {} and scale it to 0, wait until its pods are gone, and only then "
                  "delete it; --stages writes this order",
                  block.set),
      {Loss::Effort, "a second edit"}, {},
      [empty](Input& changed) { changed.desired.of(empty.component).push_back(empty); });
}

void repair_template(Candidates& into, const BlockedSet& at) {
  if (at.spec->group->overlay_lacks_spec) {
    into.add_edit("give overlay.pod a spec", {},
                  {at.assignment("template.spec.overlay.pod.spec", "{containers: []}")});
  }
  if (at.live == nullptr || !at.live->spec.group) return;
  if (at.live->spec.group->volume_bytes != at.spec->group->volume_bytes) {
    into.add_action("keep the sizes of the volumes", {Loss::Wish, ""}, {},
                    at.edit([was = at.live->spec](SetSpec& set) {
                      set.group->volume_bytes = was.group->volume_bytes;
                      set.storage_bytes = was.storage_bytes;
                    }));
  }
  if (at.live->spec.group->gates != at.spec->group->gates) {
    into.add_action(
        "enable only FeatureModification first, and the other gates when all groups have it",
        {Loss::Effort, "a second edit"}, {},
        [c = at.component, set = at.block.set](Input& changed) {
          changed.live.find(c, set)->spec.group->can_modify_gates = true;
        });
  }
}

}  // namespace

void rollout_remedies(Candidates& into, const Input& input, const Line& block) {
  const std::string& code = block.code;
  if (code == "B-UPGRADED-NOT-WELL") not_well(into, {input, block});
  if (code == "B-DELETE-WITH-STORES") drain_before_deletion(into, input, block);
  if (code == "B-INSTANCE-SYNC") repair_template(into, {input, block});
  if (code == "U-DATA-SUBDIR") data_sub_dir(into, {input, block});
  if (code == "B-GATE" || code == "B-COMPONENT-DOWN") in_the_way(into, input, block);
}

namespace {

/// A set beside the others, from the smallest that lets the scale-in through to one that replaces
/// all pods.
void more_stores(Candidates& into, const BlockedSet& at) {
  if (at.live == nullptr) return;
  std::size_t count = 0;
  for (std::int64_t n = 1; n <= at.live->replicas; ++n) {
    const SetSpec beside = set_beside(at.input, at.spec != nullptr ? *at.spec : at.live->spec, n);
    const auto apply = [beside](Input& tried) {
      tried.desired.of(beside.component).push_back(beside);
    };
    // The operator's steps alone are much cheaper than the engine's trial.
    if (count == 0 && n < at.live->replicas && !block_after(at.input, apply).empty()) continue;
    into.add_edit_or(fmt::format("first add {} in a new {}, {}", counted(n, "store"),
                                 new_set_noun(at.input.desired), beside.name),
                     {Loss::Effort, "additional pods and volumes"},
                     set_first_extra(at.input, beside), apply);
    ++count;
  }
  into.join_last(count);
}

/// PD gives its default rule the same count.
void set_max_replicas(std::int64_t copies, Input& input) {
  input.max_replicas = copies;
  if (!input.live.pd_scheduling) return;

  auto scheduling = std::make_shared<PdScheduling>(*input.live.pd_scheduling);
  if (auto* rule = find_by(scheduling->rules, "pd/default", &PlacementRule::name))
    rule->count = copies;
  input.live.pd_scheduling = std::move(scheduling);
}

/// The most copies that let the plan through; fewer are only worse, and one is none.
void fewer_copies(Candidates& into, const Input& input) {
  // PD rejects a new max-replicas unless its default rule still has the old one.
  const std::vector<PlacementRule>& rules = pd_scheduling_of(input.live).rules;
  const auto* rule = find_by(rules, "pd/default", &PlacementRule::name);
  if (!rules.empty() && (rule == nullptr || rule->count != input.max_replicas)) return;
  for (std::int64_t copies = input.max_replicas - 1; copies >= 2; --copies) {
    const auto apply = [copies](Input& tried) { set_max_replicas(copies, tried); };
    if (!block_after(input, apply).empty()) continue;
    const std::int64_t lost = (copies - 1) / 2;
    into.add_action(fmt::format("lower max-replicas to {}", copies),
                    {Loss::Redundancy,
                     fmt::format("with {} replicas, a Region tolerates {}", copies,
                                 lost == 0 ? "no store failure" : counted(lost, "store failure"))},
                    {pdctl(input, fmt::format("config set max-replicas {}", copies))}, apply);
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
  into.add_edit_or(fmt::format("add the new pods as a separate {}, {} with {}; {} stays at {}",
                               new_set_noun(at.input.desired), beside.name,
                               counted(beside.replicas, "replica"), at.block.set, stay),
                   {Loss::Effort, "one more object to maintain; the PVC and its volume stay"},
                   std::move(set), [name = at.block.set, stay, beside](Input& tried) {
                     if (SetSpec* old = wished_set(tried, beside.component, name))
                       old->replicas = stay;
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
  into.add_action(
      "PD lists no store for the pod: check that the data is not needed, then delete the leftover "
      "PVC or mark it with tidb.pingcap.com/pvc-defer-deleting",
      {Loss::Data, "the data on the PVC is lost"}, std::move(commands), [claims](Input& changed) {
        std::erase_if(changed.live.claims,
                      [&](const Claim& claim) { return contains(claims, claim.name); });
      });
}

void store_unknown(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  const LivePod* pod = at.pod();
  const std::uint64_t id = pod == nullptr ? 0 : pod->store_label.value_or(0);
  into.add_action(
      "wait until the pod has been unready, or has had the no-active-store annotation, for 150 s",
      {}, {}, [c = at.component, name = block.object](Input& changed) {
        for (LivePod& one : all_pods(changed.live, c)) {
          if (one.name == name) one.no_store_since = changed.options.now - 1000;
        }
      });
  if (const Store* store = input.live.store_of(block.object);
      store != nullptr && pod != nullptr && !pod->store_label) {
    into.add_action("label the pod with the ID of its Tombstone store", {},
                    {kubectl(input, fmt::format("label pod {} tidb.pingcap.com/store-id={}",
                                                block.object, store->id))},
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
  into.add_action(id == 0 ? "find the store of the pod by its address, and delete it by hand"
                          : "delete the store by hand",
                  {Loss::Redundancy, "its Regions lack one replica until PD restores it"},
                  {pdctl(input, id == 0 ? "store" : fmt::format("store delete {}", id))},
                  [c = at.component, name = block.object, id](Input& changed) {
                    std::erase_if(changed.live.stores,
                                  [&](const Store& s) { return s.pod == name; });
                    Store& store = changed.live.add_store(c, name);
                    store.id = id;
                    store.state = StoreState::Tombstone;
                  });
}

void more_spares(Candidates& into, const BlockedSet& at) {
  if (at.spec == nullptr) return;
  const std::int64_t needed = row_of(at.component).is_store() ? at.input.max_replicas : 1;
  const std::int64_t spares = std::max(at.spec->spare_replicas, needed - at.spec->replicas) + 1;
  // The replicas of a store stay in its zone, so each zone can need a spare store.
  for (std::int64_t count = spares; count < spares + needed; ++count)
    into.add_edit("replace the volumes with " + counted(count, "spare pod"), {},
                  {at.assignment("spareVolReplaceReplicas", count)});
  into.join_last(static_cast<std::size_t>(needed));
}

void repair_for_replacement(Candidates& into, const BlockedSet& at) {
  into.add_action("repair the unhealthy pods first", {}, {}, [c = at.component](Input& changed) {
    for (LivePod& pod : all_pods(changed.live, c)) changed.live.mark_healthy(c, pod);
  });
}

void create_class(Candidates& into, const BlockedSet& at) {
  std::optional<std::string> name;
  if (const LivePod* pod = at.pod()) {
    if (const auto missing = missing_claim_class(at.input, *at.live, *pod)) name = missing->name;
  } else if (at.spec != nullptr) {
    name = missing_spec_class(at.input, *at.spec);
  }
  if (!name) return;

  std::string text;
  if (at.pod() == nullptr) {
    text = name->empty() ? "remove the empty storageClassName, or name an existing StorageClass"
                         : kube::missing_class_advice(*at.input.live.scheduling, *name);
  } else if (name->empty()) {
    text = fmt::format("name an existing StorageClass in the annotation {} of each such PVC",
                       kModifiedClass);
  } else {
    text = fmt::format("create the StorageClass {}, with the provisioner of its volumes", *name);
  }
  // The lookup treats the empty name like any other, so one effect stands for all these fixes.
  into.add_action(text, {}, {}, [name = *name](Input& tried) {
    auto objects = std::make_shared<kube::SchedulingState>(*tried.live.scheduling);
    objects->classes.push_back({name, false, true});
    tried.live.scheduling = std::move(objects);
  });
}

void stores_not_up(Candidates& into, const Input& input) {
  into.add_action("remove the check annotation",
                  {Loss::Redundancy,
                   "pods restart while a store is down, so some Regions lose two replicas at once"},
                  {annotate(input, "tidb.pingcap.com/tikv-check-all-stores-up-before-upgrade-")},
                  [](Input& changed) { changed.desired.check_stores_up = false; });
  into.add_action("repair the store", {}, {}, [](Input& changed) {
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
  if (code == "B-NO-SPARE") more_spares(into, {input, block});
  if (code == "B-REPLACEMENT-WAITS") repair_for_replacement(into, {input, block});
  if (code == "B-STALE-CLAIM") stale_claim(into, input, block);
  if (code == "B-STORAGE-CLASS") create_class(into, {input, block});
  if (code == "B-STORE-UNKNOWN") store_unknown(into, input, block);
  if (code == "B-STORES-NOT-UP") stores_not_up(into, input);
}

}  // namespace ballast::tidb
