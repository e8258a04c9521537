// SPDX-License-Identifier: BSD-2-Clause
// Compares the status of the custom resources with the output of kubectl and pd-ctl.
#include <fmt/format.h>

#include <algorithm>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "operators/input/evidence.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/manifests.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;
using operators::InputEvidence;
using operators::Statement;

/// "NAMESPACE/NAME" of the TidbCluster or group of the pod POD.SERVICE.NAMESPACE.svc. `ns` stands
/// in for a namespace that the host omits. Empty for an IP address or another kind of name.
std::string owner_of_host(const std::string& host, const std::string& ns) {
  const auto labels = split(host, '.');
  if (labels.empty()) return "";
  std::size_t end = 0;
  for (const std::string_view infix : {"-pd-", "-tikv-", "-tiflash-"}) {
    if (const std::size_t at = labels[0].rfind(infix); at != std::string::npos)
      end = std::max(end, at);
  }
  if (end == 0) return "";
  const std::string name(labels[0].substr(0, end));
  return ns.empty() ? name : fmt::format("{}/{}", labels.size() > 2 ? labels[2] : ns, name);
}

/// The TidbClusters or groups that PD must list as the owners of its stores, or of its members.
/// Empty if PD may list only those of other TidbClusters.
std::vector<std::string> expected_owners(const LiveSources& from, bool of_stores,
                                         bool joins_another) {
  const std::string& ns = from.current->ns;
  std::vector<std::string> hosts;
  if (of_stores) {
    for (const Store& store : from.base.stores)
      hosts.push_back(store.host.empty() ? store.pod : store.host);
  } else {
    hosts = mapped(from.base.members, &Member::name);
  }
  if (hosts.empty() && joins_another) return {};
  for (const SetSpec& set : all_sets(*from.current)) {
    const ComponentRow& row = row_of(set.component);
    if (set.replicas > 0 && (of_stores ? row.is_store() : row.is_member()))
      hosts.insert(hosts.begin(), set.statefulset + "-0");
  }
  return mapped(hosts, [&](const std::string& host) { return owner_of_host(host, ns); });
}

void identify_pd(const LiveSources& from, const Documents& current, InputEvidence& evidence) {
  const Place place = current.objects.empty() ? current.values.place() : current.objects[0].place();
  const bool joins_another = std::ranges::any_of(current.objects, [&](const Tree& object) {
    return current.kind == Documents::Kind::Cluster && !is_part(current, object) &&
           (!joined_cluster(object).empty() || object.at({"spec", "pdAddresses"}) != nullptr);
  });
  for (const bool of_stores : {true, false}) {
    const std::string_view owners_key = of_stores ? "stores of" : "PD members of";
    const std::string_view ids_key = of_stores ? "stores" : "PD member IDs";
    evidence.identify(owners_key, place, expected_owners(from, of_stores, joins_another));
    const auto is_live = [](const Store& store) { return store.state != StoreState::Tombstone; };
    const auto has_id = [](const Member& member) { return member.id != 0; };
    evidence.identify(ids_key, place,
                      of_stores ? filtered(from.base.stores, is_live, store_identity)
                                : filtered(from.base.members, has_id, [](const Member& member) {
                                    return std::to_string(member.id);
                                  }));
    for (const PdResponse& response : from.pd.responses) {
      if (response.has_stores != of_stores) continue;
      evidence.identify(owners_key, response.place, mapped(response.hosts, [&](const auto& host) {
                          return owner_of_host(host, from.current->ns);
                        }));
      evidence.identify("cluster ID", response.place, {response.cluster_id});
      evidence.identify(ids_key, response.place, response.ids);
    }
  }
}

