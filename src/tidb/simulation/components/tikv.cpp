// SPDX-License-Identifier: BSD-2-Clause
// The rules of TiKV.
#include <algorithm>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "kube/quantity.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/simulation/components/components.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/review.hpp"
#include "tidb/simulation/v1/class_lookup.hpp"

namespace ballast::tidb {
namespace {

std::string enough_stores(std::int64_t replicas) {
  return fmt::format("at least {0} Up stores must remain, because max-replicas is {0}", replicas);
}

}  // namespace

/// The stores of other Kubernetes clusters count too.
bool TikvRules::is_available() const {
  const bool has_peer = std::ranges::any_of(live_.stores, [&](const Store& store) {
    return owns(store) && store.peer && store.state == StoreState::Up;
  });
  return has_peer || needs_unseen_peers(input_, component_) ||
         (live_.up_stores() > 0 && StoreRules::is_available());
}

bool TikvRules::is_single_store() const {
  return pod_count() < 2 && !needs_unseen_peers(input_, component_) &&
         std::ranges::none_of(live_.stores, &Store::peer);
}

bool TikvRules::keeps_max_replicas(const Store* store, std::int64_t up) const {
  const bool is_up = store != nullptr && store->state == StoreState::Up;
  return up - (is_up ? 1 : 0) >= input_.max_replicas || needs_unseen_peers(input_, component_);
}

/// The operator lowers the replicas only when every pod of a batch is drained. One pod that can
/// never be drained therefore keeps the others, whose stores are empty by then.
bool TikvRules::before_scale_in(const LiveSet& live, std::span<const std::int64_t> batch) {
  if (!is_v16() || !live_.bootstrapped) return true;
  std::int64_t up = live_.up_stores();
  std::vector<std::string> drained;
  for (const std::int64_t ordinal : batch) {
    const std::string& pod = live.pod(ordinal)->name;
    const Store* store = live_.store_of(pod);
    if (!keeps_max_replicas(store, up)) {
      if (drained.empty()) return true;  // check_max_replicas() reports the first pod.
      return journal_.block(
          at(live.name, pod),
          {"B-TIKV-MAXREPLICAS",
           fmt::format("all {} pods of a batch (scaleInParallelism) are removed together, so {} Up "
                       "stores must remain after it",
                       batch.size(), input_.max_replicas),
           fmt::format(
               "{} would be drained and remain as {} without data forever, because with {} Up "
               "stores {} cannot be removed. Scale in to {} pods, or set scaleInParallelism to 1",
               join(drained, ", "), of_count(drained.size(), "a pod", "pods"), up, pod,
               live.pods.size() - drained.size())});
    }
    drained.push_back(pod);
    if (store != nullptr && store->state == StoreState::Up) --up;
  }
  return true;
}

/// The stores of all sets count.
bool TikvRules::check_max_replicas(const LiveSet& live, const LivePod& pod) {
  const std::int64_t up = live_.up_stores();
  const std::int64_t replicas = input_.max_replicas;
  if ((is_v16() && !live_.bootstrapped) || keeps_max_replicas(active_store(pod.name), up))
    return true;
  if (!is_v16()) {
    // Operator v1.0 has no such check. It deletes the store, which never becomes Tombstone.
    return journal_.reject(
        at(live.name, pod.name),
        {"U-TIKV-MAXREPLICAS", enough_stores(replicas),
         fmt::format(
             "with {}, the Regions of {} have nowhere to go, so its store never becomes Tombstone",
             counted(up, "Up store"), pod.name)});
  }
  return journal_.block(
      at(live.name, pod.name),
      {"B-TIKV-MAXREPLICAS", enough_stores(replicas),
       fmt::format("with {} for {} replicas per Region, the Regions of {} have nowhere to go",
                   counted(up, "Up store"), replicas, pod.name)});
}

bool TikvRules::before_remove(LiveSet& live, const LivePod& pod, Line& step) {
  if (!check_max_replicas(live, pod)) return false;
  step.evicts = is_v16() && pod.scale_in_time && live_.store_of(pod.name) != nullptr;
  return StoreRules::before_remove(live, pod, step);
}

void TikvRules::drain(const Store& store, const LivePod& pod, Line& step) {
  const bool evicts = is_v16() && !predates(live_, since::kScaleInEviction) &&
                      store.state != StoreState::Offline && store.leaders.value_or(1) > 0;
  if (evicts) {
    step.evicts = true;
    const std::string leaders = store.leaders
                                    ? fmt::format(" ({} now{})", *store.leaders,
                                                  pod.scale_in_time ? ", already started" : "")
                                    : "";
    step.substeps.push_back(
        fmt::format("evict leaders of {}{}, at most 5m", describe(store), leaders));
    step.commands.push_back(
        pdctl(CommandUse::Hand, "scheduler add evict-leader-scheduler {}", id_argument(store)));
  }
  StoreRules::drain(store, pod, step);
  if (evicts)
    step.commands.push_back(
        pdctl(CommandUse::Hand, "scheduler remove evict-leader-scheduler-{}", id_argument(store)));
}

bool TikvRules::before_upgrade(const SetSpec& spec, const LiveSet& live) {
  just_added_ = pods_just_added(spec.name);
  layout_.reset();
  if (!failed_stores(live_).empty()) {
    StoreChanges now = tikv_stores(input_, live_);
    layout_.emplace(std::move(now.stores), now.rules.sets, now.labels, now.has_counts);
  }
  return is_single_store() || StoreRules::before_upgrade(spec, live);
}

/// With the annotation tikv-check-all-stores-up-before-upgrade, a store that is not Up blocks the
/// restart.
bool TikvRules::check_other_stores(const SetSpec& spec, const LivePod& pod) {
  const auto is_down = [&](const Store& store) {
    return owns(store) && store.state != StoreState::Up && store.state != StoreState::Tombstone;
  };
  const auto down = std::ranges::find_if(live_.stores, is_down);
  if (down != live_.stores.end() && input_.desired.check_stores_up && uses_partition()) {
    if (!journal_.block_or_wait(
            at(spec.name, pod.name),
            {"B-STORES-NOT-UP",
             "the store check annotation requires every store to be Up or Tombstone",
             fmt::format("store {} of {} is {}", down->id, down->pod, name_of(down->state))}))
      return false;
    for (Store& store : live_.stores) {
      if (store.state != StoreState::Tombstone) store.state = StoreState::Up;
    }
  }
  return true;
}

/// A Region that needs this store even though no other has failed shows in the margins.
void TikvRules::assess_restart(const LivePod& pod) {
  if (!layout_) return;
  const PodNames failed = failed_stores(live_);
  const Quorum quorum =
      region_quorum(*layout_, mapped(layout_->stores(), [&](const StoreLoad& store) {
        return store.pod == pod.name || failed.contains(store.pod);
      }));
  if (quorum.needs_isolation) append_once(journal_.assumptions, assumed_isolation());
  if (quorum.holds()) return;
  for (const std::string& name : quorum.down) {
    const Store* other = active_store(name);
    if (name == pod.name || other == nullptr) continue;
    journal_.warn(
        "W-RESTART-WITH-DOWN", name,
        fmt::format("{} is {} while other TiKV pods restart", describe(*other),
                    other->state == StoreState::Up ? "not Ready" : name_of(other->state)));
    layout_.reset();
  }
}

/// A pod that this plan has added has new volumes, whose classes the scheduler has checked.
bool TikvRules::check_classes(const SetSpec& spec, const LivePod& pod) {
  const LiveSet* before = initial(spec.name);
  if (before == nullptr || before->pod(pod.ordinal) == nullptr || !looks_up_classes(input_))
    return true;
  // Without any volumes, the check of the scheduling already asks for that input.
  if (live_.volumes_known && (!live_.scheduling || live_.scheduling->classes.empty())) {
    journal_.assume("A-CLASSES-EXIST",
                    "the StorageClass of each PVC of TiKV exists; otherwise the operator stops the "
                    "rollout");
  }
  const auto missing = missing_claim_class(input_, *before, pod);
  return !missing ||
         journal_.block(
             at(spec.name, pod.name),
             {"B-STORAGE-CLASS",
              "the operator evicts the store's leaders, and then needs the StorageClass of each "
              "PVC to restart the pod",
              missing->name.empty() ? fmt::format("PVC {} has no StorageClass", missing->claim)
                                    : fmt::format("the StorageClass {} of PVC {} does not exist",
                                                  missing->name, missing->claim)});
}

bool TikvRules::before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) {
  if (!check_other_stores(spec, pod)) return false;
  assess_restart(pod);
  const std::vector<std::string> added = std::exchange(just_added_, {});
  if (!uses_partition()) {
    journal_.warn("W-SINGLE-TIKV", pod.name,
                  "this is the only TiKV pod, so the database is unavailable while it restarts");
    step.substeps.push_back(release_pod(live, 0) + ", without eviction");
    step.partition = 0;
    step.waits.push_back(ready_wait(fmt::format("pod {} is Ready and its store is Up", pod.name)));
    return true;
  }
  if (const Store* store = active_store(pod.name)) {
    if (!check_classes(spec, pod)) return false;
    // The operator skips pods that have no store yet, and starts to evict the next outdated one.
    const bool skips = std::ranges::any_of(live.pods, [&](const LivePod& other) {
      return !other.updated && contains(added, other.name);
    });
    if (skips) evict_early(next_to_evict(live, live.pods.back().ordinal, added), pod, step);
    evict_and_restart(spec, live, pod, *store, step);
    pod.asked_eviction.clear();
    return true;
  }
  // A pod without a store is released together with the next pod that has one.
  if (LivePod* next = is_v16() ? next_to_evict(live, pod.ordinal, {}) : nullptr) {
    evict_early(next, pod, step);
    step.partition = next->ordinal;
    step.substeps.push_back(release_pod(live, next->ordinal) + ": both pods are freed");
  } else {
    step.substeps.push_back(release_pod(live, pod.ordinal) +
                            ", without eviction: the pod has no store in PD");
  }
  step.waits.push_back(ready_wait(fmt::format("pod {} is Ready", pod.name)));
  return true;
}

