// SPDX-License-Identifier: BSD-2-Clause
// A running state from nothing but the output of pd-ctl, for a database that may run outside
// Kubernetes.
//
// The checks count the votes and replicas of pods. So each member and store gets a pod of its name,
// in one set for each component, and its host stands for the node. The desired state is the same,
// and nothing is simulated. PD knows no TiDB server, so the state has none.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

/// TiDB Operator advertises POD.SERVICE-peer.NAMESPACE.svc, which says nothing about the host.
bool is_pod_address(const std::string& address) {
  const auto labels = split(address, '.');
  return labels.size() > 1 && labels[1].ends_with("-peer");
}

/// Empty if it is not known.
std::string machine_of(const Store& store) {
  if (!is_pod_address(store.host)) return store.host;
  return lookup(store.labels, "host", lookup(store.labels, "kubernetes.io/hostname"));
}

void name_by_addresses(const PdOutput& pd, ClusterSpec& spec) {
  spec.name = "the database";
  for (const PdResponse& response : pd.responses) {
    for (const std::string& address : filtered(response.hosts, is_pod_address)) {
      const auto labels = split(address, '.');
      for (const std::string_view ending : {"-pd-peer", "-tikv-peer"}) {
        if (!labels[1].ends_with(ending)) continue;
        spec.name = labels[1].substr(0, labels[1].size() - ending.size());
        if (labels.size() > 2) spec.ns = labels[2];
        return;
      }
    }
  }
}

void add_server(Component component, const std::string& name, std::string host, Live& live) {
  if (live.of(component).empty()) {
    SetSpec spec;
    spec.component = component;
    spec.name = kDefaultSet;
    spec.statefulset = name_of(component);
    live.add_set(spec);
  }

  LiveSet& set = live.of(component).front();
  LivePod& pod = set.pods.emplace_back();
  pod.name = name;
  pod.node = std::move(host);
  pod.ordinal = set.replicas;
  set.spec.replicas = ++set.replicas;
}

void add_servers(const PdOutput& pd, Live& live) {
  for (Member& member : live.members) {
    const std::string address = lookup(pd.member_hosts, member.name);
    member.peer = false;
    add_server(Component::Pd, member.name, is_pod_address(address) ? "" : address, live);
  }

  for (Store& store : live.stores) {
    // Outside Kubernetes, a host can run several stores and a member.
    if (!is_pod_address(store.host)) store.pod = fmt::format("{}#{}", store.host, store.id);
    if (store.state != StoreState::Tombstone)
      add_server(store.tiflash ? Component::Tiflash : Component::Tikv, store.pod, machine_of(store),
                 live);
  }
  live.pods_known = true;
}

void assume_the_rest(Live& live) {
  if (!live.members_known)
    live.assumptions.push_back(
        {"A-MEMBERS", "", "the PD members are healthy (give the output of pd-ctl health)"});
  if (!live.stores_known)
    live.assumptions.push_back(
        {"A-STORES", "", "the stores are Up (give the output of pd-ctl store)"});
  live.assumptions.push_back({operators::kDatabaseOnly, "",
                              "the TiDB servers, hosts, pods and operator have no problem (only "
                              "the output of pd-ctl was given)"});
}

}  // namespace

std::expected<PdCluster, std::vector<Diagnostic>> load_pd_output(
    const operators::InputSet& inputs, const operators::Selection& selection,
    const Options& options) {
  std::vector<std::string> outages;
  std::set<std::string> causes;
  const auto responses = filtered(inputs.responses, [&](const operators::Source& source) {
    const std::string cause(pd_outage(source));
    // The file may be an old one in a directory, which the user has not named.
    if (!cause.empty() && causes.insert(cause).second)
      outages.push_back(fmt::format("{} (see {})", cause, visible(source.name())));
    return cause.empty();
  });

  Diagnostics errors;
  operators::InputEvidence evidence("W-INPUTS-DISAGREE", false);
  ClusterSpec spec;
  LiveSources sources;
  sources.current = sources.desired = &spec;
  sources.base.scheduling = std::make_shared<const kube::SchedulingState>();
  sources.pd = read_pd_output(responses, evidence, errors);
  if (!errors.empty()) return std::unexpected(errors.told());
  name_by_addresses(sources.pd, spec);

  PdCluster cluster{.url = sources.pd.client_url.empty() ? "http://127.0.0.1:2379"
                                                         : sources.pd.client_url};
  Loaded& loaded = cluster.loaded;
  const auto now = evidence.find_outdated();
  loaded.collected = evidence.check_age(selection.now);
  Live& live = loaded.live = build_live(sources, evidence);
  live.newest = std::max(live.newest, now.value_or(0));
  live.replication_known = live.max_replicas || options.max_replicas;
  loaded.max_replicas = options.max_replicas.value_or(live.max_replicas.value_or(3));

  for (const PdResponse& response : sources.pd.responses) {
    if (response.cluster_id.empty()) continue;
    if (!live.cluster_id.empty() && live.cluster_id != response.cluster_id)
      errors.add("E014", "-", "this output is of another database than the ones before it",
                 response.place);
    live.cluster_id = response.cluster_id;
  }
  if (!errors.empty()) return std::unexpected(errors.told());

  for (const CodedText& doubt : evidence.doubts())
    live.doubts.push_back({doubt.code, "", doubt.text});
  if (!outages.empty())
    live.remarks.push_back(
        {kNoPdResponse, "", "pd-ctl gets no response, because " + join(outages, ", and ")});
  const bool shows_members =
      live.members_known && !contains(live.assumptions, "A-MEMBER-HEALTH", &Remark::code);
  if (outages.empty() && !live.stores_known && !shows_members)
    live.doubts.push_back(
        {"W-NO-STATUS", "", "the inputs show the state of neither the stores nor the PD members"});

  add_servers(sources.pd, live);
  assume_the_rest(live);

  for (const LiveSet& set : all_sets(live)) spec.of(set.component).push_back(set.spec);
  loaded.current = loaded.desired = spec;
  return cluster;
}

std::vector<std::string> hosts_named(const Live& live, const std::vector<std::string>& names) {
  std::vector<std::string> hosts;
  for (const std::string& given : names) {
    const std::string name(without_brackets(given));
    const auto has_label = [&](const Store& store) { return lookup(store.labels, "host") == name; };
    const auto labelled = filtered(live.stores, has_label, machine_of);
    for (const std::string& host : labelled.empty() ? std::vector{name} : labelled)
      append_once(hosts, host);
  }
  return hosts;
}

}  // namespace ballast::tidb
