// SPDX-License-Identifier: BSD-2-Clause
// Replays what the real servers said about random configurations; see data/settings/README.md.
#include <doctest/doctest.h>

#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/toml.hpp"
#include "operators/rules/settings.hpp"
#include "support/test_files.hpp"

using namespace ballast;
using namespace ballast::operators;

namespace {

/// A line has the result of the server's check, that of a real start, and the TOML as a JSON
/// string. Returns the number of configurations that pass the check, that we reject, and that were
/// not run.
int replay(Server server, const char* version, const char* name) {
  const auto file = test::test_file("unit/operators/rules/settings_recorded/") + name;
  const std::string recording = read_file(file).value();
  const auto lines = split(recording, '\n');
  REQUIRE(lines.size() > 300);
  int unconfirmed = 0;
  for (const std::string_view line : std::span(lines).subspan(1, lines.size() - 2)) {
    INFO(std::string(line));
    const auto cells = split(line, '\t');
    const std::string toml = doc::parse_json(cells.at(2), name).value().front().text();
    const auto findings = compare_settings({server, version, doc::Tree::map()},
                                           {server, version, doc::parse_toml(toml).value()});
    const auto has = [&](Judgement judgement) {
      return contains(findings, judgement, &SettingFinding::judgement);
    };
    const bool is_rejected = has(Judgement::Rejected);
    if (cells[0] == "rejected") {
      CHECK(is_rejected);
    } else if (cells[1] == "starts") {
      CHECK(!is_rejected);
    } else if (cells[1] == "exits") {
      CHECK((is_rejected || has(Judgement::Sensitive)));
    } else if (is_rejected) {
      ++unconfirmed;
    }
    if (cells[0] == "unknown-name") CHECK(has(Judgement::Ignored));
  }
  return unconfirmed;
}

}  // namespace

TEST_CASE("the judgements agree with pd-server") {
  // A configuration that names another host was not started.
  CHECK(replay(Server::Pd, "v8.5.5", "pd.tsv") == 1);
}

TEST_CASE("the judgements agree with the configuration package of TiDB") {
  // That package does not parse the durations that tidb-server checks later in its start.
  CHECK(replay(Server::Tidb, "v8.5.0", "tidb.tsv") == 3);
}
