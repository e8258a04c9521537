// SPDX-License-Identifier: BSD-2-Clause
// The settings that one release of a server has.
#pragma once

#include <string>
#include <string_view>

#include "tables.hpp"

namespace ballast::operators::server_settings {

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

  /// Null if this release has no such setting.
  [[nodiscard]] const SettingRow* find(std::string_view name) const;
  /// Whether a setting of this release has a name that starts with `path` and a dot.
  [[nodiscard]] bool has_table(std::string_view path) const;

  /// What happens to a name that this release lacks, with the likely correction. `judgement` is the
  /// server's reaction to unknown names.
  [[nodiscard]] Fault unknown_name(std::string_view name, Judgement judgement) const;

 private:
  [[nodiscard]] std::string correction(std::string_view name) const;

  Server server_;
  Release release_;
  bool is_later_patch_ = false;  ///< A patch release after the tables may have more names.
  std::string doubt_;
};

/// "; use NAME instead", or nothing if the row has no successor.
std::string successor_advice(const SettingRow& row);

}  // namespace ballast::operators::server_settings
