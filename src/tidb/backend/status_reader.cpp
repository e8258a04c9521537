// SPDX-License-Identifier: BSD-2-Clause
// The running state from the status of the custom resources.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "core/find.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

/// Each TidbCluster of a heterogeneous cluster lists the others' stores and members as peers. This
/// keeps one entry for each `key`, preferably that of its own TidbCluster, and sorts by `key`.
template <class Entry, class Key>
void drop_listed_peers(std::vector<Entry>& entries, Key Entry::* key) {
  std::ranges::stable_sort(entries, {}, &Entry::peer);
  std::vector<Entry> kept;
  for (Entry& entry : entries) {
    if (!entry.peer || !contains(kept, entry.*key, key)) kept.push_back(std::move(entry));
  }
  entries = std::move(kept);
  std::ranges::sort(entries, {}, key);
}

class StatusReader {
 public:
  StatusReader(Live& live, Diagnostics& errors) : live_(live), errors_(errors) {}

  StatusData read(const Documents& side) {
    for (const Tree& object : side.objects) {
      const Tree& status = value_at(object, {"status"});
      if (!status.is_map()) continue;
      read_conditions(object, status);
      if (side.kind == Documents::Kind::Cluster) {
        const std::string_view main = side.objects.size() > 1 ? kDefaultSet : "";
        part_ = is_part(side, object) ? object_name_of(object) : main;
        tidb_cluster(value_at(object, {"spec"}), status);
      } else if (const auto c = component_named(component_of_group(kind_of_object(object)))) {
        // Operator v2: every group has a status of its own.
        auto& sets = data_.components[index_of(*c)].sets;
        sets.emplace_back(read_set_status({&status, "status", errors_})).key =
            object_name_of(object);
      }
    }
    drop_listed_peers(live_.stores, &Store::id);
    drop_listed_peers(live_.members, &Member::name);
    return std::move(data_);
  }

 private:
  /// The operator's own judgement also covers the causes that the planner does not model.
  void read_conditions(const Tree& object, const Tree& status) {
    const auto add = [&](const std::string& text) {
      live_.symptoms.push_back(
          fmt::format("{} {} {}", kind_of_object(object), object_name_of(object), text));
    };
    if (object.at({"metadata", "deletionTimestamp"}) != nullptr &&
        kind_of_object(object).ends_with("Group"))
      add("is being deleted");
    if (const auto seen = value_at(status, {"observedGeneration"}).as_int();
        seen && seen < value_at(object, {"metadata", "generation"}).as_int())
      add("has an edit that the operator has not seen. Check that the operator is running");
    for (const Tree& condition : items_of(status.find("conditions"))) {
      const std::string type = text_at(condition, {"type"});
      if (is_listed("Ready Synced", type) && text_at(condition, {"status"}) == "False")
        add(fmt::format("is not {} ({}: {})", type, text_at(condition, {"reason"}),
                        text_at(condition, {"message"})));
    }
    for (const auto& [name, component] : status.entries()) {
      const Tree* resizing =
          find_by(items_of(component.find("conditions")), "ComponentVolumeResizing",
                  [](const Tree& one) { return text_at(one, {"type"}); });
      if (text_at(or_null(resizing), {"status"}) == "True" ||
          is_true(component.find("volReplaceInProgress")))
        add(fmt::format("is still changing the volumes of {}", name));
    }
  }

  void tidb_cluster(const Tree& spec, const Tree& status) {
    for (const ComponentRow& row : kComponentTable) {
      const Tree* node =
          row.list_key.empty() ? status.find(row.name) : status.at({row.list_key, row.name});
      // A TidbCluster that uses the PD of another one always has status.pd.synced: false.
      const bool is_borrowed = row.is_member() && spec.find("cluster") != nullptr &&
                               spec.find(row.name) == nullptr &&
                               or_null(node).find("members") == nullptr;
      if (or_null(node).is_map() && !is_borrowed)
        component(row, {node, fmt::format("status.{}", row.name), errors_});
    }
  }