void TikvRules::review_plan() { review_tikv_zones(simulation_); }

bool TikvRules::may_remove_instance(const InstanceRef& instance) {
  const std::int64_t up =
      live_.up_stores() - std::ranges::count_if(instance.marked, [&](const std::string& pod) {
        const Store* store = instance_store(instance.group, pod);
        return store != nullptr && store->state == StoreState::Up;
      });
  if (keeps_max_replicas(instance_store(instance.group, instance.pod), up)) return true;
  const std::int64_t replicas = input_.max_replicas;
  return journal_.reject(
      at(instance.group.name, instance.pod),
      {"U-TIKV-MAXREPLICAS", enough_stores(replicas),
       fmt::format("with {} for {} replicas per Region, its Regions have nowhere to go",
                   counted(up, "Up store"), replicas)});
}

bool TikvRules::restart_instance(const InstanceRef& instance, Line& step) {
  step.substeps = {"wait until no other store is down", "evict its leaders"};
  for (const Store& store : live_.stores) {
    if (!owns(store) || store.pod == instance.pod || store.state != StoreState::Down) continue;
    step.waits.push_back(wait_for("no store is down", "no store down",
                                  fmt::format("store {} of {} is Down", store.id, store.pod)));
  }
  return StoreRules::restart_instance(instance, step);
}

