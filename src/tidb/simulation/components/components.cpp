// SPDX-License-Identifier: BSD-2-Clause
// The rules of a component, and those that all stores share.
#include "tidb/simulation/components/components.hpp"

#include <algorithm>
#include <cassert>
#include <set>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

std::unique_ptr<ComponentRules> make_rules(Simulation& simulation, Component component) {
  switch (component) {
    case Component::Pd:
      return std::make_unique<PdRules>(simulation);
    case Component::Tikv:
      return std::make_unique<TikvRules>(simulation);
    case Component::Tidb:
      return tidb_rules(simulation);
    case Component::Tiflash:
      return tiflash_rules(simulation);
    case Component::Ticdc:
      return ticdc_rules(simulation);
    case Component::Tiproxy:
      return tiproxy_rules(simulation);
    case Component::Pump:
      return pump_rules(simulation);
    case Component::Tso:
    case Component::Scheduling:
      return microservice_rules(simulation, component);
    default:
      // The base rules would remove a member or a store without moving its data.
      assert(row_of(component).membership == Membership::None);
      return std::make_unique<ComponentRules>(simulation, component);
  }
}

bool ComponentRules::is_available() const {
  return std::ranges::any_of(live_.of(component_), [](const LiveSet& set) {
    return std::ranges::any_of(set.pods, &LivePod::ready);
  });
}

bool ComponentRules::before_restart(const SetSpec& /*spec*/, LiveSet& live, LivePod& pod,
                                    Line& step) {
  step.substeps.push_back(release_pod(live, pod.ordinal));
  step.waits.push_back(ready_wait(fmt::format("pod {} is Ready and healthy", pod.name)));
  return true;
}

bool ComponentRules::await_deletion(const LiveSet& live) {
  journal_.warn("W-ONDELETE", live.statefulset,
                "updateStrategy OnDelete: the pods restart only when you delete them");
  return true;
}

std::vector<Failure> ComponentRules::remaining_failures(const SetSpec& spec,
                                                        const LiveSet& live) const {
  const bool may_recover = !is_v16() || input_.options.auto_failover;
  return may_recover && are_desired_pods_healthy(spec, live) ? std::vector<Failure>{}
                                                             : live.failures;
}

bool ComponentRules::are_desired_pods_healthy(const SetSpec& spec, const LiveSet& live) const {
  // Before v1.1, the failover pods had to be healthy too.
  const std::int64_t count = is_v16() ? spec.replicas : target(spec.name);
  return std::ranges::all_of(ordinals(count, spec.slots), [&](std::int64_t ordinal) {
    const LivePod* pod = live.pod(ordinal);
    return pod != nullptr && is_healthy(*pod);
  });
}

bool ComponentRules::await_healthy(const LiveSet& live, LivePod& pod) {
  const Member* member = live_.member_of(pod.name);
  Store* store = live_.store_of(component_, pod.name);
  std::optional<Time> since =
      !pod.healthy && pod.unhealthy_since ? pod.unhealthy_since : pod.not_ready_since;
  if (!since && member != nullptr && !member->healthy) since = member->since;
  if (!since && store != nullptr) since = store->since;

  if (std::string cause = stuck_because(pod, since, input_.options); !cause.empty()) {
    if (!journal_.block_or_wait(
            at(live.name, pod.name),
            {"B-UPGRADED-NOT-WELL", "a restarted pod must be healthy before the rollout continues",
             std::move(cause)}))
      return false;
  } else {
    journal_
        .emit(make_wait(at(live.name, pod.name), "the pod was restarted and is not healthy yet",
                        wait_for(fmt::format("pod {} is Ready and healthy", pod.name))))
        .commands = {watch_pod(pod.name)};
  }
  live_.mark_healthy(component_, pod);
  // The wait ends only when the store is Up, even if it was Offline.
  if (store != nullptr && store->state == StoreState::Offline) store->state = StoreState::Up;
  return true;
}

void ComponentRules::await_min_ready(const LiveSet& live, const LivePod& pod) {
  const std::int64_t required = min_ready_s();
  if (!is_v16() || required == 0 || !pod.ready_since) return;
  const std::int64_t ready_for = input_.options.now - *pod.ready_since;
  if (ready_for > required) return;
  Line& step = journal_.emit(make_wait(
      at(live.name, pod.name),
      fmt::format(
          "the pod has been Ready for {} s, and the min-ready-seconds annotation requires {} s",
          ready_for, required),
      min_ready_wait("pod " + pod.name, ready_for)));
  step.commands = {watch_pod(pod.name)};
}

bool ComponentRules::require_synced(const std::string& set, const std::string& pod) {
  std::optional<bool>& synced = live_.synced_of(component_);
  if (synced.value_or(true)) return true;
  if (!journal_.block_or_wait(
          at(set, pod),
          {"B-NOT-SYNCED", fmt::format("status.{}.synced must be true", row_.name), "it is false"}))
    return false;
  synced = true;
  return true;
}