  void component(const ComponentRow& row, FieldReader fields) {
    ComponentStatus& status = data_.components[index_of(row.component)];
    // The component is busy or out of sync if it is so in any TidbCluster.
    std::string& phase = live_.phase_of(row.component);
    if (phase.empty() || phase == "Normal") phase = fields.string("phase", phase);
    if (row.is_optional && !phase.empty()) live_.other_phases[std::string(row.name)] = phase;
    std::optional<bool>& synced = live_.synced_of(row.component);
    if (fields.has("synced") && synced != false) synced = fields.raw("synced")->as_bool();
    status.is_empty = entries_of(fields.node()).empty();
    sets(fields, status);
    if (is_true(fields.find("volReplaceInProgress"))) status.replacing.push_back(part_);
    if (const Tree* list = fields.find(row.is_store() ? "stores" : "members"))
      status.list_place = list->key_place();
    if (row.is_member()) members(fields);
    if (row.is_store()) stores(row, fields);
    if (row.reports_health) pod_health(fields);
    if (row.membership != Membership::None || row.reports_health) failures(row, fields, status);
  }

  void sets(FieldReader& fields, ComponentStatus& status) {
    const Tree& set = or_null(fields.raw("statefulSet"));
    status.is_list = status.is_list || set.is_list();
    for (const Tree& item : set.items())
      status.sets.push_back(read_set_status({&item, fields.path_of("statefulSet"), errors_}));
    if (set.is_map()) {
      status.sets.emplace_back(read_set_status(fields.child("statefulSet"))).key = part_;
      status.sets.back().image = fields.string("image");
    }
    fields.each("statefulSets", [&](const std::string& key, FieldReader one) {
      status.sets.emplace_back(read_set_status(std::move(one))).key = key;
    });
  }

  std::optional<Time> time(FieldReader& fields, std::string_view key = "lastTransitionTime") {
    return fields.time(key, live_.newest);
  }

  void members(FieldReader& fields) {
    if (fields.find("members") != nullptr) live_.members_known = true;
    for (const std::string_view key : {"members", "peerMembers"}) {
      fields.each(key, [&](const std::string& name, FieldReader one) {
        live_.members.push_back({one.id("id"), one.string("name", name), one.flag("health", true),
                                 key == "peerMembers", time(one)});
        data_.member_places.emplace(live_.members.back().name, or_null(one.node()).place());
      });
    }
    live_.leader = fields.child("leader").string("name", live_.leader);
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
    if (fields.find("stores") != nullptr)
      (is_tiflash ? data_.has_tiflash_stores : live_.stores_known) = true;
    for (const std::string_view list : {"stores", "peerStores", "tombstoneStores"}) {
      for (const auto& [key, value] : entries_of(fields.raw(list))) store(row, key, value, list);
    }
    std::string& uid = is_tiflash ? live_.tiflash_failover_uid : live_.failover_uid;
    if (uid.empty()) uid = fields.string("failoverUID");
    if (is_tiflash) return;
    if (part_.empty() || part_ == kDefaultSet)
      live_.bootstrapped = fields.flag("bootStrapped", live_.bootstrapped);
    for (const auto& [pod, value] : entries_of(fields.raw("evictLeader")))
      live_.asked_evictions.push_back(pod);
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
    data_.store_places.emplace(store.id, value.place());
    live_.stores.push_back(std::move(store));
  }

  Live& live_;
  Diagnostics& errors_;
  StatusData data_;
  std::string part_;  ///< the set that the current TidbCluster stands for, if there are several
};

}  // namespace

SetStatus read_set_status(FieldReader fields) {
  SetStatus set;
  set.replicas = fields.number("replicas");
  set.ready_replicas = fields.number("readyReplicas");
  set.updated_replicas = fields.number("updatedReplicas");
  set.observed_generation = fields.number("observedGeneration");
  set.current_revision = fields.string("currentRevision");
  set.update_revision = fields.string("updateRevision");
  set.place = or_null(fields.node()).place();
  return set;
}

StatusData read_status(const Documents& side, Live& live, Diagnostics& errors) {
  return StatusReader(live, errors).read(side);
}

