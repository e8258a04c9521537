// SPDX-License-Identifier: BSD-2-Clause
#include "core/input.hpp"

#include <doctest/doctest.h>

#include <string>

namespace {

std::string decoded(std::string bytes) {
  const auto text = ballast::decode_input(std::move(bytes), 1000);
  return text ? *text : "error: " + text.error();
}

}  // namespace

TEST_CASE("UTF-16 characters of every length become UTF-8") {
  using namespace std::string_literals;
  CHECK(decoded("\xff\xfe\x61\x00\xe9\x00\xac\x20\x3d\xd8\x00\xde"s) == "a\u00e9\u20ac\U0001F600");
  CHECK(decoded("\xfe\xff\x00\x61\xd8\x3d\xde\x00"s) == "a\U0001F600");
  constexpr std::string_view kError = "error: line 1, column 2: the file is not UTF-8 text";
  CHECK(decoded("\xff\xfe\x61\x00\x3d\xd8"s).starts_with(kError));
  CHECK(decoded("\xff\xfe\x61\x00\x62"s).starts_with(kError));
}

TEST_CASE("only carriage returns that end a line are dropped") {
  CHECK(decoded("a\r\nb\rc\r\r\n\nd\r") == "a\nb\rc\n\nd\r");
}

TEST_CASE("concatenated files lose the byte order mark of each") {
  CHECK(decoded("\uFEFFa\n\uFEFFb \uFEFF\n") == "a\nb \uFEFF\n");
}
