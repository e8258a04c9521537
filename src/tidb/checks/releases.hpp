// SPDX-License-Identifier: BSD-2-Clause
// The comparison of the releases that the sets of one database run.
//
// All components but TiProxy share TiDB's release numbers, yet each set can have its own version.
// Two release series are meant to run together only during an upgrade. So release_gaps() compares
// the sets as they are once the operator has finished, and says how each gap came about. The rules
// report the gaps that an edit opens, and the judge reports those that exist without it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The major and minor numbers of a release.
using Series = std::pair<std::int64_t, std::int64_t>;
/// None if the text is not a version.
std::optional<Series> series_in(const std::string& text);

constexpr bool has_tidb_releases(Component component) { return component != Component::Tiproxy; }

struct SetRelease {
  std::string statefulset;
  Component component{};
  std::string before;  ///< the tag of its image; empty if the set has no pods yet
  std::string after;
  std::string owner{};  ///< its TidbCluster; empty for those of the only given one, and for groups
};

struct ReleaseGap {
  /// In order of increasing concern. All but the first are between two series.
  enum class Kind : std::uint8_t {
    Patch,       ///< an upgrade leaves the set on an older patch release
    Existing,    ///< the edit changes neither series
    Staged,      ///< the edit is a stage of an upgrade that the operator cannot order itself
    Unfinished,  ///< the older set can still follow in the order of an upgrade
    OutOfOrder,  ///< the older set should have been upgraded first
    Joins,       ///< the older set gets its first pods
  };

  Kind kind{};
  SetRelease older;
  SetRelease newer;
};

/// The gap of most concern for each set that is behind another one in `desired`. It includes the
/// sets of other TidbClusters that PD lists stores for, but no set whose tag is not a version.
std::vector<ReleaseGap> release_gaps(const Live& live, const ClusterSpec& desired);

/// Names the sets that should follow an upgrade, with one warning for each version. If the edit
/// is out of order, the rule version-skew gives the order instead.
std::vector<plan::Warning> sets_left_behind(std::span<const ReleaseGap> gaps);

}  // namespace ballast::tidb
