// SPDX-License-Identifier: BSD-2-Clause
// The rows of data/settings, whose README describes the columns. A table is parsed on first use.
#pragma once

#include <span>
#include <string_view>

#include "release.hpp"
#include "settings.hpp"

namespace ballast::operators::server_settings {

struct SettingRow {
  std::string_view name;
  std::string_view type;
  std::string_view allowed;
  std::string_view fallback;  ///< The column `default`.
  std::string_view releases;
  std::string_view traits;
  std::string_view successor;
  std::string_view role;

  [[nodiscard]] bool has(std::string_view trait) const;
};

struct RelationRow {
  std::string_view server;
  std::string_view releases;
  std::string_view conditions;
  std::string_view requirement;
};

struct SeriesRow {
  std::string_view product;
  Release newest;
  std::string_view from;
  Release via;
};

/// "fdbserver", "PD", "TiKV" or "TiDB".
std::string_view server_name(Server server);
/// "FoundationDB" or "TiDB".
std::string_view product_name(Server server);

/// Sorted by name. The rows of one name are for different releases, oldest first.
std::span<const SettingRow> setting_rows(Server server);
std::span<const SettingRow> rows_named(Server server, std::string_view name);
std::span<const RelationRow> relation_rows();
/// The series of the server's product, oldest first.
std::span<const SeriesRow> series_rows(Server server);
/// Null if the tables lack the series of this release.
const SeriesRow* series_of(Server server, Release release);

}  // namespace ballast::operators::server_settings
