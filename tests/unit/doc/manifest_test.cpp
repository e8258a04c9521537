// SPDX-License-Identifier: BSD-2-Clause
// The expected values are what kubectl 1.34 prints for the same text.
#include "doc/manifest.hpp"

#include <doctest/doctest.h>

#include "first_document.hpp"

using namespace ballast;

namespace {

/// The documents as JSON, or the error.
std::string as_kubectl(std::string_view text, std::vector<CodedText>* repeats = nullptr) {
  const auto documents = doc::parse_manifests(text, "f", repeats);
  if (!documents) return to_string(documents.error());
  std::string json;
  for (const doc::Tree& document : *documents) json += doc::emit_json(document);
  std::erase(json, ' ');
  return json;
}

}  // namespace

TEST_CASE("the scalars and keys of a manifest follow YAML 1.1") {
  CHECK(as_kubectl("- [y, No, ON, oN, 'yes']") == R"([[true,false,true,"oN","yes"]])");
  CHECK(as_kubectl("- [0644, 0O17, -0x1f, 0b11, 1_000, 089]") == "[[420,15,-31,3,1000,89]]");
  CHECK(as_kubectl("- [1e3, 3.0, .50, 1:30, 1e999]") == R"([[1000,3,0.5,"1:30","1e999"]])");
  CHECK(as_kubectl("{off: a, 010: b, 1e7: c}") == R"({"false":"a","8":"b","1e+07":"c"})");
  CHECK(as_kubectl("- [!own 3, !!int '3', !!binary aGk=, !own [1]]") == R"([["3",3,"hi",[1]]])");
  CHECK(as_kubectl(R"({"replicas": 3.0})") == R"({"replicas":3})");
  CHECK(as_kubectl("a: .inf").starts_with("f:1:4: "));
}

TEST_CASE("other YAML, such as a rules file, stays YAML 1.2") {
  CHECK(first_of("no: [no, 010]") == first_of("'no': ['no', 10]"));
}

TEST_CASE("a merge key in a manifest overrides the keys above it") {
  CHECK(as_kubectl("{a: 5, <<: {a: 3, b: 1}, b: 2}") == R"({"a":3,"b":2})");
  CHECK(as_kubectl("<<: [{a: 1}, {a: 2}]") == R"({"a":1})");
}

TEST_CASE("the last of two equal keys wins only if the caller takes the remarks") {
  std::vector<CodedText> repeats;
  CHECK(as_kubectl("yes: &a 1\ntrue: [*a]", &repeats) == R"({"true":[1]})");
  CHECK(as_kubectl(R"({"a": 1, "a": 2})", &repeats) == R"({"a":2})");
  CHECK(repeats.size() == 2);
  CHECK(as_kubectl("yes: 1\ntrue: 2").starts_with("f:2:1: "));
}

TEST_CASE("a file of manifests is split as kubectl splits it") {
  CHECK(as_kubectl("kind: A\n...\nkind: B\n---\nkind: C") == R"({"kind":"A"}{"kind":"C"})");
  CHECK(as_kubectl(R"({"kind": A, "b": yes,} # YAML after all)") == R"({"kind":"A","b":true})");
  CHECK(as_kubectl("a: |\n  b") == R"({"a":"b\n"})");
  CHECK(as_kubectl("--- {kind: A}").starts_with("f:1:1: "));
  CHECK(as_kubectl("%YAML 1.1\n---\nkind: A").starts_with("f:1:1: "));
}

TEST_CASE("YAML has the same limit on values as JSON") {
  std::string text;
  for (int i = 0; i < 350'000; ++i) text += "-\n";
  const auto documents = doc::parse_yaml(text, "f");
  REQUIRE_FALSE(documents.has_value());
  CHECK(doc::is_limit_error(documents.error()));
}

TEST_CASE("a scalar keeps the line breaks that kubectl keeps") {
  const auto text = [](const std::string& scalar) {
    const auto documents = doc::parse_manifests("a: " + scalar + "\nb: 1\n", "f");
    return documents ? doc::text_at(documents->front(), {"a"}) : to_string(documents.error());
  };
  CHECK(text("'it''s\n\n  \"x\\\n\n\n\n  '") == "it's\n\"x\\\n\n\n");
  CHECK(text("'\n\n  '") == "\n");
  CHECK(text("&name !!str \"x\\n\\\n  \\ y \n\n\n  \"") == "x\n y\n\n");
  CHECK(text("\"x\n  \"") == "x ");
  CHECK(text("'x\u2028  y\u2029\n  z'") == "x\u2028y\u2029\nz");
  CHECK(text("\"x\\L  y\"") == "x\u2028  y");
  CHECK(text("|\n  x\u2028   y\n  z") == "x\u2028 y\nz\n");
  CHECK(text("|\n  x\u2028c: 2").starts_with("f:1:4: a block scalar that ends at U+2028"));
}
