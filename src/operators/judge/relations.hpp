// SPDX-License-Identifier: BSD-2-Clause
// What a server requires of its settings together, of its container and of its previous settings.
#pragma once

#include <vector>

#include "operators/judge/reading.hpp"

namespace ballast::operators::server_settings {

/// One finding for each row of relations.tsv that `after` breaks, unless `before` breaks it at
/// least as much. A finding names the first setting of its row that the configuration has. Rows
/// about previous values apply only if the server `keeps_data` that it wrote with `before`.
std::vector<SettingFinding> broken_relations(const Reading& before, const Reading& after,
                                             bool keeps_data);

}  // namespace ballast::operators::server_settings
