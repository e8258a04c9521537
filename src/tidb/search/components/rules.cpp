// SPDX-License-Identifier: BSD-2-Clause
#include "rules.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/tidb/search/basis/wellness.hpp"
#include "pd.hpp"
#include "tikv.hpp"
#include <algorithm>
#include <cassert>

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

}  // namespace ballast::tidb
