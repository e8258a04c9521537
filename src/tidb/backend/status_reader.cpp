// SPDX-License-Identifier: BSD-2-Clause
#include "status_reader.hpp"

#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/model/names.hpp"
#include "field_reader.hpp"
#include "fields.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ballast::tidb {

namespace {

using doc::Tree;

/// Keeps one entry for each store or member, and prefers that of its own TidbCluster.
template <class Entry, class Same>
void drop_listed_peers(std::vector<Entry>& entries, Same is_same) {
  std::ranges::stable_sort(entries, {}, &Entry::peer);
  std::vector<Entry> kept;
  for (Entry& entry : entries) {
    const auto is_entry = [&](const Entry& other) { return is_same(entry, other); };
    if (!entry.peer || std::ranges::none_of(kept, is_entry)) kept.push_back(std::move(entry));
  }
  entries = std::move(kept);
}

class StatusReader {
 public:
  explicit StatusReader(Diagnostics& errors) : errors_(errors) {}

  /// `part` is the name of a heterogeneous TidbCluster, or empty for the main one.
  void read(const Tree& status, const std::string& part) {
    data_.given = true;
    part_ = part;
    for (const ComponentRow& row : kComponentTable) {
      const Tree* node =
          row.list_key.empty() ? status.find(row.name) : status.at({row.list_key, row.name});
      if (node == nullptr || !node->is_map()) continue;
      component(row, FieldReader(node, fmt::format("status.{}", row.name), errors_));
      const std::string& phase = data_.components[index_of(row.component)].phase;
      if (row.is_optional && !phase.empty()) data_.other_phases[std::string(row.name)] = phase;
    }
  }

  /// Operator v2: every group has a status of its own.
  void read_group(const Tree& object) {
    const Tree* status = object.find("status");
    const std::string kind = text_of(object.find("kind"));
    const std::optional<Component> c = component_named(component_of_group(kind));
    if (!c || status == nullptr || !status->is_map()) return;
    SetStatus set = one_set({status, "status", errors_});
    set.key = text_of(object.at({"metadata", "name"}));
    data_.components[index_of(*c)].sets.push_back(std::move(set));
  }

  StatusData take() {
    // Each TidbCluster of a heterogeneous cluster lists the others' stores and members as peers.
    drop_listed_peers(data_.stores, [](const Store& a, const Store& b) { return a.id == b.id; });
    drop_listed_peers(data_.members,
                      [](const Member& a, const Member& b) { return a.name == b.name; });
    std::ranges::sort(data_.stores, {}, &Store::id);
    std::ranges::sort(data_.members, {}, &Member::name);
    return std::move(data_);
  }

 private:
  void component(const ComponentRow& row, FieldReader fields) {
    ComponentStatus& status = data_.components[index_of(row.component)];
    // The component is busy or out of sync if it is so in any TidbCluster.
    const std::string phase = fields.string("phase");
    if (!phase.empty() && (status.phase.empty() || status.phase == "Normal")) status.phase = phase;
    if (const Tree* synced = fields.raw("synced"); synced != nullptr && status.synced != false)
      status.synced = synced->as_bool();
    sets(fields, status);
    if (row.is_member()) members(fields);
    if (row.is_store()) stores(row, fields);
    if (row.reports_health) pod_health(fields);
    if (row.membership != Membership::None || row.reports_health) failures(row, fields, status);
  }

  static SetStatus one_set(FieldReader fields) {
    SetStatus set;
    set.replicas = fields.number("replicas");
    set.ready_replicas = fields.number("readyReplicas");
    set.updated_replicas = fields.number("updatedReplicas");
    set.observed_generation = fields.number("observedGeneration");
    set.current_revision = fields.string("currentRevision");
    set.update_revision = fields.string("updateRevision");
    return set;
  }

  void sets(FieldReader& fields, ComponentStatus& status) {
    const Tree& set = or_null(fields.raw("statefulSet"));
    status.is_list = status.is_list || set.is_list();
    for (const Tree& item : set.items())
      status.sets.push_back(one_set({&item, fields.path_of("statefulSet"), errors_}));
    if (set.is_map()) status.sets.emplace_back(one_set(fields.child("statefulSet"))).key = part_;
    fields.each("statefulSets", [&](const std::string& key, FieldReader one) {
      status.sets.emplace_back(one_set(std::move(one))).key = key;
    });
  }

