// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/option_tables.hpp"

#include "core/contains.hpp"
#include "ganeti/cli/hail.hpp"
#include "ganeti/cli/hcheck.hpp"
#include "ganeti/cli/hspace.hpp"
#include "ganeti/cli/maintenance.hpp"
#include "ganeti/cli/plan_check.hpp"
#include "ganeti/driver/hbal.hpp"
#include "support/test_files.hpp"

#include <doctest/doctest.h>

#include <array>
#include <set>
#include <string>
#include <type_traits>

namespace ballast::ganeti::cli {
namespace {

std::string existing_file() { return ballast::test::test_file("README.md"); }

static_assert(std::is_constructible_v<Option, const char*, const char*, std::string_view, InPlan,
                                      Option, const char*>);
static_assert(!std::is_constructible_v<Option, const char*, const char*, std::string_view, Option,
                                       const char*>,
              "a row must say what plans do with its option");
static_assert(
    !std::is_constructible_v<Option, ballast::cli::Option, const char*, std::string_view>);

constexpr auto kGanetiTools = std::to_array<std::string_view>(
    {"hail", "hbal", "hcheck", "hinfo", "hroller", "hscan", "hspace", "hsqueeze"});

struct AllTables {
  HailSettings hail;
  HbalSettings hbal;
  HcheckSettings hcheck;
  HrollerSettings hroller;
  HscanSettings hscan;
  HspaceSettings hspace;
  HsqueezeSettings hsqueeze;
  PlanWish files;
  OptionTable own = ballast::cli::joined_tables(
      {hail_table(hail), hail_file_table(files), hbal_table(hbal), hbal_search_table(hbal),
       hcheck_table(hcheck), hroller_table(hroller), hscan_table(hscan), hspace_table(hspace),
       hsqueeze_table(hsqueeze)});
  OptionTable all = ballast::cli::joined_tables({shared_table(hbal), own});
};

TEST_CASE_FIXTURE(AllTables, "every row names known tools, and a recorded row has a value") {
  for (const Option& row : all) {
    CAPTURE(row.id);
    for (const std::string_view word : split(row.tools, ' ')) {
      CHECK((contains(kGanetiTools, word.substr(0, word.find(':'))) || word == "hplan" ||
             word == "diff"));
    }
    CHECK((row.in_plan == InPlan::No || row.value || row.second_value));
  }
}

TEST_CASE_FIXTURE(AllTables, "only shared rows are reapplied, because hplan reads no others") {
  for (const Option& row : own) {
    CAPTURE(row.id);
    CHECK((row.in_plan == InPlan::No || row.in_plan == InPlan::Recorded));
  }
}

TEST_CASE_FIXTURE(AllTables, "a tool has each name once, and the positions of htools have no gap") {
  for (const std::string_view tool : kGanetiTools) {
    std::set<std::string> names;
    std::multiset<int> positions;
    for (const Option& row : all) {
      CAPTURE(row.id);
      if (row.is_for(tool)) CHECK(names.insert(row.name).second);
      if (const auto position = row.htools_position(tool)) positions.insert(*position);
    }
    int expected = 0;
    for (const int position : positions) CHECK(position == ++expected);
  }
}

Settings reapplied_from(Value options, Settings given = {}) {
  ballast::cli::Streams streams;
  streams.hold();
  Output output(streams, "hplan", "hplan", Format::Text);
  plan::Plan plan;
  plan.options = std::move(options);
  return with_recorded_options(plan, std::move(given), output);
}

TEST_CASE("a plan file cannot choose a host or a file to write") {
  Settings unused;
  for (const Value& value : {Value(true), Value("yes"), Value(existing_file())}) {
    Value options = Value::map();
    Value rules = Value::list();
    for (const Option& row : shared_table(unused)) {
      if (row.name == "mond-data") continue;
      options.set(row.name, value);
      rules.push("--" + row.name + " " + existing_file());
    }
    const Settings settings = reapplied_from(options.set(kOwnRulesKey, rules));
    const OutputSettings& out = settings.output;
    CHECK(settings.source.rapi_address.empty());
    CHECK_FALSE((settings.source.luxi_socket || settings.source.query_storage));
    CHECK_FALSE((settings.load.monitoring || settings.execute));
    CHECK_FALSE((out.output_file || out.plan_file || out.report_file || out.metrics_file ||
                 out.save_file || out.commands_file));
  }
}

TEST_CASE("--mond is reapplied only with a file that still exists") {
  Value options = Value::map().set("mond", true);
  CHECK(reapplied_from(options.set("mond-data", existing_file())).load.monitoring);
  CHECK_FALSE(reapplied_from(options.set("mond-data", "no/such/file")).load.monitoring);
}

TEST_CASE("an option of hplan replaces the recorded one even with its default value") {
  const Value options = Value::map().set("static-kvm-node-memory", 0);
  CHECK(reapplied_from(options).load.static_kvm_memory == 0);
  Settings given;
  for (const ballast::cli::Option& option : hplan_options(given)) {
    if (option.name == "static-kvm-node-memory") CHECK(option.apply("4096").has_value());
  }
  CHECK(reapplied_from(options, given).load.static_kvm_memory == 4096);
}

}  // namespace
}  // namespace ballast::ganeti::cli
