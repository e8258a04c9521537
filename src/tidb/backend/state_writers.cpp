// SPDX-License-Identifier: BSD-2-Clause
// The running state as kubectl and pd-ctl print it.
#include <fmt/format.h>

#include <algorithm>

#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "tidb/backend/state_writers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

using kube::put;
using kube::put_time;
using kube::text;

Tree whole(std::int64_t value) { return Tree::integer(value); }

Tree dumped_container(Component component, const std::string& image) {
  Tree container = Tree::map({{"name", text(name_of(component))}});
  put(container, "image", image);
  return container;
}

void set_pod_spec(Tree& pod, const std::string& node, std::vector<Tree> containers) {
  put(map_at(pod, "spec"), "nodeName", node);
  map_at(pod, "spec").set("containers", Tree::list(std::move(containers)));
}

void set_claim_spec(Tree& claim, const std::string& storage_class, const std::string& volume,
                    std::optional<std::int64_t> bytes) {
  Tree& spec = map_at(claim, "spec");
  put(spec, "storageClassName", storage_class);
  put(spec, "volumeName", volume);
  if (bytes) spec.set("resources", kube::requests({{"storage", text(fmt::format("{}", *bytes))}}));
}

Tree claim_template_of(const LiveSet& set) {
  const std::string_view data = row_of(set.component).data_volume;
  Tree claim = Tree::map();
  put(map_at(claim, "metadata"), "name", data.empty() ? name_of(set.component) : data);
  set_claim_spec(claim, set.spec.storage_class, "", set.spec.storage_bytes);
  return claim;
}

/// The revisions of a set as labels tell them: what is known, else names that tell the updated pods
/// from the outdated ones.
struct Revisions {
  explicit Revisions(const LiveSet& set)
      : updated(set.update_revision.empty() ? set.statefulset + "-new" : set.update_revision),
        outdated(set.current_revision.empty() || set.current_revision == updated
                     ? set.statefulset + "-old"
                     : set.current_revision) {}

  const std::string& of(const LivePod& pod) const {
    if (pod.updated) return updated;
    return pod.revision.empty() || pod.revision == updated ? outdated : pod.revision;
  }
  void write(const LiveSet& set, Tree& status) const {
    const bool rolled = std::ranges::all_of(set.pods, &LivePod::updated) &&
                        (set.current_revision.empty() || set.current_revision == updated);
    put(status, "currentRevision", rolled ? updated : outdated);
    put(status, "updateRevision", updated);
  }

  std::string updated;
  std::string outdated;
};

Tree condition_of(std::string_view type, bool holds, const std::optional<Time>& since) {
  Tree condition = Tree::map({{"type", text(type)}, {"status", text(holds ? "True" : "False")}});
  put_time(condition, "lastTransitionTime", since);
  return condition;
}

Tree requesting_container(std::string_view name, std::int64_t cpu_milli,
                          std::int64_t memory_bytes) {
  Tree requests = kube::requests({{"cpu", text(fmt::format("{}m", cpu_milli))},
                                  {"memory", text(fmt::format("{}", memory_bytes))}});
  return Tree::map({{"name", text(name)}, {"resources", std::move(requests)}});
}

Tree annotations_of(const LivePod& pod) {
  Tree notes = Tree::map();
  put_time(notes, "tidb.pingcap.com/tikv-no-active-store-since", pod.no_store_since);
  put_time(notes, "evictLeaderBeginTime", pod.evict_begin);
  put_time(notes, "tidb.pingcap.com/tikv-evict-leader-end-at", pod.evict_end);
  put(notes, "tidb.pingcap.com/evict-leader", pod.asked_eviction);
  put_time(notes, "tidb.pingcap.com/scale-in-time", pod.scale_in_time);
  if (pod.priority) notes.set("core.pingcap.com/priority", text(fmt::format("{}", *pod.priority)));
  if (pod.marked) notes.set("core.pingcap.com/defer-delete", text("true"));
  return notes;
}

}  // namespace

