// SPDX-License-Identifier: BSD-2-Clause
#include "doc/repeated_keys.hpp"

#include <doctest/doctest.h>

#include "doc/tree.hpp"

TEST_CASE("drop_repeated_keys keeps the last value of a key, in its line") {
  const auto check = [](std::string text, std::string_view expected, std::size_t count) {
    CAPTURE(text);
    const std::size_t size = text.size();
    CHECK(ballast::doc::drop_repeated_keys(text, "f").size() == count);
    CHECK(text.size() == size);
    const auto read = ballast::doc::parse_documents(text, "f");
    REQUIRE(read.has_value());
    CHECK((*read == *ballast::doc::parse_documents(expected, "f")));
  };
  check("a: 1\nb: 2\n", "{a: 1, b: 2}", 0);
  check("a: 1\nb: é\na: 3\n", "{b: é, a: 3}", 1);
  check("- a: {x: 1, x: 2}\n  a: [{y: 1, y: 2, y: 3}]\n", "- {a: [{y: 3}]}", 4);
  check("é: |\n  text\né: 2\n---\nb: 1\nb:\n", "é: 2\n---\nb:\n", 2);
  check(R"({"a": 1, "a": 2})", R"({"a": 2})", 1);
}

TEST_CASE("drop_repeated_keys leaves text that has another error") {
  for (const std::string_view broken :
       {"a: 1\na: 2\nb: [\n", "a: &x 1\na: *x\n", "{a: 1, a: 2}\n,"}) {
    std::string text(broken);
    CHECK(ballast::doc::drop_repeated_keys(text, "f").empty());
    CHECK(text == broken);
  }
}
