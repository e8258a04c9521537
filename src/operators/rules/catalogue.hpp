// SPDX-License-Identifier: BSD-2-Clause
// The tables of the settings of each server and release.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "operators/rules/settings.hpp"

namespace ballast::operators::server_settings {

// Release numbers, and the sets of releases that the tables name.

/// The major, minor and patch numbers.
using Release = std::array<int, 3>;

/// The release of an image tag, such as "v8.5.1" or "7.1.26-rc1". None for "latest" or "v8.5".
std::optional<Release> release_of(std::string_view tag);

/// Whether one of the spans, such as "..6.5.1 7.1.0..", includes the release. A span includes its
/// start and excludes its end.
bool is_within(Release release, std::string_view spans);

constexpr bool is_same_series(Release a, Release b) { return a[0] == b[0] && a[1] == b[1]; }

std::string release_text(Release release);  ///< "8.5.1"
std::string series_text(Release release);   ///< "8.5"

// The rows of data/settings, whose README describes the columns. A table is parsed on first use.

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
  std::string_view requirement;  ///< In defaults.tsv, the assignment.
  std::string_view advice;       ///< In defaults.tsv, how a message shows the value.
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
/// The defaults that a server computes, in the order in which it does.
std::span<const RelationRow> default_rows();
/// The series of the server's product, oldest first.
std::span<const SeriesRow> series_rows(Server server);
/// Null if the tables lack the series of this release.
const SeriesRow* series_of(Server server, Release release);

// The settings that one release of a server has.

/// Why a server does not use a setting as it is written.
struct Fault {
  Judgement judgement;
  std::string text;
};

class Catalogue {
 public:
  /// A tag that the tables do not cover is read like the newest release, and has a doubt().
  Catalogue(Server server, std::string_view tag);

  [[nodiscard]] Server server() const { return server_; }
  [[nodiscard]] std::string_view name() const { return server_name(server_); }
  [[nodiscard]] Release release() const { return release_; }
  /// The name with the release: "PD 8.5.1".
  [[nodiscard]] std::string title() const;
  /// Why the tables cannot judge this release; empty if they can.
  [[nodiscard]] const std::string& doubt() const { return doubt_; }
  /// Whether both tags name one release series, or are the same tag.
  [[nodiscard]] bool is_series_of(const Catalogue& other) const;

  /// Null if this release has no such setting.
  [[nodiscard]] const SettingRow* find(std::string_view name) const;
  /// Whether a setting of this release has a name that starts with `path` and a dot.
  [[nodiscard]] bool has_table(std::string_view path) const;

  /// What happens to a name that this release lacks, with the likely correction. `judgement` is the
  /// server's reaction to unknown names.
  [[nodiscard]] Fault unknown_name(std::string_view name, Judgement judgement) const;

 private:
  struct Correction {
    std::string_view name;
    bool is_spelling;  ///< Only letter case, hyphens or the prefix of a knob differ.
  };

  [[nodiscard]] std::optional<Correction> correction(std::string_view name) const;

  Server server_;
  std::string tag_;
  Release release_;
  bool is_later_patch_ = false;  ///< A patch release after the tables may have more names.
  std::string doubt_;
};

/// "; use NAME instead", or nothing if the row has no successor.
std::string successor_advice(const SettingRow& row);

}  // namespace ballast::operators::server_settings