// Operator v1 evicts the Region leaders of a TiKV store before it restarts the pod, and lets them
// return afterwards.

bool TikvRules::before_sync() {
  if (!is_v16()) return true;
  for (LiveSet& live : live_.of(component_)) {
    for (LivePod& pod : live.pods) serve_eviction_annotation(live, pod);
  }
  // Once no pod is outdated, the operator ends the evictions of the rollout before anything else.
  return phase() != "Upgrade" || std::ranges::all_of(sets(), [&](const SetSpec& spec) {
           LiveSet* live = running(spec.name);
           return live == nullptr || live->pods.empty() || live->rolling() ||
                  end_rollout(*live, live->pods, true);
         });
}

/// A separate controller serves the pod annotation evict-leader, but only while every store is Up.
void TikvRules::serve_eviction_annotation(const LiveSet& live, LivePod& pod) {
  if (pod.asked_eviction.empty() && !contains(live_.asked_evictions, pod.name)) return;
  const Store* store = live_.store_of(pod.name);
  if (store == nullptr) return;
  if (pod.asked_eviction.empty()) {
    Line& step = emit(Action::Wait, at(live.name, pod.name), "EVICTION_ASKED",
                      "the evict-leader annotation is gone, so the operator ends the eviction",
                      "eviction ends");
    step.store = store->id;
    step.substeps = {"remove the eviction scheduler"};
    step.waits = {
        wait_for(fmt::format("pod {} is Ready and its eviction scheduler is removed", pod.name))};
    step.commands = {pdctl(CommandUse::Watch, "scheduler show")};
    return;
  }
  const bool is_stable = std::ranges::all_of(live_.stores, [](const Store& other) {
    return other.state == StoreState::Up || other.state == StoreState::Tombstone;
  });
  if (!is_stable) {
    journal_.warn(
        "W-EVICT-LEADER", pod.name,
        fmt::format(
            "the operator acts on the annotation evict-leader: {} only when every store is Up",
            pod.asked_eviction));
  } else if (pod.asked_eviction != "delete-pod") {
    journal_.warn("W-EVICT-LEADER", pod.name,
                  "the annotation evict-leader: none keeps all leaders off this store until you "
                  "remove it. A restart of the pod also removes it");
    if (contains(live_.asked_evictions, pod.name)) return;
    Line& step = emit(Action::Wait, at(live.name, pod.name), "EVICTION_ASKED",
                      "the pod has the annotation evict-leader, so the operator starts an eviction",
                      "eviction starts");
    step.store = store->id;
    step.waits = {wait_for(fmt::format("{} has an eviction scheduler", describe(*store)))};
    step.commands = {pdctl(CommandUse::Watch, "scheduler show")};
  } else {
    if (const auto refusal = simulation_.capacity.restart(live.spec, {pod.name}, live.replicas))
      journal_.warn("U-CAPACITY", pod.name,
                    "the operator deletes this pod, and it cannot return: " + refusal->text);
    Line& step = emit(Action::Wait, at(live.name, pod.name), "EVICTION_ASKED",
                      "the pod has the annotation evict-leader: delete-pod; this runs concurrently "
                      "with the other steps",
                      "evicted, deleted, back");
    step.until_ready = true;
    step.store = store->id;
    step.substeps = {fmt::format("evict leaders of store {} (begun already)", store->id),
                     fmt::format("delete pod {} once it leads no region", pod.name),
                     "remove the eviction scheduler"};
    step.waits = {wait_for(fmt::format("pod {} is Ready again and its store is Up", pod.name))};
    step.commands = {
        pdctl(CommandUse::Watch, "store {}", id_argument(*store)),
        kubectl(CommandUse::Undo, "annotate pod {} tidb.pingcap.com/evict-leader-", pod.name)};
    pod.asked_eviction.clear();
  }
}