std::string ComponentRules::release_pod(const LiveSet& live, std::int64_t ordinal) const {
  if (is_v16() && live.partition && *live.partition <= ordinal)
    return "the StatefulSet restarts it, because the partition already includes it";
  return fmt::format("set partition of {} to {}", live.statefulset, ordinal);
}

bool ComponentRules::is_desired_pod(const std::string& pod) const {
  const auto split = split_pod_name(pod);
  return split && std::ranges::any_of(sets(), [&](const SetSpec& spec) {
           return spec.statefulset == split->first &&
                  std::ranges::binary_search(ordinals(spec.replicas, spec.slots), split->second);
         });
}

bool ComponentRules::is_failover_limit_reached(const SetSpec& spec, const std::string& pod) {
  if (!is_v16() && row_.membership != Membership::None) return false;  // v1.0 limits only TiDB.
  const std::int64_t used = failover_pods(spec.name);
  if (used < spec.max_failover) return false;
  std::vector<std::string>& pods = unreplaced_[spec.name];
  append_once(pods, pod);
  std::erase_if(journal_.warnings, [&](const plan::Warning& w) {
    return w.code == "W-FAILOVER-LIMIT" && w.subject.name == spec.statefulset;
  });
  journal_.warn(
      "W-FAILOVER-LIMIT", spec.statefulset,
      fmt::format("failover has added {} of at most {} pods, so {} {} failed without a replacement",
                  used, spec.max_failover, join(pods, ", "),
                  of_count(pods.size(), "stays", "stay")));
  return true;
}

Line& ComponentRules::record_failure(LiveSet& live, const std::string& pod, std::uint64_t id,
                                     std::string reason, std::string detail) {
  Failure& failure = live.failures.emplace_back();
  failure.pod = pod;
  failure.id = id;
  Line& step = emit(Action::FailoverMark, at(live.name, pod), "PEER_FAILED", std::move(reason),
                    std::move(detail));
  if (const auto split = split_pod_name(pod)) step.ordinal = split->second;
  return step;
}

std::string StoreRules::describe(const Store& store) {
  return store.id == 0 ? fmt::format("the store of {}", store.pod)
                       : fmt::format("store {}", store.id);
}

std::string StoreRules::id_argument(const Store& store) const {
  if (store.id != 0) return fmt::format("{}", store.id);
  const std::string filter =
      fmt::format(".stores[].store | select(.address | startswith(\"{}.\")) | .id", store.pod);
  return fmt::format("\"$({} | jq {})\"", tidb::pdctl(input_, "store"), shell_quoted(filter));
}

Store* StoreRules::active_store(const std::string& pod) const {
  Store* store = live_.store_of(component_, pod);
  return store != nullptr && store->state != StoreState::Tombstone ? store : nullptr;
}

Store* StoreRules::instance_store(const SetSpec& group, const std::string& pod) const {
  if (Store* store = active_store(pod); store != nullptr || !pod.ends_with('?')) return store;
  Store* best = nullptr;
  for (Store& store : live_.stores) {
    if (!owns(store) || store.state == StoreState::Tombstone ||
        !store.pod.starts_with(group.statefulset + "-"))
      continue;
    if (best == nullptr || (best->state != StoreState::Up && store.state == StoreState::Up))
      best = &store;
  }
  return best;
}

bool StoreRules::is_healthy(const LivePod& pod) const {
  const Store* store = live_.store_of(component_, pod.name);
  return pod.ready && (store == nullptr ? !live_.stores_known : store->state == StoreState::Up);
}

bool StoreRules::before_remove(LiveSet& live, const LivePod& pod, Line& step) {
  Store* store = live_.store_of(component_, pod.name);
  if (store == nullptr) return remove_without_store(live, pod);
  if (store->state != StoreState::Tombstone) {
    step.store = store->id;
    step.bytes = store->used_bytes;
    if (store->id == 0) step.commands.push_back(pdctl(CommandUse::Check, "store"));
    drain(*store, pod, step);
    store->state = StoreState::Tombstone;
  } else if (store->id != 0 && pod.store_label != store->id &&
             (pod.store_label ||
              (pod.ready && std::ranges::any_of(live.pods, [](const LivePod& other) {
                 return other.store_label.has_value();
               })))) {
    return journal_.block(
        at(live.name, pod.name),
        {"B-STORE-UNKNOWN", fmt::format("the pod's store-id label must name {}", describe(*store)),
         pod.store_label ? fmt::format("it is {}", *pod.store_label) : "it is missing"});
  }
  return true;
}

