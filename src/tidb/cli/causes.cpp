// SPDX-License-Identifier: BSD-2-Clause
// The explanations of failures and of inputs that disagree.
#include <fmt/format.h>

#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/tidb/simulation/scheduling.hpp"
#include "tidb/cli/parts.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {

// Why a pod or a store does not recover by itself, and what to do about it.

namespace {

std::optional<Time> data_volume_created(const Live& live, const LiveSet& set, const LivePod& pod) {
  const std::string name = claim_name(row_of(set.component).data_volume, pod.name);
  const Claim* claim = find_by(live.claims, name, &Claim::name);
  return claim == nullptr ? std::nullopt : claim->created;
}

/// The operator creates PD first, so an older volume can hold the data of an earlier cluster.
bool predates_pd_volumes(const Live& live, std::optional<Time> created) {
  for (const LiveSet& set : live.of(Component::Pd)) {
    for (const LivePod& pod : set.pods) {
      if (data_volume_created(live, set, pod) <= created) return false;
    }
  }
  return created && !all_pods(live, Component::Pd).empty();
}

/// Compares the volume of a pod that keeps crashing with what PD knows about that pod.
std::string membership_cause(const Input& input, const LiveSet& set, const LivePod& pod) {
  const Live& live = input.live;
  const auto created = data_volume_created(live, set, pod);
  if (row_of(set.component).is_member()) {
    const Member* member = live.member_of(pod.name);
    if (member == nullptr && live.healthy_members() > 0)
      return "it is not a member of PD. If its volume holds the data of a removed member, it "
             "cannot "
             "join until you delete its PVC and the pod";
    if (member == nullptr || member->healthy || !member->since || created < member->since)
      return "";
    return fmt::format(
        "its PVC is new, and it cannot join while PD lists the old member. While PD has a quorum, "
        "run: {}",
        pdctl(input, "member delete name " + member_name(input, pod.name)));
  }
  if (!row_of(set.component).is_store()) return "";
  const Store* store = live.store_of(set.component, pod.name);
  if (store == nullptr && predates_pd_volumes(live, created))
    return "its volume is older than those of PD, which does not know its store, so their cluster "
           "IDs probably differ. To keep the data, restore PD's volumes or use pd-recover";
  // By default, PD calls a store Down 30 minutes after it has stopped.
  constexpr Time kDownDelay = 30L * 60;
  if (store == nullptr || store->state == StoreState::Up || !store->since ||
      created < *store->since - (store->state == StoreState::Down ? kDownDelay : 0))
    return "";
  return fmt::format(
      "its PVC is new, and an empty store cannot register while store {} has its address. If the "
      "old volume is lost, run: {}",
      store->id, pdctl(input, fmt::format("store delete {}", store->id)));
}

std::string pending_cause(const LiveSet& set, const LivePod& pod, Capacity& capacity) {
  std::vector<Capacity::Placed> placed;
  capacity.remove(pod.name);
  if (const auto refusal = capacity.add(set.spec, {pod.name}, set.replicas, placed))
    return "it stays Pending: " + refusal->text;
  const std::string& scheduler = set.spec.placement.scheduler;
  if (!pod.scheduled || scheduler.empty() || scheduler == "default-scheduler") return "";
  return fmt::format("no scheduler has tried to place it. Check that {} is running", scheduler);
}

/// PD and TiKV have no readiness probe by default, so these causes also apply to a Ready pod.
std::string registration_cause(const Input& input, const LiveSet& set, const LivePod& pod) {
  const bool is_new = pod.created && input.options.now - *pod.created < input.options.stuck_after_s;
  if (pod.waiting_reason != "CrashLoopBackOff" && (!pod.ready || is_new)) return "";
  const ComponentRow& row = row_of(set.component);
  const Store* store = input.live.store_of(set.component, pod.name);
  const bool is_unknown = row.is_member() ? input.live.member_of(pod.name) == nullptr
                                          : row.holds_regions() && store == nullptr;
  const bool is_tombstone = store != nullptr && store->state == StoreState::Tombstone &&
                            input.options.profile != Profile::V2;
  const SetSpec* spec = input.desired.find(set.component, set.name);
  if ((!is_unknown && !is_tombstone) || spec == nullptr ||
      !contains(ordinals(spec->replicas, spec->slots), pod.ordinal))
    return "";
  if (is_tombstone)
    return fmt::format(
        "its store {} is Tombstone and cannot start again. Delete the PVC and the pod to get a new "
        "store",
        store->id);
  return pod.ready && pod.ready_known ? "it runs, but has not registered with PD. Check its log, "
                                        "and that it can resolve and reach PD's Service"
                                      : "";
}

std::string unready_cause(const Input& input, const LiveSet& set, const LivePod& pod) {
  const Machine* node = find_by(input.live.nodes, pod.node, &Machine::name);
  if (node != nullptr && !node->ready)
    return fmt::format(
        "its node {} is not Ready. The pod is not recreated until the node returns or is deleted",
        pod.node);
  if (pod.waiting_reason.find("Image") != std::string::npos)
    return fmt::format("an image cannot be pulled ({}). Check its name, tag and pull Secret",
                       pod.waiting_reason);
  if (pod.waiting_reason != "CrashLoopBackOff") return "";
  return pod.was_oom_killed ? "it ran out of memory (OOMKilled). Give it more memory"
                            : membership_cause(input, set, pod);
}

/// TiKV reserves at least 5 % of its disk, unless storage.reserve-space is 0.
bool is_within_reserve(const Store& store) {
  return !store.tiflash && store.state == StoreState::Up && store.available_bytes &&
         *store.available_bytes < store.capacity_bytes.value_or(0) / 20;
}

void add_store_causes(const Input& input, std::vector<Remark>& causes) {
  const Live& live = input.live;
  for (const Store& store : live.stores) {
    if (store.state == StoreState::Offline || store.state == StoreState::Tombstone ||
        !store.available_bytes || store.capacity_bytes <= 0)
      continue;
    const double used = 1 - static_cast<double>(*store.available_bytes) /
                                static_cast<double>(store.capacity_bytes.value_or(1));
    if (used <= live.low_space_ratio) continue;
    causes.push_back({"W-STORE-FULL", store.pod,
                      fmt::format("its store is {:.0f}% full. {}", 100 * used,
                                  store.state == StoreState::Up
                                      ? "PD moves no Region to it. Grow its volume, or add stores"
                                      : "If it cannot start, grow its volume")});
  }
}

void add_set_symptoms(const Input& input, const LiveSet& set, std::vector<std::string>& found) {
  constexpr Time kRecent = 3600;
  for (const LivePod& pod : set.pods) {
    if (pod.ready && pod.crashed && input.options.now - *pod.crashed < kRecent)
      found.push_back(fmt::format("a container of pod {} {} at {}", pod.name,
                                  pod.was_oom_killed ? "ran out of memory (OOMKilled)" : "stopped",
                                  kube::format_time(*pod.crashed)));
  }
  if (!input.live.pods_known && set.ready_replicas.value_or(set.replicas) < set.replicas)
    found.push_back(fmt::format("{} has {} of {} pods Ready", set.statefulset, *set.ready_replicas,
                                set.replicas));
  if (set.replicas > 0 && set.component != Component::Pd &&
      input.live.synced_of(set.component) == false)
    append_once(found, fmt::format("status.{}.synced is false", name_of(set.component)));
}

void add_store_symptoms(const Live& live, std::vector<std::string>& found) {
  // With few Regions, or with rules beyond those for TiKV and TiFlash, a store may have no leader.
  constexpr std::int64_t kManyLeaders = 100;
  const bool expects_leaders =
      live.placement_rules.size() <= 2 && std::ranges::any_of(live.stores, [](const Store& store) {
        return store.leaders.value_or(0) >= kManyLeaders;
      });
  for (const Store& store : live.stores) {
    if (store.peer || store.state == StoreState::Tombstone) continue;
    if (store.tiflash && store.state != StoreState::Up)
      found.push_back(
          fmt::format("TiFlash store {} on {} is {}", store.id, store.pod, name_of(store.state)));
    if (store.tiflash || store.state != StoreState::Up) continue;
    if (is_evicted(live, store)) {
      found.push_back(
          fmt::format("an evict-leader-scheduler keeps Region leaders away from store {} on {}",
                      store.id, store.pod));
    } else if (store.leaders == 0 && store.regions != 0 && expects_leaders) {
      found.push_back(
          fmt::format("store {} on {} has no Region leaders{}", store.id, store.pod,
                      pd_scheduling_of(live).has_evictions
                          ? ""
                          : ". Look for an evict-leader-scheduler in pd-ctl scheduler show"));
    }
  }
}

}  // namespace