/// The pods of the last reconcile, if the rollout starts right after it.
std::vector<std::string> TikvRules::pods_just_added(const std::string& set) const {
  std::vector<std::string> pods;
  if (!is_v16() || follows_earlier_change()) return pods;
  const auto& steps = journal_.steps;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    const bool is_same_batch = pods.empty() || (step->batch && step->batch == steps.back().batch);
    if (step->action != Action::ScaleOut || step->component != component_ || step->set != set ||
        !is_same_batch)
      break;
    pods.push_back(step->object);
  }
  return pods;
}

/// The highest outdated pod below the ordinal `below` that has a store; null if there is none.
LivePod* TikvRules::next_to_evict(LiveSet& live, std::int64_t below,
                                  const std::vector<std::string>& skipped) const {
  for (auto pod = live.pods.rbegin(); pod != live.pods.rend(); ++pod) {
    if (pod->ordinal < below && !pod->updated && !contains(skipped, pod->name) &&
        active_store(pod->name) != nullptr)
      return &*pod;
  }
  return nullptr;
}

void TikvRules::evict_early(LivePod* next, const LivePod& pod, Line& step) const {
  if (next == nullptr || next->evict_begin) return;
  const std::uint64_t id = active_store(next->name)->id;
  step.substeps.push_back(
      fmt::format("evict leaders of {}{} already: the operator skips {}, which has no store yet",
                  id == 0 ? "" : fmt::format("store {} of ", id), next->name, pod.name));
  next->evict_begin = input_.options.now;
}

