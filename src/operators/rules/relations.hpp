// SPDX-License-Identifier: BSD-2-Clause
// What a server requires of its settings together, of its container and of its previous settings.
#pragma once

#include <vector>

#include "operators/rules/reading.hpp"

namespace ballast::operators::server_settings {

/// One finding for each row of relations.tsv that the edit breaks (Rejected) or may break
/// (Unknown), unless `before` breaks it at least as much. A finding names the first setting of its
/// row that the edit changes, or else that the configuration has. Rows about previous values apply
/// only if the server `keeps_data` that it wrote with `before`.
std::vector<SettingFinding> check_relations(const Reading& before, const Reading& after,
                                            bool keeps_data);

/// The operands without a value that a row for this release could read, whatever its conditions.
/// For valid settings, each one is a gap in the tables.
std::vector<std::string_view> missing_defaults(const Reading& reading);

}  // namespace ballast::operators::server_settings