std::vector<std::string> symptoms(const Input& input) {
  const Live& live = input.live;
  // The operator does not call a suspended cluster Ready.
  if (!input.current || std::ranges::any_of(all_sets(*input.current), &SetSpec::suspended))
    return {};
  std::vector<std::string> found = live.symptoms;
  for (const LiveSet& set : all_sets(live)) add_set_symptoms(input, set, found);
  add_store_symptoms(live, found);
  if (const auto& written = input.current->max_replicas; written && live.max_replicas &&
                                                         written != live.max_replicas &&
                                                         written == input.desired.max_replicas)
    found.push_back(
        fmt::format("PD keeps {} replicas of each Region, not the {} of the spec, which it read "
                    "only at its first start. Use pd-ctl config set",
                    *live.max_replicas, *written));
  return found;
}

std::vector<Remark> stuck_causes(const Input& input) {
  std::vector<Remark> causes;
  std::optional<Capacity> capacity;
  for (const LiveSet& set : all_sets(input.live)) {
    for (const LivePod& pod : set.pods) {
      const bool is_pending = !pod.scheduled || (!pod.running && pod.node.empty());
      std::string cause = registration_cause(input, set, pod);
      if (cause.empty() && !pod.ready) cause = unready_cause(input, set, pod);
      if (cause.empty() && is_pending)
        cause = pending_cause(set, pod, capacity ? *capacity : capacity.emplace(input));
      if (cause.empty() && !pod.ready && pod.updated) cause = failing_setting(input, set.spec);
      if (!cause.empty()) causes.push_back({"W-POD-STUCK", pod.name, std::move(cause)});
    }
  }
  add_store_causes(input, causes);
  return causes;
}