bool StoreRules::remove_without_store(const LiveSet& live, const LivePod& pod) {
  constexpr std::int64_t kGraceS = 150;  // five resync periods of 30 s
  const auto is_past_grace = [&](std::optional<Time> since) {
    return since && input_.options.now - *since > kGraceS;
  };
  if (is_v16() && !pod.ready) {
    if (is_past_grace(pod.created)) return true;
    Line& step =
        emit(Action::Wait, at(live.name, pod.name), "REPLICAS_LOWERED",
             "the pod has no store yet but is less than 150 s old, so it may still register one",
             "ready");
    step.waits = {wait_for("the pod is 150 s old", "150", "", kGraceS)};
    step.commands = {watch_pod(pod.name)};
    return true;
  }
  if (is_v16() && is_past_grace(pod.no_store_since)) return true;
  return journal_.block(
      at(live.name, pod.name),
      {"B-STORE-UNKNOWN", "a Ready pod must have a store in PD", "PD lists no store for this pod"});
}

void StoreRules::drain(const Store& store, const LivePod& /*pod*/, Line& step) {
  assert(store.state != StoreState::Tombstone);
  const std::string id = id_argument(store);
  if (store.state != StoreState::Offline) {
    step.substeps.push_back(fmt::format("delete {} in PD", describe(store)));
    step.commands.push_back(pdctl(CommandUse::Hand, "store delete {}", id));
    step.commands.push_back(pdctl(CommandUse::Undo, "store cancel-delete {}", id));
  }
  step.substeps.push_back(fmt::format(
      "wait until {} is Tombstone{}", describe(store),
      store.regions ? fmt::format(" ({} to move)", counted(*store.regions, "region")) : ""));
  step.waits.push_back(wait_for(fmt::format("{} is Tombstone", describe(store)), "Tombstone",
                                std::string(name_of(store.state))));
  step.commands.push_back(pdctl(CommandUse::Watch, "store {}", id));
}

/// The operator records all overdue stores in one reconcile.
std::set<std::string> StoreRules::fail_over() {
  std::set<std::string> failed;
  for (const Store& store : live_.stores) {
    if (!owns(store) || store.peer || store.state != StoreState::Down || !store.since) continue;
    if (input_.options.now - *store.since <= failover_period_s() || !is_desired_pod(store.pod))
      continue;
    for (const SetSpec& spec : sets()) {
      LiveSet* live = running(spec.name);
      if (live == nullptr || live->statefulset != split_pod_name(store.pod)->first) continue;
      const bool is_recorded = contains(live->failures, store.pod, &Failure::pod);
      if (is_recorded || spec.max_failover == 0 || is_failover_limit_reached(spec, store.pod))
        continue;
      Line& step = record_failure(
          *live, store.pod, store.id,
          fmt::format("store {} has been Down for more than {} s", store.id, failover_period_s()),
          fmt::format("store {}", store.id));
      step.store = store.id;
      step.substeps = {fmt::format("record the store in status.{}.failureStores of set {}",
                                   row_.name, spec.name)};
      step.commands = {
          pdctl(CommandUse::Watch, "store {}", store.id),
          kubectl(CommandUse::Check, "get tc {} -o jsonpath='{{.status.{}.failureStores}}'",
                  input_.desired.name, row_.name)};
      failed.insert(spec.name);
    }
  }
  return failed;
}

/// Removing a failover pod moves data, so the operator does it only on request.
std::vector<Failure> StoreRules::remaining_failures(const SetSpec& spec,
                                                    const LiveSet& live) const {
  if (!is_v16()) return live.failures;
  if ((spec.recover_failover || is_recovery_requested(spec)) &&
      are_desired_pods_healthy(spec, live))
    return {};
  return filtered(live.failures,
                  [&](const Failure& failure) { return is_desired_pod(failure.pod); });
}

void StoreRules::remove_instance(const InstanceRef& instance, Line& step) {
  const Store* known = live_.store_of(component_, instance.pod);
  if (known != nullptr && known->state == StoreState::Tombstone) {
    step.substeps.emplace_back("delete the instance and its PVCs, because its store is gone");
    return;
  }
  Store* store = instance_store(instance.group, instance.pod);
  if (store == nullptr || store->state != StoreState::Offline)
    step.substeps.emplace_back("set spec.offline: true on the instance");
  step.substeps.emplace_back(
      "wait until its store is Removed (reversible until then by raising replicas)");
  step.substeps.emplace_back("delete the instance and its PVCs");
  step.bytes = store != nullptr && store->pod == instance.pod ? store->used_bytes : std::nullopt;
  if (store != nullptr) store->state = StoreState::Tombstone;
}

bool StoreRules::restart_instance(const InstanceRef& instance, Line& /*step*/) {
  Store* store = instance_store(instance.group, instance.pod);
  if (store != nullptr && store->state != StoreState::Offline) store->state = StoreState::Up;
  return true;
}

}  // namespace ballast::tidb
