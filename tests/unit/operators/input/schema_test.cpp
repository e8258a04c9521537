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