namespace {

class Finder {
 public:
  explicit Finder(const Input& input) : input_(input) {
    for (const LiveSet& set : all_sets(input.live)) {
      for (const LivePod& pod : set.pods) pods_.insert(pod.name);
    }
  }

  std::vector<report::Finding> find() {
    for (const Remark& doubt : input_.live.doubts) say(doubt.code.c_str(), "{}", doubt.text);
    for (const Remark& one : input_.live.assumptions)
      findings_.push_back({report::Severity::Note, one.code, one.text});
    for (const Component c : kAllComponents) sets(c);
    for (const std::string& pod : input_.live.pods_without_set)
      say("pod-without-set", "pod {} belongs to no set", pod);
    stores();
    members();
    claims();
    health();
    for (const Remark& cause : stuck_causes(input_))
      say(cause.code.c_str(), "{}: {}", cause.subject, cause.text);
    for (const std::string& text : symptoms(input_)) say("W-NOT-SETTLED", "{}", text);
    if (input_.desired.paused) say("W-PAUSED", "the cluster is paused, so no edit is applied");
    return std::move(findings_);
  }

 private:
  template <class... Parts>
  void say(const char* code, fmt::format_string<Parts...> text, Parts&&... parts) {
    findings_.push_back(
        {report::Severity::Warning, code, fmt::format(text, std::forward<Parts>(parts)...)});
  }

