// SPDX-License-Identifier: BSD-2-Clause
#include "doc/edit.hpp"
#include "first_document.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

using namespace ballast;
using doc::Tree;

namespace {

/// The document after the assignment, or the error.
std::string after(std::string_view document, std::string_view assignment) {
  Tree node = first_of(document);
  const Tree before = node;
  if (const Status status = doc::set_path(node, assignment); !status) {
    CHECK(node == before);
    return to_string(status.error());
  }
  return doc::emit_json(node);
}

std::string shown(const Tree& before, const Tree& after) {
  std::string result;
  for (const auto& [path, old, fresh] : doc::differences(before, after)) {
    result += fmt::format("{} {} {}\n", path, old == nullptr ? "-" : doc::emit_json(*old),
                          fresh == nullptr ? "-" : doc::emit_json(*fresh));
  }
  return result;
}

}  // namespace

TEST_CASE("set_path sets values of every kind") {
  CHECK(after("{a: {b: 1}}", "a.b=3") == R"({"a":{"b":3}})");
  CHECK(after("{a: {b: 1}}", "a.b=\"3\"") == R"({"a":{"b":"3"}})");
  CHECK(after("{}", "a.b.c=x y") == R"({"a":{"b":{"c":"x y"}}})");
  CHECK(after("{}", "a={b: [1, 2]}") == R"({"a":{"b":[1,2]}})");
  CHECK(after("{a: null}", "a.b=true") == R"({"a":{"b":true}})");
  CHECK(after("", "a=1") == R"({"a":1})");
  CHECK(after("{a: 1}", "a=http://x/?y=z") == R"({"a":"http://x/?y=z"})");
}

TEST_CASE("set_path reaches list elements by index and by a key's value") {
  CHECK(after("{a: [{n: x, v: 1}, {n: y, v: 2}]}", "a[1].v=3") ==
        R"({"a":[{"n":"x","v":1},{"n":"y","v":3}]})");
  CHECK(after("{a: [{n: x, v: 1}, {n: y, v: 2}]}", "a[n=x].v=3") ==
        R"({"a":[{"n":"x","v":3},{"n":"y","v":2}]})");
  CHECK(after("{a: [[1, 2]]}", "a[0][1]=3") == R"({"a":[[1,3]]})");
  CHECK(after("[1, 2]", "[0]=5") == "[5,2]");
}

TEST_CASE("a backslash takes a character of a key literally") {
  CHECK(after("{}", "metadata.annotations.foundationdb\\.org/x=1") ==
        R"({"metadata":{"annotations":{"foundationdb.org/x":1}}})");
  CHECK(after("{}", "a\\=b=1") == R"({"a=b":1})");
}

TEST_CASE("null and nothing remove") {
  CHECK(after("{a: {b: 1, c: 2}}", "a.b=null") == R"({"a":{"c":2}})");
  CHECK(after("{a: {b: 1, c: 2}}", "a.b=") == R"({"a":{"c":2}})");
  CHECK(after("{a: [1, 2]}", "a[0]=null") == R"({"a":[2]})");
  CHECK(after("{a: 1}", "b.c.d=null") == R"({"a":1})");
}

TEST_CASE("set_path says what it cannot do") {
  CHECK(after("{a: [1]}", "a[2]=2") == "\"a[2]\": no such element; the length of the list is 1");
  CHECK(after("{a: [{n: x}]}", "a[n=z].v=2") == "\"a[n=z]\": expected an element whose n is \"z\"");
  CHECK(after("{a: 1}", "a.b=2") == "\"a\" is whole number: expected a mapping");
  CHECK(after("{a: {}}", "a[0]=2") == "\"a\" is mapping: expected a list");
  CHECK(after("{}", "b.a[1]=2") == "\"b.a[1]\": no such element; the length of the list is 0");
  CHECK(after("{a: []}", "a[x]=null") == "\"a[x]\": there is no such element to remove");
  CHECK(after("{a: []}", "a.x.v=1").ends_with("in brackets: [x]"));
  CHECK(after("{}", "a") == "\"a\": expected PATH=VALUE");
  CHECK(after("{}", "=1") == "\"=1\": expected PATH=VALUE");
  CHECK(after("{}", "") == "\"\": expected PATH=VALUE");
  CHECK(after("{}", "a..b=1") == "\"a..b=1\": expected a key at \".b=1\"");
  CHECK(after("{}", ".a=1") == "\".a=1\": expected a key at \".a=1\"");
  CHECK(after("{}", "a.=1") == "\"a.=1\": expected a key at \"=1\"");
  CHECK(after("{}", "a[x]=1").starts_with("an element with a name is a mapping"));
  CHECK(after("{}", "a[1=1") == "\"a[1=1\": expected [NAME], [INDEX] or [KEY=VALUE] at \"[1=1\"");
  CHECK(after("{}", "a[99999999999999999999]=1").find("expected [NAME]") != std::string::npos);
  std::string deep;  // as a tree it would be too much for any stack
  for (int i = 0; i < 100000; ++i) deep += "a.";
  CHECK(after("{}", deep + "a=1").ends_with("more than 200 components"));
  CHECK(after("{}", "a={b: 1").starts_with("value \"{b: 1\": expected"));
  CHECK(after("{}", "a=b: 1") ==
        "value \"b: 1\": expected a scalar, or a mapping or list in flow style");
}

TEST_CASE("a name selects an element, and a new name or the next index appends one") {
  CHECK(after("{a: [{name: x}, {name: y}]}", "a[y].v=2") ==
        R"({"a":[{"name":"x"},{"name":"y","v":2}]})");
  CHECK(after("{}", "a[x].b[y].v=2") == R"({"a":[{"name":"x","b":[{"name":"y","v":2}]}]})");
  CHECK(after("{}", "a[name=x]={v: 2}") == R"({"a":[{"name":"x","v":2}]})");
  CHECK(after("{a: [1]}", "a[1]=2") == R"({"a":[1,2]})");
  CHECK(after("{}", "a[x].v=null") == "{}");
}

TEST_CASE("set_path_below starts at its prefix, and what is set has no place") {
  Tree node = first_of("{kind: X}");
  REQUIRE(doc::set_path_below(node, {"spec"}, "processCounts.storage=5").has_value());
  CHECK(doc::emit_json(node) == R"({"kind":"X","spec":{"processCounts":{"storage":5}}})");
  CHECK(node.at({"spec", "processCounts", "storage"})->place() == Place{});
}

TEST_CASE("differences name leaves, removed ones last") {
  CHECK(shown(first_of("{a: 1, b: {c: 2, gone: 3}, l: [1, 2], s: 1}"),
              first_of("{b: {c: 5, d: {e: 6}}, l: [1, 3, {x: 4}], s: [1]}")) ==
        "b.c 2 5\nb.d.e - 6\nl[1] 2 3\nl[2].x - 4\ns 1 [1]\nb.gone 3 -\na 1 -\n");
  CHECK(shown(first_of("{a: {}, b: []}"), first_of("{a: {x.y: 1}, b: []}")) == "a.x\\.y - 1\n");
  CHECK(shown(first_of("{a: 1, b: 2}"), first_of("{b: 2, a: 1}")).empty());
  CHECK(shown(first_of("{a: x}"), first_of("{a: x, c: {}}")) == "c - {}\n");
}