/// A list that has the pods of TiDB clusters must have some object of this one.
void identify_kube(const LiveSources& from, const Documents& current, InputEvidence& evidence) {
  const std::string& ns = from.current->ns;
  const auto label = [&](const std::string& name_space, const std::string& name) {
    return ns.empty() ? name : fmt::format("{}/{}", name_space.empty() ? ns : name_space, name);
  };
  std::vector<std::string> own{label(ns, from.current->name)};
  for (const Tree& object : current.objects) {
    append_once(own, label(ns, object_name_of(object)));
    // Operator v1 takes the instance label from the TidbCluster if it has one, as Helm arranges.
    const std::string instance =
        text_at(object, {"metadata", "labels", "app.kubernetes.io/instance"});
    if (!instance.empty()) append_once(own, label(ns, instance));
  }
  std::vector<std::string> listed;
  std::map<std::string, std::pair<Place, std::vector<std::string>>> ids_by_file;
  const auto sets = all_sets(*from.current);
  std::optional<Place> place;
  for (const Tree& object : from.kube.objects) {
    const Tree& labels = value_at(object, {"metadata", "labels"});
    const auto either = [&](std::string_view key, std::string_view v2_key) {
      return text_at(labels, {labels.find(key) == nullptr ? v2_key : key});
    };
    const std::string name = object_name_of(object);
    const std::string instance = either("app.kubernetes.io/instance", "pingcap.com/cluster");
    const bool has_our_name = std::ranges::any_of(
        sets, [&](const SetSpec& set) { return name.starts_with(set.statefulset); });
    const bool is_tidb =
        component_named(either("app.kubernetes.io/component", "pingcap.com/component")) &&
        !instance.empty();
    if (!has_our_name && !is_tidb) continue;
    listed.push_back(
        label(namespace_of_object(object), has_our_name ? from.current->name : instance));
    if (!place) place = object.place();
    if (kind_of_object(object) != "Pod" || !is_tidb || !contains(own, listed.back())) continue;
    ids_by_file.try_emplace(object.place().file, object.place(), std::vector<std::string>())
        .first->second.second.push_back(
            either("tidb.pingcap.com/cluster-id", "pingcap.com/cluster-id"));
  }
  // The plugin lists the pods of other clusters on purpose, even if this one has none.
  if (place && !evidence.are_simultaneous()) {
    evidence.identify("objects of",
                      current.objects.empty() ? current.values.place() : current.objects[0].place(),
                      own);
    evidence.identify("objects of", *place, std::move(listed));
  }
  for (const auto& [file, ids] : ids_by_file)
    evidence.identify("cluster ID", ids.first, ids.second);
}

/// With `synced: false`, the status itself says that it is out of date.
bool is_kept_current(const LiveSources& from, Component c) {
  return from.base.synced_of(c) != false;
}

Statement as_copy(Statement statement, std::optional<Time> since) {
  statement.since = since;
  statement.is_copy = true;
  // Only a Tombstone can be ordered by its state, so that any other status can merely lag.
  if (statement.revision == 0) statement.revision.reset();
  return statement;
}

/// PD calls a store Down some time after its last heartbeat; the status tells when it did.
void fill_from_status(Store& store, const Store* known, const PdOutput& pd) {
  constexpr std::int64_t kMaxStoreDown = 30L * 60;  // PD's own default, in seconds
  const bool dated = known != nullptr && known->since;
  if (store.state == StoreState::Down && store.since && !dated)
    *store.since += pd.max_store_down_s.value_or(kMaxStoreDown);
  if (known == nullptr) return;
  store.in_status = true;
  if (known->since && (!store.tiflash || store.state == StoreState::Down))
    store.since = known->since;
  store.leaders_before = known->leaders_before;
  store.peer = known->peer;
}

std::string store_subject(const Store& store) {
  return fmt::format("store {} ({})", store.id, store.pod);
}

Component component_of_store(const Store& store) {
  return store.tiflash ? Component::Tiflash : Component::Tikv;
}

/// PD rejects rules that leave any key without a voter, so a list with such a gap is an excerpt.
bool covers_all_keys(std::vector<PlacementRule> rules) {
  std::ranges::sort(rules, {}, &PlacementRule::start_key);
  std::string covered;
  for (const PlacementRule& rule : rules) {
    if (!rule.is_voter || rule.start_key > covered) continue;
    if (rule.end_key.empty()) return true;
    covered = std::max(covered, rule.end_key);
  }
  return false;
}

