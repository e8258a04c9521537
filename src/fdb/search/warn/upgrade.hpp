// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/fdb/search/warn/warning_list.hpp"

namespace ballast::fdb {

/// What a new protocol version does to the clients, the backup agents and the tenants.
void warn_of_upgrade(WarningList& list);

}  // namespace ballast::fdb
