// SPDX-License-Identifier: BSD-2-Clause
// Nodes that go down and come back, so that nothing is replaced.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "fdb/checks/resilience.hpp"
#include "fdb/simulation/database/replication.hpp"
#include "fdb/simulation/simulate.hpp"
#include "operators/judge/pool.hpp"

namespace ballast::fdb {

struct Outage {
  std::string subject;           ///< "node a and zone b"
  std::set<std::string> nodes;   ///< of this Kubernetes cluster
  std::set<std::string> groups;  ///< that go down too, such as those of other objects in the zone
  std::string client{};          ///< for a script: the pod in which fdbcli runs

  /// Whether it stops the worker.
  bool operator()(const Worker& worker) const {
    return nodes.contains(std::string(node_of(worker))) || groups.contains(std::string(worker.id));
  }
};

/// The world with coordinators that the operator would accept, if there are any. If it can, the
/// choice spares the outage, and otherwise only the processes that are failing.
std::optional<World> with_other_coordinators(const World& world, const Outage& outage);

/// Plans outages one after the other. Its arguments must outlive it, and the snapshot must have a
/// database status that lists the processes or says that it is down.
struct OutageSeries {
  OutageSeries(const Cluster& snapshot, const PlanOptions& given);

  /// Leaves `world` as it is when the nodes are back.
  operators::WavePart next(const Outage& outage);

  const PlanOptions& options;
  World start;  ///< with the roles of the snapshot, but the pods on their present nodes
  World world;
  Simulation trace;  ///< of the latest outage; it is reused, because a copy of the world is costly
  const plan::Plan head;
  const std::string unit = fault_unit(start);  ///< what a zone of this database is
};

/// The same requirements apply to the snapshot. With an outage, the pool is that of a temporary
/// drain, and otherwise that of a roll.
operators::Pool pool_of(const Cluster& snapshot, const PlanOptions& options,
                        std::optional<Outage> drain = {});

}  // namespace ballast::fdb
