// SPDX-License-Identifier: BSD-2-Clause
// The invariants of data/settings, on which the library relies.
#include <doctest/doctest.h>

#include <algorithm>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "operators/rules/reading.hpp"
#include "operators/rules/relations.hpp"

using namespace ballast;
using namespace ballast::operators;
using namespace ballast::operators::server_settings;

namespace {

constexpr std::array kServers{Server::Fdbserver, Server::Pd, Server::Tikv, Server::Tidb};
constexpr std::string_view kNumberTypes = "i32 i64 u8 u16 u32 u64 float size duration";

bool is_one_of(std::string_view word, std::string_view words) {
  return contains(split(words, ' '), word);
}

bool is_number(Server server, std::string_view type, std::string_view cell) {
  const auto meaning = meaning_of(server, type, cell);
  return meaning && std::holds_alternative<double>(*meaning);
}

void check_vocabulary(Server server, const SettingRow& row) {
  const std::string_view type = row.type.substr(row.type.starts_with("[]") ? 2 : 0);
  CHECK((is_one_of(type, kNumberTypes) ||
         is_one_of(type, "bool string word label label-value url flag table any")));
  CHECK(is_one_of(
      row.role, "tuning storage durability identity ports security behaviour testing none fatal"));
  for (const std::string_view trait : split(row.traits, ' ')) {
    if (trait.starts_with("advised=")) {
      CHECK(advised_value(server, row) > 0);
      continue;
    }
    CHECK(is_one_of(trait,
                    "alias any-case any-number bare-h bare-mb bare-mib bare-ms bare-ns bare-s "
                    "capacity deprecated lenient minor "
                    "needs-point percent quoted seven-items zero-is-default zero-is-usual"));
  }
  if (row.has("alias")) CHECK(!rows_named(server, row.successor).empty());
}

void check_values(Server server, const SettingRow& row) {
  for (const std::string_view term : split(row.allowed, ' ')) {
    const std::string_view bound = trimmed(term, "<>=!");
    if (bound != term) CHECK(is_number(server, row.type, bound));
  }
  const std::string_view fallback = trimmed(row.fallback, "~");
  if (fallback.empty() || allowed_word(row, fallback)) return;
  if (is_one_of(row.type, kNumberTypes)) CHECK(is_number(server, row.type, fallback));
  if (row.type == "bool") CHECK(is_one_of(fallback, "true false"));
  if (row.type == "string") CHECK(row.allowed.empty());
}

/// Empty for a literal.
std::string_view operand_type(Server server, std::string_view word) {
  if (is_one_of(word, "$cpu $cores $memory $open-files $descriptors")) return "float";
  if (word == "$original") return "bool";
  const auto rows = rows_named(server, word.substr(word.starts_with("old:") ? 4 : 0));
  return rows.empty() ? "" : rows.front().type;
}

void check_clause(Server server, std::string_view text) {
  auto words = split(trimmed(text), ' ');
  if (words.at(0) == "not") words.erase(words.begin());
  if (words.at(0) == "set" && words.at(1).ends_with(".*")) {
    CHECK(Catalogue(server, "latest").has_table(trimmed(words[1], ".*")));
    return;
  }
  const std::string_view type = operand_type(server, words.at(words.at(0) == "set" ? 1 : 0));
  REQUIRE(!type.empty());
  for (std::size_t i = 1; words[0] != "set" && i < words.size(); i += 2) {
    CHECK(is_one_of(words[i], i == 1 ? "= != < <= > >= in under" : "* / + - min max"));
    const std::string_view word = words.at(i + 1);
    if (!is_one_of(type, kNumberTypes)) {
      CHECK(words.size() == 3);
    } else if (!is_one_of(operand_type(server, word), kNumberTypes)) {
      CHECK((is_number(server, type, word) || is_number(server, "float", word)));
    }
  }
}

}  // namespace

TEST_CASE("each row of settings has known words, and values of its own type") {
  for (const Server server : kServers) {
    CHECK(std::ranges::is_sorted(setting_rows(server), {}, &SettingRow::name));
    for (const SettingRow& row : setting_rows(server)) {
      INFO(std::string(row.name));
      check_vocabulary(server, row);
      check_values(server, row);
    }
  }
}

TEST_CASE("a release has at most one row for a name") {
  for (const Server server : kServers) {
    for (const SettingRow& row : setting_rows(server)) {
      INFO(std::string(row.name));
      for (const std::string_view span : split(row.releases, ' ')) {
        const Release start = release_of(span.substr(0, span.find(".."))).value_or(Release{});
        CHECK(std::ranges::count_if(rows_named(server, row.name), [&](const SettingRow& other) {
                return is_within(start, other.releases);
              }) == 1);
      }
    }
  }
}

TEST_CASE("each relation compares settings of its server with values of their type") {
  std::vector rows(relation_rows().begin(), relation_rows().end());
  rows.insert(rows.end(), default_rows().begin(), default_rows().end());
  for (const RelationRow& row : rows) {
    INFO(std::string(row.requirement));
    const auto* server = std::ranges::find(kServers, row.server,
                                           [](Server one) { return lower_case(server_name(one)); });
    REQUIRE(server != kServers.end());
    check_clause(*server, row.requirement);
    for (const std::string_view condition : split(row.conditions, ','))
      check_clause(*server, condition);
  }
}

TEST_CASE("the defaults of each series meet all relations") {
  for (const Server server : kServers) {
    for (const SeriesRow& series : series_rows(server)) {
      const std::string version = release_text(series.newest);
      INFO(version);
      // No fault is inherited from an unknown release.
      for (const std::int64_t cores : {0, 1, 6, 64}) {
        for (const SettingFinding& found : compare_settings(
                 {server, "latest", {}}, {server, version, {}, cores * 1000, cores << 32})) {
          CHECK(found.name == "rocksdb.max-open-files");
          CHECK(found.judgement == Judgement::Unknown);
        }
      }
    }
  }
}

TEST_CASE("every relation can be evaluated for every release that it covers") {
  for (const Server server : kServers) {
    for (const SeriesRow& series : series_rows(server)) {
      for (Release release = series.newest; release[2] >= 0; --release[2]) {
        Configuration empty{server, release_text(release), {}};
        empty.mounts.emplace();
        for (const std::string_view name : missing_defaults(read_configuration(empty)))
          FAIL_CHECK(empty.version, " has no value for ", std::string(name));
      }
    }
  }
}

TEST_CASE("an upgrade with the default settings leaves no relation open") {
  for (const Server server : kServers) {
    for (const SeriesRow& series : series_rows(server)) {
      const auto at = [&](const SeriesRow& row) {
        return Configuration{server, release_text(row.newest), doc::Tree::map()};
      };
      INFO(at(series).version);
      CHECK(compare_settings(at(series_rows(server).front()), at(series)).empty());
      CHECK(compare_settings(at(series), at(series_rows(server).back())).empty());
    }
  }
}

TEST_CASE("each series can be reached from its earlier stop") {
  for (const Server server : kServers) {
    CHECK(std::ranges::is_sorted(series_rows(server), {}, &SeriesRow::newest));
    for (const SeriesRow& row : series_rows(server)) {
      CHECK(row.via < Release{row.newest[0], row.newest[1], 0});
      CHECK(is_within(row.via, row.from));
    }
  }
}