void TikvRules::evict_and_restart(const SetSpec& spec, const LiveSet& live, const LivePod& pod,
                                  const Store& store, Line& step) {
  const std::string id = id_argument(store);
  const std::int64_t timeout_min = (is_v16() ? spec.evict_leader_s : 180) / 60;
  step.store = store.id;
  // The operator asks the pod itself for the count, and PD calls a store Down only after 30
  // minutes.
  const bool is_silent =
      store.state == StoreState::Disconnected || !pod.running || !pod.waiting_reason.empty();
  if (store.state == StoreState::Down || (is_v16() && is_silent)) {
    journal_.warn(
        "W-DOWN-STORE-UPGRADE", pod.name,
        fmt::format(
            "{}, so its leader count cannot be read: the eviction waits for the whole {} minutes{}",
            store.state == StoreState::Up ? "the pod is not running"
                                          : fmt::format("its store is {}", name_of(store.state)),
            timeout_min,
            is_v16() ? ". To shorten the wait, lower tikv.evictLeaderTimeout until this pod has "
                       "restarted"
                     : ""));
    const std::int64_t elapsed_s = pod.evict_begin ? input_.options.now - *pod.evict_begin : 0;
    step.waits.push_back(wait_for(fmt::format("the leader eviction of {} has timed out", pod.name),
                                  "", "", timeout_min * 60 - elapsed_s));
  }
  std::vector<std::string> facts;
  if (store.leaders) facts.push_back(fmt::format("{} now", *store.leaders));
  if (pod.evict_begin || is_evicting(pod) || !pod.asked_eviction.empty())
    facts.emplace_back("begun already");
  step.substeps.push_back(fmt::format(
      "evict leaders of {}{}, at most {} min", store.id == 0 ? "its store" : "store " + id,
      facts.empty() ? "" : fmt::format(" ({})", join(facts, ", ")), timeout_min));
  if (!is_v16()) step.substeps.emplace_back("remove the eviction scheduler");
  step.substeps.push_back(release_pod(live, pod.ordinal));
  step.waits.push_back(ready_wait(
      fmt::format("pod {} is {} and its store is Up", pod.name, is_v16() ? "Ready" : "Running")));
  if (is_v16()) {
    step.substeps.emplace_back("remove the eviction scheduler");
    const std::int64_t leaders =
        pod.evict_begin && store.leaders_before ? *store.leaders_before : store.leaders.value_or(0);
    if (leaders >= kFewLeaders && !predates(live_, since::kLeaderReturn))
      step.substeps.push_back(fmt::format("wait until it leads {} regions again, at most {} s",
                                          leaders * 2 / 3, spec.transfer_back_s));
  }
  step.commands.push_back(pdctl(CommandUse::Watch, "store {}", id));
  step.commands.push_back(pdctl(CommandUse::Hand, "scheduler add evict-leader-scheduler {}", id));
  step.commands.push_back(
      pdctl(CommandUse::Hand, "scheduler remove evict-leader-scheduler-{}", id));
}