const SetStatus* status_of(const ComponentStatus& status, const std::vector<SetSpec>& listed,
                           const LiveSet& set, std::vector<Remark>& remarks) {
  for (const SetStatus& one : status.sets) {
    if (!one.key.empty() && (one.key == set.name || one.key == set.statefulset)) return &one;
    const std::size_t hyphen = one.current_revision.rfind('-');
    if (one.key.empty() && hyphen != std::string::npos &&
        one.current_revision.substr(0, hyphen) == set.statefulset) {
      return &one;
    }
  }
  const auto place = std::ranges::find(listed, set.name, &SetSpec::name);
  if (place == listed.end() || status.sets.empty()) return nullptr;
  const auto index = static_cast<std::size_t>(place - listed.begin());
  const bool single = !status.is_list && set.name == kDefaultSet && status.sets.size() == 1;
  const bool nameless =
      std::ranges::all_of(status.sets, [](const SetStatus& s) { return s.key.empty(); });
  if (nameless && (single || status.sets.size() == listed.size())) {
    return &status.sets[single ? 0 : index];
  }
  if (status.is_list) {
    remarks.push_back(
        {"W-STATUS-IGNORED", set.statefulset,
         "status.statefulSet has neither revisions nor the length of the list of sets"});
  }
  return nullptr;
}

namespace {

constexpr std::size_t kSuffix = 6;

bool here(const LiveSources& sources, const std::string& ns) {
  const std::string& own = sources.current->ns;
  return own.empty() || ns.empty() || ns == own;
}

std::vector<LivePod> shown_by_kubectl(const LiveSources& sources, const LiveSet& group) {
  std::vector<LivePod> pods;
  for (const KubePod& kube : sources.kube.pods) {
    if (!here(sources, kube.ns) || !is_instance_of(group.statefulset, kube.pod.name)) continue;
    if (!kube.instance.empty() && kube.instance != sources.current->name) continue;
    LivePod& pod = pods.emplace_back(observed_pod(kube, group, *sources.desired));
    pod.is_primary = std::ranges::any_of(sources.kube.primaries, [&](const std::string& instance) {
      return pod_of_instance(group, instance) == pod.name;
    });
    // A dump without selectors and volumes is abridged, because every real pod mounts its
    // ConfigMap.
    if (const doc::Tree* selector = kube.spec.find("nodeSelector");
        selector != nullptr || kube.spec.find("volumes") != nullptr)
      pod.node_selector = kube::read_texts(selector);
  }
  return pods;
}

std::vector<std::string> known_by_pd(const LiveSources& sources, const LiveSet& group) {
  std::vector<std::string> names;
  const auto add = [&](const std::string& pod) {
    if (is_instance_of(group.statefulset, pod)) names.push_back(pod);
  };
  if (row_of(group.component).is_store()) {
    for (const Store& store : sources.pd.stores) {
      if (store.state != StoreState::Tombstone) add(store.pod);
    }
  }
  if (row_of(group.component).is_member()) {
    for (const Member& member : sources.pd.members) add(pod_of_instance(group, member.name));
  }
  if (static_cast<std::int64_t>(names.size()) != group.replicas) names.clear();
  return names;
}

}  // namespace

bool lists_instances(const LiveSources& sources, Component c) {
  return std::ranges::any_of(sources.current->of(c), [&](const SetSpec& group) {
    return std::ranges::any_of(sources.kube.pods, [&](const KubePod& kube) {
      return here(sources, kube.ns) && is_instance_of(group.statefulset, kube.pod.name);
    });
  });
}

bool is_instance_of(std::string_view group, std::string_view pod) {
  if (pod.size() != group.size() + 1 + kSuffix || !pod.starts_with(group)) return false;
  pod.remove_prefix(group.size());
  return pod.front() == '-' &&
         std::ranges::all_of(pod.substr(1), [](unsigned char c) { return std::isalnum(c) != 0; });
}

std::vector<LivePod> group_instances(const LiveSources& sources, const LiveSet& group) {
  std::vector<LivePod> pods = shown_by_kubectl(sources, group);
  if (!lists_instances(sources, group.component)) {
    const std::vector<std::string> names = known_by_pd(sources, group);
    for (std::int64_t i = 0; i < group.replicas; ++i) {
      LivePod& pod = pods.emplace_back();
      pod.name = names.empty() ? fmt::format("{}-{}", group.statefulset, std::string(kSuffix, '?'))
                               : names[static_cast<std::size_t>(i)];
      pod.updated = is_assumed_updated(group, i);
    }
  }
  std::ranges::stable_sort(pods, {}, &LivePod::name);
  for (std::size_t i = 0; i < pods.size(); ++i) pods[i].ordinal = static_cast<std::int64_t>(i);
  return pods;
}

}  // namespace ballast::tidb
