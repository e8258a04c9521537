// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/backend/json.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace ballast;
using namespace ballast::ganeti;

namespace {

std::string problem(std::string_view text) {
  const auto document = json::Document::parse(text);
  return document ? "none" : json::with_position(document.error());
}

/// What the conversion makes of the one element of a list.
template <class Convert>
auto converted(const std::string& text, Convert convert) {
  const auto document = json::Document::parse("[" + text + "]");
  REQUIRE(document);
  return convert((*document)->root().first());
}

}  // namespace

TEST_CASE("json syntax errors have a position") {
  CHECK(problem(" {}\n") == "none");
  CHECK(problem("").starts_with("line 1, column 1: invalid JSON: "));
  CHECK(problem("{} {}") ==
        "line 1, column 4: invalid JSON: expected the end of the text after one value");
  CHECK(problem("[1,\n]").starts_with("line 2, column 1: invalid JSON: "));
  CHECK(problem("[\"\xff\"]").starts_with("line 1, column 3: invalid JSON: "));
  CHECK(problem("[1e400]") == "line 1, column 6: invalid JSON: the number is too large");
  CHECK(problem(std::string(1'000'001, '[')) ==
        "line 1, column 1000001: nested more than 1000000 deep");
}

TEST_CASE("json integers are rounded half to even, modulo 2^64") {
  const auto integer = [](const std::string& text) { return *converted(text, json::to_int); };
  CHECK(integer("2.5") == 2);
  CHECK(integer("3.5") == 4);
  CHECK(integer("-2.5") == -2);
  CHECK(integer("2.5000001") == 3);
  CHECK(integer("1.5e3") == 1500);
  CHECK(integer("5e-1") == 0);
  CHECK(integer("0.05") == 0);
  CHECK(integer("99999999999999999999") == 7766279631452241919);
  CHECK(integer("1e300") == 0);
  CHECK(!converted("\"1\"", json::to_int));
}

TEST_CASE("json doubles") {
  const auto real = [](const std::string& text) { return *converted(text, json::to_double); };
  CHECK(real("1e-400") == 0);
  CHECK(!std::signbit(real("-0")));
  CHECK(real("0.1") == 0.1);
}

TEST_CASE("json members: the first of a name counts, null is absent where a key is optional") {
  const auto document =
      json::Document::parse(R"({"a": 1, "b": null, "a": 2, "c\u0041": [1, {"x": []}]})");
  REQUIRE(document);
  const json::Value root = (*document)->root();
  CHECK(*json::to_int(root.member("a")) == 1);
  CHECK(json::optional(root, "b").is_missing());
  CHECK(json::shown_keys(root) == R"(["a","b","a","cA"])");
  CHECK(json::pretty(root.member("cA")) == R"([1, {"x": []}])");
  CHECK(json::required(root, "z").error().message ==
        R"(key 'z' not found, object contains only ["a","b","a","cA"])");
}

TEST_CASE("json strings: lists of characters are strings, too") {
  CHECK(*converted(R"(["a","\u00e9"])", json::to_string) == "a\xc3\xa9");
  CHECK(*converted(R"("\ud83d\ude00")", json::to_string) == "\U0001F600");
  CHECK(*converted("[]", json::to_string) == "");
  CHECK(converted(R"(["ab"])", json::to_string).error().message == "Unable to read Char");
}