  void sets(Component c) {
    const ClusterSpec& spec = input_.desired;
    for (const SetSpec& set : spec.of(c)) {
      const LiveSet* live = input_.live.find(c, set.name);
      if (live == nullptr) {
        if (input_.live.exists)
          say("set-not-running", "{}/{}: StatefulSet {} does not exist", name_of(c), set.name,
              set.statefulset);
        continue;
      }
      const std::int64_t target = set.replicas + static_cast<std::int64_t>(live->failures.size());
      if (live->replicas != set.replicas && live->replicas != target) {
        say("replicas-differ", "{}/{}: the spec has {} replicas, but the StatefulSet has {}",
            name_of(c), set.name, set.replicas, live->replicas);
      }
      if (const auto fields = restart_fields(live->spec, set); !fields.empty()) {
        say("template-differs", "{}/{}: the running template differs in {}", name_of(c), set.name,
            join(fields, ", "));
      }
      if (live->generation_pending)
        say("status-outdated", "{}/{}: the status is older than the StatefulSet", name_of(c),
            set.name);
    }
    for (const LiveSet& live : input_.live.of(c)) {
      if (spec.find(c, live.name) == nullptr)
        say("set-not-specified", "{}: StatefulSet {} exists but is not in the spec", name_of(c),
            live.statefulset);
    }
  }

  void stores() {
    if (!input_.live.stores_known) return;
    std::set<std::string> with_store;
    for (const Store& store : input_.live.stores) {
      if (store.tiflash || store.state == StoreState::Tombstone) continue;
      with_store.insert(store.pod);
      if (!pods_.contains(store.pod) && !store.peer)
        say("store-without-pod", "store {} ({}) has no pod", store.id, store.pod);
    }
    for (const LivePod& pod : all_pods(input_.live, Component::Tikv)) {
      if (!with_store.contains(pod.name)) say("pod-without-store", "pod {} has no store", pod.name);
    }
  }

  void members() {
    if (!input_.live.members_known) return;
    for (const Member& member : input_.live.members) {
      if (!pods_.contains(member.name) && !member.peer)
        say("member-without-pod", "member {} has no pod", member.name);
    }
    for (const LivePod& pod : all_pods(input_.live, Component::Pd)) {
      if (input_.live.member_of(pod.name) == nullptr)
        say("pod-without-member", "pod {} has no member", pod.name);
    }
  }

  void health() {
    for (const Store& store : input_.live.stores) {
      if (has_failed(store.state))
        say("store-unhealthy", "store {} ({}) is {}", store.id, store.pod, name_of(store.state));
      if (is_within_reserve(store))
        say("store-unhealthy",
            "store {} ({}) has less than 5 % of its disk free. By default, TiKV then rejects "
            "writes",
            store.id, store.pod);
    }
    for (const Member& member : input_.live.members) {
      if (!member.healthy) say("member-unhealthy", "PD member {} is unhealthy", member.name);
    }
    for (const LiveSet& set : all_sets(input_.live)) {
      for (const LivePod& pod : set.pods) {
        if (!pod.ready) say("pod-not-ready", "pod {} is not Ready", pod.name);
      }
    }
  }

  void claims() {
    const std::set<std::string> used = used_claims(input_.live);
    for (const Claim& claim : input_.live.claims) {
      const bool ours = claim.name.find("-" + input_.desired.name + "-") != std::string::npos;
      if (ours && !claim.is_foreign && !used.contains(claim.name))
        say("claim-left-over", "PVC {} is left over, {}", claim.name,
            claim.deferred ? "marked for deletion" : "not marked for deletion");
    }
  }

  const Input& input_;
  std::set<std::string> pods_;
  std::vector<report::Finding> findings_;
};

}  // namespace

std::vector<report::Finding> disagreements(const Input& input) { return Finder(input).find(); }

void add_input_remarks(const Live& live, plan::Plan& plan) {
  for (const Remark& doubt : live.doubts)
    plan.warnings.push_back({doubt.code, plan::Severity::Warning, doubt.text, {}, {}});
  for (const Remark& one : live.assumptions) plan.assumptions.push_back({one.code, one.text});
}

}  // namespace ballast::tidb
