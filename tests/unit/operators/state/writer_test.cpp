// SPDX-License-Identifier: BSD-2-Clause
#include "operators/state/writer.hpp"

#include "doc/access.hpp"
#include "operators/input/state_record.hpp"

#include <doctest/doctest.h>

using namespace ballast;
using namespace ballast::operators;

namespace {

doc::Tree yaml(const std::string& text) { return doc::parse_yaml(text, "").value().front(); }

doc::Tree volume_on(const std::string& host, const std::string& fields = "") {
  return yaml("{kind: PersistentVolume, metadata: {name: disk-" + host + "}, spec: {" + fields +
              "storageClassName: fast, capacity: {storage: 2Gi}, nodeAffinity: {required: "
              "{nodeSelectorTerms: "
              "[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [" +
              host + "]}]}]}}}}");
}

std::vector<doc::Tree> with_claim_on_b(const std::vector<doc::Tree>& given) {
  StateWriter writer(given);
  kube::Machine node;
  node.name = "b";
  writer.put(
      yaml("{kind: PersistentVolumeClaim, metadata: {name: data, namespace: db}, spec: "
           "{storageClassName: fast}}"));
  writer.mount({.name = "data", .storage_class = "fast", .bytes = 1024}, "db", node);
  return std::move(writer).finish();
}

}  // namespace

TEST_CASE("a patch changes only what differs between its two sides") {
  CHECK(patched(yaml("{own: 1, lagging: 1, changed: 1, removed: 1}"),
                yaml("{lagging: 2, changed: 1, removed: 1}"),
                yaml("{lagging: 2, changed: 3}")) == yaml("{own: 1, lagging: 1, changed: 3}"));
  CHECK(patched(yaml("[{name: a, own: 1}, {name: b}, {name: injected}]"),
                yaml("[{name: a}, {name: b}]"), yaml("[{name: c}, {name: a}]")) ==
        yaml("[{name: c}, {name: a, own: 1}, {name: injected}]"));
}

TEST_CASE("the state writer keeps a namesake in another namespace") {
  const doc::Tree other = yaml("{kind: Pod, metadata: {name: a, namespace: web}, extra: 1}");
  StateWriter writer({other, yaml("{kind: Pod, metadata: {name: a, namespace: db}}")});
  writer.erase({"Pod", "a", "db"});
  CHECK(std::move(writer).finish() == std::vector{other});
}

TEST_CASE("a new PVC takes the free volume of its node") {
  const auto objects = with_claim_on_b({volume_on("a"), volume_on("b")});
  REQUIRE(objects.size() == 3);
  CHECK(objects[0] == volume_on("a"));
  CHECK(text_at(objects[1], {"status", "phase"}) == "Bound");
  CHECK(text_at(objects[2], {"spec", "volumeName"}) == "disk-b");
}

TEST_CASE("a provisioned volume has the topology of its StorageClass") {
  const auto objects =
      with_claim_on_b({yaml("{kind: StorageClass, metadata: {name: fast}, provisioner: lvm}"),
                       volume_on("a", "claimRef: {name: other}, ")});
  const doc::Tree expected = volume_on("b");
  CHECK(value_at(objects.back(), {"spec", "nodeAffinity"}) ==
        value_at(expected, {"spec", "nodeAffinity"}));
}

TEST_CASE("no volume is invented for an input without volumes") {
  CHECK(with_claim_on_b({}).size() == 1);
}

TEST_CASE("the reclaim policy decides about the volume of a deleted PVC") {
  const auto phase_with = [](const std::string& policy) {
    StateWriter writer({volume_on(
        "a", "claimRef: {name: data}, persistentVolumeReclaimPolicy: " + policy + ", ")});
    writer.erase({"PersistentVolumeClaim", "data", "db"});
    return text_at(std::move(writer).finish().at(0), {"status", "phase"});
  };
  CHECK(phase_with("Retain") == "Released");
  CHECK(phase_with("Delete") == "Available");
}

TEST_CASE("a budget keeps counting the pods that the input lacks") {
  StateWriter writer({yaml(
      "{kind: PodDisruptionBudget, metadata: {name: all}, spec: {maxUnavailable: 1, selector: {}}, "
      "status: {expectedPods: 5, currentHealthy: 4, disruptionsAllowed: 0}}")});
  writer.put(yaml("{kind: Pod, metadata: {name: new}}"));
  const auto objects = std::move(writer).finish();
  CHECK(value_at(objects.at(0), {"status"}) ==
        yaml("{expectedPods: 6, currentHealthy: 5, desiredHealthy: 5, disruptionsAllowed: 0}"));
}

TEST_CASE("the record of a state counts unless an API server has stored it") {
  for (const bool is_stored : {false, true}) {
    const doc::Tree original =
        yaml(is_stored ? "metadata: {resourceVersion: '1'}" : "metadata: {}");
    doc::Tree resource = original;
    put_state_record(
        {.assumptions = lasting_assumptions({{"A-NO-PODS", "a"}, {"A-NO-DRY-RUN", "b"}})},
        resource);
    Diagnostics errors;
    CHECK(take_state_record({&resource, 1}, "E", errors).assumptions.size() == (is_stored ? 0 : 1));
    CHECK(resource == original);
  }
}

TEST_CASE("the listing of a state names no file outside its directory") {
  CHECK(parse_state_listing(R"({"written": {"../a": "1", "b": "2"}})").written.size() == 1);
}