void relate_pd_scheduling(const LiveSources& from, InputEvidence& evidence) {
  const PdScheduling& given = from.pd.scheduling;
  if (!given.rules.empty() && !(given.has_rule_list && covers_all_keys(given.rules))) {
    evidence.lacks({"A-RULES-NOT-LISTED",
                    "the placement rules that --pd lacks are satisfied (run pd-ctl config "
                    "placement-rules show without options)"});
  }
  if (evidence.are_simultaneous() || (!from.pd.has_stores && from.base.stores.empty())) return;
  std::vector<std::string> unknown;
  for (const auto& [id, limit] : given.add_peer_limits) {
    if (!from.pd.store_statements.contains(id) && !contains(from.base.stores, id, &Store::id))
      unknown.push_back(std::to_string(id));
  }
  if (unknown.empty()) return;
  evidence.ignores({"W-STORE-LIMIT-UNKNOWN",
                    fmt::format("the store limits name stores that no other input has ({}); check "
                                "that they are current and from this cluster",
                                listed(unknown))});
}

}  // namespace

void identify_inputs(const LiveSources& from, const Documents& current, InputEvidence& evidence) {
  for (const Tree& object : current.objects)
    evidence.identify("cluster ID", object.place(), {cluster_id_of(object)});
  if (from.current != nullptr) {
    identify_pd(from, current, evidence);
    identify_kube(from, current, evidence);
  }
  relate_pd_scheduling(from, evidence);
  operators::relate_objects(
      {current.objects, from.kube.objects, from.infra.nodes, from.infra.volumes}, evidence);
}

std::string cluster_id_of(const Tree& object) {
  return text_at(object, {"status", kind_of_object(object) == "Cluster" ? "id" : "clusterID"});
}

std::vector<Store> reconciled_stores(const LiveSources& from, InputEvidence& evidence) {
  const auto in_status = [&](const Store& store) {
    return as_copy(statement_of(store.state, lookup(from.status.store_places, store.id)),
                   store.since);
  };
  std::vector<Store> stores = from.pd.stores;
  for (Store& store : stores) {
    const Store* known = find_by(from.base.stores, store.id, &Store::id);
    const Component c = component_of_store(store);
    const Statement& in_pd = from.pd.store_statements.at(store.id);
    const auto split = split_pod_name(store.pod);
    const Place& list = from.status.components[index_of(c)].list_place;
    if (known != nullptr && (is_kept_current(from, c) || known->state == StoreState::Tombstone)) {
      if (evidence.prefers_second(store_subject(store), in_pd, in_status(*known)))
        store.state = known->state;
    } else if (is_kept_current(from, c) && !list.file.empty() && split &&
               store.state != StoreState::Tombstone &&
               contains(from.current->of(c), split->first, &SetSpec::statefulset) &&
               owner_of_host(store.host, from.current->ns) ==
                   owner_of_host(store.pod, from.current->ns)) {
      evidence.prefers_second(store_subject(store), in_pd, as_copy({list, "absent"}, {}));
    }
    fill_from_status(store, known, from.pd);
  }
  for (Store store : from.base.stores) {
    if (from.pd.store_statements.contains(store.id)) continue;
    // A removal passes through Offline for a long time, so a status that says Up does not just lag.
    Statement noted = in_status(store);
    noted.is_copy = store.state != StoreState::Up || evidence.are_simultaneous();
    // pd-ctl omits Tombstone stores, so a store that was being removed has become one.
    const bool is_as_in_status =
        store.state == StoreState::Tombstone ||
        (is_kept_current(from, component_of_store(store)) &&
         evidence.prefers_second(store_subject(store), from.pd.absent_store, noted));
    if (!is_as_in_status && store.state != StoreState::Offline) continue;
    if (!is_as_in_status) store.state = StoreState::Tombstone;
    stores.push_back(std::move(store));
  }
  std::ranges::sort(stores, {}, &Store::id);
  return stores;
}