Tree modelled_statefulset(const LiveSet& set, const std::string& ns) {
  Tree object = kube::object("apps/v1", "StatefulSet", set.statefulset, ns);
  Tree& metadata = *object.find("metadata");
  metadata.set("generation", whole(2));
  metadata.set("annotations",
               Tree::map({{"delete-slots", text("[" + joined(set.spec.slots, ",") + "]")}}));

  Tree& spec = map_at(object, "spec");
  spec.set("replicas", whole(set.replicas));
  Tree& strategy = map_at(spec, "updateStrategy");
  strategy.set("type", text(set.rolling_update ? "RollingUpdate" : "OnDelete"));
  if (set.rolling_update) put(map_at(strategy, "rollingUpdate"), "partition", set.partition);
  set_pod_spec(map_at(spec, "template"), "", {dumped_container(set.component, set.spec.image)});
  if (set.spec.storage_bytes && !set.spec.claim_templates.empty())
    spec.set("volumeClaimTemplates", Tree::list({claim_template_of(set)}));

  Tree& status = map_at(object, "status");
  status.set("observedGeneration", whole(set.generation_pending ? 1 : 2));
  status.set("replicas", whole(set.replicas));
  Revisions(set).write(set, status);
  return object;
}

Tree modelled_pod(const LiveSet& set, const LivePod& pod, const std::string& cluster,
                  const std::string& ns, bool grouped) {
  Tree object = kube::object("v1", "Pod", pod.name, ns);
  Tree& metadata = *object.find("metadata");
  put_time(metadata, "creationTimestamp", pod.created);
  Tree& labels = map_at(metadata, "labels");
  labels.set(grouped ? "pingcap.com/cluster" : "app.kubernetes.io/instance", text(cluster));
  labels.set(grouped ? "pingcap.com/component" : "app.kubernetes.io/component",
             text(name_of(set.component)));
  put(labels, grouped ? "pingcap.com/instance-revision-hash" : "controller-revision-hash",
      Revisions(set).of(pod));
  if (pod.store_label)
    labels.set("tidb.pingcap.com/store-id", text(fmt::format("{}", *pod.store_label)));
  metadata.set("annotations", annotations_of(pod));
  if (!grouped) {
    metadata.set(
        "ownerReferences",
        Tree::list({Tree::map({{"kind", text("StatefulSet")}, {"name", text(set.statefulset)}})}));
  }
  std::vector<Tree> containers{dumped_container(set.component, pod.image)};
  // All requests of the pod together; which container asks for what is not kept.
  if (pod.requests_known)
    containers.push_back(requesting_container("requests", pod.cpu_milli, pod.memory_bytes));
  set_pod_spec(object, pod.node, std::move(containers));
  const auto& since = pod.ready ? pod.ready_since : pod.not_ready_since;
  Tree status = Tree::map(
      {{"phase", text(pod.running ? "Running" : "Pending")},
       {"conditions", Tree::list({condition_of("PodScheduled", pod.scheduled, std::nullopt),
                                  condition_of("Ready", pod.ready, since)})}});
  if (!pod.waiting_reason.empty()) {
    Tree waiting = Tree::map({{"waiting", Tree::map({{"reason", text(pod.waiting_reason)}})}});
    status.set("containerStatuses", Tree::list({Tree::map({{"state", std::move(waiting)}})}));
  }
  object.set("status", std::move(status));
  return object;
}

Tree modelled_claim(const Claim& claim, const std::string& ns) {
  Tree object = kube::object("v1", "PersistentVolumeClaim", claim.name, ns);
  Tree& metadata = *object.find("metadata");
  put(metadata, "uid", claim.uid);
  Tree& notes = map_at(metadata, "annotations");
  put(notes, "tidb.pingcap.com/pod-name", claim.pod);
  if (claim.deferred) notes.set("tidb.pingcap.com/pvc-defer-deleting", text("planned"));
  set_claim_spec(object, claim.storage_class, claim.volume, claim.request_bytes);
  return object;
}

Tree group_status_of(const LiveSet& group) {
  Tree status =
      Tree::map({{"replicas", whole(static_cast<std::int64_t>(group.pods.size()))},
                 {"updatedReplicas", whole(std::ranges::count_if(group.pods, &LivePod::updated))}});
  Revisions(group).write(group, status);
  return status;
}

