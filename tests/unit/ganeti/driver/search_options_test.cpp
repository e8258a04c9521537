// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <utility>

#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/option_tables.hpp"

namespace ballast::ganeti::cli {
namespace {

/// Applies one option to the settings; the error's message, or an empty text.
std::string apply(HbalSettings& settings, std::string_view name, std::string_view value) {
  for (const ballast::cli::Option& option : hbal_search_table(settings)) {
    if (option.name != name) continue;
    const Status status = option.apply(value);
    return status ? "" : status.error().message;
  }
  return "no such option";
}

Value recorded(const HbalSettings& settings) {
  return with_recorded(Value::map(), hbal_search_table, settings);
}

TEST_CASE("options of the search ask for it, other aims do not") {
  for (const auto& [name, value] :
       {std::pair("search-steps", "5"), std::pair("move-price", "0.5"), std::pair("max-steps", "9"),
        std::pair("max-data", "10g"), std::pair("max-time", "2h"), std::pair("seed", "7")}) {
    HbalSettings settings;
    CHECK(apply(settings, name, value) == "");
    CHECK(settings.request.aims_at<aim::LowerScore>());
    CHECK_FALSE(settings.has_other_aim());
  }
  for (const auto& [name, value] :
       {std::pair("make-room", "memory=1g"), std::pair("repair", ""),
        std::pair("only-above", "cpu=50%"), std::pair("only-storage", "drbd8/fast")}) {
    HbalSettings settings;
    CHECK(apply(settings, name, value) == "");
    CHECK_FALSE(settings.request.aims_at<aim::LowerScore>());
    CHECK(settings.has_other_aim());
  }
}

TEST_CASE("times with and without a unit") {
  HbalSettings settings;
  for (const auto& [text, seconds] :
       {std::pair("0", 0), std::pair("7200", 7200), std::pair("90m", 5400), std::pair("1.5h", 5400),
        std::pair("2d", 172800), std::pair("10s", 10)}) {
    CHECK(apply(settings, "max-time", text) == "");
    CHECK(settings.request.limits.window.seconds == seconds);
  }
  for (const std::string_view wrong : {"", "h", "-1", "-1h", "2w", "1h30", "1e13", "NaN"}) {
    CAPTURE(wrong);
    CHECK(apply(settings, "max-time", wrong).find("expected a time such as 7200, 90m or 2h") !=
          std::string::npos);
  }
}

TEST_CASE("amounts below nothing, shares above all and units without a key are refused") {
  HbalSettings settings;
  CHECK(apply(settings, "move-price", "-0.1") == "\"-0.1\": expected a number of at least 0");
  CHECK(apply(settings, "search-steps", "-1") == "\"-1\": expected a number of at least 0");
  CHECK(apply(settings, "max-per-node", "-1") == "\"-1\": expected a number of at least 0");
  CHECK(apply(settings, "stop-at", "101") == "\"101\": expected a percentage of at most 100");
  CHECK(apply(settings, "stop-at", "100") == "");
  CHECK(apply(settings, "stop-at", "80%") == "");
  for (const std::string_view wrong : {"", "drbd8", "/fast", "drbd8/"})
    CHECK(apply(settings, "only-storage", wrong).find("expected TYPE/KEY") != std::string::npos);
  CHECK(apply(settings, "only-storage", "drbd/a/b") == "");
  CHECK(*settings.tool.only_storage == StorageKey{"drbd8", "a/b"});
}

TEST_CASE("thresholds are told as they are read") {
  for (const std::string_view text : {"memory=80%", "memory=80%,cpu=75%", "disk=0.5%"}) {
    const auto read = parse_thresholds(text);
    REQUIRE(read);
    CHECK(to_string(*read) == text);
  }
  for (const std::string_view wrong :
       {"", "memory", "memory=", "ram=5%", "memory=80%,,", "cpu=-5%"}) {
    CAPTURE(wrong);
    CHECK_FALSE(parse_thresholds(wrong));
  }
}

TEST_CASE("a plan's document holds the options that are not at their defaults") {
  HbalSettings settings;
  CHECK(recorded(settings) == Value::map());
  apply(settings, "stop-at", "90");
  apply(settings, "since", "old.json");
  CHECK(*recorded(settings).find("stop-at") == Value(90.0));
  CHECK(*recorded(settings).find("since") == text_list({"old.json"}));
  CHECK(recorded(settings).find("search") == nullptr);
  apply(settings, "max-data", "1g");
  CHECK(*recorded(settings).find("search") == Value(10.0));
  CHECK(*recorded(settings).find("max-data") == Value(1024));
}

}  // namespace
}  // namespace ballast::ganeti::cli
