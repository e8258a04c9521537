// SPDX-License-Identifier: BSD-2-Clause
// A simulated state as kubectl and fdbcli would print it.
#pragma once

#include <functional>
#include <span>

#include "fdb/backend/load.hpp"
#include "fdb/simulation/world.hpp"
#include "operators/state/writer.hpp"

namespace ballast::fdb {

/// The three main files in the order of StateFiles, and then those of the peers. Each world comes
/// from a simulation of the cluster at its position.
operators::NextState state_of_worlds(std::span<const Loaded> clusters,
                                     std::span<const World> worlds);

/// Applies the steps to the pods, PVCs, services and the ConfigMap. `resolve` replaces the
/// simulation's placeholders in an object.
void write_objects(const World& world, const std::function<doc::Tree(doc::Tree)>& resolve,
                   operators::StateWriter& writer);

/// With peers, another operator may have changed the coordinators.
inline const std::string& connection_of(const World& world) {
  const bool follows_peer = world.has_peers && !world.db.connection_string.empty();
  return follows_peer ? world.db.connection_string : world.status.connection_string;
}

// These documents still contain the placeholders.

/// The machine-readable status of the database. `given` may be a null value.
doc::Tree database_document(const doc::Tree& given, const World& world);
doc::Tree configuration_document(const DatabaseConfiguration& configuration);
/// The status of the FoundationDBCluster. With `as_map`, the process groups are a mapping by ID.
doc::Tree resource_status(const World& world, bool as_map);
doc::Tree resource_document(const World& world, const doc::Tree& spec, bool as_map);

}  // namespace ballast::fdb