// What PD knows, as pd-ctl prints it and as the operator writes it into a status.

namespace {

Tree id_node(std::uint64_t id) { return Tree::integer(fmt::format("{}", id)); }

Tree leader_of(const Live& live) { return Tree::map({{"name", text(live.leader)}}); }

bool is_out_of_date(const Live& live, Component c) { return live.synced_of(c) == false; }

Tree labels_of(const Store& store) {
  auto all = store.labels;
  if (store.tiflash) all.try_emplace("engine", "tiflash");
  return doc::to_list(all, [](const auto& label) {
    return Tree::map({{"key", text(label.first)}, {"value", text(label.second)}});
  });
}

Tree member_of(const Member& member) {
  Tree one = Tree::map({{"name", text(member.name)}});
  if (member.id != 0) one.set("member_id", id_node(member.id));
  return one;
}

Tree store_of(const Store& store, const Live& live) {
  Tree inner = Tree::map({{"id", id_node(store.id)},
                          {"address", text(fmt::format("{}.{}-peer.{}.svc:{}", store.pod,
                                                       store.tiflash ? "tiflash" : "tikv", live.ns,
                                                       store.tiflash ? 3930 : 20160))},
                          {"state_name", text(name_of(store.state))}});
  if (!store.version.empty()) inner.set("version", text(store.version));
  if (Tree labels = labels_of(store); !labels.items().empty())
    inner.set("labels", std::move(labels));
  Tree status = Tree::map();
  const auto bytes = [&](std::string_view key, const std::optional<std::int64_t>& size) {
    if (size) status.set(key, text(fmt::format("{}B", *size)));
  };
  bytes("capacity", store.capacity_bytes);
  bytes("available", store.available_bytes);
  bytes("used_size", store.used_bytes);
  put(status, "leader_count", store.leaders);
  put(status, "region_count", store.regions);
  put(status, "region_size", store.region_mib);
  if (const double weight = lookup(pd_scheduling_of(live).region_weights, store.id, 1.0);
      weight != 1)
    status.set("region_weight", Tree::floating(fmt::format("{}", weight)));
  return Tree::map({{"store", std::move(inner)}, {"status", std::move(status)}});
}

Tree pd_status(const Live& live) {
  Tree status = Tree::map();
  if (live.members_known) status.set("members", Tree::map());
  for (const Member& member : live.members) {
    Tree one = Tree::map({{"name", text(member.name)}});
    if (member.id != 0) one.set("id", text(fmt::format("{}", member.id)));
    one.set("health", Tree::boolean(member.healthy));
    put_time(one, "lastTransitionTime", member.since);
    if (member.peer || live.members_known)
      map_at(status, member.peer ? "peerMembers" : "members").set(member.name, std::move(one));
  }
  if (!live.leader.empty()) status.set("leader", leader_of(live));
  return status;
}

Tree store_status(const Live& live, bool is_tiflash) {
  Tree status = Tree::map();
  Tree stores = Tree::map();
  Tree peers = Tree::map();
  for (const Store& store : live.stores) {
    if (store.id == 0 || store.tiflash != is_tiflash) continue;
    Tree one = Tree::map({{"id", text(fmt::format("{}", store.id))},
                          {"podName", text(store.pod)},
                          {"state", text(name_of(store.state))}});
    put(one, "leaderCount", store.leaders);
    put(one, "leaderCountBeforeUpgrade", store.leaders_before);
    put_time(one, "lastTransitionTime", store.since);
    (store.peer ? peers : stores).set(fmt::format("{}", store.id), std::move(one));
  }
  if (is_tiflash ? !stores.entries().empty() : live.stores_known)
    status.set("stores", std::move(stores));
  if (!peers.entries().empty()) status.set("peerStores", std::move(peers));
  if (is_tiflash) {
    put(status, "failoverUID", live.tiflash_failover_uid);
    return status;
  }
  status.set("bootStrapped", Tree::boolean(live.bootstrapped));
  put(status, "failoverUID", live.failover_uid);
  for (const std::string& pod : live.asked_evictions)
    map_at(status, "evictLeader").set(pod, Tree::map());
  return status;
}

Tree health_status(const Live& live, Component c) {
  Tree members = Tree::map();
  for (const LivePod& pod : all_pods(live, c)) {
    Tree one = Tree::map({{"name", text(pod.name)}, {"health", Tree::boolean(pod.healthy)}});
    if (!pod.healthy) put_time(one, "lastTransitionTime", pod.unhealthy_since);
    members.set(pod.name, std::move(one));
  }
  return Tree::map({{"members", std::move(members)}});
}

Tree failures_of(const Live& live, Component c) {
  Tree failures = Tree::map();
  for (const LiveSet& set : live.of(c)) {
    for (const Failure& failure : set.failures) {
      Tree one = Tree::map({{"podName", text(failure.pod)}});
      put_time(one, "createdAt", failure.created);
      if (failure.host_down) one.set("hostDown", Tree::boolean(true));
      const std::string id = fmt::format("{}", failure.id);
      if (row_of(c).is_member()) {
        one.set("memberID", text(id));
        one.set("memberDeleted", Tree::boolean(failure.member_deleted));
      }
      if (row_of(c).is_store()) {
        one.set("storeID", text(id));
        if (failure.store_deleted) one.set("storeDeleted", Tree::boolean(true));
      }
      failures.set(row_of(c).is_store() ? id : failure.pod, std::move(one));
    }
  }
  return failures;
}

}  // namespace

