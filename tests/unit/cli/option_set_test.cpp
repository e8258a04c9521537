// SPDX-License-Identifier: BSD-2-Clause
#include "cli/option_table.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <fstream>

using namespace ballast;
using namespace ballast::cli;

namespace {

/// A tool with two subcommands, and a site's file of its own.
struct Site {
  std::vector<std::string> log;
  std::vector<Option> options;
  Usage usage{"hfdb", "", "", {}, {{"plan", "plans"}, {"drain", "drains"}}};
  std::string file = "site-options-test.toml";

  Site() {
    const auto logged = [this](std::string name) {
      return [this, name](std::string_view value) -> Status {
        if (value == "bad") return fail("\"bad\": expected something good");
        log.push_back(name + "=" + std::string(value));
        return {};
      };
    };
    options = {value_option("rate", "MIB", "float", "rate", logged("rate")),
               value_option("set", "PATH", "none", "set", logged("set")),
               flag_option("json", "json", [this] { log.emplace_back("json"); }),
               value_option("format", "WORD", "none", "f", logged("format")).excluding({"json"}),
               value_option("node", "NAME", "none", "node", logged("node")),
               value_option("parallel", "N", "integer", "n", logged("parallel")).needing("rate")};
    options[1].list = ListKind::Repeated;
    options[4].commands = {"drain"};
    ::setenv("BALLAST_CONFIG", file.c_str(), 1);
    write("");
  }
  ~Site() {
    std::remove(file.c_str());
    ::unsetenv("BALLAST_CONFIG");
    ::unsetenv("BALLAST_RATE");
  }
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;

  void write(const std::string& text) const { std::ofstream(file) << text; }

  std::string error(const std::vector<std::string>& words) {
    log.clear();
    const auto parsed = parse_command_line(usage, options, words);
    return parsed ? "" : parsed.error().message;
  }
};

using Log = std::vector<std::string>;

}  // namespace

TEST_CASE_FIXTURE(Site, "the command line counts before the environment, that before the file") {
  write("# ours\n[hfdb]\nrate = 1\nset = [\"a b\", c]\njson = true\n[hbal]\nmax-cpu = 3\n");
  CHECK(error({"plan"}).empty());
  CHECK(log == Log{"rate=1", "set=a b", "set=c", "json"});
  ::setenv("BALLAST_RATE", "2", 1);
  CHECK(error({"plan"}).empty());
  CHECK(log == Log{"rate=2", "set=a b", "set=c", "json"});
  CHECK(error({"plan", "--rate=3", "--set", "-x=1"}).empty());
  CHECK(log == Log{"json", "rate=3", "set=-x=1"});
}

TEST_CASE_FIXTURE(Site, "the file is TOML") {
  const auto read = [this](const std::string& text) {
    write(text);
    CHECK(error({"plan"}).empty());
    return log;
  };
  CHECK(read("[hfdb]\nset = \"a#b\" # c\n") == Log{"set=a#b"});
  const std::string escapes = R"(hfdb.set = ["\"a\"\t\u00e9", 'b\n'])";
  CHECK(read(escapes) == Log{"set=\"a\"\t\xC3\xA9", "set=b\\n"});
  CHECK(read("[hfdb]\nset = [ # [1]\n  'a]',\n  'b',\n]\njson = true\n") ==
        Log{"set=a]", "set=b", "json"});
  CHECK(read("[hfdb]\nset = '''\na = 1\n[b]'''\n") == Log{"set=a = 1\n[b]"});
  CHECK(read("hfdb = {rate = 2}\n") == Log{"rate=2"});
  CHECK(read("[hfdb]\nset = []\n").empty());
  CHECK(read("[hfdb]\rrate = 2\r") == Log{"rate=2"});
  options.push_back(integer_option("most", "N", "at most", 1, 9999,
                                   [this](std::int64_t n) { log.push_back(std::to_string(n)); }));
  CHECK(read("[hfdb]\nmost = 1_000\n") == Log{"1000"});
  CHECK(read("[hfdb]\nmost = 0x10\n") == Log{"16"});
}

