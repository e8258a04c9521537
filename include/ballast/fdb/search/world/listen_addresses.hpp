// SPDX-License-Identifier: BSD-2-Clause
// Servers are told where to listen only once every pod knows its own IP: all pods of a class share
// one start command, and an older pod could not fill it in.
#pragma once

#include "ballast/fdb/search/world/world.hpp"

namespace ballast::fdb {

/// What the snapshot's commands and pods have of it; once, before commands are compared.
void find_listen_addresses(World& world);

/// Brings the status up to date with the pods that stay.
void follow_listen_addresses(World& world);

}  // namespace ballast::fdb