std::optional<Tree> pd_stores_of(const Live& live) {
  if (!live.stores_known || is_out_of_date(live, Component::Tikv)) return std::nullopt;
  Tree stores = Tree::list();
  for (const Store& store : live.stores) {
    if (store.id != 0) stores.items().push_back(store_of(store, live));
  }
  const auto count = static_cast<std::int64_t>(stores.items().size());
  return Tree::map({{"count", Tree::integer(count)}, {"stores", std::move(stores)}});
}

std::optional<Tree> pd_members_of(const Live& live) {
  if (!live.members_known || is_out_of_date(live, Component::Pd)) return std::nullopt;
  Tree document = Tree::map({{"members", doc::to_list(live.members, member_of)}});
  if (!live.leader.empty()) document.set("leader", leader_of(live));
  return document;
}

std::optional<Tree> pd_health_of(const Live& live) {
  if (!live.members_known || live.members.empty() || is_out_of_date(live, Component::Pd))
    return std::nullopt;
  return doc::to_list(live.members, [](const Member& member) {
    Tree one = member_of(member);
    one.set("health", Tree::boolean(member.healthy));
    return one;
  });
}

std::optional<Tree> pd_config_of(const Live& live) {
  Tree config = pd_scheduling_of(live).config;
  if (!live.max_replicas && live.location_labels.empty() && config.entries().empty())
    return std::nullopt;
  Tree& replication = map_at(config, "replication");
  put(replication, "max-replicas", live.max_replicas);
  put(replication, "location-labels", join(live.location_labels, ","));
  if (live.placement_rules_off) replication.set("enable-placement-rules", text("false"));
  // A section that no input had would pass for PD's own.
  if (live.low_space_ratio != Live().low_space_ratio)
    map_at(config, "schedule")
        .set("low-space-ratio", Tree::floating(fmt::format("{}", live.low_space_ratio)));
  return config;
}

Tree status_of(const Live& live) {
  Tree status = Tree::map();
  for (const ComponentRow& row : kComponentTable) {
    const Component c = row.component;
    if (row.is_optional && live.of(c).empty() && live.phase_of(c).empty()) continue;
    Tree one = row.is_member()      ? pd_status(live)
               : row.is_store()     ? store_status(live, row.membership == Membership::TiflashStore)
               : row.reports_health ? health_status(live, c)
                                    : Tree::map();
    put(one, "phase", live.phase_of(c));
    if (live.synced_of(c)) one.set("synced", Tree::boolean(*live.synced_of(c)));
    if (Tree failures = failures_of(live, c); !failures.entries().empty())
      one.set(row.is_store() ? "failureStores" : "failureMembers", std::move(failures));
    (row.list_key.empty() ? status : map_at(status, row.list_key)).set(row.name, std::move(one));
  }
  return status;
}

}  // namespace ballast::tidb
