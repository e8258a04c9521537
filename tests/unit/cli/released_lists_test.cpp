// SPDX-License-Identifier: BSD-2-Clause
// Hand-made options take lists as they did in 0.3.0, by name, and in 0.4.0, by Option::list.
#include <doctest/doctest.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>

#include "cli/options.hpp"

namespace {

using ballast::cli::ListKind;
using Uses = std::vector<std::string>;

/// The values that the option receives from a list in the file, and then "note" for each warning.
Uses received(const std::string& name, ListKind kind = ListKind::None) {
  Uses uses;
  ballast::cli::Option option;
  option.name = name;
  option.takes = ballast::cli::Takes::Value;
  option.list = kind;
  option.apply = [&uses](std::optional<std::string_view> value) {
    uses.emplace_back(value.value_or(""));
    return ballast::Status();
  };
  const std::string file = "released-lists-test.toml";
  std::ofstream(file) << "[hbal]\n" << name << " = ['a,b', 'c']\n";
  const auto parsed =
      ballast::cli::parse_command_line({"hbal", "", "", {}}, {option}, {"--config", file});
  std::remove(file.c_str());
  REQUIRE(parsed.has_value());
  uses.insert(uses.end(), parsed->notes.size(), "note");
  return uses;
}

}  // namespace

TEST_CASE("an option of 0.3.0 takes a list from the file because of its name") {
  CHECK(received("exclude-instances") == Uses{"a,b,c"});
  CHECK(received("set") == Uses{"a,b", "c"});
  CHECK(received("offline") == Uses{"a", "b", "c"});
}

TEST_CASE("an option of 0.3.0 takes a list from the environment because of its name") {
  ::setenv("BALLAST_RULES", "['x', 'y']", 1);
  CHECK(received("rules") == Uses{"x", "y"});
  ::unsetenv("BALLAST_RULES");
}

TEST_CASE("an option of 0.4.0 takes a list as it declares, whatever its name") {
  CHECK(received("racks", ListKind::Names) == Uses{"a", "b", "c"});
  CHECK(received("offline", ListKind::Joined) == Uses{"a,b,c"});
  CHECK(received("racks") == Uses{"a,b", "c", "note"});
}
