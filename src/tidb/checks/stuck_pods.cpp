// SPDX-License-Identifier: BSD-2-Clause
// Why a pod does not recover by itself, and what to do about it.
#include <fmt/format.h>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "tidb/checks/conditions.hpp"
#include "tidb/checks/set_edit.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {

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
  if (pod.waiting_reason.contains("Image"))
    return fmt::format("an image cannot be pulled ({}). Check its name, tag and pull Secret",
                       pod.waiting_reason);
  if (pod.waiting_reason != "CrashLoopBackOff") return "";
  return pod.was_oom_killed ? "it ran out of memory (OOMKilled). Give it more memory"
                            : membership_cause(input, set, pod);
}

}  // namespace

judge::Conditions stuck_pods(const Input& input) {
  judge::Conditions causes;
  std::optional<Capacity> capacity;
  std::optional<RunningStores> stores;
  for (const LiveSet& set : all_sets(input.live)) {
    for (const LivePod& pod : set.pods) {
      const bool is_pending = !pod.scheduled || (!pod.running && pod.node.empty());
      std::string cause = registration_cause(input, set, pod);
      if (cause.empty() && !pod.ready) cause = unready_cause(input, set, pod);
      if (cause.empty() && is_pending)
        cause = pending_cause(set, pod, capacity ? *capacity : capacity.emplace(input));
      if (cause.empty() && !pod.ready && pod.updated)
        cause = failing_setting(input, stores ? *stores : stores.emplace(input), set.spec);
      if (!cause.empty())
        causes.push_back({.text = std::move(cause), .pods = {pod.name}, .subject = pod.name});
    }
  }
  return causes;
}

}  // namespace ballast::tidb
