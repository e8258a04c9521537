// SPDX-License-Identifier: BSD-2-Clause
// Operator v1 evicts the Region leaders of a TiKV store before it restarts the pod, and lets them
// return afterwards.
#include "../../model/release.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/tidb/search/basis/wellness.hpp"
#include "tikv.hpp"
#include <algorithm>

namespace ballast::tidb {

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
    if (leaders >= kFewLeaders && !predates(live_, {1, 5, 0}))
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
  if (!is_v16() || store == nullptr || predates(live_, {1, 5, 0})) return false;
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
