// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include "settings.hpp"
#include "tables.hpp"

namespace ballast::operators {

UpgradeAdvice upgrade_path(Server server, std::string_view from, std::string_view to) {
  using server_settings::series_text;
  const std::string_view product = server_settings::product_name(server);
  const auto old = server_settings::release_of(from);
  const auto target = server_settings::release_of(to);
  if (!old || !target)
    return {UpgradePath::Unknown, fmt::format("the tag \"{}\" is not a version", old ? to : from)};
  const bool is_patch = server_settings::is_same_series(*old, *target);
  if (*target < *old && !(is_patch && server == Server::Fdbserver)) {
    return {UpgradePath::Downgrade,
            fmt::format("{} does not support a downgrade from {} to {}", product, from, to)};
  }
  const auto* series = server_settings::series_of(server, *target);
  // A series that is older than the tables gets no new releases.
  const bool is_outdated = *target < server_settings::series_rows(server).front().newest;
  if (series == nullptr && !(is_patch && is_outdated)) {
    return {UpgradePath::Unknown,
            fmt::format("the upgrade path to {} {} is unknown", product, series_text(*target))};
  }
  const bool is_documented = is_patch || server_settings::is_within(*old, series->from);
  if (is_documented && series != nullptr && series->newest < *target) {
    return {UpgradePath::Unknown, fmt::format("the tables end at {} {}", product,
                                              server_settings::release_text(series->newest))};
  }
  if (is_patch) {
    return {UpgradePath::Documented,
            fmt::format("{} stays in the release series {}", product, series_text(*target))};
  }
  const std::string step =
      fmt::format("upgrade from {} to {}", series_text(*old), series_text(*target));
  if (is_documented)
    return {UpgradePath::Documented, fmt::format("{} documents the {}", product, step)};
  // Walk back to the first stop that the old release can reach.
  while (const auto* stop = server_settings::series_of(server, series->via)) {
    if (server_settings::is_within(*old, stop->from)) break;
    series = stop;
  }
  return {UpgradePath::NeedsIntermediate,
          fmt::format("{} does not document a direct {}; upgrade to {} first", product, step,
                      series_text(series->via))};
}

}  // namespace ballast::operators
