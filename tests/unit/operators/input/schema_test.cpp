// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/schema.hpp"

#include <doctest/doctest.h>

#include "doc/edit.hpp"

using namespace ballast;

namespace {

doc::Tree spec_of(std::string_view text) { return doc::parse_yaml(text, "f").value().front(); }

doc::Tree after_set(std::string_view assignment, std::string_view kind = "TidbCluster") {
  doc::Tree spec = doc::Tree::map();
  REQUIRE(doc::set_path(spec, typed_assignment(operators::schema_named(kind), assignment)));
  return spec;
}

std::string first_violation(std::string_view text) {
  const auto found = violations(spec_of(text), operators::schema_named("TidbCluster"), "spec");
  return found.empty() ? "" : found.front().path + ": " + found.front().message;
}

}  // namespace

TEST_CASE("--set keeps the keys of string maps and resource lists whole") {
  CHECK(after_set("nodeSelector.a.b/c=d") == spec_of("nodeSelector: {a.b/c: d}"));
  CHECK(after_set(R"(nodeSelector.a\.b.c=d)") == spec_of("nodeSelector: {a.b.c: d}"));
  CHECK(after_set("tikv.limits.a.b/gpu=1") == spec_of("tikv: {limits: {a.b/gpu: 1}}"));
  CHECK(after_set("tikv.config.a.b=off") == spec_of("tikv: {config: {a: {b: 'off'}}}"));
  CHECK(after_set("processes.log.podTemplate.metadata.labels.a.b=1", "FoundationDBCluster") ==
        spec_of("processes: {log: {podTemplate: {metadata: {labels: {a.b: '1'}}}}}"));
}

TEST_CASE("--set gives a value the type of its field") {
  CHECK(after_set("labels={a: 010, b: true}") == spec_of("labels: {a: '010', b: 'true'}"));
  CHECK(after_set("annotations.a=b: *") == spec_of("annotations: {a: 'b: *'}"));
  CHECK(after_set("paused=yes") == spec_of("paused: true"));
  CHECK(after_set("tikv.requests.cpu=0.5") == spec_of("tikv: {requests: {cpu: '0.5'}}"));
  CHECK(after_set("pd.additionalVolumes=[{secret: {defaultMode: 0644}}]") ==
        spec_of("pd: {additionalVolumes: [{secret: {defaultMode: 420}}]}"));
  CHECK(after_set("labels.a.b=null") == doc::Tree::map());
}

TEST_CASE("a violation names the field and what the CRD expects") {
  CHECK(first_violation("{paused: false, labels: null}").empty());
  CHECK(first_violation("paused: 'true'") ==
        R"(spec.paused: expected true or false, found the string "true")");
  CHECK(
      first_violation("tolerations: [{value: 1}]") ==
      "spec.tolerations[0].value: expected a string, found the number 1; put the value in quotes");
  CHECK(first_violation("startScriptVersion: v3") ==
        R"(spec.startScriptVersion: expected v1 or v2, found the string "v3")");
  CHECK(first_violation("pd: {}") == "spec.pd.replicas: the CRD requires this field");
  CHECK(first_violation("affinity: {other: 1}") ==
        "spec.affinity.other: the CRD has no such field");
}
