// SPDX-License-Identifier: BSD-2-Clause
#include "doc/toml.hpp"

#include <doctest/doctest.h>

#include <string>

#include "doc/edit.hpp"
#include "first_document.hpp"

using namespace ballast;

namespace {

std::string toml_after(std::string_view text, std::string_view assignment) {
  doc::Tree settings = doc::parse_toml(text).value();
  REQUIRE(doc::set_path(settings, assignment));
  return doc::edit_toml(text, settings).value();
}

std::string toml_repeated(std::string_view part, int count) {
  std::string text;
  while (count-- > 0) text += part;
  return text;
}

}  // namespace

TEST_CASE("an edit of TOML changes only the text of its setting") {
  const std::string before = "# note\nz = 1.10\nwhen = 1979-05-27 07:32:00Z\n\n[b]\n";
  const std::string after = "\n[a] # last\n'' = 0x10\n";
  const std::string size = "  \"\u00e9\" = 1 # one\n  size = 1_000  # bytes\n";
  const std::string text = before + size + after;
  CHECK(toml_after(text, "b.size=2.1") ==
        before + "  \"\u00e9\" = 1 # one\n  size = 2.1  # bytes\n" + after);
  CHECK(toml_after(text, "b.size=null") == before + "  \"\u00e9\" = 1 # one\n" + after);
  CHECK(toml_after(text, "b.new=x") == before + size + "  new = \"x\"\n" + after);
  CHECK(toml_after(text, "c.d.e=[1, 2]") == text + "\n[c.d]\ne = [ 1, 2 ]\n");
}

TEST_CASE("a new TOML key lands in its table, however that is written") {
  CHECK(toml_after("", "x=1") == "x = 1\n");
  CHECK(toml_after("[a]", "x=1") == "x = 1\n[a]\n");
  CHECK(toml_after("[a]\n[b]\n", "a.x=1") == "[a]\nx = 1\n[b]\n");
  CHECK(toml_after("k = 1\n[a.b]\n", "a.x=1") == "k = 1\n\n[a]\nx = 1\n[a.b]\n");
  CHECK(toml_after("a . b = 1\nc = 2\n", "a.x=1") == "a . b = 1\na . x = 1\nc = 2\n");
  CHECK(toml_after("a = {z = 1.10, b = 0o7}\n", "a.x=1") == "a = { z = 1.10, b = 0o7, x = 1 }\n");
  CHECK(toml_after("[[a]]\nd.e = 1\nk = 1\n[[a]]\n", "a[0].d.t.x=1") ==
        "[[a]]\nd.e = 1\nk = 1\n\n[a.d.t]\nx = 1\n[[a]]\n");
}

TEST_CASE("an edit of TOML can change the kind of a value") {
  CHECK(toml_after("[a]\nb = 1\n[a.c]\n[d]\n", "a=1") == "a = 1\n[d]\n");
  CHECK(toml_after("a = 1\n", "a={b: 2}") == "a = { b = 2 }\n");
  CHECK(toml_after("a = [\n 1, # one\n 2,\n]\n", "a[1]=x") == "a = [\n 1, # one\n \"x\",\n]\n");
}

TEST_CASE("TOML is written with short numbers and valid keys") {
  CHECK(doc::emit_toml(first_of(R"({t: {"a\nb": 1.1, "": 2.0}, l: [{k: "\x7f"}], n: null})")) ==
        "[t]\n\"\" = 2.0\n\"a\\nb\" = 1.1\n\n[[l]]\nk = \"\\u007f\"\n");
}

TEST_CASE("only the nesting of TOML is limited, and the limit is not a syntax error") {
  const std::string addresses = toml_repeated("10.0.0.1,", 700);
  CHECK(doc::parse_toml("a = \"" + addresses + "\" # " + toml_repeated(".", 700)));
  CHECK(doc::parse_toml("a = [" + toml_repeated("1.5, '10.0.0.1',", 700) + "]"));
  for (const std::string& text :
       {toml_repeated("a.", 100000) + "a = 1", "[" + toml_repeated("\",\".", 300) + "a]",
        "s = '''x''''\n" + toml_repeated("a.", 300) + "a = 1",
        "a = " + toml_repeated("[\n{b.c = ", 100)}) {
    CHECK(doc::is_limit_error(doc::parse_toml(text).error()));
  }
  CHECK_FALSE(doc::is_limit_error(doc::parse_toml("a = ").error()));
}
