// SPDX-License-Identifier: BSD-2-Clause
// Release numbers, and the sets of releases that the tables name.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace ballast::operators::server_settings {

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

}  // namespace ballast::operators::server_settings