/// A restarted pod has lost the annotation that marks the eviction, so the status must tell.
bool TikvRules::is_evicting(const LivePod& pod) const {
  const Store* store = active_store(pod.name);
  if (!is_v16() || store == nullptr) return false;
  return pod.evict_begin || (phase() == "Upgrade" && store->leaders_before && !pod.evict_end);
}

void TikvRules::end_eviction(const std::string& set, LivePod& pod) {
  if (is_evicting(pod)) {
    Store& store = *active_store(pod.name);
    Line& step = emit(Action::Wait, at(set, pod.name), "ROLLING_CONTINUES",
                      "the leaders were evicted for a restart that is finished or no longer needed",
                      "eviction ends");
    step.store = store.id;
    step.substeps = {"remove the eviction scheduler"};
    step.waits = {wait_for("its eviction scheduler is removed")};
    step.commands = {pdctl(CommandUse::Watch, "scheduler show")};
    store.leaders_before.reset();
  }
  pod.evict_begin.reset();
}

void TikvRules::after_restart(const SetSpec& spec, LivePod& pod) {
  if (!await_leaders(spec, pod)) end_eviction(spec.name, pod);
  pod.evict_begin.reset();
}

/// After restarts, the lowest pod must be available before the evictions end.
bool TikvRules::end_rollout(LiveSet& live, std::span<LivePod> pods, bool has_restarted) {
  if (has_restarted) {
    LivePod& lowest = live.pods.front();
    if (lowest.ready) {
      await_min_ready(live, lowest);
    } else if (!await_healthy(live, lowest)) {
      return false;
    }
  }
  for (LivePod& pod : pods) end_eviction(live.name, pod);
  return true;
}

/// Waits until a restarted store has two thirds of its leaders back. Returns false if no wait is
/// needed.
bool TikvRules::await_leaders(const SetSpec& spec, const LivePod& pod) {
  const Store* store = live_.store_of(pod.name);
  if (!is_v16() || store == nullptr || predates(live_, since::kLeaderReturn)) return false;
  if (pod.evict_end && input_.options.now - *pod.evict_end > spec.transfer_back_s) return false;
  // Without the status, the earlier count is unknown, and only a recent restart is a reason to
  // wait.
  const bool is_unknown = !store->leaders_before && !store->in_status && pod.evict_end;
  const std::int64_t before = store->leaders_before.value_or(0);
  const std::int64_t needed = before * 2 / 3;
  if (!is_unknown && (before < kFewLeaders || store->leaders.value_or(0) >= needed)) return false;

  const std::string observed = store->leaders ? fmt::format("{}", *store->leaders) : "?";
  const std::string required = is_unknown ? "?" : fmt::format("{}", needed);
  Line& step = emit(Action::Wait, at(spec.name, pod.name), "ROLLING_CONTINUES",
                    "the leaders must return to the restarted store before the next pod restarts",
                    fmt::format("leaders {}/{}", observed, required));
  const std::string condition =
      is_unknown ? fmt::format(
                       "two thirds of the leaders have returned to store {} (the earlier count is "
                       "unknown)",
                       store->id)
                 : fmt::format("store {} leads {} regions again", store->id, needed);
  step.waits = {wait_for(fmt::format("{}, or {} s have passed", condition, spec.transfer_back_s),
                         required, observed)};
  if (is_evicting(pod)) step.substeps = {"remove the eviction scheduler"};
  step.commands = {pdctl(CommandUse::Watch, "store {}", store->id)};
  return true;
}

}  // namespace ballast::tidb
