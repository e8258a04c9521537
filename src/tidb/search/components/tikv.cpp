// SPDX-License-Identifier: BSD-2-Clause
#include "tikv.hpp"
#include "../../model/release.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/kube/quantity.hpp"
#include <algorithm>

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
  return has_peer || (live_.up_stores() > 0 && StoreRules::is_available());
}

bool TikvRules::is_single_store() const {
  return pod_count() < 2 && std::ranges::none_of(live_.stores, &Store::peer);
}

bool TikvRules::keeps_max_replicas(const Store* store, std::int64_t up) const {
  const bool is_up = store != nullptr && store->state == StoreState::Up;
  return up - (is_up ? 1 : 0) >= input_.max_replicas;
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
       fmt::format("with {} for {} replicas per Region, the Regions of {} have nowhere to go. "
                   "Lower max-replicas first, or stay at {} pods",
                   counted(up, "Up store"), replicas, pod.name, live.pods.size())});
}

bool TikvRules::before_remove(LiveSet& live, const LivePod& pod, Line& step) {
  if (!check_max_replicas(live, pod)) return false;
  step.evicts = is_v16() && pod.scale_in_time && live_.store_of(pod.name) != nullptr;
  return StoreRules::before_remove(live, pod, step);
}

void TikvRules::drain(const Store& store, const LivePod& pod, Line& step) {
  const bool evicts = is_v16() && !predates(live_, {1, 6, 2}) &&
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
  return is_single_store() || StoreRules::before_upgrade(spec, live);
}

/// With the annotation tikv-check-all-stores-up-before-upgrade, a store that is not Up blocks the
/// restart. Otherwise it is a danger.
bool TikvRules::check_other_stores(const SetSpec& spec, const LivePod& pod) {
  const auto is_down = [&](const Store& store) {
    return owns(store) && store.state != StoreState::Up && store.state != StoreState::Tombstone;
  };
  const auto down = std::ranges::find_if(live_.stores, is_down);
  if (down == live_.stores.end()) return true;
  if (input_.desired.check_stores_up && uses_partition()) {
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
  const Store* own = active_store(pod.name);
  for (const Store& other : live_.stores) {
    if (&other == own || !is_down(other)) continue;
    journal_.warn("W-RESTART-WITH-DOWN", other.pod,
                  fmt::format("store {} is {} while other TiKV pods restart", other.id,
                              name_of(other.state)));
  }
  return true;
}

bool TikvRules::before_restart(const SetSpec& spec, LiveSet& live, LivePod& pod, Line& step) {
  if (!check_other_stores(spec, pod)) return false;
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

std::string TikvRules::danger_of_removing(std::int64_t count) const {
  const std::int64_t up = live_.up_stores();
  return fmt::format(
      "{} stores go offline at once ({} -> {} Up stores). Of the {} replicas of a Region, up to {} "
      "are on these stores. To drain one store at a time, lower replicas by 1 in each edit, as "
      "--stages does",
      count, up + count, up, input_.max_replicas, std::min(count, input_.max_replicas));
}

}  // namespace ballast::tidb
