// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/validation.hpp"

#include <doctest/doctest.h>

using namespace ballast;

namespace {

doc::Tree parsed(const std::string& text) { return doc::parse_yaml(text, "f").value().front(); }

/// The first reason to reject an object with `fields`. Without `earlier`, the object is new.
std::string rejection(const std::string& kind, const std::string& fields,
                      const std::string& earlier = "") {
  const auto object = [&](const std::string& text) {
    return text.empty() ? doc::Tree() : parsed("{kind: " + kind + ", " + text + "}");
  };
  const operators::Crds crds;
  const operators::Crd crd = crds.of(object(fields));
  const auto found = rejections(object(fields), object(earlier), *crd.spec, crd);
  return found.empty() ? "" : found.front().path + ": " + found.front().message;
}

std::string tidb(const std::string& spec, const std::string& earlier = "{}") {
  return rejection("TidbCluster", "spec: " + spec, "spec: " + earlier);
}

std::string fdb(const std::string& spec, const std::string& earlier = "{}") {
  return rejection("FoundationDBCluster", "spec: " + spec, "spec: " + earlier);
}

std::string with_container(const std::string& fields) {
  return "{processes: {log: {podTemplate: {spec: {containers: [{name: a, " + fields + "}]}}}}}";
}

std::string group(const std::string& fields) {
  return rejection("TiDBGroup", "spec: {template: {spec: {" + fields + "}}}",
                   "spec: {template: {spec: {}}}");
}

}  // namespace

TEST_CASE("a violation names the field and what the CRD expects") {
  CHECK(tidb("{paused: false, labels: null}").empty());
  CHECK(tidb("{paused: 'true'}") ==
        R"(spec.paused: expected true or false, found the string "true")");
  CHECK(
      tidb("{tolerations: [{value: 1}]}") ==
      "spec.tolerations[0].value: expected a string, found the number 1; put the value in quotes");
  CHECK(tidb("{startScriptVersion: v3}")
            .starts_with(R"(spec.startScriptVersion: expected v1 or v2, found the string "v3")"));
  CHECK(tidb("{pd: {}}") == "spec.pd.replicas: the CRD requires this field");
  CHECK(tidb("{affinity: {other: 1}}") == "spec.affinity.other: the CRD has no such field");
  CHECK(fdb("{routing: {dnsDomain: ''}}") ==
        "spec.routing.dnsDomain: expected at least 1 character, found 0");
  CHECK(fdb("{configMap: {binaryData: {a: YQ==, b: hunter2}}}") ==
        "spec.configMap.binaryData.b: expected base64");
  CHECK(group("version: hunter2") ==
        "spec.template.spec.version: expected a semantic version such as v8.5.2");
}

TEST_CASE("the keys of a list are unique, after their defaults are filled in") {
  CHECK(fdb(with_container("env: [{name: A}, {name: B}, {name: A}]"))
            .ends_with("env[2]: item 0 of the list has the same name; remove one of the two"));
  CHECK(fdb(with_container("ports: [{containerPort: 1}, {containerPort: 1, protocol: TCP}]"))
            .contains("the same containerPort and protocol"));
  CHECK(fdb(with_container("ports: [{containerPort: 1}, {containerPort: 1, protocol: UDP}]"))
            .empty());
  CHECK(tidb("{pd: {replicas: 1, env: [{name: A}, {name: A}]}}").empty());
}

TEST_CASE("an invalid value may stay while it is unchanged") {
  CHECK(fdb("{processGroupIDPrefix: x, skip: true}", "{processGroupIDPrefix: x}").empty());
  CHECK_FALSE(fdb("{processGroupIDPrefix: y}", "{processGroupIDPrefix: x}").empty());
  CHECK_FALSE(fdb("{processGroupsToRemove: [a, log-1]}", "{processGroupsToRemove: [a]}").empty());
  CHECK(fdb(with_container("env: [{name: B}, {name: B}]"),
            with_container("env: [{name: A}, {name: A}]"))
            .empty());
}

TEST_CASE("an excerpt may omit a required field that the edit does not touch") {
  CHECK(tidb("{pd: {version: b}}", "{pd: {version: a}}").empty());
  CHECK_FALSE(tidb("{pd: {version: a}}", "{pd: {version: a, replicas: 1}}").empty());
  CHECK(tidb("{pd: {storageVolumes: [{name: b, storageSize: 1Gi}, {name: a}]}}",
             "{pd: {storageVolumes: [{name: a}]}}")
            .empty());
  CHECK(tidb("{pd: {storageVolumes: [{name: b}]}}", "{pd: {storageVolumes: [{name: a}]}}") ==
        "spec.pd.storageVolumes[0].storageSize: the CRD requires this field");
}

TEST_CASE("the metadata and the keys beside the spec are checked") {
  CHECK(rejection("Cluster", "metadata: {labels: {a.b/c: ''}, annotations: {A.b/c: d e}}").empty());
  CHECK(rejection("Cluster", "metadata: {labels: {a: b c}}").starts_with("metadata.labels.a: "));
  CHECK(rejection("Cluster", "metadata: {labels: {a=hunter2: b}}")
            .starts_with("metadata.labels.a=...: expected a key"));
  CHECK(rejection("Cluster", "metadata: {name: " + std::string(38, 'a') + "}") ==
        "metadata.name: expected at most 37 characters, found 38");
  CHECK(rejection("TidbCluster", "spec: {}, tikv: {replicas: 4}") ==
        "tikv: there is no such field; indent it below spec");
}

TEST_CASE("the CEL rules of a group apply") {
  CHECK(group("server: {labels: {rack: a}}").empty());
  CHECK(group("server: {labels: {zone: a}}").ends_with("the operator sets this label itself"));
  CHECK(group("overlay: {pod: {metadata: {labels: {pingcap.com/a: b}}}}").ends_with("reserved"));
  CHECK(group("overlay: {volumeClaims: [{name: a, volumeClaim: {}}]}").ends_with("of a volume"));
  CHECK(rejection("TiKVGroup", "spec: {template: {spec: {volumes: []}}}",
                  "spec: {template: {spec: {volumes: [{name: data}]}}}")
            .ends_with(R"(a volume with the name "data")"));

  const std::string stored = "metadata: {resourceVersion: '1'}, ";
  CHECK(rejection("PDGroup", "spec: {replicas: 5}", "spec: {replicas: 3}").empty());
  CHECK(rejection("PDGroup", "spec: {replicas: 5}", stored + "spec: {replicas: 3}")
            .starts_with("spec.replicas: "));
  CHECK(rejection("PDGroup", "spec: {replicas: 5}",
                  stored + "spec: {replicas: 3, bootstrapped: true}")
            .empty());
}
