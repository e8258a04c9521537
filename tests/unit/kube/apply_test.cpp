// SPDX-License-Identifier: BSD-2-Clause
#include "kube/object.hpp"

#include <doctest/doctest.h>

#include <array>
#include <string>

namespace ballast::kube {
namespace {

doc::Tree yaml_value(std::string_view text) { return doc::parse_yaml(text, "f").value().front(); }

doc::Tree live_object(std::string_view spec, std::string_view applied_spec) {
  doc::Tree live = yaml_value("{metadata: {name: a, namespace: db}, status: {ready: true}}");
  live.set("spec", yaml_value(spec));
  doc::Tree applied = yaml_value("{metadata: {name: a, namespace: db, annotations: {}}}");
  applied.set("spec", yaml_value(applied_spec));
  doc::map_at(*live.find("metadata"), "annotations")
      .set(kLastApplied, doc::Tree::string(doc::emit_json(applied)));
  return live;
}

TEST_CASE("apply_manifest keeps fields that were never applied and deletes the others") {
  const doc::Tree live = live_object("{a: 1, b: 2, skip: true, m: {x: 1, y: 2}, l: [1, 2], n: 1}",
                                     "{a: 1, b: 2, m: {x: 1}, l: [1]}");
  const auto merged = apply_manifest(
      live, yaml_value("{metadata: {name: a}, spec: {a: 3, m: {}, l: [1], n: null}}"));
  REQUIRE(merged);
  CHECK(*merged->find("spec") == yaml_value("{a: 3, skip: true, m: {y: 2}, l: [1]}"));
  CHECK(*merged->find("metadata") == *live.find("metadata"));
  CHECK(*merged->find("status") == *live.find("status"));
}

TEST_CASE("apply_manifest replaces the object if there is nothing to merge with") {
  const doc::Tree manifest = yaml_value("{spec: {a: 1}}");
  CHECK(apply_manifest(yaml_value("{spec: {b: 1}}"), manifest).value() == manifest);
  const doc::Tree dry_run = live_object("{a: 1}", "{a: 1, skip: null}");
  CHECK(apply_manifest(live_object("{a: 1, skip: true}", "{a: 1}"), dry_run).value() == dry_run);
}

TEST_CASE("apply_manifest rejects a damaged annotation") {
  doc::Tree live = live_object("{}", "{}");
  live.find("metadata")->find("annotations")->set(kLastApplied, doc::Tree::string("{"));
  CHECK_FALSE(apply_manifest(live, yaml_value("{spec: {}}")));
}

TEST_CASE("apply_defaults fills only mappings that exist") {
  constexpr std::array<CrdDefault, 4> kDefaults{{{"spec.pd|tidb.timeout", "30"},
                                                 {"spec.*.ports[].protocol", "TCP"},
                                                 {"spec.options", "{}"},
                                                 {"spec.options.on", "true"}}};
  doc::Tree object =
      yaml_value("{spec: {pd: {timeout: null}, tikv: {ports: [{}, {protocol: UDP}]}}}");
  apply_defaults(object, kDefaults);
  CHECK(object == yaml_value("{spec: {pd: {timeout: 30}, options: {on: true}, "
                             "tikv: {ports: [{protocol: TCP}, {protocol: UDP}]}}}"));
}

}  // namespace
}  // namespace ballast::kube
