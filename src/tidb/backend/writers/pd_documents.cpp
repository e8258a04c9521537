// SPDX-License-Identifier: BSD-2-Clause
// What PD knows, as pd-ctl prints it and as the operator writes it into a status.
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/write.hpp"
#include "ballast/tidb/backend/live_dump.hpp"

#include <fmt/format.h>

namespace ballast::tidb {

namespace {

using doc::Tree;

using kube::put;
using kube::put_time;
using kube::text;

Tree id_node(std::uint64_t id) { return Tree::integer(fmt::format("{}", id)); }

Tree leader_of(const Live& live) { return Tree::map({{"name", text(live.leader)}}); }

bool is_out_of_date(const Live& live, Component c) { return live.synced_of(c) == false; }

Tree labels_of(const Store& store) {
  auto all = store.labels;
  if (store.tiflash) all["engine"] = "tiflash";
  return doc::to_list(all, [](const auto& label) {
    return Tree::map({{"key", text(label.first)}, {"value", text(label.second)}});
  });
}

Tree member_of(const Member& member) {
  Tree one = Tree::map({{"name", text(member.name)}});
  if (member.id != 0) one.set("member_id", id_node(member.id));
  return one;
}

Tree store_of(const Store& store, const std::string& ns) {
  Tree inner = Tree::map({{"id", id_node(store.id)},
                          {"address", text(fmt::format("{}.{}-peer.{}.svc:{}", store.pod,
                                                       store.tiflash ? "tiflash" : "tikv", ns,
                                                       store.tiflash ? 3930 : 20160))},
                          {"state_name", text(name_of(store.state))}});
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
    if (store.id != 0) stores.items().push_back(store_of(store, live.ns));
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
  if (!live.max_replicas && live.location_labels.empty()) return std::nullopt;
  Tree replication = Tree::map();
  put(replication, "max-replicas", live.max_replicas);
  put(replication, "location-labels", join(live.location_labels, ","));
  if (live.placement_rules_off) replication.set("enable-placement-rules", text("false"));
  Tree ratio = Tree::floating(fmt::format("{}", live.low_space_ratio));
  return Tree::map({{"replication", std::move(replication)},
                    {"schedule", Tree::map({{"low-space-ratio", std::move(ratio)}})}});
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