  std::optional<Time> time(FieldReader& fields, std::string_view key = "lastTransitionTime") {
    const auto read = time_of(fields.raw(key));
    if (read) data_.newest = std::max(data_.newest, *read);
    return read;
  }

  void members(FieldReader& fields) {
    if (fields.node()->find("members") != nullptr) data_.has_members = true;
    for (const std::string_view key : {"members", "peerMembers"}) {
      fields.each(key, [&](const std::string& name, FieldReader one) {
        data_.members.push_back({one.id("id"), one.string("name", name), one.flag("health", true),
                                 key == "peerMembers", time(one)});
      });
    }
    data_.leader = fields.child("leader").string("name", data_.leader);
  }

  void pod_health(FieldReader& fields) {
    fields.each("members", [&](const std::string& name, FieldReader one) {
      data_.tidb_members.push_back({name, one.flag("health", true), time(one), one.string("node")});
    });
  }

  void failures(const ComponentRow& row, FieldReader& fields, ComponentStatus& status) {
    const bool is_store = row.is_store();
    fields.each(is_store ? "failureStores" : "failureMembers",
                [&](const std::string& key, FieldReader one) {
                  status.failures.push_back({one.string("podName", is_store ? "" : key),
                                             one.id(is_store ? "storeID" : "memberID"),
                                             time(one, "createdAt"), one.flag("memberDeleted"),
                                             one.flag("hostDown"), one.flag("storeDeleted")});
                });
  }

  void stores(const ComponentRow& row, FieldReader& fields) {
    const bool is_tiflash = !row.holds_regions();
    if (fields.node()->find("stores") != nullptr)
      (is_tiflash ? data_.has_tiflash_stores : data_.has_stores) = true;
    for (const std::string_view list : {"stores", "peerStores", "tombstoneStores"}) {
      for (const auto& [key, value] : entries_of(fields.raw(list))) store(row, key, value, list);
    }
    std::string& uid = is_tiflash ? data_.tiflash_failover_uid : data_.failover_uid;
    if (uid.empty()) uid = fields.string("failoverUID");
    if (is_tiflash) return;
    if (part_.empty() || part_ == kDefaultSet)
      data_.bootstrapped = fields.flag("bootStrapped", data_.bootstrapped);
    for (const auto& [pod, value] : entries_of(fields.raw("evictLeader")))
      data_.asked_evictions.push_back(pod);
  }

  void store(const ComponentRow& row, const std::string& key, const Tree& value,
             std::string_view list) {
    FieldReader fields(&value, fmt::format("status.{}.{}.{}", row.name, list, key), errors_);
    const auto state = store_state_named(fields.string("state"));
    Store store;
    store.id = id_of(fields.raw("id")).value_or(0);
    if (store.id == 0 || !state) {
      errors_.add(
          "E015", fmt::format("status.{}.{}[{}]", row.name, list, key),
          "a store needs an id and one of the states Up, Disconnected, Down, Offline, Tombstone",
          value.place());
      return;
    }
    store.state = *state;
    store.pod = fields.string("podName");
    store.host = fields.string("ip");
    store.tiflash = !row.holds_regions();
    store.in_status = true;
    store.leaders = fields.number("leaderCount");
    store.leaders_before = fields.number("leaderCountBeforeUpgrade");
    store.since = time(fields);
    store.peer = list == "peerStores";
    data_.stores.push_back(std::move(store));
  }

  Diagnostics& errors_;
  StatusData data_;
  std::string part_;
};

}  // namespace

StatusData read_status(const Documents& side, Diagnostics& errors) {
  StatusReader reader(errors);
  if (side.kind == Documents::Kind::Cluster) {
    for (const Tree& object : side.objects) {
      const Tree* status = object.find("status");
      if (status == nullptr || !status->is_map()) continue;
      const std::string joined = text_at(object, {"spec", "cluster", "name"});
      const bool is_part = std::ranges::any_of(side.objects, [&](const Tree& other) {
        return &other != &object && text_at(other, {"metadata", "name"}) == joined;
      });
      const std::string_view main = side.objects.size() > 1 ? kDefaultSet : "";
      reader.read(*status, is_part ? text_at(object, {"metadata", "name"}) : std::string(main));
    }
  }
  if (side.kind == Documents::Kind::Groups) {
    for (const Tree& object : side.objects) reader.read_group(object);
  }
  return reader.take();
}

}  // namespace ballast::tidb