std::vector<Member> reconciled_members(const LiveSources& from, InputEvidence& evidence) {
  const auto in_status = [&](const Member& member) {
    return as_copy(statement_of(member, lookup(from.status.member_places, member.name)),
                   member.since);
  };
  const bool compares = from.base.members_known && is_kept_current(from, Component::Pd);
  const Place& list = from.status.components[index_of(Component::Pd)].list_place;
  std::vector<Member> members = from.pd.members;
  for (Member& member : members) {
    const Member* known = from.base.member_of(member.name);
    const std::string subject = "PD member " + member.name;
    const Statement in_pd = statement_of(member, lookup(from.pd.member_places, member.name));
    if (known == nullptr) {
      if (compares) evidence.prefers_second(subject, in_pd, as_copy({list, "absent"}, {}));
      continue;
    }
    member.peer = known->peer;
    if (!from.pd.has_health ||
        (compares && evidence.prefers_second(subject, in_pd, in_status(*known))))
      member.healthy = known->healthy;
    if (known->healthy == member.healthy) member.since = known->since;
  }
  const PdResponse* response = find_by(from.pd.responses, false, &PdResponse::has_stores);
  for (const Member& member : from.base.members) {
    if (compares && !contains(from.pd.members, member.name, &Member::name) &&
        evidence.prefers_second("PD member " + member.name, {response->place, "absent", 1},
                                in_status(member)))
      members.push_back(member);
  }
  return members;
}

bool is_superseded(const KubeStatefulSet& kube, const SetStatus& status, bool status_matches_spec,
                   InputEvidence& evidence) {
  const auto differ = [](const std::string& a, const std::string& b) {
    return !a.empty() && !b.empty() && a != b;
  };
  const auto generation = [](const SetStatus& one) {
    return one.observed_generation ? fmt::format("at generation {}", *one.observed_generation) : "";
  };
  Statement listed{kube.status.place, "", 0, {}, {}, kube.status.observed_generation};
  // If nothing orders the two, the spec decides, because the operator makes both follow it.
  Statement copied{
      status.place, "", status_matches_spec ? 1 : 0, {}, {}, status.observed_generation, true};
  const auto say = [&](std::string in_list, std::string in_status) {
    listed.value = std::move(in_list);
    copied.value = std::move(in_status);
  };
  if (status.replicas && status.replicas != kube.replicas &&
      status.replicas != kube.status.replicas) {
    say(fmt::format("at {} replicas", kube.replicas),
        fmt::format("at {} replicas", *status.replicas));
  } else if (differ(kube.status.image, status.image)) {
    say("at " + shown_image(kube.status.image), "at " + shown_image(status.image));
  } else if (differ(kube.status.update_revision, status.update_revision)) {
    say("at revision " + kube.status.update_revision, "at revision " + status.update_revision);
  } else if (differ(generation(kube.status), generation(status))) {
    say(generation(kube.status), generation(status));
  }
  return evidence.prefers_second("StatefulSet " + kube.name, listed, copied);
}

void compare_pods(const LiveSet& set, const SetStatus& status, const LiveSources& from,
                  InputEvidence& evidence) {
  if (evidence.are_simultaneous() || from.kube.pods.empty()) return;
  const auto report = [&](std::string_view what, std::int64_t in_status, std::int64_t in_list) {
    evidence.contradict(fmt::format("{} has {} {} in {}, but {} in {}", set.statefulset, in_status,
                                    what, to_string(Place{status.place.file, status.place.line}),
                                    in_list, from.kube.pods.front().file));
  };
  const std::int64_t ready = std::ranges::count(set.pods, true, &LivePod::ready);
  // A list with fewer Ready pods is the worse source, and shows which pods have failed.
  if (status.ready_replicas && ready > status.ready_replicas)
    return report("Ready pods", *status.ready_replicas, ready);
  // Operator v2 has no StatefulSets, so only the number and the names of the pods can be compared.
  if (from.desired->form != Form::Groups) return;
  const std::int64_t count = std::ssize(set.pods);
  if (status.ready_replicas > count) return report("pods", *status.ready_replicas, count);
  if (status.replicas && status.replicas < count) return report("pods", *status.replicas, count);
  if (status.replicas > count) {
    evidence.lacks({"A-PODS-NOT-LISTED",
                    fmt::format("{} has only the {} in --kube (its status counts {})",
                                set.statefulset, counted(count, "pod"), *status.replicas)});
  }
  for (const Store& store : from.pd.stores) {
    if (store.state != StoreState::Up || !is_instance_of(set.statefulset, store.pod) ||
        contains(set.pods, store.pod, &LivePod::name))
      continue;
    return evidence.contradict(
        fmt::format("{} is Up in {}, but {} lacks its pod", store_subject(store),
                    from.pd.store_statements.at(store.id).place.file, from.kube.pods.front().file));
  }
}

}  // namespace ballast::tidb
