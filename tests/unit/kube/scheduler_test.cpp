// SPDX-License-Identifier: BSD-2-Clause
#include "kube/scheduler.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace ballast::kube {
namespace {

doc::Tree parsed(std::string_view text) { return doc::parse_yaml(text, "f").value().front(); }

/// Nodes a1 and a2 in zone a, and b1 in zone b, with 4 CPUs each.
SchedulingState three_nodes(std::initializer_list<std::string_view> objects) {
  SchedulingState state;
  for (const char* name : {"a1", "a2", "b1"}) {
    state.add(parsed(fmt::format(
        "kind: Node\nmetadata: {{name: {0}, labels: {{kubernetes.io/hostname: host-{0}, zone: "
        "{1}}}}}\nstatus: {{allocatable: {{cpu: 4, memory: 8Gi, ephemeral-storage: 10Gi}}}}",
        name, name[0])));
  }
  for (const std::string_view object : objects) state.add(parsed(object));
  return state;
}

PodPointer db_pod(const std::string& name, std::string_view spec, int claims = 0) {
  PodRules pod = read_pod_rules(parsed(spec));
  pod.name = name;
  pod.name_space = "db";
  pod.labels = {{"app", "db"}};
  for (int i = 0; i < claims; ++i) pod.claims.push_back({fmt::format("{}-{}", name, i)});
  return std::make_shared<const PodRules>(std::move(pod));
}

/// The node of the pod, or the reason why there is none.
std::string outcome(Scheduler& scheduler, const PodPointer& pod) {
  const auto bindings = scheduler.schedule({pod}, {});
  return bindings ? bindings->front().node : bindings.error().reason;
}

bool assumes(const Scheduler& scheduler, const std::string& code) {
  const auto list = scheduler.assumptions();
  return std::ranges::find(list, code, &CodedText::code) != list.end();
}

std::string volume_on(std::string_view name, std::string_view key, std::string_view value,
                      std::string_view more = "") {
  return fmt::format(
      "kind: PersistentVolume\nmetadata: {{name: {}}}\nspec: {{storageClassName: local, {} "
      "nodeAffinity: {{required: {{nodeSelectorTerms: [{{matchExpressions: [{{key: {}, operator: "
      "In, values: [{}]}}]}}]}}}}}}",
      name, more, key, value);
}

TEST_CASE("effective requests count limits, sidecars, init containers and overhead") {
  const PodRules pod = read_pod_rules(parsed(R"(
containers: [{resources: {limits: {cpu: 2, memory: 4Gi}, requests: {memory: 1Gi}}}]
initContainers:
- {restartPolicy: Always, resources: {requests: {cpu: 1, memory: 1Gi}}}
- {resources: {requests: {cpu: 1, memory: 3Gi}}}
overhead: {cpu: 100m})"));
  CHECK(pod.requests == Resources{{"cpu", 3100}, {"memory", std::int64_t{4} << 30}});
}

TEST_CASE("a DaemonSet stands in for its pods, and host ports conflict") {
  Scheduler scheduler(three_nodes({R"(
kind: DaemonSet
metadata: {name: agent, namespace: system}
spec:
  template:
    spec:
      nodeSelector: {zone: a}
      containers: [{ports: [{hostPort: 80}], resources: {requests: {ephemeral-storage: 6Gi}}}])"}),
                      "db");
  const char* port = "{hostNetwork: true, containers: [{ports: [{containerPort: 80}]}]}";
  CHECK(outcome(scheduler, db_pod("p", port)) == "b1");
  CHECK(outcome(scheduler, db_pod("q", port)) ==
        "0/3 nodes are available: 3 nodes (host port 80 in use)");
  const char* disk = "containers: [{resources: {limits: {ephemeral-storage: 6Gi}}}]";
  CHECK(outcome(scheduler, db_pod("r", disk)) == "b1");
  CHECK(outcome(scheduler, db_pod("s", disk)) ==
        "0/3 nodes are available: 3 nodes (insufficient ephemeral-storage: 6Gi requested, at most "
        "4Gi free)");
}

TEST_CASE("the anti-affinity of a running pod applies only to the namespaces that it names") {
  const auto state = three_nodes({R"(
kind: Pod
metadata: {name: web, namespace: web}
spec:
  nodeName: a2
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: zone, namespaces: [db], labelSelector: {matchLabels: {app: db}}})"});
  Scheduler scheduler(state, "db");
  CHECK(outcome(scheduler, db_pod("p", "{}")) == "b1");
  PodRules elsewhere = *db_pod("q", "{}");
  elsewhere.name_space = "staging";
  Scheduler other(state, "staging");
  CHECK(outcome(other, std::make_shared<const PodRules>(elsewhere)) == "a1");
}

TEST_CASE("topology spread blocks when the emptiest zone is full, and nothing is placed") {
  Scheduler scheduler(three_nodes({"kind: Pod\nspec: {nodeName: b1, containers: [{resources: "
                                   "{requests: {cpu: 4}}}]}"}),
                      "db");
  const char* spec = R"(
containers: [{resources: {requests: {cpu: 1}}}]
topologySpreadConstraints: [{topologyKey: zone, labelSelector: {matchLabels: {app: db}}}])";
  const auto bindings = scheduler.schedule({db_pod("p", spec), db_pod("q", spec)}, {});
  REQUIRE_FALSE(bindings);
  CHECK(bindings.error().pod == "q");
  CHECK(bindings.error().reason ==
        "0/3 nodes are available: 2 nodes (topology spread over zone not satisfied), 1 node "
        "(insufficient cpu: 1 requested, at most 0 free)");
  CHECK(scheduler.node_of("p") == nullptr);
}

TEST_CASE("claims get the default class, and need all their local volumes on one node") {
  const std::string host = "kubernetes.io/hostname";
  Scheduler scheduler(
      three_nodes({R"(
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer)",
                   volume_on("v1", host, "host-a1"),
                   volume_on("v2", host, "host-a2", "persistentVolumeReclaimPolicy: Delete,"),
                   volume_on("v3", host, "host-a2", "persistentVolumeReclaimPolicy: Delete,")}),
      "db");
  CHECK(outcome(scheduler, db_pod("p", "{}", 2)) == "a2");
  scheduler.remove("p");
  CHECK(outcome(scheduler, db_pod("q", "{}", 2)) ==
        "0/3 nodes are available: 3 nodes (no free volume of StorageClass local with 0)");
  scheduler.delete_claim("p-0");
  scheduler.delete_claim("p-1");
  CHECK(outcome(scheduler, db_pod("q", "{}", 2)) == "a2");
  CHECK(assumes(scheduler, "A-VOLUME-REUSE"));
}

TEST_CASE("a new claim does not get the volume of a deleted one with its name") {
  Scheduler scheduler(three_nodes({volume_on("old", "zone", "b", "claimRef: {name: p-0},")}), "db");
  scheduler.delete_claim("p-0");
  CHECK(outcome(scheduler, db_pod("p", "nodeSelector: {zone: a}", 1)).starts_with("a"));
}

TEST_CASE("a zonal volume keeps its pod in its zone") {
  Scheduler scheduler(
      three_nodes({volume_on("v", "zone", "b", "claimRef: {name: p-0, namespace: db},")}), "db");
  CHECK(outcome(scheduler, db_pod("p", "{}", 1)) == "b1");
  CHECK(outcome(scheduler, db_pod("p", "nodeSelector: {zone: a}", 1)) ==
        "0/3 nodes are available: 2 nodes (volume node affinity conflict), 1 node (node selector "
        "not matched)");
}

TEST_CASE("unchecked rules and lucky choices are named") {
  Scheduler scheduler(three_nodes({}), "db");
  CHECK(scheduler.assumptions().empty());
  CHECK(outcome(scheduler, db_pod("p", "containers: [{resources: {limits: {cpu: 1}}}]")) == "a1");
  CHECK_FALSE(assumes(scheduler, "A-SCHEDULER-CHOICE"));
  CHECK_FALSE(assumes(scheduler, "A-RULE-NOT-MODELLED"));
  // This pod would not fit if the first one had gone to b1.
  CHECK(outcome(scheduler, db_pod("q",
                                  "{schedulerName: volcano, nodeSelector: {zone: b}, "
                                  "containers: [{resources: {limits: {cpu: 4}}}]}")) == "b1");
  CHECK(assumes(scheduler, "A-SCHEDULER-CHOICE"));
  CHECK(assumes(scheduler, "A-RULE-NOT-MODELLED"));
}

TEST_CASE("a placement that needs the second strategy depends on the scheduler's choice") {
  // With this many nodes, no random choices are replayed, so only the first strategy fails.
  SchedulingState state = three_nodes({});
  state.nodes.resize(7000);
  Scheduler scheduler(std::move(state), "db");
  const auto bindings = scheduler.schedule(
      {db_pod("p", "{nodeName: b1, containers: [{resources: {limits: {cpu: 1}}}]}"),
       db_pod("q", "{nodeSelector: {zone: b}, containers: [{resources: {limits: {cpu: 4}}}]}")},
      {});
  REQUIRE(bindings);
  CHECK(bindings->front().node == "a1");
  CHECK(assumes(scheduler, "A-SCHEDULER-CHOICE"));
}

}  // namespace
}  // namespace ballast::kube
