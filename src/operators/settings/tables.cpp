// SPDX-License-Identifier: BSD-2-Clause
#include "tables.hpp"

#include <algorithm>
#include <cassert>
#include <vector>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::operators::server_settings {
namespace {

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverlength-strings"
/// In the order of Server.
constexpr std::array kSettingTables{
#include "fdbserver_table.inc"
    ,
#include "pd_table.inc"
    ,
#include "tikv_table.inc"
    ,
#include "tidb_table.inc"
};
#pragma GCC diagnostic pop

constexpr std::string_view kRelationTable =
#include "relations_table.inc"
    ;

constexpr std::string_view kSeriesTable =
#include "series_table.inc"
    ;

using Cells = std::vector<std::string_view>;

/// The cells of each line after the heading.
std::vector<Cells> cells_of(std::string_view table) {
  return filtered(
      split(table.substr(table.find('\n')), '\n'),
      [](std::string_view line) { return !line.empty(); },
      [](std::string_view line) { return split(line, '\t'); });
}

std::vector<SettingRow> read_setting_rows(Server server) {
  auto rows =
      mapped(cells_of(kSettingTables.at(static_cast<std::size_t>(server))), [](const Cells& c) {
        assert(c.size() == 8);
        return SettingRow{c[0], c[1], c[2], c[3], c[4], c[5], c[6], c[7]};
      });
  assert(std::ranges::is_sorted(rows, {}, &SettingRow::name));
  return rows;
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
  static const std::vector rows = mapped(cells_of(kRelationTable), [](const Cells& c) {
    assert(c.size() == 4);
    return RelationRow{c[0], c[1], c[2], c[3]};
  });
  return rows;
}

std::span<const SeriesRow> series_rows(Server server) {
  static const std::vector rows = mapped(cells_of(kSeriesTable), [](const Cells& c) {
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

}  // namespace ballast::operators::server_settings
