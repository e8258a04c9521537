// SPDX-License-Identifier: BSD-2-Clause
// The tables of the settings of each server and release.
#include "operators/rules/catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cctype>
#include <vector>

#include "core/collect.hpp"
#include "core/embedded.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"

namespace ballast::operators::server_settings {
namespace {

/// No name in the tables is this long, and the edit distance takes quadratic time.
constexpr std::size_t kLongestName = 120;

std::string_view last_key(std::string_view path) { return path.substr(path.rfind('.') + 1); }

/// Whether the names differ only in letter case, and in hyphens for underscores.
bool is_spelling_of(std::string_view name, std::string_view known) {
  const auto folded = [](unsigned char c) { return c == '-' ? '_' : std::tolower(c); };
  return std::ranges::equal(name, known, {}, folded, folded);
}

}  // namespace

Catalogue::Catalogue(Server server, std::string_view tag)
    : server_(server), tag_(tag), release_(series_rows(server).back().newest) {
  const auto release = release_of(tag);
  if (!release) {
    doubt_ = fmt::format("the tag \"{}\" is not a version, so the settings of {} are unknown", tag,
                         name());
  } else if (const SeriesRow* series = series_of(server, *release)) {
    release_ = *release;
    is_later_patch_ = *release > series->newest;
  } else {
    doubt_ = fmt::format("the settings of {} {} are unknown", name(), series_text(*release));
  }
}

bool Catalogue::is_series_of(const Catalogue& other) const {
  const auto own = release_of(tag_);
  const auto others = release_of(other.tag_);
  return own && others ? is_same_series(*own, *others) : tag_ == other.tag_;
}

std::string Catalogue::title() const {
  return fmt::format("{} {}", name(), release_text(release_));
}

const SettingRow* Catalogue::find(std::string_view name) const {
  const Release known = std::min(release_, series_of(server_, release_)->newest);
  const auto rows = rows_named(server_, name);
  return find_where(rows, [&](const SettingRow& row) { return is_within(known, row.releases); });
}

bool Catalogue::has_table(std::string_view path) const {
  const std::string prefix = fmt::format("{}.", path);
  const auto rows = setting_rows(server_);
  for (auto row = std::ranges::lower_bound(rows, prefix, {}, &SettingRow::name);
       row != rows.end() && row->name.starts_with(prefix); ++row) {
    if (find(row->name) != nullptr) return true;
  }
  return false;
}

std::optional<Catalogue::Correction> Catalogue::correction(std::string_view name) const {
  if (name.size() > kLongestName) return std::nullopt;
  // The cheap tests come first, because a configuration can have many unknown names.
  const auto names_where = [&](const auto& is_similar) {
    return filtered(
        setting_rows(server_),
        [&](const SettingRow& row) {
          return is_similar(row.name) && row.role != "none" && row.role != "fatal" &&
                 find(row.name) == &row;
        },
        &SettingRow::name);
  };
  const std::string knob = fmt::format("knob_{}", name);
  const auto same = names_where([&](std::string_view known) {
    return is_spelling_of(name, known) || is_spelling_of(knob, known);
  });
  if (!same.empty()) return Correction{same.front(), true};
  const std::size_t changes = name.size() < 12 ? 2 : 3;
  auto near = nearest(name, names_where([&](std::string_view known) {
                        return known.size() <= name.size() + changes &&
                               name.size() <= known.size() + changes;
                      }),
                      changes);
  // The key may be in the wrong table.
  const auto has_same_key = [&](std::string_view known) {
    return last_key(known) == last_key(name);
  };
  if (!near) near = nearest(name, names_where(has_same_key), kLongestName);
  return near ? std::optional(Correction{*near, false}) : std::nullopt;
}

Fault Catalogue::unknown_name(std::string_view name, Judgement judgement) const {
  const std::string_view reaction = judgement == Judgement::Rejected ? "exits" : "ignores it";
  const auto rows = rows_named(server_, name);
  const auto start_of = [](std::string_view span) { return span.substr(0, span.find("..")); };
  std::string_view next;
  for (const SettingRow& row : rows) {
    for (const std::string_view span : split(row.releases, ' ')) {
      const auto start = release_of(start_of(span));
      if (start > release_ && (next.empty() || start < release_of(next))) next = start_of(span);
    }
  }
  if (!rows.empty() && next.empty()) {
    return {judgement, fmt::format("{} no longer has this setting, and {}{}", title(), reaction,
                                   successor_advice(rows.back()))};
  }
  const auto likely = next.empty() ? correction(name) : std::nullopt;
  const bool is_misspelled = likely && likely->is_spelling;
  std::string advice = next.empty() ? "" : fmt::format("; release {} adds it", next);
  if (likely)
    advice = fmt::format("; {} {}", is_misspelled ? "write" : "the closest name is", likely->name);
  if (is_later_patch_ && !is_misspelled) {
    return {Judgement::Unknown,
            fmt::format("earlier patch releases have no such setting, but {} may have added it{}",
                        title(), advice)};
  }
  return {judgement, fmt::format("{} has no such setting, and {}{}", title(), reaction, advice)};
}

std::string successor_advice(const SettingRow& row) {
  if (row.successor.empty()) return "";
  return row.successor.starts_with("@@")
             ? fmt::format("; use the system variable {} instead", row.successor.substr(2))
             : fmt::format("; use {} instead", row.successor);
}

namespace {

/// In the order of Server.
constexpr std::array kServerTables{"fdbserver.tsv", "pd.tsv", "tikv.tsv", "tidb.tsv"};

using Cells = std::vector<std::string_view>;

std::vector<Cells> cells_of(std::string_view table) {
  return tsv_rows(embedded::content(embedded::kSettingTables, table));
}

std::vector<SettingRow> read_setting_rows(Server server) {
  auto rows =
      mapped(cells_of(kServerTables.at(static_cast<std::size_t>(server))), [](const Cells& c) {
        assert(c.size() == 8);
        return SettingRow{c[0], c[1], c[2], c[3], c[4], c[5], c[6], c[7]};
      });
  assert(std::ranges::is_sorted(rows, {}, &SettingRow::name));
  return rows;
}

std::vector<RelationRow> read_relation_rows(std::string_view table) {
  return mapped(cells_of(table), [](const Cells& c) {
    assert(c.size() == 4 || c.size() == 5);
    return RelationRow{c[0], c[1], c[2], c[3], c.size() == 5 ? c[4] : ""};
  });
}

template <Server kServer>
std::span<const SettingRow> cached_setting_rows() {
  static const std::vector rows = read_setting_rows(kServer);
  return rows;
}

}  // namespace

bool SettingRow::has(std::string_view trait) const { return contains(split(traits, ' '), trait); }

std::string_view server_name(Server server) {
  return std::array{"fdbserver", "PD", "TiKV", "TiDB"}.at(static_cast<std::size_t>(server));
}

std::string_view product_name(Server server) {
  return server == Server::Fdbserver ? "FoundationDB" : "TiDB";
}

std::span<const SettingRow> setting_rows(Server server) {
  constexpr std::array kReaders{
      &cached_setting_rows<Server::Fdbserver>, &cached_setting_rows<Server::Pd>,
      &cached_setting_rows<Server::Tikv>, &cached_setting_rows<Server::Tidb>};
  return kReaders.at(static_cast<std::size_t>(server))();
}

std::span<const SettingRow> rows_named(Server server, std::string_view name) {
  const auto rows = setting_rows(server);
  return {std::ranges::lower_bound(rows, name, {}, &SettingRow::name),
          std::ranges::upper_bound(rows, name, {}, &SettingRow::name)};
}

std::span<const RelationRow> relation_rows() {
  static const std::vector rows = read_relation_rows("relations.tsv");
  return rows;
}

std::span<const RelationRow> default_rows() {
  static const std::vector rows = read_relation_rows("defaults.tsv");
  return rows;
}

std::span<const SeriesRow> series_rows(Server server) {
  static const std::vector rows = mapped(cells_of("series.tsv"), [](const Cells& c) {
    assert(c.size() == 4);
    return SeriesRow{c[0], release_of(c[1]).value(), c[2], release_of(c[3]).value()};
  });
  assert(std::ranges::is_sorted(rows, {}, &SeriesRow::product));
  return {std::ranges::lower_bound(rows, product_name(server), {}, &SeriesRow::product),
          std::ranges::upper_bound(rows, product_name(server), {}, &SeriesRow::product)};
}

const SeriesRow* series_of(Server server, Release release) {
  const auto rows = series_rows(server);
  return find_where(rows,
                    [&](const SeriesRow& row) { return is_same_series(row.newest, release); });
}

std::optional<Release> release_of(std::string_view tag) {
  const auto version = split_version(tag);
  return version && version->has_patch ? std::optional(version->numbers) : std::nullopt;
}

bool is_within(Release release, std::string_view spans) {
  return std::ranges::any_of(split(spans, ' '), [&](std::string_view span) {
    const std::size_t dots = span.find("..");
    assert(dots != std::string_view::npos);
    const auto start = release_of(span.substr(0, dots));
    const auto end = release_of(span.substr(dots + 2));
    assert((start || dots == 0) && (end || span.ends_with("..")));
    return (!start || *start <= release) && (!end || release < *end);
  });
}

std::string release_text(Release release) {
  return fmt::format("{}.{}", series_text(release), release[2]);
}

std::string series_text(Release release) { return fmt::format("{}.{}", release[0], release[1]); }

}  // namespace ballast::operators::server_settings
