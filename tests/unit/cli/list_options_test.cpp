// SPDX-License-Identifier: BSD-2-Clause
// How a list in the configuration file or the environment reaches an option.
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
  const std::string file = "list-options-test.toml";
  std::ofstream(file) << "[hbal]\n" << name << " = ['a,b', 'c']\n";
  const auto parsed =
      ballast::cli::parse_command_line({"hbal", "", "", {}}, {option}, {"--config", file});
  std::remove(file.c_str());
  REQUIRE(parsed.has_value());
  uses.insert(uses.end(), parsed->notes.size(), "note");
  return uses;
}

}  // namespace

TEST_CASE("an option takes a list from the file as it declares") {
  CHECK(received("racks", ListKind::Joined) == Uses{"a,b,c"});
  CHECK(received("racks", ListKind::Repeated) == Uses{"a,b", "c"});
  CHECK(received("racks", ListKind::Names) == Uses{"a", "b", "c"});
  CHECK(received("racks") == Uses{"a,b", "c", "note"});
}

TEST_CASE("an option takes a list from the environment") {
  ::setenv("BALLAST_RACKS", "['x', 'y']", 1);
  CHECK(received("racks", ListKind::Repeated) == Uses{"x", "y"});
  ::unsetenv("BALLAST_RACKS");
}
