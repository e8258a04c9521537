// SPDX-License-Identifier: BSD-2-Clause
// The scalars and lists of scalars that PD, TiKV and TiDB accept for each type.
#pragma once

#include "reading.hpp"

namespace ballast::operators::server_settings {

/// Sets the meaning or the fault of a setting that has a row.
void read_toml_value(const Catalogue& catalogue, Setting& setting);

}  // namespace ballast::operators::server_settings
