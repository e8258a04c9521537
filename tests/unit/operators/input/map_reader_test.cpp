// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/map_reader.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace ballast;
using operators::MapReader;

namespace {

/// A document, and a context that collects what its readers report.
struct Reading {
  explicit Reading(std::string_view yaml) : tree(doc::parse_yaml(yaml, "f").value().front()) {}

  [[nodiscard]] operators::ReadContext context() {
    return {&errors, nullptr, nullptr, {"KIND", "RANGE", "CHOICE"}};
  }
  [[nodiscard]] std::string reported() const {
    return joined(operators::lines_of(errors.sorted()), "\n");
  }

  doc::Tree tree;
  operators::Diagnostics errors;
};

}  // namespace

TEST_CASE("the lenient functions treat a wrong value as absent and report nothing") {
  Reading input("{name: [a], port: 7, ready: 'no', pod: 3, roles: [{role: log}, 5], zone: null}");
  const MapReader reader = MapReader::lenient(&input.tree, "", input.context());
  CHECK(reader.string("name", "fallback") == "fallback");
  CHECK(reader.string("port") == "7");
  CHECK(reader.flag("ready", true));
  CHECK_FALSE(reader.child("pod").child("spec").has("name"));
  CHECK(reader.children("pod").empty());
  CHECK(joined(reader.children("roles"), ",",
               [](const MapReader& role) { return role.string("role", "?"); }) == "log,?");
  CHECK_FALSE(reader.has("zone"));
  CHECK(reader.find("zone") != nullptr);
  CHECK(input.errors.empty());
}

TEST_CASE("a tool's own errors get the path and the position of the value") {
  Reading input("spec:\n  replcas: 3\n  pod: 5\n");
  const MapReader spec = MapReader::lenient(&input.tree, "", input.context()).child("spec");
  SUBCASE("a value that is present") {
    spec.reject("E1", "pod", "wrong");
    spec.child("pod").reject("E2", "", "no mapping");
    CHECK(input.reported() == "f:3:8: E1 spec.pod: wrong\nf:3:8: E2 spec.pod: no mapping");
  }
  SUBCASE("a value that is absent") {
    spec.reject("E1", "image", "needed");
    spec.missing("E2", {"image"}, "image is missing", "; add one");
    CHECK(input.reported() ==
          "f:2:3: E1 spec.image: needed\nf:2:3: E2 spec: image is missing; add one");
  }
  SUBCASE("a typo") {
    spec.missing("E2", {"replicas"}, "missing", "; add one");
    CHECK(input.reported() ==
          R"(f:2:3: E2 spec.replcas: missing: "replcas" is not a key, did you mean "replicas"?)");
  }
}

TEST_CASE("unknown keys are reported if the context asks for either notes or keys") {
  Reading input("{replicas: 1, replcas: 3}");
  std::vector<CodedText> notes;
  std::vector<operators::UnknownKey> keys;
  for (const bool wants_notes : {true, false}) {
    MapReader reader(
        &input.tree, "spec",
        {&input.errors, wants_notes ? &notes : nullptr, wants_notes ? nullptr : &keys, {}});
    reader.raw("replicas");
    reader.finish();
  }
  CHECK(notes.size() == 1);
  REQUIRE(keys.size() == 1);
  CHECK(keys.front().path == "spec.replcas");
  CHECK(keys.front().nearest == "replicas");
}