TEST_CASE_FIXTURE(Site, "files of earlier releases keep their meaning") {
  const auto read = [this](const std::string& lines) {
    write("; caf\xE9\n[hfdb]\n[hbal]\nluxi\n[[hfdb]] # caf\xE9\n" + lines + "\n");
    CHECK(error({"plan"}).empty());
    return log;
  };
  CHECK(read("set = a.b=1 # c\njson") == Log{"set=a.b=1", "json"});
  CHECK(read("set = a, \"b c\"") == Log{"set=a", "set=b c"});
  CHECK(read("set = a 'b'") == Log{"set=a", "set=b"});
  CHECK(read("set = [a[0]=1, b[1]]") == Log{"set=a[0]=1", "set=b[1]"});
  CHECK(read("set = \"a\\.b=1\"") == Log{"set=a\\.b=1"});
  CHECK(read("set = ['\xC3\xA9', 1.10, 0x1F,\n  2024_01]") ==
        Log{"set=\xC3\xA9", "set=1.10", "set=0x1F", "set=2024_01"});
  CHECK(read("set = 2026-01-02T03:04:05Z") == Log{"set=2026-01-02T03:04:05Z"});
  CHECK(read("rate = 007\nset = [\n'a#b']") == Log{"rate=007", "set=a#b"});
}

TEST_CASE_FIXTURE(Site, "a list for an option that takes one value gives a warning") {
  write("[hfdb]\nrate = [1, 2]\nset = ['a', 'b']\n");
  const auto parsed = parse_command_line(usage, options, {"plan"});
  REQUIRE(parsed);
  REQUIRE(parsed->notes.size() == 1);
  CHECK(parsed->notes.front().starts_with(file + ":2:1: rate takes one value, so only \"2\""));
}

TEST_CASE_FIXTURE(Site, "what the command line contradicts in the file is left out") {
  write("[hfdb]\njson = true\n");
  CHECK(error({"plan", "--format=text"}).empty());
  CHECK(log == Log{"format=text"});
}

TEST_CASE_FIXTURE(Site, "a flag may be switched off in the file; other words are refused") {
  write("[hfdb]\njson = false\n");
  CHECK(error({"plan"}).empty());
  CHECK(log.empty());
  write("[hfdb]\n  json = maybe\n");
  CHECK(error({"plan"}) == "hfdb: site-options-test.toml:2:3: \"maybe\": expected true or false\n");
}

TEST_CASE_FIXTURE(Site, "an option without a long name goes by its letter") {
  Option saves = value_option("", "FILE", "file", "save", [this](std::string_view value) -> Status {
    log.push_back("S=" + std::string(value));
    return {};
  });
  saves.letter = 'S';
  options.push_back(saves);
  write("[hfdb]\nS = out\n");
  CHECK(error({"plan"}).empty());
  CHECK(log == Log{"S=out"});
}

TEST_CASE_FIXTURE(Site, "an option of another subcommand in the file is no error") {
  write("[hfdb]\nnode = n1\n");
  CHECK(error({"plan"}).empty());
  CHECK(log.empty());
  CHECK(error({"drain"}).empty());
  CHECK(log == Log{"node=n1"});
}

TEST_CASE_FIXTURE(Site, "errors of the file have a place") {
  write("[hfdb]\n\nrata = 1\n");
  CHECK(error({"plan"}) ==
        "hfdb: site-options-test.toml:3:1: \"rata\": hfdb has no such option; did you mean "
        "\"rate\"?\n");
  write("[hfbd]\nrate = 1\n");
  CHECK(error({"plan"}) ==
        "hfdb: site-options-test.toml:1:1: [hfbd]: expected the name of a tool; did you mean "
        "\"hfdb\"?\n");
  write("rate = 1\n");
  CHECK(error({"plan"}) ==
        "hfdb: site-options-test.toml:1:1: \"rate\": expected a section such as [hfdb] before "
        "it\n");
  write("[hfdb]\nrate = bad\n");
  CHECK(error({"plan"}) == "hfdb: site-options-test.toml:2:1: \"bad\": expected something good\n");
}

