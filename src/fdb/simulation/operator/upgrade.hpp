// SPDX-License-Identifier: BSD-2-Clause
// Tells a backup agent, or a client in one of the cluster's own pods, from an application.
#pragma once

#include <string>
#include <utility>

#include "fdb/simulation/world.hpp"

namespace ballast::fdb {

using Client = std::pair<std::string, std::string>;  ///< address, log group

/// The name of the cluster's pod in which the client runs; empty if it runs elsewhere.
std::string pod_of_client(const World& world, const Client& client);
bool is_backup_agent(const World& world, const Client& client);
/// For example, "10.1.2.3:40001 (web)" or "10.1.2.4:40002 (default, in the pod of a backup agent)".
std::string client_text(const World& world, const Client& client);

}  // namespace ballast::fdb
