// SPDX-License-Identifier: BSD-2-Clause
// The combinations of settings that a server rejects.
#pragma once

#include <optional>

#include "reading.hpp"

namespace ballast::operators::server_settings {

/// None if the row is for another server or release, if it is met, or if a value is not known. The
/// finding names the first setting of the row that the configuration has.
std::optional<SettingFinding> broken_relation(const RelationRow& row, const Reading& reading);

}  // namespace ballast::operators::server_settings
