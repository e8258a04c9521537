// SPDX-License-Identifier: BSD-2-Clause
#include "release.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"

namespace ballast::operators::server_settings {

std::optional<Release> release_of(std::string_view tag) {
  if (tag.starts_with('v')) tag.remove_prefix(1);
  const auto parts = split(tag.substr(0, tag.find_first_of("-+@_")), '.');
  Release release{};
  if (parts.size() != release.size()) return std::nullopt;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto number = parse_count<int>(parts[i]);
    if (!number) return std::nullopt;
    release.at(i) = *number;
  }
  return release;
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
