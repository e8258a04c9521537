// SPDX-License-Identifier: BSD-2-Clause
// Judges the settings of fdbserver, PD, TiKV and TiDB with the tables in data/settings.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/tree.hpp"

namespace ballast::operators {

enum class Server { Fdbserver, Pd, Tikv, Tidb };

struct Configuration {
  Server server = Server::Fdbserver;
  std::string version;  ///< As in an image tag: "v8.5.1", "7.3.63".
  /// For PD, TiKV and TiDB, the nested maps of the TOML or YAML. A key that still contains a dot
  /// reaches the server in quotes, so the server ignores it. For fdbserver, a flat map from the
  /// name in customParameters to its text. Null means no settings.
  doc::Tree settings;
  /// The limits of the server's container. Without a limit, the server sees the whole node.
  std::optional<std::int64_t> cpu_milli{};
  std::optional<std::int64_t> memory_bytes{};
  /// For the earlier side of a comparison: it belongs to another server, so the later one starts
  /// without data.
  bool is_sibling = false;
  /// The mount paths of the container. None if it can get files in another way, such as its image.
  std::optional<std::vector<std::string>> mounts{};

  bool operator==(const Configuration&) const = default;
};

enum class Judgement {
  Default,    ///< The edit has no effect, for example because it writes out the default.
  Tuning,     ///< The value is valid, and only tunes.
  Unusual,    ///< The value is valid tuning, but it is zero or far from the default.
  Ignored,    ///< The server ignores it; the text has the likely correction.
  Misread,    ///< The server reads a value that differs by orders of magnitude.
  Rejected,   ///< The server exits at start.
  Sensitive,  ///< The value is valid, but changes what the text names, such as storage or ports.
  Unknown     ///< The tables lack the release, or the inputs lack a value that matters.
};

struct SettingFinding {
  Judgement judgement = Judgement::Unknown;
  std::string name;  ///< The dotted path or the parameter, as written.
  std::string text;  ///< A clause for users, to follow the name and a colon.
};

/// One finding for each setting that is added, removed or changed (also in type), and for each
/// unchanged one that the new version removes, renames, rejects or starts to read. They are sorted
/// by name, and followed by the relations that the settings break or may break, among themselves,
/// with the limits or with `before`. A fault of `before` that gets no worse is not reported again.
/// For a new cluster, `before` has no settings.
std::vector<SettingFinding> compare_settings(const Configuration& before,
                                             const Configuration& after);

/// The bytes of a size setting as the server reads it, or its fixed default. None if the value is
/// invalid, or if the default depends on the machine. A release outside the tables is read like the
/// newest one, but has no defaults.
std::optional<std::int64_t> size_of(const Configuration& configuration, std::string_view name);

/// With LaterPatch, the path is documented, but the tables end at an earlier patch release.
enum class UpgradePath { Documented, NeedsIntermediate, Downgrade, Unknown, LaterPatch };

struct UpgradeAdvice {
  UpgradePath path = UpgradePath::Unknown;
  std::string text;   ///< A clause for users.
  std::string via{};  ///< With NeedsIntermediate, the newest known release of the first stop.
};

/// Whether the documented upgrade path allows this step. PD, TiKV and TiDB share one path.
/// FoundationDB allows any change of the patch number, also downwards.
UpgradeAdvice upgrade_path(Server server, std::string_view from, std::string_view to);

}  // namespace ballast::operators