TEST_CASE_FIXTURE(Site, "whatever the file holds, its errors have a line and a column") {
  const auto told = [this](const std::string& text) {
    write(text);
    const std::string error = this->error({"plan"});
    CHECK(error.find('\n') == error.size() - 1);
    const std::string head = "hfdb: site-options-test.toml:";
    REQUIRE(error.starts_with(head));
    return error.substr(head.size(), error.size() - head.size() - 1);
  };
  CHECK(told("[hfdb]\nrate = 1\n[hbal]\n[hfdb]\nrate = 2\n") ==
        "5:1: \"rate\": the option is set twice, first on line 2");
  CHECK(told("[hfdb]\nhfdb.rate = 1\n").starts_with("2:1: [hfdb.hfdb]: hfdb has no such sub"));
  CHECK(told("hfdb.rata = 1\n") ==
        "1:1: \"rata\": hfdb has no such option; did you mean \"rate\"?");
  CHECK(told("[hfdb]\n\"rata\" = 1\n") ==
        "2:1: \"rata\": hfdb has no such option; did you mean \"rate\"?");
  CHECK(told("# ours\r[hfdb]\rrata = 1\r").starts_with("3:1: \"rata\""));
  CHECK(told("\xEF\xBB\xBF[ hfdb ] # ours\r\nrata = 1\r\n").starts_with("2:1: \"rata\""));
  CHECK(told("[hfdb\nrate = 1\n") == "1:1: [hfdb: expected ] after it");
  CHECK(told("[hbal.plan]\nrate = 1\n").starts_with("1:1: [hbal.plan]: expected the name of a"));
  CHECK(told("[default]\nrate = 1\n").starts_with("1:1: [default]: expected the name of a"));
  CHECK(told("[hfdb]\nset = \"a\n") ==
        "2:1: \"set\": \"\\\"a\": expected a closing quotation mark");
  CHECK(told("[hfdb]\nset = [a,\n") == "2:1: \"set\": \"[a,\": expected a closing ]");
  CHECK(told("[hfdb]\nset = [\n 'a'\n 'b',\n]\n").starts_with("4:2: "));
  CHECK(told("[hfdb]\nset = {a = 1}\n").starts_with("2:1: \"set\": expected text"));
  CHECK(told("[hfdb]\nset = [['a']]\n").starts_with("2:1: \"set\": expected text"));
  CHECK(told("[hfdb]\n = 3\n") == "2:2: expected the name of an option before =");
  CHECK(told("[hfdb]\n++ = 3\n").starts_with("2:1: \"++\": hfdb has no such option"));
  CHECK(told("{\"hfdb\": {\"rate\": 1}}\n").starts_with("1:1: "));
  CHECK(told("hfdb:\n  rate: 1\n").starts_with("1:1: "));
}

TEST_CASE_FIXTURE(Site, "the range of a whole number is told in the help and held everywhere") {
  options.push_back(integer_option("most", "N", "at most", 2, 9, [this](std::int64_t n) {
    log.push_back("most=" + std::to_string(n));
  }));
  options.push_back(integer_option("any", "N", "any", 1, std::int64_t{1} << 40, [](auto) {}));
  const std::string help = help_text(usage, options);
  CHECK(help.find("at most, from 2 to 9\n") != std::string::npos);
  CHECK(help.find("any, at least 1\n") != std::string::npos);
  CHECK(error({"plan", "--most=10"}) ==
        "hfdb: option --most: \"10\": expected a number from 2 to 9\n");
  write("[hfdb]\nmost = 1\n");
  CHECK(error({"plan"}) ==
        "hfdb: site-options-test.toml:2:1: \"1\": expected a number from 2 to 9\n");
}

TEST_CASE_FIXTURE(Site, "a file that cannot be read is named") {
  ::setenv("BALLAST_CONFIG", "no-such-file.toml", 1);
  CHECK(error({"plan"}).starts_with("hfdb: no-such-file.toml: "));
  CHECK(error({"plan", "--config=."}).starts_with("hfdb: .: "));
}

TEST_CASE_FIXTURE(Site, "what does not go together, and what is missing") {
  CHECK(error({"plan", "--json", "--format=text"}) == "hfdb: --json excludes --format\n");
  CHECK(error({"plan", "--parallel=2"}) == "hfdb: --parallel requires --rate\n");
  CHECK(error({"plan", "--node=n"}) ==
        "hfdb: --node belongs to hfdb drain; run hfdb drain instead\n");
}

TEST_CASE_FIXTURE(Site, "a subcommand has a help and a completion of its own") {
  const std::string all = help_text(usage, options);
  CHECK(all.find("Subcommands:\n  plan   plans\n  drain  drains\n") != std::string::npos);
  CHECK(all.find("drain: node") != std::string::npos);
  const std::string plan = help_text(usage, options, "plan");
  CHECK(plan.find("Usage: hfdb plan [OPTION...]\nplans\n") != std::string::npos);
  CHECK(plan.find("--node") == std::string::npos);
  CHECK(completion_text(usage, options, "", "plan").find("--node") == std::string::npos);
  CHECK(completion_text(usage, options).ends_with("choices=plan,drain 1 1\n"));
}
